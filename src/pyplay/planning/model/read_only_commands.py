"""Recognize command lines that can only read, so that a plan may run them.

`changed_when: false` is no proof of that: roles also put it on commands that write. A line is therefore accepted only
if each of its programs is listed here, and the shell has nothing to do but connect them and expand `*` in paths.
"""

from __future__ import annotations

import posixpath
import re
import shlex
from typing import TYPE_CHECKING

from pyplay.base.source.shapes import is_list

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.base.source.shapes import ModuleOptions

_READERS = frozenset({
    "[", "arch", "basename", "cat", "cmp", "cut", "dirname", "dpkg-query", "egrep", "fgrep", "getconf", "getenforce",
    "getent", "grep", "groups", "head", "id", "locale", "ls", "lsb_release", "md5sum", "nproc", "pwd", "readlink",
    "realpath", "sha1sum", "sha256sum", "sha512sum", "stat", "test", "tr", "uname", "wc", "which", "whoami",
})  # fmt: skip
"""The programs that have no option with which they write or start another program."""
_FIND_ACTIONS = ("-delete", "-exec", "-ok", "-fls", "-fprint")
_NAMES = r"( [^-\s]\S*)*"  # any number of arguments that are not options
_READING_ARGUMENTS = {
    "command": rf" -v{_NAMES}",
    "dpkg": rf" (-[lLsS]|--(list|status|get-selections|print-architecture|print-foreign-architectures)){_NAMES}",
    "hostname": r"( -[dfs]| --fqdn)?",
    "rpm": r" -qa?( \w[\w.+-]*)*",
    "set": r"( -[eu]+| -[eu]*o (errexit|nounset|pipefail))+",
    "sort": rf"( -[fhnruV]+)*{_NAMES}",
    "systemctl": rf" (get-default|is-active|is-enabled|is-failed)( --quiet)?{_NAMES}",
    "tail": r"( -n ?\+?\d+| -\d+)?( /\S*)*",
    "uniq": r"( -[cdu])?",
}
"""The programs that can also write or wait, each with a pattern for the arguments with which it does neither."""
_DIRECTORIES = ("", "/bin", "/usr/bin")
_OPTIONS = frozenset({"_raw_params", "cmd", "argv", "chdir", "strip_empty_ends"})
_SHELLS = (None, "/bin/sh", "/bin/bash", "/usr/bin/bash")
_VOLATILE = re.compile(r"/(dev|proc)/")  # reading there may never end, or give another answer each time

# The shell syntax that is accepted: words without `$` or backticks to expand, separators, and discarded output.
_QUOTED = r"""'[^']*'|"[^"$`\\]*"|\\[^\n]"""
_PLAIN = r"[\w@%+=:,./!-]"
_TOKEN = re.compile(
    rf"[ \t]*(?:(?P<ignored>[12]?> ?/dev/null|2>&1)(?=[ \t\n|&;]|$)|(?P<separator>(?:\|\||&&|[|;\n])[ \t\n]*)"
    # A pattern must start with a slash, or it could expand to a file that is named like an option.
    rf"|(?P<word>/(?:{_PLAIN}|[*?])*|(?:{_QUOTED}|{_PLAIN})+|\[|\])(?=[ \t\n|&;]|$))"
)


def only_reads(action: str, args: ModuleOptions) -> bool:
    """Whether the built-in `action` certainly changes nothing when it is called with the rendered `args`."""
    other_options = args.keys() - _OPTIONS - {"executable"}
    if other_options or args.get("executable") not in _SHELLS:
        return False
    line = args.get("_raw_params") or args.get("cmd")
    if action == "shell" and isinstance(line, str):
        commands = _commands_in(line.strip())
        return bool(commands) and all(map(_is_reader, commands))
    if action != "command":
        return False
    try:
        words = shlex.split(line) if isinstance(line, str) else args.get("argv")
    except ValueError:
        return False
    if not is_list(words):
        return False
    is_literal = all(isinstance(word, str) and "$" not in word for word in words)  # the module expands variables
    return is_literal and _is_reader(words)


def _commands_in(line: str) -> list[list[str]]:
    """Return the words of each command in the shell text `line`, or [] if it uses any other feature of the shell."""
    commands: list[list[str]] = [[]]
    position = 0
    while position < len(line):
        if (token := _TOKEN.match(line, position)) is None:
            return []
        if token["separator"]:
            commands.append([])
        elif token["word"]:
            commands[-1] += shlex.split(token["word"])
        position = token.end()
    return commands


def _is_reader(words: Sequence[str]) -> bool:
    """Whether `words`, a program and its arguments, can only read."""
    directory, program = posixpath.split(words[0] if words else "")
    if directory not in _DIRECTORIES:
        return False
    if program == "find":
        return not any(word.startswith(_FIND_ACTIONS) for word in words)
    if any(map(_VOLATILE.search, words)):
        return False
    if pattern := _READING_ARGUMENTS.get(program):
        return re.fullmatch(pattern, "".join(f" {word}" for word in words[1:])) is not None
    return program in _READERS
