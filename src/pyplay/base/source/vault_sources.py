"""Load vault passwords from their sources: a file, a program that prints the password, or a prompt."""

import os
from collections.abc import Callable, Sequence
lazy import subprocess

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.encodings import encoding_of
from pyplay.base.diagnostics.errors import AuthorError, OptionsError
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.source.decoding import explain_failed_start
from pyplay.base.source.paths import can_be_read
from pyplay.base.source.vault import (
    DEFAULT_LABEL,
    VaultSecret,
    VaultSecrets,
    is_vault_text,
    password_as_text,
    unlock,
    vault_text_of,
)

type Ask = Callable[[str], str]

_UNNAMED_PROMPT = "prompt_ask_vault_pass"
PROMPTS = ("prompt", _UNNAMED_PROMPT)


def load_vault_secrets(
    *,
    ids: Sequence[str] = (),
    password_files: Sequence[str] = (),
    ask: bool = False,
    prompt: Ask | None = None,
    default_label: str = DEFAULT_LABEL,
    match: bool = False,
    on_warning: Callable[[Diagnostic], None] | None = None,
    to_encrypt: bool = False,
    optional: Sequence[str] = (),
) -> VaultSecrets:
    """Return the vault passwords that the options and settings name, in the order in which to try them.

    A password file may itself be encrypted with an earlier password. If some sources fail but at least one works, the
    failures are only warnings. Raises OptionsError if all sources fail.

    Args:
        ids: Vault ids, each `LABEL@SOURCE` or just `SOURCE`. A source is a file, a program or the word `prompt`.
        password_files: More sources, without labels.
        ask: Whether to prompt for one more password.
        prompt: Shows the given text and returns what the user typed. None if there is no terminal.
        default_label: The label for sources that have none.
        match: Whether a labelled text is decrypted only with passwords that have the same label.
        on_warning: Receives the failure of each source that is skipped.
        to_encrypt: Makes every failure an error, so that data is never encrypted with an unintended password.
        optional: Ids whose files may be missing even if `to_encrypt` is true. A team's shared configuration often
            lists more identities than any one person has.
    """
    sources = [split_id(text, default_label) for text in ids]
    sources += [(default_label, path) for path in password_files]
    if ask:
        sources.append((default_label, _UNNAMED_PROMPT))
    optional_sources = [split_id(text, default_label) for text in optional]
    secrets: list[VaultSecret] = []
    failures: list[AuthorError] = []
    for label, source in sources:
        try:
            secrets.append(_load(label, source, prompt, secrets))
            if to_encrypt and on_warning and encoding_of(secrets[-1].password) != "utf-8":
                on_warning(_encoding_warning(source))
        except AuthorError as error:
            if to_encrypt and (source in PROMPTS or (label, source) not in optional_sources):
                raise
            failures.append(error)
    if failures and not secrets:
        raise failures[-1]
    for diagnostic in (item for failure in failures for item in failure.diagnostics):
        if on_warning:
            on_warning(replace(diagnostic, severity=Severity.WARNING))
    return VaultSecrets(tuple(dict.fromkeys(secrets)), match)


def _encoding_warning(source: str) -> Diagnostic:
    return Diagnostic(
        "password-encoding",
        f"{source} has a byte order mark (BOM) or is UTF-16; what is encrypted with it opens only with the same bytes",
        help="save the password as UTF-8 without a BOM; keep the old file to rekey what it has encrypted",
        severity=Severity.WARNING,
    )


def split_id(text: str, default_label: str = DEFAULT_LABEL) -> tuple[str, str]:
    """Split the vault id `LABEL@SOURCE` into its label and source. Text without `@` gets `default_label`."""
    label, at, source = text.partition("@")
    return (label or default_label, source) if at else (default_label, text)


def read_password(source: str, label: str) -> bytes:
    """Return the password in the file `source`, or what it prints if it is a program. Raises OptionsError.

    A program whose name ends in `-client` (before its extension) receives the label with `--vault-id`.
    """
    path = os.path.expanduser(source)  # noqa: PTH111  # str paths
    origin = Origin(path)
    if not can_be_read(path):
        raise OptionsError.of("no-vault-password", f"the vault password file {path} does not exist", origin)
    try:
        data = _run(path, label) if os.access(path, os.X_OK) else _read(path)
    except OSError as error:
        reason = error.strerror or str(error)
        hint = ""
        if os.access(path, os.X_OK):
            hint = (
                explain_failed_start(path) or "if the file is not a program, remove its execute permission (chmod -x)"
            )
        raise OptionsError.of("no-vault-password", f"cannot use {path}: {reason}", origin, help=hint) from error
    password = data.strip(b"\r\n") if os.access(path, os.X_OK) else data.strip()
    if not password_as_text(password):
        raise OptionsError.of("no-vault-password", f"the vault password from {path} is empty", origin)
    return password


def _read(path: str) -> bytes:
    with open(path, "rb") as file:  # noqa: PTH123  # str paths
        return file.read()


def _run(path: str, label: str) -> bytes:
    argv = [os.path.abspath(path)]  # noqa: PTH100  # keep symlinks: the program may check its own name
    if os.path.splitext(path)[0].endswith("-client"):  # noqa: PTH122  # str paths
        argv += ["--vault-id", label]
    process = subprocess.run(argv, capture_output=True, check=False)
    if process.returncode:
        stderr = process.stderr.decode(errors="replace").strip()
        message = f"the vault password program {path} exited with status {process.returncode}"
        raise OptionsError.of("no-vault-password", message, Origin(path), label=stderr, help=explain_failed_start(path))
    return process.stdout


def _load(label: str, source: str, prompt: Ask | None, earlier_secrets: Sequence[VaultSecret]) -> VaultSecret:
    if source not in PROMPTS:
        password = read_password(source, label)
        if is_vault_text(password):
            password = unlock(
                vault_text_of(password), VaultSecrets(tuple(earlier_secrets)), Origin(source)
            ).plain.strip()
        return VaultSecret(label, password)
    if prompt is None:
        raise OptionsError.of("no-vault-password", "cannot prompt for the vault password: no terminal")
    question = "Vault password: " if source == _UNNAMED_PROMPT else f"Vault password ({label}): "
    answer = prompt(question).strip()
    if not answer:
        raise OptionsError.of("no-vault-password", "the vault password you entered is empty")
    return VaultSecret(label, answer.encode())
