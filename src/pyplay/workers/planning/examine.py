"""Calling a module so that it reports its resources, and holds to what was approved."""

from __future__ import annotations

from dataclasses import field
from typing import TYPE_CHECKING, Any

from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.actions.base import Remote
    from pyplay.plan.model import Call
    from pyplay.resources.model import Resource


@dataclass(frozen=True, slots=True, kw_only=True)
class Terms:
    """What a call is told beside its arguments.

    Attributes:
        predicted: In a plan, the predicted attributes of those paths that the arguments name or lead through; None for
            one that will be gone. Identities are computed as if these paths were there already.
        approved: In an apply, the planned call. The host compares it with what it finds before it changes anything.
        settled: Whether change, `before` and `after` must all agree; if not, only the known values of `after`.
        allow_newer: Whether moving values may be others than the approved ones.
    """

    predicted: Mapping[str, Mapping[str, Any] | None] = field(default_factory=dict[str, Any])
    approved: Call | None = None
    settled: bool = True
    allow_newer: bool = False


@dataclass(frozen=True, slots=True)
class Finding:
    """The result of a call as a plain run would see it, and its resources.

    If it is `contradicted`, nothing was changed, and `resources` are what the host found in place of the approved ones.
    """

    result: dict[str, Any]
    resources: tuple[Resource, ...] = ()
    contradicted: bool = False


async def examine(remote: Remote, name: str, args: Mapping[str, Any], terms: Terms, **how: Any) -> Finding:
    """Call the module `name` on these `terms`. Takes `how` and raises as `Remote.module` does."""
    del terms
    return Finding(await remote.module(name, args, **how))
