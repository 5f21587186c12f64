"""Build the extra vars for an application's runs. Their values are in the JSON form of `values.encode`."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any

from pyplay.base.source.shapes import is_list, is_map
from pyplay.language.templating.syntax import has_template
from pyplay.playset.application import passed_parameters
from pyplay.playset.values import encode, is_tagged

if TYPE_CHECKING:
    from pyplay.playset.application import Application

_SYNTAX = frozenset({"true", "false", "none", "True", "False", "None"})  # Jinja cannot assign to these


def extra_variables(playset: str, application: Application) -> dict[str, Any]:
    """Return the parameters that are passed, the template's `vars`, and the `playset_*` variables."""
    parameters, passed = application.spec["parameters"], passed_parameters(application.spec)
    hidden = parameters.keys() - passed.keys() - (application.spec["vars"].keys() - {"environment"}) - _SYNTAX
    variables = {
        # In a variable's own definition, its name normally means the parameter. The exception is a mapping or list that
        # shares its name with no parameter, because one of its items may refer to another.
        name: _bind_parameters(value, {name, *hidden} if name in parameters or isinstance(value, str) else hidden)
        for name, value in application.spec["vars"].items()
    }
    playset_variables = {
        "playset_name": playset,
        "playset_application": application.name,
        "playset_revision": application.revision,
        "playset_commit": application.commit,
        "playset_hosts": list(application.hosts),
    }
    return {
        **passed,
        **variables,
        **encode(playset_variables),
        "playset_parameters": parameters,
    }


def _bind_parameters(stored: Any, names: set[str]) -> Any:
    """Make the templates in `stored` read `names` from the parameters, not from the extra vars.

    Without this, `port: "{{ port + 1 }}"` in the template's `vars` would refer to itself.
    """
    if is_map(stored) and not is_tagged(stored):
        return {key: _bind_parameters(member, names) for key, member in stored.items()}
    if is_list(stored):
        return [_bind_parameters(member, names) for member in stored]
    if not (isinstance(stored, str) and has_template(stored)):
        return stored
    used = sorted(names.intersection(re.findall(r"(?<![\w.])[A-Za-z_]\w*", stored)))
    return "".join(f"{{% set {name} = playset_parameters['{name}'] +%}}" for name in used) + stored
