"""A *zone* is a network that only some workers can reach. Hosts name theirs in a variable, workers with `--queues`."""

from pyplay.base.source import inputs
from pyplay.tasks.contract.values import variable
from pyplay.transport.connection.login.table import NeedsSsh
from pyplay.transport.connection.open import reason_for_system_ssh
lazy from pyplay.base.config.options import RunOptions
lazy from pyplay.language.templating.templar import Templar
lazy from pyplay.transport.connection.base import ConnectionOptions
lazy from pyplay.transport.connection.login.target import SshTarget

ZONE = "pyplay_zone"
DEFAULT_ZONE = "default"
"""The zone of the controller, and of the hosts and workers that name none."""
ANY_ZONE = ""
"""Stands for the zone of a delegate that only the run can name."""


def zone_of(host_templar: Templar) -> str:
    """Return the zone of a host. Raises AuthorError."""
    return str.__str__(str(variable(host_templar, ZONE) or DEFAULT_ZONE))


def is_planned(options: RunOptions) -> bool:
    """Whether the run makes or applies a plan. Each host's tasks must then stay in one process."""
    return options.planning or not inputs.view().is_live


def check_worker_can_log_in(options: ConnectionOptions, target: SshTarget) -> None:
    """Raise NeedsSsh if only the controller can make this login, because it needs a program or socket there."""
    reason = reason_for_system_ssh(options)
    for keyword, is_used in (
        ("ProxyCommand", target.proxy_command),
        ("ForwardAgent", target.forward_agent and target.agent),
        ("BindAddress", target.bind_address),
    ):
        reason = reason or (f"it uses {keyword}" if is_used else None)
    if reason:
        raise NeedsSsh(reason)


def only_from_controller(host: str, zone: str, reason: str) -> str:
    """Return the message that a host in `zone` has a connection that workers cannot make."""
    return f"{host} is in the zone '{zone}', but only the controller can make its connection: {reason}"
