"""Replace a file's content atomically, keeping its attributes."""

import errno
import fcntl
import os
import stat

from pyplay.remote.module_utils import file_attributes, files, labels, scratch, temporaries, xattrs
from pyplay.remote.module_utils.file_attributes import Changes, WantedAttributes
from pyplay.remote.module_utils.modes import current_umask

TYPE_CHECKING = False  # `typing` is slow to import
if TYPE_CHECKING:
    from typing import Any

REMOTE_TMP = "\0remote_tmp"  # see `moved_from` of `Replacement`
_CANNOT_RENAME = (errno.EACCES, errno.EPERM, errno.EROFS, errno.EBUSY, errno.EXDEV, errno.ETXTBSY)


class Original:
    """The current version of a file that is about to be edited. `data` is its content, or None if it does not exist.

    The file and its directory stay open. A `Replacement` can then take its attributes from the same file, and be
    written to the same directory. Otherwise the directory's owner could swap names in between. That could make root
    overwrite another file, or copy secret content into a file that the user can read.

    Symlinks are resolved once, when the file is opened. If `follow` is false, a symlink raises OSError instead.
    """

    __slots__ = ("base", "data", "directory_fd", "fd", "is_link", "target")

    def __init__(self, path: str, follow: bool = True, directory: "int | None" = None) -> None:
        """Read the file at `path`. Raises OSError.

        `directory` is a file descriptor of the file's directory, if the caller already has one.
        """
        self.data = None
        self.directory_fd = self.fd = -1
        self.is_link = os.path.islink(path)
        self.target = os.path.realpath(path) if follow else files.absolute(path)
        parent, self.base = os.path.split(self.target)
        try:
            self.directory_fd = files.open_directory(parent) if directory is None else os.dup(directory)
            flags = os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK
            self.fd = os.open(self.base or ".", flags, dir_fd=self.directory_fd)
        except FileNotFoundError:
            return
        with open(self.fd, "rb", closefd=False) as stream:
            self.data = stream.read()

    def __del__(self) -> None:
        """Close the file and its directory."""
        self.close()

    def close(self) -> None:
        """Close the file and its directory."""
        for fd in (self.directory_fd, self.fd):
            if fd >= 0:
                os.close(fd)
        self.directory_fd = self.fd = -1

    def text(self) -> str:
        """Return the content as text, with undecodable bytes as surrogates; "" if there is no file."""
        return (self.data or b"").decode("utf-8", "surrogateescape")

    def apply(self, path: str, wanted: "WantedAttributes", check: bool) -> "Changes":
        """Apply the wanted attributes to this file, like the function `apply`. `path` is used only in messages."""
        if self.directory_fd < 0:
            return file_attributes.apply(self.target, wanted, check, path)
        return file_attributes.apply(self.base, wanted, check, path, self.directory_fd)


class Replacement:
    """A context manager that writes new content to a temporary file, which `commit` then renames over the target.

    By default, a symlink is followed and its target is replaced. The temporary file is locked while it is in use. If a
    later run finds an unlocked temporary file, that file is a leftover from a killed run and can be removed.

    The file is not synced to disk. Syncing would take longer than the rest of a task, and the rename already prevents
    readers from seeing partial content.

    The directory, the old file and the new file are all accessed through file descriptors. Otherwise the directory's
    owner could swap names to make root read or give away another file.
    """

    def __init__(
        self,
        path: str,
        wanted: "WantedAttributes | None" = None,
        follow: bool = True,
        original: "Original | None" = None,
        directory: "int | None" = None,
        temporary_base: str = "",
        tidy: bool = True,
        like_linked: bool = False,
        moved_from: "str | None" = None,
    ) -> None:
        """Create the temporary file. Raises ModuleFailed if the directory is not writable.

        Args:
            path: The file to replace.
            wanted: The attributes that the file should get.
            follow: If false, a symlink at `path` is itself replaced.
            original: The file from which the new content is derived, if any.
            directory: A file descriptor of the file's directory, if the caller already has one.
            temporary_base: A file name from which to derive the temporary file's name, instead of from `path`. If
                this process is killed, the next replacement of the file with that name removes the leftover.
            tidy: If false, leftovers are not searched for, because `has_leftovers` has found none.
            like_linked: If a symlink is replaced, the attributes start as those of the file that it points to.
            moved_from: The directory in which ansible-core writes the file before it moves it, or `REMOTE_TMP`. That
                decides whether a file without an ACL gets the default ACL of its directory. None stands for writing
                in place, where only a new file gets it, and then takes its mode from it.
        """
        self.moved_from = moved_from
        self.tidy = tidy
        self.like_linked = like_linked
        self.path = path
        self.original = original
        self.replaces_link = original is not None and original.is_link and not follow and directory is None
        if self.replaces_link:  # `original` then supplies only the attributes
            original = None
        self.given_directory_fd = (
            original.directory_fd if original is not None else -1 if directory is None else directory
        )
        if directory is not None:
            self.target = path
        elif original is None:
            self.target = os.path.realpath(path) if follow else files.absolute(path)
        else:
            self.target = original.target
        self.wanted = wanted or WantedAttributes()
        self.digest = None
        self.size = 0
        self.keeps_xattrs = True  # those of the old file
        self.temporary = ""
        self.fd = -1
        self.directory_fd = -1  # the directory of the temporary file
        self.in_target_directory = True  # false if the temporary file had to go to `remote_tmp`
        parent, self.base = os.path.split(self.target)
        prefix = temporaries.temporary_prefix(temporary_base or self.base)
        try:
            self._open(parent, prefix)
        except OSError as error:
            if not (self.wanted.unsafe and os.path.isdir(parent)):
                files.fail(path, "cannot write to the directory %s: %s" % (parent, error.strerror or error))
            self.in_target_directory = False
            self._open(scratch.directory(), prefix)  # `commit` will copy the content from there
        if moved_from is not None and xattrs.has_acl(self.fd):
            first_directory = scratch.directory() if moved_from == REMOTE_TMP else moved_from or "."
            if xattrs.arrives_without_acl(first_directory, self.directory_fd):
                xattrs.drop_inherited_acls(self.fd)

    def _open(self, directory: str, prefix: str) -> None:
        self._close_directory()
        if self.in_target_directory and self.given_directory_fd >= 0:
            self.directory_fd = os.dup(self.given_directory_fd)
        elif not os.path.isdir(directory):
            raise OSError(errno.ENOENT, "it does not exist")
        else:
            self.directory_fd = files.open_directory(directory)
        if self.tidy or not self.in_target_directory:
            temporaries.remove_abandoned(self.directory_fd, prefix)
        while True:
            name = prefix + os.urandom(6).hex()
            flags = os.O_RDWR | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW
            self.fd = os.open(name, flags, 0o600, dir_fd=self.directory_fd)
            self.temporary = os.path.join(directory, name)
            _lock(self.fd)
            if os.fstat(self.fd).st_nlink:
                return
            os.close(self.fd)  # another run removed it as a leftover before it was locked

    def __enter__(self) -> "Replacement":
        return self

    def __exit__(self, *exc_info: object) -> None:
        self.close()

    def close(self) -> None:
        """Discard the content unless it was committed."""
        if self.fd >= 0:
            os.close(self.fd)
            self.fd = -1
        if self.temporary:
            try:
                os.unlink(os.path.basename(self.temporary), dir_fd=self.directory_fd)
            except FileNotFoundError:
                pass
            self.temporary = ""
        self._close_directory()

    def _close_directory(self) -> None:
        if self.directory_fd >= 0:
            os.close(self.directory_fd)
            self.directory_fd = -1

    def write(self, data: bytes) -> None:
        """Append to the new content. Raises OSError, for example if the disk is full."""
        if self.digest is None:
            self.digest = files.new_digest("sha1", len(data))
        self.digest.update(data)
        self.size += len(data)
        view = memoryview(data)
        while view:
            view = view[os.write(self.fd, view) :]

    def pass_to(self, other: "Replacement") -> None:
        """Copy the content written so far into another replacement. Raises OSError."""
        os.lseek(self.fd, 0, os.SEEK_SET)
        with open(self.fd, "rb", buffering=0, closefd=False) as stream:
            copy_stream(stream, other)

    def take_xattrs(self, source: str, capable: bool = True) -> None:
        """Give the complete new content the extended attributes of `source`, instead of those of the old file.

        Capabilities are among them if `capable`.
        """
        values = xattrs.read_xattrs(source)
        if not capable:
            values.pop(xattrs.CAPABILITY, None)
        xattrs.write_xattrs(self.fd, values, 0o600)
        self.keeps_xattrs = False

    @property
    def checksum(self) -> str:
        """The SHA-1 of the content so far."""
        return self.digest.hexdigest() if self.digest is not None else files.digest_of(b"")

    def validate(self, command: "str | None") -> "dict | None":
        """If there is a command, pass a copy of the complete content to `validation.run`. Raises ModuleFailed.

        The copy has the final owner and mode. As in ansible-core, it is in `remote_tmp`, and the command's edits to it
        are installed.
        """
        if not command:
            return None
        from pyplay.remote.module_utils import validation  # noqa: PLC0415  # most tasks have no validate

        try:
            self._set_final_attributes(None, None, Changes())
            # Many checkers need the target's extension.
            with validation.path_for_copy(temporaries.shortened(os.path.splitext(self.base)[1])) as copy:
                self._copy_to(copy)
                result = validation.run(command, copy, self.path)
                os.chmod(copy, 0o600)
                if files.checksum(copy) != self.checksum:
                    self._rewrite_from(copy)
                os.unlink(copy)
        except OSError as error:
            return files.fail(self.path, "cannot replace %s: %s" % (self.path, error.strerror or error))
        return result

    def _rewrite_from(self, path: str) -> None:
        os.lseek(self.fd, 0, os.SEEK_SET)
        os.ftruncate(self.fd, 0)
        self.digest, self.size = None, 0
        with open(path, "rb") as stream:
            copy_stream(stream, self)

    def _copy_to(self, path: str) -> None:
        file_stat = os.fstat(self.fd)
        with Replacement(path, tidy=False) as copy:
            self.pass_to(copy)
            copy.commit_as("", file_stat)

    def _set_final_attributes(self, initial_mode: "Any", gid: "Any", changes: Changes) -> None:
        """Give the temporary file its final attributes.

        The starting point is the attributes of the old file, or the defaults if the file is new. The wanted attributes
        override them. No intermediate state exposes the new content to other users.
        """
        if self.original is not None and self.original.data is not None:
            original_fd, original_stat = self.original.fd, os.fstat(self.original.fd)
            if self.replaces_link and initial_mode is None:  # no privileges, as in `_set_attributes_of_linked`
                initial_mode = original_stat.st_mode & 0o777
            source = files.descriptor_path(original_fd, self.target)
            self._set_attributes(source, original_stat, initial_mode, changes, capable=not self.replaces_link)
            return
        try:
            with (
                files.FileHandle(self.base, self.directory_fd, self.target)
                if self.in_target_directory
                else files.FileHandle(self.target)
            ) as old:
                if stat.S_ISREG(old.file_stat.st_mode):
                    self._set_attributes(old.name, old.file_stat, initial_mode, changes)
                    return
                if self.like_linked and stat.S_ISLNK(old.file_stat.st_mode) and os.path.isfile(self.target):
                    self._set_attributes_of_linked(initial_mode, changes)
                    return
        except (FileNotFoundError, NotADirectoryError):
            pass
        temporary_stat = os.fstat(self.fd)
        mode = 0o666 & ~current_umask() if initial_mode is None else initial_mode
        if initial_mode is None and self.moved_from is None and xattrs.has_acl(self.fd):
            mode = xattrs.inherited_mode(files.descriptor_path(self.directory_fd, os.path.dirname(self.temporary)))
        group = temporary_stat.st_gid if gid is None else gid
        if labels.selinux_enabled():
            self._label_new_file()
        self._set_attributes(
            "", os.stat_result((mode, 0, 0, 1, temporary_stat.st_uid, group, 0, 0, 0, 0)), initial_mode, changes
        )

    def _set_attributes_of_linked(self, initial_mode: "Any", changes: Changes) -> None:
        """Start from the file that the link points to, without its privileges: the link's owner has chosen it."""
        with files.FileHandle(os.path.realpath(self.target)) as linked:
            mode = linked.file_stat.st_mode & 0o777 if initial_mode is None else initial_mode
            self._set_attributes(linked.name, linked.file_stat, mode, changes, capable=False)

    def _label_new_file(self) -> None:
        """Give the temporary file the context that the policy has for the target. It has inherited its directory's."""
        try:
            file_attributes.apply_context(
                files.descriptor_path(self.fd, self.temporary), labels.POLICY_CONTEXT, Changes(), False, self.target
            )
        except OSError as error:
            if error.errno != errno.EOPNOTSUPP:  # the mount decides the context
                raise

    def _set_attributes(
        self, source: str, file_stat: os.stat_result, initial_mode: "Any", changes: Changes, capable: bool = True
    ) -> None:
        """Set the temporary file's attributes: those in `self.wanted`, and for the rest those of another file.

        `source` is the path from which extended attributes are copied, or "" for none. `file_stat` supplies the owner,
        group and mode. If `initial_mode` is given, it replaces that mode. Capabilities are copied if `capable`,
        unless the owner or group changes, as with chown.
        """
        wanted, temporary_stat = self.wanted, os.fstat(self.fd)
        mode = stat.S_IMODE(file_stat.st_mode) if initial_mode is None else initial_mode
        before = os.stat_result(
            (stat.S_IFREG | mode, 0, 0, 1, *self._owner_before(file_stat, temporary_stat), 0, 0, 0, 0)
        )
        file_attributes.apply_owner(self.path, wanted, before, changes, True, self.path)
        file_attributes.apply_mode(self.path, wanted, before, changes, True, self.path)
        mode = file_attributes.final_mode(wanted, before, changes, self.path)
        inherited_ids = [
            -1 if wanted.owner is not None else file_stat.st_uid,
            -1 if wanted.group is not None else file_stat.st_gid,
        ]
        if inherited_ids[0] not in (-1, temporary_stat.st_uid) or inherited_ids[1] not in (
            -1,
            temporary_stat.st_gid,
        ):
            file_attributes.try_chown(self.fd, inherited_ids[0], inherited_ids[1])
        requested = [-1, -1]
        if wanted.owner is not None:
            requested[0] = file_attributes.user_id(wanted.owner, self.path, False)
        if wanted.group is not None:
            requested[1] = file_attributes.group_id(wanted.group, self.path, False)
        if requested[0] not in (-1, temporary_stat.st_uid) or requested[1] not in (-1, temporary_stat.st_gid):
            os.fchown(self.fd, *requested)
        name = files.descriptor_path(self.fd, self.temporary)
        if source:
            self._keep_xattrs(source, mode, capable and not {"owner", "group"} & set(changes.after))
        if any(wanted.context) and labels.selinux_enabled():
            file_attributes.apply_context(name, wanted.context, changes, False, self.path)
        os.fchmod(self.fd, mode)
        if stat.S_IMODE(os.fstat(self.fd).st_mode) == stat.S_IMODE(before.st_mode):
            changes.drop("mode")  # the file system has no modes, or ignores a bit

    def _keep_xattrs(self, source: str, mode: int, capable: bool) -> None:
        values = xattrs.read_xattrs(source, label=True)
        if not capable:
            values.pop(xattrs.CAPABILITY, None)
        if not self.keeps_xattrs:
            values = {name: value for name, value in values.items() if name == labels.XATTR}
        elif self.moved_from is None:
            xattrs.drop_inherited_acls(self.fd)
        xattrs.write_xattrs(self.fd, values, mode)

    @staticmethod
    def _owner_before(file_stat: os.stat_result, temporary_stat: os.stat_result) -> tuple:
        """Return the uid and gid that the file gets if the task asks for no owner or group.

        They are those of the old file, except that only root can keep another user's uid.
        """
        return (
            file_stat.st_uid if temporary_stat.st_uid == 0 or os.geteuid() == 0 else temporary_stat.st_uid
        ), file_stat.st_gid

    def commit(self, mode: "Any" = None, gid: "Any" = None) -> Changes:
        """Put the new content in place, and return the changes to the attributes. Raises ModuleFailed.

        The file keeps the old file's attributes, except those that `self.wanted` sets. If `mode` is given, it is used
        instead of the old or default mode. `gid` is the group for a file that did not exist.
        """
        changes = Changes()
        try:
            self._set_final_attributes(mode, gid, changes)
            if self.original is not None:
                self.original.close()  # file systems remove a replaced file faster if it is not open
            self._move()
            if self.wanted.attributes:
                self._apply_to_open_file(
                    self.fd, self.target, WantedAttributes(attributes=self.wanted.attributes), changes
                )
        except OSError as error:
            files.fail(self.path, "cannot replace %s: %s" % (self.path, error.strerror or error))
        return changes

    def commit_as(self, source: str, file_stat: os.stat_result) -> None:
        """Put the new content in place, with the attributes and times of the file at `source`. Raises OSError.

        `file_stat` is the stat result of `source`.
        """
        self._set_attributes(source, file_stat, None, Changes())
        os.utime(self.fd, ns=(file_stat.st_atime_ns, file_stat.st_mtime_ns))
        self._move()

    def _apply_to_open_file(self, fd: int, path: str, wanted: WantedAttributes, changes: Changes) -> None:
        """Apply the wanted attributes to the open file `fd`, which is at `path`."""
        file_attributes.apply_all(files.descriptor_path(fd, path), os.fstat(fd), wanted, changes, False, self.path)

    def _move(self) -> None:
        try:
            if self.in_target_directory:
                os.rename(
                    os.path.basename(self.temporary),
                    self.base,
                    src_dir_fd=self.directory_fd,
                    dst_dir_fd=self.directory_fd,
                )
            else:
                os.rename(self.temporary, self.target)
        except OSError as error:
            if not (self.wanted.unsafe and error.errno in _CANNOT_RENAME):
                raise
            self._write_in_place()
            os.unlink(self.temporary)
        self.temporary = ""

    def _write_in_place(self) -> None:
        """Copy the content into the target, for a file that cannot be replaced by a rename. This is not atomic."""
        flags = os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_NOFOLLOW
        name, directory_fd = (self.base, self.directory_fd) if self.in_target_directory else (self.target, None)
        with open(os.open(name, flags, 0o666, dir_fd=directory_fd), "wb", buffering=0) as target:
            os.lseek(self.fd, 0, os.SEEK_SET)
            for block in iter(lambda: os.read(self.fd, files.CHUNK), b""):
                view = memoryview(block)
                while view:
                    view = view[target.write(view) :]
            self._apply_to_open_file(target.fileno(), self.target, self.wanted.copy_with(attributes=None), Changes())


def _lock(fd: int) -> None:
    """Mark a temporary file as in use. Without locks that is safe too: other runs remove only what they can lock."""
    try:
        fcntl.flock(fd, fcntl.LOCK_SH | fcntl.LOCK_NB)
    except OSError:
        return


def copy_stream(stream: "Any", new: "Replacement") -> None:
    """Copy a stream into a replacement. Raises OSError."""
    for block in iter(lambda: stream.read(files.CHUNK), b""):
        new.write(block)


def replace_content(
    path: str,
    data: bytes,
    wanted: "WantedAttributes | None" = None,
    validate: "Any" = None,
    original: "Original | None" = None,
    follow: bool = True,
    moved_from: "str | None" = None,
) -> Changes:
    """Replace a file's whole content by `data` atomically; return the attribute changes. Raises ModuleFailed.

    `original` is the file that `data` is derived from, if any. If `follow` is false, a link at `path` is replaced.
    For `moved_from`, see `Replacement`.
    """
    with Replacement(path, wanted, follow, original, like_linked=True, moved_from=moved_from) as new:
        try:
            new.write(data)
        except OSError as error:
            files.fail(path, "cannot write %s: %s" % (path, error.strerror or error))
        validation = new.validate(validate)
        changes = new.commit()
    changes.validation = validation
    return changes
