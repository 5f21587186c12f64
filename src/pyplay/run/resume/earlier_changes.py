"""Let handlers see the changes for which an earlier run has left them pending.

A task with `register: conf` changes a file, and the host fails before the handler, which has `when: conf is changed`.
The next run finds the file right, so that condition would skip the handler. Therefore `conf` counts as changed while a
handler runs. Ordinary tasks see the real result.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import is_map

if TYPE_CHECKING:
    from pyplay.scheduler.batch import Batch
    from pyplay.tasks.contract.messages import Round


class EarlierChanges:
    """The registered results that count as changed for handlers."""

    def __init__(self) -> None:
        self._names: dict[str, set[str]] = {}  # by host
        self._real_results: dict[str, dict[str, object]] = {}  # by host and name, while a handler runs

    def registered(self, host: str, name: str, *, had_changed: bool) -> None:
        """Note that a task has registered `name`, and whether that task `had_changed` the host in the earlier run."""
        names = self._names.setdefault(host, set())
        if had_changed:
            names.add(name)
        else:
            names.discard(name)

    def show(self, batch: Batch, work: Round) -> Round:
        """Mark the results as changed on the hosts for which `work` is a handler. Return the round that sees that."""
        recorder = batch.context.recorder
        hosts = [host for host in work.hosts if self._names.get(host) and batch.iterator.state(host).in_handlers]
        for host in hosts:
            for name in self._names[host]:
                if is_map(result := recorder.registered(host, name)) and result.get("changed") is not True:
                    self._real_results.setdefault(host, {})[name] = result
                    recorder.write(host, "set_facts", {name: {**result, "changed": True}})
        return replace(work, position=recorder.position) if hosts else work

    def hide(self, batch: Batch, host: str) -> None:
        """Give `host` its real results back."""
        if results := self._real_results.pop(host, None):
            batch.context.recorder.write(host, "set_facts", results)
