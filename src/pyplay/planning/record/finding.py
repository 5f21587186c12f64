"""What a module call has reported about its resources (see `examine`)."""

from __future__ import annotations

from dataclasses import field
from typing import TYPE_CHECKING, Any, TypeAlias

from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

    from pyplay.ledger.resources.model import Resource
    from pyplay.source.shapes import Result

Check: TypeAlias = "Callable[[tuple[Resource, ...], Mapping[str, Any]], tuple[Resource, ...]]"


@dataclass(frozen=True, slots=True)
class Finding:
    """The outcome of `examine`.

    Attributes:
        result: The module's result, as a plain run would see it.
        resources: The resources that the host reported.
        contradicted: Whether the host's state differed from the approved call. If so, nothing was changed, and
            `resources` describes the actual state.
        secret_options: The options that the module declares as secret, including their aliases.
        unsure: Whether the real call would first change something that the prediction depends on. For example, apt may
            refresh its package lists.
        check: The function that validates the resources of this call.
        machine: The machine identity of the machine that answered (see `ledger.machines`), if `Terms.identify` asked
            for it.
        is_as_approved: Whether the host just confirmed the approved resources, as `Terms.brief` allows.
        ids: The ids of the cloud resources that the call manages, as far as they exist.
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
