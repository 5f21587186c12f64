"""A broker may repeat, reorder and delay tasks. A session takes each once, in order, and only while its lease lasts."""

from __future__ import annotations

import multiprocessing
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
from waiting import wait_until

from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.executor.cluster.cipher import Cipher
from pyplay.executor.cluster.responses import BATCH_BYTES, Request, Responses
from pyplay.executor.cluster.sessions import Answers
from pyplay.executor.frames import frame

LEASE = 1000


class Pair:
    """A node's `Answers`, and the `Responses` of a session that echoes each message. Time passes only by `now`."""

    def __init__(self):
        self.now, self.heard, self.ended, self.cipher = 0, [], [], Cipher()
        ours, self.pipe = multiprocessing.Pipe()
        self.node, self.session = Answers(ours, LEASE), Responses(self.pipe, LEASE, 500, lambda: self.now)
        self.session.start(lambda message: (self.heard.append(message), self.session.send(message)), self.ended.append)
        threading.Thread(target=self.node.read, daemon=True).start()
        self.cipher.agree(self.node.to(Request(0, self.cipher.public, 0)))

    def ask(self, number, message, confirmed):
        """Return the flag that ends the session, and the data, of the answer to a task."""
        data = self.cipher.encrypt(number, frame(message) if message else b"")
        answer = self.node.to(Request(number, data, confirmed))
        return answer and self.cipher.decrypt(number, answer)


@pytest.fixture
def pair():
    yield (pair := Pair())
    pair.node.close()
    assert wait_until(lambda: pair.ended)


def test_a_repeat_gets_the_stored_answer_and_runs_nothing(pair):
    assert pair.ask(1, b"one", 1) == pair.ask(1, b"one", 1) == b"\0" + frame(b"one")
    assert pair.ask(2, b"two", 2) == b"\0" + frame(b"two")
    assert pair.ask(1, b"one", 1) is None
    assert pair.heard == [b"one", b"two"]


def test_a_task_waits_for_the_one_before_it_and_a_repeat_joins_it(pair):
    with ThreadPoolExecutor() as threads:
        second, repeat = (threads.submit(pair.ask, 2, b"two", 1) for _ in range(2))
        assert wait_until(lambda: 2 in pair.session._early)
        assert pair.heard == []
        first = pair.ask(1, b"one", 1)
    assert second.result() == repeat.result()
    assert first[1:] + second.result()[1:] == frame(b"one") + frame(b"two")
    assert pair.heard == [b"one", b"two"]


def test_a_delayed_task_does_not_extend_the_lease_from_its_arrival(pair):
    pair.now = LEASE - 1
    assert pair.ask(1, b"late", 1)
    pair.session.check_lease()
    pair.now = LEASE + 1
    with pytest.raises(HostUnreachable):
        pair.session.check_lease()
    assert pair.ask(2, b"after a freeze", 2) is None
    assert (pair.heard, pair.ended) == ([b"late"], ["the worker's lease has ended"])


def test_each_confirmed_answer_renews_the_lease(pair):
    for number in range(1, 9):
        pair.now += LEASE / 3
        assert pair.ask(number, b"again", number)
    pair.session.check_lease()


def test_a_long_message_comes_in_batches_and_the_last_ends_the_session(pair):
    pair.session.send(message := bytes(2 * BATCH_BYTES))
    answers = [pair.ask(number, b"", number) for number in (1, 2)]
    threading.Thread(target=pair.session.close).start()
    assert wait_until(lambda: pair.session._is_closing)
    answers.append(pair.ask(3, b"", 3))
    assert [answer[0] for answer in answers] == [0, 0, 1]
    assert b"".join(answer[1:] for answer in answers) == frame(message)
    assert pair.ask(3, b"", 3) == answers[-1]
