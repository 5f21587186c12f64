"""Validate arguments against an argument spec, without needing an AnsibleModule."""

import copy

from ..errors import AnsibleValidationErrorMultiple, UnsupportedError
from .parameters import check_level
from .text.converters import to_native
from .warnings import deprecate, warn


class ValidationResult:
    """The result of validation: the converted arguments, the errors and the warnings."""

    def __init__(self, parameters):
        self._no_log_values = set()
        self._unsupported_parameters = set()
        self._supported_parameters = {}
        self._validated_parameters = copy.deepcopy(parameters)
        self._deprecations = []
        self._warnings = []
        self._aliases = {}
        self.errors = AnsibleValidationErrorMultiple()

    @property
    def validated_parameters(self):
        """The arguments, with aliases resolved, defaults filled in and types converted."""
        return self._validated_parameters

    @property
    def unsupported_parameters(self):
        """The names of the arguments that the spec does not define."""
        return self._unsupported_parameters

    @property
    def error_messages(self):
        """The error messages."""
        return self.errors.messages


class ArgumentSpecValidator:
    """Validates arguments against one specification; `module_name` is used in messages."""

    module_name = None

    def __init__(
        self,
        argument_spec,
        mutually_exclusive=None,
        required_together=None,
        required_one_of=None,
        required_if=None,
        required_by=None,
    ):
        self.argument_spec = argument_spec
        self._rules = {
            "mutually_exclusive": mutually_exclusive,
            "required_together": required_together,
            "required_one_of": required_one_of,
            "required_if": required_if,
            "required_by": required_by,
        }

    def validate(self, parameters, *args, **kwargs):  # Ansible's signature
        """Validate `parameters` and return a ValidationResult. `parameters` itself is not modified."""
        result = ValidationResult(parameters)
        notes = {
            "warnings": result._warnings,
            "deprecations": result._deprecations,
            "supported": result._supported_parameters,
        }
        result._aliases = check_level(
            self.argument_spec,
            self._rules,
            result._validated_parameters,
            None,
            result.errors,
            result._unsupported_parameters,
            result._no_log_values,
            notes,
        )
        if result._unsupported_parameters:
            result.errors.append(UnsupportedError(_unsupported_message(result._supported_parameters, self.module_name)))
        return result


def _unsupported_message(supported, module_name):
    """Return the error message about unsupported arguments.

    `supported` maps each unsupported argument to a pair: the option names and the aliases that are valid at its level.
    """
    import difflib  # noqa: PLC0415  # only needed for errors

    names, suggestions, valid_options = [], [], set()
    for name, (options, aliases) in supported.items():
        path = name if isinstance(name, tuple) else (name,)
        names.append(".".join(map(to_native, path)))
        suggestions += difflib.get_close_matches(to_native(path[-1]), options + aliases, 1, 0.6)
        valid_options.update(options)
    advice = (
        "did you mean %s?" % ", ".join(suggestions)
        if suggestions
        else "supported: %s" % ", ".join(sorted(valid_options))
    )
    for_module = " for (%s) module" % module_name if module_name else ""
    return "Unsupported parameters%s: %s (%s)" % (for_module, ", ".join(sorted(names)), advice)


class ModuleArgumentSpecValidator(ArgumentSpecValidator):
    """A validator that adds its warnings to the current module's warnings."""

    def validate(self, parameters, *args, **kwargs):
        """Return the ValidationResult of these arguments."""
        result = ArgumentSpecValidator.validate(self, parameters, *args, **kwargs)
        for entry in result._deprecations:
            deprecate(
                "the alias %r is deprecated" % entry["name"],
                version=entry.get("version"),
                date=entry.get("date"),
                collection_name=entry.get("collection_name"),
            )
        for name, alias in result._warnings:
            warn("option %r is also set as %r: using %r" % (name, alias, alias))
        return result
