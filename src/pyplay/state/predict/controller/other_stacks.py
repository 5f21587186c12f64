"""Warn if a plan overwrites a file that another playbook writes, too. The two would undo each other in every run."""

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping
from functools import cache

from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.ledger.drift import contents_by_stack
from pyplay.ledger.model import Key, LedgerEntry
from pyplay.ledger.prefetch import each_scope
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import Resource
from pyplay.ledger.selection import Entries
from pyplay.ledger.store.sql import Ledger
from pyplay.state.plan.model.reports import key_of
from pyplay.state.plan.model.steps import Call, Plan, Step


def _overwrites(call: Call, resource: Resource) -> bool:
    """Whether `call` changes a line or block, or copies other content over an existing file."""
    if kind_of(resource.id.kind).is_part:
        return resource.changes
    before = resource.before
    after = resource.after
    sends_content = "checksum" in call.args  # as `copy` and `template` do
    return bool(sends_content and before and after and before.get("content") != after.get("content"))


class OtherStacks:
    """Compares `plan`, which is that of `stack`, with the claims of other tasks. It reports through `warn`."""

    def __init__(self, plan: Plan, ledger: Ledger, stack: str, warn: Callable[[Diagnostic], None]) -> None:
        self._plan = plan
        self._ledger = ledger
        self._stack = stack
        self._report = warn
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
                what = "a file" if entry.key.kind == "path" else "a line or block of a file"
                message = f"'{step.name}' overwrites {what} that {stack} writes with different content"
                hint = "the playbooks overwrite each other's changes; manage the file in only one of them"
                self._warn("file-of-two-stacks", message, hint)

    def _overwritten(self) -> Iterator[tuple[Step, LedgerEntry]]:
        """Yield the steps that overwrite a resource which another stack claims, each with its entry."""
        steps = self._overwriting_steps()
        entries = self._ledger.find(list(steps)) if steps else {}
        # The name of a line may be stored encrypted. It is then found only by reading all entries of its scope.
        unfound_parts = (key for key in steps.keys() - entries.keys() if kind_of(key.kind).is_part)
        for scope, view in each_scope(self._ledger, {key.scope for key in unfound_parts}, Entries.WITHOUT_MEMBERS):
            entries |= {key: entry for key, entry in view.entries_without_members(scope).items() if key in steps}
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
