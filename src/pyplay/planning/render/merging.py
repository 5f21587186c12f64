"""Merge the entries of many hosts, so that each change is there once. Nothing is left out here.

An *entry* is a title, such as `~ path /etc/motd`, with the lines below it. Its *variants* are the texts that it has on
different hosts. If those differ only in `+port=80` and `+port=81`, they become one entry, with both lines in one *row*.

First, the entries are matched by their titles. Then the variants of an entry are compared with the most common ones,
line by line. No two hosts are compared otherwise, so the work is linear in the hosts.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from typing import TYPE_CHECKING, NamedTuple, TypeAlias

from pyplay.planning.render.lines import Kind, Line
from pyplay.report.unified import line_changes

if TYPE_CHECKING:
    from collections.abc import Hashable, Iterable, Iterator, Sequence

HOST, SHORT_HOST = "‹host›", "‹short host›"  # noqa: RUF001  # files are unlikely to have these brackets
MAX_SPELLED_OUT = 5
"""Up to so many hosts that each have a line of their own, all those lines are shown."""

_FEW_LINES = 4  # variants may differ in so many lines, or in half of them
_MAX_COMPARED = 8  # the number of changes with which a variant is compared

Row: TypeAlias = dict[Line, list[str]]
"""The lines at one position of an entry, each with its hosts. A host has at most one of them."""


class HostLines(NamedTuple):
    """Lines that are the same for all of `hosts`."""

    hosts: Sequence[str]
    lines: Sequence[Line]


class MergedEntry:
    """An entry that is the same on its `hosts`, or nearly so."""

    def __init__(self, variant: HostLines) -> None:
        self.hosts = list(variant.hosts)
        self._base = [line.text for line in variant.lines]
        # (3, 0) is the row of line 3 of `_base`. (3, 1) and (3, 2) are those of lines that variants insert after it.
        self._rows = {(number, 0): {line: list(variant.hosts)} for number, line in enumerate(variant.lines)}

    @property
    def rows(self) -> list[Row]:
        """The rows in order. The first has the titles."""
        return [self._rows[position] for position in sorted(self._rows)]

    def take(self, variant: HostLines) -> bool:
        """Add `variant` if it differs in few lines. Return whether it does."""
        stretches = line_changes(self._base, [line.text for line in variant.lines])
        common = sum(end - start for kind, start, end, _, _ in stretches if kind == "equal")
        if min(len(self._base), len(variant.lines)) - common > max(_FEW_LINES, common):
            return False
        self.hosts += variant.hosts
        for _, start, end, own_start, own_end in stretches:
            for number, line in enumerate(variant.lines[own_start:own_end], start):
                position = (number, 0) if number < end else (end - 1, number - end + 1)
                self._rows.setdefault(position, {}).setdefault(line, []).extend(variant.hosts)
        return True


def merged(texts: Sequence[HostLines], *, abridges_names: bool) -> Iterator[MergedEntry]:
    """Yield the entries of all `texts` in order. With `abridges_names`, `HOST` may stand for each host's own name."""
    entries = [_entries(text.lines) for text in texts]
    titles = [HostLines(text.hosts, [entry[0] for entry in own]) for text, own in zip(texts, entries, strict=True)]
    keys = _keys(titles)
    variants: defaultdict[Hashable, list[HostLines]] = defaultdict(list)
    for text, own_keys, own_entries in zip(texts, keys, entries, strict=True):
        for key, entry in zip(own_keys, own_entries, strict=True):
            variants[key].append(HostLines(text.hosts, entry))
    for key in _in_order(keys):
        yield from _merge(_without_own_names(variants[key], MAX_SPELLED_OUT) if abridges_names else variants[key])


def _entries(lines: Iterable[Line]) -> list[list[Line]]:
    entries: list[list[Line]] = []
    for line in lines:
        if line.kind is Kind.TITLE or not entries:
            entries.append([])
        entries[-1].append(line)
    return entries


def _keys(titles: Sequence[HostLines]) -> list[list[Hashable]]:
    """Return a key for each of the `titles`. Entries of different hosts belong together if their keys are equal.

    That takes equal titles, unless a task gives many hosts a title of their own, as with an address in a command.
    """
    titles = _without_own_names(titles, 1)
    host_counts = _host_counts(titles)
    hosts_with_own_title: Counter[Hashable] = Counter()  # by task
    for text in titles:
        hosts_with_own_title.update({_task_key(title) for title in text.lines if host_counts[title] == 1})

    def key_of(title: Line) -> Hashable:
        goes_by_task = host_counts[title] == 1 and hosts_with_own_title[_task_key(title)] > MAX_SPELLED_OUT
        return _task_key(title) if goes_by_task else title

    return [list(_numbered(map(key_of, text.lines))) for text in titles]


def _numbered(keys: Iterable[Hashable]) -> Iterator[Hashable]:
    """Yield each key with its count so far, since a host may have a title twice."""
    seen: Counter[Hashable] = Counter()
    for key in keys:
        seen[key] += 1
        yield key, seen[key]


def _task_key(title: Line) -> tuple[str, ...]:
    """Return the task of `title`, its sign, and its module or kind of resource."""
    return (title.task, *title.text.split()[:2])


def _in_order(sequences: Iterable[Sequence[Hashable]]) -> list[Hashable]:
    """Return each key once. A new key goes right before its successor, so `a b d` and `a c d` give `a b c d`."""
    previous: dict[Hashable, Hashable] = {None: None}  # a linked list that starts and ends with None
    for sequence in sequences:
        successor = None
        for key in reversed(sequence):
            if key not in previous:
                previous[key], previous[successor] = previous[successor], key
            successor = key
    backwards: list[Hashable] = []
    key = None
    while (key := previous[key]) is not None:
        backwards.append(key)
    return backwards[::-1]


def _merge(variants: Iterable[HostLines]) -> list[MergedEntry]:
    """Merge the `variants` of one entry, the most common first. One that is like no earlier one stays apart."""
    hosts_by_lines: defaultdict[tuple[Line, ...], list[str]] = defaultdict(list)
    for variant in variants:
        hosts_by_lines[tuple(variant.lines)] += variant.hosts
    entries: list[MergedEntry] = []
    for lines, hosts in sorted(hosts_by_lines.items(), key=lambda pair: -len(pair[1])):
        variant = HostLines(hosts, lines)
        if not any(entry.take(variant) for entry in entries[:_MAX_COMPARED]):
            entries.append(MergedEntry(variant))
    return entries


def _without_own_names(texts: Sequence[HostLines], threshold: int) -> list[HostLines]:
    """Put `HOST` for a host's name where more hosts then share the line than before, and more than `threshold`.

    So `primary=db1` stays as it is on db1, too, if all hosts get that line.
    """
    general = [HostLines(hosts, [_generalized(line, hosts) for line in lines]) for hosts, lines in texts]
    before, after = _host_counts(texts), _host_counts(general)

    def more_common(old: Line, new: Line) -> Line:
        return new if after[new] > max(before[old], threshold) else old

    return [
        HostLines(old.hosts, list(map(more_common, old.lines, new.lines)))
        for old, new in zip(texts, general, strict=True)
    ]


def _generalized(line: Line, hosts: Sequence[str]) -> Line:
    """Return `line` with placeholders for the names of its host, if it has only one."""
    host, short = hosts[0], hosts[0].partition(".")[0]
    if len(hosts) > 1 or line.exact or short not in line.text + line.task:
        return line
    for name, placeholder in ((host, HOST), (short, SHORT_HOST)):
        if name and not name.isdigit():  # the start of an address is no name
            word = re.compile(rf"(?<![A-Za-z0-9]){re.escape(name)}(?![A-Za-z0-9])")
            line = line._replace(text=word.sub(placeholder, line.text), task=word.sub(placeholder, line.task))
    return line


def _host_counts(texts: Iterable[HostLines]) -> Counter[Line]:
    counts: Counter[Line] = Counter()
    for text in texts:
        counts.update(dict.fromkeys(text.lines, len(text.hosts)))
    return counts
