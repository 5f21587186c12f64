"""What surrounds a task when it starts on its host: a terminal, a place for temporary files, and the host's log."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.connection.kinds import LOGIN_KINDS
from pyplay.contract.values import truth
from pyplay.startup.dataclass import dataclass
from pyplay.tasks.hosts.option_sources import first, text, texts

if TYPE_CHECKING:
    from pyplay.tasks.hosts.option_sources import OptionSources


@dataclass(frozen=True, slots=True, kw_only=True)
class StartOptions:
    """The settings of these names, or the variables that override them. They need no Runner of their own."""

    use_tty: bool = False  # only over SSH
    pipelining: bool = False
    remote_tmp: str = "~/.ansible/tmp"
    system_tmpdirs: tuple[str, ...] = ()
    no_target_syslog: bool = False
    syslog_facility: str = "LOG_USER"
    target_log_info: str | None = None


def read_start_options(sources: OptionSources, kind: str) -> StartOptions:
    """Return the options of a task on a connection of this `kind`. Raises PlaybookError for a wrong type."""
    read, settings = sources.variable, sources.settings

    def flag(default: bool, *names: str) -> bool:  # noqa: FBT001  # a setting's value
        return truth(first(read(*names), default), names[0])

    system_tmpdirs = read("ansible_system_tmpdirs")
    return StartOptions(
        use_tty=kind in LOGIN_KINDS and flag(settings.ssh_use_tty, "ansible_ssh_use_tty"),
        pipelining=flag(settings.pipelining, "ansible_pipelining", "ansible_ssh_pipelining"),
        remote_tmp=str(read("ansible_remote_tmp") or settings.remote_tmp),
        system_tmpdirs=texts(system_tmpdirs) if system_tmpdirs else settings.system_tmpdirs,
        no_target_syslog=flag(settings.no_target_syslog, "ansible_no_target_syslog"),
        syslog_facility=str(read("ansible_syslog_facility") or settings.syslog_facility),
        target_log_info=text(first(read("ansible_target_log_info"), settings.target_log_info)),
    )
