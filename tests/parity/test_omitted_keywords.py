"""Keywords that render to `omit`: a task inherits the enclosing value, a play has the default, as in ansible-core."""

from __future__ import annotations

import sys
from typing import TYPE_CHECKING, Any

import pytest
from projects import differences, needs_oracle, play, run, run_both

from pyplay.language.playbook import keywords

if TYPE_CHECKING:
    from pathlib import Path

pytestmark = [pytest.mark.parity, needs_oracle]

OMIT = "{{ omit }}"
AROUND: dict[str, Any] = {
    "become": False, "become_user": "root", "become_method": "sudo", "ignore_errors": True, "no_log": True, "check_mode": True,
    "diff": True, "connection": "local", "timeout": 30, "remote_user": "outer", "environment": {"FOO": "outer"},
    "ignore_unreachable": True, "delegate_to": "a",
}  # fmt: skip
OF_TASKS = (
    "args",
    "async",
    "become",
    "become_user",
    "become_method",
    "connection",
    "delegate_to",
    "environment",
    "name",
    "remote_user",
)
OF_PLAYS = (
    "become_user", "become_method", "connection", "environment", "force_handlers", "gather_facts",
    "max_fail_percentage", "name", "order", "remote_user", "serial", "strategy",
)  # fmt: skip
SHOWS = {"command": "sh -c 'echo FOO=$FOO'", "changed_when": False, "register": "r"}


def test_a_task_inherits_an_omitted_keyword(tmp_path: Path) -> None:
    tasks: list[Any] = []
    for keyword in OF_TASKS:
        tasks += [{**SHOWS, keyword: OMIT}, {"debug": {"var": "r.stdout"}}]
    for keyword, value in AROUND.items():
        inner = [
            {**SHOWS, keyword: OMIT},
            {"command": "false" if keyword == "ignore_errors" else "true", keyword: OMIT},
        ]
        tasks.append({"block": inner, keyword: value})
        tasks.append({"debug": {"msg": [keyword, "{{ r.stdout | default('no stdout') }}"]}})
    assert not differences(*run_both({"site.yml": [play(*tasks)]}, tmp_path))


def test_a_play_has_the_default_of_an_omitted_keyword(tmp_path: Path) -> None:
    plays = [{**play(SHOWS, {"command": "true", "notify": "h"}), "handlers": [{"name": "h", "debug": {"msg": "h"}}], keyword: OMIT}
             for keyword in OF_PLAYS]  # fmt: skip
    assert not differences(*run_both({"site.yml": plays}, tmp_path))


def test_every_keyword_on_every_level_may_be_omitted(tmp_path: Path) -> None:
    """This goes beyond ansible-core, which fails for most non-string keywords on blocks and roles."""
    names = {*AROUND, *OF_TASKS, *OF_PLAYS} - {"name", "gather_facts"}
    names |= {"any_errors_fatal", "become_exe", "become_flags", "debugger", "delay", "delegate_facts", "fact_path"}
    names |= {
        "notify",
        "gather_subset",
        "gather_timeout",
        "poll",
        "port",
        "retries",
        "run_once",
        "throttle",
        "validate_argspec",
    }

    def outcome(omitted: set[str], control: set[str]) -> Any:
        def on(level: Any) -> dict[str, str]:
            return dict.fromkeys(omitted & keywords.keywords_of(level).keys(), OMIT)

        task = {"debug": {}, "changed_when": True, "loop": [1, 2], "loop_control": dict.fromkeys(control, OMIT)}
        repeated = {"retries": 0, "block": [task], **on(keywords.BLOCK)}  # the recap counts it, like an include
        block = {key: value for key, value in repeated.items() if key not in ("retries", "delay")}
        tasks = [task, {**task, **on(keywords.TASK)}, block, {"import_tasks": "repeated.yml"}]
        plays = [play(*tasks, roles=[{"role": "r", **on(keywords.ROLE)}]), play(task, **on(keywords.PLAY))]
        files = {"site.yml": plays, "roles/r/tasks/main.yml": [task], "repeated.yml": [repeated]}
        return run([sys.executable, "-m", "pyplay"], files, tmp_path, ())

    plain = outcome(set(), set())
    assert plain.code == 0
    assert not differences(
        plain, outcome(names, {"label", "pause", "extended", "extended_allitems", "index_var", "loop_var"})
    )
