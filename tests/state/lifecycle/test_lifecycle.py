"""Lifecycle rules in plain runs, plans and applies."""

from __future__ import annotations

import json
from typing import Any

import pytest

RUN, APPLY = ("site.yml",), ("apply", "--auto-approve", "site.yml")
BOTH = pytest.mark.parametrize("words", [RUN, APPLY], ids=["run", "apply"])


def run(pyplay: Any, words: tuple[str, ...], *tasks: dict[str, Any], code: int = 0) -> str:
    play = {"hosts": "localhost", "gather_facts": False, "vars": {"d": str(pyplay.root)}, "tasks": tasks}
    pyplay.write({"site.yml": json.dumps([play], indent=1)})
    done = pyplay(*words)
    assert done.code == code, done.out + done.err
    return done.out + done.err


def copy(name: str, content: str = "x", mode: str = "0644", **rules: Any) -> dict[str, Any]:
    return {"name": name, "copy": {"dest": "{{ d }}/" + name, "content": content, "mode": mode}, "lifecycle": rules}


def logs(event: str, text: str, **more: Any) -> dict[str, Any]:
    return {"events": [event], "actions": [{"shell": f"echo {text} >> {{{{ d }}}}/log"}], **more}


def test_mistakes_are_reported_together_with_their_locations(pyplay: Any) -> None:
    mistakes = {
        "did you mean 'prevent_destroy'": {"prevent_destory": True},
        "takes true or false": {"destroy": "perhaps"},
        "'become' is a task keyword": {"ignore_changes": ["become"]},
        "needs 'error_message'": {"precondition": [{"condition": "true"}]},
        "did you mean 'after_create'": {"action_trigger": [logs("after_creat", "")]},
        "can taint": {"action_trigger": logs("before_update", "", on_failure="taint")},
        "takes tasks": {"replace_triggered_by": [1]},
        "cannot use debug": {"action_trigger": {"events": "after_destroy", "actions": [{"debug": {}}]}},
    }
    said = run(pyplay, RUN, *(copy("f", **rules) for rules in mistakes.values()), code=4)
    assert [text for text in mistakes if text not in said] == []
    assert said.count("site.yml:") == len(mistakes)


@pytest.mark.long
@pytest.mark.parametrize(("words", "code"), [(RUN, 2), (("plan", "site.yml"), 1)])
def test_a_precondition_is_checked_per_item_before_the_arguments(
    pyplay: Any, words: tuple[str, ...], code: int
) -> None:
    check = {"condition": "item > 0", "error_message": "No {{ item }}."}
    said = run(pyplay, words, copy("f", "{{ 1 / item }}", precondition=[check]) | {"loop": [1, 0]}, code=code)
    assert "The precondition `item > 0` failed: item is 0. No 0." in said


@pytest.mark.long
@BOTH
def test_a_postcondition_sees_the_result(pyplay: Any, words: tuple[str, ...]) -> None:
    rules = {"postcondition": [{"condition": "self.mode == '0600'", "error_message": "Too open."}]}
    block = {"block": [copy("own", postcondition=[]), copy("f", mode="0777")], "vars": {"pyplay_lifecycle": rules}}
    assert "self.mode is '0777'. Too open." in run(pyplay, words, block, code=2)
    shown = pyplay("ledger", "show", f"localhost:path:{pyplay.root}/f").out
    assert ("tainted" in pyplay("ledger", "list").out) == ("fail" in shown) == (words == APPLY)
    assert "self.mode" not in shown


@pytest.mark.long
@BOTH
def test_ignored_options_count_only_at_creation(pyplay: Any, words: tuple[str, ...]) -> None:
    names = ("content", "mode", "all")
    run(pyplay, words, *(copy(name, "1", "0644", ignore_changes=[name]) for name in names))
    if words == APPLY:
        (pyplay.root / "mode").chmod(0o640)
        assert json.loads(pyplay("drift", "--json").out)["totals"]["drifted"] == 0
        (pyplay.root / "mode").chmod(0o644)
    run(pyplay, words, *(copy(name, "2", "0600", ignore_changes=[name]) for name in names))
    states = [(path.read_text(), path.stat().st_mode & 0o777) for path in map(pyplay.root.joinpath, names)]
    assert states == [("1", 0o600), ("2", 0o644), ("1", 0o644)]


@pytest.mark.long
def test_an_ignored_required_option_keeps_the_applied_value(pyplay: Any) -> None:
    for line in ("a=1", "a=2"):
        args = {"path": "{{ d }}/f", "regexp": "^a=", "line": line, "create": True}
        run(pyplay, APPLY, {"name": "a", "lineinfile": args, "lifecycle": {"ignore_changes": "line"}})
    assert (pyplay.root / "f").read_text() == "a=1\n"


@pytest.mark.long
@pytest.mark.gate_cases("run")
@BOTH
def test_triggers_run_in_order_on_their_events(pyplay: Any, words: tuple[str, ...]) -> None:
    triggers = [
        logs("after_create", "made {{ self.size }}"),
        logs("before_create", "making"),
        logs("before_update", "was $(cat {{ d }}/f)"),
        logs("after_update", "never", condition="1 > 2"),
        {"events": "after_update", "actions": [{"command": "false"}], "on_failure": "continue"},
    ]
    for content in ("a", "a", "bb"):
        assert "Not applied on localhost: shell" not in run(pyplay, words, copy("f", content, action_trigger=triggers))
    assert (pyplay.root / "log").read_text().splitlines() == ["making", "made 1", "was a"]


@pytest.mark.long
@pytest.mark.full
def test_a_tainted_resource_is_applied_again_once(pyplay: Any) -> None:
    failing = {"events": "after_create", "actions": [{"command": "false"}], "on_failure": "taint"}
    run(pyplay, APPLY, copy("f", action_trigger=[failing]), code=2)
    for _ in range(2):
        run(pyplay, APPLY, copy("f", action_trigger=[logs("after_create", "again")]))
    assert (pyplay.root / "log").read_text() == "again\n"


@pytest.mark.long
@pytest.mark.full
def test_protection_outlasts_its_task(pyplay: Any) -> None:
    prune = (*APPLY, "--prune")
    run(pyplay, APPLY, copy("data", prevent_destroy="{{ 1 < 2 }}"), copy("left", destroy=False), copy("stays"))
    assert "prevent_destroy" in run(pyplay, prune, copy("stays"), code=1)
    assert "prevent_destroy" in run(pyplay, APPLY, {"file": {"path": "{{ d }}/data", "state": "absent"}}, code=1)
    run(pyplay, APPLY, copy("data", prevent_destroy=False), copy("stays"))
    run(pyplay, prune, copy("stays"))
    assert [(pyplay.root / name).exists() for name in ("data", "left")] == [False, True]


@pytest.mark.long
def test_conditions_on_reads_and_values_show_place_operands_and_message(pyplay: Any) -> None:
    checks = {
        "image.architecture == 'x86_64'": "image.architecture is 'arm64'",
        "stage != 'prod' or compliant": "stage is 'prod', compliant is false",
        "self.stat.path == ''": "self.stat.path is '/'",
        "self.stat.islnk": "self.stat.islnk is false",
        "self.stat.mode is match('^[A-Za-z0-9]{16,}$')": "self.stat.mode is '0",
    }
    passes = {"condition": True, "error_message": "Never."}
    rules = (
        {"postcondition" if "self" in each else "precondition": [passes, {"condition": each, "error_message": "No."}]}
        for each in checks
    )
    variables = {"image": {"architecture": "arm64"}, "stage": "prod", "compliant": False}
    tasks = [{"stat": {"path": "/"}, "lifecycle": each} for each in rules]
    said = run(
        pyplay, RUN, {"block": tasks[:-1], "ignore_errors": True, "vars": variables}, tasks[-1], copy("f"), code=2
    )
    assert [text for text in checks.values() if text not in said] == []
    lines = (pyplay.root / "site.yml").read_text().splitlines()
    assert f"site.yml:{next(n for n, line in enumerate(lines, 1) if 'is match' in line)}:" in said
    assert not (pyplay.root / "f").exists()


def test_rules_that_would_have_no_effect_are_reported(pyplay: Any) -> None:
    rules = {"prevent_destroy": True}
    tasks = [{"command": "true", "lifecycle": rules}, {"block": [{"shell": "true"}], "lifecycle": rules}]
    play = {"hosts": "localhost", "vars": {"pyplay_lifecycle": rules}, "tasks": tasks}
    pyplay.write({"site.yml": json.dumps([play], indent=1), "roles/r/tasks/main.yml": "[]"})
    said = pyplay("site.yml", "--syntax-check").err
    assert (said.count("manages no resource"), said.count("has no meaning on a play")) == (1, 1)
    pyplay.write({"site.yml": json.dumps([{"hosts": "localhost", "roles": [{"role": "r", "lifecycle": rules}]}])})
    assert "only a role parameter" in pyplay("site.yml", "--syntax-check").err


@pytest.mark.parametrize(
    ("name", "meant"),
    [
        ("pyplay_lifecyle", "pyplay_lifecycle"),
        ("pyply_lifecycle", "pyplay_lifecycle"),
        ("pyplay_depend_on", "pyplay_depends_on"),
        ("lifecycle", "pyplay_lifecycle"),
        ("pyplay_lifecycle", ""),
        ("play_lifecycle", ""),
        ("deploy_lifecycle", ""),
        ("pyplay_dir", ""),
    ],
)
def test_a_mistyped_variable_of_rules_gets_a_warning(pyplay: Any, name: str, meant: str) -> None:
    task = f"  - file: {{path: f, state: touch}}\n    vars:\n      {name}: {{prevent_destroy: true}}\n"
    pyplay.write({"site.yml": f"- hosts: localhost\n  gather_facts: false\n  tasks:\n{task}"})
    done = pyplay("site.yml")
    assert (done.code, done.err.count("warning[mistyped-variable]")) == (0, bool(meant))
    assert ("site.yml:6:7" in done.err and f"did you mean {meant!r}?" in done.err) == bool(meant)


@pytest.mark.long
def test_protection_holds_at_every_level_and_for_every_kind_of_removal(pyplay: Any) -> None:
    def protects(name: str) -> dict[str, Any]:
        return {"vars": {"n": name, "pyplay_lifecycle": {"prevent_destroy": True}}}

    names = ("import_role", "include_role", "entry", "dropped")
    pyplay.write({"roles/r/tasks/main.yml": json.dumps([copy("{{ n }}")]), "ansible.cfg": "[pyplay]\nledger = always"})
    pyplay.write({"roles/outer/meta/main.yml": json.dumps({"dependencies": [{"role": "r", **protects("entry")}]})})
    roles = ({name: {"name": "r"}, **protects(name)} for name in names[:2])
    run(pyplay, RUN, *roles, {"import_role": {"name": "outer"}}, copy("dropped", prevent_destroy=True))
    run(pyplay, RUN, copy("dropped"))
    removes = {"file": {"path": "{{ d }}/{{ item }}", "state": "absent"}, "loop": names}
    links = {"file": {"path": "{{ d }}/{{ item }}", "state": "link", "src": "/", "force": True}, "loop": names}
    acts = copy("new", action_trigger={"events": "after_create", "actions": [removes]})
    run(pyplay, RUN, {"block": [removes, links, acts], "ignore_errors": True})
    assert run(pyplay, APPLY, links, code=1).count("would replace it") == len(names)
    assert [name for name in names if not (pyplay.root / name).is_file()] == []


@pytest.mark.long
def test_ignore_changes_handles_aliases_async_and_unknown_options(pyplay: Any) -> None:
    (pyplay.root / "job").mkdir(0o700)
    job = {"file": {"path": "{{ d }}/job", "mode": "0755"}, "async": 60, "lifecycle": {"ignore_changes": "mode"}}
    for line in ("a=1", "a=2"):
        args = {"path": "{{ d }}/f", "regexp": "^a=", "value": line, "create": True}
        alias = {"name": "a", "lineinfile": args, "lifecycle": {"ignore_changes": "line"}}
        said = run(pyplay, APPLY, alias, job, copy("g", ignore_changes="permissions") | {"ignore_errors": True})
        assert "names an unknown option of copy: 'permissions'" in said
    assert (pyplay.root / "f").read_text() == "a=1\n"
