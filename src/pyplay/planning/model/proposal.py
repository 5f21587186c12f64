"""A proposal bundles a plan with everything needed to show and apply it. It is what a plan file contains."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.planning.model.snapshot import Snapshot
    from pyplay.planning.model.steps import Plan
    from pyplay.source.shapes import JsonObject


@dataclass(frozen=True, slots=True, kw_only=True)
class Proposal:
    """A plan as it is presented to the user for approval.

    Attributes:
        plan: The steps.
        document: The plan as displayed, without secrets.
        options: The command-line options that the plan was made with, by parameter name. They contain no password.
        snapshot: The files and other inputs that the plan read on the controller.
        fingerprint: If the proposal was read from a file, a digest that is the same for all copies of that file.
    """

    plan: Plan
    document: JsonObject
    options: Mapping[str, Any]
    snapshot: Snapshot
    fingerprint: str = ""
