"""Rendering templates, and the marks of trust."""

from typing import Any

from jinja2 import Environment

from pyplay.base.source.text import Trusted, may_be_evaluated
from pyplay.language.templating.marks import lazy
from pyplay.language.templating.text_files import HEADER
from pyplay.language.templating.undefined import Undefined
from pyplay.language.templating.values import finish
from pyplay.plugins.api.ansible._internal._templating._template_vars import members_for as members_for
from pyplay.plugins.api.templar import PluginTemplar


def trust_as_template(value: Any) -> Any:
    """Mark a string as trusted, so that templates in it are rendered."""
    return Trusted(value) if isinstance(value, str) else value


def is_trusted_as_template(value: Any) -> bool:
    """Whether `value` is a trusted string."""
    return may_be_evaluated(value)


def recursive_check_defined(item: Any) -> None:
    """Raise an error if `item` holds an undefined value. ansible-core 2.19 has removed it."""
    finish(item)


Templar, AnsibleUndefined = PluginTemplar, Undefined
AnsibleEnvironment, JINJA2_OVERRIDE = Environment, HEADER  # removed in ansible-core 2.19
accept_args_markers = accept_lazy_markers = lazy
