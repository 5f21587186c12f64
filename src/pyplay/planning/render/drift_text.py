"""Print the output of `pyplay drift` as text. The input is the data that `pyplay drift --json` prints.

*Drift* is a difference between a resource's current state and the state that was last applied.

A resource that could not be read is listed with `?`, so that it is not taken for one without drift.
"""

from __future__ import annotations

from collections import Counter
from typing import TYPE_CHECKING

from pyplay.planning.render.plan_text import format_value, pluralize
from pyplay.planning.render.removals_text import diff_lines, host_names
from pyplay.report.secret_files import HOW_TO_REVEAL
from pyplay.report.shown import one_line

if TYPE_CHECKING:
    from collections.abc import Iterator

    from pyplay.report.output import Output
    from pyplay.source.shapes import JsonObject

_SIGNS = {  # by kind of drift: the sign, its colour, and the text after the resource's name
    "changed": ("~", "changed", ""),
    "gone": ("-", "diff-", " is gone"),
    "appeared": ("+", "diff+", " has reappeared"),
}


def write_drift(document: JsonObject, output: Output) -> None:
    """Write a block for each set of hosts with the same drift, then the totals."""
    blocks: dict[tuple[tuple[str, str | None], ...], list[str]] = {}  # the hosts, by their lines
    for host, report in document["hosts"].items():
        blocks.setdefault(tuple(_host_lines(host, report, output)), []).append(host)
    for lines, hosts in blocks.items():
        if not lines:
            continue
        heading = (host_names(output, hosts) + ":", "highlight")
        for text, colour in (heading, *lines, ("", "")):
            output.line(text if colour is None else one_line(text), colour or "")
    if others := document["not_in_inventory"]:
        output.line(one_line(f"In the ledger, but not in the inventory: {host_names(output, others)}"))
    if document.get("hides_old_text"):
        output.line(HOW_TO_REVEAL)
    output.line(_summary(document))


def _host_lines(host: str, report: JsonObject, output: Output) -> Iterator[tuple[str, str | None]]:
    """Yield the text and colour of each line about `host`. Without a colour, the text is ready to print."""
    if report["status"] != "probed":
        yield f"    x {report['status']}: {report['reason']}", "error"
    for resource in report["drifted"]:
        sign, colour, suffix = _SIGNS[resource["drift"]]
        others = [f"for {host_names(output, resource['for_hosts'])}"] if resource["for_hosts"] else []
        yield f"    {sign} {_resource_name(host, resource)}{suffix}  [{', '.join(resource['tasks'] + others)}]", colour
        if "reason" in resource:
            yield f"        {resource['reason']}", ""
        for attribute in resource["attributes"]:
            applied, found = attribute["applied"], attribute["found"]
            # Values that are hidden, such as a file's content, look equal here.
            change = "differs" if applied == found else f"{format_value(applied)} -> {format_value(found)}"
            yield f"        {attribute['name']}: {change}", ""
        yield from ((line, None) for line in diff_lines(output, resource.get("diff", "")))
    for resource in report["not_probed"]:
        yield f"    ? {_resource_name(host, resource)}: not probed ({resource['reason']})", "warn"


def _resource_name(host: str, resource: JsonObject) -> str:
    return f"{resource['kind']} {resource['id']}" + ("" if resource["scope"] == host else f" at {resource['scope']}")


def _summary(document: JsonObject) -> str:
    """Return the last line, which starts like `Drift on 1 of 3 hosts`."""
    totals, reports = document["totals"], document["hosts"].values()
    statuses = Counter(report["status"] for report in reports)
    probed_hosts = pluralize(statuses.pop("probed", 0), "host")
    if totals["drifted"]:
        drifted_count = sum(bool(report["drifted"]) for report in reports)
        verdict = f"Drift on {drifted_count} of {probed_hosts}"
    elif document["complete"]:
        verdict = f"No drift on {probed_hosts}"
    else:
        verdict = f"The check is incomplete. Looked at {probed_hosts}"
    counts = ", ".join(f"{count} {name.replace('_', ' ')}" for name, count in totals.items() if count)
    summary = f"{verdict}: {counts or 'nothing found'}."
    if other_hosts := ", ".join(f"{pluralize(count, 'host')} {status}" for status, count in statuses.items()):
        summary += f" Not compared: {other_hosts}."
    if totals["drifted"] and document["accepted"]:
        summary += " Accepted: the ledger now records the current state."
    return summary
