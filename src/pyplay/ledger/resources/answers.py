"""Cross-check the resources that a host reports against the module call that the worker sent.

A compromised host could otherwise put resources that the task never named into a plan, or into the ledger. It might
answer a task that creates a user by saying that it has created a package, which a later prune would then remove.
"""

from collections.abc import Sequence

from pyplay.base.source.shapes import ModuleOptions, ResultView, is_scope_name
from pyplay.ledger.resources.entries import BadResourceError
from pyplay.ledger.resources.model import DIGESTS, Change, Resource
lazy from pyplay.ledger.resources.declarations import DesiredResources

_IMPLIED_KINDS = ("path", "group")  # any module may affect these, such as a new user's home and group


def check_consistent(resources: Sequence[Resource], result: ResultView, endpoint: str) -> None:
    """Raise BadResourceError unless `resources` agree with the call's `result` and belong to its `endpoint`."""
    for resource in resources:
        if resource.changes and not result.get("changed") and not result.get("failed"):
            raise BadResourceError("a resource changes, but the result says 'changed: false'")
        if resource.endpoint != endpoint:
            raise BadResourceError("a resource has an endpoint that the task does not name")


def check_kinds(resources: Sequence[Resource], kind: str) -> None:
    """Raise BadResourceError if the module reports a kind of resource that it does not manage.

    `kind` is the kind that the module manages, or "" if it manages nothing. Any kind may be reported as a read.
    """
    allowed = (kind, *_IMPLIED_KINDS) if kind else ()
    if any(resource.id.kind not in allowed and resource.change is not Change.READ for resource in resources):
        raise BadResourceError("a resource is of a kind that the module does not manage")


def check_declared(resources: Sequence[Resource], desired: DesiredResources) -> None:
    """Raise BadResourceError unless `resources` are the ones that a third-party module's arguments name."""
    check_kinds(resources, desired.kind)
    if desired.endpoint and not is_scope_name(desired.endpoint):
        raise BadResourceError("the endpoint is not a valid name")
    names = {*desired.names, desired.file or None}
    for resource in resources:
        name = resource.id.identity.partition("#")[2] if desired.file else resource.id.identity
        # An endpoint, such as a database server, is shared with other hosts. Implied resources are not allowed there.
        is_shared = desired.endpoint and resource.change is not Change.READ
        must_be_named = is_shared or (resource.id.kind == desired.kind != "path" and not resource.implied)
        if must_be_named and (resource.id.kind != desired.kind or name not in names):
            raise BadResourceError("the task's arguments do not name one of the resources")


def check_unaltered(resources: Sequence[Resource], args: ModuleOptions) -> None:
    """Raise BadResourceError if an attribute's new value differs from the option of the same name."""
    for resource in resources:
        if not resource.changes or resource.implied:
            continue
        for name, value in (resource.after or {}).items():
            requested = args.get(name)
            comparable = type(requested) is type(value) or (isinstance(requested, str) and isinstance(value, str))
            if comparable and requested != value and name not in (*DIGESTS, *resource.moving):
                raise BadResourceError(f"the attribute '{name}' does not match the option's value")
