"""Work out where a host's name leads, without contacting the host.

A *route* maps `connection`, `address`, `port`, `user` and `jump host` to their values. It is what the tasks of a play
use unless they set these themselves.

If web1 has got another address since the run stopped, it may be a new machine on which the finished tasks never ran. So
a checkpoint has the routes, and `resume` asks if one has changed.
"""

from collections.abc import Collection, Iterable, Mapping
from contextlib import suppress
from functools import partial
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.language.templating.omit import OMIT
from pyplay.language.templating.syntax import is_template
from pyplay.tasks.contract.values import variable
from pyplay.transport.connection.base import ConnectionOptions
from pyplay.transport.connection.kinds import KINDS, LOGIN_KINDS
from pyplay.transport.connection.login.config import SshConfigs
from pyplay.transport.connection.login.table import NeedsSsh
from pyplay.transport.connection.login.target import plan_login
lazy from pyplay.language.playbook.model import Play
lazy from pyplay.language.templating.templar import Templar
lazy from pyplay.resume.journal import ProgressJournal

_VARIABLES = {
    "connection": ("ansible_connection",),
    "address": ("ansible_ssh_host", "ansible_host"),
    "port": ("ansible_ssh_port", "ansible_port"),
    "user": ("ansible_ssh_user", "ansible_user"),
    "jump host": ("ansible_ssh_args", "ansible_ssh_common_args", "ansible_ssh_extra_args"),
}
_OPTIONS = {"connection": "connection", "user": "user", "ssh_common_args": "jump host", "ssh_extra_args": "jump host"}


def routes_of(journal: ProgressJournal, hosts: Iterable[str]) -> dict[str, dict[str, str]]:
    """Return the routes of `hosts`, each in the last play that it has begun. One that cannot be told is left out."""
    plays = {host: play for play, matched in journal.plays for host in matched}
    first_play = next(play for _, playbook in journal.playbooks for play in playbook)
    configs, routes = SshConfigs(), dict[str, dict[str, str]]()
    for host in hosts:
        with suppress(AuthorError, NeedsSsh, OSError, ValueError):  # the run reports that when it connects
            routes[host] = _route(journal, host, plays.get(host, first_play), configs)
    return routes


def delegates_of(journal: ProgressJournal) -> set[str]:
    """Return the hosts that tasks have been delegated to, and those that `delegate_to` names."""
    written = (task.delegate_to for task in journal.context.loader.tasks.values())
    return journal.delegates | {str(name) for name in written if isinstance(name, str) and not is_template(name)}


def chosen_parts(options: Collection[str], variables: Collection[str]) -> set[str]:
    """Return the parts of a route that the user has set on purpose with these `options` and extra `variables`."""
    parts = {part for option, part in _OPTIONS.items() if option in options}
    parts |= {part for part, names in _VARIABLES.items() if any(name in variables for name in names)}
    return set(_VARIABLES) if "connection" in parts else parts


def changes(old: Mapping[str, str], new: Mapping[str, str], chosen: Collection[str]) -> str:
    """Return how the route `new` differs from `old`, apart from the `chosen` parts, or "" if it does not."""
    parts = [part for part in _VARIABLES if part not in chosen and old.get(part, "") != new.get(part, "")]
    return ", ".join(f"{part} {old.get(part) or 'none'!r} is now {new.get(part) or 'none'!r}" for part in parts)


def _route(journal: ProgressJournal, host: str, play: Play, configs: SshConfigs) -> dict[str, str]:
    options, settings = journal.context.options, journal.context.settings
    templar = journal.context.variables.templar(host, play, None, connected=False)
    read = partial(_first, templar)
    keyword = {name: templar.resolve(play.keywords.get(name)) for name in ("connection", "port", "remote_user")}
    kind = read(_VARIABLES["connection"], keyword["connection"], options.connection, settings.transport)
    route = {
        "connection": KINDS.get(kind, kind),
        "address": read(_VARIABLES["address"], host),
        "port": read(_VARIABLES["port"], keyword["port"], settings.remote_port),
        "user": read(_VARIABLES["user"], keyword["remote_user"], options.user, settings.remote_user),
    }
    if kind not in LOGIN_KINDS:
        return route
    login = ConnectionOptions(
        host=host,
        address=route["address"],
        port=int(route["port"]) if route["port"] else None,
        user=route["user"] or None,
        ssh_args=read(["ansible_ssh_args"], settings.ssh_args),
        ssh_common_args=read(["ansible_ssh_common_args"], options.ssh_common_args, settings.ssh_common_args),
        ssh_extra_args=read(["ansible_ssh_extra_args"], options.ssh_extra_args, settings.ssh_extra_args),
    )
    target = plan_login(login, configs.get).target
    jumps = ",".join(jump.address for jump in target.jumps)
    return {
        "connection": "ssh",
        "address": target.address,
        "port": str(target.port),
        "user": target.user,
        "jump host": jumps,
    }


def _first(templar: Templar, names: Iterable[str], *defaults: Any) -> str:
    """Return the value of the first of the variables `names` that is set, or else the first of `defaults`."""
    values = [*(variable(templar, name) for name in names), *defaults]
    return next((str.__str__(str(value)) for value in values if value and value is not OMIT), "")
