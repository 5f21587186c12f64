"""The graph strategy with scripted hosts. A wave is all that runs at one moment; it then ends in reverse order."""

from __future__ import annotations

import itertools
import json
from dataclasses import replace
from typing import TYPE_CHECKING, Any

import pytest
from graph_plays import GraphPlay
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from pyplay.scheduler.play_run import PlayRun, StartAt
from pyplay.tasks.contract.executor import WorkerLost

if TYPE_CHECKING:
    from conftest import Stage


def waves(stage: Stage, tasks: str, answers: Any = None, head: str = "", hosts: str = "h", **words: Any) -> str:
    """Run a play, and return the names of the tasks of each wave. `answers` is keyed by name, or name and host."""
    play, answers, seen = GraphPlay(stage.tmp, tasks, head, hosts, **words), answers or {}, []

    class Pool(type(stage.pool)):
        def receive(self, timeout: float | None = None) -> list[Any]:
            seen.append("".join(sorted(task.name for _, task in self.waiting)))
            return super().receive(timeout)[::-1]

    stage.pool = Pool(
        lambda host, task: answers.get(task.name) or answers.get(task.name + host),
        play.project.loader.tasks,
    )
    stage.options, stage.inventory = play.project.options, play.project.inventory
    stage.ran = replace(
        stage.context(),
        variables=play.analyses.variables,
        loader=play.project.loader,
        finishes=lambda t: t.name == "F",
    )
    PlayRun(stage.ran, replace(play.play, strategy=words.get("strategy", "graph")), StartAt(words.get("start"))).run()
    return " ".join(seen)


def free(names: str, more: str = "") -> str:
    return "".join(f"- {{name: '{name}', debug: , {more}}}\n" for name in names)


def shown(stage: Stage) -> str:
    return " ".join(event[1] if event[0] in ("task", "handler") else event[0] for event in stage.kept.events[1:])


def test_results_are_shown_in_the_written_order(stage: Stage) -> None:
    assert waves(stage, free("a", "depends_on: c") + free("bc"), {"c": "changed"}) == "bc a"
    assert shown(stage) == "a ok b ok c changed"


SLOW = free("a", "throttle: 1")


@pytest.mark.parametrize(("tasks", "words", "expected"), [
    pytest.param(free("abcdefghijkl"), {"hosts": "h"}, "abcdefghij kl", id="ten of one host"),
    pytest.param(free("abc"), {"parallelism": 4}, "aabb cc", id="parallelism"),
    pytest.param(free("abc"), {"forks": 3}, "aab bcc", id="forks is its default"),
    pytest.param(free("ab") + free("c", "depends_on: b"), {"forks": 2}, "bb aa cc", id="long chains first"),
    pytest.param(free("a", "throttle: 1") + free("b"), {}, "abb a", id="throttle"),
    pytest.param(free("a", "throttle: '{{ x }}'") + free("b"), {}, "bb", id="bad throttle"),
    pytest.param(free("ab"), {"head": "serial: 1"}, "ab ab", id="serial"),
    pytest.param(free("ab") + free("c", "run_once: true") + free("de"), {}, "aabb c ddee", id="run_once"),
    pytest.param(free("a") + free("b", "delegate_to: x") + free("c"), {}, "aa bb cc", id="delegate_to"),
    pytest.param(free("a") + free("bc", "tags: t"), {"tags": ["t"]}, "bbcc", id="tags"),
    pytest.param(free("abc"), {"start": "b"}, "bbcc", id="start-at-task"),
    pytest.param(free("abc"), {"head": "any_errors_fatal: true", "answers": {"bh1": "failed"}}, "aa bb", id="fatal"),
    pytest.param(free("a", "depends_on: b") + free("bc"), {"planning": True}, "bb aa cc", id="plan"),
    pytest.param("- {name: p, apt: name=x, delegate_to: x, depends_on: []}\n" + free("a"), {}, "aap p", id="package lock"),
    pytest.param("- {name: f, file: path=/x, delegate_to: x, depends_on: []}\n" + free("a"), {}, "aaf f", id="file lock"),
    pytest.param("- {name: F, ping: , depends_on: []}\n- {name: p, apt: name=x}", {}, "FF pp", id="finish lock"),
    pytest.param("- {name: p, apt: name=x}\n" + free("a"), {"hosts": "h[1:2] ansible_host=x"}, "aap p", id="one machine"),
    pytest.param(SLOW + "- {name: b, ping: }", {}, "a a bb", id="a barrier waits for all hosts"),
    pytest.param("- {name: a, ping: , throttle: 1}\n" + free("b"), {}, "a a bb", id="all hosts wait for a barrier"),
    pytest.param(SLOW + "- {name: b, ping: , depends_on: a}", {}, "a ab b", id="depends_on holds for each host"),
    pytest.param(free("a", "throttle: 1, when: x") + free("b", "depends_on: a"), {}, "a a bb", id="a task of some hosts"),
    pytest.param("- {name: a, file: 'path=/{{ inventory_hostname }}'}\n- {name: b, stat: path=/h2}", {"head": "connection: local"}, "aa bb", id="a shared file"),
])  # fmt: skip
def test_what_runs_together(stage: Stage, tasks: str, words: dict[str, Any], expected: str) -> None:
    assert waves(stage, tasks, **{"hosts": "h[1:2]", **words}) == expected


def test_step_asks_in_the_order_of_the_edges(stage: Stage) -> None:
    stage.terminal.answers = ["y", "n", "y"]
    assert waves(stage, free("a", "depends_on: b") + free("bc"), step=True) == "b c"


def test_a_failure_skips_its_dependents_and_nothing_else(stage: Stage) -> None:
    tasks = free("ab") + free("c", "depends_on: a") + free("d", "depends_on: b") + free("e", "run_once: true")
    assert waves(stage, tasks, {"a": "failed"}) == "ab d"
    assert shown(stage) == "a failed b ok c skipped d ok e skipped"
    assert stage.ran.failed_hosts.failed == {"h"}


def test_handlers_wait_for_all_that_notify_them(stage: Stage) -> None:
    tasks = free("ab", "notify: H") + free("c", "notify: H, depends_on: b")
    assert waves(stage, tasks, dict.fromkeys("abc", "changed"), "handlers:\n" + free("HI")) == "ab c H"


@pytest.mark.parametrize(("forced", "word"), [("false", "skipped"), ("true", "ok")])
def test_a_handler_that_a_failure_leaves_out_is_shown(stage: Stage, forced: str, word: str) -> None:
    head = f"force_handlers: {forced}\nhandlers:\n" + free("HI")
    waves(stage, free("ab", "notify: H"), {"a": "failed", "b": "changed"}, head)
    assert shown(stage) == f"a failed b changed H {word}"


BLOCK = """
- {name: a, debug: }
- block: [{name: b, debug: , depends_on: a}, {name: c, debug: , depends_on: []}]
  rescue: [{name: r, debug: }]
  always: [{name: w, debug: }]
- {name: d, debug: , depends_on: b}
- {name: e, debug: }
"""


@pytest.mark.parametrize(("answers", "expected", "failed"), [
    ({}, "ae bc w d", False),
    ({"b": "failed"}, "ae bc r w d", False),
    ({"b": "failed", "r": "failed"}, "ae bc r w", True),
    ({"a": "failed"}, "ae", True),
    ({"e": "failed"}, "ae bc w d", True),
    ({"a": "ignored"}, "ae bc w d", False),
    ({"b": {"word": "failed", "halts": True}}, "ae bc", True),
    ({"e": {"word": "failed", "halts": True}}, "ae", True),
])  # fmt: skip
def test_rescue_and_always_hold_for_what_is_inside(stage: Stage, answers: Any, expected: str, *, failed: bool) -> None:
    assert waves(stage, BLOCK, answers) == expected
    assert bool(stage.ran.failed_hosts.failed) is failed


def test_a_host_whose_worker_is_lost_is_unreachable(stage: Stage) -> None:
    lost = WorkerLost(tuple(("h", n) for n in range(99)), "killed")
    assert waves(stage, BLOCK, {"a": [lost], "e": [WorkerLost((), "")]}) == "ae"
    assert stage.ran.stats.frozen()["h"].unreachable == 1


def test_a_host_is_unreachable_once(stage: Stage) -> None:
    assert waves(stage, free("abc"), dict.fromkeys("abc", "unreachable"), parallelism=2) == "ab"
    assert stage.ran.stats.frozen()["h"].unreachable == 1
    assert shown(stage).startswith("a unreachable b unreachable")


def test_an_interrupted_run_shows_what_was_held_back(stage: Stage) -> None:
    with pytest.raises(KeyboardInterrupt):
        waves(stage, free("a", "depends_on: b") + free("b"), {"a": KeyboardInterrupt(), "b": "changed"})
    assert shown(stage) == "a b changed"


trees = st.recursive(
    st.sampled_from(["ok", "ok", "failed", "fence"]),
    lambda inner: st.fixed_dictionaries(dict.fromkeys(("block", "rescue", "always"), st.lists(inner, max_size=3))),
    max_leaves=10,
)


@pytest.mark.long
@settings(deadline=None, max_examples=60, suppress_health_check=list(HealthCheck))
@given(items=st.lists(trees, min_size=1, max_size=3))
def test_barriers_in_any_blocks_run_as_under_linear(stage: Stage, items: list[Any]) -> None:
    numbers, answers = itertools.count(), {}

    def written(item: Any) -> Any:
        if isinstance(item, dict):
            return {section: [written(each) for each in inner] for section, inner in item.items()}
        name = f"t{next(numbers)}"
        answers[name + "h1"] = "failed" if item == "failed" else "ok"
        return {"name": name, "command": "x", "delegate_to": "x" if item == "fence" else None}

    tasks, outcomes = "".join(f"- {json.dumps(written(item))}\n" for item in items), []
    for strategy in ("linear", "graph"):
        fresh = type(stage)(stage.tmp)
        waves(fresh, tasks, answers, hosts="h[1:2]", strategy=strategy)
        figures = {host: replace(each, skipped=0) for host, each in fresh.ran.stats.frozen().items()}
        outcomes.append((sorted(fresh.pool.order, key=lambda each: each[1]), figures, fresh.ran.failed_hosts.failed))
    assert outcomes[0] == outcomes[1]


@pytest.mark.long
@settings(deadline=None, max_examples=12, suppress_health_check=list(HealthCheck))
@given(order=st.permutations("abcdef"), data=st.data())
def test_hosts_that_wait_for_each_other_run_every_task(stage: Stage, order: list[str], data: st.DataObject) -> None:
    tasks, shapes = "", ["{%s, ping: }", "{%s, debug: , when: x}", "{%s, file: path=/f, throttle: 1}"]
    for name in sorted(order):
        needed = data.draw(st.sampled_from(["", *order[: order.index(name)]]))
        task = data.draw(st.sampled_from(shapes)) % (f"name: {name}" + (needed and f", depends_on: {needed}"))
        tasks += data.draw(st.sampled_from(["- %s\n", "- {block: [%s], rescue: [{name: r, ping: }]}\n"])) % task
    hosts = data.draw(st.sampled_from(["h[1:2]", "h[1:2] ansible_host=x"]))
    assert sorted(waves(type(stage)(stage.tmp), tasks, hosts=hosts).replace(" ", "")) == sorted(order * 2)
