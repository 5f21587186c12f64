"""What pasting or joining has left in a file is named as the cause, with its line."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from pyplay.base.config.settings import SETTINGS, Settings
from pyplay.base.config.settings_load import read_settings
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.vault import VaultSecrets
from pyplay.base.source.vault_files import decrypt_contents
from pyplay.base.source.yaml import load_file
from pyplay.language.inventory.load import load_inventory
from pyplay.run.extra_vars import parse_extra_vars

if TYPE_CHECKING:
    from pathlib import Path

    from conftest import CommandLine
    from pyplay.base.diagnostics.model import Diagnostic

BOM, OPEN, CLOSE = "\ufeff", "\u201c", "\u201d"
VAULT = "$ANSIBLE_VAULT;1.1;AES256\n3132333435\n"


def told(path: Path, text: str) -> list[Diagnostic]:
    """Save a file, read it as its name suggests, and return the warnings and errors."""
    path.write_bytes(text.encode())
    found: list[Diagnostic] = []
    try:
        if path.suffix == ".cfg":
            found += read_settings(SETTINGS, {"ANSIBLE_CONFIG": str(path)}, str(path.parent)).warnings
        elif path.stem == "hosts":
            load_inventory([str(path)], Settings(), basedir=str(path.parent), on_warning=found.append)
        else:
            load_file(path, on_warning=found.append)
    except AuthorError as error:
        found += error.diagnostics
    return found


@pytest.mark.parametrize(
    ("name", "text", "words", "line"),
    [
        *(("v.yml", f"{before}{VAULT}", "before its header", 2) for before in ("\n", "---\n", "# a\n", BOM + "\r\n")),
        *(("v.yml", f"{before}{VAULT}", "before its header", 1) for before in ("  ", BOM + BOM)),
        *(("v.yml", f"{before}\n{VAULT}", "before its header", 2) for before in ("w: '1'", "Encryption successful")),
        ("v.yml", f"- a\n- debug: b=1 msg={OPEN}hello you{CLOSE}\n", "curly quotes", 2),
        ("v.yml", f"a: 1\n{BOM}b: 2\n", "second byte order mark", 2),
        ("hosts.ini", f"[web]\na\n{BOM}[db]\nb\n", "second byte order mark", 3),
        ("hosts.ini", f"{BOM}{BOM}a\n", "second byte order mark", 1),
        ("ansible.cfg", f"{BOM}{BOM}[defaults]\n", "second byte order mark", 1),
        ("ansible.cfg", f"[defaults]\n{BOM}forks = 3\n", "second byte order mark", 2),
        ("v.yml", f"a: 1\nmode: {OPEN}0644{CLOSE}\n", "curly quotes", 2),
        ("v.yml", f"- a: {OPEN}b: c{CLOSE}\n", "curly quotes", 1),
        ("hosts.ini", f"a\nb user={OPEN}me{CLOSE}\n", "curly quotes", 2),
        ("hosts.ini", f"b name={OPEN}two words{CLOSE}\n", "curly quotes", 1),
        ("ansible.cfg", f"[defaults]\nremote_user = {OPEN}me{CLOSE}\n", "curly quotes", 2),
        ("hosts.YML", "all:\n  hosts:\n    a:\n", "not in lower case", 0),
        *(
            ("ansible.cfg", f"# a\n[{section}]\nforks = 7\n", f"[{section}] is not read", 2)
            for section in ("Defaults", "default", "DEFAULT", " defaults ", "ssh-connection", "Galaxy", "PyPlay")
        ),
    ],
)
def test_the_cause_is_named(tmp_path: Path, name: str, text: str, words: str, line: int) -> None:
    first = told(tmp_path / name, text)[0]
    assert words in first.message
    assert first.origin is not None
    assert first.origin.line == line


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("v.yml", f"a: !vault |\n  {VAULT.replace(chr(10), chr(10) + '  ')}"),
        ("v.yml", f"a: '{OPEN}meant{CLOSE}'\nb: say {OPEN}it{CLOSE}\nc: |\n  d: {OPEN}e{CLOSE}\n"),
        ("v.yml", f"a: '\n{VAULT}'"),
        ("v.yml", f"a: msg='b c={OPEN}d{CLOSE}'\nb: it's c={OPEN}\n"),
        ("hosts.ini", f"# a={OPEN}b{CLOSE}\nc d='{OPEN}e{CLOSE}'\n"),
        ("ansible.cfg", "[ara]\n[galaxy]\n[galaxy_server.a]\n[psrp_connection]\n[jinja2]\n[ansible-lint]\n"),
        ("ansible.cfg", "[DEFAULT]\nforks = 7\n[defaults]\n"),
    ],
)
def test_what_is_meant_gets_no_warning(tmp_path: Path, name: str, text: str) -> None:
    assert told(tmp_path / name, text) == []


def test_the_vault_command_names_a_late_header() -> None:
    with pytest.raises(AuthorError, match="before its header"):
        decrypt_contents(f"\n{VAULT}".encode(), VaultSecrets(()), name="v.yml")


@pytest.mark.parametrize("text", [f"y=1 z={OPEN}a{CLOSE}", f"{{z: {OPEN}a{CLOSE}}}"])
def test_curly_quotes_in_extra_variables_are_kept_with_a_warning(text: str) -> None:
    found: list[Diagnostic] = []
    assert parse_extra_vars([text], None, found.append)["z"] == f"{OPEN}a{CLOSE}"
    assert [warning.code for warning in found] == ["curly-quotes"]


@pytest.mark.long
def test_a_run_names_a_roles_file_in_capitals_and_a_vault_file_that_is_copied_as_it_is(pyplay: CommandLine) -> None:
    tasks = f"- copy: {{src: key, dest: '{pyplay.root}/key'}}\n- debug: {{msg: '{{{{ {OPEN}a{CLOSE} }}}}'}}\n"
    tasks = '- debug: {msg: \'{{ lookup("unvault", "read") }}\'}\n' + tasks
    pyplay.write({"roles/r/defaults/main.YML": "a: 1", "roles/r/vars/Main.yml": "", "roles/r/tasks/main.yml": tasks})
    pyplay.write({"roles/r/files/key": "#\n" + VAULT, "roles/r/files/read": "#\n" + VAULT})
    done = pyplay.play("- include_role: {name: r}", "-v")
    assert (done.out + done.err).count("before its header") == 2
    for words in ("main.YML is not read", "Main.yml is not read", "instead of this curly one"):
        assert words in done.out + done.err
