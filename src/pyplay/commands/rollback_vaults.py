"""Open a revision whose vaults have a password that has since been replaced, as by `vault rekey`."""

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from pathlib import Path

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source.vault import VaultSecrets, is_vault_text
from pyplay.ledger.location import path_in_project
from pyplay.state.plan.model.snapshot import CONTENT
lazy from pyplay.state.plan.snapshot.revision import Revision

_VAULT_TEXT = re.compile(rb"\$ANSIBLE_VAULT;[^\r\n]*(?:\s+[0-9a-f]{2,}(?=\s|$))+")


def with_todays_vaults(
    revision: Revision, newest: Mapping[str, bytes], vault: VaultSecrets, run: str
) -> tuple[Revision, list[Diagnostic]]:
    """Return the `revision` of `run` with today's copy of each vault file that only an earlier password opens.

    The record still decides what the hosts get. A file with single encrypted values has others, too, so it stays.
    Also return a warning for each such file. `newest` has the files of the newest revision.
    """
    records, warnings = dict(revision.snapshot.records), list[Diagnostic]()
    for path, content in revision.files.items():
        copies = (
            [each for each in _later_copies(path, newest) if each != content] if _VAULT_TEXT.search(content) else []
        )
        if not copies or _opens(content, vault) or not (copies := [each for each in copies if _opens(each, vault)]):
            continue
        message = f"in the revision of run {run}, {path_in_project(path)} needs an earlier vault password"
        if is_vault_text(content) and is_vault_text(copies[0]):
            records[f"{CONTENT} {path}"] = copies[0]
            message += ", so the rekeyed file is used"
        hint = "to open it, give that password with --vault-password-file or --ask-vault-pass, besides the current one"
        warnings.append(Diagnostic("earlier-vault", message, help=hint, severity=Severity.WARNING))
    return revision._replace(snapshot=replace(revision.snapshot, records=records)), warnings


def _later_copies(path: str, newest: Mapping[str, bytes]) -> Iterator[bytes]:
    if path in newest:
        yield newest[path]
    with suppress(OSError):
        yield Path(path).read_bytes()


def _opens(content: bytes, vault: VaultSecrets) -> bool:
    """Whether `vault` opens any of the encrypted texts in `content`."""
    for text in _VAULT_TEXT.findall(content):
        with suppress(AuthorError):
            vault.unlock("\n".join(text.decode("ascii", "replace").split()), None)
            return True
    return False
