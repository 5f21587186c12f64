"""What `synchronize` sends and deletes. rsync reports no resources, so its own list stands for them."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.base.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Mapping


@dataclass(frozen=True, slots=True, kw_only=True)
class Transfer:
    """The outcome of one dry run of rsync.

    Attributes:
        source: The absolute `src` if that is on the controller, and otherwise "".
        dest: The `dest` that was examined.
        sent: The names that are created or updated, each with a digest of its source if that is on the controller.
        deleted: The names that are deleted.
        is_source_final: Whether no earlier task may write the source.
        is_dest_final: Whether no earlier task may write the destination.
    """

    source: str
    dest: str
    sent: Mapping[str, str]
    deleted: tuple[str, ...]
    is_source_final: bool = False
    is_dest_final: bool = False

    @property
    def changes(self) -> bool:
        """Whether rsync has anything to do."""
        return bool(self.sent or self.deleted)
