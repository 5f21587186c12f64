"""Login messages and prompts, shared by both SSH clients."""

from collections.abc import Awaitable, Callable

AskPassphrase = Callable[[str, int], Awaitable[str | None]]
"""Prompts for a key file's passphrase, given the number of earlier attempts. Returns None without an answer."""

DEFAULT_IDENTITIES = tuple(f"~/.ssh/id_{kind}" for kind in ("ed25519", "ecdsa", "rsa", "ed25519_sk", "ecdsa_sk", "dsa"))
DENIED = "Permission denied"  # playbooks test for these words
PASSPHRASE_ATTEMPTS = 3
"""How often a passphrase is asked for, as with ssh."""

TOO_MANY_FAILURES = "Too many authentication failures"
"""The server's message when more keys were offered than MaxAuthTries allows."""

FEWER_KEYS_HINT = "select the right key with ansible_ssh_private_key_file, or offer fewer keys with IdentitiesOnly=yes"
