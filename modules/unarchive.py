"""Unpack an archive on the host.

The archive comes from the controller unless `remote_src` is set.
"""

# The action on the controller offers the archive under the name `src` unless `remote_src` is set; `_name` is its name.

import bisect
import errno
import fnmatch
import grp
import os
import pwd
import shutil
import stat
import tarfile
import tempfile
import time
import zipfile
import zlib

from pyplay.remote.module_utils import channel, files, process, staging, tar_options, trees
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
        "decrypt": {"type": "bool", "default": True, "doc": "Decrypt a vault-encrypted `src` on the controller."},
        "_name": {"type": "str", "doc": "The archive's name."},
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
        "files": "Its members, with list_files.",
        "dest": "Where it was unpacked.",
        "src": "The archive.",
    },
}


class Member:
    """One archive entry, to be unpacked to `name` below the destination."""

    __slots__ = ("checksum", "gid", "group", "kind", "link", "mode", "mtime", "name", "offset", "owner", "size", "uid")

    def __init__(self, name, kind, mode, size, mtime):
        """Take path, kind (file, directory, link, hard, other), permissions (None: unknown), size and time."""
        self.name, self.kind, self.mode, self.size, self.mtime = name, kind, mode, size, mtime
        self.link = self.owner = self.group = self.uid = self.gid = self.checksum = self.offset = None


class Tar:
    """A tar archive, packed in whatever way the host's tar knows."""

    handler = "TarArchive"

    def __init__(self, module, path):
        """Initialize with the archive's path."""
        self.module = module
        self.path = path
        self.pack = None
        self.directory, self.options = tar_options.split_directory(module.args["extra_opts"])
        self.in_place = tar_options.works_in_place(self.options)

    def opens(self):
        """Whether this is such an archive."""
        with open(self.path, "rb") as stream:
            magic = stream.read(6)
        for head, word in ((b"\x1f\x8b", "-z"), (b"BZh", "-j"), (b"\xfd7zXZ", "-J"), (b"\x28\xb5\x2f\xfd", "--zstd")):
            if magic.startswith(head):
                self.pack = word
        if self.pack is None:
            self.pack = ""
        if self.pack == "-z":
            self.handler = "TgzArchive"
        program = self.module.find_program("tar")
        if program is None:
            return False
        rc, _, _ = self.module.run_command(self._argv("-t"))
        return rc == 0

    def _argv(self, verb):
        return ["tar", verb] + ([self.pack] if self.pack else []) + ["-f", self.path]

    def members(self):
        """Return the archive's entries, decompressing as a stream if Python lacks the compression format."""
        modes = {"-z": "r:gz", "-j": "r:bz2", "-J": "r:xz", "": "r:"}
        if self.pack in modes:
            with tarfile.open(self.path, modes[self.pack]) as archive:
                return [self._member(info) for info in archive]
        _, data, _ = process.run(["zstd", "-dcq", self.path], binary=True)
        import io  # noqa: PLC0415  # for zstd alone

        with tarfile.open(fileobj=io.BytesIO(data)) as archive:
            return [self._member(info) for info in archive]

    def _member(self, info):
        kind = "other"
        for test, word in ((info.isreg, "file"), (info.isdir, "directory"), (info.issym, "link"), (info.islnk, "hard")):
            kind = word if test() else kind
        name = info.name + "/" if info.isdir() and not info.name.endswith("/") else info.name
        member = Member(name, kind, info.mode & 0o7777, info.size, info.mtime)
        member.link = info.linkname or None
        member.owner, member.group, member.uid, member.gid = info.uname, info.gname, info.uid, info.gid
        member.offset = info.offset
        return member

    def selected(self, names, excluded):
        """Return the members to unpack, under the names that the extra options give them (--strip-components …)."""
        members = self.members()
        offsets = [member.offset for member in members]
        chosen = {member.offset: member for member in members if wanted(member.name, names, excluded)}
        if not self.options:
            return list(chosen.values())
        rc, out, _ = self.module.run_command(
            self._argv("-t") + list(tar_options.LIST_OPTIONS) + self.options, binary=True
        )
        listed = tar_options.parse_listing(out)
        if rc != 0 or not listed:  # not GNU tar, or options that unpacking will complain of
            return list(chosen.values())
        renamed = []
        for offset, name, link in listed:
            member = chosen.get(offsets[bisect.bisect_right(offsets, offset) - 1])
            if member is not None:
                member.name = os.path.join(name, "") if member.kind == "directory" else name
                member.link = link
                renamed.append(member)
        return renamed

    def unpack(self, names, excluded, args, top):
        """Unpack into the directory `top`; return tar's result."""
        words = ["--keep-newer-files"] if args["keep_newer"] else []
        words += self.options + ["--exclude=" + pattern for pattern in excluded]
        words += ["--"] + names if names else []
        begin = self._argv("-x")
        rc, out, err = self.module.run_command(begin + words, cwd=top)
        shown = begin + ["-C", args["dest"]] + (["-C", self.directory] if self.directory else []) + words
        if rc != 0:
            lines = (err or out).strip().splitlines() or ["tar exited with status %d" % rc]
            reason = next((line for line in lines if "annot" in line), lines[0])  # the last line is only a summary
            self.module.fail("cannot unpack %s: %s" % (args["src"], reason), cmd=shown, rc=rc, stdout=out, stderr=err)
        return {"cmd": shown, "rc": rc, "out": out, "err": err}


class Zip:
    """A zip archive."""

    handler = "ZipArchive"
    directory = ""
    in_place = False

    def __init__(self, module, path):
        """Initialize with the archive's path."""
        self.module = module
        self.path = path

    def opens(self):
        """Whether this is such an archive."""
        return zipfile.is_zipfile(self.path)

    def members(self):
        """Return the archive's entries."""
        listed = []
        with zipfile.ZipFile(self.path) as archive:
            for info in archive.infolist():
                unix = info.external_attr >> 16
                kind = "directory" if info.filename.endswith("/") else "link" if stat.S_ISLNK(unix) else "file"
                moment = time.mktime(info.date_time + (0, 0, -1))
                member = Member(
                    info.filename, kind, unix & 0o777 or None, info.file_size, moment
                )  # no setuid, as unzip
                member.checksum = info.CRC
                if kind == "link":
                    member.link = archive.read(info).decode("utf-8", "surrogateescape")
                listed.append(member)
        return listed

    def selected(self, names, excluded):
        """Return the members to unpack."""
        return [member for member in self.members() if wanted(member.name, names, excluded)]

    def unpack(self, names, excluded, args, top):
        """Unpack into the directory `top`, with the permissions that the archive has; return unzip's result."""
        if args["extra_opts"]:
            begin = [self.module.find_program("unzip", required=True), "-o", *args["extra_opts"], self.path, *names]
            begin += ["-x"] + excluded if excluded else []
            rc, out, err = self.module.run_command(begin, cwd=top)
            if rc > 1:
                self.module.fail("unzip failed: %s" % (err or out).strip(), rc=rc)
            return {"cmd": begin + ["-d", args["dest"]], "rc": rc, "out": out, "err": err}
        directories = []
        with zipfile.ZipFile(self.path) as archive:
            for info, member in zip(archive.infolist(), self.members()):
                if wanted(member.name, names, excluded):
                    directories += self._put(archive, info, member, args, top)
        for path, member in reversed(directories):  # last, because their modes may forbid writing
            self._apply_attributes(path, member)
        return {"cmd": [], "rc": 0, "out": "", "err": ""}

    def _put(self, archive, info, member, args, top):
        """Unpack one member. For a new directory, return [(path, member)]."""
        path = inside(self.module, top, member.name)
        if member.kind == "directory":
            path = inside(self.module, top, os.path.relpath(os.path.realpath(path), os.path.realpath(top)))
            made = files.make_directories(path)
            return [(path, member)] if made else []  # as unzip: one that was there stays as it was
        there = files.lstat(path)
        if args["keep_newer"] and member.kind == "file" and there is not None and there.st_mtime > member.mtime:
            return []
        files.make_directories(os.path.dirname(path))
        if os.path.islink(path) or os.path.isfile(path):
            os.unlink(path)
        if member.kind == "link":
            files.replace_with_link(path, os.symlink, member.link)
            return []
        held = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW, 0o666)
        with archive.open(info) as source, open(held, "wb") as target:
            shutil.copyfileobj(source, target, args["io_buffer_size"])
        self._apply_attributes(path, member)
        return []

    @staticmethod
    def _apply_attributes(path, member):
        with files.FileHandle(path) as held:
            if member.mode is not None:
                os.chmod(held.name, member.mode)
            os.utime(held.name, (member.mtime, member.mtime))


def inside(module, top, name):
    """Return the path of a member below `top`; fail if it would land outside."""
    path = os.path.normpath(os.path.join(top, name))
    real = os.path.realpath(os.path.dirname(path))
    base = os.path.realpath(top)
    if os.path.isabs(name) or not (real + "/").startswith(base.rstrip("/") + "/"):
        refuse(module, name)
    return path


def refuse(module, name):
    """Fail if a member would land outside the destination."""
    module.fail("the archive member %r is outside %s" % (name, module.args["dest"]))


class Destination:
    """The destination directory, held open so that members are checked and changed through descriptors."""

    def __init__(self, module, directory):
        """Open `dest`, or its subdirectory `directory` from tar's -C. Raises ModuleFailed."""
        self.module = module
        dest = module.args["dest"]
        path = os.path.join(dest, directory)
        below = not os.path.isabs(directory) and trees.Tree.stays(directory, 0)
        try:
            with trees.Tree(dest if below else path) as top, trees.Subdirectory(
                top, directory if below else ""
            ) as held:
                self.tree = trees.Tree(path, True, held)
        except OSError as error:
            module.fail("cannot unpack into %s: %s" % (path, error.strerror or error), lacks=missing_path(error, path))
        self.above, self.place = None, -1  # the directory that was entered last

    def __enter__(self):
        return self

    def __exit__(self, *about):
        self.forget()
        self.tree.close()

    def forget(self):
        """Close the last entered directory, whose contents may have changed."""
        if self.place >= 0:
            os.close(self.place)
        self.above, self.place = None, -1

    def find(self, name):
        """Return (descriptor of the directory, base name) of a member; -1 if there is no such directory."""
        plain = os.path.normpath(name)
        if os.path.isabs(name) or plain == ".." or plain.startswith("../"):
            refuse(self.module, name)
        above, base = os.path.split(plain)
        if above != self.above:
            self.forget()
            try:
                self.place = self.tree.enter(above)
            except (FileNotFoundError, NotADirectoryError):
                self.place = -1
            except OSError as error:
                if error.errno == errno.EXDEV:
                    refuse(self.module, name)
                raise
            self.above = above
        return self.place, base

    def status(self, name):
        """Return the status of a member's destination, or None if it does not exist."""
        place, base = self.find(name)
        return None if place < 0 else files.lstat(base, place)

    def link(self, name):
        """Return where a link leads."""
        place, base = self.find(name)
        return os.readlink(base, dir_fd=place)

    def crc(self, name):
        """Return the CRC-32 of a file, as zip has it."""
        place, base = self.find(name)
        value = 0
        flags = os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK
        with open(os.open(base, flags, dir_fd=place), "rb") as stream:
            for block in iter(lambda: stream.read(files.CHUNK), b""):
                value = zlib.crc32(block, value)
        return value & 0xFFFFFFFF

    def settle(self, names):
        """Apply the wanted attributes to `names`; return whether anything changed."""
        attributes = files.WantedAttributes.from_args(self.module.args)
        changed = False
        for name in names:
            place, base = self.find(name)
            if place >= 0:
                shown = os.path.join(self.tree.path, name)
                changed = bool(files.apply(base, attributes, self.module.check_mode, shown, place)) or changed
        return changed


def wanted(name, names, excluded):
    """Whether a member is to be unpacked."""
    plain = name.rstrip("/")
    for pattern in excluded:
        if fnmatch.fnmatch(plain, pattern) or plain.startswith(pattern.rstrip("/") + "/"):
            return False
    if not names:
        return True
    return any(
        plain == item.rstrip("/") or plain.startswith(item.rstrip("/") + "/") or fnmatch.fnmatch(plain, item)
        for item in names
    )


def differs(member, there, args):
    """Whether the file in the destination `there` differs from the archive's member."""
    status = there.status(member.name)
    if status is None:
        return True
    if member.kind == "directory":
        return not stat.S_ISDIR(status.st_mode)
    if member.kind == "link":
        return not stat.S_ISLNK(status.st_mode) or there.link(member.name) != member.link
    if member.kind != "file":
        return False
    if not stat.S_ISREG(status.st_mode):
        return True
    if args["keep_newer"] and status.st_mtime > member.mtime:
        return False
    if status.st_size != member.size:
        return True
    if member.checksum is not None:
        if there.crc(member.name) != member.checksum:
            return True
    elif int(status.st_mtime) != int(member.mtime):
        return True
    if args["mode"] is None and member.mode is not None and stat.S_IMODE(status.st_mode) != masked(member.mode):
        return True
    return os.geteuid() == 0 and _owned_otherwise(member, status, args)


def itemized(member, there):
    """Return the line of a diff for a member that differs, in the form of rsync's lists."""
    status = there.status(member.name)
    kind = {"directory": "d", "link": "L"}.get(member.kind, "f")
    if status is None:
        return ">%s++++++.?? %s\n" % (kind, member.name)
    regular = stat.S_ISREG(status.st_mode)
    marks = (
        ("c", member.checksum is not None and regular and there.crc(member.name) != member.checksum),
        ("s", member.kind == "file" and status.st_size != member.size),
        ("t", int(status.st_mtime) != int(member.mtime)),
        ("p", member.mode is not None and stat.S_IMODE(status.st_mode) != member.mode),
    )
    return ">%s%s...?? %s\n" % (kind, "".join(mark if differs else "." for mark, differs in marks), member.name)


def masked(mode):
    """Return the mode that an unpacked file gets: tar honours the umask except for root."""
    return mode if os.geteuid() == 0 else mode & ~current_umask()


def _owned_otherwise(member, status, args):
    if member.uid is None:
        return False
    if args["owner"] is None and status.st_uid != _number(pwd.getpwnam, member.owner, member.uid, "pw_uid"):
        return True
    return args["group"] is None and status.st_gid != _number(grp.getgrnam, member.group, member.gid, "gr_gid")


def _number(look, name, number, field):
    try:
        return getattr(look(name), field) if name else number
    except KeyError:
        return number


class Source:
    """The archive as a file of this host; a context manager that removes what it fetched."""

    def __init__(self, module):
        """Obtain the archive from the source that the options name."""
        self.path, self.fetched = module.args["src"], None
        remote = module.args["remote_src"] or not module.args["copy"]
        if remote and "://" in self.path:
            self._download(module)
        elif not remote and channel.connected():
            self._receive(module)
        elif not os.path.exists(self.path):
            module.fail("the archive %s does not exist" % self.path, lacks=("path", self.path))
        self.path = os.path.abspath(self.path)

    def _download(self, module):
        from pyplay.remote.module_utils import urls  # noqa: PLC0415  # most archives are files

        request = urls.Request(self.path, timeout=60, validate_certs=module.args["validate_certs"], decompress=False)
        try:
            self.fetched = urls.Download(self.path, request=request)
        except (urls.RequestFailed, OSError) as error:
            module.fail("cannot fetch %s: %s" % (self.path, error))
        self.path = self.fetched.path

    def _receive(self, module):
        handle, self.path = tempfile.mkstemp("", ".pyplay-")
        self.fetched = self
        with os.fdopen(handle, "wb") as stream:
            try:
                for piece in channel.request_blob("src"):
                    stream.write(piece)
            except KeyError:
                self.close()
                module.fail("the archive %s does not exist" % module.args["src"])

    def close(self):
        """Remove the archive that was fetched."""
        if os.path.exists(self.path):
            os.unlink(self.path)

    def __enter__(self):
        return self

    def __exit__(self, *about):
        if self.fetched is not None:
            self.fetched.close()


def choose(module, path):
    """Return the handler for the archive's format; fail if it is not an archive."""
    for kind in (Zip, Tar):
        archive = kind(module, path)
        if archive.opens():
            return archive
    return module.fail("%s is not an archive that the host can unpack (tar, zip)" % module.args["src"])


def unpack(module, archive, members, there):
    """Unpack into a stage and move complete files into place; return the program's result."""
    args = module.args
    if archive.in_place:
        top = files.descriptor_path(there.tree.descriptor, there.tree.path)
        return archive.unpack(args["include"], args["exclude"], args, top)
    keep = bool(args["keep_newer"] or args["extra_opts"])
    names = {member.name for member in members}
    with staging.Stage(there.tree) as stage:
        for member in members:
            stage.mirror(member.name, keep and member.kind != "directory")
            if member.kind == "hard" and member.link not in names:
                stage.mirror_file(os.path.normpath(member.link))
        stage.copy_attributes(keep)
        how = archive.unpack(args["include"], args["exclude"], args, stage.path)
        give_attributes(module, members, stage.path)
        stage.move()
    return how


def give_attributes(module, members, top):
    """Set the wanted attributes on files before they become visible; directories get them afterwards."""
    attributes = files.WantedAttributes.from_args(module.args)
    for member in members:
        path = os.path.join(top, member.name)
        status = files.lstat(path)
        if status is not None and stat.S_ISREG(status.st_mode) and (status.st_size or not member.size):
            files.apply(path, attributes, False, os.path.join(module.args["dest"], member.name))


def attributed(members):
    """Return the names that get the task's owner and mode.

    As in Ansible these are the members, their top directories, and `dest` itself ("") where tar stripped a whole name.
    """
    names = [member.name.rstrip("/") for member in members]
    return [name for name in dict.fromkeys(names + [name.split("/")[0] for name in names]) if name != "."]


def bring(module, archive, members, there):
    """Unpack the members that differ and set attributes; return whether anything changed, and a partial result."""
    below = [member for member in members if member.name not in ("", ".", "./")]
    different = [member for member in below if differs(member, there, module.args)]
    if module.terms is not None:
        module.notes.update(
            directory=there.tree.path,
            members={os.path.normpath(member.name) for member in below},
            different={os.path.normpath(member.name): there.status(member.name) for member in different},
        )
    result = {}
    if module.diff and different:
        result["diff"] = {"prepared": "".join(itemized(member, there) for member in different)}
    if different and not module.check_mode:
        result["extract_results"] = unpack(module, archive, members, there)
        there.forget()
    changed = there.settle(attributed(members))
    return changed or bool(different), result


def run(module):
    """Unpack the members that differ."""
    args = module.args
    dest = args["dest"]
    if args["creates"] and os.path.exists(args["creates"]):
        module.skip("skipped, since %s exists" % args["creates"])
    if not os.path.isdir(dest):
        module.fail("the destination %s is not a directory" % dest, lacks=("path", dest))
    with Source(module) as source:
        if os.path.getsize(source.path) == 0:
            module.fail("the archive %s is empty" % args["src"])
        archive = choose(module, source.path)
        try:
            members = archive.selected(args["include"], args["exclude"])
        except (tarfile.TarError, zipfile.BadZipFile, OSError) as error:
            module.fail("the archive %s cannot be read: %s" % (args["src"], error))
        with Destination(module, archive.directory) as there:
            if not module.check_mode:
                staging.remove_abandoned(there.tree.descriptor)
            try:
                changed, result = bring(module, archive, members, there)
            except OSError as error:
                module.fail("cannot unpack %s: %s" % (args["src"], error.strerror or error))
    result.update(files.describe(dest), changed=changed, dest=dest, src=args["src"], handler=archive.handler)
    if args["list_files"]:
        result["files"] = [member.name for member in members]
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
