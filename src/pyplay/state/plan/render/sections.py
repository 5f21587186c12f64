"""Print merged paragraphs under the names of their hosts. A line that only some of those hosts have says which.

    web (40 hosts):
        ~ path /etc/app.conf  [Configure]
            -port=80
            +port=81  ← web except web07 (39 hosts)
            +port=99  ← only web07

Without -v, long new files are cut short, and so are lines in which many hosts each have a value of their own. Where
there are many new files, as in a first installation, their lines are only counted. A line in which a few hosts differ
from most, as web07 does here, is always shown.

A `Row` holds the lines that hosts have at one position of a paragraph (see `merging`). Above, the two new ports
are one row.
"""

import re
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from itertools import groupby, starmap

from pyplay.report.shown import join_names, one_line
from pyplay.state.plan.render.host_names import HostNames
from pyplay.state.plan.render.lines import INDENT, Kind, Line
from pyplay.state.plan.render.merging import MAX_SPELLED_OUT, HostLines, MergedParagraph, Row, merged
lazy from pyplay.base.source.shapes import JsonObject
lazy from pyplay.report.output import Output

ARROW = "  ← "
_MAX_NEW_LINES = 20  # of a longer new file, only the first lines are shown
_FIRST_NEW_LINES = 5
_MANY_NEW_FILES = 10  # among more new files, only those with few lines are shown with their text
_FEW_NEW_LINES = 3
_NAMING_LINES = f"{INDENT}+++ ", f"{INDENT}if run now: "
_EXAMPLES = 2
_LONG = 50  # lines
_WORD = re.compile(r"[\w.-]+|.")


class Sections:
    """Writes the paragraphs of one `document` to `output`."""

    def __init__(self, output: Output, document: JsonObject) -> None:
        self._output = output
        self.names = HostNames(document, output)
        self._line_count = 0
        self._outlier_counts: Counter[str] = Counter()  # by host, the paragraphs in which it differs from most
        self.counts_new_text = False  # whether the text of a new file was omitted

    @property
    def is_long(self) -> bool:
        """Whether more has been written than fits a screen."""
        return self._line_count > _LONG

    def write(self, texts: Sequence[HostLines], *, heading: str = "", closing: str = "") -> None:
        """Write the paragraphs of `texts`. Each section has `heading` before its hosts, and ends with `closing`."""
        all_hosts = [host for text in texts for host in text.hosts]
        positions = {host: number for number, host in enumerate(all_hosts)}
        paragraphs = list(merged(texts, abridges_names=not self._output.verbosity))
        new_files = sum(any(_is_all(row, Kind.NEW_TEXT) for row in paragraph.rows) for paragraph in paragraphs)
        for hosts, adjacent in groupby(
            paragraphs, lambda paragraph: sorted(paragraph.hosts, key=positions.__getitem__)
        ):
            lines: list[str] = []
            for paragraph in adjacent:
                rows = paragraph.rows
                if new_files > _MANY_NEW_FILES and not self._output.verbosity:
                    rows = self._with_new_text_counted(rows, len(paragraph.hosts))
                lines += self._paragraph_lines(rows, len(paragraph.hosts))
                self._outlier_counts.update(_outliers(paragraph, positions))
            self.write_section(hosts, [*lines, closing] if closing else lines, heading)

    def write_section(self, hosts: Sequence[str], lines: Sequence[str], heading: str = "") -> None:
        """Write `lines` under the names of `hosts`."""
        title = self._output.painted(one_line(f"{heading}{self.names.of(hosts)}:"), "highlight")
        self._output.out("\n".join((title, *lines, "", "")))
        self._line_count += len(lines) + 2

    def outlier_lines(self) -> list[str]:
        """Return a line that names the hosts which differ from most, if a reader could have missed them."""
        if not (self.is_long and self._outlier_counts):
            return []
        # Hosts of another kind differ in many paragraphs. The surprise is a host that differs in few.
        counts = sorted(self._outlier_counts.items(), key=lambda pair: (pair[1], pair[0]))
        hosts = [f"{host} ({count} {'entry' if count == 1 else 'entries'})" for host, count in counts]
        return [one_line(f"Hosts that differ from the majority: {join_names(hosts)}.")]

    def _with_new_text_counted(self, rows: Sequence[Row], total: int) -> list[Row]:
        """Return the `rows` of a paragraph for `total` hosts, with the text of new files replaced by a count.

        For example, the title becomes `+ path /etc/app.conf, 120 lines`. A text stays if it is short, or differs
        between the hosts. This sets `counts_new_text` if it omits any.
        """
        kept: list[Row] = []
        for is_new_file, adjacent in groupby(rows, lambda row: _is_all(row, Kind.NEW_TEXT)):
            text = list(adjacent)
            if not is_new_file or len(text) <= _FEW_NEW_LINES or not all(_is_same_on_all(row, total) for row in text):
                kept += text
                continue
            self.counts_new_text = True
            # The size is appended to the line that names the file: that of a preview or a diff, or else the title.
            follows_name = all(line.text.startswith(_NAMING_LINES) for line in kept[-1])
            name_row = len(kept) - 1 if follows_name else 0
            size = f", {len(text):,} lines"
            kept[name_row] = {line._replace(text=line.text + size): hosts for line, hosts in kept[name_row].items()}
        return kept

    def _paragraph_lines(self, all_rows: Sequence[Row], total: int) -> Iterator[str]:
        """Yield the lines of a paragraph. After its first rows, a long new file shows only where hosts differ."""
        for is_new_file, adjacent in groupby(all_rows, lambda row: _is_all(row, Kind.NEW_TEXT)):
            rows = list(adjacent)
            is_collapsed = is_new_file and len(rows) > _MAX_NEW_LINES and not self._output.verbosity
            shown = _FIRST_NEW_LINES if is_collapsed else len(rows)
            yield from self._rows_lines(rows[:shown], total)
            for is_same, later_rows in groupby(rows[shown:], lambda row: _is_same_on_all(row, total)):
                lines = list(self._rows_lines(later_rows, total))
                if is_same and len(lines) > 1:
                    yield f"{INDENT}… {len(lines):,} more lines; -v shows them"
                else:
                    yield from lines

    def _rows_lines(self, rows: Iterable[Row], total: int) -> Iterator[str]:
        """Yield the lines of `rows`, in a paragraph for `total` hosts."""
        for row in rows:
            if _is_same_on_all(row, total):
                yield next(iter(row)).printed(self._output)
            elif _is_all(row, Kind.POSITION) and not self._output.verbosity:
                yield INDENT + self._output.painted("@@ … @@", "diff@")
            else:
                yield from self._differing_lines(row, total)

    def _differing_lines(self, row: Row, total: int) -> Iterator[str]:
        """Yield each line of `row` with its hosts. Of many similar lines, only a few examples are shown."""
        outliers = _outliers_in_row(row, total)
        for alike in _similar_lines(row):
            is_collapsed = len(alike) > MAX_SPELLED_OUT and not (self._output.verbosity or alike[0].exact)
            shown = alike[:_EXAMPLES] if is_collapsed else alike
            for line in shown:
                is_outlier = row[line][0] in outliers
                label = ARROW + ("only " if is_outlier else "") + one_line(self.names.of(row[line]))
                yield line.printed(self._output) + self._output.painted(label, "warn" if is_outlier else "highlight")
            if is_collapsed:
                others = one_line(self.names.of([host for line in alike[_EXAMPLES:] for host in row[line]]))
                yield f"{INDENT}… similar, with host-specific values; -v shows them{ARROW}{others}"


def _is_all(row: Row, *kinds: Kind) -> bool:
    return all(line.kind in kinds for line in row)


def _is_same_on_all(row: Row, total: int) -> bool:
    return len(next(iter(row.values()))) == total


def _similar_lines(row: Row) -> list[list[Line]]:
    """Group the lines of `row` that differ only in host-specific numbers, such as IP addresses.

    A word is host-specific if most hosts have another one at its position. So `listen 10.0.0.7` and `listen 10.0.0.8`
    are similar. But `listen 0.0.0.0` is not like them, because most of those words start with 10.
    """
    words = {line: _WORD.findall(line.text) for line in row}
    words_at: defaultdict[int, set[str]] = defaultdict(set)  # the distinct words at each position in the line
    for line in row:
        for position, word in enumerate(words[line]):
            words_at[position].add(word)
    host_count = sum(map(len, row.values()))
    many = max(MAX_SPELLED_OUT, host_count // 2)
    first_numbers = Counter((position, _first_number(word)) for position in words_at for word in words_at[position])

    def pattern_of(position: int, word: str) -> str:
        """Return a text that is equal for similar words."""
        if len(words_at[position]) <= many:
            return word
        has_usual_start = _is_most(first_numbers[position, _first_number(word)], len(words_at[position]))
        # Replace all numbers by one placeholder. A word with an unusual start gets another, and so forms its own group.
        return re.sub(r"\d+", "0" if has_usual_start else "1", word)

    alike: defaultdict[tuple[str, ...], list[Line]] = defaultdict(list)
    for line in row:
        alike[tuple(starmap(pattern_of, enumerate(words[line])))].append(line)
    return list(alike.values())


def _first_number(word: str) -> str:
    number = re.search(r"\d+", word)
    return number[0] if number else ""


def _is_most(count: int, total: int) -> bool:
    """Whether `count` is at least two thirds of `total`."""
    return 3 * count >= 2 * total


def _outliers_in_row(row: Row, total: int) -> set[str]:
    """Return the hosts that have a line in `row`, while most of the `total` hosts have another one, or none."""
    if _is_all(row, Kind.CONTEXT, Kind.POSITION):
        return set()
    host_sets = [{host for line in alike for host in row[line]} for alike in _similar_lines(row)]
    hosts_with_line = set[str]().union(*host_sets)
    largest = max(host_sets, key=len)
    if _is_most(len(largest), total):
        return hosts_with_line - largest
    most_have_no_line = _is_most(total - len(hosts_with_line), total)
    return hosts_with_line if most_have_no_line else set()


def _outliers(paragraph: MergedParagraph, all_hosts: Collection[str]) -> set[str]:
    """Return the hosts that differ from most others, by having or lacking `paragraph` or one of its lines."""
    outliers = _minority(paragraph.hosts, all_hosts)
    for row in paragraph.rows:
        if not (_is_same_on_all(row, len(paragraph.hosts)) or _is_all(row, Kind.CONTEXT, Kind.POSITION)):
            outliers |= _outliers_in_row(row, len(paragraph.hosts))
            outliers |= _minority([host for hosts in row.values() for host in hosts], paragraph.hosts)
    return outliers


def _minority(some: Collection[str], all_hosts: Collection[str]) -> set[str]:
    """Return the smaller side, `some` or the other hosts, if it is at most a third of `all_hosts`."""
    if _is_most(len(some), len(all_hosts)):
        return set(all_hosts).difference(some)
    return set(some) if _is_most(len(all_hosts) - len(some), len(all_hosts)) else set()
