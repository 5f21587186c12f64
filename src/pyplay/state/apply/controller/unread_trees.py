"""Record the trees that `synchronize` copied to a host from another machine, which a drift check cannot read."""

from collections import defaultdict
from collections.abc import Callable, Collection

from pyplay.ledger.kinds.host_record import Edit, HostRecord
from pyplay.state.calls.transfers import is_transfer
from pyplay.state.plan.model.steps import Verdict
from pyplay.state.recording.worker.api import steps_of
lazy from pyplay.tasks.contract.messages import TaskResult

_SECRET = "(secret)"  # noqa: S105  # shown in place of one


class UnreadTrees:
    """Collects the trees of one apply, for `HostRecord.trees`."""

    def __init__(self) -> None:
        self._trees: defaultdict[str, dict[str, str]] = defaultdict(dict)  # by host and destination: the task's name

    def add(self, result: TaskResult) -> None:
        """Note the trees that a task has sent to its host."""
        for step in steps_of(result):
            args = step.arguments or {}
            is_sent = is_transfer(step.action) and args.get("mode") != "pull" and step.verdict is not Verdict.FAILURE
            if not is_sent or step.managed:
                continue
            if step.private:
                self._trees[result.host][_SECRET] = _SECRET
            else:
                self._trees[result.host][str(args.get("dest"))] = step.name

    def edit(self, finished: Collection[str], mask: Callable[[str], str]) -> Edit:
        """Return the edit that adds the trees. On the hosts that `finished` the playbook, they replace the old ones."""

        def with_trees(record: HostRecord) -> HostRecord:
            trees = {} if record.host in finished else dict(record.trees)
            trees |= {mask(dest): mask(task) for dest, task in self._trees.get(record.host, {}).items()}
            return record._replace(trees=tuple(trees.items()))

        return Edit({*self._trees, *finished}, with_trees)
