"""The `render` stage: fill in the playset's template with each parameter set.

Each result is the *spec* of one application (see `application.py`).
"""

import posixpath
import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source.text import origin_of
from pyplay.playset.definition.model import NAME_PATTERN, Playset
from pyplay.playset.definition.parse import template_for
from pyplay.playset.definition.selector import as_list
from pyplay.playset.errors import PlaysetError
from pyplay.playset.generators.base import Parameters
from pyplay.playset.generators.generate import describe, kind_of
from pyplay.playset.templates import Templates, contains_template
from pyplay.playset.values import encode, for_display
lazy from pyplay.playset.application import Spec

_MAX_ERRORS = 5
_NAME = re.compile(NAME_PATTERN)
_RESERVED = re.compile(
    r"(_?ansible_|pyplay_|playset_|!).*|inventory_(hostname(_short)?|dir|file)|groups|group_names|hostvars|omit"
    r"|play_hosts|playbook_dir|role_(name|names|path)",
    re.DOTALL,
)
"""The names that a parameter may not have.

Parameters become extra vars, which have the highest precedence. A parameter with one of these names could therefore
control the run itself.
"""


def render(playset: Playset, generated: Sequence[Sequence[Parameters]], templates: Templates) -> dict[str, Spec]:
    """Return the specs by application name. Raises PlaysetError.

    `generated` holds one list of parameter sets per generator.
    """
    specs: dict[str, Spec] = {}
    sources: dict[str, tuple[int, int]] = {}
    errors: dict[str, Diagnostic] = {}

    def source(index: int, number: int) -> str:
        generator = playset.generators[index]
        place = f", line {origin.line}" if (origin := origin_of(generator)) else ""
        parameters = describe(generated[index][number])
        return f"set {number + 1} of generator {index + 1} ({kind_of(generator)}{place}): {parameters}"

    for index, sets in enumerate(generated):
        template = template_for(playset.template, playset.generators[index])
        shared = {"vars": encode(template.get("vars", {})), "health": playset.health}
        shared |= {} if playset.pass_parameters else {"pass_parameters": False}
        fixed_playbook = (
            None if contains_template(template["playbook"]) else _playbook(template["playbook"], {}, templates)
        )
        for number, parameters in enumerate(sets):
            try:
                name = _name(template["name"], parameters, templates)
                playbook = fixed_playbook or _playbook(template["playbook"], parameters, templates)
                specs[name] = _spec(template, playbook, parameters, templates) | shared
            except AuthorError as error:
                diagnostic = error.with_origin(origin_of(playset.generators[index])).diagnostics[0]
                errors.setdefault(diagnostic.message, replace(diagnostic, notes=(source(index, number),)))
                continue
            if (first := sources.setdefault(name, (index, number))) != (index, number):
                errors.setdefault(name, _duplicate(name, template, source(*first), source(index, number)))
    if errors:
        raise PlaysetError(list(errors.values())[:_MAX_ERRORS])
    return specs


def _duplicate(name: str, template: Mapping[str, Any], *sources: str) -> Diagnostic:
    message, hint = (
        f"two parameter sets produce the application {name}",
        "add a parameter to `name` that tells them apart",
    )
    return Diagnostic("playset-duplicate", message, origin_of(template["name"]), help=hint, notes=sources)


def _name(raw: str, parameters: Parameters, templates: Templates) -> str:
    name = str(templates.text(raw, parameters))
    if not _NAME.fullmatch(name):
        hint = "use up to 200 letters, digits and . _ -; parameters that end in _normalized or _slug are safe"
        raise PlaysetError.of("playset-name", f"'{name}' is not a valid application name", origin_of(raw), help=hint)
    return name


def _spec(
    template: Mapping[str, Any], playbook: Mapping[str, str], parameters: Parameters, templates: Templates
) -> dict[str, Any]:
    for key in filter(_RESERVED.fullmatch, parameters):
        hint = "rename it; variables that control the run belong in the template's `vars` or in the inventory"
        raise PlaysetError.of("playset-parameter", f"a parameter cannot be named `{key}`", help=hint)
    return {
        "labels": for_display(encode(templates.value(template.get("labels", {}), parameters))),
        "playbook": playbook,
        "inventory": [templates.path(item, parameters) for item in as_list(template.get("inventory", []))],
        "hosts": [templates.pattern(item, parameters) for item in as_list(template["hosts"])],
        "requirements": templates.path(template["requirements"], parameters) if "requirements" in template else None,
        "parameters": encode(parameters),
    }


def _playbook(raw: Mapping[str, Any], parameters: Parameters, templates: Templates) -> dict[str, str]:
    paths = {key: posixpath.normpath(templates.path(raw[key], parameters)) for key in ("path", "root") if key in raw}
    if "repo" not in raw:
        return {"root": posixpath.dirname(paths["path"]) or ".", **paths}
    revision = str(templates.text(raw.get("revision", "HEAD"), parameters))
    return {"repo": templates.repository(raw["repo"], parameters), "revision": revision, "root": ".", **paths}
