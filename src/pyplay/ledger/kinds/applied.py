"""One document per saved plan that was applied, named by the plan's fingerprint."""

from __future__ import annotations

from typing import TypedDict

from pyplay.ledger.kinds.base import JsonKind


class AppliedPlan(TypedDict):
    """The `run` that has applied a plan, `who` has started it, and when it `began`."""

    run: str
    who: str
    began: str


APPLIED = JsonKind[AppliedPlan | None]("applied", missing=None)
