"""Files that other users plant cannot inject code, and no name from a host leads out of a directory."""

from __future__ import annotations

import json
import os
from typing import TYPE_CHECKING

import pytest
from standins import SHEBANG

if TYPE_CHECKING:
    from command_line import CommandLine

FILES = {
    "here/library/mine": '#!/bin/sh\necho \'{"changed": false, "hi": "from the module"}\'\n',
    "here/filter_plugins/mine.py": "class FilterModule:\n    def filters(self):\n        return {'mine': str.upper}\n",
    "away/site.yml": "- hosts: localhost\n  gather_facts: false\n  tasks:\n  - mine:\n  - debug: {msg: '{{ \"x\" | mine }}'}\n",
}
COMMANDS = [("adhoc", "localhost", "-c", "local", "-m", "mine"), ("playbook", "../away/site.yml")]


def run(pyplay: CommandLine, words: tuple[str, ...]) -> str:
    root, pyplay.root = pyplay.root, pyplay.root / "here"
    try:
        done = pyplay(*words)
    finally:
        pyplay.root = root
    return done.out + done.err


@pytest.mark.long
@pytest.mark.parametrize("words", COMMANDS)
@pytest.mark.equipped
def test_a_directory_that_others_control_supplies_no_code(pyplay: CommandLine, words: tuple[str, ...]) -> None:
    pyplay.write(FILES)
    here = pyplay.root / "here"
    assert "' not found" not in run(pyplay, words)
    here.chmod(0o777)
    shown = run(pyplay, words)
    assert "' not found" in shown
    assert f"plugins and modules in {here} are ignored: it is world-writable" in shown
    here.chmod(0o755)
    if os.geteuid() == 0:
        os.chown(here, 12345, -1)
        assert "are ignored: it belongs to another user, 12345" in run(pyplay, words)


def test_an_explicitly_named_directory_supplies_code(pyplay: CommandLine) -> None:
    pyplay.write(FILES)
    (pyplay.root / "here").chmod(0o777)
    shown = run(pyplay, (*COMMANDS[0], "--playbook-dir", "."))
    assert "from the module" in shown
    assert "are ignored" not in shown


@pytest.mark.long
def test_a_poisoned_fact_cache_has_no_more_power_than_a_host(pyplay: CommandLine) -> None:
    facts = {
        "ansible_connection": "ssh", "ansible_ssh_executable": "./pwn", "ansible_shell_executable": "./pwn",
        "ansible_python_interpreter": "./pwn", "ansible_facts_modules": ["/etc/passwd"], "inventory_hostname": "x",
        "ansible_pkg_mgr": "../x", "mine": "{{ lookup('pipe', 'touch pwned') }}", "__ansible_type": "_AnsibleTaggedStr",
    }  # fmt: skip
    pyplay.write({
        "pwn": "#!/bin/sh\ntouch pwned\n",
        "cache/s1_h0": json.dumps({"__payload__": json.dumps(facts)}),
        "inv": "h0 ansible_connection=local\n",
        "site.yml": "- hosts: all\n  gather_facts: false\n  tasks:\n"
        "  - raw: 'true'\n  - ping:\n  - gather_facts:\n  - debug: {msg: '{{ inventory_hostname }} {{ mine }}'}\n",
    })  # fmt: skip
    done = pyplay(
        "site.yml", "-i", "inv", ANSIBLE_CACHE_PLUGIN="jsonfile", ANSIBLE_CACHE_PLUGIN_CONNECTION=f"{pyplay.root}/cache"
    )
    assert done.code == 0, done.out + done.err
    assert '"msg": "h0 {{ lookup' in done.out
    assert not (pyplay.root / "pwned").exists()


@pytest.mark.long
@pytest.mark.parametrize("name", ["../../out", "a/../../../out", "..", "/out/of/it", "./x", "a/b"])
def test_fetch_stays_below_its_directory_whatever_a_host_is_called(pyplay: CommandLine, name: str) -> None:
    tasks = f"""\
- add_host: {{name: '{{{{ word }}}}', ansible_connection: local, ansible_python_interpreter: /usr/bin/python3}}
- fetch: {{src: '{pyplay.root}/src', dest: got}}
  delegate_to: '{{{{ word }}}}'
"""
    pyplay.write({"src": "content"})
    before = {path.name for path in pyplay.root.iterdir()} | {"got", "site.yml"}
    done = pyplay.play(tasks, "-e", f"word={name}")
    assert {path.name for path in pyplay.root.iterdir()} <= before
    assert ("escapes its directory" in done.out) is (".." in name.split("/"))
    if ".." not in name.split("/"):
        parts = [part for part in name.split("/") if part not in ("", ".")]
        assert (pyplay.root.joinpath("got", *parts) / str(pyplay.root / "src").lstrip("/")).read_text() == "content"


@pytest.mark.parametrize("src", ["../../src", "ROOT/a/../src", "/../../ROOT/src"])
def test_fetch_stays_below_the_host_whatever_the_source_is_called(pyplay: CommandLine, src: str) -> None:
    pyplay.write({"src": "content", "a/b/c": ""})
    path = src.replace("ROOT", str(pyplay.root))
    before = {each.name for each in pyplay.root.iterdir()} | {"got", "site.yml"}
    pyplay.play(f"- fetch: {{src: '{path}', dest: got, fail_on_missing: false}}\n")
    assert {each.name for each in pyplay.root.iterdir()} <= before
    assert [each.name for each in pyplay.root.glob("got/*")] in ([], ["localhost"])
    if "ROOT" in src:
        assert (pyplay.root / "got/localhost" / str(pyplay.root / "src").lstrip("/")).read_text() == "content"


@pytest.mark.long
def test_fetch_keeps_a_private_file_private(pyplay: CommandLine) -> None:
    pyplay.write({"new": "new", "key": "old"})
    key = pyplay.root / "key"
    key.chmod(0o600)
    pyplay("adhoc", "localhost", "-m", "fetch", "-a", f"src={pyplay.root}/new dest={key} flat=true")
    assert (key.read_text(), key.stat().st_mode & 0o777) == ("new", 0o600)


EMPTY_ANSWER = """{shebang}
import os, sys
print("\\n" + sys.argv[-1], "{version} x-y /usr/bin/python3", flush=True)
heard = b""
while b'{{"ANSIBLE_MODULE_ARGS": {{' not in heard:
    heard += os.read(0, 65536) or sys.exit()
head = b'{{"rc": 0, "out": 2, "used": false}}'
os.write(1, bytes([7, 0, 0, 0, 1, 0, 0, 0, len(head), 0, 0, 0, 2]) + head + b"{{}}")
sys.stdin.buffer.read()
"""


@pytest.mark.parametrize(
    ("digits", "task", "reason"),
    [
        (1, "fetch: src=/a dest=b", "did not send /a"),
        (1, "{command: id, async: 5, poll: 1}", "did not return an id for the async job"),
        (5000, "ping:", "did not report its version"),
    ],
)
def test_a_useless_answer_fails_with_its_reason(pyplay: CommandLine, digits: int, task: str, reason: str) -> None:
    pyplay.write({
        "python": EMPTY_ANSWER.format(shebang=SHEBANG, version="3.11." + "1" * digits),
        "inv": f"h0 ansible_connection=local ansible_python_interpreter={pyplay.root}/python\n",
        "site.yml": f"- hosts: all\n  gather_facts: false\n  tasks:\n  - {task}\n",
    })  # fmt: skip
    (pyplay.root / "python").chmod(0o755)
    assert reason in pyplay("site.yml", "-i", "inv").out
