"""Hide the old text in the diff of a file that holds a secret, or has held one.

A run knows only the secrets of today, and any text that comes from the host may be an earlier one. So that text is
hidden, except for what is known to be safe:

- what the task itself writes in clear;
- what a *layout* proves. That is the ledger's note of where the secrets stood in a text that pyplay wrote.

Callers use `secret_files.SecretFiles.shown`, which knows the files that this is for.
"""

import json
import re
from bisect import bisect
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from typing import Any

from pyplay.base.shortening import common_start
from pyplay.base.source.prefixes import HANDED_OVER_PREFIX
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.templating.secrecy.index import mask_spans
from pyplay.ledger.resources.model import text_digest
from pyplay.remote.module_utils.no_log import MASK, texts_in
lazy from pyplay.language.templating.secrets import SecretTexts

HIDDEN = "(hidden)"
ALSO_HIDDEN = "(also hidden)"  # on the new side, so that two hidden lines still differ
_MAX_PLACES = 1000  # lines with a secret in one layout
_WORD = re.compile(r"(\w+)")


class Writer:
    """The task behind a diff. Without an `action`, as for a removal, both sides of the diff are old text.

    `outline` returns the part of any line that holds no secret, such as a job's schedule and program, or "".
    """

    def __init__(
        self,
        action: str = "",
        arguments: Mapping[str, Any] | None = None,
        outline: Callable[[str], str] = lambda _line: "",
    ) -> None:
        self.outline = outline
        self._arguments = arguments or {}
        self.is_task = bool(action)
        action = action.removeprefix(HANDED_OVER_PREFIX)
        self.action = "" if self._arguments.get("remote_src", traits_of(action).name == "assemble") else action

    @property
    def text(self) -> str:
        """All text in the task's arguments."""
        return "\n".join(texts_in(self._arguments))

    def own_lines(self, old: Collection[str], new: Collection[str]) -> set[str]:
        """Return the lines that come from the task, and not from the host. It has turned `old` into `new`."""
        traits = traits_of(self.action)
        if traits.whole_file:
            return set(new)
        lines = set(self.text.split("\n")).intersection((*old, *new))
        if traits.name in ("lineinfile", "blockinfile") and not self._arguments.get("backrefs"):
            lines |= set(new).difference(old)
        if (job := self._arguments.get("job")) and not self._arguments.get("env"):  # `cron` adds the schedule
            lines.update(line for line in (*old, *new) if line.endswith(f" {job}"))
        return lines


def layout_of(text: str, spans: Iterable[tuple[int, int]]) -> str:
    """Return the layout of `text`, whose secrets are at the sorted `spans`, or "" if there are too many.

    For each line with a secret, it has the number of public characters at both ends. A digest covers all public text.
    """
    lines = text.split("\n")
    places = [
        (number, found[0][0], len(lines[number]) - found[-1][1])
        for number, found in enumerate(_spans_by_line(lines, spans))
        if found
    ]
    if len(places) > _MAX_PLACES:
        return ""
    return json.dumps([text_digest(ascii(_public_parts(lines, places))), places], separators=(",", ":"))


def _public_parts(lines: Sequence[str], places: Iterable[Sequence[int]]) -> list[tuple[str, ...]]:
    """Return for each line the line itself, or the text before and after its secrets."""
    ends = {number: (head, tail) for number, head, tail in places}
    return [
        (line[: ends[number][0]], line[len(line) - ends[number][1] :]) if number in ends else (line,)
        for number, line in enumerate(lines)
    ]


def _proven_parts(lines: Sequence[str], layout: str) -> dict[str, tuple[str, ...]]:
    """Map each of `lines` to its public parts, if `layout` is that of this text."""
    if not layout:
        return {}
    digest, places = json.loads(layout)
    parts = _public_parts(lines, places)
    return dict(zip(lines, parts, strict=True)) if text_digest(ascii(parts)) == digest else {}


def _spans_by_line(lines: Sequence[str], spans: Iterable[tuple[int, int]]) -> list[list[tuple[int, int]]]:
    """Divide the sorted `spans` of a text among its `lines`, without overlaps."""
    by_line: list[list[tuple[int, int]]] = [[] for _ in lines]
    number = line_start = position = 0
    for start, end in spans:
        position = max(position, start)
        while position < end:
            line_end = line_start + len(lines[number])
            if position < line_end:
                by_line[number].append((position - line_start, min(end, line_end) - line_start))
                position = min(end, line_end)
            else:
                number, line_start = number + 1, line_end + 1
                position = max(position, line_start)
    return by_line


def _masked_lines(text: str, secrets: SecretTexts) -> dict[str, str]:
    """Map the lines of `text` that hold a known secret to their masked form."""
    lines = text.split("\n")
    by_line = zip(lines, _spans_by_line(lines, secrets.spans(text)), strict=True)
    return {line: mask_spans(line, spans) for line, spans in by_line if spans}


class OldText:
    """What may be shown of the texts `before` and `after`. A line that changes looks different on the two sides.

    `hidden_sides` lists those of the two in which `sides` has hidden more than the known secrets.
    """

    def __init__(self, before: str, after: str, secrets: SecretTexts, writer: Writer, layout: str = "") -> None:
        self._old, self._new, self._writer = before.split("\n"), after.split("\n"), writer
        self._proven = _proven_parts(self._old, layout)
        for line, parts in self._proven.items() if traits_of(writer.action).whole_file else ():
            # A task that reads the file and writes it back brings along secrets that the run has never opened.
            secret = line[len(parts[0]) : len(line) - len(parts[-1])]
            if secret and secret in after and not secrets.spans(line):
                secrets.add(secret)
        self._with_secret = _masked_lines(before, secrets) | _masked_lines(after, secrets)
        self._secrets = secrets
        self._own = writer.own_lines(self._old, self._new)
        self._distrust_new_places()
        self.hidden_sides: list[str] = []

    def _masked(self, line: str) -> str:
        return self._with_secret.get(line, line)

    def _distrust_new_places(self) -> None:
        """Drop the proof for lines that get a secret for the first time: nobody had said so of their old value."""
        new_lines = self._with_secret.keys() - self._old
        heads = {self._masked(line).partition(MASK)[0] for line in new_lines}
        heads -= {parts[0] for parts in self._proven.values() if len(parts) > 1}
        lengths = sorted(set(map(len, heads)))
        for line in self._proven.keys() - self._new:
            if any(line[:length] in heads for length in lengths[: bisect(lengths, len(line))]):
                del self._proven[line]

    def sides(self) -> tuple[str, str]:
        """Return the two texts to show."""
        old, new = set(self._old), set(self._new)
        shown = self._added(new - old, old - new)
        written = (text.partition(ALSO_HIDDEN)[0] for text in shown.values())
        models = sorted({*written, *map(self._masked, self._own)})
        for number, line in enumerate(self._old, 1):
            if line in new and line not in shown:
                shown[line] = self._if_safe(line) or (line and f"(line {number} is hidden)")
        taken = set(shown.values())
        for line in old - new:
            text = self._if_safe(line) or self._in_part(line, models, HIDDEN)
            text = text.replace(MASK, HIDDEN) if text in taken else text
            shown[line] = f"{text} (old)" if text in taken else text
        hidden = {line for line, text in shown.items() if text != self._masked(line)}
        self.hidden_sides = ["\n".join(lines) for lines in (self._old, self._new) if not hidden.isdisjoint(lines)]
        before, after = ("\n".join(shown[line] for line in lines) for lines in (self._old, self._new))
        if before == after and self._old != self._new:  # secrets have only changed places
            before = before.replace(MASK, HIDDEN)
        return before, after

    def _if_safe(self, line: str) -> str:
        """Return an old line with no more than its secrets hidden, or "" if their places are not known."""
        masked, parts = self._masked(line), self._proven.get(line, ())
        if len(parts) > 1:
            is_known = masked == MASK.join(parts) or (masked != line and line in self._own)
            return masked if is_known else HIDDEN.join(parts)
        return masked if parts or line in self._own or line.isspace() else ""

    def _added(self, added: set[str], removed: set[str]) -> dict[str, str]:
        """Map the `added` lines to what is shown. A task such as `replace` builds them from the `removed` ones."""
        shown = {line: self._masked(line) for line in added if line in self._own or not line.strip()}
        if self._writer.action:
            old_words = set(_WORD.findall("\n".join(removed))).difference(_WORD.findall(self._writer.text))
            return shown | {line: _without(old_words, self._masked(line)) for line in added - shown.keys()}
        models = sorted(self._secrets.mask(self._writer.text).split("\n"))
        return shown | {line: self._in_part(line, models, ALSO_HIDDEN) for line in added - shown.keys()}

    def _in_part(self, line: str, models: Sequence[str], placeholder: str) -> str:
        """Return what may be shown of a line in which the places of secrets are not known."""
        masked = self._masked(line)
        return self._writer.outline(masked) or _shared_start(masked, models, placeholder)


def _shared_start(line: str, models: Sequence[str], placeholder: str = HIDDEN) -> str:
    """Return the whole words with which both `line` and one of the sorted `models` start, and then `placeholder`."""
    position = bisect(models, line)
    neighbours = models[max(position - 1, 0) : position + 1]
    start = max((common_start(line, model) for model in neighbours), key=len, default="")
    if start == line:
        return line
    pieces = _WORD.split(start.rstrip("*"))
    start = "".join(pieces if pieces[-1] else pieces[:-2])
    return (start if _WORD.search(start) else line[: len(line) - len(line.lstrip())]) + placeholder


def _without(words: set[str], line: str) -> str:
    """Return `line` with everything hidden from the first to the last of `words` in it."""
    found = [word for word in _WORD.finditer(line) if word[0] in words]
    return line[: found[0].start()] + ALSO_HIDDEN + line[found[-1].end() :] if found else line


def without_removed_lines(prepared: str) -> str:
    """Return a diff that a module has formatted itself, with the lines hidden that it removes."""
    lines = prepared.split("\n")
    models = sorted(line[1:] for line in lines if line.startswith("+"))
    return "\n".join(
        "-" + _shared_start(line[1:], models) if line.startswith("-") and not line.startswith("--- ") else line
        for line in lines
    )
