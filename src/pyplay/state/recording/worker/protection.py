"""Enforce the lifecycle rule `prevent_destroy`.

The rule is stored in the ledger. It therefore still applies after its task has been deleted from the playbook.

Plans and removals are checked as a whole before anything changes (`check_tasks`, `check_removals`). A call that no plan
has predicted is checked just before it is sent (`protected_calls`).
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from itertools import chain, islice
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.ledger.model import Key, LedgerEntry
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import Change, Resource, resource_name
from pyplay.ledger.resources.path_index import PathIndex
from pyplay.state.plan.model.basis import planned_hosts
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.plan.model.reports import key_of
from pyplay.state.plan.model.steps import Plan

RULE = "prevent_destroy"
_DESTRUCTIVE_VERBS = {Change.REMOVE: "remove", Change.REPLACE: "replace", Change.CREATE_THEN_REMOVE: "replace"}
_MAX_SHOWN = 10


class ProtectedError(AuthorError):
    """An operation would destroy a resource that `prevent_destroy` protects."""

    exit_code = 1  # the same as for a failed plan


class Protections:
    """The protected resources of one scope.

    `entries` are the ledger's records. Their claims hold the tasks' lifecycle rules. `planned_rules` holds the rules
    that the tasks of `stack`, the current playbook, have now. They override the recorded rules of that stack.
    """

    def __init__(
        self, entries: Mapping[Key, LedgerEntry], planned_rules: Mapping[Key, Sequence[Mapping[str, Any]]], stack: str
    ) -> None:
        self._rules: dict[Key, tuple[Key, str]] = {}  # the key as it may be shown, and where the rule was set
        self._by_other_stacks: set[Key] = set()
        for key in {**entries, **planned_rules}:
            entry = entries.get(key) or LedgerEntry(key=key)
            of_other_stacks = [claim.lifecycle for claim in entry.claims if claim.stack != stack]
            if key in planned_rules:
                rule_sets = [*planned_rules[key], *of_other_stacks]
            else:
                rule_sets = [claim.lifecycle for claim in entry.claims]
            protecting = next((rules for rules in rule_sets if rules.get(RULE)), None)
            if protecting is not None:
                self._rules[key] = entry.shown, str(protecting.get("place") or "an unknown location")
                if any(rules.get(RULE) for rules in of_other_stacks):
                    self._by_other_stacks.add(key)
        self._paths = PathIndex((f"{key.identity}/", key) for key in self._rules)

    def __bool__(self) -> bool:
        return bool(self._rules)

    def against(self, key: Key, attempt: str, *, whole: bool = True, lifts: bool = False) -> Iterator[Diagnostic]:
        """Yield an error for each of the first few protected resources that destroying `key` would destroy.

        `attempt` describes the operation for the message, such as "prune would remove". If `whole` is true, the
        resources inside a directory count, too. If `lifts` is true, the stack's own rule for `key` does not count.
        """
        prefixes: tuple[str, ...] = ()
        if whole and kind_of(key.kind).is_container:
            # After "/" come the files in a directory, and after "#" the parts of a file, such as a line.
            prefixes = key.identity + "/", key.identity + "#"
        inside = (other for prefix in prefixes for other in self._paths.starting_with(prefix) if other != key)
        is_protected = key in (self._by_other_stacks if lifts else self._rules)
        itself = [key] if is_protected else []
        for protected in islice(chain(itself, inside), _MAX_SHOWN):
            shown, place = self._rules[protected]
            message = (
                f"{resource_name(*shown.id)} on {shown.scope} is protected by {RULE} (set at {place}), but {attempt} it"
            )
            hint = (
                f"to allow this, set `lifecycle: {{{RULE}: false}}` on the resource's task, and apply that first; "
                "to stop tracking the resource instead, use `pyplay ledger forget`"
            )
            yield Diagnostic("prevent-destroy", message, help=hint)


def destruction_of(resource: Resource) -> str:
    """Return "remove" or "replace" if the change destroys `resource`, and "" otherwise."""
    return "replace" if _becomes_link(resource) else _DESTRUCTIVE_VERBS.get(resource.change, "")


def _becomes_link(resource: Resource) -> bool:
    before = resource.before or {}
    after = resource.after or {}
    return before.get("type") in ("file", "directory") and after.get("type") == "link"


def check_tasks(plan: Plan, entries: Callable[[str], Mapping[Key, LedgerEntry]], stack: str) -> Iterator[Diagnostic]:
    """Yield an error for each protected resource that a task of `plan` removes or replaces."""
    # Both are by scope. An attempt is a resource, and the phrase for what would destroy it.
    attempts: defaultdict[str, list[tuple[Key, str]]] = defaultdict(list)
    planned_rules: defaultdict[str, defaultdict[Key, list[Mapping[str, Any]]]] = defaultdict(lambda: defaultdict(list))
    steps = ((host, step) for host, host_plan in planned_hosts(plan) for step in host_plan.steps)
    for host, step in steps:
        for resource in step.resources:
            protects_new = step.lifecycle.get(RULE) and _becomes_link(resource)  # the rule is meant for the new link
            if RULE in step.lifecycle and resource.change is not Change.READ and not protects_new:
                key = key_of(host, step, resource)
                planned_rules[key.scope][key].append(step.lifecycle)
            if verb := destruction_of(resource):
                key = key_of(host, step, resource)
                attempts[key.scope].append((key, f"'{step.name}' at {step.place} would {verb}"))
    for scope, destroyed in attempts.items():
        protections = Protections(entries(scope), planned_rules[scope], stack)
        for key, attempt in destroyed:
            yield from protections.against(key, attempt)


def check_removals(
    removals: Iterable[Removal], entries: Mapping[Key, LedgerEntry], command: str
) -> Iterator[Diagnostic]:
    """Yield an error for each protected resource that `command` would remove, revert or forget."""
    protections = Protections(entries, {}, "")
    verbs = {Disposition.REMOVE: "remove", Disposition.RESTORE: "revert", Disposition.FORGET: "forget"}
    for removal in removals:
        # With `destroy: false`, or if a user only loses some groups, the resource stays.
        stays = removal.has_destroy_false or removal.revoked
        if removal.disposition in verbs and not stays:
            # Removing a resource that holds data (`rule.data`) also destroys the resources in it.
            whole = removal.disposition is Disposition.REMOVE and removal.rule.data
            yield from protections.against(removal.key, f"{command} would {verbs[removal.disposition]}", whole=whole)


def refuse(errors: Iterable[Diagnostic]) -> None:
    """Raise ProtectedError if there are `errors`."""
    if distinct := list(dict.fromkeys(errors)):
        raise ProtectedError(distinct[:_MAX_SHOWN])
