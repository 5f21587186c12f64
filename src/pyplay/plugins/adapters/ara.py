"""Let ARA's action plugins, such as `ara_record`, reach the server that ARA's callback records to.

The actions expect to find the callback's client in their own process. Here the callback has a process to itself. So it
publishes how its client connects, and each action gets an equal client. ARA's offline client is an HTTP client too: it
talks to a server on the loopback interface, which runs in the callback's process.
"""

from __future__ import annotations

import sys
from importlib import import_module
from typing import Any, NamedTuple

PLAY_VALUE = "_ara"
"""The name under which an `AraAccess` is stored among the values of the play. It is not a variable."""

_UTILS = "ara.clients.utils"


class AraAccess(NamedTuple):
    """The identifier under which ARA has recorded the current play, and the arguments that make a client."""

    play_uuid: str
    options: dict[str, Any]
    login: tuple[Any, Any] | None


def access_of(play_uuid: str) -> AraAccess | None:
    """Return how the ARA client of this process connects, or None if it has no such client."""
    try:
        client: Any = sys.modules[_UTILS].active_client()
    except KeyError, TypeError:  # ARA is not loaded, or has made no client
        return None
    if client is None:
        return None
    options = {name: getattr(client, name) for name in ("endpoint", "cert", "timeout", "verify")}
    return AraAccess(play_uuid, options, client.auth and (client.auth.username, client.auth.password))


def connect(access: AraAccess) -> object:
    """Make ARA's active client, if the action that was just loaded uses ARA. It lasts while the result is kept."""
    if _UTILS not in sys.modules:
        return None
    return import_module("ara.clients.http").AraHttpClient(auth=access.login, **access.options)
