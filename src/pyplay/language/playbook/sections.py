"""Tell which section of a play a task belongs to, such as `pre_tasks`."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.language.playbook.addresses import Address, stable_address
from pyplay.language.playbook.walk import tasks_of

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pyplay.language.playbook.model import Block


class Section:
    """The addresses of the tasks in `blocks`, and of all tasks that those include."""

    def __init__(self, blocks: Iterable[Block]) -> None:
        self._prefixes = tuple(Address(stable_address(task.address)).prefix for task in tasks_of(blocks))

    def __contains__(self, address: str) -> bool:
        return stable_address(Address(address).prefix).startswith(self._prefixes)
