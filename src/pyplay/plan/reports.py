"""The steps of a plan or a run as the ledger sees them: keys and claims."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.ledger.claims import Report
from pyplay.ledger.drift import watched
from pyplay.ledger.model import IDENTITY, SELECTOR, Claim, Key
from pyplay.resources.model import Change, Resource
from pyplay.source.prefixes import short_name
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from pyplay.ledger.codec import Codec
    from pyplay.plan.model import Call, Step

_OF_THIS_CONTROLLER = ("_source", "_diff_limit")


@dataclass(frozen=True, slots=True, kw_only=True)
class Notes:
    """What one task has for the ledger: the `reports` that say something new, out of `seen`, and the machines met."""

    reports: tuple[Report, ...]
    seen: int
    machines: Mapping[str, Mapping[str, Any]]


def key_of(host: str, step: Step, resource: Resource) -> Key:
    """Return the key of a resource of a step of `host`."""
    return Key(resource.endpoint or step.scope or host, *resource.id)


def claimant_of(stack: str, host: str, step: Step) -> tuple[str, str, str, str]:
    """Return the `Claim.claimant` of a step of `host`."""
    return stack, host, step.address, step.key


def lasting_arguments(args: Mapping[str, Any]) -> dict[str, Any]:
    """Return `args` without what differs between two checkouts of one project."""
    dropped = (*_OF_THIS_CONTROLLER, "src") if "_source" in args else _OF_THIS_CONTROLLER
    return {name: value for name, value in args.items() if name not in dropped}


def reports_of(stack: str, host: str, step: Step, codec: Codec, *, with_blobs: bool = True) -> Iterator[Report]:
    """Yield a report for each resource that `step` manages. A call that failed reports only what it changed."""
    for call in step.calls:
        managed = [each for each in call.resources if each.change is not Change.READ]
        if not managed:
            continue
        args = lasting_arguments(call.args)
        if with_blobs:
            digest, blob = codec.arguments(args, call.secret)
        else:
            digest, blob = codec.arguments_digest(args, call.secret), b""
        direct = tuple(each.id for each in managed if not each.implied)
        edits = any("#" in each.identity and each.kind != "path" for each in direct)
        for resource in managed:
            if resource.changes or not call.failed:
                fields = {
                    "arguments": digest,
                    "present": resource.after is not None,
                    "watched": _not_ignored(watched(resource, short_name(call.module), args, edits=edits), step),
                    "implied": resource.implied,
                    "along": direct if resource.implied else (),
                    "secret": step.secret or (resource.implied and _hides_a_name(call)),
                }
                claim, tainted = _claim(stack, host, step, call, fields), step.tainted or call.failed
                yield Report(
                    key=key_of(host, step, resource), claim=claim, resource=resource, tainted=tainted, blob=blob
                )


def _not_ignored(attributes: tuple[str, ...], step: Step) -> tuple[str, ...]:
    ignored = step.lifecycle.get("ignore_changes", ())
    return () if "all" in ignored else tuple(name for name in attributes if name not in ignored)


def _hides_a_name(call: Call) -> bool:
    return any(name in each.secret for each in call.resources for name in (IDENTITY, SELECTOR))


def _claim(stack: str, host: str, step: Step, call: Call, fields: Mapping[str, Any]) -> Claim:
    return Claim(
        stack=stack,
        host=host,
        address=step.address,
        item=step.key,
        name=step.name,
        action=step.action,
        module=call.module,
        machine=step.scope or host,
        handler=step.handler,
        route=step.route,
        lifecycle=step.lifecycle,
        **fields,
    )
