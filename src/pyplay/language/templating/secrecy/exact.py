"""Find a limited number of secrets in a text: whole, in each of their forms, and folded over lines as YAML does."""

import re
from bisect import bisect_right
from collections.abc import Iterator
from itertools import accumulate

from pyplay.language.templating.secrecy.forms import MIN_LENGTH, forms_of
from pyplay.language.templating.secrecy.index import is_whole_word, starts_of

MAX_SECRETS = 1000
_MAX_CHARS = 1 << 17  # total length of the secrets
_MAX_PREFIX_REPEATS = 16  # how often the first characters of one secret may recur in all secrets
_WORD = re.compile(r"[^\s\\]+")


class _Needles:
    """Texts to search for, by their first characters. One thread may add to them while another searches."""

    def __init__(self) -> None:
        self._by_prefix: dict[str, tuple[str, ...]] = {}

    def add(self, needle: str) -> None:
        prefix = needle[:MIN_LENGTH]
        self._by_prefix[prefix] = (*self._by_prefix.get(prefix, ()), needle)

    def spans(self, text: str) -> Iterator[tuple[int, int]]:
        for start in starts_of(self._by_prefix, text):
            for needle in self._by_prefix[text[start : start + MIN_LENGTH]]:
                if text.startswith(needle, start):
                    yield start, start + len(needle)


class ExactSecrets:
    """The secrets that are searched as a whole. Spans come in any order, and may overlap."""

    def __init__(self) -> None:
        self.literals, self.words = _Needles(), _Needles()
        self._forms, self._squeezed = _Needles(), _Needles()
        self._count = self._chars = 0
        self._prefix_counts: dict[str, int] = {}
        self._has_gaps = False

    def add(self, text: str, *, is_word: bool) -> bool:
        """Add `text` unless that would make searching slow, and return whether it was added.

        A repetitive text almost matches everywhere, and a host may have chosen such a text.
        """
        if self._count >= MAX_SECRETS or self._chars + len(text) > _MAX_CHARS:
            return False
        prefix = text[:MIN_LENGTH]
        repeats = self._prefix_counts.get(prefix, 0) + text.count(prefix)
        if repeats > _MAX_PREFIX_REPEATS:
            return False
        self._prefix_counts[prefix], self._chars, self._count = repeats, self._chars + len(text), self._count + 1
        if is_word:
            self.words.add(text)
            return True
        self.literals.add(text)
        forms = forms_of(text)
        for form in forms:
            self._forms.add(form)
        for squeezed in {_squeeze(form) for form in forms if " " in form}:
            if len(squeezed) >= MIN_LENGTH:
                self._squeezed.add(squeezed)
                self._has_gaps = True
        return True

    def spans(self, text: str) -> Iterator[tuple[int, int]]:
        """Yield the start and end of each form of a secret in `text`."""
        yield from self._forms.spans(text)
        yield from (span for span in self.words.spans(text) if is_whole_word(text, *span))
        if self._has_gaps:
            yield from self._folded_spans(text)

    def _folded_spans(self, text: str) -> Iterator[tuple[int, int]]:
        """Search `text` with each gap squeezed to one space, and translate the places back."""
        squeezed = _squeeze(text)
        if squeezed != text and (spans := list(self._squeezed.spans(squeezed))):
            words = [word.span() for word in _WORD.finditer(text)]
            starts = [0, *accumulate(end - start + 1 for start, end in words)]  # of the words in `squeezed`

            def place_of(position: int) -> int:
                number = bisect_right(starts, position) - 1
                return words[number][0] + position - starts[number]

            yield from ((place_of(start), place_of(end)) for start, end in spans)


def _squeeze(text: str) -> str:
    """Return `text` with one space for each gap. YAML breaks lines at spaces, and may add backslashes there."""
    return " ".join(text.replace("\\", " ").split())
