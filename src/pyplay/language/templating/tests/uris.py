"""Tests of text for being a URI, URL or URN (RFC 3986, RFC 8141)."""

from collections.abc import Iterable, Sequence
from typing import Any, cast
from urllib.parse import SplitResult, urlsplit

from pyplay.language.templating.effects import pure


def _split(value: Any, schemes: Any) -> SplitResult | None:
    if value and not isinstance(value, str):
        return None
    try:
        parts = urlsplit(value or "")  # any falsy value counts as "", as in ansible-core
    except ValueError:
        return None
    if not schemes:
        return parts
    if not isinstance(schemes, Iterable):
        return None
    allowed_schemes = (
        schemes.lower()
        if isinstance(schemes, str)
        else {str(scheme).lower() for scheme in cast("Iterable[Any]", schemes)}
    )
    # If `schemes` is a string such as 'http,https', this is a substring test, as in ansible-core.
    return parts if parts.scheme in allowed_schemes else None


@pure
def uri(value: Any, schemes: Sequence[str] | None = None) -> bool:
    """Whether a text is a valid URI, absolute or relative. If `schemes` is given, its scheme must be one of them."""
    return _split(value, schemes) is not None


@pure
def url(value: Any, schemes: Sequence[str] | None = None) -> bool:
    """Whether a text is a URL with a scheme and a host, or a `file:` path.

    If `schemes` is given, its scheme must be one of them.
    """
    parts = _split(value, schemes)
    return bool(parts and parts.scheme and (parts.netloc or (parts.scheme == "file" and parts.path)))


@pure
def urn(value: Any) -> bool:
    """Whether a text is a URN, `urn:namespace:name`."""
    return _split(value, ["urn"]) is not None
