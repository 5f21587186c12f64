"""Unpack an archive on the host.

The archive comes from the controller unless `remote_src` is set.
"""

# Unless `remote_src` is set, the unarchive action offers the archive as a *blob* named `src`. A blob stays on the
# controller until the module requests it. A *member* is one entry of the archive, such as a file or directory.

import bisect
import contextlib
import errno
import fnmatch
import functools
import grp
import os
import pwd
import re
import shutil
import stat
import tarfile
import tempfile
import time
import zipfile
import zlib

from pyplay.remote.module_utils import (
    channel,
    file_attributes,
    files,
    links,
    parents,
    phrases,
    scratch,
    staging,
    tar_options,
    trees,
)
from pyplay.remote.module_utils.modes import current_umask
from pyplay.remote.module_utils.module import missing_path

OPTIONS = {
    "options": {
        "src": {
            "type": "path",
            "required": True,
            "doc": "The archive: a path on the controller or the host, or a URL.",
        },
        "dest": {"type": "path", "required": True, "doc": "The directory to unpack into; it must exist."},
        "remote_src": {
            "type": "bool",
            "default": False,
            "doc": "`src` is on the host, or is a URL that the host fetches.",
        },
        "copy": {"type": "bool", "default": True, "doc": "An older option, the opposite of remote_src."},
        "creates": {"type": "path", "doc": "Do nothing if this path exists."},
        "exclude": {"type": "list", "elements": "str", "default": [], "doc": "Members to skip, as globs."},
        "include": {"type": "list", "elements": "str", "default": [], "doc": "Members to unpack; all if empty."},
        "extra_opts": {"type": "list", "elements": "str", "default": [], "doc": "Extra options for tar or unzip."},
        "keep_newer": {
            "type": "bool",
            "default": False,
            "doc": "Keep existing files that are newer than those in the archive.",
        },
        "list_files": {"type": "bool", "default": False, "doc": "List the archive's members in the result."},
        "io_buffer_size": {"type": "int", "default": 65536, "doc": "Bytes to read at a time."},
        "validate_certs": {"type": "bool", "default": True, "doc": "Check the server's certificate, for URLs."},
        "decrypt": {
            "type": "bool",
            "default": True,
            "blank_false": True,
            "doc": "Decrypt a vault-encrypted `src` on the controller.",
        },
    },
    "mutually_exclusive": [["include", "exclude"]],
    "file_options": True,
    "check_mode": "partial",
    "diff": False,
    "resource": {"kind": "archive", "identity": ["dest", "src"], "survey": "tree.Archive"},
    "undo": {"remove": True, "restore": True},
    "platforms": "posix",
    "returns": {
        "handler": "The archive's type.",
        "files": "The archive's members, if `list_files` is set.",
        "dest": "The directory that the archive was unpacked into.",
        "src": "The archive.",
    },
}


class Member:
    """One archive entry, to be unpacked to `name` below the destination."""

    __slots__ = ("checksum", "gid", "group", "kind", "link", "mode", "mtime", "name", "offset", "owner", "size", "uid")

    def __init__(self, name, kind, mode, size, mtime):
        """`kind` is file, directory, link, hard or other. `mode` is None if the archive stores no permissions."""
        self.name, self.kind, self.mode, self.size, self.mtime = name, kind, mode, size, mtime
        self.link = self.owner = self.group = self.uid = self.gid = self.checksum = self.offset = None


def crc_of(read, size):
    """Return the CRC-32 of the next `size` bytes that `read` gives. A zip archive stores one for each file."""
    value = 0
    while size > 0:
        block = read(min(size, files.CHUNK))
        if not block:
            break
        value, size = zlib.crc32(block, value), size - len(block)
    return value


def is_tar_header(block):
    """Whether these bytes are a member's header, with the right checksum."""
    try:
        tarfile.TarInfo.frombuf(block, "utf-8", "surrogateescape")
    except tarfile.HeaderError:
        return False
    return True


class Tar:
    """A tar archive, compressed or not."""

    handler = "TarArchive"
    COMPRESSIONS = (
        (rb"\x1f\x8b", ("-z", "r:gz", "gzip")),
        (rb"BZh", ("-j", "r:bz2", "bzip2")),
        (rb"\xfd7zXZ", ("-J", "r:xz", "xz")),
        (rb"\x28\xb5\x2f\xfd|[\x50-\x5f]\x2a\x4d\x18", ("--zstd", None, "zstd")),
        (rb"\x5d\0\0", ("--lzma", None, "xz")),
        (rb"\x1f\x9d", ("", None, "gzip")),  # compress
        (rb"LZIP", ("", None, "lzip")),
        (rb"\x89LZO", ("", None, "lzop")),
    )
    """By a file's first bytes: tar's flag, the mode for `tarfile` if it has one, and the program that decompresses."""

    def __init__(self, module, path):
        """Detect the compression of the archive at `path`. Raises OSError."""
        self.module = module
        self.path = path
        self.unused_members = None  # from `can_open`
        self.directory, self.options = tar_options.split_directory(module.args["extra_opts"])
        self.in_place = tar_options.works_in_place(self.options)
        self.keeps_directory_links = tar_options.keeps_directory_links(self.options)
        with open(path, "rb") as stream:
            start = stream.read(tarfile.BLOCKSIZE)
        is_plain = is_tar_header(start)
        found = [way for magic, way in self.COMPRESSIONS if not is_plain and re.match(magic, start)]
        self.compression_flag, self.mode, self.program = found[0] if found else ("", "r:", None)
        self.is_recognized = is_plain or bool(found)
        if self.compression_flag == "-z":
            self.handler = "TgzArchive"
        elif self.program == "zstd" and not start.startswith(b"\x28"):  # as from pzstd, which tar does not recognize
            self.handler = "TarZstdArchive"

    def can_open(self):
        """Whether the host's tar can list the archive."""
        if self.module.find_program("tar") is None:
            return False
        return self._is_flawless() or self.module.run_command(self._argv("-t"))[0] == 0

    def _is_flawless(self):
        """Read the members, and return whether only padding follows them: `tarfile` takes a bad header for the end."""
        if self.mode is None or self.module.find_program(self.program or "tar") is None:
            return False
        try:
            with tarfile.open(self.path, self.mode) as archive:
                members = self._members_of(archive)
                last = archive.getmembers()[-1]
                archive.fileobj.seek(last.offset_data + last.size + -last.size % tarfile.BLOCKSIZE)
                padding = archive.fileobj.read(files.CHUNK)
        except Exception:  # each decompressor has its own errors, and tar has the last word
            return False
        self.unused_members = members
        return not last.sparse and 2 * tarfile.BLOCKSIZE <= len(padding) < files.CHUNK and not any(padding)

    def _argv(self, verb):
        return ["tar", verb] + ([self.compression_flag] if self.compression_flag else []) + ["-f", self.path]

    def members(self):
        """Return the archive's entries."""
        members, self.unused_members = self.unused_members, None  # the caller renames them
        if members is not None:
            return members
        with self._opened() as archive:
            return self._members_of(archive)

    @contextlib.contextmanager
    def _opened(self):
        """Yield the archive, to be read once. A program decompresses it, since Python may lack the format."""
        if self.program is None:
            with tarfile.open(self.path, "r:") as archive:
                yield archive
            return
        import subprocess  # noqa: PLC0415  # `tarfile` has read most archives by now

        with open(self.path, "rb") as source, subprocess.Popen(
            [self.module.find_program(self.program, required=True), "-dc"],
            stdin=source,
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,
        ) as program, tarfile.open(fileobj=program.stdout, mode="r|") as archive:
            yield archive

    def _members_of(self, archive):
        archive.ignore_zeros = bool({"-i", "--ignore-zeros"}.intersection(self.options))
        return [self._member(archive, info) for info in archive if info.type != b"V"]  # V is a volume's label

    def _member(self, archive, info):
        kind = "directory" if info.type == b"D" else "other"  # D comes from `tar -g`
        for test, word in ((info.isreg, "file"), (info.isdir, "directory"), (info.issym, "link"), (info.islnk, "hard")):
            kind = word if test() else kind
        name = info.name + "/" if info.isdir() and not info.name.endswith("/") else info.name
        member = Member(name, kind, info.mode & 0o7777, info.size, info.mtime)
        member.link = info.linkname or None
        member.owner, member.group, member.uid, member.gid = info.uname, info.gname, info.uid, info.gid
        member.offset = info.offset
        if info.sparse is not None:
            with archive.extractfile(info) as stream:
                member.checksum = crc_of(stream.read, info.size)
        elif kind == "file":  # the content follows the header that was just read
            member.checksum = crc_of(archive.fileobj.read, info.size)
        return member

    def select_members(self, names, excluded):
        """Return the members to unpack, under the names that they will have in the destination.

        Options such as --strip-components change the names. To learn the new names, tar lists the archive with those
        options. Each listed entry is matched to its member by its offset in the archive.
        """
        members = self.members()
        if any(re.match("[0-7]{11}/", member.name) for member in members):  # `tarfile` misreads a time of `tar -g`
            members = self._as_listed(members, members, [])
        starts = ("",) if "--anchored" in self.options else ("", "*/")  # tar matches after any slash
        excluded = [start + pattern + end for pattern in excluded for start in starts for end in ("", "/*")]
        chosen = [member for member in members if is_selected(member.name, names, excluded)]
        return self._as_listed(members, chosen, self.options) if self.options else chosen

    def _as_listed(self, members, chosen, options):
        """Return those `chosen` among all `members` that tar lists with `options`, under the names that it shows."""
        rc, out, _ = self.module.run_command(self._argv("-t") + list(tar_options.LIST_OPTIONS) + options, binary=True)
        listed = tar_options.parse_listing(out)
        if rc != 0 or not listed:  # not GNU tar, or invalid options, which `unpack` will report
            return strip_names(chosen, tar_options.stripped_components(options))
        offsets = [member.offset for member in members]
        by_offset = {member.offset: member for member in chosen}
        renamed = []
        for offset, name, link in listed:
            member = by_offset.get(offsets[bisect.bisect_right(offsets, offset) - 1])
            if member is not None:
                member.name = os.path.join(name, "") if member.kind == "directory" else name
                member.link = link
                renamed.append(member)
        return renamed

    def unpack(self, names, excluded, args, top):
        """Unpack into the directory `top`; return tar's result."""
        if (excluded or args["keep_newer"]) and "busybox" in self.module.run_command(["tar", "--version"])[1].lower():
            return self._unpack_selection(self.select_members(names, excluded), args, top)
        arguments = ["--keep-newer-files"] if args["keep_newer"] else []
        arguments += self.options + ["--exclude=" + pattern for pattern in excluded]
        arguments += ["--"] + names if names else []
        argv = self._argv("-x")
        rc, out, err = self.module.run_command(argv + arguments, cwd=top)
        shown_argv = argv + ["-C", args["dest"]] + (["-C", self.directory] if self.directory else []) + arguments
        if rc != 0:
            lines = (err or out).strip().splitlines() or ["tar exited with status %d" % rc]
            reason = next((line for line in lines if "annot" in line), lines[0])  # the last line is only a summary
            self.module.fail(
                "cannot unpack %s: %s" % (args["src"], reason), cmd=shown_argv, rc=rc, stdout=out, stderr=err
            )
        return {"cmd": shown_argv, "rc": rc, "out": out, "err": err}

    def _unpack_selection(self, members, args, top):
        """Unpack `members` from a copy of the archive that holds no others, since BusyBox's tar cannot skip any."""
        offsets = set()
        for member in members:
            existing = files.lstat(os.path.join(top, member.name)) if args["keep_newer"] else None
            if existing is None or member.kind == "directory" or int(existing.st_mtime) < int(member.mtime):
                offsets.add(member.offset)
        if not offsets:
            return {"cmd": [], "rc": 0, "out": "", "err": ""}
        with tempfile.NamedTemporaryFile(prefix=".pyplay-", dir=scratch.directory()) as selection:
            with self._opened() as source, tarfile.open(selection.name, "w") as target:
                for info in source:
                    if info.offset in offsets:
                        target.addfile(info, source.extractfile(info) if info.isreg() else None)
            return Tar(self.module, selection.name).unpack([], [], dict(args, keep_newer=False), top)


def strip_names(members, count):
    """Return `members` under the names that they have without their first `count` directories."""
    kept = []
    for member in members:
        parts = re.split("/+", member.name, maxsplit=count) if count else [member.name]
        if len(parts) > count and parts[-1]:
            member.name = parts[-1]
            kept.append(member)
    return kept


def zip_time(info):
    """Return the modification time of a zip entry. Like unzip, prefer the UTC time in the extra field "UT"."""
    extra = info.extra
    while len(extra) >= 9:
        size = int.from_bytes(extra[2:4], "little")
        if extra[:2] == b"UT" and size >= 5 and extra[4] & 1:
            return int.from_bytes(extra[5:9], "little")
        extra = extra[4 + size :]
    return time.mktime(info.date_time + (0, 0, -1))


def zip_name(info):
    """Return the name of a zip entry. Like unzip, keep the bytes of an unflagged name unless it comes from Windows."""
    if info.create_system in (0, 6, 11):  # FAT, HPFS and NTFS
        return info.filename if "/" in info.filename else info.filename.replace("\\", "/")
    is_decoded = info.flag_bits & 0x800 or info.filename != info.orig_filename
    return info.filename if is_decoded else os.fsdecode(info.filename.encode("cp437"))


def can_read(archive, info):
    """Whether `zipfile` can read an entry. It lacks some methods, such as Deflate64, and is given no password."""
    if info.compress_type in (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED) and not info.flag_bits & 1:
        return True
    try:
        archive.open(info).close()
    except (NotImplementedError, RuntimeError):
        return False
    return True


class Zip:
    """A zip archive."""

    handler = "ZipArchive"
    directory = ""
    keeps_directory_links = False
    STAGED = re.compile(r"[^-]|-j$|-P|-[abDfKnoquX]+$")
    """Matches values, and the options with which unzip does the same in a staging directory as in the destination."""

    def __init__(self, module, path):
        """Initialize with the archive's path."""
        self.module = module
        self.path = path
        self.needs_unzip = bool(module.args["extra_opts"])  # `members` may find another reason
        self.in_place = not all(self.STAGED.match(option) for option in module.args["extra_opts"] if option)
        self.ready_parent = None  # the last file's directory: it exists, and is inside the private stage

    def can_open(self):
        """Whether the file is a zip archive."""
        return zipfile.is_zipfile(self.path)

    def members(self):
        """Return the archive's entries."""
        listed = []
        with zipfile.ZipFile(self.path) as archive:
            for info in archive.infolist():
                name, unix = zip_name(info), info.external_attr >> 16
                kind = "directory" if name.endswith("/") else "link" if stat.S_ISLNK(unix) else "file"
                if not unix and kind == "file" and info.external_attr & 1:  # read-only, on Windows
                    unix = 0o444 & ~current_umask()
                # Like unzip, drop the setuid, setgid and sticky bits.
                mode = unix & 0o777 or (0 if info.create_system == 3 else None)  # 3 is Unix
                member = Member(name, kind, mode, info.file_size, zip_time(info))
                member.checksum = info.CRC
                if not can_read(archive, info):
                    self.needs_unzip = True
                elif kind == "link":
                    member.link = archive.read(info).decode("utf-8", "surrogateescape")
                listed.append(member)
        return listed

    def select_members(self, names, excluded):
        """Return the members to unpack, under the names that they will have in the destination."""
        members = [member for member in self.members() if is_selected(member.name, names, excluded)]
        if any(re.match("-[^dIOP]*j", option) for option in self.module.args["extra_opts"]):  # it drops the directories
            members = [member for member in members if member.kind != "directory"]
            for member in members:
                member.name = os.path.basename(member.name)
        return members

    def unpack(self, names, excluded, args, top):
        """Unpack into the directory `top`, with the permissions that the archive has; return unzip's result."""
        if self.needs_unzip:
            return self._run_unzip(names, excluded, args, top)
        directories = []
        with zipfile.ZipFile(self.path) as archive:
            for info, member in zip(archive.infolist(), self.members()):
                if is_selected(member.name, names, excluded):
                    directories += self._put(archive, info, member, args, top)
        for path, member in reversed(directories):  # done last, because a directory's mode may forbid writing
            self._apply_attributes(path, member)
        return {"cmd": [], "rc": 0, "out": "", "err": ""}

    def _run_unzip(self, names, excluded, args, top):
        skipped = list(excluded)
        for member in self.members():
            existing = files.lstat(os.path.join(top, member.name)) if args["keep_newer"] else None
            is_newer = existing is not None and member.kind == "file" and existing.st_mtime > member.mtime
            is_matched = any(fnmatch.fnmatch(member.name, pattern) for pattern in excluded)
            if is_newer or not (is_matched or is_selected(member.name, [], excluded)):
                skipped.append(re.sub(r"([][*?\\]|^-)", r"\\\1", member.name))
        argv = [self.module.find_program("unzip", required=True), "-o", *args["extra_opts"], self.path, *names]
        argv += ["-x"] + skipped if skipped else []
        rc, out, err = self.module.run_command(argv, cwd=top)
        if rc > 1 or "skipping:" in err:  # a wrong password for some members is only a warning
            self.module.fail("unzip failed: %s" % (err or out).strip(), rc=rc)
        return {"cmd": argv + ["-d", args["dest"]], "rc": rc, "out": out, "err": err}

    def _put(self, archive, info, member, args, top):
        """Unpack one member. For a new directory, return [(path, member)]."""
        path = os.path.normpath(os.path.join(top, member.name))
        parent = os.path.dirname(path)
        is_ready, self.ready_parent = parent == self.ready_parent, None
        if not is_ready:
            path_inside(self.module, top, member.name)
        if member.kind == "directory":
            path = path_inside(self.module, top, os.path.relpath(os.path.realpath(path), os.path.realpath(top)))
            made = parents.make_directories(path)
            return [(path, member)] if made else []  # like unzip, leave an existing directory as it is
        existing = files.lstat(path)
        if args["keep_newer"] and member.kind == "file" and existing is not None and existing.st_mtime > member.mtime:
            return []
        if not is_ready:
            parents.make_directories(parent)
        if existing is not None and (stat.S_ISLNK(existing.st_mode) or stat.S_ISREG(existing.st_mode)):
            os.unlink(path)
        if member.kind == "link":
            links.replace_with_link(path, os.symlink, member.link)
            return []
        descriptor = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW, 0o666)
        with archive.open(info) as source, open(descriptor, "wb") as target:
            shutil.copyfileobj(source, target, args["io_buffer_size"])
        self._apply_attributes(path, member)
        self.ready_parent = parent
        return []

    @staticmethod
    def _apply_attributes(path, member):
        with files.FileHandle(path) as handle:
            if member.mode is not None:
                os.chmod(handle.name, member.mode | handle.file_stat.st_mode & stat.S_ISGID)  # inherited, as with unzip
            os.utime(handle.name, (member.mtime, member.mtime))


def path_inside(module, top, name):
    """Return the path of a member below `top`; fail if it would land outside."""
    path = os.path.normpath(os.path.join(top, name))
    real = os.path.realpath(os.path.dirname(path))
    base = os.path.realpath(top)
    if os.path.isabs(name) or not (real + "/").startswith(base.rstrip("/") + "/"):
        fail_outside(module, name)
    return path


def fail_outside(module, name):
    """Fail because the member `name` would be unpacked outside the destination."""
    text = "the archive member %r is outside %s: its name, or a link among its directories there, leads out"
    module.fail(text % (name, module.args["dest"]))


class Destination:
    """The directory to unpack into; a context manager.

    Members are checked and changed through file descriptors, so that another user cannot redirect a change with a link.
    """

    def __init__(self, module, directory):
        """Open `dest`, or its subdirectory `directory` from tar's -C. Raises ModuleFailed."""
        self.module = module
        dest = os.path.normpath(module.args["dest"])  # as text, as in ansible-core
        path = os.path.join(dest, directory)
        is_below_dest = not os.path.isabs(directory) and trees.Tree.stays(directory, 0)
        try:
            with trees.Tree(dest if is_below_dest else path) as top, trees.Subdirectory(
                top, directory if is_below_dest else ""
            ) as descriptor:
                self.tree = trees.Tree(path, True, descriptor)
        except OSError as error:
            module.fail("cannot unpack into %s: %s" % (path, error.strerror or error), lacks=missing_path(error, path))
        self.parent_path, self.parent_fd = None, -1  # the directory that `find` opened last

    def __enter__(self):
        return self

    def __exit__(self, *exc_info):
        self.close_parent()
        self.tree.close()

    def close_parent(self):
        """Close the directory that `find` opened last, so that the next call opens it again."""
        if self.parent_fd >= 0:
            os.close(self.parent_fd)
        self.parent_path, self.parent_fd = None, -1

    def find(self, name):
        """Return a file descriptor for a member's directory (-1 if that is missing), and the member's base name."""
        normalized = os.path.normpath(name)
        if os.path.isabs(name) or normalized == ".." or normalized.startswith("../"):
            fail_outside(self.module, name)
        parent_path, base = os.path.split(normalized)
        if parent_path != self.parent_path:
            self.close_parent()
            try:
                self.parent_fd = self.tree.enter(parent_path)
            except (FileNotFoundError, NotADirectoryError):
                self.parent_fd = -1
            except OSError as error:
                if error.errno != errno.EXDEV:
                    raise
                if not self.module.checks_drift:  # for which a member behind such a link is missing
                    fail_outside(self.module, name)
            self.parent_path = parent_path
        return self.parent_fd, base

    def lstat(self, name):
        """Return the stat result of the existing file for the member `name`, or None if it does not exist."""
        parent_fd, base = self.find(name)
        return None if parent_fd < 0 else files.lstat(base, parent_fd)

    def link(self, name):
        """Return the target of the link `name`."""
        parent_fd, base = self.find(name)
        return os.readlink(base, dir_fd=parent_fd)

    def has_directory_link(self, member):
        """Whether `member` is a directory, and a link to a directory stands in its place."""
        path = os.path.join(self.tree.path, member.name.rstrip("/"))
        return member.kind == "directory" and os.path.islink(path) and os.path.isdir(path)

    def has_other_content(self, member):
        """Whether the regular file for `member` holds other bytes. As with `tar --diff`, an unreadable one does not."""
        parent_fd, base = self.find(member.name)
        try:
            fd = os.open(base, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK, dir_fd=parent_fd)
        except PermissionError:
            return False
        try:
            return crc_of(functools.partial(os.read, fd), member.size + 1) != member.checksum
        finally:
            os.close(fd)

    def set_attributes(self, names):
        """Apply the wanted attributes to `names`; return whether anything changed."""
        attributes = file_attributes.WantedAttributes.from_args(self.module.args)
        changed = False
        for name in names:
            parent_fd, base = self.find(name)
            if parent_fd >= 0 and not attributes.is_empty():
                shown_path = os.path.join(self.tree.path, name)
                if file_attributes.apply(base, attributes, self.module.check_mode, shown_path, parent_fd):
                    self.module.note_difference(self.tree.path, name, "attributes")
                    changed = True
        return changed


def is_selected(name, names, excluded):
    """Whether the member `name` passes the `include` list (`names`) and the `exclude` list."""
    normalized = name.rstrip("/")
    for pattern in excluded:
        if fnmatch.fnmatch(normalized, pattern) or normalized.startswith(pattern.rstrip("/") + "/"):
            return False
    if not names:
        return True
    return any(
        normalized == item.rstrip("/")
        or normalized.startswith(item.rstrip("/") + "/")
        or fnmatch.fnmatch(normalized, item)
        or fnmatch.fnmatch(name, item)
        for item in names
    )


def differences(member, destination, args):
    """Yield the aspects in which the file in `destination` differs from the archive's member, the cheapest first."""
    file_stat = destination.lstat(member.name)
    has_type = {"directory": stat.S_ISDIR, "link": stat.S_ISLNK, "file": stat.S_ISREG}.get(member.kind)
    if file_stat is None or (has_type and not has_type(file_stat.st_mode)):
        yield "content"
    elif member.kind == "directory" and _directory_differs(member, file_stat, args):
        yield "attributes"
    elif member.kind == "link":
        link = destination.link(member.name)
        if zlib.crc32(os.fsencode(link)) != member.checksum if member.link is None else link != member.link:
            yield "content"
    elif member.kind == "file" and not (args["keep_newer"] and file_stat.st_mtime > member.mtime):
        if _has_other_time(member, file_stat):
            yield "time"
        sets_mode = args["mode"] is None and member.mode is not None
        has_other_mode = sets_mode and stat.S_IMODE(file_stat.st_mode) != apply_umask(member.mode)
        if has_other_mode or (os.geteuid() == 0 and _has_other_owner(member, file_stat, args)):
            yield "attributes"
        if file_stat.st_size != member.size or destination.has_other_content(member):
            yield "content"


def _has_other_time(member, file_stat):
    """Whether the file's modification time differs from the archive's."""
    if member.offset is None:  # zip's own times have a resolution of two seconds
        return abs(file_stat.st_mtime - member.mtime) >= 2
    # BusyBox ignores the exact time in a pax header, and sets the rounded one.
    return int(file_stat.st_mtime) != int(member.mtime) and file_stat.st_mtime != round(member.mtime)


def _directory_differs(member, file_stat, args):
    """Whether tar would give an existing directory another mode or owner."""
    keeps = any(option.startswith(("--no-", "--keep", "--skip", "-k")) for option in args["extra_opts"])
    if member.uid is None or keeps or args["keep_newer"] or os.geteuid() not in (0, file_stat.st_uid):
        return False
    if args["mode"] is None and (file_stat.st_mode ^ apply_umask(member.mode)) & 0o777:
        return True
    return os.geteuid() == 0 and _has_other_owner(member, file_stat, args)


def diff_line(member, destination):
    """Return the diff line for a member that differs, in the format of rsync's --itemize-changes."""
    file_stat = destination.lstat(member.name)
    kind = {"directory": "d", "link": "L"}.get(member.kind, "f")
    if file_stat is None:
        return ">%s++++++.?? %s\n" % (kind, member.name)
    regular = stat.S_ISREG(file_stat.st_mode)
    marks = (
        ("c", member.kind == "file" and regular and destination.has_other_content(member)),
        ("s", member.kind == "file" and file_stat.st_size != member.size),
        ("t", int(file_stat.st_mtime) != int(member.mtime)),
        ("p", member.mode is not None and stat.S_IMODE(file_stat.st_mode) != member.mode),
    )
    return ">%s%s...?? %s\n" % (kind, "".join(mark if differs else "." for mark, differs in marks), member.name)


def apply_umask(mode):
    """Return the mode that an unpacked file gets: only root's tar keeps special bits and ignores the umask."""
    return mode if os.geteuid() == 0 else mode & 0o777 & ~current_umask()


def _has_other_owner(member, file_stat, args):
    """Whether the file's user or group differs from the archive's. One that the task sets is not compared."""
    if member.uid is None:
        return False
    if args["owner"] is None and file_stat.st_uid != _resolve_id(pwd.getpwnam, member.owner, member.uid, "pw_uid"):
        return True
    return args["group"] is None and file_stat.st_gid != _resolve_id(grp.getgrnam, member.group, member.gid, "gr_gid")


@functools.lru_cache(maxsize=None)
def _resolve_id(find_entry, name, number, field):
    """Return this host's id for the user or group `name`. If the name is unknown, return the archive's `number`."""
    try:
        return getattr(find_entry(name), field) if name else number
    except KeyError:
        return number


class LocalArchive:
    """Provides the archive as a file on this host, at `path`; a context manager.

    An archive that was downloaded or received from the controller is removed on exit.
    """

    def __init__(self, module):
        """Obtain the archive from the source that the options name."""
        self.path, self.temporary = module.args["src"], None
        remote = module.args["remote_src"] or not module.args["copy"]
        if remote and "://" in self.path:
            self._download(module)
        elif not remote and channel.connected():
            self._receive(module)
        elif not os.path.exists(self.path):
            module.fail(phrases.NO_ARCHIVE % self.path, lacks=("path", self.path))
        self.path = os.path.abspath(self.path)

    def _download(self, module):
        from pyplay.remote.module_utils import urls  # noqa: PLC0415  # needed only for URLs

        request = urls.Request(self.path, timeout=60, validate_certs=module.args["validate_certs"], decompress=False)
        try:
            self.temporary = urls.Download(self.path, request=request)
        except (urls.RequestFailed, OSError) as error:
            module.fail("%s %s" % (phrases.ARCHIVE_DOWNLOAD_FAILED % self.path, error))
        self.path = self.temporary.path

    def _receive(self, module):
        self.temporary = self
        try:
            handle, self.path = tempfile.mkstemp("", ".pyplay-", scratch.directory())
            with os.fdopen(handle, "wb") as stream:
                for piece in channel.request_blob("src"):
                    stream.write(piece)
        except KeyError:
            module.fail(phrases.NO_ARCHIVE % module.args["src"])
        except OSError as error:
            module.fail("cannot store %s in remote_tmp: %s" % (module.args["src"], error.strerror or error))

    def close(self):
        """Remove the archive that was fetched."""
        if os.path.exists(self.path):
            os.unlink(self.path)

    def __enter__(self):
        return self

    def __exit__(self, *exc_info):
        if self.temporary is not None:
            self.temporary.close()


def choose_handler(module, path):
    """Return the handler for the archive's format; fail if it is not an archive."""
    try:
        tar = Tar(module, path)
    except OSError as error:
        module.fail("Source '%s' not readable: %s" % (module.args["src"], error.strerror or error))
    for archive in [tar] if tar.is_recognized else [Zip(module, path), tar]:  # a zip is known only by its end
        if archive.can_open():
            return archive
    return module.fail(
        phrases.NO_HANDLER % module.args["src"] + " It is damaged, or not an archive that tar or unzip can unpack here"
    )


def unpack(module, archive, members, destination):
    """Unpack into a staging directory and move the complete files into place. Return the program's result.

    Where that would not do the same, or needs room that the old files take, this unpacks into the destination itself.
    """
    args = module.args
    if not archive.in_place and not fits_only_in_place(members, destination):
        keeps_existing = bool(args["keep_newer"] or args["extra_opts"])
        names = {member.name for member in members}
        with staging.Stage(destination.tree) as stage:
            for member in members:
                stage.mirror(member.name, keeps_existing and member.kind != "directory")
                if member.kind == "hard" and member.link not in names:
                    stage.mirror_file(os.path.normpath(member.link))
            if stage.is_near:
                stage.copy_attributes(keeps_existing)
                result = archive.unpack(args["include"], args["exclude"], args, stage.path)
                set_staged_attributes(module, members, stage.path)
                stage.move()
                return result
            ownership = file_attributes.WantedAttributes(args["owner"], args["group"])
            file_attributes.apply(".", ownership, False, args["dest"], stage.fd)  # a refusal comes before any change
    top = files.descriptor_path(destination.tree.fd, destination.tree.path)
    return archive.unpack(args["include"], args["exclude"], args, top)


def fits_only_in_place(members, destination):
    """Whether the volume has no room for the members beside the files that they replace, but enough without those."""
    volume = os.statvfs(destination.tree.fd)
    block = volume.f_frsize or 1
    lack = sum(-(-member.size // block) for member in members) - volume.f_bavail
    if lack + len(members) <= 0:  # the stage and its directories take some too
        return False
    old = [destination.lstat(member.name) for member in members if member.kind == "file"]
    freed = sum(file_stat.st_blocks * 512 // block for file_stat in old if file_stat and file_stat.st_nlink == 1)
    return freed > 0 and lack <= freed


def set_staged_attributes(module, members, top):
    """Set the task's attributes on the files in the staging directory `top`, before they are moved.

    Directories get their attributes after the move.
    """
    attributes = file_attributes.WantedAttributes.from_args(module.args)
    if attributes.is_empty():
        return
    for member in members:
        path = os.path.join(top, member.name)
        file_stat = files.lstat(path)
        if file_stat is not None and stat.S_ISREG(file_stat.st_mode) and (file_stat.st_size or not member.size):
            file_attributes.apply(path, attributes, False, os.path.join(module.args["dest"], member.name))


def names_for_attributes(members):
    """Return the names that get the task's owner and mode.

    As in Ansible, these are the members and their top-level directories. `dest` itself is among them: as "." if the
    names start with "./", and as "" if --strip-components removed a member's whole name.
    """
    names = [member.name.rstrip("/") for member in members]
    return list(dict.fromkeys(names + [name.split("/")[0] for name in names]))


def update_destination(module, archive, members, destination):
    """Unpack the members that differ and set attributes; return whether anything changed, and a partial result."""
    real_members = [member for member in members if member.name not in ("", ".", "./")]
    if module.terms is not None:  # a plan or apply examines this call
        names = {os.path.normpath(member.name) for member in real_members}
        module.notes.update(directory=destination.tree.path, members=names, touched=names_for_attributes(members))
    different = [member for member in real_members if any(differences(member, destination, module.args))]
    if archive.keeps_directory_links:
        different = [member for member in different if not destination.has_directory_link(member)]
    if module.terms is not None:
        module.notes["different"] = {os.path.normpath(each.name): destination.lstat(each.name) for each in different}
    tops = [member for member in members if member.name in (".", "./")]
    different += [top for top in tops if any(differences(top, destination, module.args))]
    for member in different if module.checks_drift else ():
        for aspect in differences(member, destination, module.args):
            module.note_difference(destination.tree.path, member.name, aspect)
    result = {}
    if module.diff and different:
        result["diff"] = {"prepared": "".join(diff_line(member, destination) for member in different)}
    if different and not module.check_mode:
        result["extract_results"] = unpack(module, archive, members, destination)
        destination.close_parent()
    changed = destination.set_attributes(names_for_attributes(members))
    return changed or bool(different), result


def run(module):
    """Unpack the members that differ."""
    args = module.args
    dest = args["dest"]
    _resolve_id.cache_clear()  # a task since the last call may have changed accounts
    if args["creates"] and os.path.exists(args["creates"]):
        module.skip("skipped, since %s exists" % args["creates"])
    if not os.path.isdir(dest):
        module.note_difference(dest, "", "content")
        module.fail(phrases.NO_UNPACK_DIRECTORY % dest, lacks=("path", dest))
    former_mode = os.stat(dest).st_mode
    with LocalArchive(module) as source:
        if os.path.getsize(source.path) == 0:
            module.fail("the archive %s is empty" % args["src"])
        archive = choose_handler(module, source.path)
        try:
            members = archive.select_members(args["include"], args["exclude"])
        except (tarfile.TarError, zipfile.BadZipFile, OSError, EOFError, zlib.error) as error:
            module.fail("the archive %s cannot be read: %s" % (args["src"], error))
        if not members and (args["include"] or isinstance(archive, Tar)):
            module.fail(phrases.NO_HANDLER % args["src"] + " It is empty, or include and exclude select nothing in it")
        with Destination(module, archive.directory) as destination:
            if not module.check_mode:
                staging.remove_abandoned(destination.tree.fd)
            try:
                changed, result = update_destination(module, archive, members, destination)
            except OSError as error:
                module.fail("cannot unpack %s: %s" % (args["src"], error.strerror or error))
            except RecursionError:
                module.fail("cannot unpack %s: its directories are nested too deeply" % args["src"])
    if former_mode & stat.S_ISVTX and os.stat(dest).st_mode != former_mode:
        module.warn("the shared directory %s has lost its mode to the archive's ./: unpack into another one" % dest)
    result.update(files.describe(dest), changed=changed, dest=dest, src=args["src"], handler=archive.handler)
    if args["list_files"]:
        result["files"] = [member.name for member in members]
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
