"""In a worker, make a `Signature`: a digest of all that decides what an action or an undecided item does.

`standing_steps` compares signatures with those of the last apply. So a signature covers more than a command line:

    - script: rotate.sh {{ keep }}      # the rendered arguments, and the text of the script
      become_user: backup               # who runs it, also if the inventory says so
      environment: {TZ: UTC}
      when: usage.stdout | int > limit  # the condition, and the value of `limit`

What cannot be rendered before the apply counts as it is written, with the variables that it names. If such a text
calls a lookup, the item gets no digest, and so is always listed.
"""

import hashlib
import shlex
from collections.abc import Iterable
from functools import lru_cache
from typing import Any, cast

from pyplay.base.blocking import BlockingLookup
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source import inputs
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.syntax_trees import INDIRECT_ACCESS
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.templating.lookups.search import find_file
from pyplay.language.templating.scope import MISSING
from pyplay.language.templating.syntax import is_template
from pyplay.language.templating.unknowns.value import Unknown, unknown_in
from pyplay.scheduler.graph.expressions import analyze_text
from pyplay.state.plan.model import traits
from pyplay.state.plan.model.steps import Expectation, Step, Verdict
from pyplay.state.plan.model.values import to_stored
from pyplay.state.recording.worker.api import ItemRecorder, Signature, contacts_host, may_destroy
from pyplay.tasks.item_run import ItemRun
from pyplay.tasks.remote import TaskRemote

_KEYWORDS = (
    "async_seconds", "check_mode", "delay", "delegate_facts", "ignore_errors", "notify", "poll", "retries", "run_once",
    "timeout",
)  # fmt: skip
"""The keywords that count as they are written. Those that choose the connection and the user count by their effect."""

_analyzed = lru_cache(maxsize=4096)(analyze_text)


class _UnreadableError(Exception):
    """Something decides what the item does, but the plan cannot read it."""


async def signature_of(recorder: ItemRecorder, step: Step | None, remote: TaskRemote | None) -> Signature | None:
    """Return the signature of the planned item, or None if it needs none. `remote` is that of its probe, if any.

    An item needs one if it may be a standing one, or if it gives such an item a value that only the apply will know.
    """
    item = recorder.item
    may_stand = step is not None and _may_be_standing(item, step)
    if not (may_stand or _sets_unknown_value(item, step)):
        return None
    variables = _NamedVariables(item)
    try:
        inputs_of_item = [item.task.resolved_action, _task_inputs(item, step, variables)]
        if step and step.verdict is not Verdict.READ and contacts_host(item.task):
            inputs_of_item += [step.scope, await _login_and_environment(recorder, remote), _code(item)]
    except _UnreadableError, AuthorError, BlockingLookup, OSError, RecursionError:
        return Signature(recorder.position, digest="")
    digest = hashlib.sha256(ascii([inputs_of_item, sorted(variables.values.items())]).encode()).hexdigest()
    names = {name for condition in item.task.when for name in _names_in(item, condition, bare=True)}
    names |= variables.names
    return Signature(recorder.position, digest, may_stand, frozenset(names), frozenset(variables.unknown_names))


def _sets_unknown_value(item: ItemRun, step: Step | None) -> bool:
    """Whether the item gives later tasks a value that only the apply will know, by `set_fact` or `register`."""
    if step is None:
        return traits_of(item.task.resolved_action).is_set_fact and unknown_in(item.arguments) is not None
    return bool(item.task.register) and not step.settled and (step.verdict is Verdict.READ or step.is_uncertain)


def _may_be_standing(item: ItemRun, step: Step) -> bool:
    """Whether `step` may be *standing*: it is an action or undecided, and shows no change, removal or missing file."""
    task = item.task
    args = item.arguments or task.args
    action = traits_of(task.resolved_action)
    if step.verdict not in (Verdict.ACTION, Verdict.UNDECIDED):
        return False
    if step.outlook.removes or may_destroy(args) or step.replacement or task.lifecycle:
        return False
    if step.diffs or step.transfer or any(each.changes for each in (*step.resources, *step.outlook.preview)):
        return False
    if step.open_ended or step.on_device or traits.upgrades_packages(task, args):  # nothing tells what it does
        return False
    if item.context.names.action_plugin(task) or (action.local_file and action.name != "script"):
        return False  # it reads files on the controller, and a plan without a preview does not know which
    if action.runs_command:
        is_expected_to_run = step.verdict is Verdict.ACTION or step.outlook.expected is Expectation.RUNS
        return traits.always_runs(task, args) or not is_expected_to_run  # otherwise the file in `creates` is missing
    has_found_work = action.is_third_party and any(call.changed for call in step.calls)
    # `fence` is true of actions that run alone, such as `reboot`.
    return not (has_found_work or action.fence)


def _task_inputs(item: ItemRun, step: Step | None, variables: _NamedVariables) -> list[Any]:
    """Return the item's arguments, conditions and keywords. `variables` collects what the unrendered ones name."""
    task = item.task
    is_uncertain = step is not None and step.is_uncertain
    when = task.when if is_uncertain else ()  # a condition that is known to hold decides nothing more
    break_when = task.loop_control.break_when if task.loop_control else ()
    variables.add_conditions([*when, *break_when])
    result_conditions = task.changed_when, task.failed_when, task.until
    for conditions in result_conditions:
        variables.add_conditions(conditions, without=task.register)  # these read the item's own result

    unrendered: list[Any] = [getattr(task, keyword) for keyword in _KEYWORDS]
    if task.throttle is not None:
        unrendered.append(task.throttle)
    if item.arguments is None or unknown_in(item.arguments) is not None:
        unrendered += [task.args, task.module_defaults]
    if is_uncertain and task.delegate_to is not None:
        unrendered.append(task.delegate_to)
    if is_uncertain and task.loop is not None and not item.item_vars:  # the items are unknown
        unrendered += [task.loop_with, task.loop]
    variables.add_templates(unrendered)
    return _plain([item.arguments, unrendered, when, break_when, result_conditions])


async def _login_and_environment(recorder: ItemRecorder, remote: TaskRemote | None) -> list[Any]:
    """Return how and as whom the item runs, and its environment. Passwords do not change what it does."""
    if remote is None:
        remote = cast("TaskRemote", recorder.item.context.remote(recorder.probe_request()))
        remote.prepare_without_lookups()
    connection, become = await remote.route()
    login = [connection.kind, connection.user, connection.shell_executable]
    user = become and [become.method, become.user, become.exe, become.flags]
    return _plain([login, user, remote.environment])


def _code(item: ItemRun) -> bytes:
    """Return the text of the item's script, or that of its module if pyplay does not ship it."""
    task = item.task
    args = item.arguments or {}
    action = traits_of(task.resolved_action)
    if action.is_third_party:
        module = item.context.names.find(task.action, roles=task.role_paths, collections=task.collections)
        return _file_digest(module.place)
    if action.name != "script":
        return b""
    line = args.get("_raw_params") or args.get("cmd")
    try:
        words = shlex.split(line) if isinstance(line, str) else []
    except ValueError:
        words = []
    templar = item.templar()
    path = find_file(templar.search_path, templar.basedir, "files", words[0]) if words else None
    if path is None:
        raise _UnreadableError
    return _file_digest(path)


def _file_digest(path: str) -> bytes:
    return hashlib.sha256(inputs.read_bytes(path)).digest()


def _plain(value: Any) -> Any:
    """Return `value` as plain data. An unknown counts by its known text, since its cause may differ between plans."""
    if isinstance(value, Unknown):
        return value.text
    if is_map(value):
        return [(str(key), _plain(member)) for key, member in value.items()]
    if is_list(value) or isinstance(value, tuple):
        return [_plain(member) for member in cast("Iterable[Any]", value)]
    return to_stored(value)


def _names_in(item: ItemRun, text: object, *, bare: bool) -> tuple[str, ...]:
    if not isinstance(text, str):
        return ()
    return _analyzed(item.base.environment.jinja, str.__str__(text), bare=bare and not is_template(text)).names


class _NamedVariables:
    """The variables that the unrendered texts of `item` name, and those that their values name."""

    def __init__(self, item: ItemRun) -> None:
        self._item = item
        self._scope = item.templar().scope
        self.values: dict[tuple[str, str], Any] = {}  # by the variable and the text that names it
        self.names = set[str]()
        self.unknown_names = set[str]()  # those of `names` whose values only the apply will know

    def add_conditions(self, conditions: Iterable[Any], without: object = None) -> None:
        """Add the variables of expressions that are written without `{{ }}`, except the one named `without`."""
        for condition in conditions:
            if isinstance(condition, str):
                self._add_text(condition, bare=not is_template(condition), without=without)

    def add_templates(self, value: Any) -> None:
        """Add the variables of the templates in `value`, at any depth."""
        if is_map(value):
            self.add_templates([*value, *value.values()])
        elif is_list(value) or isinstance(value, tuple):
            for member in cast("Iterable[Any]", value):
                self.add_templates(member)
        elif is_template(value):
            self._add_text(value, bare=False)

    def _add_text(self, text: str, *, bare: bool, without: object = None) -> None:
        text = str.__str__(text)
        reads = _analyzed(self._item.base.environment.jinja, text, bare=bare)
        # The value of such a text does not follow from the variables that it names.
        if reads.opaque or reads.files or reads.random or not INDIRECT_ACCESS.isdisjoint(reads.names):
            raise _UnreadableError
        for name in reads.names:
            if name == without or (name, text) in self.values:
                continue
            self.names.add(name)
            value = self._scope.get(name)
            if value is MISSING:
                self.values[name, text] = "(undefined)"
                continue
            # Of the facts or of a registered result, only the keys that the text names count.
            if name == "ansible_facts" or (is_map(value) and "changed" in value):
                value = _keys_named_in(value, text)
            if unknown_in(value) is not None:
                self.unknown_names.add(name)
            self.values[name, text] = [_plain(value)]
            self.add_templates(value)


def _keys_named_in(value: Any, text: str) -> Any:
    """Return the keys of facts or of a result that occur in `text`, if any do. Others, such as times, always differ."""
    if not is_map(value):
        return value
    named = {key: _keys_named_in(member, text) for key, member in value.items() if str(key) in text}
    return named or value
