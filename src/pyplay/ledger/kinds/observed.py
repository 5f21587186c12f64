"""One encrypted document per machine, with the files that changed while commands ran. See `ledger.observed_files`."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Container, Iterable, Iterator
from typing import Any, NamedTuple, override

from pyplay.base.source.shapes import is_list, is_map
from pyplay.language.playbook.addresses import value_digest
from pyplay.ledger.kinds.base import DocumentKind, Stored
from pyplay.ledger.kinds.renaming import Naming, Renaming
from pyplay.ledger.model import Document
from pyplay.ledger.moves import apply_moves
lazy from pyplay.ledger.resources.model import Attributes
lazy from pyplay.ledger.store.sql import Ledger


class ObservedFile(NamedTuple):
    """The file `path`, and the task during which it last changed. If `is_hidden`, the path contains a secret."""

    path: str
    exists: bool
    stack: str
    host: str
    address: str
    task: str
    binding: str
    is_hidden: bool


class EffectFile(NamedTuple):
    """A file that a task has changed. `before` is the `signature_of` its state before the first change."""

    path: str
    before: str = ""
    is_hidden: bool = False


def signature_of(attributes: Attributes | None) -> str:
    """Return a text for the type and the content of a file, or "" if it does not exist."""
    return "" if attributes is None else " ".join(str(attributes.get(name)) for name in ("type", "content", "target"))


class Effect(NamedTuple):
    """That one item of a command or an undescribed module has changed a machine.

    Attributes:
        route: The task's route, as JSON.
        address: The task's address, or "" if the task is known to be deleted.
        task: Its name, without secrets.
        text: The digest of its module and its unrendered arguments.
        item: The digest that identifies the loop item, or "" without a loop.
        label: What may be shown of the item.
        files: The watched files that it has changed, and the path of its `creates`.
        named: The absolute paths and patterns in its command line.
        notified_by: For a handler, its names and topics.
        is_harmless: Whether it has installed or removed packages, which explains its files.
        id: Identifies it for a plan, even if its address changes.
    """

    stack: str
    host: str
    binding: str
    route: str
    address: str
    task: str
    text: str = ""
    item: str = ""
    label: str = ""
    files: tuple[EffectFile, ...] = ()
    named: tuple[str, ...] = ()
    notified_by: tuple[str, ...] = ()
    is_harmless: bool = False
    id: str = ""

    def with_id(self) -> Effect:
        """Return this new effect with its `id`."""
        return self._replace(id=value_digest([self.stack, self.host, self.address, self.text, self.item]))


class Observed(NamedTuple):
    """What was observed on one machine, oldest first. It is empty if it was encrypted with another key.

    Attributes:
        files: The observed files.
        secret: The paths that ever changed during a task with a secret or `no_log`.
        created: The paths that commands and handlers have created.
        homes: The homes that remain of removed users, each with its user's name.
        effects: What commands and undescribed modules have done, until a prune or destroy has named it.
    """

    files: tuple[ObservedFile, ...] = ()
    secret: tuple[str, ...] = ()
    created: tuple[str, ...] = ()
    homes: tuple[tuple[str, str], ...] = ()
    effects: tuple[Effect, ...] = ()


_MAX_FILES = 5000  # for one machine; the oldest are dropped


class _ObservedKind(DocumentKind[Observed]):
    @override
    def decode(self, body: Any, name: str, ledger: Ledger) -> Observed:
        lists = body and ledger.codec.decrypt(body)
        if not is_map(lists):
            return Observed()
        files = tuple(map(_observed_file, lists["files"]))
        created = lists.get("created", [file.path for file in files])  # ledger 9 does not tell them from changed ones
        homes = tuple((home, user) for home, user in lists.get("homes", ()))
        effects = map(_effect, lists["effects"]) if "effects" in lists else _effects_of(files, set(created))
        return Observed(files, tuple(lists["secret"]), tuple(created), homes, tuple(effects))

    @override
    def encode(self, value: Observed, ledger: Ledger) -> object:
        return ledger.codec.encrypt({name: items[-_MAX_FILES:] for name, items in value._asdict().items()})

    @override
    def renamed(self, stored: Stored[Observed], renaming: Renaming) -> Document:
        files, effects = _renamed(stored.value.files, renaming), _renamed(stored.value.effects, renaming)
        return stored.changed_to(stored.value._replace(files=files, effects=effects))


def _observed_file(row: Any) -> ObservedFile:
    if len(row) > len(ObservedFile._fields):  # ledger 9 has the file's attributes, and a route
        path, attributes, *task, _route, binding, is_hidden = row
        row = path, attributes is not None, *task, binding, is_hidden
    return ObservedFile(*row)


def _effect(row: Any) -> Effect:
    effect = Effect._make(tuple(value) if is_list(value) else value for value in row)
    return effect._replace(files=tuple(EffectFile(*file) for file in effect.files))


def _effects_of(files: Iterable[ObservedFile], created: Container[str]) -> Iterator[Effect]:
    """Yield the effects that a document without any implies: one for each task that has created files."""
    by_task: defaultdict[Effect, list[EffectFile]] = defaultdict(list)
    for file in files:
        if file.exists and file.path in created:
            effect = Effect(file.stack, file.host, file.binding, "{}", file.address, file.task)
            by_task[effect].append(EffectFile(file.path, is_hidden=file.is_hidden))
    for effect, own in by_task.items():
        names = effect.task, effect.task.rpartition(" : ")[2]  # it may be a handler, with or without a role
        yield effect._replace(files=tuple(own), notified_by=names).with_id()


def _renamed[T: (ObservedFile, Effect)](records: Iterable[T], renaming: Renaming) -> tuple[T, ...]:
    return tuple(
        each._replace(
            stack=renaming.stack(each.stack),
            host=renaming.host(each.host),
            address=apply_moves(each.address, "address", renaming.moves),
        )
        for each in records
        if renaming.keeps(each.stack, each.host)
    )


OBSERVED = _ObservedKind("observed", Naming.HOST)
