"""Apply an argument spec to a module's arguments: aliases, fallbacks, defaults, types, choices and sub-options.

This also collects the values of `no_log` options, called secrets here, so that they can be masked in the result.
"""

import os
from collections.abc import Mapping, Sequence, Set

from pyplay.remote.module_utils import no_log
from pyplay.remote.module_utils.rules import aliases_of, boolean_choice, nested_options, outside_choices

from ..datatag import native_type_name
from ..errors import (
    AliasError,
    AnsibleFallbackNotFound,
    AnsibleValidationErrorMultiple,
    ArgumentTypeError,
    ArgumentValueError,
    ElementError,
    MutuallyExclusiveError,
    NoLogError,
    RequiredByError,
    RequiredDefaultError,
    RequiredError,
    RequiredIfError,
    RequiredOneOfError,
    RequiredTogetherError,
    SubParameterTypeError,
)
from .text.converters import to_native
from .validation import (
    check_mutually_exclusive,
    check_required_arguments,
    check_required_by,
    check_required_if,
    check_required_one_of,
    check_required_together,
    check_type_bits,
    check_type_bool,
    check_type_bytes,
    check_type_dict,
    check_type_float,
    check_type_int,
    check_type_jsonarg,
    check_type_list,
    check_type_path,
    check_type_raw,
    check_type_str,
)

DEFAULT_TYPE_VALIDATORS = {
    "str": check_type_str,
    "list": check_type_list,
    "dict": check_type_dict,
    "bool": check_type_bool,
    "int": check_type_int,
    "float": check_type_float,
    "path": check_type_path,
    "raw": check_type_raw,
    "jsonarg": check_type_jsonarg,
    "json": check_type_jsonarg,
    "bytes": check_type_bytes,
    "bits": check_type_bits,
}

NoneType = type(None)
PASS_VARS = {
    "check_mode": ("check_mode", False),
    "debug": ("_debug", False),
    "diff": ("_diff", False),
    "keep_remote_files": ("_keep_remote_files", False),
    "ignore_unknown_opts": ("_ignore_unknown_opts", False),
    "module_name": ("_name", None),
    "no_log": ("no_log", False),
    "remote_tmp": ("_remote_tmp", None),
    "target_log_info": ("_target_log_info", None),
    "selinux_special_fs": ("_selinux_special_fs", ["fuse", "nfs", "vboxsf", "ramfs", "9p", "vfat"]),
    "shell_executable": ("_shell", "/bin/sh"),
    "socket": ("_socket_path", None),
    "string_conversion_action": ("_string_conversion_action", "warn"),
    "syslog_facility": ("_syslog_facility", "INFO"),
    "tmpdir": ("_tmpdir", None),
    "verbosity": ("_verbosity", 0),
    "version": ("ansible_version", "0.0"),
}
PASS_BOOLS = ("check_mode", "debug", "diff", "keep_remote_files", "ignore_unknown_opts", "no_log")


# -- fallbacks and defaults -----------------------------------------------------------------------------------------


def env_fallback(*args, **kwargs):  # the signature of a fallback
    """Return the value of the first environment variable in `args` that is set. Raises AnsibleFallbackNotFound."""
    for name in args:
        if name in os.environ:
            return os.environ[name]
    raise AnsibleFallbackNotFound


def set_fallbacks(argument_spec, parameters):
    """Fill in missing options from their `fallback`.

    Returns those of the new values that belong to `no_log` options.
    """
    secrets = set()
    for name, option in argument_spec.items():
        fallback = option.get("fallback")
        if not fallback or not fallback[0] or name in parameters:
            continue
        args, kwargs = [], {}
        for item in fallback[1:]:
            if isinstance(item, dict):
                kwargs = item
            else:
                args = item
        try:
            value = fallback[0](*args, **kwargs)
        except AnsibleFallbackNotFound:
            continue
        if option.get("no_log") and value:
            secrets.add(value)
        parameters[name] = value
    return secrets


def _set_defaults(argument_spec, parameters, set_default=True):
    """Fill in missing options from their defaults. Returns the defaults of `no_log` options.

    An option without a default is set to None only if `set_default` is true.
    """
    secrets = set()
    for name, option in argument_spec.items():
        default = option.get("default")
        if option.get("no_log") and isinstance(default, str) and default:
            secrets.add(default)
        if name not in parameters and (default is not None or set_default):
            parameters[name] = default
    return secrets


def _handle_aliases(argument_spec, parameters, alias_warnings=None, alias_deprecations=None):
    """Copy the values of aliases to their options, and return {alias: option name}.

    If both an option and its alias are given, the pair is appended to `alias_warnings`. Deprecated aliases that are
    used are appended to `alias_deprecations`. Raises TypeError or ValueError if the spec is invalid.
    """
    canonical = {}
    for name, option in argument_spec.items():
        aliases = option.get("aliases")
        if aliases is not None and (isinstance(aliases, (str, bytes)) or not isinstance(aliases, Sequence)):
            raise TypeError("aliases of option %r must be a list" % name)
        if option.get("default") is not None and option.get("required"):
            raise ValueError("option %r is required and has a default" % name)
        for alias in aliases or ():
            canonical[alias] = name
            if alias in parameters:
                if name in parameters and alias_warnings is not None:
                    alias_warnings.append((name, alias))
                parameters[name] = parameters[alias]
        for entry in option.get("deprecated_aliases") or ():
            if entry.get("name") in parameters and alias_deprecations is not None:
                alias_deprecations.append(entry)
    return canonical


# -- secrets --------------------------------------------------------------------------------------------------------


def _list_no_log_values(argument_spec, params):
    """Return the values of all `no_log` options as strings, including those in sub-options.

    Raises TypeError if sub-options are not given as a mapping.
    """
    secrets = set()
    for name, option in argument_spec.items():
        value = params.get(name)
        if option.get("no_log") and value:
            secrets.update(no_log.texts_in(value))
        inner = nested_options(option)
        if inner is not None and value is not None:
            for item in value if isinstance(value, list) else [value]:
                mapping = check_type_dict(item) if isinstance(item, str) else item
                if not isinstance(mapping, Mapping):
                    raise TypeError("the sub-options of %r must be a mapping, not %r" % (name, mapping))
                secrets.update(_list_no_log_values(inner, mapping))
    return secrets


list_no_log_values = _list_no_log_values


def remove_values(value, no_log_strings):
    """Return a copy of `value` with the secrets masked, except in mapping keys."""
    secrets = no_log.longest_first(no_log_strings)
    return no_log.hide(value, secrets) if secrets else value


def sanitize_keys(obj, no_log_strings, ignore_keys=frozenset()):
    """Return a copy of `obj` with the secrets masked in its mapping keys.

    The keys in `ignore_keys` are left unchanged.
    """
    secrets = no_log.longest_first(no_log_strings)

    def key_of(key):
        if key in ignore_keys or (isinstance(key, str) and key.startswith("_ansible")):
            return key
        return no_log.hide(key, secrets)

    def walk(value):
        if isinstance(value, Mapping):
            return {key_of(key): walk(item) for key, item in value.items()}
        if isinstance(value, (str, bytes)) or not isinstance(value, (Sequence, Set)):
            return value
        items = [walk(item) for item in value]
        return set(items) if isinstance(value, Set) else items

    return walk(obj)


# -- types and choices ----------------------------------------------------------------------------------------------


def _get_type_validator(wanted):
    """Return the function that converts a value to the type `wanted`, and the name of that type.

    The function is None if the type is unknown.
    """
    if callable(wanted):
        return wanted, getattr(wanted, "__name__", str(wanted))
    name = wanted or "str"
    return DEFAULT_TYPE_VALIDATORS.get(name), name


def get_unsupported_parameters(argument_spec, parameters, options_context=None, store_supported=None):
    """Return the names of the unsupported arguments. The name of a sub-option is a tuple, such as `("login", "usr")`.

    If the dict `store_supported` is given, each unsupported name is added to it. The value is a pair: the option names
    and the aliases that are valid at that level.
    """
    unsupported = set()
    aliases = aliases_of(argument_spec)
    for name in parameters:
        if name in argument_spec or name in aliases:
            continue
        full = (*options_context, name) if options_context else name
        unsupported.add(full)
        if store_supported is not None:
            store_supported[full] = (sorted(argument_spec), sorted(aliases))
    return unsupported


_get_unsupported_parameters = get_unsupported_parameters


def _describe_option(name, context):
    return "'%s' found in '%s'" % (name, " -> ".join(context)) if context else "'%s'" % name


def _conversion_message(what, value, kind, error):
    """Return the message for a value that cannot be converted to `kind`."""
    sentence = "%s is of type %s and we were unable to convert to %s: %s"
    return sentence % (what, native_type_name(value), kind, error)


def _validate_elements(wanted_type, parameter, values, options_context=None, errors=None):
    """Convert the items of a list to `wanted_type` and return them. Problems are appended to `errors`."""
    validator, name = _get_type_validator(wanted_type)
    result = []
    for value in values if isinstance(values, list) else [values]:
        try:
            result.append(validator(value) if validator else value)
        except (TypeError, ValueError) as error:
            what = "Elements value for option %s" % _describe_option(parameter, options_context)
            errors.append(ElementError(_conversion_message(what, value, name, error)))
    return result


def _validate_argument_types(argument_spec, parameters, prefix="", options_context=None, errors=None):
    """Convert `parameters` in place to the types of their options. Problems are appended to `errors`."""
    errors = AnsibleValidationErrorMultiple() if errors is None else errors
    for name, option in argument_spec.items():
        if name not in parameters:
            continue
        value = parameters[name]
        if value is None and not option.get("required") and option.get("default") is None:
            continue
        validator, kind = _get_type_validator(option.get("type"))
        if validator is None:
            errors.append(ArgumentTypeError("option %r has the unknown type %r" % (name, kind)))
            continue
        try:
            parameters[name] = validator(value)
        except (TypeError, ValueError) as error:
            what = "argument %s" % _describe_option(name, options_context)
            errors.append(ArgumentTypeError(_conversion_message(what, value, kind, error)))
            continue
        elements = option.get("elements")
        if elements and option.get("type") == "list":
            parameters[name] = _validate_elements(elements, name, parameters[name], options_context, errors)


def _validate_argument_values(argument_spec, parameters, options_context=None, errors=None):
    """Check that each value is among its option's choices. Problems are appended to `errors`."""
    errors = AnsibleValidationErrorMultiple() if errors is None else errors
    for name, option in argument_spec.items():
        choices = option.get("choices")
        if choices is None or name not in parameters:
            continue
        if isinstance(choices, (str, bytes)) or not hasattr(choices, "__iter__"):
            errors.append(ArgumentTypeError("choices of option %r must be a list" % name))
            continue
        value = parameters[name]
        bad = outside_choices(value, choices)
        if value is None or not bad:
            continue
        if bad == [value] and value in ("True", "False"):
            word = boolean_choice(value == "True", choices)
            if word is not None:
                parameters[name] = word
                continue
        shown = ", ".join(to_native(choice) for choice in choices)
        what = ", ".join(to_native(item) for item in bad)
        where = " found in %s" % " -> ".join(options_context) if options_context else ""
        message = "value of %s must be one of: %s, got: %s%s"
        if isinstance(value, list):
            message = "value of %s must be one or more of: %s. Got no match for: %s%s"
        errors.append(ArgumentValueError(message % (name, shown, what, where)))


_RULES = (
    ("required_together", check_required_together, RequiredTogetherError),
    ("required_one_of", check_required_one_of, RequiredOneOfError),
    ("required_if", check_required_if, RequiredIfError),
    ("required_by", check_required_by, RequiredByError),
)


def _check_rule(check, error_class, rules, parameters, context, errors):
    """Run one check from `validation`. If it fails, append its message to `errors`, as an instance of `error_class`."""
    try:
        check(rules, parameters, context)
    except TypeError as error:
        errors.append(error_class(to_native(error)))


def check_level(spec, rules, parameters, context, errors, unsupported, secrets, notes):
    """Validate one level of arguments in place, and recurse into its sub-options. Returns {alias: option name}.

    Args:
        spec: The options at this level.
        rules: The rules at this level, under keys such as `mutually_exclusive` and `required_together`.
        parameters: The arguments to validate and convert.
        context: The names of the enclosing options, or None at the top level.
        errors: Receives the validation errors.
        unsupported: Receives the names of unsupported arguments.
        secrets: Receives the values of `no_log` options.
        notes: Its lists `warnings` and `deprecations` receive problems with aliases. Its dict `supported`
            receives the valid names for each unsupported argument.
    """
    secrets.update(set_fallbacks(spec, parameters))
    try:
        aliases = _handle_aliases(spec, parameters, notes["warnings"], notes["deprecations"])
    except (TypeError, ValueError) as error:
        errors.append((RequiredDefaultError if isinstance(error, ValueError) else AliasError)(to_native(error)))
        aliases = {}
    try:
        secrets.update(_list_no_log_values(spec, parameters))
    except TypeError as error:
        errors.append(NoLogError(to_native(error)))
    unsupported.update(get_unsupported_parameters(spec, parameters, context, notes["supported"]))
    _check_rule(
        check_mutually_exclusive, MutuallyExclusiveError, rules.get("mutually_exclusive"), parameters, context, errors
    )
    secrets.update(_set_defaults(spec, parameters, set_default=False))
    _check_rule(check_required_arguments, RequiredError, spec, parameters, context, errors)
    _validate_argument_types(spec, parameters, options_context=context, errors=errors)
    _validate_argument_values(spec, parameters, context, errors)
    for name, check, error_class in _RULES:
        _check_rule(check, error_class, rules.get(name), parameters, context, errors)
    secrets.update(_set_defaults(spec, parameters))
    _check_sub_options(spec, parameters, context, errors, unsupported, secrets, notes)
    return aliases


def _check_sub_options(spec, parameters, context, errors, unsupported, secrets, notes):
    """Check the sub-options of one level."""
    for name, option in spec.items():
        inner = nested_options(option)
        if inner is None:
            continue
        value = parameters.get(name)
        if value is None:
            if not (option.get("apply_defaults") and option["type"] == "dict"):
                continue
            value = parameters[name] = {}
        items = value if isinstance(value, list) else [value]
        for index, item in enumerate(items):
            if not isinstance(item, Mapping):
                errors.append(SubParameterTypeError("the sub-options of %r must be a mapping, not %r" % (name, item)))
                continue
            items[index] = dict(item)
            inner_context = [*(context or ()), name]
            check_level(inner, option, items[index], inner_context, errors, unsupported, secrets, notes)
        parameters[name] = items if isinstance(value, list) else items[0]
