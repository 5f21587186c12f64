"""A prune repeats the tasks that read what it removes, leaves no dangling link, and names what commands leave."""

import json

import pytest
from prunes import apply, write

from pyplay.ledger.kinds.observed import Effect
from pyplay.state.plan.model.steps import Step, Verdict
from pyplay.state.recording.controller.effects import following_tasks
from pyplay.state.recording.worker.loop_items import _name_of
from pyplay.state.removal.common.readers import ChangedPaths, is_repeatable

long, full = pytest.mark.long, pytest.mark.full
T = "{{ playbook_dir }}/t"
LOOP = {"loop": "{{ people }}"}
PARTS = {"name": "Parts", "copy": {"dest": T + "/parts/{{ item }}", "content": "{{ item }}\n"}, **LOOP}
JOIN = {"name": "Join", "assemble": {"src": T + "/parts", "dest": T + "/out"}, "notify": "Load"}
LOAD = {"name": "Load", "shell": f"echo load $(cat {T}/out) >> {T}/log"}
LINK = {"name": "Link", "command": f"ln -s parts/{{{{ item }}}} {T}/{{{{ item }}}} creates={T}/{{{{ item }}}}", **LOOP}
ADD = {"name": "Add", "shell": f"echo {{{{ item }}}} >> {T}/logins", **LOOP}


def site(pyplay, people, *plays, watched=True):
    directory = pyplay.root / "t" if watched else ""
    pyplay.write({"t/parts/.keep": "", "ansible.cfg": f"[pyplay]\nwatched_directories = {directory}\n"})
    write(pyplay, *({"hosts": "localhost", "vars": {"people": people}} | play for play in plays))


def prune(pyplay, *words):
    return pyplay("apply", "site.yml", "-clocal", "--prune", "--auto-approve", *words)


def drop_bert(pyplay, *plays, **options):
    site(pyplay, ["anna", "bert"], *plays, **options)
    apply(pyplay)
    (pyplay.root / "t/log").write_text("")
    site(pyplay, ["anna"], *plays, **options)
    return prune(pyplay)


def read(pyplay, name):
    return (pyplay.root / "t" / name).read_text()


@pytest.mark.parametrize(
    ("action", "arguments", "reads", "repeats"),
    [
        ("find", {"paths": ["/etc"]}, True, True),
        ("find", {"paths": "/etc/other"}, False, True),
        ("stat", {"path": "/etc/app.d/bert"}, True, True),
        ("stat", {"path": "/etc/app.d"}, False, True),
        ("command", {"_raw_params": "ls /etc/app.d/"}, True, True),
        ("command", {"_raw_params": "/usr/bin/migrate /etc/app.d"}, True, False),
        ("shell", {"_raw_params": "cat /etc/app.d/* >/etc/app 2>/dev/null"}, True, True),
        ("shell", {"_raw_params": "cat /etc/app.d/* >> /etc/app"}, True, False),
        ("shell", {"_raw_params": "deploy /etc/app.d > /var/log/deploy"}, True, False),
        ("shell", {"_raw_params": "cat /etc/app.d/*.conf > /etc/app"}, False, True),
    ],
)
def test_which_steps_read_a_removed_path_and_which_may_run_twice(action, arguments, reads, repeats):
    paths = ChangedPaths()
    paths.add("web1", ["/etc/app.d/bert"])
    verdict = Verdict.READ if action in ("find", "stat") else Verdict.ACTION
    step = Step(address="", action=action, verdict=verdict, arguments=arguments)
    assert (paths.are_read_by("web1", step), paths.are_read_by("web2", step)) == (reads, False)
    assert is_repeatable(step) == repeats


@full
@long
def test_a_command_with_other_effects_does_not_run_twice_and_its_file_is_named(pyplay):
    tasks = [PARTS, {"shell": f"cat {T}/parts/* >> {T}/log"}, {"shell": f"echo invoice >> {T}/log 2>/dev/null"}]
    done = drop_bert(pyplay, {"tasks": tasks})
    assert (done.code, read(pyplay, "log")) == (2, "anna\nbert\ninvoice\n"), done
    assert f"{pyplay.root}/t/log may be out of date" in done.out


@long
def test_a_rolling_play_derives_the_file_and_loads_it_once_before_the_host_returns(pyplay):
    around = {"pre_tasks": [{"shell": f"echo drain >> {T}/log"}], "post_tasks": [{"shell": f"echo return >> {T}/log"}]}
    pyplay.write({"roles/app/tasks/main.yml": json.dumps([PARTS | {"notify": "Load"}, JOIN])})
    done = drop_bert(pyplay, {"serial": 1, "roles": ["app"], "handlers": [LOAD], **around})
    assert (done.code, read(pyplay, "log")) == (0, "drain\nload anna\nreturn\n"), done


@full
@long
def test_an_undo_of_the_prune_restores_the_derived_file_too(pyplay):
    assert drop_bert(pyplay, {"tasks": [PARTS, JOIN], "handlers": [LOAD]}).code == 0
    assert read(pyplay, "log") == "load anna\n"
    done = pyplay("undo", "last", "--auto-approve")
    assert read(pyplay, "out") == "\nanna\nbert\n", done


@full
@long
def test_a_repeated_task_has_the_variables_that_it_had(pyplay):
    listing = {"command": f"ls {T}/parts", "register": "found", "changed_when": False}
    index = {"copy": {"dest": T + "/out", "content": "{{ title }} {{ found.stdout }}"}, "notify": "Note"}
    tasks = [PARTS, {"set_fact": {"title": "first"}}, listing, index, {"set_fact": {"title": "second"}}]
    done = drop_bert(
        pyplay, {"tasks": tasks, "handlers": [{"name": "Note", "shell": f"echo {{{{ title }}}} >> {T}/log"}]}
    )
    assert (done.code, read(pyplay, "out"), read(pyplay, "log")) == (0, "first anna", "second\n"), done


@full
@long
def test_a_reader_among_the_post_tasks_of_a_rolling_play_sees_the_prune(pyplay):
    done = drop_bert(pyplay, {"serial": 1, "tasks": [PARTS], "post_tasks": [JOIN], "handlers": [LOAD]})
    assert (done.code, read(pyplay, "log")) == (0, "load anna\n"), done


@full
@long
def test_a_file_that_cannot_be_derived_while_its_host_is_drained_is_named(pyplay):
    done = drop_bert(pyplay, {"tasks": [PARTS]}, {"serial": 1, "tasks": [JOIN], "handlers": [LOAD]})
    assert (done.code, f"{pyplay.root}/t/out may be out of date" in done.out, read(pyplay, "log")) == (2, True, ""), (
        done
    )
    assert (prune(pyplay).code, read(pyplay, "log")) == (0, "load anna\n")


@pytest.mark.gate_cases("prune")
@long
@pytest.mark.parametrize("operation", ["prune", "destroy", "undo", "rollback"])
def test_a_link_of_a_command_goes_with_its_target_and_any_other_keeps_it(pyplay, operation):
    for people in (["anna"], ["anna", "bert", "carl"]):
        site(pyplay, people, {"tasks": [PARTS, LINK]})
        apply(pyplay)
    (pyplay.root / "t/mine").symlink_to("parts/carl")
    site(pyplay, ["anna"], {"tasks": [PARTS, LINK]})
    words = {"prune": "apply site.yml --prune", "destroy": "destroy site.yml", "undo": "undo last"}
    done = pyplay(*words.get(operation, operation).split(), "--auto-approve")
    names = {str(path.relative_to(pyplay.root / "t")) for path in pyplay.root.glob("t/**/*")}
    assert names & {"bert", "parts/bert", "mine", "carl", "parts/carl"} == {"mine", "carl", "parts/carl"}, done
    assert f"the link {pyplay.root}/t/mine points to it" in done.out
    if operation == "prune":
        assert done.code == 2
        undone = pyplay("undo", "last", "--auto-approve")
        assert read(pyplay, "bert") == "bert\n", undone


@full
@long
def test_a_link_that_a_command_of_the_same_apply_points_elsewhere_stays(pyplay):
    switch = {"command": f"ln -sfn parts/{{{{ people[-1] }}}} {T}/current"}
    done = drop_bert(pyplay, {"tasks": [PARTS, switch]}, watched=False)
    assert (done.code, read(pyplay, "current"), (pyplay.root / "t/parts/bert").exists()) == (0, "anna\n", False), done


@pytest.mark.parametrize(
    ("recorded", "texts", "expected"),
    [
        ([("a", "1")], {"b": "1"}, [("b", "1")]),
        ([("a", "1")], {"a": "2"}, [("a", "2")]),
        ([("a", "1")], {"b": "2"}, [("a", "1")]),
        ([("a", "1"), ("a#2", "2")], {"a": "2"}, [("", "1"), ("a", "2")]),
        ([("a", "1"), ("b", "1")], {"b": "1"}, [("a", "1"), ("b", "1")]),
    ],
)
def test_an_effect_follows_its_task(recorded, texts, expected):
    effects = [Effect("s", "web1", "", "{}", address, "Task", text) for address, text in recorded]
    assert [(each.address, each.text) for each in following_tasks(effects, texts)] == expected


@pytest.mark.parametrize(
    ("item", "name"),
    [
        ({"password": "x", "name": "bert"}, "bert"),
        ({"who": "bert", "password": "x"}, "bert"),
        ({"ansible_loop_var": "person", "person": {"name": "bert"}, "stdout": "x"}, "bert"),
        ([{"name": "bert"}, "sudo"], ["bert", "sudo"]),
    ],
)
def test_an_item_is_known_by_its_name(item, name):
    assert _name_of(item) == name


@long
def test_a_dropped_item_of_a_command_is_named_once_and_without_its_secret(pyplay):
    done = drop_bert(pyplay, {"tasks": [ADD | {"no_log": True}]})
    assert (done.code, "bert" in done.out + done.err) == (2, False), done
    assert f"'Add' changed for item 2 of the loop at site.yml:1: {pyplay.root}/t/logins." in done.out
    assert prune(pyplay).code == 0


@full
@long
def test_a_file_that_a_dropped_item_had_deleted_is_named_once(pyplay):
    pyplay.write({"t/bert": "x"})
    done = drop_bert(pyplay, {"tasks": [{"file": {"path": T + "/{{ item }}", "state": "absent"}, **LOOP}]})
    assert (done.code, f"must be absent: path {pyplay.root}/t/bert." in done.out) == (0, True), done
    assert "Not restored" not in prune(pyplay).out


@full
@long
def test_so_is_that_of_an_include(pyplay):
    pyplay.write({"one.yml": json.dumps([{"name": "Add", "shell": ADD["shell"]}])})
    done = drop_bert(pyplay, {"tasks": [{"include_tasks": "one.yml", **LOOP}]}, watched=False)
    assert (done.code, "what the task 'Add' did for bert." in done.out) == (2, True), done


@full
@long
@pytest.mark.parametrize(
    "task",
    [
        {"command": "echo restart {{ item }}", **LOOP},
        {"command": "{{ item }}", "loop": ["sh -c 'true {{ people[-1] }}'"]},
        {"shell": f"echo {{{{ item }}}} > {T}/version", "loop": "{{ people[-1:] }}"},
        {"command": f"touch {T}/once", "when": "'bert' in people"},
        {"shell": f"touch {T}/parts/{{{{ item }}}}", "loop": "{{ ['bert'] | difference(found.stdout_lines) }}"},
    ],
)
def test_a_restart_a_command_that_is_switched_off_and_work_that_is_done_fail_no_prune(pyplay, task):
    done = drop_bert(
        pyplay, {"tasks": [{"command": f"ls {T}/parts", "register": "found", "changed_when": False}, task]}
    )
    assert done.code == 0, done


@full
@long
def test_neither_does_a_forgotten_option_or_a_change_that_is_gone(pyplay):
    key = {"name": "Key", "command": f"touch {T}/{{{{ item }}}}.key", "loop": "{{ more | default([]) }}"}
    site(pyplay, ["anna"], {"tasks": [PARTS, key]})
    apply(pyplay, "-e", '{"more": ["bert"]}')
    assert "Not removed" not in prune(pyplay).out
    site(pyplay, ["anna"], {"tasks": [PARTS, {"command": f"rm {T}/bert.key"}]})
    done = prune(pyplay)
    assert done.code == 0, done
