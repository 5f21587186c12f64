"""`pyplay doctor`."""

import re
from pathlib import Path

import pytest

from pyplay.commands.doctor.differences import DIFFERENCES

COLLECTION = "collections/ansible_collections/acme/tools/plugins"


def section(done, title):
    return done.out.partition(f"{title}\n")[2].partition("\n\n")[0]


def verdict(done):
    return done.out.partition("\n")[0]


def test_a_sound_project_passes_and_nothing_runs(pyplay):
    tasks = "[{command: touch ran}, {debug: {msg: \"{{ lookup('pipe', 'touch ran') }}\"}}]"
    pyplay.write({"site.yml": f"- {{hosts: all, connection: local, tasks: {tasks}}}"})
    done = pyplay("doctor", "-i", "one,", "site.yml", ANSIBLE_NOCOWS="1")
    assert (done.code, done.err, (pyplay.root / "ran").exists()) == (0, "", False)
    assert verdict(done).startswith("Ready. ")
    assert "ANSIBLE_NOCOWS" in section(done, "Settings without effect")


def test_without_a_playbook_the_verdict_asks_for_one(pyplay):
    done = pyplay("doctor", "-i", "one,")
    assert done.code == 0
    assert "Name a playbook" in verdict(done)


def test_a_missing_handler_is_an_error_of_a_run_that_notifies_it(pyplay):
    pyplay.write({"site.yml": "- {hosts: all, tasks: [{command: 'true', notify: absent}]}"})
    words = ("doctor", "-i", "one,", "site.yml")
    assert "'absent'" in section(pyplay(*words), "Errors that Ansible reports too, only if a run reaches these tasks")
    assert "'absent'" not in section(
        pyplay(*words, ANSIBLE_ERROR_ON_MISSING_HANDLER="0"), "only if a run reaches these tasks"
    )


def test_what_is_missing_or_unsupported(pyplay):
    pyplay.write(
        {
            "hosts": "linux\nwin ansible_connection=winrm\n",
            f"{COLLECTION}/plugin_utils/client.py": "try:\n import needed_lib, optional_lib\nexcept ImportError:\n pass\n",
            f"{COLLECTION}/lookup/ask.py": 'DOCUMENTATION = """\nrequirements:\n  - needed_lib >= 1\n"""\nfrom ..plugin_utils import client\n',
            f"{COLLECTION}/modules/cloud.py": "import cloud_lib\n",
            f"{COLLECTION}/modules/remote.py": "import host_lib\n",
            "filter_plugins/own.py": "import filter_lib\nclass FilterModule:\n def filters(self): return {'own': str}\n",
            "templates/t.j2": "{{ 1 | own }} {{ 1 | ansible.utils.ipaddr }}",
            "setup-BSD.yml": "- community.general.portinstall: name=x\n",
            "site.yml": """
                - hosts: all
                  tasks:
                    - debug: {msg: "{{ lookup('acme.tools.ask') }}"}
                    - acme.tools.cloud:
                      delegate_to: localhost
                    - acme.tools.remote:
                    - template: {src: t.j2, dest: /t}
                    - include_tasks: "setup-{{ ansible_os_family }}.yml"
                    - include_role: {name: "{{ which }}"}
                """,
        }
    )
    done = pyplay("doctor", "-v", "-i", "hosts", "site.yml", PATH="/nowhere")
    assert (done.code, verdict(done)) == (1, "Ready after these 3 steps."), done.out
    assert "for the connection winrm:\n      host win\n" in section(done, "Steps")
    assert "site.yml:10" in section(done, "Not checked")
    steps = section(done, "Steps")
    assert "  pyplay install ansible.utils community.general  #" in steps
    for text in (
        "'ansible.utils.ipaddr' was not found (templates/t.j2)",
        "portinstall",
        " cloud_lib filter_lib needed_lib  #",
        "lookup acme.tools.ask",
        "module acme.tools.cloud",
        "filter own",
    ):
        assert text in steps, done.out
    assert verdict(pyplay("doctor", "-i", "hosts", "-l", "linux", "site.yml")) == "Ready after these 2 steps."


def test_an_unreadable_inventory_or_playbook_is_an_error(pyplay):
    pyplay.write({"hosts": "[x\n"})
    done = pyplay("doctor", "-i", "hosts", "nope.yml")
    assert done.code == 1
    assert all(
        text in section(done, "Errors that Ansible reports too")
        for text in ("cannot be read as an inventory", "nope.yml was not found")
    )


def test_each_difference_is_found(pyplay):
    pyplay.write(
        {
            "more.yml": "- {ping: , run_once: '{{ once }}', any_errors_fatal: true}",
            "site.yml": """
                - hosts: all
                  vars_prompt: [{name: asked}]
                  tasks:
                    - {raw: id, delegate_to: bastion, notify: "h {{ item }}", loop: "[1]"}
                    - {template: {src: t, dest: /t, newline_sequence: '\\r\\n'}}
                    - lineinfile: {path: /other, line: a}
                    - lineinfile: {path: /t, line: "{{ 1 | own }}"}
                    - file: {path: /program, mode: "4755"}
                    - copy: {src: /program, dest: /bin/program, remote_src: true}
                    - set_fact: {tier: gold, cacheable: true}
                    - loader:
                    - block: [include_tasks: more.yml]
                      rescue: [ping: ]
                    - mount: {path: swap, src: /swap, fstype: swap, state: present}
                    - user: {name: a, password: "{{ word | password_hash('sha512', 'pepper') }}"}
                  handlers: [{name: h, include_tasks: guarded.yml}]
                """,
            "guarded.yml": "- {block: [ping: ], rescue: [ping: ]}",
            "t": "",
            "groups.yml": "plugin: constructed",
            "group_vars/all.yml": "tier: unknown",
            "ansible.cfg": "[defaults]\nfact_caching = jsonfile\nfact_caching_connection = cache",
            "library/loader.py": "facts = json.load(file)\nmodule.exit_json(ansible_facts=facts)",
            "filter_plugins/own.py": """
                import yaml
                def own(value):
                    yaml.add_representer(str, None)
                class FilterModule:
                    def filters(self):
                        return {"own": own}
                """,
        }
    )
    done = pyplay("doctor", "-v", "-i", "a,b,c,d,e,f", "-i", "groups.yml", "site.yml", ANSIBLE_SKIP_TAGS="always")
    found = section(done, "can change a host")
    assert [name for name, text in DIFFERENCES.items() if text not in found] == [], done.out
    assert "site.yml:7" not in found


@pytest.mark.parametrize(("tasks", "names"), [
    ("debug: {msg: '{{ [1] | union([2]) }}'}, git: {repo: a, dest: b}", []),
    ("{ping: , with_items: '{{ text }}'}", ["loop_text"]),
    ("{ping: , loop: '{{ text | from_json }}'}", []),
    ("copy: {src: dos.ini, dest: /a}, replace: {path: /a, regexp: a}", ["crlf"]),
    ("copy: {src: unix.ini, dest: /a}, replace: {path: /a, regexp: a}", []),
    ("file: {path: /a, mode: u+s}, copy: {src: /a, dest: /b, remote_src: true}", ["setuid"]),
    ("file: {path: /a, mode: 04755}, copy: {src: /a, dest: /b, remote_src: true, mode: preserve}", []),
    ("file: {path: /a, mode: 0755}, copy: {src: /a, dest: /b, remote_src: true}", []),
    ("set_fact: {text: a, cacheable: true}", []),
])  # fmt: skip
def test_a_difference_is_noted_only_where_the_project_shows_it(pyplay, tasks, names):
    pyplay.write({"site.yml": f"- {{hosts: all, vars: {{text: '[1]'}}, tasks: [{tasks}]}}", "files/unix.ini": "a\n"})
    (pyplay.root / "files/dos.ini").write_bytes(b"a\r\n")
    done = pyplay("doctor", "-i", "one,", "site.yml")
    assert (done.code, [name for name, text in DIFFERENCES.items() if text in done.out]) == (0, names), done.out


def test_the_reference_has_no_difference_that_the_doctor_forgets():
    page = (Path(__file__).parents[3] / "docs/reference/differences.md").read_text()
    titles = ("## Differences that a working playbook can meet", "## Differences that can change a host")
    tables = re.findall(r"(?m)^\| case \|.*\n\|-.*((?:\n\|.*)*)", "".join(
        page.partition(title)[2].partition("\n##")[0] for title in titles
    ))  # fmt: skip
    unseen = (
        "a background job",
        "a broken inventory source",  # it is reported with the inventory
        "the network fails",
        "a role's templated",
        "a task's",
        "a `become_user`",
    )
    rows = "".join(tables).strip().splitlines()
    assert len([row for row in rows if not row.removeprefix("| ").startswith(unseen)]) == len(DIFFERENCES)


def test_files_that_only_a_run_can_name(pyplay):
    tasks = "[{include_tasks: '{{ family }}.yml'}, {template: {src: '{{ item }}', dest: /t}, loop: [t.j2]}]"
    pyplay.write(
        {
            "site.yml": f"- {{hosts: all, tasks: {tasks}}}",
            "Debian.yml": "- {raw: id, delegate_to: bastion}",
            "t.j2": "{{ 1 | nope }}",
        }
    )
    pyplay.write({"ansible.cfg": "[defaults]\nforkz = 3"})
    done = pyplay("doctor", "-i", "one,", "site.yml")
    assert section(done, "only if a run reaches these tasks") == "  - the filter plugin 'nope' was not found (t.j2)"
    assert ("Debian.yml:1" in done.out, "no setting 'forkz'" in done.out) == (True, True)


def test_a_built_in_action_is_not_a_collections_module_of_that_name(pyplay):
    pyplay.write({f"{COLLECTION}/modules/package.py": "import vendor_lib\n"})
    pyplay.write({"site.yml": "- {hosts: localhost, tasks: [package: name=tree, ansible.builtin.package: name=tree]}"})
    done = pyplay("doctor", "site.yml")
    assert (done.code, "vendor_lib" in done.out) == (0, False), done.out


@pytest.mark.parametrize(
    "play",
    [
        "{hosts: nobody, tasks: [copy: {dest: /x, sauce: y}]}",
        "{hosts: all, serial: '{{ nope }}'}",
        "{hosts: all, tasks: [{ping: , become_user: '{{ a | nope }}'}]}",
    ],
)
def test_what_syntax_check_refuses_is_an_error(pyplay, play):
    pyplay.write({"site.yml": f"- {play}"})
    assert pyplay("--syntax-check", "-i", "one,", "site.yml").code == 4
    assert pyplay("doctor", "-i", "one,", "site.yml").code == 1


@pytest.mark.parametrize(
    "name",
    ["{{ role_path }}/tasks/on-a.yml", "{{ role_path }}/tasks/on-{{ os }}.yml", "{{ playbook_dir ~ '/on-a.yml' }}"],
)
def test_includes_are_followed_below_the_role_and_the_playbook(pyplay, name):
    unsafe = "{{ lookup('pipe', 'touch ' ~ playbook_dir ~ '/ran') }}"
    pyplay.write(dict.fromkeys(["on-a.yml", "roles/r/tasks/on-a.yml"], "- no.such.thing:"))
    pyplay.write({"roles/r/tasks/main.yml": f'- include_tasks: "{name}"\n- include_tasks: "{unsafe}"'})
    pyplay.write({"site.yml": "- {hosts: all, roles: [r]}"})
    assert "pyplay install no.such" in pyplay("doctor", "-i", "one,", "site.yml").out
    assert not (pyplay.root / "ran").exists()


def test_a_check_of_the_version_leads_to_the_setting(pyplay):
    pyplay.write({"site.yml": "- {hosts: all, tasks: [assert: {that: ansible_version.minor < 20}]}"})
    assert "compatible_version" in section(pyplay("doctor", "-i", "one,", "site.yml"), "Warnings")
    assert not section(pyplay("doctor", "-i", "one,", "site.yml", PYPLAY_COMPATIBLE_VERSION="2.19.0"), "Warnings")
