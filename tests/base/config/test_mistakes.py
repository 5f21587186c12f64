"""A malformed or misplaced setting of pyplay is named, without its password. Other configurations get no warning."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from pyplay.base.config.settings import Settings, load_settings
from pyplay.base.config.validation import unknown_in_file
from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.source.diagnostic_text import render_text

if TYPE_CHECKING:
    from pathlib import Path

URL = "postgresql://ann:sesame@db/ops"


def load(directory: Path, text: str = "", **environ: str) -> Settings:
    (directory / "ansible.cfg").write_text(text)
    return load_settings({"HOME": str(directory), **environ}, str(directory))


def refusal(directory: Path, text: str = "", **environ: str) -> str:
    with pytest.raises(OptionsError) as caught:
        load(directory, text, **environ)
    return "\n".join(map(render_text, caught.value.diagnostics))


def warnings(directory: Path, text: str = "", **environ: str) -> str:
    return "\n".join(map(render_text, load(directory, text, **environ).warnings))


@pytest.mark.parametrize("name", ["ledger_url", "history_url"])
@pytest.mark.parametrize(
    "value",
    [
        "postgres//ann:sesame@db/ops",
        "postgresql:/ann:sesame@db/ops.db",
        "postgresql;//db/ops?password=sesame",
        "postgresql//db/ops",
        "ann:sesame@db/ops",
        "ann:sesame@postgres://db/ops",
        "//ann:sesame@db/ops",
        f"jdbc:{URL}",
        f"<{URL}>",
        "db:5432/ops",
        "ann@db/ops",
        "Host=db;Password=sesame",
        "$DATABASE_URL",
        "{{ database_url }}",
    ],
)
def test_a_mistyped_url_is_refused(tmp_path, name, value):
    in_file = refusal(tmp_path, f"[pyplay]\n{name} = {value}\n")
    in_environment = refusal(tmp_path, **{f"PYPLAY_{name.upper()}": value})
    assert f"[pyplay] {name} must be a URL" in in_file
    assert f"PYPLAY_{name.upper()} must be a URL" in in_environment
    assert "sesame" not in in_file + in_environment


@pytest.mark.parametrize(
    "value",
    [
        *("ledger", "postgres/ledger", "state//ledger.db", "ledger@prod.db", "2027-01-04T10:00.sqlite"),
        *("/builds/job:1@2/ledger", "./ann:x@db", "../$a", "~/ledger", URL, "host=db\n  connect_timeout=5"),
    ],
)
def test_paths_urls_and_connection_strings_are_accepted(tmp_path, value):
    assert not warnings(tmp_path, f"[pyplay]\nledger_url = {value}\n")


@pytest.mark.parametrize(
    ("text", "cause"),
    [
        (f"[pyplay]\nledger-url = {URL}\n", "did you mean 'ledger_url'"),
        (f"[pyplay]\nledger_url {URL}\n", "has no setting 'ledger_url postgresql'"),
        (f"ledger_url = {URL}\n", "not a valid INI file"),
        (f"[pyplay]\nledger_url = {URL}\nledger_url = {URL}\n", "appears twice"),
        (f"[pyplay]\nworkspace = prod\n  ledger_url = {URL}\n", "'ledger_url' is indented"),
        (f"[defaults]\nforks = 5\n  ledger_url = {URL}\n", "must be a number, not '5 …'"),
        ("[pyplay]\nmax_prune = inf\n", "must be a finite number"),
        ("[pyplay]\nplugin_timeout = nan\n", "must be a finite number"),
        ("[defaults]\nforks = nan\n", "must be an integer"),
        ("[pyplay]\nuse_extra_vars = yes\n", "it belongs under [inventory_plugins]"),
    ],
)
def test_an_error_names_the_cause(tmp_path, text, cause):
    said = refusal(tmp_path, text)
    assert cause in said
    assert "sesame" not in said


@pytest.mark.parametrize(
    ("text", "cause"),
    [
        (f"[defaults]\nledger_url = {URL}\n", "'ledger_url' has no effect under [defaults]"),
        (f"[ledger]\nledger_url = {URL}\n", "'ledger_url' has no effect under [ledger]"),
        ("[ssh_connection]\nworkspace = prod\n", "'workspace' has no effect under [ssh_connection]"),
        ("[pyplay]\nworkspace =\n", "[pyplay] workspace is empty"),
        ("[pyplay]\nworkspace = prod # live\n", "part of the value of 'workspace'"),
        (f"[pyplay]\nledger_url = {URL} # live\n", "part of the value of 'ledger_url'"),
    ],
)
def test_a_warning_names_the_cause(tmp_path, text, cause):
    said = warnings(tmp_path, text)
    assert cause in said
    assert "sesame" not in said


@pytest.mark.parametrize(
    "text",
    [
        "[defaults]\nforks = 5\nbecome_user = root\nno_such_key = 1\n",
        "[terraform]\nworkspace = prod\n[callback_acme]\nhistory = yes\nmax_hosts = 3\n",
        "[DEFAULT]\nworkspace = prod\n[defaults]\n[pyplay]\n",
        "[pyplay]\nread_only_tasks =\n  web : Check #1\n  workspace : List\n",
        "[pyplay]\n  workspace = prod ; live\n  stack = web\n",
    ],
)
def test_other_configurations_get_no_warning(tmp_path, text):
    assert not warnings(tmp_path, text)


@pytest.mark.parametrize(("name", "warns"), [("ANSIBLE_LEDGER_URL", True), ("ANSIBLE_WORKSPACE", False)])
def test_our_setting_with_ansibles_prefix_gets_a_warning(tmp_path, monkeypatch, name, warns):
    monkeypatch.setenv(name, "x")
    assert (name in warnings(tmp_path)) is warns


@pytest.mark.parametrize(("name", "warns"), [("PYPLAY_CONFIG", True), ("ANSIBLE_CONFIG", False)])
def test_a_missing_configuration_file_gets_a_warning_only_in_our_variable(tmp_path, name, warns):
    assert bool(warnings(tmp_path, **{name: "missing.cfg"})) is warns


def test_a_negative_limit_means_no_limit(tmp_path):
    settings = load(tmp_path, "[pyplay]\nhistory_max_days = -1\ntemplate_timeout = -1\n")
    assert (settings.history_max_days, settings.template_timeout) == (0, 0)


def test_validation_shows_no_password(tmp_path):
    (tmp_path / "ansible.cfg").write_text(f"[defaults]\nledger_url = {URL}\n")
    (error,) = unknown_in_file(str(tmp_path / "ansible.cfg"), ())
    assert "sesame" not in render_text(error)
