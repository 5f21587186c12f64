"""Filters that add to the run's secrets, and that mask them in a text. Source: observed with ansible-core 2.22."""

from typing import Any

from jinja2 import pass_environment

from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source.text import origin_of
from pyplay.language.templating.effects import pure
from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.plain import type_name
from pyplay.language.templating.secrecy.forms import MIN_LENGTH

_ACTIONS = ("error", "warn", "ignore")


@pure
@pass_environment
def register_secret(environment: Any, secret: Any, *, validation_action: str = "error") -> Any:
    """Return a string unchanged, and mask it in all output from now on.

    `validation_action` says what happens if the value is not a string, or is blank: error, warn or ignore. A secret of
    fewer than four characters is not masked, which causes a warning unless the action is `ignore`.
    """
    if validation_action not in _ACTIONS:
        raise FilterError(f"validation_action must be one of {', '.join(_ACTIONS)}, not {validation_action!r}")
    owner = environment.owner
    if not isinstance(secret, str):
        problem = f"Secret must be a string, not {type_name(secret)}"
    elif not secret.strip():
        problem = "Secret must not be empty after trimming whitespace"
    elif len(secret.strip()) < MIN_LENGTH:
        problem = f"a secret of fewer than {MIN_LENGTH} characters is not masked: use no_log on the task"
        validation_action = "ignore" if validation_action == "ignore" else "warn"
    else:
        owner.secrets.add(secret)
        return secret
    if validation_action == "error":
        raise FilterError(problem)
    if validation_action == "warn" and owner.state.sink is not None:
        origin = origin_of(owner.state.template)
        owner.state.sink.append(Diagnostic("unmasked-secret", problem, origin, severity=Severity.WARNING))
    return secret


@pure
@pass_environment
def mask_secrets(environment: Any, value: Any, mask_placeholder: str = "$REDACTED$") -> str:
    """Return a string with each secret replaced by `mask_placeholder`.

    The secrets are the vaulted values that were used so far, and those that were passed to `register_secret`.
    """
    if not isinstance(value, str):
        raise FilterError(f"needs a string, not {type_name(value)}")
    return environment.owner.secrets.replace(value, str(mask_placeholder))
