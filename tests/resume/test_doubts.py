"""What was sent and not answered is named, notifies its handlers, and may be declared done."""

import os
import signal
import sys
from textwrap import dedent

import pytest
from random_projects.broken_runs import SCRIPTS
from stopping_site import RUN, gate, play, say
from waiting import shell_wait, wait_until

CUT = "test -e state/mended || { : > state/down-a; kill -9 $(cat state/link-a); }"


@pytest.fixture
def linked(site):
    """A site whose host `a` is behind a stand-in for ssh. A task that runs `CUT` loses the connection."""
    link = f"ansible_connection=openssh ansible_ssh_executable='{site.root}/ssh'"
    inventory = f"a {link} ansible_python_interpreter='{sys.executable}'"
    site.pyplay.write({"ssh": dedent(SCRIPTS["ssh"]), "state/.keep": "", "hosts": inventory})

    def lose(*tasks, **keywords):
        site.write(play(*tasks, module_defaults={"shell": {"chdir": str(site.root)}}, **keywords))
        done = site.pyplay(*RUN)
        assert done.code == 4, done
        (site.root / "state/down-a").rename(site.root / "state/mended")
        site.log()
        return done

    site.lose = lose
    return site


@pytest.mark.long
def test_only_the_task_in_flight_is_in_doubt_and_it_may_be_declared_done(linked):
    migrate = {"name": "migrate", "shell": f"echo a migrate >> log; {CUT}", "notify": "restart", "register": "out"}
    assert "pending handlers: restart" in linked.lose(say("one"), migrate, say("{{ out is changed }}")).err
    assert "a: the outcome of 'migrate' is unknown" in linked.refusal()
    assert "'migrate' counts as finished" in linked.resume("--done", "a").err
    assert linked.log() == {"a": ["True", "restart"]}


@pytest.mark.long
def test_all_items_that_were_sent_ahead_are_named_and_notify(linked):
    command = f"echo a {{{{ item }}}} >> log; test {{{{ item }}}} != 2 || {{ {CUT}; }}"
    loop = {"name": "loop", "shell": command, "loop": [1, 2, 3, 4], "notify": "on-{{ item }}"}
    loop["changed_when"] = "'mended' not in lookup('fileglob', playbook_dir ~ '/state/*')"
    linked.lose(loop, handlers=[say(f"on-{number}") for number in range(1, 5)])
    assert "the outcome of 'loop' (the items '2', '3', '4') is unknown" in linked.refusal()
    assert "the outcome of several items of 'loop' is unknown on a" in linked.refusal("--done", "a")
    linked.resume("--auto-approve")
    assert linked.log() == {"a": ["2", "3", "4", "on-1", "on-2", "on-3", "on-4"]}


@pytest.mark.long
def test_a_single_item_may_be_declared_done(linked):
    command = f"echo a {{{{ item }}}} >> log; test {{{{ item }}}} != 2 || {{ {CUT}; }}"
    linked.lose({"name": "loop", "shell": command, "loop": [1, 2, 3], "loop_control": {"pause": 0.001}})
    assert "'loop' (the item '2') counts as finished" in linked.resume("--done", "all").err
    assert linked.log() == {"a": ["3"]}


@pytest.mark.long
def test_a_host_that_is_lost_in_a_rescue_goes_on_there(linked):
    rescue = [say("first"), {"name": "second", "shell": CUT}, say("third")]
    linked.lose({"block": [{"fail": {}}], "rescue": rescue})
    assert "the outcome of 'second' is unknown" in linked.refusal()
    linked.resume("--done", "a")
    assert linked.log() == {"a": ["third"]}


@pytest.mark.long
def test_a_task_in_doubt_is_named_although_the_host_goes_back_to_its_failure(linked):
    linked.lose({"block": [{"fail": {}}], "always": [{"name": "tidy", "shell": CUT}]})
    listed = linked.refusal()
    assert "the outcome of 'tidy' is unknown" in listed
    assert "failed at 'fail'; `rescue` or `always`" in listed


@pytest.mark.long
def test_a_doubt_outlives_a_resume_that_cannot_connect(linked):
    linked.lose({"name": "migrate", "shell": CUT})
    (linked.root / "state/down-a").touch()
    assert linked.pyplay("resume", "--auto-approve").code == 4
    assert "the outcome of 'migrate' is unknown" in linked.refusal()


@pytest.mark.long
def test_a_message_does_not_put_a_task_in_doubt(site):
    echo = 'echo \'{"failed": true, "msg": "it may still be running; outcome unknown; "}\''
    site.pyplay.write({"library/worry": f"#!/bin/sh\ntest -e broken-a && {echo} || echo {{}}"})
    site.stop(play({"worry": None}), words=("-l", "a"))
    assert "matches no host that has a task with an unknown outcome" in site.refusal("--done", "a")
    assert "Before resuming run" not in site.resume().err


@pytest.mark.long
@pytest.mark.parametrize("action", ["shell", "raw"])
def test_a_task_that_timed_out_is_in_doubt(site, action):
    wait = {"name": "wait", action: f"touch waiting; {shell_wait(site.root / 'go')}", "timeout": 8}
    site.stop(play(gate("connect"), wait), broken="", words=("-l", "a"))
    (site.root / "go").touch()
    assert "the outcome of 'wait' is unknown" in site.refusal()


@pytest.mark.long
def test_a_cancelled_module_is_named_and_notifies_without_a_question(site):
    site.pyplay.write({"library/slow": f"#!/bin/sh\ntouch waiting; {shell_wait('go')}; echo {{}}"})
    site.write(play({"slow": None, "notify": "restart"}))
    with site.waiting("-l", "a") as process:
        process.terminate()
        process.communicate()
    assert "a: 'slow' was cancelled; the task would run again" in site.resume().err
    assert site.log() == {"a": ["restart"]}


@pytest.mark.long
def test_an_interrupt_leaves_only_the_running_item_in_doubt(linked):
    command = f"echo a {{{{ item }}}} >> log; test {{{{ item }}}} != 3 || {{ touch waiting; {shell_wait('go')}; }}"
    loop = {"name": "loop", "shell": {"cmd": command + "; test {{ item }} != 1", "chdir": str(linked.root)}}
    linked.write(play({**loop, "loop": [1, 2, 3, 4, 5], "ignore_errors": True}))
    with linked.waiting() as process:
        assert wait_until(lambda: "(item=2)" in process.stdout.readline())
        os.kill(process.pid, signal.SIGTERM)
        process.communicate()
    assert linked.log() == {"a": ["1", "2", "3"]}
    assert "the command of 'loop' (the item '3') was cancelled" in linked.refusal()
    linked.resume("--auto-approve")
    assert linked.log() == {"a": ["3", "4", "5"]}
