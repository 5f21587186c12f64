"""Convert a `Resource` to and from the JSON mapping in which a host sends or receives it.

For example:

    {"kind": "package", "id": "nginx", "change": "create", "before": null, "after": {"version": "1.24"}}

These mappings are not the ledger's entries. A host may be compromised, so every field that it sends is validated.
"""

from collections.abc import Callable
from functools import lru_cache
from typing import Any

from pyplay.base.source.shapes import is_list, is_map
from pyplay.ledger.resources.bounds import exceeded_bound
from pyplay.ledger.resources.contents import validate_contents
from pyplay.ledger.resources.kept import altered_attributes, validate_undo_data
from pyplay.ledger.resources.model import Change, Resource, ResourceId

_MAX_RESOURCES = 25_000
_MAX_ITEMS = 1_000
_MAX_ATTRIBUTES = 256
_MAX_TEXT = 8_192
_MAX_NAME = 64
_MAX_LISTING = 2_000_000

_VALID_EXISTENCE = {  # for each change, the valid pairs of (exists before, exists after)
    "none": ((True, True), (False, False)),
    "read": ((True, True), (False, False)),
    "create": ((False, True),),
    "update": ((True, True),),
    "replace": ((True, True),),
    "create_then_remove": ((True, True),),
    "remove": ((True, False),),
}
_CHANGES = {change.value: change for change in Change}


class BadResourceError(ValueError):
    """A host's list of resources is invalid. The message never quotes data from the host."""


def mapping_of(resource: Resource) -> dict[str, Any]:
    """Return a planned resource as JSON for its host, which compares it with the current state during an apply."""
    return {
        "kind": resource.id.kind,
        "id": resource.id.identity,
        "change": resource.change.value,
        "before": None if resource.before is None else dict(resource.before),
        "after": None if resource.after is None else dict(resource.after),
        "moving": resource.moving,
        **({"discards": resource.discards} if resource.discards else {}),
    }


def resources_of(mappings: object) -> tuple[Resource, ...]:
    """Return the resources that a host has sent. Raises BadResourceError."""
    if not is_list(mappings) or len(mappings) > _MAX_RESOURCES:
        raise BadResourceError(f"expected a list of at most {_MAX_RESOURCES} resources")
    resources = tuple(map(_resource, mappings))
    if reason := exceeded_bound(resources):
        raise BadResourceError(reason)
    return resources


def is_name(value: object) -> bool:
    """Whether `value` can name a kind or an attribute."""
    return isinstance(value, str) and len(value) <= _MAX_NAME and value.isascii() and value.isidentifier()


def _resource(fields: Any) -> Resource:
    if not is_map(fields):
        raise BadResourceError("each resource must be a mapping")
    change = fields.get("change")
    before = _attributes(fields.get("before"))
    after = before if fields.get("after") == before else _attributes(fields.get("after"))
    if not isinstance(change, str) or change not in _VALID_EXISTENCE:
        raise BadResourceError(f"'change' must be one of {', '.join(_VALID_EXISTENCE)}")
    if (before is not None, after is not None) not in _VALID_EXISTENCE[change]:
        raise BadResourceError(f"'before' and 'after' do not match the change '{change}'")
    lists: dict[str, Any] = {name: _list(fields[name], validate) for name, validate in _LISTS.items() if name in fields}
    return Resource(
        id=_resource_id(fields.get("kind"), fields.get("id")),
        change=_CHANGES[change],
        endpoint=_text(fields["endpoint"]) if fields.get("endpoint") else "",
        before=before,
        after=after,
        opaque=bool(fields.get("opaque")),
        exact=bool(fields.get("exact")),
        implied=bool(fields.get("implied")),
        undo_data=validate_undo_data(fields.get("kept")) | altered_attributes(before, after),
        contents=validate_contents(fields["contents"]) if "contents" in fields else None,
        members=_path_digests(fields["members"]) if "members" in fields else "",
        discards=str(fields.get("discards", ""))[:40],
        listing=_listing(fields["listing"]) if "listing" in fields else "",
        **lists,
    )


def _path_digests(value: Any) -> str:
    if not isinstance(value, str) or len(value) > _MAX_RESOURCES * 20:
        raise BadResourceError("'members' must be a string of digests")
    return value


def _listing(value: Any) -> str:
    if not isinstance(value, str) or len(value) > _MAX_LISTING:
        raise BadResourceError(f"'listing' must be a string of at most {_MAX_LISTING} characters")
    return value


def _list(value: Any, validate_item: Callable[[Any], Any]) -> tuple[Any, ...]:
    if not is_list(value) or len(value) > _MAX_ITEMS:
        raise BadResourceError(f"expected a list of at most {_MAX_ITEMS} items")
    return tuple(map(validate_item, value))


def _attributes(value: Any) -> dict[str, Any] | None:
    if value is None:
        return None
    if not is_map(value) or len(value) > _MAX_ATTRIBUTES:
        raise BadResourceError(f"'before' and 'after' must be null or mappings of at most {_MAX_ATTRIBUTES} attributes")
    _check_names(*value)
    return {
        name: attribute if attribute.__class__ is str and len(attribute) <= _MAX_TEXT else _attribute(attribute)
        for name, attribute in value.items()
    }


@lru_cache(64)  # most resources of a kind have the same attributes
def _check_names(*names: Any) -> None:
    for name in names:
        _name(name)


def _attribute(value: Any) -> Any:
    return list(_list(value, _scalar)) if isinstance(value, list) else _scalar(value)


def _scalar(value: Any) -> Any:
    if isinstance(value, str):
        is_valid = len(value) <= _MAX_TEXT
    else:
        is_valid = value is None or (isinstance(value, (int, float)) and abs(value) < 1 << 64)
    if not is_valid:
        raise BadResourceError(
            f"an attribute must be a number, a string of up to {_MAX_TEXT} characters, or a list of them"
        )
    return value


def _name(value: Any) -> str:
    if not is_name(value):
        raise BadResourceError("names of kinds and attributes may contain only letters, digits and underscores")
    return value


def _text(value: Any) -> str:
    if not isinstance(value, str) or not 0 < len(value) <= _MAX_TEXT or "\0" in value:
        raise BadResourceError(f"an identity or a path must be a string of 1 to {_MAX_TEXT} characters")
    return value


def _path(value: Any) -> str:
    if _text(value)[0] != "/":
        raise BadResourceError("paths must be absolute")
    return value


def _id(pair: Any) -> ResourceId:
    if not is_list(pair) or len(pair) != 2:
        raise BadResourceError("a reference to a resource needs its kind and its identity")
    return _resource_id(*pair)


def _resource_id(kind: Any, identity: Any) -> ResourceId:
    return ResourceId(kind, _path(identity)) if kind == "path" else ResourceId(_name(kind), _text(identity))


_LISTS: dict[str, Callable[[Any], Any]] = {
    **dict.fromkeys(("unknown", "moving", "derived", "wanted"), _name),
    **dict.fromkeys(("needs", "missing"), _id),
    **dict.fromkeys(("reads", "writes"), _path),
    "edit": _text,
}
