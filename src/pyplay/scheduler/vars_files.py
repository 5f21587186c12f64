"""Read a play's vars_files for every host at the start, and again when new facts select another file or one changes.

See `language.playbook.vars_files` for the search order.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import cache
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError, PlaybookError, UndefinedError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source import inputs, read_log
from pyplay.base.source.combining import add_vars
from pyplay.base.source.paths import change_stamp
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.reserved import reserved_variables
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import SourceMap, origin_of
from pyplay.language.playbook.vars_files import choices, places
from pyplay.language.templating.effects import Effects, Reads
from pyplay.language.templating.read_hook import Call
from pyplay.language.templating.syntax import is_template
from pyplay.scheduler.outcome import author_failure
from pyplay.tasks.contract.messages import TaskResult
lazy from pyplay.language.playbook.model import Play, Task
lazy from pyplay.language.templating.unknowns.value import find_causing_unknown
lazy from pyplay.scheduler.context import RunContext
lazy from pyplay.scheduler.render import Renderer


class VarsFiles:
    """The vars_files of one play. `varying` is true if a file name is a template, and so may differ between hosts."""

    def __init__(self, context: RunContext, play: Play, renderer: Renderer) -> None:
        self._context, self._play, self._renderer = context, play, renderer
        self._entries = [choices(entry) for entry in play.vars_files]
        self.varying = any(is_template(name) for choices in self._entries for name in choices)
        self._merging = context.settings.hash_behaviour == "merge"
        self._values_by_host: dict[str, Mapping[str, Any]] = {}
        self._stamps: dict[str, dict[str, object]] = {}  # by host, of each path that was searched
        self._contents: dict[str, Any] = {}  # by path; `_merged` is made from these
        self._merged: dict[tuple[str, ...], dict[str, Any]] = {}
        self._undefined: dict[str, list[UndefinedError]] = {}  # by host: why entries are skipped

    @property
    def paths(self) -> set[str]:
        """The paths that were searched for the files."""
        return {path for stamps in self._stamps.values() for path in stamps}

    def read(self, hosts: Iterable[str]) -> list[str]:
        """Load the files for `hosts`, or once for all hosts if the names do not vary.

        A file is skipped while its name uses an undefined variable; see `refusal`. A missing file causes a warning.
        Returns the hosts that fail because their facts cause an error. Raises AuthorError for any other error.
        """
        failed: list[str] = []
        stamp, load = cache(change_stamp), cache(self._load)  # most paths are the same for all hosts
        for host in list(hosts) if self.varying else [""]:
            try:
                part = "vars_files", self._play.id, host
                read_log.forget(part)
                read_log.logged(part, self._read, host, stamp, load)
            except AuthorError as error:
                if not host or self._needs_unknown_value(error) or not self._depend_on_data(host):
                    raise
                for diagnostic in error.with_prefix(f"{host} fails because its vars_files cannot be read:").diagnostics:
                    self._context.reporter.warn(replace(diagnostic, source=""))
                self._context.stats.failed(host)
                failed.append(host)
        return failed

    def refresh(self, hosts: Iterable[str]) -> list[str]:
        """Call `read` for those `hosts` one of whose files may have been created, changed or deleted since."""
        if not self._entries or self._context.options.planning:
            return []
        stamp = cache(change_stamp)
        stale = [
            host
            for host in (hosts if self.varying else [""])
            if any(stamp(path) != old for path, old in self._stamps.get(host, {}).items())
        ]
        return self.read(stale) if stale else []

    def refusal(self, task: Task, host: str) -> TaskResult | None:
        """Return the failure that ends the play for `host`, if it is about to run `task` without one of its files.

        Until a host's facts are gathered, they may still complete a name, so a skipped entry causes only a warning.
        """
        errors = self._undefined.get(host)
        if not errors or short_name(task.resolved_action) == "gather_facts":
            return None
        if self._context.recorder.facts(host).get("module_setup"):
            error = errors[0].with_prefix("a name in vars_files cannot be rendered:")
            return replace(author_failure(task, host, error), halts=True, ignored=False)
        for error in self._undefined.pop(host):  # new facts make `read` try again
            for diagnostic in error.with_prefix("this entry of vars_files is skipped:").diagnostics:
                self._context.reporter.warn(replace(diagnostic, severity=Severity.WARNING))
        return None

    def _depend_on_data(self, host: str) -> bool:
        names = (name for choices in self._entries for name in choices)
        return self._context.changes.was_regrouped(host) or self._renderer.reads_data(names, host)

    def _needs_unknown_value(self, error: AuthorError) -> bool:
        """Whether `error` occurred during planning, because a file name needs a value that is not known yet."""
        return find_causing_unknown(error) is not None

    def _read(self, host: str, stamp: Callable[[str], object], load: Callable[[str], None]) -> None:
        paths: tuple[str, ...] = ()
        self._undefined.pop(host, None)
        self._stamps[host] = {}
        for names in self._entries:
            path = self._path(names, host, paths, stamp)
            read_log.note(read_log.VARS_FILE, " or ".join(map(str, names)), path or "")
            if path:
                load(path)
                paths += (path,)
        values, old_values = self._merged_values(paths), self._values_by_host.get(host)
        if values is old_values or (old_values is None and not paths):
            return
        if old_values is not None:
            self._context.recorder.write(host, "reset", {"vars_files": True})
        self._values_by_host[host] = values
        self._context.recorder.write(host, "vars_files", values)

    def _load(self, path: str) -> None:
        contents = self._context.loader.read_vars_file(path)
        if self._contents.setdefault(path, contents) is not contents:
            self._contents[path] = contents
            self._merged = {paths: merged for paths, merged in self._merged.items() if path not in paths}

    def _path(
        self, choices: Sequence[Any], host: str, earlier: tuple[str, ...], stamp: Callable[[str], object]
    ) -> str | None:
        """Return the first existing file among `choices`, or None. A name that is still undefined ends the search."""
        searched: list[str] = []
        for raw in choices:
            origin = origin_of(raw) or self._play.origin
            try:
                name = self._renderer.vars_file_name(raw, host, self._merged_values(earlier)) if host else raw
            except UndefinedError as error:
                self._undefined.setdefault(host, []).append(error)
                return None
            if name is None or is_list(name) or is_map(name):
                hint = "write alternatives as a list in the playbook, each with its own template"
                raise PlaybookError.of("vars-file", "this entry of vars_files is not a file name", origin, help=hint)
            candidates = places(str(name), self._play.basedir)
            self._stamps[host].update({path: stamp(path) for path in candidates})
            if existing := self._first_file(candidates, host):
                return existing
            if directory := next(filter(inputs.is_dir, candidates), None):
                hint = "name a file, or read the directory with include_vars"
                raise PlaybookError.of("vars-file", f"the vars file {directory} is a directory", origin, help=hint)
            searched += dict.fromkeys(candidates)
        if choices and self._contents.keys().isdisjoint(searched):  # a play may delete its own file
            origin = origin_of(choices[0]) or self._play.origin
            message, help_ = f"vars file not found: {choices[0]}", "searched " + ", ".join(searched)
            warning = Diagnostic("missing-file", message, origin, help=help_, severity=Severity.WARNING)
            self._context.reporter.warn(warning)
        return None

    def _first_file(self, candidates: Sequence[str], host: str) -> str | None:
        """Return the first of `candidates` that exists. A plan defers the play if an earlier one writes that file."""

        def find() -> str | None:
            return next(filter(inputs.is_file, candidates), None)

        if host in self._values_by_host or not self._context.options.planning:
            return find()
        reader = self._context.variables.templar(None, self._play, None).environment.reader
        return reader(Call("keyword", "vars_files", Effects(Reads.SOURCES), (candidates, None)), find)

    def _merged_values(self, paths: tuple[str, ...]) -> Mapping[str, Any]:
        merged = self._merged.get(paths)
        if merged is None:
            merged = SourceMap()
            for path in paths:
                values = self._read_mapping(path)
                for warning in reserved_variables(values):
                    self._context.reporter.warn(warning)
                add_vars(merged, values, merging=self._merging)
            self._merged[paths] = merged
        return merged

    def _read_mapping(self, path: str) -> Mapping[str, Any]:
        value = self._contents[path]
        parts: Sequence[Any] = value if is_list(value) else [value]
        variables = SourceMap()
        for part in parts:  # a list of mappings is merged, later ones winning (observed with ansible-core 2.21)
            if part is not None and not is_map(part):
                raise PlaybookError.of(
                    "not-a-mapping", "a vars file must contain a mapping of names to values", origin_of(part)
                )
            add_vars(variables, part or {}, merging=self._merging)
            variables.key_origins.update(getattr(part, "key_origins", {}))
        return variables
