"""The cases in tests/ledger/resources, and the machine on which one of them runs: this one, or a host of the lab."""

from __future__ import annotations

import contextlib
import json
import os
import shlex
import shutil
import sys
from dataclasses import dataclass
from pathlib import Path
from types import SimpleNamespace
from typing import TYPE_CHECKING, Any

import pytest
import yaml
from hosts import IS_DEBIAN_13, LAB, LAB_DIR, OLDEST_AND_NEWEST, lab_options, local_options
from starts import run_command

from pyplay.ledger.resources.declarations import Declarations
from pyplay.state.calls.examine import Finding, Terms, examine
from pyplay.state.plan.model.steps import Call
from pyplay.transport.connection.open import Connector
from pyplay.transport.shipping.build import ModuleBuilder
from pyplay.transport.shipping.client import RunnerClient
from pyplay.transport.shipping.result import parse_result
from pyplay.transport.shipping.search import ModuleSearch

if TYPE_CHECKING:
    import subprocess
    from collections.abc import AsyncIterator

FOLDER = Path(__file__).parents[1] / "ledger" / "resources"
HOST = "h2"
ADDRESS = f"198.18.0.{10 + int(HOST[1:])}"
BUILDER = ModuleBuilder(ModuleSearch(None, [str(FOLDER)]))
ACCESS = SimpleNamespace(builder=BUILDER, declarations=Declarations.load([str(FOLDER)]))
CALLS: dict[str, Any] = yaml.safe_load((FOLDER / "calls.yml").read_text())
UNTRIED = {"dnf5"}
"""The modules without a case, because Debian lacks their program. `modules/test_dnf5.py` uses a stand-in."""
_KEYS = {"setup", "expect", "race", "synonyms", "moves", "withdraws", "lab", "long", "programs"}


def call_of(case: dict[str, Any]) -> tuple[str, dict[str, Any]]:
    (name,) = case.keys() - _KEYS
    return name, case[name]


def rows(cases: dict[str, Any], having: str = "") -> list[Any]:
    """Return the cases that have the key `having` as parameters with their marks."""

    def marks(case: dict[str, Any]) -> list[Any]:
        missing = [name for name in case.get("programs", ()) if not shutil.which(name)]
        missing += ["the lab"] if case.get("lab") and not LAB else []
        named = [getattr(pytest.mark, name) for name in ("lab", "long") if case.get(name)]
        return [*named, pytest.mark.skipif(bool(missing), reason=f"needs {', '.join(missing)}")]

    possible = {name: case for name, case in cases.items() if not (IS_DEBIAN_13 and "apt_key" in case)}
    return [
        pytest.param(case, id=name, marks=marks(case))
        for name, case in possible.items()
        if not having or having in case
    ]


class Machine:
    """Where a case runs. `case` has the directory in place of $D."""

    def __init__(self, case: dict[str, Any], scratch: Path) -> None:
        self.lab = bool(case.get("lab"))
        self.directory = "/srv/case" if self.lab else str(scratch / "case")
        self.case = json.loads(json.dumps(case).replace("$D", self.directory))
        own = {"HOME": self.directory, "PATH": f"{self.directory}/bin:{os.environ['PATH']}"}
        self.environment = {} if self.lab else own

    def command(self, script: str) -> str:
        """Return a command line for this machine that runs `script` where the case runs."""
        whole = f"D={self.directory}\n{(FOLDER / 'prelude.sh').read_text()}\nmkdir -p $D; cd $D\n{script}"
        there = ["env", f"LAB_DIR={LAB_DIR}", str(LAB), "exec", HOST, "--"] if self.lab else []
        return shlex.join([*there, "sh", "-c", whole])

    def shell(self, script: str) -> str:
        done = run_command(["sh", "-c", self.command(script)])
        assert done.returncode == 0, done.stderr
        return done.stdout

    def start_over(self) -> None:
        self.shell(f"find . -mindepth 1 -delete\n{self.case.get('setup', '')}")

    def files(self) -> str:
        """Return what changes when any file of the case, or any setting of a lab host, is touched."""
        more = "/etc /home /var/lib/dpkg/status /var/spool" if self.lab else ""
        caches = r"\( -path ./root -o -path './.*' -o -name .svn \)"  # those of dnf, pip and svn
        return self.shell(f"find . {more} {caches} -prune -o ! -type d -printf '%p %i %m %U %T@\\n'")

    @contextlib.asynccontextmanager
    async def connect(self) -> AsyncIterator[Caller]:
        """Yield a way to call modules; on this machine they run under the oldest Python."""
        options = lab_options(host=HOST, address=ADDRESS, user="root") if self.lab else local_options()
        python = None if self.lab or not OLDEST_AND_NEWEST else str(OLDEST_AND_NEWEST[0])
        async with contextlib.AsyncExitStack() as stack:
            connector = Connector()
            stack.push_async_callback(connector.close)
            client = await RunnerClient.start(await connector.open(options), None, python)
            stack.push_async_callback(client.close)
            yield Caller(client, self.environment)


@dataclass
class Caller:
    """Probes calls over a real Runner."""

    client: RunnerClient
    environment: dict[str, str]

    async def module(self, name: str, args: Any, *, examiner: Any, check_mode: bool = False) -> dict[str, Any]:
        module, terms = examiner(BUILDER.build(name), ACCESS)
        given = {key: value for key, value in args.items() if value is not None} | {"_ansible_check_mode": check_mode}
        return parse_result(await self.client.call(module, given, terms=terms, environment=self.environment))

    def declaration(self, name: str) -> Any:
        return ACCESS.declarations.get(name)

    async def probe(self, name: str, args: Any) -> Finding:
        finding = await examine(self, name, args, Terms(), check_mode=True)
        assert not finding.result.get("failed"), finding.result
        assert not finding.result.get("warnings")
        return finding

    async def run(self, name: str, args: Any, planned: Finding | None = None, **terms: Any) -> Finding:
        approved = planned and Call(
            module=name, args=args, changed=planned.result["changed"], resources=planned.resources
        )
        return await examine(self, name, args, Terms(approved=approved, **terms))


class Project:
    """The playbook of a case, for the command line."""

    def __init__(self, machine: Machine, scratch: Path) -> None:
        self.directory = scratch / "project"
        shutil.copytree(FOLDER / "library", self.directory / "library")
        shutil.copy(FOLDER / "resources.yml", self.directory)
        login = {
            "ansible_host": ADDRESS,
            "ansible_user": "root",
            "ansible_ssh_private_key_file": f"{LAB_DIR}/id_ed25519",
            "ansible_ssh_common_args": f"-o UserKnownHostsFile={LAB_DIR}/known_hosts",
        }
        local = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
        play = {
            "hosts": "one",
            "gather_facts": False,
            "environment": machine.environment,
            "tasks": machine.case["tasks"],
        }
        files = {
            "hosts.yml": json.dumps({"all": {"hosts": {"one": login if machine.lab else local}}}),
            "site.yml": "- import_playbook: play.yml",
            "play.yml": yaml.safe_dump([play]),
        }
        for name, text in (files | machine.case.get("files", {})).items():
            (self.directory / name).parent.mkdir(parents=True, exist_ok=True)
            (self.directory / name).write_text(text)

    def pyplay(self, *words: str, **variables: str) -> subprocess.CompletedProcess[str]:
        environment = {"PATH": os.environ["PATH"], "HOME": str(self.directory), "LC_ALL": "C.UTF-8"} | variables
        command = [sys.executable, "-m", "pyplay", *words]
        return run_command(command, cwd=self.directory, env=environment)

    def plan(self) -> dict[str, Any]:
        """Save a plan as x.plan, and return its steps by the names of their tasks."""
        done = self.pyplay("plan", "-i", "hosts.yml", "site.yml", "--json", "-o", "x.plan")
        assert done.returncode == 0, done.stdout + done.stderr
        return {step["task"]: step for step in json.loads(done.stdout)["groups"][0]["steps"]}

    def changed(self, *words: str) -> dict[str, bool]:
        """Run a command, and return for each task whether it changed something."""
        done = self.pyplay(*words)
        assert done.returncode == 0, done.stdout + done.stderr
        return {task.partition("]")[0]: "\nchanged: " in task for task in done.stdout.split("TASK [")[1:]}
