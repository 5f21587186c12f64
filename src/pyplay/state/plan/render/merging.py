"""Merge the paragraphs of many hosts, so that each change is there once. Nothing is omitted here.

A paragraph is a title, such as `~ path /etc/app.conf`, with the lines below it. If it has `+port=80` on most hosts
and `+port=81` on one, and is otherwise the same, the two variants become one `MergedParagraph`. Each of its rows
holds the lines that hosts have at one position, so one row holds both ports, each with its hosts.

First, the paragraphs of all hosts are matched by their titles. Then each variant of a paragraph is compared with the
most common ones, line by line. No two hosts are compared otherwise, so the work is linear in the hosts.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Hashable, Iterable, Iterator, Sequence
from typing import NamedTuple

from pyplay.report.unified import Change, line_changes
from pyplay.state.plan.render.lines import INDENT, Kind, Line

HOST, SHORT_HOST = "‹host›", "‹short host›"  # noqa: RUF001  # files are unlikely to have these brackets
MAX_SPELLED_OUT = 5
"""If at most this many hosts each have a line of their own, all those lines are shown."""

_FEW_LINES = 4  # variants may differ in so many lines, or in half of them
_MAX_COMPARED = 8  # a variant is compared with this many of the most common ones

type Row = dict[Line, list[str]]
"""The lines at one position of a paragraph, each with its hosts. A host has at most one of them."""


class HostLines(NamedTuple):
    """Lines that are the same for all of `hosts`."""

    hosts: Sequence[str]
    lines: Sequence[Line]


class MergedParagraph:
    """A paragraph that is the same on its `hosts`, or nearly so."""

    def __init__(self, variant: HostLines) -> None:
        self.hosts = list(variant.hosts)
        self._base = [line.text for line in variant.lines]
        # (3, 0) is the row of line 3 of `_base`. (3, 1) and (3, 2) are those of lines that variants insert after it.
        self._rows = {(number, 0): {line: list(variant.hosts)} for number, line in enumerate(variant.lines)}

    @property
    def rows(self) -> list[Row]:
        """The rows in order. The first has the titles."""
        return [self._rows[position] for position in sorted(self._rows)]

    def try_to_add(self, variant: HostLines) -> bool:
        """Add `variant` and return True, if it differs in few lines."""
        changes = line_changes(self._base, [line.text for line in variant.lines])
        common = sum(end - start for kind, start, end, _, _ in changes if kind == "equal")
        differing = min(len(self._base), len(variant.lines)) - common
        if differing > max(_FEW_LINES, common):
            return False
        self.hosts += variant.hosts
        # The variant has its lines `own_start:own_end` where `_base` has `start:end`.
        for start, end, own_start, own_end in self._aligned_by_sign(changes, variant.lines):
            for number, line in enumerate(variant.lines[own_start:own_end], start):
                is_inserted = number >= end  # the variant has more lines here than `_base`
                position = (end - 1, number - end + 1) if is_inserted else (number, 0)
                row = self._rows.setdefault(position, {})
                row.setdefault(line, []).extend(variant.hosts)
        return True

    def _aligned_by_sign(self, changes: Iterable[Change], lines: Sequence[Line]) -> Iterator[tuple[int, int, int, int]]:
        """Split `changes` further, so that a diff's removed lines stay together, before its added lines."""
        for kind, start, end, own_start, own_end in changes:
            if kind != "replace":
                yield start, end, own_start, own_end
                continue
            signs = [_sign_of(text) for text in self._base[start:end]]
            own_signs = [_sign_of(line.text) for line in lines[own_start:own_end]]
            for _, first, last, own_first, own_last in line_changes(signs, own_signs):
                yield start + first, start + last, own_start + own_first, own_start + own_last


def _sign_of(text: str) -> str:
    """Return the `-` or `+` with which a line of a diff starts, or ""."""
    sign = text.removeprefix(INDENT)[:1]
    return sign if sign in ("-", "+") else ""


def merged(texts: Sequence[HostLines], *, abridges_names: bool) -> Iterator[MergedParagraph]:
    """Yield the paragraphs of all `texts` in order, each merged across its hosts.

    With `abridges_names`, the placeholder `HOST` may replace a host's own name, so that more hosts share a line.
    """
    paragraphs = [_paragraphs(text.lines) for text in texts]
    titles: list[HostLines] = []
    for text, own_paragraphs in zip(texts, paragraphs, strict=True):
        titles.append(HostLines(text.hosts, [paragraph[0] for paragraph in own_paragraphs]))
    keys = _keys(titles)
    variants_by_key: defaultdict[Hashable, list[HostLines]] = defaultdict(list)
    for text, own_keys, own_paragraphs in zip(texts, keys, paragraphs, strict=True):
        for key, paragraph in zip(own_keys, own_paragraphs, strict=True):
            variants_by_key[key].append(HostLines(text.hosts, paragraph))
    for key in _in_order(keys):
        variants = variants_by_key[key]
        if abridges_names:
            variants = _without_own_names(variants, MAX_SPELLED_OUT)
        yield from _merge(variants)


def _paragraphs(lines: Iterable[Line]) -> list[list[Line]]:
    paragraphs: list[list[Line]] = []
    for line in lines:
        if line.kind is Kind.TITLE or not paragraphs:
            paragraphs.append([])
        paragraphs[-1].append(line)
    return paragraphs


def _keys(titles: Sequence[HostLines]) -> list[list[Hashable]]:
    """Return a key for each of the `titles`. Paragraphs of different hosts belong together if their keys are equal.

    The key is usually the title. But a task may give many hosts a title of their own, as a command with each host's
    IP address does. The key is then the task.
    """
    titles = _without_own_names(titles, 1)
    host_counts = _host_counts(titles)
    hosts_with_own_title: Counter[Hashable] = Counter()  # by task
    for text in titles:
        hosts_with_own_title.update({_task_key(title) for title in text.lines if host_counts[title] == 1})

    def key_of(title: Line) -> Hashable:
        is_matched_by_task = host_counts[title] == 1 and hosts_with_own_title[_task_key(title)] > MAX_SPELLED_OUT
        return _task_key(title) if is_matched_by_task else title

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
                previous[key] = previous[successor]
                previous[successor] = key
            successor = key
    backwards: list[Hashable] = []
    key = previous[None]
    while key is not None:
        backwards.append(key)
        key = previous[key]
    return backwards[::-1]


def _merge(variants: Iterable[HostLines]) -> list[MergedParagraph]:
    """Merge the `variants` of one paragraph, the most common first. One that is like no earlier one stays apart."""
    hosts_by_lines: defaultdict[tuple[Line, ...], list[str]] = defaultdict(list)
    for variant in variants:
        hosts_by_lines[tuple(variant.lines)] += variant.hosts
    paragraphs: list[MergedParagraph] = []
    for lines, hosts in sorted(hosts_by_lines.items(), key=lambda pair: -len(pair[1])):
        variant = HostLines(hosts, lines)
        if not any(paragraph.try_to_add(variant) for paragraph in paragraphs[:_MAX_COMPARED]):
            paragraphs.append(MergedParagraph(variant))
    return paragraphs


def _without_own_names(texts: Sequence[HostLines], threshold: int) -> list[HostLines]:
    """Replace a host's own name in a line by `HOST`, if that lets more hosts share the line, and more than `threshold`.

    So `name=web1`, `name=web2` and so on become one line. But if all hosts get `primary=db1`, that stays on db1, too.
    """
    general = [HostLines(hosts, [_generalized(line, hosts) for line in lines]) for hosts, lines in texts]
    before = _host_counts(texts)
    after = _host_counts(general)

    def more_common(old: Line, new: Line) -> Line:
        return new if after[new] > max(before[old], threshold) else old

    return [
        HostLines(old.hosts, list(map(more_common, old.lines, new.lines, strict=False)))
        for old, new in zip(texts, general, strict=True)
    ]


def _generalized(line: Line, hosts: Sequence[str]) -> Line:
    """Return `line` with placeholders for the names of its host, if it has only one."""
    host = hosts[0]
    short = host.partition(".")[0]
    must_stay = line.exact and not line.may_be_grouped  # such as a command that the user is meant to copy
    if len(hosts) > 1 or must_stay or short not in line.text + line.task:
        return line
    for name, placeholder in ((host, HOST), (short, SHORT_HOST)):
        if name and not name.isdigit():  # the start of an IP address is no name
            word = re.compile(rf"(?<![A-Za-z0-9]){re.escape(name)}(?![A-Za-z0-9])")
            line = line._replace(text=word.sub(placeholder, line.text), task=word.sub(placeholder, line.task))
    return line


def _host_counts(texts: Iterable[HostLines]) -> Counter[Line]:
    """Count the hosts that have each line."""
    counts: Counter[Line] = Counter()
    for text in texts:
        counts.update(dict.fromkeys(text.lines, len(text.hosts)))
    return counts
