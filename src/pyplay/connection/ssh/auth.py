"""Log in with a key in fewer round trips, by skipping the `none` request and the key query.

asyncssh and ssh normally send three requests:

1. the method `none`, to learn which methods the server accepts;
2. the public key, to ask whether the server would accept it (the *query*);
3. the public key with a signature.

If the private key is in memory, the third request is enough. RFC 4252 (§7) allows that ("The client MAY send the
signature directly"), and paramiko has always done it. This saves two round trips, plus the 5 to 9 ms that sshd sleeps
per request. Server logs and MaxAuthTries are unaffected, because a rejected key counts as one failure either way.

If no key is accepted, `none` is tried afterwards, since some servers allow nothing else. Keys in agents, smart cards
and security keys are still queried first, because signing may require the user to touch a device.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.connection.ssh import internals
from pyplay.connection.ssh.tickets import has_gssapi

if TYPE_CHECKING:
    import asyncssh

    from pyplay.connection.base import ConnectionOptions
    from pyplay.connection.login.target import SshTarget
    from pyplay.connection.ssh.keys import OfferedKeys

MAX_KEYS_FIRST = 3
"""The maximum number of keys to try before `none`.

With more, a server may disconnect before other methods are tried.
"""

_BY_KEY, _NONE = b"publickey", b"none"
_KEYS_FIRST = "keys_first"
_QueryingAuth: Any = internals.find("auth", internals.KEY_AUTH, object)


class SigningAuth(_QueryingAuth):
    """Public key authentication that signs at once if the private key is in memory."""

    async def send_request(self, *args: bytes, **options: Any) -> None:
        """Send a request, replacing the query for an in-memory key with the signed request."""
        send_signed = getattr(self, internals.SEND_SIGNED, None)
        is_query = options.get("key") is None
        if is_query and send_signed is not None and _is_in_memory(getattr(self, internals.AUTH_KEY_PAIR, None)):
            await send_signed()
        else:
            await _QueryingAuth.send_request(self, *args, **options)

    def auth_failed(self) -> None:
        """Append `none` to the methods that the server listed, unless it was already tried."""
        connection: Any = getattr(self, internals.AUTH_CONNECTION, None)
        if connection is not None and connection.get_extra_info(_KEYS_FIRST):
            getattr(connection, internals.AUTH_METHODS).append(_NONE)


def sign_at_once() -> None:
    """Make this process's asyncssh clients sign with in-memory keys without querying first."""
    handlers = internals.find("auth", internals.AUTH_HANDLERS, {})
    if handlers.get(_BY_KEY) is _QueryingAuth:
        handlers[_BY_KEY] = SigningAuth


def begins_with_keys(target: SshTarget, offered: OfferedKeys, options: ConnectionOptions) -> bool:
    """Whether keys are the expected login method, so that listing the methods can be skipped.

    Debian's ssh_config enables GSSAPI by default, so GSSAPI counts as another method only if its library is installed.
    """
    may_use_gssapi = target.gssapi and has_gssapi()
    has_other_methods = options.password is not None or may_use_gssapi or target.preferred
    return target.public_key and not has_other_methods and 0 < len(offered.keys) <= MAX_KEYS_FIRST


def try_keys_first(connection: asyncssh.SSHClientConnection) -> None:
    """Try keys first and `none` after them. Call right after connecting."""
    if getattr(connection, internals.AUTH_METHODS, None) == [_NONE]:
        setattr(connection, internals.AUTH_METHODS, [_BY_KEY, _NONE])
        connection.set_extra_info(**{_KEYS_FIRST: True})


def _is_in_memory(pair: Any) -> bool:
    """Whether a key is decrypted and in memory. Other keys are used through an agent or a device."""
    return pair is not None and pair.get_key_type() == "local" and not getattr(pair, internals.SIGNS_IN_THREAD, True)
