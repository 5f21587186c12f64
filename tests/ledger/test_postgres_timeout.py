"""How long a ledger in PostgreSQL waits for its server."""

import pytest

psycopg = pytest.importorskip("psycopg", reason="the extra `postgres` is not installed")


@pytest.mark.parametrize(
    ("query", "variable", "seconds"), [("", "", 10), ("", "45", 45), ("?connect_timeout=3", "45", 3)]
)
def test_the_url_wins_over_the_environment_and_that_over_the_default(monkeypatch, query, variable, seconds):
    from pyplay.ledger.store.postgres import Postgres  # noqa: PLC0415  # needs psycopg

    monkeypatch.setenv("PGCONNECT_TIMEOUT", variable)
    # A real server could show the limit only by making the test wait for it.
    monkeypatch.setattr(psycopg, "connect", lambda **options: psycopg.conninfo.timeout_from_conninfo(options))
    database = Postgres.__new__(Postgres)
    database.location = f"postgresql:///ledger{query}"
    assert database._connect() == seconds
