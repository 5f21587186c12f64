"""`six` for modules that still use it, on Python 3 only."""

import functools
import io
import operator
import sys
import types
from importlib.util import spec_from_loader  # noqa: F401  # six has it

from . import moves

PY2 = False
PY3 = True
PY34 = True
__version__ = "1.16.0"
string_types = (str,)
integer_types = (int,)
class_types = (type,)
text_type = str
binary_type = bytes
MAXSIZE = sys.maxsize
StringIO = io.StringIO
BytesIO = io.BytesIO
Iterator = object
unichr = chr
int2byte = operator.methodcaller("to_bytes", 1, "big")
byte2int = operator.itemgetter(0)
indexbytes = operator.getitem
iterbytes = iter
next = advance_iterator = next  # noqa: A001  # the name that importers use
callable = callable  # noqa: A001  # the name that importers use
get_method_function = operator.attrgetter("__func__")
get_method_self = operator.attrgetter("__self__")
get_function_closure = operator.attrgetter("__closure__")
get_function_code = operator.attrgetter("__code__")
get_function_defaults = operator.attrgetter("__defaults__")
get_function_globals = operator.attrgetter("__globals__")
create_bound_method = types.MethodType
wraps = functools.wraps


def iteritems(d, **kw):
    """Return an iterator over the items of a mapping."""
    return iter(d.items(**kw))


def iterkeys(d, **kw):
    """Return an iterator over the keys of a mapping."""
    return iter(d.keys(**kw))


def itervalues(d, **kw):
    """Return an iterator over the values of a mapping."""
    return iter(d.values(**kw))


def iterlists(d, **kw):
    """Return an iterator over the lists of a multi-valued mapping."""
    return iter(d.lists(**kw))


viewkeys = operator.methodcaller("keys")
viewvalues = operator.methodcaller("values")
viewitems = operator.methodcaller("items")


def b(s):
    """Return a literal as bytes."""
    return s.encode("latin-1")


def u(s):
    """Return a literal as text."""
    return s


def ensure_binary(s, encoding="utf-8", errors="strict"):
    """Return text or bytes as bytes. Raises TypeError for any other type."""
    if isinstance(s, str):
        return s.encode(encoding, errors)
    if isinstance(s, bytes):
        return s
    raise TypeError("%r is neither text nor bytes" % type(s))


def ensure_text(s, encoding="utf-8", errors="strict"):
    """Return text or bytes as text. Raises TypeError for any other type."""
    if isinstance(s, bytes):
        return s.decode(encoding, errors)
    if isinstance(s, str):
        return s
    raise TypeError("%r is neither text nor bytes" % type(s))


ensure_str = ensure_text


def reraise(tp, value, tb=None):
    """Raise an exception once more, with a traceback."""
    if value is None:
        value = tp()
    raise value.with_traceback(tb)


def raise_from(value, from_value):
    """Raise an exception that has a cause."""
    raise value from from_value


def get_unbound_function(unbound):
    """Return the function of an unbound method."""
    return unbound


def create_unbound_method(func, cls):  # the signature of six
    """Return the unbound method of a function."""
    return func


def add_metaclass(metaclass):
    """Return a decorator that recreates a class with a metaclass."""

    def wrapper(cls):
        body = {name: value for name, value in vars(cls).items() if name not in ("__dict__", "__weakref__")}
        slots = body.get("__slots__", ())
        for name in (slots,) if isinstance(slots, str) else slots:
            body.pop(name, None)
        return metaclass(cls.__name__, cls.__bases__, body)

    return wrapper


def with_metaclass(meta, *bases):
    """Return a placeholder base class.

    A class that inherits from it gets the metaclass `meta` and the bases `bases`.
    """

    class TemporaryMetaclass(type):
        def __new__(cls, name, _bases, body):
            return meta(name, bases, body)

        @classmethod
        def __prepare__(cls, name, _bases):
            return meta.__prepare__(name, bases)

    return type.__new__(TemporaryMetaclass, "temporary_class", (), {})


def python_2_unicode_compatible(klass):
    """Return the class, which needs no change."""
    return klass


def print_(*args, **kwargs):
    """Print."""
    print(*args, **kwargs)  # noqa: T201


def exec_(code, globs=None, locs=None):
    """Run code in these namespaces."""
    exec(code, globs, locs)


def assertCountEqual(self, *args, **kwargs):  # noqa: N802  # the name of six
    """Assert that two iterables have the same items."""
    return self.assertCountEqual(*args, **kwargs)


def assertRaisesRegex(self, *args, **kwargs):  # noqa: N802  # the name of six
    """Assert that an exception is raised whose message matches a pattern."""
    return self.assertRaisesRegex(*args, **kwargs)


def assertRegex(self, *args, **kwargs):  # noqa: N802  # the name of six
    """Assert that a text matches."""
    return self.assertRegex(*args, **kwargs)


def assertNotRegex(self, *args, **kwargs):  # noqa: N802  # the name of six
    """Assert that a text does not match."""
    return self.assertNotRegex(*args, **kwargs)


class MovedModule:
    """A module that is called `new` in Python 3."""

    def __init__(self, name, old, new=None):
        self.name, self.mod = name, new or name


class MovedAttribute:
    """An attribute that is `new_attr` of the module `new_mod` in Python 3."""

    def __init__(self, name, old_mod, new_mod, old_attr=None, new_attr=None):
        self.name, self.mod, self.attr = name, new_mod or name, new_attr or old_attr or name


def add_move(move):
    """Add a `MovedModule` or a `MovedAttribute` to `moves`."""
    if isinstance(move, MovedAttribute):
        moves._MEMBERS[move.name] = move.mod, move.attr
    else:
        moves._LIBRARY[move.name] = move.mod


def remove_move(name):
    """Remove a name from `moves`. Raises AttributeError."""
    if not any([table.pop(name, None) for table in (moves._LIBRARY, moves._MEMBERS, vars(moves))]):  # noqa: C419  # from all
        raise AttributeError("no such move: %r" % name)


def _class_of_alias(target):
    """Return a class of modules that have the attributes of the module `target`."""

    def get(_module, name):
        return getattr(functools.reduce(getattr, target.split("."), moves), name)

    return type("Module_six_moves_" + target.replace(".", "_"), (types.ModuleType,), {"__getattr__": get})


Module_six_moves_urllib = _class_of_alias("urllib")
Module_six_moves_urllib_error = _class_of_alias("urllib.error")
Module_six_moves_urllib_parse = _class_of_alias("urllib.parse")
Module_six_moves_urllib_request = _class_of_alias("urllib.request")
Module_six_moves_urllib_response = _class_of_alias("urllib.response")
Module_six_moves_urllib_robotparser = _class_of_alias("urllib.robotparser")
