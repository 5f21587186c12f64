"""Create, remove and inspect files, directories and links; set owner, group, mode and times."""

import errno
import os
import stat
import time

from pyplay.remote.module_utils import file_attributes, files, links, modes, parents, phrases
from pyplay.remote.module_utils.module import ModuleFailed

TRAITS = {
    "makes": ("path", "dest", "destfile", "name"),
    "touches": {"independent": True, "writes": ("path", "dest", "destfile", "name"), "reads": ("src",)},
    "exact_check": True,
    "edits_file": True,
    "observed": "owner group mode unsafe_writes path dest name state src force follow",
}
OPTIONS = {
    "options": {
        "path": {"type": "path", "required": True, "aliases": ["dest", "name"], "doc": "The file to manage."},
        "state": {
            "type": "str",
            "choices": ["absent", "directory", "file", "hard", "link", "touch"],
            "doc": (
                "The desired type; defaults to the current type, or to file (directory with `recurse`) if there is "
                "none."
            ),
        },
        "src": {
            "type": "path",
            "blank_unset": True,
            "doc": "The link's target. For a symbolic link, a relative path starts at the link's directory.",
        },
        "recurse": {"type": "bool", "default": False, "doc": "Also set the attributes of the directory's contents."},
        "force": {
            "type": "bool",
            "default": False,
            "doc": "Create the link even if its target is missing or a file is in the way.",
        },
        "follow": {
            "type": "bool",
            "default": True,
            "doc": "If the path, or the `src` of a hard link, is a link, use its target.",
        },
        "modification_time": {"type": "str", "doc": "preserve, now, or a time in `modification_time_format`."},
        "modification_time_format": {
            "type": "str",
            "default": "%Y%m%d%H%M.%S",
            "doc": "The format of `modification_time`, as for strptime.",
        },
        "access_time": {"type": "str", "doc": "preserve, now, or a time in `access_time_format`."},
        "access_time_format": {
            "type": "str",
            "default": "%Y%m%d%H%M.%S",
            "doc": "The format of `access_time`, as for strptime.",
        },
        "_original_basename": {"type": "str", "doc": "The source's name, used if the path is a directory."},
        "_if_new": {"type": "bool", "doc": "Leave the attributes of an existing directory alone."},
        "_unless_has": {"type": "list", "doc": "`_if_new` is void if the directory has all these relative paths."},
        "_diff_peek": {"type": "bool", "doc": "Only report the file's size and whether it looks binary."},
    },
    "file_options": True,
    "check_mode": "full",
    "diff": True,
    "resource": {"kind": "path", "identity": ["path"], "survey": "path.File"},
    "undo": {"remove": True, "restore": True},
    "platforms": "posix",
    "shared": [],
    "returns": {
        "path": "The path, for the states file, directory and absent.",
        "dest": "The path, for the states touch, link and hard.",
    },
}


def managed_path(args):
    """Return `path`. If it names the wanted link, drop a slash at its end, which would mean the link's target."""
    name = args["path"].rstrip("/")
    is_wanted_link = args["state"] == "link" and os.path.islink(name) and os.readlink(name) == args["src"]
    return name if is_wanted_link else args["path"]


class FileTask:
    """The state of one module call: its options, and a diff (`before` and `after`) that records each change."""

    def __init__(self, module):
        """Initialize with the module's arguments."""
        args = module.args
        self.module = module
        self.check = module.check_mode
        self.path = managed_path(args)
        self.src = args["src"]
        self.force = args["force"]
        self.follow = args["follow"]
        self.wanted = file_attributes.WantedAttributes.from_args(args)
        self.before = {"path": self.path}
        self.after = {"path": self.path}
        self.changed = False

    def follow_link(self):
        """Make the link's target the path to manage, and return its stat result (None if it is missing)."""
        self.path = self.before["path"] = self.after["path"] = os.path.realpath(self.path)
        return files.lstat(self.path)

    def record_state_change(self, before, after):
        """Record in the diff that the path changes its type, for example from "absent" to "link"."""
        if before != after:
            self.before["state"], self.after["state"] = before, after
        self.changed = True

    def set_attributes(self, path, initial_mode=None, directory_fd=None):
        """Apply the task's owner, group, mode and other attributes to `path`.

        In check mode, `path` may be missing because it was not really created. The attributes are then only validated,
        against a file with the mode `initial_mode`.

        `directory_fd` is an optional file descriptor for the parent of `path`. Using it keeps another user from
        swapping the parent for a link. Returns whether an existing file has changed.
        """
        if self.check and initial_mode is not None and files.lstat(path) is None:
            file_stat = os.stat_result((initial_mode, 0, 0, 1, os.geteuid(), os.getegid(), 0, 0, 0, 0))
            file_attributes.predict(file_stat, self.wanted, path)
            return False
        name = path if directory_fd is None else os.path.basename(path)
        changes = file_attributes.apply(name, self.wanted, self.check, path, directory_fd)
        if changes and directory_fd is None and path in (self.path, os.path.realpath(self.path)):
            self.before.update(changes.before)
            self.after.update(changes.after)
        if changes:
            directory, base = os.path.split(path)
            self.module.note_difference(directory, base, "attributes")
        self.changed = self.changed or bool(changes)
        return bool(changes)

    def result(self, key="path", **more):
        """Return the module's result, with the path's current attributes."""
        described = files.describe(self.path)
        if self.check and described["state"] == "absent" and "state" in self.after:
            described = {"state": self.after["state"]}
        result = dict(described, changed=self.changed, **more)
        if self.module.diff:
            result["diff"] = {"before": self.before, "after": self.after}
        result[key] = self.path
        return result


def wanted_times(task, file_stat):
    """Return (atime, mtime) from the options, in nanoseconds. A time that should stay as it is becomes None."""
    args = task.module.args
    default = "now" if args["state"] == "touch" else "preserve"
    now = time.time_ns() if hasattr(time, "time_ns") else int(time.time() * 1e9)
    return tuple(
        _parse_time(task, default if args[name] is None else args[name], args[name + "_format"], now, current)
        for name, current in (
            ("access_time", file_stat and file_stat.st_atime_ns),
            ("modification_time", file_stat and file_stat.st_mtime_ns),
        )
    )


def _parse_time(task, text, time_format, now, current):
    """Return the time `text` in nanoseconds, or None if the `current` time is to be kept."""
    if text == "preserve":
        return None
    if text == "now":
        return now
    try:
        moment = int(time.mktime(time.strptime(text, time_format))) * 10**9
    except (ValueError, OverflowError) as error:
        files.fail(task.path, "cannot parse the time %r: %s" % (text, error))
    return None if current is not None and moment == current else moment


def set_times(task, path, directory_fd=None):
    """Set the wanted times on `path` if they differ, without following a link. See `set_attributes` for the rest."""
    entry = path if directory_fd is None else os.path.basename(path)
    file_stat = files.lstat(entry, directory_fd)
    atime, mtime = wanted_times(task, file_stat)
    if atime is None and mtime is None:
        return
    task.changed = True
    for name, old, new in (
        ("atime", file_stat and file_stat.st_atime_ns, atime),
        ("mtime", file_stat and file_stat.st_mtime_ns, mtime),
    ):
        if new is not None and directory_fd is None:
            task.before[name], task.after[name] = (old or new) / 1e9, new / 1e9
    both_now = atime is mtime  # `wanted_times` returns the same object for both if both are "now"
    if not task.check and file_stat is not None:
        atime = file_stat.st_atime_ns if atime is None else atime
        mtime = file_stat.st_mtime_ns if mtime is None else mtime
        try:
            with files.FileHandle(entry, directory_fd, path) as handle:
                _set_times(handle, atime, mtime, both_now, follow=handle.name != path)
        except OSError as error:
            files.fail(path, "cannot set the times of %s: %s" % (path, error.strerror or error))


def _set_times(handle, atime, mtime, both_now, follow):
    """Set the times of an open file.

    Only the file's owner can set explicit times. Other users with write access can still set both times to now, by
    passing no times to `os.utime`.
    """
    try:
        os.utime(handle.name, ns=(atime, mtime), follow_symlinks=follow)
    except PermissionError:
        if not both_now:
            raise
        os.utime(handle.name, follow_symlinks=follow)


def ensure_absent(task, file_stat):
    """Remove the path, recursively if it is a directory."""
    if file_stat is None:
        return task.result()
    kind = files.kind_of(file_stat)
    task.record_state_change(kind, "absent")
    if kind == "directory":
        task.before["path_content"] = list_tree(task.path)
    if not task.check:
        try:
            if kind == "directory":
                from pyplay.remote.module_utils import trees  # noqa: PLC0415  # needed only for directories

                trees.remove(task.path)
            else:
                os.unlink(task.path)
        except FileNotFoundError:
            pass  # another process removed it first
        except OSError as error:
            files.fail(task.path, "cannot remove %s: %s" % (task.path, error))
    return task.result()


def list_tree(path):
    """Return the files and directories below a directory, for the diff."""
    from pyplay.remote.module_utils import walks  # noqa: PLC0415  # needed only for directories

    below = {"directories": [], "files": []}
    for base, directories, names in walks.by_path(path):
        below["directories"].extend(os.path.join(base, name) for name in sorted(directories))
        below["files"].extend(os.path.join(base, name) for name in sorted(names))
    return below


def ensure_file(task, file_stat):
    """Set attributes and times of an existing path; never create a file."""
    if task.follow and file_stat is not None and stat.S_ISLNK(file_stat.st_mode):
        file_stat = task.follow_link()
    kind = files.kind_of(file_stat)
    if kind == "absent":
        text = phrases.NOT_A_FILE % (task.path, kind) + ": state=file creates nothing; use touch or copy"
        files.fail(task.path, text, lacks=("path", task.path))
    if kind in ("directory", "link") and task.module.args["state"] == "file":
        files.fail(task.path, phrases.NOT_A_FILE % (task.path, kind) + ": state=file needs a regular file")
    if kind == "hard" and task.module.args["state"] == "file":
        task.before["state"], task.after["state"] = kind, "file"  # as in ansible-core, though both names stay
    task.set_attributes(task.path)
    set_times(task, os.path.realpath(task.path) if kind == "link" else task.path)
    if kind == "hard" and task.module.args["state"] is None:
        return task.result("dest", src=task.src)  # the same keys as for state=hard
    return task.result()


def ensure_directory(task, file_stat):
    """Create the directory and its missing parents. Parents get the attributes only if they are new."""
    if task.follow and file_stat is not None and stat.S_ISLNK(file_stat.st_mode):
        file_stat = task.follow_link()
    kind = files.kind_of(file_stat)
    if kind not in ("absent", "directory"):
        files.fail(task.path, "%s already exists as a %s" % (task.path, "file" if kind == "hard" else kind))
    if kind == "absent":
        task.record_state_change("absent", "directory")
        if task.check:
            _check_parents(task)
            task.set_attributes(task.path, stat.S_IFDIR | 0o777)
            return task.result()
        try:
            parents.make_directories(task.path, wanted=task.wanted)
        except OSError as error:
            files.fail(task.path, "cannot create the directory %s: %s" % (task.path, error.strerror or error))
        before, after = dict(task.before), dict(task.after)
        task.set_attributes(task.path)
        task.before, task.after = before, after
    elif not keeps_attributes(task.module.args, task.path, os.path.lexists):
        task.set_attributes(task.path)
    set_times(task, task.path)
    if task.module.args["recurse"]:
        try:
            set_attributes_recursively(task)
        except OSError as error:
            files.fail(task.path, "cannot change everything below %s: %s" % (task.path, error.strerror or error))
    return task.result()


def keeps_attributes(args: dict, path: str, exists: object) -> bool:
    """Whether the directory `path` keeps its attributes if it is not new. `exists` tests a path."""
    names = args["_unless_has"]
    return bool(args["_if_new"]) and not (names and all(exists(os.path.join(path, name)) for name in names))


def _check_parents(task):
    """Fail if the missing path lies below a file. A plan goes on, since an earlier task may remove that file."""
    try:
        os.lstat(task.path)
    except OSError as error:
        if error.errno == errno.ENOTDIR and task.module.terms is None:
            files.fail(task.path, "cannot create the directory %s: %s" % (task.path, error.strerror))


def set_attributes_recursively(task):
    """Apply the attributes to everything below the directory, including link targets if links are followed."""
    from pyplay.remote.module_utils import walks  # noqa: PLC0415  # needed only for `recurse`

    pending, seen = [task.path], {os.path.realpath(task.path)}
    top = os.path.join(os.path.realpath(task.path), "")
    sets_times = task.module.args["access_time"] or task.module.args["modification_time"]
    while pending:
        for entry, _, directory_fd in walks.entries(pending.pop(), skip_unreadable=True):
            task.set_attributes(entry, directory_fd=directory_fd)
            if sets_times and not os.path.islink(entry):
                set_times(task, entry, directory_fd)
            if task.follow and os.path.islink(entry) and os.path.exists(entry):
                target = os.path.realpath(entry)
                if task.set_attributes(target) and not (target + "/").startswith(top):
                    task.module.warn(
                        "recurse follows links out of %s, and changes their targets: set follow=false to spare them"
                        % task.path
                    )
                set_times(task, target)
                if os.path.isdir(target) and target not in seen:
                    seen.add(target)
                    pending.append(target)


def ensure_touch(task, file_stat):
    """Create an empty file if the path is missing; otherwise set its times."""
    target, kind = task.path, files.kind_of(file_stat)
    if task.follow and file_stat is not None and stat.S_ISLNK(file_stat.st_mode):
        target = os.path.realpath(task.path)
        file_stat = files.lstat(target)
    if file_stat is None:
        task.record_state_change("absent", "touch")
        if task.check:
            task.set_attributes(target, stat.S_IFREG | 0o666 & ~modes.current_umask())
        else:
            try:
                os.close(os.open(target, os.O_WRONLY | os.O_CREAT | os.O_NOFOLLOW | os.O_NONBLOCK, 0o666))
            except OSError as error:
                files.fail(task.path, "cannot create the file %s: %s" % (task.path, error.strerror or error))
    try:
        task.set_attributes(target)
        set_times(task, target)
    except ModuleFailed:
        if file_stat is None and not task.check:
            os.unlink(target)  # do not leave behind a new file with the wrong attributes
        raise
    task.before["state"] = kind
    task.after["state"] = "touch"
    result = task.result("dest")
    if task.check and file_stat is None:
        result["state"] = "file"
    return result


def _fail_missing_target(task, msg, kind, target):
    """Fail because `target` is missing. The result includes the path's attributes if the path exists."""
    if kind == "absent":
        task.module.fail(msg, lacks=("path", target), path=task.path, src=task.src)
    files.fail(task.path, msg, lacks=("path", target), src=task.src)


def ensure_link(task, file_stat):
    """Create a symbolic link, or change its target."""
    kind = files.kind_of(file_stat)
    has_src = task.src is not None
    if not has_src:
        if kind != "link":
            files.fail(task.path, "src is required to create the link %s" % task.path)
        task.src = os.readlink(task.path)
    base = task.path if kind == "directory" else os.path.dirname(task.path.rstrip("/"))
    target = os.path.join(base, task.src)
    if has_src and not task.force and not os.path.exists(target):
        msg = "%s: %s; set force to create the link anyway" % (phrases.NO_LINK_TARGET, target)
        is_reachable = os.path.isabs(task.src) or os.path.isdir(
            base or "."
        )  # a relative target is found through `base`
        _fail_missing_target(task, msg, kind, os.path.normpath(target) if is_reachable else base)
    if kind == "link":
        old = os.readlink(task.path)
        if old != task.src:
            task.changed = True
            task.before["src"], task.after["src"] = old, task.src
    elif kind == "absent":
        task.record_state_change("absent", "link")
    else:
        _check_replaceable(task, kind, "link")
    if task.changed and not task.check:
        _put_link(task, os.symlink, task.src)
    _set_link_attributes(task)
    return task.result("dest", src=task.src if has_src or (task.follow and os.path.exists(task.path)) else None)


def _check_replaceable(task, kind, new):
    """Fail unless the existing path, of type `kind`, may be replaced by a link. Record the change to type `new`."""
    if not task.force:
        text = "%s already exists as a %s" % (task.path, "file" if kind == "hard" else kind)
        if new == "link":
            text = phrases.NOT_CONVERTED % (kind, task.path)
        files.fail(
            task.path,
            text + ": set force to replace it",
            **({"dest": task.path, "src": task.src} if new == "hard" else {}),
        )
    if kind == "directory" and os.listdir(task.path):
        files.fail(task.path, phrases.NOT_EMPTY % task.path + " to a link", src=task.src)
    task.record_state_change(kind, new)


def _put_link(task, make, source):
    """Create the link with `make` (`os.symlink` or `os.link`).

    The link is created under a temporary name and then renamed, so that the path is never missing.
    """
    try:
        links.replace_with_link(task.path, make, source, task.follow)
    except OSError as error:
        files.fail(task.path, "cannot create the link %s: %s" % (task.path, error.strerror or error), src=task.src)


def _set_link_attributes(task):
    """Apply attributes to the link, or to its target if links are followed."""
    if not os.path.lexists(task.path):
        return
    if not task.follow:
        task.set_attributes(task.path)
        set_times(task, task.path)
    elif os.path.exists(task.path):
        target = os.path.realpath(task.path)
        if task.set_attributes(target) and "follow" not in task.module.raw_args:
            task.module.warn(
                "owner, group and mode apply to the link's target '%s': "
                "set follow=false to leave it alone, or follow=true to confirm this" % target
            )
        set_times(task, target)
    elif task.wanted.owner or task.wanted.group or task.wanted.mode:
        task.module.warn("the link %s is broken: no attributes were set" % task.path)


def ensure_hard(task, file_stat):
    """Create a hard link to `src`."""
    kind = files.kind_of(file_stat)
    if task.src is None:
        if kind != "hard":
            task.module.fail("src is required for creating new hardlinks, and %s is none yet" % task.path)
        task.set_attributes(task.path)
        set_times(task, task.path)
        return task.result("dest", src=None)
    try:
        sources = [os.stat(task.src)] + ([] if task.follow else [os.lstat(task.src)])
    except OSError:
        text = "src %s does not exist, but a hard link needs it" % task.src
        attributes = files.describe(task.path) if os.path.exists(task.path) else {}
        task.module.fail(text, lacks=("path", task.src), dest=task.path, src=task.src, **attributes)
    if kind not in ("absent", "directory") and any(os.path.samestat(file_stat, source) for source in sources):
        pass
    elif kind == "absent":
        task.record_state_change("absent", "hard")
    elif kind == "link" and os.readlink(task.path) != task.src:  # as for state=link, a link needs no `force`
        task.record_state_change(kind, "hard")
        task.before["src"], task.after["src"] = os.readlink(task.path), task.src
    else:
        _check_replaceable(task, kind, "hard")
    if task.changed and not task.check:
        _put_link(task, os.link, task.src)
    is_only_predicted = task.changed and task.check
    task.set_attributes(task.path)
    if not is_only_predicted:
        set_times(task, task.path)
    return task.result("dest", src=task.src)


def peek(path):
    """Return a file's size and whether it looks binary, so that the caller can decide whether to diff it."""
    try:
        with open(path, "rb") as stream:
            head = stream.read(8192)
        size = os.path.getsize(path)
        return dict(
            files.describe(path), path=path, changed=False, appears_binary=b"\0" in head, size=size, state="file"
        )
    except OSError as error:
        if error.errno in (errno.EISDIR, errno.ENOENT):
            return {"changed": False, "state": "directory" if error.errno == errno.EISDIR else "absent"}
        return files.fail(path, "cannot read %s: %s" % (path, error.strerror or error))


STATES = {
    "absent": ensure_absent,
    "file": ensure_file,
    "directory": ensure_directory,
    "touch": ensure_touch,
    "link": ensure_link,
    "hard": ensure_hard,
}


def run(module):
    """Bring the path into the wanted state."""
    task = FileTask(module)
    args = module.args
    if args["_diff_peek"]:
        return peek(task.path)
    if args["state"] not in ("link", "absent") and os.path.isdir(task.path):
        name = args["_original_basename"] or (
            os.path.basename(task.src) if task.src and args["state"] != "directory" else ""
        )
        if name and args["state"] in ("file", "hard", None):
            task.path = os.path.join(task.path, name)
            task.before["path"] = task.after["path"] = task.path
    try:
        file_stat = files.lstat(task.path)
    except OSError as error:
        reason = "cannot access %s: %s" % (task.path, error.strerror or error)
        if args["state"] != "absent" or not isinstance(error, PermissionError):
            module.fail(reason, path=task.path)
        module.warn("%s: treating it as absent" % reason)
        file_stat = None
    state = args["state"]
    if module.check_mode and state != "absent":
        for kind, name in file_attributes.unknown_names(task.wanted):
            module.warn("there is no %s %s on the host: in a real run, an earlier task must create it" % (kind, name))
    if state is None:
        kind = files.kind_of(file_stat)
        state = {"hard": "file", "absent": "directory" if args["recurse"] else "file"}.get(kind, kind)
    if args["recurse"] and state != "directory":
        files.fail(task.path, "recurse needs state=directory")
    if task.src is not None and state not in ("link", "hard"):
        files.fail(task.path, "src needs state=link or state=hard")
    return STATES[state](task, file_stat)


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
