"""Convert a plan to the JSON document that users see. It contains no secrets.

`pyplay plan --json` prints the document, and the text output is made from it. `docs/reference/plan-format.md` describes
its keys.

Hosts whose steps look the same are listed once, as one of its `groups`. Of a task with `no_log`, it shows that a path
is updated, for example, but not which path or how.
"""

from collections import Counter
from collections.abc import Callable, Collection, Mapping
from functools import partial
from typing import Any, cast

from pyplay.base.dataclass import replace
from pyplay.base.source.prefixes import HANDED_OVER_PREFIX
from pyplay.base.source.shapes import ModuleOptions, is_list, is_map
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import Address, stable_address
from pyplay.language.templating.unknowns.value import AFTER_APPLY
from pyplay.ledger.model import SECRET_TEXT
from pyplay.ledger.resources.contents import COUNTS
from pyplay.ledger.resources.model import DIGESTS, FILE_CONTENT, Change, Resource
from pyplay.report.masking import mask_texts
from pyplay.report.old_text import Writer
from pyplay.report.secret_files import SecretFiles
from pyplay.report.unified import line_changes
from pyplay.state.plan.model.reversibility import is_saved, why_irreversible
from pyplay.state.plan.model.steps import HostPlan, HostStatus, Plan, Step, Verdict, may_keep_content
from pyplay.state.plan.model.values import may_become
from pyplay.state.plan.render.access_lines import CRON_JOB
from pyplay.state.plan.render.arguments import ShownArguments
from pyplay.state.plan.render.overview import overview_document
from pyplay.state.plan.render.private_files import counted, has_public_changes, private_steps, public_lines_of
from pyplay.state.plan.render.removals_document import orphans_document, pending_work_document, removal_document
from pyplay.state.plan.render.secret_diffs import file_names
lazy from pyplay.state.plan.model.replacements import Replacement
lazy from pyplay.state.plan.model.schema import (
    AttributeDocument,
    DirectoryContents,
    GroupDocument,
    Hide,
    LossDocument,
    OverviewKeys,
    PlanDocument,
    ReplacementDocument,
    ResourceDocument,
    StepDocument,
    Totals,
)

FORMAT_VERSION = 1
TOTALS = ("create", "update", "replace", "remove", "unsettled", "may_change", "undecided", "actions", "unchanged")
HIDDEN = "(hidden by no_log)"
NO_UNDO_SUPPORT = "the module does not support undo"
_OMITTED = sentinel("_OMITTED")


def document_of(
    plan: Plan,
    hide: Hide,
    diff_text: Callable[[Any], str],
    files: SecretFiles,
    *,
    shows_private: bool = False,
    brief: bool = False,
) -> PlanDocument:
    """Return the document of `plan`. Hosts with the same steps are listed together as one group.

    `hide` masks the secrets in a value. `diff_text` turns a result's `diff` into a unified diff. `files` decides what
    a diff may show. Without `shows_private`, the lines of private files are only counted. If `brief` is true, the steps
    that are certain to change nothing are counted but not listed.
    """
    private = set[int]() if shows_private else private_steps(plan)
    groups = _host_groups(plan, hide, _diff_texts(plan, hide, diff_text, files, private), files, private, brief=brief)
    overview = {name: value for name, value in overview_document(plan.overview).items() if value}
    masked_overview: OverviewKeys = mask_texts(overview, hide)
    document: PlanDocument = {
        "format_version": FORMAT_VERSION,
        "complete": plan.is_complete and not plan.overview.unread_sources,
        "destroy": _if_set(plan.destroys),
        "hides_old_text": _if_set(files.has_hidden),
        "has_work": plan.has_work,
        "totals": {name: sum(group["totals"][name] * len(group["hosts"]) for group in groups) for name in TOTALS},
        "undecided_plays": [{"address": hide(play), "reason": hide(why)} for play, why in plan.undecided_plays.items()],
        "unreached": _if_set(hide(list(plan.unreached))),
        "skipped_hosts": _if_set(hide(plan.skipped_hosts)),
        "owed": _if_set(mask_texts(pending_work_document(plan.pending_work), hide)),
        **masked_overview,
        "orphans": orphans_document(plan.orphans, hide, diff_text, files.clear_text, shows_private=shows_private),
        "groups": groups,
    }
    return _without_omitted(document)


def _if_set[T](value: T | None) -> T:
    """Return the value of an optional key. If it is empty or false, `_without_omitted` will drop the key.

    An object can thus be written as one literal, which fixes the order of its keys and is type-checked.
    """
    return cast("T", value or _OMITTED)


def _without_omitted[T: Mapping[str, object]](document: T) -> T:
    return cast("T", {key: value for key, value in document.items() if value is not _OMITTED})


def _host_groups(
    plan: Plan,
    hide: Hide,
    diffs: Mapping[int, str],
    files: SecretFiles,
    private: Collection[int],
    *,
    brief: bool,
) -> list[GroupDocument]:
    """Return a group for each set of hosts whose steps look the same."""
    # Steps with equal JSON get the same number. Hosts are then grouped by their numbers, which are quick to compare.
    number_by_json: dict[str, int] = {}
    json_by_step: dict[int, StepDocument] = {}  # by the identity of the step
    number_by_step: dict[int, int] = {}
    groups: dict[tuple[HostStatus, tuple[int, ...]], GroupDocument] = {}
    unreached = set(plan.unreached)
    for name, host in plan.hosts.items():
        if name in unreached and not host.steps:
            continue
        listed = [step for step in host.steps if not (brief and _is_idle(step))]
        totals = _totals(host) if brief else {}  # hosts may also differ in the steps that are only counted
        for step in listed:
            if id(step) not in json_by_step:
                as_json = _step(
                    step,
                    hide,
                    diffs.get(id(step), ""),
                    files,
                    has_ledger=plan.ledger is not None,
                    is_private_file=id(step) in private,
                )
                if step.counts_as_work and (concurrency := plan.overview.restarts.get(stable_address(step.address))):
                    as_json["concurrency"] = {"at_once": concurrency.at_once, "hosts": concurrency.hosts}
                json_by_step[id(step)] = as_json
                number_by_step[id(step)] = number_by_json.setdefault(repr(as_json), len(number_by_json))
        step_numbers = [number_by_step[id(step)] for step in listed]
        key = host.status, (*totals.values(), *step_numbers)
        if key not in groups:
            steps = [json_by_step[id(step)] for step in listed]
            groups[key] = {"hosts": [], "status": host.status.value, "totals": _totals(host), "steps": steps}
        groups[key]["hosts"].append(hide(name))
    return list(groups.values())


def _is_idle(step: Step) -> bool:
    return step.is_idle and step.replacement is None


def _step(
    step: Step, hide: Hide, diff: str, files: SecretFiles, *, has_ledger: bool, is_private_file: bool
) -> StepDocument:
    """Return the JSON object for `step`."""
    files.recognize_keys([step.arguments, step.shown.arguments, step.shown.keywords])
    public_lines = public_lines_of(step, files.clear_text) if is_private_file else None
    arguments = ShownArguments(step, hide, public_lines)
    # The text of a file is left to its diff, which knows what to hide.
    with_text = not (_shows_all_text(step, diff) or step.keywords.hides_diff or files.includes(file_names(step)))
    describe = partial(
        _resource,
        arguments=arguments,
        files=files,
        hide=None if step.private else hide,
        has_ledger=has_ledger,
        lacks_undo=step.irreversible and traits_of(step.action).is_third_party,
        hides_text=is_private_file or _has_hidden_digest(step, hide),
    )

    def describe_change(resource: Resource) -> ResourceDocument:
        described = describe(resource)
        if _may_be_unchanged(step, resource):
            described["change"] = "none"
        return described

    resources = [resource for resource in step.resources if resource.change is not Change.READ]
    if step.replacement is not None or step.recreated:
        resources = [replace(resource, change=step.change_of(resource)) for resource in resources]
    may_remove = [
        describe(resource)
        for call in step.undecided.probes
        for resource in call.resources
        if resource.id.kind == "path" and resource.change is Change.REMOVE
    ]
    outlook = step.outlook
    preview = list(map(describe_change, outlook.preview))
    is_certain = step.settled and not step.harmless

    def public(text: str) -> str:
        return HIDDEN if step.private and text else hide(text)

    document: StepDocument = {
        "address": hide(step.address + step.key),
        "task": hide(step.title or step.name),
        "place": step.place,
        "private": _if_set(step.private),
        "item": _if_set(step.item + 1 if step.keywords.is_private_item else None),
        "module": step.action.removeprefix(HANDED_OVER_PREFIX),
        "subject": HIDDEN if step.private else arguments.subject(),
        "role": _if_set(hide(_role(step))),
        "arguments": _if_set(None if step.private else arguments.others(with_text=with_text)),
        "scope": hide(step.scope),
        "verdict": step.verdict.value,
        "settled": step.settled,
        "reason": public(step.reason),
        "condition": _if_set(step.undecided.condition and public(step.undecided.condition)),
        "decided_by": hide(step.undecided.decided_by),
        "harmless": step.harmless,
        "handler": step.keywords.handler,
        "open_ended": step.open_ended,
        "new": step.is_new,
        "standing": _if_set(step.standing),
        "on_device": _if_set(step.on_device),
        "resources": list(map(describe_change, resources)),
        "may_remove": _if_set(may_remove),
        "preview": _if_set(preview),
        "uncompared": _if_set(_has_uncompared_files(step)),
        "may_write": _if_set(step.may_write),
        "irreversible": _if_set(step.irreversible and has_ledger),
        "expected": _if_set(outlook.expected.value if outlook.expected and not is_certain else None),
        "assumed": _if_set(outlook.assumed),
        "quiet": _if_set(step.is_only_counted),
        "follows": _if_set(outlook.follows and hide(outlook.follows)),
        "removes": _if_set(outlook.removes),
        "declaration": _if_set(outlook.declaration and hide(outlook.declaration)),
        "replacement": step.replacement and _replacement(step.replacement, hide, private=step.private),
        "diff": hide(counted(diff, public_lines)) if public_lines else diff,
    }
    return _without_omitted(document)


def _may_be_unchanged(step: Step, resource: Resource) -> bool:
    """Whether `resource` is a file whose new content is unknown, and may equal what it has now.

    Such a file is shown as unchanged, unless its preview with the present values changes it, or its step uses a value
    that an earlier step is expected to change (`is_outdated`).
    """
    if not may_keep_content(resource) or step.is_uncertain or step.replacement or resource.id in step.recreated:
        return False
    is_updated_now = step.outlook.is_outdated or any(
        each.changes and not may_keep_content(each) for each in step.outlook.preview
    )
    return not is_updated_now and all(map(_may_be_empty, step.diffs))


def _may_be_empty(diff: Mapping[str, Any]) -> bool:
    """Whether the new text of `diff` may turn out to equal the old one, once its unknown parts are known."""
    before, after = diff.get("before"), diff.get("after")
    return not (isinstance(before, str) and isinstance(after, str)) or may_become(after, before)


def _has_hidden_digest(step: Step, hide: Hide) -> bool:
    """Whether a resource of `step`, such as a line, is named by the digest of a text that may not be shown.

    The name must then omit that digest, because a short secret could be guessed from it.
    """
    calls = (*step.calls, *step.undecided.probes)
    resources = (*step.outlook.preview, *(resource for call in calls for resource in call.resources))
    if all(resource.id.without_digest == resource.id.identity for resource in resources):
        return False
    arguments = [step.arguments, step.shown.arguments, list(step.diffs), *(call.args for call in calls)]
    return step.keywords.hides_diff or hide(arguments) != arguments


def _shows_all_text(step: Step, diff: str) -> bool:
    """Whether `diff` covers each file that `step` writes. It lacks a downloaded key, and the files of a checkout."""
    written_files = 0
    for resource in step.outlook.preview or step.resources:
        has_content = "content" in (resource.after or ()) or "content" in resource.unknown
        if resource.id.kind == "path" and resource.changes and has_content:
            written_files += 1
    files_in_diff = diff.count("\n+++ after")
    # `moving_source`: the content comes from a URL or a git branch, for example.
    return files_in_diff >= max(written_files, 1) and not traits_of(step.action).moving_source


def _role(step: Step) -> str:
    """Return the role of the step's task, or ""."""
    role, separator, _ = step.name.partition(" : ")
    return role if separator and Address(step.address).within_roles else ""


def _has_uncompared_files(step: Step) -> bool:
    """Whether `step` may write files whose state the plan has not recorded. Most undecided steps have such a record."""
    traits = traits_of(step.action)
    is_unexamined = step.verdict is Verdict.UNDECIDED and not (step.harmless or step.undecided.probes or step.calls)
    return is_unexamined and (traits.whole_file or traits.edits_file)


def _diff_texts(
    plan: Plan,
    hide: Hide,
    diff_text: Callable[[Any], str],
    files: SecretFiles,
    private: Collection[int],
) -> dict[int, str]:
    """Return the diffs by the identity of their step.

    A diff of a `private` step is not masked unless it has public lines. The caller must then only count its lines.
    """
    steps = {id(step): step for host in plan.hosts.values() for step in host.steps if step.diffs and not step.private}
    texts: dict[int, str] = {}
    for key, step in steps.items():
        writer = Writer(step.action, step.arguments)
        diffs = [without_unknown_deletions(diff) for diff in _informative_diffs(step)]
        if key in private:  # its lines are only counted, unless some are public
            texts[key] = diff_text(diffs)
            public = public_lines_of(step, files.clear_text)
            if not has_public_changes(texts[key], public):
                continue
            if public.syntax is CRON_JOB:  # `counted` shows no argument that may be an old secret
                texts[key] = hide(texts[key])
                continue
        texts[key] = diff_text(hide([files.shown(diff, writer) for diff in diffs]))
    return texts


def without_diffs(document: Any) -> Any:
    """Return a plan's document, or a piece of it, without diffs and arguments, which show the contents of files."""
    if is_list(document):
        return list(map(without_diffs, document))
    if not is_map(document):
        return document
    kept = (key for key in document if key not in ("hides_old_text", "arguments"))
    return {key: "" if key == "diff" else without_diffs(document[key]) for key in kept}


def _informative_diffs(step: Step) -> list[Mapping[str, Any]]:
    """Return the diffs of `step`, without those that repeat the attributes of its resources."""
    if not step.outlook.preview and all(resource.change is Change.READ for resource in step.resources):
        return list(step.diffs)
    # A diff of two mappings only compares attributes. A `prepared` one is a module's own summary, such as apt's.
    return [diff for diff in step.diffs if not (isinstance(diff.get("after"), Mapping) or "prepared" in diff)]


def _replacement(replacement: Replacement, hide: Hide, *, private: bool) -> ReplacementDocument:
    return {
        "sure": replacement.sure,
        "removes_first": replacement.removes_first,
        "notes": [HIDDEN] if private and replacement.notes else hide(list(replacement.notes)),
        "removals": [removal_document(removal, hide) for removal in replacement.removals],
    }


def _resource(
    resource: Resource,
    arguments: ShownArguments,
    files: SecretFiles,
    hide: Hide | None,
    *,
    has_ledger: bool,
    lacks_undo: bool,
    hides_text: bool,
) -> ResourceDocument:
    """Describe a resource and the attributes that change. If `hide` is None (`no_log`), omit all names and values.

    `lacks_undo` says that its module cannot revert what the step does. `hides_text` says that the step's text is not
    shown in full.
    """
    described: ResourceDocument = {
        "kind": resource.id.kind,
        "id": HIDDEN,
        "endpoint": "",
        "change": resource.change.value,
        "cause": resource.cause,
        "implied": resource.implied,
        "attributes": [],
    }
    loses_content = has_ledger and resource.undo_data.get("content") is False
    exists_now = resource.before is not None  # nothing is lost with what an earlier step creates
    if exists_now and resource.id.kind == "path" and (resource.change is Change.REMOVE or loses_content):
        described["loss"] = _loss(resource, has_ledger=has_ledger)
        if described["loss"]["undoable"] and (loss := resource.undo_data.get("loss")):
            described["irreversible"] = loss
    elif (exists_now or "loss" in resource.undo_data) and has_ledger and (reason := why_irreversible(resource)):
        described["irreversible"] = reason
    elif has_ledger and lacks_undo and resource.changes:
        described["irreversible"] = NO_UNDO_SUPPORT
    if hide is None:
        return described
    attributes = _changing_attributes(resource, arguments.requested(resource), files, hide) if resource.changes else []
    identity = resource.id.identity
    if hides_text or SECRET_TEXT in resource.secret:
        identity = resource.id.without_digest
    return {**described, "id": hide(identity), "endpoint": hide(resource.endpoint), "attributes": attributes}


def _changing_attributes(
    resource: Resource, requested: ModuleOptions, files: SecretFiles, hide: Hide
) -> list[AttributeDocument]:
    """Describe the attributes that change or may.

    Those in `resource.moving` get whatever is the newest value, as a package's version does with `state: latest`.
    """
    before = resource.before or {}
    after = resource.after or {}
    old = files.shown_before(resource)
    unknown = set(resource.unknown)
    moving = set(resource.moving)
    names = [name for name in after if before.get(name) != after[name] or name in moving]
    attributes: list[AttributeDocument] = [
        {
            "name": hide(name),
            "before": None if name in DIGESTS else hide(old.get(name)),  # short secrets can be guessed from digests
            "after": None if name in DIGESTS else hide(after.get(name)),
            "unknown": name in unknown,
            "moving": name in moving,
            "requested": _if_set(requested.get(name)),
        }
        for name in dict.fromkeys((*names, *resource.unknown))
        if name != FILE_CONTENT
    ]
    return list(map(_without_omitted, attributes))


def _loss(path: Resource, *, has_ledger: bool) -> LossDocument:
    """Describe what is lost when `path` is removed or overwritten."""
    kind = (path.before or {}).get("type")
    contents = path.contents or {}  # of a directory
    counts: DirectoryContents = {}
    for name in (*COUNTS, "complete"):
        if name in contents:
            counts[name] = contents[name]
    return {"type": kind, "undoable": has_ledger and is_saved(path), "contents": counts or None}


def _totals(host: HostPlan) -> Totals:
    """Count what an apply would do on `host`. It skips a host that could not be planned."""
    if host.status is not HostStatus.PLANNED:
        return dict.fromkeys(TOTALS, 0)
    counts: Counter[str] = Counter()
    for step in host.steps:
        if step.replacement is not None:
            counts["actions"] += step.replacement.actions
            if step.replacement.change is Change.UPDATE:  # otherwise its removals are part of a "replace"
                counts["remove"] += sum(removal.changes for removal in step.replacement.removals)
        if step.verdict in (Verdict.NONE, Verdict.CHANGE):
            resources = (each for each in step.resources if each.change is not Change.READ)
            changes = [Change.NONE if _may_be_unchanged(step, each) else step.change_of(each) for each in resources]
            changes = changes or [Change.NONE]  # a step without resources counts once
            counts.update(total_of(change, settled=step.settled) for change in changes)
        elif step.counts_as_work:  # an action or an undecided step, unless it is harmless
            counts["actions" if step.verdict is Verdict.ACTION else "undecided"] += 1
    return {name: counts[name] for name in TOTALS}


def total_of(change: Change, *, settled: bool) -> str:
    """Return the name of the counter in `TOTALS` to which a change adds."""
    if change is Change.NONE:
        return "unchanged" if settled else "may_change"
    if not settled and change in (Change.CREATE, Change.UPDATE):
        return "unsettled"
    return "replace" if change is Change.CREATE_THEN_REMOVE else change.value


def without_unknown_deletions(diff: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return `diff` without the old lines for which a placeholder may stand, so that only known changes are left.

    A plan writes a placeholder for text that it cannot know. That may be one word or, after `{% if unknown %}`, all the
    rest of the file. A plain diff would show the lines that stand there now as deleted, although they will probably
    stay.
    """
    before = diff.get("before")
    after = diff.get("after")
    if not (before and isinstance(before, str) and isinstance(after, str) and AFTER_APPLY in after):
        return diff
    if may_become(after, before):  # the file may stay exactly as it is, so the diff is empty
        return {**diff, "before": after}
    old = before.splitlines(keepends=True)
    new = after.splitlines(keepends=True)
    shown: list[str] = []
    for _, start, end, new_start, new_end in line_changes(old, new):
        shown += _old_lines_to_show(old[start:end], new[new_start:new_end])
    return {**diff, "before": "".join(shown)}


def _old_lines_to_show(old: list[str], new: list[str]) -> list[str]:
    """Return what to show of the lines `old`, which `new` replaces. A line of `new` in the result becomes context."""
    unknown = [line for line in new if AFTER_APPLY in line]
    if not (old and unknown):
        return old
    # Known lines before the placeholder replace the old ones that begin alike, as `port=81` does `port=80`.
    known = new[: new.index(unknown[0])]
    replaced = [line for line, successor in zip(old, known, strict=False) if line.strip()[:3] == successor.strip()[:3]]
    # A line with a placeholder is no known change if the text before the placeholder is already there.
    old_text = "".join(old)
    unchanged = [line for line in unknown if line.partition(AFTER_APPLY)[0] in old_text]
    return [*replaced, *unchanged]
