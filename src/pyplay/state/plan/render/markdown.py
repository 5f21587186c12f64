"""Write a plan or a list of drift as Markdown that fits one comment on a pull request.

The summary comes first. The details are the lines of the text output, in collapsed code blocks. Names and diffs come
from hosts, so they appear only in code blocks or as escaped HTML, where they cannot add links, images or mentions.
"""

import html
import re
from collections.abc import Callable, Sequence

from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import JsonObject
from pyplay.state.plan.render import drift_text, plan_text
from pyplay.state.plan.render.lines import INDENT
from pyplay.state.plan.render.overview import overview_lines
from pyplay.state.plan.render.sections import ARROW
lazy from pyplay.report.output import Output
lazy from pyplay.state.plan.model.schema import PlanDocument

MAX_BYTES = 60_000
"""The size of the output. GitHub accepts 65,536 characters in a comment, and a CI job may add a few lines."""

_MAX_BLOCKS = 50
_MAX_OVERVIEW = 10_000  # bytes
_MAX_TITLE = 200  # characters
_MAX_LINE = 500
_BLOCK_OVERHEAD = 200  # bytes for a block's tags and its remark about omitted lines


def write_plan(document: PlanDocument, output: Output) -> None:
    """Write the document of a plan."""

    def write_as_text(plain: Output) -> list[str]:
        return [*overview_lines(document, plain), *plan_text.PlanText(plain).write_paragraphs(document)]

    _write(output, write_as_text, "`pyplay show` or `pyplay plan`")


def write_drift(document: JsonObject, output: Output) -> None:
    """Write the document of `pyplay drift`."""
    _write(output, lambda plain: drift_text.write_paragraphs(document, plain), "`pyplay drift`")


def _write(output: Output, write_as_text: Callable[[Output], list[str]], command: str) -> None:
    """Capture what `write_as_text` writes, and write it as Markdown. `command` shows what does not fit.

    `write_as_text` returns the lines that sum up its text. They come first, and are not collapsed.
    """
    captured: list[str] = []
    closing_lines = write_as_text(replace(output, out=captured.append, colour=False))
    *overview, summary = map(output.mask, closing_lines)
    overview = _shortened([line for line in overview if line], _MAX_OVERVIEW)
    all_blocks = _blocks("".join(captured).split("\n"))
    if len(all_blocks) > _MAX_BLOCKS:
        all_blocks = _by_importance(all_blocks)
    blocks = all_blocks[:_MAX_BLOCKS]
    omitted = all_blocks[_MAX_BLOCKS:]
    titles = [f"<code>{html.escape(_clipped(title, _MAX_TITLE))}</code>" if title else "Notes" for title, _ in blocks]
    room = MAX_BYTES - _size([summary, *overview, *titles]) - _BLOCK_OVERHEAD * (len(blocks) + 2)
    bodies = [body for _, body in blocks]
    shown_bodies = _fitted(bodies, room)
    sections = [f"**{summary}**"]
    if overview:
        sections.append("\n".join((f"{_fence(overview)}diff", *overview, _fence(overview))))
    if omitted or shown_bodies != bodies:
        missing = f"{plan_text.pluralize(len(omitted), 'more section')} and some lines" if omitted else "Some lines"
        sections.append(f"{missing} are omitted to fit a comment. For the full output, run {command}.")
    for title, body in zip(titles, shown_bodies, strict=True):
        fence = _fence(body)
        text = "\n".join(map(_sign_first, body))
        sections.append(f"<details><summary>{title}</summary>\n\n{fence}diff\n{text}\n{fence}\n\n</details>")
    output.out("\n\n".join(sections) + "\n")


def _blocks(lines: Sequence[str]) -> list[tuple[str, list[str]]]:
    """Split the text into the blocks of hosts, and a last one without a title that holds all other lines."""
    blocks: list[tuple[str, list[str]]] = []
    notes: list[str] = []
    current = notes
    for line in lines:
        if not line:
            current = notes
        elif current is notes and line.endswith(":") and not line.startswith(" "):
            current = list[str]()
            blocks.append((line.removesuffix(":"), current))
        else:
            current.append(line)
    return [*blocks, ("", notes)] if notes else blocks


def _by_importance(blocks: Sequence[tuple[str, list[str]]]) -> list[tuple[str, list[str]]]:
    """Join the blocks of the same hosts, and put removals and failures first. This loses the order of the tasks."""
    joined: dict[str, list[str]] = {}
    for title, body in blocks:
        joined.setdefault(title, []).extend(body)
    return sorted(joined.items(), key=lambda block: min(map(_rank, block[1]), default=2))


def _fitted(bodies: Sequence[list[str]], room: int) -> list[list[str]]:
    """Return `bodies`, shortened to `room` bytes in all. The larger ones share what the smaller ones do not need."""
    fitted = list(bodies)
    smallest_first = sorted(range(len(bodies)), key=lambda number: _size(bodies[number]))
    for done, number in enumerate(smallest_first):  # each gets an equal share of the room that is left
        share = room // (len(bodies) - done)
        fitted[number] = _shortened(bodies[number], share)
        room -= _size(fitted[number]) + 2 * len(_fence(fitted[number]))
    return fitted


def _shortened(lines: Sequence[str], room: int) -> list[str]:
    """Return as much of a block as fits `room` bytes. Its paragraphs matter more than their diffs and attributes."""
    lines = [_clipped(line, _MAX_LINE) for line in lines]
    room -= 2 * len(_fence(lines))
    if _size(lines) <= room:
        return lines
    kept = set[int]()  # the numbers of the lines that fit, taken in the order of their importance
    for number in sorted(range(len(lines)), key=lambda number: _rank(lines[number])):
        room -= _size([lines[number]])
        if room < 0:
            break
        kept.add(number)
    return [*(lines[number] for number in sorted(kept)), f"    … {len(lines) - len(kept):,} lines omitted"]


def _rank(line: str) -> int:
    """Return how important a line of the text output is, from 0 (most) to 2 (least)."""
    if line.startswith(INDENT):  # a detail of a paragraph: an attribute, or a line of a diff
        applies_to_few_hosts = f"{ARROW}only " in line  # as in "mode: 0600  ← only web3"
        return 1 if applies_to_few_hosts else 2
    is_removal_or_failure = line.lstrip().startswith(("-", "x "))  # the sign of a paragraph's first line
    return 0 if is_removal_or_failure else 1


def _sign_first(line: str) -> str:
    """Move a line's sign to the first column, where a `diff` block needs it for its colours."""
    if line.startswith(INDENT):  # in a line of a diff, the `+` or `-` follows the 8 spaces of `INDENT`
        return re.sub(r"^( {8})([-+])", r"\2\1", line)
    # A paragraph starts with a sign of up to three characters: "  + user ann" becomes "+   user ann".
    return re.sub(r"^( +)([-+~!?=x/]{1,3}) ", r"\2\1 ", line)


def _fence(lines: Sequence[str]) -> str:
    """Return a code fence that none of `lines` can close."""
    longest_run = max(map(len, re.findall(r"`+", "\n".join(lines))), default=0)
    return "`" * max(3, longest_run + 1)


def _clipped(text: str, length: int) -> str:
    """Return `text` without its middle if it is too long. The end of a line names its task and its hosts."""
    if len(text) <= length:
        return text
    end = length // 4
    return f"{text[: length - end - 1]}…{text[-end:]}"


def _size(lines: Sequence[str]) -> int:
    return sum(len(line.encode("utf-8", "replace")) + 1 for line in lines)
