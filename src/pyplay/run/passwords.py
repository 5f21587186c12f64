"""Read the login, become and vault passwords that options and settings request, from a prompt, a file or a program."""

import os
import sys
from collections.abc import Callable
from dataclasses import replace
lazy import subprocess
lazy from getpass import getpass

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source.decoding import BOM, decode, explain_failed_start, stray_bytes
from pyplay.base.source.paths import is_file
from pyplay.base.source.vault import VaultSecrets
from pyplay.base.source.vault_sources import load_vault_secrets
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.run.request import RunRequest

_FILE_HINT = "the file must hold only the password, or be a program that prints only the password"


# `ask` is positional because callers pass the value of an option, never a bare True or False.

Ask = Callable[[str], str]


def read_password(ask: bool, file: str | None, prompt: str) -> str | None:  # noqa: FBT001
    """Return a password, or None if neither `file` nor `ask` is set. Raises AuthorError.

    If `file` is given, the password is read from that file. Otherwise the user is prompted. Without a terminal, the
    prompt reads the next line of standard input.
    """
    if file:
        return _read_password_file(file)
    if not ask:
        return None
    if sys.stdin.isatty():
        try:
            return getpass(prompt)  # on the terminal, where wrappers wait for it; they may pipe both outputs
        except EOFError, KeyboardInterrupt:
            sys.stderr.write("\n")
            raise KeyboardInterrupt from None
    return sys.stdin.readline().rstrip("\r\n")


def _read_password_file(name: str) -> str:
    if name == "-":
        password = sys.stdin.readline().rstrip("\r\n")
    else:
        path = os.path.expanduser(name)  # noqa: PTH111  # str paths
        try:
            password = _run_password_program(path) if os.stat(path).st_mode & 0o111 else _read(path).strip()  # noqa: PTH116  # str paths
        except (OSError, ValueError) as error:
            reason = error.strerror if isinstance(error, OSError) else error
            message = f"cannot read the password file {name}: {reason}"
            raise AuthorError.of("password-file", message, help=_hint(path)) from error
    if not password:
        message = f"the password from {'standard input' if name == '-' else name} is empty"
        raise AuthorError.of(
            "password-file",
            message,
            help="put the password on the first line" if name == "-" else _FILE_HINT,
        )
    return password


def _read(path: str) -> str:
    with open(path, "rb") as file:  # noqa: PTH123  # str paths
        text = decode(file.read(), path)
    for diagnostic in stray_bytes(text, path):
        raise AuthorError([replace(diagnostic, label="", source="")])  # the line is the password
    return text


def _run_password_program(path: str) -> str:
    """Run the program at `path` and return its output."""
    # Symlinks are not resolved, because the program may look at the name that it was called by.
    completed = subprocess.run([os.path.abspath(path)], stdout=subprocess.PIPE, text=True, check=False)  # noqa: PTH100
    if completed.returncode:
        raise AuthorError.of("password-file", f"the password script {path} exited with status {completed.returncode}")
    return completed.stdout.removeprefix(BOM).strip("\r\n")


def _hint(path: str) -> str:
    if os.access(path, os.X_OK) and is_file(path):
        return explain_failed_start(path) or "if the file is not a program, remove its execute permission: chmod -x"
    return _FILE_HINT


def ask_hidden(text: str) -> str:
    """Ask for a password, which is not shown while it is typed."""
    return read_password(True, None, text) or ""  # noqa: FBT003  # the first argument is `ask`


def vault_secrets(
    request: RunRequest,
    settings: Settings,
    on_warning: Callable[[Diagnostic], None],
    *,
    ask: bool = False,
    prompt: Callable[[str], str] = ask_hidden,
    to_encrypt: bool = False,
) -> VaultSecrets:
    """Return the vault passwords of a command. Raises AuthorError.

    The identities in the settings come first, and the settings' password file comes last.

    If `ask` is true and no password is configured, the user is prompted. If `to_encrypt` is true, a missing password
    file is an error, except for the files in `vault_identity_list`.
    """
    files = [
        *request.vault_password_file,
        *([settings.vault_password_file] if settings.vault_password_file else []),
    ]
    ids = (*settings.vault_identity_list, *request.vault_id)
    is_prompt_requested = bool(request.ask_vault_pass or settings.ask_vault_pass)
    return load_vault_secrets(
        ids=ids,
        password_files=files,
        ask=is_prompt_requested or (ask and not ids and not files),
        prompt=prompt,
        default_label=settings.vault_identity,
        match=settings.vault_id_match,
        on_warning=on_warning,
        to_encrypt=to_encrypt,
        optional=[identity for identity in settings.vault_identity_list if identity not in request.vault_id],
    )
