"""Tags and the names of imports see what a task sees without a host."""

import pytest

ROLES = "collections/ansible_collections/shop/kit/roles"


def test_names_of_imports_come_from_every_layer_that_needs_no_host(pyplay):
    pyplay.write(
        {
            "hosts": "[web]\none\n",
            "roles/base/defaults/main.yml": "from_role: a",
            "roles/base/tasks/main.yml": "- import_tasks: '{{ role_path }}/x.yml'",
            "roles/base/x.yml": "- {name: by role_path, debug: }",
            "vars/2.yml": "from_file: b",
            **{f"{name}.yml": f"- {{name: from {name}, debug: }}" for name in ("a", "b", "c", "one")},
            "False.yml": """
                - hosts: all
                  vars: {which: overridden, role: base}
                  vars_files: ["{{ ansible_version.major }}.yml"]
                  roles: ["{{ role }}"]
                  tasks:
                    - import_tasks: "{{ from_role }}.yml"
                    - import_tasks: "{{ from_file }}.yml"
                    - import_tasks: "{{ which }}.yml"
                    - import_tasks: "{{ groups.web[0] }}.yml"
                    - {name: tagged, debug: , tags: "{{ role_names + ansible_run_tags }}"}
                """,
            "site.yml": "- import_playbook: '{{ ansible_check_mode }}.yml'",
        }
    )
    done = pyplay("site.yml", "-i", "hosts", "-e", "which=c", "--list-tasks")
    names = [line.split("\t")[0].strip() for line in done.out.splitlines()[4:]]
    assert names == ["tasks:", "base : by role_path", "from a", "from b", "from c", "from one", "tagged"], done.err
    assert "TAGS: [all, base]" in done.out


@pytest.mark.long
def test_tags_of_an_included_role_name_its_collection_and_its_parent(pyplay):
    tags = '["{{ ansible_collection_name }}", "for_{{ ansible_parent_role_names[0] }}"]'
    pyplay.write(
        {
            f"{ROLES}/outer/tasks/main.yml": "- include_role: {name: shop.kit.inner}",
            f"{ROLES}/inner/tasks/main.yml": f"- {{debug: {{msg: reached}}, tags: {tags}}}",
        }
    )
    for skipped, runs in ("other", True), ("shop.kit", False), ("for_shop.kit.outer", False):
        done = pyplay.play("- import_role: {name: shop.kit.outer}", "--skip-tags", skipped)
        assert (done.code, "reached" in done.out) == (0, runs), done.err


def test_a_fact_in_the_name_of_an_import_is_explained(pyplay):
    done = pyplay.play("- import_tasks: '{{ ansible_os_family }}.yml'")
    assert (done.code, "without the variables of any host" in done.err) == (4, True), done.err
