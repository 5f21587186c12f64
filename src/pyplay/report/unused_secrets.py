"""Hide the secrets in a file's old text that the run does not use, and of which no ledger may have heard.

Ansible may have written the file, with a password that the release no longer needs. Such a secret is recognized if the
environment, a vault or an ignored file still has it, or else by the name before it, as in `password = …`.
"""

import os
import re
from collections.abc import Iterator
from contextlib import suppress
from functools import cached_property
from itertools import islice
from typing import Any

from pyplay.base.diagnostics.errors import PyplayError
from pyplay.base.source.vault import Secret, VaultSecrets, VaultText
from pyplay.base.source.yaml import load_file
from pyplay.language.templating.secrecy.hidden import is_common
from pyplay.language.templating.secrecy.named import Hint, hint_of, is_secret, members_of
lazy from pyplay.base.source.clear_text import ClearText

_MAX_FILES = 200  # decrypting one takes milliseconds
_MAX_VALUES = 2000
_MAX_DEPTH = 10
_MIN_LENGTH = 6
_NOT_VARIABLES = re.compile(r"/(files|templates|tasks|handlers)/[^/]*$")
# `NAME=VALUE`, `"NAME": "VALUE"`, `'NAME', 'VALUE'`, `'NAME' => 'VALUE'` or `<NAME>VALUE<`
_ASSIGNMENT = re.compile(
    r"""(?<![\w.-])(?P<name>[\w.-]++)(?=(?:["']?[ \t]*+(?:=>?|:)|["'],)[ \t]*+"""
    r"""(?:"([^"\n]{1,500}+)"|'([^'\n]{1,500}+)'|(\S{1,500}+))|>([^<\n]{1,500}+)</)"""
)
# What stands for a value: a placeholder of ours, a variable or a call.
_REFERENCE = re.compile(r"\((also )?hidden|\$[{(]|\$[A-Z_]+$|\{\{|%\(|[a-z_.]+[(\[]")


class UnusedSecrets:
    """The secrets that a project with `clear_text` and `vault` can still recognize."""

    def __init__(self, clear_text: ClearText, vault: VaultSecrets | None) -> None:
        self._clear_text, self._vault = clear_text, vault

    def found_in(self, text: str) -> set[str]:
        """Return those that `text` holds."""
        candidates = [(value, hint) for value, hint in self._values if value in text]
        for assignment in _ASSIGNMENT.finditer(text):
            value = assignment[assignment.lastindex or 0].strip()
            # Only its name speaks for this value, so a short word is taken for a setting, as in `passwd: files`.
            if hint_of(assignment["name"]) is Hint.SECRET and not (is_common(value) or _REFERENCE.match(value)):
                candidates.append((value, Hint.SECRET))
        return {value for value, hint in candidates[:_MAX_VALUES] if is_secret(value, hint, self._clear_text)}

    @cached_property
    def _values(self) -> list[tuple[str, Hint]]:
        """The values that may be secret in the environment and in the files that a reviewer cannot read."""
        values = list(self._texts(dict(os.environ), Hint.NONE))
        files = (file for file in self._clear_text.unreadable_files().items() if not _NOT_VARIABLES.search(file[0]))
        for path, data in islice(files, _MAX_FILES):
            with suppress(PyplayError):  # it may hold no variables, or belong to another vault
                values += islice(self._texts(load_file(path, vault=self._vault, data=data), Hint.NONE), _MAX_VALUES)
        return [(value, hint) for value, hint in values if len(value) >= _MIN_LENGTH]

    def _texts(self, value: Any, hint: Hint, depth: int = _MAX_DEPTH) -> Iterator[tuple[str, Hint]]:
        if isinstance(value, VaultText):
            with suppress(PyplayError):
                yield from self._texts(value.reveal(), hint)
        elif isinstance(value, str):
            hint = max(hint, Hint.MENTION) if isinstance(value, Secret) else hint
            yield from ((line.strip(), hint) for line in value.splitlines() if hint)
        elif isinstance(value, dict | list) and depth:
            for member, own_hint in members_of(value, hint):
                yield from self._texts(member, own_hint, depth - 1)
