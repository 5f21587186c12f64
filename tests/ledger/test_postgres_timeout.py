"""How long a ledger in PostgreSQL waits for its server."""

from pathlib import Path

import postgres
import pytest

psycopg = pytest.importorskip("psycopg", reason="the extra `postgres` is not installed")


@pytest.mark.parametrize(
    ("query", "variable", "seconds"), [("", "", 10), ("", "45", 45), ("?connect_timeout=3", "45", 3)]
)
def test_the_url_wins_over_the_environment_and_that_over_the_default(monkeypatch, query, variable, seconds):
    from pyplay.ledger.store.postgres import options_of  # noqa: PLC0415  # needs psycopg

    monkeypatch.setenv("PGCONNECT_TIMEOUT", variable)
    assert psycopg.conninfo.timeout_from_conninfo(options_of(f"postgresql:///ledger{query}")) == seconds


def test_a_write_into_a_dead_connection_has_a_limit():
    from pyplay.ledger.store.postgres import options_of  # noqa: PLC0415  # needs psycopg

    assert options_of("postgresql://db/ledger")["tcp_user_timeout"] == 60_000
    assert options_of("postgresql://db/ledger?tcp_user_timeout=5")["tcp_user_timeout"] == "5"


@pytest.mark.long
@pytest.mark.full
def test_a_standby_is_named_and_passed_over_if_the_url_has_the_primary_too(pyplay):
    pyplay.write({"site.yml": "- {hosts: localhost, gather_facts: false, tasks: [copy: {dest: x, content: x}]}"})

    def apply(url):
        return pyplay("apply", "site.yml", "--auto-approve", PYPLAY_LEDGER_URL=url, PYPLAY_KEY="k" * 32)

    with postgres.server() as primary, postgres.server() as standby:
        assert apply(standby).code == 0
        with postgres.stopped(standby):
            Path(standby.rpartition("=")[2], "data/standby.signal").touch()
        assert "the server is a standby" in apply(standby).err
        assert apply(f"{standby},{primary.rpartition('=')[2]}").code == 0
