"""Note which facts and variables the tasks of each host set, in a plan and in its apply."""

from collections import Counter, defaultdict

lazy from pyplay.tasks.contract.messages import TaskResult

_LAYERS = ("set_facts", "include_vars")


class SetVariables:
    """The names of one host's facts, and how often each of its other variables was set."""

    def __init__(self) -> None:
        self.facts: set[str] = set()
        self.counts = Counter[str]()


def add_set_variables(by_host: defaultdict[str, SetVariables], result: TaskResult) -> None:
    """Add the facts and variables that `result` sets to `by_host`."""
    if result.register or result.register_vars:
        registered = result.register_vars or [result.register or ""]
        by_host[result.host].counts.update(map(str.__str__, registered))
    if not result.store:
        return
    for host, facts in result.store.get("facts", {}).items():
        # Any module call may report the interpreter.
        by_host[host].facts.update(str.__str__(name) for name in facts if not name.startswith("discovered_"))
    for layer in _LAYERS:
        for host, variables in result.store.get(layer, {}).items():
            by_host[host].counts.update(map(str.__str__, variables))
