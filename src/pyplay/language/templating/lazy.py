"""Subclasses of dict and list that render their items on access.

Templates see every dict and list variable as one of these. Each is a shallow copy, so a template that mutates it
(`x.append(1)`) does not change the variable. An item is rendered when it is first read, and the result replaces it in
the copy. This is safe because rendering a result again leaves it unchanged.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any, SupportsIndex, overload
lazy from _collections_abc import dict_items, dict_keys, dict_values

from pyplay.base.source.text import SourceMap, Trusted
from pyplay.language.templating.atoms import ATOMS

type Render = Callable[[Any], Any]


RAW_MAP: type[dict[Any, Any]] = dict
RAW_LIST: type[list[Any]] = list
"""Aliases of dict and list. `RAW_MAP.items(lazy)` and the like read a lazy container without rendering it."""


class LazyMap(dict[Any, Any]):
    """A dict whose values are rendered on access."""

    __slots__ = ("_key_origins", "_render")
    _render: Render

    def __init__(self, render: Render, raw: Mapping[Any, Any]) -> None:
        super().__init__(raw)
        self._render = render
        self._key_origins = raw.key_origins if type(raw) is SourceMap else None

    def _render_all(self) -> dict[Any, Any]:
        """Render all values in place and return the dict itself."""
        render = self._render
        for key, raw in RAW_MAP.items(self):  # replacing values does not disturb the iteration
            if type(raw) not in ATOMS:
                value = render(raw)
                if value is not raw:
                    RAW_MAP.__setitem__(self, key, value)
        return self

    def __getitem__(self, key: Any) -> Any:
        raw = RAW_MAP.__getitem__(self, key)
        value = self._render(raw)
        if value is not raw:
            RAW_MAP.__setitem__(self, key, value)
        return value

    def get(self, key: Any, default: Any = None) -> Any:
        """Return the rendered value of `key`, or `default`."""
        if key not in self:
            return default
        return self[key]

    def __iter__(self) -> Iterator[Any]:
        # Overriding __iter__ makes dict() and ** call our keys() and __getitem__, instead of copying the raw values.
        keys, origins = RAW_MAP.__iter__(self), self._key_origins
        if not origins:
            return keys
        return (Trusted(k, origins[k]) if type(k) is str and k in origins and "{" not in k else k for k in keys)

    def keys(self) -> dict_keys[Any, Any]:
        """Return the keys. A key that the user wrote is returned as a `Trusted` string with its origin."""
        return dict.fromkeys(iter(self)).keys() if self._key_origins else RAW_MAP.keys(self)

    def items(self) -> dict_items[Any, Any]:
        """Return keys and rendered values."""
        return RAW_MAP.items(self._render_all())

    def values(self) -> dict_values[Any, Any]:
        """Return the rendered values."""
        return RAW_MAP.values(self._render_all())

    def pop(self, key: Any, *default: Any) -> Any:
        """Remove `key` and return its rendered value."""
        return self._render(RAW_MAP.pop(self, key, *default))

    def popitem(self) -> tuple[Any, Any]:
        """Remove the last key and return it with its rendered value."""
        key, raw = RAW_MAP.popitem(self)
        return key, self._render(raw)

    def setdefault(self, key: Any, default: Any = None) -> Any:
        """Return the rendered value of `key`, first setting it to `default` if it is missing."""
        RAW_MAP.setdefault(self, key, default)
        return self[key]

    def copy(self) -> LazyMap:
        """Return a shallow copy that is also lazy."""
        return LazyMap(self._render, dict(RAW_MAP.items(self)))

    def __or__(self, other: Any) -> dict[Any, Any]:
        return dict(self._render_all()) | other

    def __ror__(self, other: Any) -> Any:
        return other | dict(self._render_all())

    def __eq__(self, other: object) -> bool:
        return RAW_MAP.__eq__(self._render_all(), _rendered(other))

    def __ne__(self, other: object) -> bool:
        return not self == other

    __hash__ = None

    def __repr__(self) -> str:
        return RAW_MAP.__repr__(self._render_all())

    def __reduce__(self) -> tuple[Any, ...]:
        """Pickle and copy as a plain dict."""
        return dict, (list(self.items()),)


class LazyCopy(LazyMap):
    """A deep copy of a dict, which copies each value when it is first read. The values stay unrendered."""

    __slots__ = ()

    def __new__(cls, *args: Any, **kwargs: Any) -> Any:
        """Return a plain dict, for a plugin that calls `type(value)(…)`."""
        return RAW_MAP(*args, **kwargs)

    @classmethod
    def of(cls, original: dict[Any, Any], copy: Render) -> LazyCopy:
        """Return a copy of `original`. `copy` returns an equal deep copy of one value."""
        originals = {id(value): value for value in original.values()}
        self = RAW_MAP.__new__(cls)
        LazyMap.__init__(self, lambda value: copy(value) if id(value) in originals else value, dict(original))
        return self

    def copy(self) -> Any:
        """Return a plain dict that shares its values with this one."""
        return dict(self.items())

    def __eq__(self, other: object) -> bool:
        return RAW_MAP.__eq__(self, other if type(other) is LazyCopy else _rendered(other))

    __hash__ = None
    __repr__ = RAW_MAP.__repr__  # `pprint` knows a dict by this method


LazyCopy.__name__ = "dict"  # some libraries, such as jmespath, know a value's type by its name


class LazyList(list[Any]):
    """A list whose elements are rendered on access."""

    __slots__ = ("_render",)
    _render: Render

    def __init__(self, render: Render, raw: Iterable[Any]) -> None:
        super().__init__(raw)
        self._render = render

    def _render_all(self) -> list[Any]:
        """Render all elements in place and return the list itself."""
        render = self._render
        for index, raw in enumerate(RAW_LIST.__iter__(self)):
            if type(raw) not in ATOMS:
                value = render(raw)
                if value is not raw:
                    RAW_LIST.__setitem__(self, index, value)
        return self

    @overload
    def __getitem__(self, index: SupportsIndex) -> Any: ...
    @overload
    def __getitem__(self, index: slice) -> list[Any]: ...
    def __getitem__(self, index: Any) -> Any:
        raw = RAW_LIST.__getitem__(self, index)
        if isinstance(index, slice):
            return LazyList(self._render, raw)
        value = self._render(raw)
        if value is not raw:
            RAW_LIST.__setitem__(self, index, value)
        return value

    def __iter__(self) -> Iterator[Any]:
        index = 0
        while index < len(self):  # like list, this sees elements appended during the iteration
            yield self[index]
            index += 1

    def __reversed__(self) -> Iterator[Any]:
        for index in range(len(self) - 1, -1, -1):
            yield self[index]

    def __contains__(self, item: object) -> bool:
        if type(item) in ATOMS and ATOMS.issuperset(map(type, RAW_LIST.__iter__(self))):
            return RAW_LIST.__contains__(self, item)
        return any(value is item or value == item for value in self)

    def index(self, value: Any, *bounds: SupportsIndex) -> int:
        """Return the first index of `value`. Raises ValueError."""
        return RAW_LIST.index(self._render_all(), value, *bounds)

    def count(self, value: Any) -> int:
        """Count the elements equal to `value`."""
        return RAW_LIST.count(self._render_all(), value)

    def pop(self, index: SupportsIndex = -1) -> Any:
        """Remove the element at `index` and return it rendered."""
        return self._render(RAW_LIST.pop(self, index))

    def remove(self, value: Any) -> None:
        """Remove the first element equal to `value`. Raises ValueError."""
        RAW_LIST.remove(self._render_all(), value)

    def sort(self, *, key: Any = None, reverse: bool = False) -> None:
        """Sort in place."""
        RAW_LIST.sort(self._render_all(), key=key, reverse=reverse)

    def copy(self) -> LazyList:
        """Return a shallow copy that is also lazy."""
        return LazyList(self._render, RAW_LIST.__getitem__(self, slice(None)))

    def _rendered_copy(self) -> list[Any]:
        """Return the elements rendered, as a list. One that was not read before is a new object each time."""
        return [raw if type(raw) in ATOMS else self._render(raw) for raw in RAW_LIST.__iter__(self)]

    def __add__(self, other: Any) -> list[Any]:
        return self._rendered_copy() + other

    def __radd__(self, other: Any) -> list[Any]:
        return other + self._rendered_copy()

    def __mul__(self, times: SupportsIndex) -> list[Any]:
        return LazyList(self._render, RAW_LIST.__mul__(self, times))._rendered_copy()

    def __rmul__(self, times: SupportsIndex) -> list[Any]:
        return LazyList(self._render, RAW_LIST.__mul__(self, times))._rendered_copy()

    def __eq__(self, other: object) -> bool:
        return RAW_LIST.__eq__(self._render_all(), _rendered(other))

    def __ne__(self, other: object) -> bool:
        return not self == other

    def __lt__(self, other: Any) -> bool:
        return RAW_LIST.__lt__(self._render_all(), _rendered(other))

    def __le__(self, other: Any) -> bool:
        return RAW_LIST.__le__(self._render_all(), _rendered(other))

    def __gt__(self, other: Any) -> bool:
        return RAW_LIST.__gt__(self._render_all(), _rendered(other))

    def __ge__(self, other: Any) -> bool:
        return RAW_LIST.__ge__(self._render_all(), _rendered(other))

    __hash__ = None

    def __repr__(self) -> str:
        return RAW_LIST.__repr__(self._render_all())

    def __reduce__(self) -> tuple[Any, ...]:
        """Pickle and copy as a plain list."""
        return list, (list(self),)


def members(value: LazyList) -> Iterator[Any]:
    """Render all elements of `value` and return an iterator over them. This is faster than `iter(value)`.

    It is a function rather than a method, so that templates cannot call it.
    """
    return RAW_LIST.__iter__(value._render_all())  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]  # same module


def passed_through(value: Any, convert: Render) -> Any:
    """Return `value`. If it is a lazy container, each member now also goes through `convert` when it is read."""
    if type(value) is LazyMap or type(value) is LazyList:
        lazy: Any = value
        render = lazy._render  # noqa: SLF001  # same module
        both: Render = lambda raw: convert(render(raw))  # noqa: E731  # the annotation types its argument
        lazy._render = both  # noqa: SLF001  # same module
    return value


def _rendered(value: Any) -> Any:
    """Return `value` ready to be compared. The comparisons of dict and list read the other side's items directly."""
    return value._render_all() if issubclass(value.__class__, (LazyMap, LazyList)) else value  # noqa: SLF001  # same module
