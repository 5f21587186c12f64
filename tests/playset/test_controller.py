"""The controller with a real ledger, and jobs that need no processes."""

from __future__ import annotations

import gc
import sys
import threading
import time
from dataclasses import replace
from functools import partial

import pytest
from playset_site import numbered

from pyplay.playset.rollout.orders import Order
from pyplay.playset.rollout.state import JobEnd
from pyplay.playset.rollout.transitions import recover, refresh
from pyplay.playset.sync.controller import Controller, ManagedPlayset
from pyplay.playset.sync.store import RolloutStore


class Jobs:
    """Succeeds, and insists that no two jobs overlap: all applications here have the same host."""

    def __init__(self, on_job=lambda _: None):
        self.on_job, self.host = on_job, threading.Lock()

    def run(self, playset, member):
        assert self.host.acquire(blocking=False)
        self.on_job(f"{member.job} {member.name}")
        self.host.release()
        return JobEnd()

    def cancel(self):
        pass


def controller_of(project, jobs, names=("shop",)):
    stores = {name: RolloutStore(project.ledger, name) for name in names}
    managed = [
        ManagedPlayset(replace(project.playsets[0], name=name), store, store.read()) for name, store in stores.items()
    ]
    controller = Controller(managed, jobs, lambda *_: None)
    for each in managed:
        controller.change(each, partial(recover, now=time.time()))
    return controller


def test_a_controller_continues_where_another_one_died(site):
    site.define(numbered(1, 2, 3))
    site.reconcile()
    done = []
    with site.open() as project:
        with pytest.raises(SystemExit):
            controller_of(project, Jobs(lambda job: job == "sync app-2" and sys.exit())).run(list)
        controller_of(project, Jobs(done.append)).run(list)
    assert done == ["recover app-2", "sync app-2", "sync app-3"]


def test_an_external_order_applies_at_once_and_to_one_playset(site):
    for name, numbers in (("blog", (3, 4)), ("shop", (1, 2))):
        site.define(numbered(*numbers), name=name)
        site.reconcile()
    done = []

    def pause(job):
        project.stores["shop"].change(Order(project.playsets[0], 0).pause)
        done.append(job)

    with site.open() as project:
        controller_of(project, Jobs(pause), ("shop", "blog")).run(list)
    assert done == ["sync app-1", "sync app-3", "sync app-4"]


@pytest.mark.long
@pytest.mark.full
def test_memory_is_flat_over_many_reconciles(site):
    site.define(numbered(1, 2), self_heal=True)
    blocks = []
    with site.open() as project:
        controller, playset = controller_of(project, Jobs()), project.playsets[0]
        for rounds in (100, 300):
            for _ in range(rounds):
                controller.change(controller.managed[0], partial(project.reconcile(playset).enter, now=1))
                controller.change(controller.managed[0], partial(refresh, playset=playset))
                controller.run(list)
            gc.collect()
            blocks.append(sys.getallocatedblocks())
    assert blocks[1] - blocks[0] < 300
