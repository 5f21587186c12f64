"""Let a rollback log in as today: with the newest revision's connection variables, passwords and host names.

Only the values that differ from those of the old revision are overridden. So a task's own `vars`, or a port that the
playbook detects, keep their effect. The checkout is not asked, since it may be broken.
"""

from collections.abc import Collection, Mapping
from contextlib import suppress
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.language.inventory.model import Inventory
from pyplay.language.templating.templar import Templar
from pyplay.run.project import Project
from pyplay.state.calls.direct_calls import base_directory
from pyplay.state.calls.direct_mode import as_options
from pyplay.tasks.contract.values import variable
from pyplay.tasks.hosts.option_sources import CONNECTION_VARIABLES, defined_names
from pyplay.transport.connection.kinds import BECOME_METHODS
lazy from pyplay.run.request import RunRequest

LOGIN_OPTIONS = (
    "user", "private_key", "connection_password_file", "become_password_file", "ask_pass", "ask_become_pass",
    "ssh_common_args", "ssh_extra_args", "vault_password_file", "vault_id", "ask_vault_pass",
)  # fmt: skip
LOGIN_SETTINGS = ("remote_user", "remote_port", "private_key_file")
_WHO_RUNS_A_TASK = {"ansible_become", *(f"ansible_{each}_user" for each in ("become", *BECOME_METHODS))}
_LOGIN_PASSWORDS = frozenset({"ansible_password", "ansible_ssh_pass", "ansible_ssh_password"})
_PASSWORDS = frozenset(name for name in CONNECTION_VARIABLES if name.endswith(("_pass", "_password")))
_IN_PLAYS = ""


class Logins:
    """The login variables of a revision for `hosts`, read from its `project`. Raises AuthorError."""

    def __init__(self, project: Project, hosts: Collection[str]) -> None:
        plays = [play for _, own in project.load_plays() for play in own]
        variables, basedir = project.new_variables(plays), base_directory(project)
        self.hosts = {host for host in hosts if project.inventory.get_host(host)}
        self.values = {host: _values_in(variables.host_templar(host, basedir)) for host in self.hosts}
        in_plays = (item for play in plays for item in _values_in(variables.templar(None, play)).items())
        self.values[_IN_PLAYS] = {name: value for name, value in in_plays if name in _PASSWORDS}
        self.in_extra_vars = CONNECTION_VARIABLES.intersection(project.extra_vars)


def _values_in(templar: Templar) -> dict[str, Any]:
    """Return the login variables that are set. One that needs a fact or a result stands for no fixed value."""
    values: dict[str, Any] = {}
    for name in defined_names(templar.scope, {}) - _WHO_RUNS_A_TASK:
        values[name] = ...
        with suppress(AuthorError):
            values[name] = variable(templar, name)
    return values


class Today:
    """What has changed about the hosts since a revision. `new_names` has those of the hosts that were renamed."""

    def __init__(self, new_names: Mapping[str, str]) -> None:
        self._new_names = new_names
        self._by_host: dict[str, dict[str, Any]] = {}
        self._extra_vars: dict[str, Any] = {}

    def log_in_as(self, newest: Logins, old: Logins, given: RunRequest) -> None:
        """Override the `old` values with the `newest`. A password that is `given` on the command line replaces both."""
        for host in old.values.keys() & newest.values.keys():
            before, now = old.values[host], dict(newest.values[host])
            if given.become_password_file or given.ask_become_pass:
                now |= dict.fromkeys(_PASSWORDS - _LOGIN_PASSWORDS)
            if given.connection_password_file or given.ask_pass:
                now |= dict.fromkeys(_LOGIN_PASSWORDS)
            changed = {name: now.get(name) for name in before.keys() | now.keys() if before.get(name) != now.get(name)}
            changed = as_options({name: value for name, value in changed.items() if value is not ...})
            self._by_host[host] = changed
            self._extra_vars |= {
                name: changed[name] for name in changed if host == _IN_PLAYS or name in old.in_extra_vars
            }

    def adapt(self, project: Project) -> None:
        """Have `project`, which has not read its inventory yet, reach its hosts as today."""
        project.extra_vars.update(self._extra_vars)
        project.adapt_inventory = self._adapt_inventory

    def _adapt_inventory(self, inventory: Inventory) -> None:
        for old in list(inventory.hosts) if self._new_names else ():
            if old in self._new_names and self._new_names[old] not in inventory.hosts:
                inventory.rename_host(old, self._new_names[old])
        inventory.overrides = {host: values for host, values in self._by_host.items() if values}
