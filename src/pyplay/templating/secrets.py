"""Track the secrets seen in this process, so that they can be masked in all output.

Values that filters, lookups, methods and slices derive from a secret are secret too: `SecretTexts.derive` receives
their arguments and result. Secrets are recognized by their text, regardless of how they got into an argument. If there
are no secrets, nothing is inspected.
"""

from __future__ import annotations

import datetime as dt
import re
import threading
from functools import cached_property
from importlib import import_module
from typing import TYPE_CHECKING, Any, cast

from pyplay.diagnostics.errors import TemplateError
from pyplay.remote.module_utils.no_log import MASK
from pyplay.source.text import Trusted
from pyplay.startup.late_modules import late_modules
from pyplay.startup.patterns import late_pattern

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from pyplay.templating.secrecy import forms, index, short
else:  # most runs have no secrets, and do not even load the package
    _PARTS = [f"pyplay.templating.secrecy.{name}" for name in ("forms", "index", "short")]
    with late_modules(*_PARTS):
        forms, index, short = map(import_module, _PARTS)

MAX_PATTERN_SECRETS = 1000
"""The most secrets that are found with a regular expression. All others go into an index."""
MAX_PENDING_FORMS = 300
"""The number of secret forms that are searched individually; above it, one pattern is compiled for all."""
MAX_DERIVED_PER_TEMPLATE = 20_000
"""How many values or lines one template may derive. A host that knows a secret could otherwise stall the run."""
_LINE = 1000  # characters that count as one more line
_PATTERN_SIZE = 1 << 17  # characters of all secrets in the pattern
_ALIKE = 16  # how often one secret's beginning may occur in the pattern's secrets
_SEARCHED = 1 << 28  # characters that are searched for the parts of one result
_DEPTH = 20  # levels of a container that are looked into
_PAIR = late_pattern(r"('[\w-]{1,200}': )(True|False|-?[\d.]{1,3}(?![\d.])|'[^']{1,3}'|\[[^\[\]:]{1,700}\])")


class SecretWord(str):
    """A secret that is masked only where it stands alone, as a number does."""

    __slots__ = ()


class _Work(threading.local):
    """How much the template that a thread is rendering has derived."""

    derived = 0


class SecretTexts:
    """Texts that must not be shown: vault values that were decrypted, in the order in which they were used.

    `expects_short` is set if the run has a vault password. Only then do templates look for short secrets.
    """

    def __init__(self) -> None:
        self.expects_short = False
        self._texts: dict[str, None] = {}
        self._patterned: list[str] = []
        self._heads: dict[str, int] = {}  # how often each patterned secret's beginning occurs in those secrets
        self._size = 0
        self._pattern: re.Pattern[str] | None = None
        self._fresh: dict[str, None] = {}  # texts and their forms that are not in the pattern yet
        self._work = _Work()
        self._has_pairs = False
        self._short: dict[str, set[str]] = {}  # the short secrets of each name, in lower case

    @cached_property
    def _index(self) -> index.SecretIndex:
        return index.SecretIndex()

    def add(self, text: str) -> None:
        """Remember `text`, and the lines of it if it has several, since programs print them one by one."""
        if isinstance(text, short.SecretPair):
            self._texts[text], self._has_pairs = None, True
            return
        is_word = isinstance(text, SecretWord)
        for part in (text,) if is_word else (text, *text.splitlines()):
            stripped = str.__str__(part).strip()
            if len(stripped) >= forms.MIN_LENGTH and stripped not in self._texts:
                secret = SecretWord(stripped) if is_word else stripped
                if self._suits_pattern(stripped):
                    self._add_to_pattern(secret)
                else:
                    self._index.add(stripped, is_word=is_word)
                self._texts[secret] = None

    def add_scalar(self, value: float | dt.date) -> None:
        """Remember a number or a date.

        For a date, also remember how it is spelled in JSON and inside a rendered list.
        """
        self.add(SecretWord(value))
        if not isinstance(value, int | float):
            self.add(SecretWord(value.isoformat()))
            self.add(SecretWord(repr(value)))

    def add_short(self, name: Any, value: Any, raw: Any = None, *, encrypted: bool = True) -> None:
        """Remember the short `value` of `name` if it was `encrypted` or its template `raw` outputs a short secret."""
        if not (
            short.is_short(value)
            if encrypted
            else self._short and isinstance(raw, Trusted) and self._shows_short(raw, value)
        ):
            return
        if pair := short.pair_of(name, value):
            self.add(pair)
            if short.is_short(value):
                self._short.setdefault(short.last_name(name), set()).add(str(value).lower())

    def _shows_short(self, template: str, value: Any) -> bool:
        shorts = [each for name in short.output_names(template) for each in tuple(self._short.get(name, ()))]
        is_text = isinstance(value, str) or short.is_short(value)
        return is_text and any(each in str(value).lower() for each in shorts)

    def _suits_pattern(self, text: str) -> bool:
        """Whether the pattern stays quick with `text`. A host may have chosen it to almost match everywhere."""
        if len(self._patterned) >= MAX_PATTERN_SECRETS or self._size + len(text) > _PATTERN_SIZE:
            return False
        head = text[: forms.MIN_LENGTH]
        alike = self._heads.get(head, 0) + text.count(head)
        if alike <= _ALIKE:
            self._heads[head], self._size = alike, self._size + len(text)
        return alike <= _ALIKE

    def _add_to_pattern(self, text: str) -> None:
        """Start masking `text`. The pattern is kept if there are few new texts and none contains an older one."""
        if (
            self._pattern is None
            or isinstance(text, SecretWord)
            or len(self._fresh) > MAX_PENDING_FORMS
            or self._rest_of(text) != text
        ):
            self._pattern = None
        else:
            self._fresh.update(dict.fromkeys(forms.forms_of(text)))
        self._patterned.append(text)

    def derive(self, arguments: Iterable[Any], result: Any) -> None:
        """If any of `arguments` contains a secret, remember the new strings in `result` as secrets.

        A string in which all those secrets can still be found needs no entry of its own. Raises TemplateError if
        the current template derives too much.
        """
        if not self._texts:
            return
        before = [text for argument in arguments for text in _texts_of(argument, pairs=self._has_pairs)]
        before = [text for text in before if not isinstance(text, short.SecretPair) or text in self._texts]
        rest = [self._rest_of(text) for text in before]
        if rest == before:
            return
        whole = "\0".join(rest)
        new = list(_not_within(whole, _texts_of(result)))
        is_changed = any(isinstance(text, short.SecretPair) for text in before) or not self._found_in(
            before
        ) <= self._found_in(new)
        new = [text for text in new if text not in self._texts and (is_changed or self._rest_of(text) == text)]
        self._count(sum(map(_cost_of, new)))
        for text in new:
            self.add(text)
        if self.has_split_secret([result]):
            self._count(len(result) // _LINE)
            self.add(str(result))
        if whole == MASK:
            self._add_members(result)

    def start_template(self) -> None:
        """Start counting the derived values of the outermost template in this thread."""
        self._work.derived = 0

    def _count(self, values: int) -> None:
        self._work.derived += values
        if self._work.derived > MAX_DERIVED_PER_TEMPLATE:
            message = (
                f"this template derives more than {MAX_DERIVED_PER_TEMPLATE} values or lines from a secret, "
                "too many to mask"
            )
            raise TemplateError.of("too-many-secrets", message, help="select the part that you need first")

    def _found_in(self, texts: Iterable[str]) -> set[str]:
        """Return the secrets, or their indexed pieces, that occur literally in `texts`."""
        whole = "\0".join(texts)
        pieces = {whole[start:end] for start, end in self._index.spans(whole)}
        return pieces | {secret for secret in self._patterned if secret in whole}

    def _add_members(self, value: Any, depth: int = _DEPTH) -> None:
        """Remember the short members of a document that was a secret as a whole."""
        if isinstance(value, dict) and depth:
            for name, member in cast("dict[Any, Any]", value).items():
                self._count(short.is_short(member))
                self.add_short(name, member)
                self._add_members(member, depth - 1)
        elif isinstance(value, list) and depth:
            for member in cast("list[Any]", value):
                self._add_members(member, depth - 1)

    def has_split_secret(self, arguments: Iterable[Any]) -> bool:
        """Whether one of `arguments` is a list that spells a secret."""
        return any((letters := join_fragments(each)) and self._rest_of(letters) != letters for each in arguments)

    def _rest_of(self, text: str) -> str:
        """Return `text` with all literal occurrences of secrets masked."""
        if text in self._texts:
            return MASK
        inside = [secret for secret in self._patterned if secret in text and not isinstance(secret, SecretWord)]
        return index.mask_spans(text, sorted((*_places_of(inside, text), *self._index.spans(text))))

    def occur_in(self, value: Any) -> bool:
        """Whether a text or number in `value` holds a secret."""
        whole = "\0".join(_texts_of(value))
        return any(secret in whole for secret in self._patterned) or any(self._index.spans(whole))

    def __iter__(self) -> Iterator[str]:
        return iter(list(self._texts))

    def __contains__(self, text: str) -> bool:
        return text in self._texts

    def __len__(self) -> int:
        return len(self._texts)

    def mask(self, text: str) -> str:
        """Return `text` with every secret masked, including its quoted and encoded forms."""
        if not self._texts:
            return text
        if isinstance(text, short.SecretPair):
            return MASK if text in self._texts else text
        if self._pattern is None or (self._index and self._fresh):
            self._fresh.clear()
            spellings = {
                form
                for secret in self._patterned
                if not isinstance(secret, SecretWord)
                for form in forms.forms_of(secret)
            }
            words = [forms.word_pattern(secret) for secret in self._patterned if isinstance(secret, SecretWord)]
            self._pattern = re.compile(
                "|".join([*([forms.alternation_pattern(spellings)] if spellings else []), *words]) or "(?!)"
            )
        spans = _places_of(self._fresh, text) if self._fresh else []
        match = self._pattern.search(text)
        while match:  # secrets may overlap, and a host can choose one that covers only the start of another
            spans.append(match.span())
            match = self._pattern.search(text, match.start() + 1)
        if self._index:
            spans += self._index.spans(text)
        if spans:
            text = index.mask_spans(text, sorted(spans))
        if self._has_pairs:
            text = _PAIR.sub(lambda pair: pair[1] + MASK if pair[0] in self._texts else pair[0], text)
        return text


def _places_of(needles: Iterable[str], text: str) -> list[tuple[int, int]]:
    """Return the start and end of each occurrence of `needles` in `text`, overlapping ones included."""
    spans: list[tuple[int, int]] = []
    for needle in needles:
        start = text.find(needle)
        while start >= 0:
            spans.append((start, start + len(needle)))
            start = text.find(needle, start + 1)
    return spans


def _cost_of(text: str) -> int:
    """Return how many values `text` counts as. Its first 4,000 characters weigh more: they have encoded forms."""
    return len(text.splitlines()) + len(text) // _LINE + min(len(text), 4000) // 100


def join_fragments(value: Any, depth: int = 2) -> str:
    """Return the text that a list of single characters or short pieces spells, or "" for any other value."""
    if not isinstance(value, list):
        return ""
    pieces: list[str] = []
    for member in list[Any].__iter__(cast("Any", value)):
        piece = (
            member
            if isinstance(member, str) and len(member) < forms.MIN_LENGTH
            else depth and join_fragments(member, depth - 1)
        )
        if not piece and not (isinstance(member, str) and not member):
            return ""
        pieces.append(piece or "")
    return "".join(pieces)


def _not_within(whole: str, texts: Iterable[str]) -> Iterator[str]:
    """Yield the `texts` that are long enough to be masked and do not occur in `whole`.

    A host may have written both, so the work is bounded. Parts mostly come in order, so each search starts at the
    previous match. Once too much was searched, the remaining texts are all yielded, which masks more rather than less.
    """
    at, left = 0, _SEARCHED + 8 * len(whole)
    for text in dict.fromkeys(texts):
        if len(text) < forms.MIN_LENGTH:
            continue
        place = whole.find(text, at) if left > 0 else -1
        left -= len(whole) if place < 0 else place - at
        if place < 0 < left:
            place = whole.find(text)
        if place < 0:
            yield text
        else:
            at = place


def _texts_of(value: Any, depth: int = _DEPTH, *, pairs: bool = False) -> list[str]:
    """Return the texts in `value`.

    This includes its numbers and dates (as words), the text that its lists spell, and with `pairs` its pairs.
    """
    if isinstance(value, str):
        return [value]
    if isinstance(value, bool) or value is None or depth == 0:
        return []
    if isinstance(value, int | float | dt.date):
        return [SecretWord(value)]
    members: Iterable[Any] = ()  # read through the base class: a guarded container raises at undefined members
    if isinstance(value, dict):
        items = dict[Any, Any].items(cast("Any", value))
        members = [part for item in items for part in (*item, short.pair_of(*item) if pairs else None)]
    elif isinstance(value, list):
        members = [*list[Any].copy(cast("Any", value)), join_fragments(value) or None]
    elif isinstance(value, tuple | set):
        members = cast("list[Any]", value)
    return [text for member in members for text in _texts_of(member, depth - 1, pairs=pairs)]
