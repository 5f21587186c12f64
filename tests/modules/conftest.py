"""Running modules in tests: in this process, through the same code as on a host."""

from __future__ import annotations

import importlib.util
import os
from pathlib import Path
from typing import TYPE_CHECKING, Any, Protocol

import pytest
from private_system import in_private_system
from web import plain_web

from pyplay.remote.module_utils.module import call

if TYPE_CHECKING:
    from collections.abc import Iterator

MODULES = Path(__file__).resolve().parents[2] / "modules"
SYSTEM_DIRECTORIES = ("/etc", "/run", "/usr/sbin", "/sbin", "/usr/local/etc", "/usr/local/sbin", "/sys/fs")


class RunModule(Protocol):
    """Runs a module with the given options and returns its result."""

    def __call__(self, name: str, /, *, check: bool = False, diff: bool = False, **args: Any) -> dict[str, Any]: ...


def load_module(name: str) -> Any:
    """Import a module's file under a name of its own (`copy` and `tempfile` are modules of Python, too)."""
    spec = importlib.util.spec_from_file_location("pyplay_module_" + name, MODULES / (name + ".py"))
    assert spec is not None
    assert spec.loader is not None
    loaded = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(loaded)
    return loaded


def run_module(name: str, /, *, check: bool = False, diff: bool = False, **args: Any) -> dict[str, Any]:
    """Run a module and return its result without `invocation`."""
    loaded = load_module(name)
    given = {key: str(value) if isinstance(value, Path) else value for key, value in args.items()}
    given.update(_ansible_check_mode=check, _ansible_diff=diff)
    result = call(loaded.run, loaded.OPTIONS, given, name)
    assert "module_args" in result.pop("invocation")
    return result


@pytest.fixture
def module() -> Iterator[RunModule]:
    """Run a module; directory and umask are put back afterwards."""
    directory = Path.cwd()
    mask = os.umask(0o022)
    yield run_module
    os.umask(mask)
    os.chdir(directory)


@pytest.fixture
def private_module(tmp_path: Path) -> RunModule:
    """Run a module in a private system whose `SYSTEM_DIRECTORIES` are those below `tmp_path`."""

    def run(name: str, /, **args: Any) -> dict[str, Any]:
        def work() -> dict[str, Any]:
            os.umask(0o022)
            return run_module(name, **args)

        return in_private_system(tmp_path, SYSTEM_DIRECTORIES, work)

    return run


@pytest.fixture
def load() -> Any:
    """Return a function that imports a module's file."""
    return load_module


@pytest.fixture
def programs(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A directory that is first on the PATH."""
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    return tmp_path


@pytest.fixture(scope="module")
def site() -> Iterator[str]:
    with plain_web() as address:
        yield address


@pytest.fixture
def link(tmp_path: Path) -> Path:
    """A link to the file `real` beside it."""
    (tmp_path / "real").write_text("old\n")
    (tmp_path / "real").chmod(0o644)
    (tmp_path / "link").symlink_to("real")
    return tmp_path / "link"
