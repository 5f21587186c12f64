"""The names and result keys by which a worker talks to `remote.module_utils.examining` on the host.

That code wraps a module call, and adds to its result which resources the call manages. `examine` sends it and reads the
answer. The host reads each kind of resource with a *survey*, a class in `remote.module_utils.resources`.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import field
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.source.shapes import Result, is_list
from pyplay.ledger.machines import digest_of
from pyplay.remote.module_utils.resources.kinds import SURVEYS
lazy from pyplay.ledger.resources.model import Resource, ResourceId

EXAMINERS = "pyplay.remote.module_utils.examining."
SURVEY_PACKAGE = "pyplay.remote.module_utils.resources."

FOR_CHANGES = EXAMINERS + "approval", "pyplay.remote.module_utils.undo.recorder"
"""The modules that the host's wrapper imports only when the call is about to change something."""

# The keys that the host adds to a module's result. `Finding` describes them.
RESOURCES, CONTRADICTED, UNSURE, MACHINE = "_resources", "_contradicted", "_unsure", "_machine"
# The value that RESOURCES may have instead of a list.
AS_APPROVED = "as approved"  # the resources are as the plan has them

IDS = "_ids"
"""The pseudo-argument that records which cloud resources a call has managed. A repeated call acts on no others."""
CANDIDATES = "_candidates"
"""The pseudo-argument with the cloud ids that this task has managed so far (`ids`), and those of others (`taken`).

It keeps two tasks from taking the same instance for theirs.
"""
CERTAIN = "_ansible_certain"
"""The key of a check-mode result that names a value in it, such as `vpc.id`, which the real call will return, too."""
OBSERVE = "_ansible_observe"
"""The pseudo-argument that lists the resources to read. See `observing_call`."""
EACH = "_each"
"""The result key that answers `examine.Terms.each`: for each call its resources, or None if it needs a change."""
TREES = "_trees"
"""The result key with the answers to the read option `tree`, in their order. See `inspection.trees`."""
DIFFERENCES = "_differences"
"""The result key that answers `Terms.differences`: a list of [path, what differs, present attributes]."""
type Check = Callable[[tuple[Resource, ...], Mapping[str, Any]], tuple[Resource, ...]]
"""Takes the resources that a host has reported and the call's result. Returns the valid resources, or raises."""


def surveys_of(kinds: Iterable[str] = SURVEYS) -> tuple[str, ...]:
    """Return the Python modules with which a host reads or undoes resources of these `kinds`, without their tasks."""
    classes = (SURVEYS[kind] for kind in kinds if kind in SURVEYS)  # each as "module.Class"
    return tuple(sorted({SURVEY_PACKAGE + name.partition(".")[0] for name in classes}))


def take_machine_id(result: Result) -> dict[str, str]:
    """Remove the machine id and host key from `result`, and return their digests.

    Only digests are kept, because machine-id(5) advises against storing the id itself.
    """
    values = result.pop(MACHINE, None)
    if not is_list(values):
        return {}
    return {name: digest_of(name, value) for name, value in zip(("id", "host_key"), values, strict=False)}


def observing_call(
    ids: Iterable[ResourceId], read_options: Mapping[ResourceId, Mapping[str, Any]] | None = None
) -> tuple[str, dict[str, Any]]:
    """Return the module name and arguments of a call that reads the state of the resources `ids`.

    The call must be sent with resource reporting turned on. The host then reports a `READ` for each resource that it
    can observe, with the current attributes in `after`.

    A path's `read_options` may have `content: False`, which saves reading the file, and the `inventory` of a directory.
    The host then reports in `contents` what was added to it.
    """
    requests: list[Any] = [[*resource_id, read_options[resource_id] if read_options else {}] for resource_id in ids]
    return "ansible.builtin.ping", {OBSERVE: requests}  # `ping` only carries the code that reads them


@dataclass(frozen=True, slots=True)
class Finding:
    """The outcome of `examine`.

    Attributes:
        result: The module's result, as a regular run would see it.
        resources: The resources that the host reported.
        contradicted: Whether the host's state differed from the approved call. If so, nothing was changed, and
            `resources` describes the actual state.
        secret_options: The options that the module declares as secret, including their aliases.
        unsure: Whether the real call would first change something that the prediction depends on. For example, apt may
            refresh its package lists.
        check: The function that validates the resources of this call.
        machine: The identity of the machine that answered (see `ledger.machines`), if `Terms.identify` requested it.
        is_as_approved: Whether the host just confirmed the approved resources, as `Terms.brief` allows.
        ids: The ids of the cloud resources that the call manages, as far as they exist.
        readable_files: For a probe or a contradiction, whether each file of the call is world-readable.
    """

    result: Result
    resources: tuple[Resource, ...] = ()
    contradicted: bool = False
    secret_options: tuple[str, ...] = ()
    unsure: bool = False
    check: Check | None = None
    machine: Mapping[str, Any] = field(default_factory=dict[str, Any])
    is_as_approved: bool = False
    ids: tuple[str, ...] = ()
    readable_files: Mapping[str, bool] = field(default_factory=dict[str, bool])
