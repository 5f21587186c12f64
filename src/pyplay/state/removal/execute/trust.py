"""Choose the user as whom a removal runs, so that one user's forged report never decides what another user does."""

import re
from collections.abc import Mapping
from typing import Any

from pyplay.ledger.model import Claim
from pyplay.ledger.resources.kept import stored_undo_data
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import Attributes
from pyplay.ledger.resources.undo_data import UndoData
from pyplay.ledger.store.sql import Ledger
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.removal.common.undo_data import applied_and_former, undo_data_of
from pyplay.state.removal.execute.undo_module import uses_undo_module


def safe_route(ledger: Ledger, removal: Removal) -> Mapping[str, Any] | None:
    """Return the route that `removal` takes, or None if the resource must be left in place.

    A task with `become_user: ann` reports its changes from ann's own process, so ann can forge the report. She could
    say that it has created `/etc/passwd`, or that `/etc/sudoers` used to hold a text of her choice. If the removal then
    ran as root, it would delete or write that for her. So a user's report must not decide what another user does.

    A resource's undo data lists the users whose reports it rests on. Root is trusted, and never listed there.
    """
    undo_data = undo_data_of(ledger, removal)
    claim = removal.claim
    is_path = removal.key.kind == "path" and uses_undo_module(removal)
    # Removing a part of a file, such as a line, may write back the text that it has replaced.
    only_deletes = removal.disposition is Disposition.REMOVE and not kind_of(removal.key.kind).is_part
    if only_deletes:
        # For a path, the host checks that it belongs to the user who claims to have created it.
        return claim.route if is_path or not untrusted_creator(removal, undo_data) else None
    authors = _authors_of_former_state(ledger, removal, undo_data, is_path=is_path)
    if authors <= _users_in_control(claim):  # they could write the same themselves
        return claim.route
    return _route_of_owner(removal, undo_data, authors) if is_path else None


def untrusted_creator(removal: Removal, undo_data: UndoData) -> str:
    """Return the user who reported that pyplay created the resource, unless that user controls `removal` anyway."""
    user = undo_data.get("first_user", "")
    return "" if user in _users_in_control(removal.claim) else user


def _users_in_control(claim: Claim) -> set[str]:
    """Return the users who decide what a call with the route of `claim` does."""
    task_user = claim.limited_user  # "" unless the task has chosen a user other than root
    login_user = claim.route.get("ansible_user", "")
    return {task_user, login_user}


def _route_of_owner(removal: Removal, undo_data: UndoData, authors: set[str]) -> Mapping[str, Any] | None:
    """Return the route of a task that ran as the path's owner, if that user is the only one of `authors`.

    For example, ann's task was the first to change her `~/.profile`, which a task of root manages, too. What she has
    reported as its former content is then written back with her rights, and not with root's.
    """
    first_reporter = undo_data.get("first_user")
    owner = (removal.entry.attributes or {}).get("owner")
    if authors != {first_reporter} or owner != first_reporter:
        return None
    return next((claim.route for claim in removal.claims if claim.limited_user == first_reporter), None)


def _authors_of_former_state(ledger: Ledger, removal: Removal, undo_data: UndoData, *, is_path: bool) -> set[str]:
    """Return the users other than root who could have chosen the recorded data that `removal` writes back."""
    records = [undo_data]
    # `pyplay undo` has the undo data of only one run, but also uses attributes that earlier runs have recorded.
    digest_of_all_runs = removal.entry.kept
    if digest_of_all_runs and digest_of_all_runs not in removal.undo_digests:
        records.append(stored_undo_data(ledger, digest_of_all_runs))
    reporters = {user for record in records for user in record.get("users", ())}

    # A user who has only changed the content or mode of a path that they own is listed apart. They can do that at any
    # time, so they count for that path only if it may be restored as a setuid or setgid program.
    editing_owners = {user for record in records for user in record.get("owners", ())}
    if editing_owners and is_path:
        _applied, former = applied_and_former(removal, undo_data)
        if not _may_be_set_id(former or {}):
            return reporters
    return reporters | editing_owners


def _may_be_set_id(attributes: Attributes) -> bool:
    """Whether a path with these attributes may be a setuid or setgid program."""
    mode = attributes.get("mode")
    is_plain_mode = isinstance(mode, str) and re.fullmatch("0?1?[0-7]{3}", mode)  # at most the sticky bit
    return attributes.get("type") != "directory" and not is_plain_mode
