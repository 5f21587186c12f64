"""Join the steps that edit one file, so that a reader gets one diff for it.

Each `lineinfile` is probed against the file as it is now. So five of them give five diffs of the same old text, each
with its own lines of context. `joined_edits` combines them into one. An edit that touches the same line as an
earlier one is shown by itself. The input and the output are steps of the plan's document.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from pyplay.report.shown import join_names
lazy from pyplay.state.plan.model.schema import ResourceDocument, StepDocument

_EDITS = ("part", "ini_option", "sysctl")  # the kinds of resource that need no title, because the diff shows them
_HUNK = re.compile(r"@@ -(\d+)(?:,(\d+))? \+\d+(?:,\d+)? @@")  # the groups are the first old line and the line count
_MAX_TASKS = 3


class _Patch(NamedTuple):
    """The diff of one edit. Lines are numbered as in the old text, from 1.

    Attributes:
        old: The old lines that it shows.
        deleted: The numbers of those that it deletes.
        added: The new lines, by the number of the old line that they follow.
    """

    old: dict[int, str]
    deleted: set[int]
    added: dict[int, list[str]]


def joined_edits(steps: Sequence[StepDocument]) -> list[StepDocument]:
    """Return `steps`, with one step in place of the edits of each file. It stands where the first edit does."""
    joined: list[StepDocument | _EditedFile] = []
    open_files: dict[tuple[str, str], _EditedFile] = {}  # by machine and path: those that may take further edits
    for step in steps:
        path = _edited_path(step)
        if not path:
            joined.append(step)
            for resource in _changing(step):  # later edits start from what this step writes
                open_files.pop((step["scope"], resource["id"]), None)
            continue
        file = open_files.get((step["scope"], path))
        if file is None or not file.try_to_add(step):
            file = _EditedFile(path, step)
            open_files[step["scope"], path] = file
            joined.append(file)
    return [each.as_step() if isinstance(each, _EditedFile) else each for each in joined]


def _changing(step: StepDocument) -> list[ResourceDocument]:
    resources = step.get("preview", ()) if step["verdict"] == "undecided" else step["resources"]
    return [resource for resource in resources if resource["change"] != "none"]


def _edited_path(step: StepDocument) -> str:
    """Return the file of which `step` changes a part, and which it may create. Return "" if it does anything else."""
    if step["verdict"] not in ("change", "undecided") or step["replacement"] or step.get("private"):
        return ""
    resources = _changing(step)
    edits = [resource for resource in resources if resource["kind"] in _EDITS]
    # An edit that cannot be undone, or that reverts drift, keeps a paragraph of its own.
    if len(edits) != 1 or edits[0].get("irreversible") or edits[0]["cause"] in ("drift", "both"):
        return ""
    path, has_selector, _ = edits[0]["id"].partition("#")  # after the `#` comes the way in which the part is found
    others = (resource for resource in resources if resource is not edits[0])
    if not has_selector or any(resource["change"] != "create" or resource["id"] != path for resource in others):
        return ""
    if step["diff"]:
        return "" if _patch_of(step["diff"]) is None else path
    return path if step.get("arguments") else ""  # without a diff, only its arguments can show the edit


def _patch_of(diff: str) -> _Patch | None:
    """Parse the unified diff of one file. Return None if it is anything else."""
    # "\ No newline at end of file" stays with the line before it.
    lines = re.split(r"\n(?!\\)", diff.rstrip("\n"))
    if len(lines) < 3 or not lines[0].startswith("--- before") or not _HUNK.fullmatch(lines[2]):
        return None
    patch = _Patch({}, set(), {})
    number = 0  # of the last old line so far
    for line in lines[2:]:
        if hunk := _HUNK.fullmatch(line):
            # A hunk starts at the line that it names. One without old lines names the line before it.
            has_old_lines = hunk[2] != "0"
            number = int(hunk[1]) - 1 if has_old_lines else int(hunk[1])
        elif line.startswith("+"):
            patch.added.setdefault(number, []).append(line[1:])
        elif line.startswith((" ", "-")):
            number += 1
            patch.old[number] = line[1:]
            if line.startswith("-"):
                patch.deleted.add(number)
        else:
            return None
    return patch


class _EditedFile:
    """The edits of the file `path` that share a paragraph, beginning with the step `first`."""

    def __init__(self, path: str, first: StepDocument) -> None:
        self._path = path
        self._steps: list[StepDocument] = []
        # The patches of all those steps together. See `_Patch`.
        self._old: dict[int, str] = {}
        self._deleted = set[int]()
        self._added: defaultdict[int, list[list[str]]] = defaultdict(list)  # the new lines of each edit
        self.try_to_add(first)

    def try_to_add(self, step: StepDocument) -> bool:
        """Add the edit `step` and return True, if it is as certain as the others and does not touch their lines."""
        if self._steps and _certainty(step) != _certainty(self._steps[0]):
            return False
        patch = _patch_of(step["diff"]) or _Patch({}, set(), {})
        has_other_text = any(self._old.get(number, line) != line for number, line in patch.old.items())
        if has_other_text or patch.deleted & self._deleted:
            return False
        self._steps.append(step)
        self._old |= patch.old
        self._deleted |= patch.deleted
        arguments = step.get("arguments", {})
        # A later edit lands above an earlier one if both insert at the top of the file, or after the same line.
        goes_first = arguments.get("insertbefore") == "BOF" or arguments.get("insertafter", "EOF") != "EOF"
        for number, lines in patch.added.items():
            is_before_end_of_file = number + 1 in patch.old
            self._add(self._added[number], lines, goes_first=goes_first and is_before_end_of_file)
        return True

    @staticmethod
    def _add(blocks: list[list[str]], lines: list[str], *, goes_first: bool) -> None:
        """Add `lines` to the `blocks` that earlier edits insert at the same place."""
        if lines in blocks:
            return
        # If two edits add options to the same new ini section, each diff has the `[section]` line. Show it only once.
        *start, last = lines
        for block in blocks:
            if start and start[-1].startswith("[") and block[: len(start)] == start:
                block.append(last)
                return
        blocks.insert(0 if goes_first else len(blocks), lines)

    def as_step(self) -> StepDocument:
        """Return the step that stands for all edits. Those without a diff give their arguments as `edits`."""
        first = self._steps[0]
        if len(self._steps) == 1:
            return first
        created = (each for step in self._steps for each in _changing(step) if each["kind"] == "path")
        updated: ResourceDocument = {
            "kind": "path", "id": self._path, "endpoint": "", "change": "update",
            "cause": "", "implied": False, "attributes": [],
        }  # fmt: skip
        resource = next(created, updated)
        with_diff = [step.get("arguments", {}) for step in self._steps if step["diff"]]
        pairs = [pair for arguments in with_diff for pair in arguments.items()]
        return {
            **first,
            "task": join_names(list(dict.fromkeys(step["task"] for step in self._steps)), _MAX_TASKS),
            "tasks": [step["task"] for step in self._steps],
            "resources": [resource],
            "preview": [resource],
            "arguments": {name: value for name, value in pairs if not name.startswith("insert")},
            "edits": [step.get("arguments", {}) for step in self._steps if not step["diff"]],
            "diff": "".join(self._diff_lines()),
            "rechecked": sum(step.get("rechecked", 0) for step in self._steps),
        }

    def _diff_lines(self) -> Iterator[str]:
        """Yield the unified diff of all edits together."""
        growth = 0  # how many lines the earlier hunks have added, less those that they have deleted
        for line_before, lines in self._hunks():
            old_count = sum(not line.startswith("+") for line in lines)
            new_count = sum(not line.startswith("-") for line in lines)
            # Each side of a header names its first line or, if it has none, the line before.
            old_start = line_before + bool(old_count)
            new_start = line_before + growth + bool(new_count)
            yield f"@@ -{old_start},{old_count} +{new_start},{new_count} @@\n"
            yield from (f"{line}\n" for line in lines)
            growth += new_count - old_count

    def _hunks(self) -> list[tuple[int, list[str]]]:
        """Return the number of the old line before each hunk, and the hunk's lines with their signs."""
        hunks: list[tuple[int, list[str]]] = []
        end = -1  # the last old line of the last hunk
        for number in sorted({*self._old, *self._added}):
            line_before = number - 1 if number in self._old else number
            if line_before != end:  # there is a gap
                hunks.append((line_before, []))
            _, lines = hunks[-1]
            if number in self._old:
                sign = "-" if number in self._deleted else " "
                lines.append(sign + self._old[number])
            for block in self._added.get(number, ()):
                lines += [f"+{line}" for line in block]
            end = number
        return hunks


def _certainty(step: StepDocument) -> tuple[object, ...]:
    """Return a value that is equal for edits which run under the same circumstances, and so may share a title."""
    if step["verdict"] != "undecided":
        return (step["handler"],)
    return step["handler"], step["reason"], step.get("condition"), step.get("expected"), step.get("uncompared")
