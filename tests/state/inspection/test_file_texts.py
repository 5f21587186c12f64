"""`pyplay drift` shows how a file was edited."""

from __future__ import annotations

import json
import sqlite3
from contextlib import closing

import pytest

from pyplay.base.source.vault import VaultSecret, encrypt

pytestmark = pytest.mark.long
TEXT, PASSWORD = "name=app\nport=80\n", "hunter2-of-the-vault"


def task(name, module="copy", keywords=None, **args):
    return {"name": name, module: {"dest": f"{{{{ playbook_dir }}}}/out/{name}", **args}, **(keywords or {})}


def apply(pyplay, *tasks):
    play = {"hosts": "localhost", "gather_facts": False, "vars_files": ["vault.yml"], "tasks": tasks}
    vault = encrypt(f"password: {PASSWORD}".encode(), VaultSecret("default", b"pw"))
    pyplay.write({"site.yml": json.dumps([play]), "vault.yml": vault, "pw": "pw", "out/keep": ""})
    done = pyplay("apply", "site.yml", "--auto-approve", "--vault-password-file=pw")
    assert done.code == 0, done.out + done.err


def edit(pyplay):
    for path in (pyplay.root / "out").iterdir():
        path.write_text(path.read_text().replace("port=80", "port=81\x1b"))


def diffs(pyplay, *args):
    drifted = json.loads(pyplay("drift", "--json", *args).out)["hosts"]["localhost"]["drifted"]
    return {each["tasks"][0]: each["diff"] for each in drifted}


@pytest.mark.full
def test_an_edit_is_shown_in_every_format(pyplay):
    pyplay.write({"app.j2": "# rendered\nport={{ 80 }}\n", "app": TEXT, "out/found": f"# found\n{TEXT}"})
    contents = {"found": f"# found\n{TEXT}", "grown": TEXT, "binary": TEXT, "large": TEXT * 7000}
    others = [task(name, content=content) for name, content in contents.items()]
    apply(pyplay, task("rendered", "template", src="app.j2"), task("copied", src="app"), *others)
    edit(pyplay)
    pyplay.write({"out/grown": TEXT * 7000, "out/binary": "\0", "out/large": TEXT})
    shown = diffs(pyplay)
    assert all("\n-port=80\n+port=81" in shown[name] for name in ("rendered", "copied", "found")), shown
    assert "greater than 104448" in shown["grown"]
    assert "binary" in shown["binary"]
    assert shown["large"] == ""
    text = pyplay("drift").out
    assert "\n        -port=80\n        +port=81" in text
    assert "\x1b" not in text
    assert "\n-        port=80\n+        port=81" in pyplay("drift", "--format=markdown").out
    assert diffs(pyplay, "--no-diff") == dict.fromkeys(shown, "")
    with closing(sqlite3.connect(pyplay.root / ".pyplay/ledger.db")) as database:
        assert not any(b"port=80" in data for (data,) in database.execute("SELECT data FROM pyplay_blobs"))


@pytest.mark.full
def test_secrets_stay_hidden_without_the_vault(pyplay):
    pyplay.write({"app": f"{TEXT}password={PASSWORD} in clear\n"})
    keywords = {"no_log": {"no_log": True}, "no_diff": {"diff": False}, "templated": {"diff": "{{ false }}"}}
    secret = task("secret", content=TEXT + "password={{ password }}\n")
    common = [secret, task("copied", src="app"), task("twin", src="{{ playbook_dir }}/out/secret", remote_src=True)]
    apply(pyplay, *common, *(task(name, content=TEXT) for name in keywords))
    apply(pyplay, *common, *(task(name, content=TEXT, keywords=own) for name, own in keywords.items()))
    edit(pyplay)
    pyplay.write({"out/twin": TEXT})
    assert "PYPLAY_DIFF_REVEAL" in pyplay("drift").out
    assert pyplay("drift", PYPLAY_DIFF_REVEAL="1").out.count("+port=81") == 1
    shown = diffs(pyplay, "--accept")
    assert " name=app\n-port=80\n+(also hidden)\n password=(hidden)\n" in shown.pop("secret")
    assert list(shown.values()) == [""] * 5


def test_a_private_command_hides_edits_only_until_their_files_are_applied_again(pyplay):
    skipped = task("skipped", keywords={"when": False}, content=TEXT)
    apply(pyplay, task("skipped", content=TEXT), task("checked", content=TEXT))
    apply(pyplay, skipped, task("checked", content=TEXT), {"command": "true", "no_log": True})
    edit(pyplay)
    shown = diffs(pyplay)
    assert ["+port=81" in shown[name] for name in ("skipped", "checked")] == [False, True]
    assert " name=app\n-port=80\n" in shown["skipped"]
