"""Which run `undo last` takes, what `--diff` shows, and what a plain run may remove beside a ledger."""

from __future__ import annotations

import json
import sqlite3
from contextlib import closing
from typing import Any

import pytest

from pyplay.base.source.vault import VaultSecret, encrypt
from pyplay.remote.module_utils.module import call
from pyplay.remote.module_utils.undo import revert
from pyplay.state.plan.model.removals import RemovalAnswer, Status
from pyplay.state.removal.execute.undo_module import outcome_of


def write(pyplay: Any, name: str, *tasks: Any, **keywords: Any) -> None:
    pyplay.write({name: json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks, **keywords}])})


def apply(pyplay: Any, *tasks: Any, words: tuple[str, ...] = (), **keywords: Any) -> None:
    write(pyplay, "site.yml", *tasks, **keywords)
    done = pyplay("apply", "site.yml", "--auto-approve", *words)
    assert done.code == 0, done.out + done.err


def copy(name: str, content: str = "x", **keywords: Any) -> dict[str, Any]:
    return {"name": name, "copy": {"dest": f"{{{{ playbook_dir }}}}/{name}", "content": content}, **keywords}


@pytest.mark.long
@pytest.mark.full
def test_undo_last_never_takes_an_older_run(pyplay: Any) -> None:
    apply(pyplay, copy("shop"), copy("blog"))
    apply(pyplay, copy("shop"), words=("--prune",))
    pruning = pyplay("runs", "applied").out.splitlines()[1].split()[0]
    apply(pyplay, copy("shop"), {"command": "true"})
    done = pyplay("undo", "last", "--auto-approve")
    assert (done.code, "changed no resource" in done.err, pruning in done.err) == (5, True, True), done.err
    assert ((pyplay.root / "shop").exists(), (pyplay.root / "blog").exists()) == (True, False)


@pytest.mark.long
@pytest.mark.full
def test_undo_last_spares_another_project_below_the_same_ledger(pyplay: Any) -> None:
    top = pyplay.root
    apply(pyplay, copy("made"))
    pyplay.write({"shop/ansible.cfg": "", "blog/ansible.cfg": "", "shop/roles/.keep": ""})
    pyplay.root = top / "shop"
    apply(pyplay, copy("made"))
    pyplay.root = top / "blog"
    assert "belongs to another project" in pyplay("undo", "last", "--auto-approve").err
    pyplay.root = top / "shop/roles"
    assert "Done: 1 removed." in pyplay("undo", "last", "--auto-approve").out
    assert "it is itself an undo" in pyplay("undo", "last", "--auto-approve").err
    assert (top / "made").exists()


@pytest.mark.long
@pytest.mark.full
def test_diff_shows_what_undo_and_destroy_change_but_no_secret(pyplay: Any) -> None:
    vaulted = encrypt(b"token: vaulted-word\n", VaultSecret("default", b"pw"))
    pyplay.write({"adopted": "theirs\n", "lines": "first\n", "vault.yml": vaulted, "pw": "pw"})
    apply(
        pyplay,
        copy("adopted", "{{ 'ours' }}\n"),
        copy("made", "made here\n"),
        copy("vaulted", "{{ token }}"),
        copy("private", "private-word", no_log=True),
        copy("quiet", "quiet-word", diff=False),
        {"lineinfile": {"path": "{{ playbook_dir }}/lines", "line": "second"}},
        vars_files=["vault.yml"],
        words=("--vault-password-file=pw",),
    )
    for words in (("undo", "last"), ("destroy", "site.yml")):
        out = pyplay(*words, "--check", "--diff").out
        assert {"-ours", "+theirs", "-made here", "-second"} <= set(map(str.strip, out.splitlines())), out
        assert (out.count("-(hidden)"), "-word" in out) == (3, False), out
    assert "made here" not in pyplay("destroy", "site.yml", "--check").out


def absent(name: str, **keywords: Any) -> dict[str, Any]:
    return {"file": {"path": f"{{{{ playbook_dir }}}}/{name}", "state": "absent"}, "ignore_errors": True, **keywords}


@pytest.mark.long
def test_a_plain_run_respects_prevent_destroy(pyplay: Any) -> None:
    pyplay.write({"dir/.keep": "", "other": ""})
    apply(pyplay, *(copy(name, lifecycle={"prevent_destroy": True}) for name in ("data", "dir/data", "lifted")))
    lifted = absent("lifted", lifecycle={"prevent_destroy": False})
    write(pyplay, "site.yml", absent("{{ item }}", loop=["other", "data", "dir"]), lifted)
    done = pyplay("site.yml")
    assert [name for name in ("other", "data", "dir/data", "lifted") if (pyplay.root / name).exists()] == [
        "data",
        "dir/data",
    ]
    assert "is protected by prevent_destroy" in done.out + done.err
    assert pyplay("adhoc", "localhost", "-m", "file", "-a", f"path={pyplay.root}/data state=absent").code == 2
    assert pyplay("site.yml", PYPLAY_LEDGER="never").code == 0
    assert not (pyplay.root / "data").exists()


def test_an_unreadable_ledger_fails_only_removals(pyplay: Any) -> None:
    pyplay.write({".pyplay/ledger.db": "this is no database " * 99, "data": ""})
    write(pyplay, "site.yml", absent("data"), copy("made"))
    done = pyplay("site.yml")
    assert (done.code, (pyplay.root / "data").exists(), (pyplay.root / "made").exists()) == (0, True, True)
    assert "PYPLAY_LEDGER=never" in done.out + done.err


@pytest.mark.long
@pytest.mark.full
def test_a_ledger_that_does_not_answer_fails_the_removal(pyplay: Any) -> None:
    pyplay.write({".pyplay/.keep": "", "data": ""})
    write(pyplay, "site.yml", absent("data"))
    with closing(sqlite3.connect(pyplay.root / ".pyplay/ledger.db", isolation_level=None)) as holder:
        holder.execute("BEGIN EXCLUSIVE")
        done = pyplay("site.yml")
    assert "did not answer within 5 s" in done.out + done.err
    assert (pyplay.root / "data").exists()


def test_a_home_shows_its_size_and_must_not_gain_files(tmp_path: Any) -> None:
    (home := tmp_path.resolve() / "home").mkdir()
    (home / "mail").write_text("12345")
    applied = {"type": "directory", "owner": home.owner()}
    item = {"kind": "path", "id": str(home), "applied": applied, "former": None, "kept": {}, "with_data": True}

    def outcome(inventory: Any, *, check: bool = False) -> RemovalAnswer:
        args = {"items": [item | {"inventory": inventory}], "_ansible_check_mode": check}
        return outcome_of(call(revert.run, revert.OPTIONS, args)["answers"][0])

    shown = outcome(None, check=True)
    assert shown.reason == "a directory with 1 file (5 bytes); cannot be undone"
    (home / "new").touch()
    assert outcome(shown.contents) == RemovalAnswer(Status.LEFT, "it contains new files", quote="new")
    (home / "new").unlink()
    assert (outcome(shown.contents).status, home.exists()) == (Status.DONE, False)
