"""One document per machine on which a run with secrets has worked. See `ledger.secret_runs`."""

from collections.abc import Mapping, Sequence
from typing import override

from pyplay.ledger.kinds.base import JsonKind, Stored
from pyplay.ledger.kinds.renaming import Naming, Renaming
from pyplay.ledger.model import Document

type UncheckedFiles = Mapping[str, Sequence[str]]
"""For each stack that was applied since, the digests of the paths of those files that it has not checked."""


class _SecretRunsKind(JsonKind[UncheckedFiles]):
    @override
    def renamed(self, stored: Stored[UncheckedFiles], renaming: Renaming) -> Document:
        """A renamed stack's files count as unchecked, because it may have joined a stack that has others."""
        kept = {stack: files for stack, files in stored.value.items() if renaming.stack(stack) == stack}
        return stored.changed_to(kept)

    @override
    def merged(self, older: Stored[UncheckedFiles], newer: Stored[UncheckedFiles]) -> Document:
        """All files count as unchecked."""
        return newer.with_value({})


SECRET_RUNS = _SecretRunsKind("secret runs", Naming.HOST, missing={})
