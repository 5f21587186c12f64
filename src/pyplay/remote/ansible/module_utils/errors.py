"""The errors of argument validation."""


class AnsibleFallbackNotFound(Exception):
    """A fallback of an option has no value."""


class AnsibleValidationError(Exception):
    """One problem with a module's arguments."""

    def __init__(self, message):
        Exception.__init__(self, message)
        self.error_message = message

    @property
    def msg(self):
        """The error message."""
        return self.args[0]


class AnsibleValidationErrorMultiple(AnsibleValidationError):
    """A list of validation errors."""

    def __init__(self, errors=None):
        Exception.__init__(self)
        self.errors = list(errors or ())

    def __getitem__(self, index):
        return self.errors[index]

    def __setitem__(self, index, value):
        self.errors[index] = value

    def __delitem__(self, index):
        del self.errors[index]

    def __len__(self):
        return len(self.errors)

    def __str__(self):
        return "; ".join(self.messages)

    @property
    def msg(self):
        """The first error's message, or "" if there is none."""
        return self.errors[0].args[0] if self.errors else ""

    @property
    def messages(self):
        """The error messages."""
        return [error.msg for error in self.errors]

    def append(self, error):
        """Add an error."""
        self.errors.append(error)

    def extend(self, errors):
        """Add several errors."""
        self.errors.extend(errors)


class AliasError(AnsibleValidationError):
    """An alias is misused."""


class ArgumentTypeError(AnsibleValidationError):
    """A value has the wrong type."""


class ArgumentValueError(AnsibleValidationError):
    """A value is not among the option's choices."""


class DeprecationError(AnsibleValidationError):
    """An option has been removed."""


class ElementError(AnsibleValidationError):
    """An item of a list has the wrong type."""


class MutuallyExclusiveError(AnsibleValidationError):
    """Options exclude each other."""


class NoLogError(AnsibleValidationError):
    """The no_log values cannot be determined."""


class RequiredByError(AnsibleValidationError):
    """An option needs another one."""


class RequiredDefaultError(AnsibleValidationError):
    """A required option has a default."""


class RequiredError(AnsibleValidationError):
    """A required option is missing."""


class RequiredIfError(AnsibleValidationError):
    """An option's value needs other options."""


class RequiredOneOfError(AnsibleValidationError):
    """One of several options is needed."""


class RequiredTogetherError(AnsibleValidationError):
    """Options must be given together."""


class SubParameterTypeError(AnsibleValidationError):
    """Sub-options are not a mapping."""


class UnsupportedError(AnsibleValidationError):
    """There is no such option."""
