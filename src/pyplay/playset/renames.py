"""Find out which new applications are old ones under another name, so that they keep their resources."""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING

from pyplay.base.source.text import origin_of
from pyplay.playset.errors import PlaysetError
from pyplay.playset.values import digest

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Iterator, Mapping, Sequence

    from pyplay.playset.application import Spec
    from pyplay.playset.definition.model import Playset


def declared_renames(
    playset: Playset, gone: Collection[str], new: Collection[str], owned: Collection[str]
) -> dict[str, str]:
    """Return the new name for each old name that the playset's `moved` lists.

    `gone` are the owned applications that are no longer generated, and `new` those that would be created. Raises
    PlaysetError for a move that cannot be made, because its application would otherwise be removed.
    """
    renames: dict[str, str] = {}
    for old, target in playset.moved.items():
        name, seen = target, {old}
        while name not in new and name in playset.moved and name not in seen:  # it has been renamed again since
            seen.add(name)
            name = playset.moved[name]
        if old not in gone:
            if old in owned and name in new:
                raise _bad_move(old, target, f"{old} is still generated")
        elif name in new and name not in renames.values():
            renames[old] = str(name)
        else:
            is_taken = name in owned or name in new
            raise _bad_move(old, target, f"{name} exists already" if is_taken else f"{name} is not a new application")
    return renames


def _bad_move(old: str, target: str, reason: str) -> PlaysetError:
    message = f"{old} cannot be moved to {target}, because {reason}"
    return PlaysetError.of("playset-moved", message, origin_of(target), help="correct or remove this entry of `moved`")


def matched_renames(
    gone: Mapping[str, Spec], new: Mapping[str, Spec], hosts_of: Callable[[str], Sequence[str]], *, exactly: bool
) -> dict[str, str]:
    """Return the new name for each old name, where exactly one of each runs the same playbook on the same hosts.

    If several do, those that also have the same parameters are paired. With `exactly`, only those ever are.
    """
    if not gone or not new:
        return {}
    specs = {**gone, **new}
    places = {
        name: digest([spec["playbook"], spec["inventory"], list(hosts)])
        for name, spec in specs.items()
        if (hosts := hosts_of(name))
    }
    exact = {name: place + digest(specs[name]["parameters"]) for name, place in places.items()}
    return dict(() if exactly else _pairs(places, gone)) | dict(_pairs(exact, gone))


def _pairs(keys: Mapping[str, str], gone: Collection[str]) -> Iterator[tuple[str, str]]:
    """Yield (old, new) for each key that exactly one old and one new name have. The old names come first in `keys`."""
    groups: defaultdict[str, list[str]] = defaultdict(list)
    for name, key in keys.items():
        groups[key].append(name)
    for names in groups.values():
        if [name in gone for name in names] == [True, False]:
            yield names[0], names[1]
