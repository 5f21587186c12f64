"""Remove a git or Subversion working copy that pyplay created, unless it has local changes.

An `item` describes one resource to undo. `revert` lists its keys.
"""

import os
import stat

from pyplay.remote.module_utils import files, pinning
from pyplay.remote.module_utils.undo import hooks
from pyplay.remote.module_utils.undo.context import DONE, GONE, Changed, LeftInPlace, OpenPath

_LOCAL_WORK = ("commit", "merge", "rebase", "cherry-pick", "revert", "am:")
"""The prefixes of the reflog entries that create commits."""


def undo(context, item):
    """Remove the working copy that `item` describes, and return DONE or GONE.

    Raises LeftInPlace, OSError or ModuleFailed.
    """
    with OpenPath(context, item["id"]) as checkout:
        if checkout.file_stat is not None and not stat.S_ISDIR(checkout.file_stat.st_mode):
            raise Changed
        if checkout.file_stat is None or not checkout.members():
            return GONE
        if item["kept"].get("directory") == "used":
            raise LeftInPlace("its directory already contained files")
        dirty = (
            _dirty_git_files(checkout, item["applied"]) if "commit" in item["applied"] else _dirty_svn_files(checkout)
        )
        cloned = str(item["kept"].get("hooks", "")).split()
        dirty += [name for name, digest in hooks.fingerprints(checkout.handle.name).items() if digest not in cloned]
        dirty = [name for name in dirty if checkout.path + "/" + name not in context.gone]
        if dirty:
            raise LeftInPlace("the working copy is not clean", quote=", ".join(dirty[:3]))
        checkout.clear()
        if "directory" not in item["kept"]:
            checkout.remove()
    return DONE


def _run_vcs(checkout, name, *arguments):
    """Run the program `name`, which is git or svn, in the working copy and return its output.

    Raises LeftInPlace if that fails, because the working copy might then hold changes.
    """
    module = checkout.context.module
    program, pin = module.find_program(name), pinning.Pin(checkout.path)
    if not os.path.samestat(os.fstat(pin.fd), checkout.file_stat):
        raise Changed
    if program is not None and "." + name in checkout.members():
        options = {"cwd": checkout.path, "environment": {"GIT_OPTIONAL_LOCKS": "0"}, "prepare": pinning.enforcer([pin])}
        rc, out, _ = module.run_command([program, *arguments], **options)
        if rc == 0:
            return out
    raise LeftInPlace("%s cannot tell whether the working copy is clean" % name)


def _dirty_git_files(checkout, applied):
    """Return the files that are changed, new or ignored. Raises LeftInPlace for commits that exist only here."""
    log = _run_vcs(checkout, "git", "log", "-g", "--all", "--format=%gs").splitlines()
    moved = _run_vcs(checkout, "git", "rev-parse", "HEAD").strip() != applied["commit"]
    if moved or any(line.startswith(_LOCAL_WORK) for line in log) or _run_vcs(checkout, "git", "stash", "list"):
        raise LeftInPlace("the working copy has local commits")
    status_command = ["status", "--porcelain", "-z", "--ignored", "-uall", "--ignore-submodules=none"]
    out = _run_vcs(checkout, "git", *status_command)
    if ".gitmodules" in checkout.members():
        out += _run_vcs(
            checkout, "git", "submodule", "--quiet", "foreach", "--recursive", "git " + " ".join(status_command)
        )
    lines = (line for line in out.split("\0") if line and line[:2] != " D")  # a deleted file holds no work
    return [line[3:] for line in lines if not (line[0] == " " and _will_be_as_committed(checkout, line[3:]))]


def _will_be_as_committed(checkout: OpenPath, name: str) -> bool:
    """In check mode, whether earlier removals would have made the tracked file `name` what git has of it."""
    context, path = checkout.context, checkout.path + "/" + name
    if path not in context.texts and path not in context.modes:
        return False
    with OpenPath(context, path) as file:
        data = context.texts[path] if path in context.texts else file.original().data
        mode = context.modes.get(path, file.file_stat.st_mode if file.file_stat else 0)
    blob = files.digest_of(b"blob %d\0" % len(data) + data)
    listed = _run_vcs(checkout, "git", "--literal-pathspecs", "ls-files", "--stage", "--", name)
    return listed.split()[:2] == ["100755" if mode & stat.S_IXUSR else "100644", blob]


def _dirty_svn_files(checkout):
    lines = _run_vcs(checkout, "svn", "status", "--no-ignore").splitlines()
    return [line[8:] for line in lines if line and not _svn_will_be_clean(checkout, line[:7].rstrip(), line[8:])]


def _svn_will_be_clean(checkout: OpenPath, status: str, name: str) -> bool:
    """Whether a file with this `status` holds no work: it is deleted, or earlier removals would have reverted it."""
    data = checkout.context.texts.get(checkout.path + "/" + name)
    if status != "M" or data is None:
        return status == "!"
    return "<checksum>%s<" % files.digest_of(data) in _run_vcs(checkout, "svn", "info", "--xml", "--", name + "@")
