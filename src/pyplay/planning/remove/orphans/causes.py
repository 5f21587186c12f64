"""Name the edit that has made each orphan, so that a plan can sum up its removals: "role db is gone from the play".

A *cause* only explains. `evidence.judge` has already decided that the claim has ended.

The ledger has the sources of variables, but not their values. So a variable is named only if nothing else can be the
reason, and otherwise the task is. Task names are not rendered, since that would show values.
"""

from __future__ import annotations

import re
from collections import defaultdict
from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.base.source import read_log
from pyplay.language.playbook.addresses import SEPARATOR
from pyplay.language.playbook.model import TaskKind
from pyplay.language.templating.syntax import is_template
from pyplay.planning.remove.orphans.doubts import CONSTANTS
from pyplay.planning.remove.orphans.evidence import Reason

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from pyplay.base.source.read_log import Read
    from pyplay.ledger.model import Claim, LedgerEntry
    from pyplay.ledger.resources.model import ResourceId
    from pyplay.planning.model.removals import Removal
    from pyplay.planning.record.read_records import ReadRecord
    from pyplay.planning.remove.orphans.coverage import PlanCoverage
    from pyplay.planning.remove.orphans.in_scope import ScopeView
    from pyplay.planning.remove.orphans.trace import Evaluation
    from pyplay.run.project import Project

_ROLE_STEP = re.compile(rf"{SEPARATOR}role:([^\s@#]+)\S*(?={SEPARATOR})")
_NOT_NEEDED = "nothing needs it any more"


class Causes:
    """Finds the causes of the removals of one plan."""

    def __init__(self, project: Project, coverage: PlanCoverage) -> None:
        self._project, self._coverage = project, coverage
        self._of_lost_tasks: dict[tuple[str, str], str] = {}  # by address and name

    def added_to(self, removals: Sequence[Removal], view: ScopeView) -> list[Removal]:
        """Return the `removals` of one scope with their causes. What came along with a resource shares its cause."""
        causes: dict[ResourceId, str] = {}
        followers: defaultdict[ResourceId, list[ResourceId]] = defaultdict(list)
        for removal in removals:
            if claim := next((claim for claim in removal.claims if not claim.along), None):
                causes[removal.key.id] = self._of_claim(removal.entry, claim, view)
            for source in (source for claim in removal.claims for source in claim.along):
                followers[source].append(removal.key.id)
        waiting = list(causes)
        while waiting:
            source = waiting.pop()
            new = [follower for follower in followers[source] if follower not in causes]
            causes |= dict.fromkeys(new, causes[source])
            waiting += new
        return [replace(removal, cause=causes.get(removal.key.id, _NOT_NEEDED)) for removal in removals]

    def _of_claim(self, entry: LedgerEntry, claim: Claim, view: ScopeView) -> str:
        ruling = view.ruling(entry, claim)  # there is none for a user who only leaves groups
        reason = ruling.reason if ruling else ""
        if reason is Reason.HOST_HAS_LEFT:
            return "the host has left the play"
        if reason is Reason.TASK_IS_GONE:
            if claim.secret:  # its address may hold the secret
                return f"{_task_of(claim)} is gone"
            key = claim.address, claim.name
            if key not in self._of_lost_tasks:
                self._of_lost_tasks[key] = self._of_lost_task(claim)
            return self._of_lost_tasks[key]
        return (reason and self._of_variable(entry, claim, view)) or _not_asked_for(claim)

    def _of_lost_task(self, claim: Claim) -> str:
        """Return the cause if no task has the address of `claim`. A role's new arguments also change that."""
        loaded, plays = self._coverage.loaded, self._project.loader.plays.values()
        prefixes = (play.address + SEPARATOR for play in plays)
        prefix = next(filter(claim.address.startswith, prefixes), "")  # a play that was renamed may be any
        tasks = [task for task in loaded.tasks if task.address.startswith(prefix)]
        roles = _roles_in(task.address for task in tasks)
        roles |= {str(task.args.get("name")) for task in tasks if task.kind is TaskKind.INCLUDE_ROLE}
        roles |= {role.name for role in loaded.roles} - _roles_in(loaded.addresses)  # those without tasks
        for role in _ROLE_STEP.findall(claim.address):
            if role not in roles:
                return f"role {role} is gone from the play"
        if any(task.name and task.label == claim.name for task in tasks):
            return _not_asked_for(claim)
        return f"the task '{claim.name}' is gone"

    def _of_variable(self, entry: LedgerEntry, claim: Claim, view: ScopeView) -> str:
        """Return the cause if the task is as it was, and one variable alone has left the resource out. Else ""."""
        coverage = self._coverage
        record, evaluation = coverage.records.of(entry, claim), coverage.deciding_evaluation(claim)
        if record is None or evaluation is None or not coverage.existed(evaluation.task.address, record):
            return ""
        if (read := _only_variable(evaluation)) is None:
            return ""
        task = evaluation.task
        if task.loop is None:
            lists_packages = entry.key.kind == "package" and is_template(task.args.get("name"))
            is_decisive = evaluation.is_skipped or lists_packages
        else:  # a record does not show edits of a list in the task, nor whether an item's resource has a new name
            is_decisive = isinstance(task.loop, str) and (
                evaluation.is_skipped or view.owners.has_lost_its_item(claim, record, evaluation.reads.item_keys)
            )
        return _change_of(coverage.portable(read), record) if is_decisive else ""


def _not_asked_for(claim: Claim) -> str:
    return f"{_task_of(claim)} no longer asks for it"


def _task_of(claim: Claim) -> str:
    name = claim.title if claim.secret else claim.name
    return f"the task '{name}'" if name else "its task"


def _roles_in(addresses: Iterable[str]) -> set[str]:
    return {role for address in addresses for role in _ROLE_STEP.findall(address)}


def _only_variable(evaluation: Evaluation) -> Read | None:
    """Return the user's variable that has decided which resources a task has, if nothing else has had a part."""
    # A group's variable is noted twice, with its group and with its file.
    reads = (read for read in evaluation.reads.deciding if not read.source.startswith(read_log.OF_GROUP))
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
        return f"`{now.name}` is no longer defined"
    place = now.source.replace(read_log.EXTRA_VARS, "-e ").strip()
    if place.startswith("("):  # a source that is recorded without its file, such as `vars_files`
        return f"`{now.name}` no longer asks for it"
    if now in record.reads:
        return f"`{now.name}` in {place} no longer asks for it"
    return f"`{now.name}` now comes from {place}"
