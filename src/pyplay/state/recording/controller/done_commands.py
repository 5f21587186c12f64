"""Record the commands that `creates` or `removes` made unnecessary when an apply ended, so that drift checks them."""

import posixpath
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator

from pyplay.base.source.prefixes import short_name
from pyplay.base.source.read_log import STATE, TASK
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import Address
from pyplay.language.playbook.model import Task, TaskKind
from pyplay.ledger.codec import dumps
from pyplay.ledger.kinds.host_record import CommandPath, Edit, HostRecord
from pyplay.state.calls.secrecy import holds_secret
from pyplay.state.plan.model.steps import Step, Verdict
from pyplay.state.recording.worker.attachments import reads_of
lazy from pyplay.language.templating.secrets import SecretTexts
lazy from pyplay.tasks.contract.messages import TaskResult


class Conditions:
    """Finds the tasks whose conditions depend on the host's state. Drift cannot predict whether those would run."""

    def __init__(self) -> None:
        self._includes: defaultdict[str, set[str]] = defaultdict(set)  # by host: the addresses of such includes

    def may_turn_false(self, task: Task | None, result: TaskResult) -> bool:
        """Whether `task` is a handler, or a condition of it or of its includes has read what other tasks found."""
        if task is None or result.skipped:
            return False
        reads = (read for _, read in reads_of(result).conditions)
        reads_state = any(read.kind == STATE or read.source == TASK or read.name == "ansible_local" for read in reads)
        if reads_state and result.includes:
            self._includes[result.host].add(task.address)
        is_in_such_include = any(map(Address(task.address).is_inside, self._includes.get(result.host, ())))
        return reads_state or is_in_such_include or task.kind is TaskKind.HANDLER


def deciding_paths(step: Step) -> Iterator[tuple[str, str]]:
    """Yield the options `creates` and `removes` with their paths, if `step` is a command."""
    if not traits_of(step.action).runs_command or step.verdict is Verdict.FAILURE:
        return
    arguments = step.arguments or {}
    for option in ("creates", "removes"):
        if not (path := str(arguments.get(option) or "")):
            continue
        if short_name(step.action) != "script" and not path.startswith(("~", "$")):
            path = posixpath.join(str(arguments.get("chdir") or ""), path)
        yield option, path


def command_paths_of(stack: str, host: str, step: Step, secrets: SecretTexts) -> Iterator[CommandPath]:
    """Yield the paths that decide whether `step` runs, if it is a command."""
    for option, path in deciding_paths(step):
        is_secret = step.private or holds_secret(path, secrets)
        task = secrets.mask(step.name)
        yield CommandPath(stack, host, step.scope or host, dumps(step.route), task, option, "" if is_secret else path)


def replacing_command_paths(hosts: Collection[str], done: Iterable[CommandPath], *, keeps_others: bool = False) -> Edit:
    """Return the edit that makes `done` the paths of `hosts`. With `keeps_others`, those of other tasks stay."""
    by_host: defaultdict[str, list[CommandPath]] = defaultdict(list)
    for command_path in done:
        by_host[command_path.host].append(command_path)

    def with_paths(record: HostRecord) -> HostRecord:
        tasks = {path.task for path in by_host[record.host]}
        kept = [path for path in record.command_paths if keeps_others and path.task not in tasks]
        return record._replace(command_paths=(*kept, *by_host[record.host]))

    return Edit(hosts, with_paths)
