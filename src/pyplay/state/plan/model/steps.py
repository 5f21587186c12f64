"""The data of a plan: for each host, the steps that a run would take.

A `Plan` has a `HostPlan` for each host, which has a `Step` for each task or loop item. A step has its module `Call`s,
and each call the resources that the host reported, with their state before and after.

`predict` makes the steps, `render` shows them, and `apply` checks the real calls against them. Applies and recorded
runs describe what they have done as steps, too, so the ledger is written from one kind of data.

A plan that was made with a ledger also has a `Basis`: the state of the ledger on which it is based.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import field
from enum import StrEnum
from typing import Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.source.shapes import JsonObject, ModuleOptions, ResultView
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.model import CONTROLLER as CONTROLLER  # noqa: PLC0414  # re-exported for `Step.scope`
from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.state.plan.model.overview import NO_OVERVIEW, Overview
from pyplay.state.plan.model.removals import Orphans
lazy from pyplay.history.pending_work import PendingWork
lazy from pyplay.ledger.checkout import Checkout
lazy from pyplay.state.plan.model.replacements import Replacement

WHOLE_TASK = -1
"""The `item` of a step that represents a whole loop whose items are unknown."""


class Verdict(StrEnum):
    """What a step does."""

    NONE = "none"  # its resources are already in the desired state
    CHANGE = "change"  # it alters resources
    READ = "read"  # it only reads
    ACTION = "action"  # it runs every time and manages no resource, like a command
    UNDECIDED = "undecided"  # it depends on a value that is not known until the apply
    CONTINGENT = "contingent"  # it runs only if an earlier task fails
    FAILURE = "failure"


class Expectation(StrEnum):
    """What a step that is not settled does if the host stays as it is now. It decides only how the step is shown."""

    SKIPPED = "skipped"
    UNCHANGED = "unchanged"  # it changes nothing, whether or not it runs
    RUNS = "runs"  # it runs, and changes something or may


@dataclass(frozen=True, slots=True, kw_only=True)
class Call:
    """One call of a module: the arguments as they were sent, and what the host reported."""

    module: str
    args: ModuleOptions
    changed: bool = False
    resources: tuple[Resource, ...] = ()
    failed: bool = False
    secret: tuple[str, ...] = ()  # the arguments that the ledger stores encrypted
    binding: str = ""  # see `Claim.binding`. In a plan, whose steps are shared, only `Undecided.probes` have it.


@dataclass(frozen=True, slots=True, kw_only=True)
class TaskKeywords:
    """What the keywords and the kind of a step's task say.

    Attributes:
        is_private_item: The step is an item of a loop under `no_log`, and so has no `key`.
        hides_diff: The task has `diff: false`, or a template there.
        once: The step runs on one host on behalf of all (`run_once`).
        handler: The task is a handler.
    """

    is_private_item: bool = False
    hides_diff: bool = False
    once: bool = False
    handler: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class ShownValues:
    """What a plan needs only to show a step.

    Attributes:
        arguments: If the step's `arguments` is None, those that can be rendered one by one, and the others as written.
        keywords: For an action or an undecided step, its `become_user` and a command's `environment`, if set.
        no_log_options: For a third-party module, what its source says of the `no_log` of its options, by their names.
        readable_files: Whether each file that the step writes is world-readable, if the host has been asked.
    """

    arguments: ModuleOptions | None = None
    keywords: JsonObject = field(default_factory=dict[str, Any])
    no_log_options: Mapping[str, bool] = field(default_factory=dict[str, bool])
    readable_files: Mapping[str, bool] = field(default_factory=dict[str, bool])


@dataclass(frozen=True, slots=True, kw_only=True)
class Undecided:
    """What a plan knows of a step whose verdict is undecided.

    Attributes:
        condition: The `when` condition that an undecided step waits for.
        decided_by: A task whose result would decide this step, if the plan were allowed to run that task.
        probes: The check-mode calls that looked at the files of an undecided step. They predict nothing: only the
            state that they found counts.
    """

    condition: str = ""
    decided_by: str = ""
    probes: tuple[Call, ...] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class Outlook:
    """What a step does if the host stays as it is now. See `predict.worker.expectation`.

    Attributes:
        preview: The resources of an undecided step, or of one that writes unknown text, as they would change if it ran
            now. They are only displayed.
        declared: All the resources that an undecided step would manage if it ran now. Empty if that is unknown.
        expected: What the step does if the host stays as it is now. None if that is unknown, or if `verdict` says it.
        assumed: `preview` or `expected` is based on the present value of something that an earlier step may change.
        is_outdated: The step uses a value that an earlier step is expected to change.
        follows: For a step that is expected to do nothing, the earlier task that may give it work after all.
        removes: The step is undecided, and may remove something if it runs.
        declaration: The line of the setting `read_only_tasks` that would let a plan run this step.
    """

    preview: tuple[Resource, ...] = ()
    declared: tuple[ResourceId, ...] = ()
    expected: Expectation | None = None
    assumed: bool = False
    is_outdated: bool = False
    follows: str = ""
    removes: bool = False
    declaration: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class Ending:
    """How a step has ended that really ran.

    Attributes:
        tainted: The step changed its resources and then failed, so they may be broken.
        cut_off: One of the calls got no response, so it is unknown how far it got.
        inert: In an apply, the step has certainly changed nothing, whatever its task reports.
        detached: The step leaves a job running in the background.
    """

    tainted: bool = False
    cut_off: bool = False
    inert: bool = False
    detached: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class Step:
    """One task, or one item of its loop, on one host.

    A step does not name its host, so that hosts with equal steps can share them. For a boolean attribute, the
    description says what is the case if the attribute is true.

    Attributes:
        address: The task's address.
        key: The `[key]` suffix that the loop item adds to the address.
        item: The position of the item in the loop.
        name: The task's name as written.
        title: The rendered name, if it differs from `name`.
        place: The task's file, line and column.
        action: The full name of the task's module.
        scope: The machine on which the step runs: a delegate or `CONTROLLER`. Empty for the host itself.
        delegate: In a plan, the inventory name of the delegate, or "". Unlike `scope`, it is set for a local one too.
        arguments: The rendered arguments, with `values.Pending` for unknown values. None if all are unknown.
        calls: The module calls that the step makes.
        recreated: The resources that exist now, but that an earlier step removes, so that this step creates them.
        verdict: What the step does.
        settled: Whether no earlier step can affect what the probe saw.
        reason: Why the step is undecided, unsettled or a failure.
        answer: A result that the apply reuses instead of running the step again.
        diffs: The changes to file contents, in the format of a result's `diff`. See `packed_diffs`.
        partial_text: The text of a file whose content is only partly known, with placeholders (see `values`).
        transfer: What `synchronize` sends and deletes.
        harmless: The step counts as no change, whether or not it runs. Examples are an undecided `stat`, and a command
            with `changed_when: false`.
        may_write: The step reports no change, but may make one, as a command with `changed_when: false` does.
        guessed: An earlier step on its machine counts as no change, but the plan has not run it. This step was
            predicted as if the earlier one wrote nothing. The apply does not rely on that assumption.
        follows_other_hosts: The plan has earlier work on another machine, which may affect what the step has found.
            For example, a restart moves a cluster's leader, or a new database is replicated.
        follows_work: The step gathers facts after a task that may change something on any machine.
        ran: The plan has run the step for real, since it only reads.
        irreversible: The step cannot be undone, like a command.
        private: The task has `no_log`.
        open_ended: The step may include tasks or set variables that the plan does not know about, as an include with
            an unknown file name does. In an apply, it marks a task that has run without being compared with the plan.
        lifecycle: The task's lifecycle rules as JSON data. The ledger stores them with the task's claims.
        replacement: The old resources that the step replaces.
        route: The variables that decide which user runs the step, such as `ansible_become_user`.
        secret: `route`, `address` or `name` contains a secret.
        result: The step's result, if it changes nothing and a later task uses the result. `apply --no-refresh`
            reuses it.
        unexpected_facts: The facts in `answer` or `result` that must not replace the user's variables.
        notify: The handlers and topics that a change notifies. It is set only for the ledger.
        on_device: The step may send a network device commands that the plan could not list.
        signature: A digest of all that decides what the step does (see `predict.worker.signatures`), or "" if
            there is none.
        standing: The step is just as in the last successful apply on its host.
    """

    # Which task and item it is, and where it runs.
    address: str
    key: str = ""
    item: int = 0
    name: str = ""
    title: str = ""
    place: str = ""
    action: str = ""
    scope: str = ""
    delegate: str = ""
    private: bool = False

    # Its arguments, and the calls that were made with them.
    arguments: ModuleOptions | None = None
    calls: tuple[Call, ...] = ()

    # What it does, and how certain that is.
    recreated: tuple[ResourceId, ...] = ()
    verdict: Verdict = Verdict.NONE
    settled: bool = True
    reason: str = ""
    answer: ResultView | None = None
    diffs: Sequence[Mapping[str, Any]] = ()
    partial_text: str = ""
    transfer: Transfer | None = None
    harmless: bool = False
    may_write: bool = False
    guessed: bool = False
    follows_other_hosts: bool = False
    follows_work: bool = False
    ran: bool = False
    irreversible: bool = False

    # For the checks of an apply, and for the ledger.
    open_ended: bool = False
    lifecycle: JsonObject = field(default_factory=dict[str, Any])
    replacement: Replacement | None = None
    route: JsonObject = field(default_factory=dict[str, Any])
    secret: bool = False
    result: ResultView | None = None
    unexpected_facts: tuple[str, ...] = ()
    notify: tuple[str, ...] = ()
    on_device: bool = False

    # How it compares with the last apply.
    signature: str = ""
    standing: bool = False

    # The parts that only some kinds of step have.
    keywords: TaskKeywords = TaskKeywords()
    shown: ShownValues = ShownValues()
    undecided: Undecided = Undecided()
    outlook: Outlook = Outlook()
    ending: Ending = Ending()

    @property
    def resources(self) -> Iterator[Resource]:
        """The resources of all its calls, in order."""
        return (resource for call in self.calls for resource in call.resources)

    @property
    def managed(self) -> list[Resource]:
        """The resources that the task names and manages.

        Resources that it only reads, or affects without naming them, are excluded.
        """
        return [resource for resource in self.resources if resource.change is not Change.READ and not resource.implied]

    def change_of(self, resource: Resource) -> Change:
        """Return what happens to one of the step's resources, taking a replacement into account."""
        if resource.id in self.recreated:
            return Change.CREATE
        replacement = self.replacement
        if replacement is None:
            return resource.change
        # `reapplied` resources should be replaced, but cannot be removed. So their task is only applied again.
        if replacement.sure and resource.id in replacement.reapplied:
            return Change.UPDATE
        if resource.id in replacement.resources and (replacement.surely_removes or replacement.removes_first):
            return replacement.change
        return resource.change

    @property
    def counts_as_work(self) -> bool:
        """Whether applying the step changes something, or may do so."""
        return not self.harmless and self.verdict in (Verdict.CHANGE, Verdict.ACTION, Verdict.UNDECIDED)

    @property
    def may_get_work(self) -> bool:
        """Whether the step has nothing to do now, but may well have in the apply, as after a refresh of packages."""
        return self.verdict is Verdict.NONE and not (self.settled or self.is_expected_idle)

    @property
    def is_idle(self) -> bool:
        """Whether the step is certain to change nothing, apart from a replacement."""
        return self.settled and self.verdict in (Verdict.NONE, Verdict.READ)

    @property
    def may_outdate_reads(self) -> bool:
        """Whether a read after this step may give another result than one before it."""
        return self.verdict is not Verdict.FAILURE and not self.is_idle

    @property
    def is_expected_idle(self) -> bool:
        """Whether the step changes nothing if the host stays as it is now, although that is not certain."""
        return self.outlook.expected in (Expectation.SKIPPED, Expectation.UNCHANGED)

    @property
    def is_only_counted(self) -> bool:
        """Whether the text of a plan only counts the step, because it is expected to change nothing.

        A step that may remove something, or may do what the apply cannot check, is listed even then.
        """
        return self.is_expected_idle and not (
            self.outlook.removes or self.replacement or self.open_ended or self.on_device
        )

    @property
    def is_new(self) -> bool:
        """Whether the step is expected to do something, or may, that the last apply on its host has not done."""
        if self.standing or self.is_only_counted or self.verdict in (Verdict.READ, Verdict.CONTINGENT):
            return False
        if self.verdict is Verdict.NONE:
            return not self.settled or self.replacement is not None  # it may get work in the apply
        return self.verdict is Verdict.ACTION or self.may_write or not self.harmless

    @property
    def rests_on_answer(self) -> bool:
        """Whether the step has no resource that shows the host's state, so that only its module's result does."""
        return self.answer is not None or (self.verdict is Verdict.NONE and not any(self.resources))

    @property
    def is_uncertain(self) -> bool:
        """Whether the plan cannot tell if or how the step runs: it is undecided or contingent."""
        return self.verdict in (Verdict.UNDECIDED, Verdict.CONTINGENT)


def only_refreshes(resources: Iterable[Resource]) -> bool:
    """Whether the work of a step with these `resources` is to renew a cache, such as apt's package lists.

    A host reports such a cache as a resource that is only read, but that has paths in `writes`.
    """
    written = [each for each in resources if each.changes or (each.change is Change.READ and each.writes)]
    return bool(written) and not any(each.changes for each in written)


def only_changes_caches(calls: Iterable[Call]) -> bool:
    """Whether `calls` have reported changes, and all are only to caches, according to each module's `cache_options`."""
    changing = [call for call in calls if call.changed]
    for call in changing:
        has_found_no_change = call.resources and not any(each.changes for each in call.resources)
        if not (has_found_no_change and traits_of(call.module).only_changes_caches(call.args)):
            return False
    return bool(changing)


def may_keep_content(resource: Resource) -> bool:
    """Whether `resource` is a file that counts as updated only because its new content is unknown."""
    if resource.id.kind != "path" or resource.change is not Change.UPDATE or "content" not in resource.unknown:
        return False
    before = resource.before or {}
    after = resource.after or {}
    return all(before.get(name) == value for name, value in after.items())


class HostStatus(StrEnum):
    """How planning ended for a host. Apply changes only hosts that are `PLANNED`."""

    PLANNED = "planned"
    FAILED = "failed"
    UNREACHABLE = "unreachable"


@dataclass(frozen=True, slots=True, kw_only=True)
class Skipped:
    """How an apply treats a host that `--skip-unchanged` skips. See `predict.controller.host_dependencies`.

    Attributes:
        steps: All its planned steps.
        shared: The addresses of the tasks that it runs for other hosts.
        replayed: Those of the tasks that set their variables from the plan.
        lost: The variables that it does not get, and that the plan has not seen another host read.
    """

    steps: tuple[Step, ...] = ()
    shared: frozenset[str] = frozenset()
    replayed: frozenset[str] = frozenset()
    lost: frozenset[str] = frozenset()


@dataclass(frozen=True, slots=True, kw_only=True)
class HostPlan:
    """The steps of one host in order, and the addresses of the plays that it went through.

    `facts` names the facts that its tasks return, and `variables` counts how often they set each other variable. If
    the apply stops the host early, it tells from them what other hosts can no longer read (see
    `apply.worker.stopped_hosts`). A `skipped` host has only the steps that it runs for others.
    """

    steps: tuple[Step, ...] = ()
    plays: tuple[str, ...] = ()
    status: HostStatus = HostStatus.PLANNED
    facts: frozenset[str] = frozenset()
    variables: Mapping[str, int] = field(default_factory=dict[str, int])
    skipped: Skipped | None = None

    def skips(self, address: str) -> bool:
        """Whether the host is skipped, and does not run the task at `address` for others either."""
        return self.skipped is not None and address not in self.skipped.shared


@dataclass(frozen=True, slots=True)
class Versions:
    """The versions that the ledger's entries in one scope had when the plan was made.

    `changing` holds the version of each resource that the plan changes. `digest` is a hash of the versions of all
    resources that the plan manages in the scope, whether or not it changes them.
    """

    changing: Mapping[ResourceId, int]
    digest: str


@dataclass(frozen=True, slots=True, kw_only=True)
class Basis:
    """The state of the ledger when a plan was made.

    Attributes:
        lineage: The random id of the ledger's workspace. It tells apart workspaces that have the same name.
        stack: The stack that was planned.
        versions: The versions of the relevant entries, by machine or endpoint.
        machines: The machine identity of each machine that the plan connected to; see `pyplay.ledger.machines`.
        suspect_machines: The scopes whose entries may describe another machine. `--prune` removes nothing from them.
        project: The project that the apply records as a user of `stack`; see `pyplay.ledger.projects`.
        sources: The inventory sources that were read; see `recording.controller.sources`. None if not recorded.
        serial: The number of writes that the ledger had had when planning began.
        checkout: The checkout that was planned. None if not recorded.
    """

    lineage: str
    workspace: str
    stack: str
    versions: Mapping[str, Versions]
    machines: Mapping[str, Mapping[str, Any]]
    suspect_machines: tuple[str, ...] = ()
    project: str = ""
    sources: tuple[str, ...] | None = None
    serial: int = 0
    checkout: Checkout | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Plan:
    """Everything that a run would do.

    Attributes:
        hosts: The steps of each host.
        ledger: The state of the ledger that the plan is based on, if there is a ledger.
        orphans: What happens to the recorded resources that no task manages any more.
        pending_handlers: By host, the `stored_form` of the handlers that an earlier run notified but did not run.
        pending_work: By host, the other work that earlier runs left pending.
        undecided_plays: For each play whose hosts are not known, its address and the reason.
        unknown_variables: By the address of a `set_fact`, the variables whose values the plan did not know on some
            host. None in a plan file that does not record them.
        locations: The inventory names that share their SSH address with another, each with a digest of that address.
        destroys: Whether the plan is that of `destroy`. It then has no hosts, and `orphans` holds its removals.
        unreached: The hosts that had plays left when the failure of other hosts ended the planning.
        overview: What the plan's document says about the run as a whole. It is empty in a plan from a file.
    """

    hosts: Mapping[str, HostPlan]
    ledger: Basis | None = None
    orphans: Orphans = field(default_factory=Orphans)
    pending_handlers: Mapping[str, Mapping[str, str]] = field(default_factory=dict[str, Any])
    pending_work: Mapping[str, tuple[PendingWork, ...]] = field(default_factory=dict[str, Any])
    undecided_plays: Mapping[str, str] = field(default_factory=dict[str, str])
    unknown_variables: Mapping[str, tuple[str, ...]] | None = None
    locations: Mapping[str, str] = field(default_factory=dict[str, str])
    destroys: bool = False
    unreached: tuple[str, ...] = ()
    overview: Overview = NO_OVERVIEW

    @property
    def is_complete(self) -> bool:
        """Whether planning finished without a failure or an unreachable host."""
        # A `sealed` removal needs values that are encrypted with another key.
        if self.destroys and any(removal.sealed for removal in self.orphans.removals):
            return False
        return not self.orphans.has_failures and all(host.status is HostStatus.PLANNED for host in self.hosts.values())

    @property
    def skipped_hosts(self) -> list[str]:
        """The hosts that `--skip-unchanged` skips."""
        return [name for name, host in self.hosts.items() if host.skipped]

    @property
    def in_full(self) -> Plan:
        """The plan as it would be without `--skip-unchanged`: the skipped hosts have all their steps."""
        hosts = {name: replace(host, steps=host.skipped.steps) for name, host in self.hosts.items() if host.skipped}
        return replace(self, hosts={**self.hosts, **hosts}) if hosts else self

    @property
    def replacements(self) -> Iterator[tuple[str, Step, Replacement]]:
        """Yield `(host, step, replacement)` for each replacement on the hosts that were planned successfully."""
        for name, host in self.hosts.items():
            if host.status is HostStatus.PLANNED:
                yield from ((name, step, step.replacement) for step in host.steps if step.replacement)

    @property
    def has_work(self) -> bool:
        """Whether an apply would or might change something."""
        planned = (host for host in self.hosts.values() if host.status is HostStatus.PLANNED)
        return (
            bool(self.undecided_plays)
            or self.orphans.has_work
            or any(step.counts_as_work or step.may_get_work for host in planned for step in host.steps)
            or any(replacement.surely_removes and replacement.removals for _, _, replacement in self.replacements)
        )


@dataclass(frozen=True, slots=True, kw_only=True)
class Transfer:
    """The outcome of one dry run of rsync.

    rsync reports no resources, so its own list stands for what `synchronize` sends and deletes.

    Attributes:
        source: The absolute `src` if that is on the controller, and otherwise "".
        dest: The `dest` that was examined.
        sent: The names that are created or updated, each with a digest of its source if that is on the controller.
        deleted: The names that are deleted.
        is_source_final: Whether no earlier task may write the source.
        is_dest_final: Whether no earlier task may write the destination.
    """

    source: str
    dest: str
    sent: Mapping[str, str]
    deleted: tuple[str, ...]
    is_source_final: bool = False
    is_dest_final: bool = False

    @property
    def changes(self) -> bool:
        """Whether rsync has anything to do."""
        return bool(self.sent or self.deleted)
