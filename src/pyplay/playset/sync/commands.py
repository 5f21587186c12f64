"""Run `pyplay plan`, `apply`, `playbook` and `destroy` for one application, and write the files that they need."""

from __future__ import annotations

import json
import os
import re
import tempfile
from collections.abc import Callable, Mapping, Sequence
from functools import cached_property
from pathlib import Path
from typing import IO, Any

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source.shapes import is_list, is_map
from pyplay.language.templating.syntax import has_template
from pyplay.playset.application import Application, passed_parameters
from pyplay.playset.clashes import Clashes
from pyplay.playset.definition.model import Playset
from pyplay.playset.errors import PlaysetError
from pyplay.playset.programs import file_lock
from pyplay.playset.rollout.state import Health, JobEnd
from pyplay.playset.search_paths import SearchPaths, requirements_directory, search_paths
from pyplay.playset.snapshots import Snapshots, file_in, staging_directory
from pyplay.playset.sync.outcomes import plan_outcome, run_outcome
from pyplay.playset.values import digest, encode, is_tagged, to_yaml
from pyplay.report.output import Output
from pyplay.state.plan.render.plan_text import PlanText
lazy from pyplay.playset.sync.children import Children
lazy from pyplay.state.plan.model.schema import OrphansDocument, PlanDocument

_SYNTAX = frozenset({"true", "false", "none", "True", "False", "None"})  # Jinja cannot assign to these


@dataclass(frozen=True)
class Setup:
    """The settings that the commands of all applications share.

    Attributes:
        directory: Contains one directory per playset, with its logs and snapshots.
        snapshots: Returns a playset's snapshots, the stored copies of its playbooks' files.
        inventory: Returns the inventory sources to use, given an application's `inventory` setting.
        options: The connection and password options from the command line, which are passed on.
        search_paths: The controller's own directories with roles and collections.
        warn: Shows a warning.
    """

    directory: Path
    snapshots: Callable[[Playset], Snapshots]
    inventory: Callable[[Sequence[str]], Sequence[str]]
    options: Sequence[str]
    search_paths: SearchPaths
    warn: Callable[[Diagnostic], None]


class CommandError(Exception):
    """A command of an application failed. `outcome` describes the failure."""

    def __init__(self, outcome: JobEnd) -> None:
        super().__init__(outcome.reason)
        self.outcome = outcome


@dataclass(frozen=True)
class Commands:
    """Runs pyplay commands for one application. Any method may raise CommandError, AuthorError or OSError.

    `scratch` is a directory for temporary files. `lock` is the file descriptor of the application's lock, which the
    child processes inherit.
    """

    setup: Setup
    children: Children
    playset: Playset
    application: Application
    scratch: Path
    log: Path
    lock: int

    def plan(self, *, save: bool = False, prune: bool = False, stack: str = "") -> PlanDocument:
        """Run `pyplay plan` and return its JSON document. If `save` is true, keep the plan file for `apply`.

        `stack` is needed if the ledger still has the application's resources under an old name. `prune` removes
        orphans even if the playset does not.
        """
        stack = stack or self.application.name
        args = ["plan", "--json", f"--stack={stack}", *self._selection(), str(self._playbook)]
        args += [f"--output={self.scratch}/plan"] * save + ["--prune"] * (prune or self.playset.prune_resources)
        return self._plan(args)

    def _plan(self, args: list[str]) -> PlanDocument:
        with tempfile.TemporaryFile() as out:
            code, errors = self._run([*args, *self.setup.options], self._search_paths, out=out)
            out.seek(0)
            try:
                document = json.load(out)
            except ValueError as error:
                raise CommandError(run_outcome(code or 1, errors, ())) from error
        with self.log.open("a", encoding="utf-8") as log:
            PlanText(Output(log.write, log.write)).write(document)
        _require_success(plan_outcome(document))
        _require_success(run_outcome(code, errors, ()))
        return document

    def apply(self) -> JobEnd:
        """Apply the saved plan."""
        args = ["apply", f"--in-playset={self._snapshot}", self._lock_timeout_option, f"{self.scratch}/plan"]
        return self._on_hosts(args, self._search_paths)

    def destroy(self) -> JobEnd:
        """Remove all resources that the ledger records for the application."""
        args = ["destroy", "--auto-approve", self._lock_timeout_option, *self._destroy_options()]
        return self._on_hosts(args, self._search_paths)

    def plan_destroy(self) -> OrphansDocument:
        """Return the JSON document of the removals that `destroy` would make."""
        return self._plan(["plan", "--destroy", "--json", *self._destroy_options()])["orphans"]

    def _destroy_options(self) -> list[str]:
        return [f"--stack={self.application.name}", *self._inventory(), self._variables()]

    def play(self, play: Mapping[str, Any], timeout: float | None = None, *, is_check: bool = False) -> JobEnd:
        """Run `play` on the application's hosts.

        The play is written to a file next to the playbook, so that it finds the same roles and variables. A health
        check stays out of the history: its file is new in each snapshot, so no later check would end its failure.
        """
        plays = [{"hosts": "{{ playset_hosts }}", **play}]
        path = self._playbook.with_name(f".pyplay-{digest(plays)}.yml")
        (self.scratch / "play.yml").write_text(to_yaml(plays))
        (self.scratch / "play.yml").replace(path)
        environ = {**self._search_paths, "PYPLAY_LEDGER": "never"} | ({"PYPLAY_HISTORY": "false"} if is_check else {})
        return self._on_hosts(["playbook", *self._selection(), str(path)], environ, timeout)

    def _on_hosts(self, args: list[str], environ: Mapping[str, str], timeout: float | None = None) -> JobEnd:
        code, output = self._run([*args, *self.setup.options], environ, timeout)
        return _require_success(run_outcome(code, output, set(self.application.hosts)))

    def _run(
        self, args: list[str], environ: Mapping[str, str], timeout: float | None = None, out: IO[bytes] | None = None
    ) -> tuple[int, str]:
        timeout = timeout or self.playset.timeout
        return self.children.run(args, self.log, lock=self.lock, timeout=timeout, environ=environ, out=out)

    @property
    def _lock_timeout_option(self) -> str:
        return f"--lock-timeout={self.playset.timeout / 2:g}"

    def _inventory(self) -> list[str]:
        return [f"--inventory={source}" for source in self.setup.inventory(self.application.spec["inventory"])]

    def _selection(self) -> list[str]:
        """Return the options for hosts and variables. Their values go through files, never the command line."""
        application = self.application
        unsafe_names = [
            host
            for host in application.hosts
            if not re.fullmatch(r"[\w.][\w.@/%+=-]*|[\da-fA-F]*:[\da-fA-F]*:[\w:.%]*", host)
        ]
        if unsafe_names or not application.hosts:
            message = (
                f"the host name {unsafe_names[0]!r} would be read as a pattern"
                if unsafe_names
                else "no host matches it"
            )
            raise PlaysetError.of("playset-hosts", message, help="correct the inventory")
        (self.scratch / "hosts").write_text("\n".join(application.hosts), encoding="utf-8")
        return [*self._inventory(), f"--limit=@{os.path.relpath(self.scratch)}/hosts", self._variables()]

    def _variables(self) -> str:
        (self.scratch / "vars.yml").write_text(to_yaml(extra_variables(self.playset.name, self.application)))
        return f"--extra-vars=@{self.scratch}/vars.yml"

    @cached_property
    def _snapshot(self) -> Path:
        return self.setup.snapshots(self.playset).restore(self.application)

    @cached_property
    def _playbook(self) -> Path:
        return file_in(self._snapshot, self.application.spec, self.application.spec["playbook"]["path"])

    @cached_property
    def _search_paths(self) -> dict[str, str]:
        """The environment variables with which a child finds the application's required roles and collections.

        The first use installs the requirements, once per snapshot.
        """
        spec, snapshot = self.application.spec, self._snapshot
        paths = search_paths(snapshot, self._playbook, spec["requirements"], self.setup.search_paths)
        if spec["requirements"]:
            target = requirements_directory(snapshot, spec["requirements"])
            with file_lock(snapshot.with_suffix(".lock")):
                if not target.is_dir():
                    with staging_directory(target) as staging:
                        args = ["install", f"--requirements={file_in(snapshot, spec, spec['requirements'])}"]
                        _require_success(run_outcome(*self._run([*args, f"--path={staging}"], {}), ()))
                    # The reconcile could not look into these roles.
                    clashes = Clashes(self.setup.warn, self.setup.search_paths)
                    clashes.check_playbook(self.application, self.setup.snapshots(self.playset))
        return paths.environ()


def _require_success(outcome: JobEnd) -> JobEnd:
    if outcome.health is not Health.HEALTHY:
        raise CommandError(outcome)
    return outcome


def extra_variables(playset: str, application: Application) -> dict[str, Any]:
    """Return the parameters that are passed, the template's `vars`, and the `playset_*` variables."""
    parameters, passed = application.spec["parameters"], passed_parameters(application.spec)
    hidden = parameters.keys() - passed.keys() - (application.spec["vars"].keys() - {"environment"}) - _SYNTAX
    variables = {
        # In a variable's own definition, its name normally means the parameter. The exception is a mapping or list that
        # shares its name with no parameter, because one of its items may refer to another.
        name: _bind_parameters(value, {name, *hidden} if name in parameters or isinstance(value, str) else hidden)
        for name, value in application.spec["vars"].items()
    }
    playset_variables = {
        "playset_name": playset,
        "playset_application": application.name,
        "playset_revision": application.revision,
        "playset_commit": application.commit,
        "playset_hosts": list(application.hosts),
    }
    return {
        **passed,
        **variables,
        **encode(playset_variables),
        "playset_parameters": parameters,
    }


def _bind_parameters(stored: Any, names: set[str]) -> Any:
    """Make the templates in `stored` read `names` from the parameters, not from the extra vars.

    Without this, `port: "{{ port + 1 }}"` in the template's `vars` would refer to itself.
    """
    if is_map(stored) and not is_tagged(stored):
        return {key: _bind_parameters(member, names) for key, member in stored.items()}
    if is_list(stored):
        return [_bind_parameters(member, names) for member in stored]
    if not (isinstance(stored, str) and has_template(stored)):
        return stored
    used = sorted(names.intersection(re.findall(r"(?<![\w.])[A-Za-z_]\w*", stored)))
    return "".join(f"{{% set {name} = playset_parameters['{name}'] +%}}" for name in used) + stored
