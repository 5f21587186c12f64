"""Record that commands and undescribed modules have changed a host, so that a prune can name what they leave.

Such a task reports no resource, so it has no claim that could end. It gets an `Effect` for each loop item instead.
`removal.left_effects` finds those whose task or item is gone.
"""

import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from functools import cached_property, partial

from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import Address, stable_address, value_digest
from pyplay.language.playbook.model import Task
from pyplay.ledger.codec import dumps
from pyplay.ledger.documents import update
from pyplay.ledger.kinds.observed import OBSERVED, Effect, EffectFile, signature_of
from pyplay.ledger.model import LedgerEntry, Observation, Transaction
from pyplay.ledger.observed_files import ObservedFiles
from pyplay.ledger.prefetch import in_groups, with_documents
from pyplay.state.calls.secrecy import holds_secret
from pyplay.state.plan.model.reports import paths_used, task_place
from pyplay.state.recording.controller.done_commands import deciding_paths
from pyplay.state.recording.worker.attachments import notes_of, steps_of
lazy from pyplay.ledger.claims import Report
lazy from pyplay.ledger.resources.declarations import Declarations
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.run.project import Project
lazy from pyplay.state.plan.model.steps import Step
lazy from pyplay.state.recording.controller.ledger_recorder import LedgerRecorder
lazy from pyplay.tasks.contract.messages import TaskResult

_MAX_FILES = 100  # of one effect
_RESTART = re.compile(r"(?<![\w/.])(restart|reload)(?![\w/.])")


def task_texts(tasks: Iterable[Task]) -> dict[str, str]:
    """Return the digest of the module and the arguments of each task, by its stable address."""
    return {stable_address(task.address): _text_of(task) for task in tasks if not task.implicit}


def _text_of(task: Task) -> str:
    return value_digest([task.resolved_action, task.args])


def following_tasks(effects: Sequence[Effect], texts: Mapping[str, str]) -> list[Effect]:
    """Return the `effects` of one host, with the addresses and texts that their tasks have now.

    A renamed task is recognized by its text, and an edited one by its address. If a task is deleted and another has
    taken its address, as happens among tasks without names, the effect's address becomes "".
    """
    recorded = dict.fromkeys((stable_address(effect.address), effect.text) for effect in effects)
    taken = {address for address, text in recorded if texts.get(address) == text}
    free: defaultdict[str, list[str]] = defaultdict(list)
    for address, text in texts.items():
        if address not in taken:
            free[text].append(address)
    displaced = (task for task in recorded if texts.get(task[0]) != task[1])
    moves = {task: free[task[1]].pop(0) for task in displaced if free[task[1]]}
    taken.update(moves.values())

    def followed(effect: Effect) -> Effect:
        address = stable_address(effect.address)
        if (address, effect.text) in moves:
            return effect._replace(address=moves[address, effect.text])
        if texts.get(address, effect.text) == effect.text:
            return effect
        return effect._replace(address="") if address in taken else effect._replace(text=texts[address])

    return list(map(followed, effects))


class NewEffects:
    """Collects the effects of an apply of `stack` from its results."""

    def __init__(self, project: Project, recorder: LedgerRecorder) -> None:
        self._project = project
        self._view = recorder.ledger_view
        self._machines = recorder.machines
        self._effects: defaultdict[str, list[Effect]] = defaultdict(list)  # by machine

    def add(self, result: TaskResult) -> None:
        """Note the items of `result` that have changed their machine, or whose `creates` says that they once did."""
        notes = notes_of(result)
        observed: defaultdict[tuple[str, str], list[Report]] = defaultdict(list)
        for report in notes.observed if notes else ():
            observed[report.claim.address, report.claim.item].append(report)
        for step in steps_of(result):
            traits = traits_of(step.action)
            if traits.runs_command or (traits.is_third_party and not (step.managed or self._is_described(step))):
                reports = observed[step.address, step.key]
                files = dict(self._files(step, reports))
                if files or (step.irreversible and not _restarts(step)):
                    self._add_effect(result, step, reports, files.values())

    @cached_property
    def _declarations(self) -> Declarations:
        return Declarations.load(self._project.all_directories)

    def _is_described(self, step: Step) -> bool:
        """Whether the module has a description. A call without resources then only changes a setting."""
        return any(map(self._declarations.get, (step.action, *(call.module for call in step.calls))))

    def _files(self, step: Step, reports: Sequence[Report]) -> Iterator[tuple[str, EffectFile]]:
        for path in (path for option, path in deciding_paths(step) if option == "creates"):
            yield path, EffectFile(path, is_hidden=step.private or holds_secret(path, self._project.secrets))
        for report in reports:
            path, before = report.key.identity, report.resource.before
            if before is None or not step.keywords.handler:  # a handler brings the files that it changes up to date
                is_hidden = LedgerEntry(key=report.key, secret=report.resource.secret).is_hidden
                yield path, EffectFile(path, signature_of(before), is_hidden)

    def _add_effect(
        self, result: TaskResult, step: Step, reports: Sequence[Report], files: Iterable[EffectFile]
    ) -> None:
        task, secrets = self._project.loader.tasks[result.task_id], self._project.secrets
        if task.address != step.address:  # the step is of a lifecycle action
            return
        machine = step.scope or result.host
        # With `command: "{{ item }}"`, another item is only an edit of the task.
        is_command_list = step.key[1:-1] in (step.arguments or {}).values() and traits_of(step.action).runs_command
        items = () if is_command_list else result.attachments.loop_items
        key = step.key if items else Address(step.address).include_key
        is_secret = step.secret or any(each.claim.secret for each in reports) or holds_secret([key], secrets)
        place = f"item {step.item + 1} of the loop at {task_place(step).partition(', item ')[0]}" if items else ""
        effect = Effect(
            stack=self._view.stack,
            host=result.host,
            binding=self._machines.get(machine, {}).get("binding") or self._view.planned_binding(machine),
            route=dumps(step.route),
            address=step.address,
            task=secrets.mask(step.name),
            text=_text_of(task),
            item=items[step.item] if step.item < len(items) else "",
            label=place if is_secret or step.private else key[1:-1] or place,
            files=tuple(files),
            named=() if step.private else paths_used(step)[:_MAX_FILES],
            notified_by=tuple(map(str, (task.name, task.label, *task.listen))) if step.keywords.handler else (),
            is_harmless=any(each.observation is Observation.PACKAGE_DATABASE for each in reports),
        )
        self._effects[machine].append(effect.with_id())

    def write(self, ledger: Ledger) -> None:
        """Add the effects to those that are recorded. Raises LedgerError."""
        texts = task_texts(self._project.loader.tasks.values()) if self._effects else {}
        for machines in in_groups(self._effects):
            update(ledger, partial(self._transaction, ledger, machines, texts))

    def _transaction(self, ledger: Ledger, machines: Collection[str], texts: Mapping[str, str]) -> Transaction:
        view, transaction = with_documents(ledger, OBSERVED, machines), Transaction()
        for machine in machines:
            recorded = ObservedFiles(view, machine)
            by_host: defaultdict[tuple[str, str], list[Effect]] = defaultdict(list)
            for effect in recorded.effects:
                by_host[effect.stack, effect.host].append(effect)
            for owner in {(effect.stack, effect.host) for effect in self._effects[machine]}:
                by_host[owner] = following_tasks(by_host[owner], texts)
            older = (effect for effects in by_host.values() for effect in effects)
            recorded.effects = _merged((*older, *self._effects[machine]))
            transaction.put.extend(recorded.documents())
        return transaction


def _restarts(step: Step) -> bool:
    """Whether `step` says that it restarts or reloads something, which leaves nothing behind."""
    return any(_RESTART.search(str(value)) for value in (step.arguments or {}).values())


def _merged(effects: Iterable[Effect]) -> list[Effect]:
    """Return one effect for each task and item. A file keeps its state from before the first change.

    A link gets that from before the last one, which shows that it no longer points where it did when it was created.
    """
    merged: dict[tuple[str, ...], Effect] = {}
    for effect in effects:
        key = effect.stack, effect.host, effect.address or effect.id, effect.item
        older = merged.get(key, effect)
        files = {file.path: file for file in effect.files} | {file.path: file for file in older.files}
        files |= {file.path: file for file in effect.files if file.before.startswith("link ")}
        merged[key] = effect._replace(
            files=tuple(files[path] for path in sorted(files)[:_MAX_FILES]),
            is_harmless=effect.is_harmless or older.is_harmless,
        )
    return list(merged.values())
