"""A faster replacement for `dataclasses.dataclass`. pyplay defines over a hundred dataclasses at start-up.

The standard decorator inspects each field and compiles up to six methods per class, which takes about 0.4 ms. This
decorator puts off as much of that work as it can:

- `__init__` starts out generic, and is compiled only after the class has had several instances.
- The other methods are either shared by all classes or generated when they are first called.
- For a class with slots, the standard library's metadata is computed only if a function such as `dataclasses.fields`
  asks for it. A class with slots therefore cannot have class variables.

With the standard decorator, a short playbook takes about 30 % more CPU time on one host. The standard one is used on a
Python that this one has not been tested with, and if `PYPLAY_PLAIN_START` is set.
"""

import dataclasses
import os
import sys
from collections.abc import Callable
from dataclasses import MISSING, Field, FrozenInstanceError
from functools import cache
from operator import attrgetter
from reprlib import recursive_repr
from types import GenericAlias, MemberDescriptorType
from typing import TYPE_CHECKING, Any

from pyplay.base.fork_safety import ForkSafeLock

__all__ = ["dataclass", "replace"]

_Field: Any = Field  # Any, because pyright does not know all its members
_EMPTY_LITERALS: dict[Any, str] = {dict: "{}", list: "[]"}


NEWEST_TESTED_PYTHON = (3, 15)


def uses_standard(python: tuple[int, int], plain_start: str) -> bool:
    """Whether to use the standard decorator, given the Python version and the value of `PYPLAY_PLAIN_START`."""
    return python > NEWEST_TESTED_PYTHON or plain_start not in ("", "0")


if TYPE_CHECKING or uses_standard(sys.version_info[:2], os.environ.get("PYPLAY_PLAIN_START", "")):
    from dataclasses import dataclass, replace
else:

    def replace(instance: Any, /, **changes: Any) -> Any:
        """Return a copy of an instance with some fields changed, like `dataclasses.replace`."""
        cls = type(instance)
        values = {name: getattr(instance, name) for name in _init_field_names(cls)}
        values.update(changes)
        return cls(**values)

    def dataclass(
        cls: type | None = None,
        /,
        *,
        eq: bool = True,
        repr: bool = True,  # noqa: A002  # the standard library's name
        frozen: bool = False,
        slots: bool = False,
        kw_only: bool = False,
        init: bool = True,
    ) -> Any:
        """Make a class a dataclass. Supports the subset of `dataclasses.dataclass` that pyplay uses."""

        def make(original: type) -> type:
            has_own_hash = _has_own_hash(original)
            original.__doc__ = original.__doc__ or original.__name__  # avoids a slow signature lookup
            new_class = (
                _copy_with_slots(original, kw_only=kw_only) if slots else _add_metadata(original, kw_only=kw_only)
            )
            if init:
                _add_methods(new_class, __init__=_generic_init(new_class, frozen=frozen))
            if repr:
                _add_methods(new_class, __repr__=_repr)
            if eq:
                _add_comparison(new_class, frozen=frozen, has_own_hash=has_own_hash)
            if frozen:
                _add_methods(new_class, __setattr__=_refuse_set, __delattr__=_refuse_delete)
            if slots:
                _add_pickling(new_class, frozen=frozen)
            return new_class

        return make if cls is None else make(cls)


# -- fields ----------------------------------------------------------------------------------------------------------

_METADATA_ATTRIBUTES = ("__dataclass_fields__", "__dataclass_params__", "__match_args__")
"""The class attributes in which the standard library stores its metadata."""

_INSTANCE_ATTRIBUTES = frozenset({"__dict__", "__weakref__"})
_GENERIC_INIT_CALLS, _GENERIC_PICKLE_CALLS = 16, 200  # calls of a generic method before a compiled one replaces it
_MIN_FIELDS_TO_THAW = 6  # with fewer fields, switching to the `_thawed` subclass costs more than it saves
_METADATA_LOCK = ForkSafeLock()


def _add_metadata(original: Any, *, kw_only: bool) -> Any:
    """Let the standard library add its dataclass metadata, but no methods, to a class. Returns the class."""
    return dataclasses.dataclass(init=False, repr=False, eq=False, kw_only=kw_only)(original)


def _copy_with_slots(original: Any, *, kw_only: bool) -> Any:
    """Copy a class, and give the copy `__slots__`. The copy's dataclass metadata is computed on first access."""
    bases = original.__mro__[1:-1]
    inherited_slots = {slot for base in bases for slot in base.__dict__.get("__slots__", ())}
    field_owners = [original, *(base for base in bases if "__dataclass_fields__" in base.__dict__)]
    names = dict.fromkeys(name for holder in reversed(field_owners) for name in holder.__annotations__)
    own: dict[str, Any] = original.__dict__
    body = {key: value for key, value in own.items() if key not in names and key not in _INSTANCE_ATTRIBUTES}
    body |= {"__slots__": tuple(name for name in names if name not in inherited_slots)}
    body |= {name: _LateFields(original, kw_only=kw_only) for name in _METADATA_ATTRIBUTES}
    new_class = type(original)(original.__name__, original.__bases__, body)
    new_class.__qualname__ = original.__qualname__
    return new_class


class _LateFields:
    """A descriptor that computes an attribute such as `__dataclass_fields__` when it is first accessed.

    It is installed on the slotted copy of a class. `original` is the class before copying, which has the defaults.
    """

    _slotted_class: type
    _name: str

    def __init__(self, original: type, *, kw_only: bool) -> None:
        self._original, self._kw_only = original, kw_only

    def __set_name__(self, owner: type, name: str) -> None:
        self._slotted_class, self._name = owner, name

    def __get__(self, _instance: object, _owner: type) -> Any:
        attributes = self._original.__dict__
        with _METADATA_LOCK:
            if self._name not in attributes:
                _add_metadata(self._original, kw_only=self._kw_only)
                for name in _METADATA_ATTRIBUTES:
                    setattr(self._slotted_class, name, attributes[name])
        return attributes[self._name]

    def fields(self) -> tuple[Field[Any], ...]:
        """Return the same as `dataclasses.fields`, usually without calling the standard library."""
        inherited = {field.name: field for base in reversed(self._slotted_class.__mro__[1:]) for field in _fields(base)}
        hints = self._original.__annotations__
        with _METADATA_LOCK:
            if self._name in self._original.__dict__ or not all(map(_is_plain_field, hints.values())):
                return dataclasses.fields(self._slotted_class)
            return tuple((inherited | {name: self._field(name) for name in hints}).values())

    def _field(self, name: str) -> Field[Any]:
        default: Any = getattr(self._original, name, MISSING)
        if isinstance(default, MemberDescriptorType):  # a base's slot
            default = MISSING
        field: Any = default if isinstance(default, _Field) else dataclasses.field(default=default)
        field.name = name
        if field.kw_only is MISSING:
            field.kw_only = self._kw_only
        return field


def _is_plain_field(hint: Any) -> bool:
    """Whether this annotation certainly declares an ordinary field, and not a `ClassVar`, `InitVar` or `KW_ONLY`."""
    return isinstance(hint, str) and "ClassVar" not in hint and "InitVar" not in hint and "KW_ONLY" not in hint


@cache
def _fields(cls: type) -> tuple[Field[Any], ...]:
    """Return the fields of `cls`, including inherited ones, or () if `cls` was not itself decorated as a dataclass."""
    declared = cls.__dict__.get("__dataclass_fields__", ())
    if isinstance(declared, _LateFields):
        return declared.fields()
    return dataclasses.fields(cls) if declared else ()


@cache
def _init_field_names(cls: type) -> tuple[str, ...]:
    """Return the names of the fields that `__init__` takes. Raises TypeError if `cls` is not a dataclass."""
    for base in cls.__mro__:
        if "__dataclass_fields__" in base.__dict__:
            return tuple(field.name for field in _fields(base) if field.init)
    raise TypeError(f"{cls.__name__} is not a dataclass")


@cache
def _thawed(cls: type) -> type:
    """Return a subclass of the frozen `cls` that allows assignment to its fields.

    Generated methods switch an instance to this subclass while they fill in its fields, because plain assignments are
    much faster than calling the setters of the slots. That saves about 4 % of the work per host and task.
    """
    body = {"__slots__": (), "__setattr__": object.__setattr__, "__delattr__": object.__delattr__}
    return type(cls.__name__, (cls,), body)


def _while_thawed(lines: list[str]) -> list[str]:
    """Wrap source lines that assign to fields of a frozen `self`, so that `self` is writable while they run."""
    return ["_class = self.__class__", "_set(self, '__class__', _thawed(_class))", *lines, "self.__class__ = _class"]


def _add_methods(cls: type, **methods: Any) -> None:
    """Add the methods that `cls` does not define itself."""
    for name, method in methods.items():
        if name not in cls.__dict__:
            setattr(cls, name, method)


def _has_own_hash(cls: type) -> bool:
    """Whether `cls` defines `__hash__` itself. The None that Python sets for a class with `__eq__` does not count."""
    return "__hash__" in cls.__dict__ and not (cls.__dict__["__hash__"] is None and "__eq__" in cls.__dict__)


# -- __init__ --------------------------------------------------------------------------------------------------------


def _generic_init(cls: Any, *, frozen: bool) -> Callable[..., None]:
    """Return a generic `__init__` that replaces itself with a compiled one after the first instances.

    Compiling costs as much as initializing about twenty instances generically.
    """
    set_field = object.__setattr__ if frozen else setattr
    fields: tuple[Field[Any], ...] = ()
    calls_left = _GENERIC_INIT_CALLS

    def __init__(self: Any, *args: Any, **kwargs: Any) -> None:  # noqa: N807  # becomes a method
        nonlocal fields, calls_left
        fields, calls_left = fields or _fields(cls), calls_left - 1
        values = _bind_arguments(fields, args, kwargs) if calls_left >= 0 else None
        if values is None:  # the compiled version also reports bad arguments
            cls.__init__ = compiled = _compile_init(cls, frozen=frozen)
            compiled(self, *args, **kwargs)
            return
        for name, value in values.items():
            set_field(self, name, value)
        if hasattr(cls, "__post_init__"):
            self.__post_init__()

    return __init__


def _bind_arguments(
    fields: tuple[Field[Any], ...], args: tuple[Any, ...], kwargs: dict[str, Any]
) -> dict[str, Any] | None:
    """Map the arguments of `__init__` to field names and fill in defaults.

    Returns None if the arguments are invalid.
    """
    arguments = dict(zip([field.name for field in fields if field.init and not field.kw_only], args, strict=False))
    if len(arguments) < len(args) or not arguments.keys().isdisjoint(kwargs):
        return None
    arguments |= kwargs
    values: dict[str, Any] = {}
    for field in fields:
        if field.init and field.name in arguments:
            values[field.name] = arguments.pop(field.name)
        elif field.default is not MISSING:
            values[field.name] = field.default
        elif field.default_factory is not MISSING:
            values[field.name] = field.default_factory()
        elif field.init:
            return None
    return None if arguments else values


def _compile_init(cls: Any, *, frozen: bool) -> Callable[..., None]:
    """Generate and compile the `__init__` of a dataclass."""
    namespace: dict[str, Any] = {"_set": object.__setattr__, "_thawed": _thawed, "_left_out": MISSING}
    fields = _fields(cls)
    thaws = frozen and len(fields) >= _MIN_FIELDS_TO_THAW
    positional = [_parameter(field, namespace) for field in fields if field.init and not field.kw_only]
    keywords = [_parameter(field, namespace) for field in fields if field.init and field.kw_only]
    star = ["*"] if keywords else []
    lines = [_assignment(cls, field, namespace, frozen=frozen and not thaws) for field in fields]
    lines = _while_thawed(lines) if thaws else lines
    if hasattr(cls, "__post_init__"):
        lines.append("self.__post_init__()")
    head = f"def __init__({', '.join(['self', *positional, *star, *keywords])}):"
    exec("\n ".join([head, *(line for line in lines if line), "return"]), namespace)  # noqa: S102  # only field names
    compiled = namespace["__init__"]
    compiled.__qualname__ = f"{cls.__qualname__}.__init__"
    return compiled


def _parameter(field: Field[Any], namespace: dict[str, Any]) -> str:
    """Return the source of a field's parameter, and add its default value to `namespace`."""
    if field.default is not MISSING:
        namespace[f"_default_{field.name}"] = field.default
        return f"{field.name}=_default_{field.name}"
    return f"{field.name}=_left_out" if field.default_factory is not MISSING else field.name


def _assignment(cls: Any, field: Field[Any], namespace: dict[str, Any], *, frozen: bool) -> str:
    """Return the line of `__init__` that sets a field, or "" for a field with `init=False` and no default."""
    name = field.name
    value = name if field.init else f"_default_{name}"
    if field.default_factory is not MISSING:
        value = _factory_source(field, namespace) + (f" if {name} is _left_out else {name}" if field.init else "")
    elif not field.init:
        if field.default is MISSING:
            return ""
        namespace[value] = field.default
    if not frozen:
        return f"self.{name} = {value}"
    slot = getattr(cls, name, None)
    if isinstance(slot, MemberDescriptorType):
        namespace[f"_set_{name}"] = slot.__set__
        return f"_set_{name}(self, {value})"
    return f"_set(self, '{name}', {value})"


def _factory_source(field: Field[Any], namespace: dict[str, Any]) -> str:
    """Return the source of a field's factory call. Empty lists and dicts become literals, which are faster."""
    factory: Any = field.default_factory
    factory_class = factory.__origin__ if isinstance(factory, GenericAlias) else factory
    if factory_class in _EMPTY_LITERALS:
        return _EMPTY_LITERALS[factory_class]
    namespace[f"_factory_{field.name}"] = factory_class
    return f"_factory_{field.name}()"


# -- comparison, pickling and repr -----------------------------------------------------------------------------------


def _add_comparison(cls: Any, *, frozen: bool, has_own_hash: bool) -> None:
    """Add comparison by fields, and hashing if the class is frozen.

    The methods are generated on first call.
    """

    def __eq__(self: object, other: object) -> bool:  # noqa: N807  # becomes a method
        cls.__eq__ = _make_eq(cls)
        return self == other

    def __hash__(self: object) -> int:  # noqa: N807  # becomes a method
        cls.__hash__ = _make_hash(cls)
        return hash(self)

    _add_methods(cls, __eq__=__eq__)
    if not has_own_hash:
        setattr(cls, "__hash__", __hash__ if frozen else None)  # noqa: B010  # pyright rejects a plain assignment


def _make_eq(cls: type) -> Callable[[object, object], bool]:
    values = _compared_fields_getter(cls)

    def __eq__(self: object, other: object) -> bool:  # noqa: N807  # becomes a method
        return values(self) == values(other) if other.__class__ is self.__class__ else NotImplemented

    return __eq__


def _make_hash(cls: type) -> Callable[[object], int]:
    values = _compared_fields_getter(cls)

    def __hash__(self: object) -> int:  # noqa: N807  # becomes a method
        return hash(values(self))

    return __hash__


def _compared_fields_getter(cls: type) -> Callable[[Any], Any]:
    """Return a function that extracts the compared fields from an instance."""
    names = [field.name for field in _fields(cls) if field.compare]
    return attrgetter(*names) if names else _no_fields


def _no_fields(_instance: object) -> tuple[()]:
    return ()


def _add_pickling(cls: Any, *, frozen: bool) -> None:
    """Add support for pickling and copying. The methods are generated on first call.

    The state is the tuple of all field values. Most values are defaults such as None, which pickle quickly into one
    byte each.
    """

    def __getstate__(self: object) -> tuple[Any, ...]:  # noqa: N807  # becomes a method
        cls.__getstate__ = _generic_getstate(cls)
        return cls.__getstate__(self)

    def __setstate__(self: object, state: tuple[Any, ...]) -> None:  # noqa: N807  # becomes a method
        cls.__setstate__ = _generic_setstate(cls, frozen=frozen)
        cls.__setstate__(self, state)

    _add_methods(cls, __getstate__=__getstate__, __setstate__=__setstate__)


def _generic_getstate(cls: Any) -> Callable[[Any], tuple[Any, ...]]:
    """Return a generic `__getstate__` that replaces itself with a compiled one after the first instances.

    Compiling costs as much as about two hundred generic calls.
    """
    names = [field.name for field in _fields(cls)]
    values: Any = attrgetter(*names) if len(names) > 1 else None  # with one name it would not return a tuple
    calls_left = _GENERIC_PICKLE_CALLS

    def __getstate__(self: Any) -> tuple[Any, ...]:  # noqa: N807  # becomes a method
        nonlocal calls_left
        calls_left -= 1
        if calls_left == 0:
            cls.__getstate__ = _compile_method("__getstate__", f"(self): return ({_attribute_list(names)})")
        return values(self) if values else tuple([getattr(self, name) for name in names])

    return __getstate__


def _generic_setstate(cls: Any, *, frozen: bool) -> Callable[[Any, tuple[Any, ...]], None]:
    """Return a generic `__setstate__` that replaces itself with a compiled one, as in `_generic_getstate`."""
    names = [field.name for field in _fields(cls)]
    setters = [getattr(cls, name).__set__ for name in names]
    calls_left = _GENERIC_PICKLE_CALLS

    def __setstate__(self: Any, state: tuple[Any, ...]) -> None:  # noqa: N807  # becomes a method
        nonlocal calls_left
        calls_left -= 1
        if calls_left == 0:
            lines = [f"[{_attribute_list(names)}] = state"]
            body = "; ".join(_while_thawed(lines) if frozen else lines)
            cls.__setstate__ = _compile_method("__setstate__", f"(self, state): {body}")
        for set_field, value in zip(setters, state, strict=True):
            set_field(self, value)

    return __setstate__


def _attribute_list(names: list[str]) -> str:
    return "".join(f"self.{name}, " for name in names)


def _compile_method(name: str, definition: str) -> Any:
    """Compile the function `name`. `definition` is its source after the name, such as `(self): return 1`."""
    namespace: dict[str, Any] = {"_set": object.__setattr__, "_thawed": _thawed}
    exec(f"def {name}{definition}", namespace)  # noqa: S102  # only field names
    return namespace[name]


@recursive_repr()
def _repr(self: Any) -> str:
    shown = [f"{field.name}={getattr(self, field.name)!r}" for field in dataclasses.fields(self) if field.repr]
    return f"{self.__class__.__qualname__}({', '.join(shown)})"


def _refuse_set(_self: object, name: str, _value: object) -> None:
    raise FrozenInstanceError(f"cannot assign to field {name!r}")


def _refuse_delete(_self: object, name: str) -> None:
    raise FrozenInstanceError(f"cannot delete field {name!r}")
