"""Each kind of file gives the same result however it was saved, or an error with the cause and the line."""

from __future__ import annotations

import pytest
from saved_files import FORMS, saved_as

from pyplay.base.config.ini import read_ini
from pyplay.base.config.settings import Settings
from pyplay.base.config.settings_load import read_config
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Severity
from pyplay.base.source.decoding import shebang_problem
from pyplay.base.source.diagnostic_text import render_text
from pyplay.base.source.vault import VaultSecret, VaultSecrets, encrypt, unlock
from pyplay.base.source.vault_sources import load_vault_secrets
from pyplay.base.source.yaml import load_file, load_text
from pyplay.galaxy.lock import read_lock
from pyplay.galaxy.requirements import read_requirements
from pyplay.language.inventory.load import load_inventory
from pyplay.language.inventory.patterns import limit_names
from pyplay.playset.definition.parse import parse_playsets
from pyplay.playset.definition.text_rules import load_playset_file
from pyplay.run.passwords import read_password

SECRET = VaultSecret("default", b"sesame")
HASH = "h1:" + "A" * 43 + "="


def inventory_of(path, warnings=None):
    on_warning = (lambda _: None) if warnings is None else warnings.append
    return load_inventory([str(path)], Settings(), basedir=str(path.parent), on_warning=on_warning)


def web_hosts(path):
    warnings = []
    inventory = inventory_of(path, warnings)
    return [*warnings, *(inventory.hosts[name].vars["city"] for name in inventory.hosts)]


def limited(path):
    inventory = load_inventory(["Köln,b"], Settings(), basedir="/", on_warning=print)
    return list(limit_names(inventory, f"@{path}"))


def playset_hosts(path):
    return [parse_playsets(load_playset_file(str(path)), str(path))[0].template["hosts"]]


PLAYSET = "playsets:\n- {name: a, generators: [{list: [{}]}], template: {name: a, playbook: a.yml, hosts: Köln}}\n"
READERS = {  # file name: its text, with Köln in line 2, and a function that returns ["Köln"] for it
    "playbook.yml": ("- hosts: all\n  name: Köln\n", lambda path: [load_file(path)[0]["name"]]),
    "vars.yml": ("a: |-\n  Köln\n", lambda path: [load_file(path)["a"]]),
    "hosts.yml": ("web:\n  hosts: {w1: {city: Köln}}\n", web_hosts),
    "hosts.toml": ("[web.hosts.w1]\ncity = 'Köln'\n", web_hosts),
    "hosts.ini": ("[web]\nw1 city=Köln\n", web_hosts),
    "limit": ("# hosts\nKöln\n", limited),
    "ansible.cfg": ("[defaults]\nremote_user = Köln\n", lambda path: [read_config(str(path))["defaults"]["remote_user"]]),
    "requirements.yml": ("- src: a.b\n  version: Köln\n", lambda path: [read_requirements(path)[0].version]),
    "pyplay.lock": (f"# lock\nrole a Köln installed {HASH}\n", lambda path: [entry.version for entry in read_lock(path).content.values()]),
    "playsets.yml": (PLAYSET, playset_hosts),
}  # fmt: skip


@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize("name", READERS)
def test_a_file_is_read_however_it_was_saved(tmp_path, name, form):
    text, read = READERS[name]
    (tmp_path / name).write_bytes(saved_as(form, text))
    assert read(tmp_path / name) == ["Köln"]


@pytest.mark.parametrize("name", [name for name in READERS if name != "hosts.ini"])
def test_a_latin_1_value_is_refused_with_its_line(tmp_path, name):
    text, read = READERS[name]
    (tmp_path / name).write_bytes(text.encode("latin-1"))
    with pytest.raises(AuthorError, match="not UTF-8") as caught:
        read(tmp_path / name)
    assert f"{name}:2:" in render_text(caught.value.diagnostics[0])


def test_an_ini_inventory_keeps_the_bytes_of_a_latin_1_value_and_warns(tmp_path):
    (tmp_path / "hosts").write_bytes(b"[web]\nw1 city=K\xf6ln\n")
    warning, city = web_hosts(tmp_path / "hosts")
    assert (warning.code, warning.origin.line, city) == ("not-utf8", 2, "K\udcf6ln")


def test_a_binary_file_in_an_inventory_directory_is_skipped(tmp_path):
    (tmp_path / "hosts").write_text("w1\n")
    (tmp_path / "image").write_bytes(b"\x89PNG\n\0\0\xff")
    assert list(inventory_of(tmp_path).hosts) == ["w1"]


@pytest.mark.parametrize("form", FORMS)
def test_plugins_read_the_same_configuration(tmp_path, form):
    (tmp_path / "a.cfg").write_bytes(saved_as(form, "[mine]\nkey = Köln\n"))
    assert read_ini(str(tmp_path / "a.cfg"))["mine"]["key"] == "Köln"


def test_an_error_in_a_utf_16_file_shows_its_line(tmp_path):
    (tmp_path / "a.yml").write_bytes(saved_as("UTF-16", "a: 1\nb: *nowhere\n"))
    with pytest.raises(AuthorError) as caught:
        load_file(tmp_path / "a.yml")
    assert "2 | b: *nowhere" in render_text(caught.value.diagnostics[0])


def test_damaged_utf_16_is_refused(tmp_path):
    (tmp_path / "a.yml").write_bytes(saved_as("UTF-16", "a: 1\n") + b"b: 2\n")
    with pytest.raises(AuthorError, match="starts as UTF-16") as caught:
        load_file(tmp_path / "a.yml")
    assert caught.value.diagnostics[0].origin.line == 2


@pytest.mark.parametrize("form", FORMS[:-1])
def test_a_vault_file_is_decrypted_however_it_and_its_content_were_saved(tmp_path, form):
    (tmp_path / "a.yml").write_bytes(saved_as(form, encrypt(saved_as(form, "a: Köln\n"), SECRET)))
    assert load_file(tmp_path / "a.yml", vault=VaultSecrets((SECRET,))) == {"a": "Köln"}


def test_a_stray_byte_in_a_vault_file_is_an_error(tmp_path):
    (tmp_path / "a.yml").write_bytes(encrypt(b"a: 1", SECRET).encode() + b"\xe9\n")
    with pytest.raises(AuthorError, match="invalid vault data"):
        load_file(tmp_path / "a.yml", vault=VaultSecrets((SECRET,)))


@pytest.mark.parametrize("content", [*(saved_as(form, "sesame\n") for form in FORMS[:-1]), "sesame\xa0\n".encode()])
def test_a_vault_password_opens_what_its_text_or_its_bytes_encrypted(tmp_path, content):
    (tmp_path / "pw").write_bytes(content)
    secrets = load_vault_secrets(password_files=[str(tmp_path / "pw")])
    for password in (b"sesame", content.strip()):
        opened = unlock(encrypt(b"x", VaultSecret("default", password)), secrets, None)
        assert (opened.plain, opened.secret.password) == (b"x", password)


def test_encrypting_keeps_the_bytes_of_a_password_and_warns_of_a_bom(tmp_path):
    warnings = []
    for content in (b"s\xe9same", b"\xef\xbb\xbfsesame"):
        (tmp_path / "pw").write_bytes(content)
        secrets = load_vault_secrets(password_files=[str(tmp_path / "pw")], to_encrypt=True, on_warning=warnings.append)
        assert secrets.pick().password == content
    assert [warning.code for warning in warnings] == ["password-encoding"]


@pytest.mark.parametrize("form", FORMS[:-1])
def test_a_login_password_is_read_however_it_was_saved(tmp_path, form):
    (tmp_path / "pw").write_bytes(saved_as(form, "sesäme\n"))
    assert read_password(ask=False, file=str(tmp_path / "pw"), prompt="") == "sesäme"


def test_a_latin_1_login_password_is_refused_and_not_shown(tmp_path):
    (tmp_path / "pw").write_bytes(b"opens\xe9same\n")
    with pytest.raises(AuthorError, match="not UTF-8") as caught:
        read_password(ask=False, file=str(tmp_path / "pw"), prompt="")
    assert "opens" not in render_text(caught.value.diagnostics[0])


@pytest.mark.parametrize(("form", "cause"), [("BOM", "BOM"), ("CRLF", "CRLF"), ("UTF-16", "UTF-16")])
def test_a_program_that_cannot_start_names_the_cause(tmp_path, form, cause):
    program = tmp_path / "program"
    program.write_bytes(saved_as(form, "#!/bin/sh\necho {}\n"))
    program.chmod(0o755)
    with pytest.raises(AuthorError) as caught:
        load_vault_secrets(password_files=[str(program)])
    warnings = []
    inventory_of(program, warnings)
    assert cause in caught.value.diagnostics[0].help
    assert cause in render_text(warnings[0])
    assert not shebang_problem(saved_as("Latin-1 comment", "#!/bin/sh\n"))


@pytest.mark.parametrize(
    ("text", "place"),
    [
        ("a:\n~~b: 1\n", (2, 1)),
        ("a: 1\nb:~2\nc: 3\n", (2, 3)),
        ("a:~1\n", (1, 3)),
        ("-~a\n-~b\n", (1, 2)),
        ("- name: Prix~net\n  debug:\n  ~ msg: a\n", (3, 3)),
        ("a: 1\n~\nb: 2\n", (2, 1)),
        ("msg: Attention~:~ici\nb:\n~~c: 1\n", (3, 1)),
    ],
)
def test_a_no_break_space_in_yaml_syntax_is_refused(text, place):
    with pytest.raises(AuthorError, match="no-break space") as caught:
        load_text(text.replace("~", "\xa0"), "a.yml")
    assert caught.value.diagnostics[0].origin[1:] == place


@pytest.mark.parametrize(
    ("text", "value", "warns"),
    [
        ("a: 10~km", "10~km", False),
        ("a: Attention~:~ici", "Attention~:~ici", False),
        ("a: ['~', b] #~c", ["~", "b"], False),
        ("a: |\n  ~b\n", "~b\n", False),
        ("a:\n- Note~: x\n", [{"Note~": "x"}], True),
        ("a:\n- Note~:~x\n", ["Note~:~x"], False),
        ("a: present~", "present~", True),
        ("a: path=/x~state=touch", "path=/x~state=touch", True),
    ],
)
def test_a_no_break_space_in_a_value_is_kept(text, value, warns):
    warnings = []
    result = load_text(text.replace("~", "\xa0"), "a.yml", on_warning=warnings.append)
    assert repr(result["a"]).replace("\\xa0", "~") == repr(value)
    assert [warning.severity for warning in warnings] == [Severity.WARNING] * warns


def test_no_break_spaces_in_an_ini_inventory(tmp_path):
    (tmp_path / "hosts").write_text("~[web]~\n~w1~city=New~York~a=1~# c\n".replace("~", "\xa0"))
    assert web_hosts(tmp_path / "hosts") == ["New\xa0York"]
