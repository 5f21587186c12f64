"""Record the trees that `synchronize` has sent to a host from another machine.

They have no entry and no manifest, so drift can only count them as not probed.
"""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING, Any

from pyplay.calls.transfers import is_transfer
from pyplay.ledger.documents import TREES
from pyplay.plan.model.steps import Verdict
from pyplay.recording.controller.host_documents import HostDocuments, documents_of_stacks
from pyplay.recording.worker.attachments import steps_of

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Iterator

    from pyplay.ledger.store.sql import Ledger
    from pyplay.tasks.contract.messages import TaskResult

_SECRET = "(secret)"  # noqa: S105  # shown in place of one
_REASON = "rsync copied these files from another machine; run `pyplay plan` to check them"


class UnreadTrees:
    """Collects the trees of one apply of `stack`."""

    def __init__(self, ledger: Ledger, stack: str) -> None:
        self._ledger = ledger
        self._stack = stack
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

    def record(self, finished: Collection[str], mask: Callable[[str], str]) -> None:
        """Write the trees. The hosts that have `finished` the whole playbook lose all others. Raises LedgerError."""

        def new_body(host: str, old: dict[str, str] | None) -> dict[str, str]:
            kept = {} if host in finished else old or {}
            return kept | {mask(dest): mask(task) for dest, task in self._trees.get(host, {}).items()}

        HostDocuments(self._ledger, TREES, self._stack).write({*self._trees, *finished}, new_body)


def unread_trees(ledger: Ledger, stack: str | None) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield each host with a tree of `stack`, or of any stack, and that tree as `pyplay drift` lists it."""
    for owner, host, trees in documents_of_stacks(ledger, TREES, stack):
        for dest, task in trees.items():
            names = {"scope": host, "kind": "tree", "id": dest, "tasks": [task], "for_hosts": [], "stacks": [owner]}
            yield host, names | {"reason": _REASON, "missed": False}
