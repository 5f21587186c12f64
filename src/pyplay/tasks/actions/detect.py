"""Find the fact that decides which module to run on a host, such as `pkg_mgr` for the package action.

A host could report any text, so callers must check the value against a list of allowed modules. Only a `Trusted` value
may name an arbitrary module. `Trusted` marks text that the user wrote in a playbook or inventory.
"""

from typing import Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.shapes import is_map
from pyplay.base.source.text import Trusted
from pyplay.language.templating.scope import MISSING
lazy from pyplay.tasks.actions.base import ActionCall


async def host_fact(call: ActionCall, name: str) -> str | None:
    """Return the fact `name` (without `ansible_`) of the host that the task runs on, or None if it is unavailable.

    If the fact is not known yet, the setup module is run to gather it.
    """
    existing = await call.render(_fact_from_variables, call, name)
    if existing:
        return existing if isinstance(existing, Trusted) else str(existing)
    result = await call.remote.module(
        "setup", {"gather_subset": ["!all", name], "filter": [f"ansible_{name}"]}, check_mode=False
    )
    facts: dict[str, Any] = result["ansible_facts"] if is_map(result.get("ansible_facts")) else {}
    value = facts.get(f"ansible_{name}")
    return None if not value else str(value)


def _fact_from_variables(call: ActionCall, name: str) -> Any:
    """Return the fact if it is already gathered or set as a variable. If the task is delegated, use the delegate's."""
    if call.delegate:
        delegate_vars = f"hostvars[{call.delegate!r}]"
        return _evaluate_or_none(
            call, f"{delegate_vars}.ansible_facts.{name} | default({delegate_vars}.ansible_{name}) | default('')"
        )
    scope = call.templar.scope
    value = None
    if scope.get("ansible_facts") is not MISSING:
        value = _evaluate_or_none(call, f"ansible_facts.{name} | default('')")
    if not value and scope.get(f"ansible_{name}") is not MISSING:
        value = _evaluate_or_none(call, f"ansible_{name}")
    return value


def _evaluate_or_none(call: ActionCall, expression: str) -> Any:
    try:
        return call.templar.evaluate(expression)
    except AuthorError:
        return None
