"""Print the output of `pyplay drift` as text. The input is the data that `pyplay drift --json` prints.

A resource whose read has failed is listed with `?`, so that it is not taken for one without drift. One that can never
be read is only counted, unless `-v` asks for it.
"""

from __future__ import annotations

from collections import Counter
from typing import TYPE_CHECKING

from pyplay.plan.render.lines import Line, detail, diff_lines, title
from pyplay.plan.render.merging import HostLines
from pyplay.plan.render.plan_text import pluralize
from pyplay.plan.render.resource_text import format_value
from pyplay.plan.render.sections import Sections
from pyplay.report.secret_files import HOW_TO_REVEAL
from pyplay.report.shown import one_line

if TYPE_CHECKING:
    from collections.abc import Iterator

    from pyplay.base.source.shapes import JsonObject
    from pyplay.plan.render.host_names import HostNames
    from pyplay.report.output import Output

_SIGNS = {  # by kind of drift: the sign, its colour, and the text after the resource's name
    "changed": ("~", "changed", ""),
    "gone": ("-", "diff-", " is missing"),
    "appeared": ("+", "diff+", " exists again"),
}
_MAX_NOTES = 20  # for one host
_TOTALS = {"drifted": "drifted", "not_probed": "not checked", "unchanged": "unchanged"}
_HOW_TO_FORGET = "If a host no longer exists, remove its records with `pyplay ledger forget 'HOST:*'`."
_HOW_TO_ACCEPT = "To accept drift that apply does not revert, run `pyplay drift --accept`."


def write_drift(document: JsonObject, output: Output) -> None:
    """Write each drift once, under its hosts, and then the totals."""
    for line in write_paragraphs(document, output):
        output.line(line)


def write_paragraphs(document: JsonObject, output: Output) -> list[str]:
    """Write the drift without the lines that sum it up, and return those."""
    sections = Sections(output, document)
    texts: list[HostLines] = []
    for host, result in document["hosts"].items():
        lines = _host_lines(host, result, sections.names, lists_all=output.verbosity > 0)
        masked = [line._replace(text=output.mask(line.text), task=output.mask(line.task)) for line in lines]
        texts.append(HostLines([host], masked))
    sections.write(texts)
    if others := document["not_in_inventory"]:
        output.line(one_line(f"In the ledger, but not in the inventory: {sections.names.of(others)}"))
    if others or any(result["status"] == "unreachable" for result in document["hosts"].values()):
        output.line(_HOW_TO_FORGET)
    if document.get("hides_old_text"):
        output.line(HOW_TO_REVEAL)
    if document["totals"]["drifted"] and not document["accepted"]:
        output.line(_HOW_TO_ACCEPT)
    return [*sections.outlier_lines(), _summary(document)]


def _host_lines(host: str, result: JsonObject, names: HostNames, *, lists_all: bool) -> Iterator[Line]:
    if result["status"] != "probed":
        yield title("x", f"{result['status']}: {result['reason']}", "error")
    for resource in result["drifted"]:
        sign, colour, suffix = _SIGNS[resource["drift"]]
        others = [f"for {names.of(resource['for_hosts'])}"] if resource["for_hosts"] else []
        yield title(sign, _resource_name(host, resource) + suffix, colour, ", ".join(resource["tasks"] + others))
        if "reason" in resource:
            yield detail(resource["reason"])
        for attribute in resource["attributes"]:
            applied = attribute["applied"]
            found = attribute["found"]
            # Values that are hidden, such as a file's content, look equal here.
            change = "differs" if applied == found else f"{format_value(applied)} -> {format_value(found)}"
            yield detail(f"{attribute['name']}: {change}")
        yield from diff_lines(resource.get("diff", ""))
    for resource in result["not_probed"]:
        if resource["missed"] or lists_all:
            yield title("?", f"{_resource_name(host, resource)}: not checked ({resource['reason']})", "warn")
    notes: list[JsonObject] = result.get("notes", [])
    for resource in notes if lists_all else notes[:_MAX_NOTES]:
        yield title("?", f"{_resource_name(host, resource)}: note: {resource['reason']}", "warn")
    if len(notes) > _MAX_NOTES and not lists_all:
        yield title("?", f"and {len(notes) - _MAX_NOTES} more notes; -v lists them", "warn")


def _resource_name(host: str, resource: JsonObject) -> str:
    name = f"{resource['kind']} {resource.get('label', resource['id'])}"
    return name if resource["scope"] == host else f"{name} at {resource['scope']}"


def _summary(document: JsonObject) -> str:
    """Return the last line, which starts like `Drift on 1 of 3 hosts`."""
    totals = document["totals"]
    results = document["hosts"].values()
    statuses = Counter(result["status"] for result in results)
    probed_hosts = pluralize(statuses.pop("probed", 0), "host")
    if totals["drifted"]:
        drifted_count = sum(bool(result["drifted"]) for result in results)
        verdict = f"Drift on {drifted_count} of {probed_hosts}"
    elif document["complete"] and not document["has_drift"]:  # a replaced host counts as drift
        verdict = f"No drift on {probed_hosts}"
    else:
        verdict = f"The drift check is incomplete. Checked {probed_hosts}"
    counts = ", ".join(f"{count} {_TOTALS[name]}" for name, count in totals.items() if count)
    summary = f"{verdict}: {counts or 'no resources found'}."
    if other_hosts := ", ".join(f"{pluralize(count, 'host')} {status}" for status, count in statuses.items()):
        summary += f" Not checked: {other_hosts}."
    if totals["drifted"] and document["accepted"]:
        summary += " Accepted: the ledger now records the current state."
    return summary
