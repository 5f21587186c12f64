"""Check out a git repository at a version."""

# When root runs git in a place that another user can write to, that user could swap a directory for a link while git
# works. Two tools from `module_utils.pinning` prevent this. A *pin* is a directory that has been resolved once and is
# kept open. A *view* is a mount namespace for git in which the pinned paths cannot be redirected.

import contextlib
import os
import re
import shlex
import shutil

from pyplay.remote.module_utils import (
    check_mode_predictions,
    copies,
    files,
    git_revisions,
    parents,
    phrases,
    pinning,
    replacing,
    scratch,
)

TRAITS = {
    "touches": {
        "independent": True,
        "writes": ("dest", "archive", "separate_git_dir"),
        "reads": ("repo", "name", "key_file", "reference", "executable"),
        "parents": True,
        "programs": True,
        "downloads": True,
    },
    "moving_source": True,
}
OPTIONS = {
    "options": {
        "repo": {"type": "str", "required": True, "aliases": ["name"], "doc": "Address of the repository."},
        "dest": {"type": "path", "doc": "The checkout's directory; not needed if clone is false."},
        "version": {"type": "str", "default": "HEAD", "doc": "A branch, a tag, a commit or any other revision."},
        "remote": {"type": "str", "default": "origin", "doc": "Name of the remote."},
        "refspec": {"type": "str", "doc": "An additional refspec to fetch."},
        "clone": {
            "type": "bool",
            "default": True,
            "doc": "Clone if there is no checkout; if false, only report the remote's commit.",
        },
        "update": {"type": "bool", "default": True, "doc": "Fetch new commits into an existing checkout."},
        "force": {"type": "bool", "default": False, "doc": "Discard local changes and local commits."},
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
    "old": {"options": {"gpg_allowlist": {"aliases": ["gpg_whitelist"]}}},
    "check_mode": "full",
    "diff": True,
    "resource": {"kind": "checkout", "identity": ["dest"], "survey": "checkout.Git"},
    "undo": {"remove": True, "roll_back": {"version": "{commit}", "force": False}},
    "platforms": "posix",
    "returns": {
        "before": "The commit before the task.",
        "after": "The commit after the task.",
        "git_dir_before": "Where the git directory was, if the task moved it.",
        "git_dir_now": "Where the git directory is, if the task moved it.",
        "remote_url_changed": "Whether the remote's URL was changed.",
        "submodules_changed": "True if a submodule has changed.",
    },
}

# The reflog entries that move a branch or HEAD to a commit that was made elsewhere. %s is the remote's name.
_RECEIVED = (
    r"clone: |checkout: |fetch|(pull|merge).*: Fast-forward"
    r"|(branch: Created from|branch: Reset to|reset: moving to) ((refs/remotes/)?%s/|[0-9a-f]{40})"
)
_ARCHIVE_SUFFIXES = (".zip", ".tar.gz", ".tgz", ".tar")


class Repository:
    """The repository at `dest`. Runs git in it, with the environment that the task's options ask for."""

    def __init__(self, module):
        """Find git and prepare its environment."""
        args = self.args = module.args
        self.module = module
        self.dest = os.path.abspath(args["dest"]) if args["dest"] else ""  # as text, as in ansible-core
        if args["repo"].startswith("/"):
            args["repo"] = "file://" + args["repo"]  # git ignores --depth for a plain path
        self.git = args["executable"] or module.find_program("git", required=True)
        self.environment = {"GIT_TERMINAL_PROMPT": "0", "GIT_SSH_COMMAND": ssh_command(args)}
        self.environment["GIT_OPTIONAL_LOCKS"] = "0"  # inspecting a work tree writes nothing and takes no locks
        self.bare = args["bare"]
        self.heads = {}  # {reference: commit} of the remote, once `choose_revision` has asked for them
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
        """Run git and return its stdout. If git fails, the module fails with git's message.

        The option `failure` gives the words that start the message.
        """
        failure = options.pop("failure", "git %s failed" % arguments[0])
        rc, out, err = self.run_git(*arguments, **options)
        if rc != 0:
            text = (err or out).strip()
            command_line = " ".join((self.git,) + tuple(arguments))
            self.module.fail("%s: %s" % (failure, text), rc=rc, cmd=command_line, stdout=out, stderr=err)
        return out

    def head(self):
        """Return the commit that is checked out, or None if there is none."""
        return self.commit_of("HEAD")

    def ask(self, *arguments):
        """Return git's output without surrounding white space, or "" if git fails."""
        rc, out, _ = self.run_git(*arguments)
        return out.strip() if rc == 0 else ""

    def commit_of(self, revision):
        """Return the commit that `revision` names in this repository, or None."""
        name = self.ask("rev-parse", "--verify", "--quiet", revision) if revision.startswith(":/") else revision
        return self.ask("rev-parse", "--verify", "--quiet", name + "^{commit}") or None

    def is_shallow(self):
        """Whether the history is cut off."""
        return self.ask("rev-parse", "--is-shallow-repository") == "true"

    def has_local_commits(self, reference, target):
        """Whether commits that were made here would be lost if `reference` moved to the commit `target`.

        Commits that came from the remote do not count, even if the remote has dropped them since.
        """
        branches = ["--branches"] if reference == "HEAD" else ["--exclude=" + reference.split("/", 2)[2], "--branches"]
        kept = branches + ["--remotes", "--tags"] + ([target] if target else [])
        if not self.ask("rev-list", "-1", "--ignore-missing", reference, "--not", *kept + ["--"]):
            return False
        last_move = self.ask("log", "-g", "-1", "--format=%gs", reference, "--")
        return not re.match(_RECEIVED % re.escape(self.args["remote"]), last_move)

    def has_local_changes(self):
        """Whether tracked files have local changes."""
        if self.bare:
            return False
        out = self.run_or_fail("status", "--porcelain")
        return any(line and not line.startswith("??") for line in out.splitlines())

    def choose_revision(self):
        """Ask the remote what `version` names, and return a `Revision`.

        Its commit is None if only a fetch can tell, or if there is no such version. When a plan is applied, the commit
        in the plan is used, even if `version` now points to another commit.
        """
        args = self.args
        listing = self.run_or_fail("ls-remote", args["repo"], cwd=self.dest if self.is_directory() else "/")
        self.heads = git_revisions.parse_heads(listing)
        revision = self._look_up(args["version"])
        if revision.kind == "expression":
            revision = self.evaluate()
        elif revision.source == "HEAD" and revision.kind == "branch" and self.exists():
            revision = self.current_branch() or self.default_branch(revision)
        approved = self.module.notes.get("commit", revision.commit)
        self.remote_has_moved = approved != revision.commit
        return revision._replace(commit=approved)

    def _look_up(self, version):
        return git_revisions.look_up(version, self.heads, self.args["remote"], self.args["refspec"])

    def evaluate(self):
        """Return the `Revision` for a `version` that is not the name of a remote reference."""
        version = self.args["version"]
        commit, local = None, ""
        if self.exists():
            name, ancestry = git_revisions.split_ancestry(version)
            commit = self.commit_of((self._look_up(name).commit or name) + ancestry)
            local = "refs/heads/" + version if not ancestry and self.commit_of("refs/heads/" + version) else ""
        if commit is None and re.match(r"[0-9a-fA-F]{7,}$", version):
            tips = {tip for tip in self.heads.values() if tip.startswith(version.lower())}
            commit = tips.pop() if len(tips) == 1 else None
        return git_revisions.Revision("expression", commit, local=local)

    def current_branch(self):
        """Return the `Revision` of the branch that is checked out, which `HEAD` follows, or None without one.

        Fails if the remote has never had that branch.
        """
        branch = "" if self.bare else self.ask("symbolic-ref", "--quiet", "HEAD")
        if not branch or not self.head():
            return None
        name = branch[len("refs/heads/") :]
        if branch in self.heads:
            return self._look_up(name)
        text = "%s is on the branch %s, which %s does not have" % (self.dest, name, self.args["repo"])
        last_fetched = self.commit_of("refs/remotes/%s/%s" % (self.args["remote"], name))
        if last_fetched is None:
            self.module.fail("%s: %s; set `version`" % (phrases.CHECKOUT_FAILED % ("branch " + name), text))
        self.module.warn(text + " any more: set `version` to follow another one")
        return git_revisions.Revision("reference", last_fetched, local=branch)

    def default_branch(self, revision):
        """Return the `Revision` of the branch that the remote's HEAD points to. `revision` is that of HEAD itself."""
        out = self.run_or_fail("ls-remote", "--symref", self.args["repo"], "HEAD")
        match = re.search(r"^ref: refs/heads/(\S+)\s+HEAD", out, re.MULTILINE)
        found = self._look_up(match.group(1)) if match else revision._replace(kind="reference", local="")
        return found._replace(commit=revision.commit)

    def require(self, revision, result, fetched=False):
        """Fail unless `version` names a commit, or may do so after a fetch. `fetched` says that this has been tried."""
        args = self.args
        if revision.commit is None and (fetched or not git_revisions.needs_history(args["version"])):
            text = phrases.CHECKOUT_FAILED % args["version"] + ": the repository %s has no such version" % args["repo"]
            if self.exists():
                arguments = ["rev-parse", "--verify", args["version"] + "^{commit}"]
                rc, out, err = self.run_git(*arguments)
                result = dict(result, rc=rc, stdout=out, stderr=err, cmd=" ".join([self.git] + arguments))
            self.module.fail(text, **dict(result, changed=False))


def branch_of(revision):
    """Return the local branch to check out for `revision`, as a full reference, or "" to detach HEAD."""
    if revision.kind == "branch":
        return revision.source
    return revision.local if revision.local.startswith("refs/heads/") else ""


def ssh_command(args):
    """Return the ssh command for git."""
    arguments = shlex.split(os.environ.get("GIT_SSH") or os.environ.get("GIT_SSH_COMMAND") or "ssh")
    arguments += shlex.split(os.environ.get("GIT_SSH_OPTS", ""))
    arguments += ["-o", "BatchMode=yes"]
    if args["accept_hostkey"]:
        arguments += ["-o", "StrictHostKeyChecking=no"]
    elif args["accept_newhostkey"]:
        arguments += ["-o", "StrictHostKeyChecking=accept-new"]
    if args["key_file"]:
        arguments += ["-i", args["key_file"], "-o", "IdentitiesOnly=yes"]
    return " ".join([shlex.quote(word) for word in arguments] + ([args["ssh_opts"]] if args["ssh_opts"] else []))


def clone(repository, revision):
    """Clone the repository."""
    args = repository.args
    arguments = ["clone", "--origin", args["remote"]]
    if args["bare"]:
        arguments.append("--bare")
    is_named = revision.kind in ("branch", "tag")
    if args["depth"] and (is_named or args["refspec"]):
        arguments += ["--depth", str(args["depth"])]
    elif args["depth"]:
        repository.module.warn("depth is ignored: it needs a branch or tag as the version, or a refspec")
    if is_named and args["version"] != "HEAD" and (args["depth"] or args["single_branch"]):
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
                git_dir, others = prepare_git_dir(files.absolute(args["separate_git_dir"]), pin, cleanup)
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
        parents.make_directories(os.path.dirname(dest))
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
            with replacing.Replacement(link, follow=False, directory=work_tree.fd) as new:
                new.write(os.fsencode("gitdir: %s\n" % os.path.join(parent.path, os.path.basename(path))))
                new.commit()

    cleanup.callback(write_git_file)
    return os.path.join(private.path, os.path.basename(path)), [private]


def fetch(repository, revision):
    """Fetch what `revision` needs. Without `depth`, also fetch the tags and the branches that the clone follows."""
    args, heads = repository.args, repository.heads
    is_limited = args["depth"] and (revision.kind in ("branch", "tag") or repository.is_shallow())
    options = ["--depth", str(args["depth"])] if is_limited else ["--tags"]
    refspecs = [args["refspec"]] if args["refspec"] else []
    if args["bare"]:
        refspecs += ["+refs/heads/*:refs/heads/*", "+refs/tags/*:refs/tags/*"]
    else:
        if not is_limited:
            followed = repository.ask("config", "--get-all", "remote.%s.fetch" % args["remote"]).split()
            refspecs += [each for each in followed if each.startswith("^") or git_revisions.mapped(each, heads)]
        if revision.source and not any(revision.local in git_revisions.mapped(each, heads) for each in refspecs):
            refspecs.append("+%s:%s" % (revision.source, revision.local))
        if revision.kind == "reference" and branch_of(revision):
            options.append("--update-head-ok")  # `check_out` then brings the files up to date
    has_other_depth = is_limited and repository.ask("rev-list", "--count", revision.commit or "HEAD") != options[1]
    if has_other_depth or not has_fetched(repository, refspecs + ([] if is_limited else ["refs/tags/*:refs/tags/*"])):
        arguments = ["fetch", "--force"] + options + [args["remote"]] + refspecs
        repository.run_or_fail(*arguments, failure=phrases.FETCH_FAILED)


def has_fetched(repository, refspecs):
    """Whether the references that `refspecs` fetch are here already, with the commits that the remote has."""
    heads, local_heads = repository.heads, git_revisions.parse_heads(repository.ask("show-ref", "--dereference"))
    for refspec in refspecs:
        pairs = git_revisions.mapped(refspec, heads).items()
        if not (pairs or "*" in refspec) or any(local_heads.get(local) != heads[source] for local, source in pairs):
            return False
    return True


def fetch_commit(repository, revision):
    """Return `revision` with its commit, which is fetched by its id or with the whole history if that is needed."""
    args = repository.args
    if revision.commit is None:
        revision = repository.evaluate()
    if revision.commit and not repository.commit_of(revision.commit):
        depth = ["--depth", str(args["depth"])] if args["depth"] and repository.is_shallow() else []
        repository.run_git("fetch", *depth + [args["remote"], revision.commit])  # a server may refuse that
    if revision.commit and repository.commit_of(revision.commit):
        return revision
    options = ["--unshallow"] if repository.is_shallow() else []
    every_branch = "+refs/heads/*:refs/remotes/%s/*" % args["remote"]
    repository.run_or_fail("fetch", "--force", "--tags", *options + [args["remote"], every_branch])
    return revision if revision.commit else repository.evaluate()


def check_out(repository, revision, result, dirty=False):
    """Check out `revision`, unless the work tree is there already. `dirty` says that it has changes to discard."""
    if repository.bare:
        return
    revision = fetch_commit(repository, revision)
    repository.require(revision, result, fetched=True)
    branch = branch_of(revision)
    is_there = repository.head() == revision.commit and repository.ask("symbolic-ref", "--quiet", "HEAD") == branch
    if is_there and not dirty:
        return
    name = branch[len("refs/heads/") :]
    args = repository.args
    spares_untracked = (
        result["before"] and revision.kind == "branch" and args["version"] != "HEAD" and not args["force"]
    )
    arguments = ["checkout"] + ([] if spares_untracked else ["--force"]) + (["-B", name] if branch else ["--detach"])
    repository.run_git("update-index", "-q", "--refresh")  # or files that were only touched are written again
    repository.run_or_fail(*arguments + [revision.commit, "--"], failure=phrases.CHECKOUT_FAILED % args["version"])
    if revision.kind == "branch":  # git refuses this for a branch that a single-branch clone does not follow
        repository.run_git("branch", "--set-upstream-to", revision.local, name)


def protect_local_commits(repository, revision, result):
    """Fail if checking out `revision` would leave commits that were made here on no branch."""
    references = [branch_of(revision)] if revision.kind != "expression" else []
    references += [] if repository.ask("symbolic-ref", "--quiet", "HEAD") else ["HEAD"]
    for reference in filter(None, references):
        if repository.has_local_commits(reference, revision.commit):
            text = "local commits will be lost from %s in %s: push them, put them on another branch, or set force"
            text %= (reference, repository.dest)
            if not check_mode_predictions.only_warns(repository.module, "fail: " + text):
                repository.module.fail(text, **result)


def update_submodules(repository, result):
    """Update the submodules, and note in `result` if any changed."""
    args = repository.args
    if args["bare"] or not args["recursive"] or not os.path.exists(os.path.join(repository.dest, ".gitmodules")):
        return
    before = repository.run_or_fail("submodule", "status", "--recursive")
    if args["track_submodules"]:  # move none of them unless all can be fetched
        repository.run_or_fail("submodule", "foreach", "git", "fetch", "origin")
    repository.run_or_fail("submodule", "sync", "--recursive")
    arguments = ["submodule", "update", "--init", "--recursive"] + (["--force"] if args["force"] else [])
    repository.run_or_fail(*arguments + (["--remote"] if args["track_submodules"] else []))
    if repository.run_or_fail("submodule", "status", "--recursive") != before:
        result["submodules_changed"] = True


def verify_signature(repository, commit="HEAD"):
    """Check the signature of the version; fail if it is missing or its key is not allowed."""
    args = repository.args
    tag = repository.ask("cat-file", "-t", "refs/tags/%s" % args["version"]) == "tag"  # only annotated ones are signed
    arguments = ["verify-tag", "--raw", args["version"]] if tag else ["verify-commit", "--raw", commit]
    rc, out, err = repository.run_git(*arguments)
    details = {"rc": rc, "stdout": out, "stderr": err}
    if rc != 0:
        reason = (err or out).strip() or "it is not signed"
        repository.module.fail("the signature of %s is not valid: %s" % (args["version"], reason), **details)
    fingerprints = re.findall(r"VALIDSIG (\S+)(?:.* (\S+))?$", err, re.MULTILINE)
    allowed = {fingerprint.upper() for fingerprint in args["gpg_allowlist"]}
    if allowed and not any(allowed & {fingerprint.upper() for fingerprint in pair} for pair in fingerprints):
        repository.module.fail("%s is signed with a key that is not allowed" % args["version"], **details)


def verify_before_checkout(repository, revision):
    """With `verify_commit`, fail if the fetched `revision` is refused, so that it is never checked out."""
    if repository.args["verify_commit"] and not repository.bare:
        verify_signature(repository, fetch_commit(repository, revision).commit or "HEAD")


def write_archive(repository, result):
    """Write an archive of the version to the path in the `archive` option, unless that file is already identical."""
    args = repository.args
    path = args["archive"]
    ending = next((end for end in _ARCHIVE_SUFFIXES if path.endswith(end)), None)
    if ending is None:
        repository.module.fail("archive must end with one of %s" % ", ".join(_ARCHIVE_SUFFIXES))
    if repository.module.check_mode:
        if not args["update"] and repository.module.terms is None:
            result["changed"] = True  # as in ansible-core, which does not look at the archive
        elif not (result["changed"] or os.path.exists(path)):
            result["changed"] = not check_mode_predictions.only_warns(repository.module, "write the archive " + path)
        return
    scratch_file = os.path.join(scratch.directory(), "archive" + ending)
    arguments = ["archive", "--format=" + ending[1:], "--output=" + scratch_file]
    arguments += ["--prefix=" + args["archive_prefix"]] if args["archive_prefix"] else []
    repository.run_or_fail(*arguments + ["HEAD" if args["update"] else args["version"]])
    if os.path.exists(path) and files.checksum(path) == files.checksum(scratch_file):
        return
    result["changed"] = True
    with replacing.Replacement(path) as new:
        copies.copy_into(scratch_file, new)
        new.commit()


def move_git_dir(repository, result):
    """Move the git directory of an existing checkout to `separate_git_dir`, unless it is there."""
    module, new = repository.module, os.path.realpath(repository.args["separate_git_dir"])
    old = os.path.realpath(os.path.join(repository.dest, repository.run_or_fail("rev-parse", "--git-dir").strip()))
    if old == new:
        return
    if os.path.lexists(new):
        module.fail("cannot move %s to separate_git_dir: %s already exists" % (old, new))
    pins = [repository.pin, pinning.Pin(old), pinning.Pin(repository.args["separate_git_dir"])]
    if pins[1].is_shared_below() or any(pin.shared or pin.swappable for pin in pins):
        module.fail("cannot move %s to %s safely, as another user can redirect them: run as that user" % (old, new))
    is_hidden = repository.args["update"] and check_mode_predictions.only_warns(
        module, "move the git directory to " + new
    )
    result["changed"] = not is_hidden
    if module.check_mode:
        return
    try:
        parents.make_directories(os.path.dirname(new))
        shutil.move(old, new)
    except OSError as error:
        module.fail("cannot move %s to %s: %s" % (old, new, error))
    replacing.replace_content(os.path.join(repository.dest, ".git"), os.fsencode("gitdir: %s\n" % new), follow=False)
    result.update(git_dir_before=old, git_dir_now=new)
    repository.pin_paths()


def update(repository, result):
    """Update an existing repository to the version."""
    args, module = repository.args, repository.module
    result["before"] = result["after"] = repository.head()
    if not args["update"]:
        return
    dirty = repository.has_local_changes()
    if dirty:
        text = phrases.LOCAL_MODIFICATIONS % repository.dest
        if not args["force"]:
            module.fail(text + " (force=no). Commit or stash them, or set force to discard them", **result)
        dirty = not check_mode_predictions.only_warns(module, "discard the local modifications in " + repository.dest)
        result.update({"msg": text} if dirty else {})
    url = repository.ask("config", "--get", "remote.%s.url" % args["remote"])
    if not url:
        text = "Failed to set a new url %s for %s: %s has no such remote. Add it, or set `remote` to one that it has"
        arguments = ["ls-remote", args["remote"], "-h", "refs/heads/" + args["version"]]
        rc, out, err = repository.run_git(*arguments)  # for the keys of ansible-core's result
        details = {"cmd": [repository.git] + arguments, "rc": rc, "stdout": out, "stderr": err}
        module.fail(text % (args["repo"], args["remote"], repository.dest), **details)
    revision = repository.choose_revision()
    if repository.bare:
        target = repository.heads.get(repository.ask("symbolic-ref", "--quiet", "HEAD"), result["before"])
    else:
        target = revision.commit
        repository.require(revision, result)
        if not args["force"]:
            protect_local_commits(repository, revision, result)
    result["remote_url_changed"] = url.rstrip("/") != args["repo"].rstrip("/")
    changed = result["changed"] or dirty or result["remote_url_changed"]
    if not module.check_mode:
        if result["remote_url_changed"]:
            repository.run_or_fail("remote", "set-url", args["remote"], args["repo"])
        fetch(repository, revision)
        verify_before_checkout(repository, revision)
        check_out(repository, revision, result, dirty or target != result["before"])
        update_submodules(repository, result)
        changed = changed or "submodules_changed" in result
        target = repository.head()
    result.update(after=target, changed=changed or target != result["before"])


def create(repository, result):
    """Clone the repository and check out the version."""
    args = repository.args
    if repository.is_directory() and os.listdir(repository.pin.name):
        text = "%s already exists and is not an empty directory" % repository.dest
        if not check_mode_predictions.only_warns(repository.module, "fail: " + text):
            repository.module.fail(text, rc=128, stdout="", stderr=text, **result)  # as if git had refused
    revision = repository.choose_revision()
    repository.require(revision, result)
    is_default = repository.bare and not (args["depth"] or args["single_branch"])
    result.update(changed=True, after=repository.heads.get("HEAD") if is_default else revision.commit)
    if repository.module.check_mode:
        return
    clone(repository, revision)
    if revision.kind == "branch" and revision.source == "HEAD":
        revision = repository.default_branch(revision)
    if revision.kind == "reference" or args["refspec"]:
        fetch(repository, revision)
    verify_before_checkout(repository, revision)
    check_out(repository, revision, result, repository.remote_has_moved or bool(args["refspec"]))
    update_submodules(repository, result)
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
        if args["separate_git_dir"]:
            move_git_dir(repository, result)
        update(repository, result)
    elif not args["clone"]:
        result.update(changed=True, after=repository.choose_revision().commit)
        return _with_diff(repository, result)
    else:
        create(repository, result)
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
    after = after or repository.args["version"]
    if not before:
        result["diff"] = {"prepared": ">> Newly checked out %s" % after}
        return result
    rc, out, _ = repository.run_git("diff", "%s..%s" % (before, after))
    if rc == 0:
        result["diff"] = {"prepared": out or ">> No visual differences between %s and %s" % (before, after)}
    else:
        result["diff"] = {"before": before + "\n", "after": after + "\n"}
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
