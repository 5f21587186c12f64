"""Merging and naming variables."""

import keyword
import uuid
from collections.abc import Mapping
from typing import Any

from pyplay.base.source.vault import VaultText
from pyplay.language.templating.filters.merging import merge
from pyplay.language.templating.values import plain
from pyplay.language.templating.vault_values import DecryptedText
from pyplay.plugins.api.ansible.errors import AnsibleError
lazy from pyplay.plugins.api.run import PluginRun


def merge_hash(x: Any, y: Any, recursive: bool = True, list_merge: str = "replace") -> dict[str, Any]:
    """Return the mapping `x` merged with `y`, whose values win."""
    return merge(x, y, recursive=recursive, list_merge=list_merge)


def members_for(run: PluginRun) -> Mapping[str, object]:
    """Return `combine_vars` under the run's `hash_behaviour`."""

    def combine(a: Any, b: Any, merge: bool | None = None) -> dict[str, Any]:
        return merge_hash(a, b, recursive=run.settings.hash_behaviour == "merge" if merge is None else merge)

    return {"combine_vars": combine}


def isidentifier(ident: object) -> bool:
    """Whether `ident` is a valid variable name."""
    return isinstance(ident, str) and ident.isascii() and ident.isidentifier() and not keyword.iskeyword(ident)


def validate_variable_name(name: Any) -> None:
    """Raise AnsibleError if `name` may not name a variable."""
    if not isidentifier(name):
        raise AnsibleError(f"Invalid variable name {name!r}.")


def get_unique_id() -> str:
    """Return a new id."""
    return str(uuid.uuid4())


def transform_to_native_types(value: Any, redact: bool = True) -> Any:  # Ansible's signature
    """Return a value as plain data. If `redact` is true, vault values are replaced with `<redacted>`."""
    if isinstance(value, (DecryptedText, VaultText)):
        return "<redacted>" if redact else str.__str__(value.reveal() if isinstance(value, VaultText) else value)
    if isinstance(value, Mapping):
        return {transform_to_native_types(k, redact): transform_to_native_types(v, redact) for k, v in value.items()}  # type: ignore[misc]
    if isinstance(value, (list, tuple)):
        return [transform_to_native_types(item, redact) for item in value]  # type: ignore[misc]
    return plain(value)
