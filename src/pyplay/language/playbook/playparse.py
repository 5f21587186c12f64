"""Parse playbook files into `Play` objects, expanding import_playbook."""

import os
from collections.abc import Mapping
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.cycles import cycle_notes, format_cycle
from pyplay.base.diagnostics.model import Origin
from pyplay.base.diagnostics.suggest import did_you_mean, nearest
from pyplay.base.source import inputs
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.shapes import ModuleOptions, Variables, is_list, is_map
from pyplay.base.source.text import SourceMap, origin_of
from pyplay.language.collections.finder import owner_of
from pyplay.language.playbook import keywords
from pyplay.language.playbook.addresses import AddressScope, file_step
from pyplay.language.playbook.arguments import RAW
from pyplay.language.playbook.context import Context, accumulate
from pyplay.language.playbook.fields import describe, is_variable_name, merged_vars
from pyplay.language.playbook.model import Block, Play, Task, TaskKind
from pyplay.language.playbook.objects import (
    LIFECYCLE_VARIABLE,
    add_lifecycle,
    as_items,
    check_keys,
    read_keywords,
    report_unknown_keyword,
)
from pyplay.language.playbook.search import find_playbook
from pyplay.language.playbook.trail import TrailLink
from pyplay.language.playbook.vars_files import FileVars
from pyplay.language.playbook.workspace import Workspace, is_template, similar_file
lazy from pyplay.language.playbook.roleparse import RoleParser
lazy from pyplay.language.playbook.taskparse import TaskParser

SECTIONS = ("pre_tasks", "tasks", "post_tasks", "handlers")
_IMPORTED_ROLE_ORDER = ("roles", "pre_tasks", "post_tasks", "tasks", "handlers")
"""The order of the play's sections in which their import_role roles are added to `play.roles`.

The order matters because the variables of these roles are visible to the whole play, and the last role wins.
Source: observed with ansible-core 2.21.
"""
_VERBATIM_FIELDS = frozenset(Play.__slots__) - {"hosts", "vars", "vars_files", "vars_prompt", "roles", *SECTIONS}
"""Play attributes that store the keyword of the same name unchanged."""
ORDERS = ("inventory", "sorted", "reverse_sorted", "reverse_inventory", "shuffle")
_FLUSH_POINTS = 3
_EMPTY: Mapping[str, Any] = {}


class PlayParser:
    """Parses playbooks, delegating the contents of plays to `tasks` and `roles`."""

    def __init__(self, workspace: Workspace, tasks: TaskParser, roles: RoleParser) -> None:
        self.workspace, self.tasks, self.roles = workspace, tasks, roles
        self._playbooks = AddressScope()

    def parse_file(
        self, path: str, values: Mapping[str, Any] = _EMPTY, variables: Variables = _EMPTY,
        chain: TrailLink | None = None, addresses: AddressScope | None = None,
    ) -> list[Play]:  # fmt: skip
        """Return the plays of the playbook at `path`.

        If the playbook is imported, `values` holds the `when` and `tags` of the imports, and `variables` their `vars`.
        """
        with self.workspace.recording_errors():
            raw = self.workspace.read(path)
            return self.parse_plays(raw, path, values=values, variables=variables, chain=chain, addresses=addresses)
        return []

    def parse_plays(
        self, raw: Any, path: str, *, basedir: str | None = None, values: Mapping[str, Any] = _EMPTY,
        variables: Variables = _EMPTY, chain: TrailLink | None = None, addresses: AddressScope | None = None,
    ) -> list[Play]:  # fmt: skip
        """Return the plays of the playbook document `raw`.

        Files are resolved from `basedir`, by default the playbook's directory.
        """
        start = origin_of(raw) or Origin(path, 1, 1)
        if not is_list(raw):
            what = "an empty file" if raw is None else describe(raw)
            hint = "start each play with '- hosts: …'"
            if raw is not None:
                hint += "; an inventory needs -i FILE, and a file of variables -e @FILE"
            self.workspace.error("not-a-playbook", f"a playbook is a list of plays, not {what}", start, hint=hint)
            return []
        if not raw:
            self.workspace.error("not-a-playbook", "this playbook contains no plays", start, hint="add '- hosts: …'")
        # A `basedir` is passed only for plays that are not from a file. The caller has then already decided whether to
        # load plugins from that directory.
        if basedir:
            self.workspace.collections.add_base_directory(basedir)
        else:
            basedir = os.path.dirname(inputs.abspath(path))  # noqa: PTH120  # symlinks are not resolved
            self.workspace.add_playbook(basedir)
        addresses = addresses or self._playbooks.enter(os.path.basename(path))  # noqa: PTH119  # str, not Path
        plays: list[Play] = []
        for item, _ in as_items(self.workspace, raw, "plays", start):
            key = next((k for k in item if short_name(str(k)) in ("import_playbook", "include")), None)
            if key is not None and short_name(str(key)) == "include":
                self._report_old_include(item, key)
            if key is not None:
                plays += self._import_playbook(item, key, path, values, variables, chain or TrailLink(path), addresses)
            else:
                plays.append(self._parse_play(item, path, basedir, values, variables, addresses=addresses))
        return plays

    def _report_old_include(self, raw: SourceMap, key: str) -> None:
        """Report the removed play-level `include`: an error, or a warning if legacy spellings are accepted."""
        self.workspace.old_form(
            "removed-include", raw.key_origins.get(key) or raw.origin, length=len(key), name=key,
            treatment="; treating it as 'import_playbook'" if self.workspace.settings.accepts_legacy_syntax else "",
            instead="write 'import_playbook'",
        )  # fmt: skip

    def _import_playbook(  # noqa: PLR0917  # the arguments are passed on to `parse_file`
        self, raw: SourceMap, key: str, path: str, values: Mapping[str, Any], variables: Variables,
        chain: TrailLink, addresses: AddressScope,
    ) -> list[Play]:  # fmt: skip
        for other in raw:
            if other == key or other in keywords.ON_IMPORT_PLAYBOOK:
                continue
            if other in keywords.keywords_of(keywords.BLOCK) and other not in keywords.REPEATING:
                self.workspace.warn(
                    "no-effect", f"'{other}' has no effect on '{key}'", raw.key_origins.get(other), length=len(other),
                    hint="put it on the imported plays",
                )  # fmt: skip
            else:
                report_unknown_keyword(self.workspace, raw, other, "import_playbook", known=keywords.ON_IMPORT_PLAYBOOK)
        outside = Play(id=-1, path=path, basedir=os.path.dirname(inputs.abspath(path)), origin=Origin(path))  # noqa: PTH120
        context = Context(play=replace(outside, vars=variables), file=path, trail=chain)
        own = read_keywords(self.workspace, raw, keywords.BLOCK, context)
        if LIFECYCLE_VARIABLE in own.get("vars", ()):
            add_lifecycle(self.workspace, own, keywords.PLAY)  # records an error, because plays have no lifecycle
        raw_name = raw[key]
        origin = origin_of(raw_name) or raw.key_origins.get(key) or raw.origin
        if not isinstance(raw_name, str) or not raw_name.strip():
            self.workspace.error("no-target", "'import_playbook' does not say what to import", origin)
            return []
        import_vars: dict[str, Any] = {**variables, **(own.get("vars") or {})}
        with self.workspace.recording_errors():
            name = str(self.workspace.render_name(raw_name, context.inherit({}, own.get("vars")))).strip()
            target = find_playbook(self.workspace, name, os.path.dirname(path))  # noqa: PTH120
            if not self.workspace.find_file(target):
                self.workspace.error(
                    "missing-file", f"playbook '{name}' not found", origin, length=len(raw_name),
                    hint=similar_file(target), notes=[f"searched: {target}"],
                )  # fmt: skip
                return []
            if (cycle := chain.find_cycle(target, origin)) is not None:
                self.workspace.error(
                    "import-cycle", f"these playbooks import each other: {format_cycle(cycle.names)}", origin,
                    notes=cycle_notes(cycle.names, cycle.origins),
                )  # fmt: skip
                return []
            inner = {
                name: accumulate(values.get(name, ()), own.get(name, ()))
                for name in ("when", "tags") if name in values or name in own
            }  # fmt: skip
            inside = addresses.enter(file_step(target, os.path.dirname(path)), own.get("vars"))  # noqa: PTH120
            return self.parse_file(target, inner, import_vars, chain.extend(target, origin), inside)
        return []

    # one play

    def _parse_play(
        self,
        raw: SourceMap,
        path: str,
        basedir: str,
        values: Mapping[str, Any],
        variables: Variables,
        *,
        addresses: AddressScope,
    ) -> Play:
        check_keys(self.workspace, raw, keywords.PLAY)
        bare = Play(id=self.workspace.new_id(), path=path, basedir=basedir, origin=raw.origin or Origin(path))
        start = Context(play=self._with_vars_for_tags(bare, raw, variables), file=path, trail=TrailLink(path))
        own = read_keywords(self.workspace, raw, keywords.PLAY, start)
        for name in ("when", "tags"):
            if name in values:
                own[name] = accumulate(values[name], own.get(name, ()))
        if "user" in raw and "remote_user" in raw:
            self.workspace.error(
                "two-users", "both 'remote_user' and its old name 'user' are set", raw.key_origins.get("user"),
                length=4, hint="remove one of them",
            )  # fmt: skip
        if owner := owner_of(path):
            own["collections"] = (owner, *(name for name in own.get("collections", ()) if name != owner))
        play = self.workspace.plays[bare.id] = replace(
            self._with_vars(bare, _merge_vars(own.get("vars"), variables), own.get("vars_files", ())),
            address=addresses.add(own.get("name") or ",".join(own.get("hosts", ()))),
            hosts=self._parse_hosts(raw, own),
            vars_prompt=self._parse_prompts(own.get("vars_prompt", ()), raw),
            keywords={name: value for name, value in own.items() if name in keywords.INHERITED},
            **{name: own[name] for name in own.keys() & _VERBATIM_FIELDS},
        )
        self._check_order(own.get("order"), raw)
        with self.roles.handlers.skipping_hidden(play):
            self._parse_sections(
                play,
                raw,
                replace(start, play=play, addresses=AddressScope(play.address)).inherit(own).with_search_dirs(),
            )
        play.flush_points.extend(self._make_flush_task(play) for _ in range(_FLUSH_POINTS))
        return play

    def _with_vars_for_tags(self, play: Play, raw: SourceMap, variables: Variables) -> Play:
        """If one of the play's tags is a template, return `play` with its `vars` and `vars_files` attached.

        Tags are rendered while the play's keywords are being read, so the variables are needed before they have been
        validated.
        """
        if "{{" not in str(raw.get("tags")):
            return play
        own, files = merged_vars(self.workspace, raw.get("vars"), raw.key_origins.get("vars")), raw.get("vars_files")
        entries = tuple(files) if is_list(files) else (files,) if files else ()
        return self._with_vars(play, _merge_vars(own if is_map(own) else None, variables), entries)

    def _with_vars(self, play: Play, variables: Variables, files: tuple[Any, ...]) -> Play:
        if not files:
            return replace(play, vars=variables)
        before = Context(
            play=replace(play, vars=variables, flush_points=[]), file=play.path, trail=TrailLink(play.path)
        )
        return replace(play, vars=variables, vars_files=files, file_vars=FileVars(self.workspace, files, before))

    def _parse_sections(self, play: Play, raw: SourceMap, context: Context) -> None:
        """Parse the play's roles and task sections. In `play.roles`, imported roles follow the listed roles."""
        own = self.roles.parse_roles(raw.get("roles"), context, raw.key_origins.get("roles"))
        imported = {"roles": play.roles.copy()}
        play.roles[:0] = own  # the names of imports may use their variables
        for section in SECTIONS:
            role_count, origin = len(play.roles), raw.key_origins.get(section)
            inner = context.as_handler() if section == "handlers" else context
            if tasks := self.tasks.parse_list(raw.get(section), inner, section, origin):
                getattr(play, section).append(Block(tasks=tasks, origin=origin))
            imported[section] = play.roles[role_count:]
        play.roles[:] = own + [role for section in _IMPORTED_ROLE_ORDER for role in imported[section]]

    def _parse_hosts(self, raw: SourceMap, own: dict[str, Any]) -> Any:
        if "hosts" not in raw:
            if any(nearest(str(key), ("hosts",)) for key in raw if key not in keywords.keywords_of(keywords.PLAY)):
                return ()  # misspelt; already reported
            task_keywords = [
                key
                for key in raw
                if key in keywords.keywords_of(keywords.TASK) and key not in keywords.keywords_of(keywords.PLAY)
            ]
            hint = "this looks like a task: put it under 'tasks' of a play" if task_keywords else "add 'hosts: …' to it"
            self.workspace.error("no-hosts", "this play has no 'hosts'", raw.origin, hint=hint)
            return ()
        if raw["hosts"] is not None and "hosts" not in own:
            return ()  # invalid; already reported
        patterns: tuple[Any, ...] = own.get("hosts", ())
        raw_hosts = raw["hosts"] if is_list(raw["hosts"]) else [raw["hosts"]]
        for pattern in raw_hosts:
            if not isinstance(pattern, str) and raw["hosts"] is not None:
                self.workspace.error(
                    "bad-value", f"'hosts' takes host patterns, not {describe(pattern)}",
                    origin_of(pattern) or raw.key_origins.get("hosts"),
                    hint="quote names that YAML would read as a number or a boolean",
                )  # fmt: skip
                return ()
        if not any(str(pattern).strip() for pattern in patterns):
            self.workspace.error(
                "no-hosts",
                "'hosts' is empty",
                raw.key_origins.get("hosts"),
                length=5,
                hint="name a group, a host, or 'all'",
            )
        return patterns[0] if len(patterns) == 1 else list(patterns)

    def _check_order(self, order: Any, raw: SourceMap) -> None:
        if order is not None and not is_template(order) and order not in ORDERS:
            self.workspace.error(
                "bad-value", f"'order' takes {', '.join(ORDERS)}, not '{order}'", raw.key_origins.get("order"),
                length=5, hint=did_you_mean(str(order), ORDERS),
            )  # fmt: skip

    def _parse_prompts(self, prompts: tuple[Any, ...], raw: SourceMap) -> tuple[Mapping[str, Any], ...]:
        checked: list[Mapping[str, Any]] = []
        for prompt in prompts:
            if not is_map(prompt) or not is_variable_name(prompt.get("name")):
                origin = origin_of(prompt) or raw.key_origins.get("vars_prompt")
                self.workspace.error("bad-value", "each item of 'vars_prompt' needs a 'name'", origin)
                continue
            options: dict[Any, Any] = prompt
            origins = prompt.key_origins if isinstance(prompt, SourceMap) else {}
            for key in options:
                if key not in keywords.VARS_PROMPT:
                    self.workspace.error(
                        "unknown-option", f"'vars_prompt' has no option '{key}'", origins.get(key),
                        length=len(str(key)),
                        hint=did_you_mean(str(key), keywords.VARS_PROMPT),
                    )  # fmt: skip
            checked.append(options)
        return tuple(checked)

    def _make_flush_task(self, play: Play) -> Task:
        return self.make_task(
            play, "ansible.builtin.meta", {RAW: "flush_handlers"}, kind=TaskKind.META, implicit=True, tags=("always",)
        )

    def make_task(self, play: Play, action: str, args: ModuleOptions, **fields: Any) -> Task:
        """Create and register a task for `play` that is not written in any file."""
        task = Task(
            id=self.workspace.new_id(), play_id=play.id, action=action, resolved_action=action, origin=play.origin,
            args=args, search_dirs=(play.basedir,),
            address=AddressScope(play.address).add(f"(implicit {short_name(action)})"), **fields,
        )  # fmt: skip
        self.workspace.tasks[task.id] = task
        return task


def _merge_vars(own: Mapping[str, Any] | None, overrides: Mapping[str, Any]) -> Variables:
    """Return a play's own variables, overridden by the `vars` of the import_playbook entries that led to the play."""
    if not overrides:
        return own or {}
    origins = dict(getattr(own, "key_origins", {})) | dict(getattr(overrides, "key_origins", {}))
    return SourceMap({**(own or {}), **overrides}, origin_of(own), origins)
