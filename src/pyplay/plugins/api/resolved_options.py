"""The base of the plugins in a network device's session."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.plugins.api.ansible.plugins import AnsiblePlugin

if TYPE_CHECKING:
    from collections.abc import Mapping


class ResolvedOptions(AnsiblePlugin):
    """A plugin that gets the values of its options for each task. Some use `_options` as the dict that it is."""

    _options: Any
    _definitions: Mapping[str, Any]

    def set_options(
        self, task_keys: Any = None, var_options: Any = None, direct: Mapping[str, Any] | None = None
    ) -> None:
        """Take from `direct` the options that the plugin documents."""
        del task_keys, var_options
        self._options.update((name, value) for name, value in (direct or {}).items() if name in self._definitions)

    def get_option(self, option: str, hostvars: Any = None) -> Any:
        """Return the value of an option. Raises KeyError."""
        del hostvars
        return self._options[option]

    def get_options(self, hostvars: Any = None) -> dict[str, Any]:
        """Return all options."""
        del hostvars
        return dict(self._options)

    def set_option(self, option: str, value: Any) -> None:
        """Set one option."""
        self._options[option] = value

    def has_option(self, option: str) -> bool:
        """Whether there is an option of that name."""
        return option in self._options

    @property
    def option_definitions(self) -> Any:
        """The documented option definitions."""
        return self._definitions
