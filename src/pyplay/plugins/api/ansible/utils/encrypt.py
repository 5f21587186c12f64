"""Passwords and their hashes."""

from typing import Any

from pyplay.language.templating.filters import passwords
from pyplay.language.templating.lookups.password import PasswordSpec, make_password


def random_salt(length: int = 8) -> str:
    """Return a new salt."""
    return passwords.new_salt(length)


def do_encrypt(
    result: str,
    encrypt: str,
    salt_size: int | None = None,
    salt: str | None = None,
    ident: str | None = None,
    rounds: int | None = None,
) -> str:
    """Return the hash of the password `result`, by the scheme `encrypt`."""
    return passwords.password_hash(result, encrypt, salt, salt_size, rounds, ident=ident)


def random_password(length: int = 20, chars: str | None = None, seed: Any = None) -> str:
    """Return a new password."""
    spec = PasswordSpec(length, seed=None if seed is None else str(seed))
    return make_password(spec if chars is None else PasswordSpec(length, (chars,), seed=spec.seed))


def passlib_or_crypt(secret: str, algorithm: str, *args: Any, **options: Any) -> str:
    """Like `do_encrypt`, with `rounds` before `ident`. ansible-core 2.20 has removed it."""
    named = dict(zip(("salt", "salt_size", "rounds", "ident"), args, strict=False), **options)
    return passwords.password_hash(secret, algorithm, **named)
