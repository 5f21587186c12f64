"""`ledger rekey` loses nothing, and leaves nothing that the old key opens."""

import io
import json
import pickle
import subprocess
from contextlib import closing
from functools import partial

import pytest
from ledger_contents import ciphertexts_in, everything_in, in_files
from ledger_rows import FILE, KEY, ledger_at, report
from secret_site import SecretSite

from pyplay.base.dataclass import replace
from pyplay.ledger import intents
from pyplay.ledger.documents import update
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.kinds.intent import INTENT
from pyplay.ledger.kinds.secrets import SECRETS, SECRETS_NAME
from pyplay.ledger.locks import Locks
from pyplay.ledger.model import Document, Transaction
from pyplay.ledger.old_secrets import OldSecrets, adding_secrets
from pyplay.ledger.store import dump, rekeying
from pyplay.ledger.writer import Writer

SECOND, THIRD = "the second key, which is long enough", "the third key, which is long enough"


@pytest.fixture
def with_key(ledger):
    opened = []

    def reopen(key):
        opened.append(ledger_at(ledger.database.location, ledger.workspace, key))
        return opened[-1]

    yield reopen
    for each in opened:
        each.close()


def change(key=FILE):
    made = report(
        "task", {"content": "a"}, {"content": "b"}, key, undo_data={"content": "old" * 999}, secret=("content",)
    )
    return replace(made, blob=b"[{},[]]")


def fill(ledger):
    Writer(ledger, "run").write([change()])
    for number in range(40):  # enough for pages
        intents.add(ledger, [change(FILE._replace(identity=f"/{number}"))], "run")
    ledger.write(Transaction(put=adding_secrets(ledger, ["an old secret"])))


def contents(ledger):
    entries = ledger.entries("web1")
    open_intents = INTENT.read(ledger, "web1")
    found = list(OldSecrets(ledger).found_in("this is an old secret"))
    digest = ledger.codec.item_digest("item")
    return entries, ledger.changes("run"), open_intents, ledger.content(entries[FILE].kept), found, digest


def test_each_new_key_reads_everything_and_the_old_ones_nothing(ledger, with_key):
    fill(ledger)
    before = contents(ledger)
    assert (len(before[2]), before[4]) == (40, ["an old secret"])
    for old, new in ((KEY, SECOND), (SECOND, THIRD)):
        assert rekeying.rekey(with_key(old), with_key(new).codec.key) == 0
        rekeyed = with_key(new)
        assert contents(rekeyed) == before
        assert contents(pickle.loads(pickle.dumps(rekeyed))) == before
        assert ciphertexts_in(with_key(old)) == set()
    rekeyed.write(Transaction(put=adding_secrets(rekeyed, ["a new secret"])))
    assert isinstance(rekeyed.document(SECRETS.stored_as, SECRETS_NAME).body, str)
    assert len(list(OldSecrets(rekeyed).found_in("an old secret, a new secret"))) == 2


@pytest.mark.parametrize("table", dump.TABLES)
def test_an_interrupted_rekey_changes_nothing(ledger, with_key, monkeypatch, table):
    def interrupted(ledger, name):
        yield from dump.row_batches(ledger, name)
        if name == table:
            raise KeyboardInterrupt

    fill(ledger)
    before = ciphertexts_in(ledger)
    monkeypatch.setattr(rekeying, "row_batches", interrupted)
    with pytest.raises(KeyboardInterrupt):
        rekeying.rekey(ledger, with_key(SECOND).codec.key)
    assert (ciphertexts_in(with_key(KEY)), ciphertexts_in(with_key(SECOND))) == (before, set())
    assert with_key(KEY).codec.key.replacement == ""


def test_a_process_that_still_has_the_old_key_cannot_write(ledger, with_key):
    fill(ledger)
    rekeying.rekey(with_key(KEY), with_key(SECOND).codec.key)
    with pytest.raises(LedgerError, match="was rekeyed"):
        update(ledger, partial(Transaction, put=[Document("kind", "name", ledger.codec.encrypt("late"))]))
    assert ciphertexts_in(ledger) == set()


def test_data_of_a_lost_key_is_counted_and_stays(ledger, with_key):
    lost = with_key(THIRD)
    name, blob = lost.codec.content(b"lost")
    lost.write(Transaction(blobs=dict([(name, blob), lost.codec.arguments({"password": "x"}, ["password"])])))
    before = ciphertexts_in(lost)
    assert rekeying.rekey(ledger, with_key(SECOND).codec.key) == 2
    assert ciphertexts_in(lost) == before


def test_a_saved_file_that_is_a_backup_of_the_ledger_keeps_its_bytes(ledger, with_key):
    fill(ledger)
    dump.pull(ledger, backup := io.StringIO())
    name, blob = ledger.codec.content(backup.getvalue().encode())
    ledger.write(Transaction(blobs={name: blob}))
    rekeying.rekey(ledger, with_key(SECOND).codec.key)
    assert with_key(SECOND).content(name).decode() == backup.getvalue()


@pytest.mark.long
@pytest.mark.full
def test_all_commands_work_with_the_new_key(site):
    key_file = site.host.with_name("new.key")
    first = site.apply("first")
    site.apply("second")
    listed = site.run("ledger", "show", "*").out
    with site.opened() as reader:  # its connection keeps the write-ahead log from being deleted
        before = ciphertexts_in(reader)
        assert site.run("ledger", "rekey", "--new-key-file", str(key_file)).out.count(site.workspace) == 1
        assert ciphertexts_in(reader) == set()
        if site.is_sqlite:
            assert in_files(site.location, before) == set()
    assert key_file.stat().st_mode & 0o777 == 0o600
    for words in (("apply", "site.yml", "--auto-approve"), ("ledger", "adopt-key"), ("rollback", "--auto-approve")):
        assert "was rekeyed" in site.run(*words, code=1).err
    site.key = key_file.read_text().strip()
    site.pyplay.write({"../backup": site.run("ledger", "pull").out})
    site.run("ledger", "push", "../backup")
    assert site.run("ledger", "show", "*").out == listed
    site.run("plan", "site.yml", "--prune", "--exit-code")
    site.run("drift")
    site.run("rollback", first, "--auto-approve")
    assert site.token() == "first"
    site.run("undo", site.apply("third"), "--auto-approve")
    assert site.token() == "first"
    site.pyplay.write({"site.yml": "- {hosts: localhost, gather_facts: false, tasks: [debug: {}]}"})
    site.apply("none", "--prune")
    assert list(site.host.iterdir()) == []
    with site.opened(KEY) as old:
        assert b"second-item" not in everything_in(old)
        assert ciphertexts_in(old) == set()


@pytest.mark.long
def test_an_unchanged_host_is_still_skipped(pyplay):
    site = SecretSite(pyplay)
    for _ in range(2):
        site.apply("first")
    site.run("ledger", "rekey", "--new-key-file", "../new.key")
    site.key = site.host.with_name("new.key").read_text().strip()
    assert "1 host skipped as unchanged" in site.run("apply", "site.yml", "--auto-approve", "--skip-unchanged").out


@pytest.mark.long
@pytest.mark.full
def test_a_repeated_command_finishes_the_histories(pyplay, postgres):
    site = SecretSite(pyplay)
    rekey = "ledger", "rekey", "--new-key-file", "../new.key"
    pyplay.environ["PYPLAY_HISTORY_URL"] = postgres
    pyplay.write(
        {"fail.yml": "- {hosts: localhost, gather_facts: false, tasks: [shell: 'echo x$((9000 + 41))x; exit 3']}"}
    )
    site.apply("first")
    site.run("fail.yml", code=2)
    name = json.loads(site.run("runs", "show", "last", "--json").out)["id"]
    failed = pyplay(*rekey, PYPLAY_KEY=KEY, PYPLAY_HISTORY_URL=f"{postgres}&port=1")
    assert (failed.code, "now uses the key" in failed.out, "shared history" in failed.err) == (1, True, True), failed
    assert "The shared history now uses the new key." in site.run(*rekey).out
    new_key = site.host.with_name("new.key").read_text().strip()
    for state in ("", str(site.host.with_name("colleague"))):
        shown = [pyplay("runs", "show", name, PYPLAY_KEY=key, XDG_STATE_HOME=state) for key in (KEY, new_key)]
        assert ["x9041x" in done.out for done in shown] == [False, True], shown


@pytest.mark.long
def test_mistakes_are_refused_and_other_workspaces_are_named(pyplay):
    site = SecretSite(pyplay)

    def rekey(name, code):
        return site.run("ledger", "rekey", "--new-key-file", f"../{name}", code=code)

    site.apply("first")
    site.run("apply", "site.yml", "--auto-approve", "--workspace", "other")
    pyplay.write({"../old.key": KEY, "../short.key": "short", "../open.key": SECOND})
    for name in ("old.key", "short.key"):
        site.host.with_name(name).chmod(0o600)
    site.host.with_name("open.key").chmod(0o644)
    assert "already uses" in rekey("old.key", 5).err
    assert "shorter" in rekey("short.key", 1).err
    assert "chmod 600" in rekey("open.key", 1).err
    assert "name another file" in rekey("old.key/key", 1).err
    assert "another key" in pyplay("ledger", "rekey", "--new-key-file", "../new.key").err
    with closing(ledger_at(site.location, site.workspace)) as ledger, Locks(ledger, "apply site.yml") as locks:
        locks.take(["host web1"])
        assert "has locked" in rekey("new.key", 1).err
    assert not site.host.with_name("new.key").exists()
    assert "still use the old key: other." in rekey("new.key", 0).out
    assert "was rekeyed" in rekey("newer.key", 1).err
    site.key = site.host.with_name("new.key").read_text().strip()
    assert "former key" in rekey("old.key", 5).err


@pytest.mark.long
@pytest.mark.full
def test_a_job_that_still_has_the_old_key_does_not_block_a_rollback(pyplay):
    site = SecretSite(pyplay)
    subprocess.run(["git", "init", "-q"], cwd=site.project, check=True)
    site.apply("first")
    site.apply("second")
    assert "Move new.key out of the git repository" in site.run("ledger", "rekey", "--new-key-file", "new.key").out
    site.run("apply", "site.yml", "--auto-approve", code=1)
    site.key = (site.project / "new.key").read_text()
    site.run("rollback", "--auto-approve")
    assert site.token() == "first"
