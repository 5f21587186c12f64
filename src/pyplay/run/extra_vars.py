"""Parse `-e` (`--extra-vars`), whose value is `key=value` pairs, JSON or YAML text, or `@FILE`."""

from collections.abc import Callable, Iterable
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError, OptionsError
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.diagnostics.suggest import shell_word
from pyplay.base.source import inputs, pasted
from pyplay.base.source.combining import add_vars
from pyplay.base.source.paths import similar_file_hint
from pyplay.base.source.reserved import reserved_variables
from pyplay.base.source.shapes import is_map
from pyplay.base.source.splitter import parse_kv
from pyplay.base.source.text import SourceMap, Trusted
from pyplay.base.source.vault import VaultSecrets
from pyplay.base.source.yaml import load_file, load_text

ORIGIN_NAME = "<extra vars>"
_SYNTAX_HINT = "write -e 'name=value other=2', -e '{\"name\": 1}', or -e @file.yml"


def parse_extra_vars(
    option_values: Iterable[str],
    vault: VaultSecrets | None = None,
    warn: Callable[[Diagnostic], object] = lambda _: None,
    *,
    merging: bool = False,
    files: dict[str, str] | None = None,
) -> dict[str, Any]:
    """Return the variables that the `-e` options in `option_values` define.

    A later option overrides an earlier one. If `merging` is true, dictionaries are merged instead of replaced. Stray
    words between assignments cause a warning. `files` gets, for each name, the `@FILE` that has set it, or "".

    Raises OptionsError for an invalid value, PlaybookError for an invalid file, and AuthorError for a missing file.
    """
    variables = SourceMap()
    for text in option_values:
        values = _parse(text, vault, warn)
        add_vars(variables, values, merging=merging)
        if files is not None:
            files.update(dict.fromkeys(values, text if text.startswith("@") else ""))
    generated = variables.get("playset_parameters")  # a playset's generators chose these names, not the user
    user_variables = {name: value for name, value in variables.items() if not (is_map(generated) and name in generated)}
    for warning in reserved_variables(user_variables):
        warn(warning)
    return variables


def _parse(text: str, vault: VaultSecrets | None, warn: Callable[[Diagnostic], object]) -> dict[str, Any]:
    if not text.strip():  # `-e "$NOTHING"`
        return {}
    if text.startswith("@"):
        value = load_file(
            inputs.named_by_user(_require_file(text[1:])), vault=vault, on_warning=warn, duplicates="ignore"
        )
    elif text.lstrip()[:1] in ("{", "["):
        value = load_text(text, ORIGIN_NAME, vault=vault, on_warning=warn, duplicates="ignore")
    else:
        value = parse_kv(Trusted(text, Origin(ORIGIN_NAME, 1, 1)))
        if pasted.has_curly_pair(text):
            warn(pasted.curly_quotes(Origin(ORIGIN_NAME, 1, 1)))
        stray = value.pop("_raw_params", None)
        if not value:
            value = None
        elif stray:  # Packer's ansible-local passes ssh arguments along with its variables
            message = f"these words in the extra variables are ignored: {stray}"
            hint = "write name=value, and quote values that contain spaces"
            warn(Diagnostic("stray-extra-vars", message, severity=Severity.WARNING, help=hint))
    if value is None and text.startswith("@"):
        hint = "write {} in it if it is meant to set nothing"
        raise OptionsError([Diagnostic("extra-vars", f"the extra variables file {text[1:]} is empty", help=hint)])
    if not isinstance(value, dict) and text.startswith("@"):
        hint = "the file must hold a YAML mapping or a JSON object, as in `name: value`; comments start with '#'"
        raise OptionsError([Diagnostic("extra-vars", f"-e {text} does not set a variable", help=hint)])
    if not isinstance(value, dict):
        diagnostic = Diagnostic(
            "extra-vars",
            f"-e {text} does not set a variable",
            help=f"write -e {shell_word('@' + text)} to read that file" if inputs.is_file(text) else _SYNTAX_HINT,
        )
        raise OptionsError([diagnostic])
    variables = {str(key): item for key, item in value.items()}  # pyright: ignore[reportUnknownVariableType, reportUnknownArgumentType]  # YAML gives any type
    return SourceMap(variables, None, value.key_origins if isinstance(value, SourceMap) else None)


def _require_file(path: str) -> str:
    """Return `path` if it exists.

    Otherwise raise a plain AuthorError, so that the exit code is the same as ansible-core's for a missing file.
    """
    if not inputs.exists(path):  # not `is_file`, because a pipe is allowed
        message = f"extra variables file {path} not found"
        raise AuthorError.of("missing-extra-vars", message, help=similar_file_hint(path))
    return path
