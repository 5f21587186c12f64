"""Convert the steps of a plan or run into reports for the ledger.

One step may give many: `apt: {name: nginx}` reports nginx, and each dependency as an implied resource. Each report has
a claim, which holds all that is needed to check or remove the resource without the playbook: the module, its arguments,
and its route.

A step that cannot be undone, such as a command, gets a report too, although it has no resource (`action_report`).
"""

from collections.abc import Iterator, Mapping
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.shapes import ModuleOptions
from pyplay.ledger.claims import Report
from pyplay.ledger.codec import RowCodec, portable_arguments
from pyplay.ledger.drift import is_pinned, watched_attributes
from pyplay.ledger.location import path_in_project
from pyplay.ledger.model import ACTION, IDENTITY, SECRET_TEXT, SELECTOR, Claim, Key
from pyplay.ledger.resources.bounds import sources_of_implied
from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.state.plan.model.steps import Basis, Call, Step
from pyplay.state.plan.model.traits import PATH_IN_COMMAND, paths_in, restarts


def key_of(host: str, step: Step, resource: Resource) -> Key:
    """Return the ledger key of `resource`, which belongs to a `step` of `host`."""
    return Key(resource.endpoint or step.scope or host, *resource.id)


def claimant_of(stack: str, host: str, step: Step) -> tuple[str, str, str, str]:
    """Return who makes the claims of `step`: its stack, host, task and loop item (see `Claim.claimant`)."""
    return stack, host, step.address, step.key


def reports_of(
    stack: str, host: str, step: Step, codec: RowCodec, *, sources: str = "", with_blobs: bool = True
) -> Iterator[Report]:
    """Yield a report for each resource that `step` manages. A call that failed reports only what it changed.

    `sources` identifies the inventory. Without `with_blobs`, the reports have only the digest of the arguments, and not
    their stored form.
    """
    # The resources that the step replaces, or applies again because they cannot be removed.
    replaced = step.replacement.resources | step.replacement.reapplied if step.replacement else ()
    for call in step.calls:
        managed = [resource for resource in call.resources if resource.change is not Change.READ]
        if not managed:
            continue
        args = portable_arguments(call.args)
        if with_blobs:
            digest, blob = codec.arguments(args, call.secret)
        else:
            digest = codec.arguments_digest(args, call.secret)
            blob = b""
        named = [resource.id for resource in managed if not resource.implied]
        tainted = step.ending.tainted or call.failed

        # An implied resource is linked to the named ones that it came along with. That link may reveal a secret name.
        has_implied = len(named) < len(managed)
        along = sources_of_implied(managed) if has_implied else ()
        has_secret_source = has_implied and _has_secret_identity(call)

        # These decide which attributes can drift. The identity of a line or block is `FILE#SELECTOR`.
        edits_lines = any("#" in identity and kind != "path" for kind, identity in named)
        pins_version = any(map(_has_version, managed)) and is_pinned(args)

        for resource in managed:
            if call.failed and not resource.changes:
                continue
            watched = watched_attributes(
                resource, short_name(call.module), args, edits=edits_lines, pinned=pins_version
            )
            fields = {
                "arguments": digest,
                "sources": sources,
                "present": resource.after is not None,
                "watched": _not_ignored(watched, step),
                "implied": resource.implied,
                "along": along if resource.implied else (),
                "secret": step.secret or (resource.implied and has_secret_source),
                "place": task_place(step) if _is_name_secret(resource, step) else "",
            }
            claim = _claim(stack, host, step, call, fields)
            key = key_of(host, step, resource)
            replaces = resource.id in replaced
            yield Report(key=key, claim=claim, resource=resource, tainted=tainted, replaces=replaces, blob=blob)


def paths_named(args: ModuleOptions) -> tuple[str, ...]:
    """Return the absolute paths among `args`, and those in their command line."""
    line = str(args.get("_raw_params") or args.get("cmd") or args.get("argv") or "")
    return tuple(dict.fromkeys(paths_in({**args, "_raw_params": PATH_IN_COMMAND.findall(line), "cmd": None})))


def paths_used(step: Step) -> tuple[str, ...]:
    """Like `paths_named`, for `step`, and with the files into which a command redirects its output."""
    args = step.arguments or step.shown.arguments or {}
    return paths_named(
        {name: value.replace(">", " ") if isinstance(value, str) else value for name, value in args.items()}
    )


def action_digest(step: Step, codec: RowCodec) -> str:
    """Return a keyed digest of the module and the arguments of `step`."""
    return codec.digest(ascii([step.action, step.arguments or step.shown.arguments or {}]), secret=True)[:20]


def action_report(stack: str, host: str, step: Step, codec: RowCodec) -> Report:
    """Return the report of a step that cannot be undone, such as a command.

    It has a made-up resource of the kind `ACTION`. Its attributes say whether the step reported a change, and whether
    it restarts a service. `needs` has the paths that the arguments name, and `writes` that of `creates`.
    """
    args = {} if step.private else step.arguments or {}
    resource = Resource(
        id=ResourceId(ACTION, short_name(step.action)),
        change=Change.NONE,
        after={"reported": step.irreversible, "restarts": restarts(args), "digest": action_digest(step, codec)},
        needs=tuple(ResourceId("path", path) for path in paths_named(args)),
        writes=tuple(paths_in({"creates": (step.arguments or {}).get("creates")})),
    )
    task = replace(step, key="", route={})  # the items of a loop share one claim
    fields = {"secret": step.secret, "place": task_place(task) if step.private else ""}
    claim = _claim(stack, host, task, Call(module=step.action, args={}), fields)
    return Report(key=key_of(host, step, resource), claim=claim, resource=resource)


def planned_reports(basis: Basis, host: str, step: Step, codec: RowCodec, sources: str = "") -> Iterator[Report]:
    """Yield the reports of a plan's `step`, bound to the machine that answered while the plan was made."""
    binding = basis.machines.get(step.scope or host, {}).get("binding", "")
    for report in reports_of(basis.stack, host, step, codec, sources=sources):
        yield replace(report, claim=replace(report.claim, binding=binding))


def _has_version(resource: Resource) -> bool:
    return "version" in (resource.after or ()) or "version" in resource.unknown


def _not_ignored(attributes: tuple[str, ...], step: Step) -> tuple[str, ...]:
    """Return `attributes` without those that the task lists under `ignore_changes`."""
    ignored = step.lifecycle.get("ignore_changes", ())
    if "all" in ignored:
        return ()
    return tuple(name for name in attributes if name.partition(":")[0] not in ignored)  # `groups:adm` is `groups`


def _is_name_secret(resource: Resource, step: Step) -> bool:
    """Whether the resource's name is hidden: all of it (`IDENTITY`), or the part that selects a secret line."""
    if IDENTITY in resource.secret:
        return True
    return SELECTOR in resource.secret and (step.private or SECRET_TEXT in resource.secret)


def task_place(step: Step) -> str:
    """Return a text such as `site.yml:7, item 2`, which is the same in every checkout."""
    path_and_line, _, _column = step.place.rpartition(":")
    path, _, line = path_and_line.rpartition(":")
    if not path:
        return ""
    text = f"{path_in_project(path)}:{line}"
    if step.key or step.keywords.is_private_item:
        text += f", item {step.item + 1}"
    return text


def _has_secret_identity(call: Call) -> bool:
    return any(name in resource.secret for resource in call.resources for name in (IDENTITY, SELECTOR))


def _claim(stack: str, host: str, step: Step, call: Call, fields: Mapping[str, Any]) -> Claim:
    return Claim(
        stack=stack,
        host=host,
        address=step.address,
        item=step.key,
        name=step.name,
        # If only the resource makes the claim secret, the task's name is still safe to show.
        title=step.title or (step.name if fields["secret"] and not step.secret else ""),
        notify=step.notify,
        action=step.action,
        module=call.module,
        machine=step.scope or host,
        binding=call.binding,
        handler=step.keywords.handler,
        route=step.route,
        lifecycle=step.lifecycle,
        **fields,
    )
