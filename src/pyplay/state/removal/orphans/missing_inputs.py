"""Find the inputs that an earlier apply had and this plan lacks, so that a prune does not take that for a decision.

For example, `loop: "{{ sites | default([]) }}"` was applied with `-e sites=…`, and the option is now forgotten. The
loop is empty, but nobody has decided to remove the sites. The claim's read record says what that apply read, and from
which source.

A `Read` is a kind, a name and the source of the value, such as `(variable, sites, group_vars/web.yml)`. The source is
"" if there was no value.

A read gets a doubt if its earlier source is missing now: an option, an environment variable, a file or a group. A
source that is still there and says something else is the user's decision. So is a file that git shows as deleted.

Nobody sees which inputs an inventory script lacks. So a variable that it no longer returns counts as missing, and so
does a group that it returns without hosts.

Two more kinds of read get a doubt: that of a file which may be the host's state, such as one that a task writes, and
that of a variable whose name may be mistyped (see `Misspellings`).
"""

from __future__ import annotations

import glob
import os
from collections import defaultdict
from collections.abc import Iterator, Mapping
from contextlib import suppress
from fnmatch import filter as matching
from functools import cache, cached_property
from pathlib import Path
from typing import NamedTuple

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.suggest import nearest
from pyplay.base.source import read_log
from pyplay.base.source.read_log import Read
from pyplay.base.source.shapes import is_list, is_map
from pyplay.language.inventory.parsers import is_program
from pyplay.ledger.model import CONTROLLER
from pyplay.ledger.store.sql import Ledger
from pyplay.scheduler.graph.profiles import names_set_by
from pyplay.state.recording.api import ReadRecord, missing_sources, portable, project_reads
lazy from pyplay.run.project import Project
lazy from pyplay.state.recording.api import Git
lazy from pyplay.state.removal.orphans.trace import Trace

_MUST_EXIST = {
    read_log.GROUP: "the group {} does not exist",
    read_log.PATTERN: "{}",
    read_log.VARS_FILE: "the vars file {} was not read",
}
"""The doubts about what must exist even if no apply has read it, since the playbook may have a typo in its name."""

_Input = tuple[str, str]  # the kind and name of a read
_OF_THE_PLAYBOOK = (read_log.PRESENT, read_log.TASK)  # the sources that stand for `vars` and for `set_fact`
_UNDEFINED = ""  # the source of a variable that nothing defines


class MissingInputs(NamedTuple):
    """What a plan lacks of the inputs of an earlier apply. It is hashable, so that what follows from it is cached.

    Attributes:
        inventory: The doubt about a missing inventory source, or "".
        reads: The reads of the plan that cannot be relied on, each with its doubt.
        conditions: The reads of host state in that apply's `when` conditions, each with the digest of its condition.
        state: The plan's reads of files that may be the host's state, each with its doubt.
    """

    inventory: str = ""
    reads: frozenset[tuple[Read, str]] = frozenset()
    conditions: frozenset[tuple[str, Read]] = frozenset()
    state: frozenset[tuple[Read, str]] = frozenset()


class InputComparison:
    """Compares the reads of a plan, which are in `trace`, with the read records of earlier applies.

    A read record has its paths relative to the project. `portable` converts a read of the plan to that form, and the
    methods call the result `now`.
    """

    def __init__(self, project: Project, ledger: Ledger, trace: Trace, git: Git) -> None:
        self._project = project
        self._ledger = ledger
        self._git = git
        self._root = git.checkout().root
        portable_reads = {read: self.portable(read) for read in _all_reads(project, trace)}
        self._reads: defaultdict[_Input, dict[Read, Read]] = defaultdict(dict)  # each with its portable form
        for read, now in portable_reads.items():
            self._reads[now.kind, now.name][read] = now
        self._misspellings = Misspellings(project, self._root, portable_reads)
        self._required = [(kind, name) for kind, name in self._reads if kind in _MUST_EXIST]
        self._state_doubts = frozenset((read, doubt) for read in portable_reads if (doubt := self._state_doubt(read)))
        options = (Read(read_log.OPTION, text) for text in project.request.extra_vars if text.startswith("@"))
        self._extra_files = {self.portable(read).name for read in options}  # each `@FILE` that `-e` names now
        self.missing_inputs = cache(self._missing_inputs)

    def portable(self, read: Read) -> Read:
        """Return `read` with its paths relative to the project."""
        return portable(read, self._project, self._root)

    def _missing_inputs(self, record: ReadRecord | None, inventory_sources: str) -> MissingInputs:
        """Return what is missing compared with the apply of `record`, whose inventory `inventory_sources` identify."""
        # `commit` is this checkout's counterpart of that apply's commit. A file deleted since then is not missing.
        commit = self._git.counterpart(record.checkout) if record else ""
        earlier_sources = self._sources_to_check(record) if record else {}
        doubts = dict[Read, str]()  # of several doubts about one read, the last is shown
        if record is not None:
            doubts.update(self._misspellings.doubts(record))
        for kind, name in {*earlier_sources, *self._required}:
            for read, now in self._reads[kind, name].items():
                if doubt := self._doubt(now, earlier_sources, commit):
                    doubts[read] = doubt
        inventory = missing_sources(
            self._project, self._ledger, inventory_sources, lambda path: self._git.has_deleted(path, commit)
        )
        conditions = record.conditions if record else frozenset[tuple[str, Read]]()
        return MissingInputs(inventory, frozenset(doubts.items()), conditions, self._state_doubts)

    def _sources_to_check(self, record: ReadRecord) -> dict[_Input, set[str]]:
        """Return the sources of each input in `record`, without those of variables that cannot be missing."""
        sources: defaultdict[_Input, set[str]] = defaultdict(set)
        for kind, name, source in record.reads:
            if kind == read_log.VARIABLE:
                if source in ("", read_log.PRESENT, read_log.TASK):
                    continue  # it was undefined, or the playbook itself has set it
                if source not in self._scripts and self._exists(source):
                    # The file is still there, so it is no missing input. Skipping it here saves comparing the
                    # `host_vars` file of each host with all others.
                    continue
            sources[kind, name].add(source)
        return sources

    def _doubt(self, now: Read, earlier_sources: Mapping[_Input, set[str]], commit: str) -> str:
        """Return a doubt if a source from which the read `now` once got its value is missing, and otherwise ""."""
        sources = earlier_sources.get((now.kind, now.name))
        # The earlier apply did not read this. It is a doubt only if it must exist, as a group must, and does not.
        if sources is None:
            if now.source:
                return ""
            phrase = self._group_phrase(now.name) if now.kind == read_log.GROUP else _MUST_EXIST.get(now.kind, "")
            return phrase.format(now.name)
        if now.source.startswith(read_log.EXTRA_VARS):
            extra_file = now.source.removeprefix(read_log.EXTRA_VARS)
            if (read_log.OPTION, extra_file) not in earlier_sources:
                return ""  # the user has given the value with `-e` now, directly or in a new file
        for source in sorted(sources - {"", now.source}):
            if doubt := self._absence(source, now, commit):
                return doubt
        return ""

    def _absence(self, source: str, now: Read, commit: str) -> str:
        """Return a doubt if `source`, which once gave the read `now` its value, is missing."""
        if now.kind == read_log.MEMBERSHIP or source.startswith(read_log.OF_GROUP):
            return self._lost_group(source.removeprefix(read_log.OF_GROUP))
        if source.startswith(read_log.EXTRA_VARS):
            return self._lost_extra_vars(source.removeprefix(read_log.EXTRA_VARS), now.name, commit)
        phrases = {
            (read_log.VARIABLE, read_log.PROMPT): "the prompt for `{}` was not answered",
            (read_log.VARIABLE, read_log.FACT): "the fact `{}` was not gathered",
            (read_log.ENVIRONMENT, read_log.PRESENT): "the environment variable {} is not set, or empty",
            (read_log.GROUP, read_log.PRESENT): self._group_phrase(now.name),
        }
        if (now.kind, source) in phrases:
            return phrases[now.kind, source].format(now.name)
        # A group's variable is noted twice, with its group and with its file. Only the file can be a script.
        tells_file = now.kind == read_log.VARIABLE and not now.source.startswith(read_log.OF_GROUP)
        if tells_file and source in self._scripts:
            return f"`{now.name}` no longer comes from the inventory script {source}"
        return self._lost_file(source, now, commit)

    def _lost_extra_vars(self, file_option: str, variable: str, commit: str) -> str:
        """Return a doubt if the `-e` that set `variable` is forgotten. `file_option` is its `@FILE`, if it had one."""
        if file_option in self._extra_files:
            return ""
        if file_option and self._git.has_deleted(file_option[1:], commit):
            return ""
        option = file_option or f"{variable}=…"
        return f"the earlier apply used `-e {option}`, which is now missing"

    def _lost_group(self, group: str) -> str:
        """Return a doubt if `group` is gone, or if an inventory script returns it without hosts."""
        inventory = self._project.inventory
        is_missing = group not in inventory.groups or group in inventory.unfilled
        return self._group_phrase(group).format(group) if is_missing else ""

    def _group_phrase(self, group: str) -> str:
        """Return the phrase for the missing `group`, with `{}` in place of its name."""
        return read_log.UNFILLED if group in self._project.inventory.unfilled else _MUST_EXIST[read_log.GROUP]

    @cached_property
    def _scripts(self) -> set[str]:
        """The portable paths of the inventory scripts."""
        paths = filter(is_program, self._project.inventory.parsed)
        return {self.portable(Read(read_log.FILE, path)).name for path in paths}

    def _lost_file(self, source: str, now: Read, commit: str) -> str:
        """Return a doubt if the file `source` is missing, unless git shows that this is on purpose."""
        phrase = self._missing_file(source, now)
        if not phrase or not self._git.has_deleted(source, commit):
            return phrase
        # Git also shows a renamed file as deleted. If nothing reads it under its new name, that may be a mistake.
        new_name = self._git.new_name(source, commit) if now.kind == read_log.VARIABLE else ""
        if new_name and new_name not in self._sources_in_use:
            return f"the file {source} was renamed to {new_name}, which is not in use"
        return ""

    @cached_property
    def _sources_in_use(self) -> set[str]:
        return {now.source for reads in self._reads.values() for now in reads.values()}

    def _missing_file(self, path: str, now: Read) -> str:
        """Return a doubt if the file or pattern `path`, which once gave the read `now` its value, is missing."""
        if now.kind == read_log.FILES:
            return f"no file matches {path} any more"
        if now.kind == read_log.ROLE_FILE:
            exists = now.source or glob.glob(path, root_dir=self._root)  # noqa: PTH207  # it may be absolute
            return "" if exists else f"{now.name} is missing"
        if now.kind == read_log.VARS_FILE and not now.source:
            return _MUST_EXIST[now.kind].format(now.name)
        return "" if self._exists(path) else f"the file {path} is missing"

    def _exists(self, path: str) -> bool:
        return os.path.exists(Path(self._root, path))  # noqa: PTH110  # this never raises

    def _state_doubt(self, read: Read) -> str:
        """Return a doubt if `read` is of a file that may hold host state: one outside the project, or a managed one."""
        if read.kind not in (read_log.FILE, read_log.FILES):
            return ""
        if read.name.startswith(("/", "~")) and not read.name.startswith(self._own_directories):
            return f"{read.name} is outside the project, and may depend on the host's state"
        pattern = read.source if read.kind == read_log.FILES else glob.escape(read.source)
        if pattern and matching(self._managed_paths, os.path.normpath(pattern)):
            return f"a task writes {read.name}, so the file depends on the host's state"
        return ""

    @cached_property
    def _own_directories(self) -> tuple[str, ...]:
        """The directories of the project, its plays, roles and inventories, each with a trailing slash."""
        loader = self._project.loader
        plays = (play.basedir for play in loader.plays.values())
        roles = (role.path for role in loader.roles.values())
        inventories = (files.basedir for files in self._project.inventory.vars_files)
        return tuple({f"{directory}/" for directory in (self._root, *plays, *roles, *inventories)})

    @cached_property
    def _managed_paths(self) -> list[str]:
        """The files that tasks manage on the controller."""
        return [key.id.file for key in self._ledger.entries(CONTROLLER)]


def _all_reads(project: Project, trace: Trace) -> set[Read]:
    """Return what a plan has read: to load the project, on the controller, and in each task."""
    reads = set(project_reads(project))
    reads.update(*project.reads.parts.values())
    for evaluation in trace.evaluations:
        reads.update(evaluation.reads.all, evaluation.vars_files)
    return reads


class Misspellings:
    """Tells a mistyped variable name from a deleted variable, so that a typo prunes nothing.

    With `loop: "{{ sites | default([]) }}"`, both make the loop empty without an error. A typo leaves a similar name
    behind, and a deletion does not:

    - In the playbook: it now reads the undefined `sties`, which the last apply did not read. That apply read `sites`.
    - In the file that defined `sites`: it now has `sties`, which no condition, loop or resource name reads.

    Two names may be similar on purpose. Such a wrong guess only keeps a resource, until the variable is given a value.

    `reads` maps each read of the plan to the form that read records have, in which paths are relative to `root`.
    """

    def __init__(self, project: Project, root: str, reads: Mapping[Read, Read]) -> None:
        self._project = project
        self._root = root
        self._reads: defaultdict[str, dict[str, Read]] = defaultdict(dict)  # by variable and source
        for read, stored in reads.items():
            if read.kind == read_log.VARIABLE:
                self._reads[stored.name][stored.source] = read
        self._names_in = cache(self._read_names)

    def doubts(self, record: ReadRecord) -> Iterator[tuple[Read, str]]:
        """Yield the reads that a typo since the run of `record` may have misled, each with its doubt."""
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
        if by_source.keys() == {source}:  # it still comes from there, and from nowhere else
            return
        file = source.removeprefix(f"{read_log.EXTRA_VARS}@")
        defined = self._names_in(file)
        if name not in defined:  # any other source is a fallback, unless the user has passed the variable with `-e`
            misled = [read for read in by_source.values() if read.source not in (source, read_log.EXTRA_VARS)]
        else:  # an inventory may have the right name for one host, and a typo for another
            misled = [by_source[_UNDEFINED]] if _UNDEFINED in by_source else []
        if not misled:
            return
        never_read = defined - known - self._reads.keys()
        if typo := nearest(name, never_read):
            where = "the playbook" if source in _OF_THE_PLAYBOOK else file
            phrase = f"`{typo}` in {where} may be a typo of `{name}`; if it is not, define `{name}` there"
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


def _keys_in(content: object) -> set[str]:
    """Return the keys at any depth, since a playbook has its variables below `vars`."""
    keys: set[str] = set()
    visited: set[int] = set()
    pending = [content]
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
