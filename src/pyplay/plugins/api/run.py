"""What the `ansible.*` modules know of the run."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import Any, Protocol

from pyplay.base.dataclass import dataclass
lazy from pyplay.base.config.options import RunOptions
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.language.collections.finder import Collections
lazy from pyplay.language.templating.secrets import SecretTexts
lazy from pyplay.plugins.api.config import PluginConfig


class PluginFinder(Protocol):
    """Finds the user, collection and built-in plugins of a run."""

    @property
    def collections(self) -> Collections | None:
        """The installed collections."""
        ...

    def function(self, kind: str, name: str) -> Callable[..., Any] | None:
        """Return the filter, test or lookup `name`, or None if there is none."""
        ...

    def names(self, kind: str) -> Iterator[str]:
        """Yield the names of the built-in and the user's plugins of `kind`."""
        ...

    def locate(self, kind: str, name: str, collections: Sequence[str]) -> tuple[str, str] | None:
        """Return the full name and the file of a plugin, or None if there is none. Raises AuthorError."""
        ...


@dataclass(frozen=True, slots=True)
class PluginRun:
    """The argument of a module's `members_for`. `options` is None for a command that runs no playbook."""

    settings: Settings
    options: RunOptions | None
    verbosity: int
    config: PluginConfig
    finder: PluginFinder
    secrets: SecretTexts
    display_class: type
