"""Flatten a parsed play into the list of blocks that the scheduler runs.

The order is pre_tasks, roles, tasks, post_tasks. Handlers are flushed three times: after pre_tasks, after tasks, and
after post_tasks.

Source: the Ansible documentation, "Playbook execution".
"""

from pyplay.language.playbook.model import Block, Play
from pyplay.language.playbook.roleparse import compile_role, role_handlers

__all__ = ["compile_handlers", "compile_play", "compile_role", "role_handlers"]


def compile_play(play: Play) -> list[Block]:
    """Return the blocks of a play in the order in which they run, with the points at which handlers are flushed."""
    first, second, third = (Block(tasks=[task]) for task in play.flush_points)
    roles = [block for role in play.roles if not role.imported for block in compile_role(role)]
    return [*play.pre_tasks, first, *roles, *play.tasks, second, *play.post_tasks, third]


def compile_handlers(play: Play) -> list[Block]:
    """Return the handlers of a play, in order.

    The handlers of the roles in `roles` come first, then the play's own, and then the handlers of imported roles.
    """
    sections: tuple[list[Block], list[Block]] = ([], [])
    for role in play.roles:
        sections[role.imported].extend(role_handlers(role))
    return [*sections[False], *play.handlers, *sections[True]]
