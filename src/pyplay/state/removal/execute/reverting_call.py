"""Choose the arguments with which a module reverts a resource, as the module's `undo` table describes.

With `undo: {remove: {state: absent}}`, the recorded call `{name: app}` is repeated as `{name: app, state: absent}`.
An undo restores a removed resource in the same way: with its former version or attributes, or else by repeating the
call that made it.
"""

import re
from collections.abc import Mapping, Sequence
from typing import Any, cast

from pyplay.base.source.shapes import ModuleOptions
from pyplay.ledger.model import ENVIRONMENT, Unreadable
from pyplay.ledger.resources.declarations import Declaration
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import Attributes, text_digest
from pyplay.ledger.resources.undo_data import UndoData
from pyplay.state.calls.protocol import IDS
from pyplay.state.plan.model.removals import Disposition, Obstacle, Removal, RemovalAnswer, Status

_DERIVED_ATTRIBUTES = frozenset({"live", "persistent", "modified"})
"""Attributes that are derived from another attribute, and have no option of their own."""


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
    return single_call or declaration.narrowed(call, identity)


class RevertingCall:
    """The call that removes or restores one resource.

    Three sets of attributes are compared here. `altered` holds the values that pyplay's changes have set, `former` the
    values from before those changes, and `applied` the state that the ledger has now.

    Attributes:
        recorded: The arguments of the last applied call.
        options: The options that revert the resource. They are empty if nothing needs reverting, or nothing can.
        arguments: The whole arguments of the reverting call.
        expected: The attributes that the host must still show. Any other value is somebody's later change.
        unrestorable: The attributes that the call cannot give their former values.
        recreates: Whether the resource was removed, and the call is part of an undo that creates it again.
    """

    def __init__(self, removal: Removal, recorded: ModuleOptions, undo_data: UndoData) -> None:
        self._removal = removal
        self._undo_data = undo_data
        self._kind = kind_of(removal.key.kind)
        applied = removal.entry.attributes or {}
        self.recorded = recorded
        self.recreates = removal.returns and removal.entry.attributes is None
        # `rule.same` names the attributes that tell the resource from a later one of the same name.
        self.expected = {name: applied[name] for name in removal.rule.same if name in applied}
        self.unrestorable: list[str] = []
        self.options = self._choose_undo_options(removal.former or {}, undo_data.get("altered", applied))
        self.arguments = self._reverting_arguments()

    def _choose_undo_options(self, former: Attributes, altered: Attributes) -> dict[str, Any]:
        """Return the options that revert the resource, such as `state: absent`. This also adds to `expected`."""
        removal, rule = self._removal, self._removal.rule
        if removal.disposition is Disposition.REMOVE and not isinstance(rule.remove, bool):
            return self._fill_placeholders(rule.remove)
        is_from_file_or_url = "/" in str(self.recorded.get("name", ""))
        if self.recreates and removal.claim.present and rule.roll_back and is_from_file_or_url:
            return dict(self.recorded)  # a repository's package of that name would be another one
        if rule.roll_back:  # the options that install an earlier version
            self.expected = dict(removal.entry.attributes or {})
            return self._fill_placeholders(rule.roll_back)
        # The user only leaves some groups. `UndoUser` fills in the groups that stay.
        if removal.revoked:
            return {"groups": list[str]()}
        if self.recreates:
            return self._recreating_options(former)
        return self._restoring_options(former, altered)

    def _reverting_arguments(self) -> dict[str, Any]:
        """Return the recorded arguments that the undo rule allows, overridden by the options that revert them."""
        recorded, allowed = self.recorded, self._removal.rule.options
        repeated = {name: value for name, value in recorded.items() if allowed is None or name in allowed}
        args = {name: value for name, value in (repeated | self.options).items() if value is not None}
        if IDS in recorded:  # the call may have managed several cloud resources, and only this one is reverted
            args[IDS] = [self._removal.key.identity]
        return args

    def _known(self, former: Attributes) -> dict[str, Any]:
        """Return those of the `former` attributes whose values are known."""
        known = {name: value for name, value in former.items() if not isinstance(value, Unreadable)}
        texts = cast("Mapping[str, object]", self._undo_data)
        for name in self._kind.saved:  # the ledger has only the digest of such a value, and the undo data its text
            digest = known.pop(name, None)
            saved = texts.get(name)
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
            return dict(self.recorded)
        options = {name: value for name, value in self._known(former).items() if name in restorable}
        self.unrestorable = sorted(set(restorable).intersection(former).difference(options))
        return self._fill_placeholders(fixed) | self._kind.returning(options, self.unrestorable, self._undo_data)

    def _restoring_options(self, former: Attributes, altered: Attributes) -> dict[str, Any]:
        """Return the options that give the `altered` attributes their `former` values. Also set `unrestorable`."""
        rule = self._removal.rule
        known = self._known(former)
        restorable = () if isinstance(rule.restore, bool) else rule.restore
        differing = [name for name in altered if former.get(name) != altered[name]]
        options = {name: known[name] for name in differing if name in restorable and name in known}
        self.expected |= {name: altered[name] for name in options}
        undecryptable = [name for name in self._removal.claim.watched if isinstance(former.get(name), Unreadable)]
        self.unrestorable = sorted({*differing, *undecryptable} - options.keys() - _DERIVED_ATTRIBUTES)
        if not options:
            return {}
        # Pass the unchanged options, too. For example, selinux does not accept `state` without `policy`.
        unaltered = {name: value for name, value in self.expected.items() if name in restorable}
        return unaltered | self._kind.restoring(options, known, self._undo_data)

    def _fill_placeholders(self, options: Mapping[str, Any]) -> dict[str, Any]:
        """Replace placeholders such as `{name}` in `options` with the resource's name and former attributes."""
        name = self._removal.key.identity.rpartition("#")[2]  # a part of a file has the identity `FILE#NAME`
        values = {**(self._removal.former or {}), "name": name, "bare_name": name.partition(":")[0]}

        def fill(value: Any) -> Any:
            return re.sub(r"\{(\w+)\}", lambda match: str(values.get(match[1], match[0])), value)

        return {option: fill(value) if isinstance(value, str) else value for option, value in options.items()}
