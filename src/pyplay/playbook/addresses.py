"""Addresses: names of tasks that are the same in every run, and that survive most edits of a playbook.

    site.yml > Web servers > role:nginx > tasks/setup.yml > Install packages

Each step is a playbook, play, role, file or task. A task's step is `id:ID`, its untemplated name, or `(module)`. The
step of a role, import or include ends with a digest of its arguments (`@1f3a…`). The second of two equal steps in one
place gets `#2`. A loop's item adds `[key]`. Line numbers are not used.
"""

from __future__ import annotations

import os
from typing import Any, cast

from pyplay.source.shapes import is_list, is_map
from pyplay.source.vault import SECRET_SCALARS, Secret, VaultText

SEPARATOR = " > "


class AddressScope:
    """The scope at `address`, which assigns addresses to its direct children."""

    __slots__ = ("_counts", "_prefix")

    def __init__(self, address: str = "") -> None:
        self._prefix = address and address + SEPARATOR
        self._counts: dict[str, int] = {}

    def __contains__(self, step: str) -> bool:
        return step in self._counts

    def add(self, step: str, *arguments: Any) -> str:
        """Return the address of the next child with this `step` and these `arguments`."""
        if any(arguments):
            step = f"{step}@{_digest(list(arguments), {})}"
        count = self._counts[step] = self._counts.get(step, 0) + 1
        if ">" in step or "#" in step or step.endswith(("]", "'", '"')) or not step.isprintable():
            step = repr(str(step))  # it could be mistaken for several steps, an ordinal, a key or a quoted step
        return self._prefix + step if count == 1 else f"{self._prefix}{step}#{count}"

    def enter(self, step: str, *arguments: Any) -> AddressScope:
        """Return the scope of the next child with this `step` and these `arguments`."""
        return AddressScope(self.add(step, *arguments))


def file_step(path: str, directory: str) -> str:
    """Return the step of the file at `path`, relative to the `directory` of its role or playbook."""
    inside = path.removeprefix(directory + os.sep)
    return os.path.relpath(path, directory) if inside.startswith(os.sep) else inside


def loop_key(label: Any, directory: str = "") -> str:
    """Return the address key of a loop item; `label` is its label, or the item itself if it has none.

    The key is a string or number, or such a `name`, `key` or `item` of a mapping; other items have the empty key. It is
    never a digest: items may hold time stamps, and secrets that could be guessed from one. A path within `directory` is
    made relative.
    """
    if is_map(label):
        label = next((label[name] for name in ("name", "key", "item") if name in label), None)
    key = str(label) if isinstance(label, str | int | float) else ""
    if directory:
        key = key.removeprefix(directory + os.sep)
    return f"[{key}]" if key.isprintable() and "]" not in key else "[]"


def _digest(value: Any, known: dict[int, str]) -> str:
    """Return 12 hex digits that do not depend on the order of keys. `known` caches YAML aliases."""
    from hashlib import blake2s  # noqa: PLC0415  # 3 ms, and many playbooks pass no arguments

    if id(value) not in known:
        known[id(value)] = ""  # for a value that contains itself
        text = _canonical(value, known).encode("utf-8", "surrogatepass")
        known[id(value)] = blake2s(text, digest_size=6).hexdigest()
    return known[id(value)]


def _canonical(value: Any, known: dict[int, str]) -> str:
    if isinstance(value, (VaultText, Secret, *SECRET_SCALARS)):
        return "secret"  # a new password must not change the address, and could be guessed from a digest
    if is_map(value):
        return "map " + " ".join(sorted(f"{key}:{_digest(member, known)}" for key, member in value.items()))
    if is_list(value):
        return "list " + " ".join(_digest(member, known) for member in value)
    if isinstance(value, set):
        return "set " + " ".join(sorted(map(str, cast("set[Any]", value))))
    return f"{'text' if isinstance(value, str) else 'value'} {value}"
