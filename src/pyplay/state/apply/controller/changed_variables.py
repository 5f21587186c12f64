"""Notice the variables that an apply changes outside its tasks' results: in their files, and in the inventory.

A task may write `host_vars` or a file of `vars_files`, or create a machine that a refresh of the inventory then finds.
The plan has used the old values. So the tasks that read those variables run unchecked (see `unplanned`).

If such a file, or one of included tasks, has changed and no task is known to have written it, its hosts stop.
"""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source import inputs
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.yaml import load_file
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Task
from pyplay.language.playbook.places import search_path, subdirectory
from pyplay.language.templating.lookups.search import find_file
from pyplay.ledger.model import CONTROLLER
from pyplay.scheduler.selection import refreshes_inventory
from pyplay.state.plan.model.steps import Plan
from pyplay.state.plan.snapshot.replay import Replay, disputed_lines
from pyplay.state.recording.worker.api import steps_of
from pyplay.tasks.contract.comparison import ComparisonRound
from pyplay.tasks.contract.messages import Round, TaskResult
lazy from pyplay.run.project import Project
lazy from pyplay.scheduler.batch import Batch
lazy from pyplay.state.apply.worker.unplanned import UnplannedTasks


class ChangedVariables:
    """Tells `unplanned` of the changed variables of `project`, whenever `update` is called.

    `awaited_sources` are the missing inventory sources that the playbook must generate before its last refresh.
    """

    def __init__(self, project: Project, plan: Plan, unplanned: UnplannedTasks, *, strict: bool) -> None:
        self._plan = plan
        self._is_strict = strict
        self._project = project
        self._unplanned = unplanned
        self._batch: Batch | None = None
        self._may_have_written = False  # whether a task has acted on the controller
        self._must_check_files = False  # whether the files may have changed since `update`
        self._before_refresh: dict[str, Any] | None = None
        self._refreshes = 0
        self.awaited_sources: Sequence[str] = ()
        # `_replay` serves the plan's copies of the controller's files, and notes in `changed` those that differ on
        # disk. It is None if the plan has no task that writes on the controller, so that no file needs a check.
        view = inputs.view()
        self._replay = view if isinstance(view, Replay) and view.own_writes else None
        self._loading: dict[str, list[Task]] = {}  # by host, the includes being loaded; [] for the inventory
        self._stops: dict[str, list[str]] = {}  # by host, why it stops at its next task
        self._stopped: set[str] = set()  # hosts that were stopped once; their `always` tasks still run

    def batch_made(self, batch: Batch) -> None:
        """Note the next `batch`. If it reads other files of variables, the next `update` checks them."""
        if self._batch is None or batch.play is not self._batch.play or batch.play.vars_files:
            self._must_check_files = self._may_have_written
        self._batch = batch

    def task_acted(self, task: Task, result: TaskResult) -> None:
        """Note that `task` may have changed something. If that is on the controller, `update` checks the files."""
        action = traits_of(task.resolved_action)
        if action.writes_on_controller or any((step.scope or result.host) == CONTROLLER for step in steps_of(result)):
            self._must_check_files = self._may_have_written = True

    def refresh_began(self) -> None:
        """Note that the inventory is about to be read again, after a task that may have changed it."""
        self.update()
        self._before_refresh = self._inventory_contents()
        self._refreshes += 1
        self.loading_began(self._before_refresh)

    def loading_began(self, hosts: Iterable[str], *includes: Task) -> None:
        """Note that the controller is about to read the files of `includes`, or else the inventory, for `hosts`."""
        if self._replay is None:
            return
        if not self._loading:
            self._replay.changed.clear()
        for host in hosts:
            self._loading.setdefault(host, []).extend(includes)

    def rounds(self, rounds: Sequence[Round]) -> Sequence[Round]:
        """Return `rounds`, in which the hosts that must stop do so instead of running their task."""
        if not self._stops:
            return rounds
        split: list[Round] = []
        for work in rounds:
            if others := tuple(host for host in work.hosts if host not in self._stops):
                split.append(replace(work, hosts=others))
            stopping = [host for host in work.hosts if host not in others]
            for host in stopping:
                split.append(ComparisonRound(work.task_id, (host,), work.position, found=tuple(self._stops.pop(host))))
                self._stopped.add(host)
        return split

    def _stop(self, hosts: Iterable[str], lines: list[str]) -> None:
        if lines:
            self._stops.update((host, lines) for host in hosts if host not in self._stopped)

    def update(self) -> None:
        """Check what was reloaded or rewritten since the last call, and exempt tasks or stop hosts accordingly."""
        if self._before_refresh is not None:
            before, self._before_refresh = self._before_refresh, None
            self._check_inventory(before)
        if self._replay is None:
            return
        if self._loading:
            self._check_loaded_files(self._replay)
        if self._must_check_files and self._batch is not None:
            self._must_check_files = False
            self._check_files_of(self._batch, self._replay)

    def _check_inventory(self, before: dict[str, Any]) -> None:
        """Compare the refreshed inventory with the one from `before`, and exempt the tasks that a difference affects.

        After the playbook's last refresh, all hosts stop if one of the `awaited_sources` still cannot be read.
        """
        now = self._inventory_contents()
        for host in now:
            if host in before and now[host] != before[host]:
                self._unplanned.stop_checking(host)
        if now != before:
            self._unplanned.add_variables(now, ("groups", "hostvars"))
        was_last_refresh = self._refreshes >= sum(map(refreshes_inventory, self._project.loader.tasks.values()))
        if was_last_refresh:
            unread = (each for each in self.awaited_sources if not self._project.inventory.parsed.get(each))
            self._stop(now, [f"the playbook has not generated the inventory source {each}" for each in unread])

    def _check_loaded_files(self, replay: Replay) -> None:
        """Check the files that the controller has read since `loading_began`.

        A file that changed without a known writer stops the hosts. If a task gave it new content, as the upgrade of a
        role does, the included tasks run unchecked, except under `--strict`.
        """
        self._stop(self._loading, disputed_lines(replay.changed))
        if not self._is_strict and replay.has_read_new_content():
            for host, includes in self._loading.items():
                self._unplanned.allow(host, includes)
        self._loading = {}

    def _check_files_of(self, batch: Batch, replay: Replay) -> None:
        """Check the files of variables that `batch` reads, and the files that its tasks will send.

        If a task has rewritten a file of variables, the tasks that read its old or new variables run unchecked. If a
        file has changed without a known writer (it is *disputed*), the hosts that use it stop.
        """
        names: set[str] = set()
        for path, owner in self._variable_files(batch):
            if (planned := replay.planned_content(path)) is not None:  # the apply has rewritten it
                names.update(self._names_in(path, planned), self._names_in(path, None))
            elif path in replay.changed:
                self._stop(self._hosts_of(owner) if owner else batch.hosts, disputed_lines([path]))
        # Check these before their tasks are reached: a host that stopped after its drain would stay drained.
        for path, hosts in self._source_files(batch):
            if replay.planned_content(path) is None and path in replay.changed:
                self._stop(hosts, disputed_lines([path]))
        if names:
            self._unplanned.add_variables({*self._project.inventory.hosts, *batch.hosts}, names)

    def _inventory_contents(self) -> dict[str, Any]:
        """Return all that the inventory says about each host."""
        inventory = self._project.inventory
        return {
            name: [dict(host.vars), *((group.name, dict(group.vars)) for group in inventory.groups_of(host))]
            for name, host in inventory.hosts.items()
        }

    def _hosts_of(self, owner: str) -> Iterator[str]:
        """Yield the hosts that get the variables of the file or directory `owner` in `host_vars` or `group_vars`."""
        names = {owner, re.sub(r"\.(ya?ml|json)$", "", owner)}
        inventory = self._project.inventory
        for name, host in inventory.hosts.items():
            if name in names or any(group.name in names for group in inventory.groups_of(host)):
                yield name

    def _variable_files(self, batch: Batch) -> Iterator[tuple[str, str]]:
        """Yield each file of variables, with its name in `host_vars` or `group_vars`. That is "" for `vars_files`."""
        if batch.vars_files is not None:
            yield from ((inputs.abspath(path), "") for path in batch.vars_files.paths)
        for basedir in {batch.play.basedir, *(files.basedir for files in self._project.inventory.vars_files)}:
            for top in (Path(inputs.abspath(basedir), kind) for kind in ("group_vars", "host_vars")):
                for directory, _, names in inputs.walk(str(top)):
                    paths = (Path(directory, name) for name in names)
                    yield from ((str(path), path.relative_to(top).parts[0]) for path in paths)

    def _source_files(self, batch: Batch) -> Iterator[tuple[str, list[str]]]:
        """If the play of `batch` may drain hosts, yield each file that its planned tasks send, with their hosts."""
        play = batch.play
        if not (play.serial or play.post_tasks):
            return
        tasks = {task.address: task for task in self._project.loader.tasks.values() if task.play_id == play.id}
        hosts: defaultdict[tuple[str, str], list[str]] = defaultdict(list)  # by task and source
        for host in batch.hosts:
            if host not in self._plan.hosts:
                continue
            for step in self._plan.hosts[host].steps:
                args = step.arguments or {}
                sends = "src" in traits_of(step.action).local_file and not read_boolean(args.get("remote_src"))
                if sends and step.address in tasks and isinstance(source := args.get("src"), str):
                    hosts[step.address, source].append(host)
        for (address, source), source_hosts in hosts.items():
            task = tasks[address]
            with suppress(AuthorError):  # the task itself reports that later
                found = find_file(search_path(play, task), play.basedir, subdirectory(task), source)
                if found and inputs.is_dir(found):
                    for directory, _, names in inputs.walk(found):
                        yield from ((str(Path(directory, name)), source_hosts) for name in names)
                elif found:
                    yield found, source_hosts

    def _names_in(self, path: str, content: bytes | None) -> list[str]:
        """Return the variables in `content`, or else in the file `path`. The run itself reports a broken file."""
        with suppress(AuthorError):
            value = load_file(path, vault=self._project.vault, data=content)
            return [name for part in (value if is_list(value) else [value]) if is_map(part) for name in part]
        return []
