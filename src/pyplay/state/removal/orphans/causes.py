"""Name the edit that has made each orphan, so that a plan can sum up its removals: "role db is gone from the play".

A cause only explains. `evidence.ruling_on` has already decided that the claim has ended.

The ledger has the sources of variables, but not their values. So a variable is named only if nothing else can be the
reason, and otherwise the task is. Task names are not rendered, since that would show values.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence
from typing import NamedTuple

from pyplay.base.source import read_log
from pyplay.base.source.read_log import Read
from pyplay.language.playbook.addresses import Address, stable_address
from pyplay.language.playbook.model import TaskKind
from pyplay.language.templating.syntax import is_template
from pyplay.ledger.model import Claim, LedgerEntry
from pyplay.ledger.resources.model import ResourceId
from pyplay.state.plan.model.removals import Removal
from pyplay.state.plan.model.steps import Verdict
from pyplay.state.recording.api import ReadRecord
from pyplay.state.removal.orphans.doubts import CONSTANTS
from pyplay.state.removal.orphans.evidence import Reason
from pyplay.state.removal.orphans.experiment import NO_KEY
from pyplay.state.removal.orphans.trace import Evaluation
lazy from pyplay.run.project import Project
lazy from pyplay.state.removal.orphans.coverage import PlanCoverage
lazy from pyplay.state.removal.orphans.scope_claims import ScopeClaims

_NOT_NEEDED = "no longer needed by any resource"


class _PlayContents(NamedTuple):
    """The names of a play's `roles`, the `labels` of its named tasks, and its tasks' addresses within roles."""

    roles: set[str]
    labels: set[str]
    role_tasks: set[str]


class Causes:
    """Finds the causes of the removals of one plan."""

    def __init__(self, project: Project, coverage: PlanCoverage) -> None:
        self._project = project
        self._coverage = coverage
        self._plays: dict[str, _PlayContents] = {}  # by the start of their tasks' addresses

    def added_to(self, removals: Sequence[Removal], scope: ScopeClaims) -> list[Removal]:
        """Return the `removals` of one scope with their causes. What came along with a resource shares its cause."""
        causes: dict[ResourceId, str] = {}
        came_along: defaultdict[ResourceId, list[ResourceId]] = defaultdict(list)  # by the resource that they came with
        for removal in removals:
            own_claim = next((claim for claim in removal.claims if not claim.along), None)
            if own_claim:
                causes[removal.key.id] = self._of_claim(removal.entry, own_claim, scope)
            for claim in removal.claims:
                for source in claim.along:
                    came_along[source].append(removal.key.id)
        waiting = list(causes)
        while waiting:
            source = waiting.pop()
            new = [resource for resource in came_along[source] if resource not in causes]
            causes |= dict.fromkeys(new, causes[source])
            waiting += new
        explained: list[Removal] = []
        for removal in removals:
            # A user who only leaves groups has its evidence already.
            evidence = removal.advice.evidence or str(self._reason(removal.entry, removal.claim, scope))
            explained.append(removal.with_advice(evidence=evidence, cause=causes.get(removal.key.id, _NOT_NEEDED)))
        return explained

    def _reason(self, entry: LedgerEntry, claim: Claim, scope: ScopeClaims) -> str:
        """Return why `claim` has ended, or "". A task that only has a new address is not gone."""
        ruling = scope.ruling(entry, claim)
        if ruling and ruling.reason is Reason.TASK_IS_GONE and self._has_new_address(claim, scope):
            return Reason.NOT_DECLARED
        return ruling.reason if ruling else ""

    def _of_claim(self, entry: LedgerEntry, claim: Claim, scope: ScopeClaims) -> str:
        """Return the cause for which `claim` has ended."""
        reason = self._reason(entry, claim, scope)
        if not reason:
            return _no_longer_declared(claim)
        if reason is Reason.HOST_HAS_LEFT:
            return "the host is no longer in the play"
        # The task is still there, but no longer declares the resource.
        if reason is not Reason.TASK_IS_GONE:
            return self._of_variable(entry, claim) or _no_longer_declared(claim)
        role = self._lost_role(claim)
        if role and not claim.secret:  # the role's name is from the address, which may hold the secret
            return f"role {role} was removed from the play"
        return f"{_describe_task(claim)} is no longer in the project"

    def _has_new_address(self, claim: Claim, scope: ScopeClaims) -> bool:
        """Whether the task of `claim` still exists, although none has its address.

        An address changes with the name of the task or its play, and with the arguments of its role or include.
        """
        if (claim.host, stable_address(claim.address)) in scope.taken_over:
            return True
        play = self._play_of(claim)
        is_named_alike = claim.name in play.labels and not self._lost_role(claim)
        return is_named_alike or Address(claim.address).within_roles in play.role_tasks

    def whole_role(self, removal: Removal) -> str:
        """Return the role of `removal` if the host no longer runs any of that role, and otherwise ""."""
        if removal.advice.evidence == Reason.HOST_HAS_LEFT:
            return next(iter(Address(removal.claim.address).roles), "")
        return self._lost_role(removal.claim)

    def _lost_role(self, claim: Claim) -> str:
        """Return the outermost role around the task of `claim` that its play no longer has, or ""."""
        roles = self._play_of(claim).roles
        return next((role for role in Address(claim.address).roles if role not in roles), "")

    def _play_of(self, claim: Claim) -> _PlayContents:
        """Return what the play of `claim` has now."""
        prefixes = (Address(play.address).prefix for play in self._project.loader.plays.values())
        prefix = next(filter(claim.address.startswith, prefixes), "")  # "" for a renamed play: search all plays
        if prefix not in self._plays:
            loaded = self._coverage.loaded
            tasks = [task for task in loaded.tasks if task.address.startswith(prefix)]
            roles = _roles_in(task.address for task in tasks)
            roles |= {str(task.args.get("name")) for task in tasks if task.kind is TaskKind.INCLUDE_ROLE}
            roles |= {role.name for role in loaded.roles} - _roles_in(loaded.addresses)  # those without tasks
            labels = {task.label for task in tasks if task.name}
            role_tasks = {Address(task.address).within_roles for task in tasks} - {""}
            self._plays[prefix] = _PlayContents(roles, labels, role_tasks)
        return self._plays[prefix]

    def _of_variable(self, entry: LedgerEntry, claim: Claim) -> str:
        """Return a cause that names a variable, if the task is unchanged and only that variable can be why. Else ""."""
        coverage = self._coverage
        record = coverage.records.of(entry, claim)
        evaluation = coverage.deciding_evaluation(claim)
        if record is None or evaluation is None or not coverage.existed(evaluation.task.address, record):
            return ""
        read = _only_variable(evaluation)
        if read is None:
            return ""
        is_decisive = self._is_dropped_by_variable(entry, claim, evaluation)
        return _change_of(coverage.inputs.portable(read), record) if is_decisive else ""

    def _is_dropped_by_variable(self, entry: LedgerEntry, claim: Claim, evaluation: Evaluation) -> bool:
        """Whether the task's only variable skips the task, or is a list of packages or items that lost the resource."""
        task = evaluation.task
        if task.loop is None:
            lists_packages = entry.key.kind == "package" and is_template(task.args.get("name"))
            return evaluation.is_skipped or lists_packages
        if not isinstance(task.loop, str):  # the list is written in the task, and a read record does not show its edits
            return False
        # The loop item must be gone. If it is still there, the resource may only have a new name.
        steps = self._coverage.steps_by_address(claim.host).get(claim.address, ())
        if claim.item in NO_KEY:  # items without a key cannot be told apart, so require that no step has work to do
            has_lost_item = all(step.verdict is Verdict.NONE for step in steps)
        else:
            has_lost_item = all(step.key != claim.item for step in steps)
        return evaluation.is_skipped or has_lost_item


def _no_longer_declared(claim: Claim) -> str:
    return f"no longer declared by {_describe_task(claim)}"


def _describe_task(claim: Claim) -> str:
    name = claim.title if claim.secret else claim.name
    return f"the task '{name}'" if name else "its task"


def _roles_in(addresses: Iterable[str]) -> set[str]:
    return {role for address in addresses for role in Address(address).roles}


def _only_variable(evaluation: Evaluation) -> Read | None:
    """Return the read of the one variable that decides which resources a task has, or None if other reads do, too.

    The result is also None for a fact, a magic variable or an include's parameter. Names such as `inventory_hostname`
    (`CONSTANTS`) are ignored.
    """
    deciding = evaluation.reads.deciding - evaluation.reads.item_names
    # A group's variable is logged twice, once with its group and once with its file. Count only the second.
    reads = (read for read in deciding if not read.source.startswith(read_log.OF_GROUP))
    match [read for read in reads if read.name not in CONSTANTS]:
        case [read] if read.kind == read_log.VARIABLE and read.source not in (read_log.FACT, read_log.MAGIC):
            is_parameter = any(read.name in parameters for parameters in evaluation.task.include_params)
            return None if is_parameter else read
        case _:
            return None


def _change_of(now: Read, record: ReadRecord) -> str:
    """Say what has become of the variable that was read as `now` since the run of `record`, or return ""."""
    if not any(read.source and (read.kind, read.name) == (now.kind, now.name) for read in record.reads):
        return ""
    if not now.source:
        return f"the variable `{now.name}` is no longer defined"
    source = now.source.replace(read_log.EXTRA_VARS, "-e ").strip()  # `(-e)` becomes `-e`
    if source.startswith("("):  # a source that is recorded without its file, such as `vars_files`
        return f"no longer declared by the variable `{now.name}`"
    if now not in record.reads:
        return f"the variable `{now.name}` now comes from {source}"
    if source == "-e":
        return f"no longer declared by the extra variable `{now.name}`"
    return f"no longer declared by `{now.name}` in {source}"
