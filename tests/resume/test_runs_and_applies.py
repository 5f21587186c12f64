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
