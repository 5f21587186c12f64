"""Call filters and tests: prepare their arguments and translate their errors.

Unless marked `@lazy`, they get plain resolved values. With an undefined argument they are not called, and the result is
that undefined value (`missing | upper | default('x')` is `x`); the same happens if they read an undefined member.
Returned iterators become lists (`select(…)[0]`). Names may be bare or start with `ansible.builtin.` or
`ansible.legacy.`.
"""

from __future__ import annotations

import functools
from collections.abc import Iterator
from typing import TYPE_CHECKING, Any, cast

import jinja2
from jinja2 import filters as jinja_filters
from jinja2 import tests as jinja_tests

from pyplay.diagnostics.errors import PyplayError
from pyplay.source.outside import view
from pyplay.source.prefixes import BUILTIN_PREFIX, CORE_PREFIXES
from pyplay.templating.atoms import ATOMS
from pyplay.templating.guarded import guard
from pyplay.templating.marks import external_state_of, is_builtin_function, is_lazy
from pyplay.templating.sealed import Sealed
from pyplay.templating.undefined import MissingElse, Undefined, UndefinedUse, failed, is_failed
from pyplay.templating.values import MET_UNDEFINED, plain, plain_keeping_trust, undefined_member

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

    from pyplay.templating.secrets import SecretTexts

    Function = Callable[..., Any]
    Tolerate = Callable[[Exception], Undefined]
    ShortNameFinder = Callable[[str], Function | None]

_PASS_ARG = "jinja_pass_arg"  # where Jinja's pass_context, pass_eval_context and pass_environment leave their mark  # noqa: S105
_JINJA_LAZY = frozenset({"default", "d", "defined", "undefined"})  # Jinja built-ins that handle undefined values
_OUTER_FILTERS = ("count", "length")
_OUTER = frozenset({
    *_OUTER_FILTERS, "boolean", "callable", "float", "integer", "iterable", "mapping", "none", "number", "sequence",
    "string",
})  # fmt: skip
"""The Jinja built-ins that never read a container's members."""
_RESULT_TESTS = "pyplay.templating.tests.results"  # they read one key; others may hold templates of include_vars
_JINJAS: dict[str, Any] = {
    **vars(jinja_tests)["TESTS"],
    **{name: vars(jinja_filters)["FILTERS"][name] for name in _OUTER_FILTERS},
}


_EVERYTHING = 100
_LOOKS: dict[str, tuple[int, int]] = {
    **dict.fromkeys(
        (
            "batch", "combinations", "commonpath", "list", "max", "min", "path_join", "permutations", "product",
            "reverse", "slice", "sort", "unique", "zip", "zip_longest",
        ),
        (1, 0),
    ),
    **dict.fromkeys(
        ("difference", "flatten", "intersect", "join", "symmetric_difference", "union"),
        (_EVERYTHING, 0),
    ),
    **dict.fromkeys(("dict2items", "dictsort", "items", "xmlattr"), (0, 1)),
    "combine": (2, 1),
    **dict.fromkeys(
        (
            "b64decode", "b64encode", "bool", "capitalize", "center", "checksum", "e", "escape", "forceescape",
            "format", "hash", "lower", "md5", "pprint", "quote", "regex_escape", "regex_findall",
            "regex_replace", "regex_search", "replace", "safe", "sha1", "string", "striptags", "title",
            "to_json", "to_nice_json", "to_nice_yaml", "to_yaml", "tojson", "trim", "upper", "urldecode", "urlencode",
            "urlize", "urlsplit", "wordcount",
        ),
        (_EVERYTHING, _EVERYTHING),
    ),
}  # fmt: skip
"""How deep each filter reads a list argument and a mapping argument.

An undefined member within that depth becomes the result, like an undefined argument; deeper ones are passed through.
Unlisted filters handle undefined members themselves. Source: observed in ansible-core 2.21.
"""


_REARRANGE = frozenset({
    "batch", "combinations", "combine", "dict2items", "dictsort", "difference", "extract", "first", "flatten",
    "groupby", "intersect", "items", "items2dict", "last", "list", "map", "max", "min", "permutations", "product",
    "random", "reject", "rejectattr", "rekey_on_member", "reverse", "select", "selectattr", "shuffle", "slice", "sort",
    "string", "subelements", "sum", "symmetric_difference", "union", "unique", "zip", "zip_longest",
})  # fmt: skip
"""Filters that only rearrange or select, so trusted strings stay trusted."""


DERIVES = frozenset({
    "b64decode", "b64encode", "capitalize", "center", "checksum", "comment", "e", "escape", "first", "forceescape",
    "from_json", "from_yaml", "from_yaml_all", "hash", "indent", "join", "last", "list", "lower", "md5",
    "password_hash", "quote", "random", "regex_escape", "regex_findall", "regex_replace", "regex_search", "replace",
    "reverse", "safe", "sha1", "shuffle", "slice", "split", "splitext", "string", "striptags", "strip_ansi", "title",
    "to_json", "to_nice_json", "to_nice_yaml", "to_uuid", "to_yaml", "tojson", "trim", "truncate", "unicode_normalize",
    "upper", "urldecode", "urlencode", "urlize", "urlsplit", "vault", "wordwrap",
})  # fmt: skip
"""Filters whose result reveals a secret argument, or could be used in its place. All plugin filters count, too."""


class CallFailedError(jinja2.TemplateRuntimeError):
    """A filter or test raised `cause`, something that is not one of the engine's errors."""

    def __init__(self, kind: str, name: str, cause: Exception) -> None:
        self.help = str(getattr(cause, "help", "") or "")
        detail = str(cause) or type(cause).__name__
        super().__init__(f"{kind} '{name}': {detail}")
        self.__cause__ = cause


def wrap_function(
    kind: str, name: str, function: Function, secrets: SecretTexts, tolerate: Tolerate = failed
) -> Function:
    """Wrap the filter or test (`kind`) `function`, so that it gets plain values and its errors carry its name.

    Values that a filter derives from secrets are added to `secrets`. `tolerate` turns its error into a value.
    """
    derives = kind == "filter" and (name in DERIVES or not is_builtin_function(function))
    mine = is_lazy(function)
    lazy = mine or name in _JINJA_LAZY
    ready = _checked if name in _OUTER and function is _JINJAS[name] else _reader(name, function)

    @functools.wraps(function)
    def call(*args: Any, **kwargs: Any) -> Any:
        try:
            if lazy:
                if args and type(args[0]) is Sealed and not mine:
                    args[0].fail()
                return args[0] if args and is_failed(args[0]) else function(*args, **kwargs)
            result = function(
                *[arg if type(arg) in ATOMS else ready(arg) for arg in args],
                **{key: ready(arg) for key, arg in kwargs.items()} if kwargs else {},
            )
            if isinstance(result, Iterator):
                result = list(cast("Iterator[Any]", result))
            if secrets and (derives or (kind == "filter" and _takes_apart(name, args, secrets))):
                secrets.derive(map(ready, (*args, *kwargs.values())), result)
            return result  # noqa: TRY300  # the statements above may raise the same error
        except UndefinedUse as error:
            return error.undefined  # which may be defaulted, or fails when it is used
        except (PyplayError, jinja2.UndefinedError, CallFailedError):
            raise
        except Exception as error:  # noqa: BLE001  # plugin code may raise anything
            return tolerate(CallFailedError(kind, name, error))

    mark = getattr(function, _PASS_ARG, None)
    if mark is not None:
        setattr(call, _PASS_ARG, mark)
    return call


def _takes_apart(name: str, args: tuple[Any, ...], secrets: SecretTexts) -> bool:
    """Whether the filter `name` works on the characters of a text, or on a list that spells a secret."""
    return (name in _REARRANGE and any(isinstance(arg, str) for arg in args[:2])) or secrets.has_split_secret(args)


def _needing_attribute(function: Function) -> Function:
    """Return the filter `function`, undefined for a single item without the attribute, as it is for several."""

    @functools.wraps(function)
    def call(environment: jinja2.Environment, items: Any, *args: Any, **options: Any) -> Any:
        if options.get("attribute") is not None and items.__class__ is list and len(items) == 1:
            for key in jinja_filters.make_multi_attrgetter(environment, options["attribute"])(items[0]):
                if isinstance(key, Undefined):
                    key.fail()
        return function(environment, items, *args, **options)

    return call


def _checked(arg: Any) -> Any:
    """Return an argument whose members are not read: it must be defined, but its contents are left alone."""
    if isinstance(arg, jinja2.Undefined):
        if isinstance(arg, MissingElse):
            return arg
        if isinstance(arg, Undefined):
            arg.fail()
        raise jinja2.UndefinedError(str(arg))
    if type(arg) is Sealed:
        arg.fail()
    return arg


def _reader(name: str, function: Function) -> Callable[[Any], Any]:
    """Return the function that prepares a filter's or test's arguments: plain values, none undefined.

    User plugins may read any member, so members are checked when they are read.
    """
    if not is_builtin_function(function):
        return _ready_guarded
    if function.__module__ == _RESULT_TESTS:
        return _checked
    in_lists, in_mappings = _LOOKS.get(name, (0, 0))
    make = plain_keeping_trust if name in _REARRANGE else plain
    if not in_lists and not in_mappings:
        return _ready_trusted if make is plain_keeping_trust else _ready

    def ready(arg: Any) -> Any:
        done: dict[int, tuple[Any, Any]] = {}
        value: Any = make(_checked(arg), done)
        if MET_UNDEFINED in done:
            member = undefined_member(value, in_mappings if type(value) is dict else in_lists)
            if member is not None:
                member.fail()
        return cast("Any", value)

    return ready


def _ready(arg: Any) -> Any:
    return plain(_checked(arg))


def _ready_guarded(arg: Any) -> Any:
    done: dict[int, tuple[Any, Any]] = {}
    value: Any = plain(_checked(arg), done)
    return guard(value) if MET_UNDEFINED in done else value


def _ready_trusted(arg: Any) -> Any:
    return plain_keeping_trust(_checked(arg))


def report_external_reads(function: Function, on_external_read: Callable[[str], object]) -> Function:
    """Wrap `function` to call `on_external_read` first with the external state that it reads, if it reads any."""
    reads = external_state_of(function)
    if not reads:
        return function

    @functools.wraps(function)
    def call(*args: Any, **kwargs: Any) -> Any:
        on_external_read(reads)
        return function(*args, **kwargs)

    return call


class CallTable(dict[str, Any]):
    """Filters or tests by name, guarded when first used; Jinja reads it as its own dict.

    `functions` holds pyplay's and users' functions under all their names, and `fallback` Jinja's own. `find_short_name`
    resolves the remaining short names. `on_external_read` is called before a function that reads external state.
    """

    def __init__(
        self,
        kind: str,
        functions: Mapping[str, Any],
        fallback: Mapping[str, Any],
        find_short_name: ShortNameFinder | None = None,
        *,
        on_external_read: Callable[[str], object],
        secrets: SecretTexts,
        tolerate: Tolerate,
    ) -> None:
        super().__init__()
        self._secrets, self._tolerate = secrets, tolerate
        self._on_external_read = on_external_read
        self._kind, self._functions, self._fallback, self._find_short_name = kind, functions, fallback, find_short_name

    def __missing__(self, name: str) -> Function:
        function = self._find(name)
        if function is None:
            raise KeyError(name)
        if any(function is vars(jinja_filters)["FILTERS"][ordering] for ordering in ("max", "min", "sort")):
            function = _needing_attribute(function)
        if not view().is_live and not is_builtin_function(function):
            from pyplay.templating.compiler.replayed import make_replayable  # noqa: PLC0415  # only plans

            function = make_replayable(name, function)
        function = report_external_reads(function, self._on_external_read)
        call = wrap_function(self._kind, name.rpartition(".")[2], function, self._secrets, self._tolerate)
        self[name] = call
        return call

    def get(self, key: str, default: Any = None) -> Any:
        """Return the guarded function of that name, or `default`."""
        try:
            return self[key]
        except (KeyError, TypeError):
            return default

    def __contains__(self, name: object) -> bool:
        return isinstance(name, str) and self.get(name) is not None

    def known(self) -> Iterator[str]:
        """Yield all names, for "did you mean"."""
        yield from self._functions
        yield from self._fallback

    def _find(self, name: str) -> Function | None:
        function = self._functions.get(name)
        if function is not None:
            return function
        for prefix in CORE_PREFIXES:
            if name.startswith(prefix):
                bare = name[len(prefix) :]
                return self._functions.get(bare) or self._fallback.get(bare)
        function = self._fallback.get(name) or self._functions.get(BUILTIN_PREFIX + name)
        if function is None and self._find_short_name is not None and "." not in name:
            return self._find_short_name(name)
        return function
