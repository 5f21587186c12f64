"""The template environment, which compiles and caches templates and holds the filters, tests and lookups.

Each process has one `TemplateEnvironment`, shared by all its templars. It owns a `JinjaEnvironment`, our subclass of
Jinja's sandbox, whose methods the compiled templates call.
"""

from __future__ import annotations

import codecs
import datetime as dt
import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import partial
from types import MappingProxyType
from typing import Any, cast

import jinja2
from jinja2 import nodes
from jinja2.runtime import Macro
from jinja2.sandbox import SandboxedEnvironment, safe_range
from jinja2.utils import Namespace, missing
lazy from jinja2.lexer import Lexer

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.deprecated import deprecated, old_form
from pyplay.base.diagnostics.errors import TemplateError
from pyplay.base.source import inputs
from pyplay.base.source.decoding import BOM
from pyplay.base.source.syntax_trees import parse_expression
from pyplay.base.source.text import origin_of
from pyplay.language.templating import functions
from pyplay.language.templating.character_loops import are_characters_of_list, characters_warning
from pyplay.language.templating.compiler.calls import CallTable, ShortNameFinder
from pyplay.language.templating.compiler.codegen import EMBEDDED, NativeCodeGenerator, embed, may_load
from pyplay.language.templating.compiler.lexer import TemplateLexer
from pyplay.language.templating.compiler.members import BIT_METHODS, DATA_METHODS, is_hidden
from pyplay.language.templating.context import ScopeContext, ScopedTemplate, globals_of
from pyplay.language.templating.effects import pure
from pyplay.language.templating.lazy import RAW_MAP, LazyMap
from pyplay.language.templating.marks import is_lazy
from pyplay.language.templating.memo import Memo, note_impure
from pyplay.language.templating.omit import OMIT
from pyplay.language.templating.read_hook import Reader, read_plainly
from pyplay.language.templating.rendering import Renderer, RenderState
from pyplay.language.templating.result_size import check_repetition
from pyplay.language.templating.secrets import SecretTexts
from pyplay.language.templating.text_files import decode_template, warn_of_bom
from pyplay.language.templating.undefined import MissingElse, Undefined
from pyplay.language.templating.values import concat, finish
lazy from pyplay.language.templating.compiler.extensions import check_extensions
lazy from pyplay.language.templating.old_values import OldValues

MAX_COMPILED = 20_000
MAX_TEMPLATES = 500
"""The sizes at which the caches of compiled strings and of template files are cleared. Projects rarely reach them."""

ENGINE_FILTERS = {"ansible._protomatter.finalize": pure(finish)}
"""Filters implemented by the engine. `finalize` returns a value as a variable would store it."""

_DICT_ATTRIBUTES = frozenset(dir({}))
_JINJA_OPTIONS = ("_loop_vars", "_block_vars")  # Jinja adds these to the keyword arguments of a call
_VARIABLE_PATH = re.compile(r"\{\{\s*([A-Za-z_]\w*(?:\.[A-Za-z_]\w*)*)\s*\}\}\n?", re.ASCII)
_JINJA_KEYWORDS = frozenset(
    {"true", "false", "none", "True", "False", "None", "not", "and", "or", "in", "is", "if", "else"}
)


class JinjaEnvironment(SandboxedEnvironment):
    """Jinja's sandbox, changed to return native values and to find included files on the task's search path.

    `owner` is the `TemplateEnvironment` that created it. `checks_output` is true in the copies that render template
    files, where printing an undefined value fails immediately.
    """

    code_generator_class = NativeCodeGenerator
    context_class = ScopeContext
    template_class = ScopedTemplate
    table_class = CallTable
    concat = staticmethod(concat)  # unlike Jinja's, this may return any object, not only a string
    checks_output = False
    options: Mapping[str, Any] = MappingProxyType({})

    def __init__(
        self,
        owner: TemplateEnvironment,
        extensions: list[str],
        filters: Mapping[str, Any],
        tests: Mapping[str, Any],
        short_name_finders: Mapping[str, ShortNameFinder],
    ) -> None:
        super().__init__(
            extensions=extensions,
            undefined=Undefined,
            trim_blocks=True,
            optimized=False,
            auto_reload=False,
            cache_size=0,
        )
        self.owner = owner
        self.policies["json.dumps_kwargs"] = {"sort_keys": True, "default": functions.json_default}
        self.own_lexer = TemplateLexer(self, raw=True)
        untyped_self: Any = self
        table = partial(
            self.table_class,
            reader=lambda call, compute: owner.reader(call, compute),  # noqa: PLW0108  # a plan replaces it
            secrets=owner.secrets,
            tolerate=owner.state.tolerate,
            is_legacy=owner.settings.accepts_legacy_syntax,
            adapt=owner.old and owner.old.adapt,
        )
        if owner.old is not None:
            untyped_self.concat = owner.old.join
        self.filters = table(
            "filter", filters, {**untyped_self.filters, **ENGINE_FILTERS}, short_name_finders.get("filter")
        )
        self.tests = table("test", tests, untyped_self.tests, short_name_finders.get("test"))
        names = globals_of(self)
        names.update(functions.GLOBALS, omit=OMIT)
        names[EMBEDDED] = functions.render_constant

    def __deepcopy__(self, _memo: Any) -> JinjaEnvironment:
        """Return this environment. Each macro refers to it, and a plugin may copy data that holds macros."""
        return self

    def for_files(self, options: Mapping[str, Any]) -> JinjaEnvironment:
        """Return a copy for template files with Jinja's `options`."""
        copy = self.overlay(**options)
        copy.own_lexer, copy.checks_output, copy.options = TemplateLexer(copy, raw=False), True, dict(options)
        if self.owner.old is not None:
            cast("Any", copy).concat = self.owner.old.join_text
        return copy

    @property
    def lexer(self) -> Lexer:
        """The lexer. For text in playbooks, it treats string literals as raw."""
        return self.own_lexer

    def getattr(self, obj: Any, attribute: str) -> Any:
        """Return `obj.attribute`. As in Jinja, a Python attribute is tried first, then a key."""
        if (type(obj) is LazyMap or type(obj) is dict) and attribute not in _DICT_ATTRIBUTES:
            mapping = cast("dict[Any, Any]", obj)
            is_present = RAW_MAP.__contains__(mapping, attribute)
            return mapping[attribute] if is_present else self.undefined(obj=obj, name=attribute)
        return self._item(obj, attribute) if is_hidden(cast("Any", obj), attribute) else super().getattr(obj, attribute)

    def getitem(self, obj: Any, argument: Any) -> Any:
        """Return `obj[argument]`. As in Jinja, if there is no such key, the attribute of that name is tried."""
        try:
            return obj[argument]
        except AttributeError, TypeError, LookupError:
            if isinstance(argument, str) and is_hidden(obj, argument):
                return self.undefined(obj=obj, name=argument)
            return super().getitem(obj, argument)

    def is_safe_attribute(self, obj: Any, attr: str, value: Any) -> bool:
        """Whether templates may read the attribute `attr` of `obj`."""
        if attr in BIT_METHODS:
            return isinstance(obj, int)
        if attr in DATA_METHODS and self.owner.settings.gives_old_values:
            return isinstance(obj, str | int | float | list | tuple | dict)
        return super().is_safe_attribute(obj, attr, value)

    def unsafe_undefined(self, obj: Any, attribute: str) -> Undefined:
        """Return the value of an attribute that is refused. It fails only if it is used, so 2.16's users are warned."""
        if self.owner.old is not None:
            self.owner.old.warn(f"the attribute '{attribute}' is undefined", "use a filter, a test or a public method")
        undefined = cast("Undefined", super().unsafe_undefined(obj, attribute))
        undefined.is_old_form = attribute in DATA_METHODS or attribute == "__class__"
        return undefined

    def _item(self, obj: Any, key: str) -> Any:
        try:
            return obj[key]
        except AttributeError, TypeError, LookupError:
            return self.undefined(obj=obj, name=key)

    def call(self, context: Any, obj: Any, /, *args: Any, **kwargs: Any) -> Any:
        """Call `obj`, a function or method. If `obj` or an argument is undefined, return that undefined value instead.

        Macros, namespaces and lookups are exceptions: they accept undefined arguments.
        Source: observed in ansible-core 2.21.
        """
        if type(obj) is Undefined:
            return obj
        if not isinstance(obj, Macro) and obj is not Namespace:
            for value in (*args, *kwargs.values()) if kwargs else args:
                if type(value) is Undefined and not is_lazy(obj):
                    value.is_old_form |= (took_undefined := _took_undefined(obj))
                    if not (took_undefined and self.owner.settings.gives_old_values):
                        return value
        if not _is_pure_callable(obj):
            note_impure()
        result = super().call(context, obj, *args, **kwargs)
        # If this was a method of a secret, such as `split` or `strftime`, then its result is secret, too. The sandbox
        # wraps the method `format`.
        if self.owner.secrets and isinstance(
            scalar := getattr(getattr(obj, "__wrapped__", obj), "__self__", None), str | bytes | int | float | dt.date
        ):
            options = [value for name, value in kwargs.items() if name not in _JINJA_OPTIONS]
            self.owner.secrets.derive((scalar, *args, *options), result)
        return result

    @property
    def intercepted_binops(self) -> frozenset[str]:  # pyright: ignore[reportIncompatibleVariableOverride]
        """The operators that are compiled to `call_binop`. `+` is common, and stays inline in runs without secrets."""
        if self.owner.old is not None:
            return self.owner.old.operators
        secrets = self.owner.secrets
        return frozenset("%+*" if secrets or secrets.expects_short else "%*")

    def call_binop(self, context: Any, operator: str, left: Any, right: Any) -> Any:
        """Apply an operator. If that disguises a secret, the result is recorded as secret, too.

        `%` may cut or escape a secret. `+` and `*` leave a secret string whole, but may extend a list of its letters.
        """
        if operator == "*":
            check_repetition(left, right)
        try:
            result, secrets = self.binop_table[operator](left, right), self.owner.secrets
        except TypeError:
            if self.owner.old is None or not (numbers := self.owner.old.numbers(left, right)):
                raise
            return self.call_binop(context, operator, *numbers)
        if secrets and (isinstance(left, str) if operator == "%" else secrets.has_split_secret((left, right))):
            secrets.derive((left, right), result)
        return result

    def getslice(self, obj: Any, start: Any, stop: Any, step: Any) -> Any:
        """Return `obj[start:stop:step]` for a compiled template. A slice of a secret is recorded as secret, too."""
        result = obj[start:stop:step]
        if self.owner.secrets:
            self.owner.secrets.derive((obj,), result)
        return result

    def looped(self, items: Any) -> Any:
        """Return the `items` of a `for` in a compiled template. Warn if they are the characters of a list's text."""
        if are_characters_of_list(items):
            note_impure()
            self.owner.state.warn(characters_warning(origin_of(self.owner.state.template)))
        return items

    @staticmethod
    def missing_else() -> MissingElse:
        """Return the value of an `if` without `else` whose condition is false."""
        return MissingElse("the condition of an `if` without `else` was false")

    @staticmethod
    def require_defined(value: Any) -> Any:
        """Return a value that a template file is about to output. Raises UndefinedUse if it is undefined.

        The compiled template calls this directly, so the traceback shows the line of the template.
        """
        if type(value) is Undefined:
            value.fail()
        return value

    def _load_template(self, name: str, globals: Any) -> jinja2.Template:  # noqa: A002  # Jinja's name
        """Return the template file that an include, import or extends names."""
        del globals
        note_impure()
        templar = self.owner.state.templar
        path = templar.find_template(name) if templar is not None else None
        if path is None:
            raise jinja2.TemplateNotFound(name, f"template file {name} not found")
        return self.owner.compile_file(path, self.options)


def _took_undefined(obj: Any) -> bool:
    """Whether `obj` took undefined arguments in 2.16, as in `mapping.get(key, missing)`."""
    return obj is dict or isinstance(getattr(obj, "__self__", None), list | dict)


def _is_pure_callable(obj: Any) -> bool:
    """Whether a template that calls `obj` learns nothing from outside, as it does from `lookup`, `now` or a tag."""
    owner = getattr(getattr(obj, "__wrapped__", obj), "__self__", None)
    return isinstance(owner, (str, list, dict)) or isinstance(obj, Macro) or obj in (safe_range, dict, Namespace)


@dataclass(frozen=True, slots=True)
class Compiled:
    """A compiled template.

    `newlines` is the number of newlines at the end of its source, which are restored after rendering. `loads` says
    whether it includes or imports other templates. `join` makes its value from the output parts.
    """

    template: ScopedTemplate
    newlines: int = 0
    loads: bool = False
    join: Callable[[Iterable[Any]], Any] = concat

    def parts(self, templar: Renderer) -> Iterator[Any]:
        """Render the template with the variables of `templar`, yielding the output part by part."""
        return self.template.open(templar)

    def run(self, templar: Renderer) -> Any:
        """Render the template and return its native value.

        The value may still hold undefined items and containers that render on access; `values.finish` resolves them.
        """
        if not self.loads:
            value = self.join(self.parts(templar))
        else:
            with templar.environment.state.loading_for(templar):
                value = self.join(self.parts(templar))
        if self.newlines and isinstance(value, str):
            return value + "\n" * max(0, self.newlines - (len(value) - len(value.rstrip("\n"))))
        return value


@dataclass(frozen=True, slots=True)
class PathTemplate:
    """A template that only reads a variable, like `{{ name }}` or `{{ name.key }}`. For speed, it is not compiled."""

    name: str
    keys: tuple[str, ...]
    newlines: int = 0

    def run(self, templar: Renderer) -> Any:
        """Return the variable's value, like `Compiled.run`."""
        value = templar.variable(self.name)
        environment = templar.environment.jinja
        if value is missing:
            value = environment.undefined(name=self.name)
        for key in self.keys:
            value = environment.getattr(value, key)
        old = templar.environment.old
        # In 2.16, only a variable that itself holds a number or null kept its type.
        if old is not None and (self.keys or not isinstance(templar.scope.get(self.name), int | float | None)):
            value = old.convert(value)
        if self.newlines and isinstance(value, str) and not value.endswith("\n"):
            return value + "\n"
        return value


class TemplateEnvironment:
    """The state that all templates share in one process: functions, settings and the caches of compiled templates.

    Args:
        settings: The run's settings, such as `jinja2_extensions` and `allow_broken_conditionals`.
        filters: Filters by short name or `ansible.builtin.` name. The mapping may load plugins on demand.
        tests: Tests, in the same form.
        lookups: Lookups, in the same form.
        secrets: Collects decrypted texts, so that they can be masked in output.
        inventory_hostnames: Returns the hosts that match a pattern. It is passed to lookups; see `LookupCall`.
        read_bytes: Reads a file and decrypts it if necessary. It is passed to lookups, too.
        short_name_finders: For "filter" and "test", a function that searches the collections for a short name.
            It is called only if no other function has that name.
        reader: Makes the calls of lookups, and of the filters and tests that are not pure.
    """

    jinja_class = JinjaEnvironment
    compiled_class = Compiled
    may_write = True  # whether a lookup may create or change a file

    def __init__(
        self,
        settings: Any,
        *,
        filters: Mapping[str, Callable[..., Any]] | None = None,
        tests: Mapping[str, Callable[..., Any]] | None = None,
        lookups: Mapping[str, Callable[..., Any]] | None = None,
        secrets: SecretTexts | None = None,
        inventory_hostnames: Callable[[str], list[str]] | None = None,
        read_bytes: Callable[[str], bytes] | None = None,
        short_name_finders: Mapping[str, ShortNameFinder] | None = None,
        reader: Reader = read_plainly,
    ) -> None:
        self.settings = settings
        self.lookups: Mapping[str, Callable[..., Any]] = lookups if lookups is not None else {}
        self.secrets = secrets if secrets is not None else SecretTexts()
        self.inventory_hostnames = inventory_hostnames
        self.read_bytes = read_bytes
        self.reader = reader
        self.state = RenderState()
        self.memo = Memo(self.secrets, self.state)
        self.reported: set[str] = set()  # once-only deprecations already reported by this process
        self.omitted_keys: set[Any] = set()  # keys that loop items have lost, for the advice in errors
        self.old = self._old_values()
        self.jinja = self._make_jinja(filters or {}, tests or {}, short_name_finders or {})
        self._compiled: dict[str, Compiled | PathTemplate] = {}
        self._expressions: dict[tuple[str, bool], Compiled] = {}
        self._templates: dict[tuple[str, str | None, int], Compiled] = {}
        self._files: dict[tuple[str, bytes, int], jinja2.Template] = {}
        self._overlays: dict[tuple[tuple[str, Any], ...], JinjaEnvironment] = {}

    def _old_values(self) -> OldValues | None:
        if not self.settings.gives_old_values:
            return None
        return OldValues(self.secrets, self.state, native=self.settings.jinja2_native)

    def _make_jinja(
        self, filters: Mapping[str, Any], tests: Mapping[str, Any], short_name_finders: Mapping[str, ShortNameFinder]
    ) -> JinjaEnvironment:
        extensions: list[str] = list(self.settings.jinja2_extensions)
        if extensions:
            # few projects use extensions
            check_extensions(extensions)
        return self.jinja_class(self, extensions, filters, tests, short_name_finders)

    def warm_up(self) -> None:
        """Compile the lexer's patterns and load its codec now, so that forked processes inherit them."""
        codecs.lookup("unicode-escape")
        for _ in self.jinja.own_lexer.tokeniter("{{ a[0].b | c(1.5, 'd') }}\n", None):
            pass

    def function(self, name: str) -> Any:
        """Return the global function or value `name`, or Jinja's `missing` if there is none."""
        return globals_of(self.jinja).get(name, missing)

    def deprecate(self, code: str, **details: str) -> None:
        """Record that the current template uses the deprecated feature `code`; see `base.diagnostics.deprecated`.

        `details` fill the placeholders in the warning's text.
        """
        note_impure()
        self.state.warn(deprecated(code, details, origin_of(self.state.template)))

    def old_form(self, code: str) -> None:
        """Record that the current template uses the removed form `code`. Raises TemplateError without `compat`."""
        note_impure()
        notice = old_form(code, {}, origin_of(self.state.template), accepted=self.settings.accepts_legacy_syntax)
        if not self.settings.accepts_legacy_syntax:
            raise TemplateError([notice])
        self.state.warn(notice)

    @property
    def allows_broken_conditionals(self) -> bool:
        """Whether a non-boolean condition is only a warning instead of an error."""
        settings = self.settings  # under 2.16, `allow_broken_conditionals` is true unless the user turns it off
        return settings.allow_broken_conditionals or (settings.accepts_legacy_syntax and not settings.gives_old_values)

    def compile_text(self, text: str) -> Compiled | PathTemplate:
        """Compile the template `text`, or return it from the cache. Raises jinja2.TemplateSyntaxError."""
        compiled = self._compiled.get(text)
        if compiled is None:
            if len(self._compiled) >= MAX_COMPILED:
                self._compiled.clear()
            compiled = self._compiled[str.__str__(text)] = self._as_path_template(text) or self._compile(
                self.jinja, text
            )
        return compiled

    def compile_expression(self, text: str, *, conditional: bool = False) -> Compiled:
        """Return the compiled expression `text`.

        If `conditional` is true, templates inside the expression's string constants are rendered.
        """
        compiled = self._expressions.get((text, conditional))
        if compiled is None:
            if len(self._expressions) >= MAX_COMPILED:
                self._expressions.clear()
            tree = embed(parse_expression(self.jinja, text), text, everywhere=conditional)
            compiled = self._expressions[str.__str__(text), conditional] = self._link(self.jinja, tree, None)
        return compiled

    def compile_template(self, text: str, options: Mapping[str, Any], path: str | None) -> Compiled:
        """Compile `text`, the content of the template file at `path`. `options` are Jinja's, such as `trim_blocks`."""
        environment = self._overlay(options)
        key = (text, path, id(environment))
        compiled = self._templates.get(key)
        if compiled is None:
            if len(self._templates) >= MAX_TEMPLATES:
                self._templates.clear()
            tree = embed(environment.parse(text, path, path), text, everywhere=False)
            compiled = self._templates[str.__str__(text), path, id(environment)] = self._link(environment, tree, path)
        return compiled

    def compile_file(self, path: str, options: Mapping[str, Any]) -> jinja2.Template:
        """Return the included template file at `path`. It is compiled again if the file has changed.

        `options` come from the including template. As in ansible-core, a trailing newline is dropped.
        """
        environment = self._overlay({**options, "keep_trailing_newline": False})
        content = inputs.read_bytes(path)
        key = (path, content, id(environment))
        compiled = self._files.get(key)
        if compiled is None:
            text = decode_template(content, path)
            if text.startswith(BOM) and self.state.sink is not None:
                warn_of_bom(self.state.sink, path)
            tree = embed(environment.parse(text, path, path), text, everywhere=False)
            compiled = self._files[key] = self._link(environment, tree, path).template
        return compiled

    def _overlay(self, options: Mapping[str, Any]) -> JinjaEnvironment:
        """Return the cached Jinja environment for template files with these `options`."""
        key = tuple(sorted(options.items()))
        overlay = self._overlays.get(key)
        if overlay is None:
            overlay = self._overlays[key] = self.jinja.for_files(options)
        return overlay

    def _as_path_template(self, text: str) -> PathTemplate | None:
        match = _VARIABLE_PATH.fullmatch(text)
        if match is None:
            return None
        name, *keys = match[1].split(".")
        if name in _JINJA_KEYWORDS or name == "vars" or "__class__" in keys:
            return None
        return PathTemplate(name, tuple(keys), text.endswith("\n"))

    def _compile(self, environment: JinjaEnvironment, text: str) -> Compiled:
        tree = embed(environment.parse(text), text, everywhere=False)
        compiled = self._link(environment, tree, None)
        newlines = len(text) - len(text.rstrip("\n"))
        return self.compiled_class(compiled.template, newlines, compiled.loads, environment.concat)

    def _link(self, environment: JinjaEnvironment, tree: nodes.Template, path: str | None) -> Compiled:
        """Turn the syntax tree of a template into runnable code."""
        code = environment.compile(
            tree if self.old is None else self.old.rewrite(tree, is_file=path is not None), path, path
        )
        template = cast("ScopedTemplate", ScopedTemplate.from_code(environment, code, globals_of(environment)))
        return self.compiled_class(template, 0, may_load(tree))
