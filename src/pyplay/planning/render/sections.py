"""Print merged entries under the names of their hosts. A line that only some of those hosts have says which.

    web (40 hosts):
        ~ path /etc/app.conf  [Configure]
            -port=80
            +port=81  ← web except web07 (39 hosts)
            +port=99  ← only web07

Without -v, long new files are folded, and so are lines in which many hosts each have a value of their own. Where there
are many new files, as in a first installation, their lines are only counted. A line in which a host departs from the
rest is never folded.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from itertools import groupby, starmap
from typing import TYPE_CHECKING

from pyplay.planning.render.host_names import HostNames
from pyplay.planning.render.lines import INDENT, Kind, Line
from pyplay.planning.render.merging import MAX_SPELLED_OUT, HostLines, MergedEntry, Row, merged
from pyplay.report.shown import join_names, one_line

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Iterator, Sequence

    from pyplay.base.source.shapes import JsonObject
    from pyplay.report.output import Output

ARROW = "  ← "
_MAX_NEW_LINES, _FIRST_NEW_LINES = 20, 5
_MANY_NEW_FILES, _FEW_NEW_LINES = 10, 3  # among more new files, only the text of such short ones is shown
_NAMING_LINES = f"{INDENT}+++ ", f"{INDENT}if it ran now: "
_EXAMPLES = 2
_LONG = 50  # lines
_WORD = re.compile(r"[\w.-]+|.")


class Sections:
    """Writes the entries of one `document` to `output`."""

    def __init__(self, output: Output, document: JsonObject) -> None:
        self._output = output
        self.names = HostNames(document, output)
        self._line_count = 0
        self._odd_entries: Counter[str] = Counter()  # by host
        self.counts_new_text = False  # whether the text of a new file was left out

    @property
    def is_long(self) -> bool:
        """Whether more has been written than fits a screen."""
        return self._line_count > _LONG

    def write(self, texts: Sequence[HostLines], *, heading: str = "", closing: str = "") -> None:
        """Write the entries of `texts`. Each section has `heading` before its hosts, and ends with `closing`."""
        positions = {host: number for number, host in enumerate(host for text in texts for host in text.hosts)}
        entries = list(merged(texts, abridges_names=not self._output.verbosity))
        new_files = sum(any(_is_all(row, Kind.NEW_TEXT) for row in entry.rows) for entry in entries)
        for hosts, adjacent in groupby(entries, lambda entry: sorted(entry.hosts, key=positions.__getitem__)):
            lines: list[str] = []
            for entry in adjacent:
                rows = entry.rows
                if new_files > _MANY_NEW_FILES and not self._output.verbosity:
                    rows = self._with_new_text_counted(rows, len(entry.hosts))
                lines += self._entry_lines(rows, len(entry.hosts))
                self._odd_entries.update(_odd_hosts(entry, positions))
            self.write_section(hosts, [*lines, closing] if closing else lines, heading)

    def write_section(self, hosts: Sequence[str], lines: Sequence[str], heading: str = "") -> None:
        """Write `lines` under the names of `hosts`."""
        title = self._output.painted(one_line(f"{heading}{self.names.of(hosts)}:"), "highlight")
        self._output.out("\n".join((title, *lines, "", "")))
        self._line_count += len(lines) + 2

    def odd_host_lines(self) -> list[str]:
        """Return a line that names the hosts which depart from the rest, if a reader could have missed them."""
        if not (self.is_long and self._odd_entries):
            return []
        # Hosts of another kind differ in many entries. The surprise is a host that differs in few.
        counts = sorted(self._odd_entries.items(), key=lambda pair: (pair[1], pair[0]))
        hosts = [f"{host} ({count} {'entry' if count == 1 else 'entries'})" for host, count in counts]
        return [one_line(f"Unlike most hosts: {join_names(hosts)}.")]

    def _with_new_text_counted(self, rows: Sequence[Row], total: int) -> list[Row]:
        """Return the `rows` of an entry for `total` hosts. The size of a new file that all get replaces its text."""
        kept: list[Row] = []
        for is_new_file, adjacent in groupby(rows, lambda row: _is_all(row, Kind.NEW_TEXT)):
            text = list(adjacent)
            if not is_new_file or len(text) <= _FEW_NEW_LINES or not all(_is_common(row, total) for row in text):
                kept += text
                continue
            self.counts_new_text = True
            # It follows the name of its file, which is in the title unless a preview or the diff has it.
            name = len(kept) - 1 if all(line.text.startswith(_NAMING_LINES) for line in kept[-1]) else 0
            size = f", {len(text):,} lines"
            kept[name] = {line._replace(text=line.text + size): hosts for line, hosts in kept[name].items()}
        return kept

    def _entry_lines(self, all_rows: Sequence[Row], total: int) -> Iterator[str]:
        for is_new_file, adjacent in groupby(all_rows, lambda row: _is_all(row, Kind.NEW_TEXT)):
            rows = list(adjacent)
            folds = is_new_file and len(rows) > _MAX_NEW_LINES and not self._output.verbosity
            shown = _FIRST_NEW_LINES if folds else len(rows)
            yield from self._rows_lines(rows[:shown], total)
            for is_common, stretch in groupby(rows[shown:], lambda row: _is_common(row, total)):
                lines = list(self._rows_lines(stretch, total))
                is_folded = is_common and len(lines) > 1
                yield from [f"{INDENT}… {len(lines):,} more lines; -v shows them"] if is_folded else lines

    def _rows_lines(self, rows: Iterable[Row], total: int) -> Iterator[str]:
        """Yield the lines of `rows`, in an entry for `total` hosts."""
        for row in rows:
            if _is_common(row, total):
                yield next(iter(row)).printed(self._output)
            elif _is_all(row, Kind.POSITION) and not self._output.verbosity:
                yield INDENT + self._output.painted("@@ … @@", "diff@")
            else:
                yield from self._differing_lines(row, total)

    def _differing_lines(self, row: Row, total: int) -> Iterator[str]:
        odd = _odd_in_row(row, total)
        for alike in _alike(row):
            folds = len(alike) > MAX_SPELLED_OUT and not (self._output.verbosity or alike[0].exact)
            for line in alike[:_EXAMPLES] if folds else alike:
                is_odd = row[line][0] in odd
                label = ARROW + ("only " if is_odd else "") + one_line(self.names.of(row[line]))
                yield line.printed(self._output) + self._output.painted(label, "warn" if is_odd else "highlight")
            if folds:
                others = one_line(self.names.of([host for line in alike[_EXAMPLES:] for host in row[line]]))
                yield f"{INDENT}… likewise, with values of their own; -v shows them{ARROW}{others}"


def _is_all(row: Row, *kinds: Kind) -> bool:
    return all(line.kind in kinds for line in row)


def _is_common(row: Row, total: int) -> bool:
    return len(next(iter(row.values()))) == total


def _alike(row: Row) -> list[list[Line]]:
    """Group the lines of `row` that differ only in the numbers of words in which most hosts differ, like addresses.

    The first number of such a word counts if most hosts share it, so that 0.0.0.0 is not like 10.0.0.8.
    """
    words = {line: _WORD.findall(line.text) for line in row}
    values: defaultdict[int, set[str]] = defaultdict(set)  # by the position of the word
    for line in row:
        for position, word in enumerate(words[line]):
            values[position].add(word)
    many = max(MAX_SPELLED_OUT, sum(map(len, row.values())) // 2)
    starts = Counter((position, _first_number(word)) for position in values for word in values[position])

    def pattern_of(position: int, word: str) -> str:
        if len(values[position]) <= many:
            return word
        is_usual = _is_most(starts[position, _first_number(word)], len(values[position]))
        return re.sub(r"\d+", "0" if is_usual else "1", word)

    alike: defaultdict[tuple[str, ...], list[Line]] = defaultdict(list)
    for line in row:
        alike[tuple(starmap(pattern_of, enumerate(words[line])))].append(line)
    return list(alike.values())


def _first_number(word: str) -> str:
    found = re.search(r"\d+", word)
    return found[0] if found else ""


def _is_most(count: int, total: int) -> bool:
    return 3 * count >= 2 * total


def _odd_in_row(row: Row, total: int) -> set[str]:
    """Return the hosts that have a line in `row`, while most of the `total` hosts have another one, or none."""
    if _is_all(row, Kind.CONTEXT, Kind.POSITION):
        return set()
    parties = [{host for line in alike for host in row[line]} for alike in _alike(row)]
    hosts, largest = set[str]().union(*parties), max(parties, key=len)
    if _is_most(len(largest), total):
        return hosts - largest
    return hosts if _is_most(total - len(hosts), total) else set()


def _odd_hosts(entry: MergedEntry, all_hosts: Collection[str]) -> set[str]:
    """Return the hosts that depart from most others, by having or lacking `entry` or one of its lines."""
    odd = _minority(entry.hosts, all_hosts)
    for row in entry.rows:
        if not (_is_common(row, len(entry.hosts)) or _is_all(row, Kind.CONTEXT, Kind.POSITION)):
            odd |= _odd_in_row(row, len(entry.hosts))
            odd |= _minority([host for hosts in row.values() for host in hosts], entry.hosts)
    return odd


def _minority(some: Collection[str], all_hosts: Collection[str]) -> set[str]:
    """Return `some` if they are few among `all_hosts`, or the others if those are."""
    if _is_most(len(some), len(all_hosts)):
        return set(all_hosts).difference(some)
    return set(some) if _is_most(len(all_hosts) - len(some), len(all_hosts)) else set()
