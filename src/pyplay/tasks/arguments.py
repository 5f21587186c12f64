"""Render a task's module name and arguments: apply module defaults, expand free-form text and templated mappings."""

from collections.abc import Container, Mapping
from functools import partial
from typing import Any, cast

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.source.prefixes import OVERRIDE_PREFIX
from pyplay.base.source.read_log import logged
from pyplay.base.source.reads import OPTION_KEYWORDS
from pyplay.base.source.shapes import is_map
from pyplay.base.source.splitter import parse_kv
from pyplay.base.source.text import Computed, origin_of
from pyplay.base.source.vault import VaultText
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.builtin import is_builtin, resolve_action, takes_free_form
from pyplay.language.playbook.model import Task
from pyplay.language.templating.old_forms import OLD_VALUE_HINT, spells_container
from pyplay.language.templating.omit import OMIT
from pyplay.language.templating.own_variables import for_variable
from pyplay.language.templating.templar import Templar
from pyplay.language.variables.trust import render_with_trust, resolve_tracking_data
from pyplay.tasks.contract.values import for_keyword
lazy from pyplay.transport.shipping.search import ModuleSearch

RAW = "_raw_params"

_VARIABLE_PARAMS = "_variable_params"  # the text of `args: "{{ mapping }}"`
GROUP = "group/"


def render_action_name(task: Task, templar: Templar, names: ModuleSearch) -> tuple[Task, bool]:
    """Render a module name such as `{{ ansible_facts.pkg_mgr }}`. Return the new task, and whether host data was read.

    Templating errors propagate. Raises PlaybookError in these cases:

    - The name is invalid.
    - The name must be known at parse time, as `include_tasks` must.
    - A host may have chosen the name, and the action runs on the controller.
    """
    value, untrusted = logged(("action",), resolve_tracking_data, task.action, templar)
    origin = origin_of(task.action) or task.origin
    if not isinstance(value, str) or not value.strip():
        raise PlaybookError.of("action-name", f"action is not a module name: {value!r}", origin)
    name = value.strip()
    full_name = resolve_action(name)
    traits = traits_of(full_name)
    if traits.statement:
        raise PlaybookError.of(
            "action-name", f"'{name}' cannot be named by a template", origin,
            help=f"use '{name}:' as the task's key, and put templates in its arguments",
        )  # fmt: skip
    rendered_task = replace(task, action=name, resolved_action=full_name)
    if untrusted and ((traits.file and not traits.harmless) or names.action_plugin(rendered_task)):
        raise PlaybookError.of(
            "action-name", f"'{name}' runs on the controller, but its name came from a result", origin,
            help=f"use '{name}:' as the task's key, and 'when' to select the hosts that need it",
        )  # fmt: skip
    return rendered_task, untrusted


def render_arguments(task: Task, templar: Templar, names: ModuleSearch) -> dict[str, Any]:
    """Return the rendered arguments of `task`, without those that rendered to `omit`.

    Precedence, highest first: the task's own arguments, a templated mapping, `module_defaults`. `names` resolves the
    module names in `module_defaults`. Raises PlaybookError and templating errors.
    """
    args: dict[str, Any] = logged(
        ("option", "module_defaults"), defaults_of, task, templar, task.action, names, task.args
    )
    if _VARIABLE_PARAMS in task.args:
        args.update(logged(("option", _VARIABLE_PARAMS), _render_mapping, task.args[_VARIABLE_PARAMS], templar, task))
    traits = traits_of(task.resolved_action)
    for name, raw in task.args.items():
        if traits.unrendered and name == traits.unrendered:
            args[name] = raw
        elif name != _VARIABLE_PARAMS:
            if traits.args_are_variables:
                render = partial(render_with_trust, name, raw, templar)
            else:
                render = partial(templar.resolve, raw)
            is_stored = bool(traits.is_set_fact or traits.statement)
            render = partial(templar.compare_with_old, render, raw, is_stored=is_stored)
            args[name] = logged(("option", name), render)
            if templar.environment.secrets.expects_short:
                templar.environment.secrets.add_short(name, args[name], raw, encrypted=isinstance(raw, VaultText))
    _expand_raw_params(args, task, templar)
    return {name: value for name, value in args.items() if value is not OMIT}


def sets_variables_from_mapping(task: Task) -> bool:
    """Whether a template returns the names of the variables that `task` sets, as in `add_host: "{{ item }}"`."""
    return (RAW in task.args or _VARIABLE_PARAMS in task.args) and traits_of(task.resolved_action).args_are_variables


def render_apply(task: Task, templar: Templar) -> dict[str, Any] | None:
    """Return an include's `apply` rendered for one host and item, or None if rendering changes nothing.

    As in ansible-core, `apply` is an argument, so it is evaluated when the include runs. Templating errors propagate.
    """
    raw_apply = task.apply or {}
    rendered = {
        keyword: logged(("apply",), for_keyword, keyword, _render_keyword, keyword, raw, templar)
        for keyword, raw in raw_apply.items()
    }
    if rendered == raw_apply:
        return None
    pairs = ((name, value if value != raw_apply[name] else raw_apply[name]) for name, value in rendered.items())
    keywords = {keyword: value for keyword, value in pairs if value is not OMIT}
    tags: Any = keywords.get("tags")
    if isinstance(tags, list):  # a templated tag may render to a list of tags
        parts = cast("list[Any]", tags)
        keywords["tags"] = [
            tag for part in parts for tag in (cast("list[Any]", part) if isinstance(part, list) else [part])
        ]
    return keywords


def _render_keyword(keyword: str, raw: Any, templar: Templar) -> Any:
    """Render a keyword of `apply`. Options follow their own rules, since their readers will see only the result."""
    if keyword != "vars" or not is_map(raw):
        return for_variable(templar, OPTION_KEYWORDS.get(keyword, ""), raw).resolve(raw)
    pairs = ((name, for_variable(templar, str(name), value).resolve(value)) for name, value in raw.items())
    return {name: value for name, value in pairs if value is not OMIT}


def _render_mapping(raw: Any, templar: Templar, task: Task) -> Mapping[str, Any]:
    value = templar.resolve(raw)
    if value is OMIT:
        return {}
    if isinstance(value, Mapping):
        return value  # pyright: ignore[reportUnknownVariableType]  # checked by the module
    raise PlaybookError.of(
        "args-not-mapping",
        f"args must be a mapping, not a {type(value).__name__}",
        origin_of(raw) or task.origin,
        help=_hint_for_text(value, templar),
    )


def _expand_raw_params(args: dict[str, Any], task: Task, templar: Templar) -> None:
    """If the module takes no free-form text, expand `_raw_params` into options, in place.

    The value must be a mapping or `key=value` words. For a built-in module, other text raises PlaybookError.
    """
    raw = args.get(RAW)
    if raw is None or takes_free_form(task.resolved_action):
        return
    if isinstance(raw, Mapping):
        del args[RAW]
        args.update({name: value for name, value in raw.items() if name not in args})  # pyright: ignore[reportUnknownVariableType]  # checked by the module
    elif isinstance(raw, str) and "=" in raw:
        del args[RAW]
        origin = origin_of(task.args.get(RAW)) or task.origin
        parsed = parse_kv(Computed(raw, origin))
        args.update({name: str(value) for name, value in parsed.items() if name not in args})
    if RAW in args and is_builtin(task.resolved_action):
        message = f"{task.action} takes no free-form arguments: '{raw}' is not an option"
        raise PlaybookError.of("free-form", message, task.origin, help=_hint_for_text(args[RAW], templar))


def _hint_for_text(value: object, templar: Templar) -> str:
    """Return the advice for a `value` that should be a mapping, or ""."""
    return OLD_VALUE_HINT if spells_container(value) and not templar.environment.settings.gives_old_values else ""


def module_defaults(task: Task, templar: Templar, names: ModuleSearch, name: str) -> dict[str, Any]:
    """Return the rendered module_defaults of the built-in module `name`.

    This is for actions that call another module, such as `package`, which may call `apt`.
    """
    return {key: value for key, value in defaults_of(task, templar, name, names).items() if value is not OMIT}


def defaults_of(
    task: Task, templar: Templar, action: str, names: ModuleSearch, overridden: Container[str] = ()
) -> dict[str, Any]:
    """Return the rendered defaults that `task` has for the module `action`.

    Defaults can be set on the play, on blocks and on the task. An inner entry for a module or group completely replaces
    an outer entry for the same module or group. The module's own entry overrides group entries. Source: observed with
    ansible-core 2.21.

    The options in `overridden` are left out without being rendered.
    """
    if not task.module_defaults:
        return {}
    full_name = _full_name(action, task, names)
    groups: dict[str, Any] = {}
    module_entry: Any = None
    for level in task.module_defaults:
        entries = _require_mapping(
            templar.resolve(level) if isinstance(level, str) else level, "modules to options", level, task
        )
        for key, raw in entries.items():
            entry_name = str(key)
            if entry_name.startswith(GROUP):
                if _is_member(full_name, entry_name.removeprefix(GROUP), names):
                    groups[entry_name] = raw
            elif _full_name(entry_name, task, names) == full_name:
                module_entry = raw
    defaults: dict[str, Any] = {}
    for raw in (*groups.values(), module_entry):
        needed: Any = raw
        if isinstance(raw, Mapping):
            needed = {name: value for name, value in cast("Mapping[str, Any]", raw).items() if name not in overridden}
        defaults.update(_require_mapping(templar.resolve(needed) or {}, "options to values", raw, task))
    return defaults


def _require_mapping(value: Any, what: str, raw: Any, task: Task) -> Mapping[str, Any]:
    """Return `value`, the rendered form of `raw`. Raises PlaybookError if it is not a mapping."""
    if isinstance(value, Mapping):
        return value  # pyright: ignore[reportUnknownVariableType]  # names and options
    message = f"module_defaults needs a mapping of {what}, not {value!r}"
    raise PlaybookError.of("bad-value", message, origin_of(raw) or task.origin)


def _full_name(name: str, task: Task, names: ModuleSearch) -> str:
    if name == task.action and (is_builtin(task.resolved_action) or task.resolved_action.startswith(OVERRIDE_PREFIX)):
        return task.resolved_action
    try:
        return names.canonical(name, roles=task.role_paths, collections=task.collections).name
    except PlaybookError:  # reported at parse time; irrelevant to the running task
        return name


def _is_member(action: str, group: str, names: ModuleSearch) -> bool:
    try:
        return names.in_group(action, group)
    except PlaybookError:  # an unknown group was already reported at parse time
        return False
