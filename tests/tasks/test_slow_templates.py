"""However a host's data makes a template slow, the event loop keeps running and the template is stopped in the end."""

from __future__ import annotations

import asyncio
import functools
import itertools
import time
from typing import TYPE_CHECKING, Any

import pytest
from waiting import PATIENCE

from pyplay.base.blocking import NotAhead, must_not_block, refuse_ahead, require_thread, without_blocking
from pyplay.base.config.settings import Settings
from pyplay.base.diagnostics.errors import TemplateError
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.text import Trusted
from pyplay.language.templating.environment import TemplateEnvironment
from pyplay.language.templating.filters.regex import regex_search
from pyplay.language.templating.scope import MapScope
from pyplay.language.templating.templar import Templar
from pyplay.language.templating.watch import SLOW_SECONDS, RenderWatch
from pyplay.state.plan.snapshot.replay_keys import ReplayKey
from pyplay.tasks.evaluate import Evaluator, seconds_on_loop
from pyplay.tasks.lookahead.guard import running_ahead

if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

DATA = {"lines": ["x"] * 20_000, "short": "a" * 60 + "!", "long": "a" * 3_000_000}
ENDLESS = {
    "loops": "{% for a in lines %}{% for b in lines %}{% if a != b %}x{% endif %}{% endfor %}{% endfor %}",
    "filters": "{{ lines | select('in', lines | map('upper')) | map('spin') }}",
    "exponential pattern": "{{ short | regex_search('(a+)+$') }}",
    "quadratic pattern": "{{ long | regex_search('a*b') }}",
}


def spin(_: object) -> None:
    for _ in itertools.count():
        pass


def render(text: str, **plugins: Callable[..., Any]) -> Any:
    filters = {"regex_search": regex_search, "spin": spin, **plugins}
    templar = Templar(TemplateEnvironment(Settings(), filters=filters), MapScope(DATA))
    return templar.resolve(Trusted(text, Origin("site.yml", 7, 3)))


def watched(work: Callable[[Evaluator], Awaitable[Any]], limit: float = 0) -> tuple[Any, float]:
    """Return the result or error of `work`, and the most CPU time that the loop's thread used between two turns."""

    async def main() -> tuple[Any, float]:
        evaluator, longest = Evaluator(limit), 0.0
        with evaluator.watching():
            working = asyncio.ensure_future(work(evaluator))
            while not working.done():
                before = time.thread_time()
                await asyncio.sleep(0.001)
                longest = max(longest, time.thread_time() - before)
        return working.exception() or working.result(), longest

    return asyncio.run(main())


def stoppable(text: str) -> tuple[Callable[[], Any], Callable[[], Awaitable[None]]]:
    """Return a function that renders `text`, and one that waits until no call of the first is running."""
    running: list[None] = []

    def call() -> Any:
        running.append(None)
        try:
            return render(text)
        finally:
            running.pop()

    async def ended() -> None:
        while running:  # noqa: ASYNC110  # set by a thread
            await asyncio.sleep(0.01)

    return call, lambda: asyncio.wait_for(ended(), PATIENCE)


@pytest.mark.long
@pytest.mark.parametrize("text", ENDLESS.values(), ids=ENDLESS)
def test_an_endless_template_leaves_the_loop_and_is_stopped(text: str) -> None:
    call, ended = stoppable(text)

    async def work(evaluator: Evaluator) -> None:
        try:
            await evaluator.run(call)
        finally:
            await ended()

    error, longest = watched(work, limit=0.1)
    assert isinstance(error, TemplateError)
    assert (error.diagnostics[0].code, error.diagnostics[0].origin) == ("template-timeout", Origin("site.yml", 7, 3))
    assert longest < 2


@pytest.mark.long
def test_a_cancelled_task_stops_its_thread() -> None:
    call, ended = stoppable(ENDLESS["exponential pattern"])

    async def work(evaluator: Evaluator) -> str:
        with pytest.raises(TimeoutError):
            await asyncio.wait_for(evaluator.in_thread(call), 0.2)
        await ended()
        return "ended"

    assert watched(work)[0] == "ended"


@pytest.mark.parametrize("text", ENDLESS.values(), ids=ENDLESS)
def test_a_template_that_cannot_leave_the_main_thread_is_stopped_there(text: str) -> None:
    with RenderWatch(0.05).watching(), pytest.raises(TemplateError, match="was stopped"):
        render(text)


@pytest.mark.long
def test_a_slow_rendering_that_would_not_be_repeated_goes_on_until_the_limit() -> None:
    """A plan renders the arguments of an undecided task in this way. Its verdict must not depend on timing."""
    with RenderWatch(2 * SLOW_SECONDS).watching(), pytest.raises(TemplateError, match="was stopped"):
        without_blocking(render, ENDLESS["loops"], repeatable=False)


@pytest.mark.long
def test_waiting_does_not_count_as_computing() -> None:
    assert watched(lambda evaluator: evaluator.in_thread(time.sleep, 0.3), limit=0.1)[0] is None


@pytest.mark.long
def test_plugins_run_off_the_event_loop_and_one_at_a_time() -> None:
    calls: list[str] = []

    def plugin(value: int) -> int:
        calls.append("began" if must_not_block() else "began in a thread")
        sum(number for number in range(500_000))  # long enough for another thread to get its turn
        calls.append("ended")
        return value + 1

    async def work(evaluator: Evaluator) -> list[int]:
        call = functools.partial(render, "{{ 1 | plugin | plugin }}", plugin=plugin)
        return await asyncio.gather(*(evaluator.run(call) for _ in range(3)))

    assert watched(work, limit=120)[0] == [3, 3, 3]
    assert calls == ["began in a thread", "ended"] * 6


@pytest.mark.parametrize(("limit", "seconds"), [(0, 0), (1, 1), (60, 5), (120, 5), (1200, 50)])
def test_the_limit_on_the_event_loop_follows_template_timeout(limit: float, seconds: float) -> None:
    assert seconds_on_loop(limit) == seconds


@pytest.mark.long
def test_many_quick_renderings_let_the_loop_run() -> None:
    async def work(evaluator: Evaluator) -> int:
        turns: list[None] = []
        asyncio.get_running_loop().call_soon(turns.append, None)
        deadline = time.thread_time() + 5
        while not turns and time.thread_time() < deadline:
            await evaluator.run(int)
        return len(turns)

    assert watched(work)[0] == 1


def test_a_repeated_rendering_gets_the_answers_of_a_plan_from_the_start() -> None:
    replay_key = ReplayKey()

    def ask() -> str:
        key = replay_key.next_key(("random",))
        require_thread()
        return key

    assert watched(lambda evaluator: evaluator.run(ask))[0] == ReplayKey().next_key(("random",))


def test_look_ahead_guards_a_rendering_in_a_thread() -> None:
    async def work(evaluator: Evaluator) -> None:
        with running_ahead(), pytest.raises(NotAhead):
            await evaluator.in_thread(refuse_ahead)

    assert watched(work)[0] is None
