"""Parse the module name and arguments of a task, in every syntax that Ansible accepts.

The task parser calls `read_action`. Free-form text is stored as the argument `_raw_params` (`RAW`). A single template
that supplies all options is stored as `_variable_params` (`VARIABLE`). Errors are recorded in `workspace`, the state
that the parsers share.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import field
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.model import Origin
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source.reserved import RESERVED, reserved_variable
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.splitter import UnbalancedError, is_one_template, parse_kv, split_spans
from pyplay.base.source.text import SourceMap, Trusted, origin_of
from pyplay.language.playbook import builtin
from pyplay.language.playbook.fields import describe, key_hint
from pyplay.language.playbook.workspace import Workspace, is_template
lazy from pyplay.base.source.text_place import name_place

RAW = "_raw_params"
VARIABLE = "_variable_params"


@dataclass(slots=True, kw_only=True)
class ActionUse:
    """The module that a task names, with its raw arguments and their origins."""

    name: str
    origin: Origin | None
    args: dict[str, Any] = field(default_factory=dict[str, Any])
    origins: dict[str, Origin] = field(default_factory=dict[str, "Origin"])
    local: bool = False
    # The task uses `action:` or `local_action:`. A missing module is then an error only when the task is reached.
    is_long_form: bool = False


def read_action(workspace: Workspace, raw: SourceMap, key: str) -> ActionUse | None:
    """Return the module named by `key` in the task `raw`, or record an error and return None.

    Accepts `module: …`, `action: module key=value`, `action: {module: …}`, the same with `local_action`, and `args`.
    """
    value, origin = raw[key], raw.key_origins.get(key) or raw.origin
    local = key == "local_action"
    if is_long_form := local or key == "action":
        split = _split_action(workspace, key, value, origin)
        if split is None:
            return None
        name, value = split
        origin = origin_of(raw[key]) or origin
    else:
        name = key
    use = ActionUse(
        name=name if is_template(name) else str(name), origin=origin, local=local, is_long_form=is_long_form
    )
    if not _add_module_value(workspace, use, value) or not _add_args_keyword(workspace, use, raw):
        return None
    return use


def _split_action(workspace: Workspace, key: str, value: Any, origin: Origin | None) -> tuple[str, Any] | None:
    """Split the value of `action` or `local_action` into the module name and its arguments.

    If the value is invalid, record an error and return None.
    """
    if isinstance(value, str) and value.strip():
        name, rest = _first_word(str(value).strip())
        return Trusted(name, origin_of(value)), Trusted(rest, origin_of(value))
    if is_map(value) and isinstance(module := value.get("module"), str):
        workspace.deprecate("action-mapping", origin_of(value) or origin, key=key)
        mapping: dict[str, Any] = value
        origins = value.key_origins if isinstance(value, SourceMap) else {}
        rest = SourceMap({k: v for k, v in mapping.items() if k != "module"}, origin_of(value), origins)
        _merge_args(rest)
        word, text = _first_word(module)
        name = Trusted(word, origin_of(module))
        if text:
            rest.update({k: v for k, v in parse_kv(Trusted(text, origin_of(module))).items() if k not in rest})
        return name, rest
    workspace.error(
        "bad-value", f"'{key}' takes a module name and its arguments, not {describe(value)}", origin,
        hint="use the module name as the key: 'module: {option: value}'",
    )  # fmt: skip
    return None


def _first_word(text: str) -> tuple[str, str]:
    """Split `text` into its first word and the rest. A leading template counts as one word."""
    end = next((end for start, end in _word_spans(text) if start == 0), 0) if text.startswith("{{") else 0
    if not end:
        end = len((text.split(maxsplit=1) or [""])[0])
    return text[:end], text[end:].strip()


def _word_spans(text: str) -> list[tuple[int, int]]:
    try:
        return split_spans(text)
    except UnbalancedError:  # reported when the arguments are parsed
        return []


def _merge_args(options: SourceMap) -> None:
    """Move the options under `args` in `action: {module: …, args: {…}}` up one level, unless already set there."""
    inner: Any = {} if options.get("args") in ("", []) else options.get("args")
    if not is_map(inner):
        return
    del options["args"]
    origins = inner.key_origins if isinstance(inner, SourceMap) else {}
    for key, value in inner.items():
        if key not in options:
            options[key] = value
            if key in origins:
                options.key_origins[key] = origins[key]


def _add_module_value(workspace: Workspace, use: ActionUse, value: Any) -> bool:
    """Add the arguments written under the module's name to `use`. Return whether they are valid."""
    if value is None or value == "":
        return True
    if is_map(value):
        _add_options(use, value, getattr(value, "key_origins", {}))
        return True
    if not isinstance(value, str):
        if is_list(value):
            workspace.error(
                "bad-arguments", f"module '{use.name}' takes a mapping of options, not a list",
                origin_of(value) or use.origin, hint="write 'option: value' lines without '-'",
            )  # fmt: skip
            return False
        value = Trusted(str(value).lower() if isinstance(value, bool) else str(value), use.origin)
    return _add_text(workspace, use, value)


def _add_text(workspace: Workspace, use: ActionUse, text: str) -> bool:
    """Add arguments that are given as one string, such as `src=a dest=b`. Return whether they are valid."""
    is_free_form = builtin.takes_free_form(use.name)
    stripped = str(text).strip()
    if not is_free_form and is_one_template(stripped):
        _add_template(workspace, use, text)
        return True
    count_before = len(use.args)
    with workspace.recording_errors():
        options = builtin.RAW_OPTIONS if builtin.takes_command_line(use.name) else None
        parsed = parse_kv(text, raw_options=options)
        if RAW in parsed and not is_free_form and builtin.is_builtin(use.name) and not is_template(parsed[RAW]):
            workspace.warn(
                "free-form", f"module '{use.name}' takes no free-form arguments: the task will fail",
                origin_of(text) or use.origin,
                label=f"'{parsed[RAW]}' is not an option", length=len(stripped) if "\n" not in stripped else 0,
                hint="write options as 'option: value' or option=value, and quote values that contain spaces",
            )  # fmt: skip
        _add_options(use, parsed, parsed.key_origins)
        return True
    return len(use.args) > count_before


def _add_args_keyword(workspace: Workspace, use: ActionUse, raw: SourceMap) -> bool:
    """Add the task's `args` to `use`. Arguments under the module's key take precedence."""
    value = raw.get("args")
    if value is None:
        return True
    if is_map(value):
        mapping: dict[Any, Any] = value
        origins = getattr(value, "key_origins", {})
        _add_options(use, {k: v for k, v in mapping.items() if k not in use.args}, origins)
        return True
    if is_template(value):
        _add_template(workspace, use, value)
        return True
    origin = origin_of(value) or raw.key_origins.get("args")
    workspace.error("bad-value", f"'args' takes a mapping, not {describe(value)}", origin, hint=key_hint(value))
    return False


def _add_template(workspace: Workspace, use: ActionUse, template: str) -> None:
    """Accept one template that supplies all options, and warn if a host's facts could override its variables."""
    use.args.setdefault(VARIABLE, template)
    if workspace.settings.inject_facts_as_vars:
        workspace.warn(
            "template-args",
            "using one template for all of a task's options is unsafe: a host's fact could override the variable",
            origin_of(template) or use.origin,
            hint="list the options individually, or set inject_facts_as_vars = false in ansible.cfg",
        )  # fmt: skip


def _add_options(use: ActionUse, options: Mapping[Any, Any], origins: Mapping[Any, Origin]) -> None:
    for name, value in options.items():
        origin = origins.get(name)
        use.args[Trusted(name, origin) if is_template(name) else str(name)] = value  # set_fact renders names
        if origin is not None:
            use.origins[str(name)] = origin


def check_names(workspace: Workspace, use: ActionUse, short: str) -> None:
    """Record an error for each reserved argument name, and warn about reserved fact names."""
    for name in use.args:
        if name.startswith("_ansible_"):
            message = f"'{name}' is not allowed: names that start with '_ansible_' are reserved"
            workspace.error("reserved-name", message, use.origins.get(name) or use.origin, length=len(name))
    if short == "set_fact":
        for name in use.args:
            if name in RESERVED:
                workspace.services.warn(reserved_variable(name, use.origins.get(name)))


def check_options(workspace: Workspace, use: ActionUse, valid_names: tuple[str, ...]) -> None:
    """Record an error for each unknown option of an include or import."""
    for name in use.args:
        if name not in valid_names and name not in (RAW, VARIABLE):
            origin, length = name_place(name, use.args, use.origins)
            workspace.error(
                "unknown-option", f"'{use.name}' has no option '{name}'", origin or use.origin,
                length=length, hint=did_you_mean(name, valid_names) or "variables go under 'vars'",
            )  # fmt: skip


def check_meta(workspace: Workspace, use: ActionUse) -> None:
    """Record an error if the `meta` action is unknown."""
    action = use.args.get(RAW)
    if is_template(action):
        return
    if action not in builtin.META_ACTIONS:
        choices = builtin.META_ACTIONS
        workspace.error(
            "unknown-meta", f"unknown meta action '{action}'" if action else "'meta' needs an action",
            origin_of(action) or use.origin, length=len(str(action or "")),
            hint=did_you_mean(str(action), choices) or f"choose from {', '.join(choices)}",
        )  # fmt: skip
