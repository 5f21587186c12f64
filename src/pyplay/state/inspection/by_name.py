"""Read resources on a host by their names, many in one call.

Every comparison with a host starts here. The callers differ only in the baseline with which they compare the result:

    the plan's observations         before an apply (`apply.worker.comparison_run`)
    the last apply's readings       before and after an apply, and for drift (`state_reader`)
    the intents of a crashed run    during its recovery (`state_reader`)
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, NamedTuple

from pyplay.base.source.shapes import JsonObject, is_list
from pyplay.ledger.resources.model import Resource, ResourceId
from pyplay.state.calls.examine import Terms, examine
from pyplay.state.calls.protocol import TREES, observing_call
from pyplay.state.inspection.trees import TreeState, tree_state
lazy from pyplay.tasks.actions.base import Remote

_MAX_PER_CALL = 10_000


class Found(NamedTuple):
    """A host's answer.

    Attributes:
        resources: Those of the requested resources that the host can read by name.
        trees: The files of each resource whose options have a `tree`, or None if they cannot be read.
        machine: The identity of the machine that answered, if that was requested and a call was made.
    """

    resources: dict[ResourceId, Resource]
    trees: dict[ResourceId, TreeState | None]
    machine: JsonObject


async def read_by_name(
    remote: Remote, options: Mapping[ResourceId, Mapping[str, Any]], *, identify: bool = False
) -> Found:
    """Read each resource in `options` with its read options (see `observing_call`). Raises as `Remote.module` does."""
    found = Found({}, {}, {})
    all_names = list(options)
    for start in range(0, len(all_names), _MAX_PER_CALL):
        names = all_names[start : start + _MAX_PER_CALL]
        finding = await examine(remote, *observing_call(names, options), Terms(identify=identify))
        found.resources.update((resource.id, resource) for resource in finding.resources if resource.id in options)
        reported = finding.result.get(TREES)
        trees = map(tree_state, reported if is_list(reported) else ())  # in the order of the request
        found.trees.update((name, next(trees, None)) for name in names if "tree" in options[name])
        found = found._replace(machine=finding.machine)
    return found
