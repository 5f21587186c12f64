"""Render the values that the controller evaluates itself. Workers render everything else.

These are task and play names, tags, the `when` of meta tasks, and keywords such as `run_once`, `throttle` and `serial`.
"""

import re
from collections.abc import Callable, Iterable, Sequence
from typing import Any, cast

from pyplay.base.blocking import AHEAD, NotAhead
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError, PlaybookError, UndefinedError
from pyplay.base.source.text import Trusted, origin_of
from pyplay.base.source.vault import Secret
from pyplay.language.inventory.patterns import select_names, split_pattern
from pyplay.language.playbook.model import Play, Task, TaskKind
from pyplay.language.templating.omit import OMIT
from pyplay.language.templating.scope import Stage
from pyplay.language.templating.syntax import is_template
from pyplay.remote.module_utils.core_version import COMPAT_NOTE
from pyplay.tasks.contract.values import KEYWORD_ERROR_PREFIX, number, truth
lazy from pyplay.base.source.shapes import Variables
lazy from pyplay.language.inventory.model import Inventory
lazy from pyplay.language.templating.templar import Templar
lazy from pyplay.language.variables.scope import VariableScope
lazy from pyplay.language.variables.trust import reads_data, reads_task_variable
lazy from pyplay.scheduler.context import TemplarSource

_EXPRESSION = re.compile(r"(\{\{.*?\}\})", re.DOTALL)


class Renderer:
    """Renders the raw values of one play. If a method is given no host, only extra vars and play vars are visible."""

    def __init__(self, variables: TemplarSource, play: Play) -> None:
        self._variables, self._play = variables, play

    def value(self, raw: Any, host: str | None = None, task: Task | None = None) -> Any:
        """Return `raw` with its templates rendered. Raises TemplateError."""
        if raw is None or isinstance(raw, (bool, int, float)) or (isinstance(raw, str) and not is_template(raw)):
            return raw
        return self._templar(host, task).resolve(raw)

    def vars_file_name(self, raw: Any, host: str, earlier: Variables) -> Any:
        """Render a name in `vars_files`, given the variables of the `earlier` files. Raises TemplateError."""
        if not is_template(raw):
            return raw
        templar = self._variables.templar(host, self._play, None)
        scope = cast("VariableScope", templar.scope).for_vars_file(earlier)
        return templar.with_scope(scope).at(Stage.UNCONNECTED).resolve(raw)

    def keep_secret(self, text: str) -> None:
        """Mask `text` in all output from now on."""
        self._variables.templar(None, self._play, None).resolve(Secret(text, literal=True))  # using it is enough

    def reads_data(self, raws: Iterable[Any], host: str | None, task: Task | None = None) -> bool:
        """Whether rendering `raws` reads a fact or task result of `host`.

        If so, an error should fail only that host.
        """
        return reads_data(raws, self._variables.templar(host, self._play, task))

    def may_depend_on_data(self, raws: Sequence[Any], host: str, task: Task) -> bool:
        """Like `reads_data`, but a variable that an earlier task has set counts, too."""
        templar = self._variables.templar(host, self._play, task)
        return self.reads_data(raws, host, task) or reads_task_variable(raws, templar)

    def flag(self, raw: Any, keyword: str, host: str | None = None, task: Task | None = None) -> bool:
        """Render a boolean keyword; unset means false. Raises PlaybookError if it is not a boolean."""
        if raw is None or isinstance(raw, bool):
            return bool(raw)
        value = self.keyword(raw, keyword, host, task)
        return value is not OMIT and truth(value, keyword, origin_of(raw) or self._play.origin)

    def may_be_set(self, task: Task, keyword: str, host: str, *, default: bool) -> bool:
        """Return the boolean `keyword` of `task`, or `default` if the task does not set it.

        A value that cannot be rendered here, for example because it uses the loop item, counts as true.
        """
        raw = getattr(task, keyword)
        if raw is None:
            return default
        try:
            return self.flag(raw, keyword, host, task)
        except AuthorError:
            return True

    def number(self, raw: Any, keyword: str, host: str | None = None, task: Task | None = None) -> float:
        """Render a numeric keyword; unset means 0. Raises PlaybookError if it is not a number."""
        if raw is None or isinstance(raw, (int, float)):
            return float(raw or 0)
        return number(self.keyword(raw, keyword, host, task) or 0, keyword, origin_of(raw) or self._play.origin)

    def integer(self, raw: Any, keyword: str, host: str, task: Task) -> int:
        """Render an integer keyword; `omit` means 0. Raises AuthorError if it is not an integer."""
        prefix = f"Failed to convert the {keyword} value to an integer:"
        try:
            value = self.value(raw, host, task)
            return 0 if value is OMIT else int(value)
        except AuthorError as error:
            raise error.with_prefix(prefix) from error
        except (TypeError, ValueError, OverflowError) as error:
            raise PlaybookError.of("not-number", f"{prefix} {error}", origin_of(raw) or task.origin) from error

    def keyword(self, raw: Any, keyword: str, host: str | None = None, task: Task | None = None) -> Any:
        """Render a keyword's value. Raises AuthorError with the keyword prefixed to its message."""
        try:
            return self.value(raw, host, task)
        except AuthorError as error:
            raise error.with_prefix(KEYWORD_ERROR_PREFIX.format(keyword)) from error

    def conditions(self, when: Iterable[Any], host: str, task: Task) -> bool:
        """Whether every condition holds on `host`. Raises TemplateError."""
        conditions = list(when)
        if not conditions:
            return True
        templar = self._templar(host, task)
        return all(templar.condition(condition) for condition in conditions)

    def _templar(self, host: str | None, task: Task | None) -> Templar:
        """Return a templar without connection defaults, which only workers have, as in ansible-core."""
        return self._variables.templar(host, self._play, task, connected=False)

    def tags(self, task: Task) -> list[str]:
        """Return the task's tags, with templates rendered, lists flattened and comma-separated strings split."""
        return [tag for raw in task.tags for tag in self.tag_names(raw, task)]

    def tag_names(self, raw: Any, task: Task | None = None) -> list[str]:
        """Return the tags that one entry of `tags` names."""
        try:
            value = self.value(raw, None, task)
        except AuthorError:
            value = raw  # the tag needs a host's variables, so keep it unrendered
        return [tag for name in flattened(value) for part in str(name).split(",") if (tag := part.strip())]

    def label(self, task: Task, host: str, item_vars: Variables) -> Any:
        """Return the loop item's rendered label. If there is no label, return the item. Outside a loop, return None.

        The item of a block that `may_hide` it is never returned.
        """
        item = None if task.may_hide else item_of(item_vars)
        raw = task.loop_control.label if task.loop_control is not None else None
        if raw is None:
            return item
        try:
            return self._templar(host, task).with_vars(item_vars).resolve(raw)
        except AuthorError:
            return item

    def name(self, task: Task, host: str | None) -> str:
        """Return the name for the task's banner, prefixed with its role and rendered as far as possible.

        If an expression cannot be rendered, its error message is shown in its place. Source: observed with ansible-core
        2.21.
        """
        text = task.name
        if text is not None and task.kind is not TaskKind.META and is_template(text):
            try:
                value = self._templar(host, task).resolve(text)
                # during planning, str() raises for a value that is not known yet
                text = "" if value is None or value is OMIT else str(value)
            except AuthorError:
                text = self._render_parts(text, host, task)
        name = task.titled((text or "").rstrip() or _default_name(task)).lstrip()
        return f"{name} ({', '.join(task.passes)})" if task.passes and not task.no_log else name

    def _render_parts(self, text: str, host: str | None, task: Task) -> str:
        """Render each expression in `text` separately, replacing failed ones with their errors."""
        shown: list[str] = []
        error_count = 0
        for part in _EXPRESSION.split(text):
            try:
                shown.append(str(self._templar(host, task).resolve(Trusted(part, origin_of(text)))))
            except AuthorError as error:
                error_count += 1
                shown.append(f"<< error {error_count} - {error.diagnostics[0].message} >>")
        return "".join(shown)

    def play_name(self) -> str:
        """Return the play's rendered name, or its hosts if it is unnamed. Raises TemplateError."""
        raw = self._play.name if self._play.name is not None else self._play.hosts
        try:
            return comma_joined(self.keyword(raw, "name")).strip()
        except UndefinedError as error:
            if self._play.name is None:
                raise
            if not self._variables.templar(None, self._play, None).environment.settings.accepts_legacy_syntax:
                raise UndefinedError(replace(each, notes=(COMPAT_NOTE,)) for each in error.diagnostics) from error
            return str(raw).strip()  # as up to ansible-core 2.18

    def known_hosts(self, inventory: Inventory, limit: str | None) -> Sequence[str]:
        """Return the play's hosts before the run starts, or nothing if only the run can tell them."""
        try:
            return select_names(inventory, host_pattern(self.value(self._play.hosts)), limit=limit)
        except AuthorError:  # reported or resolved when the play starts
            return ()


def without_effects(evaluate: Callable[..., Any], *args: Any, default: Any = None) -> Any:
    """Return `evaluate(*args)`, or `default` if that fails, or needs a lookup or plugin that may have an effect."""
    token = AHEAD.set(True)
    try:
        return evaluate(*args)
    except AuthorError, NotAhead:
        return default
    finally:
        AHEAD.reset(token)


def _default_name(task: Task) -> str:
    """Return the name of an unnamed task: its action, plus the unrendered role name for include_role."""
    if task.kind is TaskKind.INCLUDE_ROLE:
        return f"{task.action} : {task.args.get('name', task.args.get('role', ''))}"
    return task.action


def item_of(item_vars: Variables) -> Any:
    """Return the loop item among the variables that a loop has set."""
    return item_vars.get(str(item_vars.get("ansible_loop_var", "item")))


def flattened(value: Any) -> list[Any]:
    """Flatten nested lists; None becomes an empty list."""
    if isinstance(value, (list, tuple, set)):
        parts = list[Any](value)  # pyright: ignore[reportUnknownArgumentType]  # values are of any type
        return [inner for part in parts for inner in flattened(part)]
    return [] if value is None else [value]


def comma_joined(value: object) -> str:
    """Return a value that may be a list, such as a play's `name`, as one text."""
    return ",".join(map(str, flattened(value)))


def host_pattern(hosts: object) -> str:
    """Return a play's `hosts` as one pattern. A list's items are split first, since a comma would keep them whole."""
    items = list(map(str, flattened(hosts)))
    return ",".join(item if len(items) == 1 or "{" in item else ",".join(split_pattern(item)) for item in items)
