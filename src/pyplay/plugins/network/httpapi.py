"""`httpapi`: hold the plugin's HTTP requests to the limits of a `Link`."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING, Any
from urllib.error import HTTPError, URLError

from pyplay.plugins.network.link import UNANSWERED

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.plugins.network.link import Link


def open_within(link: Link, open_url: Callable[..., Any], url: str, **options: Any) -> Any:
    """Return `open_url(url, **options)`, a response whose `read` cannot go on for ever. Raises SessionLost."""
    try:
        return _limited(link, open_url(url, **{**options, "timeout": link.check()}))
    except HTTPError as error:
        _limited(link, error)
        raise
    except URLError as error:
        may_have_arrived = isinstance(error.reason, ConnectionResetError | TimeoutError)
        link.is_established |= may_have_arrived
        link.check()
        if may_have_arrived:
            link.fail(UNANSWERED)
        raise


def _limited(link: Link, response: Any) -> Any:
    link.is_established = True
    response.read = partial(_read, link, getattr(response, "read1", response.read))
    return response


def _read(link: Link, read: Callable[[int], bytes], size: int | None = None) -> bytes:
    body = bytearray()
    try:
        while (size is None or size < 0 or len(body) < size) and (
            data := read(1 << 16 if size is None or size < 0 else size - len(body))
        ):
            link.check(len(data))
            body += data
    except OSError:
        link.check()
        raise
    return bytes(body)
