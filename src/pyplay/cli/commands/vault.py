"""`pyplay vault`: create, edit, view, encrypt, decrypt and rekey encrypted files; encrypt single values."""

import os
import shlex
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import click

from pyplay.base.config.settings import load_settings
from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source import vault_files as files
from pyplay.base.source.diagnostic_text import render_text
from pyplay.base.source.vault import VaultSecret, VaultSecrets, encrypt
from pyplay.base.source.vault_sources import load_vault_secrets, split_id
from pyplay.cli import options as o
from pyplay.cli.about import version_option
from pyplay.run.passwords import ask_hidden, vault_secrets
from pyplay.run.request import RunRequest

INDENT = " " * 10
ENCRYPT_ID = (
    o.option("--encrypt-vault-id", metavar="ID", help="The identity to encrypt with, if there are several passwords."),
)
OUTPUT = (o.option("--output", metavar="FILE", help="Write to this file instead; - is standard output."),)
NEW_PASSWORD_OPTIONS = (
    o.option("--new-vault-password-file", metavar="FILE", help="File (or script) with the new password."),
    o.option("--new-vault-id", metavar="ID@SOURCE", help="The new identity and its password source."),
)
STRING_OPTIONS = (
    o.option("-p", "--prompt", is_flag=True, help="Ask for the value."),
    o.option("--show-input", is_flag=True, help="Show the value while it is typed."),
    o.option("-n", "--name", "names", multiple=True, metavar="NAME", help="Name of the variable; once per value."),
    o.option("--stdin-name", metavar="NAME", help="Name of the variable whose value is read from standard input."),
)
NO_TERMINAL = o.option("--skip-tty-check", is_flag=True, help="Open the editor even without a terminal.")
FILES = click.argument("names", nargs=-1, metavar="[FILE]...")


class VaultCommand:
    """The settings, passwords and editor that the `vault` subcommands use."""

    def __init__(self, params: dict[str, Any]) -> None:
        self.params = params
        self._request = RunRequest.of(params)
        if params.get("new_vault_id") and params.get("new_vault_password_file"):
            raise click.UsageError("--new-vault-password-file and --new-vault-id are mutually exclusive")
        self.settings = load_settings(os.environ, os.getcwd())  # noqa: PTH109  # str paths
        for warning in self.settings.warnings:
            print_stderr(warning)
        salt = self.settings.vault_encrypt_salt
        self.salt = salt.encode() if salt else None

    def decryption_secrets(self) -> VaultSecrets:
        """Return the passwords for decrypting, prompting for one if none is configured."""
        return vault_secrets(self._request, self.settings, print_stderr, ask=True)

    def encryption_secret(self) -> VaultSecret:
        """Return the password to encrypt with. At a prompt, the user must type it twice.

        Raises OptionsError if the selected password is unavailable, or if there are several passwords and none is
        selected.
        """
        secrets = vault_secrets(self._request, self.settings, print_stderr, ask=True, prompt=ask_twice, to_encrypt=True)
        return self.pick(secrets)

    def pick(self, secrets: VaultSecrets) -> VaultSecret:
        """Return the password in `secrets` that `--encrypt-vault-id` or the settings select.

        If nothing is selected, return the only password. Raises OptionsError if there are several.
        """
        label = self.params.get("encrypt_vault_id") or self.settings.vault_encrypt_identity
        if label is None and len(secrets.secrets) > 1:
            labels = ", ".join(secret.label for secret in secrets.secrets)
            raise OptionsError.of(
                "which-vault-id",
                "several vault passwords are available",
                help=f"choose one with --encrypt-vault-id: {labels}",
            )
        return secrets.pick(label)

    def rekey_secret(self) -> VaultSecret:
        """Return the password that `rekey` encrypts with."""
        file, identity = self.params["new_vault_password_file"], self.params["new_vault_id"]
        label = self.settings.vault_identity
        if identity:
            label = split_id(identity, label)[0]
        secrets = load_vault_secrets(
            ids=[identity] if identity else [],
            password_files=[file] if file else [],
            ask=not (file or identity),
            prompt=ask_twice,
            default_label=label,
        )
        return secrets.pick(self.params["encrypt_vault_id"])

    def edit(self, data: bytes, name: str) -> bytes:
        """Return `data` after the user has edited it.

        Raises OptionsError if there is neither a terminal nor a configured editor, because the default editor, vi,
        would wait forever.
        """
        if "editor" not in self.settings.origins and not (sys.stdin.isatty() and sys.stdout.isatty()):
            hint = "set EDITOR to another program, or use `pyplay vault decrypt` and `encrypt`"
            raise OptionsError.of("no-terminal", f"{self.settings.editor} needs a terminal", help=hint)
        return files.edit_contents(data, self.settings.editor, suffix=Path(name).suffix)


def ask_twice(text: str) -> str:
    """Prompt twice for a new password. Raises OptionsError if the answers differ."""
    new, shown = ("new", text.replace("V", "v", 1)) if "(" in text else ("New", text)  # as ansible-vault spells them
    first = ask_hidden(f"New {shown}")
    if first != ask_hidden(f"Confirm {new} {shown}"):
        raise OptionsError.of("no-vault-password", "the passwords do not match")
    return first


def print_stderr(message: Diagnostic | str) -> None:
    """Show a warning or a line on standard error."""
    click.echo(message if isinstance(message, str) else render_text(message), err=True)


def report_success(text: str) -> int:
    """Return the exit code 0. If standard output is a terminal, first print `text` to standard error."""
    if sys.stdout.isatty():
        print_stderr(text)
    return 0


@click.group(cls=o.Group)
@o.shared(o.COMMON)
@version_option
def command(**_params: Any) -> None:
    """Encrypt files and values that playbooks may read but others must not."""


@command.command()
@o.shared(ENCRYPT_ID, o.VAULT, o.COMMON)
@NO_TERMINAL
@FILES
def create(**params: Any) -> int:
    """Write a new encrypted file in an editor."""
    vault, name = VaultCommand(params), _single_name(params["names"])
    if name is None:
        raise OptionsError.of("one-file", "create takes exactly one file", help="specify the file name")
    if Path(name).expanduser().exists():
        raise files.VaultFileError.of(
            "file-exists",
            f"{name} already exists",
            help=f"pyplay vault edit {shlex.quote(name)}",
        )
    secret = vault.encryption_secret()
    if not sys.stdout.isatty() and not params["skip_tty_check"]:
        raise OptionsError.of(
            "no-terminal",
            "an editor needs a terminal",
            help="use --skip-tty-check to open it anyway",
        )
    plain = vault.edit(b"", name)
    files.write(name, files.encrypt_contents(plain, secret, name=name, salt=vault.salt))
    return 0


@command.command()
@o.shared(ENCRYPT_ID, o.VAULT, o.COMMON)
@FILES
def edit(**params: Any) -> int:
    """Edit encrypted files.

    The vault identity and password stay the same, unless --encrypt-vault-id is given.
    """
    vault = VaultCommand(params)
    secrets = vault.decryption_secrets()
    for name in _require_names(params["names"]):
        unlocked = files.decrypt_contents(files.read(name), secrets, name=name)
        plain = vault.edit(unlocked.plain, name)
        if plain != unlocked.plain:
            secret = vault.pick(secrets) if params["encrypt_vault_id"] else unlocked.secret
            files.write(name, files.encrypt_contents(plain, secret, name=name, salt=vault.salt), is_edit=True)
    return 0


@command.command()
@o.shared(o.VAULT, o.COMMON)
@FILES
def view(**params: Any) -> int:
    """Show the contents of encrypted files."""
    secrets = VaultCommand(params).decryption_secrets()
    for name in params["names"] or (files.STANDARD_STREAM,):
        files.write(files.STANDARD_STREAM, files.decrypt_contents(files.read(name), secrets, name=name).plain)
    return 0


@command.command("encrypt")
@o.shared(o.VAULT, o.COMMON, OUTPUT, ENCRYPT_ID)
@FILES
def encrypt_files(**params: Any) -> int:
    """Encrypt files; without a file, standard input."""
    vault, names = VaultCommand(params), params["names"] or (files.STANDARD_STREAM,)
    files.check_single_output(names, params["output"])
    secret = vault.encryption_secret()
    for name in names:
        files.write(
            params["output"] or name,
            files.encrypt_contents(files.read(name), secret, name=name, salt=vault.salt),
        )
    return report_success("Encryption successful")


@command.command("decrypt")
@o.shared(OUTPUT, o.VAULT, o.COMMON)
@FILES
def decrypt_files(**params: Any) -> int:
    """Decrypt files; without a file, standard input."""
    vault, names = VaultCommand(params), params["names"] or (files.STANDARD_STREAM,)
    files.check_single_output(names, params["output"])
    secrets = vault.decryption_secrets()
    for name in names:
        files.write(params["output"] or name, files.decrypt_contents(files.read(name), secrets, name=name).plain)
    return report_success("Decryption successful")


@command.command()
@o.shared(o.VAULT, o.COMMON, ENCRYPT_ID, NEW_PASSWORD_OPTIONS)
@FILES
def rekey(**params: Any) -> int:
    """Change the password of encrypted files."""
    vault = VaultCommand(params)
    names, secrets = _require_names(params["names"]), vault.decryption_secrets()
    plain = {name: files.decrypt_contents(files.read(name), secrets, name=name).plain for name in names}
    secret = vault.rekey_secret()
    for name, data in plain.items():
        files.write(name, files.encrypt_contents(data, secret, name=name, salt=vault.salt), is_edit=True)
    return report_success("Rekey successful")


@command.command("encrypt_string")
@o.shared(o.VAULT, o.COMMON, OUTPUT, ENCRYPT_ID, STRING_OPTIONS)
@click.argument("texts", nargs=-1, metavar="[TEXT]...")
def encrypt_string(**params: Any) -> int:
    """Encrypt values for use in YAML files."""
    vault = VaultCommand(params)
    secret = vault.encryption_secret()
    values = _collect_values(params)
    shown = "\n".join(_format_variable(name, encrypt(text.encode(), secret, salt=vault.salt)) for name, text in values)
    files.write(params["output"] or files.STANDARD_STREAM, f"{shown}\n".encode())
    return report_success("Encryption successful")


def _collect_values(params: dict[str, Any]) -> list[tuple[str | None, str]]:
    """Return the named values to encrypt: from the prompt, from standard input, and from the arguments."""
    values: list[tuple[str | None, str]] = []
    names, texts = list(params["names"]), [text for text in params["texts"] if text != files.STANDARD_STREAM]
    if params["prompt"]:
        name = params["stdin_name"] or (names.pop(0) if names else None)
        values.append((name, _prompt_for_value(show=params["show_input"])))
    elif not texts or len(texts) < len(params["texts"]):
        values.append((params["stdin_name"], _from_stdin()))
    values += [(names.pop(0) if names else None, text) for text in texts]
    if any(not text for _, text in values):
        raise OptionsError.of("empty-value", "the value to encrypt is empty")
    return values


def _prompt_for_value(*, show: bool) -> str:
    if show and sys.stdin.isatty():
        return click.prompt("String to encrypt", default="", show_default=False, err=True)
    return ask_hidden("String to encrypt: ")


def _from_stdin() -> str:
    if sys.stdin.isatty():
        print_stderr("Type the value to encrypt, then press Ctrl-D (twice, unless at the start of a line).")
    return sys.stdin.read()


def _format_variable(name: str | None, text: str) -> str:
    """Return a variable with its encrypted value as YAML."""
    head = f"{name}: !vault |" if name else "!vault |"
    return "\n".join([head, *(INDENT + line for line in text.splitlines())])


def _single_name(names: Sequence[str]) -> str | None:
    return names[0] if len(names) == 1 else None


def _require_names(names: Sequence[str]) -> Sequence[str]:
    if not names:
        raise OptionsError.of("no-file", "no files were specified", help="name the encrypted files")
    return names
