"""What the Runner does before it forks never shows in a call."""

import os
import subprocess
import sys
import time
from contextlib import asynccontextmanager
from pathlib import Path

import pytest
from hosts import OLDEST_AND_NEWEST, builder, drive, runner, write_module
from waiting import wait_until

from pyplay.remote.libraries import SETTLED_AFTER, SUBMODULES
from pyplay.transport.shipping.build import KEPT_LIBRARIES
from pyplay.transport.shipping.result import parse_result

HEAD = "import json, os, sys\n"
LIBRARY = """
import os
from .inner import VERSION
try:
    from extra import EXTRA
except ImportError:
    EXTRA = None
IMPORTER, CALLS = os.getpid(), []
"""
USER = """
import {0} as library, {0}.inner
library.CALLS.append(1)
assert library.CALLS == [1]
print(json.dumps(dict(kept=library.IMPORTER != os.getpid(), version=library.VERSION, extra=library.EXTRA)))
"""


@asynccontextmanager
async def calls(directory: Path, python: object = sys.executable):
    """Yield a function that runs a module's text, always in the same Runner or its successors."""
    async with runner(str(python)) as client:

        async def call(text: str, project: str = "", **options):
            write_module(directory / project / "library", "probe.py", HEAD + text)
            module = builder(directory / project / "library").build("probe")
            return parse_result(await client.call(module, {}, **options))

        yield call


def install(directory: Path, name: str, version: int) -> None:
    write_module(directory / name, "__init__.py", LIBRARY)
    write_module(directory / name, "inner.py", f"VERSION = {version}\n")


@pytest.fixture(params=OLDEST_AND_NEWEST, ids=lambda path: path.parts[-3])
def host(request, tmp_path, monkeypatch) -> tuple[Path, Path]:
    """Return a Python and its site-packages, which has stand-ins for `yaml` and for an unknown library."""
    monkeypatch.delenv("PYTHONPATH", raising=False)
    subprocess.run([request.param, "-m", "venv", "--without-pip", tmp_path / "venv"], check=True)
    packages = next(tmp_path.glob("venv/lib/*/site-packages"))
    for name in ("yaml", "unknown"):
        install(packages, name, 1)
    write_module(packages / "idna", "__init__.py", "import os\nos._exit(3)\n")
    assert wait_until(lambda: time.time() > packages.stat().st_ctime + SETTLED_AFTER)
    return tmp_path / "venv/bin/python", packages


def test_both_sides_know_the_same_libraries() -> None:
    assert set(KEPT_LIBRARIES) == set(SUBMODULES)


def test_each_call_executes_a_projects_parts_anew(tmp_path) -> None:
    text = f"import os\nSEEN = [os.environ.get('TOKEN'), os.path.exists('{tmp_path}/flag')]\n"
    write_module(tmp_path / "module_utils", "thing.py", text)
    probe = "from ansible.module_utils.thing import SEEN\nprint(json.dumps(dict(seen=SEEN)))\nSEEN.append(1)\n"

    async def go() -> None:
        async with calls(tmp_path) as call:
            assert await call(probe) == {"seen": [None, False]}
            (tmp_path / "flag").touch()
            assert await call(probe, environment={"TOKEN": "t"}) == {"seen": ["t", True]}

    drive(go())


def test_parts_are_compiled_before_the_fork(tmp_path) -> None:
    write_module(tmp_path / "module_utils", "thing.py", "try:\n    import missing\nexcept ImportError:\n    pass\n")
    probe = """
compiled = []
sys.addaudithook(lambda event, args: event == "compile" and compiled.append(args[1]))
from ansible.module_utils import thing
print(json.dumps(dict(compiled=compiled)))
"""

    async def go() -> None:
        async with calls(tmp_path) as call:
            assert await call(probe) == {"compiled": []}

    drive(go())


def test_a_projects_part_still_wins_after_ours_was_imported(tmp_path) -> None:
    write_module(tmp_path / "own/module_utils", "errors.py", "OWN = 1\n")
    probe = "from ansible.module_utils import errors\nprint(json.dumps(dict(own=hasattr(errors, 'OWN'))))\n"

    async def go() -> None:
        async with calls(tmp_path) as call:
            for project in ("own", "plain", "own", "plain"):
                assert await call(probe, project) == {"own": project == "own"}

    drive(go())


@pytest.mark.long
def test_only_known_libraries_are_kept_and_only_for_those_who_would_find_them(tmp_path, host) -> None:
    install(tmp_path / "other", "yaml", 7)

    async def go() -> None:
        async with calls(tmp_path, host[0]) as call:
            assert [(await call("import idna"))["rc"] for _ in range(3)] == [3] * 3
            assert [(await call(USER.format("yaml")))["kept"] for _ in range(3)] == [False, True, True]
            assert [(await call(USER.format("unknown")))["kept"] for _ in range(3)] == [False] * 3
            assert await call("print(json.dumps(dict(has='yaml' in sys.modules)))") == {"has": False}
            assert (await call(f"sys.path.insert(0, '{tmp_path}/other')" + USER.format("yaml")))["version"] == 7
            assert not (await call(USER.format("yaml"), environment={"OPENSSL_CONF": os.devnull}))["kept"]

    drive(go())


@pytest.mark.long
@pytest.mark.parametrize(
    ("script", "expected"),
    [
        ("echo VERSION = 22 >yaml/inner.py", {"version": 22}),
        ("echo EXTRA = 3 >extra.py", {"extra": 3}),
        ("rm -r yaml", {"failed": True}),
    ],
)
def test_the_next_call_sees_a_change_of_a_kept_library(tmp_path, host, script, expected) -> None:
    async def go() -> None:
        async with calls(tmp_path, host[0]) as call:
            assert [await call(USER.format("yaml")) for _ in range(2)][-1]["kept"]
            await call(f"os.chdir({str(host[1])!r}); os.system({script!r}); print('{{}}')")
            assert expected.items() <= (await call(USER.format("yaml"))).items()

    drive(go())


@pytest.mark.long
def test_children_draw_different_keys_from_a_kept_cryptography(tmp_path, monkeypatch) -> None:
    monkeypatch.delenv("PYTHONPATH", raising=False)
    probe = """
from cryptography.hazmat.primitives.asymmetric import ec
key = ec.generate_private_key(ec.SECP256R1()).private_numbers().private_value
print(json.dumps(dict(key=str(key), kept="cryptography.x509" in sys.modules)))
"""

    async def go() -> None:
        async with calls(tmp_path) as call:
            keys = []
            while len(keys) < 4:
                result = await call(probe)
                keys += [result["key"]] if result["kept"] else []
            assert len(set(keys)) == 4

    drive(go())
