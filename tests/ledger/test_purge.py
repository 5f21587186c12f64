"""`ledger purge` deletes stored history, and leaves a ledger that still manages its hosts."""

import base64
import zlib

import pytest
from emulated_terminal import EmulatedTerminal
from ledger_contents import ciphertexts_in, everything_in, in_files
from ledger_rows import FILE, report
from secret_site import SITE, SecretSite
from starts import PYPLAY

from pyplay.ledger.kinds.baseline_files import BASELINE_FILES
from pyplay.ledger.kinds.replaced_machine import REPLACED_MACHINE
from pyplay.ledger.kinds.run import new_run
from pyplay.ledger.model import Document, Transaction
from pyplay.ledger.store.trimming import purge_runs
from pyplay.ledger.writer import Writer
from pyplay.state.recording.edit.purge import Purge

LEAKED, CURRENT = "leaked-canary", "current-canary"
PURGE = "ledger", "purge", "--auto-approve"


def holds(site, text):
    with site.opened() as ledger:
        return text.encode() in everything_in(ledger)


@pytest.mark.long
@pytest.mark.full
def test_a_rotated_secret_is_gone_and_the_hosts_stay_managed(site):
    first = site.apply(LEAKED)
    site.apply(CURRENT)
    with site.opened() as reader:  # its connection keeps the write-ahead log from being deleted
        before, everything = ciphertexts_in(reader), everything_in(reader)
        assert LEAKED.encode() in everything
        assert f"Run {first} (apply site.yml) loses its undo data" in site.run("ledger", "purge", "--check").out
        assert "no terminal" in site.run("ledger", "purge", code=5).err
        assert everything_in(reader) == everything
        site.run(*PURGE)
        purged = before - ciphertexts_in(reader)
        assert purged
        if site.is_sqlite:
            assert in_files(site.location, purged) == set()
    assert (holds(site, LEAKED), holds(site, CURRENT)) == (False, True)
    for words in (("undo", first), ("undo", "last"), ("rollback",), ("rollback", first)):
        assert "ledger purge" in site.run(*words, "--auto-approve", code=5).err
    assert "No revision or undo data is left" in site.run(*PURGE).out
    site.run("drift")
    site.run("plan", "site.yml", "--exit-code")
    site.apply("a-bad-release")
    site.run("rollback", "--auto-approve")
    assert site.token() == CURRENT
    site.run("destroy", "site.yml", "--auto-approve")
    assert list(site.host.iterdir()) == []


@pytest.mark.long
@pytest.mark.gate_cases("sqlite-words0")
@pytest.mark.parametrize("words", [("destroy", "site.yml", "--auto-approve"), ("ledger", "forget", "*")])
def test_nothing_stays_of_an_ended_stack(site, words):
    (site.host / "token").write_text(LEAKED)  # a destroy leaves this file
    site.apply(LEAKED)
    site.run(*words)
    site.run(*PURGE)
    assert not holds(site, LEAKED)


@pytest.mark.long
@pytest.mark.full
def test_named_runs_lose_only_what_no_other_run_uses(pyplay):
    site = SecretSite(pyplay)
    first, second, third = site.apply(LEAKED), site.apply(LEAKED), site.apply(CURRENT)
    shown = site.run(*PURGE, first).out
    assert f"because run {second} (site.yml) uses it" in shown
    assert f"Kept: the undo data of {third}" in shown
    assert "loses its revision" in site.run(*PURGE, second).out
    site.run("rollback", "--auto-approve", code=5)
    site.run("undo", third, "--auto-approve")
    assert site.token() == LEAKED


@pytest.mark.long
@pytest.mark.full
def test_an_undo_does_not_pass_over_a_later_purged_run(pyplay):
    site = SecretSite(pyplay)
    _, second, third = site.apply("first"), site.apply("second"), site.apply(CURRENT)
    site.run(*PURGE, third)
    site.run("undo", second, "--auto-approve", code=2)
    assert site.token() == CURRENT


@pytest.mark.long
@pytest.mark.full
def test_the_newest_runs_and_other_stacks_can_be_kept(pyplay):
    site = SecretSite(pyplay)
    pyplay.write({"other.yml": "- {hosts: localhost, gather_facts: false, tasks: [copy: {dest: o, content: o}]}"})
    runs = [site.apply(token) for token in (LEAKED, "second", "third", CURRENT)]
    site.run("apply", "other.yml", "--auto-approve")
    shown = site.run(*PURGE, "--keep", "2").out
    assert [f"Run {run} " in shown for run in runs] == [True, True, False, False]
    assert "ledger purge" in site.run("undo", runs[1], "--auto-approve", code=5).err
    site.run(*PURGE, "--stack", "other.yml")
    site.run("rollback", "--stack", "site.yml", "--auto-approve")
    assert site.token() == "third"


@pytest.mark.long
def test_an_original_state_stays_and_is_named(pyplay):
    site = SecretSite(pyplay)
    (site.host / "token").write_text("original")
    site.apply(CURRENT)
    assert f"Kept: the original state of localhost:path:{site.host}/token" in site.run(*PURGE).out
    site.run("destroy", "site.yml", "--auto-approve")
    assert site.token() == "original"


@pytest.mark.long
@pytest.mark.full
def test_bad_input_and_a_declined_question_delete_nothing(pyplay):
    site = SecretSite(pyplay)
    first, _ = site.apply(LEAKED), site.apply(CURRENT)
    assert "no run 'nonsense'" in site.run(*PURGE, first, "nonsense", code=5).err
    assert "site.yml" in site.run(*PURGE, "--stack", "site.yaml", code=5).err
    assert "either" in site.run(*PURGE, first, "--keep", "1", code=2).err
    assert "another key" in pyplay(*PURGE).err
    with EmulatedTerminal([*PYPLAY, "ledger", "purge"], site.project, pyplay.environ | {"PYPLAY_KEY": site.key}) as run:
        run.wait_for("Type 'yes'")
        run.type("y\n")
        run.wait_for("Nothing was deleted")
    site.run("rollback", "--auto-approve")
    assert site.token() == LEAKED


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize(
    ("tokens", "is_gone"),
    [
        pytest.param([LEAKED, "second\\nlonger", CURRENT], True, id="rotated twice"),
        pytest.param([LEAKED, "by hand", LEAKED, CURRENT], True, id="repaired in between"),
        pytest.param([CURRENT, LEAKED, CURRENT, LEAKED], False, id="alternating"),
    ],
)
def test_edited_lines_lose_their_old_versions_and_can_still_be_reverted(pyplay, tokens, is_gone):
    site, original = SecretSite(pyplay), "first\ntoken original\nlast"
    path = site.host / "conf"
    path.write_text(original)
    playbook = f"""
    - hosts: localhost
      gather_facts: false
      vars_files: [secrets.yml]
      tasks:
        - lineinfile: {{path: {path}, regexp: ^token, line: "token {{{{ token.split()[0] }}}}"}}
        - lineinfile: {{path: {path}, insertafter: ^token, line: neighbour}}
        - blockinfile: {{path: {path}, block: "{{{{ token }}}}"}}
    """
    pyplay.write({"site.yml": playbook})
    for token in tokens:
        if token == "by hand":
            path.write_text(path.read_text().replace(LEAKED, token))
        else:
            site.apply(f'"{token}"')
    assert ("Kept: the earlier versions" not in site.run(*PURGE).out, not holds(site, LEAKED)) == (is_gone, is_gone)
    site.run("drift")
    site.run("destroy", "site.yml", "--auto-approve")
    assert path.read_text() == original


@pytest.mark.long
def test_a_line_forgets_the_text_of_its_neighbours_and_still_finds_its_place(pyplay):
    site = SecretSite(pyplay)
    path = site.host / "conf"
    path.write_text(f"same\nother\n{LEAKED}\ndeleted\nlast {LEAKED}")
    playbook = f"""
    - hosts: localhost
      gather_facts: false
      tasks:
        - lineinfile: {{path: {path}, line: deleted, state: absent}}
        - blockinfile: {{path: {path}, block: same, insertafter: other}}
    """
    pyplay.write({"site.yml": playbook})
    first = site.apply(CURRENT)
    assert holds(site, LEAKED)
    site.run(*PURGE, first)
    assert not holds(site, LEAKED)
    site.run("destroy", "site.yml", "--auto-approve")
    assert path.read_text().startswith(f"same\nother\n{LEAKED}\n")


@pytest.mark.long
@pytest.mark.full
def test_a_purge_names_the_hosts_that_have_missed_the_newest_revision(pyplay):
    site = SecretSite(pyplay)
    pyplay.write(
        {"site.yml": SITE.replace("hosts: localhost", "hosts: all").replace("/host/", "/host/{{ inventory_hostname }}")}
    )
    hosts = "-i", "a,b", "-c", "local"
    site.apply(LEAKED, *hosts)
    site.apply(CURRENT, *hosts, "--limit", "a")
    assert "Kept: old arguments of site.yml on b," in site.run(*PURGE).out
    site.apply(CURRENT, *hosts, "--limit", "b")
    assert ("old arguments" in site.run(*PURGE).out, holds(site, LEAKED)) == (False, False)


def test_the_records_of_a_replaced_machine_go(ledger):
    ledger.write(Transaction(put=[new_run("site.yml", "apply", "run")]))
    Writer(ledger, "run").write([report("task", {"mode": "1"}, {"mode": "2"}, undo_data={"content": LEAKED})])
    entry = ledger.entries("web1")[FILE]
    void = Document(
        REPLACED_MACHINE.stored_as, "web1 digest", {"machine": {}, "entries": [("path", *ledger.codec.entry(entry))]}
    )
    ledger.write(Transaction(put=[void], remove=[entry]))
    purge = Purge(ledger, (), 0, None)
    assert "The ledger forgets 1 resource of machines that were replaced." in purge.deletions()
    purge_runs(ledger, ["run"], purge.removals)
    assert LEAKED.encode() not in everything_in(ledger)


@pytest.mark.parametrize(("before", "stays"), [(None, False), ({"password": "0"}, True)])
def test_only_an_account_that_existed_before_keeps_an_old_password(ledger, before, stays):
    key = FILE._replace(kind="user", identity="alice")
    ledger.write(Transaction(put=[new_run("site.yml", "apply", "run")]))
    Writer(ledger, "run").write([report("task", before, {"password": "1"}, key)])
    Writer(ledger, "run").write(
        [report("task", {"password": "1"}, {"password": "2"}, key, undo_data={"password": LEAKED})]
    )
    purge_runs(ledger, ["run"], Purge(ledger, (), 0, None).removals)
    assert (LEAKED.encode() in everything_in(ledger)) == stays


def test_the_search_for_unused_blobs_passes_over_a_baseline(local):
    encrypted = local.codec.key.encrypt(zlib.compress(bytes(range(256))))
    baseline = Document(BASELINE_FILES.stored_as, "web1", base64.b64encode(encrypted).decode())
    local.write(Transaction(put=[baseline], blobs=dict([local.codec.content(LEAKED.encode())])))
    purge_runs(local, [], Transaction())
    assert LEAKED.encode() not in everything_in(local)
