"""The action plugins of kubernetes.core as they are published, with modules that return their arguments."""

from __future__ import annotations

import json
import os
import shutil
from typing import TYPE_CHECKING, Any

import pytest
import yaml

if TYPE_CHECKING:
    from command_line import CommandLine

ECHO = """
from ansible.module_utils.basic import AnsibleModule

names = ("definition", "src", "kubeconfig", "template", "local_path", "state", "values_files")
module = AnsibleModule({name: dict(type="raw") for name in names})
module.exit_json(given={name: value for name, value in module.params.items() if value is not None})
"""
COLL = "collections/ansible_collections/kubernetes/core"
ONE = "kind: {{ kind }}\n{% if kind %}\nname: x\n{% endif %}\n"


@pytest.fixture
def tree(pyplay: CommandLine) -> CommandLine:
    if not (clouds := os.environ.get("PYPLAY_CLOUDS")):
        pytest.skip("PYPLAY_CLOUDS is not set")
    for part in ("plugins/action", "meta"):
        shutil.copytree(f"{clouds}/{COLL}/{part}", pyplay.root / COLL / part)
    pyplay.write({
        **{f"{COLL}/plugins/modules/{name}.py": ECHO for name in ("k8s", "k8s_cp", "helm")},
        "templates/one.j2": ONE,
        "templates/two.j2": "kind: [[ kind ]]\n",
        "files/conf": "apiVersion: v1\n",
        "group_vars/all.yml": "kind: Pod\n",
    })  # fmt: skip
    return pyplay


def result_of(tree: CommandLine, task: str, *words: str) -> dict[str, Any]:
    """Return the result of a task on this machine."""
    text = f"- hosts: localhost\n  gather_facts: false\n  tasks:\n  - {task}\n    register: found\n    ignore_errors: true\n"
    tree.write({"p.yml": f"{text}  - copy: {{content: '{{{{ found | to_json }}}}', dest: '{tree.root}/found.json'}}\n"})
    done = tree("p.yml", *words)
    assert done.code == 0, done.out + done.err
    found: dict[str, Any] = json.loads((tree.root / "found.json").read_text())
    return found


@pytest.mark.long
@pytest.mark.parametrize(
    ("template", "text"),
    [
        pytest.param("one.j2", "kind: Pod\nname: x\n", id="path"),
        pytest.param(
            '{path: two.j2, variable_start_string: "[[", variable_end_string: "]]"}', "kind: Pod\n", id="options"
        ),
        pytest.param("[one.j2, {path: one.j2}]", "kind: Pod\nname: x\n\n---\nkind: Pod\nname: x\n", id="several"),
    ],
)
def test_templates_are_rendered_here(tree: CommandLine, template: str, text: str) -> None:
    assert result_of(tree, f"kubernetes.core.k8s: {{template: {template}}}")["given"]["definition"] == list(
        yaml.safe_load_all(text)
    )


@pytest.mark.parametrize(
    ("options", "message"),
    [
        pytest.param("{src: absent}", "absent not found", id="absent src"),
        pytest.param("{template: absent.j2}", "absent.j2", id="absent"),
        pytest.param("{template: {pth: one.j2}}", "specify path", id="no path"),
    ],
)
def test_an_invalid_template_fails_the_task(tree: CommandLine, options: str, message: str) -> None:
    found = result_of(tree, f"kubernetes.core.k8s: {options}")
    assert found["failed"] is True
    assert message in found["msg"]


@pytest.mark.long
@pytest.mark.gate_cases("src", "URL", "from it")
@pytest.mark.parametrize(
    ("task", "key", "place"),
    [
        pytest.param("kubernetes.core.k8s: {src: conf}", "src", "{root}/files/conf", id="src"),
        pytest.param("kubernetes.core.helm: {kubeconfig: conf}", "kubeconfig", "{root}/files/conf", id="kubeconfig"),
        pytest.param("kubernetes.core.k8s: {kubeconfig: {a: b}}", "kubeconfig", {"a": "b"}, id="mapping"),
        pytest.param("kubernetes.core.k8s: {src: 'https://x/conf'}", "src", "https://x/conf", id="URL"),
        pytest.param("kubernetes.core.k8s_cp: {local_path: conf}", "local_path", "{root}/files/conf", id="to a pod"),
        pytest.param("kubernetes.core.k8s_cp: {local_path: p.yml}", "local_path", "p.yml", id="in this directory"),
        pytest.param("kubernetes.core.k8s_cp: {local_path: conf, state: from_pod}", "local_path", "conf", id="from it"),
    ],
)
def test_files_of_this_machine_are_searched(tree: CommandLine, task: str, key: str, place: Any) -> None:
    wanted = place.format(root=tree.root) if isinstance(place, str) else place
    assert result_of(tree, task)["given"][key] == wanted


@pytest.mark.long
def test_a_module_can_run_in_the_background(tree: CommandLine) -> None:
    found = result_of(tree, "kubernetes.core.helm: {state: present}\n    async: 60\n    poll: 1")
    assert found["given"] == {"state": "present"}
    assert found["ansible_job_id"]
