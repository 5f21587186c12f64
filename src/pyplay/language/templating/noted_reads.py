"""Note which keys of `ansible_facts` and `groups` templates read, for `base.source.read_log` and for masking."""

from collections.abc import Iterator, Mapping
from typing import Any

from pyplay.base.source.read_log import FACT, GROUP, MEMBERSHIP, PRESENT, STATE, VARIABLE, note
from pyplay.language.templating.lazy import RAW_MAP, LazyMap, Render
from pyplay.language.templating.secrecy.hidden import FACTS
lazy from pyplay.language.templating.secrets import SecretTexts


class _NotedMap(LazyMap):
    """A variable whose keys are separate sources. Using it as a whole reads them all."""

    __slots__ = ()

    def _note_key(self, key: str, *, is_present: bool) -> None:
        raise NotImplementedError

    def _note_whole(self) -> None:
        raise NotImplementedError

    def __contains__(self, key: object) -> bool:
        is_present = super().__contains__(key)
        self._note_key(str(key), is_present=is_present)
        return is_present

    def __getitem__(self, key: Any) -> Any:
        self._note_key(str(key), is_present=super().__contains__(key))
        return super().__getitem__(key)

    def _render_all(self) -> dict[Any, Any]:
        self._note_whole()
        return super()._render_all()

    def __iter__(self) -> Iterator[Any]:
        self._note_whole()
        return super().__iter__()

    def __len__(self) -> int:
        self._note_whole()
        return super().__len__()

    def keys(self) -> Any:
        self._note_whole()
        return super().keys()

    def copy(self) -> LazyMap:
        self._note_whole()
        return super().copy()


class _NotedFacts(_NotedMap):
    __slots__ = ()

    def _note_key(self, key: str, *, is_present: bool) -> None:
        note(VARIABLE, f"ansible_facts.{key}", FACT if is_present else "")

    def _note_whole(self) -> None:
        note(STATE, "`ansible_facts` holds the host's state")


class HiddenFacts(_NotedFacts):
    """`ansible_facts` after a task with `no_log` has set some. Only those that a template uses become secrets."""

    __slots__ = ("_secrets",)

    def __init__(self, render: Render, raw: Mapping[Any, Any], secrets: SecretTexts) -> None:
        super().__init__(render, raw)
        self._secrets = secrets

    def _note_key(self, key: str, *, is_present: bool) -> None:
        super()._note_key(key, is_present=is_present)
        self._hide(key)

    def _note_whole(self) -> None:
        super()._note_whole()
        for key in RAW_MAP.keys(self):
            self._hide(key)

    def _hide(self, key: str) -> None:
        if f"{FACTS}.{key}" in self._secrets.hidden_names:
            self._secrets.add_hidden(key, RAW_MAP.get(self, key))


class _NotedGroups(_NotedMap):
    __slots__ = ()

    def _note_key(self, key: str, *, is_present: bool) -> None:
        note(GROUP, key, PRESENT if is_present else "")

    def _note_whole(self) -> None:
        for group in RAW_MAP.keys(self):
            note(MEMBERSHIP, "groups", group)


NOTED_MAPS: dict[str, type[LazyMap]] = {"ansible_facts": _NotedFacts, "groups": _NotedGroups}
"""By the name of a variable, the class that a template gets while reads are logged."""
