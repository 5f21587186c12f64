"""An inbox loses nothing, and its timeout always ends."""

from __future__ import annotations

import signal
import threading
from concurrent.futures import ThreadPoolExecutor
from queue import Empty

import pytest

from pyplay.base.inbox import Inbox


@pytest.mark.long
@pytest.mark.sample(1)
@pytest.mark.parametrize("timeout", [-1, 0, 1e-6])
def test_a_timeout_that_ends_before_the_wait_begins_still_ends_it(timeout):
    inbox = Inbox()
    for number in range(20_000):
        inbox.put(number)
        assert inbox.get(timeout) == number
        with pytest.raises(Empty):
            inbox.get(timeout)


@pytest.mark.long
def test_the_items_of_each_thread_arrive_once_and_in_order():
    inbox = Inbox()

    def write(name):
        for number in range(5000):
            inbox.put((name, number))

    with ThreadPoolExecutor() as threads:
        threads.map(write, "abcd")
        items = [inbox.get() for _ in range(20_000)]

    assert inbox.empty()
    for name in "abcd":
        assert [number for writer, number in items if writer == name] == list(range(5000))


def test_a_signal_handler_wakes_the_reader_that_it_interrupts():
    inbox = Inbox()
    earlier = signal.signal(signal.SIGUSR1, lambda *_: inbox.put("stop"))
    try:
        threading.Timer(0.05, signal.pthread_kill, (threading.get_ident(), signal.SIGUSR1)).start()
        assert inbox.get() == "stop"
    finally:
        signal.signal(signal.SIGUSR1, earlier)
