"""The play keyword `validate_argspec`: an implicit task that checks the play's variables against a specification.

For `site.yml`, the specification is read from `site.meta.yml` (or `.meta.yaml`, `.meta.json`, `.meta`). That file has a
mapping `argument_specs`, keyed by the value of the keyword, or by the play's name if the value is `true`.
Source: the Ansible documentation, "Playbook argument validation"; observed with ansible-core 2.21.
"""

import os
from collections.abc import Callable
from typing import Any

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.model import Origin
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source import inputs
from pyplay.base.source.shapes import is_map
from pyplay.base.source.text import origin_of
from pyplay.language.templating.omit import OMIT
from pyplay.scheduler.gather import inherited_fields
lazy from pyplay.language.playbook.loader import PlaybookLoader
lazy from pyplay.language.playbook.model import Play, Task
lazy from pyplay.scheduler.render import Renderer

_SUFFIXES = (".meta.yml", ".meta.yaml", ".meta.json", ".meta")


def argspec_task(
    play: Play, renderer: Renderer, loader: PlaybookLoader, read_file: Callable[[str], Any]
) -> Task | None:
    """Return the task that validates the variables of the play's hosts, or None if validation is off.

    `read_file` loads a YAML file. Raises PlaybookError if the keyword has the wrong type or the specification is
    missing.
    """
    name = _spec_name(play, renderer)
    if name is None:
        return None
    path = _meta_file(play)
    context = {"type": "play", "name": name, "argument_spec_name": name, "path": path}
    arguments = {"argument_spec": _options(play, path, name, read_file(path)), "validate_args_context": context}
    fields = inherited_fields(play) | {"name": f"Validating arguments against arg spec {name}"}
    fields["tags"] = tuple(play.tags) or ("always",)
    return loader.make_task(play, "ansible.builtin.validate_argument_spec", arguments, **fields)


def _spec_name(play: Play, renderer: Renderer) -> str | None:
    raw = play.validate_argspec
    value = renderer.keyword(raw, "validate_argspec")
    if value is None or value is False or value is OMIT or value == "":
        return None
    if isinstance(value, str):
        return str(value)
    if value is not True:
        raise _error(play, f"'validate_argspec' takes true, false or a name, not {value!r}")
    name = renderer.keyword(play.name, "name")
    if name is None or name is OMIT or not str(name).strip():
        hint = "name the play, or replace 'true' with the name of a specification"
        raise _error(play, "A play name is required when validate_argspec is True: it selects the specification", hint)
    return str(name)


def _meta_file(play: Play) -> str:
    candidates = [os.path.splitext(play.path)[0] + end for end in _SUFFIXES]  # noqa: PTH122  # str, not Path
    existing = next((path for path in candidates if inputs.is_file(path)), None)
    if existing is None:
        listed = ", ".join(candidates)
        raise _error(play, f"the playbook has no meta file with argument specifications; tried {listed}")
    return existing


def _options(play: Play, path: str, name: str, document: Any) -> Any:
    """Return the options of the specification `name`. `document` is the parsed content of the file at `path`."""
    specs: Any = document.get("argument_specs") if is_map(document) else None
    spec: Any = specs.get(name) if is_map(specs) else None
    options: Any = spec.get("options") if is_map(spec) else None
    if is_map(options):
        return options
    other_names = [str(key) for key in specs if key != name] if is_map(specs) else []
    hint = did_you_mean(name, other_names) or f"add 'argument_specs: {{{name}: {{options: …}}}}' to it"
    raise _error(play, f"No argument spec named '{name}' in {path} that has 'options'", hint)


def _error(play: Play, message: str, hint: str = "") -> PlaybookError:
    origin: Origin = origin_of(play.validate_argspec) or play.origin
    return PlaybookError.of("validate-argspec", message, origin, help=hint)
