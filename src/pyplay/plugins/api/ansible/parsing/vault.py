"""Encrypting and decrypting, and the ciphertext of values that were encrypted."""

from typing import Any
lazy from collections.abc import Callable

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source import vault
from pyplay.base.source.vault import VaultText, is_vault_text
from pyplay.language.templating.vault_values import DecryptedText
from pyplay.plugins.api.ansible.errors import AnsibleVaultError
from pyplay.plugins.api.text import to_bytes, to_text

HEADER = b"$ANSIBLE_VAULT"


class VaultHelper:
    """Gives access to the ciphertext of vault values."""

    @staticmethod
    def get_ciphertext(value: Any, *, with_tags: bool = False) -> str | None:
        """Return the ciphertext of `value`, or None if it was never encrypted."""
        del with_tags
        if isinstance(value, DecryptedText):
            return str.__str__(value.ciphertext)
        return str.__str__(value) if isinstance(value, VaultText) else None


class VaultSecret:
    """A vault password."""

    def __init__(self, _bytes: Any = None) -> None:
        self.bytes = _bytes


class VaultLib:
    """Encrypts and decrypts vault data.

    `secrets` holds pairs of a vault id and a `VaultSecret`. `on_secret` is called with each decrypted text, so that it
    can be masked.
    """

    def __init__(self, secrets: Any = None, on_secret: Callable[[str], object] = str) -> None:
        self.secrets: list[Any] = list(secrets or ())
        self._on_secret = on_secret

    @classmethod
    def of(cls, run_secrets: vault.VaultSecrets | None, on_secret: Callable[[str], object] = str) -> VaultLib:
        """Create a `VaultLib` with the vault passwords of the run."""
        return cls(
            [(secret.label, VaultSecret(secret.password)) for secret in (run_secrets.secrets if run_secrets else ())],
            on_secret,
        )

    def decrypt(self, vaulttext: Any, *_: Any, **__: Any) -> bytes:
        """Return the plain bytes. Raises AnsibleVaultError."""
        secrets = tuple(vault.VaultSecret(label, to_bytes(secret.bytes)) for label, secret in self.secrets)
        try:
            plain = VaultText(to_text(vaulttext), None, vault.VaultSecrets(secrets)).reveal_bytes()
        except AuthorError as error:
            raise AnsibleVaultError(str(error)) from error
        self._on_secret(plain.decode("utf-8", "replace"))
        return plain

    def encrypt(self, plaintext: Any, secret: Any = None, vault_id: str | None = None, salt: Any = None) -> bytes:
        """Encrypt `plaintext` with `secret`, or with the first of `secrets`. Raises AnsibleVaultError."""
        if secret is None and not self.secrets:
            raise AnsibleVaultError("there is no vault password to encrypt with")
        key = vault.VaultSecret(vault_id or vault.DEFAULT_LABEL, to_bytes((secret or self.secrets[0][1]).bytes))
        return vault.encrypt(to_bytes(plaintext), key, salt=to_bytes(salt) if salt else None).encode()

    @staticmethod
    def is_encrypted(vaulttext: Any) -> bool:
        """Whether text or bytes are encrypted."""
        return is_encrypted(vaulttext)


def is_encrypted(data: Any) -> bool:
    """Whether text or bytes are encrypted."""
    return is_vault_text(data.encode("utf-8", "replace") if isinstance(data, str) else data)


def is_encrypted_file(file_obj: Any, start_pos: int = 0, count: int = len(HEADER)) -> bool:
    """Whether an open file holds encrypted text."""
    before = file_obj.tell()
    try:
        file_obj.seek(start_pos)
        return is_encrypted(file_obj.read() if count < 0 else file_obj.read(max(count, len(HEADER))))
    finally:
        file_obj.seek(before)


EncryptedString, b_HEADER = VaultText, HEADER
