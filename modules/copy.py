"""Copy a file from the controller, or from elsewhere on the host.

Only files that differ are sent and written. A directory is copied recursively; if `src` ends in `/`, only its contents
are copied.
"""

# The copy and template actions call this module with `checksum` (the content's SHA-1), `_size` and `_name` (the file
# name to use if `dest` is a directory). They offer the content as a *blob* named `src`. A blob stays on the controller
# until the module requests it, which happens only if the file differs. When the module is run without an action, it
# copies `content`, or the file `src` on this host.

import errno
import os
import stat

from pyplay.remote.module_utils import (
    channel,
    check_mode_predictions,
    copies,
    file_attributes,
    files,
    labels,
    links,
    modes,
    parents,
    phrases,
    replacing,
    temporaries,
    xattrs,
)
from pyplay.remote.module_utils.module import ModuleFailed

OPTIONS = {
    "options": {
        "src": {
            "type": "path",
            "blank_unset": True,
            "doc": "The file to copy. It is on the controller, or on the host with `remote_src`.",
        },
        "content": {"type": "str", "hidden": True, "doc": "The content itself, instead of `src`."},
        "dest": {"type": "path", "required": True, "doc": "The destination; a trailing / means a directory."},
        "remote_src": {"type": "bool", "default": False, "doc": "`src` is a file or directory on the host."},
        "backup": {
            "type": "bool",
            "default": False,
            "doc": "Back up a file before replacing it, except in a remote tree.",
        },
        "force": {
            "type": "bool",
            "default": True,
            "blank_false": True,
            "doc": "Replace a file that differs; if false, only create missing files.",
        },
        "validate": {"type": "str", "doc": "Command that validates the new file; %s is its path."},
        "directory_mode": {
            "type": "raw",
            "doc": "Mode of new directories, and of copied ones without files; of a remote tree, its top only.",
        },
        "follow": {
            "type": "bool",
            "default": False,
            "blank_false": True,
            "doc": "If `dest` is a link, replace its target.",
        },
        "local_follow": {
            "type": "bool",
            "blank_false": True,
            "doc": "Follow links in `src`; the default is true. With `remote_src`, links go only into new directories.",
        },
        "checksum": {"type": "str", "doc": "SHA-1 that the content must have."},
        "decrypt": {
            "type": "bool",
            "default": True,
            "blank_false": True,
            "doc": "Decrypt a vault-encrypted `src` on the controller.",
        },
        "_name": {"type": "str", "doc": "The file name to use if `dest` is a directory."},
        "_unmet_checksum": {"type": "str", "doc": "The task's `checksum`, if the content has another one."},
        "_size": {"type": "int", "doc": "Size of the content in bytes."},
        "_diff_limit": {"type": "int", "doc": "Maximum size in bytes for a diff; no limit if unset."},
        "_source": {"type": "str", "doc": "The source's name in a diff."},
        "_entries": {"type": "raw", "doc": "Many entries of the directory `dest`, each as [path, SHA-1, size, mode]."},
        "_write": {"type": "bool", "doc": "The content is that of all `_entries`, one after the other."},
    },
    "mutually_exclusive": [["src", "content"]],
    "file_options": True,
    "check_mode": "full",
    "diff": True,
    "resource": {"kind": "path", "identity": ["dest"], "survey": "content.Copy"},
    "undo": {"remove": True, "restore": True},
    "platforms": "posix",
    "shared": ["validate"],
    "returns": {
        "dest": "The file that was written.",
        "src": "Where the content came from.",
        "checksum": "SHA-1 of the content.",
        "md5sum": "MD5 of the content, if the host supports MD5.",
        "backup_file": "Path of the backup.",
    },
}


class ContentSource:
    """The content to write. `pieces()` yields it. `checksum` and `size` are None if they are unknown."""

    def __init__(self, args, descriptor_path=None, keeps_times=False):
        """Take the content from the `content` option, from a file on this host, or from the controller.

        If the caller has already opened the source file, `descriptor_path` is the /proc path of its file descriptor.
        That path is read instead of `src`, because another user might have replaced `src` in the meantime.
        With `keeps_times`, the copy gets the times and the extended attributes of the source file.
        """
        self.times = None
        self.text = args["content"]
        if isinstance(self.text, str):
            self.text = self.text.encode("utf-8", "surrogateescape")
        self.path = None
        if self.text is None and (args["remote_src"] or not channel.connected()):
            self.path = args["src"]
        self.expected_checksum = args["checksum"]
        self.checksum = args["checksum"]
        self.size = args["_size"]
        if self.text is not None:
            self.checksum, self.size = files.digest_of(self.text), len(self.text)
        elif self.path is not None:
            self.read_path = descriptor_path or self.path
            file_stat = os.stat(self.read_path)
            self.checksum, self.size = files.checksum(self.read_path), file_stat.st_size
            self.times = (file_stat.st_atime_ns, file_stat.st_mtime_ns) if keeps_times else None

    def pieces(self):
        """Return an iterable of byte strings. Raises OSError, or KeyError if the controller has no content."""
        if self.text is not None:
            return [self.text]
        if self.path is not None:
            return self._read()
        return channel.request_blob("src")

    def _read(self):
        with open(self.read_path, "rb", buffering=0) as stream:
            for block in iter(lambda: stream.read(files.CHUNK), b""):
                yield block


def diff_side(prefix, data, header, limit):
    """Return the result keys for one side of a content diff.

    `prefix` is ("dst", "before") or ("src", "after"). `data` is None if the content is larger than `limit`. Content
    that is too large or binary is replaced by a key such as `dst_larger` or `src_binary`, as in Ansible.
    """
    if data is None:
        return {prefix[0] + "_larger": limit}
    if b"\0" in data:
        return {prefix[0] + "_binary": 1}
    return {prefix[1]: data.decode("utf-8", "backslashreplace"), prefix[1] + "_header": header}


def content_diff(module, source, path, target, exists):
    """Return the diff between the file at `path` and the new content. The diff shows the file as `target`."""
    old, limit = b"", module.args["_diff_limit"]
    is_hidden = exists and not os.access(path, os.R_OK)
    if exists and not is_hidden:
        old = files.read_bytes(path) if not limit or os.path.getsize(path) <= limit else None
    new = None
    if not limit or source.size is None or source.size <= limit:
        new = b"".join(source.pieces())
    diff = {} if is_hidden else diff_side(("dst", "before"), old, target if exists else "", limit)
    if not exists:
        diff.pop("before_header", None)
    diff.update(diff_side(("src", "after"), new, module.args["_source"] or target, limit))
    return diff


def resolve_destination(module, name):
    """Return the path of the file to write; create its directories if `dest` ends with /."""
    dest = module.args["dest"]
    if dest.endswith("/") or os.path.isdir(dest):
        if not name:
            module.fail("dest %s is a directory, so content needs a file name" % dest)
        if not os.path.isdir(dest):
            if os.path.lexists(dest.rstrip("/")):
                module.fail("%s already exists and is not a directory" % dest)
            if not (module.check_mode or module.args["_unmet_checksum"]):
                make_parents(module, dest)
            return os.path.join(dest, name)
        return os.path.join(dest, name)
    parent = os.path.dirname(dest)
    if parent and not os.path.isdir(parent) and not module.check_mode:
        shows_diff = module.diff and channel.connected() and not module.args["remote_src"]
        diff = {"diff": [content_diff(module, ContentSource(module.args), dest, dest, False)]} if shows_diff else {}
        module.fail(phrases.NO_DIRECTORY % parent, checksum=module.args["checksum"], **diff)
    return dest


def make_parents(module, path, mode=None):
    """Create the directory `path` and its parents, all with the task's owner and group.

    If the `directory_mode` option is set, all new directories get that mode. Otherwise, only `path` itself gets `mode`.
    """
    wanted = file_attributes.WantedAttributes.from_args(module.args).copy_with(mode=module.args["directory_mode"])
    try:
        parents.make_directories(
            path.rstrip("/"), wanted=wanted, last=None if wanted.mode else wanted.copy_with(mode=mode)
        )
    except OSError as error:
        module.fail("cannot create the directory %s: %s" % (path, error.strerror or error))


def put_file(module, source, path, wanted, directory=None, if_written=None):
    """Write the content to `path` if it differs, and return the result for this file.

    `wanted` holds the attributes to set. `directory` is an optional file descriptor for the parent of `path`. If it is
    given, the file is accessed through it, so that another user cannot swap the parent for a link. `if_written`
    maps attributes to the values that the file gets only if it is written.
    """
    args = module.args
    shown_path = path
    access_path = (
        path
        if directory is None
        else os.path.join(files.descriptor_path(directory, os.path.dirname(path)), _base_name(path))
    )
    if args["follow"] and os.path.exists(access_path) and directory is None:
        access_path = path = os.path.realpath(path)  # a dangling link is replaced instead
    link, exists, regular = os.path.islink(access_path), os.path.lexists(access_path), os.path.isfile(access_path)
    if os.path.isdir(access_path):
        module.fail("cannot replace the directory %s with a file" % path)
    result = {"dest": path, "changed": False}
    if args["src"] or source.path:
        result["src"] = args["src"] or source.path
    if not args["force"] and (os.path.exists(access_path) if source.path else exists):
        if source.path:
            return dict(result, msg="the file already exists, and force is off", **files.describe(access_path))
        return dict(result, dest=args["dest"])
    result["checksum"] = source.checksum
    if regular and not link and _checksum(module, path, access_path) == source.checksum:
        return _update_attributes(module, source, path, wanted, result, directory)
    result["changed"] = True
    if if_written:
        wanted = wanted.copy_with(**if_written)
    if module.diff:
        result["diff"] = [content_diff(module, source, access_path, shown_path, regular)]
    if args["_unmet_checksum"]:
        text = "the source has the checksum %s, not %s" % (source.checksum, args["_unmet_checksum"])
        if not check_mode_predictions.only_warns(module, "fail: " + text):
            module.fail(text, expected_checksum=args["_unmet_checksum"], diff=result.get("diff", []))
    if module.check_mode:
        changes = _predict_attributes(path, wanted)
        if regular:
            result.update(files.describe(path))
            _add_attributes(result, changes, path)
        if source.path:
            result["md5sum"] = files.md5_or_none(source.path)
        return result
    if regular and args["backup"] and directory is not None:
        module.warn("backup has no effect on the copy of a remote directory")
    elif regular and args["backup"]:
        result["backup_file"] = os.path.join(os.path.dirname(path), _base_name(copies.backup(access_path)))
    try:
        changes = _write(module, source, path, wanted, directory)
    except ModuleFailed as failure:
        if module.diff and not source.path:
            failure.result["diff"] = result["diff"]  # shows what `validate` has rejected
        raise
    if regular:
        _add_attributes(result, changes, path)
    result.update(files.describe(access_path), md5sum=files.md5_or_none(access_path))
    return result


def _base_name(path):
    return os.path.basename(path)


def _add_attributes(result, changes, path):
    """Add the attribute changes to a file's content diff."""
    if changes and "diff" in result:
        result["diff"].append({"before": dict(changes.before, path=path), "after": dict(changes.after, path=path)})


def _update_attributes(module, source, path, wanted, result, directory):
    """Set the attributes of a file whose content is already correct, and return the result."""
    changes = file_attributes.apply(
        path if directory is None else _base_name(path), wanted, module.check_mode, path, directory
    )
    result.update(files.describe(path), changed=bool(changes))
    if source.path:
        result["md5sum"] = files.md5_or_none(path)
    else:
        result.pop("src", None)
        result["path"] = path
    if module.diff and (changes or not source.path):
        result["diff"] = {"before": dict(changes.before, path=path), "after": dict(changes.after, path=path)}
    return result


def _checksum(module, path, access_path):
    try:
        return files.checksum(access_path)
    except PermissionError:
        return None  # as in ansible-core, the file is replaced
    except OSError as error:
        return module.fail("cannot read %s: %s" % (path, error.strerror or error), path=path)


def _predict_attributes(path, wanted):
    """Return the attribute changes that a real run would make. Fails if the attributes are invalid."""
    target = os.path.realpath(path)
    if os.path.exists(target):
        unknown = [kind for kind, _ in file_attributes.unknown_names(wanted)]  # an earlier task may create them
        settable = wanted.copy_with(**{{"user": "owner"}.get(kind, kind): None for kind in unknown})
        return file_attributes.apply(target, settable, True, path)
    mode = stat.S_IFREG | 0o666 & ~modes.current_umask()
    return file_attributes.predict(
        os.stat_result((mode, 0, 0, 1, os.geteuid(), os.getegid(), 0, 0, 0, 0)), wanted, path
    )


def _write(module, source, path, wanted, directory):
    """Write the content to a temporary file, check it, and move it to `path`. Return the attribute changes."""
    # `put_file` has already resolved a link if the `follow` option is set
    parent, leftovers = os.path.dirname(path), module.notes.setdefault("leftovers", {})
    if parent not in leftovers:
        leftovers[parent] = temporaries.has_leftovers(parent or ".")
    # ansible-core cannot move an upload that belongs to the login user, so it copies that into the directory.
    is_moved = not (module.args["remote_src"] or module.raw_args.get("_ansible_unprivileged"))
    moved_from = replacing.REMOTE_TMP if is_moved else parent
    with replacing.Replacement(
        path, wanted, follow=False, directory=directory, tidy=leftovers[parent], moved_from=moved_from
    ) as new:
        try:
            for piece in source.pieces():
                new.write(piece)
        except KeyError:
            module.fail("no content for %s: set src or content" % path)
        except OSError as error:
            module.fail("cannot write %s: %s" % (path, error.strerror or error))
        if source.expected_checksum and new.checksum != source.expected_checksum:
            module.fail(
                "the content of %s has the checksum %s, not %s" % (path, new.checksum, source.expected_checksum),
                checksum=new.checksum,
            )
        if source.times:  # as in ansible-core, a single new file gets no capabilities
            new.take_xattrs(source.read_path, capable=directory is not None or os.path.lexists(path))
        new.validate(module.args["validate"])
        if source.times:
            os.utime(new.fd, ns=source.times)
        return new.commit()


def put_entries(module):
    """Handle many entries of a tree from the controller, and return a letter for the state of each.

    An entry is `same`, `changed`, waits for its content (`differs`), or is `left` to a call of its own. Whatever is
    unusual or fails is left, so that its result is that of a single file.
    """
    args, states, offset = module.args, [], 0
    wanted = file_attributes.WantedAttributes.from_args(args)
    data = b"".join(channel.request_blob("src")) if args["_write"] else None
    for name, checksum, size, mode in args["_entries"]:
        path = os.path.join(args["dest"], name)
        wanted.mode = mode
        try:
            if data is None:
                states.append(_compare_entry(module, path, checksum, wanted))
                continue
            offset += size
            source = ContentSource(dict(args, content=data[offset - size : offset], checksum=checksum))
            _write(module, source, path, wanted, None)
            states.append("c")
        except (OSError, ModuleFailed):
            states.append("l")
    return {"states": "".join(states)}


def _compare_entry(module, path, checksum, wanted):
    """Return the state of an entry, after setting the attributes of a file that has the right content."""
    if "$" in path:  # a call of its own expands variables
        return "l"
    args, file_stat = module.args, files.lstat(path)
    is_directory = checksum is None
    if file_stat is None:
        is_same = False
    elif not (stat.S_ISDIR if is_directory else stat.S_ISREG)(file_stat.st_mode):
        return "l"
    elif not (is_directory or args["force"]):
        return "s"
    else:
        is_same = is_directory or files.checksum(path) == checksum
    if (
        is_same
        and not (wanted.attributes or any(wanted.context))
        and not file_attributes.predict(file_stat, wanted, path)
    ):
        return "s"
    if is_directory or module.diff or args["validate"] or args["backup"] or wanted.attributes:
        return "l"
    if is_same:
        return "c" if file_attributes.apply(path, wanted, module.check_mode) else "s"
    if not module.check_mode:
        return "d"
    _predict_attributes(path, wanted)
    return "c"


def copy_tree(module, source, target):
    """Copy a directory on the host; return whether the destination changed.

    As in ansible-core, `directory_mode` or else `mode` applies to the top directory only. What is copied into it keeps
    the mode of its source. `owner` and `group` also apply to what was in the directory before.
    """
    from pyplay.remote.module_utils import trees, walks  # noqa: PLC0415  # needed only for directories

    args, source_mode = module.args, stat.S_IMODE(os.stat(source).st_mode)
    mode = args["directory_mode"] or args["mode"]
    wanted = file_attributes.WantedAttributes.from_args(args).copy_with(
        mode=source_mode if mode == "preserve" else mode
    )
    changed = not os.path.isdir(target)
    is_new = changed and not (source.endswith("/") and args["dest"].endswith("/"))  # `dest/` counts as existing
    if changed:
        if module.check_mode:
            return changed
        is_new_dest = not args["dest"].endswith("/") and not os.path.isdir(args["dest"])
        make_parents(module, target, source_mode if is_new else None)
        if is_new_dest:
            file_attributes.apply(args["dest"], wanted, False, args["dest"])
    with trees.Tree(source) as source_tree, trees.Tree(target) as tree:
        copier = TreeCopier(module, source_tree, tree, is_new)
        try:
            changed = copier.copy(source, ".") or changed
        finally:
            copier.finish_directories()
        if wanted.owner or wanted.group:
            ownership = file_attributes.WantedAttributes(wanted.owner, wanted.group)
            top = files.descriptor_path(tree.fd, target) + "/."
            for path, name, parent_fd in walks.entries(top):
                shown_path = target + path[len(top) :]
                if file_attributes.apply(name, ownership, module.check_mode, shown_path, parent_fd):
                    module.note_difference(target, "." + path[len(top) :], "attributes")
                    if not os.path.lexists(source + path[len(top) :]):
                        module.warn("owner and group also apply to files in %s that are not in the source" % target)
                    changed = True
        if file_attributes.apply(".", wanted, module.check_mode, target, tree.fd):
            module.note_difference(target, "", "attributes")
            changed = True
    return changed


class TreeCopier:
    """Copies a directory to another place on the host.

    Source and target are both accessed through file descriptors of directories. Another user therefore cannot redirect
    the copy by swapping a directory for a link.

    As in ansible-core, a directory that exists is *merged* with its source. There, links count as what they lead to.
    """

    def __init__(self, module, source, tree, is_new):
        """Initialize with the source and the target as `trees.Tree`, and whether the target was just made."""
        self.new_directories = {files.absolute(tree.path)} if is_new else set()  # files keep their times in these
        self.unfinished = []  # (relative path, mode, extended attributes) of new directories
        self.module = module
        self.source = source
        self.tree = tree
        self.wanted = file_attributes.WantedAttributes.from_args(module.args).copy_with(mode=None)
        self.follow = bool(module.args["local_follow"])
        self.new_ids = self.ids_for_new_files()
        self.withheld = 0  # the read permissions of the group and of others that `mode` takes away
        if module.args["mode"] not in (None, "", "preserve"):
            self.withheld = 0o044 & ~modes.parse_mode(module.args["mode"], 0o644, False)

    def ids_for_new_files(self):
        """Return the (uid, gid) for `copies.create_copy`, or None if a new file needs more than that gives it."""
        args, wanted = self.module.args, self.wanted
        if self.module.check_mode or args["validate"] or args["_unmet_checksum"]:
            return None
        if wanted.attributes or labels.selinux_enabled() or file_attributes.unknown_names(wanted):
            return None
        return (
            -1 if wanted.owner is None else file_attributes.user_id(wanted.owner, self.tree.path, False),
            -1 if wanted.group is None else file_attributes.group_id(wanted.group, self.tree.path, False),
        )

    def copy(self, top: str, relative_top: str, above: tuple = ()) -> bool:
        """Copy the entries of `top` that differ to `relative_top` in the target; return whether there were any.

        `above` holds the real paths of the directories that have led to `top`.
        """
        changed = False
        ancestors_by_path = {top: (*above, os.path.realpath(top))}
        for base, directories, names, source_fd in os.fwalk(top, follow_symlinks=self.follow):
            directories.sort()
            ancestors = ancestors_by_path.pop(base, None) or (os.path.realpath(base),)
            relative_path = os.path.normpath(os.path.join(relative_top, os.path.relpath(base, top)))
            self.tree.strict = os.fstat(source_fd).st_uid not in (0, os.geteuid())
            target_path = files.absolute(os.path.join(self.tree.path, relative_path))
            try:
                target_fd = self.tree.enter(relative_path)
            except FileNotFoundError:
                changed = True
                if self.module.check_mode:
                    self.module.note_difference(self.tree.path, relative_path, "content")
                    directories[:] = []
                    continue
                target_fd = self.make_directory(relative_path, target_path, stat.S_IMODE(os.fstat(source_fd).st_mode))
                self.new_directories.add(target_path)
            else:
                changed = (relative_path != "." and self.set_directory_attributes(target_fd, target_path)) or changed
            try:
                if target_path in self.new_directories:
                    self.prepare_directory(relative_path, source_fd, target_fd)
                self.module.notes.setdefault("leftovers", {})[target_path] = temporaries.has_leftovers(target_fd)
                is_merged = target_path not in self.new_directories
                for entry in [TreeEntry(base, name, source_fd) for name in sorted(names)]:
                    if not (is_merged and self.skips(entry, target_path, target_fd)):
                        changed = self.copy_entry(entry, target_path, target_fd) or changed
                for entry in [TreeEntry(base, name, source_fd) for name in directories]:
                    if is_merged and self.skips(entry, target_path, target_fd):
                        directories.remove(entry.name)
                        continue
                    if entry.link_target() is None or (self.follow and self.should_follow(entry.path, ancestors)):
                        ancestors_by_path[entry.path] = (*ancestors, os.path.realpath(entry.path))
                        continue
                    directories.remove(entry.name)  # it may no longer be a directory
                    if is_merged and files.lstat(entry.name, target_fd):
                        changed = self.merge_linked(entry, relative_path, ancestors) or changed
                    else:
                        changed = self.copy_link(entry, os.path.join(target_path, entry.name), target_fd) or changed
            finally:
                os.close(target_fd)
        return changed

    def skips(self, entry: "TreeEntry", target_path: str, target_fd: int) -> bool:
        """Whether to skip an entry of a merged directory, because it or its counterpart is a link."""
        old = TreeEntry(target_path, entry.name, target_fd)
        text, old_text = entry.link_target(), old.link_target()
        if text is None and old_text is None:
            return False
        source_stat, old_stat = entry.followed_stat(), old.followed_stat()
        if files.lstat(entry.name, target_fd) is None:
            if source_stat and self.module.args["local_follow"] is not None:
                return False
            reason = "its directory exists, and local_follow is not set" if source_stat else "it is a broken link"
        elif source_stat and old_stat and stat.S_IFMT(source_stat.st_mode) == stat.S_IFMT(old_stat.st_mode):
            return os.path.samestat(source_stat, old_stat) or entry.has_content_of(old)
        else:
            reason = "a link there, or in the source, is broken or leads to another type of file"
        if text != old_text:
            self.module.warn("%s is not copied: %s" % (old.path, reason))
        return True

    def merge_linked(self, link: "TreeEntry", relative_path: str, ancestors: tuple) -> bool:
        """Merge the directory behind `link` into its namesake in `relative_path`; return whether that changes it."""
        real = os.path.realpath(link.path)
        if any((path + "/").startswith(real.rstrip("/") + "/") for path in ancestors):
            return False
        followed = self.source.follow(link.path, link.directory)
        if followed is None:
            self.module.warn("the link %s is not copied: it is another user's, and leads out of src" % link.path)
            return False
        try:
            top = os.path.join(files.descriptor_path(followed[1], os.path.dirname(real)), os.path.basename(real))
            return self.copy(top, os.path.join(relative_path, link.name), ancestors)
        finally:
            os.close(followed[1])

    def should_follow(self, link, ancestors):
        """Whether to copy the directory that `link` points to, instead of the link itself.

        `ancestors` holds the real paths of the directories that lead to the link, starting with the source. Following a
        link to an ancestor would recurse forever, so that link is copied as a link. Fails if the link points to a
        directory that contains the whole source.
        """
        real = os.path.realpath(link)
        if not any((path + "/").startswith(real.rstrip("/") + "/") for path in ancestors):
            return True
        if not (real + "/").startswith(ancestors[0] + "/"):
            text = "cannot follow the link %s: it points to %s, which contains the tree being copied" % (link, real)
            self.module.fail(text + "; local_follow=false copies links as links")
        return False

    def make_directory(self, relative_path, target_path, mode):
        """Create a directory in the target, and return a file descriptor for it."""
        parent, name = os.path.split(relative_path)
        target_fd = self.tree.enter(parent)
        try:
            os.mkdir(name, dir_fd=target_fd)
            file_attributes.apply(name, self.wanted.copy_with(mode=mode), False, target_path, target_fd)
            return os.open(name, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW, dir_fd=target_fd)
        finally:
            os.close(target_fd)

    def prepare_directory(self, relative_path: str, source_fd: int, target_fd: int) -> None:
        """Until a new directory is filled, keep it writable, and let it pass on what its parent passes on."""
        mode, values = stat.S_IMODE(os.fstat(target_fd).st_mode), xattrs.read_xattrs(source_fd)
        meanwhile = mode | stat.S_IRWXU | os.stat("..", dir_fd=target_fd).st_mode & stat.S_ISGID
        if values or meanwhile != mode:
            os.fchmod(target_fd, meanwhile)
            self.unfinished.append((relative_path, mode, values))

    def finish_directories(self) -> None:
        """Give the new directories their modes and extended attributes."""
        for relative_path, mode, values in reversed(self.unfinished):
            target_fd = self.tree.enter(relative_path)
            try:
                xattrs.write_xattrs(target_fd, values, mode | stat.S_IWUSR)
                os.fchmod(target_fd, mode)
            finally:
                os.close(target_fd)

    def set_directory_attributes(self, target_fd, target_path):
        """Apply the wanted attributes to an existing directory; return whether anything changed."""
        return bool(file_attributes.apply(".", self.wanted, self.module.check_mode, target_path, target_fd))

    def copy_link(self, entry, target, target_fd):
        """Copy a link as a link, with the wanted owner; return whether that changes anything."""
        text = entry.link_target()
        link_stat = files.lstat(entry.name, target_fd)
        same = (
            link_stat is not None
            and stat.S_ISLNK(link_stat.st_mode)
            and os.readlink(entry.name, dir_fd=target_fd) == text
        )
        check = self.module.check_mode
        if not same and not check:
            links.replace_with_link(
                os.path.join(files.descriptor_path(target_fd, os.path.dirname(target)), entry.name), os.symlink, text
            )
        if not same and check:
            self.module.note_difference(os.path.dirname(target), entry.name, "content")
            return True
        wanted = self.wanted.copy_with(attributes=None)
        return bool(file_attributes.apply(entry.name, wanted, check, target, target_fd)) or not same

    def copy_entry(self, entry, target_path, target_fd):
        """Copy a link or regular file into the open directory at `target_path`, and return whether it differed."""
        try:
            mode = os.lstat(entry.name, dir_fd=entry.directory).st_mode
            is_link = stat.S_ISLNK(mode) and not (self.follow and entry.followed_stat())
            source_fd = None if is_link else entry.open(mode, self.follow)
            if is_link and self.module.args["local_follow"] is None and files.lstat(entry.name, target_fd):
                source_fd = self.open_linked(entry)
        except FileNotFoundError:  # it was removed during the walk
            return False
        if source_fd is None:
            return is_link and self.copy_link(entry, os.path.join(target_path, entry.name), target_fd)
        try:
            return self.copy_behind_link(entry, source_fd, TreeEntry(target_path, entry.name, target_fd))
        finally:
            os.close(source_fd)

    def open_linked(self, link: "TreeEntry") -> "int | None":
        """Open the regular file behind a link in the source. Return None if it is none, or may not be followed."""
        followed = self.source.follow(link.path, link.directory)
        if followed is None:
            return None
        real, directory = followed
        try:
            return TreeEntry(*os.path.split(real), directory=directory).open(stat.S_IFLNK, False)
        finally:
            os.close(directory)

    def copy_behind_link(self, entry: "TreeEntry", source_fd: int, target: "TreeEntry") -> bool:
        """Like `copy_file`, but a `target` that is a link stands for its file, if it may be followed."""
        followed = target.link_target() and self.tree.follow(target.path, target.directory)
        if not followed:
            return self.copy_file(entry, source_fd, target)
        real, directory = followed
        try:
            return self.copy_file(entry, source_fd, TreeEntry(*os.path.split(real), directory=directory))
        finally:
            os.close(directory)

    def gets_other_owner(self, old_stat: object) -> bool:
        """Whether the task's owner or group differs from that of the old file, or else of this process."""
        wanted, path, check = self.wanted, self.tree.path, self.module.check_mode
        uid, gid = (old_stat.st_uid, old_stat.st_gid) if old_stat else (os.geteuid(), os.getegid())
        has_other_user = wanted.owner is not None and file_attributes.user_id(wanted.owner, path, check) != uid
        return has_other_user or (
            wanted.group is not None and file_attributes.group_id(wanted.group, path, check) != gid
        )

    def copy_file(self, entry, source_fd, target):
        """Like `copy_entry`, for an open file. A new or an unchanged one needs no checksums and no result."""
        module, name, target_path, target_fd = self.module, target.name, target.base, target.directory
        source_stat, old_stat = os.fstat(source_fd), files.lstat(name, target_fd)
        mode, keeps_times = stat.S_IMODE(source_stat.st_mode), target_path in self.new_directories
        if not stat.S_ISREG(source_stat.st_mode):  # it was swapped during the walk
            return False
        if self.follow and old_stat is None and not keeps_times and entry.link_target():
            mode = 0o666 & ~modes.current_umask()  # as in ansible-core
            if mode & 0o044 & ~source_stat.st_mode:
                module.warn("%s gets the default mode, so more users can read it than its source" % target.path)
        if mode & (stat.S_ISUID | stat.S_ISGID) and self.gets_other_owner(old_stat):
            mode = file_attributes.mode_after_chown(mode)
        if old_stat is None and mode & self.withheld:
            module.warn("mode does not apply to the files copied to %s, so others have more access" % self.tree.path)
        if old_stat is None and self.new_ids and not module.notes["leftovers"].get(target_path):
            times = keeps_times and (source_stat.st_atime_ns, source_stat.st_mtime_ns)
            if copies.create_copy(source_fd, name, target_fd, self.new_ids, mode, times):
                return True
        elif old_stat and stat.S_ISREG(old_stat.st_mode) and files.has_same_content(source_fd, name, target_fd):
            if self.wanted.is_empty():
                return False
            return bool(
                file_attributes.apply(name, self.wanted, module.check_mode, os.path.join(target_path, name), target_fd)
            )
        module.note_difference(target_path, name, "content")
        args = dict(module.args, content=None, remote_src=True, src=entry.path, checksum=None)
        source = ContentSource(args, files.descriptor_path(source_fd, entry.path), keeps_times)
        return put_file(module, source, target.path, self.wanted, target_fd, {"mode": mode})["changed"]


class TreeEntry:
    """One entry of a directory. It is accessed through that directory's file descriptor, not by its path."""

    def __init__(self, base, name, directory):
        """Initialize with the directory's path, the entry's name, and the directory's file descriptor."""
        self.base = base
        self.name = name
        self.directory = directory

    @property
    def path(self):
        """The entry's path."""
        return os.path.join(self.base, self.name)

    def open(self, mode, follow):
        """Return a file descriptor, or None if the entry is no regular file. `mode` is from lstat. Raises OSError."""
        flags = os.O_RDONLY | os.O_NONBLOCK | (0 if follow else os.O_NOFOLLOW)
        if not stat.S_ISREG(os.stat(self.name, dir_fd=self.directory).st_mode if stat.S_ISLNK(mode) else mode):
            return None  # opening a device can have side effects
        return os.open(self.name, flags, dir_fd=self.directory)

    def followed_stat(self) -> "os.stat_result | None":
        """Return the stat result of what the entry leads to, or None if that does not exist. Raises OSError."""
        try:
            return os.stat(self.name, dir_fd=self.directory)
        except OSError as error:
            if error.errno in (errno.ENOENT, errno.ENOTDIR, errno.ELOOP):
                return None
            raise

    def has_content_of(self, other: "TreeEntry") -> bool:
        """Whether both entries lead to regular files with the same content."""
        are_regular = os.path.isfile(self.path) and os.path.isfile(other.path)
        return are_regular and files.checksum(self.path) == files.checksum(other.path)

    def link_target(self):
        """Return the link's target, or None if the entry is not a link."""
        try:
            return os.readlink(self.name, dir_fd=self.directory)
        except OSError:
            return None


def replacement_attributes(args, src, path):
    """Return the owner, group and mode that `path` gets if the host's file `src` replaces it.

    As in ansible-core, none is taken from the old file. The mode starts as that of `src`.
    """
    source, directory = os.stat(src), os.stat(os.path.dirname(path) or ".")
    mode = stat.S_IMODE(source.st_mode)
    if args["mode"] != "preserve":
        mode = mode if source.st_uid == os.geteuid() else file_attributes.mode_after_chown(mode)
        try:
            mode = mode if args["mode"] is None else modes.parse_mode(args["mode"], mode, False)
        except modes.ModeError:
            mode = args["mode"]  # it is reported when it is applied
    gid = directory.st_gid if directory.st_mode & stat.S_ISGID else os.getegid()
    return {"owner": args["owner"] or str(os.geteuid()), "group": args["group"] or str(gid), "mode": mode}


def copy_on_host(module):
    """Copy a file or directory that is already on the host (`remote_src`), and return the result."""
    args = module.args
    src = args["src"]
    if src is None:
        module.fail("remote_src needs src")
    if not os.path.exists(src):
        module.fail(phrases.NO_SOURCE % src + " on the host", lacks=("path", src))
    if not os.access(src, os.R_OK):
        module.fail("%s cannot be read" % src)
    if not os.path.isfile(src) and not os.path.isdir(src):
        module.fail("cannot copy %s: it is neither a file nor a directory" % src)
    if os.path.isdir(src):
        dest = args["dest"]
        if os.path.lexists(dest) and not os.path.isdir(dest):
            module.fail("cannot copy the directory %s over the file %s" % (src, dest))
        target = dest.rstrip("/") or "/"
        if not os.path.isdir(os.path.dirname(target)) and not dest.endswith("/"):
            parent = os.path.dirname(target)
            module.fail(phrases.NO_DIRECTORY % parent, lacks=("path", parent))
        if not src.endswith("/"):
            target = os.path.join(target, os.path.basename(src))
        real_source, real_target = os.path.realpath(src), os.path.realpath(target)
        if (real_target + "/").startswith(real_source + "/"):
            module.fail("cannot copy the directory %s into itself" % src)
        reported_dest = target if (os.path.isdir(dest) or dest.endswith("/")) and not src.endswith("/") else dest
        reported_dest = os.path.join(dest, "") if os.path.isdir(dest) and src.endswith("/") else reported_dest
        if not args["force"] and os.path.exists(target):
            msg = "the directory already exists, and force is off"
            return dict(files.describe(reported_dest), src=src, dest=reported_dest, changed=False, msg=msg)
        changed = copy_tree(module, src, target)
        return dict(
            files.describe(reported_dest), src=src, dest=reported_dest, changed=changed, checksum=None, md5sum=None
        )
    path = resolve_destination(module, os.path.basename(src))
    wanted = file_attributes.WantedAttributes.from_args(args)
    if wanted.mode == "preserve":
        wanted = wanted.copy_with(mode=stat.S_IMODE(os.stat(src).st_mode))
    source = ContentSource(args, keeps_times=True)
    if source.expected_checksum and source.checksum != args["checksum"]:
        module.fail(
            "%s has the checksum %s, not %s" % (src, source.checksum, args["checksum"]),
            checksum=source.checksum,
            expected_checksum=args["checksum"],
        )
    before = files.describe(os.path.realpath(path) if args["follow"] else path)
    attributes = replacement_attributes(args, src, path) if os.path.lexists(path) else {}
    result = put_file(module, source, path, wanted, if_written=attributes)
    lost = [name for name in attributes if args[name] is None and result.get(name) != before.get(name)]
    if lost and result["changed"] and not module.check_mode and before["state"] in ("file", "hard"):
        module.warn("with remote_src, %s does not keep its %s unless the task sets it" % (path, " and ".join(lost)))
    if module.check_mode and args["dest"].endswith("/") and not os.path.isdir(args["dest"]):
        result["msg"] = "the directory %s would be created" % args["dest"]
    elif module.check_mode and module.terms is None and not os.path.isdir(os.path.dirname(path) or "."):
        module.warn("%s; earlier tasks may create it" % (phrases.NO_DIRECTORY % os.path.dirname(path)))
    return result


def run(module):
    """Put the file in place."""
    args = module.args
    if args["_entries"] is not None:
        return put_entries(module)
    if args["remote_src"] and args["content"] is None:
        try:
            return copy_on_host(module)
        except OSError as error:
            module.fail("cannot copy %s: %s" % (args["src"], error))
        except RecursionError:
            module.fail("cannot copy %s: its directories are nested too deeply" % args["src"])
    if args["src"] is None and args["content"] is None and args["checksum"] is None:
        module.fail("one of src and content is required")
    path = resolve_destination(module, args["_name"] or os.path.basename(args["src"] or ""))
    try:
        source = ContentSource(args)
    except OSError as error:
        module.fail("cannot read %s: %s" % (args["src"], error.strerror or error))
    return put_file(module, source, path, file_attributes.WantedAttributes.from_args(args))


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
