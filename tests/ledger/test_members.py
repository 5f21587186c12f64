"""The files of an archive are read only on request."""

import pytest
from ledger_rows import report, with_claim

from pyplay.base.dataclass import replace
from pyplay.ledger.model import IDENTITY, SECRET_TEXT, Key, LedgerEntry, Transaction

ARCHIVE = Key("web1", "archive", "/srv/ä#app.tar")
FILE = Key("web1", "path", "/srv/ä/main")


def member(key=FILE, archive=ARCHIVE, **fields):
    made = with_claim(report("Unpack", None, {}, key), implied=True, module="unarchive", along=(archive.id,), **fields)
    return LedgerEntry(key=key, attributes={"type": "file"}, claims=(made.claim,))


def test_members_are_found_by_their_archive_or_their_name(ledger):
    other = member(FILE._replace(identity="/srv/ä/other"), ARCHIVE._replace(identity="/srv/ä#other.tar"))
    ledger.write(Transaction(put=[LedgerEntry(key=ARCHIVE), member(), other]))
    assert [*ledger.entries_without_members("web1")] == [ARCHIVE]
    assert [*ledger.members_of([ARCHIVE, ARCHIVE._replace(scope="web2")])] == [FILE]
    assert [*ledger.find([FILE])] == [FILE]
    assert len(ledger.entries("web1")) == 3


@pytest.mark.parametrize(
    "entry",
    [
        pytest.param(replace(member(), attributes=None), id="deleted"),
        pytest.param(replace(member(), tainted=True), id="tainted"),
        pytest.param(replace(member(), secret=(SECRET_TEXT,)), id="secret text"),
        pytest.param(replace(member(), secret=(IDENTITY,)), id="secret name"),
        pytest.param(replace(member(), claims=(), ended=member().claims), id="left"),
        pytest.param(replace(member(), claims=(*member().claims, report("Mode", {}, {}).claim)), id="second task"),
        pytest.param(member(lifecycle={"prevent_destroy": True}), id="protected"),
    ],
)
def test_a_file_with_a_record_of_its_own_is_always_read(local, entry):
    local.write(Transaction(put=[entry]))
    assert [*local.entries_without_members("web1")] == [FILE]
