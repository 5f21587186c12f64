"""What surrounds a task when it starts on its host: a terminal, a place for temporary files, and the host's log."""

from __future__ import annotations

from functools import lru_cache
from typing import TYPE_CHECKING

from pyplay.base.dataclass import dataclass
from pyplay.tasks.contract.values import truth
from pyplay.tasks.hosts.option_sources import first, text, texts
from pyplay.transport.connection.kinds import LOGIN_KINDS

if TYPE_CHECKING:
    from pyplay.tasks.hosts.option_sources import OptionSources
    from pyplay.transport.connection.base import ConnectionOptions

_CORE_SSH_ARGS = "-o ControlMaster=auto -o ControlPersist=60s"


@dataclass(frozen=True, slots=True, kw_only=True)
class StartOptions:
    """The settings of these names, or the variables that override them. They need no Runner of their own."""

    use_tty: bool = False  # only over SSH
    pipelining: bool = False
    has_own_login: bool = False  # whether ansible-core would log in for this task; see `fresh_logins`
    remote_tmp: str = "~/.ansible/tmp"
    system_tmpdirs: tuple[str, ...] = ()
    no_target_syslog: bool = False
    syslog_facility: str = "LOG_USER"
    target_log_info: str | None = None


def read_start_options(sources: OptionSources, connection: ConnectionOptions) -> StartOptions:
    """Return the options of a task on this `connection`. Raises PlaybookError for a wrong type."""
    read, settings = sources.variable, sources.settings

    def flag(default: bool, *names: str) -> bool:  # noqa: FBT001  # a setting's value
        return truth(first(read(*names), default), names[0])

    is_ssh = connection.kind in LOGIN_KINDS
    has_ssh_args = "ssh_args" in settings.origins or read("ansible_ssh_args") is not None  # they may be empty
    ssh_args = connection.ssh_args if has_ssh_args else _CORE_SSH_ARGS
    ssh_args += f" {connection.ssh_common_args} {connection.ssh_extra_args}"
    system_tmpdirs = read("ansible_system_tmpdirs")
    return StartOptions(
        use_tty=is_ssh and flag(settings.ssh_use_tty, "ansible_ssh_use_tty"),
        pipelining=flag(settings.pipelining, "ansible_pipelining", "ansible_ssh_pipelining"),
        has_own_login=is_ssh and not _shares_connections(ssh_args),
        remote_tmp=str(read("ansible_remote_tmp") or settings.remote_tmp),
        system_tmpdirs=texts(system_tmpdirs) if system_tmpdirs else settings.system_tmpdirs,
        no_target_syslog=flag(settings.no_target_syslog, "ansible_no_target_syslog"),
        syslog_facility=str(read("ansible_syslog_facility") or settings.syslog_facility),
        target_log_info=text(first(read("ansible_target_log_info"), settings.target_log_info)),
    )


@lru_cache(256)
def _shares_connections(ssh_args: str) -> bool:
    """Whether these arguments make ssh keep its connection for the next command."""
    from pyplay.transport.connection.login.arguments import parse_arguments  # noqa: PLC0415  # only for SSH
    from pyplay.transport.connection.login.config import SshConfigError  # noqa: PLC0415

    try:
        settings = parse_arguments(ssh_args, "ssh_args").settings
    except SshConfigError:  # the login reports it
        return True
    values = {setting.keyword: setting.value.strip('"').lower() for setting in reversed(settings)}
    is_on = all(values.get(keyword, "no") not in ("no", "false") for keyword in ("controlmaster", "controlpersist"))
    return is_on and values.get("controlpath") != "none"
