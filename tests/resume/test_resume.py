"""`pyplay resume` and pending handlers, on three local hosts whose tasks append to a log."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path

import pytest
from command_line import CommandLine
from emulated_terminal import EmulatedTerminal
from hypothesis import example, given, settings
from hypothesis import strategies as st
from seeds import fresh_seeds
from starts import PYPLAY
from stopping_site import FRAGILE, RUN, Site, gate, play, say
from waiting import shell_wait, wait_until


@pytest.mark.long
@pytest.mark.gate_cases("linear")
@pytest.mark.parametrize("strategy", ["linear", "free", "graph"])
def test_a_failed_host_goes_on_with_its_variables_and_handlers(site, strategy):
    site.write(say("in-{{ item }}"), gate(when="item == 2"), say("{{ out.stdout }}-{{ mine }}"), name="inner.yml")
    first = play(
        {"command": "echo value", "register": "out"},
        {"set_fact": {"mine": "{{ inventory_hostname }}"}},
        say("configure", notify="restart"),
        {"block": [gate("rescued", failed_when=True)], "rescue": [say("rescue")]},
        {"block": [{"include_tasks": "inner.yml", "loop": [1, 2, 3]}]},
        strategy=strategy,
    )
    stopped = site.stop(first, play(say("sees-{{ hostvars.b.mine }}")))
    assert "Unfinished hosts:\n  a: failed at 'gate'; pending handlers: restart\nTo resume" in stopped.err
    done = site.resume()
    assert site.log() == {"a": ["value-a", "in-3", "value-a", "restart", "sees-b"]}
    assert "configure" not in done.out
    assert "[b]" not in done.out
    assert "rescued=0" in done.out
    assert site.files("checkpoints") == site.files("pending-handlers") == []
    assert "succeeded, so there is nothing to resume" in site.refusal()


@pytest.mark.long
def test_finished_items_and_run_once_tasks_do_not_repeat_over_two_resumes(site):
    loop = {
        "name": "loop", "register": "out", "notify": "restart", "loop": ["x", "y", "z"], "changed_when": "item == 'x'",
        "shell": "test ! -e bad-{{ inventory_hostname }}{{ item }} && echo {{ inventory_hostname }} {{ item }} >> log",
    }  # fmt: skip
    once = say("once", run_once=True, register="shared")
    for name in "bad-ay", "bad-az":
        (site.root / name).touch()
    site.stop(play(loop, once, say("{{ out.results | length }}-{{ shared.rc }}")), broken="")
    assert site.first_log["b"] == ["x", "y", "z", "once", "3-0", "restart"]
    (site.root / "bad-ay").unlink()
    again = site.pyplay("resume")
    assert (again.code, site.log()) == (2, {"a": ["y"]})
    assert "item=x" not in again.out
    (site.root / "bad-az").unlink()
    site.resume()
    assert site.log() == {"a": ["z", "3-0", "restart"]}


@pytest.mark.long
def test_an_unfinished_item_may_be_corrected(site):
    loop = {"name": "on {{ inventory_hostname }}", "shell": "test {{ item }} != bad && echo a {{ item }} >> log"}
    stopped = site.stop(play({**loop, "loop": ["x", "bad"]}), broken="", words=("-l", "a"))
    assert "a: failed at 'on a'" in stopped.err
    site.write(play({**loop, "loop": ["x", "good"]}))
    site.resume()
    assert site.log() == {"a": ["good"]}


@pytest.mark.long
def test_the_failing_item_may_be_removed_although_other_hosts_and_tasks_have_used_it(site):
    def plays(*names):
        first = say("{{ item.key }}", name="first", with_dict="{{ app.sites }}")
        loop = {"name": "loop", "shell": FRAGILE, "loop": list(names)}
        return play(first, loop, say("end"), vars={"app": {"sites": dict.fromkeys(names, 1)}})

    (site.root / "bad-ay").touch()
    site.stop(plays("x", "y", "z"), broken="")
    site.write(plays("x", "new", "z"))
    assert "b, c: 'loop' already ran, but has changed since (loop)" in site.refusal()
    site.write(plays("x", "z"))
    assert "Before resuming run" not in site.resume().err
    assert site.log() == {"a": ["end"]}


@pytest.mark.long
def test_a_removed_item_that_is_still_in_a_registered_value_needs_a_decision(site):
    site.stop(play(say("first", loop=[1, 2], register="out"), gate()))
    site.write(play(say("first", loop=[1], register="out"), gate()))
    assert "  a: 'first' already ran, but has changed since (loop)\nerror" in site.refusal()


@pytest.mark.long
def test_the_failing_item_may_be_removed_from_an_include(site):
    def plays(*items):
        return play({"include_tasks": "inner.yml", "loop": "{{ things }}"}, say("end"), vars={"things": list(items)})

    site.write(say("in-{{ item }}", notify="restart"), {"shell": FRAGILE}, name="inner.yml")
    for name in "bad-ax", "bad-ay", "bad-by":
        (site.root / name).touch()
    site.stop(plays("w", "x", "y", "z"), broken="")
    site.write(plays("w", "new", "y", "z"))
    listed = site.refusal()
    assert "b: the loop items of 'include_tasks' changed, so pyplay cannot tell which ones finished" in listed
    assert "c: 'include_tasks' already ran, but has changed since (loop)" in listed
    site.write(plays("w", "y", "z"))
    assert (site.pyplay("resume").code, site.log()) == (2, {"a": ["in-y"]})
    site.write(plays("w", "z"))
    site.resume()
    assert site.log() == {host: ["in-z", "z", "end", "restart"] for host in "ab"}


@pytest.mark.long
def test_from_says_that_it_goes_back_to_the_first_item_of_an_include(site):
    site.write({"name": "fragile", "shell": FRAGILE}, name="inner.yml")
    (site.root / "bad-ay").touch()
    site.stop(play(say("one"), {"include_tasks": "inner.yml", "loop": ["x", "y", "z"]}), broken="")
    shown = site.pyplay("resume", "--from", "fragile", "--check").out
    assert "a: reached 'fragile' 2 times; --from restarts at the first" in shown
    assert "--from restarts" not in site.pyplay("resume", "--from", "one", "--check").out


@pytest.mark.long
def test_a_renamed_pending_handler_runs_under_its_new_name(site):
    def plays(named, listening):
        tasks = [say("one", notify=named), say("two", notify="topic"), gate(), {"meta": "flush_handlers"}]
        return play(*tasks, say("end"), handlers=[say(named), say(listening, listen="topic")])

    site.stop(plays("restart", "reload"))
    site.write(plays("bounce", "refresh"))
    listed = site.refusal()
    assert "a: the pending handler 'restart' no longer exists; 'bounce' would run instead" in listed
    assert "a: the pending handler 'reload' no longer exists; 'refresh' would run instead" in listed
    (site.root / "broken-a").touch()
    assert "pending handlers: bounce, refresh\n" in site.pyplay("resume", "--auto-approve").err
    site.mend()
    assert "pending" not in site.resume("--auto-approve").err
    assert (site.log(), site.files("pending-handlers")) == ({"a": ["bounce", "refresh", "end"]}, [])


@pytest.mark.long
@pytest.mark.parametrize(("notified", "named"), [("restart", "restart"), ("restrat", "restrat")])
def test_a_change_with_a_misspelt_notify_keeps_its_handlers(site, notified, named):
    def plays(notified, named):
        return play(say("one", notify=[notified, "reload"]), say("end"), handlers=[say(named), say("reload")])

    site.write(plays("restrat", "restart"))
    stopped = site.pyplay(*RUN, "-l", "a")
    assert (stopped.code, "error[unknown-handler]" in stopped.err) == (1, True)
    assert "pending handlers: reload, restrat\n" in stopped.err
    site.write(plays(notified, named))
    site.resume("--auto-approve")
    assert (site.log(), site.files("pending-handlers")) == ({"a": ["one", "end", named, "reload"]}, [])


def test_an_error_that_ends_the_run_shows_no_secret(site):
    site.write(play(say("one", notify="restart {{ word }}")))
    site.pyplay.write({"secret.yml": "word: Zebra's-99", "password": "open"})
    assert site.pyplay("vault", "encrypt", "secret.yml", "--vault-password-file", "password").code == 0
    stopped = site.pyplay(*RUN, "-l", "a", "-e", "@secret.yml", "--vault-password-file", "password")
    assert "error[unknown-handler]" in stopped.err
    assert "Zebra" not in stopped.out + stopped.err + "".join(map(Path.read_text, site.files("pending-handlers")))


@pytest.mark.long
def test_the_handler_that_failed_may_be_renamed_and_a_deleted_one_is_named(site):
    def plays(*handlers):
        tasks = [say(f"notify-{n}", notify=handler["name"]) for n, handler in enumerate(handlers)]
        return play(*tasks, handlers=list(handlers))

    site.stop(plays(say("first"), gate(), say("last")), words=("-l", "a"))
    site.write(plays(say("first"), say("fixed")))
    assert "a: the pending handler 'last' no longer exists; nothing would run instead" in site.refusal()
    site.resume("--auto-approve")
    assert (site.log(), site.files("pending-handlers")) == ({"a": ["fixed"]}, [])


@pytest.mark.long
def test_a_renamed_handler_runs_after_from_and_is_not_forgotten_silently_by_a_new_run(site):
    def plays(name, **keywords):
        return play(say("one", notify=name, **keywords), gate(), handlers=[say(name)])

    site.stop(plays("restart"), words=("-l", "a"))
    site.write(plays("bounce", changed_when=False))
    site.resume("--auto-approve", "--from", "one")
    assert site.log() == {"a": ["one", "bounce"]}
    site.stop(plays("restart"), words=("-l", "a"))
    site.write(plays("bounce", changed_when=False))
    assert "the pending handler 'restart' has not run on a" in site.pyplay(*RUN, "--run-pending-handlers").err
    assert site.files("pending-handlers") == []


@pytest.mark.long
def test_the_options_of_the_stopped_run_hold_and_new_files_are_found_from_the_callers_directory(site):
    def plays(**keywords):
        return play(gate(), hosts="a"), play(say("one", **keywords), gate(), {"command": "echo {{ word }}"}, hosts="b")

    site.stop(*plays(notify="restart"), broken="b", words=("-l", "b"))
    site.stop(*plays(), words=("--live", "--run-pending-handlers"))
    site.pyplay.write({"elsewhere/more.yml": "word: spoken"})
    run = site.files("checkpoints")[-1].name.partition(".")[0]
    words = [*PYPLAY, "resume", run, "-e", "@more.yml", "--force-handlers", "--parallelism", "2"]
    done = subprocess.run(
        words, cwd=site.root / "elsewhere", env=site.pyplay.environ, capture_output=True, text=True, check=False
    )
    assert (done.returncode, "[b] spoken" in done.stdout, site.log()) == (0, True, {"b": ["one", "restart"]}), done


@pytest.mark.long
def test_a_stepped_run_does_not_go_on_unasked(site):
    site.write(play(gate()))
    (site.root / "broken-a").touch()
    with EmulatedTerminal([*PYPLAY, *RUN, "--step", "-l", "a"], site.root, site.pyplay.environ) as terminal:
        terminal.wait_for("Perform task")
        terminal.type("c\n")
        assert terminal.finish()[0] == 2
    assert "used --step" in site.refusal()


@pytest.mark.long
def test_later_batches_and_plays_run_after_a_failed_batch(site):
    batched = play(say("one", notify="restart"), gate(), say("once", run_once=True), serial=1)
    stopped = site.stop(batched, play(say("later"), name="second"), broken="b")
    assert "a: has not started the play 'second'" in stopped.err
    site.resume()
    assert site.log() == {"a": ["later"], "b": ["once", "restart", "later"], "c": ["one", "once", "restart", "later"]}


@pytest.mark.long
def test_the_failed_task_may_be_fixed_and_others_added_before_it(site):
    site.stop(play(say("one"), gate(), say("two")), broken="abc")
    site.write(play(say("one"), say("new"), say("fixed", name="gate"), say("two")))
    site.resume()
    assert site.log()["a"] == ["new", "fixed", "two"]


@pytest.mark.long
def test_a_place_that_is_gone_or_ambiguous_is_refused(site):
    unnamed = {"shell": "test ! -e broken-a"}
    site.stop(play(say("one", notify="restart"), unnamed), broken="a")
    site.write(play(say("one"), gate()))
    assert "the task to resume at no longer exists" in site.refusal("--auto-approve")
    site.write(play(say("one"), {"shell": "true"}, unnamed))
    assert "cannot tell which one to resume at" in site.refusal("--auto-approve")
    assert "did you mean 'one'" in site.refusal("--from", "onne")
    site.resume("--from", "one")
    assert site.log() == {host: ["one", "restart"] for host in "abc"}


@pytest.mark.long
def test_edits_of_what_has_run_are_listed_and_need_a_decision(site):
    site.pyplay.write({"templates/t.j2": "{% include 'part.j2' %}", "templates/part.j2": "{{ port }}"})
    render = {"name": "render", "template": {"src": "t.j2", "dest": "out-{{ inventory_hostname }}"}}
    tasks = [say("notifier", notify="restart"), render, say("word"), gate()]
    site.stop(play(*tasks, vars={"port": "{{ base }}", "base": 1, "unused": 1}))
    site.pyplay.write({"templates/part.j2": "port {{ port }}"})
    tasks[2:3] = [say("other", name="word"), say("added")]
    site.write(play(*tasks, vars={"port": "{{ base }}", "base": 2, "unused": 2}))
    listed = site.refusal()
    assert "'added' was added before the resume point" in listed
    assert "a, b, c: 'render' already ran, but has changed since (file templates/part.j2, variable base)" in listed
    assert "a, b, c: 'word' already ran, but has changed since (definition)" in listed
    assert "notifier" not in listed
    site.resume("--from", "render")
    assert site.log() == {"a": ["other", "added", "restart"], "b": ["other", "added"], "c": ["other", "added"]}
    assert (site.root / "out-b").read_text() == "port 2"


@pytest.mark.long
@pytest.mark.parametrize("strategy", ["linear", "graph"])
def test_a_rollback_needs_a_decision(site, strategy):
    block = {"block": [say("deploy"), gate()], "rescue": [say("roll-back"), {"fail": {}}], "always": [say("tidy")]}
    site.stop(play(block, say("end"), strategy=strategy))
    assert "a: failed at 'gate'; `rescue` or `always`" in site.refusal()
    site.resume("--auto-approve")
    assert site.log() == {"a": ["tidy", "end"]}


@pytest.mark.long
@pytest.mark.parametrize("stops_before", [False, True])
def test_a_pending_handler_that_an_included_role_has_hidden_does_not_run(site, stops_before):
    site.write(say("of-the-role", name="restart"), name="roles/app/handlers/main.yml")
    site.write(gate("late"), name="roles/app/tasks/main.yml")
    first = [gate("early", shell="test -e passed")] if stops_before else []
    stopped = site.stop(
        play(say("one", notify="restart"), *first, {"include_role": {"name": "app"}}), words=("-l", "a")
    )
    if stops_before:
        site.pyplay.write({"passed": "", "broken-a": ""})
        stopped = site.pyplay("resume")
        site.mend()
    assert "pending handlers: app : restart\n" in stopped.err
    site.resume()
    assert (site.log(), site.files("pending-handlers")) == ({"a": ["of-the-role"]}, [])


@pytest.mark.long
def test_a_forced_handler_does_not_run_again(site):
    site.stop(play(say("one", notify="restart"), gate(), say("two"), force_handlers=True))
    assert site.first_log["a"] == ["one", "restart"]
    site.resume("--auto-approve")
    assert site.log() == {"a": ["two"]}


@pytest.mark.long
def test_a_host_goes_on_at_a_meta_task_and_in_a_handler_that_was_left_pending(site):
    site.stop(play(say("one"), {"meta": "end_host", "when": "leave"}, say("two")), broken="", words=("-l", "a"))
    site.resume("-e", '{"leave": false}')
    assert site.log() == {"a": ["two"]}
    site.stop(play(say("one", notify="restart"), gate()))
    fragile = {"name": "restart", "shell": "test ! -e broken-a && echo a restart >> log"}
    site.stop(play(say("one"), handlers=[fragile]), words=("--run-pending-handlers",))
    site.resume()
    assert (site.log(), site.files("pending-handlers")) == ({"a": ["restart"]}, [])


@pytest.mark.long
def test_a_handler_that_includes_tasks_is_pending_until_they_have_run(site):
    site.write(say("stop"), gate(), say("start"), name="restart.yml")
    handlers = [{"name": "restart", "include_tasks": "restart.yml"}]
    tasks = say("reads-{{ late is defined }}", notify="restart"), say("late", register="late")
    assert "a: failed at 'gate'; pending handlers: restart\n" in site.stop(play(*tasks, handlers=handlers)).err
    assert len(site.files("pending-handlers")) == 1
    site.resume()
    assert (site.log(), site.files("pending-handlers")) == ({"a": ["start"]}, [])


@pytest.mark.long
def test_an_unreachable_host_goes_on_and_sees_the_facts_of_the_others(site):
    hosts = (site.root / "hosts").read_text()
    site.pyplay.write({"hosts": hosts + "d ansible_connection=ssh ansible_host=127.0.0.1 ansible_port=1\n"})
    group = {"group_by": {"key": "chosen"}, "when": "inventory_hostname != 'b'"}
    compare = say("{{ hostvars.b.ansible_facts.system == ansible_facts.system }}")
    site.write(play(group, gather_facts=True, gather_subset="!all"), play(compare, hosts="chosen"))
    stopped = site.pyplay(*RUN)
    assert (stopped.code, site.log()) == (4, {"a": ["True"], "c": ["True"]})
    assert "d: unreachable at 'Gathering Facts'" in stopped.err
    site.pyplay.write({"hosts": hosts + "d" + hosts.splitlines()[0][1:]})
    assert (
        "d: has different connection settings: connection 'ssh' is now 'local', address '127.0.0.1' is now 'd'"
        in site.refusal()
    )
    site.resume("--auto-approve")
    assert site.log() == {"d": ["True"]}


@pytest.mark.long
def test_a_later_change_of_the_host_needs_a_decision(site):
    site.stop(play(gate(), say("two")))
    assert site.pyplay("adhoc", "-i", "hosts", "a", "-a", "true").code == 0
    assert "a: was changed by the later run" in site.refusal()


@pytest.mark.long
def test_an_interrupted_run_goes_on(site):
    wait = {"name": "wait", "shell": f"touch waiting; {shell_wait('go')}"}
    site.write(play(say("one", notify="restart"), wait, say("two")))
    with site.waiting("-l", "a") as process:
        process.send_signal(signal.SIGINT)
        assert "a: interrupted at 'wait'; pending handlers: restart" in process.communicate()[1]
    assert site.log() == {"a": ["one"]}
    assert "the command of 'wait' was cancelled" in site.refusal()
    site.resume("--auto-approve")
    assert site.log() == {"a": ["two", "restart"]}


@pytest.mark.long
@pytest.mark.full
def test_pending_handlers_survive_a_kill_and_run_only_on_request(site):
    commands = ["touch conf", f"touch waiting; {shell_wait('go')}"]
    files = "{{ 'conf' if item == commands[0] else 'go' }}"
    loop = {"shell": {"cmd": "{{ item }}", "creates": files}, "loop": "{{ commands }}", "notify": "restart"}
    site.write(play(loop, vars={"commands": commands}))
    with site.waiting("-l", "a") as process:
        assert wait_until(lambda: site.files("pending-handlers"))
        process.kill()
    assert "left the handler 'restart' pending on a" in site.pyplay(*RUN).err
    assert site.pyplay.called("ansible-playbook", *RUN).err == ""
    assert site.pyplay(*RUN, "--check", "--run-pending-handlers").code == 0
    assert site.log() == {}
    assert site.pyplay(*RUN, "--run-pending-handlers").err == ""
    assert site.pyplay(*RUN, PYPLAY_RUN_PENDING_HANDLERS="true").err == ""
    assert site.log() == {"a": ["restart"]}


@pytest.mark.long
def test_a_long_result_survives(site):
    site.stop(play({"command": "seq 30000", "register": "out"}, gate(), say("{{ out.stdout_lines[-1] }}")))
    site.resume()
    assert site.log() == {"a": ["30000"]}


@pytest.mark.long
def test_a_checkpoint_is_private_and_holds_no_password(site):
    site.pyplay.write({"password": "vault-password-1", "secret.yml": "token: very-secret-token"})
    assert site.pyplay("vault", "encrypt", "--vault-password-file", "password", "secret.yml").code == 0
    tasks = [{"command": "echo {{ token }}", "register": "out"}, gate(), {"debug": {"var": "out.stdout"}}]
    site.stop(play(*tasks, vars_files=["secret.yml"]), words=("--vault-password-file", "password"))
    (path,) = site.files("checkpoints")
    data = path.read_bytes()
    assert (path.stat().st_mode & 0o777, b"very-secret" in data, b"vault-password-1" in data) == (0o600, False, False)
    for damaged, reason in (b'"progress",6,"AAAA', "damaged"), (b'"progress",7,"', "a newer version"):
        path.write_bytes(data.replace(b'"progress",6,"', damaged, 1))
        assert reason in site.refusal()
    path.write_bytes(data)
    shown = site.resume(path.name.partition(".")[0]).out
    assert "out.stdout" in shown
    assert "very-secret-token" not in shown


@pytest.mark.long
def test_checkpoints_expire_and_yield_to_a_successful_run(site):
    site.stop(play(gate()))
    notes = site.state / "checkpoints/notes"
    notes.write_text("somebody's work")
    assert site.pyplay(*RUN, "-e", "app=other").code == 0
    assert len(site.files("checkpoints")) == 2
    assert site.pyplay(*RUN).code == 0
    assert site.files("checkpoints") == [notes]
    site.stop(play(gate()))
    for path in site.files("checkpoints"):
        os.utime(path, (0, path.stat().st_mtime - 7 * 86400 - 60))
    assert "no stopped run" in site.refusal()
    assert site.files("checkpoints") == [notes]


@pytest.mark.long
def test_check_mode_and_an_unwritable_state_directory_leave_nothing(site):
    plays = play({"debug": {}, "changed_when": True, "notify": "restart"}, {"fail": {}})
    assert "Unfinished" not in site.stop(plays, words=("--check",)).err
    assert site.files("checkpoints") == site.files("pending-handlers") == []
    done = site.pyplay(*RUN, XDG_STATE_HOME=str(site.root / "hosts"))
    assert done.code == 2
    assert "cannot be resumed" in done.err


_KINDS = st.sampled_from(["plain", "notify", "register", "loop", "once", "flush", "skip"])
_ITEMS = st.recursive(_KINDS, lambda inner: st.tuples(st.sampled_from(["block", "include", "role"]), st.lists(inner, min_size=1, max_size=3)), max_leaves=4)  # fmt: skip
_PLAYS = st.lists(
    st.tuples(st.sampled_from([0, 1, 2]), st.lists(_ITEMS, min_size=1, max_size=4)), min_size=1, max_size=2
)


def write_random(site, plays, failing):
    """Write `plays`. Each task logs itself and a registered value, and the `failing`th fails on a broken host."""
    logging = []

    def build(item):
        number = len(logging)
        if item == "flush":
            return {"meta": "flush_handlers"}
        if isinstance(item, str):
            keywords = {
                "notify": {"notify": "restart"}, "register": {"register": "last"}, "loop": {"loop": [1, 2, 3]},
                "once": {"run_once": True, "register": "last"}, "skip": {"when": "inventory_hostname != 'b'"},
            }.get(item, {})  # fmt: skip
            who = "o" if item == "once" else "{{ inventory_hostname }}"
            command = f"echo {who} {number}-{{{{ item | d(0) }}}}-{{{{ last.stdout | d(0) }}}} >> log; echo {number}"
            logging.append({"name": f"task {number}", "shell": command, **keywords})
            return logging[-1]
        kind, tasks = item[0], [build(inner) for inner in item[1]]
        name = f"part{len(files)}"
        if kind == "block":
            return {"block": tasks}
        files[f"{name}.yml" if kind == "include" else f"roles/{name}/tasks/main.yml"] = tasks
        return {"include_tasks": f"{name}.yml"} if kind == "include" else {"include_role": {"name": name}}

    files = {}
    files["site.yml"] = [play(*map(build, items), serial=serial) for serial, items in plays]
    if logging:
        task = logging[failing % len(logging)]
        task["shell"] = "test {{ item | d(2) }} = 2 -a -e broken-{{ inventory_hostname }} && exit 1; " + task["shell"]
    for name, content in files.items():
        site.write(*content, name=name)


def check_that_resuming_equals_a_clean_run(plays, failing, broken):
    root = Path(tempfile.mkdtemp())
    try:
        site = Site(CommandLine(root))
        write_random(site, plays, failing)
        assert site.pyplay(*RUN).code == 0
        clean = site.log()
        for host in broken:
            (root / f"broken-{host}").touch()
        if site.pyplay(*RUN).code:
            site.mend()
            site.resume()
        resumed = site.log()

        def in_task_order(log):
            """A failed item runs after the later items of its loop, and batches may share `run_once` differently."""
            steps = {host: [line.split("-")[0] for line in lines] for host, lines in log.items() if host != "o"}
            return steps, {host: sorted(lines) for host, lines in log.items()}

        assert in_task_order(resumed) == in_task_order(clean)
    finally:
        shutil.rmtree(root)


_CASES = {"plays": _PLAYS, "failing": st.integers(0, 20), "broken": st.sets(st.sampled_from("abc"), min_size=1)}


@pytest.mark.long
@pytest.mark.full
@settings(max_examples=3 + len(fresh_seeds(30)))
@example(plays=[(0, ["plain", "once", "register"])], failing=2, broken={"b"})
@given(**_CASES)
def test_a_failure_and_a_resume_do_what_one_clean_run_does(plays, failing, broken):
    check_that_resuming_equals_a_clean_run(plays, failing, broken)


@pytest.mark.long
@pytest.mark.parametrize("broken", ["c", "abc"])
def test_a_run_once_handler_runs_once(site, broken):
    handlers = [say("migrate", name="migrate", run_once=True)]
    site.stop(play(say("configure", notify="migrate"), gate()) | {"handlers": handlers}, broken=broken)
    site.resume()
    assert sum(log.count("migrate") for log in (*site.first_log.values(), *site.log().values())) == 1
    assert site.files("pending-handlers") == []


@pytest.mark.long
def test_hosts_that_a_limit_holds_back_stay_among_the_plays_hosts(site):
    site.stop(play(gate(), say("one"), say("{{ ansible_play_hosts | join }}")), broken="abc")
    site.pyplay("resume", "--limit", "b")
    assert site.log() == {"b": ["one", "abc"]}


@pytest.mark.long
def test_batches_keep_their_hosts_if_the_inventory_changes(site):
    site.stop(play(gate(), say("{{ ansible_play_batch | join }}"), serial=2), broken="ab")
    inventory = site.root / "hosts"
    inventory.write_text(
        "".join(line for line in reversed(inventory.read_text().splitlines(keepends=True)) if line[0] != "a")
    )
    site.resume("--auto-approve")
    assert site.log() == {"b": ["b"], "c": ["c"]}


@pytest.mark.long
def test_a_computed_name_of_a_vars_file_does_not_stand_for_the_playbook(site):
    (site.root / "vars").mkdir()
    (site.root / "vars/x.yml").write_text("a: 1")
    site.stop(play({"include_vars": "{{ 'x' }}.yml"}, gate()), words=("-l", "a"))
    site.write(play({"include_vars": "{{ 'x' }}.yml"}, say("corrected", name="gate")))
    assert site.pyplay("resume", "--discard", "").code == 1
    site.resume()
    assert site.log() == {"a": ["corrected"]}


@pytest.mark.long
def test_ending_a_play_with_forced_handlers_keeps_the_failure_of_a_host_that_has_none(site):
    site.stop(play(gate(), {"meta": "end_play"}, force_handlers=True), play(say("next")), broken="b")
    assert site.first_log == {"a": ["next"], "c": ["next"]}


@pytest.mark.long
def test_only_the_variables_that_a_template_reads_count_as_edits(site):
    tasks = [say("{{ {'a': {'b': 1}} | combine(more) | length }}", name="count"), gate()]
    site.stop(play(*tasks, vars={"more": {}, "length": 1}))
    site.write(play(*tasks, vars={"more": {"c": 1}, "length": 2}))
    assert "'count' already ran, but has changed since (variable more)" in site.refusal()
