"""The runs of one command share their workers, logins and Runners, and nothing else."""

from __future__ import annotations

import asyncio
import json
import sys
from typing import Any

import pytest
from emulated_terminal import EmulatedTerminal
from hosts import drive, embedded
from starts import path_with_pyplay

pytestmark = pytest.mark.long

WHERE = "-ifleet/inventory.ini", "site.yml"
COPY = {"copy": {"dest": "~/conf", "content": "x"}}


def play(*tasks: dict[str, Any], hosts: str = "all") -> dict[str, Any]:
    return {"hosts": hosts, "gather_facts": False, "tasks": list(tasks)}


def on_hosts(pyplay: Any, plays: list[dict[str, Any]], check: Any, count: int = 1) -> None:
    """Call `check` with the hosts, in a thread. Its second argument runs a coroutine in their event loop."""

    async def with_hosts() -> None:
        loop = asyncio.get_running_loop()
        async with embedded(pyplay.root, count) as (fleet, _):
            pyplay.write({"site.yml": json.dumps(plays)})
            await asyncio.to_thread(
                check, fleet.hosts, lambda work: asyncio.run_coroutine_threadsafe(work, loop).result()
            )

    drive(with_hosts(), 180)


def succeed(pyplay: Any, *words: str) -> None:
    done = pyplay(*words, *WHERE, "--auto-approve")
    assert done.code == 0, done.out + done.err


def take_counts(host: Any) -> tuple[int, int]:
    """Return how many logins and Runners `host` has had since the last call."""
    counts = host.logins, sum("marshal" in command for command in host.commands)
    host.logins, host.commands = 0, []
    return counts


@pytest.mark.full
def test_a_command_starts_one_runner_on_each_host(pyplay: Any) -> None:
    def check(hosts: Any, _: Any) -> None:
        succeed(pyplay, "apply")
        assert list(map(take_counts, hosts)) == [(2, 1)] * 2  # the second login is the test after a change
        succeed(pyplay, "undo", "last")
        assert list(map(take_counts, hosts)) == [(2, 1)] * 2
        assert not any((host.home / "conf").exists() for host in hosts)

    on_hosts(pyplay, [play(COPY)], check, 2)


@pytest.mark.parametrize("is_discovered", [False, True])
def test_the_login_test_notices_that_python_is_gone(pyplay: Any, *, is_discovered: bool) -> None:
    python = pyplay.root / "python3"
    python.symlink_to(sys.executable)
    name = "ansible_interpreter_python_fallback" if is_discovered else "ansible_python_interpreter"
    removal = play({"file": {"path": str(python), "state": "absent"}})

    def check(*_: Any) -> None:
        done = pyplay("apply", *WHERE, "--auto-approve")
        # Discovery finds another Python.
        assert ("no working Python" in done.out + done.err) != is_discovered, done.out + done.err

    on_hosts(pyplay, [removal | {"vars": {name: [str(python)] if is_discovered else str(python)}}], check)


def test_a_host_that_is_first_used_after_a_change_gets_a_new_login(pyplay: Any) -> None:
    def check(hosts: Any, _: Any) -> None:
        pyplay.environ["PYPLAY_LEDGER"] = "never"  # it would know both as one machine, and compare them at the start
        succeed(pyplay, "apply", "--on-lockout", "ignore")
        assert list(map(take_counts, hosts)) == [(1, 1), (2, 2)]

    on_hosts(pyplay, [play(COPY, hosts="e1"), play(COPY, hosts="e2")], check, 2)


def test_a_connection_that_drops_before_the_approval_is_opened_again(pyplay: Any) -> None:
    def check(hosts: Any, run: Any) -> None:
        environ = pyplay.environ | {"PATH": path_with_pyplay()}
        with EmulatedTerminal(["pyplay", "apply", *WHERE], pyplay.root, environ) as terminal:
            terminal.wait_for("Type 'yes'")
            run(hosts[0].stop())
            run(hosts[0].listen())
            terminal.type("yes\n")
            code, screen = terminal.finish()
        assert code == 0, screen
        assert (hosts[0].home / "conf").read_text() == "x"

    on_hosts(pyplay, [play(COPY)], check)


def test_the_apply_has_neither_the_variables_nor_the_check_mode_of_its_plan(pyplay: Any) -> None:
    before = "{{ later is defined }} {{ made is defined }} {{ ansible_facts | length }} {{ ansible_check_mode }}"
    tasks = (
        {"copy": {"dest": "seen", "content": before}, "register": "made"},
        {"set_fact": {"later": 1, "cacheable": True}},
    )
    pyplay.write({"site.yml": json.dumps([play(*tasks, hosts="localhost")])})
    done = pyplay("apply", "site.yml", "--auto-approve")
    assert done.code == 0, done.out + done.err
    assert (pyplay.root / "seen").read_text() == "False False 0 False"


def test_the_apply_has_no_state_of_the_plugins_of_its_plan(pyplay: Any) -> None:
    plugin = """
        import builtins

        def count(_):
            builtins.calls = getattr(builtins, "calls", 0) + 1
            return builtins.calls

        class FilterModule:
            def filters(self):
                return {"count_calls": count}
    """
    task = {"copy": {"dest": "seen", "content": "call {{ inventory_hostname | count_calls }}"}}
    pyplay.write({"site.yml": json.dumps([play(task, hosts="localhost")]), "filter_plugins/count.py": plugin})
    done = pyplay("apply", "site.yml", "--auto-approve")
    assert done.code == 0, done.out + done.err
    assert (pyplay.root / "seen").read_text() == "call 1"
