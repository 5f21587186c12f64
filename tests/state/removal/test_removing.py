"""Orphans, undo, destroy and owed handlers, through the command line."""

from __future__ import annotations

import json
import os
import subprocess
import zipfile
from typing import TYPE_CHECKING, Any

import pytest

if TYPE_CHECKING:
    from command_line import CommandLine, Done


def apply(pyplay: CommandLine, tasks: list[Any], *words: str, **play: Any) -> Done:
    pyplay.write({"site.yml": json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks, **play}])})
    return pyplay("apply", "site.yml", "--auto-approve", *words)


def copy(name: str, content: str = "ours", **keywords: Any) -> dict[str, Any]:
    return {"name": name, "copy": {"dest": f"t/{name}", "content": content}, **keywords}


def tree(pyplay: CommandLine) -> dict[str, str]:
    return {path.name: path.read_text() for path in (pyplay.root / "t").iterdir()}


@pytest.mark.long
@pytest.mark.full
def test_prune_undo_and_destroy(pyplay: CommandLine) -> None:
    pyplay.write({"t/adopted": "theirs", "t/lines": "a\n"})
    line = {"lineinfile": {"path": "t/lines", "line": "{{ item }}"}}
    apply(pyplay, [*map(copy, ("adopted", "renamed", "when", "edited", "shared")), line | {"loop": ["b", "c"]}])
    apply(pyplay, [copy("shared")], "--stack=other")
    pyplay.write({"t/edited": "by hand"})
    tasks = [copy("renamed") | {"name": "new"}, copy("when", when=False), line | {"loop": ["c"]}]
    assert "cannot be used with --tags" in apply(pyplay, tasks, "--prune", "--tags=a").err
    assert "max_prune is 1" in apply(pyplay, tasks, "--prune", "--max-prune=1").err
    assert "Pruned: 2 removed, 1 restored, 1 no longer managed." in apply(pyplay, tasks, "--prune").out
    others = {"adopted": "theirs", "edited": "by hand", "shared": "ours"}
    pruned = others | {"renamed": "ours", "lines": "a\nc\n"}
    assert tree(pyplay) == pruned

    apply(pyplay, [copy("renamed", "newer"), copy("added"), {"file": {"path": "t/edited", "state": "absent"}}])
    assert "Done: 1 removed, 2 restored." in pyplay("undo", "last", "--auto-approve").out
    assert tree(pyplay) == pruned

    (pyplay.root / "site.yml").unlink()
    assert pyplay("destroy", "--stack=site.yml", "--auto-approve").code == 0
    assert tree(pyplay) == others | {"lines": "a\n"}


@pytest.mark.long
@pytest.mark.full
def test_a_handler_that_is_owed_runs_in_the_next_apply(pyplay: CommandLine) -> None:
    pyplay.write({"t/log": ""})
    tasks = [copy("config", notify="restart"), {"command": "test -e fixed"}]
    handlers = [{"name": "restart", "shell": "echo ran >>t/log"}]
    assert apply(pyplay, tasks, handlers=handlers).code == 2
    pyplay.write({"fixed": ""})
    assert "! shell echo ran >>t/log  [handler: restart]" in apply(pyplay, tasks, handlers=handlers).out
    apply(pyplay, tasks, handlers=handlers)
    assert tree(pyplay)["log"] == "ran\n"


@pytest.mark.long
@pytest.mark.full
def test_a_task_that_is_skipped_because_it_is_done_keeps_its_resources(pyplay: CommandLine) -> None:
    pyplay.write({"t/other": "", "more.yml": json.dumps([copy("included")])})
    tasks = [
        {"stat": {"path": "t/first"}, "register": "found"},
        {"block": [{"slurp": {"src": "t/first"}}], "rescue": [copy("rescued")]},
        copy("first", register="first"),
        copy("changed", when="first is changed"),
        copy("{{ item }}.item", loop="{{ [] if found.stat.exists else [1] }}"),
        {"set_fact": {"needed": "{{ missing }}"}},
        {"include_tasks": "more.yml", "when": "needed"},
        copy("switched", when="off is undefined"),
    ]
    variables = {"missing": "{{ not found.stat.exists }}"}
    guarded = copy("renamed", when="missing")
    twins = [copy(name, when="missing") | {"name": "twin"} for name in ("one", "two")]
    apply(pyplay, [*tasks, *twins, guarded, copy("deleted", when="missing")], vars=variables)
    before = tree(pyplay)
    assert apply(pyplay, [*tasks, twins[1], guarded | {"name": "new"}], "--prune", "-eoff=1", vars=variables).code == 0
    assert before.keys() - tree(pyplay).keys() == {"switched", "deleted"}
    apply(pyplay, [*tasks, twins[1], guarded], "--prune", "-eoff=1", name="a renamed play", vars=variables)
    assert before.keys() - tree(pyplay).keys() == {"switched", "deleted", "one"}


@pytest.mark.long
@pytest.mark.full
def test_an_idle_task_keeps_its_resources_however_it_is_rewritten(pyplay: CommandLine) -> None:
    def once(task: dict[str, Any]) -> dict[str, Any]:
        return task | {"when": "not probe.stat.exists"}

    def run(*tasks: dict[str, Any]) -> None:
        first = [
            {"stat": {"path": "t/included"}, "register": "probe"},
            {"group_by": {"key": "done_{{ probe.stat.exists }}"}},
            {"include_tasks": "{{ 'nothing' if probe.stat.exists else 'chosen' }}.yml"},
            copy("tested", when="'t/tested' is not exists"),
        ]
        plays = [{"hosts": "all", "tasks": [*first, *tasks]}, {"hosts": "done_False", "tasks": [copy("grouped")]}]
        pyplay.write({"site.yml": json.dumps([play | {"gather_facts": False} for play in plays])})
        done = pyplay("apply", "site.yml", "--auto-approve", "--prune", "-ia,", "-clocal")
        assert done.code == 0, done

    files = {f"{name}.yml": json.dumps([copy(name)]) for name in ("included", "templated", "chosen")}
    pyplay.write({"t/other": "", "nothing.yml": "[]", **files})
    includes = [once({"include_tasks": name}) for name in ("included.yml", "{{ 'templated' }}.yml")]
    run(*includes, *map(copy, ("moved", "rendered", "never", "deleted")))
    before = tree(pyplay)
    pyplay.write({"roles/new/tasks/main.yml": json.dumps([copy("moved")])})
    run(
        *(each | {"name": "renamed"} for each in includes),
        once({"include_role": {"name": "new"}}),
        once({"template": {"src": "nothing.yml", "dest": "t/rendered"}}),
        copy("never", tags="never") | {"name": "on request"},
    )
    assert (len(before), before.keys() - tree(pyplay).keys()) == (10, {"deleted"})


@pytest.mark.long
@pytest.mark.full
def test_resources_delegated_by_a_host_of_another_inventory_stay(pyplay: CommandLine) -> None:
    pyplay.write({"t/pool": ""})
    tasks = [{"lineinfile": {"path": "t/pool", "line": "{{ inventory_hostname }}"}, "delegate_to": "lb"}]
    apply(pyplay, tasks, "-clocal", "-iweb1,lb", hosts="web*")
    assert "not in the inventory: web1." in apply(pyplay, tasks, "-clocal", "-iweb2,lb", "--prune", hosts="web*").out
    assert tree(pyplay) == {"pool": "web1\nweb2\n"}
    pyplay("destroy", "site.yml", "--auto-approve", "-iweb2,lb", "-iweb1,", "--limit=web1")
    assert tree(pyplay) == {"pool": "web2\n"}


@pytest.mark.long
@pytest.mark.full
def test_what_other_tasks_rely_on_is_not_pruned(pyplay: CommandLine) -> None:
    pyplay.write({"t/lines": "port 1\n"})
    line = {"lineinfile": {"path": "t/lines", "regexp": "^port", "line": "port 2"}}
    apply(pyplay, [*map(copy, ("source", "created", "seen")), line])
    tasks = [
        {"replace": {"path": "t/lines", "regexp": "^port.*", "replace": "port 2"}},
        {"copy": {"src": "t/source", "remote_src": True, "dest": "t/copy"}},
        {"command": "false", "args": {"creates": "t/created"}},
        {"stat": {"path": "t/seen"}},
    ]
    assert "the task 'command' uses it" in apply(pyplay, tasks, "--prune").out
    assert tree(pyplay) == dict.fromkeys(("source", "created", "copy"), "ours") | {"lines": "port 2\n"}


@pytest.mark.long
def test_the_working_directory_of_a_command_is_not_pruned(pyplay: CommandLine) -> None:
    directory = pyplay.root / "build"
    command = {"command": "true", "args": {"chdir": f"{directory}/"}}
    apply(pyplay, [{"file": {"path": str(directory), "state": "directory"}}, command])
    assert "the task 'command' uses it" in apply(pyplay, [command], "--prune").out
    assert directory.is_dir()


@pytest.mark.long
@pytest.mark.full
def test_paths_that_only_the_host_could_resolve_are_not_pruned(pyplay: CommandLine) -> None:
    root = pyplay.root / "t"
    names = ("dots", "real/inner", "relative", "handler", "skipped", "unused")
    making = [
        {"file": {"path": f"{root}/{{{{ item }}}}", "state": "directory"}, "loop": names},
        {"file": {"path": f"{root}/link", "src": "real", "state": "link"}},
        copy("a.done"),
    ]
    using = [
        {"stat": {"path": "/"}, "register": "top"},
        {"command": "true chdir={{ playbook_dir }}/t/skipped", "when": "not top.stat.exists"},
        {"command": f"false creates={root}/*.done"},
        *({"command": f"true chdir={path}"} for path in (f"{root}//dots/.", f"{root}/link/inner", "t/relative")),
    ]
    handlers = [{"name": "build", "command": f"true chdir={root}/handler"}]
    apply(pyplay, making)
    assert "Pruned: 1 removed." in apply(pyplay, using, "--prune", handlers=handlers).out
    assert not (root / "unused").exists()


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("later", [[], [copy("found")]], ids=["unchanged since", "changed since"])
def test_destroy_does_not_bring_back_drift_that_was_put_back(pyplay: CommandLine, later: list[Any]) -> None:
    for content in ("original", "by hand"):
        pyplay.write({"t/found": content})
        apply(pyplay, [copy("found", "original")])
    if later:
        apply(pyplay, later)
    assert pyplay("destroy", "site.yml", "--auto-approve").code == 0
    assert tree(pyplay) == {"found": "ours" if later else "original"}  # it matched its task, so it has no original


def managed(content: str = "original", mode: str = "0644") -> list[Any]:
    return [{"copy": {"dest": "t/found", "content": content, "mode": mode}}]


MODE_FIRST = [{"file": {"path": "t/found", "mode": "0600"}}, copy("found", "original")]


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize(
    ("by_hand", "applies", "last_declared"),
    [
        pytest.param("chmod 666 found", [managed("new")], ("new", 0o644), id="mode drifts, content changes"),
        pytest.param("chmod 666 found", [managed(mode="0600")], ("original", 0o600), id="mode drifts and changes"),
        pytest.param("echo x >found", [managed(mode="0600")], ("original", 0o600), id="content drifts, mode changes"),
        pytest.param("echo x >found", [MODE_FIRST], ("original", 0o600), id="another task changes the mode first"),
        pytest.param("echo x >found", [managed(mode="0600"), managed("new")], ("new", 0o644), id="content is later"),
        pytest.param("rm found", [managed(), managed("new")], ("new", 0o644), id="recreated, and changed later"),
        pytest.param("rm found; ln -s x found", [managed(mode="0600")], ("original", 0o600), id="type drifts"),
        pytest.param("echo x >found", [managed("new")], ("new", 0o644), id="content drifts and changes"),
    ],
)
@pytest.mark.parametrize("first", ["original", "theirs"], ids=["matched", "overwritten"])
def test_drift_is_not_saved_as_the_original(
    pyplay: CommandLine, by_hand: str, applies: list[Any], last_declared: tuple[str, int], first: str
) -> None:
    pyplay.write({"t/found": first})
    found = pyplay.root / "t/found"
    found.chmod(0o640 if first == "theirs" else 0o644)
    apply(pyplay, managed())
    subprocess.run(["/bin/sh", "-c", by_hand], cwd=found.parent, check=True)
    for tasks in applies:
        assert apply(pyplay, tasks).code == 0
    done = pyplay("destroy", "site.yml", "--auto-approve")
    content, mode = ("theirs", 0o640) if first == "theirs" else last_declared
    assert (done.code, found.read_text(), found.lstat().st_mode) == (0, content, 0o100000 | mode)


@pytest.mark.long
@pytest.mark.full
def test_destroy_does_not_bring_back_a_file_that_appeared_by_hand(pyplay: CommandLine) -> None:
    absent = [{"file": {"path": "t/banned", "state": "absent"}}]
    apply(pyplay, absent)
    pyplay.write({"t/banned": "by hand"})
    apply(pyplay, absent)
    apply(pyplay, [copy("banned")])
    pyplay("destroy", "site.yml", "--auto-approve")
    assert tree(pyplay) == {}


@pytest.mark.long
@pytest.mark.full
def test_destroy_reverts_a_file_and_a_line_that_undo_each_other(pyplay: CommandLine) -> None:
    found = {"same": "ours\n", "other": "theirs\n"}
    pyplay.write({f"t/{name}": text for name, text in found.items()})
    names = [*found, "new"]
    lines = {"lineinfile": {"path": "t/{{ item }}", "line": "added"}, "loop": names}
    for _ in range(2):
        apply(pyplay, [*(copy(name, "ours\n") for name in names), lines])
    assert pyplay("destroy", "site.yml", "--auto-approve").code == 0
    assert tree(pyplay) == found


@pytest.mark.long
@pytest.mark.full
def test_destroy_restores_a_line_that_drifted_between_two_changes(pyplay: CommandLine) -> None:
    text = "a=0\n# BEGIN ANSIBLE MANAGED BLOCK\nb=0\n# END ANSIBLE MANAGED BLOCK\n"
    for found, value in ((text, 1), (text.replace("0", "by hand"), 2)):
        pyplay.write({"t/lines": found})
        line = {"lineinfile": {"path": "t/lines", "regexp": "^a=", "line": f"a={value}"}}
        apply(pyplay, [line, {"blockinfile": {"path": "t/lines", "block": f"b={value}"}}])
    assert pyplay("destroy", "site.yml", "--auto-approve").code == 0
    assert tree(pyplay) == {"lines": text}


@pytest.mark.long
def test_undo_follows_what_was_renamed_after_the_run(pyplay: CommandLine) -> None:
    pyplay.write({"t/other": ""})
    apply(pyplay, [copy("made")])
    assert pyplay("ledger", "mv", "stack:site.yml", "stack:main.yml").code == 0
    assert "Done: 1 removed." in pyplay("undo", "last", "--auto-approve").out


@pytest.mark.long
def test_only_a_plan_that_asks_the_host_promises_a_removal(pyplay: CommandLine) -> None:
    apply(pyplay, [{"file": {"path": "made", "state": "directory"}}])
    pyplay.write({"made/theirs": "", "site.yml": "- {hosts: localhost, gather_facts: false}"})
    listed = pyplay("plan", "site.yml").out
    assert "/made, may be removed" in listed
    assert "Orphans, if you add --prune: 1 may be removed." in listed
    assert "Orphans: 1 not removed." in pyplay("plan", "site.yml", "--prune").out


@pytest.mark.long
@pytest.mark.full
def test_published_modules_remove_only_what_they_added(pyplay: CommandLine) -> None:
    path = os.environ.get("PYPLAY_ANSIBLE_WHEEL") or pytest.skip("PYPLAY_ANSIBLE_WHEEL names no wheel of ansible")
    with zipfile.ZipFile(path) as wheel:
        folder = "ansible_collections/community/general/plugins/modules"
        wheel.extractall(pyplay.root / "collections", [f"{folder}/ini_file.py", f"{folder}/git_config.py"])
    theirs = "[s]\nold = 0\nmany = 0\n"
    pyplay.write({"t/ini": theirs, "t/git": theirs})
    ini, git = {"path": "t/ini", "section": "s", "value": "1"}, {"file": f"{pyplay.root}/t/git", "scope": "file"}
    tasks = [
        *({"community.general.ini_file": ini | {"option": name}} for name in ("old", "new", "edited")),
        *(
            {"community.general.git_config": git | {"name": f"s.{name}", "value": "1"}}
            for name in ("old", "new", "edited")
        ),
        {"community.general.ini_file": ini | {"option": "many", "exclusive": False}},
        {"community.general.git_config": git | {"name": "s.many", "value": "1", "add_mode": "add"}},
    ]
    assert apply(pyplay, tasks).code == 0
    pyplay.write({f"t/{name}": text.replace("edited = 1", "edited = 2") for name, text in tree(pyplay).items()})
    assert "Done: 2 removed, 6 no longer managed." in pyplay("destroy", "site.yml", "--auto-approve").out
    for text in tree(pyplay).values():
        assert sorted(map(str.strip, text.splitlines())) == ["[s]", "edited = 2", "many = 0", "many = 1", "old = 1"]
