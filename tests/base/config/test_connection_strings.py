"""A `key=value` string names the database that libpq takes it for."""

import pytest

from pyplay.base.config.settings import load_settings


def location(text, name="ledger_url"):
    return getattr(load_settings({f"PYPLAY_{name.upper()}": text}, "/"), name)


@pytest.mark.parametrize("name", ["ledger_url", "history_url"])
@pytest.mark.parametrize(
    "text",
    [
        "dbname=ops",
        "service=ops password=",
        "connect_timeout=3 host=/run/db,other port=1,2 dbname='a b/c?'",
        r"user = ann password='it\'s a://b@c&d=%20\\' options=-c\ x=é",
    ],
)
def test_libpq_reads_the_url_as_it_reads_the_string(text, name):
    parse = pytest.importorskip("psycopg.conninfo").conninfo_to_dict
    assert location(text, name).startswith("postgresql://")
    assert parse(location(text, name)) == parse(text)


@pytest.mark.parametrize("text", ["stage=prod/ledger.db", "./host=a.db", "postgresql://db/ops?user=ann"])
def test_paths_and_urls_stay(text):
    assert location(text) == text


@pytest.mark.long
@pytest.mark.full_cases("password='sesame")
@pytest.mark.parametrize("text", ["password='sesame", "password=open sesame", "pasword=sesame"])
def test_a_malformed_string_is_refused_without_its_password(pyplay, text):
    pytest.importorskip("psycopg")
    done = pyplay("ledger", "list", PYPLAY_LEDGER_URL=f"host={pyplay.root} {text}")
    assert ("`ledger_url` is not a valid" in done.err, "sesame" in done.out + done.err) == (True, False), done
