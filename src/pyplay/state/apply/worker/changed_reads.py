"""Tell the user which read has changed since the plan, and so has made a later task differ from it.

An apply gathers facts and runs `stat` again. If a later task then stops its host, the message names the cause:
`read by 'Look': found.stat.exists was false in the plan, but is now true`. This module finds the values that differ,
picks those that the stopped task uses, and puts them into words.

A volatile value, such as `ansible_date_time`, always differs, so it is seldom the cause. It is named only if a
condition has changed, because arguments still get the plan's value for it (see `rereads`).
"""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from itertools import islice, zip_longest
from typing import Any, NamedTuple

from pyplay.base.shortening import common_start
from pyplay.base.source.shapes import is_list, is_map
from pyplay.language.variables.read_watch import host_of, watched
lazy from pyplay.language.playbook.model import Task
lazy from pyplay.language.templating.templar import Templar
lazy from pyplay.language.variables.store import Store

_IDENTIFYING_KEYS = ("path", "mount")  # of the elements of a list, such as the files that `find` returns
_MAX_PATH = 200
_MAX_DIFFERENCES = 50  # kept for each read
_MAX_SHOWN = 4  # lines in a message
_WIDTH = 120  # characters for each value


class Difference(NamedTuple):
    """One value that differs. `path` leads to it from its variable. `planned` and `now` are masked and shortened."""

    path: str
    planned: str
    now: str
    is_volatile: bool


class ChangedRead(NamedTuple):
    """A task whose result in the apply differs from its result in the plan.

    Attributes:
        task: The task's name.
        host: The host for which it ran.
        variable: The variable that holds the result, such as `r.results[1]`.
        differences: The first few values that differ.
        is_builtin: Whether its module is built in, so that its volatile values are known.
        is_hidden: Whether messages must not show its values.
        only_reads: False for a task that manages a resource and found nothing to change. Its planned result comes from
            check mode, so it may differ in ways that mean nothing.
        is_caused_by_playbook: Whether the playbook itself has caused the difference. Either an earlier task has, or
            the task reads the time or a random value.
    """

    task: str
    host: str
    variable: str
    differences: tuple[Difference, ...]
    is_builtin: bool
    is_hidden: bool
    only_reads: bool
    is_caused_by_playbook: bool = False


def identity_of(element: Any) -> str:
    """Return the value by which an element of a list is recognized in another read, such as its path, or ""."""
    if is_map(element):
        for key in _IDENTIFYING_KEYS:
            if key in element:
                return str(element[key])
    return ""


def differences_of(
    planned: object, stored: object, fresh: object, mask: Callable[[str], str]
) -> tuple[Difference, ...]:
    """Return how a result or a fact differs from the plan. `stored` is `fresh` with the plan's volatile values."""

    def between(first: object, second: object, *, is_volatile: bool) -> Iterator[Difference]:
        for path, old, new in islice(_differing(first, second, ""), _MAX_DIFFERENCES):
            old_text, new_text = _shown(old, new, mask)
            yield Difference(path[:_MAX_PATH], old_text, new_text, is_volatile)

    return (*between(planned, stored, is_volatile=False), *between(stored, fresh, is_volatile=True))


def differing_paths(one: object, other: object) -> set[str]:
    """Return the paths of the innermost values in which two results differ, such as `.stat.size`.

    In a text, each word has a path of its own: `.stdout 2` is the third word of the output.
    """
    paths: set[str] = set()
    for path, old, new in _differing(one, other, ""):
        word_paths: list[str] = []
        if isinstance(old, str) and isinstance(new, str):
            word_pairs = enumerate(zip_longest(old.split(), new.split()))
            word_paths = [f"{path} {number}" for number, (first, second) in word_pairs if first != second]
        paths.update(word_paths or [path])
    return paths


def _differing(planned: Any, now: Any, path: str) -> Iterator[tuple[str, Any, Any]]:
    """Yield the path and both values of each innermost difference. Keys that only one side has come last."""
    if planned == now:
        return
    if is_map(planned) and is_map(now):
        for key in planned:
            if key not in now or key in ("stdout_lines", "stderr_lines"):  # these repeat `stdout` and `stderr`
                continue
            old = planned[key]
            new = now[key]
            if key == "content" and now.get("encoding") == "base64":  # as `slurp` returns it
                old = _decoded(old)
                new = _decoded(new)
            yield from _differing(old, new, f"{path}.{key}")
        for key in sorted(planned.keys() ^ now.keys()):
            yield f"{path}.{key}", planned.get(key), now.get(key)
    elif is_list(planned) and is_list(now) and list(map(identity_of, planned)) == list(map(identity_of, now)):
        for index, (old, new) in enumerate(zip(planned, now, strict=True)):
            yield from _differing(old, new, f"{path}[{index}]")
    elif is_list(planned) and is_list(now):  # the lists have other elements, so show just their names
        yield path, [identity_of(each) or each for each in planned], [identity_of(each) or each for each in now]
    else:
        yield path, planned, now


def _decoded(content: Any) -> Any:
    with suppress(TypeError, ValueError):
        return base64.b64decode(content).decode()
    return content


def _shown(planned: Any, now: Any, mask: Callable[[str], str]) -> tuple[str, str]:
    """Return both values as masked JSON. Long values are cut to where the difference begins and ends."""
    old = _masked_json(planned, mask)
    new = _masked_json(now, mask)
    prefix_length = len(common_start(old, new))
    start = 0
    if max(len(old), len(new)) > _WIDTH:
        start = max(0, prefix_length - _WIDTH // 2)  # shortly before the first difference

    suffix_length = len(common_start(old[prefix_length:][::-1], new[prefix_length:][::-1]))

    def cut(text: str) -> str:
        end = max(start + _WIDTH, len(text) - suffix_length)
        shown = text[start:end]
        if len(shown) > _WIDTH * 3 // 2:
            shown = f"{shown[:_WIDTH]}…{shown[-_WIDTH // 2 :]}"
        return ("…" if start else "") + shown + ("…" if text[end:] else "")

    return cut(old), cut(new)


def _masked_json(value: Any, mask: Callable[[str], str]) -> str:
    if isinstance(value, str):
        value = mask(value)  # before JSON's escapes can make a secret unrecognizable
    return mask(json.dumps(value, ensure_ascii=False, default=_as_null))


def _as_null(_value: object) -> None:
    """Show a fact that the host did not report as null."""


def both_values(planned: object, now: object, mask: Callable[[str], str]) -> str:
    """Return a phrase such as `was 1 in the plan, but is now 2`."""
    return "was {} in the plan, but is now {}".format(*_shown(planned, now, mask))


def changed_condition_line(condition: object, *, holds_now: bool) -> str:
    """Return a line that says that `condition` no longer has its planned value."""
    return f"the condition `{condition}` {both_values(not holds_now, holds_now, str)}"


def source_of(task: Task) -> str:
    """Return the text of the templates that decide whether and how `task` runs."""
    return f"{task.when} {task.loop} {task.delegate_to} {task.args} {task.vars}"


class ReadTracker:
    """Finds the changed reads on which the templates of one task depend. `store` holds the run's variables."""

    def __init__(self, store: Store) -> None:
        self.store = store
        self._names: dict[tuple[str, str], None] = {}  # an ordered set of the (host, variable) pairs that were read

    def watching(self, base: Templar) -> Templar:
        """Return a templar like `base` that reports its reads to this tracker."""
        return watched(base, lambda scope, name, _raw: self._names.setdefault((host_of(scope), name)))

    def reads(self, *, volatile: bool = True) -> list[ChangedRead]:
        """Return the changed reads behind the variables used so far.

        Unless `volatile` is set, omit the reads in which only volatile values, such as the time, have changed.
        """
        reads: list[ChangedRead] = []
        hosts = dict.fromkeys(host for host, _ in self._names)
        for host in hosts:
            for variable in self.store.versions(host):
                is_read_as_fact = variable.layer == "facts" and (host, "ansible_facts") in self._names
                if is_read_as_fact or (host, variable.name) in self._names:
                    reads += variable.reads
        return [read for read in dict.fromkeys(reads) if volatile or not is_only_volatile(read)]


def is_only_volatile(read: ChangedRead) -> bool:
    """Whether all that differs in `read` changes by itself, as the time does."""
    return all(difference.is_volatile for difference in read.differences)


def relevant(reads: Sequence[ChangedRead], source: str) -> Sequence[ChangedRead]:
    """Narrow `reads` to the differences whose key occurs in `source`, the text of a task's templates.

    For `when: found.stat.exists`, a change of `exists` is kept, and one of `mtime` dropped. If `source` mentions none
    of the keys, all `reads` are returned.
    """
    words = {_last_key(word).removesuffix("_lines") for word in re.findall(r"\w+", source)}
    narrowed: list[ChangedRead] = []
    for read in reads:
        mentioned = tuple(each for each in read.differences if _last_key(read.variable + each.path) in words)
        if mentioned:
            narrowed.append(read._replace(differences=mentioned))
    return narrowed or reads


def are_caused_by_playbook(reads: Sequence[ChangedRead], source: str) -> bool:
    """Whether the task with the text `source` depends on changed `reads`, and the playbook has caused them all."""
    return bool(reads) and all(read.is_caused_by_playbook for read in relevant(reads, source))


def _without_volatile(read: ChangedRead) -> ChangedRead:
    return read._replace(differences=tuple(each for each in read.differences if not each.is_volatile))


def explanation(reads: Iterable[ChangedRead], host: str, source: str, *, volatile: bool, hidden: bool) -> list[str]:
    """Return lines that name the `reads` and both values of their most relevant differences.

    `source` is the text of the task that stops on `host`: the values that it mentions are the relevant ones. `volatile`
    says whether volatile values count. `hidden` hides all values.
    """
    if not volatile:
        reads = map(_without_volatile, reads)
    pairs = [(read, difference) for read in relevant(list(reads), source) for difference in read.differences]
    shown = sorted(pairs, key=lambda pair: pair[1].is_volatile)[:_MAX_SHOWN]  # volatile differences come last
    lines: list[str] = []
    for read, difference in shown:
        where = "" if read.host == host else f" on {read.host}"
        if hidden or read.is_hidden:
            what = f"{read.variable} has changed (values hidden)"
        else:
            what = f"{read.variable}{difference.path} was {difference.planned} in the plan, but is now {difference.now}"
        lines.append(f"the task '{read.task}' read a different value{where}: {what}")
    return list(dict.fromkeys(lines))


def _last_key(path: str) -> str:
    """Return the last key of `path` without its index and `ansible_` prefix: `mounts` for `r.ansible_mounts[0]`."""
    return path.rpartition(".")[2].partition("[")[0].removeprefix("ansible_")
