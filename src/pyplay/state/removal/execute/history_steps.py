"""Write the removals of a prune, destroy or undo to the history, from which the status is made."""

from collections import defaultdict
from collections.abc import Collection, Generator, Iterable, Sequence
from contextlib import contextmanager

from pyplay.history.attempts import REVERTED
from pyplay.ledger.model import IDENTITY, Key
from pyplay.ledger.resources.kinds import kind_of
from pyplay.run.stack_names import playbooks_of_command
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.plan.model.steps import CONTROLLER
from pyplay.state.removal.common.dispositions import describe
lazy from pyplay.run.console import Console
lazy from pyplay.run.project import Project


class HistorySteps:
    """Writes to the history of `console`, if it has one. `machines` are the names of the ledger's machines.

    Removals are listed like tasks, under the names of the tasks which they revert.
    """

    def __init__(self, console: Console, machines: Collection[str]) -> None:
        self._console = console
        self._machines = machines
        # Set by `reverting`.
        self._playbooks: Sequence[str] = ()
        self._due: dict[str, list[Key]] = {}  # the resources to revert, by host
        self._completed: Collection[Key] = ()

    @contextmanager
    def reverting(
        self,
        project: Project,
        stack: str,
        removals: Sequence[Removal],
        completed: Collection[Key],
        undoes: str,
        *,
        more_hosts: Iterable[str],
    ) -> Generator[None]:
        """Tell the history that the block reverts `stack` on the hosts of `removals`, and on `more_hosts`.

        Afterwards, a host counts as reverted if all its removals are among the `completed` ones by then.
        """
        if self._console.history is None:
            yield
            return
        history = self._console.history()
        if undoes:
            history.journal.add("undoes", undoes)
        self._completed = completed
        self._due = {host: [] for host in more_hosts}
        for removal in removals:
            for claim in (removal.claim, *removal.claims):
                keys = self._due.setdefault(claim.host, [])
                if removal.disposition is not Disposition.KEEP:
                    keys.append(removal.key)
        self._playbooks = history.reverting(playbooks_of_command(project, stack), self._due)
        try:
            yield
        finally:
            self.finish(self._due)

    def finish(self, hosts: Iterable[str]) -> None:
        """Count those of `hosts` as reverted whose removals are all completed, and write the history to the disk."""
        if self._console.history is None:
            return
        history = self._console.history()
        known = (host for host in hosts if host in self._due)
        reverted = [host for host in known if all(key in self._completed for key in self._due[host])]
        for playbook in self._playbooks:
            history.attempts.move(playbook, reverted, REVERTED)
        history.caught_up()

    def add_changes(self, removals: Iterable[Removal]) -> None:
        """Add `removals`, which have changed one machine. Those of the same host and task make one step."""
        steps: defaultdict[tuple[str, str], list[Removal]] = defaultdict(list)
        for removal in removals:
            steps[removal.claim.host, _step_name(removal)].append(removal)
        for group in steps.values():
            self._add_step(group[0], [resource for removal in group for resource in _resources(removal)])

    def add_failure(self, removal: Removal, reason: str) -> None:
        """Add `removal` as a step that has failed."""
        self._add_step(removal, (), f"{describe(removal.entry)}: {reason}")

    def add_left(self, removals: Iterable[Removal]) -> None:
        """Add the changes that an undo does not revert as failed steps. Only the first of each host is named."""
        first_by_host = {removal.claim.host: removal for removal in reversed([*removals])}
        for removal in first_by_host.values():
            what = "this task" if removal.is_action else describe(removal.entry)
            reason = f" ({removal.reason})" if removal.reason else ""
            self._add_step(removal, (), f"undo did not revert {what}{reason}")

    def _host_of(self, removal: Removal) -> str:
        """Return the host under which the history lists `removal`: its machine, or its own name for the controller."""
        is_other_name_of_controller = removal.machine == CONTROLLER and removal.claim.host not in self._machines
        return removal.claim.host if is_other_name_of_controller else removal.machine

    def _add_step(self, removal: Removal, resources: Sequence[tuple[str, str]], failure: str = "") -> None:
        if self._console.history is None:
            return
        host = self._host_of(removal)
        claim = removal.claim
        names = dict.fromkeys((host, removal.machine))  # one name, unless the host is the controller under another
        changes = [(name, *resource) for name in names for resource in resources]
        self._console.history().reverted(host, _step_name(removal), claim.action, changes, failure)


def _step_name(removal: Removal) -> str:
    """Return the name under which the history lists `removal`. It has the name of the task that is reverted."""
    verb = {Disposition.REMOVE: "Remove", Disposition.RESTORE: "Restore"}.get(removal.disposition, "Revert")
    claim = removal.claim
    return verb if claim.secret else f"{verb}: {claim.title or claim.name or claim.action}"


def _resources(removal: Removal) -> list[tuple[str, str]]:
    """Return the kinds and names that the history has for `removal`. A part of a file goes by the file's path."""
    if IDENTITY in removal.entry.secret:
        return [("", "")]
    kind = removal.key.kind
    identity = removal.entry.shown.identity
    belongs_to_file = kind_of(kind).is_part or kind == "acl"
    if not belongs_to_file or not identity.startswith("/"):  # a user's crontab has no path
        return [(kind, identity)]
    path, _, selector = identity.partition("#")
    file = ("path", path.replace("//23", "#"))  # an identity escapes a `#` in the path
    return [file, (kind, selector)] if kind in ("mount", "sysctl") else [file]
