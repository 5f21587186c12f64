"""Render and validate the task keywords that a worker evaluates, such as `when`, `retries` and `delegate_to`."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from functools import partial
from types import NoneType
from typing import Any, cast

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.errors import AuthorError, PlaybookError, UndefinedError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source.read_log import logged
from pyplay.base.source.shapes import is_scope_name
from pyplay.base.source.text import Trusted, origin_of
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.fields import READERS, BadValueError
from pyplay.language.playbook.keywords import DESTINATION, TASK, Takes, keywords_of
from pyplay.language.playbook.model import Task
from pyplay.language.templating.omit import OMIT
from pyplay.language.templating.scope import Stage
from pyplay.language.templating.syntax import is_template
from pyplay.tasks.contract.values import KEYWORD_ERROR_PREFIX, for_keyword, number, resolve_keyword, truth
lazy from pyplay.language.templating.templar import Templar

_DEBUGGER_VALUES = ("always", "never", "on_failed", "on_unreachable", "on_skipped")
_DEFAULT_RETRIES = 3
_DEFAULT_DELAY = 5.0  # seconds
_MAX_TIMEOUT = 100_000_000  # seconds; the same limit as in ansible-core 2.21
_TEXT_KEYWORDS = tuple(row.field for row in DESTINATION if row.takes is Takes.TEXT and row.field != "delegate_to")
_TYPED_KEYWORDS = tuple(
    row for row in keywords_of(TASK).values() if row.takes in (Takes.BOOL, Takes.INT, Takes.NUMBER)
)  # fmt: skip


@dataclass(frozen=True, slots=True)
class FalseCondition:
    """A condition that was false, as the user wrote it."""

    condition: Any


# `default` is not keyword-only, because `Evaluator.run` passes only positional arguments.
def flag(templar: Templar, raw: Any, keyword: str, default: bool = False) -> bool:  # noqa: FBT001, FBT002
    """Return the value of a boolean keyword, or `default` if it is unset or renders to `omit`."""
    if raw is None:
        return default
    value = resolve_keyword(templar, raw, keyword)
    return default if value is OMIT or value is None else truth(value, keyword)


def needs_value_check(task: Task) -> bool:
    """Whether `check_values` has anything to validate in `task`."""
    values = (getattr(task, row.field) for row in _TYPED_KEYWORDS)
    if task.debugger is not None or any(not isinstance(value, (bool, int, float, NoneType)) for value in values):
        return True
    return _reads_environment(task) or any(
        isinstance(text := getattr(task, name), str) and is_template(text) for name in _TEXT_KEYWORDS
    )


def _reads_environment(task: Task) -> bool:
    """Whether `environment` must be checked separately, because it has templates and the action never renders it."""
    if not task.environment:
        return False
    traits = traits_of(task.resolved_action)
    return (traits.statement or not traits.contacts_host) and is_template(str(task.environment))


def check_values(templar: Templar, task: Task) -> None:
    """Raise AuthorError for the first keyword whose value has the wrong type or cannot be rendered.

    An invalid keyword fails the task even if it is used only later, or never (observed with ansible-core 2.21).
    """
    check_debugger(task)
    for row in _TYPED_KEYWORDS:
        raw = getattr(task, row.field)
        if raw is None or isinstance(raw, (bool, int, float)):
            continue
        value = resolve_keyword(templar, raw, row.name)
        if value is None or value is OMIT:
            continue
        try:
            READERS[row.takes](value)
        except BadValueError as error:
            message = f"{KEYWORD_ERROR_PREFIX.format(row.name)} it {error}"
            raise PlaybookError.of("bad-value", message, origin_of(raw), help=error.hint) from error
    if _reads_environment(task):
        try:
            environment_of(templar, task)
        except AuthorError as error:
            raise error.with_prefix(KEYWORD_ERROR_PREFIX.format("environment")) from error
    for name in _TEXT_KEYWORDS:
        raw = getattr(task, name)
        if isinstance(raw, str) and is_template(raw):
            resolve_keyword(templar, raw, name)


def check_debugger(task: Task) -> None:
    """Raise PlaybookError for an invalid `debugger` value. As in ansible-core, templates are not checked."""
    when = task.debugger
    if when is not None and not is_template(when) and when not in _DEBUGGER_VALUES:
        message = f"'debugger' takes {', '.join(_DEBUGGER_VALUES)}, not {when!r}"
        raise PlaybookError.of("bad-value", message, origin_of(when) or task.origin)


def lenient_flag(templar: Templar, raw: Any, keyword: str) -> bool:
    """Return a boolean keyword that is read after the task has run. If it cannot be rendered, return False."""
    try:
        return flag(templar, raw, keyword)
    except AuthorError:
        return False


def first_false(templar: Templar, conditions: Sequence[Any], keyword: str) -> FalseCondition | None:
    """Return the first of `conditions` that does not hold, or None if all do.

    Error messages are prefixed with `keyword`. Any condition but `when` is evaluated after the action.
    """
    templar = templar if keyword == "when" else templar.at(Stage.ACTION)
    for condition in conditions:
        try:
            verdict = logged((keyword, str(condition)), for_keyword, keyword, templar.check, condition)
        except AuthorError as error:
            raise error.with_prefix(f"{keyword}:") from error
        if not verdict.holds:
            return FalseCondition(verdict.condition)
    return None


def attempts_of(templar: Templar, task: Task) -> int:
    """Return the maximum number of attempts: one plus `retries`."""
    value = None if task.retries is None else resolve_keyword(templar, task.retries, "retries")
    if value is None or value is OMIT:
        return _DEFAULT_RETRIES + 1 if task.until else 1
    return max(0, int(number(value, "retries"))) + 1


def delay_of(templar: Templar, task: Task) -> float:
    """Return the seconds to wait between attempts."""
    value = resolve_keyword(templar, task.delay, "delay")
    return _DEFAULT_DELAY if value is None or value is OMIT else max(0.0, number(value, "delay"))


def timeout_of(templar: Templar, task: Task) -> float | None:
    """Return the action's timeout in seconds, or None. Raises PlaybookError if it is out of range."""
    value = resolve_keyword(templar, task.timeout, "timeout") if task.timeout is not None else None
    if value is None or value is OMIT:
        return None
    seconds = number(value, "timeout")
    if not 0 <= seconds <= _MAX_TIMEOUT:
        raise PlaybookError.of(
            "timeout", f"Timeout {seconds:.12g} is invalid: 'timeout' takes seconds from 0 to {_MAX_TIMEOUT}",
            origin_of(task.timeout) or task.origin,
        )  # fmt: skip
    return (int(seconds) if seconds == int(seconds) else seconds) or None


def delegate_of(templar: Templar, task: Task) -> str | None:
    """Return the name of the task's delegate. Raises PlaybookError if the value is not a host name."""
    templar = templar.at(Stage.UNCONNECTED)
    raw = inherited_if_omitted(templar, task.delegate_to, task.outer.get("delegate_to", ()))
    value = logged(("delegate_to",), resolve_keyword, templar, raw, "delegate_to")
    if raw is None or value is OMIT:  # a template that returns null is an error, as in ansible-core
        return None
    if not isinstance(value, str) or not value.strip() or not is_scope_name(value):
        raise PlaybookError.of("delegate", f"delegate_to is not a host name: {value!r}", origin_of(task.delegate_to))
    return str(value)


def delegated_vars(delegate: str) -> dict[str, Any]:
    """Return `ansible_delegated_vars`: the delegate's variables, or a minimal set if it is not in the inventory."""
    name = json.dumps(delegate)
    fallback = f"{{'inventory_hostname': {name}, 'ansible_host': {name}}}"
    return {delegate: Trusted(f"{{{{ hostvars[{name}] | default({fallback}) }}}}")}


def address_of(templar: Templar, delegate: str | None, host: str) -> str | None:
    """Return the delegate's address for result lines, or None if there is none to show."""
    if delegate is None or delegate == host:
        return None
    there = f"hostvars[{json.dumps(delegate)}]"
    text = Trusted(f"{{{{ {there}.ansible_ssh_host | default({there}.ansible_host) | default('') }}}}")
    try:
        return str(templar.resolve(text) or "") or None
    except AuthorError:
        return None


def without_omitted(templar: Templar, task: Task) -> Task:
    """Return `task` with keywords that render to `omit` replaced by their inherited values."""
    changes: dict[str, Any] = {}
    for name, inherited in task.outer.items():
        raw = for_keyword(name, inherited_if_omitted, templar, getattr(task, name), inherited)
        if raw is not getattr(task, name):
            changes[name] = raw
    return replace(task, **changes) if changes else task


def inherited_if_omitted(templar: Templar, raw: Any, inherited: Sequence[Any]) -> Any:
    """Return `raw`, or if it renders to `omit`, the first value in `inherited` that does not render to `omit`.

    `inherited` holds the keyword's values in the enclosing blocks, role and play, innermost first.
    """
    for outer in inherited:
        try:
            if templar.resolve(raw) is not OMIT:
                break
        except AuthorError:
            break
        raw = outer
    return raw


def notifications_of(templar: Templar, task: Task) -> tuple[str, ...]:
    """Return the names of the handlers (or topics) that the task notifies."""
    names: list[str] = []
    for raw in task.notify:
        value = templar.resolve(raw)
        if value is OMIT:
            continue
        names.extend(str(name) for name in (value if isinstance(value, (list, tuple)) else [value]) if name)  # pyright: ignore[reportUnknownArgumentType, reportUnknownVariableType]  # names
    return tuple(names)


def environment_of(templar: Templar, task: Task) -> dict[str, str]:
    """Return the environment variables for the task's module.

    The task overrides its blocks, which override the play.
    """
    variables: dict[str, str] = {}
    for level in task.environment:
        value = templar.compare_with_old(partial(_render_level, templar, level, task), level, is_stored=True)
        for entry in value if isinstance(value, (list, tuple)) else [value]:  # pyright: ignore[reportUnknownVariableType]  # checked below
            if entry is None or entry is OMIT:
                continue
            if not isinstance(entry, Mapping):
                message = f"environment must be a mapping; {entry!r} is ignored"
                origin = origin_of(level) or task.origin
                templar.notices.append(Diagnostic("environment", message, origin, severity=Severity.WARNING))
                continue
            pairs = cast("Mapping[object, object]", entry).items()
            variables.update((str(name), str(text)) for name, text in pairs if text is not OMIT)
    return variables


def _render_level(templar: Templar, level: Any, task: Task) -> Any:
    """Render one level of `environment`, dropping entries that read `ansible_env` before facts are gathered.

    Plays use `ansible_env` to extend their hosts' PATH, but the same `environment` also applies while facts are
    gathered. Source: observed with ansible-core 2.21, which tolerates this in every task.
    """
    try:
        return templar.resolve(level)
    except UndefinedError:
        if isinstance(level, Mapping):
            pairs = cast("Mapping[Any, Any]", level).items()
            return {name: _render_entry(templar, value, task) for name, value in pairs}
        if isinstance(level, list):
            return [_render_level(templar, entry, task) for entry in cast("list[Any]", level)]
        raise


def _render_entry(templar: Templar, value: Any, task: Task) -> Any:
    """Render an `environment` value; return OMIT if it needs environment facts that are not gathered yet."""
    try:
        return templar.resolve(value)
    except UndefinedError as error:
        message = str(error)
        if "ansible_env" in message or (
            "ansible_facts.env" in message and traits_of(task.resolved_action).shown == "facts"
        ):
            return OMIT
        raise
