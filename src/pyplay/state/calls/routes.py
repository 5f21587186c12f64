"""Describe how a call has reached its machine, so that it can be repeated there without its playbook.

That takes the connection variables, without passwords and other secrets, and the identity of the machine that has
answered, in the form that `ledger.machines` compares with its records.

A file that was written with `become_user: app` must be removed as `app`, too, even after its task is deleted.
"""

from collections.abc import Mapping
from contextlib import suppress
from functools import lru_cache
from typing import Any, cast

from pyplay.base.source.shapes import JsonObject
from pyplay.language.inventory.model import LOCALHOST_NAMES
from pyplay.language.playbook.model import Task
from pyplay.language.templating.scope import Scope
from pyplay.language.variables.scope import VariableScope
from pyplay.ledger.machines import LOCAL, binding_of, digest_of, route_anchor
from pyplay.transport.connection.peer import Peer, way_digest
lazy from pyplay.executor.cluster.zones import ZONE, zone_of
lazy from pyplay.language.templating.secrets import SecretTexts
lazy from pyplay.state.calls.secrecy import holds_secret
lazy from pyplay.tasks.item_run import ItemRun
lazy from pyplay.transport.connection.base import BecomeOptions, ConnectionOptions

EXECUTOR = "pyplay_executor"
"""The key of the cluster's URL among the recorded connection variables of a machine."""
_USER_VARIABLES = frozenset({"ansible_user", "ansible_ssh_user"})


def route_of(task: Task, connection: ConnectionOptions, become: BecomeOptions | None, scope: Scope) -> dict[str, Any]:
    """Return the task's route: the connection and become variables that the task itself determines.

    Variables that come from the inventory are not stored, because they may change.

    `scope` holds the task's variables. If the playbook sets the login user there, that user is stored. Otherwise the
    inventory's user, who may have more rights, would act on what this user has reported.
    """
    user_variables = scope.set_by_playbook(_USER_VARIABLES) if isinstance(scope, VariableScope) else ()
    has_keywords = task.connection or task.remote_user or task.port or task.vars or user_variables
    if not (become or has_keywords or connection.kind == "local"):
        return {"ansible_become": False}  # a shortcut for the usual task
    sets_user = task.remote_user or "ansible_user" in task.vars or user_variables
    route = {
        "ansible_connection": connection.kind if task.connection or connection.kind == "local" else None,
        "ansible_user": connection.user if sets_user else None,
        "ansible_ssh_user": connection.user if "ansible_ssh_user" in user_variables else None,
        "ansible_port": connection.port if task.port else None,
        "ansible_become_method": become and become.method,
        "ansible_become_user": become and become.user,
        "ansible_become_exe": become and become.exe,
        "ansible_become_flags": become and become.flags,
    }
    return {"ansible_become": become is not None, **_without_empty(route)}


def connection_variables_of(connection: ConnectionOptions, secrets: SecretTexts, stored: object) -> dict[str, Any]:
    """Return the variables needed to reach a machine after it has been removed from the inventory.

    `stored` is the value that the ledger currently holds. If the variables are equal to it, they are not searched for
    secrets again.
    """
    variables = {
        "ansible_connection": connection.kind,
        "ansible_host": connection.address,
        "ansible_port": connection.port,
        "ansible_user": connection.user,
        "ansible_ssh_private_key_file": connection.private_key_file,
        "ansible_ssh_common_args": connection.ssh_common_args,
        "ansible_ssh_extra_args": connection.ssh_extra_args,
    }
    variables = _without_empty(variables)
    if variables == stored:
        return variables
    return {name: value for name, value in variables.items() if not holds_secret(value, secrets)}


def cluster_variables(item: ItemRun, machine: str) -> dict[str, str]:
    """Return the variables that say through which cluster and zone `item` has reached `machine`, if through any."""
    executor = item.context.settings.executor
    if executor == "local" or machine in LOCALHOST_NAMES:
        return {}
    zone = ""
    with suppress(KeyError):  # a delegate outside the inventory
        zone = zone_of(cast("Any", item.context.variables).host_templar(machine, item.play.basedir))
    return _without_empty({EXECUTOR: executor, ZONE: zone})


def _without_empty(variables: dict[str, Any]) -> dict[str, Any]:
    """Return the variables that are set. Strings from YAML become plain ones, without their origin."""
    return {name: str.__str__(value) if isinstance(value, str) else value for name, value in variables.items() if value}


def anchor_of(options: ConnectionOptions) -> str:
    """Return the anchor for the address in `options`, and the way to it."""
    return LOCAL if options.kind == "local" else route_anchor(options.address, way_digest(options))


def machine_identity_of(peer: Peer, self_reported: Mapping[str, str]) -> JsonObject:
    """Return the identity of the machine that answered over `peer`, and has stated this "id" and "host_key"."""
    return _machine_identity(peer, self_reported.get("id", ""), self_reported.get("host_key", ""))


def identity_key(identity: JsonObject) -> tuple[str, str]:
    """Return what tells identities apart: which machine has answered, and at which address."""
    address_anchor = identity["anchors"][0]  # `_machine_identity` puts the address first, and then the host key if any
    return identity["binding"], address_anchor


@lru_cache(4096)
def _machine_identity(peer: Peer, machine_id: str, quoted_key: str) -> JsonObject:
    options, key = peer
    anchors = [anchor_of(options)]
    if key:
        anchors.append(digest_of("fingerprint", key.fingerprint))
    best_anchor = anchors[-1]
    return {
        # What the machine says about itself, and so could forge.
        "id": machine_id,
        "host_key": quoted_key,
        # What the connection shows.
        "anchors": anchors,
        "binding": binding_of(best_anchor, machine_id),  # stored with all that the machine reports
        "checked": bool(key and key.is_checked),
        # For the comparison with an older record, which has no anchors.
        "proved_key": digest_of("host_key", key.text) if key else "",
        "address": route_anchor(options.address, str(options.port or 22)),
    }
