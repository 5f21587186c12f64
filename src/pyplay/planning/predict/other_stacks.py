"""Check a plan's files against what other playbooks have written to them.

The *ledger* records the applied resources, like Terraform's state, and a *stack* is a playbook's share of it. A
resource's *scope* is the machine that it is on.

If another playbook writes other content to a file, the two would undo each other in every run, so the plan warns.
"""

from __future__ import annotations

from collections import defaultdict
from functools import cache
from typing import TYPE_CHECKING

from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.ledger.drift import contents_by_stack
from pyplay.ledger.resources.kinds import kind_of
from pyplay.planning.model.reports import key_of

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Mapping

    from pyplay.ledger.model import Key, LedgerEntry
    from pyplay.ledger.resources.model import Resource
    from pyplay.ledger.store.sql import Ledger
    from pyplay.planning.model.steps import Call, Plan, Step


def _overwrites(call: Call, resource: Resource) -> bool:
    """Whether `call` changes a line or block, or copies other content over an existing file."""
    if kind_of(resource.id.kind).is_part:
        return resource.changes
    before, after = resource.before, resource.after
    sends_content = "checksum" in call.args  # as `copy` and `template` do
    return bool(sends_content and before and after and before.get("content") != after.get("content"))


class OtherStacks:
    """Compares `plan`, which is that of `stack`, with the claims of other tasks. It reports through `warn`."""

    def __init__(self, plan: Plan, ledger: Ledger, stack: str, warn: Callable[[Diagnostic], None]) -> None:
        self._plan, self._ledger, self._stack, self._report = plan, ledger, stack, warn
        self._warn = cache(self._warning)  # once for all hosts

    def _warning(self, code: str, message: str, hint: str) -> None:
        self._report(Diagnostic(code, message, help=hint, severity=Severity.WARNING))

    def warn_of_conflicts(self) -> None:
        """Warn about each task that overwrites a file, or a part of one, that another stack writes too."""
        for step, entry in self._overwritten():
            contents = contents_by_stack(entry, self._ledger.arguments)
            # If both wrote the same content last time, they probably share a role that has changed since.
            our_content = contents.pop(self._stack, None)
            for stack, content in contents.items():
                if content == our_content:
                    continue
                what = "a file" if entry.key.kind == "path" else "a part of a file"
                message = f"'{step.name}' overwrites {what} to which {stack} writes other content"
                hint = "the two undo each other's changes; let one playbook write it"
                self._warn("file-of-two-stacks", message, hint)

    def _overwritten(self) -> Iterator[tuple[Step, LedgerEntry]]:
        """Yield the steps that overwrite a resource which another stack claims, each with its entry."""
        steps = self._overwriting_steps()
        entries = self._ledger.find(list(steps)) if steps else {}
        # The name of a line may be stored encrypted. It is then found only by reading all entries of its scope.
        unfound_parts = (key for key in steps.keys() - entries.keys() if kind_of(key.kind).is_part)
        for scope in {key.scope for key in unfound_parts}:
            entries |= {key: entry for key, entry in self._ledger.entries(scope).items() if key in steps}
        for key, entry in entries.items():
            if any(claim.stack != self._stack for claim in entry.claims):
                yield from ((step, entry) for step in steps[key].values())

    def _overwriting_steps(self) -> Mapping[Key, dict[int, Step]]:
        """Return the steps that overwrite each resource. Hosts share equal steps, so `id()` keeps each only once."""
        steps: defaultdict[Key, dict[int, Step]] = defaultdict(dict)
        for name, host in self._plan.hosts.items():
            for step in host.steps:
                for call in step.calls:
                    for resource in call.resources:
                        if _overwrites(call, resource):
                            steps[key_of(name, step, resource)][id(step)] = step
        return steps
