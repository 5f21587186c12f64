"""The connection to an SSH agent."""

from __future__ import annotations

from typing import Any

import asyncssh

from pyplay.connection.ssh import internals


class Agent:
    """One agent, which is connected on first use. `refused` holds the public keys with which it would not sign."""

    def __init__(self, path: str) -> None:
        self.refused: set[bytes] = set()
        self._client = asyncssh.SSHAgentClient(path)
        self._sign: Any = getattr(self._client, internals.AGENT_SIGN, None)
        if self._sign is not None:
            setattr(self._client, internals.AGENT_SIGN, self._sign_and_record)

    async def keys(self) -> list[asyncssh.SSHKeyPair]:
        """Return the agent's keys and certificates, or none if it cannot be reached."""
        try:
            return list(await self._client.get_keys())
        except (ValueError, OSError, asyncssh.Error):
            return []

    async def close(self) -> None:
        """Disconnect."""
        self._client.close()
        await self._client.wait_closed()

    async def _sign_and_record(self, public_key: bytes, *arguments: Any) -> bytes:
        try:
            return await self._sign(public_key, *arguments)
        except ValueError:
            self.refused.add(public_key)
            raise
