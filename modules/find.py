"""Find files by name, type, age, size, mode and content."""

import fnmatch
import functools
import grp
import locale
import os
import pwd
import re
import stat
import time

from pyplay.remote.module_utils import files, modes, walks
from pyplay.remote.module_utils.status import status_facts

TRAITS = {
    "makes": (),
    "reads": True,
    "result_keys": ("files", "matched", "examined"),
    "touches": {"independent": True, "reads": ("path", "dest", "destfile", "name", "paths", "src")},
}
OPTIONS = {
    "options": {
        "paths": {
            "type": "list",
            "elements": "path",
            "required": True,
            "aliases": ["name", "path"],
            "doc": "Directories to search.",
        },
        "patterns": {
            "null_counts": True,  # the default finds every file
            "type": "list",
            "elements": "str",
            "default": [],
            "aliases": ["pattern"],
            "doc": "Shell patterns (or regular expressions) that the name must match; all names if empty.",
        },
        "excludes": {
            "type": "list",
            "elements": "str",
            "aliases": ["exclude"],
            "doc": "Patterns of names to exclude; excluded directories are still searched.",
        },
        "use_regex": {"type": "bool", "default": False, "doc": "The patterns are regular expressions."},
        "file_type": {
            "type": "str",
            "default": "file",
            "choices": ["any", "directory", "file", "link"],
            "doc": "The type of file to find.",
        },
        "recurse": {"type": "bool", "default": False, "doc": "Also search subdirectories."},
        "depth": {"type": "int", "doc": "With `recurse`, the maximum depth; 1 searches only the directory itself."},
        "follow": {"type": "bool", "default": False, "doc": "Follow links to directories."},
        "hidden": {
            "type": "bool",
            "default": False,
            "doc": "Also find names that start with a dot; hidden directories are searched either way.",
        },
        "age": {"type": "str", "doc": "Minimum age (2d, 1w, 30m); a negative value is a maximum."},
        "age_stamp": {
            "type": "str",
            "default": "mtime",
            "choices": ["atime", "ctime", "mtime"],
            "doc": "The timestamp that `age` uses.",
        },
        "size": {"type": "str", "doc": "Minimum size of regular files (10k, 1m); a negative value is a maximum."},
        "mode": {"type": "raw", "blank_unset": True, "doc": "Permissions that the file must have."},
        "exact_mode": {"type": "bool", "default": True, "doc": "Match `mode` exactly, rather than as a minimum."},
        "contains": {
            "type": "str",
            "doc": "Regular expression that must match at the start of a line; used only with `file_type: file`.",
        },
        "read_whole_file": {
            "type": "bool",
            "default": False,
            "doc": "Search for `contains` anywhere in the content, instead of line by line.",
        },
        "encoding": {"type": "str", "doc": "Character encoding of the files, for `contains`."},
        "get_checksum": {"type": "bool", "default": False, "doc": "Compute checksums of the files found."},
        "checksum_algorithm": {
            "type": "str",
            "default": "sha1",
            "choices": ["md5", "sha1", "sha224", "sha256", "sha384", "sha512"],
            "aliases": ["checksum", "checksum_algo"],
            "doc": "The checksum algorithm.",
        },
        "limit": {"type": "int", "doc": "Stop after this many matches."},
    },
    "check_mode": "full",
    "diff": False,
    "resource": {"kind": "path", "identity": ["paths"], "survey": "reading.Trees"},
    "platforms": "posix",
    "returns": {
        "files": "The matching files, with their stat data.",
        "matched": "The number of matches.",
        "examined": "The number of files and directories examined.",
        "skipped_paths": "Directories that could not be searched, with reasons.",
    },
}

_SECONDS = {"s": 1, "m": 60, "h": 3600, "d": 86400, "w": 604800}
_BYTES = {"b": 1, "k": 1 << 10, "m": 1 << 20, "g": 1 << 30, "t": 1 << 40}


def parse_amount(module, option, text, units):
    """Parse an age or size such as `2d` or `-10k` into seconds or bytes. A negative number means "at most".

    Returns None if `text` is None. Fails if `text` is invalid.
    """
    if text is None:
        return None
    match = re.match(r"(-?\d+)([a-zA-Z]?)\w*$", text.strip())
    unit = match.group(2).lower() if match else ""
    if not match or (unit and unit not in units):
        unit_names = ", ".join(sorted(units))
        module.fail(
            "failed to process %s: %s is not a number with one of the units %s" % (option, text, unit_names),
            **{option: text},
        )
    return int(match.group(1)) * (units[unit] if unit else 1)


class FileFilter:
    """The criteria that a file must match."""

    def __init__(self, module):
        """Compile the criteria from the options."""
        args = self.args = module.args
        self.now = time.time()
        self.age = parse_amount(module, "age", args["age"], _SECONDS)
        self.size = parse_amount(module, "size", args["size"], _BYTES)
        try:
            self.patterns = self._compile(args["patterns"])
            self.excludes = self._compile(args["excludes"] or ())
            self.contains = None if args["contains"] is None else re.compile(args["contains"])
        except re.error as error:
            module.fail("a pattern is not a regular expression: %s" % error)

    def _compile(self, patterns):
        texts = patterns if self.args["use_regex"] else [fnmatch.translate(pattern) for pattern in patterns]
        return [re.compile(text) for text in texts]

    def matches_name(self, name):
        """Whether a file name passes `hidden`, `patterns` and `excludes`."""
        if not self.args["hidden"] and name.startswith("."):
            return False
        if self.patterns and not any(pattern.match(name) for pattern in self.patterns):
            return False
        return not any(pattern.match(name) for pattern in self.excludes)

    def matches_stat(self, file_stat):
        """Whether a file's type, age, size and mode match the options."""
        args = self.args
        kinds = {"file": stat.S_ISREG, "directory": stat.S_ISDIR, "link": stat.S_ISLNK}
        if args["file_type"] != "any" and not kinds[args["file_type"]](file_stat.st_mode):
            return False
        age = self.now - getattr(file_stat, "st_" + args["age_stamp"])
        if self.age is not None and not (age >= self.age if self.age >= 0 else age <= -self.age):
            return False
        size_matches = self.size is None or (
            file_stat.st_size >= self.size if self.size >= 0 else file_stat.st_size <= -self.size
        )
        if stat.S_ISREG(file_stat.st_mode) and not size_matches:
            return False
        if args["mode"] is None:
            return True
        actual = stat.S_IMODE(file_stat.st_mode)
        wanted = modes.parse_mode(args["mode"], 0, stat.S_ISDIR(file_stat.st_mode), 0)
        return actual == wanted if args["exact_mode"] else actual & wanted == wanted

    def matches_content(self, path):
        """Whether the content matches. Raises LookupError, or UnicodeError if it cannot be decoded."""
        if self.contains is None or self.args["file_type"] != "file":
            return True
        try:
            with open(path, encoding=self.args["encoding"]) as stream:
                if self.args["read_whole_file"]:
                    return bool(self.contains.search(stream.read()))
                return any(map(self.contains.match, stream))
        except OSError:
            return False


def file_facts(path, file_stat, args):
    """Return a file's entry in the result."""
    entry_facts = status_facts(path, file_stat)
    for key, find_name, number in (
        ("pw_name", _user_name, file_stat.st_uid),
        ("gr_name", _group_name, file_stat.st_gid),
    ):
        entry_facts[key] = find_name(number)
    entry_facts.update(blocks=file_stat.st_blocks, disk_usage_bytes=file_stat.st_blocks * 512)
    if args["get_checksum"] and entry_facts["isreg"]:
        try:
            entry_facts["checksum"] = files.checksum(path, args["checksum_algorithm"])
        except OSError:
            entry_facts["checksum"] = None
    return entry_facts


def decoding_error_message(path, encoding, error):
    """Explain why the content of `path` cannot be decoded as `encoding`."""
    if isinstance(error, LookupError):
        return "unknown encoding: %s" % encoding
    shown_encoding = encoding or "%s (Python default)" % locale.getpreferredencoding(do_setlocale=False)
    return "Failed to decode the file '%s' with encoding: %s" % (path, shown_encoding)


@functools.lru_cache(None)
def _user_name(number):
    try:
        return pwd.getpwuid(number).pw_name
    except KeyError:
        return ""


@functools.lru_cache(None)
def _group_name(number):
    try:
        return grp.getgrgid(number).gr_name
    except KeyError:
        return ""


class Search:
    """One search: its matches, the number of entries examined, and the skipped paths."""

    def __init__(self, args, file_filter):
        """Initialize with the options and the filter."""
        self.args = args
        self.file_filter = file_filter
        self.matched_files = []
        self.examined = 0
        self.skipped = {}
        self.top = ""

    def is_limit_reached(self):
        """Whether the limit is reached."""
        return self.args["limit"] is not None and len(self.matched_files) >= self.args["limit"]

    def walk(self, top):
        """Search the directory `top`. If `recurse` is set, also search its subdirectories."""
        self.top = top
        if not os.path.isdir(top):
            self.skipped[top] = "'%s' is not a directory" % top
            return

        def record_error(error):
            text = os.strerror(error.errno) if error.errno else str(error)
            self.skipped[error.filename] = "cannot be searched: %s" % text

        for base, directories, names in walks.by_path(top, record_error, self.args["follow"]):
            self.examined += len(directories) + len(names)
            if self.is_too_deep(base):
                directories[:] = []
                continue
            for name in sorted(names) + sorted(directories):
                self.examine(base, name)
                if self.is_limit_reached():
                    return
            directories[:] = sorted(directories) if self.args["recurse"] else []

    def is_too_deep(self, base):
        """Whether the directory `base` is deeper than `depth`.

        As in Ansible, the entries of a directory that is too deep are counted as examined, but never match.
        """
        depth = self.args["depth"]
        level = base.rstrip("/").count("/") - self.top.rstrip("/").count("/") + 1
        return self.args["recurse"] and depth and level > depth

    def examine(self, base, name):
        """Add the entry `name` of the directory `base` to the matches if it passes the filter."""
        if not self.file_filter.matches_name(name):
            return
        path = os.path.normpath(os.path.join(base, name))
        try:
            file_stat = os.lstat(path)
        except FileNotFoundError:
            return
        except OSError as error:
            self.skipped[path] = os.strerror(error.errno)
            return
        try:
            is_match = self.file_filter.matches_stat(file_stat) and self.file_filter.matches_content(path)
        except (LookupError, UnicodeError) as error:
            self.skipped[self.top] = decoding_error_message(path, self.args["encoding"], error)
            return
        if is_match:
            self.matched_files.append(file_facts(path, file_stat, self.args))


def run(module):
    """Search the paths."""
    args = module.args
    if args["limit"] is not None and args["limit"] < 1:
        module.fail("limit cannot be %d: omit it to find all files" % args["limit"])
    try:
        search = Search(args, FileFilter(module))
        for path in args["paths"]:
            if not search.is_limit_reached():
                search.walk(path)
    except modes.ModeError as error:
        module.fail(str(error))
    for path, reason in search.skipped.items():
        module.warn("%s was skipped: %s" % (path, reason))
    msg = "Limit of matches reached" if search.is_limit_reached() else "All paths examined"
    if search.skipped:
        msg = "Not all paths examined, check warnings for details"
    return {
        "changed": False,
        "files": search.matched_files,
        "matched": len(search.matched_files),
        "examined": search.examined,
        "skipped_paths": search.skipped,
        "msg": msg,
    }


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
