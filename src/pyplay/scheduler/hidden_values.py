"""Keep what `no_log` has hidden out of the output of blocks that loop or retry.

A task's own `no_log` covers its conditions and items. Those of a block belong to tasks that pyplay generates, and the
task with `no_log` may be anywhere: before the block, or behind an include in it. So this notes the variables that such
tasks set, and asks whether a generated task reads one of them.

What such a task hands on to others, an item or an error, is marked as secret. It is masked like a vault's value from
the moment that a template reads it.
"""

from collections import defaultdict
from collections.abc import Iterable
from typing import Any

from pyplay.base.source.shapes import ResultView, is_list, is_map
from pyplay.base.source.text import Computed, Trusted
from pyplay.base.source.vault import Secret, as_secret
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Play, Repeat, Task
from pyplay.language.templating.secrecy.hidden import FACTS, LOADED
from pyplay.language.templating.secrets import Derived, SecretTexts
from pyplay.language.variables.store import strip_fact_prefixes
lazy from pyplay.scheduler.graph.variables import PlayVariables, Reads, Templars, templates_in
lazy from pyplay.tasks.contract.messages import TaskResult

_INTERPRETER = "discovered_interpreter_python"
# These modules, and `setup`, describe the machine. `no_log` only shortens their output.
_SURVEYS = ("hostname", "mount_facts", "package_facts", "service_facts")
_FACTS_FROM_USERS = frozenset({"ansible_env", "ansible_local"})
_NAMES_OF_VARIABLES = ("ansible_loop_var", "ansible_index_var")


def marked_as_secret(value: Any) -> Any:
    """Return a copy of `value` whose texts and numbers become secrets when a template reads them."""
    if is_map(value):
        return {
            key: member if key in _NAMES_OF_VARIABLES else marked_as_secret(member) for key, member in value.items()
        }
    if is_list(value):
        return [marked_as_secret(member) for member in value]
    if type(value) is Trusted:
        return Secret(value, value.origin)
    if type(value) in (str, Computed):
        return Derived(value)  # a host may have chosen it
    return as_secret(value)


def _names_set_by(task: Task, result: TaskResult) -> set[str]:
    def names_in(layer: str) -> set[str]:
        # Whichever task comes first brings the interpreter along.
        return {name for values in result.store.get(layer, {}).values() for name in values} - {_INTERPRETER}

    traits = traits_of(task.resolved_action)
    facts = names_in("facts")
    if traits.gathers_facts or traits.name in _SURVEYS:
        facts &= _FACTS_FROM_USERS
    loaded = facts | names_in("include_vars")
    loaded.update(name for host in result.add_hosts for name in host.get("host_vars") or ())
    names = {*filter(None, [result.register]), *(result.register_vars or ()), *names_in("set_facts"), *loaded}
    names.update(f"{LOADED}.{name}" for name in loaded - names_in("set_facts"))
    if facts:
        names.update((FACTS, *(f"{FACTS}.{name}" for name in strip_fact_prefixes(dict.fromkeys(facts)))))
    return names


class HiddenValues:
    """The variables of one run that come from a result under `no_log`.

    `secrets` is told their names. A fact has two: `ansible_hostname` is also `ansible_facts.hostname`.
    """

    def __init__(self, secrets: SecretTexts | None = None) -> None:
        self._secrets = SecretTexts() if secrets is None else secrets
        self._secrets.hidden_names = frozenset()
        self._hosts: defaultdict[str, set[str]] = defaultdict(set)  # by variable

    def note(self, task: Task, result: TaskResult) -> None:
        """Note the variables that `result` sets. One that is set again without `no_log` is no longer hidden."""
        self._note_new_names(result)
        if not (result.private or self._hosts):
            return
        names = _names_set_by(task, result)
        for name in names:
            if result.private:
                self._hosts[name].add(result.host)
            elif name in self._hosts and name != FACTS:  # further facts do not replace the hidden ones
                self._hosts[name].discard(result.host)
        if result.private:
            self._secrets.hidden_names |= names
        else:
            self._secrets.hidden_names -= {name for name in names if not self._hosts.get(name)}

    def _note_new_names(self, result: TaskResult) -> None:
        """Keep the hosts and groups that `result` adds readable, unless a name has a secret such as a vault's."""
        names = [str(group["add_group"]) for group in result.add_groups]
        for host in result.add_hosts:
            names += (str(host["host_name"]), *map(str, host.get("groups") or ()))
        if names:
            self._secrets.public_names.add(name for name in names if self._secrets.mask_unless_hidden(name) == name)

    def is_empty_for(self, task: Task) -> bool:
        """Whether there is no hidden variable that `task` could read."""
        return not (task.hidden_variables or self._hosts)

    def is_among(self, reads: Reads, task: Task) -> bool:
        """Whether `reads`, which are those of `task`, may include a hidden variable or the hidden item of a block."""
        if reads.any_name or self.has_result_among(reads):
            return True
        return any(name in task.hidden_variables for name in reads.names)

    def has_result_among(self, reads: Reads) -> bool:
        """Whether `reads` may include what a task with `no_log` has set. Any host's counts: `hostvars`."""
        names = self._hosts if reads.any_name else reads.names
        return any(self._hosts.get(name) for name in names)


class BlockSecrecy:
    """Tells which of the generated tasks of `play` touch one of the `hidden` values, on `hosts`."""

    def __init__(
        self, hidden: HiddenValues, templars: Templars, play: Play, hosts: tuple[str, ...], *, is_planning: bool
    ) -> None:
        self._is_planning = is_planning  # a plan may quote an error as the reason why a step is undecided
        self._hidden, self._templars, self._play, self._hosts = hidden, templars, play, hosts
        self._reads: dict[tuple[Task, str], Reads] = {}

    def hides_items(self, task: Task) -> bool:
        """Whether the items or labels of the looping block `task` are made from a hidden value."""
        if task.repeat is not Repeat.BLOCK or task.loop is None or self._hidden.is_empty_for(task):
            return False
        label = task.loop_control.label if task.loop_control else None
        return self._hidden.is_among(self._reads_of(task, "items", [task.loop, label]), task)

    def has_secret_items(self, task: Task) -> bool:
        """Whether the items of the block `task` come from a result under `no_log`."""
        return self.hides_items(task) and self._hidden.has_result_among(self._reads_of(task, "loop", [task.loop]))

    def hides(self, task: Task, result: ResultView) -> bool:
        """Whether the `result` of a block's generated `task`, or of one of its items, may hold a hidden value."""
        if self.hides_items(task):
            return True
        is_error = result.get("failed") and "evaluated_to" not in result  # a false `until` quotes no value
        if not (is_error or self._is_planning) or self._hidden.is_empty_for(task):
            return False
        conditions = (*task.when, *task.args.get("that", ()))
        return self._hidden.is_among(self._reads_of(task, "errors", [task.retries, task.delay], conditions), task)

    def _reads_of(self, task: Task, purpose: str, values: list[Any], conditions: Iterable[Any] = ()) -> Reads:
        # Few runs have both `no_log` and such a block.
        if (task, purpose) not in self._reads:
            reads = self._reads[task, purpose] = Reads()
            variables = PlayVariables(self._templars, self._play, self._hosts)
            for text in templates_in(values):
                variables.follow(text, task, reads)
            for text in conditions:
                if isinstance(text, str):
                    variables.follow(text, task, reads, bare="{{" not in text)
        return self._reads[task, purpose]
