"""Quote command lines for the host's login shell, whose family (`ansible_shell_type`) is sh, csh or fish.

Sources: csh(1), fish-language(1).
"""

from __future__ import annotations

import shlex
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

_ESCAPES = {
    "csh": str.maketrans({"'": "'\\''", "!": "'\\!'", "\n": "\\\n"}),
    "fish": str.maketrans({"'": "\\'", "\\": "\\\\"}),
}
_EXPORTS = {"sh": "export {}={}; ", "csh": "setenv {} {}; ", "fish": "set -x {} {}; "}


def shell_family(name: str) -> str:
    """Return `csh`, `fish` or `sh` for the name of a shell plugin."""
    short = name.rpartition(".")[2].replace("tcsh", "csh")
    return short if short in _ESCAPES else "sh"


def command_line(argv: Sequence[str], family: str) -> str:
    """Return the line with which a shell of this family starts `argv`."""
    return " ".join(_quoted(word, family) for word in argv)


def exports(environment: Mapping[str, str], family: str) -> str:
    """Return the commands that set `environment`, each followed by a semicolon.

    A name that no shell variable can have is left out. It may come from a host, and the shell would run it.
    """
    pairs = ((name, value) for name, value in environment.items() if name.isascii() and name.isidentifier())
    return "".join(_EXPORTS[family].format(name, _quoted(value, family)) for name, value in pairs)


def run_input_until(end: str) -> str:
    """Return the command with which a POSIX shell runs its standard input up to the line `end`, and leaves the rest."""
    return f"""eval "$(while IFS= read -r l && [ "$l" != {end} ]; do printf '%s\\n' "$l"; done)"; """


def _quoted(word: str, family: str) -> str:
    quoted = shlex.quote(word)
    return quoted if family == "sh" or quoted == word else f"'{word.translate(_ESCAPES[family])}'"
