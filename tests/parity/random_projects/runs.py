"""Runs a project through ansible-core and through pyplay, and compares what both print."""

from __future__ import annotations

import hashlib
import json
import os
import shutil
import subprocess
import sys
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from agreed import Comparison, rules
from random_projects import compare
from random_projects.compare import Difference, first_difference, read
from random_projects.documented import documented
from random_projects.old_release import comparable, documented_for_old

if TYPE_CHECKING:
    from random_projects.generate import Project

HERE = Path(__file__).parent
ENVIRONMENT = {
    "ANSIBLE_NOCOLOR": "1",
    "LC_ALL": "C.UTF-8",
    "TZ": "UTC",
    "ANSIBLE_RETRY_FILES_ENABLED": "0",
    "ANSIBLE_HOST_KEY_CHECKING": "0",
}
CHEAPER_CORE = {
    "ANSIBLE_PIPELINING": "1",
    "ANSIBLE_CONFIG": str(HERE / "core_site/ansible.cfg"),
    "PYTHONPATH": str(HERE / "core_site"),
}


class Output(NamedTuple):
    """What a run printed, with `DIR` for the project's directory."""

    code: int
    stdout: str
    stderr: str


class Server:
    """One implementation, which runs projects below `directory`; it is started for the first of them."""

    def __init__(self, python: str, name: str, directory: Path, environment: dict[str, str]) -> None:
        self._command = [python, str(HERE / "server.py"), name]
        self._directory = directory
        self._environment = environment
        self._process: subprocess.Popen[str] | None = None

    def _start(self) -> subprocess.Popen[str]:
        home = self._directory / "home"
        home.mkdir(parents=True, exist_ok=True)
        inherited = {k: v for k, v in os.environ.items() if not k.startswith(("ANSIBLE_", "PYPLAY_", "PYTHONPATH"))}
        environment = inherited | ENVIRONMENT | self._environment | {"HOME": str(home)}
        return subprocess.Popen(
            self._command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, env=environment, cwd=home
        )

    def close(self) -> None:
        """End the process."""
        if self._process is not None:
            self._process.communicate()

    def run(self, project: Project) -> Output:
        """Return what is printed for `project`."""
        directory = self._directory / "p"
        shutil.rmtree(directory, ignore_errors=True)
        for name, text in project.texts().items():
            path = directory / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text, encoding="utf-8")
        arguments = ["-v", "-i", "hosts.yml", *project.arguments, "site.yml"]
        request = {"directory": str(directory), "results": str(self._directory), "arguments": arguments}
        process = self._process = self._process or self._start()
        assert process.stdin is not None
        assert process.stdout is not None
        process.stdin.write(json.dumps(request) + "\n")
        process.stdin.flush()
        code = int(process.stdout.readline())
        stdout, stderr = (
            (self._directory / name).read_text(encoding="utf-8", errors="replace").replace(str(directory), "DIR")
            for name in ("stdout", "stderr")
        )
        return Output(code, stdout, stderr)


class Pair:
    """Both implementations; `oracle` is the directory with ansible-playbook, and `cache` keeps its outputs between runs.

    If `old` is true, the oracle is ansible-core 2.16, and pyplay runs with `compat = 2.16`.
    """

    def __init__(self, directory: Path, oracle: str, cache: Path | None = None, *, old: bool = False) -> None:
        shebang = (Path(oracle) / "ansible-playbook").read_text(encoding="utf-8").partition("\n")[0]
        self.core = Server(shebang.removeprefix("#!").strip(), "core", directory, CHEAPER_CORE)
        self.pyplay = Server(sys.executable, "pyplay", directory, {"PYPLAY_COMPAT": "2.16"} if old else {})
        self._oracle, self._old = oracle, old
        self._cache = cache or directory / "cache"
        self._cache.mkdir(parents=True, exist_ok=True)

    def close(self) -> None:
        """End both processes."""
        self.core.close()
        self.pyplay.close()

    def expected(self, project: Project) -> Output:
        """Return what ansible-core prints for `project`, from the cache if it is there."""
        path = (
            self._cache
            / hashlib.sha256(json.dumps([project.files, project.arguments], default=str).encode()).hexdigest()
        )
        if not path.exists():
            partial = path.with_suffix(f".{os.getpid()}")
            partial.write_text(json.dumps(self.core.run(project)), encoding="utf-8")
            partial.replace(path)
        return Output(*json.loads(path.read_text(encoding="utf-8")))

    def difference(self, project: Project) -> Difference | None:
        """Return where pyplay first differs from ansible-core on `project`."""
        ours = read(*self.pyplay.run(project))
        comparison = Comparison(self._oracle, project.texts(), project.arguments, ours, rules(compare, comparable))
        if comparison.has_agreed:
            return None
        core = read(*self.expected(project))
        if self._old:
            core, ours = comparable(core), comparable(ours)
        difference = first_difference(core, ours, ordered=project.ordered)
        if difference is None:
            comparison.agrees()
        explain = documented_for_old if self._old else documented
        return difference and replace(difference, documented=explain(project, core, ours))
