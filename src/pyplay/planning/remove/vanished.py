"""Find the inputs that an earlier apply had and this plan lacks, so that a prune does not take that for a decision.

Say that `loop: "{{ sites | default([]) }}"` was applied with `-e sites=…`, and the option is now forgotten. The loop is
empty, but nobody wants the sites gone. The ledger has a record of what that apply read, and from which source.

A source has *vanished* if it answered then, and is still asked for but absent now: an option, an environment variable,
a file or a group. A source that is still there and says something else is the user's decision. So is a file that git
shows as deleted.

Nobody sees which inputs an inventory script lacks. So a variable that it no longer returns has vanished, and so has a
group that it returns without hosts.
"""

from __future__ import annotations

import glob
import os
from collections import defaultdict
from fnmatch import filter as matching
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from pyplay.inventory.parsers import is_program
from pyplay.ledger.model import CONTROLLER
from pyplay.planning.record.read_records import portable, project_reads
from pyplay.planning.record.sources import missing_sources
from pyplay.planning.remove.misspellings import Misspellings
from pyplay.source import read_log
from pyplay.source.read_log import Read
from pyplay.startup.fork_safety import cached_property

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.ledger.store.sql import Ledger
    from pyplay.planning.record.git import Git
    from pyplay.planning.record.read_records import ReadRecord
    from pyplay.planning.remove.trace import Trace
    from pyplay.run.project import Project

_MUST_EXIST = {
    read_log.GROUP: "the group {} does not exist",
    read_log.PATTERN: "{}",
    read_log.VARS_FILE: "the vars file {} was not read",
}
"""What is missed even if it was not read before, since its name may have been mistyped in the playbook."""


class MissingInputs(NamedTuple):
    """What a plan lacks of the inputs of an earlier apply. Claims with equal values share their `OpenTasks`.

    Attributes:
        inventory: A phrase about a missing inventory source, or "".
        reads: The reads of the plan that are no evidence, each with the reason.
        conditions: See `ReadRecord`.
    """

    inventory: str = ""
    reads: frozenset[tuple[Read, str]] = frozenset()
    conditions: frozenset[tuple[str, Read]] = frozenset()


class InputComparison:
    """Compares the reads of a plan, which are in `trace`, with records."""

    def __init__(self, project: Project, ledger: Ledger, trace: Trace, git: Git) -> None:
        self._project, self._ledger, self._git, self._root = project, ledger, git, git.checkout().root
        reads = set(project_reads(project)).union(
            *project.reads.parts.values(), *(each.reads.all | each.vars_files for each in trace.evaluations)
        )
        self._reads = defaultdict[tuple[str, str], dict[Read, Read]](dict)  # each with its portable form, by name
        portable_reads = {read: portable(read, project, self._root) for read in reads}
        for read, now in portable_reads.items():
            self._reads[now.kind, now.name][read] = now
        self._misspellings = Misspellings(project, self._root, portable_reads)
        self._required = [name for name in self._reads if name[0] in _MUST_EXIST]
        self._state = {read: doubt for read in reads if (doubt := self._state_doubt(read))}
        options = (Read(read_log.OPTION, text) for text in project.request.extra_vars if text.startswith("@"))
        self._extra_files = {portable(read, project, self._root).name for read in options}

    def missing_inputs(self, record: ReadRecord | None, inventory_sources: str) -> MissingInputs:
        """Return what is missing for a claim with this `record`, whose `Claim.sources` is `inventory_sources`."""
        commit = self._git.counterpart(record.checkout) if record else ""
        then = defaultdict[tuple[str, str], set[str]](set)
        for kind, name, source in record.reads if record else ():
            if kind == read_log.VARIABLE and source in ("", read_log.PRESENT, read_log.TASK):
                continue  # it was undefined, or the playbook itself has set it
            # Without this shortcut, the `host_vars` file of each host would be compared with those of all others.
            if kind != read_log.VARIABLE or source in self._scripts or not self._exists(source):
                then[kind, name].add(source)
        compared = (pair for name in {*then, *self._required} for pair in self._reads[name].items())
        doubts = {read: doubt for read, now in compared if (doubt := self._doubt(now, then, commit))}
        if record is not None:
            doubts = dict(self._misspellings.doubts(record)) | doubts
        inventory = missing_sources(
            self._project, self._ledger, inventory_sources, lambda path: self._git.has_deleted(path, commit)
        )
        conditions = record.conditions if record else frozenset[tuple[str, Read]]()
        return MissingInputs(inventory, frozenset((self._state | doubts).items()), conditions)

    def _doubt(self, now: Read, then: Mapping[tuple[str, str], set[str]], commit: str) -> str:
        """Return which source of the read `now` has vanished, or "". `then` has the earlier sources of each name."""
        if (sources := then.get((now.kind, now.name))) is None:
            phrase = self._group_phrase(now.name) if now.kind == read_log.GROUP else _MUST_EXIST.get(now.kind, "")
            return "" if now.source else phrase.format(now.name)
        extra_file = now.source.removeprefix(read_log.EXTRA_VARS)
        if extra_file != now.source and (read_log.OPTION, extra_file) not in then:
            return ""  # the user has given the value with this command, directly or in a new file
        others = sorted(sources - {"", now.source})
        return next(filter(None, (self._absence(source, now, commit) for source in others)), "")

    def _absence(self, source: str, now: Read, commit: str) -> str:
        """Return a phrase if `source`, which once answered the read `now`, has vanished."""
        if now.kind == read_log.MEMBERSHIP or source.startswith(read_log.OF_GROUP):
            group, inventory = source.removeprefix(read_log.OF_GROUP), self._project.inventory
            is_missing = group not in inventory.groups or group in inventory.unfilled
            return self._group_phrase(group).format(group) if is_missing else ""
        if source.startswith(read_log.EXTRA_VARS):
            file = source.removeprefix(read_log.EXTRA_VARS)
            if file in self._extra_files or (file and self._git.has_deleted(file[1:], commit)):
                return ""
            return f"it was applied with `-e {file or now.name + '=…'}`, which is not given now"
        phrases = {
            (read_log.VARIABLE, read_log.PROMPT): "the prompt for `{}` was not answered",
            (read_log.VARIABLE, read_log.FACT): "the fact `{}` was not gathered",
            (read_log.ENVIRONMENT, read_log.PRESENT): "the environment variable {} is not set, or empty",
            (read_log.GROUP, read_log.PRESENT): self._group_phrase(now.name),
        }
        if (now.kind, source) in phrases:
            return phrases[now.kind, source].format(now.name)
        if now.kind == read_log.VARIABLE and source in self._scripts:
            return f"`{now.name}` no longer comes from the inventory script {source}"
        return self._lost_file(source, now, commit)

    def _group_phrase(self, group: str) -> str:
        return read_log.UNFILLED if group in self._project.inventory.unfilled else _MUST_EXIST[read_log.GROUP]

    @cached_property
    def _scripts(self) -> set[str]:
        paths = filter(is_program, self._project.inventory.parsed)
        return {portable(Read(read_log.FILE, path), self._project, self._root).name for path in paths}

    def _lost_file(self, source: str, now: Read, commit: str) -> str:
        """Return a phrase if the file `source` is missing, unless git shows that this is on purpose."""
        phrase = self._missing_file(source, now)
        if not phrase or not self._git.has_deleted(source, commit):
            return phrase
        new = self._git.new_name(source, commit) if now.kind == read_log.VARIABLE else ""
        return (
            f"the file {source} was renamed to {new}, which is not in use" if new and new not in self._sources else ""
        )

    @cached_property
    def _sources(self) -> set[str]:
        return {now.source for reads in self._reads.values() for now in reads.values()}

    def _missing_file(self, path: str, now: Read) -> str:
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
        """Return a phrase if `read` is of files that are not known to be configuration."""
        if read.kind not in (read_log.FILE, read_log.FILES):
            return ""
        if read.name.startswith(("/", "~")) and not read.name.startswith(self._own_directories):
            return f"{read.name} is outside the project, and may be the host's state"
        if read.source and matching(self._managed_paths, os.path.normpath(read.source)):
            return f"a task writes {read.name}, so it is the host's state"
        return ""

    @cached_property
    def _own_directories(self) -> tuple[str, ...]:
        loader = self._project.loader
        plays, roles = (play.basedir for play in loader.plays.values()), (role.path for role in loader.roles.values())
        inventories = (files.basedir for files in self._project.inventory.vars_files)
        return tuple({f"{directory}/" for directory in (self._root, *plays, *roles, *inventories)})

    @cached_property
    def _managed_paths(self) -> list[str]:
        return [key.id.file for key in self._ledger.entries(CONTROLLER)]
