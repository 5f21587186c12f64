"""Describe the results of a drift check, as the data that `pyplay drift --json` prints."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from functools import partial
from typing import Any

from pyplay.base.config.settings import Settings
from pyplay.ledger.drift import EXISTS
from pyplay.ledger.model import CONTROLLER, Key, LedgerEntry
from pyplay.ledger.readings import expected_state
from pyplay.ledger.resources.model import ResourceId
from pyplay.ledger.shown import attributes_of
from pyplay.report import old_text
from pyplay.report.diffs import diff_text
from pyplay.report.masking import mask_value
from pyplay.state.inspection.watch_settings import unmatchable_patterns, unwatchable_paths, watched_roots
from pyplay.state.plan.model.removals import IS_PUBLIC
from pyplay.state.plan.render.access_lines import job_outline, public_lines
from pyplay.state.plan.render.host_names import host_groups
from pyplay.state.plan.render.private_files import counted, has_public_changes
lazy from pyplay.ledger.kinds.host_record import HostRecord
lazy from pyplay.run.project import Project
lazy from pyplay.state.inspection.comparing import Comparison
lazy from pyplay.state.inspection.machine_state import MachineState
lazy from pyplay.state.inspection.run_times import Visit

FORMAT_VERSION = 1

_Resource = dict[str, Any]
_REPLACED = (
    "this host name may now refer to a different machine, so its resources were not checked; "
    "if the host was rebuilt, apply its playbooks; if only its address changed, run `pyplay ledger rebind`"
)
_REBUILT = "the host was rebuilt, and this stack has not been applied since"
_NO_BASELINE = "unmanaged changes are not checked until an apply or `pyplay drift --accept` records a baseline"
_NO_ITEMS = (
    "accounts, keys and packages are not all compared until `pyplay drift --accept` records them; "
    "an apply does so too, unless an account was edited by hand"
)
_MASKED_IN_FULL = ("from_packages", "upgrades", "watched", "unwatched", "warnings", "runs", "accepted")
_COPIED_TREE = "rsync copied these files from another machine; run `pyplay plan` to check them"


class MachineReport:
    """One machine's part of the report."""

    def __init__(self) -> None:
        self.status = "probed"
        self.reason = ""
        self.stacks: set[str] = set()
        self._unchanged = 0
        self._drifted: list[_Resource] = []
        self._not_probed: list[_Resource] = []
        self._notes: list[_Resource] = []
        self.accepted: list[str] = []  # the names of what `--accept PATH` has accepted
        self._runs: dict[str, _Resource] = {}  # by id
        self._watched: dict[str, Any] = {}  # the keys about the watched directories

    def add_entry(
        self, entry: LedgerEntry, comparison: Comparison, diff: Mapping[str, Any], run: Visit | None = None
    ) -> None:
        """Add a resource. `diff` is unformatted, and empty unless the resource is an edited file."""
        if comparison.has_drifted:
            drift = _describe_drift(entry, comparison) | {"diff": diff, "run": run and run.id}
            self._drifted.append(_describe_entry(entry) | drift | {"managed_by": _manager(entry, comparison.names)})
            self.add_run(run)
        elif comparison.not_probed:
            self._not_probed.append(_describe_entry(entry) | comparison.not_probed._asdict())
        else:
            self._unchanged += 1
        if comparison.note:
            self._notes.append(_describe_entry(entry) | {"reason": comparison.note})

    def add_run(self, run: Visit | None) -> None:
        """Add the regular run that a change refers to."""
        if run is not None:
            self._runs[run.id] = {"id": run.id, "user": run.user, "playbooks": run.playbooks}

    def add_other_findings(self, answer: MachineState, settings: Settings, *, accepts_all: bool) -> None:
        """Add the rest of `answer`: a replaced machine, the `creates` and `removes` paths, and what is watched."""
        if answer.is_replaced:
            self.status, self.reason = "replaced", _REPLACED
        for path, is_done in answer.commands.items():
            key = Key(path.machine, "path", path.path or "(secret)")
            resource = _describe(key, [path.task], [path.host], [path.stack])
            # `is_done` is true if the command would still be skipped. If the path could not be read, it is the reason.
            if is_done is True:
                self._unchanged += 1
            elif is_done is False:
                reason = f"this path is the task's `{path.option}` argument, so the command would run again"
                self._add_without_attributes(resource, "gone" if path.option == "creates" else "appeared", reason)
            else:
                self._not_probed.append(resource | is_done._asdict())
        if answer.scan or answer.unwatched:
            self._add_watched(answer, settings, () if accepts_all else answer.new_roots)

    def _add_watched(self, answer: MachineState, settings: Settings, new_roots: Sequence[str]) -> None:
        """Add which directories are watched, and what is not. `new_roots` were scanned, but the baseline lacks them."""
        problems = list(answer.unwatched)
        warnings: list[str] = []
        watched: list[str] = []
        if any(root.startswith("/") for root in new_roots):
            problems.append(_NO_BASELINE)
        # Only items such as `user:` are new. An older pyplay took the baseline, so their files are compared instead.
        elif new_roots:
            warnings.append(_NO_ITEMS)
        if contents := answer.contents:
            warnings += unwatchable_paths(settings, contents.manifest, contents.missing)
            warnings += unmatchable_patterns(settings, contents.manifest)
            watched = watched_roots(settings, contents.manifest)
        self._watched = {"watched": watched, "unwatched": problems, "warnings": warnings}
        self.add_unmanaged([], [])

    def add_unmanaged(self, changes: Sequence[_Resource], upgrades: Sequence[_Resource]) -> None:
        """Add the unmanaged `changes` and the `upgrades`. Drop a note on a user's groups that a change repeats."""
        packaged = [path for upgrade in upgrades for path in upgrade["files"]]
        self._watched |= {"unmanaged": changes, "upgrades": upgrades, "from_packages": packaged}
        regrouped = {change["path"] for change in changes if "groups" in change["attributes"]}
        self._notes = [note for note in self._notes if f"{note['kind']}:{note['id']}" not in regrouped]

    def add_record(self, record: HostRecord) -> None:
        """Add that a rebuilt host lacks the stack of `record`, and the trees that were copied to the host."""
        host, stack = record.host, record.stack
        if record.rebuilt_since:
            self._add_without_attributes(_describe(Key(host, "stack", stack), [], [], [stack]), "gone", _REBUILT)
            self.stacks.add(stack)
        for dest, task in record.trees:
            tree = _describe(Key(host, "tree", dest), [task], [], [stack])
            self._not_probed.append(tree | {"reason": _COPIED_TREE, "missed": False})

    def _add_without_attributes(self, resource: _Resource, drift: str, reason: str) -> None:
        details: _Resource = {"drift": drift, "attributes": [], "reason": reason, "diff": {}, "managed_by": None}
        self._drifted.append(resource | details | {"run": None})

    def as_json(self) -> dict[str, Any]:
        """Return the machine's part of the document."""
        return {
            "status": self.status,
            "reason": self.reason,
            "unchanged": self._unchanged,
            "drifted": self._drifted,
            "not_probed": self._not_probed,
            **({"notes": self._notes} if self._notes else {}),
            **self._watched,
            **({"runs": [*self._runs.values()]} if self._runs else {}),
            **({"accepted": self.accepted} if self.accepted else {}),
            "stacks": sorted(self.stacks),
        }


def _describe(key: Key, tasks: Iterable[str], hosts: Iterable[str], stacks: Iterable[str]) -> _Resource:
    """Return the keys that every listed resource has."""
    scope, kind, identity = key
    return {
        "scope": scope,
        "kind": kind,
        "id": identity,
        "tasks": list(dict.fromkeys(tasks)),
        "for_hosts": sorted(set(hosts) - {scope}),
        "stacks": sorted(set(stacks)),
    }


def _describe_entry(entry: LedgerEntry) -> _Resource:
    claims = [claim for claim in entry.claims if not claim.implied] or entry.claims
    tasks = (claim.shown_name for claim in claims)
    hosts = (claim.host for claim in entry.claims)
    resource = _describe(entry.shown, tasks, hosts, (claim.stack for claim in claims))
    return resource if entry.label == resource["id"] else resource | {"label": entry.label}


def _describe_drift(entry: LedgerEntry, comparison: Comparison) -> _Resource:
    reason = {"reason": comparison.reason} if comparison.reason else {}
    if EXISTS in comparison.names:
        return {"drift": "gone" if comparison.observed is None else "appeared", "attributes": [], **reason}
    applied, now = (attributes_of(entry, state) or {} for state in (expected_state(entry), comparison.observed))
    attributes = [{"name": name, "applied": applied[name], "found": now[name]} for name in comparison.names]
    return {"drift": "changed", "attributes": attributes, **reason}


def _manager(entry: LedgerEntry, names: Collection[str]) -> dict[str, Any] | None:
    """Describe the last task that manages one of the drifted attributes `names`, unless its address is secret."""
    claims = [claim for claim in entry.claims if not claim.implied] or entry.claims
    managing = [claim for claim in claims if not set(names).isdisjoint(claim.watched)]
    claim = (managing or claims)[-1]
    if claim.secret:
        return None
    return {"stack": claim.stack, "host": claim.host, "address": claim.address, "in_loop": bool(claim.item)}


def document_of(machines: Mapping[str, MachineReport], *, accepted: bool) -> dict[str, Any]:
    """Return the whole report. Its secrets are not masked, and its diffs are unformatted."""
    hosts = {name: machines[name].as_json() for name in sorted(machines)}
    reports = hosts.values()
    replaced = any(report["status"] == "replaced" for name, report in hosts.items() if name != CONTROLLER)
    totals = {name: sum(len(report[name]) for report in reports) for name in ("drifted", "not_probed")}
    has_missed = any(resource["missed"] for report in reports for resource in report["not_probed"])
    return {
        "format_version": FORMAT_VERSION,
        "complete": not has_missed and all(report["status"] in ("probed", "replaced") for report in reports),
        "has_drift": replaced or bool(totals["drifted"] and not accepted),
        "unmanaged_changes": sum(len(report.get("unmanaged", ())) for report in reports),
        "accepted": accepted,
        "totals": {**totals, "unchanged": sum(report["unchanged"] for report in reports)},
        "hosts": hosts,
        "not_in_inventory": [],
    }


def masked(project: Project, document: dict[str, Any]) -> dict[str, Any]:
    """Mask the secrets in `document`, format its diffs, and return it with the groups of its hosts."""

    def hide(value: object) -> Any:
        project.secret_files.recognize(value)
        return mask_value(value, project.secrets.mask)

    for host_report in document["hosts"].values():
        host_report["reason"] = hide(host_report["reason"])
        for resource in (*host_report["drifted"], *host_report["not_probed"], *host_report.get("notes", ())):
            if "reason" in resource:
                resource["reason"] = hide(resource["reason"])
        for change in host_report.get("unmanaged", ()):
            for name in ("path", "summary", "side_effects", "written_by", "beside"):
                change[name] = hide(change[name])
        for name in host_report.keys() & _MASKED_IN_FULL:
            host_report[name] = hide(host_report[name])
        for resource in host_report["drifted"]:
            resource["diff"] = _shown_diff(project, ResourceId(resource["kind"], resource["id"]), resource["diff"])
            for attribute in resource["attributes"]:
                attribute.update(applied=hide(attribute["applied"]), found=hide(attribute["found"]))
    document |= host_groups(document["hosts"], project.inventory, project.secrets.mask)
    return {**document, "hides_old_text": True} if project.secret_files.has_hidden else document


def _shown_diff(project: Project, resource: ResourceId, diff: Mapping[str, Any]) -> str:
    """Return what may be shown of `diff`. No task of this run rendered either side, so both may hold old secrets."""
    is_private = not (project.shows_private_text or diff.get(IS_PUBLIC))
    public = public_lines([resource], project.clear_text)
    if is_private and not has_public_changes(text := diff_text(diff, safe=str), public):
        return counted(text, public)
    writer = old_text.Writer(outline=partial(job_outline, resource))
    shown = mask_value([project.secret_files.shown(diff, writer)], project.secrets.mask)
    text = diff_text(shown, safe=str, context=max(0, project.settings.diff_context))
    return counted(text, public) if is_private else text
