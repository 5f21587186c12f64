"""The types of a plan's document, which is the JSON that `pyplay plan --json` prints.

`docs/reference/plan.schema.json` describes each key, and a test keeps the two in agreement. Only annotations use
this module, so import it lazily.

`pyplay show` also reads the documents that earlier releases saved, so a new key must be `NotRequired`.
"""

from __future__ import annotations

from typing import Any, Literal, NotRequired, Protocol, TypedDict

type Internal[T] = T
"""Marks a key or a value that is never in the JSON of a plan. Most are added while the text is written."""

type Arguments = dict[str, Any]
type TotalName = Literal[
    "create", "update", "replace", "remove", "unsettled", "may_change", "undecided", "actions", "unchanged"
]
type Totals = dict[TotalName, int]
type PendingKindName = Literal["load", "cut-off", "unit"] | Internal[Literal["handler", "notify"]]


class Hide(Protocol):
    """Masks the secrets in a value that goes into a document."""

    def __call__[T](self, value: T, /) -> T:
        """Return a masked copy of `value`."""
        ...


# -- removals ----------------------------------------------------------------------------------------------------------


class RemovalAttribute(TypedDict, closed=True):
    """An attribute that a removal restores or deletes."""

    name: str
    before: object
    after: object


class RemovalDocument(TypedDict, closed=True):
    """What happens to a recorded resource that no task manages any more."""

    kind: str
    id: str
    fate: Literal["remove", "restore", "forget", "keep", "fail"] | Internal[Literal["release"]]
    reason: str
    task: str
    implied: bool
    attributes: list[RemovalAttribute]
    before_destroy: list[str]
    after_destroy: list[str]
    label: NotRequired[str]
    evidence: NotRequired[str]
    cause: NotRequired[str]
    remains: NotRequired[bool]
    declared_by: NotRequired[str]
    prune_existing: NotRequired[str]
    gone: NotRequired[bool]
    old: NotRequired[bool]
    existing: NotRequired[bool]
    loss: NotRequired[str]
    with_contents: NotRequired[bool]
    may_lock_out: NotRequired[bool]
    command: NotRequired[str]
    forget_command: NotRequired[str]
    handlers: NotRequired[list[str]]
    handlers_pending: NotRequired[list[str]]
    handlers_not_run: NotRequired[list[str]]
    in_batch: NotRequired[bool]
    diff: NotRequired[str]
    returns: NotRequired[Internal[bool]]  # an undo restores the resource, which was removed


class OrphanGroup(TypedDict, closed=True):
    """Machines that have the same removals."""

    hosts: list[str]
    removals: list[RemovalDocument]


class OrphansDocument(TypedDict, closed=True):
    """The removals of a plan, a destroy or an undo."""

    prunes: bool
    totals: dict[str, int]
    groups: list[OrphanGroup]
    notes: list[str]
    existing_command: NotRequired[str]
    left_access: NotRequired[list[str]]
    access_advice: NotRequired[list[str]]
    host_groups: NotRequired[Internal[dict[str, list[str]]]]
    is_undo: NotRequired[Internal[bool]]


# -- steps -------------------------------------------------------------------------------------------------------------


class AttributeDocument(TypedDict, closed=True):
    """An attribute that a step changes, or may change."""

    name: str
    before: object
    after: object
    unknown: bool
    moving: bool
    requested: NotRequired[object]


class DirectoryContents(TypedDict, total=False, closed=True):
    """How much a directory holds."""

    files: int
    directories: int
    bytes: int
    complete: bool


class LossDocument(TypedDict, closed=True):
    """What is lost when a path is removed or overwritten."""

    type: str | None
    undoable: bool
    contents: DirectoryContents | None


class ResourceDocument(TypedDict, closed=True):
    """A resource that a step manages."""

    kind: str
    id: str
    endpoint: str
    change: Literal["none", "read", "create", "update", "replace", "create_then_remove", "remove"]
    cause: str
    implied: bool
    attributes: list[AttributeDocument]
    loss: NotRequired[LossDocument]
    irreversible: NotRequired[str]


class ReplacementDocument(TypedDict, closed=True):
    """The old resources that a step replaces."""

    sure: bool
    removes_first: bool
    notes: list[str]
    removals: list[RemovalDocument]


class ConcurrencyDocument(TypedDict, closed=True):
    """How many hosts run a restart at the same time."""

    at_once: int
    hosts: int


class StepDocument(TypedDict, closed=True):
    """One task, or one item of its loop."""

    address: str
    task: str
    place: str
    module: str
    subject: str
    scope: str
    verdict: (
        Literal["none", "change", "read", "action", "undecided", "contingent", "failure"]
        | Internal[Literal["tolerated"]]  # a failure that is rescued or ignored
    )
    settled: bool
    reason: str
    decided_by: str
    harmless: bool
    handler: bool
    open_ended: bool
    resources: list[ResourceDocument]
    replacement: ReplacementDocument | None
    diff: str
    private: NotRequired[bool]
    item: NotRequired[int]
    role: NotRequired[str]
    arguments: NotRequired[Arguments]
    condition: NotRequired[str]
    new: NotRequired[bool]
    standing: NotRequired[bool]
    on_device: NotRequired[bool]
    may_remove: NotRequired[list[ResourceDocument]]
    preview: NotRequired[list[ResourceDocument]]
    uncompared: NotRequired[bool]
    may_write: NotRequired[bool]
    irreversible: NotRequired[bool]
    expected: NotRequired[Literal["skipped", "unchanged", "runs"]]
    assumed: NotRequired[bool]
    quiet: NotRequired[bool]
    follows: NotRequired[str]
    removes: NotRequired[bool]
    declaration: NotRequired[str]
    concurrency: NotRequired[ConcurrencyDocument]
    rechecked: NotRequired[Internal[int]]  # how many omitted resources are uncertain because of it (`quiet_steps`)
    is_said_to_run: NotRequired[Internal[bool]]  # the line above its group already says that it is expected to run
    tasks: NotRequired[Internal[list[str]]]  # the tasks of the edits that it combines (`file_edits`)
    edits: NotRequired[Internal[list[Arguments]]]  # the arguments of those edits that have no diff


class GroupDocument(TypedDict, closed=True):
    """Hosts that have the same steps."""

    hosts: list[str]
    status: Literal["planned", "failed", "unreachable"]
    totals: Totals
    steps: list[StepDocument]


# -- the plan as a whole -----------------------------------------------------------------------------------------------


class RolloutKeywords(TypedDict):
    """The keywords of a play that decide its batches, and when it stops."""

    serial: list[str]
    max_fail_percentage: float | None
    any_errors_fatal: bool


class RolloutDocument(RolloutKeywords, closed=True):
    """A rolling play, or one whose keywords differ from the last apply."""

    play: str
    address: str
    has_work: bool
    batches: list[list[str]]
    previous: NotRequired[RolloutKeywords]


class UnskippedHost(TypedDict, closed=True):
    """A host without new work that `--skip-unchanged` does not skip."""

    host: str
    reason: str


class DroppedActionDocument(TypedDict, closed=True):
    """An action that the last apply ran, and that this one will not."""

    task: str
    delegate: str
    hosts: list[str]


MovedActionDocument = TypedDict("MovedActionDocument", {"task": str, "address": str, "from": str, "to": str})
"""A single-host action that now runs on another host."""


class UndecidedPlay(TypedDict, closed=True):
    """A play whose hosts are not all known."""

    address: str
    reason: str


class PendingWorkDocument(TypedDict, closed=True):
    """Work other than a handler that an earlier run left pending."""

    kind: PendingKindName
    text: str
    hosts: list[str]


class OverviewKeys(TypedDict, total=False):
    """The keys that come from a plan's `Overview`."""

    unread_sources: list[str]
    unskipped_hosts: list[UnskippedHost]
    rollouts: list[RolloutDocument]
    dropped_actions: list[DroppedActionDocument]
    moved_actions: list[MovedActionDocument]


class HostGroupsKey(TypedDict, total=False, closed=True):
    """The members of the inventory groups by which the text may name sets of hosts."""

    host_groups: dict[str, list[str]]


class PlanDocument(OverviewKeys, closed=True):
    """The whole document."""

    format_version: int
    complete: bool
    has_work: bool
    totals: Totals
    undecided_plays: list[UndecidedPlay]
    orphans: OrphansDocument
    groups: list[GroupDocument]
    destroy: NotRequired[bool]
    hides_old_text: NotRequired[bool]
    unreached: NotRequired[list[str]]
    skipped_hosts: NotRequired[list[str]]
    owed: NotRequired[list[PendingWorkDocument]]
    host_groups: NotRequired[dict[str, list[str]]]
    rollback: NotRequired[Internal[bool]]  # the plan is that of `pyplay rollback`
