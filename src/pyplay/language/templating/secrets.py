"""Track the secrets that this process has decrypted, so that they can be masked in all output.

Secrets are recognized by their text, not by their type, so it does not matter how one got into a value. A value derived
from a secret, as in `password | b64encode`, is a secret too. To track this, every filter, lookup, method, slice
and `%` passes its arguments and result to `SecretTexts.derive`. While there are no secrets, nothing is inspected.

Output is searched for each secret in all its *forms*: quoted, JSON-escaped, base64 and so on. Most secrets are in an
`ExactSecrets`, which holds their forms. Those that would make it slow are in a `SecretIndex`, and for them the output
is decoded instead. Hosts can influence secrets and output, so the work is linear throughout.
"""

import datetime as dt
import re
from collections.abc import Iterable, Iterator
from functools import cached_property
from itertools import groupby, islice
from typing import Any, Protocol, cast

from pyplay.base.source.text import Trusted
from pyplay.language.templating.secrecy import exact, forms, hidden, index, short
from pyplay.language.templating.secrecy.public_names import PublicNames
from pyplay.remote.module_utils.no_log import MASK
from pyplay.remote.module_utils.secret_names import may_be_secret
lazy from pyplay.language.templating.secrecy.cut import SecretStarts
lazy from pyplay.language.templating.secrecy.decoding import encoded_spans

HAS_SECRET_CONTENT = "_ansible_has_secret_content"  # noqa: S105  # a key
"""The key of a result whose file has a secret. Its digests are masked, since they would let a reader test guesses."""

_LARGE = 1 << 17  # characters; the lines of a larger secret are indexed on demand, and all that is made of it is secret
_MAX_SEARCHED_CHARS = 1 << 28  # characters to scan when checking one result against its arguments
_MAX_SHORT_PLACES = 1000  # in one result, that hold a short secret
_MAX_DEPTH = 20  # how deeply containers are searched
_PAIR = re.compile(r"('[\w-]{1,200}': )(True|False|-?[\d.]{1,3}(?![\d.])|'[^']{1,3}'|\[[^\[\]:]{1,700}\])")


class SecretWord(str):
    """A secret that is masked only as a whole word. Numbers use it, so that `1234` is not masked inside `912345`."""

    __slots__ = ()


class Derived(str):
    """A secret that a template computed from another secret, or that a block has taken from a hidden result.

    A host that knows the original secret may be able to choose this text, so `mask_originals` leaves it visible.
    """

    __slots__ = ()


class DerivedWord(Derived, SecretWord):
    """A derived secret that is masked only as a whole word."""

    __slots__ = ()


class Hidden(Derived):
    """A secret only because a task with `no_log` has produced it; see `secrecy.hidden`. A `debug` task may show it."""

    __slots__ = ()


_ORIGINAL, _DERIVED, _HIDDEN = range(3)  # the ranks of secrets; one with a lower rank is masked in more places


def _rank_of(secret: str) -> int:
    if isinstance(secret, Derived):
        return _HIDDEN if isinstance(secret, Hidden) else _DERIVED
    return _ORIGINAL


class NameRule(Protocol):
    """Finds secrets by their names. See `secrecy.named.NamedSecrets`."""

    def add(self, name: str, value: object, *, is_supplied: bool = False) -> None:
        """Add the secrets in the `value` of `name`."""

    def add_result(self, template: str, value: object) -> None:
        """Add the secrets in `value`, the result of `template`."""


class SecretTexts:
    """The texts that must not be shown: decrypted vault values and values derived from them, in order of use.

    `expects_short` is set if the run has a vault password. Only then do templates look for secrets that are too short
    to search for; see `secrecy.short`. `hidden_names` are the variables that tasks with `no_log` have set. Nothing
    is masked within the `public_names`. `named` is set in a plan and its apply, which know more secrets than a regular
    run; see `secrecy.named`.
    """

    def __init__(self) -> None:
        self.expects_short = False
        self.named: NameRule | None = None
        self.hidden_names = frozenset[str]()
        self.public_names = PublicNames()
        self._hidden_values: dict[int, object] = {}  # by id, the values of those variables that were added
        self._texts: dict[str, int] = {}  # secret -> its rank
        # all secrets in order; one is appended again if it turns out to have a lower rank
        self._history: list[str] = []
        self._subsets: dict[int, SecretTexts] = {}  # by rank, the secrets up to that rank; made on first use
        self._highest_rank = _ORIGINAL
        self._has_pairs = False
        self._short_values: dict[str, set[str]] = {}  # name -> its short secrets, in lower case

    @cached_property
    def _exact(self) -> exact.ExactSecrets:
        return exact.ExactSecrets()

    @cached_property
    def _index(self) -> index.SecretIndex:
        return index.SecretIndex()

    @cached_property
    def _starts(self) -> SecretStarts:
        return SecretStarts(self._history)

    def add(self, text: str, *, derived: bool = False) -> None:
        """Add the secret `text`. Each of its lines is added, too, because programs may print them separately."""
        if isinstance(text, short.SecretPair):
            self._has_pairs = True
            self._remember(text)
            return
        is_word = isinstance(text, SecretWord)
        rank = max(_rank_of(text), _DERIVED if derived else _ORIGINAL)
        if self._is_known(text.strip(), rank):
            return
        if rank == _HIDDEN:
            kind = Hidden
        elif rank == _DERIVED:
            kind = DerivedWord if is_word else Derived
        else:
            kind = SecretWord if is_word else str
        parts = [text]  # each line is a secret, too
        if len(text) > _LARGE:
            self._index.add_lazily(map(str.strip, forms.lines_of(text)))
        elif not is_word:
            parts += forms.lines_of(text)
        for part in dict.fromkeys(parts):
            stripped = str.__str__(part).strip()
            if len(stripped) < forms.MIN_LENGTH or (
                rank == _HIDDEN and part is not text and hidden.is_common(stripped)
            ):
                continue
            secret = kind(stripped)
            if secret not in self._texts and not self._exact.add(stripped, is_word=is_word):
                self._index.add(stripped, is_word=is_word)
            self._remember(secret)

    def add_hidden(self, name: str, value: object) -> None:
        """Add the texts in the `value` of the variable `name`, which is one of the `hidden_names`."""
        if id(value) not in self._hidden_values and not hidden.IS_UNSHOWN.get():
            self._hidden_values[id(value)] = value
            is_member = f"{hidden.LOADED}.{name}" in self.hidden_names and not may_be_secret(name)
            for text in hidden.hidden_texts(name, value, depth=int(is_member)):
                self.add(Hidden(text))

    def _is_known(self, secret: str, rank: int) -> bool:
        return secret in self._texts and self._texts[secret] <= rank

    def _remember(self, secret: str) -> None:
        rank = _rank_of(secret)
        if self._is_known(secret, rank):
            return
        self._texts[secret] = rank
        self._highest_rank = max(self._highest_rank, rank)
        self._history.append(secret)
        for highest_rank, subset in tuple(self._subsets.items()):
            if rank <= highest_rank:
                subset.add(secret)

    def _up_to(self, rank: int) -> SecretTexts:
        """Return the secrets whose rank is at most `rank`."""
        if self._highest_rank <= rank:
            return self
        if rank not in self._subsets:
            subset = SecretTexts()
            subset._short_values = self._short_values
            subset.public_names = self.public_names
            for secret in self:
                if _rank_of(secret) <= rank:
                    subset.add(secret)
            self._subsets[rank] = subset
        return self._subsets[rank]

    @property
    def has_hidden(self) -> bool:
        """Whether any `Hidden` secret has been added."""
        return self._highest_rank == _HIDDEN

    def mask_unless_hidden(self, text: str) -> str:
        """Return `text` with all secrets masked, except those that are only `Hidden`."""
        return self._up_to(_DERIVED).mask(text)

    def mask_originals(self, text: str) -> str:
        """Return `text` with the original secrets masked, but not the derived ones.

        Use this on finished output, whose values have already been through `mask`. A host may be able to choose a
        derived secret, so masking those here would let it hide pyplay's own messages.
        """
        return self._up_to(_ORIGINAL).mask(text)

    def replace(self, text: str, placeholder: str) -> str:
        """Return `text` with `placeholder` in place of each secret. Asterisks that `text` already holds are kept."""
        return MASK.join(self.mask(part).replace(MASK, placeholder) for part in text.split(MASK))

    def add_scalar(self, value: float | dt.date) -> None:
        """Add a secret number or date."""
        for word in _texts_of(value):
            self.add(word)

    def add_short(self, name: Any, value: object, raw: object = None, *, encrypted: bool = True) -> None:
        """Add the short `value` of the variable or key `name` as a secret, if it is one.

        If `encrypted` is true, the value came from a vault and is always secret. Otherwise `raw` is the template that
        produced the value, and the value is secret only if that template outputs another short secret.
        """
        if not (
            short.is_short(value)
            if encrypted
            else self._short_values and isinstance(raw, Trusted) and self._outputs_short_secret(raw, value)
        ):
            return
        if pair := short.pair_of(name, value):
            self.add(pair)
            if short.is_short(value):
                self._short_values.setdefault(short.last_name(name), set()).add(str(value).lower())

    def _outputs_short_secret(self, template: str, value: Any) -> bool:
        """Whether `template` outputs a variable that holds a short secret, and its result `value` contains it."""
        short_values = [
            value_text
            for name in short.output_names(template)
            for value_text in tuple(self._short_values.get(name, ()))
        ]
        is_text = isinstance(value, str) or short.is_short(value)
        return is_text and any(value_text in str(value).lower() for value_text in short_values)

    def add_short_within(self, value: object, texts: Iterable[str]) -> None:
        """Mask those `texts` that are too short to search for, but only where they stand in `value`."""
        if short_texts := {text for text in texts if 0 < len(text) < forms.MIN_LENGTH}:
            for place in islice(short.places_of(short_texts, value), _MAX_SHORT_PLACES):
                self.add(place, derived=True)

    def derive(self, arguments: Iterable[object], result: Any) -> None:
        """If any of the `arguments` of a call contains a secret, add the new strings in its `result` as secrets.

        A string is not added if the original secrets are still recognizable in it, since masking those is enough.
        Nor is a line that the arguments had in clear.
        """
        if not self._texts:
            return
        others = self._up_to(_DERIVED)
        if others is self:
            self._derive(arguments, result, is_hidden=False)
            return
        # A string is only `Hidden` unless it follows from the other secrets alone.
        arguments, count = list(arguments), len(others)
        others._derive(arguments, result, is_hidden=False)  # noqa: SLF001  # of the same class
        for secret in others.since(count):
            self.add(secret)
        self._derive(arguments, result, is_hidden=True)

    def _derive(self, arguments: Iterable[object], result: Any, *, is_hidden: bool) -> None:
        argument_texts = [text for argument in arguments for text in _texts_of(argument, pairs=self._has_pairs)]
        argument_texts = [
            text for text in argument_texts if not isinstance(text, short.SecretPair) or text in self._texts
        ]
        masked_arguments = [self._mask_literals(text) for text in argument_texts]
        if masked_arguments == argument_texts:  # no argument contains a secret
            return
        joined = "\0".join(masked_arguments)
        new_texts = list(_texts_not_in(joined, _texts_of(result)))
        # Did the call transform a secret, so that it no longer appears literally in the result?
        is_changed = any(map(self._is_opaque, argument_texts)) or not (
            self._secrets_in(argument_texts) <= self._secrets_in(new_texts)
        )
        public_lines = {line for text in masked_arguments for line in text.splitlines() if MASK not in line}
        for text in new_texts:
            if text not in self._texts and (is_changed or self._mask_literals(text) == text):
                for passage in _passages_between(public_lines, text):
                    if not (is_hidden and hidden.is_common(passage.strip())):
                        self.add(Hidden(passage) if is_hidden else passage, derived=True)
        if self.has_split_secret([result]):
            self.add(Hidden(result) if is_hidden else str(result), derived=True)
        if joined == MASK and not is_hidden:  # the only argument was a secret as a whole
            self._add_short_items(result)

    def _is_opaque(self, text: str) -> bool:
        """Whether `text` is a secret that is too short or too long to look for in what is made of it."""
        return isinstance(text, short.SecretPair) or (len(text) > _LARGE and text.strip() in self._texts)

    def _secrets_in(self, texts: Iterable[str]) -> set[str]:
        """Return the secrets, or their indexed pieces, that occur literally in `texts`."""
        joined = "\0".join(texts)
        spans = (*self._exact.literals.spans(joined), *self._exact.words.spans(joined), *self._index.spans(joined))
        return {joined[start:end] for start, end in spans}

    def _add_short_items(self, value: Any, depth: int = _MAX_DEPTH) -> None:
        """Add the short values nested in `value` as secrets. `value` was parsed from a secret, as by `from_json`."""
        if isinstance(value, dict) and depth:
            for name, item in cast("dict[Any, Any]", value).items():
                self.add_short(name, item)
                self._add_short_items(item, depth - 1)
        elif isinstance(value, list) and depth:
            for item in cast("list[Any]", value):
                self._add_short_items(item, depth - 1)

    def has_split_secret(self, arguments: Iterable[object]) -> bool:
        """Whether one of `arguments` is a secret split into a list of fragments, as by `secret | list`."""
        return any(
            (letters := join_fragments(argument)) and self._mask_literals(letters) != letters for argument in arguments
        )

    def _mask_literals(self, text: str) -> str:
        """Return `text` with all literal occurrences of secrets masked."""
        if text in self._texts:
            return MASK
        spans = self._whole_span(text) or sorted((*self._exact.literals.spans(text), *self._index.spans(text)))
        return index.mask_spans(text, spans)

    def occur_in(self, value: object) -> bool:
        """Whether any string or number in `value` contains a secret."""
        texts = _texts_of(value)
        return bool(self._secrets_in(texts) or self.spans("\0".join(texts)))

    def since(self, count: int) -> list[str]:
        """Return the secrets that were added since there were `count`."""
        return self._history[count:]

    def __iter__(self) -> Iterator[str]:
        return iter(list(self._history))

    def __contains__(self, text: str) -> bool:
        return text in self._texts

    def __len__(self) -> int:
        return len(self._history)

    def mask(self, text: str) -> str:
        """Return `text` with every secret masked, including its quoted, encoded and shortened forms."""
        if not self._texts:
            return text
        if isinstance(text, short.SecretPair):
            return MASK if text in self._texts else text
        spans = self.spans(text)
        if forms.ELLIPSIS in text:
            spans = sorted((*spans, *self._starts.spans(text)))
        if spans:
            text = index.mask_spans(text, spans)
        if self._has_pairs:
            text = _PAIR.sub(lambda pair: pair[1] + MASK if pair[0] in self._texts else pair[0], text)
        return text

    def parts_of(self, text: str) -> list[str]:
        """Return the parts of `text` that `mask` would replace. A NUL separates texts that have been joined."""
        merged: list[list[int]] = []
        for start, end in self.spans(text):
            if merged and start < merged[-1][1]:
                merged[-1][1] = max(end, merged[-1][1])
            else:
                merged.append([start, end])
        return list(dict.fromkeys(part for start, end in merged for part in text[start:end].split("\0")))

    def spans(self, text: str) -> list[tuple[int, int]]:
        """Return the start and the end of each form of a secret in `text`, in order. They may overlap."""
        if not self._texts:
            return []
        return [span for span in self._all_spans(text) if not self.public_names.covers(text, *span)]

    def _all_spans(self, text: str) -> list[tuple[int, int]]:
        if whole := self._whole_span(text):
            return whole
        spans = [*self._exact.spans(text)]
        if self._index:
            spans += (*self._index.spans(text), *encoded_spans(text, self._index.spans))
        return sorted(spans)

    def _whole_span(self, text: str) -> list[tuple[int, int]]:
        """Return the one span of a `text` that is a secret as a whole, which saves the search. Otherwise none."""
        secret = text.strip()
        if secret not in self._texts:
            return []
        start = text.index(secret[0])
        return [(start, start + len(secret))]


def _passages_between(public_lines: set[str], text: str) -> list[str]:
    """Return the parts of `text` that remain without `public_lines`. A very short line does not divide it."""

    def is_public(line: str) -> bool:
        return len(line.strip()) >= forms.MIN_LENGTH and line.rstrip("\r\n") in public_lines

    if not public_lines or "\n" not in text:
        return [text]
    return ["".join(lines) for public, lines in groupby(text.splitlines(keepends=True), is_public) if not public]


def join_fragments(value: Any, depth: int = 2) -> str:
    """Join a list of very short strings: `["p", "w", "d"]` gives "pwd". Return "" for any other value."""
    if not isinstance(value, list):
        return ""
    pieces: list[str] = []
    for item in list[Any].__iter__(cast("Any", value)):
        piece = (
            item
            if isinstance(item, str) and len(item) < forms.MIN_LENGTH
            else depth and join_fragments(item, depth - 1)
        )
        if not piece and not (isinstance(item, str) and not item):
            return ""
        pieces.append(piece or "")
    return "".join(pieces)


def _texts_not_in(joined: str, texts: Iterable[str]) -> Iterator[str]:
    """Yield the `texts` that are long enough to be masked and do not occur in `joined`.

    A host may control both, so the work is bounded. The texts are usually parts of `joined` in order, so each search
    starts at the previous match. Once the budget is used up, all remaining texts are yielded, which masks too much
    rather than too little.
    """
    at, budget = 0, _MAX_SEARCHED_CHARS + 8 * len(joined)
    for text in dict.fromkeys(texts):
        if len(text) < forms.MIN_LENGTH:
            continue
        place = joined.find(text, at) if budget > 0 else -1
        budget -= len(joined) if place < 0 else place - at
        if place < 0 < budget:
            place = joined.find(text)
        if place < 0:
            yield text
        else:
            at = place


def _texts_of(value: Any, depth: int = _MAX_DEPTH, *, pairs: bool = False) -> list[str]:
    """Return all strings in `value`, at any depth.

    Numbers and dates are included as `SecretWord`, dates in each of their spellings. A list of very short strings is
    also included in joined form. If `pairs` is true, dict items with short values are included as `SecretPair`.
    """
    if isinstance(value, str):
        return [value]
    if isinstance(value, bytes):
        return [value.decode("utf-8", "replace")]
    if isinstance(value, bool) or value is None or depth == 0:
        return []
    if isinstance(value, int | float):
        return [SecretWord(value)]
    if isinstance(value, dt.date):
        return [SecretWord(value), SecretWord(value.isoformat()), SecretWord(repr(value))]
    # Call the methods of dict and list themselves, because a subclass may raise when an undefined item is read.
    children: Iterable[Any] = ()
    if isinstance(value, dict):
        items = dict[Any, Any].items(cast("Any", value))
        children = [part for item in items for part in (*item, short.pair_of(*item) if pairs else None)]
    elif isinstance(value, list):
        children = [*list[Any].copy(cast("Any", value)), join_fragments(value) or None]
    elif isinstance(value, tuple | set):
        children = cast("list[Any]", value)
    return [text for child in children for text in _texts_of(child, depth - 1, pairs=pairs)]
