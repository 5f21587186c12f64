"""The individual checks of a module's arguments. Each raises TypeError with a message that describes the problem.

`options_context` holds the names of the enclosing options when sub-options are checked. On success, the checks return
an empty collection. The messages contain the phrases that playbooks look for in `msg`, such as "missing required
arguments" and "mutually exclusive".
"""

from pyplay.remote.module_utils import options, rules

from ..parsing.convert_bool import boolean
from .text.converters import to_text
from .text.formatters import human_to_bytes


def _context_suffix(options_context):
    return " found in %s" % " -> ".join(options_context) if options_context else ""


def count_terms(terms, parameters):
    """Return how many of the option names in `terms` occur in `parameters`. `terms` may also be a single name."""
    return len(set(rules.names_of(terms)).intersection(parameters))


def safe_eval(value, locals=None, include_exceptions=False):  # noqa: A002  # the signature that importers use
    """Parse `value` as a Python literal. If it is not a literal, return it unchanged.

    If `include_exceptions` is true, return a pair: the result, and the exception or None.
    """
    import ast  # noqa: PLC0415  # rarely needed on hosts

    result, error = value, None
    if isinstance(value, str):
        try:
            result = ast.literal_eval(value)
        except (ValueError, SyntaxError) as problem:
            error = problem
    return (result, error) if include_exceptions else result


def check_mutually_exclusive(terms, parameters, options_context=None):
    """Raise TypeError if more than one option of a group is given."""
    violations = [group for group, _ in rules.mutually_exclusive(terms, parameters)]
    if violations:
        shown = ", ".join("|".join(group) for group in violations)
        raise TypeError("parameters are mutually exclusive: %s%s" % (shown, _context_suffix(options_context)))
    return []


def check_required_one_of(terms, parameters, options_context=None):
    """Raise TypeError if no option of a group is given."""
    for group in rules.required_one_of(terms, parameters):
        raise TypeError("one of the following is required: %s%s" % (", ".join(group), _context_suffix(options_context)))
    return []


def check_required_together(terms, parameters, options_context=None):
    """Raise TypeError if some options of a group are given and others are not."""
    for group, _ in rules.required_together(terms, parameters, parameters):
        raise TypeError("parameters are required together: %s%s" % (", ".join(group), _context_suffix(options_context)))
    return []


def check_required_by(requirements, parameters, options_context=None):
    """Raise TypeError if an option is given, but the other options that it requires are missing."""
    present = {name for name, value in parameters.items() if value is not None}
    for name, absent in rules.required_by(requirements, present, present):
        message = "missing parameter(s) required by '%s': %s%s"
        raise TypeError(message % (name, ", ".join(absent), _context_suffix(options_context)))
    return {}


def check_required_arguments(argument_spec, parameters, options_context=None):
    """Raise TypeError if a required option is missing."""
    missing = rules.required(argument_spec or {}, parameters)
    if missing:
        raise TypeError("missing required arguments: %s%s" % (", ".join(missing), _context_suffix(options_context)))
    return missing


def check_required_if(requirements, parameters, options_context=None):
    """Raise TypeError if the value of an option requires other options that are missing.

    A requirement is a list: [option name, value, required names]. If it has True as a fourth item, any one of the
    required names is enough.
    """
    for name, value, missing, any_of in rules.required_if(requirements, parameters):
        message = "%s is %s but %s of the following are missing: %s%s"
        which = "any" if any_of else "all"
        raise TypeError(message % (name, value, which, ", ".join(missing), _context_suffix(options_context)))
    return []


def check_missing_parameters(parameters, required_parameters=None):
    """Raise TypeError if one of the required options has no value."""
    missing = [name for name in required_parameters or () if not parameters.get(name)]
    if missing:
        raise TypeError("missing required arguments: %s" % ", ".join(missing))
    return missing


# -- types: each converts the value, or raises TypeError -----------------------------------------------------------


def _convert(convert, value):
    try:
        return convert(value)
    except options.ConversionError as error:
        raise TypeError(str(error)) from None


def check_type_str(value, allow_conversion=True, param=None, prefix=""):  # Ansible's signature
    """Convert `value` to a string."""
    if isinstance(value, str):
        return value
    if value is None and allow_conversion:
        return ""
    if allow_conversion:
        return to_text(value, errors="surrogate_or_strict")
    raise TypeError("%r is not a string, and conversion is not allowed" % (value,))


def check_type_list(value):
    """Convert `value` to a list. A string is split at commas, and a number becomes a list of one item."""
    return [str(value)] if isinstance(value, bool) else _convert(options.to_list, value)


def check_type_dict(value):
    """Convert `value` to a dictionary. A string may contain JSON or `key=value` pairs."""
    return _convert(options.to_dict, value)


def check_type_bool(value):
    """Convert `value` to a boolean."""
    if isinstance(value, bool):
        return value
    if isinstance(value, (str, bytes, int, float)):
        return boolean(value)
    raise TypeError("%r is not a valid boolean" % (value,))


def check_type_int(value):
    """Convert `value` to an integer."""
    if isinstance(value, bool):
        return value
    return _convert(options.to_int, value)


def check_type_float(value):
    """Convert `value` to a float."""
    if isinstance(value, (bytes, bool)):
        value = to_text(value) if isinstance(value, bytes) else int(value)
    return _convert(options.to_float, value)


def check_type_path(value):
    """Return a path with ~ and $VARIABLES replaced."""
    return options.to_path(check_type_str(value))


def check_type_raw(value):
    """Return the value unchanged."""
    return value


def check_type_bytes(value):
    """Convert a size such as `5KB` to a number of bytes."""
    try:
        return human_to_bytes(value)
    except ValueError as error:
        raise TypeError(str(error)) from None


def check_type_bits(value):
    """Convert a size such as `5Kb` to a number of bits."""
    try:
        return human_to_bytes(value, isbits=True)
    except ValueError as error:
        raise TypeError(str(error)) from None


def check_type_jsonarg(value):
    """Convert `value` to JSON text. A string is assumed to be JSON already, and is only stripped."""
    return _convert(options.to_json, value)
