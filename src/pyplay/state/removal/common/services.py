"""Recognize the resources and removals that concern services, such as unit files and the SSH server."""

from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.model import Key
from pyplay.ledger.resources.kinds import KINDS
from pyplay.state.plan.model.removals import Disposition, Removal


def is_unit_file(key: Key) -> bool:
    """Whether the resource is a file that may define a service."""
    return key.identity.rpartition("/")[0].endswith(("/systemd/system", "/etc/init.d"))


def is_ssh_server(key: Key) -> bool:
    """Whether the resource is the service or the package of an SSH server."""
    names = {"service": ("ssh", "sshd", "dropbear"), "package": ("openssh", "openssh-server", "dropbear")}
    # Drop the architecture of `openssh-server:amd64`, and the suffix of `ssh.service`.
    return key.identity.partition(":")[0].partition(".")[0] in names.get(key.kind, ())


def may_need_server(removal: Removal) -> bool:
    """Whether `removal` may work only while a service runs, as that of a database does."""
    is_third_party = not traits_of(removal.claim.module).name and removal.key.kind not in KINDS
    # An identity that is a path belongs to a file, which can be reverted without any server.
    return is_third_party and not removal.key.identity.startswith("/")


def new_service_state(removal: Removal) -> str | None:
    """Return `started` or `stopped` if `removal` does that to a service."""
    if removal.key.kind != "service" or not removal.changes:
        return None
    if removal.disposition is Disposition.REMOVE:
        return "stopped"
    applied_state = (removal.entry.attributes or {}).get("state")
    former_state = (removal.former or {}).get("state")
    if applied_state is None or applied_state == former_state:
        return None
    return former_state


def starts_service(removal: Removal) -> bool:
    """Whether `removal` starts a service that a task has stopped, or restores one that was running."""
    was_running = removal.key.kind == "service" and (removal.former or {}).get("state") == "started"
    return was_running and (removal.returns or new_service_state(removal) == "started")
