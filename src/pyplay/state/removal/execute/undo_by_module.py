"""Remove or restore a resource by calling the module that manages it, as the module's `undo` table describes.

pyplay knows no general way to remove a user or a database, but the module that made it does. With `undo: {remove:
{state: absent}}`, the recorded call `{name: app}` is repeated as `{name: app, state: absent}`.

A module does whatever it is told, so the call is first tried in check mode. It is not made if somebody has changed the
resource since pyplay applied it, or if it would also affect a resource that stays. A third-party module's result is
verified: its check mode must show whether the resource exists, and must find nothing to do after the call.

An undo restores a removed resource in the same way: with its former version or attributes, or else by repeating the
call that made it.
"""

import hashlib
import re
from collections.abc import Callable, Collection, Mapping, Sequence
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.shortening import shorten
from pyplay.base.source import inputs
from pyplay.base.source.shapes import ModuleOptions, ResultView, is_list
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.drift import groups_of
from pyplay.ledger.location import project_directory
from pyplay.ledger.model import ENVIRONMENT, SENT_FILES, Unreadable
from pyplay.ledger.resources.declarations import Declaration
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import Attributes, Change, Resource, ResourceId, text_digest
from pyplay.ledger.resources.undo_data import UndoData
from pyplay.state.calls.examine import Finding, Terms, examine
from pyplay.state.calls.protocol import IDS
from pyplay.state.plan.model.removals import Disposition, Obstacle, Removal, RemovalAnswer, Status
from pyplay.state.plan.model.steps import Call
from pyplay.state.removal.common.dispositions import lost_as_a_whole
from pyplay.state.removal.common.undo_rules import module_of
lazy from pyplay.tasks.actions.base import Remote

MAX_REASON_LENGTH = 500
_MAX_WARNINGS = 5
_MODIFIED_SINCE = RemovalAnswer(
    Status.LEFT, "the resource was modified after pyplay last applied it", obstacle=Obstacle.CHANGED
)
_DERIVED_ATTRIBUTES = frozenset({"live", "persistent", "modified"})
"""Attributes that are derived from another attribute, and have no option of their own."""


def failure(result: ResultView) -> RemovalAnswer:
    """Return the outcome of a call that failed."""
    return RemovalAnswer(Status.FAILED, quote=shorten(" ".join(str(result.get("msg")).split()), MAX_REASON_LENGTH))


def with_loss(change: Resource, loss: str) -> Resource:
    """Return `change` with a note in its undo data of what it destroys permanently, if anything."""
    return replace(change, kept={**change.kept, "loss": loss}) if loss else change


def creating_call(
    declaration: Declaration, removal: Removal, calls: Sequence[ModuleOptions], place: str | None
) -> ModuleOptions | RemovalAnswer:
    """Return the recorded call that has created the resource, narrowed to it. If none is safe to revert, say why.

    Two calls that name the same resource may reach different servers, as through two sockets. `place` is the recorded
    digest of the server on which the resource was created. If none is recorded, all `calls` must reach the same one.
    """
    # `declaration.place` lists the options that choose the server, each in the form `NAME|ALIAS=DEFAULT`.
    places = [declaration.place_digest(call, call.get(ENVIRONMENT, {})) for call in calls]
    is_unambiguous = place in places if place else len(set(places)) == 1
    is_located = not declaration.place or is_unambiguous
    call = calls[places.index(place) if place in places else 0]
    identity = removal.key.identity
    if declaration.file:  # a part of a file has the identity `FILE#NAME`
        identity = identity.partition("#")[2]
    single_call = declaration.single_calls(call).get(identity)
    reason = ""
    if not is_located:
        options = (option.partition("=")[0].partition("|")[0] for option in declaration.place)
        reason = f"the task that created it may have had another value for one of {', '.join(options)}"
    elif unknown := declaration.unknown_options(call):
        reason = f"with the option {', '.join(unknown)}, the module may remove more than the task created"
    # The call lists several resources, and cannot be narrowed to this one.
    elif single_call is None and declaration.lists:
        reason = "it stands for several resources, and some may have existed before"
    if reason and not (removal.force or removal.returns):
        return RemovalAnswer(Status.LEFT, f"cannot be undone: {reason}", obstacle=Obstacle.CHANGED)
    return single_call or call


class UndoByModule:
    """The module call that removes or restores one resource.

    `arguments` are those of the last applied call. The attribute `resources` has what this call has changed, or would.

    Three sets of attributes are compared here. `altered` holds the values that pyplay's changes have set, `former` the
    values from before those changes, and `applied` the state that the ledger has now.

    `user_directories` is given if the call restores a removed user; see `Terms`. The host's warnings are then reported.
    """

    def __init__(
        self,
        removal: Removal,
        arguments: ModuleOptions,
        undo_data: UndoData,
        user_directories: Mapping[str, str] | None = None,
    ) -> None:
        self._user_directories = user_directories
        self._removal = removal
        self._undo_data = undo_data
        self._kind = kind_of(removal.key.kind)
        self.resources: tuple[Resource, ...] = ()
        self._module = module_of(removal.entry, removal.claim)
        rule = removal.rule
        former = removal.former or {}
        applied = removal.entry.attributes or {}
        altered = undo_data.get("altered", applied)
        # Whether the resource was removed, and this call is part of an undo that creates it again.
        self._is_absent = removal.returns and removal.entry.attributes is None
        # What the host must still show. Any other value is somebody's later change, which is not reverted.
        # `rule.same` names the attributes that tell the resource from a later one of the same name.
        self._expected = {name: applied[name] for name in rule.same if name in applied}
        self._sent = _sent_files(arguments)
        blobs = {name: str(project_directory() / path) for name, path in self._sent.items() if path}
        self._blobs = blobs or None
        arguments = {name: value for name, value in arguments.items() if name != SENT_FILES}
        self._original_args = arguments
        self._unrestorable: list[str] = []  # the attributes that the call cannot give their former values
        self._undo_options = self._choose_undo_options(former, altered)
        self._args = self._reverting_arguments()
        if removal.key.kind == "service":
            self._name_unit(removal.key.identity.rpartition("/")[2])
        self._granted: set[str] | None = None  # for a user, the groups to leave
        if removal.key.kind == "user" and "groups" in self._undo_options:
            self._granted = set(removal.revoked) or _granted_groups(former, applied, altered)

    def _choose_undo_options(self, former: Attributes, altered: Attributes) -> dict[str, Any]:
        """Return the options that revert the resource, such as `state: absent`. This also adds to `_expected`."""
        removal, rule = self._removal, self._removal.rule
        if removal.disposition is Disposition.REMOVE and not isinstance(rule.remove, bool):
            return self._fill_placeholders(rule.remove)
        is_from_file_or_url = "/" in str(self._original_args.get("name", ""))
        if self._is_absent and removal.claim.present and rule.roll_back and is_from_file_or_url:
            return dict(self._original_args)  # a repository's package of that name would be another one
        if rule.roll_back:  # the options that install an earlier version
            self._expected = dict(removal.entry.attributes or {})
            return self._fill_placeholders(rule.roll_back)
        # The user only leaves some groups. `_keep_other_groups` fills in the groups that stay.
        if removal.revoked:
            return {"groups": list[str]()}
        if self._is_absent:
            return self._recreating_options(former)
        return self._restoring_options(former, altered)

    def _reverting_arguments(self) -> dict[str, Any]:
        """Return the recorded arguments that the undo rule allows, overridden by the options that revert them."""
        recorded, allowed = self._original_args, self._removal.rule.options
        repeated = {name: value for name, value in recorded.items() if allowed is None or name in allowed}
        args = {name: value for name, value in (repeated | self._undo_options).items() if value is not None}
        if IDS in recorded:  # the call may have managed several cloud resources, and only this one is reverted
            args[IDS] = [self._removal.key.identity]
        return args

    def _name_unit(self, unit: str) -> None:
        """Make the call name `unit` itself. The task may have used an alias, which disabling the unit has deleted."""
        for option in self._args.keys() & {"name", "service", "unit"}:
            if f"{self._args[option]}.service" != unit:
                self._args[option] = unit

    async def unrestored_attributes(self, remote: Remote) -> list[str]:
        """Read a service again, and return the attributes that lack the value which the call was to give them."""
        resources = (await self._call(remote, self._args)).resources
        found = next((each.before for each in resources if each.id == self._removal.key.id), None) or {}
        names = [name for name, value in self._undo_options.items() if found.get(name, value) != value]
        # For a unit that did not exist before, only `state` counts. It may be a static unit, which cannot be disabled.
        return [name for name in names if self._removal.former or name == "state"]

    def _known(self, former: Attributes) -> dict[str, Any]:
        """Return those of the `former` attributes whose values are known."""
        known = {name: value for name, value in former.items() if not isinstance(value, Unreadable)}
        for name in self._kind.saved:  # the ledger has only the digest of such a value, and the undo data its text
            digest = known.pop(name, None)
            saved = self._undo_data.get(name)
            if isinstance(saved, str) and text_digest(saved) == digest:
                known[name] = saved
        return known

    def _recreating_options(self, former: Attributes) -> dict[str, Any]:
        """Return the options that make the resource again, as it was."""
        # `returns_with` has the options that recreate this kind from its former attributes. Without it, repeat the
        # call.
        fixed = self._kind.returns_with
        restorable = self._removal.rule.restore
        if fixed is None or isinstance(restorable, bool):
            return dict(self._original_args)
        options = {name: value for name, value in self._known(former).items() if name in restorable}
        self._unrestorable = sorted(set(restorable).intersection(former).difference(options))
        return self._fill_placeholders(fixed) | self._kind.returning(options, self._unrestorable, self._undo_data)

    def _restoring_options(self, former: Attributes, altered: Attributes) -> dict[str, Any]:
        """Return the options that give the `altered` attributes their `former` values. Also set `_unrestorable`."""
        rule = self._removal.rule
        known = self._known(former)
        restorable = () if isinstance(rule.restore, bool) else rule.restore
        differing = [name for name in altered if former.get(name) != altered[name]]
        options = {name: known[name] for name in differing if name in restorable and name in known}
        self._expected |= {name: altered[name] for name in options}
        undecryptable = [name for name in self._removal.claim.watched if isinstance(former.get(name), Unreadable)]
        self._unrestorable = sorted({*differing, *undecryptable} - options.keys() - _DERIVED_ATTRIBUTES)
        if not options:
            return {}
        # Pass the unchanged options, too. For example, selinux does not accept `state` without `policy`.
        unaltered = {name: value for name, value in self._expected.items() if name in restorable}
        return unaltered | self._kind.restoring(options, known, self._undo_data)

    def _fill_placeholders(self, options: Mapping[str, Any]) -> dict[str, Any]:
        """Replace placeholders such as `{name}` in `options` with the resource's name and former attributes."""
        name = self._removal.key.identity.rpartition("#")[2]  # a part of a file has the identity `FILE#NAME`
        values = {**(self._removal.former or {}), "name": name, "bare_name": name.partition(":")[0]}

        def fill(value: Any) -> Any:
            return re.sub(r"\{(\w+)\}", lambda match: str(values.get(match[1], match[0])), value)

        return {option: fill(value) if isinstance(value, str) else value for option, value in options.items()}

    async def run(
        self, remote: Remote, leaving: Collection[ResourceId], save: Callable[[Resource], None], *, check: bool
    ) -> RemovalAnswer:
        """Try the call in check mode, and then make it for real unless `check` is set.

        `leaving` holds all resources that are being removed. If the call would affect a resource outside that set, the
        call is not made. `save` gets the change before it is made.
        """
        names = ", ".join(self._unrestorable)
        note = f"cannot be undone: the previous {names} cannot be restored" if names else ""
        if not self._undo_options:  # there is nothing to revert, or no option that could
            return RemovalAnswer(Status.LEFT if note else Status.GONE, note)
        for blob, path in self._sent.items():
            if reason := _why_not_sendable(blob, path):
                return RemovalAnswer(Status.FAILED, quote=reason, obstacle=Obstacle.REFUSED)
        if self._granted is not None:
            await self._keep_other_groups(remote, self._granted)

        probe = await self._call(remote, self._args)
        if (outcome := await self._outcome_without_call(remote, probe, leaving)) is not None:
            is_there = any(each.id == self._removal.key.id and each.before for each in probe.resources)
            if outcome.status is Status.GONE and is_there and self._removal.key.kind == "service":
                # Save even the state of a stopped service: an undo that reinstalls its package would start it.
                save(self._change_among(probe.resources))
            return outcome
        self.resources = probe.resources
        if check:
            return RemovalAnswer(Status.DONE, note, loss=self._loss())

        save(self._change_among(probe.resources))
        # The host makes the real call only if it still does what the probe has shown.
        approved = Call(module=self._module, args=self._args, changed=True, resources=probe.resources)
        finding = await self._call(remote, self._args, approved)
        if finding.contradicted:  # the host has refused the call
            return _MODIFIED_SINCE
        if finding.result.get("failed"):
            return failure(finding.result)
        if self._relies_on_check_mode and (await self._call(remote, self._args)).result.get("changed"):
            return RemovalAnswer(Status.FAILED, quote="the module reported success, but the resource still exists")
        # The undo data has "file" if a third-party module has edited a file. Only the real call shows those edits.
        if any("file" in each.kept for each in finding.resources if each.id == self._removal.key.id):
            save(self._change_among(finding.resources))
        warnings = self._ownership_warnings(finding.result)
        result = await self._recreate_group(remote, finding.resources)
        return failure(result) if result.get("failed") else RemovalAnswer(Status.DONE, note, complaints=warnings)

    async def _outcome_without_call(
        self, remote: Remote, probe: Finding, leaving: Collection[ResourceId]
    ) -> RemovalAnswer | None:
        """Return the outcome if the real call is unnecessary or unsafe, or None if it is to be made."""
        outcome = self._reason_to_skip(probe, leaving)
        # With `if_unchanged`, the resource is reverted only if its original call would change nothing now.
        if outcome is None and self._removal.rule.if_unchanged and not (self._removal.force or self._is_absent):
            outcome = await self._reason_if_changed(remote)
        if outcome is not None and outcome.status is Status.GONE and self._relies_on_check_mode:
            return await self._outcome_if_gone(remote)
        return outcome

    def _ownership_warnings(self, result: ResultView) -> tuple[str, ...]:
        """Return the host's warnings about the directories of a restored user."""
        warnings = result.get("warnings")
        if self._user_directories is None or self._removal.is_secret or not is_list(warnings):
            return ()
        return tuple(shorten(str(warning), MAX_REASON_LENGTH) for warning in warnings[:_MAX_WARNINGS])

    async def repeat(self, remote: Remote, **options: Any) -> RemovalAnswer:
        """Make the call whether or not it changes an attribute, with further `options`."""
        result = await remote.module(self._module, self._args | options, check_mode=False, blobs=self._blobs)
        return failure(result) if result.get("failed") else RemovalAnswer(Status.DONE)

    async def _call(self, remote: Remote, args: ModuleOptions, approved: Call | None = None) -> Finding:
        """Call the module, and offer it the files of the recorded call. Only an `approved` call changes anything."""
        terms = Terms(approved=approved, user_directories=self._user_directories)
        return await examine(remote, self._module, args, terms, check_mode=approved is None, blobs=self._blobs)

    def _loss(self) -> str:
        """Return what the call destroys permanently, or ""."""
        removal = self._removal
        if removal.disposition is not Disposition.REMOVE:
            return ""
        return lost_as_a_whole(removal, self._original_args) or self._kind.lost_by_removal

    def _change_among(self, resources: Collection[Resource]) -> Resource:
        """Return the change of the removal's own resource. A service that is only stopped counts as removed, too."""
        change = next(resource for resource in resources if resource.id == self._removal.key.id)
        if self._removal.disposition is Disposition.REMOVE:
            return with_loss(replace(change, after=None), self._loss())
        return replace(change, after={**(change.before or {}), **(change.after or {})})

    async def _keep_other_groups(self, remote: Remote, granted: set[str]) -> None:
        """Make the call take the user out of the `granted` groups, and leave all other memberships as they are now."""
        probe = await self._call(remote, {**self._args, "groups": []})
        for resource in probe.resources:
            if resource.id == self._removal.key.id and resource.before and "groups" in resource.before:
                self._args["groups"] = sorted(groups_of(resource.before) - granted)
                self._expected["groups"] = resource.before["groups"]

    async def _reason_if_changed(self, remote: Remote) -> RemovalAnswer | None:
        """Try the original call in check mode. Return None if the resource is still as that call left it."""
        result = (await self._call(remote, self._original_args)).result
        if result.get("failed") or result.get("skipped"):
            return failure(result)
        return _MODIFIED_SINCE if result.get("changed") else None

    @property
    def _relies_on_check_mode(self) -> bool:
        """Whether this is a removal for which only a third-party module's check mode tells if the resource exists."""
        is_removal = self._removal.disposition is Disposition.REMOVE
        return is_removal and traits_of(self._module).is_third_party and IDS not in self._args

    async def _outcome_if_gone(self, remote: Remote) -> RemovalAnswer:
        """Confirm that the resource is gone: the call that made it must then have something to do."""
        result = (await self._call(remote, self._original_args)).result
        if self._removal.claim.present and not any(map(result.get, ("changed", "failed", "skipped"))):
            return RemovalAnswer(Status.LEFT, "the module's check mode does not report whether the resource exists")
        return RemovalAnswer(Status.GONE)

    def _reason_to_skip(self, probe: Finding, leaving: Collection[ResourceId]) -> RemovalAnswer | None:
        """Return the outcome if the `probe` shows that the call is unnecessary or unsafe; otherwise None."""
        removal = self._removal
        target = next((resource for resource in probe.resources if resource.id == removal.key.id), None)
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
        affects_others = any(_is_affected(resource) and resource.id not in leaving for resource in probe.resources)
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
        if "admits_login" in target.kept and not removal.force:
            return RemovalAnswer(Status.LEFT, "no other rule admits pyplay's SSH connection", obstacle=Obstacle.CHANGED)
        observed = target.before or {}
        former = removal.former or {}
        # An undo is to recreate the resource, but the host has one of that name which the call would alter.
        if self._is_absent and observed and removal.rule.same:
            return RemovalAnswer(Status.LEFT, "a different resource with this name now exists")
        if removal.force:
            return None
        for name, expected in self._expected.items():
            # An attribute that is already back at its former value is no obstacle.
            if name in observed and observed[name] not in (expected, former.get(name)):
                return _MODIFIED_SINCE
        return None

    async def _recreate_group(self, remote: Remote, resources: Collection[Resource]) -> Mapping[str, Any]:
        """Recreate the group that userdel removed along with its user.

        If the group is meant to be removed, too, a separate removal does that.
        """
        for resource in resources:
            is_removed_group = resource.id.kind == "group" and resource.change is Change.REMOVE
            if is_removed_group and resource.implied and resource.before:
                args = {"name": resource.id.identity, "gid": resource.before.get("gid")}
                return await remote.module("ansible.builtin.group", args, check_mode=False)
        return {}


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


def _granted_groups(former: Attributes, applied: Attributes, altered: Attributes) -> set[str] | None:
    """Return the groups that pyplay has added a user to, or None if it may also have taken the user out of one.

    `altered` has all groups that the user had after the last change, including those that someone else had added.
    `applied` lacks those, but still has the groups that someone else had taken away.
    """
    if not is_list(applied.get("groups")):
        return None
    lost_groups = groups_of(former) - groups_of(applied) - groups_of(altered)
    if lost_groups:
        return None
    return (groups_of(applied) & groups_of(altered)) - groups_of(former)


def _is_affected(resource: Resource) -> bool:
    """Whether a call changes `resource`. For an implied one, only a removal counts."""
    if resource.implied:  # a user's own group does not count, since `_recreate_group` restores it
        return resource.change is Change.REMOVE and resource.id.kind != "group"
    return resource.changes
