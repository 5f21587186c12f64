"""Make a digest of what the user supplied to a plan: files, extra variables, the environment and external lookups.

The time, random values and what hosts report are no inputs. Neither is the checkout's location, so that two CI jobs
get the same digest for one revision.
"""

import hashlib
import os
from collections.abc import Iterator
from typing import Any

from pyplay.base.config.settings import SETTINGS
from pyplay.state.plan.model.snapshot import CLOCK, CONTENT, VARIABLE, records_of
lazy from pyplay.state.plan.model.records import Proposal

_EXTERNAL_ANSWERS = ("lookup", "inventory")
"""The kinds of record that hold the output of a program, a server or a plugin."""


def inputs_digest(proposal: Proposal) -> str:
    """Return the digest of the inputs of `proposal`. It is not keyed, and so must not be stored as it is."""
    return hashlib.sha256(ascii(sorted(set(_inputs(proposal)))).encode()).hexdigest()


def _inputs(proposal: Proposal) -> Iterator[tuple[Any, ...]]:
    snapshot = proposal.snapshot
    basis = proposal.plan.ledger
    records = snapshot.records
    root = (basis.checkout.root if basis and basis.checkout else snapshot.directory).rstrip("/") + "/"

    def name_of(path: str) -> str:
        """Return `path` relative to the project, or "" for a file outside it, which may have a temporary name."""
        absolute = os.path.normpath(path if path.startswith("/") else f"{snapshot.directory}/{path}")
        return absolute.removeprefix(root) if absolute.startswith(root) else ""

    # The snapshot also has files that were not used, so the options that choose among them count, too.
    extra_vars = ["@" + name_of(text[1:]) if text.startswith("@") else text for text in proposal.options["extra_vars"]]
    yield "extra_vars", *extra_vars
    yield "playbooks", *map(name_of, proposal.options["playbooks"])
    yield "sources", *((basis and basis.sources) or ())
    for path, digest in snapshot.digests().items():
        yield CONTENT, name_of(path), digest
    controller_variables = {"HOME", *(name for row in SETTINGS for name in (row.own_env, *row.env))}
    for name, value in records_of(records, VARIABLE):
        if value is not None and name not in controller_variables:
            yield VARIABLE, name, value
    for question, answer in records_of(records, "prompt"):
        yield "prompt", question, answer
    for key, answer in records.items():
        kind, _, _ = key.partition(" ")
        if kind in _EXTERNAL_ANSWERS and f"{CLOCK} {key}" not in records:
            yield kind, answer  # without the key, which names a host and so depends on `--limit`
