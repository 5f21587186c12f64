"""The interface through which the parser renders templates, finds modules and lookups, and reports warnings.

`playbook` may not import the packages that do this work, so the caller passes in an implementation.
"""

from collections.abc import Collection, Iterable, Sequence
from typing import Any, Protocol

lazy from pyplay.base.diagnostics.model import Diagnostic
lazy from pyplay.language.collections.finder import Collections
lazy from pyplay.language.playbook.model import Play, Task


class LoaderServices(Protocol):
    """What the parser needs from the rest of pyplay."""

    @property
    def collections(self) -> Collections:
        """The installed collections, and the collections next to the playbooks."""
        ...

    def warn(self, warning: Diagnostic) -> None:
        """Report a problem that does not stop the run."""
        ...

    def render(self, value: Any, play: Play, task: Task | None) -> Any:
        """Render `value`, such as the name of an import, with what `task` sees without a host. Raises AuthorError."""
        ...

    def add_playbook(self, directory: str) -> None:
        """Register a playbook's `directory`, which may provide plugins and modules."""
        ...

    def add_role(self, directory: str) -> None:
        """Register a role's `directory`, which may provide plugins and modules."""
        ...

    def find_module(self, name: str, task: Task) -> bool | str:
        """Return True if the module `name` exists for `task`. Otherwise return False, or a hint for the user."""
        ...

    def route_module(
        self, name: str, collections: Sequence[str], roles: Sequence[str]
    ) -> tuple[str, Sequence[Diagnostic]]:
        """Return the full name of the module `name`, and the deprecation notices found while resolving it.

        The module is searched in `collections` and in the role directories `roles`. Raises PlaybookError.
        """
        ...

    def is_overridden(self, name: str) -> bool:
        """Whether a user's action plugin overrides the built-in `name`."""
        ...

    def runs_once(self, task: Task) -> bool:
        """Whether the action plugin of `task` asks to run once for all hosts."""
        ...

    def check_group(self, name: str) -> None:
        """Raise PlaybookError unless `group/NAME` is a valid key of `module_defaults`."""
        ...

    def find_lookup(self, name: str) -> bool:
        """Whether there is a lookup for `with_NAME`."""
        ...

    def module_options(self, name: str) -> Collection[str]:
        """Return the options of the built-in module `name`, for hints. Any other module has none."""
        ...

    def known_modules(self) -> Iterable[str]:
        """Return the names of all modules, for suggestions."""
        ...

    def known_lookups(self) -> Iterable[str]:
        """Return the names of all lookups, for suggestions."""
        ...
