"""Find the `ansible-playbook` that the user has named, or a fitting one on PATH."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
from pathlib import Path
from typing import TYPE_CHECKING

from pyplay.base.diagnostics.errors import OptionsError, not_on_cluster
from pyplay.base.source import inputs
from pyplay.base.source.blocking import require_thread
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.reads import data_as_option_error
from pyplay.base.source.text import origin_of
from pyplay.language.variables.trust import resolve_tracking_data
from pyplay.tasks.hand_over import PROGRAM, Choice

if TYPE_CHECKING:
    from pyplay.tasks.hand_over import Need
    from pyplay.tasks.hosts.option_sources import OptionSources

OLDEST = (2, 16)
"""The oldest ansible-core that can be used, and the last that runs modules on Python 2."""
_NAME = "ansible-playbook"
_VERSION_SECONDS = 120
_NEW = "run `pipx install --include-deps ansible`"
_OLD = "run `pipx install --include-deps 'ansible==9.*'` with Python 3.10 to 3.12"


def choose_program(sources: OptionSources, need: Need | None) -> Choice | None:
    """Return the program in `pyplay_ansible`, or else the one on PATH for `need`. Raises OptionsError."""
    raw, named = sources.templar.scope.get(PROGRAM), sources.variable(PROGRAM)
    if named is not None and resolve_tracking_data(raw, sources.templar)[1]:
        raise data_as_option_error(PROGRAM, origin_of(raw))
    is_off = named is not None and (not named or read_boolean(named) is False)
    is_on_cluster = sources.settings.executor != "local"
    if (named is None or is_off) and (need is None or (need.is_optional and (is_off or is_on_cluster))):
        return None
    if is_on_cluster:
        what = f"ansible-core, which would execute the tasks of {sources.host},"
        raise OptionsError([not_on_cluster(what, origin_of(raw))])
    if need is None or not (named is None or is_off):
        return Choice(_named_program(str(named), sources))
    if program := program_on_path(need):
        return Choice(program, need.reason)
    if need.is_optional:
        return None
    wanted = "ansible-core 2.16" if need.is_python_2 else "ansible-core 2.16 or newer"
    message = f"{sources.host} needs {wanted} for {need.reason}, and there is none on PATH"
    raise OptionsError.of("no-ansible-core", message, help=install_advice(need))


def install_advice(need: Need) -> str:
    """Return how to get an ansible-core for `need`."""
    return f"{_OLD if need.is_python_2 else _NEW}, or set {PROGRAM} to the path of its {_NAME}"


def programs_on_path() -> list[str]:
    """Return each `ansible-playbook` on PATH that is not a link to pyplay."""
    found = (shutil.which(_NAME, path=folder) for folder in os.get_exec_path() if folder)
    return [program for program in found if program and not _is_ours(program)]


def program_on_path(need: Need) -> str | None:
    """Return the first `ansible-playbook` on PATH that is ansible-core in a version that serves `need`."""
    for program in programs_on_path():
        if program not in _versions:
            require_thread()
            _versions[program] = _version_of(program)
        if _versions[program] == OLDEST or (_versions[program] > OLDEST and not need.is_python_2):
            return program
    return None


_versions: dict[str, tuple[int, ...]] = {}


def _is_ours(program: str) -> bool:
    return Path(program).resolve().name == "pyplay"


def _version_of(program: str) -> tuple[int, ...]:
    """Return the first two numbers of the version, or () if `program` is no working ansible-core."""
    try:
        shown = subprocess.run(
            [program, "--version"], stdin=subprocess.DEVNULL, capture_output=True, text=True, errors="replace",
            timeout=_VERSION_SECONDS, check=False,
        ).stdout  # fmt: skip
    except (OSError, subprocess.TimeoutExpired):
        return ()
    found = re.search(r"\[core (\d+)\.(\d+)", shown)
    return tuple(map(int, found.groups())) if found and "pyplay version" not in shown else ()


def _named_program(name: str, sources: OptionSources) -> str:
    program = shutil.which(inputs.expanduser(name))
    if program is None or _is_ours(program):
        problem = "is a link to pyplay" if program else "is not a program"
        raise OptionsError.of(
            "no-ansible-core", f"{sources.host}: {PROGRAM} {problem}: {name}",
            origin_of(sources.templar.scope.get(PROGRAM)),
            help=f"name the {_NAME} of ansible-core 2.16 or newer, as in ~/venvs/ansible/bin/{_NAME}",
        )  # fmt: skip
    return str(Path(program).absolute())
