"""Manage a block of lines, between two marker lines, in a text file."""

import re

from pyplay.remote.module_utils import files, phrases, replacing, textfile

TRAITS = {
    "makes": ("path", "dest", "destfile", "name"),
    "touches": {"independent": True, "writes": ("path", "dest", "destfile", "name")},
    "exact_check": True,
    "edits_file": True,
    "observed": "owner group mode unsafe_writes path dest destfile name state create backup validate encoding "
    "insertafter insertbefore block content marker marker_begin marker_end",
}
OPTIONS = {
    "options": {
        "path": {"type": "path", "required": True, "aliases": ["dest", "destfile", "name"], "doc": "The file to edit."},
        "block": {
            "type": "str",
            "default": "",
            "aliases": ["content"],
            "doc": "The lines of the block; an empty value removes the block.",
        },
        "state": {
            "type": "str",
            "default": "present",
            "choices": ["absent", "present"],
            "doc": "Whether the block should be present.",
        },
        "marker": {
            "type": "str",
            "default": "# {mark} ANSIBLE MANAGED BLOCK",
            "doc": "The marker lines; {mark} becomes marker_begin and marker_end.",
        },
        "marker_begin": {
            "type": "str",
            "default": "BEGIN",
            "null_counts": True,
            "doc": "Replaces {mark} in the opening marker.",
        },
        "marker_end": {
            "type": "str",
            "default": "END",
            "null_counts": True,
            "doc": "Replaces {mark} in the closing marker.",
        },
        "insertafter": {
            "type": "str",
            "doc": "Put a new block after the last line that matches this regular expression; EOF means at the end. "
            "With (?m), it may span lines, and the first match counts.",
        },
        "insertbefore": {
            "type": "str",
            "doc": "Put a new block before the last line that matches this regular expression; BOF means at the "
            "start. With (?m), it may span lines, and the first match counts.",
        },
        "append_newline": {
            "type": "bool",
            "default": False,
            "doc": "Add an empty line after the block, if text follows.",
        },
        "prepend_newline": {
            "type": "bool",
            "default": False,
            "doc": "Add an empty line before the block, if text precedes it.",
        },
        "create": {"type": "bool", "default": False, "doc": "Create the file if it is missing."},
        "backup": {"type": "bool", "default": False, "doc": "Back up the file before changing it."},
        "validate": {"type": "str", "doc": "Command that validates the new file; %s is its path."},
        "encoding": {"type": "str", "default": "utf-8", "doc": "Character encoding of the file."},
    },
    "mutually_exclusive": [["insertbefore", "insertafter"]],
    "file_options": True,
    "check_mode": "full",
    "diff": True,
    "resource": {"kind": "part", "identity": ["path", "marker"], "survey": "part.Block"},
    "undo": {"remove": True, "restore": True},
    "platforms": "posix",
    "shared": ["validate"],
    "returns": {"msg": "What was done.", "backup_file": "Path of the backup."},
}


def find_last_sequence(lines, wanted, start=0):
    """Return the index of the last place where `lines` contains the sequence `wanted`, or -1 if there is none.

    Carriage returns at the end of a line are ignored. This is used to find markers, which may be several lines long.
    """
    wanted = [line.rstrip("\r") for line in wanted]
    size = len(wanted)
    for index in range(len(lines) - size, start - 1, -1):
        if [line.rstrip("\r") for line in lines[index : index + size]] == wanted:
            return index
    return -1


def remove_block(lines, begin, end):
    """Remove the block and its markers; return its index and line count, or (-1, 0) if there is none."""
    last = find_last_sequence(lines, end)
    stop = last + len(end)
    first = find_last_sequence(lines[:stop], begin)  # a later one has no end, and opens no block
    if first < 0 or last < 0:
        return -1, 0
    removed = stop - first
    del lines[first:stop]
    return first, removed


def insertion_index(lines, args, ending):
    """Return the index in `lines` at which to insert a new block. `ending` is what follows the last line."""
    before, after = args["insertbefore"], args["insertafter"]
    if before == "BOF":
        return 0
    pattern = before if before is not None else after
    if pattern is None or pattern == "EOF":
        return len(lines)
    regex = re.compile(pattern)
    if regex.flags & re.MULTILINE:  # as in ansible-core, only (?m) matches across lines, and its first match counts
        whole = "\n".join(lines) + ending
        match = regex.search(whole)
        if match is None:
            return len(lines)
        if before is not None:
            return whole.count("\n", 0, match.start())
        return min(whole.count("\n", 0, match.end()) + 1, len(lines))
    for index in range(len(lines) - 1, -1, -1):
        if regex.search(lines[index] + (ending if index == len(lines) - 1 else "\n")):
            return index if before is not None else index + 1
    return len(lines)


def edit(lines, args, is_terminated=True):
    """Insert, replace or remove the block in `lines`. `is_terminated` says whether the last line has a newline.

    Returns whether the edit left the end of the file alone. In that case, the caller does not add a missing final
    newline.
    """
    begin = files.lines_of(args["marker"].replace("{mark}", args["marker_begin"]) + "\n")
    end = files.lines_of(args["marker"].replace("{mark}", args["marker_end"]) + "\n")
    unterminated = [] if is_terminated else [lines.pop()]  # as in ansible-core, such a line is not a marker
    at, _ = remove_block(lines, begin, end)
    lines += unterminated
    if at < 0:
        at = insertion_index(lines, args, "\n" if is_terminated else "")
    if args["state"] == "absent":
        return at < len(lines)
    block = begin + files.lines_of(args["block"]) + end if args["block"] else []
    if args["prepend_newline"] and at > 0 and lines[at - 1].strip():
        block.insert(0, "")
    if args["append_newline"] and at < len(lines) and lines[at].strip():
        block.append("")
    has_lines_after = at < len(lines)
    lines[at:at] = block
    return has_lines_after


def run(module):
    """Edit the file."""
    args = module.args
    path, encoding = args["path"], args["encoding"]
    markers_equal = args["marker"].replace("{mark}", args["marker_begin"]) == args["marker"].replace(
        "{mark}", args["marker_end"]
    )
    if markers_equal and args["state"] == "present" and args["block"]:
        module.warn(
            "the opening and closing markers are the same: without {mark}, the block is added again on every run"
        )
    module.lock(path)
    try:
        original = replacing.Original(path)
    except IsADirectoryError:
        module.fail(phrases.IS_DIRECTORY % path, rc=256)
    except OSError as error:
        module.fail("cannot read %s: %s" % (path, error.strerror or error), rc=256)
    before = original.data
    if before is None and not args["create"]:
        module.fail(phrases.NO_PATH % path + " Use create=true to create it", lacks=("path", path), rc=257)
    if before is None and args["state"] == "absent":
        return {"changed": False, "msg": "File %s not present" % path}
    try:
        stored = (before or b"").decode(encoding, "surrogateescape")
    except (LookupError, UnicodeError) as error:
        module.fail("cannot read %s as %s: %s" % (path, encoding, error))
    lines = files.lines_of(stored)
    old, is_terminated = list(lines), stored[-1:] in ("", "\n")
    if not is_terminated and lines[-1] == args["marker"].replace("{mark}", args["marker_end"]):
        module.warn("the block in %s is not recognized, because its closing marker has no newline" % path)
    try:
        end_unchanged = edit(lines, args, is_terminated)
    except re.error as error:
        module.fail("a pattern is not a regular expression: %s" % error)
    try:
        text = "\n".join(lines).encode(encoding, "surrogateescape")
        newline = "\n".encode(encoding)
    except UnicodeError as error:
        module.fail("cannot write %s as %s: %s" % (path, encoding, error))
    if lines and not (end_unchanged and before and not before.endswith(newline)):
        text += newline
    after = (before or b"") if lines == old and (is_terminated or end_unchanged) else text
    msg = "" if before is not None and before == after else _message(before, args)
    return textfile.finish(module, original, after, msg, {})


def _message(before, args):
    if before is None:
        return phrases.FILE_CREATED
    return phrases.BLOCK_INSERTED if args["state"] == "present" and args["block"] else phrases.BLOCK_REMOVED


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
