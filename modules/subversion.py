"""Check out, update or export a Subversion repository."""

import os
import re

from pyplay.remote.module_utils import check_mode_predictions, pinning

TRAITS = {
    "touches": {
        "independent": True,
        "writes": ("dest",),
        "reads": ("repo", "name", "repository", "executable"),
        "parents": True,
        "programs": True,
        "downloads": True,
    },
    "moving_source": True,
}
OPTIONS = {
    "options": {
        "repo": {
            "type": "str",
            "required": True,
            "aliases": ["name", "repository"],
            "doc": "The repository's URL.",
        },
        "dest": {"type": "path", "doc": "Directory of the working copy or export."},
        "revision": {"type": "str", "default": "HEAD", "aliases": ["rev", "version"], "doc": "The revision."},
        "force": {
            "type": "bool",
            "default": False,
            "doc": "Discard local changes instead of failing. With `export`, write into an existing directory.",
        },
        "in_place": {"type": "bool", "default": False, "doc": "Check out over an existing directory."},
        "username": {"type": "str", "doc": "User for the repository."},
        "password": {"type": "str", "no_log": True, "doc": "Password for the repository."},
        "executable": {"type": "path", "doc": "The svn program."},
        "checkout": {"type": "bool", "default": True, "doc": "Check out if there is no working copy."},
        "update": {"type": "bool", "default": True, "doc": "Update an existing working copy."},
        "export": {"type": "bool", "default": False, "doc": "Export a tree without Subversion's own files."},
        "switch": {"type": "bool", "default": True, "doc": "Switch the working copy to `repo` before the update."},
        "validate_certs": {"type": "bool", "default": False, "doc": "Require a trusted server certificate."},
    },
    "check_mode": "full",
    "diff": False,
    "resource": {"kind": "checkout", "identity": ["dest"], "survey": "checkout.Subversion"},
    "undo": {"remove": True, "roll_back": {"revision": "{revision}", "rev": None, "version": None, "force": False}},
    "platforms": "posix",
    "returns": {
        "before": "The previous revision and URL.",
        "after": "The current revision and URL. Without a working copy, the repository's revision.",
    },
}

_REVISION = re.compile(r"^\w+\s?:\s+\d+$", re.MULTILINE)  # the first such line of svn info, in any language
_URL = re.compile(r"^URL\s?:.*$", re.MULTILINE)


class Svn:
    """Runs svn on the working copy, with the task's credentials."""

    def __init__(self, module):
        """Find the program; raises ModuleFailed."""
        self.module = module
        args = module.args
        self.repo, self.dest, self.revision = args["repo"], args["dest"], args["revision"]
        self.program = args["executable"] or module.find_program("svn", required=True)
        self.is_old_version, self.view = None, None
        if self.dest:
            self.enforce_pin(pinning.Pin(self.dest))

    def enforce_pin(self, pin):
        """Protect later svn commands from other users who could swap a directory on the way to `dest` for a link.

        `pin` is that directory, resolved once and kept open. If protection is needed, svn runs in a mount namespace
        (`self.view`) in which the path cannot be redirected. See `module_utils.pinning`.
        """
        pin.blocks_links = pin.shared or (pin.complete and pin.is_shared_below())
        self.pin, self.view = pin, pinning.enforcer([pin])

    def reads_password_from_stdin(self):
        """Whether svn reads the password from stdin, where no other process can see it (1.10 and newer)."""
        if self.is_old_version is None:
            _, out, _ = self.module.run_command([self.program, "--version", "--quiet"], check=True)
            numbers = [int(number) for number in re.findall(r"\d+", out)[:2]]
            self.is_old_version = numbers < [1, 10]
        return not self.is_old_version

    def call(self, arguments, check=True):
        """Run svn and return (rc, stdout). If svn fails and `check` is true, the module fails."""
        args = self.module.args
        argv = [self.program, "--non-interactive", "--no-auth-cache"]
        if not args["validate_certs"]:
            argv.append("--trust-server-cert")
        stdin = None
        if args["username"]:
            argv += ["--username", args["username"]]
        if args["password"]:
            if self.reads_password_from_stdin():
                argv.append("--password-from-stdin")
                stdin = args["password"]
            else:
                self.module.warn("this svn is older than 1.10: the password is visible in the process list")
                argv += ["--password", args["password"]]
        rc, out, err = self.module.run_command(argv + arguments, stdin=stdin, prepare=self.view)
        if check and rc != 0:
            self.module.fail(err.strip(), rc=rc, stdout=out, stderr=err, cmd=" ".join(argv + arguments))
        return rc, out

    def is_working_copy(self):
        """Whether `dest` is a working copy."""
        return self.pin.complete and self.call(["info", self.dest], check=False)[0] == 0

    def checkout(self, force):
        """Check out the revision. If `force` is true, the directory may already contain files."""
        self.call(["checkout"] + (["--force"] if force else []) + ["-r", self.revision, self.repo, self.dest])

    def export(self, force):
        """Export the revision. If `force` is true, the directory may already exist."""
        self.call(["export"] + (["--force"] if force else []) + ["-r", self.revision, self.repo, self.dest])

    def switch(self):
        """Switch the working copy to the repository's URL; return whether that changed files."""
        _, out = self.call(["switch", "--revision", self.revision, self.repo, self.dest])
        return changes_files(out)

    def update(self):
        """Update the working copy; return whether that changed files."""
        return changes_files(self.call(["update", "-r", self.revision, self.dest])[1])

    def revert(self):
        """Undo local changes; return whether there were any."""
        return "Reverted " in self.call(["revert", "-R", self.dest])[1]

    def revision_and_url(self):
        """Return [revision, URL] of the working copy."""
        return parse_info(self.call(["info", self.dest])[1])

    def has_local_changes(self):
        """Whether versioned files were changed."""
        _, out = self.call(["status", "--quiet", "--ignore-externals", self.dest])
        return any(line and not line.startswith(("?", "X")) for line in out.splitlines())

    def compare_revisions(self):
        """Return (current revision, wanted revision, whether they differ). Revisions are lines like `Revision: 42`."""
        _, local_info = self.call(["info", self.dest])
        _, remote_info = self.call(["info", "-r", self.revision, self.repo])
        current, wanted = parse_info(local_info)[0], parse_info(remote_info)[0]
        return current, wanted, revision_number(current) != revision_number(wanted)

    def remote_revision(self):
        """Return the repository's revision line from svn info, such as `Revision: 42`."""
        return parse_info(self.call(["info", "-r", self.revision, self.repo])[1])[0]


def changes_files(out):
    """Whether the output of svn update or switch shows a change. Its columns are for content and for properties."""
    return re.search(r"^([ABDUCGER][ UCG]| [UCG])[ B][ C] ", out, re.MULTILINE) is not None


def revision_number(line):
    """Return the number in a line such as `Revision: 42`."""
    return int(re.search(r"\d+", line).group())


def parse_info(out):
    """Return the revision and URL lines of svn info."""
    revision, url = _REVISION.search(out), _URL.search(out)
    return [
        revision.group() if revision else "Unable to get revision",
        url.group() if url else "Unable to get URL",
    ]


def create(svn, module):
    """Check out or export to a destination that does not exist yet."""
    args = module.args
    if not args["export"] and not args["checkout"]:
        return {"changed": check_mode_predictions.only_warns(module, "check nothing out")}
    if module.check_mode:
        return {"changed": True}
    if args["export"]:
        svn.export(args["force"])
        return {"changed": True}
    if svn.view is not None:
        svn.remote_revision()  # fail on a wrong URL now, before an empty directory is created
        svn.enforce_pin(pinning.pin_or_create(svn.dest))
    svn.checkout(False)
    return {"changed": True, "before": None, "after": svn.revision_and_url()}


def refresh(svn, module):
    """Update a working copy to the revision."""
    args = module.args
    if not args["update"]:
        return {"changed": False}
    if module.check_mode:
        current, wanted, behind = svn.compare_revisions()
        dirty = svn.has_local_changes()
        if dirty and not args["force"]:
            module.fail("there are local changes in %s (set force to discard them)" % svn.dest)
        is_newer = revision_number(wanted) > revision_number(current)
        changed = is_newer or (
            (behind or dirty) and not check_mode_predictions.only_warns(module, "change the working copy")
        )
        return {"changed": changed, "before": current, "after": wanted}
    before = svn.revision_and_url()
    files_changed = False
    if svn.has_local_changes():
        if not args["force"]:
            module.fail("there are local changes in %s (set force to discard them)" % svn.dest)
        files_changed = svn.revert()
    if args["switch"]:
        files_changed = svn.switch() or files_changed
    files_changed = svn.update() or files_changed
    after = svn.revision_and_url()
    return {"changed": files_changed, "before": before, "after": after}


def run(module):
    """Bring the working copy or export into the wanted state."""
    args = module.args
    dest = args["dest"]
    if not dest and (args["checkout"] or args["update"] or args["export"]):
        module.fail("dest is required unless checkout, update and export are all off")
    svn = Svn(module)
    if not (args["checkout"] or args["update"] or args["export"]):
        return {"changed": False, "after": svn.remote_revision()}
    if args["export"] or not os.path.exists(dest):
        return create(svn, module)
    if svn.is_working_copy():
        return refresh(svn, module)
    if not args["in_place"]:
        module.fail("%s exists and is not a Subversion working copy (set in_place to check out over it)" % dest)
    if module.check_mode:
        return {"changed": True, "before": None}
    svn.checkout(True)
    if args["force"] and svn.has_local_changes():
        svn.revert()
    return {"changed": True, "before": None, "after": svn.revision_and_url()}


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
