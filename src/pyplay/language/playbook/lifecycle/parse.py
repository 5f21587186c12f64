"""Parse the value of `lifecycle` into `Rules`. Each error is recorded with its location and a suggested fix."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.model import Origin
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source.shapes import ModuleOptions, is_list
from pyplay.base.source.text import SourceMap, origin_of
from pyplay.language.playbook.action_table import DATA, traits_of
from pyplay.language.playbook.addresses import AddressScope
from pyplay.language.playbook.fields import READERS, BadValueError, describe
from pyplay.language.playbook.keywords import INHERITED, LIFECYCLE, TASK, TASK_FIELDS, Takes, keywords_of
from pyplay.language.playbook.lifecycle.rules import (
    EVENTS,
    EVERYTHING,
    FLAGS,
    FORCE_DESTROY,
    ON_FAILURE,
    TRIGGERED_BY,
    Check,
    Rules,
    Trigger,
    check_recordable,
    option_path,
    reference_of,
)
from pyplay.language.playbook.model import Block, Task, TaskKind
from pyplay.language.playbook.workspace import Workspace, is_template
lazy from pyplay.language.playbook.context import Context

_RESOURCE_RULES = ("prevent_destroy", FORCE_DESTROY, "ignore_changes", "action_trigger", TRIGGERED_BY)
_TASK_ONLY_FIELDS = frozenset(row.field for row in TASK_FIELDS if row.task_only)
"""The keywords that the tasks listed in an `action_trigger` do not inherit from the task that has the trigger."""


def parse_rules(
    workspace: Workspace,
    fields: Mapping[str, Any],
    action: str,
    context: Context,
    parse_tasks: Callable[[Any, Context, str, Origin | None], list[Task | Block]],
    *,
    own: Sequence[Any],
) -> Rules | None:
    """Return the lifecycle rules of a task, recording any errors. `fields` holds the task's attributes.

    If the task and its blocks set the same rule, the innermost value wins. `own` holds the `lifecycle` values of the
    task itself, without the inherited ones.

    Returns None for an include or meta task. The rules of a block around an include apply to the included tasks.
    """
    if traits_of(action).statement:
        return None
    outer_fields = {
        **context.fields,
        **{row.field: fields[row.field] for row in INHERITED.values() if row.field in fields},
    }
    inherited = {name: value for name, value in outer_fields.items() if name not in _TASK_ONLY_FIELDS}
    inner = replace(context, fields=inherited, handler=False, addresses=AddressScope(fields["address"]))
    inner = inner.inherit({}, fields.get("vars"))
    reader = _RuleReader(workspace, fields["args"], lambda raw, origin: parse_tasks(raw, inner, "actions", origin))
    raw_rules: dict[str, tuple[Any, Origin | None]] = {}
    for raw in fields.get("lifecycle", ()):
        rules = reader.mapping(raw, "lifecycle", LIFECYCLE, (), Origin(context.file)) or SourceMap()
        raw_rules |= {name: (value, rules.key_origins.get(name)) for name, value in rules.items() if value is not None}
    values = {name: reader.rule(name, value, origin) for name, (value, origin) in raw_rules.items()}
    places = {name: origin for name, (_, origin) in raw_rules.items()}
    own_names = frozenset(name for name in raw_rules for raw in own if isinstance(raw, SourceMap) and name in raw)
    for name in () if traits_of(action).may_manage else _RESOURCE_RULES:
        if values.pop(name, None) and name in own_names:
            hint = f"put it on the task that manages the resource, or on a {DATA} task"
            workspace.error(
                "bad-lifecycle", f"'{name}' has no effect: {action} manages no resource", places[name], hint=hint
            )
    return Rules(**values, places=places, own=own_names)


class _RuleReader:
    def __init__(
        self,
        workspace: Workspace,
        args: ModuleOptions,
        parse_tasks: Callable[[Any, Origin | None], list[Task | Block]],
    ) -> None:
        self._workspace, self._args, self._parse_tasks = workspace, args, parse_tasks

    def rule(self, name: str, value: Any, origin: Origin | None) -> Any:
        """Validate the rule `name`, and return its value in the form that `Rules` stores."""
        if name in FLAGS:
            return self._read_value(Takes.BOOL, name, value, origin)
        if name == "ignore_changes":
            return self._read_ignore_changes(value, origin)
        if name == TRIGGERED_BY:
            valid = [self._run_check(reference_of, entry, origin) for entry in _entries(value)]
            return value if all(valid) else None
        if name == "action_trigger":
            return tuple(self._read_triggers(value, origin))
        return tuple(self._read_checks(name, value, origin))

    def mapping(
        self, raw: Any, what: str, valid_keys: Sequence[str], required: Sequence[str], origin: Origin | None
    ) -> SourceMap | None:
        """Return `raw` if it is a valid mapping. Otherwise record an error and return None.

        A valid mapping has all `required` keys, and no keys other than `valid_keys`.
        """
        if not isinstance(raw, SourceMap):
            self._report(
                f"'{what}' takes a mapping, not {describe(raw)}", raw, origin, f"its keys: {', '.join(valid_keys)}"
            )
            return None
        unknown = [key for key in raw if key not in valid_keys]
        for key in unknown:
            self._report(
                f"'{what}' has no option '{key}'", str(key), raw.key_origins.get(key), _suggest(key, valid_keys)
            )
        missing = [] if unknown else [key for key in required if raw.get(key) is None]
        if missing:
            self._report(f"'{what}' needs '{missing[0]}'", raw, origin, f"write {' and '.join(required)}")
        return None if unknown or missing else raw

    def _read_checks(self, name: str, value: Any, origin: Origin | None) -> Iterator[Check]:
        keys = ("condition", "error_message")
        for entry in _entries(value):
            if (raw := self.mapping(entry, name, keys, keys, origin)) is not None:
                place = raw.key_origins.get("condition")
                for condition in self._read_value(Takes.CONDITIONS, "condition", raw["condition"], place) or ():
                    yield Check(condition, raw["error_message"], origin_of(condition) or place)

    def _read_ignore_changes(self, value: Any, origin: Origin | None) -> Any:
        for entry in _entries(value):
            if is_template(entry) or entry == EVERYTHING:
                continue
            path = option_path(entry)
            if path is None:
                hint = 'name an option or part of one, such as mode, groups[0] or labels["a"]; or write all'
                self._report(f"invalid entry in 'ignore_changes': {describe(entry)}", entry, origin, hint)
            elif path[0] in keywords_of(TASK) and path[0] not in self._args:
                message = f"'ignore_changes' takes module options, but '{path[0]}' is a task keyword"
                self._report(message, entry, origin, "remove it")
        return value

    def _read_triggers(self, value: Any, origin: Origin | None) -> Iterator[Trigger]:
        keys = ("events", "condition", "actions", "on_failure")
        for entry in _entries(value):
            raw = self.mapping(entry, "action_trigger", keys, ("events", "actions"), origin)
            if raw is None:
                continue
            self._check_choices("events", _entries(raw["events"]), EVENTS, raw.origin)
            self._check_choices("on_failure", [raw.get("on_failure", "halt")], ON_FAILURE, raw.origin)
            actions = tuple(self._read_actions(raw["actions"], raw.key_origins.get("actions")))
            on_destroy = [str(event).endswith("_destroy") for event in _entries(raw["events"])]
            for action in actions if any(on_destroy) else ():
                self._run_check(check_recordable, action)
            taints = any(
                event in ("after_create", "after_update") or is_template(event) for event in _entries(raw["events"])
            )
            if not taints and raw.get("on_failure") == "taint":
                message = "only a failure on after_create or after_update can taint a resource"
                self._report(message, raw["on_failure"], origin, "write halt or continue")
            yield Trigger(
                events=raw["events"],
                condition=self._read_value(Takes.CONDITIONS, "condition", raw.get("condition"), raw.origin),
                actions=actions,
                on_failure=raw.get("on_failure", "halt"),
            )

    def _read_actions(self, raw: Any, origin: Origin | None) -> Iterator[Task]:
        for item in self._parse_tasks(raw, origin):
            if isinstance(item, Block) or item.kind is not TaskKind.TASK or item.run_once or item.lifecycle:
                message = "an action must be a plain task, without block, include, import, meta, run_once or lifecycle"
                self._report(message, None, item.origin or origin, "have an action notify a handler instead")
            elif (row := traits_of(item.resolved_action)).ordered or row.name == "add_host":
                self._report(f"'{item.action}' cannot be an action", None, item.origin, "run it in a handler")
            else:
                yield item

    def _check_choices(self, name: str, values: Sequence[Any], choices: Sequence[str], origin: Origin | None) -> None:
        for value in values:
            if value not in choices and not is_template(value):
                self._report(f"'{name}' does not take {describe(value)}", value, origin, _suggest(value, choices))

    def _read_value(self, takes: Takes, name: str, value: Any, origin: Origin | None) -> Any:
        try:
            return READERS[takes](value)
        except BadValueError as error:
            self._report(error.message_for(name), value, origin, error.hint)
            return None

    def _run_check(self, check: Callable[..., object], *values: Any) -> bool:
        """Call `check(*values)` and return whether it succeeded. The errors that it raises are recorded."""
        try:
            check(*values)
        except PlaybookError as error:
            for diagnostic in error.diagnostics:
                self._report(diagnostic.message, None, diagnostic.origin, diagnostic.help)
            return False
        return True

    def _report(self, message: str, value: Any, origin: Origin | None, hint: str) -> None:
        length = len(value) if isinstance(value, str) else 0
        self._workspace.error("bad-lifecycle", message, origin_of(value) or origin, hint=hint, length=length)


def _entries(value: Any) -> list[Any]:
    return value if is_list(value) else [value]


def _suggest(word: Any, choices: Sequence[str]) -> str:
    return did_you_mean(str(word), choices) or f"choose from {', '.join(choices)}"
