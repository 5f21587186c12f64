"""Find the `ansible-playbook` that the user has named, or a fitting one on PATH."""

import re
import shutil
import subprocess
from pathlib import Path

from pyplay.base.blocking import require_thread
from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.source import inputs
from pyplay.base.source.reads import data_as_option_error
from pyplay.base.source.text import origin_of
from pyplay.language.collections.ansible_package import is_pyplay, programs_on_path
from pyplay.language.variables.trust import resolve_tracking_data
from pyplay.tasks.hosts.option_sources import PROGRAM, OptionSources

OLDEST = (2, 16)
"""The oldest ansible-core that can be used, and the last that runs modules on Python 2."""
NEWEST = (2, 22)
"""The newest ansible-core that was tested. The files in `playbook/` use its private names."""
_NAME = "ansible-playbook"
_ANSWER_SECONDS = 120
_NEW = "run `pipx install --include-deps ansible`"
_OLD = "run `pipx install --include-deps 'ansible==9.*'` with Python 3.10 to 3.12"
_answers: dict[tuple[str, ...], str] = {}


def setting_of(sources: OptionSources) -> object:
    """Return the value of `pyplay_ansible`, or None. Raises OptionsError if a host has had a part in it."""
    raw, named = sources.templar.scope.get(PROGRAM), sources.variable(PROGRAM)
    if named is not None and resolve_tracking_data(raw, sources.templar)[1]:
        raise data_as_option_error(PROGRAM, origin_of(raw))
    return named


def named_program(name: str, sources: OptionSources, *, for_python_2: bool) -> str:
    """Return the path of the program `name`. Raises OptionsError if it cannot serve."""
    program = shutil.which(inputs.expanduser(name))
    if program is None or is_pyplay(program):
        problem = "is a link to pyplay" if program else "is not a program"
    elif Path(program).name == "ansible":
        problem = f"is not {_NAME}"
    elif for_python_2 and _version_of(program) > OLDEST:
        problem = "is newer than 2.16, and cannot use this host's Python"
    else:
        return str(Path(program).absolute())
    raise OptionsError.of(
        "no-ansible-core", f"{sources.host}: {PROGRAM} {problem}: {name}",
        origin_of(sources.templar.scope.get(PROGRAM)),
        help=f"name the {_NAME} of {release_for(python_2=for_python_2)}, as in ~/venvs/ansible/bin/{_NAME}",
    )  # fmt: skip


def release_for(*, python_2: bool) -> str:
    """Return the releases that can be used, in words."""
    return "ansible-core 2.16" if python_2 else "ansible-core 2.16 or newer"


def install_advice(*, for_python_2: bool) -> str:
    """Return how to get an ansible-core."""
    return f"{_OLD if for_python_2 else _NEW}, or set {PROGRAM} to the path of its {_NAME}"


def program_on_path(*, for_python_2: bool, library: str) -> str | None:
    """Return the first ansible-core on PATH in a fitting version. One whose Python has `library` comes first."""
    fitting = (
        program
        for program in programs_on_path()
        if _version_of(program) == OLDEST or (_version_of(program) > OLDEST and not for_python_2)
    )
    first = next(fitting, None)
    if first is None or not library or _has_library(first, library):
        return first
    return next((program for program in fitting if _has_library(program, library)), first)


def _version_of(program: str) -> tuple[int, ...]:
    """Return the first two numbers of the version, or () if `program` is no working ansible-core."""
    shown = _answer(program, "--version")
    found = re.search(r"\[core (\d+)\.(\d+)", shown)
    return tuple(map(int, found.groups())) if found and "pyplay version" not in shown else ()


def _has_library(program: str, library: str) -> bool:
    python = re.search(r"(?m)python version = .* \((/.*)\)$", _answer(program, "--version"))
    code = f"import importlib.util; print(importlib.util.find_spec({library!r}) or '', end='')"
    return bool(python and _answer(python[1], "-c", code))


def _answer(*command: str) -> str:
    if command not in _answers:
        require_thread()
        try:
            _answers[command] = subprocess.run(
                command, stdin=subprocess.DEVNULL, capture_output=True, text=True, errors="replace",
                timeout=_ANSWER_SECONDS, check=False,
            ).stdout  # fmt: skip
        except OSError, subprocess.TimeoutExpired:
            _answers[command] = ""
    return _answers[command]
