"""A task."""

from functools import cached_property
from typing import Any

from pyplay.language.playbook.keywords import INHERITED
from pyplay.language.playbook.model import LoopControl
from pyplay.language.playbook.places import search_path
from pyplay.plugins.api.ansible.playbook.base import ModelView
from pyplay.plugins.api.ansible.playbook.block import Block
from pyplay.plugins.api.ansible.playbook.role import Role

_OMITTED_FROM_DS = ("action", "args", "become_method", "connection", "delay", "poll")
"""The fields that `Task.get_ds` does not list as keywords. In Ansible, "ds" is the task's raw data structure."""


class Task(ModelView):
    """A task. Subclasses set `play` and `_role`."""

    FIELDS = (
        *INHERITED, "name", "action", "args", "async_val", "changed_when", "delay", "failed_when", "loop", "loop_with",
        "notify", "poll", "register", "retries", "tags", "until", "vars", "when",
    )  # fmt: skip

    @cached_property
    def _parent(self) -> Block:
        variables: Any = {} if self.no_log else self._shown(_merge_levels(self.source.block_vars))
        return Block(_play=self.play, _parent=None, _role=self._role, vars=variables)

    @cached_property
    def loop_control(self) -> LoopControl:
        """The task's `loop_control`, not rendered."""
        return self.source.loop_control or LoopControl()

    def __repr__(self) -> str:
        return f"TASK: {self.get_name()}"

    def get_ds(self) -> dict[str, Any]:
        """Return the task as a mapping, with its inherited keywords."""
        fields = super().get_ds()
        keywords = {name: fields[name] for name in fields if name not in _OMITTED_FROM_DS}
        return keywords | {self.action: self.args}

    def get_name(self, include_role_fqcn: bool = True) -> str:
        """Return the name that a banner shows."""
        name = self.name or self.action
        return f"{self._role.get_name(include_role_fqcn)} : {name}" if self._role else name

    def get_include_params(self) -> dict[str, Any]:
        """Return the `vars` of the include statements through which the task was loaded."""
        return self._shown(_merge_levels(self.source.include_params))

    def get_play(self) -> Any:
        """Return the task's play."""
        return self.play

    def get_dep_chain(self) -> list[Role] | None:
        """Return the chain of roles that ends with the task's role, outermost first, or None outside a role."""
        return self._role and [*map(Role, reversed(self.source.role.parents)), self._role]

    def get_search_path(self) -> list[str]:
        """Return the directories in which the task's files are searched."""
        return list(search_path(self.play.source, self.source))


def _merge_levels(levels: Any) -> dict[str, Any]:
    return {name: value for level in levels for name, value in level.items()}
