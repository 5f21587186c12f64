"""Filters that encode, decode, hash or quote text: Base64, URLs, digests, shell arguments, UUIDs."""

import base64
import binascii
import hashlib
import shlex
import uuid
from typing import Any
from urllib.parse import SplitResult, unquote_plus, urlsplit

from pyplay.language.templating.effects import pure
from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.plain import short_repr
lazy from pyplay.remote.module_utils.older_python import until_padding

# The default namespace that Ansible documents, so that a text gets the same UUID as in Ansible.
UUID_NAMESPACE = "361E6D51-FAEC-444A-9079-341386DA8E2E"

_URL_PARTS = ("fragment", "hostname", "netloc", "password", "path", "port", "query", "scheme", "username")


@pure
def b64encode(value: Any, encoding: str = "utf-8", urlsafe: bool = False) -> str:  # noqa: FBT001, FBT002  # as documented
    """Return `value` as Base64. `encoding` is how text becomes bytes; `urlsafe` uses - and _ instead of + and /."""
    data = str(value).encode(_check_encoding(encoding), "surrogateescape")
    return (base64.urlsafe_b64encode(data) if urlsafe else base64.b64encode(data)).decode("ascii")


@pure
def b64decode(value: Any, encoding: str = "utf-8", urlsafe: bool = False) -> str:  # noqa: FBT001, FBT002
    """Decode the Base64 in `value`, up to its first padding; undecodable bytes are preserved as surrogates."""
    try:
        encoded = str(value).encode("ascii")
        if urlsafe:
            encoded = encoded.replace(b"-", b"+").replace(b"_", b"/")
        data = base64.b64decode(until_padding(encoded), padded=not urlsafe)
    except UnicodeEncodeError as error:
        raise FilterError("not Base64: it has characters that are not ASCII") from error
    except binascii.Error as error:
        raise FilterError(f"not Base64: {str(error).lower()}") from error
    try:
        return data.decode(_check_encoding(encoding), "surrogateescape")
    except UnicodeDecodeError as error:
        raise FilterError(f"the bytes are not valid {encoding}: {error.reason}", help="specify the encoding") from error


def _check_encoding(encoding: str) -> str:
    try:
        "".encode(encoding)
    except LookupError as error:
        raise FilterError(f"unknown encoding {encoding!r}") from error
    return encoding


@pure
def urldecode(value: Any) -> str:
    """Decode the percent-encoded `value`; + becomes a space."""
    return unquote_plus(str(value))


@pure
def split_url(value: Any, query: str = "") -> Any:
    """Return the parts of a URL as a mapping, or the one part that `query` names (None if it is absent)."""
    parts = urlsplit(str(value))
    if not query:
        return {name: _url_part(parts, name) for name in _URL_PARTS}
    if query not in _URL_PARTS:
        raise FilterError(f"unknown URL component {query!r}", help=f"one of {', '.join(_URL_PARTS)}")
    return _url_part(parts, query)


def _url_part(parts: SplitResult, name: str) -> Any:
    try:
        return getattr(parts, name)
    except ValueError as error:
        raise FilterError(f"{error}") from error


@pure
def quote(value: Any) -> str:
    """Quote `value` as one shell argument; None becomes an empty argument."""
    return shlex.quote("" if value is None else str(value))


@pure
def to_uuid(value: Any, namespace: Any = UUID_NAMESPACE) -> str:
    """Return the version 5 UUID of a text; the same text and `namespace` always give the same one (RFC 9562 §5.5)."""
    try:
        space = namespace if isinstance(namespace, uuid.UUID) else uuid.UUID(str(namespace))
    except ValueError as error:
        raise FilterError(f"Invalid value for namespace: {short_repr(namespace)} is not a UUID") from error
    return str(uuid.uuid5(space, str(value)))


@pure
def digest(value: Any, hashtype: str = "sha1") -> str:
    """Return the hexadecimal digest of a text by the algorithm `hashtype` (any that Python's hashlib has)."""
    try:
        state = hashlib.new(hashtype, usedforsecurity=False)
    except ValueError as error:
        algorithms = ", ".join(sorted(hashlib.algorithms_guaranteed))
        raise FilterError(f"unsupported hash type {hashtype!r}", help=f"known: {algorithms}") from error
    state.update(str(value).encode("utf-8", "surrogateescape"))
    if state.digest_size == 0:
        raise FilterError(f"{hashtype} has no fixed length", help="use sha3_256 or blake2b")
    return state.hexdigest()


@pure
def md5(value: Any) -> str:
    """Return the MD5 digest of a text: for telling contents apart, not for secrets."""
    return digest(value, "md5")


@pure
def sha1(value: Any) -> str:
    """Return the SHA-1 digest of a text. Also known as `checksum`, as reported by copy, stat and template."""
    return digest(value, "sha1")
