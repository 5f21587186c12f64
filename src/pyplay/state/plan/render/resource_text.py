"""Put one resource of a plan's document into words: its name, and what changes in it.

Without -v, a new path or package takes one line, as in `+ path /srv/app (directory, mode 0750)`.
"""

import json
from collections.abc import Iterator

from pyplay.ledger.resources.contents import describe_contents
from pyplay.ledger.resources.model import resource_name
from pyplay.state.plan.render.lines import INDENT, Line, detail
lazy from pyplay.state.plan.model.schema import AttributeDocument, LossDocument, ResourceDocument, StepDocument


def described(resource: ResourceDocument, step: StepDocument, *, is_brief: bool) -> tuple[str, list[Line]]:
    """Return what follows the sign of `resource`, and the lines below that."""
    endpoint = f"at {resource['endpoint']}" if resource["endpoint"] else ""
    name = " ".join(filter(None, (resource_name(resource["kind"], resource["id"]), endpoint)))
    has_text = bool(step["diff"] or "content" in step.get("arguments", ()))
    attributes = [each for each in resource["attributes"] if each["name"] != "content" or not has_text]
    lines = list(_loss_lines(resource))
    if is_brief and resource["change"] == "create":
        attributes = [each for each in attributes if _is_worth_showing(each, has_text=has_text)]
        if attributes and resource["kind"] in ("path", "package"):
            return f"{name} ({', '.join(map(_in_few_words, attributes))})", lines
    return name, [*lines, *(detail(_format_attribute(each)) for each in attributes)]


def _loss_lines(resource: ResourceDocument) -> Iterator[Line]:
    if reason := resource.get("irreversible"):
        yield detail(f"cannot be undone: {reason}")
    elif loss := resource.get("loss"):
        is_overwritten = resource["change"] != "remove"
        text = "cannot be undone: the current content cannot be backed up" if is_overwritten else format_loss(loss)
        yield Line(INDENT + text, exact=True)


def format_loss(loss: LossDocument) -> str:
    """Return what is lost with a path, and whether that can be undone."""
    what = describe_contents(loss["contents"]) if loss["contents"] else f"a {loss['type']}"
    return f"{what}; {'can' if loss['undoable'] else 'cannot'} be undone"


def _is_worth_showing(attribute: AttributeDocument, *, has_text: bool) -> bool:
    """Whether an attribute of a new resource tells a reader anything. That its uid is unknown does not."""
    if attribute["name"] == "content":
        return attribute["unknown"]
    if attribute["name"] == "type" and attribute["after"] == "file":
        return not has_text
    return not attribute["unknown"] or "requested" in attribute


def _in_few_words(attribute: AttributeDocument) -> str:
    if attribute["name"] == "type":
        return format_value(attribute["after"])
    return _format_attribute(attribute).replace(": ", " ", 1)


def _format_attribute(attribute: AttributeDocument) -> str:
    name = attribute["name"]
    if name in ("content", "password") and not attribute["unknown"]:
        return f"{name}: (not shown)"
    before = "" if attribute["before"] is None else f"{format_value(attribute['before'])} -> "
    if "requested" in attribute:
        return f"{name}: {before}{format_value(attribute['requested'])} (the full value is known after apply)"
    if attribute["unknown"]:
        return f"{name}: {before}(known after apply)"
    newest = " (currently the latest)" if attribute["moving"] else ""  # as with `state: latest`
    return f"{name}: {before}{format_value(attribute['after'])}{newest}"


def format_value(value: object) -> str:
    """Return the value of an attribute for display."""
    return value if isinstance(value, str) and value else json.dumps(value, ensure_ascii=False)
