"""Tell which section of a play a task belongs to, such as `pre_tasks`."""

from collections.abc import Iterable

from pyplay.language.playbook.addresses import Address, stable_address
from pyplay.language.playbook.model import Block
from pyplay.language.playbook.walk import tasks_of


class Section:
    """The addresses of the tasks in `blocks`, and of all tasks that those include."""

    def __init__(self, blocks: Iterable[Block]) -> None:
        self._prefixes = tuple(Address(stable_address(task.address)).prefix for task in tasks_of(blocks))

    def __contains__(self, address: str) -> bool:
        return stable_address(Address(address).prefix).startswith(self._prefixes)
