"""Show the command of a cron job, a sudo rule or a key without the arguments that may be secret.

Nothing in a command tells which argument is a password. So an argument is shown only if a reviewer can read it in the
project anyway.
"""

import re
from collections.abc import Container

from pyplay.language.templating.unknowns.value import AFTER_APPLY
from pyplay.remote.module_utils.no_log import MASK
from pyplay.report.old_text import ALSO_HIDDEN, HIDDEN

_PLACEHOLDERS = (MASK, AFTER_APPLY, HIDDEN, ALSO_HIDDEN)
_PLACEHOLDER = re.compile(f"({'|'.join(map(re.escape, _PLACEHOLDERS))})")
_QUOTED = r"""\\.|'[^']*+'?|"(?:\\.|[^"])*+"?"""
_SUBSTITUTION = rf"`(?:{_QUOTED}|[^`])*+`?|\$\((?:{_QUOTED}|[^()])*+(?:\)|.*)"
# A word of a shell. A quote or a substitution that is nested or not closed takes the rest of the line.
_WORD = re.compile(rf"(?:{_PLACEHOLDER.pattern}|{_QUOTED}|{_SUBSTITUTION}|\S)++")
_OPERATORS = ("&&", "||", "|", ";")
_SYNTAX = re.compile(r"[12&]?>>?(/dev/null|&[12])?|[<&(){}]")
_PROGRAM = re.compile(r"[\w./~+-]+")
_VARIABLE = re.compile(r"[A-Za-z_]\w*+=")
_OPTION = re.compile(r"--?[\w-]++=|[A-Za-z_]\w*+=|[12&]?>>?")  # what stands before a value
_PATH = re.compile(r"(\w++:/|[.~]?)/\w.*|[\w.:~-]*+/[\w./:-]*+")


def shown_command(command: str, clear_text: Container[str]) -> str:
    """Return `command` with its programs, and with those other words that are in `clear_text`."""
    expects_program = True

    def shown(match: re.Match[str]) -> str:
        nonlocal expects_program
        word = match[0]
        is_program = expects_program and _PROGRAM.fullmatch(word)
        expects_program = word in _OPERATORS or (expects_program and _VARIABLE.match(word) is not None)
        if is_program or word in _OPERATORS or _SYNTAX.fullmatch(word):
            return word
        return _shown_word(word, clear_text)

    return _WORD.sub(shown, command)


def shown_arguments(arguments: str, clear_text: Container[str], safe: re.Pattern[str]) -> str:
    """Return `arguments` with only those words that are in `clear_text`, or that `safe` matches."""
    return _WORD.sub(lambda word: word[0] if safe.fullmatch(word[0]) else _shown_word(word[0], clear_text), arguments)


def _shown_word(word: str, clear_text: Container[str]) -> str:
    parts = _PLACEHOLDER.split(word)
    if all(part in _PLACEHOLDERS or _is_clear(part, clear_text) for part in parts):
        return word
    option = _OPTION.match(word)
    if option is None or option[0] not in clear_text:
        return MASK
    value = word[option.end() :]
    return option[0] + (value if _is_clear(value, clear_text) else MASK)


def _is_clear(text: str, clear_text: Container[str]) -> bool:
    """Whether the project has `text`. A template may have joined a path or a URL from several variables."""
    text = text.strip("'\"")
    if not text or text in clear_text:
        return True
    return _PATH.fullmatch(text) is not None and all(part in clear_text for part in re.split(r"[/.:]", text))
