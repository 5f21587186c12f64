"""The lookup that renders template files."""

from typing import Any

from pyplay.language.templating.effects import Reads, effects
from pyplay.language.templating.file_variables import file_variables
from pyplay.language.templating.lookups.base import LookupCall, LookupFailed
from pyplay.language.templating.lookups.options import as_terms, boolean, text, warn_unknown
from pyplay.language.templating.text_files import decode_template

_DELIMITER_OPTIONS = (
    "variable_start_string",
    "variable_end_string",
    "comment_start_string",
    "comment_end_string",
    "block_start_string",
    "block_end_string",
)


@effects(Reads.SOURCES, logs_reads=True)
def template(
    terms: Any, call: LookupCall, /, *, template_vars: Any = None, trim_blocks: Any = True, **options: Any
) -> list[Any]:
    """Render template files, searched in `templates/`. A template that is a single expression returns its value.

    `template_vars` adds variables. `variable_start_string` and related options set the delimiters; `trim_blocks` (true)
    removes the newline after a block. `convert_data` and `jinja2_native` matter only
    under `compat = 2.16`.
    """
    if template_vars is not None and not isinstance(template_vars, dict):
        raise LookupFailed("lookup 'template': template_vars must be a mapping")
    warn_unknown(options.keys() - {*_DELIMITER_OPTIONS, "convert_data", "jinja2_native"}, "template", call)
    old = call.templar.environment.old
    for option in ("convert_data", "jinja2_native"):
        if option in options and old is None:
            call.deprecate("template-lookup-option", option=option)
    delimiters = {name: options[name] for name in _DELIMITER_OPTIONS if options.get(name) is not None}
    rendered: list[Any] = []
    for term in as_terms(terms):
        name = text(term, "template", "a file name")
        path = call.require_file("templates", name, "template")
        extra_vars = file_variables(path, name, "", call.templar.scope, call.settings)
        templar = call.templar.with_vars({**extra_vars, **(template_vars or {})})
        source = decode_template(call.read_file(path), path)
        trim = boolean(trim_blocks, "template", "trim_blocks")
        value = templar.resolve(templar.render_native(source, path=path, trim_blocks=trim, **delimiters))
        if old is not None:
            option = "jinja2_native" if old.native else "convert_data"
            converts = boolean(options.get(option, not old.native), "template", option)
            value = old.convert(value) if converts else old.verbatim(value)
        rendered.append(value)
    return rendered
