"""Remember the inventory sources of each apply, so that a later apply or prune notices when one is missing.

For example, `-i base -i extra` put web1 into the group `db`. With `-i base` alone, web1 is no longer in that play, but
nobody has decided that its database should go. So each of the ledger's claims has a digest of its run's sources, and
the list itself is stored once, under that digest.

If `extra` is still named but cannot be read, no apply may start: it would remove web1 from every list of hosts that
the playbook writes, such as a load balancer's pool.
"""

import hashlib
import os
from collections.abc import Callable, Sequence
from collections.abc import Set as AbstractSet
from pathlib import Path

from pyplay.base.diagnostics.model import Diagnostic, Origin
from pyplay.base.source import inputs
from pyplay.language.inventory.model import LOCALHOST_NAMES
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.codec import dumps
from pyplay.ledger.kinds.run import read_runs
from pyplay.ledger.kinds.sources import SOURCES
from pyplay.ledger.location import root_of
from pyplay.ledger.store.sql import Ledger
from pyplay.scheduler.selection import refreshes_inventory
from pyplay.state.recording.controller.opening import project_of
lazy from pyplay.run.project import Project
lazy from pyplay.state.plan.model.steps import Basis


def sources_of(project: Project) -> tuple[str, ...]:
    """Return the names of the sources that define something. They are the same in every checkout of the project."""
    root = root_of(project.settings, project.request)
    read = {source for source, was_read in project.inventory.parsed.items() if was_read}
    return tuple(sorted({_name_of(source, root) for source in read - project.inventory.empty}))


def _name_of(source: str, root: Path) -> str:
    """Return the name under which `source` is recorded. A path in or near the project is relative to `root`."""
    if not source.startswith("/"):  # as with `-i web1,web2`
        return "(a list of hosts)"
    if source.startswith(("/dev/fd/", "/proc/")):
        return "(a pipe)"
    relative = os.path.relpath(source, root)
    is_far_outside = relative.startswith("../../")
    return source if is_far_outside else relative


def sources_digest(sources: Sequence[str]) -> str:
    """Return the value of `Claim.sources` for `sources`."""
    return hashlib.sha256(dumps(sources).encode()).hexdigest()[:12]


def record_sources(ledger: Ledger, sources: Sequence[str]) -> None:
    """Store `sources` under their digest. Raises LedgerError."""
    SOURCES.edit(ledger, sources_digest(sources), lambda _: list(sources))


def lost_sources(
    project: Project, ledger: Ledger, stack: str, basis: Basis | None = None, *, generated: bool = False
) -> list[Diagnostic]:
    """Return an error for each inventory source that cannot be read now, although an earlier apply read it.

    A playbook may write a missing source itself, and then load it with `meta: refresh_inventory`. By default, the
    sources that it may write get no error. With `generated`, only they get one, so that the apply can wait for them.

    `basis` is that of the plan, which may have been made in another checkout. Raises LedgerError.
    """
    parsed = project.inventory.parsed
    if all(parsed.values()):
        return []
    root = Path(basis.checkout.root) if basis and basis.checkout else root_of(project.settings, project.request)
    owner = basis.project if basis else project_of(project)
    named = {_name_of(source, root) for source in parsed}
    earlier = _sources_of_last_applies(ledger, stack, owner, named)
    errors: list[Diagnostic] = []
    for source, was_read in parsed.items():
        if was_read or _may_be_generated(source, project) != generated:
            continue
        name = _name_of(source, root)
        if any(Path(each).is_relative_to(name) for each in earlier):  # a directory that is gone has lost its files
            message = f"the inventory source {name} cannot be read, although the last apply read it"
            note = "without its hosts and variables, tasks could remove those hosts from pools and access lists"
            hint = (
                "fix the source, and plan again; to go on without it, omit it from -i and the setting `inventory`, "
                "or move it out of the inventory directory"
            )
            errors.append(Diagnostic("lost-inventory", message, Origin(source), notes=(note,), help=hint))
    return errors


def _may_be_generated(source: str, project: Project) -> bool:
    """Whether `source` is missing, but the playbook may write it before a `meta: refresh_inventory`.

    That is assumed if an earlier task names the file, or if all earlier tasks that manage something run locally.
    """
    if inputs.exists(source):
        return False
    is_named, is_local = False, True
    for task in project.loader.tasks.values():
        if refreshes_inventory(task) and (is_named or is_local):
            return True
        is_named |= Path(source).name in str(task.args)
        # The play's `hosts` may be a list. Stripping turns "['localhost']" into "localhost".
        targets = str(task.delegate_to or project.loader.plays[task.play_id].hosts).strip("[('\",)]")
        is_local &= targets in LOCALHOST_NAMES or not traits_of(task.resolved_action).may_manage
    return False


def _sources_of_last_applies(ledger: Ledger, stack: str, owner: str, named: AbstractSet[str]) -> set[str]:
    """Return the sources that the latest applies of `stack`, or of any playbook of the project `owner`, have read.

    The search goes back to the newest apply of `stack` that read no source besides the `named` ones, which this run
    names. The very last apply is not enough. For example, it may have used `-i staging`, and then it cannot tell
    whether this run needs the unreadable source in `-i production`.
    """
    by_digest = {digest: set(names) for digest, names in SOURCES.read_all(ledger).items()}
    sources: set[str] = set()
    for run in reversed(read_runs(ledger)):
        if run.reverts or not (run.stack == stack or run.project == owner):  # `reverts`: a prune, destroy or undo
            continue
        if run.sources is None:  # an old record does not name its list of sources, so count all recorded lists
            return sources.union(*by_digest.values())
        read = by_digest.get(run.sources, set())
        sources |= read
        if run.stack == stack and read and read <= named:
            break
    return sources


def missing_sources(project: Project, ledger: Ledger, digest: str, was_deleted: Callable[[str], bool]) -> str:
    """Return how the project's inventory falls short of the sources with this `digest`, or "".

    `was_deleted` says whether a source was deleted on purpose.
    """
    for source, was_read in project.inventory.parsed.items():
        unread = "" if was_read else "could not be read"
        if problem := project.inventory.incomplete.get(source, unread):
            return f"the inventory source {Path(source).name} {problem}"
    if not digest:  # the sources were not recorded
        return ""
    recorded = set(SOURCES.read(ledger, digest))
    unused = recorded.difference(sources_of(project))
    missing = sorted(source for source in unused if not was_deleted(source))
    return f"the earlier apply used the inventory source {missing[0]}, which is now unused or empty" if missing else ""
