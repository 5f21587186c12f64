"""Probe one task or loop item: run its action in check mode, and collect the resources that it reports.

The host does not show the effects of the plan's earlier tasks yet, so each call includes what the forecast says
about its paths. For example, one task will link `/srv/current` to `/srv/v2`, and the next writes
`/srv/current/app.conf`. The host is told of the link, and so reports the file that the apply will really write.

A query of the forecast returns the name of the responsible task, or "". Variables called `cause` hold such a name.
`forecast.first_writer` is the first task that may change anything, and the mark `OPAQUE` means that one may have
changed everything, as a command may. Where no prediction is possible, `Unknown.refuse()` raises an error that leaves
the item undecided until the apply. The methods called `defer_…` do that.

Two kinds of item need more than module calls: `synchronize`, which gets a dry run of rsync (`transfer_probe`), and a
task on a network device (`device_checks`).
"""

from collections.abc import Awaitable, Callable, Iterable, Mapping
from contextlib import AbstractContextManager, suppress
from typing import Any, cast

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError, BecomeError, TemplateError
from pyplay.base.source import inputs
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.shapes import ModuleOptions, Result, is_map
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import TaskKind
from pyplay.language.templating.templar import Templar
from pyplay.language.templating.unknowns.environment import FileText
from pyplay.language.templating.unknowns.value import Unknown, unknown_in
from pyplay.ledger.resources.model import Resource
from pyplay.state.calls.examine import Finding, Terms, examine
from pyplay.state.calls.transfers import is_transfer
from pyplay.state.plan.model import traits
from pyplay.state.plan.model.forecast import ABSENT, OPAQUE, PROVISIONS, REFRESHED, UNSEEN, Author, Effect, Forecast
from pyplay.state.plan.model.read_only_tasks import is_marked_read_only, is_reading_command
from pyplay.state.plan.model.steps import CONTROLLER, Transfer, may_keep_content
from pyplay.state.plan.model.values import to_stored
from pyplay.state.predict.worker.controller_files import ControllerFiles
from pyplay.state.predict.worker.device_checks import DeviceChecks
from pyplay.state.predict.worker.known_content import run_with_known_content
from pyplay.state.predict.worker.probes import content_diffs
from pyplay.state.predict.worker.removed_lines import RemovedLines
from pyplay.state.predict.worker.simulation import ExpectedWork, simulate
from pyplay.state.predict.worker.temporary_paths import TemporaryPaths
from pyplay.state.predict.worker.transfer_probe import probe_transfer
from pyplay.state.recording.worker.api import ItemRecorder, uses_result
from pyplay.tasks.actions import fetch
from pyplay.tasks.actions.base import ActionCall, ActionFailed
from pyplay.tasks.contract.comparison import UNWRITTEN_BACKUP
from pyplay.tasks.contract.values import variable
from pyplay.tasks.keywords import flag
from pyplay.tasks.parts import ActionOptions, RemoteCall, SendCall
from pyplay.tasks.remote import TaskRemote
lazy from pyplay.plugins.network.device import Device
lazy from pyplay.state.predict.worker.forecast_log import ForecastLog
lazy from pyplay.state.predict.worker.withholding import Withholding

_REVERTS = "the reverts"  # the forecast's task name for what a rollback restores from the record


class ItemProbe:
    """Queries the host for the item of `recorder`, without changing it. `PlannedItem` interprets the answer.

    Look-ahead may send the probe before earlier items are planned. `wait_for_earlier_items` takes a loop position, and
    waits until the items before that position have recorded their effects.

    `forecasts` has the forecasts of all machines. `routes` holds, by host, the last connection and become options that
    worked.

    Attributes:
        is_read_only_run: Whether the real run would do no more than the probe does.
        writes_to_device: Whether it would send a network device more than reads, whatever the task says of itself.
        unsure: Whether the real run would first change something that the answer depends on, like apt's package lists.
        has_fact_scripts: Whether the item has gathered facts from scripts, after a task that changes its machine.
        source_paths: What the action has read on the controller, such as its `src`.
        readable_files: Whether each file that the item writes is world-readable.
        unknown_content: Set if the content of the file to write is unknown.
        transfer: What `synchronize` would send and delete.
        expected_work: What the item is expected to do to its resources, once the earlier tasks have run.
    """

    def __init__(
        self,
        recorder: ItemRecorder,
        forecasts: ForecastLog,
        wait_for_earlier_items: Callable[[int], Awaitable[None]],
        routes: dict[str, object],
        withholding: Withholding,
    ) -> None:
        self.recorder = recorder
        self.forecasts = forecasts
        self.withholding = withholding
        self._item = recorder.item
        self._wait_for_earlier_items = wait_for_earlier_items
        self._routes = routes
        self.is_read_only_run = False
        self.writes_to_device = False
        self.unsure = False
        self.has_fact_scripts = False
        self.source_paths = set[str]()
        self.readable_files: dict[str, bool] = {}
        self.unknown_content: Unknown | None = None
        self.transfer: Transfer | None = None
        self.expected_work = ExpectedWork()
        # The effects of this item's own earlier calls. Copying a tree, for example, makes one call per path.
        self._own_forecast = Forecast()

    @property
    def partial_text(self) -> str:
        """The text of a template whose output is partly known, unless an earlier task may rewrite the template."""
        if isinstance(self.unknown_content, FileText) and self.unknown_source() is None:
            return self.unknown_content.text
        return ""

    @property
    def forecast(self) -> Forecast:
        """The predicted effects of the earlier steps on the item's machine."""
        # While all forecasts are empty, any will do. This avoids `machine`, which has to read variables.
        return self.forecasts.forecast(CONTROLLER if self.forecasts.is_empty else self.machine())

    def machine(self) -> str:
        """Return the name of the item's machine, and make sure that the log knows where it is."""
        machine = self.recorder.machine()
        if machine != CONTROLLER and not self.forecasts.is_located(machine):
            with suppress(AuthorError):
                item = self._item
                target_templar = item.context.variables.templar(item.target, item.play, item.task)
                self.forecasts.locate(machine, _location(target_templar))
        return machine

    def simulate(self, resources: Iterable[Resource]) -> ExpectedWork:
        """Return what becomes of the probed `resources` after the changes that are expected of earlier items."""
        return simulate(resources, self.forecast.expected_changes, Author(self._item.task.address, self._item.host))

    def may_find_upgrades(self, args: ModuleOptions, resources: Iterable[Resource]) -> bool:
        """Whether the item upgrades packages from lists that it or an earlier task refreshes first."""
        if not traits.upgrades_packages(self._item.task, args):
            return False
        forecast = self.forecast
        has_new_sources = any(forecast.expected.writes(path) for each in resources for path in each.reads)
        return bool(self.unsure or forecast.task_with_mark(REFRESHED) or has_new_sources)

    def expect(self, resources: Iterable[Resource]) -> None:
        """Tell later items of the changes that this one makes to `resources` if the host stays as it is now."""
        # A file whose new content is merely unknown may turn out the same.
        expected = tuple(each for each in resources if each.changes and not may_keep_content(each))
        if expected:
            task = self._item.task
            host = self._item.host
            effect = Effect(task=task.label, expected=expected, author=Author(task.address, host))
            self.forecasts.add(self.machine(), effect)

    def action_options(self, templar: Templar, requested: ActionOptions) -> ActionOptions:
        """Return the options for the probe, and set `is_read_only_run`. In a rollback, also forecast the reverts.

        The probe uses check mode, except for a read-only task that no change precedes. That one really runs.
        """
        task = self._item.task
        self._add_reverts()
        # `always_checks`: the real run uses check mode, too. `background` is set for a task with `async`.
        always_checks, _, background = self.recorder.note_options(templar, requested)
        may_run = is_marked_read_only(task, templar, self._item.context.settings) or self._is_needed_read()
        really_runs = may_run and background is None and not (self.forecast.has_work or self.withholding.is_withheld)
        self.is_read_only_run = always_checks or really_runs
        diff = flag(templar, task.diff, "diff", default=True) and not self._item.outcome.private
        # An async job is probed in the foreground.
        return ActionOptions(check_mode=not really_runs, diff=diff, background=None)

    def _add_reverts(self) -> None:
        """In a rollback, add to the forecast what is reverted before this item."""
        view = self.recorder.ledger_view
        if view is None or view.holding is None:  # only a rollback has a `holding`
            return
        if reverts := tuple(view.holding.reverts_before(self._item, self.machine)):
            marks = (OPAQUE,) if any(each.opaque for each in reverts) else ()
            self.forecasts.add(self.machine(), Effect(task=_REVERTS, resources=reverts, expected=reverts, marks=marks))

    def _is_needed_read(self) -> bool:
        """Whether the item is a command that only reads, and whose result later tasks may use.

        No task that the plan has not run may precede it, since that task may write what the command reads.
        """
        task = self._item.task
        return bool(
            task.register
            and task.check_mode is None
            and not task.until
            and is_reading_command(task, self._item.arguments or {})
            and not self.forecast.task_with_mark(UNSEEN)
        )

    def _resources_from_ledger(self, args: ModuleOptions, call_options: Mapping[str, Any]) -> tuple[Resource, ...]:
        """Return a call's resources as the last run has recorded them, if `--no-refresh` allows skipping the call."""
        ledger_view = self.recorder.ledger_view
        # `trusts` is true under `--no-refresh`.
        if ledger_view is None or not ledger_view.replaces_probes or uses_result(self._item.task):
            return ()
        always_acts = args.get("state") in ("restarted", "reloaded", "touch")
        has_unknown_blob = call_options.get("blobs") and "checksum" not in args  # content that `args` do not identify
        if always_acts or has_unknown_blob or self.forecast.task_with_mark(OPAQUE):
            return ()
        claimant = ledger_view.stack, self._item.host, self._item.task.address, self.recorder.claimant.key()
        resources = ledger_view.recorded_resources(self.machine(), claimant, to_stored(args))
        return () if any(map(self.forecast.may_affect, resources)) else resources

    def _predicted_paths(self, args: ModuleOptions, reached: tuple[Resource, ...] = ()) -> dict[str, Any]:
        """Return the predicted state of the paths in `args`, and of the paths of the resources in `reached`.

        `reached` holds the resources that a previous probe reported.
        """
        forecast = self.forecast
        if not forecast.first_writer and not self._own_forecast.first_writer:
            return {}
        paths = traits.paths_to_follow(args)
        for resource in reached:
            paths += [key.identity for key in (resource.id, *resource.missing) if key.kind == "path"]
            paths += forecast.links_along(resource.reads)  # a link that stays may lead through one that changes
        # This also covers the directories above each path, and the targets of links among them.
        after_earlier_tasks = forecast.along(paths)
        after_own_calls = self._own_forecast.along(paths)
        homes = forecast.homes(args.values())  # for `~deploy/.ssh`, if an earlier task creates or changes that user
        return after_earlier_tasks | after_own_calls | homes

    async def call(self, _proceed: SendCall, call: RemoteCall) -> Result:
        """Make and record one module call of the probe."""
        with inputs.watching_paths(None):  # the module's own code is not among the task's source files
            return await self.recorder.call(call, self._examine)

    async def _examine(self, call: RemoteCall) -> Finding:
        """Probe with the predicted paths. If more predicted paths then turn out to be relevant, probe again."""
        remote, name, args, call_options = call
        if resources := self._resources_from_ledger(args, call_options):
            return Finding({"changed": False}, resources)
        predicted = self._predicted_paths(args)
        finding = await examine(remote, name, args, Terms(predicted=predicted, is_probe=True), **call_options)
        route = await remote.route()
        self._routes[self._item.target] = route
        if self.recorder.ledger_view is None:  # the apply needs the route to compare the host with the plan
            self.recorder.claimant.set_route(*route)

        await self._wait_for_earlier_items(self.recorder.position)
        for _ in range(2):  # once for the effects of earlier items, and once for the new target of `~` or a link
            sent = predicted
            predicted = sent | self._predicted_paths(args, finding.resources)
            if predicted == sent:
                break
            finding = await examine(remote, name, args, Terms(predicted=predicted, is_probe=True), **call_options)

        self.unsure |= finding.unsure
        self.readable_files |= finding.readable_files
        changing = tuple(each for each in finding.resources if each.changes)
        if changing:
            self._own_forecast.add(Effect(task=self._item.task.label, resources=changing))
        is_third_party = traits_of(self._item.task.resolved_action).is_third_party
        if is_third_party:  # an action plugin's call may depend on changes that its earlier calls have only predicted
            self.unsure |= any(module_call.changed for module_call in self.recorder.calls)
        return finding

    async def needs_no_probe(self, call: ActionCall) -> bool:
        """Whether the item gets no probe, because it only waits, runs a command, or is withheld. Raises BecomeError.

        For some actions this also connects to the host, or notes in the forecast that the host may be created first.
        `files.has_changes` says that an earlier task changes something on the controller, and so may create the host.
        """
        task = call.task
        args = call.args
        # Its arguments and `environment` were not rendered yet when `action_options` allowed it to run.
        if not traits.is_read(task) and await self.withholding.withholds(call):
            self.is_read_only_run = False
            return True
        # `raw` and `script` contact no host in check mode, so connect here. Otherwise, later tasks would assume that a
        # host which is down is one that this task will create.
        if traits_of(task.resolved_action).name in ("raw", "script") and not self.files.has_changes:
            await cast("TaskRemote", call.remote).reach()
        # The playbook expects that this host may not be up yet, so an earlier task on the controller may start it.
        if traits_of(task.resolved_action).name == "wait_for_connection" and self.files.has_changes:
            starter = self.forecasts.forecast(CONTROLLER).first_writer
            self.forecasts.add(self.machine(), Effect(task=starter, marks=(PROVISIONS,)))
        if not traits.always_runs(task, args):
            return traits_of(task.resolved_action).waits  # a plan never waits
        # From here on, the task runs in every apply, as a command without `creates` does.
        if unknown_in(args) is not None:
            return True
        if self.is_read_only_run or not traits.is_bare_command(task, args):
            return False
        # The probe of a command shows only that login and become work. An earlier task may have shown that already.
        return self._routes.get(self._item.target) == await call.remote.route()

    async def run_action(self, call: ActionCall) -> dict[str, Any]:
        """Run the action. A file with partly unknown content is probed with the known part."""
        return await self.forecasts.outside_calls.action(call, self._run_action)

    async def _run_action(self, call: ActionCall) -> dict[str, Any]:
        if unknown_in(call.args.get("validate")) is not None:  # check mode does not validate
            call = replace(call, args={name: value for name, value in call.args.items() if name != "validate"})
        is_third_party = traits_of(call.task.resolved_action).is_third_party
        if is_third_party and await cast("TaskRemote", call.remote).device():
            return await self._run_on_device(call)
        if not self.is_read_only_run and (answer := await self.unchanged_fetch(call)):
            self.unsure = True  # the file may change by itself, as a log does, and the apply then fetches it
            return answer
        with self.watching_sources():
            if is_transfer(call.task.resolved_action) and call.check_mode and unknown_in(call.args) is None:
                answer, self.transfer = await probe_transfer(call, self.recorder, self.forecasts)
            else:
                answer, self.unknown_content = await run_with_known_content(call)
        # Local facts may come from scripts on the host, whose output an earlier task may change.
        facts = answer.get("ansible_facts")
        if is_map(facts) and facts.get("ansible_local") and self.forecast.first_writer:
            self.has_fact_scripts = await _has_fact_scripts(call)
        return answer

    async def unchanged_fetch(self, call: ActionCall) -> Result | None:
        """Return the result of a `fetch` whose two files are equal, unless the plan lists a change to its copy."""
        if traits_of(call.task.resolved_action).name != "fetch" or unknown_in(call.args) is not None:
            return None
        answer = await fetch.result_if_unchanged(call)
        return answer if answer and not self.files.listed_writer_of([answer["dest"]]) else None

    async def _run_on_device(self, call: ActionCall) -> Result:
        """Run the action of a network device, whose plugin reads and writes the controller's files by itself."""
        answer, _ = await run_with_known_content(call)
        device = cast("Device", await cast("TaskRemote", call.remote).device())
        if device.has_held_back and not self.recorder.is_check_mode:
            self.writes_to_device = True
            self.is_read_only_run = False
        is_read = not self.writes_to_device and (self.is_read_only_run or traits.is_read(call.task))
        checks = DeviceChecks(self.recorder, self.forecasts, self.removed_lines)
        checks.defer_if_commands_unknown(device, answer, is_read=is_read)
        checks.defer_if_source_changes(call, answer)
        checks.defer_if_lines_removed(answer)
        # With `backup: true`, the real run saves the device's configuration to a file, which a later task may read.
        if backup_path := answer.pop(UNWRITTEN_BACKUP, None):
            self.forecasts.add(CONTROLLER, Effect(task=call.task.label, paths=(backup_path,)))
        return answer

    @property
    def removed_lines(self) -> RemovedLines:
        """What the earlier steps remove from the item's network device."""
        return RemovedLines(self.forecasts, self._item.target)

    def defer_if_fixable(self, error: Exception) -> None:
        """If an earlier task may fix the cause of `error`, raise UnknownUseError, which leaves the item undecided."""
        forecast = self.forecast
        controller = self.forecasts.forecast(CONTROLLER)
        opaque = forecast.task_with_mark(OPAQUE)
        if isinstance(error, (ActionFailed, TemplateError)):  # a source file on the controller may not exist yet
            writer = self.files.writer_of_sources(self.source_paths, has_failed=True)
            cause = writer.task if writer else ""
        elif isinstance(error, BecomeError):
            # An earlier task may install sudo, create the user, or write the sudoers file.
            cause = opaque or forecast.changes_kind("user", "group") or forecast.writes("/etc/")
        else:
            # The host cannot be used now, but an earlier task may create it or its login user.
            provisioner = forecast.task_with_mark(PROVISIONS) or controller.task_with_mark(PROVISIONS)
            cause = opaque or forecast.changes_kind("user") or provisioner
            if cause:  # later tasks need not try
                self.forecasts.add(self.machine(), Effect(task=cause, marks=(ABSENT, OPAQUE)))
        if cause:
            Unknown(f"the effect of '{cause}'; currently: {error}").refuse()

    @property
    def files(self) -> ControllerFiles:
        """What the earlier steps do to the controller's files."""
        return ControllerFiles(self.forecasts)

    @property
    def temporary_paths(self) -> TemporaryPaths:
        """What the earlier steps leave in the temporary directories of the item's machine."""
        return TemporaryPaths(self.forecasts, self.machine())

    def watching_sources(self) -> AbstractContextManager[None]:
        """Return a context that fills `source_paths`, if the item's action takes files from the controller."""
        task = self._item.task
        action = traits_of(task.resolved_action)
        # `local_file` holds the options that may name a file on the controller. `sends_files` is true of `copy`.
        has_source = action.local_file or action.sends_files or task.kind is TaskKind.INCLUDE_TASKS
        return inputs.watching_paths(self.source_paths.add if has_source else None)

    def has_changing_source(self) -> bool:
        """Whether the plan lists a change to one of `source_paths`."""
        return bool(self.files.listed_writer_of(self.source_paths))

    def current_diffs(self, answer: Result) -> tuple[Mapping[str, Any], ...]:
        """Return the diffs of `answer`, without text from a source to which the plan lists a change."""
        diffs = content_diffs(answer.get("diff"))
        if self.transfer is not None or not self.has_changing_source():
            return diffs
        # A `copy` has one diff for each source. Other actions, such as `template`, make one text from all sources.
        if traits_of(self._item.task.resolved_action).name != "copy":
            return ()
        current: list[Mapping[str, Any]] = []
        for diff in diffs:
            source = str(diff.get("after_header"))
            if source in self.source_paths and not self.files.listed_writer_of([source]):
                current.append(diff)
        return tuple(current)

    def is_overwritten(self, resources: Iterable[Resource]) -> bool:
        """Whether an earlier task, such as a `fetch`, puts unknown content into the controller's `resources`."""
        if self.machine() != CONTROLLER:
            return False
        files = self.files
        expected = self.forecast.expected
        paths = (path for resource in resources for path in resource.writes)
        # If the writer is the task whose change is expected, the new content is known.
        return any(files.listed_writer_of([path]) not in ("", expected.writes(path)) for path in paths)

    def unknown_source(self) -> Unknown | None:
        """Return an `Unknown` if only the apply can tell what the item finds at `source_paths`; otherwise None."""
        action = traits_of(self._item.task.resolved_action)
        # A `copy` often sends a file that an earlier command, such as `make`, builds. And the plan stores no copy of
        # what rsync sends. In both cases a possible write counts. Other sources are assumed to stay as they are.
        may_be_built = action.sends_files and self.files.has_changes
        is_read_from_disk = self.transfer is not None
        find_writer = self.files.writer_of if may_be_built or is_read_from_disk else self.files.writer_of_sources
        writer = find_writer(self.source_paths)
        return Unknown(f"a controller file that '{writer.task}' may change") if writer else None


def _location(templar: Templar) -> str:
    """Return a string that is equal for inventory names that lead to the same SSH server, or "" without SSH."""
    if short_name(str(variable(templar, "ansible_connection") or "ssh")) not in ("ssh", "smart", "openssh"):
        return ""
    parts = (
        variable(templar, "ansible_host"),
        variable(templar, "ansible_port") or 22,
        variable(templar, "ansible_ssh_args") or "",  # these may name a jump host
        variable(templar, "ansible_ssh_common_args") or "",
        variable(templar, "ansible_ssh_extra_args") or "",
    )
    return "\n".join(map(str, parts))


async def _has_fact_scripts(call: ActionCall) -> bool:
    """Whether the directory from which `call` has gathered local facts has a program among them."""
    args = {"paths": call.args.get("fact_path") or "/etc/ansible/facts.d", "patterns": "*.fact", "file_type": "any"}
    finding = await examine(call.remote, "ansible.builtin.find", args, Terms())
    return any(is_map(file) and file.get("xusr") for file in finding.result.get("files", ()))  # xusr: executable
