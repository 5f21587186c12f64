"""The arguments of a third party's filter or test.

A plugin often gets a large table and reads two of its keys. So a list or dict that holds templates is passed as a
subclass that renders each member when the plugin reads it. Any other is passed as a plain copy.

Plugins do not expect undefined values, so reading one raises UndefinedUse. That value becomes the result of the call,
and `default` can still replace it. Members that the plugin never reads cause no error.
Source: observed in ansible-core 2.21.
"""

from collections.abc import Callable
from typing import Any

from pyplay.base.source.text import Trusted
from pyplay.language.templating.atoms import ATOMS, AtomList
from pyplay.language.templating.identity import IDENTITIES
from pyplay.language.templating.lazy import RAW_LIST, RAW_MAP, LazyList, LazyMap
from pyplay.language.templating.syntax import has_template
from pyplay.language.templating.undefined import Undefined
from pyplay.language.templating.values import plain


class _Unread:
    """Stands for `container[key]` until the plugin reads it."""

    __slots__ = ("container", "key")

    def __init__(self, container: Any, key: Any) -> None:
        self.container, self.key = container, key

    def __repr__(self) -> str:
        """Refuse, because a library that reads the container's memory, such as orjson, would write this text."""
        raise TypeError("a library has read a member that is not rendered yet")


class GuardedDict(LazyMap):
    """A dict whose values are read by `guard`."""

    __slots__ = ("guard",)
    guard: Guard

    def __new__(cls, *args: Any, **kwargs: Any) -> Any:
        """Return a plain dict, for a plugin that calls `type(value)(…)`."""
        return RAW_MAP(*args, **kwargs)


class GuardedList(LazyList):
    """A list whose items are read by `guard`."""

    __slots__ = ("guard",)
    guard: Guard

    def __new__(cls, *args: Any, **kwargs: Any) -> Any:
        """Return a plain list, for a plugin that calls `type(value)(…)`."""
        return RAW_LIST(*args, **kwargs)


# Some libraries, such as jmespath, know a value's type by its name.
GuardedDict.__name__, GuardedList.__name__ = "dict", "list"


class Guard:
    """Prepares the arguments of one call. If `renders_all` is true, their templates are rendered at once.

    Attributes:
        adapt: Is applied to each member that is read later.
        has_returned: Whether the call is over. Its result may hold parts of the arguments, which templates then read.
    """

    def __init__(self, *, renders_all: bool) -> None:
        self._renders_all = renders_all or IDENTITIES.get() is not None  # only `plain` keeps track of identities
        self.adapt: Callable[[Any], Any] = lambda value: value
        self.has_returned = False
        self._copied: list[Any] = []  # the originals of the plain values that the plugin has got
        self._guarded_containers: list[Any] = []

    def prepare(self, value: Any) -> Any:
        """Return what the plugin gets for the argument `value`."""
        is_lazy = not self._renders_all and isinstance(value, (dict, list))
        return self._guarded(value if is_lazy else plain(value))

    @property
    def has_passed_subclass(self) -> bool:
        """Whether the plugin has got a container that renders on access."""
        return bool(self._guarded_containers) and not self._renders_all

    def values_read(self) -> list[Any]:
        """Return all that the plugin has seen of its arguments, even if it has since removed that from them."""
        return [*map(plain, self._copied), *self._guarded_containers]

    def _guarded(self, value: Any) -> Any:
        if not _needs_guard(value, set()):
            self._copied.append(value)
            return plain(value)
        source = value
        if isinstance(value, tuple):
            return tuple(map(self._guarded, source)) if source.__class__ is tuple else source
        source = source.copy()  # the template may change the original while the result still refers to it
        if isinstance(value, dict):
            guarded = RAW_MAP.__new__(GuardedDict)
            LazyMap.__init__(guarded, self._member, {plain(key): _Unread(source, key) for key in source})
        else:
            guarded = RAW_LIST.__new__(GuardedList)
            LazyList.__init__(guarded, self._member, [_Unread(source, index) for index in range(len(source))])
        guarded.guard = self
        self._guarded_containers.append(guarded)
        return guarded

    def _member(self, member: Any) -> Any:
        if type(member) is not _Unread:
            return member
        value = member.container[member.key]
        if type(value) is Undefined and not self.has_returned:
            value.fail()
        return self.adapt(self.prepare(value))


def _needs_guard(value: Any, seen: set[int]) -> bool:
    """Whether `value` is a container with a template or an undefined value in it, at any depth."""
    container = value
    if not isinstance(value, (dict, list, tuple)) or container.__class__ is AtomList or id(container) in seen:
        return False
    seen.add(id(container))
    if isinstance(value, dict):
        members = RAW_MAP.values(container)
    else:
        members = RAW_LIST.__iter__(container) if isinstance(value, list) else container
    for member in members:
        if member.__class__ in ATOMS:
            continue
        if isinstance(member, Trusted):
            if has_template(member):
                return True
        elif member.__class__ in (Undefined, _Unread) or _needs_guard(member, seen):
            return True
    return False
