"""The `sequence` lookup."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.language.templating.effects import pure
from pyplay.language.templating.lookups.base import LookupCall, LookupFailed
from pyplay.language.templating.lookups.options import as_terms, integer, split_term, text, warn_unknown

_NUMBER = r"(?:0[xX][0-9A-Fa-f]+|\d+)"
_SHORT = re.compile(rf"(?:(?P<start>{_NUMBER})-)?(?P<end>{_NUMBER})(?:/(?P<stride>{_NUMBER}))?(?::(?P<format>.+))?")
_OPTIONS: dict[str, None] = dict.fromkeys(("start", "end", "count", "stride", "format"))


_MAX_LENGTH = 1_000_000
"""The maximum length of a sequence. The count may come from a host, which must not exhaust memory."""
_MAX_CHARACTERS = 1 << 27
"""The same for all its texts together, since the host may also add a `format`."""
_FORMAT_WIDTHS = re.compile(r"%[-+ #0]*(\d*)(?:\.(\d*))?")


@dataclass(frozen=True, slots=True)
class SequenceSpec:
    """The range, step and format of a sequence."""

    start: int = 1
    end: int | None = None
    count: int | None = None
    stride: int = 1
    format: str = "%d"


@pure
def sequence(terms: Any, call: LookupCall, /, **options: Any) -> list[str]:
    """Return numbers as texts, from `start` (1) to `end`, or `count` of them.

    `stride` is the step and `format` (%d) the number format. A term holds these options, `start=2 end=10 stride=4`, or
    a short form: `5`, `2-10`, `2-10/4`, `2-10:web%02d`. Numbers may be hexadecimal.
    """
    warn_unknown(options.keys() - _OPTIONS.keys(), "sequence", call)
    base = _apply_options(SequenceSpec(), {name: value for name, value in options.items() if name in _OPTIONS})
    arguments = as_terms(terms)
    if not arguments and not options:
        return []
    if not arguments:
        return _numbers(base)
    return [number for term in arguments for number in _numbers(_parse(term, base))]


def _parse(term: Any, base: SequenceSpec) -> SequenceSpec:
    line = text(str(term) if isinstance(term, int) and not isinstance(term, bool) else term, "sequence")
    short = _SHORT.fullmatch(line)
    if short:
        return _apply_options(base, {name: value for name, value in short.groupdict().items() if value is not None})
    rest, options = split_term(line, "sequence", _OPTIONS)
    if rest:
        raise LookupFailed(
            f"lookup 'sequence': unrecognized arguments in {rest!r}",
            help="write 5, 2-10/4 or start=2 end=10",
        )
    return _apply_options(base, options)


def _apply_options(base: SequenceSpec, options: Mapping[str, Any]) -> SequenceSpec:
    values = {name: value if name == "format" else integer(value, "sequence", name) for name, value in options.items()}
    return replace(base, **values)


def _numbers(spec: SequenceSpec) -> list[str]:
    start, stride, end = spec.start, spec.stride, spec.end
    if spec.count is not None and end is not None:
        raise LookupFailed("lookup 'sequence' takes count or end, not both")
    if spec.count == 0 or (spec.count is None and end is not None and stride == 0):
        return []
    if spec.count is not None:
        if spec.count < 0:
            raise LookupFailed("lookup 'sequence': count is negative")
        # This matches ansible-core, even though it yields too many numbers when counting down: two too many if the
        # stride is -1, and otherwise one.
        end = start + spec.count * stride - 1
    if end is None:
        raise LookupFailed("lookup 'sequence' must specify count or end", help="for example, end=10")
    if stride == 0:
        return []
    if (end < start) is not (stride < 0) and end != start:
        advice = "backwards: make stride negative" if stride > 0 else "forwards: make stride positive"
        raise LookupFailed(f"lookup 'sequence': {start} to {end} counts {advice}")
    if spec.format.count("%") != 1:
        raise LookupFailed(
            f"lookup 'sequence': format {spec.format!r} must have exactly one %", help="for example, web%02d"
        )
    numbers = range(start, end + (1 if stride > 0 else -1), stride)
    if abs(end - start) // abs(stride) >= _MAX_LENGTH:
        raise LookupFailed(
            f"lookup 'sequence': {start} to {end} produces more than {_MAX_LENGTH:,} numbers",
            help="correct count or end",
        )
    widths = [float(width or 0) for width in _FORMAT_WIDTHS.findall(spec.format)[0]]
    digits = max(abs(start), abs(end)).bit_length() // 3
    if (len(spec.format) + max(digits, *widths)) * len(numbers) > _MAX_CHARACTERS:
        raise LookupFailed(f"lookup 'sequence' would produce more than {_MAX_CHARACTERS:,} characters")
    try:
        return [spec.format % number for number in numbers]
    except (TypeError, ValueError) as error:
        raise LookupFailed(f"lookup 'sequence': format {spec.format!r}: {error}") from error
