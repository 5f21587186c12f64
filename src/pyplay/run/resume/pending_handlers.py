"""Former names, until their importers use `run.pending_work`."""

# ruff: noqa: D103, SLF001

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from pyplay.run.history.pending_work import PendingWork, handler_key, name_digest, task_key
from pyplay.run.pending_work import tracker

__all__ = ["ByHost", "_fails_at_removed", "handler_key", "in_play", "name_digest", "task_key", "with_removed"]
ByHost = Mapping[str, Mapping[str, str]]


def with_removed(notifier: str, names: Sequence[str]) -> str:
    return tracker.with_removed(PendingWork.parse("", notifier), names).value


def in_play(notifier: str, address: str) -> str:
    return PendingWork.parse("", notifier)._replace(play=name_digest(address)).value


def _fails_at_removed(notifier: str, result: Any) -> bool:
    return tracker._names_removed(result, PendingWork.parse("", notifier))  # pyright: ignore[reportPrivateUsage]
