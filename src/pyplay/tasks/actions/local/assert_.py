"""assert: fail unless every condition holds."""

from typing import Any

from pyplay.language.templating.filters.plain import is_lazy_sequence, is_listlike
from pyplay.language.templating.lazy import RAW_LIST, LazyList
from pyplay.language.templating.scope import Stage
from pyplay.tasks.actions.base import ActionCall, ActionFailed, ActionRefused
from pyplay.tasks.actions.options import Options
lazy from pyplay.base.source.shapes import Result
lazy from pyplay.language.templating.operands import describe_operands

TRAITS = {
    "computes": True,
    "harmless": True,
    "layer": None,
    "expression": "that",
    "unrendered": "that",
    "may_stop": True,
}
OPTIONS = {
    "options": {
        "that": {
            "type": "raw",
            "required": True,
            "nullable": True,
            "doc": "A condition or a list of conditions, written as for `when`.",
        },
        "fail_msg": {"type": "raw", "aliases": ["msg"], "doc": "The message if a condition is false."},
        "success_msg": {"type": "raw", "doc": "The message if all conditions are true."},
        "quiet": {
            "type": "bool",
            "default": False,
            "doc": "Hide the result of a successful assertion, except with -v.",
        },
    },
    "check_mode": "full",
    "diff": False,
    "platforms": "all",
    "returns": {"assertion": "The condition that was false.", "evaluated_to": "False, if a condition was false."},
}
_OPTIONS = Options("assert", OPTIONS)


async def run(call: ActionCall) -> Result:
    """Return the success message, or raise ActionFailed with the condition that does not hold."""
    args = _OPTIONS.check(call.args)
    for option in ("fail_msg", "success_msg"):
        _check_message(option, args.get(option))
    verbosity_keys = {} if args["quiet"] else {"_ansible_verbose_always": True}
    for condition in await _conditions(call):
        expression = "" if condition is None else condition  # unlike in `when`, a null condition is an error
        if not await call.render(call.templar.at(Stage.ACTION).condition, expression):
            message = args.get("fail_msg") or "Assertion failed"
            text = str(condition) if isinstance(condition, str) else condition
            raise ActionFailed(
                message, assertion=text, evaluated_to=False, **verbosity_keys, **_compared(call, condition)
            )
    message = args.get("success_msg")
    return {"msg": "All assertions passed" if message is None else message, **verbosity_keys}


def _compared(call: ActionCall, condition: Any) -> dict[str, Any]:
    """Return the internal result key that describes the operands of a false `condition`, if they will be shown."""
    if not call.explains_failures or not isinstance(condition, str):
        return {}
    return {
        "_ansible_compared": describe_operands(call.templar.at(Stage.ACTION), condition, show_values=call.verbosity > 0)
    }


def _check_message(option: str, message: Any) -> None:
    """Raise ActionRefused unless `message` is a string or a list of strings."""
    texts: list[Any] = message if isinstance(message, list) else [message]  # pyright: ignore[reportUnknownVariableType]  # any
    if message is not None and not all(isinstance(text, str) for text in texts):
        raise ActionRefused(f"option '{option}' must be a string or a list of strings, not {message!r}")


async def _conditions(call: ActionCall) -> list[Any]:
    """Return the conditions as they were written, so that they are evaluated like those of `when`.

    That also holds if `that` is a template that yields a list of conditions.
    """
    value = raw = call.args["that"]
    if isinstance(raw, str) and raw.lstrip().startswith(("{{", "{%")):
        value = await call.render(call.templar.render, raw)
    if isinstance(value, LazyList):
        return list(RAW_LIST.__iter__(value))
    return list(value) if is_listlike(value) or is_lazy_sequence(value) else [raw]
