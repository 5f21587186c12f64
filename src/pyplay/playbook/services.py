"""The services that the playbook loader needs from higher packages: templates, modules, lookups and warnings."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Protocol

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence

    from pyplay.diagnostics.model import Diagnostic
    from pyplay.playbook.model import Task
    from pyplay.source.collections import Collections


class LoaderServices(Protocol):
    """Everything outside the files that parsing a playbook depends on."""

    @property
    def collections(self) -> Collections:
        """The collections beside the playbooks, and those that are installed."""
        ...

    def warn(self, warning: Diagnostic) -> None:
        """Report something that does not stop the run."""
        ...

    def render(self, value: Any, variables: Mapping[str, Any]) -> Any:
        """Return `value`, such as the name of a static import, rendered. Raises AuthorError."""
        ...

    def add_playbook(self, directory: str) -> None:
        """Register a playbook's `directory`, which may provide plugins and modules."""
        ...

    def add_role(self, directory: str) -> None:
        """Register a role's `directory`, which may provide plugins and modules."""
        ...

    def find_module(self, name: str, task: Task) -> bool | str:
        """Return True if `task` can run the module `name`; otherwise False, or a hint on how to get it."""
        ...

    def route_module(
        self, name: str, collections: Sequence[str], roles: Sequence[str]
    ) -> tuple[str, Sequence[Diagnostic]]:
        """Return the full name of a module, and the deprecations found while resolving it.

        It is searched in `collections` and in the directories `roles`. Raises PlaybookError.
        """
        ...

    def is_overridden(self, name: str) -> bool:
        """Whether a user's action plugin overrides the built-in `name`."""
        ...

    def runs_once(self, task: Task) -> bool:
        """Whether the action plugin of `task` asks to run once for all hosts."""
        ...

    def check_group(self, name: str) -> None:
        """Raise PlaybookError if `module_defaults` cannot name this group of modules."""
        ...

    def find_lookup(self, name: str) -> bool:
        """Whether there is a lookup for `with_NAME`."""
        ...

    def known_modules(self) -> Iterable[str]:
        """Return the names of all modules, for suggestions."""
        ...

    def known_lookups(self) -> Iterable[str]:
        """Return the names of all lookups, for suggestions."""
        ...
