"""Recognize the changes that a later task of the same apply reverses, such as a drain and the return to service.

An apply notes each resource that it changes and then restores. In the next plan, the same steps are *standing* if they
have the same arguments and order, and start from the same state: they are counted instead of listed. The plan
cannot rely on its own prediction, since a command between the steps makes that uncertain.

The subject of a change is its resource, or the whole file of a line or a block. If one task changes a subject from
state A to B, and a later task changes it back to A, both steps are recorded.
"""

from __future__ import annotations

import hashlib
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Sequence
from typing import NamedTuple

from pyplay.language.playbook.addresses import stable_address
from pyplay.ledger.codec import RowCodec, dumps, portable_arguments
from pyplay.ledger.kinds.host_record import Edit, HostRecord
from pyplay.ledger.model import Key
from pyplay.ledger.resources.model import FILE_CONTENT, Resource
from pyplay.state.plan.model.reports import key_of
from pyplay.state.plan.model.steps import Step, Verdict


def _subject_of(host: str, step: Step, resource: Resource) -> Key:
    """Return the key of `resource`, or of its file if it is a line or a block."""
    key = key_of(host, step, resource)
    return key._replace(kind="path", identity=key.id.file) if key.kind == "part" else key


def _state_before(resource: Resource) -> str:
    """Return the state before a change. If only a file's text changes, that is the digest of the text."""
    before = resource.before or {}
    if content := before.get(FILE_CONTENT):  # a line or a block has the digest of its whole file here
        return content
    return before["content"] if _changes_only_text(resource) else dumps(resource.before)


def _transition_of(resource: Resource) -> Sequence[str]:
    """Return the states of the subject before and after a change that has been made."""
    if resource.edit:  # for a line or a block, the digests of the whole file before and after
        return resource.edit
    after = (resource.after or {})["content"] if _changes_only_text(resource) else dumps(resource.after)
    return _state_before(resource), after


def _changes_only_text(resource: Resource) -> bool:
    before, after = resource.before or {}, resource.after or {}
    differing = {name for name in after if before.get(name) != after[name]}
    return resource.id.kind == "path" and "content" in before and differing == {"content"}


def _inputs_of(step: Step) -> str:
    """Return a digest of the step's task, loop item, delegate, route and arguments."""
    calls = [(call.module, portable_arguments(call.args)) for call in step.calls if call.resources]
    text = ascii([stable_address(step.address), step.key, step.scope, dict(step.route), calls])
    return hashlib.sha256(text.encode()).hexdigest()


def _digest(codec: RowCodec, inputs: str, states: Iterable[str]) -> str:
    return codec.digest([inputs, *states], secret=True)[:20]


class _Change(NamedTuple):
    """A step that changed `host`. `inputs` is a digest of its task and arguments."""

    host: str
    inputs: str
    adds_part: dict[Key, bool]  # for each subject that it changed, whether it added a missing line or block


class AppliedReversals:
    """Finds the steps of an apply that a later step reverses."""

    def __init__(self, codec: RowCodec) -> None:
        self._codec = codec
        self._changes: list[_Change] = []
        # By subject, each of its changes: the index in `_changes`, and the state before that change.
        self._states: defaultdict[Key, list[tuple[int, str]]] = defaultdict(list)
        # The changes that were reversed, by their index in `_changes` and their subject: the state that was restored.
        self._restored: dict[tuple[int, Key], str] = {}

    def add(self, host: str, steps: Iterable[Step]) -> None:
        """Note the changes among the `steps` that `host` has run."""
        for step in steps:
            changed = [resource for resource in step.resources if resource.changes]
            if step.verdict is not Verdict.CHANGE or not changed:
                continue
            adds_part = {_subject_of(host, step, each): bool(each.edit) and each.before is None for each in changed}
            self._changes.append(_Change(host, _inputs_of(step), adds_part))
            for resource in changed:
                self._add_transition(_subject_of(host, step, resource), *_transition_of(resource))

    def _add_transition(self, subject: Key, before: str, after: str) -> None:
        """Note a change of `subject`. If it was in the state `after` earlier, all changes since then are reversed."""
        states = self._states[subject]
        first = next((position for position, (_, state) in enumerate(states) if state == after), None)
        states.append((len(self._changes) - 1, before))
        if first is not None:
            self._restored.update({(number, subject): after for number, _ in states[first:]})

    def edit(self, hosts: Collection[str]) -> Edit:
        """Return the edit that records the reversed steps of `hosts`.

        The digest of a host's first change of a subject includes the state to which the subject returned. The next plan
        should find that state on the host. It cannot see the states between the changes, so later digests have none.
        """
        digests: defaultdict[str, list[str]] = defaultdict(list)  # by host
        seen_subjects: defaultdict[str, set[Key]] = defaultdict(set)  # by host
        for number, (host, inputs, adds_part) in enumerate(self._changes):
            subjects = adds_part.keys()
            if all((number, subject) in self._restored for subject in subjects):
                # A plan sees a missing line or block as the state None, and not as the digest of its file.
                states = [dumps(None) if adds_part[each] else self._restored[number, each] for each in subjects]
                is_first = not seen_subjects[host].issuperset(subjects)
                digests[host].append(_digest(self._codec, inputs, states if is_first else ()))
                seen_subjects[host].update(subjects)

        def with_reversals(record: HostRecord) -> HostRecord:
            return record._replace(reversals=tuple(digests[record.host]))

        return Edit(hosts, with_reversals)


class PlannedReversals:
    """Finds the steps of a plan that the last apply reversed. `recorded` returns a host's `HostRecord.reversals`."""

    def __init__(self, codec: RowCodec, recorded: Callable[[str], Sequence[str]]) -> None:
        self._codec = codec
        self._recorded = recorded
        self._matched: defaultdict[str, list[str]] = defaultdict(list)  # by host
        self._changed: set[Key] = set()  # by other steps of the plan

    def repeats(self, host: str, step: Step) -> bool:
        """Whether `step` is one that the last apply on `host` has reversed, and finds the same state.

        Call this for each step in order. It notes the matches for `broken_hosts`, and what the other steps change.
        """
        changing = {_subject_of(host, step, each): each for each in step.resources if each.changes}
        if (recorded := self._recorded(host)) and self._may_repeat(host, step):
            inputs = _inputs_of(step)
            # Only the first change of a subject is recorded with its state; see `AppliedReversals.edit`.
            for states in (map(_state_before, changing.values()), ()):
                if (digest := _digest(self._codec, inputs, states)) in recorded:
                    self._matched[host].append(digest)
                    return True
        self._changed.update(changing)
        return False

    def _may_repeat(self, host: str, step: Step) -> bool:
        """Whether `step` can match a recorded one.

        It cannot if it is undecided, replaces something, has a value such as `state: latest` (`moving`), or follows
        another step's change of its subject.
        """
        if step.verdict not in (Verdict.NONE, Verdict.CHANGE) or step.replacement:
            return False
        return not any(each.moving or _subject_of(host, step, each) in self._changed for each in step.managed)

    def broken_hosts(self) -> set[str]:
        """Return the hosts that repeat only some recorded steps, or in another order, so that a change may remain."""
        return {host for host, digests in self._matched.items() if digests != list(self._recorded(host))}
