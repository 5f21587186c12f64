"""Fold the similar entries of one task into one, so that a tree of files does not fill a plan's text.

Entries are similar if they make the same change with the same attributes and, unless they create a file, the same diff.
Removals are never folded. The input and the output are steps of the plan's document (see `document`).

Copying 300 new files gives one entry: `+ path /srv/www/… (300 alike; -v lists them)`.
"""

from __future__ import annotations

import json
import posixpath
import re
from collections import defaultdict
from itertools import groupby
from typing import TYPE_CHECKING

from pyplay.source.shapes import JsonObject

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

MAX_UNFOLDED = 10
_FILE_HEADER = re.compile(r"^(?=--- before.*\n\+\+\+ after)", re.MULTILINE)
_NEW_FILE = re.compile(r"--- before\n")


def folded(steps: Sequence[JsonObject]) -> Iterator[JsonObject]:
    """Yield `steps`, with one resource or step in place of each large set of similar ones."""
    for _, of_task in groupby(steps, lambda step: (step["place"], step["task"], step["scope"])):
        run = list(of_task)
        diffs = list(map(_diffs_by_resource, run))
        keys = [[_key(step, each, own) for each in step["resources"]] for step, own in zip(run, diffs, strict=True)]
        similar: defaultdict[str, list[JsonObject]] = defaultdict(list)
        for step, own_keys in zip(run, keys, strict=True):
            for key, resource in zip(own_keys, step["resources"], strict=True):
                similar[key].append(resource)
        large = {key: each for key, each in similar.items() if key and len(each) > MAX_UNFOLDED}
        yield from _without_repeated_errors(
            [step for args in zip(run, keys, diffs, strict=True) if (step := _fold(*args, large))]
        )


def _diffs_by_resource(step: JsonObject) -> dict[str, list[str]]:
    """Split the diff of `step` by file. The diffs of new files, and of unknown ones, are under the key ""."""
    ids = [each["id"] for each in step["resources"] if not each["implied"]]
    known, diffs = set(ids), defaultdict[str, list[str]](list)
    for text in filter(None, _FILE_HEADER.split(step["diff"])):
        name = text.partition("\n")[0].removeprefix("--- before: ")
        diffs[ids[0] if len(ids) == 1 else name if name in known else ""].append(text)
    return dict(diffs)


def _key(step: JsonObject, resource: JsonObject, diffs: Mapping[str, Sequence[str]]) -> str:
    """Return a text that is equal for similar resources, or "" if `resource` must be listed."""
    change = resource["change"]
    if step["verdict"] not in ("none", "change") or step["replacement"] or change not in ("none", "create", "update"):
        return ""
    if change == "create" and resource["kind"] != "path":  # the name of a package or user is what a reviewer reads
        return ""
    # The first two lines of a diff name the file, so they are not compared.
    bodies = [] if change == "create" else [text.split("\n", 2)[-1] for text in diffs.get(resource["id"], ())]
    if change == "update" and not bodies and any(each["name"] == "content" for each in resource["attributes"]):
        return ""
    same = (resource[name] for name in ("kind", "endpoint", "change", "cause", "attributes"))
    return json.dumps([*same, step["settled"], bodies])


def _fold(
    step: JsonObject, keys: Sequence[str], diffs: Mapping[str, Sequence[str]], large: Mapping[str, Sequence[JsonObject]]
) -> JsonObject | None:
    """Return `step` without the resources that another one stands for, or None if none is left."""
    if not any(key in large for key in keys):
        return step
    resources, texts = list[JsonObject](), list[str]()
    has_folded_new = any(
        key in large and each["change"] == "create" for key, each in zip(keys, step["resources"], strict=True)
    )
    for key, resource in zip(keys, step["resources"], strict=True):
        stands_for_all = key in large and resource is large[key][0]
        if key not in large:
            resources.append(resource)
        elif stands_for_all:
            attributes = [each for each in resource["attributes"] if each["name"] != "content"]
            resources.append({**resource, "id": _common_name(large[key]), "attributes": attributes})
        if key not in large or (stands_for_all and resource["change"] != "create"):
            texts += diffs.get(resource["id"], ())
    texts += (text for text in diffs.get("", ()) if not (has_folded_new and _NEW_FILE.match(text)))
    return {**step, "resources": resources, "diff": "".join(texts)} if resources else None


def _common_name(resources: Sequence[JsonObject]) -> str:
    prefix = posixpath.commonprefix([each["id"] for each in resources])
    return f"{prefix[: prefix.rfind('/') + 1]}… ({len(resources):,} alike; -v lists them)"


def _without_repeated_errors(steps: Sequence[JsonObject]) -> Iterator[JsonObject]:
    """Yield the steps of one task. If many of its items have errors that are tolerated, the first stands for all."""
    errors = [step for step in steps if step["verdict"] == "tolerated"]
    for step in steps:
        if step["verdict"] != "tolerated" or len(errors) <= MAX_UNFOLDED:
            yield step
        elif step is errors[0]:
            yield {**step, "subject": f"{step['subject']} and {len(errors) - 1:,} more; -v lists them"}
