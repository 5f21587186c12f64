"""A plan that a failure ends early names the hosts that it has not reached."""

import json

import pytest

WORDS = "-i", "a,b,c", "-c", "local"
FAIL = {"fail": {}, "when": "inventory_hostname == 'a'"}
COPY = {"copy": {"dest": "{{ inventory_hostname }}", "content": "new"}}
NOTHING = {"stat": {"path": "/"}}


def play(hosts, *tasks, **keywords):
    return {"hosts": hosts, "gather_facts": False, "tasks": tasks, **keywords}


@pytest.mark.parametrize(
    ("plays", "unreached", "summary"),
    [
        pytest.param(
            [play("all", FAIL, COPY, serial=1)],
            ["b", "c"],
            "No plan was made: 1 host failed, 2 hosts not reached.",
            id="serial",
        ),
        pytest.param(
            [play("all", FAIL, COPY, serial=2, max_fail_percentage=10)],
            ["c"],
            "No plan was made: 2 hosts failed, 1 host not reached.",
            id="max_fail_percentage",
        ),
        pytest.param(
            [play("a,b", FAIL, any_errors_fatal=True), play("{{ missing }}", COPY)],
            ["c"],
            "No plan was made: 2 hosts failed, 1 host not reached.",
            id="any_errors_fatal, and a pattern that is not known",
        ),
        pytest.param(
            [play("b", NOTHING), play("a", FAIL), play("{{ 'b' }},c", COPY)],
            ["b", "c"],
            "Plan for 1 host: no changes. "
            "Not planned: 1 host failed, 1 host not reached, 1 host not reached in later plays.",
            id="later plays",
        ),
        pytest.param(
            [play("all", FAIL, {"meta": "end_play"}, serial=2), play("b", COPY)],
            None,
            "Plan for 2 hosts: 1 to create. Not planned: 1 host failed.",
            id="the run goes on",
        ),
    ],
)
def test_hosts_that_the_plan_has_not_reached(pyplay, plays, unreached, summary):
    pyplay.write({"site.yml": json.dumps(plays)})
    planned = pyplay("plan", *WORDS, "site.yml", "-o", "saved")
    assert (planned.code, summary in planned.out.splitlines()) == (1, True), planned.out
    assert json.loads(pyplay("show", "saved", "--json").out).get("unreached") == unreached


@pytest.mark.long
def test_markdown_and_apply_name_them_too(pyplay):
    pyplay.write({"site.yml": json.dumps([play("a,b", FAIL, COPY, serial=1)])})
    summary = "No plan was made: 1 host failed, 1 host not reached."
    markdown = pyplay("plan", *WORDS, "site.yml", "--format", "markdown").out
    assert markdown.startswith(f"**{summary}**")
    assert "<code>b</code>" in markdown
    applied = pyplay("apply", *WORDS, "site.yml", "--auto-approve")
    assert f"{summary}\nNo host could be planned, so the apply will not change any host." in applied.out
    assert applied.code
    assert not (pyplay.root / "b").exists()


@pytest.mark.long
def test_an_apply_goes_on_for_the_planned_hosts(pyplay):
    pyplay.write({"site.yml": json.dumps([play("a,b", {"fail": {}, "when": "inventory_hostname == 'a'"}, COPY)])})
    applied = pyplay("apply", *WORDS, "site.yml", "--auto-approve")
    assert "The apply continues, but will not change hosts that could not be planned" in applied.out
    assert (pyplay.root / "b").exists()


@pytest.mark.parametrize("task", ["raw: 'true'", "script: run.sh"])
def test_a_host_that_is_down_is_unreachable_also_for_a_task_without_a_module(pyplay, task):
    pyplay.write({"site.yml": f"[{{hosts: all, gather_facts: false, tasks: [{task}]}}]", "run.sh": "true"})
    planned = pyplay("plan", "-i", "127.0.0.1:1,", "site.yml")
    assert (planned.code, "1 host unreachable" in planned.out) == (1, True)
