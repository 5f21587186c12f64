"""Wrap filters and tests, to prepare their arguments and to translate their errors.

A function receives plain, fully rendered values, unless it is marked `@lazy`. If an argument is undefined, the function
is not called, and the result is that undefined value. So `missing | upper | default('x')` gives `x`. The result is also
undefined if the function reads an undefined *member*, that is, an item of a list or a value of a mapping.

If a function returns an iterator, it is converted to a list, so that `select(…)[0]` works.
"""

import functools
from collections.abc import Callable, Iterator, Mapping
from typing import Any, cast

import jinja2
from jinja2 import filters as jinja_filters
from jinja2 import tests as jinja_tests

from pyplay.base.diagnostics.errors import PyplayError
from pyplay.base.source.inputs import view
from pyplay.base.source.prefixes import BUILTIN_PREFIX, CORE_PREFIXES
from pyplay.language.templating.atoms import ATOMS
from pyplay.language.templating.guarded import Guard
from pyplay.language.templating.identity import identified
from pyplay.language.templating.lazy import LazyMap
from pyplay.language.templating.marks import is_builtin_function, is_lazy
from pyplay.language.templating.old_forms import TYPE_TESTS, spells_container, was_text
from pyplay.language.templating.read_hook import Reader, hooked
from pyplay.language.templating.undefined import MissingElse, Undefined, UndefinedUse, deferred_error, is_failed
from pyplay.language.templating.values import MET_UNDEFINED, plain, plain_keeping_trust, undefined_member
from pyplay.language.templating.vault_values import Undecryptable
lazy from pyplay.language.templating.plugin_calls import call_plugin
lazy from pyplay.language.templating.secrets import SecretTexts

type Function = Callable[..., Any]
type Tolerate = Callable[[Exception], Undefined]
type ShortNameFinder = Callable[[str], Function | None]

_PASS_ARG = "jinja_pass_arg"  # noqa: S105  # the attribute set by Jinja's pass_context and related decorators
_SUBCLASS_HINT = "if the plugin takes no subclass of dict or list, set `compat = 2.18`"
_JINJA_LAZY = frozenset({"default", "d", "defined", "undefined"})  # Jinja built-ins that handle undefined values
_SHALLOW_FILTERS = ("count", "length")
_SHALLOW_FUNCTIONS = frozenset({
    *_SHALLOW_FILTERS, "boolean", "callable", "float", "integer", "iterable", "mapping", "none", "number", "sequence",
    "string",
})  # fmt: skip
"""The Jinja built-ins that never read a container's members."""
_SEARCHING_FUNCTIONS = frozenset({"extract", "in"})
"""These pick one member. `map` and `select` call them for each item, so a copy of the container would be quadratic."""
# The tests in this module, such as `failed`, read a single key of a task result. The other keys must not be rendered,
# because the result of include_vars may hold templates there.
_RESULT_TESTS = "pyplay.language.templating.tests.results"
_JINJA_FUNCTIONS: dict[str, Any] = {
    **vars(jinja_tests)["TESTS"],
    **{name: vars(jinja_filters)["FILTERS"][name] for name in _SHALLOW_FILTERS},
}


_ANY_DEPTH = 100
_READ_DEPTHS: dict[str, tuple[int, int]] = {
    **dict.fromkeys(
        (
            "batch", "combinations", "commonpath", "list", "max", "min", "path_join", "permutations", "product",
            "reverse", "slice", "sort", "unique", "zip", "zip_longest",
        ),
        (1, 0),
    ),
    **dict.fromkeys(
        ("difference", "flatten", "intersect", "join", "symmetric_difference", "union"),
        (_ANY_DEPTH, 0),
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
        (_ANY_DEPTH, _ANY_DEPTH),
    ),
}  # fmt: skip
"""How many levels deep each filter reads its arguments, as (depth for a list, depth for a mapping).

An undefined member within that depth makes the whole result undefined, just as an undefined argument does. Deeper ones
are passed through. Filters that are not listed handle undefined members themselves.
Source: observed in ansible-core 2.21.
"""


_REARRANGING_FILTERS = frozenset({
    "batch", "combinations", "combine", "dict2items", "dictsort", "difference", "extract", "first", "flatten",
    "groupby", "intersect", "items", "items2dict", "last", "list", "map", "max", "min", "permutations", "product",
    "random", "reject", "rejectattr", "rekey_on_member", "reverse", "select", "selectattr", "shuffle", "slice", "sort",
    "string", "subelements", "sum", "symmetric_difference", "union", "unique", "zip", "zip_longest",
})  # fmt: skip
"""Filters that only rearrange or select, so trusted strings stay trusted."""


_SPLITTING_FILTERS = frozenset({"first", "last", "list", "random", "reverse", "shuffle", "slice", "string"})
_NON_DERIVING_FILTERS = _REARRANGING_FILTERS - _SPLITTING_FILTERS | {
    "attr",
    "bool",
    "count",
    "length",
    "mask_secrets",
    "register_secret",
    "wordcount",
}
"""Built-in filters that pass a secret on unchanged, or only count.

The result of any other filter is secret if an argument is, because it may reveal the secret or be able to replace it.
"""


class CallFailedError(jinja2.TemplateRuntimeError):
    """A filter or test raised `cause`, which is not one of pyplay's own errors.

    `is_old_form` says whether an argument may have had another type in ansible-core 2.16.
    """

    def __init__(self, kind: str, name: str, cause: Exception, hint: str = "", *, is_old_form: bool = False) -> None:
        self.is_old_form = is_old_form
        self.help = str(getattr(cause, "help", "") or hint)
        detail = str(cause) or type(cause).__name__
        super().__init__(f"{kind} '{name}': {detail}")
        self.__cause__ = cause


def wrap_function(
    kind: str,
    name: str,
    function: Function,
    secrets: SecretTexts,
    tolerate: Tolerate = deferred_error,
    *,
    renders_all: bool = False,
    passes_undefined: bool = False,
) -> Function:
    """Wrap the filter or test `function`, so that it gets plain values and its errors include its name.

    `kind` is "filter" or "test". Values that a filter derives from secrets are added to `secrets`. If the function
    raises, `tolerate` turns the exception into an undefined value that fails when it is used. `renders_all` is
    passed to the `Guard` of a plugin's arguments. With `passes_undefined`, a plugin is called even if an argument is
    undefined, as it was up to ansible-core 2.18.
    """
    derives_secrets = kind == "filter" and not (name in _NON_DERIVING_FILTERS and is_builtin_function(function))
    is_marked_lazy = is_lazy(function)
    lazy = is_marked_lazy or name in _JINJA_LAZY
    prepare = (
        _require_defined
        if name in _SHALLOW_FUNCTIONS and function is _JINJA_FUNCTIONS[name]
        else _argument_preparer(name, function)
    )
    is_plugin = not is_builtin_function(function)
    took_undefined = is_plugin or name in (TYPE_TESTS if kind == "test" else ("type_debug",))
    run = function
    if is_plugin:
        run = functools.partial(call_plugin, _compute, function)

    def derive_secrets(args: tuple[Any, ...], kwargs: dict[str, Any], result: Any) -> None:
        if len(args) == 1 and result is args[0] and result.__class__ is str:  # as from `string` or `trim`
            return
        if secrets and (derives_secrets or (kind == "filter" and _splits_text(name, args, secrets))):
            secrets.derive(map(prepare, (*args, *kwargs.values())), result)

    def call_guarded(guard: Guard, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
        def guarded(arg: Any) -> Any:
            is_missing = passes_undefined and type(arg) is Undefined and not is_failed(arg)
            return arg if is_missing else guard.prepare(_require_defined(arg))

        result = run(*map(guarded, args), **{key: guarded(arg) for key, arg in kwargs.items()})
        if isinstance(result, Iterator):
            result = list(cast("Iterator[Any]", result))
        guard.has_returned = True
        if secrets and derives_secrets:
            secrets.derive(guard.values_read(), result)
        return result

    @functools.wraps(function)
    def call(*args: Any, **kwargs: Any) -> Any:
        guard = Guard(renders_all=renders_all) if is_plugin else None
        try:
            if lazy:
                # `default` must not hide a vault value that could not be decrypted.
                if args and type(args[0]) is Undecryptable and not is_marked_lazy:
                    args[0].fail()
                return args[0] if args and is_failed(args[0]) else identified(run(*args, **kwargs))
            if guard is not None:
                return identified(call_guarded(guard, args, kwargs))
            result = run(
                *[arg if type(arg) in ATOMS else prepare(arg) for arg in args],
                **{key: prepare(arg) for key, arg in kwargs.items()} if kwargs else {},
            )
            if isinstance(result, Iterator):
                result = list(cast("Iterator[Any]", result))
            derive_secrets(args, kwargs, result)
            return identified(result)
        except UndefinedUse as error:
            error.undefined.is_old_form |= took_undefined
            return error.undefined  # it can be replaced by `default`, and fails if it is used
        except PyplayError, jinja2.UndefinedError, CallFailedError:
            raise
        except Exception as error:  # noqa: BLE001  # plugin code may raise anything
            if passes_undefined and is_plugin and args and type(args[0]) is Undefined:
                return args[0]
            hint = _SUBCLASS_HINT if guard and guard.has_passed_subclass else ""
            return tolerate(CallFailedError(kind, name, error, hint, is_old_form=_had_other_types(function, args)))

    mark = getattr(function, _PASS_ARG, None)
    if mark is not None:
        setattr(call, _PASS_ARG, mark)
    return call


def _had_other_types(function: Function, args: tuple[Any, ...]) -> bool:
    """Whether `args` may have had other types in ansible-core 2.16, where templates gave text and that was parsed."""
    values = args[1:] if hasattr(function, _PASS_ARG) else args
    return any(map(was_text, values[:1])) or any(map(spells_container, values))


def _compute(function: Function, /, *args: Any, **kwargs: Any) -> Any:
    """Call a plugin from this module, so that `templating.watch` counts its time as computing."""
    return function(*args, **kwargs)


def _splits_text(name: str, args: tuple[Any, ...], secrets: SecretTexts) -> bool:
    """Whether a call of the filter `name` could return the characters of a secret in another order.

    It could if it rearranges a string, or if it receives a secret that was split into a list.
    """
    rearranges = name in _REARRANGING_FILTERS and name not in _SEARCHING_FUNCTIONS
    return (rearranges and any(isinstance(arg, str) for arg in args[:2])) or secrets.has_split_secret(args)


def _require_attribute(function: Function) -> Function:
    """Wrap Jinja's `min`, `max` or `sort` so that it notices a missing `attribute` even in a list of one item.

    Jinja itself notices the missing attribute only when it compares two items.
    """

    @functools.wraps(function)
    def call(environment: jinja2.Environment, items: Any, *args: Any, **options: Any) -> Any:
        if options.get("attribute") is not None and items.__class__ is list and len(items) == 1:
            for key in jinja_filters.make_multi_attrgetter(environment, options["attribute"])(items[0]):
                if isinstance(key, Undefined):
                    key.fail()
        return function(environment, items, *args, **options)

    return call


def _require_defined(arg: Any) -> Any:
    """Return `arg` unchanged, or raise if it is undefined or cannot be decrypted. Its members are not checked."""
    if isinstance(arg, jinja2.Undefined):
        if isinstance(arg, MissingElse):
            return arg
        if isinstance(arg, Undefined):
            arg.fail()
        raise jinja2.UndefinedError(str(arg))
    if type(arg) is Undecryptable:
        arg.fail()
    return arg


def _argument_preparer(name: str, function: Function) -> Callable[[Any], Any]:
    """Return the function that converts each argument of the built-in `function` to a plain, defined value."""
    if getattr(function, "__module__", "") == _RESULT_TESTS:
        return _require_defined
    list_depth, mapping_depth = _READ_DEPTHS.get(name, (0, 0))
    convert = plain_keeping_trust if name in _REARRANGING_FILTERS else plain
    if name in _SEARCHING_FUNCTIONS:
        return lambda arg: arg if arg.__class__ in (dict, list) else convert(_require_defined(arg))
    if not list_depth and not mapping_depth:
        return _prepare_trusted if convert is plain_keeping_trust else _prepare_plain

    def prepare(arg: Any) -> Any:
        if arg.__class__ is LazyMap and name in ("list", "sort"):  # they see only its keys
            arg = list(arg)
        cache: dict[int, tuple[Any, Any]] = {}
        value: Any = convert(_require_defined(arg), cache)  # adds MET_UNDEFINED to `cache` if a member is undefined
        if MET_UNDEFINED in cache:
            member = undefined_member(value, mapping_depth if type(value) is dict else list_depth)
            if member is not None:
                member.fail()
        return cast("Any", value)

    return prepare


def _prepare_plain(arg: Any) -> Any:
    return plain(_require_defined(arg))


def _prepare_trusted(arg: Any) -> Any:
    return plain_keeping_trust(_require_defined(arg))


class CallTable(dict[str, Any]):
    """The dict that Jinja uses as `environment.filters` or `environment.tests`. It wraps each function on first use.

    A name is searched in `functions` (pyplay's and the user's), then in `fallback` (Jinja's own). A short name that is
    in neither is passed to `find_short_name`, which searches the collections. Built-in names may also be qualified with
    `ansible.builtin.` or `ansible.legacy.`.
    """

    needs_whole_arguments = False

    def __init__(
        self,
        kind: str,
        functions: Mapping[str, Any],
        fallback: Mapping[str, Any],
        find_short_name: ShortNameFinder | None = None,
        *,
        reader: Reader,
        secrets: SecretTexts,
        tolerate: Tolerate,
        is_legacy: bool,
        adapt: Callable[[str, str, Function], Function] | None = None,
    ) -> None:
        super().__init__()
        self._is_legacy, self._adapt = is_legacy, adapt
        self._secrets, self._tolerate = secrets, tolerate
        self._reader = reader
        self._kind, self._functions, self._fallback, self._find_short_name = kind, functions, fallback, find_short_name

    def __missing__(self, name: str) -> Function:
        function = self._find(name)
        if function is None:
            raise KeyError(name)
        if any(function is vars(jinja_filters)["FILTERS"][ordering] for ordering in ("max", "min", "sort")):
            function = _require_attribute(function)
        function = hooked(self._kind, name, function, self._reader)
        # Up to ansible-core 2.18, plugins got real dicts. A plan knows a recorded call by its whole arguments.
        renders_all = self._is_legacy or not view().is_live or self.needs_whole_arguments
        short = name.rpartition(".")[2]
        call = wrap_function(
            self._kind,
            short,
            function,
            self._secrets,
            self._tolerate,
            renders_all=renders_all,
            passes_undefined=self._adapt is not None,
        )
        call = self[name] = call if self._adapt is None else self._adapt(self._kind, name, call)
        return call

    def get(self, key: str, default: Any = None) -> Any:
        """Return the wrapped function named `key`, or `default`."""
        try:
            return self[key]
        except KeyError, TypeError:
            return default

    def __contains__(self, name: object) -> bool:
        return isinstance(name, str) and self.get(name) is not None

    def all_names(self) -> Iterator[str]:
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
