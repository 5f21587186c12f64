"""Check the paths in the `creates` and `removes` of commands, which are all that shows a command's work on its host."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING, NamedTuple

from pyplay.base.diagnostics.errors import BecomeError
from pyplay.calls.examine import Terms, examine
from pyplay.inspection.prober import NotProbed
from pyplay.ledger.machines import is_proven

if TYPE_CHECKING:
    from pyplay.calls.direct_mode import DirectAccess
    from pyplay.ledger.machines import Machine


class CommandPath(NamedTuple):
    """The `path` that the `option` of a command names, which is `creates` or `removes`.

    The path may have wildcards, and is empty if it is secret. `route` is `Step.route` as JSON.
    """

    stack: str
    host: str
    machine: str
    route: str
    task: str
    option: str
    path: str


async def is_done(connect: DirectAccess, command_path: CommandPath, known: Machine | None) -> bool | NotProbed:
    """Whether `command_path` makes its command unnecessary. `known` is the ledger's record of the machine."""
    if not command_path.path:
        return NotProbed("its path is secret", missed=False)
    route = json.loads(command_path.route)
    args = {"argv": ["true"], command_path.option: command_path.path}
    try:
        if not is_proven(known, await connect.identify_to_read(route)):
            return NotProbed("the path was recorded on a different machine", missed=False)
        finding = await examine(connect(route, check_mode=True), "ansible.builtin.command", args, Terms())
    except BecomeError as error:
        return NotProbed(str(error))
    if finding.result.get("failed"):
        return NotProbed(str(finding.result.get("msg")))
    return not finding.result.get("changed")
