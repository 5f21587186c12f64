"""Replace every match of a regular expression in a text file."""

import bisect
import re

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
        "regexp": {"type": "str", "required": True, "doc": "The pattern to replace; ^ and $ match at every line."},
        "replace": {"type": "str", "default": "", "doc": "The replacement; \\1 and \\g<name> insert groups."},
        "after": {
            "type": "str",
            "doc": "Replace only after this pattern's first match. In this pattern, . also matches newlines.",
        },
        "before": {
            "type": "str",
            "doc": (
                "Replace only before this pattern's last match. If `after` is set, the first match that follows "
                "`after` is used instead. In this pattern, . also matches newlines."
            ),
        },
        "backup": {"type": "bool", "default": False, "doc": "Back up the file before changing it."},
        "validate": {"type": "str", "doc": "Command that validates the new file; %s is its path."},
        "encoding": {"type": "str", "default": "utf-8", "doc": "Character encoding of the file."},
    },
    "file_options": True,
    "check_mode": "full",
    "diff": True,
    "resource": {"kind": "part", "identity": ["path", "regexp"], "survey": "part.Replace"},
    "undo": {"remove": True, "restore": True},
    "platforms": "posix",
    "shared": ["validate"],
    "returns": {"msg": "What was done.", "backup_file": "Path of the backup."},
}


_FLAGS = re.compile(r"(?:\(\?[aiLmsux]+\))*")
_CARRIAGE_RETURN = re.compile(r"\r|\\(?:r|x0[dD]|015|u000[dD])")
# It names no file, so that a loop over files shows it once.
_NO_SECTION = (
    "nothing is replaced in a file that has no match for before or after; "
    "in those patterns, ^ and $ match only at the ends of the file, unless the pattern starts with (?m)"
)


def split_flags(pattern):
    """Split a pattern into its body and its leading flags, such as `(?i)`.

    Python accepts flags only at the start of a pattern, so `find_section` has to move them when it joins two patterns.
    """
    flags = _FLAGS.match(pattern or "").group()
    return pattern and pattern[len(flags) :], flags


def find_section(text, after, before):
    """Return start and end of the part between the patterns, or None if they are not found."""
    if after is None and before is None:
        return 0, len(text)
    (after, first), (before, second) = split_flags(after), split_flags(before)
    pattern = "(?P<part>.*)"
    if after is not None:
        pattern = after + (pattern if before is None else "(?P<part>.*?)")
    if before is not None:
        pattern = (pattern if after is not None else "(?P<part>.*)") + before
    match = re.search(first + second + pattern, text, re.DOTALL)
    return match.span("part") if match else None


def with_line_feeds(text):
    """Return `text` with LF for each line ending."""
    return text.replace("\r\n", "\n").replace("\r", "\n") if "\r" in text else text


def names_carriage_return(text: str) -> bool:
    """Whether a pattern or replacement contains a CR, or an escape for one."""
    return bool(_CARRIAGE_RETURN.search(text.replace("\\\\", "")))


def with_line_endings(stored: str, span: tuple, args: dict, edited: str) -> str:
    """Return the new content of a file that has other line endings than LF.

    `span` is the section in the text that `with_line_feeds` gives, and `edited` is that text after the replacements.
    """
    old = with_line_feeds(stored)
    pairs = [match.start() - number for number, match in enumerate(re.finditer("\r\n", stored))]

    def position(index: int) -> int:
        return index + bisect.bisect_left(pairs, index)

    start, end = span
    if names_carriage_return(args["regexp"]):
        # The pattern may match the CRs, too, but only the line endings may differ. `.` also matches a CR, for example.
        section = re.sub(args["regexp"], args["replace"], stored[position(start) : position(end)], flags=re.MULTILINE)
        exact = stored[: position(start)] + section + stored[position(end) :]
        if exact != stored and with_line_feeds(exact) == with_line_feeds(edited):
            return exact
    if edited == old:
        return stored

    is_crlf = len(pairs) == stored.count("\n") > 0
    is_literal = names_carriage_return(args["replace"])
    parts, done = [], 0
    for match in re.finditer(args["regexp"], old[start:end], flags=re.MULTILINE):
        text = match.expand(args["replace"])
        if is_crlf and (not is_literal or "\n" in match.group()):  # a group may have brought the LF along
            text = re.sub("(?<!\r)\n", "\r\n", text)
        parts += [stored[done : position(start + match.start())], text]
        done = position(start + match.end())
        if text.endswith("\r") and stored.startswith("\r\n", done):
            done += 1  # the replacement supplies the CR of this line ending
    return "".join(parts) + stored[done:]


def run(module):
    """Edit the file."""
    args = module.args
    path = args["path"]
    module.lock(path)
    try:
        original = replacing.Original(path)
    except IsADirectoryError:
        module.fail(phrases.IS_DIRECTORY % path, rc=256)
    except OSError as error:
        module.fail("cannot read %s: %s" % (path, error.strerror or error), rc=256)
    before = original.data
    if before is None:
        module.fail(phrases.NO_PATH % path, lacks=("path", path), rc=257)
    try:
        stored = before.decode(args["encoding"], "surrogateescape")
    except (LookupError, UnicodeError) as error:
        module.fail("cannot read %s as %s: %s" % (path, args["encoding"], error))
    text = old = with_line_feeds(stored)  # as in ansible-core, the patterns see only LF
    try:
        span = find_section(text, args["after"], args["before"])
        if span is None:
            module.warn(_NO_SECTION)
            return {
                "changed": False,
                "rc": 0,
                "msg": "before/after found nothing: %s" % (args["after"] or args["before"]),
            }
        part, count = re.subn(args["regexp"], args["replace"], text[span[0] : span[1]], flags=re.MULTILINE)
    except (re.error, IndexError) as error:
        module.fail("a pattern is not a regular expression: %s" % error)
    text = text[: span[0]] + part + text[span[1] :]
    if old != stored:
        text = with_line_endings(stored, span, args, text)
    try:
        after = before if text == stored else text.encode(args["encoding"], "surrogateescape")
    except UnicodeError as error:
        module.fail("cannot write %s as %s: %s" % (path, args["encoding"], error))
    msg = "%d replacements made" % count if count and after != before else ""
    result = textfile.finish(module, original, after, msg, {"rc": 0})
    content = result.pop("diff")[0]
    if module.diff and after != before:
        result["diff"] = dict(content, before_header=args["path"], after_header=args["path"])
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
