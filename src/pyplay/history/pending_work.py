"""The record of work that a run has left unfinished on a host. `run.pending_work` tracks and stores it.

Every store keeps a `PendingWork` as two texts, its `key` and its `value`. Only this module knows their syntax.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from enum import StrEnum
from typing import NamedTuple
lazy import hashlib

from pyplay.language.playbook.addresses import stable_address
lazy from pyplay.language.playbook.model import Task

DIGEST_LENGTH = 16
_PLAY = "play:"


class PendingKind(StrEnum):
    """The kinds of pending work."""

    HANDLER = "handler"  # a handler was notified, and has not run
    NOTIFICATION = "notify"  # the same where only the notified name is known, as after a crash or an undo
    LOAD = "load"  # a resource has changed, and the tasks that wait for that change have yet to run
    CUT_OFF = "cut-off"  # a task without an undo was sent, and has not answered
    UNIT = "unit"  # a service keeps running without its unit file


_TEXTS = {
    PendingKind.LOAD: "a reload is pending for '{}'; the next apply will report that task as changed",
    PendingKind.CUT_OFF: "'{}' was interrupted, so its outcome is unknown",
    PendingKind.UNIT: "the service {} is still running, but its unit file was removed; stop the service manually",
}


class PendingWork(NamedTuple):
    """One piece of work that is pending on a host. The `*_work` functions create each kind.

    Attributes:
        subject: What distinguishes it from other work of its kind.
        name: What users call the handler, task or unit. It is empty for a handler that was read from the ledger.
        notifier: The `task_key` of the task that notified the handler.
        play: After a removal in a rolling play, the digest of the play's address. No earlier play runs the handler.
        removed: After a removal, the digests of the removed names. A handler that fails at one of them is given up.
    """

    kind: PendingKind
    subject: str
    name: str
    notifier: str = ""
    play: str = ""
    removed: tuple[str, ...] = ()

    @property
    def is_handler(self) -> bool:
        """Whether the work is to run a handler."""
        return self.kind not in _TEXTS

    @property
    def task(self) -> str:
        """The `task_key` of the task that caused the work. `UNIT` has none."""
        return self.notifier if self.is_handler else self.subject[:DIGEST_LENGTH]

    @property
    def machine(self) -> str:
        """The machine on which the service of a `UNIT` runs."""
        return self.subject.rpartition(" ")[0]

    @property
    def text(self) -> str:
        """The description for users, of work that is no handler."""
        return _TEXTS[self.kind].format(self.name)

    def for_handler(self, handler: Task) -> PendingWork:
        """Return the work of running `handler`, with the same cause."""
        return self._replace(kind=PendingKind.HANDLER, subject=handler_key(handler), name=str(handler.label))

    @property
    def key(self) -> str:
        """What identifies the work on its host."""
        return self.subject if self.kind is PendingKind.HANDLER else f"{self.kind}:{self.subject}"

    @property
    def value(self) -> str:
        """The text that is stored under `key`."""
        if not self.is_handler:
            return self.name
        play = [_PLAY + self.play] if self.play else []
        return " ".join((self.notifier, *play, *self.removed))

    @classmethod
    def parse(cls, key: str, value: str, name: str = "") -> PendingWork:
        """Return the work that is stored as `key` and `value`. Some stores also have the `name` of a handler."""
        prefix, _, subject = key.partition(":")
        if prefix in _TEXTS:
            return cls(PendingKind(prefix), subject, value)
        notifier, *words = value.split(" ")
        play = next((word.removeprefix(_PLAY) for word in words if word.startswith(_PLAY)), "")
        removed = tuple(word for word in words if not word.startswith(_PLAY))
        if prefix == PendingKind.NOTIFICATION:
            return cls(PendingKind.NOTIFICATION, subject, subject, notifier, play, removed)
        return cls(PendingKind.HANDLER, key, name, notifier, play, removed)


type ByHost = Mapping[str, Mapping[str, PendingWork]]  # by host and key


def stored_form(work: Iterable[PendingWork]) -> dict[str, str]:
    """Return the pending handlers of a host as plans and checkpoints store them."""
    return {each.key: each.value for each in work}


def from_stored_form(stored: Mapping[str, str]) -> list[PendingWork]:
    """Reverse `stored_form`."""
    return [PendingWork.parse(key, value) for key, value in stored.items()]


def handler_work(handler: Task, address: str) -> PendingWork:
    """Return the work of running `handler`, which the task at `address` notified."""
    return PendingWork(PendingKind.HANDLER, handler_key(handler), str(handler.label), task_key(address))


def notification_work(name: str, address: str) -> PendingWork:
    """Return the work of running the handlers for `name`, which the task at `address` notified."""
    return PendingWork(PendingKind.NOTIFICATION, name, name, task_key(address))


def load_work(address: str, item: str, name: str) -> PendingWork:
    """Return the work of loading a change of the task at `address`, in its loop `item` if it has one."""
    return PendingWork(PendingKind.LOAD, task_key(address) + name_digest(item), name)


def cut_off_work(address: str, name: str) -> PendingWork:
    """Return the work of running the interrupted task at `address` again."""
    return PendingWork(PendingKind.CUT_OFF, task_key(address), name)


def unit_work(machine: str, unit: str) -> PendingWork:
    """Return the work of stopping the service `unit` on `machine`."""
    return PendingWork(PendingKind.UNIT, f"{machine} {unit}", unit)


def name_digest(text: str) -> str:
    """Return a digest of `text`. Names are not stored directly in the ledger, whose documents are not encrypted."""
    return hashlib.sha256(text.encode("utf-8", "surrogatepass")).hexdigest()[:DIGEST_LENGTH]


def task_key(address: str) -> str:
    """Return the digest by which pending work refers to the task at `address`."""
    return name_digest(stable_address(address))


def handler_key(handler: Task) -> str:
    """Return the key under which `handler` is stored. A number follows the digest if earlier plays have its name."""
    key = name_key(handler.name or handler.address, handler.role.name if handler.role else "")
    return f"{key}{handler.namesakes or ''}"


def name_key(name: object, role: str = "") -> str:
    """Return the key of the handler called `name`, whether or not there is one."""
    return name_digest(f"{role} : {name}")
