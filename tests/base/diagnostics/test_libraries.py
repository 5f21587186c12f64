"""The command that adds a library fits the way in which pyplay was installed."""

import re
from pathlib import Path

import pytest

import pyplay
from pyplay.base.diagnostics.libraries import install_advice, library_command


@pytest.mark.parametrize(
    ("file", "text", "words"),
    [
        ("pipx_metadata.json", "{}", "pipx inject pyplay-next "),
        ("pyvenv.cfg", "uv = 0.9", "uv pip install --python "),
        ("pyvenv.cfg", "home = /usr/bin", " -m pip install "),
    ],
)
def test_the_command_is_that_of_the_installer(tmp_path, file, text, words):
    (prefix := tmp_path / "pyplay-next").mkdir()
    (prefix / file).write_text(text)
    command = library_command("psycopg[binary]", prefix=str(prefix))
    assert (words in command, command.endswith(" 'psycopg[binary]'")) == (True, True)


@pytest.mark.long
def test_no_message_names_the_unrelated_package():
    sources = Path(pyplay.__file__).parent.rglob("*.py")
    assert [
        path for path in sources if re.search(r"pyplay\[|(pipx?|tool) install pyplay", path.read_text("utf-8"))
    ] == []


def test_the_command_of_uv_keeps_the_libraries_that_the_tool_has(tmp_path):
    requirements = '[{name = "pyplay", directory = "/src/pyplay"}, {name = "jmespath", specifier = ">=1"}]'
    (tmp_path / "uv-receipt.toml").write_text(f"[tool]\nrequirements = {requirements}\n")
    command = library_command("boto3", prefix=str(tmp_path))
    assert command == "uv tool install /src/pyplay '--with=jmespath>=1' --with=boto3"


@pytest.mark.parametrize(
    ("words", "packages"),
    [("botocore and boto3", "botocore boto3"), ("dateutil", "python-dateutil"), ("a; rm -r", "PACKAGE")],
)
def test_advice_names_the_packages_of_a_message(words, packages):
    assert install_advice(words).endswith(f" {packages}")


PLUGIN = """
    from ansible.errors import AnsibleError
    from ansible.plugins.inventory import BaseInventoryPlugin
    from ansible.plugins.lookup import LookupBase

    def work():
        try:
            import absent_sdk
        except ImportError:
            raise AnsibleError("this needs absent_sdk")

    class InventoryModule(BaseInventoryPlugin):
        def parse(self, *args, **options):
            work()

    class LookupModule(LookupBase):
        def run(self, *args, **options):
            work()

    class FilterModule:
        def filters(self):
            return {"needy": lambda value: work()}
"""
MODULE = """
    from ansible.module_utils.basic import AnsibleModule, missing_required_lib
    AnsibleModule({}).fail_json(msg=missing_required_lib("absent_sdk"))
"""


@pytest.mark.long
@pytest.mark.parametrize(
    ("kind", "task"),
    [
        ("inventory", "ping:"),
        ("lookup", "debug: {var: lookup('needy')}"),
        ("filter", "debug: {var: 1 | needy}"),
        ("module", "needy:"),
    ],
)
def test_an_error_about_a_missing_library_gives_the_command(pyplay, kind, task):
    pyplay.write({f"{kind}_plugins/needy.py": PLUGIN, "library/needy.py": MODULE, "cloud.yml": "plugin: needy\n"})
    done = pyplay.play(f"- {task}", *["-i", "cloud.yml"] * (kind == "inventory"))
    assert library_command("absent_sdk") in done.out + done.err
