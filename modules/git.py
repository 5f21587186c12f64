"""Check out a git repository at a version."""

# When root runs git in a place that another user can write to, that user could swap a directory for a link while git
# works. Two tools from `module_utils.pinning` prevent this. A *pin* is a directory that has been resolved once and is
# kept open. A *view* is a mount namespace for git in which the pinned paths cannot be redirected.

import contextlib
import os
import re
import shlex
import shutil
import tempfile

from pyplay.remote.module_utils import files, pinning

OPTIONS = {
    "options": {
        "repo": {"type": "str", "required": True, "aliases": ["name"], "doc": "Address of the repository."},
        "dest": {"type": "path", "doc": "The checkout's directory; not needed if clone is false."},
        "version": {"type": "str", "default": "HEAD", "doc": "Branch, tag, or full SHA-1 of a commit."},
        "remote": {"type": "str", "default": "origin", "doc": "Name of the remote."},
        "refspec": {"type": "str", "doc": "An additional refspec to fetch."},
        "clone": {
            "type": "bool",
            "default": True,
            "doc": "Clone if there is no checkout; if false, only report the remote's commit.",
        },
        "update": {"type": "bool", "default": True, "doc": "Fetch new commits into an existing checkout."},
        "force": {"type": "bool", "default": False, "doc": "Discard local changes."},
        "depth": {"type": "int", "doc": "Limit the history to this many commits."},
        "single_branch": {"type": "bool", "default": False, "doc": "Clone only the history of `version`."},
        "bare": {"type": "bool", "default": False, "doc": "Keep a bare repository."},
        "recursive": {"type": "bool", "default": True, "doc": "Check out submodules too."},
        "track_submodules": {"type": "bool", "default": False, "doc": "Update submodules to their newest commits."},
        "reference": {"type": "str", "doc": "A local repository to borrow objects from."},
        "umask": {"type": "raw", "doc": "umask for new files, as octal digits in quotes."},
        "executable": {"type": "path", "doc": "The git program."},
        "key_file": {"type": "path", "doc": "SSH key to log in with."},
        "ssh_opts": {"type": "str", "doc": "More options for ssh."},
        "accept_hostkey": {"type": "bool", "default": False, "doc": "Trust any host key of the server."},
        "accept_newhostkey": {
            "type": "bool",
            "default": False,
            "doc": "Trust the host key of a new server.",
        },
        "verify_commit": {"type": "bool", "default": False, "doc": "Check the GPG signature of `version`."},
        "gpg_allowlist": {
            "type": "list",
            "elements": "str",
            "default": [],
            "doc": "Fingerprints of the signing keys that `verify_commit` accepts; any key if empty.",
        },
        "archive": {
            "type": "path",
            "doc": "Also write an archive of `version` to this path (.zip, .tar, .tar.gz, .tgz).",
        },
        "archive_prefix": {"type": "str", "doc": "Prefix for the paths in the archive."},
        "separate_git_dir": {"type": "path", "doc": "Keep the .git directory at this path."},
    },
    "mutually_exclusive": [["separate_git_dir", "bare"], ["accept_hostkey", "accept_newhostkey"]],
    "required_by": {"archive_prefix": ["archive"]},
    "required_if": [["clone", True, ["dest"]]],
    "check_mode": "full",
    "diff": True,
    "resource": {"kind": "checkout", "identity": ["dest"], "survey": "checkout.Git"},
    "undo": {"remove": True, "roll_back": {"version": "{commit}", "force": False}},
    "platforms": "posix",
    "returns": {
        "before": "The commit before the task.",
        "after": "The commit after the task.",
        "remote_url_changed": "Whether the remote's URL was changed.",
    },
}

_COMMIT = re.compile(r"[0-9a-fA-F]{40}$")
_ARCHIVE_SUFFIXES = (".zip", ".tar.gz", ".tgz", ".tar")


class Repository:
    """The repository at `dest`. Runs git in it, with the environment that the task's options ask for."""

    def __init__(self, module):
        """Find git and prepare its environment."""
        args = self.args = module.args
        self.module = module
        self.dest = os.path.abspath(args["dest"]) if args["dest"] else ""
        if args["repo"].startswith("/"):
            args["repo"] = "file://" + args["repo"]  # git ignores --depth for a plain path
        self.git = args["executable"] or module.find_program("git", required=True)
        self.environment = {"GIT_TERMINAL_PROMPT": "0", "GIT_SSH_COMMAND": ssh_command(args)}
        self.environment["GIT_OPTIONAL_LOCKS"] = "0"  # inspecting a work tree writes nothing and takes no locks
        self.bare = args["bare"]
        self.remote_has_moved = False  # whether `version` now points to a different commit than in the plan
        self.pin, self.view = None, None
        if self.dest:
            self.pin_paths()

    def pin_paths(self):
        """Pin the directories that `dest` and `separate_git_dir` lead to now.

        Fails if the checkout exists, but `separate_git_dir` is missing and another user could create a link there.
        """
        git_dir = self.args["separate_git_dir"]
        work_tree, *others = [pinning.Pin(path) for path in (self.dest, git_dir) if path]
        is_exposed = any(not pin.complete and (pin.shared or pin.swappable) for pin in others)
        if is_exposed and work_tree.complete and os.path.isfile(os.path.join(work_tree.name, ".git")):
            self.module.fail("separate_git_dir %s is missing, and another user can put a link in its place" % git_dir)
        self.enforce_pins(work_tree, *others)

    def enforce_pins(self, work_tree, *others):
        """Make later git commands run in a view that keeps other users from redirecting these pins."""
        pins = [pin for pin in (work_tree,) + others if pin.complete]
        for pin in pins:
            # Block links only if other users can write to a subdirectory, but not to the top directory. If they control
            # the whole repository, git runs their hooks anyway, so blocking links would not help.
            pin.blocks_links = not pin.shared and pin.is_shared_below()
        self.pin, self.view = work_tree, pinning.enforcer(pins)

    def is_directory(self):
        """Whether `dest` is a directory."""
        return self.pin is not None and self.pin.complete

    def exists(self):
        """Whether a repository is at `dest`."""
        return self.is_directory() and os.path.exists(os.path.join(self.pin.name, "HEAD" if self.bare else ".git"))

    def run_git(self, *arguments, **options):
        """Run git in the repository; return (rc, stdout, stderr)."""
        options.update(cwd=options.get("cwd", self.dest), environment=self.environment, prepare=self.view)
        return self.module.run_command([self.git] + list(arguments), **options)

    def run_or_fail(self, *arguments, **options):
        """Run git and return its stdout. If git fails, the module fails with git's message."""
        rc, out, err = self.run_git(*arguments, **options)
        if rc != 0:
            text = (err or out).strip()
            command_line = " ".join((self.git,) + tuple(arguments))
            self.module.fail(
                "git %s failed: %s" % (arguments[0], text), rc=rc, cmd=command_line, stdout=out, stderr=err
            )
        return out

    def head(self):
        """Return the commit that is checked out, or None if there is none."""
        rc, out, _ = self.run_git("rev-parse", "HEAD")
        return out.strip() if rc == 0 else None

    def has_local_changes(self):
        """Whether tracked files have local changes."""
        if self.bare:
            return False
        out = self.run_or_fail("status", "--porcelain")
        return any(line and not line.startswith("??") for line in out.splitlines())

    def remote_heads(self):
        """Return {reference: commit} of the remote repository."""
        arguments = ["ls-remote", self.args["repo"]]
        out = self.run_or_fail(*arguments, cwd=self.dest if self.is_directory() else "/")
        rows = (line.split("\t") for line in out.splitlines() if "\t" in line)
        return {name: commit for commit, name in rows}

    def choose_commit(self, heads):
        """Return (commit to check out, kind of `version`); see `_resolve`.

        When a plan is applied, the commit in the plan is used, even if `version` now points to another commit.
        """
        commit, kind = self._resolve(heads)
        approved = self.module.notes.get("commit", commit)
        self.remote_has_moved = approved != commit
        return approved, kind

    def _resolve(self, heads):
        """Look `version` up in the remote's references `heads`, and return (commit, kind).

        The kind is "branch", "tag", "commit" or "other". The commit is None if the remote has no such reference.
        """
        version = self.args["version"]
        if version == "HEAD":
            return heads.get("HEAD"), "branch"
        if "refs/heads/" + version in heads:
            return heads["refs/heads/" + version], "branch"
        tag = "refs/tags/" + version
        if tag in heads:
            return heads.get(tag + "^{}", heads[tag]), "tag"
        if version in heads:
            return heads[version], "other"
        return (version.lower(), "commit") if _COMMIT.match(version) else (None, "other")

    def default_branch(self):
        """Return the branch that the remote's HEAD points to, or None."""
        out = self.run_or_fail("ls-remote", "--symref", self.args["repo"], "HEAD")
        match = re.search(r"^ref: refs/heads/(\S+)\s+HEAD", out, re.MULTILINE)
        return match.group(1) if match else None


def ssh_command(args):
    """Return the ssh command for git."""
    arguments = shlex.split(os.environ.get("GIT_SSH_COMMAND", "")) or ["ssh"]
    arguments += ["-o", "BatchMode=yes"]
    if args["accept_hostkey"]:
        arguments += ["-o", "StrictHostKeyChecking=no"]
    elif args["accept_newhostkey"]:
        arguments += ["-o", "StrictHostKeyChecking=accept-new"]
    if args["key_file"]:
        arguments += ["-i", args["key_file"], "-o", "IdentitiesOnly=yes"]
    return " ".join([shlex.quote(word) for word in arguments] + ([args["ssh_opts"]] if args["ssh_opts"] else []))


def clone(repository, kind):
    """Clone the repository."""
    args = repository.args
    arguments = ["clone", "--origin", args["remote"]]
    if args["bare"]:
        arguments.append("--bare")
    if args["depth"] and kind in ("branch", "tag"):
        arguments += ["--depth", str(args["depth"])]
    if kind in ("branch", "tag") and args["version"] != "HEAD":
        arguments += ["--branch", args["version"]]
    if repository.remote_has_moved:
        arguments.append("--no-checkout")
    if args["single_branch"]:
        arguments.append("--single-branch")
    if args["reference"]:
        arguments += ["--reference", args["reference"]]
    try:
        with contextlib.ExitStack() as cleanup:
            path, pin = prepare_work_tree(repository, cleanup)
            others = []
            if args["separate_git_dir"]:
                git_dir, others = prepare_git_dir(os.path.abspath(args["separate_git_dir"]), pin, cleanup)
                arguments.append("--separate-git-dir=" + git_dir)
            repository.enforce_pins(pin, *others)
            repository.run_or_fail(*arguments + ["--", args["repo"], path], cwd=os.path.dirname(repository.dest))
    except OSError as error:
        repository.module.fail("cannot clone into %s: %s" % (repository.dest, error))
    repository.pin_paths()


def prepare_work_tree(repository, cleanup):
    """Return the path to clone into, and its pin.

    If another user can write to `dest`, the clone goes into a private directory inside it. The steps that must run
    after git exits, such as moving the clone into place, are added to the ExitStack `cleanup`.
    """
    dest = repository.dest
    pin = pinning.pin_or_create(dest)
    if not repository.is_directory():
        cleanup.callback(pinning.remove_if_empty, dest)  # as git does when it fails
    if not pin.complete:
        files.make_directories(os.path.dirname(dest))
    if not (pin.complete and pin.shared):
        return dest, pin
    private = cleanup.enter_context(pinning.ScratchDirectory(pin))  # the owner of `dest` could swap `.git`
    return private.path, private


def prepare_git_dir(path, work_tree, cleanup):
    """Return the path to pass to `--separate-git-dir`, and a list of the pins that protect it.

    If another user can write to the parent of `path` or redirect it, git creates its directory in a private place
    instead. The ExitStack `cleanup` later moves that directory to `path`, and corrects the work tree's `.git` file.
    """
    parent = pinning.pin_or_create(os.path.dirname(path))
    if not (parent.complete and (parent.shared or parent.swappable)) or os.path.lexists(path):
        return path, []
    private = cleanup.enter_context(pinning.ScratchDirectory(parent))

    def write_git_file():
        link = os.path.join(work_tree.name, ".git")
        if os.path.isfile(link):
            with files.Replacement(link, follow=False, directory=work_tree.fd) as new:
                new.write(os.fsencode("gitdir: %s\n" % os.path.join(parent.path, os.path.basename(path))))
                new.commit()

    cleanup.callback(write_git_file)
    return os.path.join(private.path, os.path.basename(path)), [private]


def fetch(repository, kind):
    """Fetch the remote's commits."""
    args = repository.args
    arguments = ["fetch", "--force", "--tags"] if kind != "tag" or not args["depth"] else ["fetch", "--force"]
    if args["depth"]:
        arguments += ["--depth", str(args["depth"])]
    refspecs = [args["refspec"]] if args["refspec"] else []
    if args["bare"]:
        refspecs += ["+refs/heads/*:refs/heads/*", "+refs/tags/*:refs/tags/*"]
    elif kind == "other" and args["version"].startswith("refs/"):
        refspecs.append("+%s:%s" % (args["version"], args["version"]))
    elif kind == "tag":
        refspecs.append("+refs/tags/%s:refs/tags/%s" % (args["version"], args["version"]))
    if refspecs and not args["bare"]:
        refspecs.append("+refs/heads/*:refs/remotes/%s/*" % args["remote"])
    repository.run_or_fail(*arguments + [args["remote"]] + refspecs)


def ensure_commit(repository, commit):
    """Fetch `commit` unless the repository has it already."""
    if repository.run_git("rev-parse", "--verify", "--quiet", commit + "^{commit}")[0] != 0:
        repository.run_or_fail("fetch", repository.args["remote"], commit)


def check_out(repository, commit, kind):
    """Check out the version."""
    args = repository.args
    if args["bare"]:
        return
    if kind == "branch":
        name = args["version"] if args["version"] != "HEAD" else repository.default_branch()
        if name:
            start = "%s/%s" % (args["remote"], name)
            if repository.remote_has_moved:
                ensure_commit(repository, commit)
                repository.run_or_fail("checkout", "--force", "-B", name, commit)
                repository.run_or_fail("branch", "--set-upstream-to", start)
                return
            repository.run_or_fail("checkout", "--force", "-B", name, "--track", start)
            repository.run_or_fail("reset", "--hard", start, "--")
            return
    ensure_commit(repository, commit)
    repository.run_or_fail("checkout", "--force", "--detach", commit)


def update_submodules(repository):
    """Update the submodules; return whether any changed."""
    args = repository.args
    if args["bare"] or not args["recursive"] or not os.path.exists(os.path.join(repository.dest, ".gitmodules")):
        return False
    before = repository.run_or_fail("submodule", "status", "--recursive")
    repository.run_or_fail("submodule", "sync", "--recursive")
    arguments = ["submodule", "update", "--init", "--recursive"] + (["--force"] if args["force"] else [])
    repository.run_or_fail(*arguments + (["--remote"] if args["track_submodules"] else []))
    return repository.run_or_fail("submodule", "status", "--recursive") != before


def verify_signature(repository):
    """Check the signature of the version; fail if it is missing or its key is not allowed."""
    args = repository.args
    tag = repository.run_git("rev-parse", "--verify", "--quiet", "refs/tags/%s" % args["version"])[0] == 0
    arguments = ["verify-tag", "--raw", args["version"]] if tag else ["verify-commit", "--raw", "HEAD"]
    rc, out, err = repository.run_git(*arguments)
    if rc != 0:
        repository.module.fail("the signature of %s is not valid: %s" % (args["version"], (err or out).strip()), rc=rc)
    fingerprints = re.findall(r"VALIDSIG (\S+)(?:.* (\S+))?$", err, re.MULTILINE)
    allowed = {fingerprint.upper() for fingerprint in args["gpg_allowlist"]}
    if allowed and not any(allowed & {fingerprint.upper() for fingerprint in pair} for pair in fingerprints):
        repository.module.fail("%s is signed with a key that is not allowed" % args["version"])


def write_archive(repository, result):
    """Write an archive of HEAD to the path in the `archive` option, unless that file is already identical."""
    args = repository.args
    path = args["archive"]
    ending = next((end for end in _ARCHIVE_SUFFIXES if path.endswith(end)), None)
    if ending is None:
        repository.module.fail("archive must end with one of %s" % ", ".join(_ARCHIVE_SUFFIXES))
    if repository.module.check_mode:
        result["changed"] = result["changed"] or not os.path.exists(path)
        return
    scratch = tempfile.mkdtemp()
    try:
        scratch_file = os.path.join(scratch, "archive" + ending)
        arguments = ["archive", "--format=" + ending[1:], "--output=" + scratch_file]
        arguments += ["--prefix=" + args["archive_prefix"]] if args["archive_prefix"] else []
        repository.run_or_fail(*arguments + ["HEAD"])
        if os.path.exists(path) and files.checksum(path) == files.checksum(scratch_file):
            return
        result["changed"] = True
        with files.Replacement(path) as new:
            files.copy_into(scratch_file, new)
            new.commit()
    finally:
        shutil.rmtree(scratch)


def update(repository, result):
    """Update an existing repository to the version."""
    args, module = repository.args, repository.module
    result["before"] = result["after"] = repository.head()
    config_status, url, _ = repository.run_git("config", "--get", "remote.%s.url" % args["remote"])
    result["remote_url_changed"] = url.strip() != args["repo"]
    if not args["update"]:
        return
    dirty = repository.has_local_changes()
    if dirty and not args["force"]:
        module.fail("the repository %s has local changes: set force to discard them" % repository.dest, **result)
    commit, kind = repository.choose_commit(repository.remote_heads())
    target = commit
    if commit is None:
        rc, out, err = repository.run_git("rev-parse", "--verify", args["version"] + "^{commit}")
        target = out.strip() if rc == 0 else None
    if target is None:
        details = {"rc": rc, "stdout": out, "stderr": err, "cmd": "%s rev-parse %s" % (repository.git, args["version"])}
        module.fail("the repository %s has no version %s" % (args["repo"], args["version"]), **dict(result, **details))
    result["changed"] = dirty or target != result["before"]
    if module.check_mode:
        result["after"] = target
        return
    if result["remote_url_changed"]:
        verb = "set-url" if config_status == 0 else "add"
        repository.run_or_fail("remote", verb, args["remote"], args["repo"])
    if result["changed"] or result["remote_url_changed"] or args["refspec"]:
        fetch(repository, kind)
        check_out(repository, target, kind)
    result["changed"] = update_submodules(repository) or result["changed"]
    result["after"] = repository.head()


def run(module):
    """Update the repository to the version."""
    args = module.args
    if args["umask"] is not None:
        text = str(args["umask"])
        if not re.match(r"[0-7]{1,4}$", text):
            module.fail("umask must be octal digits in quotes, not %r" % args["umask"])
        os.umask(int(text, 8))
    repository = Repository(module)
    result = {"changed": False, "before": None, "after": None}
    if repository.exists():
        update(repository, result)
    elif not args["clone"]:
        result.update(changed=True, after=repository.choose_commit(repository.remote_heads())[0])
        return _with_diff(repository, result)
    else:
        if repository.is_directory() and os.listdir(repository.pin.name):
            module.fail("%s is not empty and not a repository" % repository.dest, **result)
        commit, kind = repository.choose_commit(repository.remote_heads())
        if commit is None:
            module.fail("the repository %s has no version %s" % (args["repo"], args["version"]), **result)
        result.update(changed=True, after=commit)
        if not module.check_mode:
            clone(repository, kind)
            if kind != "branch" or args["refspec"] or repository.remote_has_moved:
                fetch(repository, kind)
                check_out(repository, commit, kind)
            update_submodules(repository)
            result["after"] = repository.head()
    if module.check_mode and not repository.exists():
        return _with_diff(repository, result)
    if args["verify_commit"] and not module.check_mode:
        verify_signature(repository)
    if args["archive"]:
        write_archive(repository, result)
    return _with_diff(repository, result)


def _with_diff(repository, result):
    """Return the result with the diff between the two commits, if both are available."""
    before, after = result["before"], result["after"]
    if not repository.module.diff or before == after:
        return result
    if not before:
        result["diff"] = {"prepared": ">> Newly checked out %s" % after}
        return result
    rc, out, _ = repository.run_git("diff", "%s..%s" % (before, after))
    if rc == 0:
        result["diff"] = {"prepared": out}
    else:
        result["diff"] = {"before": before + "\n", "after": after + "\n"}
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
