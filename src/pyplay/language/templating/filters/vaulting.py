"""Filters that encrypt and decrypt with a password given in the playbook."""

from typing import Any

from jinja2 import Undefined, pass_environment

from pyplay.base.source import inputs
from pyplay.base.source.vault import Secret, VaultSecret, VaultSecrets, VaultText, decrypt, encrypt, is_vault_text
from pyplay.language.templating.effects import Reads, effects, pure
from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.plain import raise_undefined, type_name
from pyplay.language.templating.marks import lazy
from pyplay.language.templating.vault_values import DecryptedText, Undecryptable
from pyplay.remote.module_utils.no_log import texts_in

_LABEL = "filter_default"


@effects(Reads.SALT)
@pass_environment
def vault(  # noqa: PLR0917  # Ansible's parameters
    environment: Any,
    value: Any,
    secret: Any,
    salt: Any = None,
    vault_id: str = _LABEL,
    wrap_object: Any = False,  # noqa: FBT002
    vaultid: str | None = None,
) -> Any:
    """Return a text encrypted with the password `secret`, as Ansible Vault text.

    A `salt` makes the result the same every time. `vault_id` is the label in the header. If `wrap_object` is true, the
    result is the same text, but to_yaml and to_nice_yaml write it with the tag `!vault`.

    The text and the password are masked in all output from then on.
    """
    if not isinstance(value, (str, bytes)):
        raise FilterError(f"needs a string, not {type_name(value)}", help="value | to_json | vault(…)")
    password = _password(secret)
    _keep_secret(environment, value, secret)
    label = str(_label(environment, vault_id, vaultid) or "default")
    data = value.encode("utf-8", "surrogateescape") if isinstance(value, str) else value
    text = encrypt(
        data,
        VaultSecret(label, password),
        salt=str(salt).encode() if salt else inputs.random_source("salt").randbytes(32),
    )
    if not wrap_object:
        return text
    return DecryptedText(text, VaultText(text, None, VaultSecrets((VaultSecret(label, password),))))


@pure
@lazy
@pass_environment
def unvault(environment: Any, value: Any, secret: Any, vault_id: str = _LABEL, vaultid: str | None = None) -> str:
    """Decrypt Ansible Vault text with `secret`; other text is returned unchanged.

    The decrypted text is never shown, and templates in it are not evaluated.
    """
    _label(environment, vault_id, vaultid)  # labels select among passwords, but there is only one here
    if isinstance(value, Undefined):
        raise_undefined(value)
    if isinstance(value, Undecryptable):
        value = value.text
    if isinstance(value, VaultText):
        value = str.__str__(value)
    if not isinstance(value, str):
        raise FilterError(f"needs a string, not {type_name(value)}")
    if isinstance(value, Secret) or not is_vault_text(value):
        return str(value)
    try:
        _keep_secret(environment, _password(secret))
        data = decrypt(value, _password(secret))
    except ValueError as error:
        raise FilterError(f"{error}") from error
    if data is None:
        raise FilterError("the password is wrong")
    text = data.decode("utf-8", "surrogateescape")
    _keep_secret(environment, text)
    return text


def _label(environment: Any, vault_id: str, old_spelling: str | None) -> str:
    if old_spelling is not None and (owner := getattr(environment, "owner", None)) is not None:
        owner.old_form("vaultid")
    return old_spelling if old_spelling is not None and vault_id == _LABEL else vault_id


def _keep_secret(environment: Any, *values: str | bytes) -> None:
    # our `TemplateEnvironment`; missing if a plugin made its own Jinja environment
    owner = getattr(environment, "owner", None)
    if owner is not None:
        for text in texts_in(values):
            owner.secrets.add(text)


def _password(secret: Any) -> bytes:
    if not isinstance(secret, (str, bytes)):
        raise FilterError(f"the password must be a string, not {type_name(secret)}")
    return secret.encode() if isinstance(secret, str) else secret
