"""The filter that makes password hashes for /etc/shadow, and its rules for salts."""

from __future__ import annotations

import os
import re
import sys
import threading
from functools import lru_cache
from typing import Any, cast
lazy import ctypes
lazy from random import Random

lazy import bcrypt
lazy import passlib.hash  # pyright: ignore[reportMissingTypeStubs]
lazy from passlib.utils import handlers  # pyright: ignore[reportMissingTypeStubs]

from pyplay.base.blocking import require_thread
from pyplay.base.dataclass import dataclass
from pyplay.base.source import inputs
from pyplay.language.templating.effects import Reads, effects
from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.plain import is_listlike, is_mapping, short_repr, type_name

_SALT_ALPHABET = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
_SALT_CHARACTERS = re.compile(r"[./0-9A-Za-z]*")
_BCRYPT_ALPHABET = "./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"
_BCRYPT_PASSWORD_BYTES = 72
_CRYPT_PREFIXES = {"md5": "$1$", "sha256": "$5$", "sha512": "$6$"}
_IMPLICIT_ROUNDS = 5000
_MAX_CRYPT_ROUNDS = 5_000_000  # a few seconds; `template_timeout` can interrupt passlib, but not C code
_CRYPT_DATA_BYTES = 1 << 18  # glibc's `struct crypt_data` is the largest, with half of this


@dataclass(frozen=True, slots=True)
class Scheme:
    """A password hash scheme, with its limits and defaults. The default rounds are those of passlib.

    `rounds` is the allowed range. `exact_salt` says whether the salt must have exactly `salt_length` characters.
    `idents` are the variants to choose from, such as the 2b in `$2b$`; the first is the default.
    """

    name: str
    salt_length: int
    default_rounds: int | None
    rounds: tuple[int, int] = (0, 0)
    exact_salt: bool = False
    idents: tuple[str, ...] = ()


SCHEMES = {
    "sha512": Scheme("sha512", 16, 656_000, (1000, 999_999_999)),
    "sha256": Scheme("sha256", 16, 535_000, (1000, 999_999_999)),
    "md5": Scheme("md5", 8, None),
    "bcrypt": Scheme("bcrypt", 22, 12, (4, 31), exact_salt=True, idents=("2b", "2a", "2y")),
}
ALIASES = {"blowfish": "bcrypt", "sha512_crypt": "sha512", "sha256_crypt": "sha256", "md5_crypt": "md5"}


@effects(Reads.SALT)
def password_hash(  # noqa: PLR0917  # options may be given by position, as in ansible-core
    value: Any,
    hashtype: str = "sha512",
    salt: str | None = None,
    salt_size: int | None = None,
    rounds: int | None = None,
    ident: str | None = None,
) -> str:
    """Return the hash of a password for /etc/shadow: sha512, sha256, bcrypt (blowfish) or md5.

    Without `salt`, a random salt of `salt_size` characters is generated, so the hash differs on every call. Pass a salt
    to keep a task idempotent. `rounds` is the number of iterations (for bcrypt, its base-2 logarithm). `ident` selects
    the bcrypt variant, 2b by default.
    """
    if is_mapping(value) or is_listlike(value):
        raise FilterError(f"needs a string, not {type_name(value)}")
    scheme = find_scheme(hashtype)
    return hash_password(
        str(value), scheme, resolve_salt(scheme, salt, salt_size), _validate_rounds(scheme, rounds), ident
    )


def find_scheme(hashtype: str) -> Scheme:
    """Return the scheme called `hashtype`. Raises FilterError if there is none."""
    try:
        return SCHEMES[ALIASES.get(hashtype, hashtype)]
    except KeyError as error:
        supported = ", ".join([*SCHEMES, "blowfish"])
        raise FilterError(f"password_hash does not support {hashtype!r}", help=f"one of {supported}") from error


def new_salt(length: int, source: Random | None = None) -> str:
    """Return a random salt of `length` characters."""
    source = source or inputs.random_source("salt")
    return "".join(source.choice(_SALT_ALPHABET) for _ in range(length))


def resolve_salt(scheme: Scheme, salt: Any, size: Any = None) -> str:
    """Return `salt`, or a random salt of `size` characters if `salt` is missing or empty.

    Raises FilterError if the salt or size is not valid for `scheme`.
    """
    if not salt:
        return salt_for(scheme, _validate_size(scheme, size))
    if not isinstance(salt, str):
        raise FilterError(f"the salt must be a string, not {type_name(salt)}", help="quote it")
    if not _SALT_CHARACTERS.fullmatch(salt):
        raise FilterError("invalid characters in salt: only letters, digits, dots and slashes are allowed")
    if scheme.exact_salt and len(salt) != scheme.salt_length:
        raise FilterError(f"invalid salt size supplied ({len(salt)}), expected {scheme.salt_length}")
    if len(salt) > scheme.salt_length:
        raise FilterError(f"invalid salt size supplied ({len(salt)}), expected at most {scheme.salt_length}")
    return str(salt)


def _validate_size(scheme: Scheme, size: Any) -> int:
    if size is None or size == 0:
        return scheme.salt_length
    if not isinstance(size, int) or isinstance(size, bool):
        raise FilterError(f"salt_size must be an integer, not {short_repr(size)}", help="salt_size | int")
    if not 0 <= size <= scheme.salt_length or (scheme.exact_salt and size != scheme.salt_length):
        qualifier = "" if scheme.exact_salt else "at most "
        raise FilterError(f"invalid salt size supplied ({size}), expected {qualifier}{scheme.salt_length}")
    return size


def salt_for(scheme: Scheme, size: int, source: Random | None = None) -> str:
    """Return a random salt of `size` characters that is valid for `scheme`."""
    if scheme.exact_salt:  # bcrypt's 22 characters encode 128 bits, so only four values are valid for the last one
        return new_salt(scheme.salt_length - 1, source) + (source or inputs.random_source("salt")).choice(".Oeu")
    return new_salt(size, source)


def _validate_rounds(scheme: Scheme, rounds: Any) -> int | None:
    if rounds is None:
        return scheme.default_rounds
    if scheme.default_rounds is None:
        return None  # md5 has a fixed number of rounds; ansible-core and passlib ignore the option, too
    low, high = scheme.rounds
    try:
        number = int(rounds)
    except (TypeError, ValueError) as error:
        raise FilterError(f"rounds must be a number, not {short_repr(rounds)}") from error
    if scheme.name == "bcrypt" and not low <= number <= high:
        raise FilterError(f"bcrypt takes {low} to {high} rounds (as powers of two), not {number}")
    return min(max(number, low), high)  # Drepper's specification clamps values outside the range


def hash_password(password: str, scheme: Scheme, salt: str, rounds: int | None, ident: str | None = None) -> str:
    """Return the hash that crypt(3) makes of `password`, with a valid `salt` and `rounds`. Raises FilterError."""
    data = password.encode("utf-8", "surrogateescape")
    if b"\0" in data:
        raise FilterError("a password cannot contain a NUL character")
    require_thread()
    with _lock_for(os.getpid(), data, salt):
        return _hash(data, scheme, salt, rounds, ident)


@lru_cache(256)
def _lock_for(*_key: object) -> threading.Lock:
    """Return the lock under which equal calls wait for the first. The key has the process, so a fork starts afresh."""
    return threading.Lock()


@lru_cache(4096)  # hashing is slow by design, and many hosts often ask for the same hash
def _hash(data: bytes, scheme: Scheme, salt: str, rounds: int | None, ident: str | None) -> str:
    if scheme.name == "bcrypt":
        return _bcrypt(data, scheme, salt, rounds or 12, ident or scheme.idents[0])
    return system_hash(data, scheme, salt, rounds) or portable_hash(data, scheme, salt, rounds)


def system_hash(data: bytes, scheme: Scheme, salt: str, rounds: int | None) -> str | None:
    """Return the hash from the crypt(3) of libxcrypt or glibc, or None if there is none or it refuses the input."""
    if rounds is not None and rounds > _MAX_CRYPT_ROUNDS:
        return None
    for library in ("libcrypt.so.1", "libcrypt.so.2"):
        try:
            crypt = ctypes.CDLL(library).crypt_r
        except ImportError, OSError, AttributeError:
            continue
        cost = "" if rounds in (None, _IMPLICIT_ROUNDS) else f"rounds={rounds}$"
        setting = f"{_CRYPT_PREFIXES[scheme.name]}{cost}{salt}$".encode()
        crypt.restype = ctypes.c_char_p
        hashed: bytes = crypt(data, setting, ctypes.create_string_buffer(_CRYPT_DATA_BYTES)) or b""
        return hashed.decode() if hashed.startswith(setting) else None
    return None


def portable_hash(data: bytes, scheme: Scheme, salt: str, rounds: int | None) -> str:
    """Return the same hash as `system_hash`, on any system, in about twice the time."""
    # The filter takes a password of any length. passlib's own setting for that is read only when it is imported.
    cast("Any", handlers).MAX_PASSWORD_SIZE = sys.maxsize
    hasher = getattr(passlib.hash, f"{scheme.name}_crypt").using(salt=salt)
    return (hasher if rounds is None else hasher.using(rounds=rounds)).hash(data)


def _bcrypt(data: bytes, scheme: Scheme, salt: str, rounds: int, ident: str) -> str:
    """Call the bcrypt library itself: passlib's wrapper around it breaks with some pairs of their versions."""
    if ident not in scheme.idents:
        raise FilterError(f"unknown ident {ident!r}", help=f"one of {', '.join(scheme.idents)}")
    # The library refuses what crypt(3) ignores: the last four bits of the salt, and the end of a long password.
    salt = salt[:-1] + _BCRYPT_ALPHABET[_BCRYPT_ALPHABET.index(salt[-1]) & 0b110000]
    return bcrypt.hashpw(data[:_BCRYPT_PASSWORD_BYTES], f"${ident}${rounds:02}${salt}".encode()).decode()
