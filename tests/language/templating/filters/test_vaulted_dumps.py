"""How the YAML and JSON filters write vaulted values."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

import pytest

from pyplay.base.source.vault import VaultSecret, encrypt

if TYPE_CHECKING:
    from command_line import CommandLine

TAGGED, MARKED, TEXT = "k: !vault | CIPHER", '{"k": {"__ansible_vault": "CIPHER"}}', '{"k": "CIPHER"}'
WRAPPED = "'hidden' | vault('password', wrap_object=true)"
# the value, the filter, and the output without and with `compat = 2.16`
ROWS = [
    (WRAPPED, "to_nice_yaml", TAGGED, TAGGED),
    ("stored", "to_yaml", TAGGED, TAGGED),
    ("stored", "to_nice_yaml(vault_behavior='decrypt')", "k: hidden", "k: hidden"),
    ("stored", "to_nice_yaml(vault_behavior='redact')", "k: <redacted>", "k: <redacted>"),
    ("stored", "to_json", TEXT, TEXT),
    ("stored | unvault('password')", "to_nice_yaml", "k: hidden", "k: hidden"),
    ("'hidden' | vault('password')", "to_json(profile='inventory_legacy')", TEXT, TEXT),
    ("'hidden' | vault('password', vault_id=none) | split | first", "to_nice_yaml", *["k: $ANSIBLE_VAULT;1.1;AES256"] * 2),
    ("inline", "to_nice_yaml", "k: hidden", TAGGED),
    ("inline", "to_json(vault_to_text=false)", '{"k": "hidden"}', MARKED),
    ("inline", "to_json(profile='inventory_legacy')", MARKED, MARKED),
    ("foreign", "to_nice_yaml", TAGGED, TAGGED),
]  # fmt: skip


def inline_value(password: bytes) -> str:
    return "!vault |\n  " + encrypt(b"hidden", VaultSecret("default", password)).replace("\n", "\n  ")


@pytest.mark.long
@pytest.mark.parametrize("is_old", [False, True])
def test_what_is_written_encrypted(pyplay: CommandLine, *, is_old: bool) -> None:
    pyplay.write({
        "password": "password",
        "vars.yml": f"inline: {inline_value(b'password')}\nforeign: {inline_value(b'another')}\n",
        "dumps.j2": "@".join(f"{{{{ {{'k': {value}}} | {dump} }}}}" for value, dump, *_ in ROWS),
    })  # fmt: skip
    tasks = f"""
        - set_fact: {{stored: "{{{{ {WRAPPED} }}}}"}}
        - template: {{src: dumps.j2, dest: ./dumps}}
    """
    environ = {"PYPLAY_COMPAT": "2.16"} if is_old else {}
    done = pyplay.play(tasks, "-e", "@vars.yml", "--vault-password-file", "password", **environ)
    assert done.code == 0, done.out + done.err
    text = re.sub(r"\$ANSIBLE_VAULT[\w;.]+((\s|\\n)+[0-9a-f]+)+(\\n)?", "CIPHER", (pyplay.root / "dumps").read_text())
    assert [" ".join(dump.split()) for dump in text.split("@")] == [row[3 if is_old else 2] for row in ROWS]
