"""Ansible's data tagging API. pyplay does not keep tags on hosts, so values pass through unchanged."""


def deprecate_value(value, msg, version=None, date=None, collection_name=None, deprecator=None, help_text=None):
    """Return `value` unchanged."""
    return value


def deprecator_from_collection_name(collection_name):
    """Return the deprecator for a collection, which is just its name."""
    return collection_name


def native_type_name(value: object) -> str:
    """Return the name of a type or of a value's type. On the controller, pyplay's subclasses count as their bases."""
    kind = value if isinstance(value, type) else type(value)
    if kind.__module__.startswith("pyplay."):
        kind = next((base for base in kind.__mro__[:-1] if base.__module__ == "builtins"), kind)
    return kind.__name__
