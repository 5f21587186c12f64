"""Show the many similar resources of one task as one, so that a tree of files does not fill a plan's text.

Copying 300 new files gives one line: `+ path /srv/www/… (300 similar; -v lists them)`.

Resources are similar if they get the same change with the same attributes. Unless they are new files, they also need
the same diff and arguments. Removals are never collapsed. The input and the output are steps of the plan's document.
"""

from __future__ import annotations

import json
import posixpath
import re
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from functools import reduce
from itertools import groupby
from typing import NamedTuple

from pyplay.base.shortening import common_start
from pyplay.ledger.resources.model import ResourceId
from pyplay.state.plan.render.access_lines import controls_access
lazy from pyplay.state.plan.model.schema import ResourceDocument, StepDocument

_MAX_LISTED = 10
_FILE_HEADER = re.compile(r"^(?=--- before.*\n\+\+\+ after)", re.MULTILINE)
_NEW_FILE = re.compile(r"--- before\n(?P<source>.*)")  # the second line of the header names the file's source


class _SplitStep(NamedTuple):
    """A step, taken apart by resource."""

    step: StepDocument
    resources: list[tuple[str, ResourceDocument]]  # pairs of a `_similarity_key` and a resource
    diffs: Mapping[str, Sequence[str]]  # by the id of the resource


def folded(steps: Sequence[StepDocument]) -> Iterator[StepDocument]:
    """Yield `steps`, with one resource or step in place of each large set of similar ones."""
    for _, steps_of_task in groupby(steps, lambda step: (step["place"], step["task"], step["scope"])):
        split_steps = list(map(_split, steps_of_task))
        similar: defaultdict[str, list[ResourceDocument]] = defaultdict(list)
        for split in split_steps:
            for key, resource in split.resources:
                similar[key].append(resource)
        large_sets = {key: resources for key, resources in similar.items() if key and len(resources) > _MAX_LISTED}
        collapsed_steps = [_collapse(split, large_sets) for split in split_steps]
        yield from _without_repeated_errors([step for step in collapsed_steps if step])


def _split(step: StepDocument) -> _SplitStep:
    diffs = _diffs_by_resource(step)
    resources = [(_similarity_key(step, resource, diffs), resource) for resource in step["resources"]]
    return _SplitStep(step, resources, diffs)


def _diffs_by_resource(step: StepDocument) -> dict[str, list[str]]:
    """Split the diff of `step` by file. The diffs of new files, and of unknown ones, are under the key ""."""
    ids = [resource["id"] for resource in step["resources"] if not resource["implied"]]
    known_ids = set(ids)
    diffs: defaultdict[str, list[str]] = defaultdict(list)
    for text in filter(None, _FILE_HEADER.split(step["diff"])):
        name = text.partition("\n")[0].removeprefix("--- before: ")
        if len(ids) == 1:  # the diff can only be about that one, whatever its header says
            name = ids[0]
        diffs[name if name in known_ids else ""].append(text)
    return dict(diffs)


def _similarity_key(step: StepDocument, resource: ResourceDocument, diffs: Mapping[str, Sequence[str]]) -> str:
    """Return a text that is equal for similar resources, or "" if `resource` must be listed."""
    change = resource["change"]
    if step["verdict"] not in ("none", "change") or step["replacement"] or change not in ("none", "create", "update"):
        return ""
    if change == "create" and resource["kind"] != "path":  # the name of a package or user is what a reviewer reads
        return ""
    if controls_access(ResourceId(resource["kind"], resource["id"])):
        return ""
    # The first two lines of a diff name the file, so they are not compared.
    bodies = [] if change == "create" else [text.split("\n", 2)[-1] for text in diffs.get(resource["id"], ())]
    changes_content = any(attribute["name"] == "content" for attribute in resource["attributes"])
    if change == "update" and changes_content and not bodies:  # without a diff, the changes cannot be compared
        return ""
    same = (resource[name] for name in ("kind", "endpoint", "change", "cause", "attributes"))
    arguments = None if change == "create" else step.get("arguments")
    return json.dumps([*same, step["settled"], bodies, arguments])


def _collapse(split: _SplitStep, large_sets: Mapping[str, Sequence[ResourceDocument]]) -> StepDocument | None:
    """Return the step without the resources that another one stands for, or None if none is left.

    The first resource of each of the `large_sets` stands for all. The content of collapsed new files is not shown.
    """
    collapsed = [resource for key, resource in split.resources if key in large_sets]
    if not collapsed:
        return split.step
    resources: list[ResourceDocument] = []
    diffs: list[str] = []
    for key, resource in split.resources:
        if key not in large_sets:
            resources.append(resource)
            diffs += split.diffs.get(resource["id"], ())
        elif resource is large_sets[key][0]:
            attributes = [attribute for attribute in resource["attributes"] if attribute["name"] != "content"]
            resources.append({**resource, "id": _common_name(large_sets[key]), "attributes": attributes})
            if resource["change"] != "create":
                diffs += split.diffs.get(resource["id"], ())
    if not resources:
        return None
    has_new_files = any(resource["change"] == "create" for resource in collapsed)
    # A new file's diff does not name the destination. But a copied tree keeps its file names.
    listed_names = {posixpath.basename(resource["id"]) for resource in resources}
    for text in split.diffs.get("", ()):
        header = _NEW_FILE.match(text)
        if not (has_new_files and header) or posixpath.basename(header["source"]) in listed_names:
            diffs.append(text)
    arguments = {} if has_new_files else split.step.get("arguments", {})  # each has its own source
    return {**split.step, "resources": resources, "arguments": arguments, "diff": "".join(diffs)}


def _common_name(resources: Sequence[ResourceDocument]) -> str:
    prefix = reduce(common_start, (resource["id"] for resource in resources))
    directory = prefix[: prefix.rfind("/") + 1]
    return f"{directory}… ({len(resources):,} similar; -v lists them)"


def _without_repeated_errors(steps: Sequence[StepDocument]) -> Iterator[StepDocument]:
    """Yield the steps of one task. If many of its items have errors that are tolerated, the first stands for all."""
    errors = [step for step in steps if step["verdict"] == "tolerated"]
    for step in steps:
        if step["verdict"] != "tolerated" or len(errors) <= _MAX_LISTED:
            yield step
        elif step is errors[0]:
            yield {**step, "subject": f"{step['subject']} and {len(errors) - 1:,} more; -v lists them"}
