"""Omit from an applied step what it has written below a path of `tempfile`, so that the ledger does not record it."""

import posixpath
from collections.abc import Iterator

from pyplay.base.dataclass import replace
from pyplay.language.playbook.action_table import traits_of
from pyplay.state.plan.model.steps import Step, Verdict
from pyplay.state.plan.model.traits import TEMPORARY_PATH
from pyplay.state.plan.model.values import Pending


def without_temporary_files(done: Step, planned: Step) -> Step:
    """Return `done` without the calls that have written only temporary files.

    What counts is where the host has really written: a path below a temporary directory may lead out of it through a
    link.
    """
    action = traits_of(done.action)
    names = set(_temporary_names(done, planned)) if action.writes_one_file else set[str]()
    if done.verdict is Verdict.FAILURE or not (names or action.name == "tempfile"):
        return done
    calls = tuple(
        call
        for call in done.calls
        if any(names.isdisjoint(path.split("/")) for resource in call.resources for path in resource.writes)
    )
    return replace(done, calls=calls, verdict=done.verdict if calls else Verdict.NONE)


def _temporary_names(done: Step, planned: Step) -> Iterator[str]:
    """Yield the random names that `tempfile` has chosen for the paths among the arguments."""
    for option, value in (planned.arguments or {}).items():
        if isinstance(value, Pending) and value.text.partition("/")[0] == TEMPORARY_PATH:
            # If the plan has `(temporary path)/key` and the apply `/tmp/ansible.x1/key`, the name is `ansible.x1`.
            path = str((done.arguments or {}).get(option))
            below = value.text.removeprefix(TEMPORARY_PATH)
            if path.endswith(below) and (name := posixpath.basename(path.removesuffix(below))):
                yield name
