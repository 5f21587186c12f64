"""Prevent two applications from managing the same resource, such as one file on one host."""

import threading
from collections.abc import Callable, Iterator, Sequence
from fnmatch import fnmatchcase

from pyplay.ledger.kinds.application import APPLICATION
from pyplay.ledger.model import Claim, Key
from pyplay.playset.errors import PlaysetError
from pyplay.remote.module_utils.no_log import MASK
from pyplay.state.plan.render.document import HIDDEN
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.state.plan.model.schema import PlanDocument

SHARED = "playset-shared-resource"


class Reservations:
    """Tracks which application manages each resource, including resources that are planned but not yet applied."""

    def __init__(self, ledger: Ledger) -> None:
        self._ledger, self._lock = ledger, threading.Lock()
        self._planned: dict[Key, str] = {}

    def take(self, name: str, plan: PlanDocument, shared: Sequence[str], has_left: Callable[[Claim], bool]) -> set[str]:
        """Reserve the resources of a plan for the application `name`. `plan` is the plan's JSON document.

        Resources that match a pattern in `shared` are exempt. Raises PlaysetError if another application manages any
        other resource of the plan, unless `has_left` says that it has given up the host. Returns the scopes that have
        such resources to hand over.
        """
        keys = set(planned_keys(plan))
        exclusive = {
            key for key in keys if not any(fnmatchcase(f"{key.kind}:{key.identity}", pattern) for pattern in shared)
        }
        with self._lock:
            claims = list(self._other_claims(name, keys))
            conflicts = [(key, self._planned[key]) for key in sorted(exclusive) if self._planned.get(key, name) != name]
            conflicts += [(key, claim.stack) for key, claim in claims if key in exclusive and not has_left(claim)]
            for key, other in conflicts:
                if self._planned.get(key) == other or APPLICATION.stored(self._ledger, other).exists:
                    message = f"{name} and {other} both manage {key.kind}:{key.identity} on {key.scope}"
                    hint = "manage it in only one of them, or list it in `shared_resources`"
                    raise PlaysetError.of(SHARED, message, help=hint)
            self._planned |= dict.fromkeys(exclusive, name)
            return {key.scope for key, claim in claims if has_left(claim)}

    def release(self, name: str) -> None:
        """Drop the application's reservations. The ledger now records whatever it applied."""
        with self._lock:
            self._planned = {key: owner for key, owner in self._planned.items() if owner != name}

    def _other_claims(self, name: str, keys: set[Key]) -> Iterator[tuple[Key, Claim]]:
        """Yield the claims that other stacks have on `keys`. An application's stack has the application's name."""
        for scope in sorted({key.scope for key in keys}):
            entries = self._ledger.entries(scope)
            for key in sorted(keys & entries.keys()):
                yield from ((key, claim) for claim in entries[key].claims if claim.stack != name and not claim.implied)


def planned_keys(plan: PlanDocument) -> Iterator[Key]:
    """Yield the ledger keys of the plan's resources, except those that are implied or whose names are secret."""
    for group in plan["groups"]:
        for step in group["steps"]:
            for resource in step["resources"]:
                if resource["id"] != HIDDEN and MASK not in resource["id"] and not resource["implied"]:
                    scopes = {resource["endpoint"] or step["scope"] or host for host in group["hosts"]}
                    yield from (Key(scope, resource["kind"], resource["id"]) for scope in scopes)
