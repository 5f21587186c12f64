"""Vars plugins: precedence, stages, cost and failures."""

from __future__ import annotations

import json
import os
import subprocess
from itertools import combinations

import pytest

ORDER = [
    f"{plugin}_{place}_{entity}"
    for entity in ("all", "web", "a")
    for place in ("inv", "book")
    for plugin in ("auto", "first", "files", "last")
]
"""All sources of variables, weakest first. Each pair of them has a variable that only those two set."""
PAIRS = {f"{weak}__{strong}": strong for weak, strong in combinations(ORDER, 2)}


def plugin(body: str, head: str = "") -> str:
    return f"""import os, sys
from ansible.plugins.vars import BaseVarsPlugin
class VarsModule(BaseVarsPlugin):
    {head}
    def get_vars(self, loader, path, entities):
        {body}
"""


@pytest.mark.full_cases("True")
@pytest.mark.parametrize("core", [False, pytest.param(True, marks=pytest.mark.parity)])
def test_vars_plugins_have_their_precedence(pyplay, *, core: bool) -> None:
    for source in ORDER:
        name, place, entity = source.split("_")
        folder = name if name != "files" else "host_vars" if entity == "a" else "group_vars"
        pyplay.write(
            {
                f"{place}/{folder}/{entity}.json": json.dumps(
                    {pair: source for pair in PAIRS if source in pair.split("__")}
                )
            }
        )
    for name in ("auto", "first", "last"):
        body = f"return {{k: v for e in entities for f in loader.find_vars_files(path + '/{name}', e.name) for k, v in loader.load_from_file(f).items()}}"
        pyplay.write({f"book/vars_plugins/{name}.py": plugin(body, f"REQUIRES_ENABLED = {name != 'auto'}")})
    pyplay.write({"inv/hosts": "[web]\na", "book/vars_plugins/off.py": plugin("1 / 0", "REQUIRES_ENABLED = True"),
                  "ansible.cfg": "[defaults]\nvars_plugins_enabled = first, host_group_vars, last"})  # fmt: skip
    words = ["-i", "inv/hosts", "--playbook-dir", "book", "--host", "a"]
    if core:
        oracle = os.environ.get("PYPLAY_ORACLE") or pytest.skip("PYPLAY_ORACLE is not set")
        text = subprocess.check_output([f"{oracle}/ansible-inventory", *words], cwd=pyplay.root, env=pyplay.environ)
    else:
        text = pyplay("inventory", *words).out
    assert {k: v["__ansible_unsafe"] if isinstance(v, dict) else v for k, v in json.loads(text).items()} == PAIRS


COUNTING = plugin("print('asked', os.path.basename(path), *entities); return {'x': 'of ' + entities[0].name}")


def test_a_plugin_is_asked_once_and_only_about_hosts_in_use(pyplay) -> None:
    tasks = [{"assert": {"that": "x == 'of ' + inventory_hostname"}}] * 3
    pyplay.write({"inv/hosts": "a\nb\nunused", "inv/vars_plugins/count.py": COUNTING,
                  "book/site.yml": json.dumps([{"hosts": "a,b", "gather_facts": False, "tasks": tasks}])})  # fmt: skip
    done = pyplay("-i", "inv/hosts", "book/site.yml")
    assert (done.code, "asked" in done.out) == (0, False)
    assert sorted(done.err.splitlines()) == [
        f"asked {p} {e}" for p in ("book", "inv") for e in ("a", "all", "b", "ungrouped")
    ]


def test_the_stage_inventory_is_weaker_than_files(pyplay) -> None:
    pyplay.write({"inv/hosts": "a x=1\nb", "inv/host_vars/b": "x: file", "inv/vars_plugins/count.py": COUNTING})
    done = pyplay("inventory", "-i", "inv", "--list", ANSIBLE_RUN_VARS_PLUGINS="start")
    assert ("of a" in done.out, "of b" in done.out, json.loads(done.out)["_meta"]["hostvars"]["b"]) == (
        True,
        False,
        {"x": "file"},
    )


@pytest.mark.long
def test_added_hosts_and_a_refreshed_inventory_are_asked_about(pyplay) -> None:
    pyplay.write({"vars_plugins/p.py": plugin("return {'there': os.path.exists(path + '/flag')}")})
    done = pyplay.play("""
        - add_host: name=new
        - assert: {that: not there and not hostvars.new.there}
        - file: path={{ playbook_dir }}/flag state=touch
        - meta: refresh_inventory
        - assert: {that: there}
    """)
    assert done.code == 0, done.out + done.err


@pytest.mark.parametrize(("body", "text"), [("sys.exit(0)", "p.py:6"), ("return [1]", "must return a mapping")])
def test_a_failure_ends_the_run_before_it_begins(pyplay, body: str, text: str) -> None:
    pyplay.write({"vars_plugins/p.py": plugin(body)})
    done = pyplay.play("- debug:")
    assert (done.code, done.out, text in done.err) == (1, "", True)


def test_an_included_role_brings_its_vars_plugins(pyplay) -> None:
    plugin = """
        from ansible.plugins.vars import BaseVarsPlugin
        class VarsModule(BaseVarsPlugin):
            def get_vars(self, loader, path, entities):
                return {self._load_name: 1}
    """
    pyplay.write({
        "roles/a/vars_plugins/first.py": plugin,
        "roles/a/tasks/main.yml": "- assert: {that: first == 1}",
        "roles/without_tasks/vars_plugins/second.py": plugin,
        "roles/without_tasks/defaults/main.yml": "two: 2",
    })  # fmt: skip
    done = pyplay.play("""
        - assert: {that: first is undefined}
        - include_role: {name: a}
        - include_role: {name: without_tasks, public: true}
        - {name: "sum {{ first + second }}", assert: {that: first + second == two}}
    """)
    assert (done.code, "sum 2" in done.out) == (0, True), done.out + done.err


def test_the_old_entry_points_need_the_setting_compat(pyplay) -> None:
    pyplay.write({"vars_plugins/old.py": """
        class VarsModule:
            def get_host_vars(self, name): return {"x": name}
            def get_group_vars(self, name): return {"y": name}
    """})  # fmt: skip
    task = "- debug: {msg: '{{ x }} of {{ y }}'}"
    assert '"msg": "localhost of all"' in pyplay.play(task, PYPLAY_COMPAT="2.18").out
    done = pyplay.play(task)
    assert (done.code != 0, "set compat = 2.18" in done.out + done.err) == (True, True)
