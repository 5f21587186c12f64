"""A plan lists what is expected to change, and tells its doubts once. The project has the habits of public roles."""

from __future__ import annotations

import json
import re
import sys

import pytest

from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.state.plan.model.forecast import Effect, Forecast
from pyplay.state.predict.worker.previewer import may_appear

WORDS = "-i", "a,", "-c", "local", "site.yml"
PROJECT = {
    "site.yml": """
        - hosts: all
          gather_facts: false
          tasks:
            - {name: Profile, copy: {dest: "{{ d }}/profile", content: "{{ editor }}"}}
            - import_role: {name: web}
            - import_role: {name: share}
            - import_role: {name: watch}
    """,
    "group_vars/all.yml": "{d: '{{ playbook_dir }}/d', editor: vi, port: 80, checks: [cron, ssh]}",
    "d/checks/cron": "",
    "roles/web/tasks/main.yml": """
        - {name: "Key | size, in bits ; or 0", shell: echo $((2 * 1024)), register: bits, changed_when: false}
        - {name: Make a key, command: touch d/key, when: bits.stdout != '2048', notify: Reload}
        - {name: Sites, copy: {dest: "{{ d }}/{{ item }}", content: site}, loop: [shop, blog], notify: Reload}
    """,
    "roles/web/handlers/main.yml": "[{name: Reload, command: touch d/reloaded}]",
    "roles/share/tasks/main.yml": """
        - {name: Add users, shell: echo kept, register: added, changed_when: "'new' in added.stdout"}
        - {name: Version, shell: echo v$((2 + 2)), register: version, changed_when: false, check_mode: false}
        - set_fact: {share: {major: "{{ version.stdout | number }}"}}
        - assert: {that: share.major > 3}
        - {include_tasks: upgrade.yml, when: share.major < 4}
        - setup: {gather_subset: "!all,!min,platform"}
        - {name: Configure, template: {src: conf.j2, dest: "{{ d }}/conf"}, notify: Restart}
    """,
    "roles/share/tasks/upgrade.yml": "[{command: touch d/upgraded}, {set_fact: {port: 1}}]",
    "roles/share/filter_plugins/number.py": """
        class FilterModule:
            def filters(self):
                return {"number": lambda text: int(text[1:])}
    """,
    "roles/share/templates/conf.j2": "{% if share.major < 4 %}old{% endif %}{{ ansible_facts.kernel }}\nport={{ port }}\n",
    "roles/share/handlers/main.yml": "[{name: Restart, command: touch d/restarted}]",
    "roles/watch/tasks/main.yml": """
        - {name: Checks, copy: {dest: "{{ d }}/checks/{{ item }}", content: check}, loop: "{{ checks }}", register: made}
        - {name: Index, command: touch d/indexed, when: made is changed}
        - {name: List, command: "ls -1 {{ d }}/checks", register: listed, changed_when: false}
        - name: Tidy
          file: {path: "{{ d }}/checks/{{ item }}", state: absent}
          loop: "{{ listed.stdout_lines }}"
          when: item not in checks
    """,
}
CONVERGED = ["! Key | size, in bits ; or 0", "? Make a key", "! Add users", "? Tidy", "? Reload"]


def entries(done) -> list[str]:
    """Return the sign and the task of each entry in the text of a plan."""
    assert done.code == 0, done.out + done.err
    found = re.findall(r"(?m)^ {2,4}(\S+) .*  \[(?:handler: )?(?:\w+ : )?(.*), on localhost\]$", done.out)
    return [" ".join(entry) for entry in found]


def write_tasks(pyplay, *tasks, **files):
    header = "- hosts: all\n  gather_facts: false\n  vars: {d: '{{ playbook_dir }}/d'}\n  tasks:\n"
    pyplay.write({"site.yml": header + "".join(f"  - {task}\n" for task in tasks), "d/old": "old", **files})


@pytest.fixture
def converged(pyplay):
    pyplay.write(PROJECT)
    done = pyplay(*WORDS)
    assert done.code == 0, done.out + done.err
    return pyplay


@pytest.mark.long
@pytest.mark.full
def test_after_an_apply_only_the_removal_is_listed(pyplay):
    pyplay.write(PROJECT)
    assert pyplay("apply", *WORDS, "--auto-approve").code == 0
    assert entries(pyplay("plan", *WORDS)) == ["? Tidy"]


@pytest.mark.long
def test_a_converged_host_gets_its_doubts_once_and_programs_still_see_all(converged):
    planned = converged("plan", *WORDS, "-o", "x.plan")
    assert entries(planned) == CONVERGED
    assert len(planned.out.splitlines()) <= 15
    assert planned.out.count("its effect on 8 unchanged resources or tasks is known after apply") == 1
    assert "Sites" not in converged("show", "x.plan", "--format", "markdown").out
    assert {"= Sites", "? Index", "= Configure"} <= set(entries(converged("show", "x.plan", "-v")))
    document = json.loads(converged("show", "x.plan", "--json").out)
    totals = [document["totals"][name] for name in ("update", "may_change", "undecided")]
    assert (document["has_work"], totals) == (True, [0, 5, 6])


@pytest.mark.long
@pytest.mark.full
def test_a_change_adds_itself_and_its_handlers(converged):
    assert entries(converged("plan", *WORDS, "-e", "editor=ed")) == ["~ Profile", *CONVERGED]
    assert re.search(r"if run now: - path \S+/checks/ssh", converged("plan", *WORDS, "-e", "{checks: [cron]}").out)

    planned = converged("plan", *WORDS, "-e", "port=81", "-o", "x.plan")
    assert [each for each in entries(planned) if each not in CONVERGED] == ["~ Configure", "! Restart"]
    assert re.findall(r"(?m)^ {8}([-+].*)", planned.out) == ["-port=80", "+port=81"]
    assert "previewed with current values" in planned.out
    applied = converged("apply", "x.plan")
    assert "Applied: 1 updated; 1 action." in applied.out + applied.err
    assert "not shown" not in applied.out + applied.err


@pytest.mark.long
@pytest.mark.full
def test_the_hint_is_the_line_that_declares_a_task(converged):
    (line,) = re.findall(r"(?m)^read_only_tasks = .*", converged("plan", *WORDS).out)
    converged.write({"ansible.cfg": f"[pyplay]\n{line}\n"})
    assert entries(converged("plan", *WORDS)) == ["! Add users", "? Tidy"]
    assert entries(converged("plan", *WORDS, "-e", "editor=ed")) == ["~ Profile", "! Add users", "? Tidy"]
    converged.write({"ansible.cfg": f"[pyplay]\n{line}\n  share: Add users\n"})
    planned = converged("plan", *WORDS, "--exit-code")
    assert (planned.code, planned.out) == (0, "Nothing to do on 1 host: 6 unchanged.\n")


@pytest.mark.long
def test_a_plan_runs_nothing_without_evidence_and_warns_of_useless_declarations(pyplay):
    write_tasks(
        pyplay,
        "{name: Look at the disks, command: touch d/quiet, changed_when: false, register: r}",
        "{command: touch d/nameless}",
        "{name: Write, copy: {dest: d/written, content: w}}",
        "{name: Guarded, command: touch d/guarded, when: r.rc == 0}",
    )
    planned = pyplay("plan", *WORDS, PYPLAY_READ_ONLY_TASKS="Look at the disk\ncommand\nWrite\nGuarded\nother : Task")
    assert [path.name for path in (pyplay.root / "d").iterdir()] == ["old"]
    assert re.findall(r"'(.*)' in the setting read_only_tasks", planned.err) == ["Look at the disk", "command", "Write"]
    assert "did you mean 'Look at the disks'?" in planned.err
    far_off = pyplay("plan", *WORDS, PYPLAY_READ_ONLY_TASKS="Check free space")
    assert "no such task; did you mean 'Look at the disks'?" in far_off.err


STAT = "{stat: {path: '{{ d }}/new'}, register: s}"
CREATE = "{copy: {dest: '{{ d }}/new', content: n}}"
EDIT = "{copy: {dest: '{{ d }}/old', content: n}, register: edit}"
LISTED = {
    "a read of what will change": [CREATE, STAT, "{name: T, command: x, when: s.stat.exists}"],
    "a command that reads what will change": [
        EDIT,
        "{command: 'cat {{ d }}/old', register: c, changed_when: false}",
        "{name: T, command: x, when: c.stdout == 'n'}",
    ],
    "a fact that will change": [
        "{copy: {dest: '{{ d }}/a.fact', content: '1'}}",
        "{setup: {fact_path: '{{ d }}', gather_subset: '!all,!min,local'}}",
        "{name: T, command: x, when: ansible_local.a is defined}",
    ],
    "a result that check mode lacks": [EDIT, "{name: T, command: x, when: edit.backup_file is defined}"],
    "a line in a file that is overwritten": [EDIT, "{name: T, replace: {path: '{{ d }}/old', regexp: n}}"],
    "a command whose mark is removed": [
        "{file: {path: '{{ d }}/old', state: absent}}",
        "{name: T, command: {cmd: x, creates: '{{ d }}/old'}}",
    ],
    "the output of a command": ["{name: T, command: x, when: r.stdout != ''}"],
    "an unknown mode": ["{name: T, file: {path: '{{ d }}/old', mode: '{{ r.stdout }}'}}"],
    "a removal that is not expected": [STAT, "{name: T, file: {path: d/none, state: absent}, when: s.stat.exists}"],
    "a read that fails now": ["{name: T, slurp: {src: '{{ d }}/new'}}"],
    "a task after an end that is not expected": [
        STAT,
        "{include_tasks: end.yml, when: s.stat.exists}",
        "{name: T, command: x}",
    ],
    "an include of which one item runs": [
        STAT,
        "{include_tasks: t.yml, loop: [1, 2], when: item == 2 or s.stat.exists}",
    ],
    "a variable that is set once": [
        STAT,
        "{set_fact: {v: 1}, when: [not s.stat.exists, v is undefined]}",
        "{name: T, command: x, when: v is defined}",
    ],
}
COUNTED = {
    "a file that is right whether or not it is written": [
        "{name: T, copy: {dest: '{{ d }}/old', content: old}, when: r.rc == 0, register: c}",
        "{name: T, command: x, when: c is changed}",
    ],
    "a variable that stays undefined": [
        STAT,
        "{set_fact: {v: 1}, when: s.stat.exists}",
        "{name: T, command: x, when: v is defined}",
    ],
    "a read through hostvars": [STAT, "{name: T, command: x, when: hostvars.a.s.stat.exists}"],
    "a read that is itself undecided": [
        STAT,
        "{slurp: {src: '{{ d }}/old'}, register: text, when: not s.stat.exists}",
        "{name: T, command: x, when: text.content | b64decode != 'old'}",
    ],
    "a loop that its condition guards": [
        STAT,
        "{name: T, command: x, loop: '{{ r.stdout_lines }}', when: s.stat.exists}",
    ],
    "an include in an include": [STAT, "{include_tasks: outer.yml, when: not s.stat.exists}"],
    "a variables file": [STAT, "{include_vars: v.yml, when: not s.stat.exists}", "{name: T, command: x, when: v != 1}"],
}


@pytest.mark.long
@pytest.mark.gate_cases("a read of what will change", "a fact that will change", "a variables file")
@pytest.mark.parametrize("title", [*LISTED, *COUNTED])
def test_a_step_is_left_out_only_if_present_values_speak_for_that(pyplay, title):
    files = {
        "end.yml": "[meta: end_host]",
        "t.yml": "[{name: T, command: x}]",
        "outer.yml": "[{include_tasks: t.yml, when: s.stat.exists}]",
        "v.yml": "v: 1",
    }
    write_tasks(pyplay, "{command: 'true', register: r}", *(LISTED | COUNTED)[title], **files)
    planned = pyplay("plan", *WORDS)
    assert any(each.endswith(" T") for each in entries(planned)) == (title in LISTED), planned.out


def test_a_read_through_a_link_to_a_changing_file_hides_nothing(pyplay):
    read = "{slurp: {src: '{{ d }}/link'}, register: s}"
    write_tasks(pyplay, EDIT, read, "{name: T, command: x, when: s.content | b64decode != 'old'}")
    (pyplay.root / "d/link").symlink_to("old")
    assert "? T" in entries(pyplay("plan", *WORDS))


@pytest.mark.long
@pytest.mark.skipif(sys.platform != "linux", reason="plans a user of Linux")
@pytest.mark.parametrize(("name", "is_listed"), [("pyplay-new", True), ("pyplay-new-2", False)])
def test_a_command_that_names_a_new_user_hides_nothing(pyplay, name, is_listed):
    read = f"{{command: id {name}, register: r, changed_when: false, failed_when: false}}"
    write_tasks(pyplay, "{user: {name: pyplay-new}}", read, "{name: T, command: x, when: r.rc == 0}")
    assert ("? T" in entries(pyplay("plan", *WORDS))) == is_listed


def test_what_is_missing_may_come_with_an_expected_package():
    forecast, missing = Forecast(), [{"stat": {"exists": False}}, {"rc": 1}, {"matched": 0}]
    package = Resource(id=ResourceId("package", "hello:amd64"), change=Change.CREATE)
    forecast.add(Effect(task="Perhaps", resources=(package,)))
    assert not any(may_appear(answer, forecast) for answer in missing)
    forecast.add(Effect(task="Install", expected=(package,)))
    assert all(may_appear(answer, forecast) for answer in missing)
    assert not may_appear({"stat": {"exists": True}}, forecast)
    assert forecast.expected.changes_named({"dpkg-query", "hello"}) == "Install"


@pytest.mark.long
def test_an_apply_uses_real_values_and_names_what_the_plan_did_not_show(pyplay):
    write_tasks(
        pyplay,
        "{name: Meddle, shell: 'echo new > d/old; rm d/hush'}",
        "{command: cat d/old, register: c, changed_when: false}",
        "{name: Mirror, copy: {dest: '{{ d }}/mirror', content: '{{ c.stdout }}'}}",
        "{name: Secret, copy: {dest: '{{ d }}/hush', content: h}, no_log: true}",
        "{name: React, command: 'true', when: c.stdout == 'new'}",
        **{"d/mirror": "old", "d/hush": "h"},
    )
    assert entries(pyplay("plan", *WORDS, "-o", "x.plan")) == ["! Meddle"]
    applied = pyplay("apply", "x.plan")
    assert (applied.code, (pyplay.root / "d/mirror").read_text()) == (0, "new")
    assert (
        "Changed on a, but not shown as a change in the plan:\n"
        f"  ~ path {pyplay.root}/d/mirror  [Mirror]\n"
        "  + path (hidden by no_log)  [Secret, site.yml:8]\n"
        "  ! command  [React]\n"
    ) in applied.out + applied.err


@pytest.mark.long
def test_unknown_text_is_neither_a_deletion_nor_a_wanted_change(pyplay):
    tasks = "{command: echo 4, register: r, changed_when: false}", "{template: {src: t.j2, dest: '{{ d }}/t'}}"
    write_tasks(pyplay, *tasks, **{"t.j2": "top\n{% if r.stdout == '4' %}\nstays\n{% endif %}\n"})
    assert pyplay("apply", *WORDS, "--auto-approve").code == 0
    text = pyplay("plan", *WORDS).out
    assert "content: (known after apply)" in text
    assert "stays" not in text
    assert "configuration changed" not in text


@pytest.mark.long
def test_the_unchanged_files_of_a_changing_tree_are_only_counted(pyplay):
    write_tasks(
        pyplay, "{command: 'true'}", "{copy: {src: tree/, dest: '{{ d }}/'}}", **{"tree/old": "old", "tree/new": ""}
    )
    text = pyplay("plan", *WORDS).out
    assert "d/old" not in text
    assert text.endswith(": 1 to create; 1 action.\n"), text


@pytest.mark.long
def test_a_file_is_not_shown_as_right_by_a_value_that_the_plan_changes(pyplay):
    write_tasks(
        pyplay,
        "{name: Source, copy: {dest: '{{ d }}/old', content: new}}",
        "{slurp: {src: '{{ d }}/old'}, register: read}",
        "{name: Mirror, copy: {dest: '{{ d }}/mirror', content: '{{ read.content | b64decode }}'}}",
        **{"d/mirror": "old"},
    )
    done = pyplay("plan", *WORDS)
    assert entries(done) == ["~ Source", "~ Mirror"]
    assert "Plan for 1 host: 2 to update." in done.out


@pytest.mark.long
def test_touch_is_listed_unless_it_preserves_the_times(pyplay):
    write_tasks(
        pyplay,
        "{name: Keep, file: {path: d/old, state: touch, modification_time: preserve, access_time: preserve}}",
        "{name: Touch, file: {path: d/old, state: touch}, changed_when: false}",
    )
    assert entries(pyplay("plan", *WORDS)) == ["~ Touch"]
