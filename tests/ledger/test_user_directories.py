"""Which recorded directories a host checks when a user gets a UID."""

from pyplay.ledger.model import IDENTITY, Key, LedgerEntry
from pyplay.ledger.user_directories import MAX_DIRECTORIES, user_directories


def path(name, owner, kind="directory", **fields):
    return LedgerEntry(key=Key("web1", "path", name), attributes={"type": kind, "owner": owner}, **fields)


def test_only_the_top_of_each_users_tree_is_checked():
    entries = [
        path("/data", "root"),
        path("/data/apps", "deploy"),
        path("/data/apps/one", "app"),
        path("/data/apps/one/cache", "app"),
        path("/data/notes", "app", "file"),
        path("/data/hidden", "app", secret=(IDENTITY,)),
    ]
    assert user_directories(entries) == {"/data/apps": "deploy", "/data/apps/one": "app"}


def test_the_number_of_directories_is_limited():
    entries = [path(f"/data/{number}", "app") for number in range(MAX_DIRECTORIES + 1)]
    assert len(user_directories(entries)) == MAX_DIRECTORIES
