"""Keep the unknown text in a file's new content from looking like a deletion.

A plan writes a placeholder for text that it cannot know. That may be one word or, after `{% if unknown %}`, all the
rest of the file. A plain diff would show the lines that stand there now as deleted, although they will probably stay.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.language.templating.unknowns.value import AFTER_APPLY
from pyplay.report.unified import line_changes

if TYPE_CHECKING:
    from collections.abc import Mapping


def without_unknown_deletions(diff: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return `diff` without the old lines for which a placeholder may stand, so that only known changes are left."""
    before, after = diff.get("before"), diff.get("after")
    if not (before and isinstance(before, str) and isinstance(after, str) and AFTER_APPLY in after):
        return diff
    if _may_become(after, before):  # the file may stay exactly as it is, so the diff is empty
        return {**diff, "before": after}
    old, new = before.splitlines(keepends=True), after.splitlines(keepends=True)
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


def _may_become(template: str, text: str) -> bool:
    """Whether `template` equals `text` for some values of its placeholders."""
    first, *middle, last = template.removesuffix("\n").split(AFTER_APPLY)
    if not text.startswith(first):
        return False
    position = len(first)
    for part in middle:
        position = text.find(part, position)
        if position < 0:
            return False
        position += len(part)
    return text.removesuffix("\n")[position:].endswith(last)
