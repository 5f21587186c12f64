"""password_hash and the crypt(3) schemes behind it."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest

from pyplay.language.templating.filters import passwords
from pyplay.language.templating.filters.errors import FilterError


@pytest.mark.parametrize(("password", "scheme", "salt", "rounds", "ident", "expected"), [
    ("", "sha512", "a", 5000, None, "$6$a$Z6IPkDduHdwavesVY2NFMpOHkigshxPYdhfLg0D3A7/XFQcso9RV2E8qczyJ2su.dj6RRLaTpvgwN1rZfK0I9."),
    ("é" * 40, "sha512", "0123456789abcdef", 1234, None, "$6$rounds=1234$0123456789abcdef$/2ujIRcs96yUYcdOeG2SJm/E9oZ52U0OR318csniKF.Z1bEcUOjKSPPcF4gF88isIEITq3FZX5s76oqpKc/oQ."),
    ("Hello world!", "sha256", "saltstring", 5000, None, "$5$saltstring$5B8vYYiY.CVt1RlTTf8KbXBH3hsxY/GNooZaBBGWEc5"),
    ("\udcffa", "sha256", "./", 1, None, "$5$rounds=1000$./$rcfUqe964ABTRZXjwa3fokkG5950sKfh3108VFYTei8"),
    ("secret", "md5", "saltsalt", None, None, "$1$saltsalt$9xy1btjgzLYfb7hivXtC//"),
    pytest.param("x" * 5000, "md5", "salt", None, None, "$1$salt$r1RlCPSuupvRcKJzwavZg0", id="very long"),
    ("€" * 70, "md5", "a", 9, None, "$1$a$GFzovOC1q5JEov8nC/w4Z/"),
    ("secret", "bcrypt", "abcdefghijklmnopqrstuu", 4, "2y", "$2y$04$abcdefghijklmnopqrstuu2r9OfJnfCsdneAXAGHnS4UpFFP8WIrW"),
    ("", "bcrypt", "abcdefghijklmnopqrstu9", 5, "2a", "$2a$05$abcdefghijklmnopqrstuu0oImNDIy4flhldV9YqunRgBAePKmw7m"),
    ("a" + "€" * 30, "bcrypt", "abcdefghijklmnopqrstuA", 4, None, "$2b$04$abcdefghijklmnopqrstu.iSOAeT.83/Bi3ewNmM4mB0LjF5Er.GC"),
    ("ab" * 150, "bcrypt", "abcdefghijklmnopqrstu.", 4, "2a", "$2a$04$abcdefghijklmnopqrstu.f.P3w/QfHdZo5Zr2/ue1rHCN354WzAe"),
])  # fmt: skip
def test_a_hash_is_that_of_crypt(password, scheme, salt, rounds, ident, expected) -> None:
    """Source: libxcrypt's crypt(3) on Debian 12."""
    assert passwords.password_hash(password, scheme, salt, rounds=rounds, ident=ident) == expected


def test_default_rounds_are_written_down_and_the_salt_is_the_one_given() -> None:
    assert passwords.password_hash("secret", "sha512", "saltsalt", rounds=5000).startswith("$6$saltsalt$")
    assert passwords.password_hash("secret", "sha256", "salt", rounds=1).startswith("$5$rounds=1000$salt$")
    assert passwords.SCHEMES["sha512"].default_rounds == 656_000


def test_the_same_salt_gives_the_same_hash_and_no_salt_a_new_one() -> None:
    first = [passwords.password_hash("x", "md5", "abc"), passwords.password_hash("x", "md5")]
    second = [passwords.password_hash("x", "md5", "abc"), passwords.password_hash("x", "md5")]
    assert first[0] == second[0]
    assert first[1] != second[1]


@pytest.mark.parametrize(("arguments", "message"), [
    (("secret", "bcrypt", None, None, 99), "4 to 31"),
    (("secret", "bcrypt", None, None, 4, "9z"), "ident"),
    (("a\0b",), "NUL"),
    ((["a"],), "not list"),
    (("x", "sha512", "a", None, "many"), "number"),
])  # fmt: skip
def test_what_cannot_be_hashed(arguments: tuple[Any, ...], message: str) -> None:
    with pytest.raises(FilterError, match=message):
        passwords.password_hash(*arguments)


@pytest.mark.parametrize(
    ("hashtype", "size", "length"), [("sha512", 6, 6), ("sha256", None, 16), ("md5", 0, 8), ("bcrypt", 22, 22)]
)
def test_a_new_salt_has_the_size_asked_for(hashtype: str, size: int | None, length: int) -> None:
    made = passwords.password_hash("x", hashtype, None, size, 5 if hashtype == "bcrypt" else 1000)
    tail = made.rpartition("$")[2 if hashtype == "bcrypt" else 0].rpartition("$")[2]
    assert len(tail) - (31 if hashtype == "bcrypt" else 0) == length


@pytest.mark.parametrize(("hashtype", "size"), [("sha512", 17), ("bcrypt", 5), ("md5", -1)])
def test_a_salt_size_that_the_scheme_cannot_have_is_refused(hashtype: str, size: int) -> None:
    with pytest.raises(FilterError, match="invalid salt size"):
        passwords.password_hash("x", hashtype, salt_size=size)


@pytest.mark.parametrize("size", ["8", True])
def test_a_salt_size_is_a_number(size: object) -> None:
    with pytest.raises(FilterError, match="salt_size must be an integer"):
        passwords.password_hash("x", salt_size=size)  # type: ignore[arg-type]  # what playbooks may give


@pytest.mark.parametrize("data", [b"", b"secret", b"\xff\xc3\xa9" * 50], ids=len)
@pytest.mark.parametrize(("name", "rounds"), [("md5", None), ("sha256", 5000), ("sha512", 1001)])
def test_a_system_without_libcrypt_gets_the_same_hash(data: bytes, name: str, rounds: int | None) -> None:
    arguments = (data, passwords.SCHEMES[name], "a./Z", rounds)
    if passwords.system_hash(b"", passwords.SCHEMES[name], "a", rounds) is None:
        pytest.skip("this system's crypt(3) lacks the scheme")
    assert passwords.system_hash(*arguments) == passwords.portable_hash(*arguments)


def test_hosts_that_ask_at_once_share_one_hash() -> None:
    with ThreadPoolExecutor(4) as threads:
        hashes = list(threads.map(lambda _: passwords.password_hash("at once", salt="a", rounds=60_000), range(4)))
    assert len(set(map(id, hashes))) == 1
