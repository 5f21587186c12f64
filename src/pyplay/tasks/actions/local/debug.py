"""debug: show a message or the value of an expression. Nothing runs on the host."""

from collections.abc import Callable
from typing import Any, cast

from pyplay.base.diagnostics.errors import AuthorError, UndefinedError
from pyplay.base.source.shapes import Result
from pyplay.base.source.text import Trusted, may_be_evaluated
from pyplay.language.templating.errors import undefined_error
from pyplay.language.templating.old_forms import OLD_VALUE_HINT
from pyplay.language.templating.omit import OMIT
from pyplay.language.templating.scope import Stage
from pyplay.language.templating.undefined import UndefinedUse
from pyplay.language.templating.values import finish
from pyplay.tasks.actions.base import ActionCall, ActionRefused
from pyplay.tasks.actions.options import Options
from pyplay.transport.shipping.sanitizer import NOTICE_KEYS, normalize_notices
lazy from pyplay.language.templating.templar import Templar

TRAITS = {
    "bare": True,
    "computes": True,
    "harmless": True,
    "layer": None,
    "shown": "message",
    "expression": "var",
    "touches": {"independent": True},
}
OPTIONS = {
    "options": {
        "msg": {"type": "raw", "default": "Hello world!", "nullable": True, "doc": "The value to show."},
        "var": {"type": "raw", "nullable": True, "doc": "An expression, without delimiters, whose value is shown."},
        "verbosity": {"type": "int", "default": 0, "doc": "Show the value only at this -v level or above."},
    },
    "mutually_exclusive": [["msg", "var"]],
    "check_mode": "full",
    "diff": False,
    "platforms": "all",
    "returns": {},
}
_OPTIONS = Options("debug", OPTIONS)


async def run(call: ActionCall) -> Result:
    """Return `msg`, or the value of `var` with the expression itself as its key."""
    args = _OPTIONS.check(call.args)
    if call.verbosity < args["verbosity"]:
        return {"skipped": True, "skipped_reason": "Verbosity threshold not met."}
    result: Result = {"_ansible_verbose_always": True}
    if args.get("var") not in (None, ""):
        result.update(await call.render(_evaluate_var, call, args["var"]))
    elif args["msg"] is not None:
        result["msg"] = args["msg"]
    return result


def _evaluate_var(call: ActionCall, expression: Any) -> dict[str, Any]:
    raw, templar = call.task.args.get("var"), call.templar.at(Stage.ACTION)
    text = raw if isinstance(raw, str) and raw == expression else expression
    if templar.environment.settings.gives_old_values and not may_be_evaluated(text):
        return {"var": expression}  # `var: "{{ result }}"` did not fail in 2.16
    if not isinstance(expression, str):
        raise ActionRefused(f"argument 'var' needs an expression as a string, not {expression!r}; {OLD_VALUE_HINT}")
    if not may_be_evaluated(text):
        raise ActionRefused(
            f"'var' contains an expression that is not trusted: '{expression}'; only playbooks, inventories and "
            "roles can supply templates and expressions, not results, lookups or `!unsafe` strings"
        )
    if templar.environment.settings.gives_old_values:  # 2.16 put the expression into a template
        try:
            value = templar.resolve(Trusted(f"{{{{ {text} }}}}", text.origin))
        except UndefinedError:
            value = "VARIABLE IS NOT DEFINED!"
        if value is not OMIT and expression not in NOTICE_KEYS:
            return {"failed": False, str(expression): value}
    try:
        # `failed` is explicit, so that showing a non-zero variable named `rc` does not fail the task.
        result = {"failed": False, str(expression): templar.evaluate(text)}
    except UndefinedError:
        partial_value = _PartialValue(templar)
        value = partial_value.resolve(lambda: templar.expression(text))
        result = {str(expression): value, "warnings": [f"debug: {message}" for message in partial_value.messages]}
    if result[expression] is OMIT:
        result |= {str(expression): "<<Omit>>", "warnings": [f"debug: '{expression}' is `omit`, which has no value"]}
    if expression in NOTICE_KEYS:
        normalize_notices(result)
    return result


class _PartialValue:
    """Displays a partly undefined value, with an error message in place of each undefined item."""

    def __init__(self, templar: Templar) -> None:
        self._templar = templar
        self.messages: list[str] = []

    def resolve(self, read: Callable[[], Any]) -> Any:
        """Call `read`, and return its value with each undefined part replaced by an error marker."""
        try:
            value = read()
            if isinstance(value, dict):
                items = cast("dict[Any, Any]", value)
                return {key: self.resolve(lambda key=key: items[key]) for key in items}
            if isinstance(value, list):
                members = cast("list[Any]", value)
                return [self.resolve(lambda index=index: members[index]) for index in range(len(members))]
            return finish(value)
        except UndefinedUse as error:
            return self._error_marker(undefined_error(error.undefined, self._templar))
        except UndefinedError as error:
            return self._error_marker(error)

    def _error_marker(self, error: AuthorError) -> str:
        message = error.diagnostics[0].message
        self.messages.append(message)
        return f"<< error {len(self.messages)} - {message} >>"
