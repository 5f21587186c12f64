"""Ensure that a line is present in a text file, or that matching lines are absent."""

import io
import os

from pyplay.remote.module_utils import phrases, replacing, textfile

TRAITS = {
    "makes": ("path", "dest", "destfile", "name"),
    "touches": {"independent": True, "writes": ("path", "dest", "destfile", "name")},
    "exact_check": True,
    "edits_file": True,
}
OPTIONS = {
    "options": {
        "path": {"type": "path", "required": True, "aliases": ["dest", "destfile", "name"], "doc": "The file to edit."},
        "regexp": {
            "type": "str",
            "aliases": ["regex"],
            "doc": "Regular expression for the line to replace (the last match), or for the lines to remove.",
        },
        "search_string": {"type": "str", "doc": "Like `regexp`, but plain text that the line contains."},
        "line": {
            "type": "str",
            "aliases": ["value"],
            "doc": "The exact line. A value with several lines matches only if they are consecutive in the file.",
        },
        "state": {
            "type": "str",
            "default": "present",
            "choices": ["absent", "present"],
            "doc": "Whether the line should be present.",
        },
        "backrefs": {
            "type": "bool",
            "default": False,
            "doc": (
                "Replace \\1 and \\g<name> in `line` with the groups of `regexp`; if nothing matches, nothing is "
                "changed."
            ),
        },
        "insertafter": {
            "type": "str",
            "doc": "Put a new line after the last match of this regular expression; EOF or BOF for the end or start.",
        },
        "insertbefore": {
            "type": "str",
            "blank_unset": True,
            "doc": "Put a new line before the last match of this regular expression; BOF means at the start.",
        },
        "firstmatch": {"type": "bool", "default": False, "doc": "Use the first match instead of the last."},
        "create": {"type": "bool", "default": False, "doc": "Create the file if it is missing."},
        "backup": {"type": "bool", "default": False, "doc": "Back up the file before changing it."},
        "validate": {"type": "str", "doc": "Command that validates the new file; %s is its path."},
        "encoding": {"type": "str", "default": "utf-8", "doc": "Character encoding of the file."},
    },
    "mutually_exclusive": [["insertbefore", "insertafter"], ["regexp", "search_string"], ["backrefs", "search_string"]],
    "required_if": [["state", "present", ["line"]]],
    "file_options": True,
    "check_mode": "full",
    "diff": True,
    "resource": {"kind": "part", "identity": ["path", "regexp", "search_string", "line"], "survey": "part.Line"},
    "undo": {"remove": True, "restore": True},
    "platforms": "posix",
    "shared": ["validate"],
    "returns": {
        "msg": "What was done.",
        "backup": "Path of the backup, or empty if none was made.",
        "found": "How many lines were removed.",
    },
}


class PatternError(ValueError):
    """A pattern is not a regular expression."""


def compile_pattern(pattern):
    """Compile a regular expression. Raises PatternError."""
    import re  # noqa: PLC0415  # the import takes 4 ms, and many calls use no pattern

    try:
        return re.compile(pattern)
    except re.error as error:
        raise PatternError(str(error)) from error


class Matcher:
    """Selects the task's lines: by pattern, by contained text, or by the whole line."""

    def __init__(self, args):
        """Compile the pattern. Drop one trailing newline from `line`, because YAML's `|` adds one."""
        self.pattern = None if args["regexp"] is None else compile_pattern(args["regexp"])
        self.text = args["search_string"]
        self.line = args["line"][:-1] if args["line"] and args["line"].endswith("\n") else args["line"]
        self.bare = (self.line or "").rstrip("\r\n")

    def __call__(self, line):
        """Return a true value if `line`, including its line ending, matches."""
        if self.pattern is not None:
            return self.pattern.search(line)
        if self.text is not None:
            return self.text in line
        return line.rstrip("\r\n") == self.bare


def find_line(lines, test, first):
    """Return (index, result of `test`) for the last line that passes `test`, or (-1, None) if no line does.

    If `first` is true, the first such line is used instead.
    """
    indexes = range(len(lines))
    for index, outcome in zip(indexes, map(test, lines)) if first else zip(indexes[::-1], map(test, reversed(lines))):
        if outcome:
            return index, outcome
    return -1, None


def with_newline(line):
    """Return `line` with a newline added, unless it ends with one."""
    return line if line.endswith("\n") else line + "\n"


def find_all(lines, text):
    """Return the start indexes at which the lines of `text` occur consecutively in `lines`."""
    wanted = [line.rstrip("\r") for line in text.split("\n")]
    starts = [at for at, line in enumerate(lines) if wanted[0] in line]
    return [at for at in starts if [line.rstrip("\r\n") for line in lines[at : at + len(wanted)]] == wanted]


def insert(lines, line, before, after, first):
    """Insert `line` according to `insertbefore` or `insertafter`, and return the result's message."""
    if "BOF" in (before, after):
        lines.insert(0, with_newline(line))
        return "line added"
    pattern = before if before is not None else after
    position = -1
    if pattern is not None and pattern != "EOF":
        position = find_line(lines, compile_pattern(pattern).search, first)[0]
    if position < 0:
        if lines:
            lines[-1] = with_newline(lines[-1])
        lines.append(with_newline(line))
        return "line added"
    if before is None:
        position += 1
        if position == len(lines):
            lines[-1] = with_newline(lines[-1])
    lines.insert(position, with_newline(line))
    return "line added"


def lines_in_reach(lines, line, args):
    """Return the lines among which `line` counts as present.

    With `firstmatch`, ansible-core looks no further than the place where it would insert the line.
    """
    after = args["insertafter"]
    pattern = args["insertbefore"] if after is None else after
    if not args["firstmatch"] or pattern in (None, "BOF", "EOF"):
        return lines
    position = find_line(lines, compile_pattern(pattern).search, True)[0]
    return lines if position < 0 else lines[: position + line.count("\n") + (1 if after is None else 2)]


def follows_first_match(lines, index, args):
    """Whether `lines[index]` is where `insertafter` with `firstmatch` would put it. Such a line is left as it is."""
    after = args["insertafter"]
    if not args["firstmatch"] or after in (None, "BOF", "EOF") or not index:
        return False
    return find_line(lines, compile_pattern(after).search, True)[0] == index - 1


def ensure_present(lines, args):
    """Edit `lines` so that the line is present; return the message, or "" if nothing changed."""
    matcher = Matcher(args)
    line, is_exact = matcher.line, matcher.pattern is None and matcher.text is None
    test = matcher if matcher.pattern is None else matcher.pattern.search
    index, match = find_line(lines_in_reach(lines, line, args) if is_exact else lines, test, args["firstmatch"])
    if index >= 0:
        if args["backrefs"] and matcher.pattern is not None:
            line = match.expand(line)
        if is_exact:
            line = lines[index]  # the exact line exists; only its line ending may be missing
        if lines[index] == with_newline(line) or (is_exact and follows_first_match(lines, index, args)):
            return ""
        if "\n" in line.rstrip("\n") and any(at <= index <= at + line.count("\n") for at in find_all(lines, line)):
            return ""  # the pattern matched inside a multi-line value that is already present
        lines[index] = with_newline(line)
        return "line replaced"
    if args["backrefs"]:
        return ""
    found = find_all(lines_in_reach(lines, line, args), line)
    lacks_newline = found and found[-1] == len(lines) - 1 and not lines[-1].endswith("\n")
    if lacks_newline and not follows_first_match(lines, found[-1], args):
        lines[-1] += "\n"
        return "line replaced"
    if found:
        return ""
    return insert(lines, line, args["insertbefore"], args["insertafter"], args["firstmatch"])


def ensure_absent(lines, args):
    """Remove the matching lines and return their number."""
    matcher = Matcher(args)
    if matcher.pattern is None and matcher.text is None and "\n" in matcher.line:
        size = matcher.line.count("\n") + 1
        removed_indexes = {at + n for at in find_all(lines, matcher.line) for n in range(size)}
        remaining = [line for number, line in enumerate(lines) if number not in removed_indexes]
    else:
        remaining = [line for line in lines if not matcher(line)]
    removed = len(lines) - len(remaining)
    lines[:] = remaining
    return removed


def read_lines(module, path, encoding):
    """Return the `replacing.Original` and its lines with their endings. The lines are None if the file is missing.

    Bytes that are invalid in `encoding` are preserved as surrogates.
    """
    module.lock(path)
    try:
        original = replacing.Original(path)
    except OSError as error:
        return module.fail("cannot read %s: %s" % (path, error.strerror or error), path=path)
    if original.data is None:
        return original, None
    try:
        text = original.data.decode(encoding, "surrogateescape")
    except (LookupError, UnicodeError) as error:
        return module.fail("cannot read %s as %s: %s" % (path, encoding, error), path=path)
    return original, io.StringIO(text, newline="\n").readlines()


def check_options(module):
    """Fail if the options are incompatible."""
    args = module.args
    if os.path.isdir(args["path"]):
        module.fail(phrases.IS_DIRECTORY % args["path"], rc=256)
    if args["state"] == "present":
        if args["backrefs"] and args["regexp"] is None:
            module.fail("regexp is required with backrefs")
        for name, label in (("regexp", "regular expression"), ("search_string", "search string")):
            if args[name] == "":
                module.warn("the %s is an empty string, which matches every line: the last one is replaced" % label)
    elif all(args[name] is None for name in ("regexp", "search_string", "line")):
        module.fail("one of line, search_string, regexp is required with state=absent")


def run(module):
    """Edit the file."""
    args = module.args
    check_options(module)
    encoding = args["encoding"]
    original, lines = read_lines(module, args["path"], encoding)
    if lines is None and args["state"] == "absent":
        return {"changed": False, "msg": "there is no such file"}
    if lines is None and not args["create"]:
        text = phrases.NO_DESTINATION % args["path"] + " Use create=true to create it"
        module.fail(text, lacks=("path", args["path"]), rc=257)
    if lines is None and args["backrefs"]:  # no line can match, so there is nothing to write
        return {"changed": False, "msg": "", "backup": ""}
    new = list(lines or ())
    result = {"backup": ""}
    try:
        if args["state"] == "present":
            msg = ensure_present(new, args)
        else:
            result["found"] = ensure_absent(new, args)
            msg = "%d line(s) removed" % result["found"] if result["found"] else ""
    except PatternError as error:
        module.fail("a pattern is not a regular expression: %s" % error)
    try:
        after = "".join(new).encode(encoding, "surrogateescape")
    except (LookupError, UnicodeError) as error:
        module.fail("cannot write %s as %s: %s" % (args["path"], encoding, error), path=args["path"])
    return textfile.finish(module, original, after, msg, result, backup="backup")


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
