"""Record the trees that `synchronize` has sent to a host from another machine.

They have no entry and no manifest, so drift can only count them as not probed.
"""

from __future__ import annotations

import json
from collections import defaultdict
from typing import TYPE_CHECKING, Any

from pyplay.base.dataclass import replace
from pyplay.ledger.codec import dumps
from pyplay.ledger.documents import PROJECTS, TREES, update
from pyplay.ledger.model import Document, Transaction
from pyplay.planning.calls.transfers import is_transfer
from pyplay.planning.model.steps import Verdict
from pyplay.planning.record.attachments import steps_of

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Iterator

    from pyplay.ledger.store.sql import Ledger
    from pyplay.tasks.contract.messages import TaskResult

_SECRET = "(secret)"  # noqa: S105  # shown in place of one
_REASON = "rsync has sent it from another machine, so only a plan can compare it"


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

        def transaction() -> Transaction:
            stored = {document.name: document for document in self._ledger.documents(TREES)}
            changes = Transaction()
            for host in {*self._trees, *finished}:
                name = dumps([self._stack, host])
                document = stored.get(name) or Document(TREES, name)
                kept: dict[str, str] = {} if host in finished else document.body or {}
                body = kept | {mask(dest): mask(task) for dest, task in self._trees.get(host, {}).items()}
                if body and body != document.body:
                    changes.put.append(replace(document, body=body))
                elif not body and document.version:
                    changes.remove.append(document)
            return changes

        update(self._ledger, transaction)


def unread_trees(ledger: Ledger, stack: str | None) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield each host with a tree of `stack`, or of any stack, and that tree as `pyplay drift` lists it."""
    stacks = [stack] if stack else [each.name for each in ledger.documents(PROJECTS)]  # not their former names
    for document in ledger.documents(TREES):
        owner, host = json.loads(document.name)
        if owner not in stacks:
            continue
        for dest, task in document.body.items():
            names = {"scope": host, "kind": "tree", "id": dest, "tasks": [task], "for_hosts": [], "stacks": [owner]}
            yield host, names | {"reason": _REASON, "missed": False}
