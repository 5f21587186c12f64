"""The file-related methods of AnsibleModule: owner, group, mode, flags, SELinux, checksums and atomic moves."""

import os
import shutil
import stat

from pyplay.remote.module_utils import copies, file_attributes, files, flags, labels, links, replacing
from pyplay.remote.module_utils.modes import ModeError, parse_mode
from pyplay.remote.module_utils.module import ModuleFailed

from .common.file import format_attributes
from .common.parameters import env_fallback
from .common.text.converters import to_native

FILE_COMMON_ARGUMENTS = {
    "mode": {"type": "raw"},
    "owner": {"type": "str"},
    "group": {"type": "str"},
    "seuser": {"type": "str"},
    "serole": {"type": "str"},
    "selevel": {"type": "str"},
    "setype": {"type": "str"},
    "attributes": {"type": "str", "aliases": ["attr"]},
    "unsafe_writes": {"type": "bool", "default": False, "fallback": (env_fallback, ["ANSIBLE_UNSAFE_WRITES"])},
}


class FileAttributes:
    """A mixin for AnsibleModule. It relies on that class for `params`, `check_mode` and `fail_json`."""

    def _apply(self, path, wanted, changed, diff, expand=True):
        """Set the attributes in `wanted` on the file at `path`, and record the differences in `diff`.

        Returns True if anything changed, or if the argument `changed` is true.
        """
        path = to_native(path)
        if expand:
            path = os.path.expanduser(os.path.expandvars(path))
        if self.check_mode and not os.path.lexists(path):
            return True
        try:
            changes = file_attributes.apply(path, wanted, self.check_mode)
        except ModuleFailed as failed:
            result = dict(failed.result)
            self.fail_json(**result)
        if diff is not None and changes:
            diff.setdefault("before", {}).update(changes.before)
            diff.setdefault("after", {}).update(changes.after)
        return bool(changes) or changed

    def load_file_common_arguments(self, params, path=None):
        """Return the file attributes in `params`, in the form that `set_fs_attributes_if_different` takes.

        `path` defaults to the option `path` or `dest` in `params`. If neither option is set, the result is empty.
        """
        if path is None:
            path = params.get("path", params.get("dest"))
            if path is None:
                return {}
            path = os.path.expanduser(os.path.expandvars(to_native(path)))
        if params.get("follow", False) and os.path.islink(path):
            path = os.path.realpath(path)
        context = [params.get(name) for name in ("seuser", "serole", "setype")]
        if self.selinux_mls_enabled():
            context.append(params.get("selevel"))
        defaults = self.selinux_default_context(path) if "_default" in context else []
        secontext = [
            (defaults[index] if index < len(defaults) else None) if part == "_default" else part
            for index, part in enumerate(context)
        ]
        arguments = {name: params.get(name) for name in ("mode", "owner", "group")}
        arguments.update({name: params.get(name) for name in ("seuser", "serole", "setype", "selevel", "attributes")})
        return dict(arguments, path=path, secontext=secontext)

    def set_fs_attributes_if_different(self, file_args, changed, diff=None, expand=True):
        """Apply all attributes in `file_args`.

        Returns True if anything changed, or if the argument `changed` is true.
        """
        wanted = file_attributes.WantedAttributes(
            file_args.get("owner"),
            file_args.get("group"),
            file_args.get("mode"),
            file_args.get("attributes"),
            tuple((list(file_args.get("secontext") or ()) + [None] * 4)[:4]),
        )
        return self._apply(file_args["path"], wanted, changed, diff, expand)

    set_file_attributes_if_different = set_fs_attributes_if_different
    set_directory_attributes_if_different = set_fs_attributes_if_different

    def set_owner_if_different(self, path, owner, changed, diff=None, expand=True):
        """Set a file's owner."""
        return (
            changed
            if owner is None
            else self._apply(path, file_attributes.WantedAttributes(owner=owner), changed, diff, expand)
        )

    def set_group_if_different(self, path, group, changed, diff=None, expand=True):
        """Set a file's group."""
        return (
            changed
            if group is None
            else self._apply(path, file_attributes.WantedAttributes(group=group), changed, diff, expand)
        )

    def set_mode_if_different(self, path, mode, changed, diff=None, expand=True):
        """Set a file's mode."""
        return (
            changed
            if mode is None
            else self._apply(path, file_attributes.WantedAttributes(mode=mode), changed, diff, expand)
        )

    def set_attributes_if_different(self, path, attributes, changed, diff=None, expand=True):
        """Set a file's chattr flags."""
        if attributes is None:
            return changed
        return self._apply(path, file_attributes.WantedAttributes(attributes=attributes), changed, diff, expand)

    def set_context_if_different(self, path, context, changed, diff=None):
        """Set a file's SELinux context."""
        wanted = file_attributes.WantedAttributes(context=tuple((list(context) + [None] * 4)[:4]))
        return self._apply(path, wanted, changed, diff, expand=False)

    def set_default_selinux_context(self, path, changed):
        """Set a file's SELinux context to the policy's default."""
        if not self.selinux_enabled():
            return changed
        return self.set_context_if_different(path, self.selinux_default_context(path), changed)

    # -- reading attributes -------------------------------------------------------------------------------------

    def selinux_enabled(self):
        """Whether SELinux is enabled."""
        return labels.selinux_enabled()

    def selinux_mls_enabled(self):
        """Whether SELinux contexts have a fourth part, the MLS level."""
        try:
            with open("/sys/fs/selinux/mls") as stream:
                return stream.read(1) == "1"
        except OSError:
            return False

    def selinux_initial_context(self):
        """Return an empty SELinux context: a list with None for each part."""
        return [None] * (4 if self.selinux_mls_enabled() else 3)

    def selinux_default_context(self, path, mode=0):  # Ansible's signature
        """Return the policy's default context for `path`, as a list of its parts."""
        return (labels.default_context(to_native(path)) if labels.selinux_enabled() else None) or self._no_context()

    def _no_context(self):
        return self.selinux_initial_context()

    def selinux_context(self, path):
        """Return a file's SELinux context as a list of its parts."""
        return (labels.read_context(to_native(path)) if labels.selinux_enabled() else None) or self._no_context()

    def is_special_selinux_path(self, path):
        """Check whether `path` is on a file system that has no per-file SELinux labels, such as NFS.

        Returns (True, context of the mount point) if it is, and (False, None) otherwise.
        """
        mount = self.find_mount_point(path)
        try:
            with open("/proc/mounts") as stream:
                fs_types = {fields[1]: fields[2] for fields in map(str.split, stream) if len(fields) > 2}
        except OSError:
            return False, None
        if any(name in fs_types.get(mount, "") for name in self._selinux_special_fs):
            return True, self.selinux_context(mount)
        return False, None

    def user_and_group(self, path, expand=True):
        """Return a file's uid and gid."""
        file_stat = os.lstat(os.path.expanduser(os.path.expandvars(path)) if expand else path)
        return file_stat.st_uid, file_stat.st_gid

    def find_mount_point(self, path):
        """Return the mount point of the file system that contains `path`."""
        path = os.path.realpath(to_native(os.path.expanduser(os.path.expandvars(path))))
        while not os.path.ismount(path):
            path = os.path.dirname(path)
        return path

    def get_file_attributes(self, path, include_version=True):
        """Return a file's chattr flags, as a dict with the keys `attr_flags`, `attributes` and `version`.

        The dict is empty if the file system does not support flags.
        """
        value = flags.read_flags(to_native(path))
        if value is None:
            return {}
        letters = flags.letters(value)
        result = {"attr_flags": letters, "attributes": format_attributes(letters)}
        if include_version:
            result["version"] = str(flags.read_version(to_native(path)) or 0)
        return result

    def add_path_info(self, kwargs):
        """Add a file's owner, mode, size and other attributes to the result `kwargs`.

        The file is the one named by the result's `path` or `dest`. If it does not exist, nothing is added.
        """
        path = kwargs.get("path", kwargs.get("dest"))
        attributes = files.describe(to_native(path)) if isinstance(path, (str, bytes)) else {"state": "absent"}
        if attributes["state"] != "absent":
            kwargs.update(attributes)
        return kwargs

    # -- contents -----------------------------------------------------------------------------------------------

    def digest_from_file(self, filename, algorithm):
        """Return a file's digest, or None if the file does not exist. `algorithm` is a name or a hashlib object."""
        filename = to_native(filename)
        if not os.path.exists(filename):
            return None
        if os.path.isdir(filename):
            self.fail_json(msg="cannot compute the digest of a directory: %s" % filename)
        if hasattr(algorithm, "update"):
            with open(filename, "rb") as stream:
                for block in iter(lambda: stream.read(files.CHUNK), b""):
                    algorithm.update(block)
            return algorithm.hexdigest()
        try:
            return files.checksum(filename, algorithm)
        except ValueError:
            return self.fail_json(msg="the digest %r is not available on this host, for %s" % (algorithm, filename))

    def md5(self, filename):
        """Return a file's MD5."""
        return self.digest_from_file(filename, "md5")

    def sha1(self, filename):
        """Return a file's SHA-1."""
        return self.digest_from_file(filename, "sha1")

    def sha256(self, filename):
        """Return a file's SHA-256."""
        return self.digest_from_file(filename, "sha256")

    def append_to_file(self, filename, str):  # noqa: A002  # Ansible's signature
        """Add text at the end of a file."""
        path = os.path.realpath(os.path.expanduser(os.path.expandvars(filename)))
        with open(os.open(path, os.O_WRONLY | os.O_APPEND | os.O_CREAT | os.O_NOFOLLOW, 0o666), "a") as stream:
            stream.write(str)

    def backup_local(self, fn):
        """Make a backup copy in the file's directory and return its path, or "" if the file does not exist."""
        fn = to_native(fn)
        try:
            return copies.backup(fn)
        except (OSError, ModuleFailed) as error:
            return self.fail_json(msg="cannot make a backup of %s: %s" % (fn, to_native(error)))

    def preserved_copy(self, src, dest):
        """Copy a file with owner, mode and times."""
        src, dest = to_native(src), to_native(dest)
        if os.path.isdir(dest):
            dest = os.path.join(dest, os.path.basename(src))
        try:
            copies.copy_with_attributes(src, os.path.realpath(dest))
        except ModuleFailed as failed:
            raise OSError(failed.result.get("msg", "cannot copy %s to %s" % (src, dest))) from None
        wanted, current = ((flags.read_flags(path) or 0) & ~flags.OF_THE_FILE_SYSTEM for path in (src, dest))
        if wanted != current:
            self.set_attributes_if_different(dest, "=" + flags.letters(wanted), changed=True)

    def atomic_move(self, src, dest, unsafe_writes=False, keep_dest_attrs=True):
        """Atomically replace `dest` with `src`, keeping the attributes of the old `dest`.

        If an atomic replacement is impossible, the module fails. If `unsafe_writes` is true, `dest` is overwritten in
        place instead.
        """
        src, dest = to_native(src), to_native(dest)
        new = not os.path.exists(dest)
        try:
            if os.path.isdir(src):
                shutil.move(src, dest)
                return
            self._replace(src, dest, unsafe_writes, keep_dest_attrs)
        except ModuleFailed as failed:
            result = dict(failed.result)
            self.fail_json(**result)
        except (OSError, shutil.Error) as error:
            self.fail_json(msg="cannot move %s to %s: %s" % (src, dest, to_native(error)))
        if new and self.selinux_enabled():
            self.set_default_selinux_context(dest, changed=False)

    def _replace(self, src, dest, unsafe_writes, keep_dest_attrs):
        """Copy the file `src` to a temporary file that then replaces `dest`, and remove `src`."""
        if os.path.islink(src):  # move the link itself, as rename does
            links.replace_with_link(dest, os.symlink, os.readlink(src))
            os.unlink(src)
            return
        fd = os.open(src, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
        with open(fd, "rb", buffering=0) as source:
            file_stat = os.fstat(fd)
            with replacing.Replacement(
                dest,
                file_attributes.WantedAttributes(unsafe=unsafe_writes),
                follow=False,
                like_linked=keep_dest_attrs,
                moved_from=os.path.dirname(src),
            ) as new:
                replacing.copy_stream(source, new)
                if keep_dest_attrs:
                    new.commit()
                else:
                    new.take_xattrs(files.descriptor_path(fd, src))
                    new.commit(mode=stat.S_IMODE(file_stat.st_mode), gid=file_stat.st_gid)
        os.unlink(src)

    def _symbolic_mode_to_octal(self, path_stat, symbolic_mode):
        """Apply a symbolic mode to a file's permission bits and return them. Raises ValueError."""
        try:
            return parse_mode(symbolic_mode, path_stat.st_mode, stat.S_ISDIR(path_stat.st_mode))
        except ModeError as error:
            raise ValueError(str(error)) from None
