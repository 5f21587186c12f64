"""Ansible Vault: encrypted files and values, their passwords, and the types that mark decrypted values as secret.

Vault text is a header line, `$ANSIBLE_VAULT;1.1;AES256`, followed by a hexadecimal payload. In version 1.2 the header
also has a label (the vault id). `vault_cipher` encrypts and decrypts the payload.
Source: the Ansible documentation, "Ansible Vault payload format".
"""

from __future__ import annotations

import datetime as dt
import os
from collections.abc import Iterable, Sequence
from typing import Any, Self

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import OptionsError, PlaybookError
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.decoding import BOM, to_utf8
from pyplay.base.source.text import Trusted
lazy from pyplay.base.source import vault_cipher

HEADER = "$ANSIBLE_VAULT"
HEAD_SIZE = 64
"""The number of bytes that suffice to recognize a vault file."""
WIDTH = 80
DEFAULT_LABEL = "default"
VAULT_ERROR_CODES = frozenset({"no-vault-password", "wrong-vault-password", "bad-vault"})
"""The diagnostic codes for failed decryption and unavailable passwords."""


class Secret(Trusted):
    """Text that was decrypted, and must be masked in all output.

    Text from an encrypted file may hold templates, as in any vars file. The text of an inline `!vault` value has
    `literal` set and is not rendered, as in ansible-core 2.19 and later.
    """

    __slots__ = ("literal",)
    literal: bool

    def __new__(cls, text: str, origin: Origin | None = None, *, literal: bool = False) -> Self:
        """Mark `text`, which was encrypted at `origin`, as secret."""
        self = super().__new__(cls, text, origin)
        self.literal = literal
        return self

    def __reduce__(self) -> tuple[Any, ...]:
        """Preserve the type and its attributes when pickled."""
        return _unpickle_secret, (str(self), self.origin, self.literal)


class SecretInt(int):
    """An integer from an encrypted file. Templates see a plain number, but its digits are masked in output."""

    __slots__ = ()


class SecretFloat(float):
    """A float from an encrypted file. Templates see a plain number, but its digits are masked in output."""

    __slots__ = ()


class SecretDate(dt.date):
    """A date from an encrypted file. Templates see a plain date; its text is masked."""

    __slots__ = ()


class SecretDateTime(dt.datetime):
    """A timestamp from an encrypted file. Templates see a plain timestamp; its text is masked."""

    __slots__ = ()


SECRET_SCALARS = (SecretInt, SecretFloat, SecretDate, SecretDateTime)


def as_secret(value: Any) -> Any:
    """Mark a number or date from an encrypted file as secret; return other values unchanged."""
    if type(value) is int:
        return SecretInt(value)
    if isinstance(value, dt.date):
        return (SecretDateTime if isinstance(value, dt.datetime) else SecretDate).fromisoformat(value.isoformat())
    return SecretFloat(value) if type(value) is float else value


def as_plain(value: float | dt.date) -> float | dt.date:
    """Convert a secret number or date to the ordinary type; the reverse of `as_secret`."""
    if isinstance(value, dt.date):
        return (dt.datetime if isinstance(value, dt.datetime) else dt.date).fromisoformat(value.isoformat())
    return int(value) if isinstance(value, int) else float(value)


def _unpickle_secret(text: str, origin: Origin | None, literal: bool) -> Secret:  # noqa: FBT001  # called by pickle
    return Secret(text, origin, literal=literal)


@dataclass(frozen=True, slots=True)
class VaultSecret:
    """A vault password and its label (the vault id)."""

    label: str
    password: bytes

    def __repr__(self) -> str:
        return f"VaultSecret(label={self.label!r})"


@dataclass(frozen=True, slots=True)
class VaultSecrets:
    """The vault passwords of a run, in the order in which they were given.

    If `match` is set, a labelled text is decrypted only with passwords that have the same label.
    """

    secrets: tuple[VaultSecret, ...] = ()
    match: bool = False

    def masked_passwords(self) -> tuple[str, ...]:
        """Return the lines of the passwords, to mask them. Short ones are left out: they are often common words."""
        lines = (line for each in self.secrets for line in each.password.decode("utf-8", "replace").splitlines())
        return tuple(line.strip() for line in lines if len(line.strip()) >= 8)

    def candidates(self, label: str) -> list[VaultSecret]:
        """Return the secrets to try on a text labelled `label`, the ones with that label first."""
        matching = [s for s in self.secrets if s.label == label]
        return matching if self.match and label else matching + [s for s in self.secrets if s.label != label]

    def unlock(self, text: str, origin: Origin | None) -> Unlocked:
        """See the function `unlock`. A cluster's worker overrides this, because it has no passwords."""
        return unlock(text, self, origin)

    def pick(self, label: str | None = None) -> VaultSecret:
        """Return the secret to encrypt with: the one labelled `label`, or the first one if `label` is None.

        Raises OptionsError if there is no such secret.
        """
        for secret in self.secrets:
            if label is None or secret.label == label:
                return secret
        message = f"no vault password has the id '{label}'" if label else "no vault password was provided"
        labels = ", ".join(dict.fromkeys(secret.label for secret in self.secrets))
        raise OptionsError.of("no-vault-password", message, help=f"available: {labels}" if labels else _UNLOCK_HINT)


class VaultText(str):
    """A value that is still encrypted. As a `str` it is its ciphertext, so showing it by mistake reveals nothing."""

    __slots__ = ("_revealed", "origin", "secrets")
    origin: Origin | None
    secrets: VaultSecrets | None
    _revealed: Secret | None

    def __new__(cls, ciphertext: str, origin: Origin | None = None, secrets: VaultSecrets | None = None) -> Self:
        """Wrap `ciphertext`, which was written at `origin` and can be decrypted later with `secrets`."""
        self = super().__new__(cls, ciphertext)
        self.origin, self.secrets, self._revealed = origin, secrets, None
        return self

    def __reduce__(self) -> tuple[Any, ...]:
        """Pickle the ciphertext, never the decrypted text."""
        return VaultText, (str.__str__(self), self.origin, self.secrets)

    def __repr__(self) -> str:
        return "<vault>"

    def reveal(self) -> Secret:
        """Return the decrypted text, which is cached. Raises PlaybookError with the value's location."""
        if self._revealed is None:
            text = self.reveal_bytes().decode("utf-8", "surrogateescape")
            self._revealed = Secret(text, self.origin, literal=True)
        return self._revealed

    def reveal_bytes(self) -> bytes:
        """Return the decrypted bytes. Raises PlaybookError with the value's location."""
        return (self.secrets or VaultSecrets()).unlock(str.__str__(self), self.origin).plain


@dataclass(frozen=True, slots=True)
class Unlocked:
    """The result of `unlock`.

    `plain` is the decrypted content. `secret` combines the password that worked with the label in the text's header.
    """

    plain: bytes
    secret: VaultSecret


def unlock(text: str, secrets: VaultSecrets, origin: Origin | None) -> Unlocked:
    """Decrypt the vault text `text`, written at `origin`, with one of `secrets`. Raises PlaybookError."""
    try:
        label = parse_header(text)
        candidates = secrets.candidates(label)
        # Each password is tried as it is first: Ansible encrypts with every byte of a password file, even a BOM.
        passwords = [secret.password for secret in candidates]
        for password in dict.fromkeys([*passwords, *map(password_as_text, passwords)]):
            plain = decrypt(text, password)
            if plain is not None:
                return Unlocked(plain, VaultSecret(label or DEFAULT_LABEL, password))
    except ValueError as error:
        raise PlaybookError.of("bad-vault", f"invalid vault data: {error}", origin) from error
    hint = f"correct the password, or {_UNLOCK_HINT}" if candidates else _UNLOCK_HINT
    raise PlaybookError.of(*_describe_failure(origin, label, candidates), origin, help=hint)


_UNLOCK_HINT = "provide the password with --vault-password-file, --vault-id LABEL@SOURCE or --ask-vault-password"


def _describe_failure(origin: Origin | None, label: str, tried: Sequence[VaultSecret]) -> tuple[str, str]:
    """Return the error code and message for a text that none of the secrets in `tried` could decrypt."""
    what = f"{origin.path}" if origin else "a vault value"
    id_text = f" with the id '{label}'" if label else ""
    if not tried:
        return "no-vault-password", f"Attempting to decrypt but no vault secrets found: {what} is encrypted{id_text}"
    labels = ", ".join(f"'{s.label}'" for s in tried)
    return (
        "wrong-vault-password",
        f"no vault secrets were found that could decrypt {what}, encrypted{id_text}; tried: {labels}",
    )


def is_vault_text(data: bytes | str) -> bool:
    """Whether `data` starts with the vault header, in any encoding that `decoding` reads."""
    if isinstance(data, str):
        return data.startswith((HEADER, BOM + HEADER))
    return to_utf8(data[:HEAD_SIZE]).startswith(HEADER.encode())


def vault_text_of(data: bytes) -> str:
    """Return the vault text in a file whose content is `data`."""
    return to_utf8(data).decode("ascii", "replace").replace("\r", "\n")


def password_as_text(password: bytes) -> bytes:
    """Return the password as an editor shows it: in UTF-8, without a BOM or no-break spaces around it."""
    return to_utf8(password).decode("utf-8", "surrogateescape").strip().encode("utf-8", "surrogateescape")


def parse_header(text: str) -> str:
    """Return the label in the header of `text`, or "" if it has none. Raises ValueError if it is not vault text."""
    fields = text.removeprefix(BOM).lstrip().split("\n", 1)[0].strip().split(";")
    if fields[0] != HEADER or len(fields) < 3:
        raise ValueError(f"it does not start with {HEADER};1.1;AES256")
    if fields[1] not in ("1.0", "1.1", "1.2") or fields[2] not in ("AES256", "AES"):
        raise ValueError(f"unknown format {fields[1]} with cipher {fields[2]}")
    if fields[1] == "1.0" or fields[2] == "AES":
        raise ValueError(f"format {fields[1]} with cipher {fields[2]} is too old; rekey it with an old ansible-vault")
    return fields[3] if len(fields) > 3 else ""


def decrypt(text: str, password: bytes) -> bytes | None:
    """Decrypt the vault text `text`. Return None if `password` is wrong.

    Raises ValueError if `text` is not valid vault text.
    """
    parse_header(text)
    return vault_cipher.open_payload("".join(text.lstrip().split("\n", 1)[-1].split()), password)


def encrypt(data: bytes, secret: VaultSecret, *, salt: bytes | None = None) -> str:
    """Return `data` as vault text that ends with a newline. A label other than `default` is written into the header."""
    body = vault_cipher.encrypt(data, secret.password, salt or os.urandom(32))
    labelled = secret.label and secret.label != DEFAULT_LABEL
    head = f"{HEADER};1.2;AES256;{secret.label}" if labelled else f"{HEADER};1.1;AES256"
    return "\n".join([head, *_chunks(body)]) + "\n"


def _chunks(text: str) -> Iterable[str]:
    return (text[i : i + WIDTH] for i in range(0, len(text), WIDTH))
