"""What is surely a mistake gets one warning, and the run stays as it is. Numbers are reports of ansible/ansible."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from command_line import CommandLine, Done


def play(pyplay: CommandLine, tasks: str, hosts: str = "all", **environ: str) -> Done:
    variables = "{text: '[a, b]', marks: ['[', '*', ']'], url: 'u{{ later }}', name_: 'n{{ 1 }}'}"
    pyplay.write({"site.yml": f"- {{hosts: {hosts}, gather_facts: false, vars: {variables}, tasks: [{tasks}]}}"})
    done = pyplay("site.yml", "-i", "a,b,c", "-c", "local", **environ)
    assert done.code == 0, done.out + done.err
    return done


@pytest.mark.parametrize(
    ("files", "ignored"),
    [
        ({"1.ini": "[a]\nh:1\n[b]\nh:2\n"}, "2"),  # 25311
        ({"1.ini": "[a]\nh\n[b]\nh:2\n"}, "2"),
        ({"1.ini": "[a]\nh ansible_port=1\n[b]\nh ansible_port=2\n"}, "1"),
        ({"1.yml": "a: {hosts: {'h:1': }}\nb: {hosts: {'h:2': }}\n"}, "2"),
        ({"1.ini": "h:1\n", "2.ini": "h:2\n"}, "2"),
        ({"1.ini": "[a]\nh:1\n[b]\nh:1\n[c]\nh\n[d]\nh ansible_port=1\n"}, None),
        ({"1.ini": "h ansible_port=1\n", "2.ini": "h ansible_port=2\n"}, None),
    ],
)
def test_one_host_with_two_ports(pyplay: CommandLine, files: dict[str, str], ignored: str | None) -> None:
    pyplay.write(files)
    said = pyplay("inventory", "--graph", *(f"-i{name}" for name in files)).err
    assert f"port {ignored} is ignored" in said if ignored else said == ""


@pytest.mark.parametrize("task", ["debug: {}, run_once: true", "meta: end_play"])  # 23594, 27973
@pytest.mark.parametrize(
    ("condition", "warnings"),
    [("inventory_hostname != 'a'", 1), ("inventory_hostname == 'a'", 0), ("inventory_hostname == 'z'", 0)],
)
def test_a_condition_that_only_a_later_host_meets(
    pyplay: CommandLine, task: str, condition: str, warnings: int
) -> None:
    done = play(pyplay, f'{{{task}, when: "{condition}"}}')
    assert done.err.count("'when' is true for b, but only a is asked") == done.err.count("warning") == warnings


@pytest.mark.parametrize(
    ("condition", "other"), [("inventory_hostname == groups.db[0]", "h200"), ("inventory_hostname == 'h399'", "h399")]
)
def test_a_large_play_asks_the_first_host_of_each_group_and_the_last(pyplay, condition, other) -> None:
    task = f'{{debug: {{}}, run_once: true, when: "{condition}"}}'
    site = f"[{{hosts: all, order: sorted, gather_facts: false, tasks: [{task}]}}]"
    pyplay.write({"hosts": "[web]\nh[000:399]\n[db]\nh[200:201]\n", "site.yml": site})
    assert f"'when' is true for {other}" in pyplay("-i", "hosts", "site.yml").err


def test_a_large_play_asks_only_a_few_hosts(pyplay) -> None:
    task = """{debug: {}, run_once: true, when: "inventory_hostname == 'h123'"}"""
    pyplay.write({"hosts": "h[000:399]\n", "site.yml": f"[{{hosts: all, gather_facts: false, tasks: [{task}]}}]"})
    assert pyplay("-i", "hosts", "site.yml").err == ""


@pytest.mark.parametrize("rest", ["lookup('pipe', 'touch ran') == ''", "missing"])
def test_asking_the_later_hosts_has_no_effect(pyplay: CommandLine, rest: str) -> None:
    done = play(pyplay, f"""{{debug: {{}}, run_once: true, when: "inventory_hostname != 'a' and {rest}"}}""")
    assert (done.err, (pyplay.root / "ran").exists()) == ("", False)


@pytest.mark.parametrize(
    ("delegates", "keywords", "warnings"),
    [("b, c", "", 1), ("b, b", "", 0), ("b, c", "delegate_to: a", 0), ("b, c", "loop: [1]", 0)],  # 75440
)
def test_a_handler_for_several_delegates(pyplay: CommandLine, delegates: str, keywords: str, warnings: int) -> None:
    pyplay.write(
        {
            "roles/r/tasks/main.yml": "- {debug: {}, changed_when: true, notify: h}",
            "roles/r/handlers/main.yml": f"- {{name: h, debug: {{}}, {keywords}}}",
        }
    )
    include = "include_role: {name: r, apply: {delegate_to: '{{ to }}'}}, loop_control: {loop_var: to}"
    assert play(pyplay, f"{{{include}, loop: [{delegates}]}}", "a").err.count("handler-delegates") == warnings


@pytest.mark.parametrize(
    ("task", "warns"),
    [
        ("debug: {msg: '{% for x in text %}{{ x }}{% endfor %}'}", True),
        ("debug: {msg: '{% for x in text | list %}{{ x }}{% endfor %}'}", True),
        ("debug: {}, loop: '{{ text | list }}'", True),
        ("template: {src: t.j2, dest: '{{ playbook_dir }}/t'}", True),
        ("debug: {msg: '{% for x in name_ %}{{ x }}{% endfor %}'}, loop: '{{ marks }}'", False),
    ],
)
def test_a_loop_over_the_text_of_a_list(pyplay: CommandLine, task: str, *, warns: bool) -> None:
    pyplay.write({"t.j2": "{% for x in text %}{{ x }}\n{% endfor %}"})
    assert play(pyplay, f"{{{task}}}").err.count("runs over the characters") == warns


def test_a_variable_that_nothing_reads(pyplay: CommandLine) -> None:
    said = play(pyplay, "debug: {}", PYPLAY_FORK="1", PYPLAY_FORKS="1", PYPLAY_KEY_FILE="key").err
    assert (said.count("warning"), "PYPLAY_FORK is not" in said, "'PYPLAY_FORKS'" in said) == (1, True, True)


@pytest.mark.long
def test_a_saved_plan_and_its_apply_warn_too(pyplay: CommandLine) -> None:
    loop = "debug: {msg: '{% for x in text %}{{ x }}{% endfor %}'}"
    once = """{debug: {}, run_once: true, when: "inventory_hostname == 'b'"}"""
    play(pyplay, f"{loop}, {once}, copy: {{content: a, dest: '{{{{ playbook_dir }}}}/t'}}")
    (pyplay.root / "t").unlink()
    for words in (["plan", "site.yml", "-i", "a,b,c", "-c", "local", "-o", "saved"], ["apply", "saved"]):
        done = pyplay(*words, PYPLAY_FORK="1")
        assert done.code == 0, done.out + done.err
        assert (done.err.count("PYPLAY_FORK is not"), done.err.count("'when' is true for b")) == (1, 1)


def test_a_password_lookup_without_a_file_finds_the_stored_password(pyplay: CommandLine) -> None:
    pyplay.write({"length=15": "stored long ago\n"})
    task = """assert: {that: "lookup('password', 'length=15 chars=digits') == 'stored long ago'"}"""
    assert play(pyplay, task).err.count("in a file called 'length=15'") == 1


@pytest.mark.parametrize("name", ["podman_timeout", "podman_mount_detection", "buildah_auto_commit"])
def test_an_option_without_effect_is_named(pyplay: CommandLine, name: str) -> None:
    pyplay.write(
        {"engine": '#!/bin/sh\nuntil [ "$1" = a ]; do shift; done; shift; [ "$1" = -- ] && shift; exec "$@"\n'}
    )
    engine = name.partition("_")[0]
    variables = f"ansible_connection: {engine}, ansible_{engine}_executable: ./engine, ansible_{name}: 1"
    done = play(pyplay, f"{{raw: 'true', vars: {{{variables}}}}}, " * 2, "a")
    assert (done.err.count(f"ansible_{name} has no effect"), done.err.count("warning[")) == (1, 1)


def test_vars_of_2_16_gives_templates_as_written_unless_they_are_rendered_again(pyplay: CommandLine) -> None:
    tasks = """
        assert: {that: ["vars['url'] | length == 12", "vars.url is defined", "lookup('list', vars.name_) == 'n1'"]},
        set_fact: {stored: "{{ vars['name_'] }}"},
        {assert: {that: "stored == item == 'n1'"}, loop: ["{{ vars.name_ }}"]}"""
    play(pyplay, tasks.replace("\n", ""), "a", PYPLAY_COMPAT="2.16")


def test_a_template_has_its_own_directory_on_the_search_path(pyplay: CommandLine) -> None:
    pyplay.write({"templates/sub/t.j2": "{{ ansible_search_path | join(' ') }}"})
    play(pyplay, "template: {src: sub/t.j2, dest: '{{ playbook_dir }}/t'}", "a")
    assert (pyplay.root / "t").read_text() == f"{pyplay.root} {pyplay.root} {pyplay.root}/templates/sub"
