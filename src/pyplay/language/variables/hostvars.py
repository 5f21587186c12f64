"""The magic variable `hostvars`. When a host's variable is read, it is rendered with that host's own variables."""

from collections.abc import Callable, ItemsView, Iterator
from typing import Any, Protocol

from pyplay.language.templating.context import NameView, VarsView
from pyplay.language.templating.lazy import passed_through
from pyplay.language.templating.undefined import Undefined, UndefinedUse, is_failed
from pyplay.language.templating.values import finish, plain
lazy from pyplay.language.inventory.model import Inventory
lazy from pyplay.language.templating.templar import Templar


class HostTemplars(Protocol):
    """The part of the variable manager that `hostvars` needs."""

    @property
    def inventory(self) -> Inventory:
        """The hosts and groups."""
        ...

    def host_templar(self, name: str, basedir: str) -> Templar:
        """Return a templar, which renders templates, for a host outside any play.

        Raises KeyError for an unknown host.
        """
        ...


class _HostView(VarsView):
    """A host's variables. In ansible-core 2.16, one whose template is undefined had the text of that template."""

    def items(self) -> ItemsView[str, Any]:
        """Return the variables. An error for an undefined one names the setting `compat`."""
        return {name: _as_old_form(self[name]) for name in self}.items()


def _as_old_form(value: Any) -> Any:
    """Return `value`. If it or a member of it is undefined, that is marked as an old form."""
    if type(value) is Undefined:
        value.is_old_form = True
    return passed_through(value, _as_old_form)


class _OldHostView(VarsView):
    """A host's variables under `compat = 2.16`, where listing them all does not fail if one is undefined."""

    def __getitem__(self, name: str) -> Any:
        value, old = super().__getitem__(name), self.templar.environment.old
        if old is not None and type(value) is Undefined and not is_failed(value):
            message = f"'{name}' in hostvars is undefined, and not the text of its template ({value.message})"
            old.warn(message, "define that value for the host, or give it a default")
        return value

    def items(self) -> ItemsView[str, Any]:
        """Return the variables. One that cannot be rendered is given as it was written, and is data."""
        return {name: self._value_or_text(name) for name in self}.items()

    def _value_or_text(self, name: str) -> Any:
        try:
            return finish(super().__getitem__(name))
        except UndefinedUse as error:
            if is_failed(error.undefined):
                raise
            return plain(self.templar.scope.get(name))


class HostVars(NameView):
    """Maps host names to their variables. The implicit localhost can be looked up, but iterating does not yield it.

    Each host has its inventory variables, facts, set facts and registered results. It also has the magic variables that
    do not depend on a play. It has no variables of plays, roles or tasks.

    `basedir` is the calling play's directory, whose `group_vars` and `host_vars` apply.

    Source: observed in ansible-core 2.21.
    """

    def __init__(self, manager: HostTemplars, basedir: str, wrap: Callable[[Templar], Templar] | None = None) -> None:
        self._manager, self._basedir, self._wrap = manager, basedir, wrap

    def seen_by(self, wrap: Callable[[Templar], Templar]) -> HostVars:
        """Return a copy that also passes each host's templar through `wrap`, for example to watch what it reads."""
        inner = self._wrap
        return HostVars(self._manager, self._basedir, wrap if inner is None else lambda templar: wrap(inner(templar)))

    def __getitem__(self, name: str) -> VarsView:
        templar = self._manager.host_templar(name, self._basedir)
        view = _OldHostView if templar.environment.settings.gives_old_values else _HostView
        return view(templar if self._wrap is None else self._wrap(templar))

    def __contains__(self, name: object) -> bool:
        return isinstance(name, str) and self._manager.inventory.get_host(name) is not None

    def __iter__(self) -> Iterator[str]:
        return iter(self._manager.inventory.hosts)

    def __len__(self) -> int:
        return len(self._manager.inventory.hosts)

    def name_in_messages(self) -> str:
        """Return the name of this mapping for messages."""
        return "hostvars"

    def __repr__(self) -> str:
        return f"<hostvars of {len(self)} hosts>"


def names_only_a_group(hosts: object, name: str) -> bool:
    """Whether the inventory behind the `hostvars` value `hosts` has a group called `name`, and no such host."""
    return isinstance(hosts, HostVars) and name not in hosts and name in hosts._manager.inventory.groups  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]  # a public method would be visible in templates
