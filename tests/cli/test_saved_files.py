"""Files that tasks read, as editors save them, and the limits that apply while tasks run."""

from __future__ import annotations

import codecs
import json
import subprocess
import sys

import pytest
from saved_files import FORMS, saved_as

from pyplay.base.source.vault import VaultSecret, encrypt

SHELL_MODULE = '#!/bin/sh\n# WANT_JSON\ncity=Köln\necho "{\\"city\\": \\"$city\\"}"\n'
PYTHON_MODULE = """#!/usr/bin/python
from ansible.module_utils.basic import AnsibleModule
AnsibleModule({}).exit_json(city="Köln")
"""


def run_tasks(pyplay, tasks, *words, **environ):
    """Run `tasks`, a mapping from names to tasks, and return the result of each, and the output."""
    steps = [{**task, "register": name, "ignore_errors": True} for name, task in tasks.items()]
    results = "{{ {" + ", ".join(f"'{name}': {name}" for name in tasks) + "} | to_json }}"
    steps.append({"copy": {"content": results, "dest": "results.json"}})
    pyplay.write({"site.yml": json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": steps}])})
    done = pyplay("site.yml", *words, **environ)
    assert done.code == 0, done.out + done.err
    return json.loads((pyplay.root / "results.json").read_text()), done.out + done.err


@pytest.mark.long
def test_lookups_modules_and_vault_files(pyplay):
    (pyplay.root / "library").mkdir()
    pyplay.write({"pw": "sesame"})
    vaulted, tasks = encrypt(b"the secret", VaultSecret("default", b"sesame")), {}
    for n, form in enumerate(FORMS):
        is_latin = form.startswith("Latin")
        for name, text in {
            f"{n}.ini": "[s]\ncity = Köln\n",
            f"{n}.csv": "city,Köln\n",
            f"{n}.yml": "city: Köln\n",
            f"{n}.vault": vaulted,
            f"library/shell{n}.sh": SHELL_MODULE,
            f"library/python{n}.py": PYTHON_MODULE,
        }.items():
            (pyplay.root / name).write_bytes(saved_as(form, text))
        tasks |= {
            f"ini{n}": {"debug": {"msg": f"{{{{ lookup('ini', 'city', section='s', file='{n}.ini') }}}}"}},
            f"csv{n}": {"debug": {"msg": f"{{{{ lookup('csvfile', 'city', delimiter=',', file='{n}.csv') }}}}"}},
            f"vars{n}": {"include_vars": f"{n}.yml"},
            f"shell{n}": {f"shell{n}": {}},
            f"python{n}": {f"python{n}": {}},
        }
        if not is_latin:
            tasks[f"copy{n}"] = {"copy": {"src": f"{n}.vault", "dest": f"{n}.plain"}}
    vault_copies = [name for name in tasks if name.startswith("copy")]
    results, _ = run_tasks(pyplay, tasks, "--vault-password-file", "pw")
    assert "5.csv:2:4: the file is not UTF-8 text" in results.pop("csv5")["msg"]
    assert "Non-UTF-8 code starting with '\\xe9' on line 4" in results.pop("python5")["msg"]  # from the host's Python
    assert [(pyplay.root / f"{name[4:]}.plain").read_text() for name in vault_copies] == ["the secret"] * 5
    values = {
        name: result.get("city") or result.get("msg") or result["ansible_facts"]["city"]
        for name, result in results.items()
        if name not in vault_copies
    }
    assert values == dict.fromkeys(values, "Köln")


def test_templates_and_copies_keep_their_bytes(pyplay):
    bom = codecs.BOM_UTF8
    templates = {
        "bom": (bom + b"a={{ 1 }}\n", bom + b"a=1\n"),
        "header": (bom + b"#jinja2:variable_start_string:'[[', variable_end_string:']]'\r\n[[ 1 ]]\n", bom + b"1\n"),
        "crlf": (b"a\r\n{{ 1 }}\r\n", b"a\n1\n"),
        "latin": (b"# \xe9\n{{ 1 }}\n", b"# \xe9\n1\n"),
        "including": (b"{% include 'latin.j2' %}\n", b"# \xe9\n1\n"),
        "utf16": (saved_as("UTF-16", "{{ 1 }}\n"), None),
    }
    for name, (source, _) in templates.items():
        (pyplay.root / f"{name}.j2").write_bytes(source)
    (pyplay.root / "windows.sh").write_bytes(saved_as("CRLF", "#!/bin/sh\ntrue\n"))
    tasks = {name: {"template": {"src": f"{name}.j2", "dest": f"{name}.out"}} for name in templates}
    tasks["copied"] = {"copy": {"src": "utf16.j2", "dest": "copied.out"}}
    tasks["first"] = {"debug": {"msg": "{{ lookup('file', 'bom.j2') | first | b64encode }}"}}
    tasks["script"] = {"script": "windows.sh"}
    results, output = run_tasks(pyplay, tasks)
    for name, (_, expected) in templates.items():
        assert expected is None or (pyplay.root / f"{name}.out").read_bytes() == expected
    assert "not UTF-8 text, but UTF-16" in results["utf16"]["msg"]
    assert (pyplay.root / "copied.out").read_bytes() == templates["utf16"][0]
    assert results["first"]["msg"] == "77u/"
    assert "bom.j2 starts with a byte order mark" in output
    assert "windows.sh: line 1 ends in CRLF" in output


@pytest.mark.long
def test_limits_while_tasks_run(pyplay):
    deep = "{k: " * 249 + "1" + "}" * 249
    pyplay.write({"long.j2": "{% for i in range(99999) %}{% for j in range(99999) %}abc{% endfor %}{% endfor %}"})
    pyplay.write({"deep.yml": f"deep: {deep}"})
    refused = {
        "file": ("max_template_output", {"template": {"src": "long.j2", "dest": "out"}}),
        "repeated": ("max_template_output", {"debug": {"msg": "{{ 'x' * 10 ** 12 }}"}}),
        "looped": ("max_loop_items", {"debug": {}, "loop": "{{ range(11) | list }}"}),
        "nested": ("max_loop_items", {"debug": {}, "with_nested": ["{{ range(99999) | list }}"] * 2}),
        "product": ("max_loop_items", {"debug": {"msg": "{{ range(99999) | product(range(99999)) }}"}}),
        "permuted": ("max_loop_items", {"debug": {"msg": "{{ range(99) | permutations }}"}}),
    }
    allowed = {
        "ten": {"debug": {}, "loop": "{{ range(10) | list }}"},
        "deepest": {
            "debug": {"msg": "{{ [deep | to_json, deep | to_yaml, deep | combine(deep, recursive=true)] | length }}"}
        },
    }
    tasks = {name: task for name, (_, task) in refused.items()} | allowed
    results, _ = run_tasks(
        pyplay, tasks, "-e@deep.yml", PYPLAY_MAX_TEMPLATE_OUTPUT="100000", PYPLAY_MAX_LOOP_ITEMS="10"
    )
    for name, (limit, _) in refused.items():
        assert f"(the limit {limit})" in results[name]["msg"]
    assert "long.j2" in results["file"]["msg"]
    assert (len(results["ten"]["results"]), results["deepest"]["msg"]) == (10, 3)


@pytest.mark.long
def test_an_error_is_still_reported_if_the_history_cannot_load_its_cipher(pyplay):
    broken = "raise ImportError('failed to map segment from shared object')"  # as when memory has run out
    pyplay.write({"lib/cryptography/__init__.py": broken, "bad.yml": "a: [", "site.yml": "- hosts: all"})
    done = pyplay("-i", "a,", "site.yml", "-e", "@bad.yml", PYTHONPATH=str(pyplay.root / "lib"))
    assert (done.code, "bad.yml" in done.err, "ImportError" in done.err) == (4, True, False), done.err


@pytest.mark.long
@pytest.mark.full
def test_running_out_of_memory_names_the_file(pyplay):
    pyplay.write({"big.yml": "".join(f"key{n}: [a, b]\n" for n in range(400_000)), "site.yml": "[]"})
    done = subprocess.run(
        ["sh", "-c", 'ulimit -v 150000; exec "$0" -m pyplay site.yml -e @big.yml', sys.executable],
        cwd=pyplay.root, env=pyplay.environ, capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert done.stderr.startswith("error[input-too-large]: not enough memory to read big.yml")
