"""Decide which gathered facts a plan can rely on.

A plan gathers facts from the host as it is now. An earlier task of the plan may be predicted to change a fact, such as
the host name. Later tasks must then see that fact as unknown. The `Forecast` holds the predicted effects of the earlier
tasks.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.ledger.resources.kinds import KINDS
from pyplay.planning.model.forecast import OPAQUE, Forecast
from pyplay.source.shapes import is_map
from pyplay.templating.unknowns.value import Unknown

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.source.shapes import Variables

_STABLE = (
    "architecture", "bios_", "board_", "chassis_", "date_time", "discovered_interpreter", "distribution", "effective_",
    "env", "form_factor", "gather_subset", "machine", "module_setup", "os_family", "pkg_mgr", "processor", "product_",
    "python", "real_", "service_mgr", "system", "user", "virtualization_", "_ansible_",
)  # fmt: skip
"""The prefixes of the facts that commands and packages are assumed not to change."""

_ALTERED_BY_PATH = {
    "/etc/ansible/facts.d/": ("local",),
    "/etc/hosts": ("fqdn", "domain"),
    "/etc/resolv.conf": ("dns",),
}


def predicted_facts(facts: Variables, forecast: Forecast, fact_path: str = "") -> dict[str, Any]:
    """Return `facts`, with an `Unknown` in place of each fact that the steps in `forecast` may change."""
    by_path = _ALTERED_BY_PATH | ({fact_path.rstrip("/") + "/": ("local",)} if fact_path else {})
    causes = [(forecast.changes_kind(name), kind.facts) for name, kind in KINDS.items() if kind.facts]
    causes += [(forecast.writes(path), names) for path, names in by_path.items()]
    altered = {name: cause for cause, names in causes if cause for name in names}
    opaque = forecast.task_with_mark(OPAQUE)
    predicted = dict(facts)
    for name in facts:
        short = name.removeprefix("ansible_")
        cause = altered.get(short) or ("" if short.startswith(_STABLE) else opaque)
        if cause:
            predicted[name] = Unknown(f"the fact {short} after '{cause}'", defined=True)
    return predicted


def altered_facts(current: Any, forecast: Forecast) -> list[str]:
    """Return the names of the facts in `current` that the steps in `forecast` may change."""
    facts = dict.fromkeys(f"ansible_{name.removeprefix('ansible_')}" for name in (current if is_map(current) else ()))
    return [name for name, value in predicted_facts(facts, forecast).items() if value is not None]


def fact_names_in(answer: Mapping[str, Any]) -> list[str]:
    """Return the names of the facts in a module's `answer`, except that of the discovered interpreter."""
    facts = answer.get("ansible_facts")
    return [name for name in facts if not name.startswith("discovered_")] if is_map(facts) else []
