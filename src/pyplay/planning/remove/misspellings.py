"""Tell a mistyped variable name from a deleted variable, so that a typo prunes nothing.

With `loop: "{{ sites | default([]) }}"`, both make the loop empty without an error. A typo leaves a similar name
behind, and a deletion does not:

- In the playbook: it now reads the undefined `sties`, which the last apply did not read. That apply read `sites`.
- In the file that defined `sites`: it now has `sties`, which no condition, loop or resource name reads.

Two names may be similar on purpose. Such a wrong guess only keeps a resource, until the variable is given a value.
"""

from __future__ import annotations

import os
from collections import defaultdict
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.suggest import nearest
from pyplay.base.source import read_log
from pyplay.base.source.shapes import is_list, is_map
from pyplay.scheduler.graph.profiles import names_set_by

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from pyplay.base.source.read_log import Read
    from pyplay.planning.record.read_records import ReadRecord
    from pyplay.run.project import Project


_OF_THE_PLAYBOOK = (read_log.PRESENT, read_log.TASK)  # the sources that stand for `vars` and for `set_fact`
_UNDEFINED = ""  # the source of a variable that nothing defines


class Misspellings:
    """Examines the `reads` of a plan. A read has a variable's name, and the *source* of its value, such as a file.

    `reads` maps each read to its portable form, in which paths are relative to `root`, as they are in the ledger.
    """

    def __init__(self, project: Project, root: str, reads: Mapping[Read, Read]) -> None:
        self._project, self._root = project, root
        self._reads: defaultdict[str, dict[str, Read]] = defaultdict(dict)  # by variable and source
        for read, portable in reads.items():
            if read.kind == read_log.VARIABLE:
                self._reads[portable.name][portable.source] = read
        self._names_in = cache(self._read_names)

    def doubts(self, record: ReadRecord) -> Iterator[tuple[Read, str]]:
        """Yield the reads that a typo since the run of `record` may have misled, each with a phrase for the user."""
        recorded = sorted(read for read in record.reads if read.kind == read_log.VARIABLE)
        known = {read.name for read in recorded}
        # A typo where the variable is used.
        for name, by_source in self._reads.items():
            if _UNDEFINED in by_source and name not in known and (meant := nearest(name, known)):
                phrase = f"`{name}` is undefined, and may be a typo of `{meant}`; if it is not, define it"
                yield by_source[_UNDEFINED], phrase
        # A typo where it is defined.
        for _, name, source in recorded:
            if source and name in self._reads:
                yield from self._mistyped_in(source, name, known)

    def _mistyped_in(self, source: str, name: str, known: set[str]) -> Iterator[tuple[Read, str]]:
        """Yield the doubts about `name` if `source`, which used to define it, has a similar name that nothing reads."""
        by_source = self._reads[name]
        if by_source.keys() == {source}:
            return
        file = source.removeprefix(f"{read_log.EXTRA_VARS}@")
        defined = self._names_in(file)
        if name not in defined:  # any other source is a fallback, unless the user has passed it with this command
            misled = [read for read in by_source.values() if read.source not in (source, read_log.EXTRA_VARS)]
        else:  # an inventory may have the right name for one host, and a typo for another
            misled = [by_source[_UNDEFINED]] if _UNDEFINED in by_source else []
        if not misled:
            return
        never_read = defined - known - self._reads.keys()
        if typo := nearest(name, never_read):
            place = "the playbook" if source in _OF_THE_PLAYBOOK else file
            phrase = f"`{typo}` in {place} may be a typo of `{name}`; if it is not, define `{name}` there"
            yield from ((read, phrase) for read in misled)

    def _read_names(self, file: str) -> set[str]:
        """Return the names that `file` may define. There are none if it is gone, or is no file at all."""
        if file in _OF_THE_PLAYBOOK:
            loader = self._project.loader
            tasks = loader.tasks.values()
            definitions = [play_or_task.vars for play_or_task in (*loader.plays.values(), *tasks)]
            definitions += (layer for task in tasks for layer in (*task.block_vars, *task.include_params))
            definitions += (role.params for role in loader.roles.values())
            return _keys_in(definitions).union(*map(names_set_by, tasks))
        path = os.path.normpath(Path(self._root, file))
        inventory = self._project.inventory
        if path in inventory.parsed:  # it need not be YAML
            hosts_and_groups = (*inventory.hosts.values(), *inventory.groups.values())
            return {name for owner in hosts_and_groups for name in owner.vars}
        with suppress(AuthorError, OSError):
            if Path(path).is_file():
                return _keys_in(self._project.loader.read_file(path))
        return set()


def _keys_in(document: object) -> set[str]:
    """Return the keys at any depth, since a playbook has its variables below `vars`."""
    keys, visited, pending = set[str](), set[int](), [document]
    while pending:
        value = pending.pop()
        if id(value) in visited:  # a YAML alias
            continue
        visited.add(id(value))
        if is_map(value):
            keys.update(map(str, value))
            pending += value.values()
        elif is_list(value):
            pending += value
    return keys
