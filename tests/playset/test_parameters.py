"""Parameters never change what a playbook means without a warning, and an application brings its own roles."""

import json
from pathlib import Path

import pytest
from playset_site import numbered

from pyplay.playset.search_paths import SearchPaths, search_paths

ROLE = "[{hosts: all, roles: [r]}]"


def play(task):
    return f"[{{hosts: all, gather_facts: false, tasks: [{task}]}}]"


@pytest.mark.parametrize(("files", "warning"), [
    ({"site.yml": "[{hosts: all, vars: {path: a}}]"}, "`path` hides the variable that app/site.yml:1 defines"),
    ({"site.yml": "[{hosts: all, roles: [{role: r, path: a}]}]"}, "`path` hides"),
    ({"site.yml": play("{import_role: {name: r}, vars: {name: carol}}")}, "`name` hides"),
    ({"site.yml": ROLE, "roles/r/defaults/main.yml": "a: 1\npath: 2"}, "app/roles/r/defaults/main.yml:2"),
    ({"site.yml": ROLE, "roles/r/meta/main.yml": "dependencies: [s]", "roles/s/vars/main.yml": "path: 1"}, "roles/s/vars"),
    ({"site.yml": ROLE, "ansible.cfg": "[defaults]\nroles_path=x", "x/r/tasks/main.yml": "[set_fact: path=1]"}, "x/r/tasks"),
    ({"site.yml": play("include_role: {name: a.b.c}"), "collections/ansible_collections/a/b/roles/c/vars/main.yml": "path: 1"}, "c/vars"),
    ({"site.yml": play("block: [include_tasks: '{{ os }}.yml']"), "debian.yml": "[{ping: , register: path}]"}, "debian.yml"),
    ({"site.yml": play("include_tasks: 't{{ n }}.yml'"), **{f"t{n}.yml": "[{include_tasks: 't{{ n }}.yml', vars: {path: 1}}]" for n in range(15)}}, "t0.yml"),
    ({"site.yml": "[{hosts: all, roles: [missing, r], tasks: [mine: {}]}]", "roles/r/tasks/main.yml": "[set_fact: path=1]"}, "r/tasks"),
    ({"site.yml": "[import_playbook: b.yml]", "b.yml": "[{hosts: all, vars_files: [v.yml]}]", "v.yml": "path: 1"}, "v.yml"),
    ({"site.yml": play("include_vars: v.yml"), "vars/v.yml": "path: 1"}, "vars/v.yml"),
    ({"group_vars/all.yml": "path: 1"}, "group_vars/all.yml"),
    ({"../host_vars/h1.yml": "path: 1"}, "`path` hides a variable of the inventory"),
    ({"site.yml": play("{ping: , when: environment == 'prod'}")}, "`environment` in app/site.yml is the keyword"),
    ({"site.yml": ROLE, "roles/r/templates/a.j2": "{{ environment }}"}, "a.j2 is the keyword"),
    ({"site.yml": play("{ping: , loop: '{{ range(3) }}'}")}, "`range` hides the function"),
    ({"site.yml": play("{name: Set the environment, file: {path: '{{ path }}{{ a.environment }}'}, environment: {}}")}, None),
    ({"site.yml": "[{hosts: all, roles: [{name: r}]}]", "roles/unused/vars/main.yml": "path: 1", "b.yml": "path: 1"}, None),
    ({"site.yml": ROLE, "roles/r/vars/main.yml": "[", "roles/r/tasks/main.yml": "&a [block: *a]"}, None),
])  # fmt: skip
def test_a_clash_is_warned_about(site, capfd, files, warning):
    site.write({f"app/{name}": text for name, text in files.items()})
    site.define(numbered(1, 2, path="p", name="n", environment="prod", range=1))
    site.reconcile()
    errors = capfd.readouterr().err
    assert errors.count("warning[playset-clash]") == bool(warning), errors
    assert (warning or "") in errors


@pytest.mark.parametrize("keys", [{"pass_parameters": False}, {"template": {"vars": {"path": "{{ path }}"}}}])
def test_the_ways_out_end_the_warning(site, capfd, keys):
    site.write({"app/site.yml": "[{hosts: all, vars: {path: a}}]"})
    site.define(numbered(1, path="p"), **keys)
    site.reconcile()
    assert capfd.readouterr().err == ""


@pytest.mark.long
@pytest.mark.full
def test_only_vars_are_passed_and_they_see_parameters_of_any_name(site):
    content = "{{ [name, stage, nested, n | default(0), port, url] | to_json }}"
    site.commit({
        "ansible.cfg": "[defaults]\nroles_path = shared",
        "playbooks/site.yml": play("{import_role: {name: r}, vars: {name: carol}}, import_role: {name: a.b.c}"),
        "shared/r/tasks/main.yml": f"[copy: {{dest: '{site.root}/out', content: '{content}'}}]",
        "collections/ansible_collections/a/b/roles/c/tasks/main.yml": "[]",
    })  # fmt: skip
    variables = {
        "stage": "{{ environment }}",
        "nested": {"a": ["{{ name }}-{{ namespace }}-{{ range }}", "{{ n + 1 }}"]},
        "port": "{{ port + 1 }}",
        "url": "h:{{ port }}",
    }
    site.define(
        numbered(1, environment="prod", name="eu", namespace="ns", range="far", port=80),
        template={"playbook": {"repo": "repo", "path": "playbooks/site.yml"}, "vars": variables},
        pass_parameters=False,
    )
    assert "warning" not in site.run("playset sync")
    assert json.loads(Path("out").read_text()) == ["carol", "prod", {"a": ["eu-ns-far", 2]}, 0, 81, "h:81"]


def test_the_order_of_search_paths(tmp_path):
    (tmp_path / "ops/roles").mkdir(parents=True)
    (tmp_path / "ops/ansible.cfg").write_text("[defaults]\nroles_path=a:../../up:/abs:../b\ncollections_paths=c")
    paths = search_paths(tmp_path, tmp_path / "ops/playbooks/site.yml", None, SearchPaths(["/own"], ["/own"]))
    assert [[path.removeprefix(f"{tmp_path}/") for path in kind] for kind in paths] == [
        ["ops/a", "/abs", "b", "/own", "ops/roles"], ["ops/c", "/own"],
    ]  # fmt: skip
