"""Read a manifest while tracking which parts were used."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import field
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.source.shapes import is_list, is_map
from pyplay.playset.argo.templates import translate


@dataclass(frozen=True)
class Node:
    """One value in a manifest. Looking up a missing key gives a node whose `raw` is None.

    Attributes:
        raw: The value as it was loaded from YAML.
        path: The location of the value in the manifest, such as `.spec.generators[0]`.
        used: The paths that have been converted. All nodes of a manifest share this set.
        notes: The messages for the user. All nodes of a manifest share this list.
    """

    raw: Any
    path: str = ""
    used: set[str] = field(default_factory=set[str])
    notes: list[str] = field(default_factory=list[str])

    def __getitem__(self, key: str) -> Node:
        return Node(self.raw.get(key) if is_map(self.raw) else None, f"{self.path}.{key}", self.used, self.notes)

    def __iter__(self) -> Iterator[Node]:
        items = enumerate(self.raw if is_list(self.raw) else ())
        return (Node(item, f"{self.path}[{index}]", self.used, self.notes) for index, item in items)

    def __bool__(self) -> bool:
        return self.raw is not None

    def members(self) -> dict[str, Node]:
        """Return the child nodes by key, or an empty dict if the value is not a mapping."""
        return {key: self[key] for key in self.raw} if is_map(self.raw) else {}

    def take(self) -> Any:
        """Return the value with its templates translated, and mark it as used."""
        self.used.add(self.path)
        if is_map(self.raw):
            return {key: member.take() for key, member in self.members().items()}
        if is_list(self.raw):
            return [item.take() for item in self]
        return translate(self.raw, self.note) if isinstance(self.raw, str) else self.raw

    def take_as(self, **names: str) -> dict[str, Any]:
        """Call `take` on several keys, and return the values under new keys.

        Each argument has the form `new_key="argoKey"`. Keys that the manifest does not have are omitted.
        """
        return {new_key: self[argo_key].take() for new_key, argo_key in names.items() if self[argo_key]}

    def note(self, text: str) -> None:
        """Add a message about this node to the notes for the user."""
        self.notes.append(f"{self.path[1:]}: {text}")

    def note_unused(self) -> None:
        """Add a note for each part that was not converted. If a whole subtree is unused, only its root gets a note."""
        if self.path in self.used or self.raw in (None, {}, []):
            return
        if not any(path.startswith((f"{self.path}.", f"{self.path}[")) for path in self.used):
            self.note("not converted")
            return
        for child in (*self, *self.members().values()):
            child.note_unused()


def compact(**values: Any) -> dict[str, Any]:
    """Return the values that are not empty."""
    return {key: value for key, value in values.items() if value not in (None, {}, [])}
