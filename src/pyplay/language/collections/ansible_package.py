"""Find an installed Ansible on PATH, and the collections of its `ansible` package, without starting it."""

# ruff: noqa: PTH113, PTH118, PTH119, PTH120, PTH123, PTH207  # every run gets here, and pathlib is slow to import

import os
from glob import escape, glob

_PROGRAM = "ansible-playbook"
_LIBRARY_PATTERNS = ("lib*/python3*/site-packages", "lib/python3*/dist-packages", "lib/python/site-packages")


def programs_on_path() -> list[str]:
    """Return each `ansible-playbook` on PATH that is not a link to pyplay."""
    paths = dict.fromkeys(os.path.join(folder, _PROGRAM) for folder in os.get_exec_path() if folder)
    return [path for path in paths if os.path.isfile(path) and os.access(path, os.X_OK) and not is_pyplay(path)]


def is_pyplay(program: str) -> bool:
    """Whether `program` is a link to pyplay."""
    return os.path.basename(os.path.realpath(program)) == "pyplay"


def package_directories() -> list[str]:
    """Return the directories with an `ansible_collections` that the first Ansible on PATH searches as Python's path.

    They are below the prefix of the program, or of the Python that its first line names. A shim of pyenv counts if
    just one of the Pythons behind it has Ansible.
    """
    programs = programs_on_path()
    if not programs:
        return []
    program = os.path.realpath(programs[0])
    behind_shim = glob(f"{escape(_prefix(program))}/versions/*/bin/{_PROGRAM}")
    program = behind_shim[0] if len(behind_shim) == 1 else program
    prefixes = dict.fromkeys(map(_prefix, (program, *_interpreter(program))))
    patterns = (f"{escape(prefix)}/{pattern}" for prefix in prefixes for pattern in _LIBRARY_PATTERNS)
    found = (path for pattern in patterns for path in sorted(glob(f"{pattern}/ansible_collections"), reverse=True))
    return list(dict.fromkeys(os.path.realpath(os.path.dirname(path)) for path in found))


def _prefix(program: str) -> str:
    return os.path.dirname(os.path.dirname(program))


def _interpreter(program: str) -> list[str]:
    try:
        with open(program, "rb") as stream:
            words = os.fsdecode(stream.readline(1024)).removeprefix("#!").split()
    except OSError:
        return []
    return [word for word in words[:1] if os.path.basename(word).startswith("python")]
