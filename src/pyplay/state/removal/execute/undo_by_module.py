"""Remove or restore a resource by calling the module that manages it.

pyplay knows no general way to remove a user or a database, but the module that made it does. `reverting_call` chooses
the arguments, and `undo_kinds` adds what users and services need.

A module does whatever it is told, so the call is first tried in check mode. It is not made if somebody has changed the
resource since pyplay applied it, or if it would also affect a resource that stays. A third-party module's result is
verified: its check mode must show whether the resource exists, and must find nothing to do after the call.
"""

import hashlib
from collections.abc import Callable, Collection
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.shortening import shorten
from pyplay.base.source import inputs
from pyplay.base.source.shapes import ModuleOptions, ResultView
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.location import project_directory
from pyplay.ledger.model import SENT_FILES
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.ledger.resources.undo_data import UndoData
from pyplay.state.calls.examine import Finding, Terms, examine
from pyplay.state.calls.protocol import IDS
from pyplay.state.plan.model.removals import Disposition, Obstacle, Removal, RemovalAnswer, Status
from pyplay.state.plan.model.steps import Call
from pyplay.state.removal.common.dispositions import lost_as_a_whole
from pyplay.state.removal.common.undo_rules import module_of
from pyplay.state.removal.execute.reverting_call import RevertingCall
lazy from pyplay.tasks.actions.base import Remote

MAX_REASON_LENGTH = 500
_MODIFIED_SINCE = RemovalAnswer(
    Status.LEFT, "the resource was modified after pyplay last applied it", obstacle=Obstacle.CHANGED
)


def failure(result: ResultView) -> RemovalAnswer:
    """Return the outcome of a call that failed."""
    return RemovalAnswer(Status.FAILED, quote=shorten(" ".join(str(result.get("msg")).split()), MAX_REASON_LENGTH))


def with_loss(change: Resource, loss: str) -> Resource:
    """Return `change` with a note in its undo data of what it destroys permanently, if anything."""
    return replace(change, undo_data={**change.undo_data, "loss": loss}) if loss else change


class UndoByModule:
    """The module call that removes or restores one resource.

    `arguments` are those of the last applied call. The attribute `resources` has what this call has changed, or would.
    """

    def __init__(self, removal: Removal, arguments: ModuleOptions, undo_data: UndoData) -> None:
        self._removal = removal
        self._module = module_of(removal.entry, removal.claim)
        self._terms = Terms()
        self._sent = _sent_files(arguments)
        self._blobs = {name: str(project_directory() / path) for name, path in self._sent.items() if path} or None
        recorded = {name: value for name, value in arguments.items() if name != SENT_FILES}
        self._revert = RevertingCall(removal, recorded, undo_data)
        self.resources: tuple[Resource, ...] = ()

    async def run(
        self, remote: Remote, leaving: Collection[ResourceId], save: Callable[[Resource], None], *, check: bool
    ) -> RemovalAnswer:
        """Try the call in check mode, and then make it for real unless `check` is set.

        `leaving` holds all resources that are being removed. If the call would affect a resource outside that set, the
        call is not made. `save` gets the change before it is made.
        """
        names = ", ".join(self._revert.unrestorable)
        note = f"cannot be undone: the previous {names} cannot be restored" if names else ""
        if not self._revert.options:  # there is nothing to revert, or no option that could
            return RemovalAnswer(Status.LEFT if note else Status.GONE, note)
        for blob, path in self._sent.items():
            if reason := _why_not_sendable(blob, path):
                return RemovalAnswer(Status.FAILED, quote=reason, obstacle=Obstacle.REFUSED)

        probe = await self._probe(remote)
        if (outcome := await self._outcome_without_call(remote, probe, leaving)) is not None:
            if outcome.status is Status.GONE and self._is_saved_without_change(probe):
                save(self._change_among(probe.resources))
            return outcome
        self.resources = probe.resources
        if check:
            return RemovalAnswer(Status.DONE, note, loss=self._loss())

        save(self._change_among(probe.resources))
        # The host makes the real call only if it still does what the probe has shown.
        approved = Call(module=self._module, args=self._revert.arguments, changed=True, resources=probe.resources)
        finding = await self._call(remote, self._revert.arguments, approved)
        if finding.contradicted:  # the host has refused the call
            return _MODIFIED_SINCE
        if finding.result.get("failed"):
            return failure(finding.result)
        if self._relies_on_check_mode and (await self._call(remote, self._revert.arguments)).result.get("changed"):
            return RemovalAnswer(Status.FAILED, quote="the module reported success, but the resource still exists")
        # The undo data has "file" if a third-party module has edited a file. Only the real call shows those edits.
        if any("file" in each.undo_data for each in finding.resources if each.id == self._removal.key.id):
            save(self._change_among(finding.resources))
        return await self._conclude(remote, finding, RemovalAnswer(Status.DONE, note))

    async def _probe(self, remote: Remote) -> Finding:
        """Try the call in check mode."""
        return await self._call(remote, self._revert.arguments)

    def _is_saved_without_change(self, probe: Finding) -> bool:
        """Whether an undo needs the state in `probe`, although the call has nothing to do."""
        del probe
        return False

    async def _conclude(self, remote: Remote, finding: Finding, outcome: RemovalAnswer) -> RemovalAnswer:
        """Do what the resource's kind needs after the successful call in `finding`, and return the final `outcome`."""
        del remote, finding
        return outcome

    async def _outcome_without_call(
        self, remote: Remote, probe: Finding, leaving: Collection[ResourceId]
    ) -> RemovalAnswer | None:
        """Return the outcome if the real call is unnecessary or unsafe, or None if it is to be made."""
        outcome = self._reason_to_skip(probe, leaving)
        # With `if_unchanged`, the resource is reverted only if its original call would change nothing now.
        if outcome is None and self._removal.rule.if_unchanged and not (self._removal.force or self._revert.recreates):
            outcome = await self._reason_if_changed(remote)
        if outcome is not None and outcome.status is Status.GONE and self._relies_on_check_mode:
            return await self._outcome_if_gone(remote)
        return outcome

    async def repeat(self, remote: Remote, **options: Any) -> RemovalAnswer:
        """Make the call whether or not it changes an attribute, with further `options`."""
        result = await remote.module(
            self._module, self._revert.arguments | options, check_mode=False, blobs=self._blobs
        )
        return failure(result) if result.get("failed") else RemovalAnswer(Status.DONE)

    async def _call(self, remote: Remote, args: ModuleOptions, approved: Call | None = None) -> Finding:
        """Call the module, and offer it the files of the recorded call. Only an `approved` call changes anything."""
        terms = replace(self._terms, approved=approved)
        return await examine(remote, self._module, args, terms, check_mode=approved is None, blobs=self._blobs)

    def _loss(self) -> str:
        """Return what the call destroys permanently, or ""."""
        removal = self._removal
        if removal.disposition is not Disposition.REMOVE:
            return ""
        return lost_as_a_whole(removal, self._revert.recorded) or kind_of(removal.key.kind).lost_by_removal

    def _as_recorded(self, resources: Collection[Resource]) -> Collection[Resource]:
        """Return `resources`. Those into which a changed description has split the recorded grant get its name."""
        own = self._removal.key.id
        if not self._removal.rule.only_with or any(resource.id == own for resource in resources):
            return resources
        role = ":" + own.identity.rpartition(":")[2]
        return [replace(each, id=own) if each.id.identity.endswith(role) else each for each in resources]

    def _change_among(self, resources: Collection[Resource]) -> Resource:
        """Return the change of the removal's own resource. A service that is only stopped counts as removed, too."""
        change = next(resource for resource in self._as_recorded(resources) if resource.id == self._removal.key.id)
        if self._removal.disposition is Disposition.REMOVE:
            return with_loss(replace(change, after=None), self._loss())
        return replace(change, after={**(change.before or {}), **(change.after or {})})

    async def _reason_if_changed(self, remote: Remote) -> RemovalAnswer | None:
        """Try the original call in check mode. Return None if the resource is still as that call left it."""
        result = (await self._call(remote, self._revert.recorded)).result
        if result.get("failed") or result.get("skipped"):
            return failure(result)
        return _MODIFIED_SINCE if result.get("changed") else None

    @property
    def _relies_on_check_mode(self) -> bool:
        """Whether this is a removal for which only a third-party module's check mode tells if the resource exists."""
        is_removal = self._removal.disposition is Disposition.REMOVE
        return is_removal and traits_of(self._module).is_third_party and IDS not in self._revert.arguments

    async def _outcome_if_gone(self, remote: Remote) -> RemovalAnswer:
        """Confirm that the resource is gone: the call that made it must then have something to do."""
        result = (await self._call(remote, self._revert.recorded)).result
        if self._removal.claim.present and not any(map(result.get, ("changed", "failed", "skipped"))):
            return RemovalAnswer(Status.LEFT, "the module's check mode does not report whether the resource exists")
        return RemovalAnswer(Status.GONE)

    def _reason_to_skip(self, probe: Finding, leaving: Collection[ResourceId]) -> RemovalAnswer | None:
        """Return the outcome if the `probe` shows that the call is unnecessary or unsafe; otherwise None."""
        removal = self._removal
        resources = self._as_recorded(probe.resources)
        target = next((resource for resource in resources if resource.id == removal.key.id), None)
        # The ledger has the resource as existing, but the host does not have it.
        if target is not None and target.before is None and removal.entry.attributes is not None:
            return _not_restorable_yet("it no longer exists") if removal.returns else RemovalAnswer(Status.GONE)
        if probe.result.get("failed") or probe.result.get("skipped"):
            return self._outcome_of_failed_probe(probe.result)
        if not probe.result.get("changed"):  # the call would do nothing
            # The package manager has several versions of this package, as with kernels, and the call removes none.
            if target is not None and "side_by_side" in (target.before or ()):
                return RemovalAnswer(Status.LEFT, "several versions are installed side by side")
            return RemovalAnswer(Status.GONE)
        affects_others = any(_is_affected(resource) and resource.id not in leaving for resource in resources)
        if target is None or affects_others:
            return RemovalAnswer(Status.LEFT, "the module would also change another resource")
        return self._reason_to_leave(target)

    def _outcome_of_failed_probe(self, result: ResultView) -> RemovalAnswer:
        """Return the outcome for a call whose module has failed in check mode, or has skipped the call."""
        removal = self._removal
        failed = replace(failure(result), obstacle=Obstacle.REFUSED)
        # `only_with` marks a resource such as a database grant. If its table or database does not exist, the grant is
        # gone, too. That guess is safe: if the grant does remain, the server refuses to drop its role.
        if removal.rule.only_with and not removal.returns and "does not exist" in failed.quote:
            return RemovalAnswer(Status.GONE)
        # An undo that restores a resource or an earlier version may succeed once it has restored something else.
        if removal.returns or (removal.former and removal.rule.roll_back):
            return _not_restorable_yet(failed.quote)
        return failed

    def _reason_to_leave(self, target: Resource) -> RemovalAnswer | None:
        """Return the outcome if the present state of the probed resource `target` forbids the call; otherwise None."""
        removal = self._removal
        # The host has marked this as the only firewall rule that lets pyplay in.
        if "admits_login" in target.undo_data and not removal.force:
            return RemovalAnswer(Status.LEFT, "no other rule admits pyplay's SSH connection", obstacle=Obstacle.CHANGED)
        observed = target.before or {}
        former = removal.former or {}
        # An undo is to recreate the resource, but the host has one of that name which the call would alter.
        if self._revert.recreates and observed and removal.rule.same:
            return RemovalAnswer(Status.LEFT, "a different resource with this name now exists")
        if removal.force:
            return None
        for name, expected in self._revert.expected.items():
            # An attribute that is already back at its former value is no obstacle.
            if name in observed and observed[name] not in (expected, former.get(name)):
                return _MODIFIED_SINCE
        return None


def _sent_files(arguments: ModuleOptions) -> dict[str, str | None]:
    """Return the project's files that a recorded call sent to the host: by blob name, the path if it is known."""
    sent: dict[str, str | None] = dict(arguments.get(SENT_FILES, {}))
    if blob := arguments.get("_content"):  # older releases recorded only the blob's name
        sent.setdefault(blob, None)
    return sent


def _why_not_sendable(blob: str, path: str | None) -> str:
    """Return why the file of the project at `path` cannot be sent again as `blob`, or "" if it can."""
    if path is None:
        return "the task's source file was encrypted or not recorded; use a task to revert the resource"
    try:
        with inputs.open_bytes(project_directory() / path) as stream:
            if not blob.startswith("sha1:"):
                return ""
            content = inputs.read_rest(stream)
    except OSError as error:
        return f"the source file {path} cannot be read: {error.strerror or error}; restore that file"
    if blob != f"sha1:{hashlib.sha1(content, usedforsecurity=False).hexdigest()}":
        return f"the source file {path} has changed since the apply; restore the applied version"
    return ""


def _not_restorable_yet(quote: str) -> RemovalAnswer:
    """Return the outcome for a resource that can be restored only after another one, as a line after its file."""
    return RemovalAnswer(Status.LEFT, "cannot be undone", quote=quote, obstacle=Obstacle.MISSING)


def _is_affected(resource: Resource) -> bool:
    """Whether a call changes `resource`. For an implied one, only a removal counts."""
    if resource.implied:  # a user's own group does not count, since `UndoUser` restores it
        return resource.change is Change.REMOVE and resource.id.kind != "group"
    return resource.changes
