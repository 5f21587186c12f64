"""The ledger through the command line."""

from __future__ import annotations

import base64
import hashlib
import re
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest
from guides import run_examples
from ledger_rows import KEY, ledger_at
from postgres import server
from starts import path_with_pyplay

from pyplay.base.source.vault import VaultSecret, encrypt
from pyplay.ledger.lock_names import scope_lock
from pyplay.ledger.locks import Locks

DOCUMENT = Path(__file__).parents[3] / "docs/guides/ledger.md"
SECRETS = """
- hosts: localhost
  gather_facts: false
  vars_files: [vault.yml]
  vars_prompt: [{name: asked, default: planted-prompt}]
  tasks:
    - copy: {dest: open, content: open}
    - copy: {dest: old, content: "{{ vaulted }}"}
    - template: {dest: rendered, src: text.j2}
    - copy: {dest: private, content: planted-no-log}
      no_log: true
    - lineinfile: {path: lines, create: true, line: "{{ item }}", search_string: "{{ item }}"}
      loop: ["{{ vaulted | upper }}", "{{ vaulted | b64encode }}", "{{ asked }}"]
    - get_url: {url: "file://{{ playbook_dir }}/text.j2", dest: "{{ playbook_dir }}/got", url_password: planted-option}
"""


@pytest.mark.long
@pytest.mark.full
def test_the_commands_on_postgresql(pyplay: Any) -> None:
    with server() as url:
        pyplay.write({".pyplay/unused": ""})
        pyplay.environ["PYPLAY_LEDGER_URL"] = url
        environ = {**pyplay.environ, "PATH": path_with_pyplay()}
        first_part, heading, rest = DOCUMENT.read_text().partition("## A secret has leaked")
        run_examples(first_part, pyplay.root, environ)
        assert "changed=1" in pyplay("site.yml", PYPLAY_LEDGER="always").out
        assert "Done: 1 restored." in pyplay("undo", "last", "--auto-approve").out
        assert pyplay("ledger", "mv", "stack:site.yml", "stack:new").code == 0
        assert "Done: 1 removed." in pyplay("destroy", "--stack=new", "--auto-approve").out
        run_examples(heading + rest, pyplay.root, environ)  # it purges the ledger, and replaces its key
    assert not (pyplay.root / ".pyplay").exists()


@pytest.mark.long
def test_planted_secrets_are_in_no_file(pyplay: Any) -> None:
    vault = encrypt(b"vaulted: planted-vault", VaultSecret("default", b"password"))
    pyplay.write(
        {"site.yml": SECRETS, "vault.yml": vault, "pw": "password", "text.j2": "{{ asked }}", "old": "planted-old"}
    )
    pyplay.environ |= {"PYPLAY_KEY": KEY, "ANSIBLE_VAULT_PASSWORD_FILE": "pw", "ANSIBLE_LOG_PATH": "log"}
    with closing(ledger_at(pyplay.root / ".pyplay/ledger.db")) as ledger:
        ledger.unlock("nobody")  # an open connection keeps the write-ahead log
        assert pyplay("plan", "site.yml", "-o", "saved").code == pyplay("apply", "saved").code == 0
        files = [*pyplay.root.glob(".pyplay/ledger.db*"), pyplay.root / "saved"]
        stored = b"".join(path.read_bytes() for path in files).lower()
    assert len(files) == 4
    for secret in (b"planted-" + name for name in (b"vault", b"prompt", b"no-log", b"option", b"old")):
        for form in (secret, base64.b64encode(secret).lower(), hashlib.sha1(secret).hexdigest().encode()):
            assert form not in stored, secret
    logged = set(re.findall(r"planted-\w+", (pyplay.root / "log").read_text().lower()))
    assert not logged
    blind = pyplay("drift", PYPLAY_KEY=KEY.upper())
    assert (blind.code, "rendered: not checked (secret)" in blind.out, "/open" in blind.out) == (1, True, False)


@pytest.mark.long
def test_a_plain_run_follows_moves_and_waits_for_no_lock(pyplay: Any) -> None:
    play = "- hosts: localhost\n  gather_facts: false\n  tasks: [{copy: {dest: a, content: a}}]\n"
    pyplay.write({"site.yml": play})
    pyplay.environ["PYPLAY_LEDGER"] = "always"
    with closing(ledger_at(pyplay.root / ".pyplay/ledger.db")) as ledger, Locks(ledger, "apply other.yml") as locks:
        locks.take([scope_lock("localhost")])
        refused = pyplay("apply", "site.yml", "--auto-approve", "--lock-timeout", "0.2")
        assert (refused.code, "has locked host localhost for `apply other.yml`" in refused.err) == (1, True)
        assert pyplay("site.yml", PYPLAY_STACK="old").code == 0
        pyplay.write({"site.yml": play + "  moved: [{from: 'stack:old', to: 'stack:site.yml'}]\n"})
        assert pyplay("site.yml").code == 0
        [entry] = ledger.entries("localhost").values()
        assert ([claim.stack for claim in entry.claims], entry.version) == (["site.yml"], 2), "only the move writes"


@pytest.mark.parametrize("listing", ["ledger list", "runs applied", "ledger unlock"])
def test_a_listing_says_that_its_workspace_does_not_exist(pyplay: Any, listing: str) -> None:
    done = pyplay(*listing.split(), "--workspace", "typo")
    assert (done.code, done.out, "the workspace typo does not exist" in done.err) == (1, "", True)
