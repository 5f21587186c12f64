"""Every test that takes `ledger` runs on SQLite and on PostgreSQL."""

from __future__ import annotations

import os
from contextlib import closing
from typing import TYPE_CHECKING

import pytest
from ledger_rows import ledger_at
from postgres import server
from secret_site import SecretSite

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

    from command_line import CommandLine

    from pyplay.ledger.store.sql import Ledger


@pytest.fixture(scope="session")
def postgres() -> Iterator[str]:
    with server() as url:
        yield url


@pytest.fixture(params=["sqlite", "postgres"])
def ledger(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Ledger]:
    location = tmp_path / "state" / "ledger.db" if request.param == "sqlite" else request.getfixturevalue("postgres")
    with closing(ledger_at(location, os.urandom(6).hex())) as opened:
        yield opened


@pytest.fixture
def local(tmp_path: Path) -> Iterator[Ledger]:
    """A ledger on SQLite alone, for rules that do not depend on the database."""
    with closing(ledger_at(tmp_path / "ledger.db")) as opened:
        yield opened


@pytest.fixture(params=["sqlite", "postgres"])
def site(request: pytest.FixtureRequest, pyplay: CommandLine) -> SecretSite:
    return SecretSite(pyplay, "" if request.param == "sqlite" else request.getfixturevalue("postgres"))
