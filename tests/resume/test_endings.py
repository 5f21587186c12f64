"""However a run is ended from outside, the history and the checkpoint say the same."""

import json
import signal

import pytest
from emulated_terminal import EmulatedTerminal
from starts import PYPLAY
from stopping_site import RUN, play, say
from waiting import shell_wait, wait_until

WAIT = {"name": "wait", "shell": f"touch waiting; {shell_wait('go')}"}


def check_both_say_interrupted(site, changes):
    (stopped,) = json.loads(site.resume("--list", "--json").out)
    run = json.loads(site.pyplay("runs", "show", "--json").out)
    assert (run["id"], run["outcome"]) == (stopped["id"], "interrupted")
    assert stopped["hosts"] == {"a": "interrupted at 'wait'"}
    assert [(each["host"], each["task"], each["status"]) for each in run["failures"]] == [("a", "wait", "interrupted")]
    assert [each["task"] for each in run["changes"]] == changes


@pytest.mark.long
@pytest.mark.parametrize("numbers", [(signal.SIGTERM, signal.SIGTERM), (signal.SIGTERM, signal.SIGHUP)])
def test_signals_at_once_are_one_request(site, numbers):
    site.write(play(say("one"), WAIT))
    with site.waiting("-l", "a") as process:
        for number in numbers:
            process.send_signal(number)
        process.communicate()
    check_both_say_interrupted(site, ["one"])


@pytest.mark.long
def test_a_terminal_that_is_closed(site):
    site.write(play(say("one"), WAIT))
    with EmulatedTerminal([*PYPLAY, *RUN, "-l", "a"], site.root, site.pyplay.environ) as terminal:
        assert wait_until(lambda: terminal.text is not None and (site.root / "waiting").exists())
    (site.root / "go").touch()
    check_both_say_interrupted(site, ["one"])


@pytest.mark.long
def test_ctrl_c_that_also_ends_the_reader_of_the_output(site):
    site.write(play(say("one"), WAIT))
    with site.waiting("-l", "a") as process:
        process.stdout.close()
        process.stderr.close()
        process.send_signal(signal.SIGINT)
        assert process.wait() == 99
    check_both_say_interrupted(site, ["one"])


@pytest.mark.long
def test_a_reader_that_leaves(site):
    site.write(play({**WAIT, "name": "one"}, say("wait")))
    with site.waiting("-l", "a") as process:
        assert wait_until(lambda: "TASK [one]" in process.stdout.readline())
        process.stdout.close()
        (site.root / "go").touch()
        process.stderr.read()
    check_both_say_interrupted(site, ["one"])
