"""The state machine: examples, and a model that keeps its own record of what happened on the hosts."""

from __future__ import annotations

import json
from contextlib import suppress
from dataclasses import replace
from datetime import datetime, time
from zoneinfo import ZoneInfo

import pytest
from hypothesis import settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, rule, run_state_machine_as_test
from seeds import fresh_seeds

from pyplay.playset.application import Application
from pyplay.playset.definition.model import Amount, Playset, Retry, RolloutStep, Window
from pyplay.playset.definition.selector import parse_selector
from pyplay.playset.documents import status_document
from pyplay.playset.errors import PlaysetError
from pyplay.playset.rollout.gates import compute_status
from pyplay.playset.rollout.orders import Order
from pyplay.playset.rollout.schedule import schedule
from pyplay.playset.rollout.state import Health, Job, JobEnd, Override, Phase, Rollout
from pyplay.playset.rollout.transitions import desire, finish, recover, refresh, remove
from pyplay.playset.rollout.verdict import OverallStatus, verdict
from pyplay.playset.sync import store

OK, BAD, AWAY = Health.HEALTHY, Health.DEGRADED, Health.UNKNOWN
NAMES = ("a1", "a2", "b1", "b2", "b3", "c1")  # the letter is the ring
ONE = Amount(1, percent=False)


class World:
    """A rollout with a clock. It checks every job that starts against its own record."""

    def __init__(self, a=None, b=None, c=None, **keys):
        steps = tuple(
            RolloutStep(parse_selector({"ring": ring}), **(each or {}))
            for ring, each in zip("abc", (a, b, c), strict=True)
        )
        self.playset = Playset(
            **{"name": "p", "rolling": True, "steps": steps, "health": {"tasks": []}, "progress_deadline": 30, **keys}
        )
        self.rollout, self.now, self.only, self.wake_at = Rollout(), 1.0, None, None
        self.running, self.on_hosts, self.seen_healthy, self.log = {}, {}, {}, []

    def push(self, revision, names=NAMES, hosts=None):
        applications = [
            Application(
                name=name,
                spec={"labels": {"ring": name[0]}},
                revision=revision,
                hosts=(name,) if hosts is None else hosts,
            )
            for name in names
        ]
        self.rollout = desire(self.rollout, self.playset, applications, self.now)
        return self

    def order(self, verb, *names):
        self.rollout = getattr(Order(self.playset, self.now, names), verb)(self.rollout)
        return self

    def start(self):
        scheduled = schedule(self.rollout, self.playset, self.now, self.only)
        self.rollout, self.wake_at = scheduled.rollout, scheduled.wake_at
        for name, member in self.rollout.members.items():
            if member.job and name not in self.running:
                self.running[name] = member
                if member.job in (Job.SYNC, Job.DESTROY):
                    self.log.append(name)
                    self.on_hosts.pop(name, None)
                    self.seen_healthy.pop(name, None)
                if member.job is Job.SYNC and name in NAMES:
                    self.check_sync(member)
        hosts = [host for member in self.running.values() if member.live for host in member.live.hosts]
        assert len(hosts) == len(set(hosts))
        assert len(self.running) <= self.playset.max_parallel
        assert self.running.keys() == {name for name, member in self.rollout.members.items() if member.job}

    def check_sync(self, member):
        index = "abc".index(member.name[0])
        staying = [each for each in self.rollout.members.values() if not each.removal]
        ring = [each for each in staying if each.name[0] == member.name[0]]
        unproven = [
            each
            for each in ring
            if each.phase is Phase.PROGRESSING and not each.stalled and each.override is not Override.SKIPPED
        ]
        busy = {each.name for each in unproven} | {each.name for each in ring if each.job in (Job.SYNC, Job.RECOVER)}
        assert len(busy) <= max(1, self.playset.steps[index].max_update.of(len(ring)))
        if member.is_rolled_back:
            return
        assert not self.rollout.paused
        assert not member.override
        assert index in self.rollout.promoted or not self.playset.steps[index].needs_promotion
        for each in staying:
            if each.name[0] < member.name[0] and each.override is not Override.SKIPPED:
                revision, since = self.seen_healthy[each.name]
                step = "abc".index(each.name[0])
                assert revision == each.desired.revision
                assert step in self.rollout.soaked or self.now - since >= self.playset.steps[step].soak

    def end(self, name, health):
        member = self.running.pop(name)
        self.now += 1
        if member.job is Job.SYNC and health is OK:
            self.on_hosts[name] = member.live.revision
        elif member.job is Job.CHECK and health is OK:
            self.seen_healthy.setdefault(name, (self.on_hosts[name], self.now))
        elif member.job is Job.CHECK:
            self.seen_healthy.pop(name, None)
        self.rollout = finish(self.rollout, self.playset, name, JobEnd(health, "why"), self.now)

    def settle(self, **failing):
        """Run until nothing is left to do; `check={"a1": BAD}` makes jobs fail. Return the synced or destroyed applications."""
        self.log = []
        for _ in range(1000):
            self.start()
            if self.running:
                name, member = next(iter(self.running.items()))
                self.end(name, failing.get(member.job, {}).get(name, OK))
            elif self.wake_at is None:
                return " ".join(self.log)
            else:
                self.now = self.wake_at
        raise AssertionError("the rollout does not end")

    @property
    def verdict(self):
        return verdict(self.rollout, compute_status(self.rollout, self.playset, self.now))


def deployed(**keys):
    world = World(**keys)
    assert world.push("v1").settle() == "a1 a2 b1 b2 b3 c1"
    return world


@pytest.mark.parametrize(("percent", "total", "expected"), [(25, 20, 5), (25, 7, 1), (1, 3, 1), (0, 3, 0), (100, 3, 3)])
def test_percentages_round_down_but_not_to_zero(percent, total, expected):
    assert Amount(percent).of(total) == expected


def test_gates_open_without_waiting_for_an_interval():
    assert deployed(interval=1000).now == 1 + 2 * len(NAMES)


@pytest.mark.parametrize("health", [BAD, AWAY])
def test_a_bad_revision_stops_after_max_update_and_is_rolled_back(health):
    world = deployed(b={"max_update": ONE})
    assert world.push("v2").settle(check={"b1": health}) == "a1 a2 b1"
    assert world.verdict == (OverallStatus.FAILED, f"b1: {health}: why")
    assert world.order("rollback").settle() == "a1 a2 b1"
    assert set(world.on_hosts.values()) == {"v1"}
    assert world.push("v2").settle() == ""
    assert world.push("v3").settle() == "a1 a2 b1 b2 b3 c1"


def test_a_rolled_back_canary_does_not_open_the_gate():
    world = deployed(a={"max_update": ONE})
    world.push("v2").settle(check={"a1": BAD})
    assert world.order("rollback", "a1").settle() == "a1"
    assert world.verdict.reason == "a2: held by a1 (rolled back)"
    assert world.order("skip", "a1").settle() == "a2 b1 b2 b3 c1"


def test_a_second_bad_revision_hits_the_same_application():
    world = deployed(a={"max_update": ONE})
    world.push("v2").settle(check={"a2": BAD})
    assert world.push("v3").settle(check={"a2": BAD}) == "a2"


def test_a_new_revision_in_the_middle_starts_again_and_lets_syncs_end():
    world = deployed(b={"max_update": ONE}).push("v2")
    while world.start() or "b1" not in world.running:
        world.end(next(iter(world.running)), OK)
    assert world.push("v3").settle() == "a1 a2 b1 b2 b3 c1"
    assert set(world.on_hosts.values()) == {"v3"}


def test_a_gate_does_not_trust_old_health():
    assert deployed().push("v2", ["c1"]).settle(check={"a1": BAD}) == ""


def test_promotion_counts_for_one_revision():
    world = World(a={"soak": 100}, b={"pause": True}, c={"max_update": Amount(0)})
    for revision in ("v1", "v2"):
        with pytest.raises(PlaysetError, match="no step is waiting"):
            world.push(revision).order("promote")
        assert [world.settle(), world.order("promote").settle(), world.order("promote").settle()] == [
            "a1 a2",
            "b1 b2 b3",
            "c1",
        ]


def test_pause_abort_and_retry():
    world = deployed()
    assert world.order("pause").push("v2").settle() == ""
    assert status_document(world.rollout, world.playset, 0)["steps"][0]["applications"][0]["health"] == "Suspended"
    assert world.order("abort").order("resume").settle() == ""
    assert world.order("retry").settle() == "a1 a2 b1 b2 b3 c1"


def test_a_refresh_tries_unreachable_hosts_again_and_their_step_stays_held():
    world = deployed(b={"max_update": Amount(67)}, max_parallel=1)
    assert world.push("v2").settle(sync={"b1": AWAY}) == "a1 a2 b1"
    world.playset = replace(world.playset, max_parallel=4)
    for health, synced in ((AWAY, "b1"), (OK, "b1 b2 b3 c1")):
        world.rollout = refresh(world.rollout, world.playset)
        assert world.settle(sync={"b1": health}) == synced


def test_retries_back_off():
    world = World(retry=Retry(3, 10, 2, 25))
    assert world.push("v1", ["a1"]).settle(sync={"a1": BAD}) == "a1 a1 a1 a1"
    assert world.now == 1 + 4 + 10 + 20 + 25


def test_applications_in_no_step_are_named_and_synced_only_by_name():
    world = World().push("v1", ["a1", "x1"])
    assert world.settle() == "a1"
    assert world.verdict == (OverallStatus.COMPLETE, "1 healthy; in no step: x1")
    world.only = ["x1"]
    assert world.settle() == "x1"


def test_new_hosts_and_drift_are_synced():
    world = deployed(self_heal=True)
    assert world.push("v1", ["b1"], ("b1", "new")).settle() == "b1"
    assert world.push("v1", ["b1"], ("new",)).settle() == ""
    world.rollout = refresh(world.rollout, world.playset)
    assert world.settle(drift={"b2": BAD, "b3": AWAY}) == "b2"
    assert world.verdict.reason == "6 healthy; cannot check for drift: b3"
    world.rollout = refresh(world.rollout, world.playset)
    assert (world.settle(), world.verdict.reason) == ("", "6 healthy")


def test_a_canary_without_hosts_proves_nothing():
    assert World().push("v1").push("v1", ["a1"], ()).settle() == "a2"


def test_a_renamed_application_waits_until_the_old_one_is_destroyed():
    world = deployed(reverse_deletion=True).push("v1", ["a9"], ("a1",))
    world.rollout = remove(world.rollout, ["a1", "c1"], world.now, destroy=True)
    assert world.settle(destroy={"c1": BAD}) == "c1"
    assert world.order("skip", "c1").settle() == "a1 a9"


def leave(world, *names, **keys):
    world.rollout = remove(world.rollout, names, world.now, destroy=True, **keys)
    return world


def promoted_and_deployed(**keys):
    world = World(c={"pause": True}, **keys).push("v1")
    assert (world.settle(), world.order("promote").settle()) == ("a1 a2 b1 b2 b3", "c1")
    return world


@pytest.mark.parametrize("steps", [3, 2, 0], ids=["its step stays", "its step is deleted", "the strategy is deleted"])
def test_a_removal_needs_a_promotion_of_its_own(steps):
    world = promoted_and_deployed()
    world.playset = replace(world.playset, steps=world.playset.steps[:steps] or (RolloutStep(),))
    assert leave(world, "a1", "c1").settle() == "a1"
    assert world.verdict.status is OverallStatus.WAITING
    assert "waiting for `pyplay playset promote`" in world.verdict.reason
    assert world.order("promote").settle() == "c1"


def test_a_removal_that_an_operator_has_confirmed_needs_no_promotion():
    assert leave(promoted_and_deployed(), "c1", confirmed=True).settle() == "c1"


def test_reverse_deletion_waits_at_the_gate_of_the_last_step():
    world = leave(promoted_and_deployed(reverse_deletion=True), "a1", "b1", "c1")
    assert (world.settle(), world.order("promote").settle()) == ("", "c1 b1 a1")


@pytest.mark.parametrize(("sick", "then"), [("a1", "a1 b1"), ("b2", "b1 b2")], ids=["an earlier step", "its own step"])
def test_a_removal_waits_for_health(sick, then):
    world = deployed().push("v2", [sick])
    assert world.settle(sync={sick: BAD}) == sick
    assert leave(world, "b1").settle() == ""
    assert world.order("retry").settle() == then


def test_a_removal_waits_for_the_soak_and_for_a_fresh_health_check():
    world = deployed(a={"soak": 100}).push("v2", ["a1"])
    began = world.now
    assert (leave(world, "b1").settle(), world.now - began > 100) == ("a1 b1", True)
    assert leave(world, "b2").settle(check={"a2": BAD}) == ""


def test_a_removal_obeys_windows_and_max_update():
    world = deployed(b={"max_update": ONE})
    playset, world.playset = world.playset, replace(world.playset, windows=(Window(allows=False),))
    assert leave(world, "b1", "b2").settle() == ""
    world.playset = playset
    assert world.settle() == "b1 b2"
    world = leave(deployed(a={"max_update": ONE}), "a1", "a2")
    world.start()
    assert list(world.running) == ["a1"]


def test_a_new_application_does_not_wait_for_a_removal_in_a_later_step():
    assert leave(deployed().push("v1", ["a9"], ("c1",)), "c1").settle() == "a9 c1"


def test_deletion_goes_in_reverse_and_stops_at_a_failure():
    world = deployed(reverse_deletion=True)
    world.rollout = remove(world.rollout, NAMES, world.now, destroy=True)
    assert world.settle(destroy={"b2": BAD}) == "c1 b1 b2 b3"
    assert world.order("retry").settle() == "b2 a1 a2"
    assert not world.rollout.members


@pytest.mark.parametrize(
    ("moment", "synced"),
    [("03T21:59", ""), ("03T22:00", "a1 b1"), ("04T01:30", "a1"), ("04T02:00", ""), ("04T22:00", "")],
)
def test_syncs_wait_for_their_window(moment, synced):
    friday_night = Window(
        allows=True, days=["fri"], start=time(22), duration=4 * 3600, time_zone=ZoneInfo("Europe/Berlin")
    )
    world = World(windows=(friday_night, Window(allows=False, days=["sat"], match=parse_selector({"ring": "b"}))))
    world.now = datetime.fromisoformat(f"2025-01-{moment}+01:00").timestamp()
    assert world.push("v1", ["a1", "b1"]).settle() == synced


SOME = st.just(NAMES) | st.lists(st.sampled_from(NAMES), min_size=1, max_size=3, unique=True)
STEPS = st.fixed_dictionaries(
    {
        "max_update": st.sampled_from([ONE, Amount(67), Amount(), Amount(0)]),
        "soak": st.sampled_from([0, 15]),
        "pause": st.sampled_from([False, False, True]),
    }
)


class Model(RuleBasedStateMachine):
    world = None

    @initialize(a=STEPS, b=STEPS, parallel=st.integers(1, 4), retries=st.integers(0, 1), is_deployed=st.booleans())
    def begin(self, a, b, parallel, retries, is_deployed):
        self.world = World(a, b, max_parallel=parallel, retry=Retry(retries), self_heal=True, reverse_deletion=True)
        if is_deployed:
            self.complete("v0")
        self.world.push("v1")

    @rule(jobs=st.lists(st.tuples(st.integers(0, 3), st.sampled_from([OK, OK, OK, BAD, AWAY])), max_size=8))
    def jobs_end_in_any_order(self, jobs):
        self.world.start()
        for pick, health in jobs:
            if running := list(self.world.running):
                self.world.end(running[pick % len(running)], health)
            else:
                self.world.now = self.world.wake_at or self.world.now
            self.world.start()

    @rule(seconds=st.sampled_from([5, 40]))
    def time_passes(self, seconds):
        self.world.now += seconds
        self.world.rollout = refresh(self.world.rollout, self.world.playset)

    @rule(revision=st.sampled_from(["v0", "v1", "v2"]), names=SOME, hosts=st.sampled_from([None, None, ("shared",)]))
    def new_revision(self, revision, names, hosts):
        self.world.push(revision, names, hosts)

    @rule(name=st.sampled_from(NAMES), destroy=st.booleans())
    def vanish(self, name, destroy):
        self.world.rollout = remove(
            self.world.rollout, {name} & self.world.rollout.members.keys(), self.world.now, destroy=destroy
        )

    @rule(
        verb=st.sampled_from(["promote", "pause", "resume", "abort", "retry", "rollback", "skip", "sync"]),
        names=st.just(()) | SOME,
    )
    def order(self, verb, names):
        with suppress(PlaysetError):
            self.world.order(verb, *names)

    @rule()
    def kill(self):
        world = self.world
        members = {
            name: store._member(json.loads(json.dumps(store._body(each))))
            for name, each in world.rollout.members.items()
        }
        assert members == world.rollout.members
        world.rollout, world.running = recover(replace(world.rollout, members=members), world.now), {}

    def complete(self, revision):
        world = self.world
        world.order("pause").order("resume").push(revision).settle()
        while world.verdict.status is OverallStatus.WAITING:
            world.order("promote").settle()
        assert world.verdict == (OverallStatus.COMPLETE, "6 healthy")
        assert world.on_hosts == dict.fromkeys(NAMES, revision)

    def teardown(self):
        """The rollout ends or names what it waits for, and a good revision always gets through afterwards."""
        if self.world:
            self.world.settle()
            standing, reason = self.world.verdict
            assert standing is not OverallStatus.PROGRESSING
            assert standing is OverallStatus.COMPLETE or reason.startswith(NAMES)
            self.complete("good")


@pytest.mark.long
@pytest.mark.generated
def test_the_state_machine_agrees_with_the_model():
    examples = 60 + len(fresh_seeds(1000))
    run_state_machine_as_test(Model, settings=settings(max_examples=examples, stateful_step_count=30, deadline=None))
