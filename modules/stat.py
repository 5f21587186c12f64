"""Report a file's type, size, owner, permissions, times and checksum."""

import os

from pyplay.remote.module_utils import files, flags, labels
from pyplay.remote.module_utils.status import status_facts

TRAITS = {
    "makes": (),
    "reads": True,
    "result_keys": ("stat",),
    "touches": {"independent": True, "reads": ("path", "dest", "destfile", "name", "paths", "src")},
}
OPTIONS = {
    "options": {
        "path": {
            "type": "path",
            "required": True,
            "null_counts": True,
            "aliases": ["dest", "name"],
            "doc": "The file to examine.",
        },
        "follow": {"type": "bool", "default": False, "doc": "Examine a link's target instead of the link."},
        "get_checksum": {"type": "bool", "default": True, "doc": "Compute the checksum of a readable file."},
        "checksum_algorithm": {
            "type": "str",
            "default": "sha1",
            "choices": ["md5", "sha1", "sha224", "sha256", "sha384", "sha512"],
            "aliases": ["checksum", "checksum_algo"],
            "doc": "The checksum algorithm.",
        },
        "get_mime": {
            "type": "bool",
            "default": True,
            "aliases": ["mime", "mime_type", "mime-type"],
            "doc": "Detect the MIME type and character set with file(1).",
        },
        "get_attributes": {
            "type": "bool",
            "default": True,
            "aliases": ["attr", "attributes"],
            "doc": "Read the inode flags that lsattr shows.",
        },
        "get_selinux_context": {"type": "bool", "default": False, "doc": "Read the SELinux context."},
    },
    "check_mode": "full",
    "diff": False,
    "resource": {"kind": "path", "identity": ["path"], "survey": "reading.FileReading"},
    "platforms": "posix",
    "shared": [],
    "returns": {"stat": "The file's properties; `exists` is false if there is no such file."},
}


def basic_facts(path, file_stat):
    """Return the facts that follow from a file's stat result and access rights."""
    facts = dict(
        status_facts(path, file_stat),
        exists=True,
        blocks=file_stat.st_blocks,
        block_size=file_stat.st_blksize,
        device_type=file_stat.st_rdev,
        disk_usage_bytes=file_stat.st_blocks * 512,
        readable=os.access(path, os.R_OK),
        writeable=os.access(path, os.W_OK),
        executable=os.access(path, os.X_OK),
    )
    for name, find, number in (
        ("pw_name", files.user_name, file_stat.st_uid),
        ("gr_name", files.group_name, file_stat.st_gid),
    ):
        entry = find(number)
        if entry != str(number):
            facts[name] = entry
    return facts


_SPECIAL_MIME_TYPES = (
    ("isdir", "inode/directory"),
    ("isfifo", "inode/fifo"),
    ("issock", "inode/socket"),
    ("ischr", "inode/chardevice"),
    ("isblk", "inode/blockdevice"),
)


def mime_facts(path, stat_facts):
    """Return the MIME type and charset. Both are `unknown` if the `file` program is missing or fails.

    `stat_facts` is the result of `basic_facts`. For directories, links and special files, the answer depends only on
    the file type. The program is then not run, which saves 6 ms. Dangling links are the exception.
    """
    from pyplay.remote.module_utils import process  # noqa: PLC0415  # needed only with get_mime

    facts = {"mimetype": "unknown", "charset": "unknown"}
    program = process.find("file")
    mime_types = [name for key, name in _SPECIAL_MIME_TYPES if stat_facts[key]]
    if os.path.islink(path):  # as in ansible-core, even with `follow`
        mime_types = ["inode/symlink"]
    if program and mime_types and os.path.exists(path):
        facts = {"mimetype": mime_types[0], "charset": "binary"}
    elif program:
        rc, out, _ = process.run([program, "--mime-type", "--mime-encoding", "--", path])
        kind, separator, charset = out.rpartition(": ")[2].strip().partition("; charset=")
        if rc == 0 and separator:
            facts = {"mimetype": kind, "charset": charset}
    return facts


def collect_facts(args):
    """Return the requested facts. Raises OSError, or FileNotFoundError if the file is missing or has vanished."""
    path = args["path"]
    facts = basic_facts(path, os.stat(path) if args["follow"] else os.lstat(path))
    if facts["islnk"]:
        facts["lnk_source"] = os.path.realpath(path)
        facts["lnk_target"] = os.readlink(path)
    if args["get_checksum"] and facts["isreg"] and facts["readable"]:
        facts["checksum"] = files.checksum(path, args["checksum_algorithm"])
    if args["get_mime"]:
        facts.update(mime_facts(path, facts))
    if args["get_attributes"]:
        file_flags = flags.read_flags(path)
        version = flags.read_version(path)
        facts["version"] = None if version is None else str(version)
        facts["attributes"] = flags.names(file_flags or 0)
        facts["attr_flags"] = flags.letters(file_flags or 0)
    if args["get_selinux_context"]:
        facts["selinux_context"] = labels.read_context(path) if labels.selinux_enabled() else [None, None, None]
    return facts


def run(module):
    """Return the file's facts, or `exists: false` if it is missing."""
    try:
        return {"stat": collect_facts(module.args)}
    except FileNotFoundError:
        return {"stat": {"exists": False}}
    except OSError as error:
        module.fail("cannot access %s: %s" % (module.args["path"], error.strerror or error))


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
