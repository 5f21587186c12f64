"""`pyplay runs list`, `show`, `diff` and `changes`."""

from __future__ import annotations

import time

import pytest
from recorded_runs import record

HOUR = 3600


@pytest.fixture(autouse=True)
def _four_runs(state) -> None:
    def write(path, seconds):
        return {"status": "changed", "path": path, "seconds": seconds}

    now, broken = time.time(), {"status": "failed", "msg": "no \x1b[2Jspace"}
    first = {"Write": {"web1": write("/etc/app/a.conf", 2), "web2": "ok"}, "Old": {"web1": "ok"}}
    second = {"Write": {"web1": write("/etc/apparmor", 9), "web2": broken, "web3": "ok"}, "New": {"web1": "ok"}}
    record(state, "r-one", first, now - 30 * HOUR)
    record(state, "r-two", {"Ping": {"db": "unreachable"}}, now - 20 * HOUR, playbook="plays/db.yml")
    record(state, "r-three", {"Write": {"web1": write("/etc/app/a.conf", 50)}}, now - 10 * HOUR, check_mode=True)
    record(state, "r-four", second, now - HOUR)


@pytest.mark.parametrize(
    ("words", "expected"),
    [
        ("", "four three two one"),
        ("-n 2", "four three"),
        ("--host web2", "four one"),
        ("--host web*", "four three one"),
        ("--status failed", "four two"),
        ("--status unreachable", "two"),
        ("--status failed --host web1", ""),
        ("--status ok --host web1", "four three one"),
        ("--status changed --host web2", ""),
        ("--playbook db.yml", "two"),
        ("--playbook /ops/plays/db.yml", "two"),
        ("--playbook b.yml", ""),
        ("--since 1d --until 2h", "three two"),
        ("--until 2001-01-31T22:00", ""),
    ],
)
def test_list_filters_the_runs(runs, words, expected) -> None:
    assert [run["id"].removeprefix("r-") for run in runs("list", *words.split(), "--json")] == expected.split()


@pytest.mark.parametrize(
    ("name", "expected"), [("last", "r-four"), ("last~3", "r-one"), ("r-tw", "r-two"), ("ree", "r-three")]
)
def test_names_of_runs(runs, name, expected) -> None:
    assert runs("show", name, "--json")["id"] == expected


@pytest.mark.parametrize(
    ("words", "code", "message"),
    [
        ("show r-t", 1, "'r-t' matches 2 runs"),
        ("show last~4", 1, "no run 'last~4'"),
        ("diff last %", 1, "no run '%'"),
        ("list --since soon", 2, "expected an age"),
        ("list --status fine", 2, "'fine' is not one of"),
        ("changes", 2, "--host"),
        ("report -o /dev/null/report.html", 1, "cannot write /dev/null/report.html"),
    ],
)
def test_bad_input_is_an_error_with_a_message(runs, words, code, message) -> None:
    done = runs(*words.split())
    assert (done.code, done.out, message in done.err) == (code, "", True)


def test_show_has_failures_changes_and_usual_times(runs) -> None:
    text = runs("show").out
    assert text.startswith("Run r-four: failed (exit code 2)\n")
    assert "  failed: Write  [web2]\n      at /ops/site.yml:4\n      no \\x1b[2Jspace\n" in text
    assert "Changed\n  Write  [web1]\n      path /etc/apparmor\n" in text
    assert "  9.00s  usually 2.00s  Write  [web1]\n" in text  # the run in check mode does not count


def test_diff_shows_what_differs_between_two_runs(runs) -> None:
    assert runs("diff", "one", "four").out.partition("\n\n")[2].splitlines() == [
        "Run",
        "  outcome      ok -> failed",
        "  exit_code    0 -> 2",
        "  hosts added  web3",
        "",
        "Results",
        "  Write  [web1]: changed (path /etc/app/a.conf) -> changed (path /etc/apparmor)",
        "  Write  [web2]: ok -> failed",
        "  New  [web1]: not run -> ok",
        "  Old  [web1]: ok -> not run",
        "",
        "Times",
        "  2.00s -> 9.00s  Write",
    ]
    assert runs("diff", "one", "one").out.endswith("No differences.\n")
    assert runs("diff", "four", "one", "--json")["hosts_removed"] == ["web3"]


@pytest.mark.parametrize(
    ("path", "expected"),
    [("/etc", "four one"), ("/etc/app/", "one"), ("/etc/app/a.conf", "one"), ("*.conf", "one"), ("/var", "")],
)
def test_changes_are_found_by_host_path_and_time(runs, path, expected) -> None:
    changes = runs("changes", "--host", "web1", "--path", path, "--json")
    assert [change["run"].removeprefix("r-") for change in changes] == expected.split()


def test_changes_name_the_user_and_revision(runs) -> None:
    assert "web1  ada@desk  r-one   4f1c9a7e  path /etc/app/a.conf  Write\n" in runs("changes", "--host", "web1").out
