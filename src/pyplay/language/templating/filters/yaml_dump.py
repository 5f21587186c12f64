"""The YAML dumper of `to_yaml`. It writes pyplay's subclasses of str, dict and list as the ordinary types."""

from collections.abc import Mapping
from functools import cache
from typing import Any

import yaml
from jinja2 import Undefined

from pyplay.base.source.vault import SECRET_SCALARS, Secret, VaultText, as_plain
from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.plain import (
    is_lazy_sequence,
    is_mapping,
    raise_undefined,
    short_repr,
    type_name,
)
from pyplay.language.templating.vault_values import DecryptedText, Undecryptable

_Base: Any = getattr(yaml, "CSafeDumper", yaml.SafeDumper)

# The documented values of `vault_behavior`.
VAULT_BEHAVIORS = ("decrypt", "redact", "keep_encrypted", "fail")


class Dumper(_Base):  # uses libyaml if it is available
    """Writes data as YAML. Unless `vaults` says otherwise, vaulted values are decrypted, but wrapped ones are not."""

    vaults: str | None = None

    @staticmethod
    @cache
    def for_vaults(behavior: str | None) -> type[Dumper]:
        """Return the dumper that treats vaulted values according to `behavior`.

        Raises FilterError for an unknown behavior.
        """
        if behavior and behavior not in VAULT_BEHAVIORS:
            choices = ", ".join(VAULT_BEHAVIORS)
            raise FilterError(f"vault_behavior must be one of {choices}, not {behavior!r}")
        return type("Dumper", (Dumper,), {"vaults": behavior})


def _represent_text(dumper: Any, value: str) -> Any:
    return dumper.represent_str(str(value))


def _represent_secret(dumper: Any, value: Secret) -> Any:
    if dumper.vaults == "fail":
        raise FilterError(
            "refusing to dump a vaulted value", help="set vault_behavior to choose how such values are dumped"
        )
    return dumper.represent_str("<redacted>" if dumper.vaults == "redact" else str(value))


def _represent_ciphertext(dumper: Any, value: VaultText) -> Any:
    return dumper.represent_scalar("!vault", str.__str__(value), style="|")


def _represent_undecryptable(dumper: Any, value: Undecryptable) -> Any:
    return _represent_ciphertext(dumper, value.text)


def _represent_encrypted(dumper: Any, value: VaultText) -> Any:
    if dumper.vaults == "keep_encrypted":
        return _represent_ciphertext(dumper, value)
    return _represent_secret(dumper, value.reveal())


def _represent_decrypted(dumper: Any, value: DecryptedText) -> Any:
    if value.is_wrapped and not dumper.vaults:
        return _represent_ciphertext(dumper, value.ciphertext)
    return _represent_encrypted(dumper, value.ciphertext)


def _represent_mapping(dumper: Any, value: Mapping[Any, Any]) -> Any:
    return dumper.represent_dict(dict(value.items()))


def _represent_sequence(dumper: Any, value: Any) -> Any:
    return dumper.represent_list(list(value))


def _represent_undefined(_: Any, value: Undefined) -> Any:
    raise_undefined(value)


def _represent_other(dumper: Any, value: Any) -> Any:
    if is_mapping(value):
        return _represent_mapping(dumper, value)
    if is_lazy_sequence(value):
        return _represent_sequence(dumper, value)
    if isinstance(value, SECRET_SCALARS):  # a key in an encrypted file
        return dumper.represent_data(as_plain(value))
    raise FilterError(f"cannot convert a value of type {type_name(value)} to YAML: {short_repr(value)}")


for _kind, _representer in (
    (DecryptedText, _represent_decrypted),
    (Undecryptable, _represent_undecryptable),
    (VaultText, _represent_encrypted),
    (Secret, _represent_secret),
    (str, _represent_text),
    (dict, _represent_mapping),
    (Undefined, _represent_undefined),
    (list, _represent_sequence),
    (tuple, _represent_sequence),
    (object, _represent_other),
):
    Dumper.add_multi_representer(_kind, _representer)
