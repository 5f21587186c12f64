"""Collect warnings until the module's result is written."""

_warnings = {}
_deprecations = {}


def warn(warning, **_details):
    """Add a warning to the result. Raises TypeError if it is not a string."""
    if not isinstance(warning, str):
        raise TypeError("a warning must be a string, not %r" % type(warning))
    _warnings[warning] = True


def deprecate(msg, version=None, date=None, collection_name=None, **_details):
    """Add a deprecation notice, with the version or date of removal."""
    if not isinstance(msg, str):
        raise TypeError("a warning must be a string, not %r" % type(msg))
    entry = {"msg": msg, "collection_name": collection_name}
    entry.update({"date": date} if date is not None else {"version": version})
    _deprecations[(msg, version, str(date), collection_name)] = entry


def error_as_warning(msg, exception, **_details):
    """Add an exception to the result as a warning."""
    warn("%s: %s" % (msg, exception) if msg else str(exception))


def get_warning_messages():
    """Return the warnings so far."""
    return tuple(_warnings)


def get_deprecation_messages():
    """Return the deprecation notices so far."""
    return tuple(_deprecations.values())


get_warnings = get_warning_messages
get_deprecations = get_deprecation_messages
