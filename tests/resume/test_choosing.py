"""Which run and which hosts go on: the default run, --check, --limit, --list and --discard."""

import json

import pytest
from stopping_site import gate, play, say
from waiting import shell_wait

from pyplay.cli.commands.completion import candidates

FIRST_HOST = "inventory_hostname == ansible_play_hosts[0]"


def listed(site):
    return json.loads(site.resume("--list", "--json").out)


@pytest.mark.long
def test_an_older_run_does_not_stand_in_for_one_that_cannot_be_resumed(site):
    site.stop(play(gate(), say("old")))
    (old,) = listed(site)
    site.write(play({"shell": f"touch waiting; {shell_wait('go')}"}), name="new.yml")
    with site.waiting("-l", "b", "new.yml") as process:
        site.log()
        assert "is still running" in site.refusal()
        process.kill()
        process.wait()
        site.resume("--discard")
        assert "was killed, and has no checkpoint" in site.refusal()
    site.resume(old["id"])
    assert site.log() == {"a": ["old"]}


@pytest.mark.long
def test_resuming_twice_does_not_take_an_older_run(site):
    site.stop(play(gate()), words=("-l", "a"))
    site.stop(play(gate()), broken="b", words=("-l", "b"))
    site.resume()
    (old,) = listed(site)
    refusal = site.refusal()
    assert "succeeded, so there is nothing to resume" in refusal
    assert f"pyplay resume {old['id']}" in refusal


@pytest.mark.long
@pytest.mark.parametrize("words", [("resume",), ("-i", "hosts", "site.yml")])
def test_resume_says_that_the_run_has_been_finished(site, words):
    site.stop(play(gate()))
    assert site.pyplay(*words).code == 0
    assert "succeeded, so there is nothing to resume" in site.refusal()


@pytest.mark.long
def test_the_success_of_another_playbook_does_not_finish_a_run(site):
    site.stop(play(gate()))
    site.resume("--discard")
    site.write(play({"debug": {}}), name="other.yml")
    assert site.pyplay("-i", "hosts", "other.yml").code == 0
    assert "has no checkpoint" in site.refusal()


@pytest.mark.long
def test_a_mistyped_playbook_does_not_displace_the_stopped_run(site):
    site.stop(play(gate(), say("old")))
    assert site.pyplay("-i", "hosts", "stie.yml").code == 1
    site.resume()
    assert site.log() == {"a": ["old"]}


@pytest.mark.long
def test_the_run_before_a_broken_playbook_is_offered(site):
    site.stop(play(gate()))
    (old,) = listed(site)
    site.pyplay.write({"broken.yml": "- ["})
    assert site.pyplay("-i", "hosts", "broken.yml").code == 4
    refusal = site.refusal()
    assert "ended with an error" in refusal
    assert f"pyplay resume {old['id']}" in refusal


@pytest.mark.long
def test_check_shows_the_places_and_touches_nothing(site):
    loop = {"name": "loop", "shell": "test {{ inventory_hostname }}{{ item }} != b2", "loop": [1, 2, 3]}
    site.stop(play(say("one", notify="restart"), gate(), loop))
    site.write(play(say("edited", name="one", notify="restart"), gate(), loop))
    before = {path: path.read_bytes() for path in site.state.rglob("*") if path.is_file()}
    shown = site.resume("--check").out
    assert "  a: would resume at 'gate'; pending handlers: restart\n" in shown
    assert "  b: would resume at 'loop', with 1 of 3 items left to run; pending handlers: restart\n" in shown
    assert "Resume would ask for confirmation:\n  a, b, c: 'one' already ran, but has changed" in shown
    assert (site.log(), {path: path.read_bytes() for path in site.state.rglob("*") if path.is_file()}) == ({}, before)


@pytest.mark.long
@pytest.mark.gate_cases("linear")
@pytest.mark.parametrize("strategy", ["linear", "free", "graph"])
def test_limit_keeps_the_other_hosts_for_later(site, strategy):
    first = play(say("one", notify="restart", register="out"), gate(), say("two-{{ out.rc }}"), strategy=strategy)
    site.stop(first, play(say("later"), name="second"), broken="ab")
    assert "--limit 'c' matches no unfinished host" in site.refusal("-l", "c")
    done = site.resume("-l", "b")
    assert site.log() == {"b": ["two-0", "restart", "later"]}
    assert "[a]" not in done.out
    assert "Unfinished hosts:\n  a: failed at 'gate'; pending handlers: restart\n" in done.err
    assert "Before resuming run" not in site.resume().err
    assert site.log() == {"a": ["two-0", "restart", "later"]}
    assert site.files("checkpoints") == site.files("pending-handlers") == []


@pytest.mark.long
def test_what_concerns_a_held_host_is_asked_when_it_goes_on(site):
    site.stop(play(say("{{ word | d(1) }}"), gate()), broken="ab")
    assert site.pyplay("adhoc", "-i", "hosts", "a", "-a", "true").code == 0
    site.pyplay.write({"host_vars/a.yml": "{ansible_host: elsewhere, word: 2}"})
    assert "Before resuming run" not in site.resume("-l", "b").err
    asked = site.refusal()
    assert all(
        words in asked
        for words in ("a: has different connection settings", "a: was changed by the later run", "(variable word)")
    )


@pytest.mark.long
def test_a_batch_whose_other_hosts_are_held_still_stops_the_run_when_it_fails(site):
    site.stop(play(gate(), say("two"), serial=2), broken="ab")
    (site.root / "broken-b").touch()
    assert (site.pyplay("resume", "-l", "b,c").code, site.log()) == (2, {})


@pytest.mark.long
def test_a_task_that_runs_once_is_not_repeated_for_a_held_host(site):
    site.stop(play({**gate(run_once=True), "shell": "test ! -e broken-a && echo o once >> log"}, say("two")))
    site.resume("-l", "b")
    site.resume()
    assert site.log() == {"o": ["once"], "a": ["two"], "b": ["two"], "c": ["two"]}


@pytest.mark.long
def test_checkpoints_are_listed_completed_and_discarded(site, monkeypatch):
    site.stop(play(gate()))
    (run,) = listed(site)
    assert (run["playbooks"], run["hosts"]) == (["site.yml"], {"a": "failed at 'gate'"})
    assert site.resume("--list").out == f"{run['id']}  site.yml in {run['directory']}\n  a: failed at 'gate'\n"
    monkeypatch.setenv("XDG_STATE_HOME", str(site.state.parent))
    assert candidates(["resume", ""]) == candidates(["runs", "diff", "last", "2"]) == [run["id"]]
    assert site.resume("--discard", "--check").out.startswith(f"Would discard {run['id']}")
    site.files("checkpoints")[0].write_text("damaged")
    assert "the file is damaged" in listed(site)[0]["error"]
    assert site.pyplay("resume", "--discard", "-l", "a").code == 2
    assert site.resume("--discard", run["id"]).out.startswith("Discarded")
    assert listed(site) == []


@pytest.mark.long
@pytest.mark.parametrize(
    "tasks",
    [
        [say("migrate", when=FIRST_HOST)],
        [say("migrate", when="is_first", vars={"is_first": f"{{{{ {FIRST_HOST} }}}}"})],
        [{"set_fact": {"leader": "{{ ansible_play_batch | first }}"}}, say("migrate", when="inventory_hostname == leader")],
        [{"set_fact": {"leads": True}, "when": FIRST_HOST}, say("migrate", when="leads | d(false)")],
        [{"include_tasks": "inner.yml"}],
    ],
)  # fmt: skip
def test_a_task_whose_condition_picked_another_host_needs_a_decision(site, tasks):
    site.write(say("migrate", when=FIRST_HOST), name="inner.yml")
    site.stop(play(gate(), *tasks))
    assert "a: 'migrate' may also run on this host, although its `when` condition already selected b" in site.refusal()


@pytest.mark.long
def test_a_condition_that_still_picks_the_same_host_needs_none(site):
    site.stop(
        play(gate(), say("migrate", when=FIRST_HOST), say("all", when="ansible_play_hosts | length > 1")), broken="b"
    )
    site.resume()
    assert site.log() == {"b": ["all"]}


@pytest.mark.long
def test_a_check_that_fails_again_on_an_old_value_offers_from(site):
    probe = {"name": "Probe it", "shell": "test -e broken-a && echo no || echo yes", "register": "out"}
    derived = {"set_fact": {"answer": "{{ out.stdout }}"}}
    stopped = site.stop(play(probe, derived, {"name": "check", "assert": {"that": "answer == 'yes'"}}, say("end")))
    assert "--from" not in stopped.err
    again = site.pyplay("resume")
    assert again.err.endswith(
        "old value of out, from before the run stopped. To refresh the value: pyplay resume --from 'Probe it'\n"
    )
    site.resume("--from", "Probe it", "-l", "a")
    assert site.log() == {"a": ["end"]}
