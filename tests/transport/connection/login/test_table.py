"""The table of ssh keywords is complete, and the documentation shows it."""

from __future__ import annotations

import re
import shutil
import string
import subprocess
from collections import defaultdict
from pathlib import Path

import pytest

from pyplay.transport.connection.login.table import KEYWORD_ALIASES, SSH_FLAGS, SSH_KEYWORDS, Handling, rows

DOCS = Path(__file__).parents[4] / "docs/internals/ssh-options.md"
# Keywords that `ssh -G` shows only where they are set, each with a value that it takes.
UNSHOWN = (
    "BindAddress=::1", "BindInterface=lo", "CASignatureAlgorithms=ssh-ed25519", "CertificateFile=x", "ControlPath=x",
    "DynamicForward=1", "HostKeyAlias=x", "IdentityAgent=x", "IgnoreUnknown=x", "KnownHostsCommand=/x %H",
    "LocalCommand=x", "LocalForward=1 x:2", "PKCS11Provider=x", "PreferredAuthentications=publickey",
    "ProxyCommand=x", "RemoteCommand=x", "RemoteForward=1 x:2", "RevokedHostKeys=x", "SetEnv=A=1", "GSSAPIAuthentication=no",
)  # fmt: skip


@pytest.mark.skipif(not shutil.which("ssh"), reason="needs ssh")
def test_every_option_of_the_installed_ssh_is_in_the_table() -> None:
    words = [word for setting in UNSHOWN for word in ("-o", setting)]
    shown = subprocess.run(
        ["ssh", "-G", "-F", "none", *words, "host"],
        capture_output=True,
        text=True,
        check=True,
        stdin=subprocess.DEVNULL,
    ).stdout
    names = {line.split()[0].lower() for line in shown.splitlines()}
    assert len(names) > 80
    assert names - SSH_KEYWORDS.keys() == set()


@pytest.mark.skipif(not shutil.which("ssh"), reason="needs ssh")
def test_every_letter_of_the_installed_ssh_is_in_the_table() -> None:
    usage = subprocess.run(["ssh"], capture_output=True, text=True, check=False).stderr
    plain = re.search(r"\[-(\w+)\]", usage)
    assert plain is not None
    letters = set(plain[1]) | set(re.findall(r"\[-(\w) ", usage))
    assert len(letters) > 30
    assert letters - SSH_FLAGS.keys() == set()
    assert {letter for letter in plain[1] if SSH_FLAGS[letter].value is None} == set()


def test_rows_are_complete() -> None:
    assert [
        word.name
        for word in SSH_KEYWORDS.values()
        if not word.explanation or (word.harmless and word.handling is not Handling.SSH)
    ] == []


def test_letters_and_old_names_mean_keywords_of_the_table() -> None:
    assert set(SSH_FLAGS) <= set(string.ascii_letters + string.digits)
    assert {flag.keyword.lower() for flag in SSH_FLAGS.values() if flag.keyword} <= SSH_KEYWORDS.keys()
    assert all(flag.keyword or flag.explanation for flag in SSH_FLAGS.values())
    assert set(KEYWORD_ALIASES.values()) <= SSH_KEYWORDS.keys()
    assert not KEYWORD_ALIASES.keys() & SSH_KEYWORDS.keys()


def test_the_documentation_shows_the_table() -> None:
    """Options that are handled alike share a row. A letter stands beside the keyword that it sets."""
    letters = defaultdict(list)
    for word, _, how in rows():
        keyword, _, value = how.partition(" ")
        if word.startswith("-") and keyword.lower() in SSH_KEYWORDS:
            letters[keyword].append(f"`{word}`" + (f" is {value}" if value else ""))
    groups = defaultdict(list)
    for word, way, how in rows():
        if not (word.startswith("-") and how.split()[0] in letters):
            groups[way, how].append(f"`{word}`" + (f" ({', '.join(letters[word])})" if word in letters else ""))
    wanted = []
    for way in dict.fromkeys(way for way, _ in groups):
        wanted += [f"## {way.capitalize()}", "| options | notes |", "|---|---|"]
        wanted += [f"| {', '.join(words)} | {how} |" for (other, how), words in groups.items() if other == way]
    found = [line for line in DOCS.read_text("utf-8").splitlines() if line.startswith(("|", "## "))]
    assert found == wanted, "\n".join(["the tables should be:", *wanted])
