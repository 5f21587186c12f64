"""Answer the login prompts of the system's ssh, which runs without a terminal.

ssh passes each prompt to the program in SSH_ASKPASS. pyplay's program is a small script. It forwards the prompt to the
worker over a private Unix socket, and prints the reply. So a secret never appears in a command line, an environment or
a file. A secret is sent only in reply to a prompt that asks for it.

Source: ssh(1), SSH_ASKPASS.
"""

from __future__ import annotations

import asyncio
import os
import re
import shlex
import sys
from collections import Counter
from collections.abc import Awaitable, Callable
from dataclasses import field
from pathlib import Path

from pyplay.base.dataclass import dataclass
from pyplay.transport.connection.login.host_key_texts import HostKeyQuestion
from pyplay.transport.connection.login.texts import PASSPHRASE_ATTEMPTS, AskPassphrase
lazy from pyplay.transport.connection.base import ConnectionOptions
lazy from pyplay.transport.connection.login.target import SshTarget

SOCKET_VARIABLE = "PYPLAY_ASKPASS"
"""The environment variable that holds the socket's path for the askpass program."""

PROGRAM = """\
import os, socket, sys
asking = socket.socket(socket.AF_UNIX)
asking.connect(os.environ["PYPLAY_ASKPASS"])
kind = os.environ.get("SSH_ASKPASS_PROMPT", "")
asking.sendall((kind + "\\n" + " ".join(sys.argv[1:])).encode("utf-8", "surrogateescape"))
asking.shutdown(socket.SHUT_WR)
answer = b"".join(iter(lambda: asking.recv(4096), b""))
if not answer:
    sys.exit(1)
sys.stdout.buffer.write(answer)
"""

_HOST_KEY = re.compile(r"host '(?:\[?(?P<name>[^\s'\]]+))", re.IGNORECASE)
_FINGERPRINT = re.compile(r"(?<!\S)(?P<type>\S+) key fingerprint is:?\s+(?P<print>\S+?)\.?\s*$", re.MULTILINE)
_PROMPT_HOST = re.compile(r"(?<![^\s@()])[^\s@()]+@(?P<host>[^\s@()]+?)(?:'s|\))")


MAX_PROMPT_LENGTH = 4096
"""The maximum prompt length to read, since a host may control the whole prompt."""


def key_path(prompt: str) -> str | None:
    """Return the key's path from a passphrase prompt, or None for other prompts.

    A comment after the path is dropped.
    """
    stripped = prompt.rstrip()
    path = stripped[:-1].partition("key ")[2] if stripped.endswith(":") else ""
    if path.endswith(")"):
        path = path.rpartition(" (")[0] or path
    path = path.removeprefix("'").removesuffix("'")
    return path if path and "'" not in path else None


def write_program(directory: Path) -> Path:
    """Write the SSH_ASKPASS program into `directory` and return its path."""
    path = directory / "askpass"
    python = shlex.quote(sys.executable)
    path.write_text(f'#!/bin/sh\nexec {python} -I -S -c {shlex.quote(PROGRAM)} "$@"\n')
    path.chmod(0o700)
    return path


@dataclass(slots=True)
class PromptAnswerer:
    """Answers the prompts of one login, and records them so that a failure can be explained.

    Each secret is sent once. A repeated prompt for it means that it was wrong.
    """

    options: ConnectionOptions
    target: SshTarget
    ask_key: Callable[[HostKeyQuestion], Awaitable[bool]] | None = None
    ask_passphrase: AskPassphrase | None = None
    asked: Counter[str] = field(default_factory=Counter[str])  # the number of passphrase prompts per key
    answered: set[str] = field(default_factory=set[str])  # the secrets that were sent: "password", "PIN" …
    wrong: set[str] = field(default_factory=set[str])  # the secrets that were asked for again
    unanswered: str = ""  # the last unanswered prompt
    key: str = ""  # kind and fingerprint of a host key that was asked about

    async def answer(self, kind: str, prompt: str) -> str | None:
        """Return the reply to `prompt`, or None to refuse it.

        `kind` is the value of SSH_ASKPASS_PROMPT. ssh sets it only for confirmations and notices, which are refused.
        """
        from_server = prompt.startswith("(")  # since 8.5, ssh prefixes server prompts with `(user@host)`
        if "(yes/no" in prompt and not from_server:
            return await self._answer_host_key(prompt)
        if kind or self._is_from_other_host(prompt):
            self.unanswered = prompt
            return None
        # Whatever a server asks for, it only gets the password, never a key's passphrase or a card's PIN.
        if from_server:
            password = None if re.search(r"\bPIN\b", prompt) else self._password(pin=False)
            return self._send_once("password", password, prompt)
        if "passphrase" in prompt.lower():
            return await self._passphrase(prompt)
        pin = re.search(r"\bPIN\b", prompt) is not None
        return self._send_once("PIN" if pin else "password", self._password(pin=pin), prompt)

    async def _passphrase(self, prompt: str) -> str | None:
        """Return the configured passphrase, or else prompt the user."""
        path = key_path(prompt)
        if self.options.passphrase is not None or self.ask_passphrase is None or path is None:
            return self._send_once("passphrase", self.options.passphrase, prompt)
        earlier_attempts = self.asked[path]
        self.asked[path] += 1
        typed = await self.ask_passphrase(path, earlier_attempts) if earlier_attempts < PASSPHRASE_ATTEMPTS else None
        if typed is None:
            self.unanswered = prompt
        return typed

    def _password(self, *, pin: bool) -> str | None:
        """Return the connection's password if it is the kind of secret that is asked for, otherwise None.

        If a smart card is configured, the password is the card's PIN. `pin` is whether the prompt asks for a PIN.
        """
        return self.options.password if pin == bool(self.options.pkcs11_provider) else None

    def _send_once(self, name: str, secret: str | None, prompt: str) -> str | None:
        """Return `secret` the first time that it is asked for. After that, record it as wrong and return None."""
        if secret is None:
            self.unanswered = prompt
        elif name in self.answered:
            self.wrong.add(name)
        else:
            self.answered.add(name)
            return secret
        return None

    def _is_from_other_host(self, prompt: str) -> bool:
        """Whether the prompt comes from another host (a jump host), which must not get our password."""
        match = _PROMPT_HOST.search(prompt)
        own_names = (self.target.address, self.target.name, self.target.key_name)
        return match is not None and not any(name[:100] == match["host"][:100] for name in own_names)

    async def _answer_host_key(self, prompt: str) -> str:
        host_match, key_match = _HOST_KEY.search(prompt), _FINGERPRINT.search(prompt)
        kind, fingerprint = (key_match["type"], key_match["print"]) if key_match else ("", "")
        self.key = f"{kind} {fingerprint}".strip()
        if self.ask_key is None:
            return "no"
        address = host_match["name"] if host_match else self.target.address
        question = HostKeyQuestion(self.options.host, address, self.target.port, kind, fingerprint)
        return "yes" if await self.ask_key(question) else "no"


class Askpass:
    """Listens on the socket of one login, and answers the prompts that the askpass program forwards."""

    def __init__(self, path: Path, answers: PromptAnswerer) -> None:
        self._path, self._answers = path, answers
        self._server: asyncio.Server | None = None

    async def open(self) -> None:
        """Start listening on a socket that only we can access."""
        self._server = await asyncio.start_unix_server(self._serve, self._path)
        self._path.chmod(0o600)

    async def close(self) -> None:
        """Stop listening."""
        if self._server is not None:
            self._server.close()
            self._server = None
            self._path.unlink(missing_ok=True)

    def environment(self, program: Path) -> dict[str, str]:
        """Return the environment that makes ssh send all its prompts to `program`.

        Older releases of ssh use SSH_ASKPASS only if DISPLAY is set.
        """
        return {
            "DISPLAY": "-",
            **os.environ,
            "SSH_ASKPASS": str(program),
            "SSH_ASKPASS_REQUIRE": "force",
            SOCKET_VARIABLE: str(self._path),
        }

    async def _serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        kind, _, prompt = (await reader.read()).decode("utf-8", "replace").partition("\n")
        line = await self._answers.answer(kind, prompt[:MAX_PROMPT_LENGTH])
        if line is not None:
            writer.write(line.encode("utf-8", "surrogateescape") + b"\n")
        writer.close()
        await asyncio.gather(writer.wait_closed(), return_exceptions=True)
