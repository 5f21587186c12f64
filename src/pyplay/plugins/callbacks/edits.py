"""Notice what a callback plugin changes in the objects that it is given.

They are copies in the plugin's process. Added tags are passed on to the run, and any other change gets a warning.
"""

from __future__ import annotations

import copy
from collections.abc import Generator
from contextlib import contextmanager
from typing import Any, NamedTuple

from pyplay.base.source.shapes import is_list, is_map
from pyplay.language.playbook.keywords import KEYWORDS
from pyplay.language.playbook.model import LoopControl
from pyplay.scheduler.render import flattened
lazy from pyplay.language.playbook.loader import PlaybookLoader

_NAMES = frozenset({
    *KEYWORDS, "async_val", "loop_with", "only_tags", "skip_tags", "_entries", "_task_blocks", "_default_vars",
    "_role_vars", "_role_params", "extra_vars", "_extra_vars", "become_pass", "password", "private_key_file",
    "remote_addr",
})  # fmt: skip
"""The attributes through which a plugin can change a run of ansible-core."""


class Tagging(NamedTuple):
    """The `tags` that a plugin has added to a play, role, block or task. The other fields hold ids.

    `is_inherited` is false for the tags of a task, which do not reach the tasks that it includes.
    """

    tags: tuple[str, ...]
    tasks: tuple[int, ...]
    is_inherited: bool = True
    play: int | None = None

    def apply(self, loader: PlaybookLoader) -> None:
        """Add the tags to this process's playbooks."""
        loader.add_tags(self.tags, self.tasks, play_id=self.play, is_inherited=self.is_inherited)


class Edits:
    """The changes that one plugin has made: `taggings`, and the names of the attributes that are `ignored`."""

    def __init__(self) -> None:
        self.taggings: list[Tagging] = []
        self.ignored: list[str] = []
        self.before: dict[tuple[int, str], tuple[Watched, Any]] | None = None  # None between calls of the plugin

    @contextmanager
    def watching(self) -> Generator[None]:
        """Surround a call of the plugin."""
        before = self.before = {}
        try:
            yield
        finally:
            self.before = None
            for (_, name), (owner, old) in before.items():
                self._compare(owner, name, old, getattr(owner, name, None))

    def _compare(self, owner: Watched, name: str, old: Any, new: Any) -> None:
        if name == "tags":
            old, new = flattened(old), list(dict.fromkeys(map(str, flattened(new))))
            if added := tuple(tag for tag in new if tag not in old):
                self.taggings += owner.taggings(added)
            new = [tag for tag in old if tag in new or tag in owner.inherited_tags()]
            owner.forget_tags()
        if new != old:
            self.ignored.append(name)


class Watched:
    """An object that notes the old value of each attribute which the plugin reads or sets, unless `_edits` is None."""

    _edits: Edits | None = None

    def __getattribute__(self, name: str) -> Any:
        if name in _NAMES and (edits := self._edits) and edits.before is not None:
            before, edits.before = edits.before, None  # computing the value is not the plugin's doing
            try:
                if (id(self), name) not in before:
                    before[id(self), name] = self, _copy(getattr(self, name, None))
            finally:
                edits.before = before
        return super().__getattribute__(name)

    def __setattr__(self, name: str, value: Any) -> None:
        if self._edits and self._edits.before is not None:
            # ansible-core stores `tags` as `_tags`, and so on. Loggers keep a name of their own in `_name`.
            name = name[1:] if name[0] == "_" and name[1:] in KEYWORDS and name != "_name" else name
            getattr(self, name, None)
        super().__setattr__(name, value)

    def taggings(self, tags: tuple[str, ...]) -> list[Tagging]:
        """Return what it means for the run that this object gets `tags`."""
        del tags
        return []

    def inherited_tags(self) -> list[str]:
        """Return the tags that this object has whatever its own are."""
        return []

    def forget_tags(self) -> None:
        """Let the next reader get the tags that the run has."""
        vars(self).pop("tags", None)


def _copy(value: Any) -> Any:
    """Return a copy of the containers in `value`. Plays, blocks and tasks in them are kept."""
    if is_map(value):
        return {key: _copy(member) for key, member in value.items()}
    if is_list(value):
        return list(map(_copy, value))
    return copy.copy(value) if type(value) in (LoopControl, set) else value
