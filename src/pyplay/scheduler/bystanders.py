"""Leave some hosts out of a run, although they stay members of their plays."""

from collections.abc import Collection, Sequence

from pyplay.language.playbook.model import Play
from pyplay.scheduler.context import Observer
from pyplay.scheduler.forwarding import ForwardingObserver


class WithoutHosts(ForwardingObserver):
    """Puts `hosts` into no batch. Variables such as `ansible_play_hosts` still have them."""

    def __init__(self, observer: Observer, hosts: Collection[str]) -> None:
        super().__init__(observer)
        self._hosts = hosts

    def play_began(self, play: Play, hosts: Sequence[str]) -> None:
        """Pass on only the hosts that run the play."""
        super().play_began(play, [host for host in hosts if host not in self._hosts])

    def host_order(self, play: Play, hosts: list[str]) -> list[str]:
        """Return the hosts that run the play."""
        return super().host_order(play, [host for host in hosts if host not in self._hosts])
