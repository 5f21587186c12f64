"""What a plan says about the run as a whole: the order of its hosts, and how that differs from the last apply.

Only a plan's document uses this data, so a plan file does not store it with the steps.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import field
from typing import NamedTuple

from pyplay.base.dataclass import dataclass
lazy from pyplay.scheduler.rollout import Rollout


class PlannedPlay(NamedTuple):
    """A play's rendered name and rollout. `previous` is its rollout in the last apply, if the ledger has one.

    The `skipped` hosts keep their places in its batches, but do nothing there.
    """

    name: str
    rollout: Rollout
    has_work: bool = False
    previous: Rollout | None = None
    skipped: frozenset[str] = frozenset()


class Concurrency(NamedTuple):
    """A task runs on `hosts` hosts in all, and on at most `at_once` of them at the same time."""

    at_once: int
    hosts: int


class DroppedAction(NamedTuple):
    """An action that the last apply ran for `host`, and that the plan lacks. `delegate` is where it ran, or ""."""

    task: str
    host: str
    delegate: str


class MovedAction(NamedTuple):
    """An action that runs on a single host, which was `source` and is now `target`."""

    task: str
    address: str
    source: str
    target: str


@dataclass(frozen=True, slots=True, kw_only=True)
class Overview:
    """The overview of one plan.

    Attributes:
        restarts: By the stable address of a task that restarts something, how many hosts do so at the same time.
        unread_sources: The inventory sources that could not be read, so that their hosts are missing from the plan.
        unskipped_hosts: The hosts without work that `--skip-unchanged` does not skip, each with the reason.
    """

    plays: tuple[PlannedPlay, ...] = ()
    restarts: Mapping[str, Concurrency] = field(default_factory=dict[str, Concurrency])
    dropped_actions: tuple[DroppedAction, ...] = ()
    moved_actions: tuple[MovedAction, ...] = ()
    unread_sources: tuple[str, ...] = ()
    unskipped_hosts: Mapping[str, str] = field(default_factory=dict[str, str])


NO_OVERVIEW = Overview()
