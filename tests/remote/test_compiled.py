"""Hosts with the controller's Python version get bytecode, and others get source. The results are the same."""

from __future__ import annotations

import json
import subprocess
import sys
from contextlib import asynccontextmanager
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from hosts import PYTHONS, builder, drive, local_options, write_module
from standins import SHEBANG
from waiting import PATIENCE

import pyplay.remote
from pyplay.remote.bootstrap import BOOTSTRAP
from pyplay.remote.sources import Sources
from pyplay.transport.connection.local import LocalConnection
from pyplay.transport.shipping.client import RunnerClient
from pyplay.transport.shipping.interpreter import parse_hello
from pyplay.transport.shipping.parts import Part
from pyplay.transport.shipping.payload import runner_payload
from pyplay.transport.shipping.prepared import BYTECODE, compile_pyc
from pyplay.transport.shipping.result import parse_result
from pyplay.transport.shipping.search import builtin_directory

if TYPE_CHECKING:
    from collections.abc import AsyncIterator, Iterator

THEIRS = """
import sys
from pyplay.remote.module_utils import flags, options
OPTIONS = {"options": {}}
def run(module):
    loader = options.__spec__.loader
    text = loader.get_source(options.__name__) if hasattr(loader, "codes") else None
    return {"source": text is not None, "file": options.options_of.__code__.co_filename}
if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main
    main(run, OPTIONS)
"""
BROKEN = "import sys\nfrom pyplay.remote.module_utils import options\noptions.options_of(3)\n"
RESPAWNS = """
import sys
from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.common.respawn import has_respawned, respawn_module
module = AnsibleModule({"python": {}})
if not has_respawned():
    respawn_module(module.params["python"])
module.exit_json(python=sys.executable)
"""
# This Python, but it reports another bytecode tag.
OTHER_PYTHON = f"""{SHEBANG}
import os, sys
os.execv(sys.executable, [sys.executable, *(word.replace(".cache_tag", ".name") for word in sys.argv[1:])])
"""


class FarConnection(LocalConnection):
    has_high_latency = True


@asynccontextmanager
async def client_on(python: str, kind: type[LocalConnection] = LocalConnection) -> AsyncIterator[RunnerClient]:
    """Yield a Runner on this machine."""
    connection = kind(local_options())
    client = await RunnerClient.start(connection, None, python, host="h", address="a")
    try:
        yield client
    finally:
        await client.close()
        await connection.close()


def call_on(
    python: str,
    library: Path,
    *calls: tuple[str, dict[str, Any], dict[str, str]],
    kind: type[LocalConnection] = LocalConnection,
) -> list[dict[str, Any]]:
    """Return the results of these calls (module, arguments, environment) in one Runner."""

    async def go() -> list[dict[str, Any]]:
        modules = builder(library)
        async with client_on(python, kind) as client:
            return [
                parse_result(await client.call(modules.build(name), args, environment=environment))
                for name, args, environment in calls
            ]

    return drive(go())


@pytest.mark.parametrize("python", PYTHONS, ids=lambda path: path.parts[-3])
def test_a_host_says_which_bytecode_it_has(python: Path) -> None:
    command = [str(python), "-I", "-S", "-c", BOOTSTRAP, "MARKER"]
    done = subprocess.run(command, input=b"", capture_output=True, check=False, timeout=PATIENCE)
    line = done.stdout.decode().strip().removeprefix("MARKER ")
    found = parse_hello(line, None)
    assert (found.bytecode == BYTECODE) is (found.version[:2] == sys.version_info[:2])


@pytest.fixture
def _keeping(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Have compiled code kept in a directory of the test's own."""
    # These are Python's own settings (-B and -X pycache_prefix); no code is replaced.
    monkeypatch.setattr(sys, "dont_write_bytecode", False)
    monkeypatch.setattr(sys, "pycache_prefix", str(tmp_path / "kept"))
    runner_payload.cache_clear()
    Part.of_builtin.cache_clear()
    yield
    runner_payload.cache_clear()
    Part.of_builtin.cache_clear()


@pytest.mark.long
@pytest.mark.usefixtures("_keeping")
@pytest.mark.equipped
def test_a_module_respawns_under_any_python_after_its_imports_came_as_bytecode(tmp_path: Path) -> None:
    write_module(tmp_path, "theirs.py", "from ansible.module_utils.basic import *\nAnsibleModule({}).exit_json()\n")
    write_module(tmp_path, "respawns.py", RESPAWNS)
    pythons = [str(PYTHONS[0]), str(PYTHONS[-1])]
    calls = [("respawns", {"python": python}, dict[str, str]()) for python in pythons]
    first, *respawned, last = call_on(sys.executable, tmp_path, ("theirs", {}, {}), *calls, ("theirs", {}, {}))
    assert [result.get("python", result) for result in respawned] == pythons
    assert first == last


@pytest.mark.long
@pytest.mark.usefixtures("_keeping")
def test_bytecode_and_source_give_the_same_results(tmp_path: Path) -> None:
    write_module(tmp_path, "theirs.py", THEIRS)
    write_module(tmp_path, "broken.py", BROKEN)
    calls = [
        ("theirs", {}, {}),
        ("ping", {"data": "shared"}, {}),
        ("stat", {"path": "/"}, {}),
        ("setup", {"gather_subset": ["!all", "!min", "python"]}, {}),
        ("ping", {"data": "fresh"}, {"PYTHONWARNINGS": "error"}),
        ("theirs", {}, {"PYTHONWARNINGS": "error"}),
        ("broken", {}, {}),
    ]
    with_code = call_on(sys.executable, tmp_path, *calls)
    other = write_module(tmp_path / "bin", "python", OTHER_PYTHON)
    other.chmod(0o755)
    with_source = call_on(str(other), tmp_path, *calls)
    assert with_code[0].pop("source") is False
    assert with_source[0].pop("source") is True
    assert with_code[0]["file"] == with_source[0]["file"] == "pyplay/remote/module_utils/options.py"
    broken, told = (results.pop()["exception"].splitlines() for results in (with_code, with_source))
    assert [line for line in broken if " line " in line] == [line for line in told if " line " in line]
    for results in (with_code, with_source):
        results[2]["stat"].pop("atime")
        results[5].pop("file")  # in a directory of its own
    assert json.dumps(with_code, sort_keys=True) == json.dumps(with_source, sort_keys=True)


@pytest.mark.long
@pytest.mark.usefixtures("_keeping")
def test_a_far_host_gets_the_short_source_at_once(tmp_path: Path) -> None:
    write_module(tmp_path, "theirs.py", THEIRS)
    assert call_on(sys.executable, tmp_path, ("theirs", {}, {}), kind=FarConnection)[0]["source"] is True


@pytest.mark.long
@pytest.mark.usefixtures("_keeping")
def test_source_is_sent_if_bytecode_cannot_be_cached(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    write_module(tmp_path, "theirs.py", THEIRS)
    monkeypatch.setattr(sys, "dont_write_bytecode", True)  # Python's own -B
    assert call_on(sys.executable, tmp_path, ("theirs", {}, {}))[0]["source"] is True


@pytest.mark.long
@pytest.mark.usefixtures("_keeping")
def test_a_host_that_gets_code_compiles_nothing() -> None:
    told = 'import sys;sys.addaudithook(lambda event,about:event=="compile"and sys.stderr.write(str(about[1])+"\\n"));'
    command = [sys.executable, "-I", "-S", "-c", told + BOOTSTRAP, "MARKER"]
    runs = [
        subprocess.run(
            command, input=runner_payload(compiled=compiled), capture_output=True, check=True, timeout=PATIENCE
        )
        for compiled in (False, True)
    ]
    assert "pyplay/remote/runner.py" in runs[0].stderr.decode()
    assert runs[1].stderr == b""
    assert [part.name for part in builder().build("setup").parts if part.source and not part.code] == []


def test_a_part_is_loaded_in_the_form_that_arrived_last() -> None:
    sources = Sources()
    for text, compiled in (("a = 1", True), ("a = 2", False), ("a = 3", True)):
        code = compile(text, "part", "exec")
        sources.codes.clear()
        sources.add_part("digest", compile_pyc(text.encode(), "part") if compiled else text.encode(), compiled)
        assert sources.code("digest", "part").co_consts[0] == code.co_consts[0]


def test_a_package_can_be_imported_by_the_name_of_its_file(tmp_path):
    write_module(tmp_path / "module_utils" / "pack", "__init__.py", "ANSWER = '{\"answer\": 42}'\n")
    text = "from ansible.module_utils.pack.__init__ import ANSWER\nprint(ANSWER)\n"
    module = builder().build_file(write_module(tmp_path / "library", "theirs.py", text))

    async def go():
        async with client_on(sys.executable) as client:
            return parse_result(await client.call(module, {}))

    assert drive(go())["answer"] == 42


@pytest.mark.long
@pytest.mark.equipped
def test_the_oldest_python_compiles_all_code_for_hosts() -> None:
    sources = [*Path(pyplay.remote.__file__).parent.rglob("*.py"), *builtin_directory().rglob("*.py")]
    code = "import sys\nfor path in sys.argv[1:]: compile(open(path, 'rb').read(), path, 'exec')"
    done = subprocess.run([PYTHONS[0], "-c", code, *sources], capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (0, "")
