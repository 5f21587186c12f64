"""Filters to and from JSON and YAML.

`from_yaml` refuses aliases that expand to huge or recursive data (the "billion laughs" attack). Parsing such text is
cheap. But copying, comparing or printing the result visits each item once for every alias that leads to it.
"""

import json
import re
from collections.abc import Callable
from datetime import date, datetime
from typing import Any, cast

import yaml
from jinja2 import Undefined, pass_environment

from pyplay.language.inventory.trust import plain
from pyplay.language.templating.effects import pure
from pyplay.language.templating.filters.bounds import (
    check_bounds,
    check_json_size,
    check_yaml_size,
    require_thread_if_large,
)
from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.plain import (
    is_lazy_sequence,
    is_mapping,
    note_deprecated,
    raise_undefined,
    short_repr,
    type_name,
)
from pyplay.language.templating.filters.yaml_dump import Dumper
from pyplay.language.templating.identity import with_shared_containers
from pyplay.language.templating.vault_values import DecryptedText, Undecryptable

_TAGLESS = "tagless"
_INTERNAL_PROFILES = (
    *("cache_persistence", "fallback_to_str", "module_legacy_c2m", "module_legacy_m2c", "module_modern_c2m"),
    "module_modern_m2c",
)  # internal to ansible-core, but also accepted by to_json
_LEGACY_PROFILES = ("inventory_legacy", "legacy")
MAX_MEMBERS = 1_000_000
"""The number of items that aliases may expand to. A text longer than this may expand to one item per character."""
_MEMBERS_PER_CHARACTER = 100  # a second limit, because a host may send many short texts
_CHARACTERS_PER_ITEM = 32  # a long string or number counts as several items


_SafeLoader: Any = getattr(yaml, "CSafeLoader", yaml.SafeLoader)


def _json_default(value: Any) -> Any:
    """Return a JSON-compatible substitute for a value of another type."""
    if isinstance(value, Undefined):
        raise_undefined(value)
    if isinstance(value, (datetime, date)):
        return value.isoformat()
    if is_mapping(value):
        return dict(value.items())
    if is_lazy_sequence(value):
        return list(value)
    if isinstance(value, bytes):
        return value.decode("utf-8", "surrogateescape")
    raise FilterError(f"cannot convert a value of type {type_name(value)} to JSON: {short_repr(value)}")


@pure
def to_json(
    value: Any,
    profile: Any = None,
    *_: Any,
    indent: int | str | None = None,
    sort_keys: Any = False,
    ensure_ascii: Any = True,
    separators: Any = None,
    skipkeys: Any = False,
    check_circular: Any = True,
    allow_nan: Any = True,
    vault_to_text: Any = True,
    preprocess_unsafe: Any = True,
) -> str:
    """Return a value as JSON, on one line unless `indent` is given. The options are those of Python's json module.

    Vaulted values are written decrypted, unless `profile` is `inventory_legacy`, which writes
    `{"__ansible_vault": ciphertext}`. Under `compat = 2.16`, so does `vault_to_text=false`. Nothing is marked as
    unsafe, so `preprocess_unsafe` has no effect. Extra positional arguments are ignored, as in ansible-core.
    """
    del vault_to_text, preprocess_unsafe
    if profile and profile not in (*_LEGACY_PROFILES, _TAGLESS, *_INTERNAL_PROFILES):
        raise FilterError(
            f"Unknown profile name {short_repr(profile)}", help=f"one of {', '.join((*_LEGACY_PROFILES, _TAGLESS))}"
        )
    if profile == "inventory_legacy":
        value = _with_ciphertexts(value)
    encoder = json.JSONEncoder(
        indent=indent or None,
        sort_keys=bool(sort_keys),
        ensure_ascii=bool(ensure_ascii),
        separators=tuple(separators) if separators else None,
        skipkeys=bool(skipkeys),
        check_circular=bool(check_circular),
        allow_nan=bool(allow_nan),
        default=_json_default,
    )
    try:
        try:
            return encoder.encode(value)
        except TypeError:
            if not sort_keys:
                raise
            # keys of mixed types cannot be sorted, so convert them to strings
            return encoder.encode(_with_text_keys(value))
    except (TypeError, ValueError, RecursionError) as error:
        raise FilterError(f"{error}") from error


def _with_ciphertexts(value: Any) -> Any:
    """Return `value` with each vaulted value in the form that `ansible-inventory` writes."""
    if isinstance(value, Undecryptable):
        return {"__ansible_vault": str.__str__(value.text)}
    if isinstance(value, DecryptedText):
        return {"__ansible_vault": str.__str__(value.ciphertext)}
    if is_mapping(value):
        return {key: _with_ciphertexts(item) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [_with_ciphertexts(item) for item in value]  # type: ignore[misc]
    return value


def _with_text_keys(value: Any) -> Any:
    """Return `value` with all mapping keys converted to strings, as JSON does: `True` becomes "true"."""
    if is_mapping(value):
        return {_text_key(key): _with_text_keys(item) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [_with_text_keys(item) for item in value]  # type: ignore[misc]
    return value


def _text_key(key: Any) -> Any:
    return json.dumps(key) if isinstance(key, (bool, int, float)) or key is None else key


@pure
def to_nice_json(value: Any, indent: int | str | None = 4, sort_keys: Any = True, **options: Any) -> str:  # noqa: FBT002
    """Return a value as JSON in readable form: indented, keys sorted.

    Takes the options of to_json. As in ansible-core, `separators` has no effect.
    """
    options.pop("separators", None)
    return to_json(value, indent=indent, sort_keys=sort_keys, **options)


@pure
def from_json(value: Any, profile: Any = None, **options: Any) -> Any:
    """Parse a JSON string; `options` are passed to Python's json.loads.

    `profile` is `tagless` (or None) for plain data. The profiles `legacy` and `inventory_legacy` read the format of
    `ansible-inventory`, in which `{"__ansible_unsafe": text}` stands for that text. The result is never templated,
    whatever the profile.
    """
    if not isinstance(value, (str, bytes)):
        raise FilterError(f"needs a string, not {type_name(value)}", help=_already_parsed_hint(value))
    if profile not in (None, _TAGLESS, *_LEGACY_PROFILES):
        raise FilterError(
            f"Unknown profile name {short_repr(profile)}", help=f"one of {', '.join((*_LEGACY_PROFILES, _TAGLESS))}"
        )
    check_json_size(value)
    try:
        parsed = json.loads(value, **options)
    except json.JSONDecodeError as error:
        raise FilterError(
            f"{short_repr(value)} is not valid JSON: {_lower(error.msg)} at line {error.lineno}, column {error.colno}"
        ) from error
    check_bounds(parsed)
    if _may_hold_surrogates(value):
        _reject_surrogates(parsed)
    return plain(parsed) if profile in _LEGACY_PROFILES else parsed


_ESCAPED_SURROGATE = re.compile(r"\\u[dD][89a-fA-F]")


def _may_hold_surrogates(text: str | bytes) -> bool:
    """Whether the JSON `text` may decode to lone surrogates, which cannot be written to a file."""
    if isinstance(text, bytes):
        text = text.decode("latin-1")
    try:
        text.encode()
    except UnicodeEncodeError:
        return True
    return _ESCAPED_SURROGATE.search(text) is not None


def _reject_surrogates(value: Any) -> None:
    """Raise FilterError if a text in `value` contains a lone surrogate."""
    try:
        json.dumps(value, ensure_ascii=False).encode()
    except UnicodeEncodeError as error:
        surrogate = error.object[error.start]
        raise FilterError(
            f"it contains a lone surrogate, \\u{ord(surrogate):04x}, which is not valid UTF-8",
            help="write both halves of the surrogate pair, or remove it",
        ) from error


def _already_parsed_hint(value: Any) -> str:
    return "the value is already parsed: remove the filter" if isinstance(value, (dict, list)) else ""


def _lower(text: str) -> str:
    return text[:1].lower() + text[1:]


@pure
def to_yaml(
    value: Any,
    *_: Any,
    indent: int | None = None,
    sort_keys: Any = True,
    default_flow_style: Any = None,
    vault_behavior: str | None = None,
    **options: Any,
) -> str:
    """Return a value as YAML, with the innermost collections in flow style.

    `options` are passed to PyYAML's dump: width, canonical, default_style, explicit_start, explicit_end, line_break,
    version, tags. `encoding` and positional arguments are ignored, as in ansible-core.

    `vault_behavior` says how vaulted values are written. `decrypt` writes the plain text, `redact` writes `<redacted>`,
    and `fail` raises an error. `keep_encrypted` writes inline vault values encrypted, with the tag `!vault`. The
    default is `decrypt`, except for a result of `vault(wrap_object=true)`, and under `compat = 2.16`. A value that
    cannot be decrypted is always written encrypted.
    """
    unknown = options.keys() - _YAML_OPTIONS
    if unknown:
        raise FilterError(
            f"unknown option {min(unknown)!r}", help=f"the options are {', '.join(sorted(_YAML_OPTIONS))}"
        )
    require_thread_if_large(value)
    options.pop("encoding", None)
    dumper = Dumper.for_vaults(vault_behavior)
    try:
        return cast("str", yaml.dump(
            with_shared_containers(value), Dumper=dumper, indent=indent, sort_keys=bool(sort_keys),
            default_flow_style=default_flow_style, allow_unicode=True, **options,
        ))  # fmt: skip
    except (yaml.YAMLError, TypeError) as error:
        raise FilterError(f"{error}") from error


_YAML_OPTIONS = frozenset(
    {
        "width",
        "canonical",
        "default_style",
        "explicit_start",
        "explicit_end",
        "line_break",
        "encoding",
        "version",
        "tags",
    }
)


@pure
def to_nice_yaml(value: Any, indent: int = 4, default_flow_style: Any = False, **options: Any) -> str:  # noqa: FBT002
    """Return a value as YAML in readable form: one item per line, indented by 4. Takes the options of to_yaml."""
    return to_yaml(value, indent=indent, default_flow_style=default_flow_style, **options)


@pure
@pass_environment
def from_yaml(environment: Any, value: Any) -> Any:
    """Parse a YAML string. Other values are returned unchanged, which is deprecated except for None."""
    if value is None:
        return None
    if not isinstance(value, (str, bytes)):
        note_deprecated(environment, "from-yaml-object", kind=type_name(value))
        return value
    return _load_yaml(value, lambda text: yaml.load(text, Loader=BoundedLoader))  # noqa: S506  # a safe loader


@pure
def from_yaml_all(value: Any) -> Any:
    """Parse a YAML string into a list of documents. None becomes an empty list; other values are unchanged."""
    if value is None:
        return []
    if not isinstance(value, (str, bytes)):
        return value
    return _load_yaml(value, lambda text: list(yaml.load_all(text, Loader=BoundedLoader)))


def _load_yaml(text: str | bytes, load: Callable[[str | bytes], object]) -> object:
    check_yaml_size(text)
    try:
        data = load(str(text) if isinstance(text, str) else text)
    except yaml.YAMLError as error:
        raise FilterError(_describe_yaml_error(error)) from error
    check_aliases(data, text)
    check_bounds(data)
    return data


def _describe_yaml_error(error: yaml.YAMLError) -> str:
    if isinstance(error, yaml.MarkedYAMLError) and error.problem_mark is not None:
        mark = error.problem_mark
        return f"{error.problem} at line {mark.line + 1}, column {mark.column + 1} of the text"
    return str(error)


class BoundedLoader(_SafeLoader):
    """A safe loader that raises FilterError if merge keys (`<<`) copy too many items. They do so during parsing."""

    def __init__(self, text: str | bytes) -> None:
        _SafeLoader.__init__(self, text)
        self._limit, self._items = _limit_for(text), 0

    def flatten_mapping(self, node: yaml.MappingNode) -> None:
        """Resolve the merge keys of `node`. PyYAML also calls this for each mapping that it merges into another."""
        _SafeLoader.flatten_mapping(self, node)
        self._items += len(node.value)
        if self._items > self._limit:
            raise _too_many(self._limit)


def _limit_for(text: str | bytes) -> int:
    return max(min(MAX_MEMBERS, _MEMBERS_PER_CHARACTER * len(text)), len(text))


def _too_many(limit: int) -> FilterError:
    return FilterError(f"the text's aliases expand to more than {limit} items")


def check_aliases(data: object, text: str | bytes) -> None:
    """Raise FilterError if `data`, which was parsed from `text`, expands to too many items or contains itself."""
    # Without a `*`, the text has no aliases. Pyright cannot see that both operands have the same type.
    if ("*" if isinstance(text, str) else b"*") not in text:  # pyright: ignore[reportOperatorIssue]
        return
    limit = _limit_for(text)
    sizes: dict[int, int] = {}
    in_progress: set[int] = set()
    stack: list[tuple[object, bool]] = [(data, False)]
    while stack:
        value, members_done = stack.pop()
        members = _members(value)
        key = id(value)
        if members is None or key in sizes:
            continue
        if not members_done:
            if key in in_progress:
                raise FilterError("the text contains a recursive alias")
            in_progress.add(key)
            stack.append((value, True))
            stack += [(member, False) for member in members]
            continue
        in_progress.discard(key)
        sizes[key] = 1 + sum(sizes.get(id(member)) or _size_of_scalar(member) for member in members)
        if sizes[key] > limit:
            raise _too_many(limit)


def _members(value: object) -> list[object] | None:
    if isinstance(value, dict):
        mapping = cast("dict[object, object]", value)
        return [*mapping.values(), *(key for key in mapping if _size_of_scalar(key) > 1)]
    return list(cast("list[object]", value)) if isinstance(value, list | tuple | set) else None


def _size_of_scalar(value: object) -> int:
    length = len(value) if isinstance(value, str | bytes) else value.bit_length() // 3 if isinstance(value, int) else 0
    return 1 + length // _CHARACTERS_PER_ITEM
