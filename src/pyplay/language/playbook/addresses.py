"""Addresses: names for tasks that are the same in every run and survive most edits of a playbook.

Plans and the ledger (the database of applied resources) use addresses to recognize a task in a later run. The parser
assigns them. An address is a path of steps, and never contains line numbers:

    site.yml > Web servers > role:nginx > tasks/setup.yml > Install packages

- Each step is a playbook, play, role, file or task.
- The step of a task with an `id` is `id:ID`. Other tasks use their unrendered name, or `(module)` if they have no name.
- If a role, import or include has arguments, its step ends with their digest, as in `role:nginx@1f3a…`.
- If two siblings have the same step, the second gets the suffix `#2`, the third `#3`, and so on.
- A loop item appends `[key]` to its task's address.
- If the item of an include or a block must not be shown, a keyed digest stands for its key, as in `[#1f3a…]`.
"""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Container, Iterator
from typing import Any, NamedTuple, cast
lazy from hashlib import blake2s

from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.vault import SECRET_SCALARS, Secret, VaultText

_SEPARATOR = " > "
_INCLUDE_ITEM_KEY = re.compile(r"\[[^\]]*\](#\d+)?(?= > )")
_ROLE = re.compile(r" > role:([^\s@#]+)\S*(?= > )")
_ARGUMENTS = re.compile(r"@[0-9a-f]+(#\d+)?")
_ORDINAL = re.compile(r"#\d+")
_DIGEST_LENGTH = 16
_VISIBLE_KEY = re.compile(rf"(\[(?!#[0-9a-f]{{{_DIGEST_LENGTH}}}\])[^\]]+\])(?=(?:#\d+)?(?: > |$))")


class Address(NamedTuple):
    """The structure of the address `text`. Addresses are stored and sent as text, and this takes them apart."""

    text: str

    @property
    def steps(self) -> list[str]:
        """Its steps, from the playbook to the task."""
        return self.text.split(_SEPARATOR)

    @property
    def prefix(self) -> str:
        """The text with which the address of everything inside it begins."""
        return self.text + _SEPARATOR

    @property
    def stem(self) -> str:
        """The text without the `#2` that tells a step from its namesakes."""
        return _ORDINAL.sub("", self.text)

    def split_first(self) -> tuple[str, str]:
        """Return its first step, and the text after that."""
        first, _, rest = self.text.partition(_SEPARATOR)
        return first, rest

    def lineage(self) -> Iterator[str]:
        """Yield its text, and then the address of each include, file, role, play and playbook around it."""
        text = self.text
        while text:
            yield text
            text = text.rpartition(_SEPARATOR)[0]

    def nearest(self, addresses: Container[str]) -> str:
        """Return the first of its `lineage` that is among `addresses`, or ""."""
        return next((text for text in self.lineage() if text in addresses), "")

    def loaded_in(self, addresses: Container[str]) -> str:
        """Like `nearest`, for the addresses of loaded tasks, which lack the key of an include's loop item."""
        names = (name for text in self.lineage() for name in (text, text.rpartition("[")[0]))
        return next((name for name in names if name in addresses), "")

    @property
    def parent(self) -> Address:
        """The address without its last step."""
        return Address(self.text.rpartition(_SEPARATOR)[0])

    def is_inside(self, outer: str) -> bool:
        """Whether it belongs to the play, role, block or include at `outer`."""
        return self.text.startswith(outer + _SEPARATOR)

    def is_at_or_inside(self, outer: str) -> bool:
        """Whether it is `outer`, or inside that."""
        return self.text == outer or self.is_inside(outer)

    def has_steps(self, steps: str) -> bool:
        """Whether `steps` is one or more of its whole steps, as `Web > Copy` is of `site.yml > Web > Copy`."""
        return _SEPARATOR + steps + _SEPARATOR in _SEPARATOR + self.prefix

    @property
    def roles(self) -> list[str]:
        """The names of the roles around it, outermost first."""
        return _ROLE.findall(self.text)

    @property
    def include_key(self) -> str:
        """The `[key]` of the innermost looped include around it that shows one, or ""."""
        return next(reversed(_VISIBLE_KEY.findall(self.parent.prefix)), "")

    @property
    def within_roles(self) -> str:
        """The stable text from its outermost role on, without the digests of arguments. Outside roles, it is ""."""
        _, mark, rest = stable_address(self.text).partition(f"{_SEPARATOR}role:")
        return _ARGUMENTS.sub("", mark + rest)


class AddressScope:
    """Assigns unique addresses to the direct children of `address`, such as the tasks of one file."""

    __slots__ = ("_counts", "_prefix", "address")

    def __init__(self, address: str = "") -> None:
        self.address = address
        self._prefix = address and address + _SEPARATOR
        self._counts: dict[str, int] = {}

    def __contains__(self, step: str) -> bool:
        return step in self._counts

    def add(self, step: str, *arguments: Any) -> str:
        """Return the address of the next child with this `step` and these `arguments`."""
        if any(arguments):
            step = f"{step}@{value_digest(list(arguments))}"
        count = self._counts[step] = self._counts.get(step, 0) + 1
        if ">" in step or "#" in step or step.endswith(("]", "'", '"')) or not step.isprintable():
            # Quote a step that could be mistaken for several steps, a `#2` suffix, a loop key or a quoted step.
            step = repr(str(step))
        return self._prefix + step if count == 1 else f"{self._prefix}{step}#{count}"

    def enter(self, step: str, *arguments: Any) -> AddressScope:
        """Return the scope of the next child with this `step` and these `arguments`."""
        return AddressScope(self.add(step, *arguments))


def file_step(path: str, directory: str) -> str:
    """Return the step of the file at `path`, relative to the `directory` of its role or playbook."""
    inside = path.removeprefix(directory + os.sep)
    return os.path.relpath(path, directory) if inside.startswith(os.sep) else inside


def loop_key(label: Any, directory: str = "") -> str:
    """Return the `[key]` suffix of a loop item's address.

    `label` is the item's `loop_control.label`, or the item itself if there is no label. A string or number is its own
    key. For a mapping, the key is the value of `name`, `key` or `item`. Any other item gets `[]`. If the key is a path
    inside `directory`, it is made relative.

    The key is never a digest of the whole item, which may contain time stamps that change between runs.
    """
    if is_map(label):
        label = label.get(next((name for name in ("name", "key") if name in label), "item"))
    key = str(label) if isinstance(label, str | int | float) else ""
    if directory:
        key = key.removeprefix(directory + os.sep)
    return f"[{key}]" if key.isprintable() and "]" not in key else "[]"


def with_hidden_keys(address: str, keyed_digest: Callable[[str], str]) -> str:
    """Return `address` with a digest for each loop key. The result is the same whichever keys were already hidden."""
    return _VISIBLE_KEY.sub(lambda key: f"[#{keyed_digest(key[0])[:_DIGEST_LENGTH]}]", address)


def spellings(address: str, keyed_digest: Callable[[str], str]) -> list[str]:
    """Return the forms in which an `address` from the user may be stored: each loop key may be hidden or not."""
    forms = [""]
    for part in _VISIBLE_KEY.split(address):
        endings = dict.fromkeys((part, with_hidden_keys(part, keyed_digest)))
        forms = [form + ending for form in forms for ending in endings]
    return forms


def value_digest(value: Any) -> str:
    """Return a short digest of a value from a playbook. It reveals no secret, and is the same for all of them."""
    return _digest(value, {})


def _digest(value: Any, cache: dict[int, str]) -> str:
    """Return a digest of `value` as 12 hex digits. The order of a mapping's keys does not affect it.

    `cache` holds digests by object id, so that a value is hashed only once even if YAML aliases repeat it.
    """
    if id(value) not in cache:
        cache[id(value)] = ""  # stops the recursion if the value contains itself
        text = _canonical(value, cache).encode("utf-8", "surrogatepass")
        cache[id(value)] = blake2s(text, digest_size=6).hexdigest()
    return cache[id(value)]


def _canonical(value: Any, cache: dict[int, str]) -> str:
    if isinstance(value, (VaultText, Secret, *SECRET_SCALARS)):
        # Changing a password must not change the address, and a password could be guessed from its digest.
        return "secret"
    if is_map(value):
        return "map " + " ".join(sorted(f"{key}:{_digest(member, cache)}" for key, member in value.items()))
    if is_list(value):
        return "list " + " ".join(_digest(member, cache) for member in value)
    if isinstance(value, set):
        return "set " + " ".join(sorted(map(str, cast("set[Any]", value))))
    return f"{'text' if isinstance(value, str) else 'value'} {value}"


def stable_address(address: str) -> str:
    """Return a task's `address` without the loop keys of its includes: `a > inc[x] > b` becomes `a > inc > b`.

    These keys can differ between plan and apply, because they depend on unknown values and on other hosts.
    """
    return _INCLUDE_ITEM_KEY.sub("", address)
