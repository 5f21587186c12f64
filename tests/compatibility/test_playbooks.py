"""What a playbook did rightly in a release, it still does, also where ansible-core does something else."""

from __future__ import annotations

import pytest


def test_a_key_with_spaces_gives_the_group_with_dashes_too(pyplay):
    site = """
        - {hosts: all, gather_facts: false, tasks: [group_by: {key: os Mint, parents: linux}]}
        - {hosts: "os-Mint:&linux", gather_facts: false, tasks: [debug: {msg: "{{ colour }} {{ groups['os Mint'] }}"}]}
    """
    pyplay.write({"site.yml": site, "group_vars/os-Mint.yml": "colour: green"})
    done = pyplay("-i", "a,", "-c", "local", "site.yml")
    assert "green ['a']" in done.out
    assert "joins the groups 'os Mint' and 'os-Mint'" in done.err


@pytest.mark.long
def test_the_text_false_in_run_once_means_every_host(pyplay):
    pyplay.write({"site.yml": "[{hosts: all, gather_facts: false, tasks: [{debug: {}, run_once: '{{ once }}'}]}]"})
    done = pyplay("-i", "a,b", "-c", "local", "site.yml", "-e", "once=false")
    assert "ok: [a]" in done.out
    assert "ok: [b]" in done.out
    assert done.err.count("run_once is the text 'false'") == 1


@pytest.mark.parametrize(
    ("compat", "option", "written"),
    [
        (None, "", b"a\r\nb\n"),
        (None, r", newline_sequence: '\r\n'", b"a\r\nb\r\n"),
        (None, r", newline_sequence: '\r'", b"a\rb\r"),
        ("2.16", "", b"a\nb\n"),
        ("2.16", r", newline_sequence: '\r\n'", b"a\r\nb\r\n"),
    ],
)
def test_the_line_endings_of_a_template_without_tags(bench, tmp_path, compat, option, written):
    bench.settings = bench.settings.changed(compat=compat)
    (tmp_path / "plain.j2").write_bytes(b"a\r\nb\n")
    assert bench.run(f"template: {{src: plain.j2, dest: {tmp_path}/out{option}}}").changed
    assert (tmp_path / "out").read_bytes() == written


@pytest.mark.parametrize(
    ("task", "written", "warning"),
    [
        ("lineinfile: {path: OUT, line: new, backup: null}", "old\nnew\n", "'backup' is null, so it takes its default"),
        ("lineinfile: {path: OUT, line: new, encoding: null}", "old\nnew\n", "takes its default, 'utf-8'"),
        ("template: {src: new, dest: OUT, newline_sequence: null}", "new", "takes its default"),
        ("copy: {content: new, dest: OUT, backup: null}", "new", "takes its default"),
        ("copy: {content: new, dest: OUT, force: null}", "old\n", "'force' is null, so it is false"),
        ("template: {src: new, dest: OUT, force: null}", "old\n", "'force' is null, so it is false"),
        ("template: {src: new, dest: OUT, comment_start_string: null}", "new", "takes its default, '{#'"),
        (
            "validate_argument_spec: {argument_spec: {a: {choices: [b]}}, provided_arguments: {a: null}}",
            "old\n",
            "'a' is null, so it is ignored",
        ),
        (
            "validate_argument_spec: {argument_spec: {a: {choices: [b], default: b}}, provided_arguments: {a: null}}",
            "old\n",
            "'a' is null, so it is ignored",
        ),
        ("debug: {verbosity: null}", "old\n", "takes its default, 0"),
    ],
)
def test_a_null_option_gets_one_warning(bench, tmp_path, task, written, warning):
    (tmp_path / "out").write_text("old\n")
    (tmp_path / "new").write_text("new")
    done = bench.run(task.replace("OUT", f"{tmp_path}/out"))
    assert not done.failed, done.result
    assert (tmp_path / "out").read_text() == written
    (said,) = done.result["warnings"]
    assert warning in said


@pytest.mark.parametrize(("value", "written"), [("null", "new"), ("false", "old")])
def test_the_manuals_advice_omits_only_null(bench, tmp_path, value, written):
    (tmp_path / "out").write_text("old")
    task = f"copy: {{dest: {tmp_path}/out, content: new, force: '{{{{ omit if flag is none else flag }}}}'}}"
    done = bench.run(f"{task}\nvars: {{flag: {value}}}")
    assert not done.result.get("warnings")
    assert (tmp_path / "out").read_text() == written


@pytest.mark.long
def test_a_plan_shows_the_warning_before_the_change_is_approved(pyplay):
    task = "{lineinfile: {path: out, line: '{{ item }}', state: null}, loop: [a, b]}"
    pyplay.write({"site.yml": f"[{{hosts: localhost, gather_facts: false, tasks: [{task}]}}]", "out": ""})
    assert pyplay("plan", "site.yml").err.count("'state' is null") == 1
    assert pyplay("apply", "site.yml", "--auto-approve").err.count("'state' is null") == 1


@pytest.mark.parametrize(
    ("task", "message"),
    [
        ("iptables: {chain: INPUT, jump: ACCEPT, source: null}", "source cannot be empty"),
        ("iptables: {chain: INPUT, jump: ACCEPT, ctstate: null}", "ctstate cannot be empty"),
        ("iptables: {chain: INPUT, jump: ACCEPT, syn: null}", "syn cannot be empty"),
        ("iptables: {chain: INPUT, jump: ACCEPT, limit_burst: null}", "limit_burst cannot be empty"),
        ("iptables: {chain: null, flush: true}", "chain cannot be empty"),
        ("iptables: {chain: INPUT, jump: null, source: 192.0.2.1}", "jump cannot be empty"),
        ("cron: {name: n, job: j, user: root, cron_file: OUT, minute: null, hour: 3}", "every minute"),
        ("cron: {name: n, job: j, user: root, cron_file: OUT, special_time: null}", "every minute"),
        ("find: {paths: OUT, patterns: null}", "it is null"),
        (
            "validate_argument_spec: {argument_spec: {a: {type: int, choices: [1], default: 1}}, provided_arguments: {a: null}}",
            "it is null",
        ),
    ],
)
def test_a_null_never_widens_what_a_task_acts_on(bench, tmp_path, task, message):
    done = bench.run(task.replace("OUT", f"{tmp_path}/out") + "\ncheck_mode: true")
    assert done.failed
    assert message in done.result["msg"]


@pytest.mark.parametrize(
    ("schedule", "line"),
    [
        ("minute: 5, hour: null, special_time: null", "5 * * * * root j"),
        ("minute: null, special_time: daily", "@daily root j"),
    ],
)
def test_a_schedule_may_have_null_fields(bench, tmp_path, schedule, line):
    assert bench.run(f"cron: {{name: n, job: j, user: root, cron_file: {tmp_path}/out, {schedule}}}").changed
    assert line in (tmp_path / "out").read_text().splitlines()
