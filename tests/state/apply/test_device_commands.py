"""When the commands that a device's module would send now count as those of its plan."""

from types import SimpleNamespace

import pytest
from bench import make_task
from hosts import drive

from pyplay.state.apply.worker.device_commands import DeviceCheck, _differences, configures_device
from pyplay.state.plan.model.steps import Call, Step
from pyplay.state.plan.render.contradictions import CONTRADICTION
from pyplay.tasks.contract.comparison import COMMANDS, DEVICE_STATE, DOUBT, REPLACED, REQUESTS
from pyplay.tasks.item_outcome import HaltError

OTHER, EFFECT, DOUBTED = (
    "would send commands that differ",
    "would not make the planned changes",
    "can no longer be compared",
)


def sends(requests, *diffs, doubt="", **more):
    return (*diffs, {REQUESTS: requests.split(";") if requests else [], COMMANDS: [], DOUBT: doubt, **more})


def differences(planned, now, *, is_exact=True, task="a.b.c:", private=False):
    secrets = SimpleNamespace(mask=lambda text: text.replace("secret", "*"))
    request = SimpleNamespace(
        task=make_task(task), templar=SimpleNamespace(environment=SimpleNamespace(secrets=secrets))
    )
    return _differences(Step(address="a", name="T", diffs=planned, private=private), now, request, is_exact=is_exact)


ONE, TWO = {DEVICE_STATE: "1"}, {DEVICE_STATE: "2"}
A_TO_B = {"before": "x\na", "after": "x\nb"}


@pytest.mark.parametrize(
    ("planned", "now", "if_exact", "otherwise"),
    [
        (sends("a;b"), sends("a;b"), None, None),
        (sends("a;b"), sends("b"), OTHER, None),
        (sends("a;b"), (), OTHER, None),
        (sends("a"), sends("a;b"), OTHER, OTHER),
        (sends(""), sends("a"), OTHER, OTHER),
        # The order counts, unless the module reports a state.
        (sends("a;b"), sends("b;a"), OTHER, OTHER),
        (sends("a;b", **ONE), sends("b;a", **ONE), None, None),
        (sends("a;b", **ONE), sends("b;a", **TWO), OTHER, None),
        (sends("a;b", **ONE), sends("a;c", **ONE), OTHER, OTHER),
        (sends("list 1,2", **ONE), sends("list 2,1", **ONE), None, None),
        # A command belongs to its section.
        (sends("vlan 1;name a;vlan 2;shutdown"), sends("vlan 1;shutdown"), OTHER, OTHER),
        (sends("vlan 1;name a;vlan 2;shutdown"), sends("vlan 2;shutdown"), OTHER, None),
        (sends("vlan 1;name a;commit"), sends("commit"), OTHER, None),
        # Doubts.
        (sends("a", doubt="why"), sends("a;b", doubt="why"), None, None),
        (sends("a", doubt="why"), sends("b", doubt="why"), OTHER, OTHER),
        (sends("a;b"), sends("a", doubt="why"), DOUBTED, DOUBTED),
        (sends("a"), sends("b", doubt="why"), OTHER, OTHER),
        # Without requests, the module's own report counts.
        (sends("", doubt="why", **{COMMANDS: ["a"]}), sends("x", **{COMMANDS: ["a"]}), None, None),
        (sends("", doubt="why", **{COMMANDS: ["a"]}), sends("", **{COMMANDS: ["b"]}), OTHER, OTHER),
        (({COMMANDS: ["a"]},), sends("x", doubt="why", **{COMMANDS: ["a"]}), None, None),
        # The same request may replace something else.
        (sends("put"), sends("put", prepared="-a"), EFFECT, EFFECT),
        (sends("put", prepared="-a"), sends("put", prepared="-a"), None, None),
        (sends(""), sends("", prepared="-a"), None, None),
        (sends("put", **{REPLACED: "1"}), sends("put", **{REPLACED: "1"}), None, None),
        (sends("put", **{REPLACED: "1"}), sends("put", **{REPLACED: "2"}), EFFECT, None),
        (sends("put", A_TO_B), sends("put", {"before": "y\na", "after": "y\nb"}), None, None),
        (sends("put", A_TO_B), sends("put", {"before": "c", "after": "b"}), EFFECT, EFFECT),
        (sends("put", A_TO_B), sends("put", {"before": "a", "after": "c"}), EFFECT, EFFECT),
        (sends("put", A_TO_B), sends("put", {"prepared": " context\n-  a"}), None, None),
        (sends("put", A_TO_B), sends("put", {"prepared": "+a"}), EFFECT, EFFECT),
        (sends("put"), sends("put", A_TO_B), None, None),
    ],
)
def test_what_counts_as_the_planned_commands(planned, now, if_exact, otherwise):
    for is_exact, words in (True, if_exact), (False, otherwise):
        lines = differences(planned, now, is_exact=is_exact)
        assert lines[0].startswith(f"'T' {words}") if words else lines == []


@pytest.mark.parametrize(
    ("planned", "now", "options", "shown"),
    [
        ("a;b;c;d", "a;b;x;d", {}, ["…; b; c; d", "…; b; x; d"]),
        ("key secret", "", {}, ["key *", "none"]),
        (";".join("0123456789a"), "x", {}, ["0; 1; 2; 3; 4; 5; 6; 7; 8; 9; …", "x"]),
        ("a", "b", {"private": True}, ["(hidden)", "(hidden)"]),
        ("a", "b", {"task": "{a.b.c: {}, diff: false}"}, ["(hidden)", "(hidden)"]),
        ("a", "b", {"task": "{a.b.c: {}, diff: true}"}, ["a", "b"]),
    ],
)
def test_both_sides_are_shown_from_the_command_before_the_difference(planned, now, options, shown):
    assert differences(sends(planned), sends(now), **options)[1:] == [
        f"  in the plan: {shown[0]}",
        f"  now: {shown[1]}",
    ]


@pytest.mark.parametrize(
    ("diffs", "calls", "expected"),
    [(sends("a"), 1, True), (sends("a"), 2, False), ((A_TO_B,), 1, False), ((), 1, False)],
)
def test_which_steps_configure_a_device(diffs, calls, expected):
    assert configures_device(Step(address="a", diffs=diffs, calls=(Call(module="m", args={}),) * calls)) is expected


@pytest.mark.parametrize(("steps", "name"), [([Step(address="a", name="Planned name")], "Planned name"), ([], "Written")])  # fmt: skip
def test_a_task_that_tries_unplanned_commands_is_stopped_by_its_planned_name(steps, name):
    async def open_device():
        return SimpleNamespace(allow_only=lambda *_, **__: None, review=SimpleNamespace(unplanned=["reload"]))

    async def proceed(_):
        return {}

    task = make_task("{name: Written, a.b.c: }")
    secrets = SimpleNamespace(mask=str)
    request = SimpleNamespace(task=task, templar=SimpleNamespace(environment=SimpleNamespace(secrets=secrets)))
    recorder = SimpleNamespace(probe_request=lambda: request, item=SimpleNamespace(outcome=SimpleNamespace(private=False)))  # fmt: skip
    check = DeviceCheck(recorder, None, strict=False, allows_more=False)
    check.steps = steps
    with pytest.raises(HaltError) as caught:
        drive(check.act(proceed, SimpleNamespace(task=task, remote=SimpleNamespace(device=open_device))))
    assert caught.value.result[CONTRADICTION][0].startswith(f"'{name}' was stopped before sending commands")
