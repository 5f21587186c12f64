"""The variables of a play, its roles and a task. `precedence` defines their order.

A role sees the defaults, variables and parameters of its parent roles. It also sees the defaults and variables of its
dependencies. All tasks of a play see the defaults and variables of the play's roles.

An entry in `roles` or `dependencies` may have a `vars` key. In the role's own tasks, these *entry variables* override
all role variables. In the tasks of the role's dependencies, they rank below the role's variables.

A *layer* is one mapping of variables. Layers are searched in order instead of being merged.

Source: Ansible documentation, "Understanding variable precedence". Which roles see whose variables was observed in
ansible-core 2.21.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.source.combining import combine_layers
lazy from pyplay.language.playbook.model import Play, Role, Task

type Values = Mapping[str, Any]


@dataclass(frozen=True, slots=True)
class RoleLayers:
    """The variables that a role and its dependencies expose to all tasks of the play."""

    role: Role
    vars: tuple[Values, ...]
    defaults: tuple[Values, ...]


def role_layers(play: Play) -> tuple[RoleLayers, ...]:
    """Return the layers that the play's roles expose to all of the play's tasks, last role first.

    Roles without variables are left out, so that they do not slow down lookups.
    """
    every_role = (
        RoleLayers(
            role,
            tuple(_non_empty(_own_and_dependencies(role, "vars"))),
            tuple(_non_empty(_own_and_dependencies(role, "defaults"))),
        )
        for role in reversed(play.roles)
        if role.public
    )
    return tuple(layers for layers in every_role if layers.vars or layers.defaults)


@dataclass(frozen=True, slots=True)
class StaticVars:
    """The variables that are written in the playbook for `task` in `play`, and so are the same on every host.

    Each method returns the mappings of one precedence level, highest precedence first. `roles` is the result of
    `role_layers`.

    `merging` is true if `hash_behaviour` is `merge`. Even then, the variables of a task and its blocks replace each
    other instead of merging. The same goes for the variables of nested includes.

    Source: observed with ansible-core 2.21.
    """

    extra_vars: Values
    play: Play | None
    task: Task | None
    roles: Sequence[RoleLayers]
    merging: bool = False

    def include_params(self) -> Iterable[Values]:
        """Return the `vars` of the dynamic includes through which the task was loaded."""
        params = self.task.include_params[::-1] if self.task else ()
        return (_flatten(params),) if self.merging else params

    def role_params(self) -> Iterable[Values]:
        """Return the parameters of the task's role and of its parents."""
        role = self._role
        return [owner.params for owner in (role, *role.parents)] if role else ()

    def task_vars(self) -> Iterable[Values]:
        """Return the task's own variables."""
        return (self.task.vars,) if self.task else ()

    def block_vars(self) -> Iterable[Values]:
        """Return the variables of the blocks and static imports around the task."""
        if self.task is None:
            return ()
        blocks = self.task.block_vars[::-1]
        if not self.merging:
            return blocks
        return ({name: value for name, value in _flatten(blocks).items() if name not in self.task.vars},)

    def role_vars(self) -> Iterable[Values]:
        """Return the variables of the task's role, then those of the play's other roles."""
        role = self._role
        other_roles_layers = [values for other in self.roles if other.role is not role for values in other.vars]
        return (*_role_vars(role), *other_roles_layers) if role else other_roles_layers

    def play_vars(self) -> Iterable[Values]:
        """Return the play's own variables."""
        return (self.play.vars,) if self.play else ()

    def role_defaults(self) -> Iterable[Values]:
        """Return the defaults of the task's role, then those of the play's other roles."""
        role = self._role
        other_roles_layers = [values for other in self.roles if other.role is not role for values in other.defaults]
        return (*_role_defaults(role), *other_roles_layers) if role else other_roles_layers

    @property
    def _role(self) -> Role | None:
        return self.task.role if self.task else None


def _flatten(layers: Sequence[Values]) -> Values:
    """Flatten `layers` (highest precedence first) into one, without merging nested mappings."""
    return combine_layers(reversed(layers), merging=False)


def _role_vars(role: Role) -> Iterator[Values]:
    yield from _own_and_dependencies(role, "vars")
    for parent in role.parents:
        yield parent.vars
        yield parent.entry_vars


def _role_defaults(role: Role) -> Iterator[Values]:
    yield role.defaults
    for parent in role.parents:
        yield parent.defaults
    for dependency in reversed(role.dependencies):
        yield from _own_and_dependencies(dependency, "defaults")


def _own_and_dependencies(role: Role, attribute: str) -> Iterator[Values]:
    """Yield the `vars` or `defaults` of `role`, and then of its dependencies, highest precedence first."""
    yield getattr(role, attribute)
    for dependency in reversed(role.dependencies):
        yield from _own_and_dependencies(dependency, attribute)


def _non_empty(layers: Iterable[Values]) -> Iterator[Values]:
    return (layer for layer in layers if layer)
