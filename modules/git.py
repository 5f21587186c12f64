"""Check out a git repository at a version."""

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
        "clone": {"type": "bool", "default": True, "doc": "Clone if there is no checkout; if false, only report."},
        "update": {"type": "bool", "default": True, "doc": "Fetch new commits into an existing checkout."},
        "force": {"type": "bool", "default": False, "doc": "Discard local changes."},
        "depth": {"type": "int", "doc": "Limit the history to this many commits."},
        "single_branch": {"type": "bool", "default": False, "doc": "Clone only the history of the version."},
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
        "verify_commit": {"type": "bool", "default": False, "doc": "Check the signature of the version."},
        "gpg_allowlist": {
            "type": "list",
            "elements": "str",
            "default": [],
            "doc": "Fingerprints of the allowed signing keys.",
        },
        "archive": {"type": "path", "doc": "Also write an archive of the version here (.zip, .tar, .tar.gz, .tgz)."},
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
_ARCHIVES = (".zip", ".tar.gz", ".tgz", ".tar")


class Repository:
    """The repository at `dest`, and git with the options of one call."""

    def __init__(self, module):
        """Find git and prepare its environment."""
        args = self.args = module.args
        self.module = module
        self.dest = os.path.abspath(args["dest"]) if args["dest"] else ""
        if args["repo"].startswith("/"):
            args["repo"] = "file://" + args["repo"]  # a depth means nothing to git for a mere path
        self.git = args["executable"] or module.find_program("git", required=True)
        self.environment = {"GIT_TERMINAL_PROMPT": "0", "GIT_SSH_COMMAND": ssh_command(args)}
        self.environment["GIT_OPTIONAL_LOCKS"] = "0"  # inspecting a work tree writes nothing and takes no locks
        self.bare = args["bare"]
        self.behind = False  # whether `version` has moved on since the commit was approved
        self.pin, self.view = None, None
        if self.dest:
            self.hold_paths()

    def hold_paths(self):
        """Pin `dest` and `separate_git_dir` as they are now. Fails if another user could supply a missing one."""
        data = self.args["separate_git_dir"]
        work_tree, *others = [pinning.Pin(path) for path in (self.dest, data) if path]
        is_exposed = any(not pin.complete and (pin.shared or pin.swappable) for pin in others)
        if is_exposed and work_tree.complete and os.path.isfile(os.path.join(work_tree.name, ".git")):
            self.module.fail("separate_git_dir %s is missing, and another user can put a link in its place" % data)
        self.hold(work_tree, *others)

    def hold(self, work_tree, *others):
        """Keep other users from redirecting git away from these pins."""
        pins = [pin for pin in (work_tree,) + others if pin.complete]
        for pin in pins:
            # If git accepts another user's repository, it runs that user's hooks, so blocking links would not help.
            pin.blocks_links = not pin.shared and pin.is_shared_below()
        self.pin, self.view = work_tree, pinning.enforcer(pins)

    def is_directory(self):
        """Whether `dest` is a directory."""
        return self.pin is not None and self.pin.complete

    def there(self):
        """Whether a repository is at `dest`."""
        return self.is_directory() and os.path.exists(os.path.join(self.pin.name, "HEAD" if self.bare else ".git"))

    def ask(self, *words, **how):
        """Run git in the repository; return (status, stdout, stderr)."""
        how.update(cwd=how.get("cwd", self.dest), environment=self.environment, prepare=self.view)
        return self.module.run_command([self.git] + list(words), **how)

    def do(self, *words, **how):
        """Run git; fail with its message if it fails."""
        rc, out, err = self.ask(*words, **how)
        if rc != 0:
            text = (err or out).strip()
            shown = " ".join((self.git,) + tuple(words))
            self.module.fail("git %s failed: %s" % (words[0], text), rc=rc, cmd=shown, stdout=out, stderr=err)
        return out

    def head(self):
        """Return the commit that is checked out, or None if there is none."""
        rc, out, _ = self.ask("rev-parse", "HEAD")
        return out.strip() if rc == 0 else None

    def modified(self):
        """Whether tracked files were changed here."""
        if self.bare:
            return False
        out = self.do("status", "--porcelain")
        return any(line and not line.startswith("??") for line in out.splitlines())

    def remote_heads(self):
        """Return {reference: commit} of the remote repository."""
        words = ["ls-remote", self.args["repo"]]
        out = self.do(*words, cwd=self.dest if self.is_directory() else "/")
        rows = (line.split("\t") for line in out.splitlines() if "\t" in line)
        return {name: commit for commit, name in rows}

    def wanted(self, heads):
        """Return the commit to check out and the kind of `version`. A commit that a plan approved comes first."""
        commit, kind = self._resolve(heads)
        approved = self.module.notes.get("commit", commit)
        self.behind = approved != commit
        return approved, kind

    def _resolve(self, heads):
        """Return (commit, kind) that the version resolves to on the remote; kind is branch, tag, commit or other."""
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
        """Return the branch that the remote's HEAD is."""
        out = self.do("ls-remote", "--symref", self.args["repo"], "HEAD")
        match = re.search(r"^ref: refs/heads/(\S+)\s+HEAD", out, re.MULTILINE)
        return match.group(1) if match else None


def ssh_command(args):
    """Return the ssh command for git."""
    words = shlex.split(os.environ.get("GIT_SSH_COMMAND", "")) or ["ssh"]
    words += ["-o", "BatchMode=yes"]
    if args["accept_hostkey"]:
        words += ["-o", "StrictHostKeyChecking=no"]
    elif args["accept_newhostkey"]:
        words += ["-o", "StrictHostKeyChecking=accept-new"]
    if args["key_file"]:
        words += ["-i", args["key_file"], "-o", "IdentitiesOnly=yes"]
    return " ".join([shlex.quote(word) for word in words] + ([args["ssh_opts"]] if args["ssh_opts"] else []))


def clone(repository, kind):
    """Clone the repository."""
    args = repository.args
    words = ["clone", "--origin", args["remote"]]
    if args["bare"]:
        words.append("--bare")
    if args["depth"] and kind in ("branch", "tag"):
        words += ["--depth", str(args["depth"])]
    if kind in ("branch", "tag") and args["version"] != "HEAD":
        words += ["--branch", args["version"]]
    if repository.behind:
        words.append("--no-checkout")
    if args["single_branch"]:
        words.append("--single-branch")
    if args["reference"]:
        words += ["--reference", args["reference"]]
    try:
        with contextlib.ExitStack() as after:
            path, pin = place_work_tree(repository, after)
            others = []
            if args["separate_git_dir"]:
                data, others = place_data(os.path.abspath(args["separate_git_dir"]), pin, after)
                words.append("--separate-git-dir=" + data)
            repository.hold(pin, *others)
            repository.do(*words + ["--", args["repo"], path], cwd=os.path.dirname(repository.dest))
    except OSError as error:
        repository.module.fail("cannot clone into %s: %s" % (repository.dest, error))
    repository.hold_paths()


def place_work_tree(repository, after):
    """Return the path to clone into, and its pin. What has to be done when git has ended is added to `after`."""
    dest = repository.dest
    pin = pinning.pin_or_create(dest)
    if not repository.is_directory():
        after.callback(pinning.remove_if_empty, dest)  # as git does when it fails
    if not pin.complete:
        files.make_directories(os.path.dirname(dest))
    if not (pin.complete and pin.shared):
        return dest, pin
    private = after.enter_context(pinning.ScratchDirectory(pin))  # the owner of `dest` could swap `.git`
    return private.path, private


def place_data(path, work_tree, after):
    """Return where git is to create `separate_git_dir`, which must not exist, and the pins that this needs."""
    parent = pinning.pin_or_create(os.path.dirname(path))
    if not (parent.complete and (parent.shared or parent.swappable)) or os.path.lexists(path):
        return path, []
    private = after.enter_context(pinning.ScratchDirectory(parent))

    def point_at_data():
        link = os.path.join(work_tree.name, ".git")
        if os.path.isfile(link):
            with files.Replacement(link, follow=False, directory=work_tree.descriptor) as new:
                new.write(os.fsencode("gitdir: %s\n" % os.path.join(parent.path, os.path.basename(path))))
                new.commit()

    after.callback(point_at_data)
    return os.path.join(private.path, os.path.basename(path)), [private]


def fetch(repository, kind):
    """Fetch the remote's commits."""
    args = repository.args
    words = ["fetch", "--force", "--tags"] if kind != "tag" or not args["depth"] else ["fetch", "--force"]
    if args["depth"]:
        words += ["--depth", str(args["depth"])]
    refspecs = [args["refspec"]] if args["refspec"] else []
    if args["bare"]:
        refspecs += ["+refs/heads/*:refs/heads/*", "+refs/tags/*:refs/tags/*"]
    elif kind == "other" and args["version"].startswith("refs/"):
        refspecs.append("+%s:%s" % (args["version"], args["version"]))
    elif kind == "tag":
        refspecs.append("+refs/tags/%s:refs/tags/%s" % (args["version"], args["version"]))
    if refspecs and not args["bare"]:
        refspecs.append("+refs/heads/*:refs/remotes/%s/*" % args["remote"])
    repository.do(*words + [args["remote"]] + refspecs)


def ensure_commit(repository, commit):
    """Fetch a missing commit."""
    if repository.ask("rev-parse", "--verify", "--quiet", commit + "^{commit}")[0] != 0:
        repository.do("fetch", repository.args["remote"], commit)


def check_out(repository, commit, kind):
    """Check out the version."""
    args = repository.args
    if args["bare"]:
        return
    if kind == "branch":
        name = args["version"] if args["version"] != "HEAD" else repository.default_branch()
        if name:
            start = "%s/%s" % (args["remote"], name)
            if repository.behind:
                ensure_commit(repository, commit)
                repository.do("checkout", "--force", "-B", name, commit)
                repository.do("branch", "--set-upstream-to", start)
                return
            repository.do("checkout", "--force", "-B", name, "--track", start)
            repository.do("reset", "--hard", start, "--")
            return
    ensure_commit(repository, commit)
    repository.do("checkout", "--force", "--detach", commit)


def submodules(repository):
    """Update the submodules; return whether any changed."""
    args = repository.args
    if args["bare"] or not args["recursive"] or not os.path.exists(os.path.join(repository.dest, ".gitmodules")):
        return False
    before = repository.do("submodule", "status", "--recursive")
    repository.do("submodule", "sync", "--recursive")
    words = ["submodule", "update", "--init", "--recursive"] + (["--force"] if args["force"] else [])
    repository.do(*words + (["--remote"] if args["track_submodules"] else []))
    return repository.do("submodule", "status", "--recursive") != before


def verify(repository):
    """Check the signature of the version; fail if it is missing or its key is not allowed."""
    args = repository.args
    tag = repository.ask("rev-parse", "--verify", "--quiet", "refs/tags/%s" % args["version"])[0] == 0
    what = ["verify-tag", "--raw", args["version"]] if tag else ["verify-commit", "--raw", "HEAD"]
    rc, out, err = repository.ask(*what)
    if rc != 0:
        repository.module.fail("the signature of %s is not valid: %s" % (args["version"], (err or out).strip()), rc=rc)
    marks = re.findall(r"VALIDSIG (\S+)(?:.* (\S+))?$", err, re.MULTILINE)
    allowed = {mark.upper() for mark in args["gpg_allowlist"]}
    if allowed and not any(allowed & {mark.upper() for mark in pair} for pair in marks):
        repository.module.fail("%s is signed with a key that is not allowed" % args["version"])


def archive(repository, result):
    """Write the archive where its content differs."""
    args = repository.args
    path = args["archive"]
    ending = next((end for end in _ARCHIVES if path.endswith(end)), None)
    if ending is None:
        repository.module.fail("archive must end with one of %s" % ", ".join(_ARCHIVES))
    if repository.module.check_mode:
        result["changed"] = result["changed"] or not os.path.exists(path)
        return
    scratch = tempfile.mkdtemp()
    try:
        made = os.path.join(scratch, "archive" + ending)
        words = ["archive", "--format=" + ending[1:], "--output=" + made]
        words += ["--prefix=" + args["archive_prefix"]] if args["archive_prefix"] else []
        repository.do(*words + ["HEAD"])
        if os.path.exists(path) and files.checksum(path) == files.checksum(made):
            return
        result["changed"] = True
        with files.Replacement(path) as new:
            files.copy_into(made, new)
            new.commit()
    finally:
        shutil.rmtree(scratch)


def update(repository, result):
    """Update an existing repository to the version."""
    args, module = repository.args, repository.module
    result["before"] = result["after"] = repository.head()
    known, url, _ = repository.ask("config", "--get", "remote.%s.url" % args["remote"])
    result["remote_url_changed"] = url.strip() != args["repo"]
    if not args["update"]:
        return
    dirty = repository.modified()
    if dirty and not args["force"]:
        module.fail("the repository %s has local changes: set force to discard them" % repository.dest, **result)
    commit, kind = repository.wanted(repository.remote_heads())
    target = commit
    if commit is None:
        rc, out, err = repository.ask("rev-parse", "--verify", args["version"] + "^{commit}")
        target = out.strip() if rc == 0 else None
    if target is None:
        details = {"rc": rc, "stdout": out, "stderr": err, "cmd": "%s rev-parse %s" % (repository.git, args["version"])}
        module.fail("the repository %s has no version %s" % (args["repo"], args["version"]), **dict(result, **details))
    result["changed"] = dirty or target != result["before"]
    if module.check_mode:
        result["after"] = target
        return
    if result["remote_url_changed"]:
        verb = "set-url" if known == 0 else "add"
        repository.do("remote", verb, args["remote"], args["repo"])
    if result["changed"] or result["remote_url_changed"] or args["refspec"]:
        fetch(repository, kind)
        check_out(repository, target, kind)
    result["changed"] = submodules(repository) or result["changed"]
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
    if repository.there():
        update(repository, result)
    elif not args["clone"]:
        result.update(changed=True, after=repository.wanted(repository.remote_heads())[0])
        return _with_diff(repository, result)
    else:
        if repository.is_directory() and os.listdir(repository.pin.name):
            module.fail("%s is not empty and not a repository" % repository.dest, **result)
        commit, kind = repository.wanted(repository.remote_heads())
        if commit is None:
            module.fail("the repository %s has no version %s" % (args["repo"], args["version"]), **result)
        result.update(changed=True, after=commit)
        if not module.check_mode:
            clone(repository, kind)
            if kind != "branch" or args["refspec"] or repository.behind:
                fetch(repository, kind)
                check_out(repository, commit, kind)
            submodules(repository)
            result["after"] = repository.head()
    if module.check_mode and not repository.there():
        return _with_diff(repository, result)
    if args["verify_commit"] and not module.check_mode:
        verify(repository)
    if args["archive"]:
        archive(repository, result)
    return _with_diff(repository, result)


def _with_diff(repository, result):
    """Return the result with the diff between the two commits, if both are available."""
    before, after = result["before"], result["after"]
    if not repository.module.diff or before == after:
        return result
    if not before:
        result["diff"] = {"prepared": ">> Newly checked out %s" % after}
        return result
    rc, out, _ = repository.ask("diff", "%s..%s" % (before, after))
    if rc == 0:
        result["diff"] = {"prepared": out}
    else:
        result["diff"] = {"before": before + "\n", "after": after + "\n"}
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
