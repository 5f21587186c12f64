"""All who write to a workspace must use one key."""

import sqlite3
from contextlib import closing

import pytest

SITE = "- {hosts: localhost, gather_facts: false, tasks: [copy: {dest: conf, content: '{{ port }}'}]}"
APPLY = "apply", "site.yml", "--auto-approve"


@pytest.mark.parametrize("is_recorded", [True, False], ids=["recorded key", "older ledger"])
@pytest.mark.long
@pytest.mark.gate_cases("recorded key")
def test_another_key_is_refused_until_it_is_adopted(pyplay, is_recorded):
    pyplay.write({"site.yml": SITE, "conf": "original", "second/.keep": ""})
    second = {"HOME": str(pyplay.root / "second")}
    assert pyplay(*APPLY, "-eport=1").code == 0
    if not is_recorded:
        with closing(sqlite3.connect(pyplay.root / ".pyplay/ledger.db")) as database, database:
            database.execute("DELETE FROM pyplay_documents WHERE kind = 'key'")
    refused = pyplay(*APPLY, "-eport=2", **second)
    assert (bool(refused.code), "pyplay ledger adopt-key" in refused.err) == (True, True), refused
    assert (pyplay.root / "conf").read_text() == "1"
    assert pyplay("ledger", "adopt-key", **second).code == 0
    assert pyplay(*APPLY, "-eport=2", **second).code == 0
    assert "another key" in pyplay(*APPLY, "-eport=3").err
