"""The implicit task that gathers facts at the start of a play."""

from collections.abc import Callable
from typing import Any

from pyplay.language.playbook.keywords import INHERITED
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.base.source.shapes import Variables
lazy from pyplay.language.playbook.loader import PlaybookLoader
lazy from pyplay.language.playbook.model import Play, Task

NAME = "Gathering Facts"
_OPTIONS = ("gather_subset", "gather_timeout", "fact_path")


def gather_task(play: Play, settings: Settings, loader: PlaybookLoader) -> Task:
    """Return the task that gathers the facts of the play's hosts. It inherits the play's keywords.

    If the play has no tags, the task is tagged `always`, so that it runs regardless of --tags.
    """
    fields = inherited_fields(play) | {"name": NAME, "tags": tuple(play.tags) or ("always",)}
    return loader.make_task(play, "ansible.builtin.gather_facts", _arguments(play, settings), **fields)


def inherited_fields(play: Play) -> dict[str, Any]:
    """Return the attributes that tasks of `play` inherit from its keywords."""
    rows = ((INHERITED.get(name), value) for name, value in play.keywords.items())
    return {row.field: value for row, value in rows if row is not None}


def _arguments(play: Play, settings: Settings) -> dict[str, Any]:
    arguments: dict[str, Any] = {}
    for name in _OPTIONS:
        value = getattr(play, name)
        if value is None:
            value = getattr(settings, name) or None
        if value is not None:
            arguments[name] = list(value) if isinstance(value, tuple) else value  # pyright: ignore[reportUnknownArgumentType]  # raw
    return arguments


def wants_facts(play: Play, gathering: str, flag: Callable[[Any], bool]) -> bool:
    """Whether the play gathers facts.

    `gathering` is the value of the `gathering` setting. `flag` is a function that renders a boolean keyword.
    """
    if play.gather_facts is None:
        return gathering != "explicit"
    return flag(play.gather_facts)


def has_gathered_facts(facts: Variables) -> bool:
    """Whether a host's facts were already gathered. `gathering = smart` skips such hosts.

    Only the action gather_facts leaves this mark. A `setup` task does not count: it may have asked for a few facts.
    """
    return "_ansible_facts_gathered" in facts
