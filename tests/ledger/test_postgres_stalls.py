"""A server that stalls with its sockets open causes a reconnect or an error. A busy server is waited for."""

from __future__ import annotations

import os
import signal
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager

import pytest
from ledger_rows import ledger_at
from postgres import Relay, pooler
from waiting import wait_until

from pyplay.ledger.errors import LedgerError
from pyplay.ledger.model import Document, Transaction

psycopg = pytest.importorskip("psycopg", reason="the extra `postgres` is not installed")
watching = pytest.importorskip("pyplay.ledger.store.postgres_connection")
pytestmark = pytest.mark.long

WAITING = "SELECT pid FROM pg_locks WHERE NOT granted"


@pytest.fixture(autouse=True)
def checks(monkeypatch) -> list[bool]:
    """The server's answers to whether it is working. A watched connection asks as soon as it hears nothing."""
    answers: list[bool] = []
    original = watching.WatchedConnection._is_working

    def is_working(connection, options):
        monkeypatch.setattr(watching, "SILENCE", 20.0)  # the second connection gets the usual time
        answers.append(original(connection, options))
        monkeypatch.setattr(watching, "SILENCE", 0.0)
        return answers[-1]

    # The clock cannot be passed into psycopg's wait loop.
    monkeypatch.setattr(watching.WatchedConnection, "_is_working", is_working)
    return answers


@pytest.fixture
def impatient(monkeypatch):
    """Return a function after whose call the shortest silence leads to a check."""
    return lambda: monkeypatch.setattr(watching, "SILENCE", 0.0)


@contextmanager
def opened(url):
    with closing(ledger_at(url, os.urandom(6).hex())) as ledger:
        write(ledger, "first")
        yield ledger


def write(ledger, name):
    ledger.write(Transaction(put=[Document("note", name, 1)]))


@contextmanager
def frozen(pid):
    os.kill(pid, signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(pid, signal.SIGCONT)


@contextmanager
def locked_documents(url):
    with psycopg.connect(url) as other:
        other.execute("LOCK pyplay_documents")
        yield other


@pytest.mark.parametrize("operation", [lambda ledger: write(ledger, "second"), lambda ledger: ledger.serial()])
def test_a_frozen_server_process_is_replaced(postgres, impatient, checks, operation):
    with opened(postgres) as ledger, frozen(ledger.database.query("SELECT pg_backend_pid()")[0][0]):
        impatient()
        operation(ledger)
        assert checks[0] is False
        assert ledger.serial() == len(ledger.documents("note"))


@pytest.mark.parametrize("half", ["request", "answer"])
def test_a_write_that_stalls_on_the_way_takes_effect_once(postgres, impatient, half):
    with Relay(postgres) as relay, opened(relay.url) as ledger:
        relay.cut, relay.stalls = half, True
        impatient()
        write(ledger, "second")
        relay.deliver_delayed()
        assert (ledger.serial(), len(ledger.documents("note"))) == (2, 2)


@pytest.mark.parametrize("is_pooled", [False, True])
def test_a_wait_for_another_sessions_lock_is_no_stall(postgres, impatient, checks, is_pooled):
    with ExitStack() as stack:
        ledger = stack.enter_context(opened(stack.enter_context(pooler(postgres)) if is_pooled else postgres))
        threads = stack.enter_context(ThreadPoolExecutor(1))
        with locked_documents(postgres) as other:
            writing = threads.submit(write, ledger, "second")
            assert wait_until(lambda: other.execute(WAITING).fetchone())
            impatient()
            assert wait_until(lambda: len(checks) >= 2)
            assert checks[:2] == [True, True]
        writing.result()


def test_a_server_without_a_free_connection_is_waited_for(postgres, impatient, checks):
    with psycopg.connect(postgres, autocommit=True) as admin, opened(postgres):
        admin.execute("CREATE ROLE single LOGIN CONNECTION LIMIT 1 IN ROLE pg_read_all_data, pg_write_all_data")
    with opened(postgres.replace("test@", "single@")) as ledger, ThreadPoolExecutor(1) as threads:
        with locked_documents(postgres):
            impatient()
            writing = threads.submit(write, ledger, "second")
            assert wait_until(lambda: checks)
            assert checks[0]
        writing.result()


def test_an_endless_wait_ends_with_an_error_and_a_usable_ledger(postgres, impatient, monkeypatch):
    with opened(postgres) as ledger:
        with locked_documents(postgres), monkeypatch.context() as patch:
            impatient()
            patch.setattr(watching, "LONGEST_SILENCE", 0.0)
            patch.setattr("pyplay.ledger.store.database.PATIENCE", 0.0)
            with pytest.raises(LedgerError, match="running or waiting for a lock"):
                ledger.documents("note")
        monkeypatch.setattr(watching, "SILENCE", 20.0)
        write(ledger, "second")
