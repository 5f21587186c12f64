"""Keep the plan of an earlier revision from repeating side effects.

A plan really makes some calls that might have them: lookups such as `pipe`, and commands with `check_mode: false`. So
it keeps their results in memory. If it then plans an earlier revision (see `removal.orphans.experiment`), that plan
gets those results. A call that only the revision has is not made, and its result is unknown.

The exception is a lookup plugin, since roles compute their lists with those. It is called unless it reads secrets.
"""

from collections.abc import Awaitable, Callable, Mapping
from contextlib import suppress
from typing import Any

from jinja2 import UndefinedError

from pyplay.language.templating.effects import UNDECLARED
from pyplay.language.templating.lookups.registry import is_secret_store
from pyplay.language.templating.read_hook import Call
from pyplay.language.templating.unknowns.value import Unknown
from pyplay.state.plan.model import traits
from pyplay.state.plan.model.codec import decode, encode
from pyplay.state.plan.model.read_only_tasks import is_reading_command
from pyplay.state.plan.snapshot.observations import asks_outside
from pyplay.state.plan.snapshot.replay_keys import key_of
lazy from pyplay.tasks.actions.base import ActionCall

_NOT_REPEATED = "a call that the plan of an earlier revision does not make"


class OutsideCalls:
    """Makes the calls of one process. In the plan of a revision, `earlier` has the `results` of the current plan."""

    def __init__(self, earlier: Mapping[str, str] | None = None) -> None:
        self.earlier = earlier
        self.results: dict[str, str] = {}

    def take_results(self) -> tuple[tuple[str, str], ...]:
        """Return the new results, for a worker to send to the controller."""
        return tuple(self.results.popitem() for _ in range(len(self.results)))  # threads may be adding more

    def lookup(self, call: Call, compute: Callable[[], Any]) -> Any:
        """Return the result of the lookup, filter or test `call`."""
        if not asks_outside(call):
            return compute()
        key = digest_of(call.question)
        if self.earlier is None:
            return self._remembered(key, compute())
        if key in self.earlier:
            return decode(self.earlier[key])
        may_run = call.effects is UNDECLARED and not is_secret_store(call.name)
        return compute() if may_run else [Unknown(_NOT_REPEATED, defined=True)]

    async def action(self, call: ActionCall, run: Callable[[ActionCall], Awaitable[Any]]) -> Any:
        """Return `await run(call)`. Raises UnknownUseError if that must not run."""
        if call.check_mode or traits.is_read(call.task) or is_reading_command(call.task, call.args):
            return await run(call)
        key = digest_of(("action", call.task.resolved_action, call.delegate or call.host, call.args))
        if self.earlier is None:
            return self._remembered(key, await run(call))
        return decode(self.earlier[key]) if key in self.earlier else Unknown(_NOT_REPEATED).refuse()

    def _remembered(self, key: str, result: Any) -> Any:
        if key:
            with suppress(TypeError):  # a plugin's own objects cannot be stored
                self.results[key] = encode(result)
        return result


def digest_of(question: tuple[Any, ...]) -> str:
    """Return what identifies `question` in both plans, or "" if nothing does."""
    with suppress(UndefinedError, ValueError):  # an argument with an undefined value in it, or a cycle
        return key_of(question)
    return ""
