"""Parse YAML values into tasks, handlers and blocks, resolving inheritance and expanding static imports."""

from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.deprecated import MODULES, REMOVED_KEYWORDS
from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.model import Origin
from pyplay.base.diagnostics.suggest import did_you_mean, nearest
from pyplay.base.source.prefixes import BUILTIN_PREFIX, OVERRIDE_PREFIX, short_name
from pyplay.base.source.shapes import Variables, is_map
from pyplay.base.source.splitter import is_one_template
from pyplay.base.source.text import SourceMap, Trusted, origin_of
from pyplay.language.playbook import builtin, keywords
from pyplay.language.playbook.action_table import DATA
from pyplay.language.playbook.arguments import (
    RAW,
    VARIABLE,
    ActionUse,
    check_meta,
    check_names,
    check_options,
    read_action,
)
from pyplay.language.playbook.imports import ImportRole, StaticImports
from pyplay.language.playbook.model import Block, Task, TaskKind
from pyplay.language.playbook.objects import OWN_VARIABLES, as_items, check_keys, read_keywords, report_unknown_keyword
from pyplay.language.playbook.repeats import Repeats, repeat_keys
from pyplay.language.playbook.workspace import Workspace, is_template
lazy from pyplay.language.playbook.context import Context
lazy from pyplay.language.playbook.lifecycle.parse import parse_rules
lazy from pyplay.language.playbook.old_include import rewrite
lazy from pyplay.language.playbook.parallel import check_request, own_request

BLOCK_KEYS = ("block", "rescue", "always")
LOCALHOST = "localhost"
_KINDS = {BUILTIN_PREFIX + kind: kind for kind in (TaskKind.META, TaskKind.INCLUDE_TASKS, TaskKind.INCLUDE_ROLE)}


class TaskParser:
    """Parses task lists. `contexts` holds the context of each dynamic include, by task id."""

    def __init__(self, workspace: Workspace, import_role: ImportRole) -> None:
        self.workspace = workspace
        self.contexts: dict[int, Context] = {}
        self.imports = StaticImports(workspace, self.parse_list, import_role)
        self.repeats = Repeats(self)

    def parse_list(
        self, raw: Any, context: Context, what: str = "tasks", origin: Origin | None = None
    ) -> list[Task | Block]:
        """Return the tasks and blocks in the list `raw`, recording any errors. `what` names the list in messages."""
        items: list[Task | Block] = []
        if raw and what == "rescue":
            context = context.with_rescue(in_rescue=True)
        for item, _ in as_items(self.workspace, raw, what, origin or Origin(context.file)):
            if "block" in item or "rescue" in item or "always" in item:
                if context.handler and what in BLOCK_KEYS:
                    self._report_block_as_handler(item)
                    continue
                items.append(self._parse_block(item, context))
            else:
                items += self._parse_task(item, context)
        return items

    def _parse_block(self, raw: SourceMap, context: Context) -> Task | Block:
        check_keys(self.workspace, raw, keywords.BLOCK)
        values = read_keywords(self.workspace, raw, keywords.BLOCK, context)
        if "block" not in raw:
            key = next(key for key in BLOCK_KEYS if key in raw)
            self.workspace.warn(
                "no-block", f"'{key}' needs a 'block'", raw.key_origins.get(key), length=len(key),
                hint="put the tasks that it applies to under 'block'",
            )  # fmt: skip
        if repeat_keys(raw):
            return self.repeats.parse(raw, values, context)
        for key in values.keys() & ("delay", "loop_control"):
            self.workspace.warn(
                "no-effect", f"'{key}' has no effect on this block", raw.key_origins.get(key), length=len(key),
                hint="add 'retries' or 'until'" if key == "delay" else "add a loop",
            )  # fmt: skip
        inner = context.inherit(values, values.get("vars"))
        lists = {key: self.parse_list(raw.get(key), inner, key, raw.key_origins.get(key)) for key in BLOCK_KEYS}
        return Block(
            tasks=lists["block"], rescue=lists["rescue"], always=lists["always"], name=values.get("name"),
            implicit=False, role=context.role, origin=raw.origin,
            keywords={name: value for name, value in values.items() if name not in BLOCK_KEYS},
        )  # fmt: skip

    # one task

    def _parse_task(self, raw: SourceMap, context: Context) -> list[Task | Block]:
        kind = keywords.HANDLER if context.handler else keywords.TASK
        key = self._action_key(raw, kind)
        if key is None:
            return []
        use = read_action(self.workspace, raw, key)
        values = read_keywords(self.workspace, raw, kind, context)
        if use is None:
            return []
        resolved = self._resolve(use, values, context)
        if resolved is None:
            return []
        short = short_name(resolved)
        check_names(self.workspace, use, short)
        if context.handler and short in ("import_role", "include_role"):
            self._report_role_as_handler(use)
            return []
        if short in ("import_tasks", "import_role") and resolved.startswith(BUILTIN_PREFIX):
            return self.imports.expand(short, raw, use, values, context)
        if short == "include" and self.workspace.settings.accepts_legacy_syntax:
            return self._parse_task(rewrite(self.workspace, raw, use), context)
        if short in ("import_playbook", "include"):
            self._report_unsupported(use, short)
            return []
        if self.workspace.services.is_overridden(use.name) and builtin.is_builtin(resolved):
            resolved = OVERRIDE_PREFIX + short_name(use.name)
        task = self._make_task(raw, use, resolved, values, context)
        self._check_module(task, use)
        if not resolved.startswith(BUILTIN_PREFIX) and "{{" not in resolved and self.workspace.services.runs_once(task):
            task = self.workspace.tasks[task.id] = replace(task, run_once=True)
        if resolved in MODULES:
            self.workspace.deprecate(
                "module", use.origin, length=len(use.name), name=use.name, instead=MODULES[resolved]
            )
        return [task]

    def _resolve(self, use: ActionUse, values: dict[str, Any], context: Context) -> str | None:
        """Return the action's full name. If it was removed or is ambiguous, record an error and return None."""
        default_name = builtin.resolve_action(use.name)
        if "{{" in use.name:
            return default_name
        collections = context.inherit(values).fields.get("collections", ()) if "collections" in values else ()
        collections = collections or context.fields.get("collections", ())
        if not collections and default_name.startswith(BUILTIN_PREFIX):
            return default_name
        roles = [role.path for role in (context.role, *context.role.parents)] if context.role else []
        try:
            name, notices = self.workspace.services.route_module(use.name, collections, roles)
        except PlaybookError as error:
            errors = [diagnostic for diagnostic in error.diagnostics if diagnostic.code != "unknown-module"]
            for diagnostic in errors:
                self.workspace.error(
                    diagnostic.code, diagnostic.message, use.origin, hint=diagnostic.help, length=len(use.name)
                )
            return None if errors else default_name
        for notice in notices:
            self.workspace.warn(
                notice.code, notice.message, use.origin,
                hint=notice.help, length=len(use.name), severity=notice.severity,
            )  # fmt: skip
        return name

    def _action_key(self, raw: SourceMap, kind: str) -> str | None:
        """Return the task key that names the module, recording an error for other unknown keys."""
        table = keywords.keywords_of(kind)
        long_forms = [key for key in ("action", "local_action") if table[key].is_set(raw.get(key))]
        keys: list[Any] = list(raw)
        candidates = [
            key
            for key in keys
            if key not in table and not (isinstance(key, str) and key.startswith(keywords.LOOP_PREFIX))
        ]
        names = [
            key
            for key in candidates
            if isinstance(key, str) and key not in keywords.KEYWORDS and key not in OWN_VARIABLES
        ]
        if not names and not long_forms:  # `gather_facts` is both a play keyword and a module
            names = [key for key in candidates if isinstance(key, str) and builtin.is_builtin(key)]
        if len(candidates) > 1 and not long_forms and self._report_misplaced_option(raw, names, candidates, kind):
            return None
        if len(names) + len(long_forms) > 1:
            names = self._likely_modules(names, kind, has_long_form=bool(long_forms))
        for key in candidates:
            if key not in names:
                report_unknown_keyword(self.workspace, raw, key, kind)
        action_keys = long_forms + names
        if len(action_keys) > 1:
            self._report_two_actions(raw, action_keys)
            return None
        if not action_keys:
            if not candidates:
                self._report_no_action(raw)
            return None
        return action_keys[0]

    def _likely_modules(self, names: list[str], kind: str, *, has_long_form: bool) -> list[str]:
        """Return the unknown keys that look like module names rather than misspelt or removed keywords."""
        others = [name for name in names if name not in REMOVED_KEYWORDS]
        if others or has_long_form:  # otherwise one may be the user's own module, say `sudo`
            names = others
        definite = [name for name in names if builtin.is_builtin(name) or name.count(".") >= 2]
        if definite or has_long_form:
            table = keywords.keywords_of(kind)
            return definite + [name for name in names if name not in definite and nearest(name, table) is None]
        non_keywords = [name for name in names if nearest(name, keywords.keywords_of(kind)) is None]
        return non_keywords or names[:1]

    def _report_misplaced_option(self, raw: SourceMap, names: list[str], keys: list[Any], kind: str) -> bool:
        """Record an error if one of `keys` is an option of the module among `names`. Return whether one is."""
        for module in names:
            if key := next((key for key in keys if self._is_option(raw, key, module, names, kind)), None):
                hint = f"indent it, like every option, further than '{module}:'"
                self.workspace.error(
                    "misplaced-option", f"'{key}' is at the level of the task, but belongs to '{module}'",
                    raw.key_origins.get(key) or raw.origin, length=len(key),
                    hint="put it under 'args:'" if isinstance(raw[module], str) else hint,
                )  # fmt: skip
                return True
        return False

    def _is_option(self, raw: SourceMap, key: Any, module: str, names: list[str], kind: str) -> bool:
        """Whether `key` is meant as an option of `module`. A word such as `group` or `shell` may also be a module."""
        if key == module:
            return False
        options, value = self.workspace.services.module_options(module), raw[key]
        has_arguments = is_map(value) or (isinstance(value, str) and not is_one_template(value) and "=" in value)
        if key in options:
            return not (has_arguments and builtin.is_builtin(key))
        if has_arguments or value is None or (options and raw[module] is not None):
            return False
        # The options are unknown, or all are misplaced. So take any word that is neither a module nor a keyword.
        modules = self._likely_modules(names, kind, has_long_form=False)
        is_module = builtin.is_builtin(str(key)) or "." in str(key) or key in self.workspace.services.known_modules()
        return module == names[0] and module in modules and key in modules and not is_module

    def _report_two_actions(self, raw: SourceMap, names: list[str]) -> None:
        first, second = names[0], names[1]
        self.workspace.error(
            "two-actions", f"a task can run only one module, but this one names '{first}' and '{second}'",
            raw.key_origins.get(second) or raw.origin, length=len(second), label="the second one",
            hint="split it into two tasks: start the second with '- '",
            notes=[f"the first one is at {raw.key_origins[first]}"] if first in raw.key_origins else [],
        )  # fmt: skip

    def _report_no_action(self, raw: SourceMap) -> None:
        self.workspace.error(
            "no-action", "this task names no module", raw.origin,
            hint="add a module and its options, such as 'ansible.builtin.debug:'",
        )  # fmt: skip

    def _report_role_as_handler(self, use: ActionUse) -> None:
        self.workspace.error(
            "role-as-handler", f"'{use.name}' cannot be used as a handler", use.origin, length=len(use.name),
            hint="use 'include_tasks' with a task file, or run the role from a task",
        )  # fmt: skip

    def _report_block_as_handler(self, raw: SourceMap) -> None:
        """Record an error for a nested block in a list of handlers. Such a block cannot be notified.

        ansible-core rejects it, too.
        """
        self.workspace.error(
            "block-as-handler", "a block cannot be notified as a handler", raw.origin,
            hint="write its tasks as handlers that listen to one topic, or use 'include_tasks' with a task file",
        )  # fmt: skip

    def _report_flush_as_handler(self, use: ActionUse) -> None:
        self.workspace.error(
            "flush-as-handler", "'meta: flush_handlers' cannot be used as a handler", use.origin, length=len(use.name),
            hint="flush from a task; handlers notified by other handlers run in the same flush",
        )  # fmt: skip

    def _report_unsupported(self, use: ActionUse, short: str) -> None:
        if short == "include":
            self.workspace.old_form(
                "removed-include", use.origin, length=len(use.name), name="include", treatment="",
                instead="use 'include_tasks' (loaded at run time) or 'import_tasks' (loaded at parse time)",
            )  # fmt: skip
            return
        self.workspace.error(
            "misplaced-import", "a playbook cannot be imported by a task", use.origin, length=len(use.name),
            hint="put 'import_playbook' at the same level as the plays, or use 'import_tasks' for a list of tasks",
        )  # fmt: skip

    def _make_task(
        self, raw: SourceMap, use: ActionUse, resolved: str, values: dict[str, Any], context: Context
    ) -> Task:
        fields = context.inherited(values)
        for name, value in values.items():
            row = keywords.KEYWORDS[name]
            if not row.inherited and not row.is_call:
                fields[row.field] = value
        if use.local:
            fields["delegate_to"] = Trusted(LOCALHOST, use.origin)
        self.parse_loop(raw, fields)
        kind = _KINDS.get(resolved, TaskKind.HANDLER if context.handler else TaskKind.TASK)
        task_id, fields["args"] = self.workspace.new_id(), use.args
        if kind is TaskKind.META:
            check_meta(self.workspace, use)
            if context.handler and use.args.get(RAW) == "flush_handlers":
                self._report_flush_as_handler(use)
        elif resolved in _KINDS:
            self.contexts[task_id] = context
            fields |= self._parse_include(raw, use, context, of_role=kind is TaskKind.INCLUDE_ROLE)
            # The include's file name and conditions see its vars at the same precedence as the included tasks do.
            if fields.get("vars"):
                fields["include_params"] = (*fields.get("include_params", ()), fields["vars"])
        fields["address"] = self._address(fields, resolved, context, raw.origin)
        if "lifecycle" in fields or resolved == DATA:
            fields["lifecycle"] = parse_rules(
                self.workspace, fields, resolved, context, self.parse_list, own=values.get("lifecycle", ())
            )
        task = self.workspace.tasks[task_id] = Task(
            id=task_id, play_id=context.play.id, action=use.name, resolved_action=resolved, kind=kind,
            origin=raw.origin or use.origin or Origin(context.file), arg_origins=use.origins, **fields,
        )  # fmt: skip
        self.check_parallel(task, task.vars)
        return task

    def check_parallel(self, task: Task, variables: Variables) -> None:
        """Record an error if `task`, whose own `vars` are `variables`, asks in vain to run its items at once."""
        control = task.loop_control
        asks = keywords.PARALLEL_VARIABLE in variables or (control is not None and control.parallel is not None)
        if not asks or task.loop is None:
            return
        if (request := own_request(control, variables)) is not None:
            check_request(self.workspace, task, request)

    def _address(self, fields: dict[str, Any], action: str, context: Context, origin: Origin | None) -> str:
        """Return the task's address (its stable name), recording an error for an invalid or duplicate `id`."""
        variables: Any = fields.get("vars")
        own_id = fields.get("own_id") or (variables and variables.get("pyplay_id"))
        if not own_id:
            arguments = (fields["args"], variables) if "apply" in fields else ()  # only dynamic includes have `apply`
            return context.addresses.add(fields.get("name") or f"({short_name(action)})", *arguments)
        origin = origin_of(own_id) or origin
        if not isinstance(own_id, str | int) or is_template(own_id):
            self.workspace.error(
                "bad-value", "an id must be a plain string", origin, hint="use a fixed name, without a template"
            )
        elif f"id:{own_id}" in context.addresses:
            self.workspace.error(
                "duplicate-id", f"an earlier task already has the id '{own_id}'", origin,
                length=len(str(own_id)), hint="give each task of a play or file its own id",
            )  # fmt: skip
        return context.addresses.add(f"id:{own_id}")

    def parse_loop(self, raw: SourceMap, fields: dict[str, Any]) -> None:
        """Add the loop of the task or block `raw` to `fields`, recording any errors."""
        loops = keywords.loop_keys(raw)
        if len(loops) > 1:
            self.workspace.error(
                "two-loops", f"a task can have only one loop, but this one has '{loops[0]}' and '{loops[1]}'",
                raw.key_origins.get(loops[1]) or raw.origin, length=len(loops[1]),
                hint="keep one of them, or loop over their product",
            )  # fmt: skip
        elif loops and raw[loops[0]] is None:
            self.workspace.error(
                "empty-loop", f"'{loops[0]}' has no value", raw.key_origins.get(loops[0]), length=len(loops[0]),
                hint="provide a list; write [] for an empty one",
            )  # fmt: skip
        elif loops:
            fields["loop"] = raw[loops[0]]
            fields["loop_with"] = None if loops[0] == "loop" else loops[0].removeprefix(keywords.LOOP_PREFIX)
            self._check_lookup(fields["loop_with"], raw.key_origins.get(loops[0]))

    def _check_lookup(self, name: str | None, origin: Origin | None) -> None:
        if name is None or self.workspace.services.find_lookup(name):
            return
        lookups = self.workspace.services.known_lookups()
        self.workspace.error(
            "unknown-lookup", f"unknown lookup '{name}'", origin, length=len(name) + len(keywords.LOOP_PREFIX),
            hint=did_you_mean(name, lookups),
        )  # fmt: skip

    def _parse_include(self, raw: SourceMap, use: ActionUse, context: Context, *, of_role: bool) -> dict[str, Any]:
        """Check a dynamic include, and return its attributes `args` and `apply`."""
        check_options(self.workspace, use, builtin.ROLE_OPTIONS if of_role else builtin.INCLUDE_TASKS_OPTIONS)
        for key in raw:
            if (row := keywords.keywords_of(keywords.TASK).get(key)) and not row.on_include:
                report = (
                    self.workspace.error
                    if self.workspace.settings.invalid_task_attribute_failed
                    else self.workspace.warn
                )
                hint = f"put it under 'apply', or use '{use.name.replace('include', 'import')}'"
                report(
                    "keyword-on-include", f"'{key}' has no meaning on '{use.name}' itself", raw.key_origins.get(key),
                    length=len(key), hint="put it on a block around the include" if key in keywords.REPEATING else hint,
                )  # fmt: skip
        args: dict[str, Any] = dict(use.args)
        apply = self._parse_apply(args.pop("apply", None), context)
        target_keys = ("role", "name") if of_role else ("file", RAW)
        if target_keys[0] in args:
            args.setdefault(target_keys[1], args.pop(target_keys[0]))
        if target_keys[1] not in args and VARIABLE not in args:
            what = "role" if of_role else "file"
            self.workspace.error("no-target", f"'{use.name}' names no {what}", use.origin, length=len(use.name))
        return {"args": args, "apply": apply}

    def _parse_apply(self, raw: Any, context: Context) -> SourceMap | None:
        if raw is None:
            return None
        if not isinstance(raw, SourceMap):
            self.workspace.error("bad-value", "'apply' takes a mapping of keywords", origin_of(raw))
            return None
        known = [key for key in keywords.keywords_of(keywords.BLOCK) if key not in (*BLOCK_KEYS, *keywords.REPEATING)]
        for key, value in raw.items():
            if key not in known and (value or key not in BLOCK_KEYS):
                report_unknown_keyword(self.workspace, raw, key, keywords.BLOCK, known=known)
        read_keywords(self.workspace, raw, keywords.BLOCK, context, tags_later=True)
        return raw

    def _check_module(self, task: Task, use: ActionUse) -> None:
        """If the task's module does not exist, report that and suggest a similar module or keyword."""
        if "{{" in task.action:
            return
        answer = self.workspace.services.find_module(task.action, task)
        if answer is True:
            return
        hint = answer or "install the collection that provides it, or put it in library/"
        if full_name := builtin.nearest_full_name(task.action):
            hint = f"did you mean '{full_name}'?"
        elif not answer or task.action.count(".") < 2:
            module_names = {*builtin.BUILTIN, *self.workspace.services.known_modules()}
            match = nearest(task.action, module_names)
            if (
                match is None
                and not use.is_long_form
                and (keyword := nearest(task.action, keywords.keywords_of(keywords.TASK)))
            ):
                self.workspace.error(
                    "unknown-keyword", f"'{task.action}' is neither a keyword nor a module", use.origin,
                    length=len(task.action), hint=f"did you mean '{keyword}'?",
                )  # fmt: skip
                return
            hint = f"did you mean '{match}'?" if match else hint
        if use.is_long_form:
            self.workspace.warn(
                "unknown-module", f"module '{task.action}' not found: the task will fail", use.origin,
                length=len(task.action), hint=hint,
            )  # fmt: skip
            return
        self.workspace.error(
            "unknown-module", f"module '{task.action}' not found", use.origin, length=len(task.action), hint=hint
        )
