"""Collection types and type checks."""

from collections.abc import (
    Container,
    Hashable,
    ItemsView,
    Iterable,
    Iterator,
    KeysView,
    Mapping,
    MappingView,
    MutableMapping,
    MutableSequence,
    MutableSet,
    Sequence,
    Set,
    Sized,
    ValuesView,
)

__all__ = [
    "Container", "Hashable", "ImmutableDict", "ItemsView", "Iterable", "Iterator", "KeysView", "Mapping", "MappingView",
    "MutableMapping", "MutableSequence", "MutableSet", "Sequence", "Set", "Sized", "ValuesView", "count", "is_iterable",
    "is_sequence", "is_string",
]  # fmt: skip


class ImmutableDict(Hashable, Mapping):
    """An immutable, hashable mapping."""

    def __init__(self, *args, **kwargs):
        self._store = dict(*args, **kwargs)

    def __getitem__(self, key):
        return self._store[key]

    def __iter__(self):
        return iter(self._store)

    def __len__(self):
        return len(self._store)

    def __hash__(self):
        return hash(frozenset(self.items()))

    def __eq__(self, other):
        try:
            return hash(self) == hash(other)
        except TypeError:
            return False

    def __repr__(self):
        return "ImmutableDict(%r)" % (self._store,)

    def union(self, overriding_mapping):
        """Return a copy updated with these items."""
        return ImmutableDict(self._store, **overriding_mapping)

    def difference(self, subtractive_iterable):
        """Return a copy without these keys."""
        removed = frozenset(subtractive_iterable)
        return ImmutableDict((key, value) for key, value in self._store.items() if key not in removed)


class OrderedSet(MutableSet):
    """A set that keeps its items in the order in which they were added. Two are equal only in the same order."""

    def __init__(self, iterable=None):
        self._items = dict.fromkeys(iterable or ())

    def __class_getitem__(cls, _):
        return cls

    def __repr__(self):
        return "OrderedSet(%r)" % list(self)

    def __eq__(self, other):
        return list(self) == list(other) if isinstance(other, OrderedSet) else NotImplemented

    __hash__ = None

    def __contains__(self, value):
        return value in self._items

    def __iter__(self):
        return iter(self._items)

    def __len__(self):
        return len(self._items)

    def __and__(self, other):
        return OrderedSet(value for value in self if value in other)

    def add(self, value):
        """Add `value` at the end, unless it is present."""
        self._items[value] = None

    def discard(self, value):
        """Remove `value` if it is present."""
        self._items.pop(value, None)

    def copy(self):
        """Return a shallow copy."""
        return OrderedSet(self)

    intersection = __rand__ = __and__
    union, update = MutableSet.__or__, MutableSet.__ior__
    difference, difference_update = MutableSet.__sub__, MutableSet.__isub__
    symmetric_difference, symmetric_difference_update = MutableSet.__xor__, MutableSet.__ixor__
    issubset, issuperset, intersection_update = MutableSet.__le__, MutableSet.__ge__, MutableSet.__iand__


def is_string(seq):
    """Whether `seq` is a str or bytes."""
    return isinstance(seq, (str, bytes))


def is_iterable(seq, include_strings=False):
    """Whether `seq` is iterable. For str and bytes, the answer is True only if `include_strings` is true."""
    if not include_strings and is_string(seq):
        return False
    try:
        iter(seq)
    except TypeError:
        return False
    return True


def is_sequence(seq, include_strings=False):
    """Whether `seq` is a sequence. For str and bytes, the answer is True only if `include_strings` is true."""
    if not include_strings and is_string(seq):
        return False
    return isinstance(seq, Sequence)


def count(seq):
    """Return how often each item occurs."""
    if not is_iterable(seq):
        raise TypeError("%r is not iterable" % (seq,))
    counts = {}
    for item in seq:
        counts[item] = counts.get(item, 0) + 1
    return counts
