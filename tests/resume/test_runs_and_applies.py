"""Plain runs and applies see what the other has left or done."""

from __future__ import annotations

import pytest
from stopping_site import RUN, gate, play

pytestmark = pytest.mark.long
PLAIN, APPLY = (*RUN, "--run-pending-handlers"), ("apply", "--auto-approve", *RUN)
CONFIGURE = {"copy": {"dest": "{{ playbook_dir }}/conf", "content": "{{ release | d(1) }}"}, "notify": "restart"}


@pytest.mark.parametrize("ledger", ["apply", "never"])
@pytest.mark.parametrize(("first", "second"), [(PLAIN, APPLY), (APPLY, PLAIN)], ids=["run first", "apply first"])
def test_a_pending_handler_runs_once_whoever_comes_next(site, first, second, ledger):
    site.pyplay.environ["PYPLAY_LEDGER"] = ledger
    site.write(play(CONFIGURE, gate(), hosts="a"))
    (site.root / "broken-a").touch()
    assert site.pyplay(*first).code == 2
    site.mend()
    assert "left the handler 'restart' pending on a" in site.pyplay(*RUN).err
    assert "pending: restart" in site.pyplay("status", "-i", "hosts").out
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
    assert "the pending handler 'off' is skipped on a" in done.err
    assert done.err.count("the pending handler") == 1


def test_a_handler_sees_the_change_of_a_task_that_resume_repeats(site):
    handler = {"name": "restart", "command": "touch {{ playbook_dir }}/ran", "when": "conf is changed"}
    site.stop(play(CONFIGURE | {"name": "Configure", "register": "conf"}, gate(), hosts="a") | {"handlers": [handler]})
    done = site.pyplay("resume", "--from", "Configure")
    assert (done.code, (site.root / "ran").exists()) == (0, True), done
