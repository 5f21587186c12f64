"""`-e`: key=value words, JSON or YAML text, or @FILE."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.errors import AuthorError, OptionsError
from pyplay.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.source import outside
from pyplay.source.combining import add_vars
from pyplay.source.reserved import reserved_variables
from pyplay.source.shapes import is_list, is_map
from pyplay.source.splitter import parse_kv
from pyplay.source.text import SourceMap, Trusted
from pyplay.source.vault import VaultText
from pyplay.source.yaml import load_file, load_text

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable

    from pyplay.source.vault import VaultSecrets

PLACE = "<extra vars>"
_FORMS = "write -e 'name=value other=2', -e '{\"name\": 1}', or -e @file.yml"
UNSAFE, VAULT = "__ansible_unsafe", "__ansible_vault"


def parse_extra_vars(
    words: Iterable[str],
    vault: VaultSecrets | None = None,
    on_warning: Callable[[Diagnostic], object] | None = None,
    *,
    merging: bool = False,
) -> dict[str, Any]:
    """Return the variables of all `-e` options. Later ones win, or are merged if `merging`.

    Stray words between assignments cause a warning. Raises OptionsError, PlaybookError for an invalid file, and
    AuthorError for a missing one.
    """
    variables = SourceMap()
    tell = on_warning or _pass_over
    for word in words:
        add_vars(variables, _parse(word, vault, tell), merging=merging)
    generated = variables.get("playset_parameters")  # a playset's generators chose these names, not the user
    chosen = {name: value for name, value in variables.items() if not (is_map(generated) and name in generated)}
    for warning in reserved_variables(chosen):
        tell(warning)
    return variables


def _revived(value: Any, vault: VaultSecrets | None) -> Any:
    """Convert the JSON markers for unsafe and encrypted strings in `value` to their real types."""
    revived: Any = value
    if is_list(value):
        revived[:] = [_revived(item, vault) for item in revived]
    elif is_map(value):
        if set(revived) == {UNSAFE} and isinstance(revived[UNSAFE], str):
            return str.__str__(revived[UNSAFE])
        if set(revived) == {VAULT} and isinstance(revived[VAULT], str):
            return VaultText(revived[VAULT], Origin(PLACE), vault)
        for key, item in revived.items():
            revived[key] = _revived(item, vault)
    return revived


def _pass_over(_warning: Diagnostic) -> None:
    """Discard a warning."""


def _parse(word: str, vault: VaultSecrets | None, warn: Callable[[Diagnostic], object]) -> dict[str, Any]:
    if not word.strip():  # `-e "$NOTHING"`
        return {}
    if word.startswith("@"):
        value = load_file(outside.named_by_user(_existing(word[1:])), vault=vault)
    elif word.lstrip()[:1] in ("{", "["):
        value = _revived(load_text(word, PLACE, vault=vault), vault)
    else:
        value = parse_kv(Trusted(word, Origin(PLACE, 1, 1)))
        stray = value.pop("_raw_params", None)
        if not value:
            value = None
        elif stray:  # Packer's ansible-local passes ssh arguments along with its variables
            message = f"these words in the extra variables are ignored: {stray}"
            hint = "write name=value, and quote values that contain spaces"
            warn(Diagnostic("stray-extra-vars", message, severity=Severity.WARNING, help=hint))
    if value is None and word.startswith("@"):
        return {}
    if not isinstance(value, dict):
        fault = Diagnostic(
            "extra-vars",
            f"-e {word} does not set a variable",
            help=f"write -e @{word} to read that file" if outside.is_file(word) else _FORMS,
        )
        raise OptionsError([fault])
    variables = {str(key): item for key, item in value.items()}  # pyright: ignore[reportUnknownVariableType, reportUnknownArgumentType]  # YAML gives any type
    return SourceMap(variables, None, value.key_origins if isinstance(value, SourceMap) else None)


def _existing(path: str) -> str:
    """Return `path` if it exists. As in core, a missing vars file is a distinct kind of error."""
    if not outside.exists(path):  # a pipe will do, too
        raise AuthorError.of("missing-extra-vars", f"extra variables file {path} not found")
    return path
