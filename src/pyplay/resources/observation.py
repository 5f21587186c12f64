"""Query the state of resources on a host, using only their identities."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pyplay.resources.model import ResourceId

OBSERVE = "_ansible_observe"


def request(ids: Iterable[ResourceId]) -> tuple[str, dict[str, Any]]:
    """Return the module and the arguments of a call that observes `ids`.

    If it is examined, it reports a read for each resource that can be observed, with its attributes as `after`.
    """
    return "ansible.builtin.ping", {OBSERVE: [list(each) for each in ids]}
