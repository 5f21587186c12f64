"""Build command lines for the shells of a host. The login shell's family (`ansible_shell_type`) is sh, csh or fish.

Sources: csh(1), fish-language(1).
"""

import re
import shlex
from collections.abc import Mapping, Sequence

from pyplay.transport.connection.base import DEFAULT_SHELL

_ESCAPES = {
    # All three families read these alike, so that a login shell works even if no `ansible_shell_type` names it.
    "sh": str.maketrans({"'": "'\\''", "!": "'\\!'", "\\": "'\\\\'"}),
    "csh": str.maketrans({"'": "'\\''", "!": "'\\!'", "\n": "\\\n"}),
    "fish": str.maketrans({"'": "\\'", "\\": "\\\\"}),
}
_PLAIN_WORDS = r" *[\w./+@:,-]+(?: +[\w./+@:,=-]+)* *"
_WORD = r"""(?:'[^']*'|"(?:\\.|[^"\\])*"|\\.|\S)+"""


def shell_family(name: str) -> str:
    """Return `csh`, `fish` or `sh` for the name of a shell plugin."""
    short = name.rpartition(".")[2].replace("tcsh", "csh")
    return short if short in _ESCAPES else "sh"


def command_line(argv: Sequence[str], family: str) -> str:
    """Return the line with which a shell of this family starts `argv`."""
    if family == "sh" and argv[0] == DEFAULT_SHELL and any("\n" in word for word in argv):
        # No spelling of a line break suits both sh and csh, so sh puts it back.
        line = shlex.join(argv).replace("\n", """'"$n"'""")
        argv = [DEFAULT_SHELL, "-c", f'n=$(printf "\\n."); n=${{n%.}}; exec {line}']
    return " ".join(_quoted(word, family) for word in argv)


def with_arguments(line: str, *arguments: str) -> list[str]:
    """Return the argv that runs the user's command line `line`, such as `become_exe`, with further `arguments`."""
    if re.fullmatch(_PLAIN_WORDS, line):
        return [*line.split(), *arguments]
    return [DEFAULT_SHELL, "-c", f'{line} "$@"', "sh", *arguments]


def words_of(line: str) -> list[str]:
    """Split a command line into its words, each with its quotes."""
    return re.findall(_WORD, line)


def quoted_path(path: str) -> str:
    """Quote `path` for a POSIX shell, but leave a leading `~` or `~user` for the shell to expand."""
    home, slash, rest = path.partition("/")
    if not re.fullmatch(r"~[\w.@-]*", home):
        return shlex.quote(path)
    return home + slash + (shlex.quote(rest) if rest else "")


def for_each_place(places: Sequence[str]) -> str:
    """Return the head of a POSIX shell's loop in which `$t` is each directory to try for temporary files.

    `places` are `remote_tmp`, in which `~` and variables are expanded and which is created, and the `system_tmpdirs`.
    """
    first, *rest = re.split(r"(\$\w+|\$\{\w+\})", places[0])
    path = quoted_path(first) + "".join(shlex.quote(part) if n % 2 else f'"{part}"' for n, part in enumerate(rest))
    guard = "test -O ~ && " if first.startswith("~/") else ""  # root may still have the login user's HOME
    create = f'{guard}(umask 077; mkdir -p "$t") 2>/dev/null || t='
    return f't={path}; {create}; for t in "$t" {shlex.join(places[1:])} "$TMPDIR" /dev/shm'


def exports(environment: Mapping[str, str]) -> str:
    """Return the commands that set `environment` in a POSIX shell, each followed by a semicolon.

    A name that no shell variable can have is left out. It may come from a host, and the shell would run it.
    """
    pairs = ((name, value) for name, value in environment.items() if name.isascii() and name.isidentifier())
    return "".join(f"export {name}={shlex.quote(value)}; " for name, value in pairs)


def run_input_until(end: str) -> str:
    """Return the command with which a POSIX shell runs its standard input up to the line `end`, and leaves the rest."""
    return f"""eval "$(while IFS= read -r l && [ "$l" != {end} ]; do printf '%s\\n' "$l"; done)"; """


def _quoted(word: str, family: str) -> str:
    return word if shlex.quote(word) == word else f"'{word.translate(_ESCAPES[family])}'"
