"""Find the directories that seem to be meant as `group_vars` or `host_vars`, and so are never read.

What is found here only goes into hints. So it is read from disk directly, and is no input of a plan.
"""

import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from pathlib import Path

from pyplay.base.diagnostics.suggest import distance
from pyplay.base.source.paths import is_dir, is_file, without_cwd

_NAMES = ("group_vars", "host_vars")


def misnamed_directories(parents: Iterable[str]) -> Iterator[tuple[Path, str]]:
    """Yield each such directory in `parents`, with the name that it should have."""
    for parent in dict.fromkeys(parents):
        with suppress(OSError):
            for path in sorted(Path(parent).iterdir()):
                if (name := _intended_name(path.name)) and is_dir(path):
                    yield path, name


def unread_definition_hint(variable: str, parents: Iterable[str]) -> str:
    """Return a hint if such a directory in `parents` sets `variable`, and otherwise ""."""
    key = re.compile(rf"""(?m)^[ {{]*["']?{re.escape(variable)}["']? *:""")
    for directory, name in misnamed_directories(parents):
        for file in filter(is_file, directory.rglob("*")):
            with suppress(OSError):
                if key.search(file.read_text(errors="replace")):
                    return f"{without_cwd(str(directory))}/ sets it, but is not read: rename that directory to {name}"
    return ""


def _intended_name(name: str) -> str:
    if name in _NAMES or not re.fullmatch(r"[GHgh][A-Za-z_ -]*[A-Za-z]", name):  # `group_vars~` is a backup
        return ""
    letters = re.sub(r"s?[_ -]*var(iable)?s?$", "_vars", name.lower())
    return next((each for each in _NAMES if distance(letters, each, 1) <= 1), "")
