"""Print the output of `pyplay drift` as text. The input is the data that `pyplay drift --json` prints.

A resource whose read has failed is listed with `?`, so that it is not taken for one without drift. One that can never
be read is only counted, except with `-v`.
"""

import posixpath
import shlex
from collections import Counter
from collections.abc import Iterator, Sequence

from pyplay.base.source.shapes import JsonObject
from pyplay.ledger.resources.model import resource_name
from pyplay.report.secret_files import HOW_TO_REVEAL
from pyplay.report.shown import join_names, one_line
from pyplay.state.plan.render.host_names import HostNames
from pyplay.state.plan.render.lines import Line, detail, diff_lines, title
from pyplay.state.plan.render.merging import HostLines
from pyplay.state.plan.render.plan_text import pluralize
from pyplay.state.plan.render.resource_text import format_value
from pyplay.state.plan.render.sections import Sections
lazy from pyplay.report.output import Output

_SIGNS = {  # by kind of drift: the sign, its colour, and the text after the resource's name
    "changed": ("~", "changed", ""),
    "gone": ("-", "diff-", " is missing"),
    "appeared": ("+", "diff+", " exists again"),
}
_MAX_LISTED = 20  # notes or unmanaged changes of one host
_TOTALS = {"drifted": "drifted", "not_probed": "not checked", "unchanged": "unchanged"}
_HOW_TO_FORGET = "If a host no longer exists, remove its records with `pyplay ledger forget 'HOST:*'`."
_HOW_TO_ACCEPT = (
    "To keep the changes, run `pyplay drift --accept`, or add paths to keep only some. Update their tasks too."
)
_NO_REPAIR = "An apply does not revert unmanaged changes. Revert them on the host, or add a task for them."
_WATCHES_NOTHING = "--strict fails because no path is watched. Check the settings watched_directories and drift_ignore."
_CERTIFICATE_SUFFIXES = (".pem", ".crt", ".cer", ".key", ".csr")
_CHANGE_SIGNS = {"created": ("+", "diff+"), "changed": ("~", "changed"), "deleted": ("-", "diff-")}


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
    for line in _advice(document):
        output.line(one_line(line))
    return [*sections.outlier_lines(), _summary(document)]


def _advice(document: JsonObject) -> Iterator[str]:
    """Yield what the user can do: first how to repair the hosts, and then how to accept them as they are."""
    for pattern in document.get("unmatched", ()):
        yield f"--accept: no change matches '{pattern}'."
    if document.get("watches_nothing") and document["complete"]:
        yield _WATCHES_NOTHING
    if document["accepted"] or not (document["totals"]["drifted"] or document.get("unmanaged_changes")):
        return
    stacks = {stack for result in document["hosts"].values() for each in result["drifted"] for stack in each["stacks"]}
    if stacks:
        playbooks = {shlex.quote(stack) if stack.endswith((".yml", ".yaml")) else "PLAYBOOK" for stack in stacks}
        yield f"To repair the drift, run {join_names([f'`pyplay apply {name}`' for name in sorted(playbooks)])}."
    if document.get("unmanaged_changes"):
        yield _NO_REPAIR
    yield _HOW_TO_ACCEPT


def _host_lines(host: str, result: JsonObject, names: HostNames, *, lists_all: bool) -> Iterator[Line]:
    """Yield the lines for one host. Without `lists_all`, long lists are cut short."""

    def listed(changes: Sequence[JsonObject]) -> list[JsonObject]:
        """Without -v, the changes of a regular run are only summarized, by `_run_line`."""
        return [change for change in changes if lists_all or not change.get("run")]

    if result["status"] != "probed":
        yield title("x", f"{result['status']}: {result['reason']}", "error")
    for run in result.get("runs", ()):
        yield _run_line(host, result, run, lists_all=lists_all)
    for resource in listed(result["drifted"]):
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
        # `missed`: the resource can normally be read, so the check is incomplete.
        if resource["missed"] or lists_all:
            yield title("?", f"{_resource_name(host, resource)}: not checked ({resource['reason']})", "warn")
    notes = [
        title("=", f"{_resource_name(host, resource)}: note: {resource['reason']}", "warn")
        for resource in result.get("notes", ())
    ]
    yield from _first_of(notes, "notes", lists_all=lists_all)
    changes = _with_certificates_joined(listed(result.get("unmanaged", ())))
    unmanaged = [_unmanaged_lines(change, lists_all=lists_all) for change in changes]
    yield from _first_of([line for lines in unmanaged for line in lines], "unmanaged changes", lists_all=lists_all)
    upgrades = [_upgrade_lines(upgrade, lists_all=lists_all) for upgrade in result.get("upgrades", ())]
    yield from _first_of([line for lines in upgrades for line in lines], "upgrades", lists_all=lists_all)
    accepted = [title("=", f"accepted {name}", "") for name in result.get("accepted", ())]
    yield from _first_of(accepted, "accepted changes", lists_all=lists_all)
    for problem in (*result.get("unwatched", ()), *result.get("warnings", ())):
        yield title("?", problem, "warn")


def _first_of(lines: Sequence[Line], what: str, *, lists_all: bool) -> Iterator[Line]:
    yield from lines if lists_all else lines[:_MAX_LISTED]
    if len(lines) > _MAX_LISTED and not lists_all:
        yield title("", f"… and {len(lines) - _MAX_LISTED} more {what}; -v lists them", "warn")


def _run_line(host: str, result: JsonObject, run: JsonObject, *, lists_all: bool) -> Line:
    """Return the line that stands for the changes of a regular run."""
    changes = [change for change in result.get("unmanaged", ()) if change["run"] == run["id"]]
    subjects = [change["path" if change["kind"] == "file" else "summary"] for change in changes]
    subjects += (_resource_name(host, each) for each in result["drifted"] if each["run"] == run["id"])
    name = f"regular run {run['id']} ({' '.join(run['playbooks'])}, by {run['user']})"
    if not run["playbooks"]:
        name = f"run of ansible-core ({run['id']})"
    hint = "" if lists_all else "; -v has details"
    return title("~", f"unrecorded {name}: {join_names(subjects)}{hint}", "changed")


def _with_certificates_joined(changes: Sequence[JsonObject]) -> Iterator[JsonObject]:
    """Yield `changes`. A renewal rewrites a certificate, its chain and its key, so those of a directory become one."""
    groups: dict[object, list[JsonObject]] = {}
    for position, change in enumerate(changes):
        is_renewed = change["path"].endswith(_CERTIFICATE_SUFFIXES) and change["attributes"] == ["content"]
        groups.setdefault(posixpath.dirname(change["path"]) if is_renewed else position, []).append(change)
    for first, *others in groups.values():
        paths = ", ".join(change["path"] for change in (first, *others))
        yield {**first, "summary": f"{paths}: content changed"} if others else first


def _unmanaged_lines(change: JsonObject, *, lists_all: bool) -> Iterator[Line]:
    sign, colour = _CHANGE_SIGNS[change["change"]]
    task = ""
    if change["written_by"]:
        task = f"written by {change['written_by']}"
    elif change["beside"]:
        task = f"beside {change['beside']}"
    text = f"unmanaged {change['summary']}" if change["kind"] == "file" else f"unmanaged: {change['summary']}"
    if change["kind"] == "package" and change["side_effects"] and not lists_all:
        text += f", with {pluralize(len(change['side_effects']), 'other change')}; -v lists them"
    yield title(sign, text, colour, task)
    if lists_all:
        yield from (detail(f"with {name}") for name in change["side_effects"])


def _upgrade_lines(upgrade: JsonObject, *, lists_all: bool) -> Iterator[Line]:
    packages, files = upgrade["packages"], upgrade["files"]
    versions = [f"{each['name']} {each['old'] or '(none)'} -> {each['new'] or '(none)'}" for each in packages]
    if len(packages) > 1:  # the title only names them, and their versions follow below it
        parts = [join_names([each["name"] for each in packages], 3)]
        details = [*versions, *files]
    else:
        parts = versions
        details = files
    if files:
        parts.append(f"{pluralize(len(files), 'file')} changed")
    if details and not lists_all:
        parts.append("-v lists them")
    day = f" on {upgrade['began'][:10]}" if upgrade["began"] else ""
    yield title("~", f"package upgrade{day}: {'; '.join(parts)}", "")
    if lists_all:
        yield from map(detail, details)


def _resource_name(host: str, resource: JsonObject) -> str:
    name = resource_name(resource["kind"], resource.get("label", resource["id"]))
    return name if resource["scope"] == host else f"{name} at {resource['scope']}"


def _summary(document: JsonObject) -> str:
    """Return the last line, which starts like `Drift on 1 of 3 hosts`."""
    totals = document["totals"]
    results = document["hosts"].values()
    statuses = Counter(result["status"] for result in results)
    probed_hosts = pluralize(statuses.pop("probed", 0), "host")
    unmanaged = document.get("unmanaged_changes")
    if totals["drifted"]:
        drifted_count = sum(bool(result["drifted"]) for result in results)
        verdict = f"Drift on {drifted_count} of {probed_hosts}"
    elif document["complete"] and not document["has_drift"]:  # a replaced host counts as drift
        verdict = f"No {'managed resource has drifted' if unmanaged else 'drift'} on {probed_hosts}"
    else:
        verdict = f"The drift check is incomplete. Checked {probed_hosts}"
    counts = ", ".join(f"{count} {_TOTALS[name]}" for name, count in totals.items() if count)
    summary = f"{verdict}: {counts or 'no resources found'}."
    if unmanaged:
        edited_hosts = pluralize(sum(bool(result.get("unmanaged")) for result in results), "host")
        summary += f" Found {pluralize(unmanaged, 'unmanaged change')} on {edited_hosts}."
    if unwatched := sum(bool(result.get("unwatched")) for result in results):
        summary += f" Unmanaged changes were not fully checked on {pluralize(unwatched, 'host')}."
    if other_hosts := ", ".join(f"{pluralize(count, 'host')} {status}" for status, count in statuses.items()):
        summary += f" Not checked: {other_hosts}."
    if (totals["drifted"] or unmanaged) and document["accepted"]:
        summary += " Accepted: the ledger now records the current state."
    return summary
