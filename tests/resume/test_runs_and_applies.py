"""Plain runs and applies see what the other has left or done."""

from __future__ import annotations

import pytest
from stopping_site import RUN, gate, play, say

pytestmark = pytest.mark.long
PLAIN, APPLY = (*RUN, "--run-pending-handlers"), ("apply", "--auto-approve", *RUN)
CONFIGURE = {"copy": {"dest": "{{ playbook_dir }}/conf", "content": "{{ release | d(1) }}"}, "notify": "restart"}


@pytest.mark.gate_cases("run first-apply")
@pytest.mark.parametrize("ledger", ["apply", "never"])
@pytest.mark.parametrize(("first", "second"), [(PLAIN, APPLY), (APPLY, PLAIN)], ids=["run first", "apply first"])
def test_a_pending_handler_runs_once_whoever_comes_next(site, first, second, ledger):
    site.pyplay.environ["PYPLAY_LEDGER"] = ledger
    site.write(play(CONFIGURE, gate(), hosts="a"))
    (site.root / "broken-a").touch()
    assert site.pyplay(*first).code == 2
    site.mend()
    assert "left the handler 'restart' pending on a" in site.pyplay(*RUN).err
    assert "pending handlers: restart" in site.pyplay("status", "-i", "hosts").out
    assert (site.pyplay(*second).code, site.log()) == (0, {"a": ["restart"]})
    assert "pending" not in site.pyplay("status", "-i", "hosts").out
    assert (site.pyplay(*first).code, site.log()) == (0, {})


def test_resume_asks_after_a_colleagues_apply(site):
    site.stop(play(CONFIGURE, gate(), hosts="a"))
    assert site.pyplay(*APPLY, "-e", "release=2", XDG_STATE_HOME=str(site.root / "colleague")).code == 0
    site.log()
    assert "a: was changed by the later run" in site.refusal()


@pytest.mark.parametrize("command", [PLAIN, APPLY], ids=["run", "apply"])
def test_only_handlers_see_the_change_that_has_left_them_pending(site, command):
    tasks = [CONFIGURE | {"register": "conf"}, gate(), {"meta": "flush_handlers"}]
    tasks.append({"command": "touch {{ playbook_dir }}/ran-task", "when": "conf is changed"})
    handlers = [
        {"name": name, "listen": "restart", "command": "touch {{ playbook_dir }}/ran-" + name, "when": condition}
        for name, condition in [("due", "conf is changed"), ("off", False)]
    ]
    site.write(play(*tasks, hosts="a") | {"handlers": handlers})
    (site.root / "broken-a").touch()
    assert site.pyplay(*command).code == 2
    site.mend()
    done = site.pyplay(*command)
    assert (done.code, [path.name for path in site.root.glob("ran-*")]) == (0, ["ran-due"]), done
    assert "the pending handler 'off' was skipped on a" in done.err
    assert done.err.count("the pending handler") == 1


def test_a_handler_sees_the_change_of_a_task_that_resume_repeats(site):
    handler = {"name": "restart", "command": "touch {{ playbook_dir }}/ran", "when": "conf is changed"}
    site.stop(play(CONFIGURE | {"name": "Configure", "register": "conf"}, gate(), hosts="a") | {"handlers": [handler]})
    done = site.pyplay("resume", "--from", "Configure")
    assert (done.code, (site.root / "ran").exists()) == (0, True), done


def status(site):
    return site.pyplay("status", *RUN, "-l", "a").out


def test_a_run_tells_the_status_of_the_handlers_of_a_lost_job(site):
    site.write(play(CONFIGURE, {"command": "false"}, hosts="a"))
    assert site.pyplay(*APPLY, XDG_STATE_HOME=str(site.root / "job")).code == 2
    site.write(play(CONFIGURE, hosts="a"))
    assert (site.pyplay(*RUN).code, "pending handlers: restart" in status(site)) == (0, True)
    assert (site.pyplay(*APPLY).code, "pending" in status(site)) == (0, False)


@pytest.mark.parametrize(("name", "log"), [("restart", {"a": ["restart"]}), ("renamed", {})])
def test_anybody_can_end_a_pending_handler_that_the_status_shows(site, name, log):
    site.stop(play(CONFIGURE, gate(), hosts="a"), CI_JOB_URL="https://ci.example/7", GITLAB_USER_LOGIN="ada")
    for path in site.files("pending-handlers"):  # a colleague shares only the history
        path.unlink()
    site.write(play(CONFIGURE | {"notify": name}, hosts="a", handlers=[say(name)]))
    assert "Handlers that stay pending" in site.pyplay("status", *RUN, "--retire").out
    site.pyplay(*RUN)
    assert "pending handlers: restart (reported by ada)" in status(site)
    done = site.pyplay(*PLAIN)
    assert (site.log(), "is no longer tracked" in done.err, "pending" in status(site)) == (log, not log, False)


def with_handler(text, *tasks):
    return play(*tasks, name=text, hosts="a", handlers=[say(text) | {"name": "restart"}])


def test_a_handler_of_another_play_does_not_stand_in_for_a_pending_one(site):
    site.stop(with_handler("first", CONFIGURE, gate()), with_handler("second", say("x", notify="restart")))
    site.pyplay(*RUN)
    assert (site.log(), "pending handlers: restart" in status(site)) == ({"a": ["x", "second"]}, True)
    site.pyplay(*PLAIN)
    assert (site.log(), "pending" in status(site)) == ({"a": ["first", "x", "second"]}, False)


@pytest.mark.gate_cases("a-a-run", "a--run")
@pytest.mark.parametrize("command", [PLAIN, APPLY], ids=["run", "apply"])
@pytest.mark.parametrize(("before", "after"), [("a", "a"), ("a", ""), ("", "b")])
def test_a_pending_handler_runs_in_its_own_play(site, command, before, after):
    def write(hosts):
        site.write(*(with_handler("other") | {"hosts": host} for host in hosts), with_handler("own", CONFIGURE, gate()))

    write(before)
    (site.root / "broken-a").touch()
    assert site.pyplay(*command).code == 2
    site.mend()
    write(after)
    assert (site.pyplay(*command).code, site.log(), "pending" in status(site)) == (0, {"a": ["own"]}, False)
