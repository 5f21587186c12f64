"""Blocks that loop or retry, as a user runs them."""

import re
from textwrap import dedent, indent

import pytest

HOSTS = ("-i", "a,b", "-c", "local")
NOTE = 'echo "$2" >> "$1.log"; [ "$(grep -cx "$2" "$1.log")" -ge "${3:-0}" ]\n'
TRY = "shell: \"{{ note }} try {{ {'a': 1, 'b': 3}[inventory_hostname] }}\""
STRATEGIES = ["linear", "free", "graph"]


@pytest.fixture
def run(pyplay):
    """Run tasks on a and b. `{{ note }} WORD N` logs WORD, and fails until the host has logged it N times."""

    def run(tasks, *words, play="", command=()):
        note = f"cd {pyplay.root}; sh note.sh {{{{ inventory_hostname }}}}"
        head = f"- hosts: all\n  gather_facts: false\n  vars: {{note: '{note}'}}\n{indent(dedent(play), '  ')}\n"
        pyplay.write({"note.sh": NOTE, "site.yml": f"{head}  tasks:\n{indent(dedent(tasks), '  ')}"})
        return pyplay(*command, *HOSTS, "site.yml", *words)

    return run


def logs(pyplay):
    return [
        " ".join(path.read_text().split()) if path.exists() else ""
        for path in map(pyplay.root.joinpath, ("a.log", "b.log"))
    ]


def failures(done):
    return re.findall(r"failed=(\d+) .* rescued=(\d+) +ignored=(\d+)", done.out)


@pytest.mark.long
@pytest.mark.parametrize("strategy", STRATEGIES)
def test_each_item_has_its_condition_rescue_and_always(pyplay, run, strategy):
    done = run(
        """
        - with_list: [x, y, z]
          loop_control: {loop_var: word, index_var: number}
          when: word != 'z' or inventory_hostname == 'b'
          vars: {both: "{{ word }}{{ number }}"}
          block:
            - shell: "{{ note }} {{ both }} {{ 2 if word == 'x' else 0 }}"
            - {name: Second, shell: "{{ note }} second"}
          rescue: [shell: "{{ note }} rescue-{{ word }}"]
          always: [shell: "{{ note }} always-{{ word }}"]
        """,
        play=f"strategy: {strategy}",
    )
    first = "x0 rescue-x always-x y1 second always-y"
    assert logs(pyplay) == [first, f"{first} z2 second always-z"]
    assert "TASK [Second (item=y)]" in done.out


@pytest.mark.long
@pytest.mark.parametrize("strategy", STRATEGIES)
def test_only_the_hosts_that_need_it_begin_again_and_no_failure_is_counted(pyplay, run, strategy):
    done = run(
        f"""
        - retries: 3
          delay: 0
          block:
            - {{name: First, shell: "{{{{ note }}}} first", notify: H}}
            - {TRY}
          rescue: [shell: "{{{{ note }}}} rescue"]
          always: [shell: "{{{{ note }}}} always"]
        """,
        play=f"strategy: {strategy}\nany_errors_fatal: true\nhandlers: [{{name: H, shell: '{{{{ note }}}} H'}}]",
    )
    assert logs(pyplay) == ["first try always H", "first try first try first try always H"]
    assert (done.code, failures(done)) == (0, [("0", "0", "0")] * 2)
    assert "TASK [First (attempt 3 of 4)]" in done.out
    assert pyplay("status", "-i", "a,b", "--exit-code").code == 0


@pytest.mark.long
def test_a_handler_that_succeeds_in_a_later_attempt_is_no_longer_pending(pyplay, run):
    play = f"handlers: [{{name: H, retries: 2, delay: 0, block: [{TRY}]}}]"
    failing = "- {command: 'true', notify: H}\n- meta: flush_handlers\n- fail:"
    assert (run(failing, play=play).code, logs(pyplay)) == (2, ["try", "try try try"])
    assert "pending" not in run("- debug:", play=play).err


@pytest.mark.long
def test_rescue_follows_the_last_attempt_and_knows_its_failure(pyplay, run):
    done = run(
        f"""
        - retries: 1
          delay: 0
          block: [{{name: Try, {TRY}}}]
          rescue: [shell: "{{{{ note }}}} rescue-{{{{ ansible_failed_task.name }}}}"]
          always: [shell: "{{{{ note }}}} always"]
        """
    )
    assert logs(pyplay) == ["try always", "try try rescue-Try always"]
    assert failures(done) == [("0", "0", "0"), ("0", "1", "0")]


@pytest.mark.long
def test_until_reads_what_the_attempt_has_registered(pyplay, run):
    done = run(
        f"""
        - until: tried.rc == 0
          retries: "{{{{ 2 if item == 1 else 0 }}}}"
          delay: 0
          loop: [1, 2]
          block:
            - {{{TRY}, register: tried, failed_when: false}}
            - {{name: Last, shell: "{{{{ note }}}} {{{{ item }}}}"}}
        """
    )
    assert logs(pyplay) == ["try 1 try 2", "try 1 try 1 try 1 try 2"]
    assert "TASK [Last (item=1, attempt 2 of 3)]" in done.out


@pytest.mark.long
def test_a_host_that_uses_up_its_attempts_ends_the_others_under_any_errors_fatal(pyplay, run):
    tasks = f"- {{retries: 1, delay: 0, block: [{TRY}]}}\n- shell: '{{{{ note }}}} after'"
    done = run(tasks, play="any_errors_fatal: true")
    assert (done.code, logs(pyplay)) == (2, ["try", "try try"])
    assert pyplay("resume", "--auto-approve").code == 0
    assert logs(pyplay) == ["try after", "try try try after"]


@pytest.mark.long
def test_a_failure_under_run_once_repeats_the_block_on_all_its_hosts(pyplay, run):
    done = run(
        """
        - retries: 2
          delay: 0
          block:
            - {shell: "{{ note }} once 2", run_once: true}
            - shell: "{{ note }} each"
        """
    )
    assert (done.code, logs(pyplay)) == (0, ["once once each", "each"])


@pytest.mark.long
def test_an_inner_rescue_handles_a_failure_before_the_block_is_retried(pyplay, run):
    done = run(f"- {{retries: 2, delay: 0, block: [{{block: [{TRY}], rescue: [shell: '{{{{ note }}}} rescue']}}]}}")
    assert (logs(pyplay), failures(done)[1]) == (["try", "try rescue"], ("0", "1", "0"))


@pytest.mark.long
def test_an_unreachable_host_is_not_retried(run):
    closed = "{ansible_connection: ssh, ansible_host: 127.0.0.1, ansible_port: 1}"
    done = run(f"- {{retries: 2, delay: 0, block: [ping: ], vars: {closed}}}")
    assert done.code == 4
    assert "(attempt" not in done.out


@pytest.mark.long
def test_break_when_and_pause_come_between_the_items(pyplay, run):
    done = run(
        f"""
        - loop: [1, 2, 3, 4]
          loop_control: {{pause: 0.01, break_when: tried.rc == 0}}
          block: [{{{TRY}, register: tried, failed_when: false}}]
        - shell: "{{{{ note }}}} after"
        """
    )
    assert logs(pyplay) == ["try after", "try try try after"]
    assert re.findall(r"TASK \[block: pause \(item=(\d)", done.out) == ["2", "3"]


@pytest.mark.long
def test_tags_select_and_list_the_tasks_in_the_block(pyplay, run):
    tasks = """
        - loop: [x]
          until: false
          retries: 0
          block:
            - {name: One, shell: "{{ note }} one", tags: one}
            - {name: Two, shell: "{{ note }} two"}
        """
    assert re.findall(r"(\w+)\tTAGS", run(tasks, "--list-tasks").out) == ["all", "One", "Two"]
    assert (run(tasks, "--tags", "other").code, logs(pyplay)) == (0, ["", ""])
    done = run(tasks, "--tags", "one", "--skip-tags", "always")
    assert (done.code, logs(pyplay)) == (2, ["one", "one"])
    assert "matches no task" not in done.err


@pytest.mark.long
@pytest.mark.full_cases("lists1-linear", "lists1-graph", "lists2-linear", "lists2-free")
@pytest.mark.parametrize("strategy", STRATEGIES)
@pytest.mark.parametrize("lists", [("yz", "xyz"), ("xyz", "zyx"), ("xyx", "yxxy")])
def test_each_host_keeps_the_order_of_its_items(pyplay, run, lists, strategy):
    loop = f"{{{{ {list(lists)}[inventory_hostname == 'b'] | list }}}}"
    run(f'- {{loop: "{loop}", block: [shell: "{{{{ note }}}} {{{{ item }}}}"]}}', play=f"strategy: {strategy}")
    assert logs(pyplay) == [" ".join(items) for items in lists]


def test_a_handler_that_would_never_hear_its_topic_is_refused(run):
    done = run("- debug:", play="handlers: [{retries: 1, block: [{debug: , listen: web}]}]")
    assert done.code == 4
    assert "'listen' cannot work" in done.err


@pytest.mark.long
def test_a_retried_block_keeps_no_orphan_of_another_include(pyplay, run):
    pyplay.write({"made.yml": f"- copy: {{dest: '{pyplay.root}/made', content: x}}"})
    for include in ("- include_tasks: made.yml\n", ""):
        assert run(include + "- {retries: 1, block: [ping: ]}", "--limit", "a", "--prune", command=APPLY).code == 0
        assert (pyplay.root / "made").exists() == bool(include)


@pytest.mark.long
def test_an_attempt_cannot_switch_the_next_one_off(pyplay, run):
    done = run(
        f"- {{when: tried is undefined, block: [{{retries: 1, delay: 0, block: [{{{TRY}, register: tried}}]}}]}}"
    )
    assert (done.code, logs(pyplay)) == (2, ["try", "try try"])


@pytest.mark.long
def test_an_error_in_until_is_final(pyplay, run):
    done = run("- {until: typo.rc == 0, delay: 0, block: [shell: '{{ note }} x']}")
    assert (done.code, logs(pyplay)) == (2, ["x", "x"])


def test_step_asks_only_about_written_tasks(pyplay):
    done = pyplay.play("- {until: false, retries: 1, delay: 0, block: [debug: ]}", "--step", stdin="y\n" * 9)
    assert (done.code, (done.out + done.err).count("Perform task")) == (2, 3)


@pytest.mark.parametrize(
    "rest",
    [
        "no_log: true, block: [debug: ]",
        "block: [debug: , {debug: , no_log: true}]",
        "loop_control: {label: '{{ item.typo }}'}, block: [{debug: , no_log: true}]",
    ],
)
def test_no_log_hides_the_items(run, rest):
    done = run(f"- {{loop: [canary, canary2], when: item != 'canary2', {rest}}}")
    assert done.code == 0
    assert "canary" not in done.out + done.err


@pytest.mark.parametrize(
    ("block", "code", "text"),
    [
        ("loop: [1], block: [debg: ]", 4, "module 'debg' not found"),
        ("loop: [1], with_items: [1], block: [debug: ]", 4, "only one loop"),
        ("loop: [1], block: [ping: {dta: 1}]", 0, "dta"),
        ("delay: 1, block: [debug: ]", 0, "'delay' has no effect on this block"),
        ("loop: [1], delay: 1, block: [debug: ]", 0, "'delay' has no effect on this block"),
        ("retries: 1, ignore_errors: true, block: [debug: ]", 0, "'retries' has no effect"),
        ("include_tasks: x.yml, retries: 1", 4, "a block around the include"),
        ("include_tasks: {file: x.yml, apply: {retries: 1}}", 4, "retries"),
    ],
)
def test_mistakes_are_named_before_the_run(run, block, code, text):
    done = run(f"- {{{block}}}", "--syntax-check")
    assert done.code == code
    assert text in done.err


def test_doctor_gives_the_forms_for_ansible(pyplay, run):
    run("- {loop: [1], retries: 1, block: [debug: ]}", "--syntax-check")
    done = pyplay("doctor", "--portable", "-i", "a,", "site.yml")
    words = " ".join((done.out + done.err).split())
    assert re.search("loop on a block.*put the loop on an `include_tasks`", words)
    assert re.search("retries on a block.*includes itself from `rescue`", words)


@pytest.mark.long
def test_resume_begins_a_block_again_whose_attempts_are_used_up(pyplay, run):
    done = run(
        """
        - loop: [x, y]
          retries: 1
          delay: 0
          block:
            - shell: "{{ note }} first"
            - {name: Try, shell: "{{ note }} {{ item }} {{ 4 if item == 'y' else 2 }}"}
        """,
        "--limit", "a",
    )  # fmt: skip
    resumed = pyplay("resume")
    assert (done.code, resumed.code) == (2, 0)
    assert "failed at 'Try" in done.err
    assert "killed" not in resumed.err
    assert logs(pyplay)[0] == " ".join(["first x"] * 2 + ["first y"] * 4)


APPLY = ["apply", "--auto-approve"]


@pytest.mark.long
def test_a_plan_shows_a_retried_block_once_and_its_apply_repeats_it(pyplay, run):
    tasks = f"""
        - retries: 3
          delay: 0
          block:
            - {{name: Before, copy: {{content: x, dest: "{pyplay.root}/{{{{ inventory_hostname }}}}.before"}}}}
            - {{name: Try, {TRY}}}
            - {{name: After, copy: {{content: x, dest: "{pyplay.root}/{{{{ inventory_hostname }}}}.after"}}}}
        """
    assert run(tasks, "--limit", "b", command=["plan"]).out.count("[Try,") == 1
    done = run(tasks, "--strict", command=APPLY)
    assert (done.code, logs(pyplay)) == (0, ["try", "try try try"]), done
    assert "not shown" not in done.out + done.err
    assert pyplay("status", "-i", "a,b", "--exit-code").code == 0
    assert run("- debug:", "--prune", command=APPLY).code == 0
    assert [*pyplay.root.glob("?.before"), *pyplay.root.glob("?.after")] == []


@pytest.mark.long
@pytest.mark.parametrize("is_ready", [False, True])
def test_an_apply_waits_for_what_the_plan_has_not_found(pyplay, run, is_ready):
    tasks = f"""
        - until: size | int > 0
          retries: 3
          delay: 0
          block:
            - {{stat: {{path: "{pyplay.root}/b.log"}}, register: found}}
            - set_fact: {{size: "{{{{ found.stat.size | default(0) }}}}"}}
            - shell: "{{{{ note }}}} x"
        - copy: {{content: "{{{{ found.stat.size }}}} {{{{ size }}}}", dest: "{pyplay.root}/size"}}
        """
    assert run(tasks, "--limit", "b", "--output", "plan", command=["plan"]).code == 0
    if is_ready:
        pyplay.write({"b.log": "y\n"})
    done = pyplay("apply", "plan")
    assert done.code == 0, done
    assert (pyplay.root / "size").read_text() == "2 2"


@pytest.mark.long
def test_an_attempt_of_an_apply_runs_its_lookups_afresh(pyplay, run):
    tasks = f"""
        - until: lines | int >= 2
          retries: 3
          delay: 0
          block:
            - set_fact: {{lines: "{{{{ lookup('pipe', 'cat {pyplay.root}/b.log | wc -l') }}}}"}}
            - shell: "{{{{ note }}}} x"
        """
    done = run(tasks, "--limit", "b", command=APPLY)
    assert (done.code, logs(pyplay)[1]) == (0, "x x x"), done


@pytest.mark.long
@pytest.mark.parametrize(
    ("when", "items", "left"), [("true", "[x]", ["x"]), ("path is not exists", "[x, y]", ["x", "y"])]
)
def test_a_prune_removes_a_dropped_item_but_not_one_that_is_skipped_for_its_own_work(pyplay, run, when, items, left):
    path = f"{pyplay.root}/{{{{ item }}}}.made"
    block = f"vars: {{path: '{path}'}}, when: {when}, block: [copy: {{content: x, dest: '{path}'}}]"
    for loop in ("[x, y]", items):
        assert run(f"- {{loop: {loop}, retries: 1, {block}}}", "--limit", "a", "--prune", command=APPLY).code == 0
    assert sorted(path.stem for path in pyplay.root.glob("*.made")) == left
