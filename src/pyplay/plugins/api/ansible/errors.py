"""The exceptions that plugins raise and catch. pyplay treats them like its own errors.

FilterError
└── AnsibleError
    ├── AnsibleOptionsError, AnsibleParserError, AnsibleConnectionFailure, AnsibleActionFail, …
    └── AnsibleTemplateError
        ├── AnsibleFilterError ── AnsibleFilterTypeError
        ├── AnsibleLookupError
        └── AnsibleUndefinedVariable
"""

from typing import Any

from pyplay.language.templating.filters.errors import FilterError
lazy from pyplay.base.source.shapes import Result


class AnsibleError(FilterError):
    """An error raised by a plugin."""

    def __init__(
        self, message: Any = "", obj: Any = None, show_content: bool = True, suppress_extended_error: Any = None,
        orig_exc: BaseException | None = None, *, help_text: str | None = None,
    ) -> None:  # fmt: skip
        del show_content, suppress_extended_error
        text = str(message)
        cause = str(orig_exc or "")
        if not text:
            text = cause
        elif cause not in text:
            text = f"{text.rstrip('. ')}: {cause}"
        super().__init__(text, help_text or "")
        self.obj = obj
        self.orig_exc = orig_exc

    @property
    def message(self) -> str:
        """The text of the error. Subclasses set it."""
        return str(self.args[0])

    @message.setter
    def message(self, value: Any) -> None:
        self.args = (str(value),) if value else self.args


class AnsibleOptionsError(AnsibleError):
    """Wrong options."""


class AnsibleRequiredOptionError(AnsibleOptionsError):
    """A required option is missing."""


class AnsibleParserError(AnsibleError):
    """Something cannot be parsed."""


class AnsibleAssertionError(AnsibleError, AssertionError):
    """An assertion failed."""


class AnsibleInternalError(AnsibleError):
    """An internal error."""


class AnsibleRuntimeError(AnsibleError):
    """An error while running."""


class AnsibleConnectionFailure(AnsibleRuntimeError):  # noqa: N818  # Ansible's name
    """A connection failed."""


class AnsibleAuthenticationFailure(AnsibleConnectionFailure):
    """A login failed."""


class AnsibleFileNotFound(AnsibleRuntimeError):  # noqa: N818
    """A file is missing."""


class AnsibleModuleError(AnsibleRuntimeError):
    """A module failed."""


class AnsibleTemplateError(AnsibleRuntimeError):
    """A template failed."""


class AnsibleTemplateSyntaxError(AnsibleTemplateError):
    """A template is not well formed."""


class AnsibleFilterError(AnsibleTemplateError):
    """A filter failed."""


class AnsibleFilterTypeError(AnsibleFilterError, TypeError):
    """A filter was given a value of the wrong type."""


class AnsibleTypeError(AnsibleRuntimeError, TypeError):
    """A value has the wrong type."""


class AnsibleValueError(AnsibleRuntimeError, ValueError):
    """A value is wrong."""


class AnsibleLookupError(AnsibleTemplateError):
    """A lookup failed."""


class AnsibleUndefinedVariable(AnsibleTemplateError):  # noqa: N818
    """A variable is not defined."""


class AnsiblePluginError(AnsibleError):
    """A plugin cannot be used."""


class AnsiblePluginNotFound(AnsiblePluginError):  # noqa: N818
    """There is no such plugin."""


class AnsiblePluginRemovedError(AnsiblePluginError):
    """A plugin was removed."""


class AnsiblePluginCircularRedirect(AnsiblePluginError):  # noqa: N818
    """The redirects of a plugin form a loop."""


class AnsibleCollectionUnsupportedVersionError(AnsiblePluginError):
    """A collection does not support this version."""


class AnsibleUndefinedConfigEntry(AnsibleError):  # noqa: N818
    """There is no such setting."""


class AnsibleTaskError(AnsibleError):
    """A task failed."""


class AnsiblePromptInterrupt(AnsibleError):  # noqa: N818
    """A prompt was interrupted."""


class AnsiblePromptNoninteractive(AnsibleError):  # noqa: N818
    """Prompts are not available."""


class AnsibleFieldAttributeError(AnsibleParserError):
    """A keyword has a wrong value."""


class AnsibleJSONParserError(AnsibleParserError):
    """The input is not valid JSON."""


class AnsibleCallbackError(AnsibleRuntimeError):
    """A callback failed."""


class AnsibleBrokenConditionalError(AnsibleTemplateError):
    """A condition is not boolean."""


class AnsibleValueOmittedError(AnsibleTemplateError):
    """A value is omitted."""


class AnsibleTemplatePluginError(AnsibleTemplateError):
    """A plugin of a template failed."""


class AnsibleConditionalError(AnsibleRuntimeError):
    """A condition failed."""


class AnsibleVariableTypeError(AnsibleRuntimeError):
    """A variable has the wrong type."""


class AnsibleAction(AnsibleRuntimeError):  # noqa: N818
    """Ends an action early. `result` is added to the task's result."""

    def __init__(self, message: Any = "", *args: Any, result: Result | None = None, **kwargs: Any) -> None:
        super().__init__(message, *args, **kwargs)
        self.result = result or {}


class AnsibleActionFail(AnsibleAction):
    """An action fails."""


class AnsibleActionSkip(AnsibleAction):
    """An action is skipped."""


class _AnsibleActionDone(AnsibleAction):  # pyright: ignore[reportUnusedClass]
    """An action ends early, without a failure."""


class AnsibleActionNoCheckMode(AnsibleAction):
    """An action cannot run in check mode. Its task is `ok`, not skipped."""


class TemplateTrustCheckFailedError(AnsibleTemplateError):
    """An expression comes from untrusted data."""


class AnsibleVaultError(AnsibleError):
    """Vault data cannot be decrypted."""
