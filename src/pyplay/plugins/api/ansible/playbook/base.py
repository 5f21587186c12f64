"""What plays, roles and tasks have in common."""

from types import SimpleNamespace
from typing import Any, ClassVar

from pyplay.language.playbook.keywords import INHERITED
from pyplay.plugins.api.ansible.vars.clean import copy_as_plain

DEFAULTS: dict[str, Any] = {
    **dict.fromkeys(("any_errors_fatal", "become", "delegate_facts", "ignore_errors", "ignore_unreachable"), False),
    "run_once": False, "throttle": 0, "timeout": 0, "tags": (), "when": (), "vars": {},
}  # fmt: skip
"""The values that plugins see for keywords that are not set."""


class ModelView:
    """Wraps `source`, an object of pyplay's model. Attributes that the wrapper lacks are read from `source`."""

    FIELDS: ClassVar[tuple[str, ...]] = ()
    TEMPLATE_ATTRIBUTES = (*INHERITED, "name", "action", "args", "hosts", "tags", "vars", "when")
    _loader: Any
    _variable_manager: Any

    def __init__(self, source: Any) -> None:
        self.source = source

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_") or name == "source":
            raise AttributeError(f"{type(self).__name__}.{name} is not available to plugins in pyplay")
        value = vars(self)[name] = self._shown(self._keyword(name))
        return value

    def __deepcopy__(self, memo: Any) -> Any:
        return self.copy()

    def __repr__(self) -> str:
        return self.get_name()

    def _keyword(self, name: str) -> Any:
        is_in_table = (name in INHERITED or name == "vars") and not hasattr(self.source, name)
        value = self.source.keywords.get(name) if is_in_table else getattr(self.source, name)
        return DEFAULTS.get(name) if value is None else value

    def _shown(self, value: Any) -> Any:
        """Return `value` in the form in which plugins see it. Subclasses override this."""
        return copy_as_plain(value)

    @property
    def _origin(self) -> Any:
        return SimpleNamespace(path=self.source.origin.path, line_num=self.source.origin.line)

    @property
    def _ds(self) -> dict[str, Any]:
        return self.get_ds()

    def copy(self, **changes: Any) -> Any:
        """Return another view of the same object, with the attributes in `changes` replaced."""
        other = object.__new__(type(self))
        vars(other).update(vars(self), **changes)
        return other

    def dump_attrs(self) -> dict[str, Any]:
        """Return all keywords."""
        return {name: getattr(self, name, None) for name in self.FIELDS}

    serialize = dump_attrs

    def get_ds(self) -> dict[str, Any]:
        """Return the keywords that are set, including inherited ones."""
        return {name: value for name in self.FIELDS if (value := getattr(self, name, None))}

    def get_name(self) -> str:
        """Return the name."""
        return self.name

    def get_path(self) -> str:
        """Return `file:line`, or "" for an ad-hoc command."""
        origin = self.source.origin
        return "" if origin is None or origin.path.startswith("<") else f"{origin.path}:{origin.line}"

    def get_vars(self) -> dict[str, Any]:
        """Return the value of the `vars` keyword."""
        return dict(self.vars)

    def get_loader(self) -> Any:
        """Return the file loader."""
        return self._loader

    def get_variable_manager(self) -> Any:
        """Return the variable manager."""
        return self._variable_manager
