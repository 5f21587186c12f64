"""Print the output of `pyplay drift` as text. The input is the data that `pyplay drift --json` prints.

*Drift* is a difference between a resource's current state and the state that was last applied.

A resource that could not be read is listed with `?`, so that it is not taken for one without drift.
"""

from __future__ import annotations

from collections import Counter
from typing import TYPE_CHECKING

from pyplay.planning.render.plan_text import format_value, pluralize
from pyplay.planning.render.removals_text import host_names
from pyplay.report.shown import one_line

if TYPE_CHECKING:
    from collections.abc import Iterator

    from pyplay.report.output import Output
    from pyplay.source.shapes import JsonObject

_SIGNS = {
    "changed": ("~", "changed", ""),
    "gone": ("-", "diff-", " is gone"),
    "appeared": ("+", "diff+", " has reappeared"),
}


def write_drift(document: JsonObject, output: Output) -> None:
    """Write a block for each set of hosts with the same drift, then the totals."""
    blocks: dict[tuple[tuple[str, str], ...], list[str]] = {}
    for host, part in document["hosts"].items():
        blocks.setdefault(tuple(_host_lines(host, part, output)), []).append(host)
    for lines, hosts in blocks.items():
        if not lines:
            continue
        heading = (host_names(output, hosts) + ":", "highlight")
        for text, colour in (heading, *lines, ("", "")):
            output.line(one_line(text), colour)
    if others := document["not_in_inventory"]:
        output.line(one_line(f"In the ledger, but not in the inventory: {host_names(output, others)}"))
    output.line(_summary(document))


def _host_lines(host: str, part: JsonObject, output: Output) -> Iterator[tuple[str, str]]:
    if part["status"] != "probed":
        yield f"    x {part['status']}: {part['reason']}", "error"
    for resource in part["drifted"]:
        sign, colour, suffix = _SIGNS[resource["drift"]]
        others = [f"for {host_names(output, resource['for_hosts'])}"] if resource["for_hosts"] else []
        yield f"    {sign} {_resource_name(host, resource)}{suffix}  [{', '.join(resource['tasks'] + others)}]", colour
        if "reason" in resource:
            yield f"        {resource['reason']}", ""
        for attribute in resource["attributes"]:
            applied, found = attribute["applied"], attribute["found"]
            change = "differs" if applied == found else f"{format_value(applied)} -> {format_value(found)}"
            yield f"        {attribute['name']}: {change}", ""
    for resource in part["not_probed"]:
        yield f"    ? {_resource_name(host, resource)}: not probed ({resource['reason']})", "warn"


def _resource_name(host: str, resource: JsonObject) -> str:
    return f"{resource['kind']} {resource['id']}" + ("" if resource["scope"] == host else f" at {resource['scope']}")


def _summary(document: JsonObject) -> str:
    totals, parts = document["totals"], document["hosts"].values()
    statuses = Counter(part["status"] for part in parts)
    probed = pluralize(statuses.pop("probed", 0), "host")
    counts = ", ".join(f"{count} {name.replace('_', ' ')}" for name, count in totals.items() if count)
    others = ", ".join(f"{pluralize(count, 'host')} {status}" for status, count in statuses.items())
    without_drift = "No drift on" if document["complete"] else "The check is incomplete. Looked at"
    start = f"Drift on {sum(bool(part['drifted']) for part in parts)} of" if totals["drifted"] else without_drift
    summary = f"{start} {probed}: {counts or 'nothing found'}.{others and f' Not compared: {others}.'}"
    is_accepted = totals["drifted"] and document["accepted"]
    return summary + (" Accepted: the ledger now records the current state." if is_accepted else "")
