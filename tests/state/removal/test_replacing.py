"""Replacing: another identity, `create_before_destroy`, `replace_triggered_by`, taints, and actions on destroy."""

from __future__ import annotations

import json
import sys
from typing import Any

import pytest

APPLY, PLAN = ("apply", "--auto-approve", "site.yml"), ("plan", "site.yml")
FIRST = {"create_before_destroy": True}
QUEUE = """#!/usr/bin/python
# WANT_JSON
import json, os, sys
args = json.load(open(sys.argv[1]))
wanted = {name: args.get(name) for name in ("size", "labels", "groups")}
old = json.load(open(args["name"])) if os.path.exists(args["name"]) else None
change = "create" if old is None else "none" if old == wanted else "update"
if old and old["size"] > wanted["size"]:
    change = "create_then_remove" if os.environ.get("PYPLAY_CREATE_BEFORE_DESTROY") else "replace"
if not args["_ansible_check_mode"]:
    json.dump(wanted, open(args["name"], "w"))
resource = {"kind": "queue", "id": args["name"], "change": change, "reads": [], "writes": []}
print(json.dumps({"changed": change != "none", "resources": [resource]}))
"""


class Site:
    """A local playbook. Its variable `v` is the version, and `d` the directory of everything that it creates."""

    def __init__(self, pyplay: Any) -> None:
        self.pyplay, self.root = pyplay, pyplay.root / "host"
        self.root.mkdir()

    def write(self, *tasks: dict[str, Any], **play: Any) -> None:
        play |= {"hosts": "localhost", "gather_facts": False, "vars": {"d": str(self.root)}, "tasks": tasks}
        self.pyplay.write({"site.yml": json.dumps([play], indent=1)})

    def run(self, version: int, words: tuple[str, ...] = APPLY, code: int = 0) -> str:
        done = self.pyplay(*words, *(("-e", json.dumps({"v": version})) if version else ()))
        assert done.code == code, done.out + done.err
        return (done.out + done.err).replace(f"{self.root}/", "")

    def paths(self) -> list[str]:
        return sorted(str(path.relative_to(self.root)) for path in self.root.rglob("*"))

    def log(self) -> list[str]:
        """Return the lines that actions wrote since the last call."""
        log = self.root.parent / "log"
        lines = log.read_text().splitlines() if log.exists() else []
        log.unlink(missing_ok=True)
        return lines


@pytest.fixture
def site(pyplay: Any) -> Site:
    return Site(pyplay)


def task(name: str, module: str, args: dict[str, Any], rules: dict[str, Any]) -> dict[str, Any]:
    return {"name": name, module: args} | ({"lifecycle": rules} if rules else {})


def file(path: str, content: str = "x", **rules: Any) -> dict[str, Any]:
    """Return a task whose name is its `path`. V in the path is replaced by the version."""
    return task(path, "copy", {"dest": "{{ d }}/" + path.replace("V", "{{ v }}"), "content": content}, rules)


def directory(path: str, **rules: Any) -> dict[str, Any]:
    return task(path, "file", {"path": "{{ d }}/" + path.replace("V", "{{ v }}"), "state": "directory"}, rules)


def logs(event: str, text: str) -> dict[str, Any]:
    return {"events": event, "actions": [{"name": "Log", "shell": f"cd {{{{ d }}}}; echo {text} >> ../log"}]}


def missing(said: str, *texts: str) -> list[str]:
    return [text for text in texts if text not in said]


@pytest.mark.long
@pytest.mark.full
def test_a_new_identity_removes_the_old_resource_first_and_only_if_it_is_ours(site: Site) -> None:
    events = ("before_destroy", "after_destroy", "after_create")
    site.write(
        directory("aV", action_trigger=[logs(event, event + " {{ v }} a?") for event in events]),
        file("aV/inner"),
        file("plainV"),
        file("sparedV", destroy=False),
        *(file(f"{name}V") | {"id": name} for name in ("id", "edited", "theirs", "wanted")),
        file("wanted1"),
        file("linkedV") | {"id": "linked"},
        {"file": {"path": "{{ d }}/link", "src": "{{ d }}/linked1", "state": "link"}, "when": "v == 1"},
        *(file(f"twin{n}V", destroy=True) | {"name": "twin"} for n in "ab"),
        file("loop{{ item }}V") | {"id": "loop", "loop": "{{ ['a', 'b'] if v == 1 else ['a'] }}"},
        file("hidden{{ item }}") | {"id": "hidden", "loop": ["{{ v }}"], "no_log": True},
    )
    (site.root / "theirs1").write_text("theirs")
    site.run(1)
    (site.root / "edited1").write_text("by hand")
    said = site.run(2)
    assert not missing(said, "-/+ path a2", "- path a1/inner", "! Log  [before_destroy]", "3 to replace", "3 replaced")
    assert site.log() == ["after_create 1 a1", "before_destroy 1 a1", "after_destroy 1 a?", "after_create 2 a2"]
    left = [path[:-1] for path in site.paths() if "1" in path]
    assert left == ["edited", "hidden", "linked", "loopb", "plain", "spared", "theirs", "twina", "twinb", "wanted"]


@pytest.mark.long
@pytest.mark.full
def test_the_old_release_goes_last_and_only_if_the_new_one_is_healthy(site: Site) -> None:
    healthy = {"postcondition": {"condition": "v != 2 or self.rc > 0", "error_message": "Sick."}}
    check = {"shell": "ls {{ d }}/all >> {{ d }}/../log", "changed_when": False, "lifecycle": healthy}
    site.write(
        file("keyV") | {"register": "key"},
        {"set_fact": {"key_path": "{{ key.dest }}"}},
        directory("all/rV", action_trigger=[logs("before_destroy", "never")]),
        file("all/rV/app", "{{ key_path }}", **FIRST),
        task("Switch", "file", {"path": "{{ d }}/now", "src": "{{ d }}/all/r{{ v }}", "state": "link"}, {}),
        {"block": [check], "rescue": [{"debug": {}}]},
    )
    site.run(1)
    assert "The old resources on localhost are not removed" in site.run(2)
    said = site.run(3)
    assert not missing(
        said,
        "-/+ path key3 (new one first)",
        "-/+ path all/r3 (new one first)",
        "-/+ path all/r3/app (new one first)",
        "inherits create_before_destroy from 'all/rV/app'",
    )
    assert site.log() == ["r1", "r1", "r2", "r1", "r2", "r3"]
    assert site.paths() == ["all", "all/r3", "all/r3/app", "key3", "now"]
    assert "spread_from" in site.run(0, ("ledger", "show", f"localhost:path:{site.root}/key3"))
    site.run(0, ("undo", "--auto-approve", "last"))
    assert site.paths() == ["all", "all/r1", "all/r1/app", "all/r2", "all/r2/app", "key1", "key2", "now"]


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("strategy", ["linear", "graph"])
def test_updates_of_referenced_resources_replace(site: Site, strategy: str) -> None:
    def watcher(name: str, *references: Any) -> dict[str, Any]:
        actions = [logs("after_destroy", name)]
        return file(name, replace_triggered_by=list(references), action_trigger=actions)

    site.write(
        {"id": "value", "pyplay.builtin.data": {"input": "{{ v }}"}, "register": "value"},
        file("{{ item }}", "{{ value.output if item == 'a' else 0 }}") | {"id": "both", "loop": ["a", "b"]},
        {"name": "Block", "block": [file("new") | {"when": "v == 2"}, file("off") | {"tags": "never"}]},
        directory("cache", replace_triggered_by="{{ ['value'] }}") | {"notify": "Log"},
        file("cache/inner"),
        directory("used", replace_triggered_by="value"),
        watcher("any", "both"),
        watcher("of-{{ item }}", {"task": "both", "item": "{{ item }}"}) | {"loop": ["a", "b"]},
        watcher("content", {"task": "both", "attribute": "content"}),
        watcher("mode", {"task": "both", "attribute": "mode"}, "Block", "off"),
        watcher("typo", {"task": "both", "attribute": "mood"}) | {"ignore_errors": True, "when": "v == 3"},
        watcher("chained", "cache"),
        file("late", "{{ v }}"),  # the actions above make these two uncertain
        file("same"),
        watcher("unsure", "late"),
        watcher("spared", "same"),
        handlers=logs("", "handler")["actions"],
        strategy=strategy,
    )
    site.run(1)
    assert site.log() == ["handler"]
    (site.root / "used/theirs").touch()
    said = site.run(2)
    assert not missing(said, "-/+ path cache", "only if triggered by 'same'", "it is not empty: theirs")
    assert site.log() == ["any", "of-a", "content", "chained", "unsure", "handler"]
    assert {"cache/inner", "used/theirs", "any"} <= set(site.paths())
    assert "Nothing to do" in site.run(2, PLAN)
    assert "mood of '{{ item }}', which has no such attribute" in site.run(3, PLAN)


@pytest.mark.long
@pytest.mark.full
def test_a_plain_run_leaves_the_trigger_of_a_value_to_the_apply(site: Site) -> None:
    site.write(task("value", "pyplay.builtin.data", {"input": "{{ v }}"}, {}), file("b", replace_triggered_by="value"))
    site.run(1)
    assert "plan has none, add --replace" in site.run(2, ("site.yml",))
    assert "-/+ path b" in site.run(2, PLAN)


@pytest.mark.long
@pytest.mark.full
def test_a_trigger_outlasts_a_failed_apply_and_an_edit_stops_the_replacement(site: Site) -> None:
    breaks = {"shell": "cd {{ d }}; mv edit b; test ! -e broken", "changed_when": False}
    site.write(file("a", "{{ v }}"), breaks, file("b", replace_triggered_by="a"))
    site.run(1)
    (site.root / "broken").touch()
    site.run(2, code=2)
    (site.root / "broken").unlink()
    assert not missing(site.run(2, (*PLAN, "-o", "x.plan")), "-/+ path b", "the resource is tainted")
    (site.root / "edit").write_text("by hand")  # it replaces b during the apply, after the first check
    assert "path b cannot be replaced" in site.run(0, ("apply", "x.plan"), 6)
    assert (site.root / "b").read_text() == "by hand"


@pytest.mark.long
@pytest.mark.full
def test_only_a_tainted_resource_is_replaced_even_without_rules(site: Site) -> None:
    fails = {"events": "after_create", "actions": [{"command": "false"}]}
    rules: dict[str, Any] = {
        "checked": {"postcondition": {"condition": "self.size > 9", "error_message": "Short."}},
        "halted": {"action_trigger": fails},
        "tainted": {"action_trigger": fails | {"on_failure": "taint"}},
        "forgiven": {"action_trigger": fails | {"on_failure": "taint"}},
    }
    site.write(*(file(name, **each) for name, each in rules.items()), ignore_errors=True)
    site.run(1)
    site.run(0, ("ledger", "untaint", f"localhost:path:{site.root}/forgiven"))
    for name in rules:
        (site.root / f"{name}.old").hardlink_to(site.root / name)
    site.write(*map(file, rules))
    assert "Applied: 2 replaced." in site.run(1)
    assert [name for name in rules if (site.root / name).stat().st_nlink == 1] == ["checked", "tainted"]


@pytest.mark.long
@pytest.mark.full
def test_actions_on_destroy_outlast_their_task_and_are_sealed(site: Site) -> None:
    fails = {"events": "before_destroy", "actions": [{"name": "Ask", "command": "test -e {{ d }}/../yes"}]}
    quoted = logs("before_destroy", "'{{ '{' }}{ 6 * 7 }} hunter{{ v }}' $(cat {{ self.dest }})")
    site.write(
        file("halts", action_trigger=fails),
        file("goes", action_trigger=[fails | {"on_failure": "continue"}, quoted]),
        task(
            "value", "pyplay.builtin.data", {"input": 1}, {"action_trigger": logs("after_destroy", "{{ self.output }}")}
        ),
    )
    site.run(2)
    assert not any(b"hunter2" in each.read_bytes() for each in site.root.parent.rglob("*") if each.is_file())
    site.write()
    assert site.run(1, (*APPLY, "--prune"), 2).count("the action 'Ask' failed") == 2
    assert (site.paths(), site.log()) == (["halts"], ["1", "{{ 6 * 7 }} hunter2 x"])


@pytest.mark.long
@pytest.mark.full
def test_protection_stops_replacements_and_tasks_that_no_plan_has_seen(site: Site) -> None:
    site.write(file("dbV", prevent_destroy=True), file("a"), file("b"))
    site.run(1)
    assert not missing(site.run(2, code=1), "path db1 on localhost is protected by prevent_destroy", "would replace it")
    removes = {"file": {"path": "{{ d }}/{{ item }}", "state": "absent"}, "loop": ["a", "db1", "b"]}
    site.write({"command": "true", "register": "ran"}, removes | {"when": "ran.rc == 0"})
    assert "is protected by prevent_destroy" in site.run(1, code=2)
    site.pyplay.write({"ansible.cfg": "[pyplay]\nledger = always\n"})
    assert "is protected by prevent_destroy" in site.run(1, ("site.yml",), 2)
    assert site.paths() == ["db1"]


@pytest.mark.long
@pytest.mark.full
def test_a_third_party_module_replaces_and_keeps_ignored_parts(site: Site) -> None:
    def queue(name: str, size: str, **rules: Any) -> dict[str, Any]:
        both = {"labels": {"A": "{{ v }}", "B": "{{ v }}"}, "groups": ["{{ v }}", "{{ v }}"]}
        return task(name, "queue", {"name": "{{ d }}/" + name, "size": size, **both}, rules)

    module = QUEUE.replace("/usr/bin/python", sys.executable)
    site.pyplay.write({"library/queue.py": module, "library/bucket.py": module.replace('"resources"', '"other"')})
    site.pyplay.write({"resources.yml": "pyplay_resources: {bucket: {kind: b, identity: [name], attributes: [size]}}"})
    site.write(
        queue("parts", "{{ 9 - v }}", ignore_changes=["size", 'labels["A"]', "groups[0]"], prevent_destroy=True),
        {"bucket": queue("declared", "{{ v }}")["queue"], "lifecycle": {"ignore_changes": "size"}},
        queue("all", "{{ v }}", ignore_changes="all"),
        queue("last", "{{ 9 - v }}", **FIRST),
        queue("first", "{{ 9 - v }}", action_trigger=logs("before_destroy", "going")),
    )
    site.run(1)
    assert not missing(site.run(2), "-/+ queue first (configuration", "-/+ queue last (new one first)")
    assert json.loads((site.root / "parts").read_text()) == {"size": 8, "labels": {"A": 1, "B": 2}, "groups": [1, 2]}
    assert json.loads((site.root / "declared").read_text()) == {"size": 1, "labels": {"A": 2, "B": 2}, "groups": [2, 2]}
    assert (json.loads((site.root / "all").read_text())["size"], site.log()) == (1, ["going"])


def test_references_templates_and_actions_are_checked_before_a_run(site: Site) -> None:
    mistakes = {
        "use pyplay.builtin.data to turn": "version",
        "did you mean 'first'": "frist",
        "manages no resource": "Run",
        "does not come before it": "last",
        "has no loop": {"task": "first", "item": "a"},
        "has no such item": {"task": "loop", "item": "b"},
        "hides its items": {"task": "hidden", "item": "a"},
    }
    loops = file("loop") | {"loop": ["a"]}, file("hidden") | {"loop": ["a"], "no_log": True}
    users = (file("f", replace_triggered_by=[each]) for each in mistakes.values())
    checks = {"precondition": {"condition": "a ==", "error_message": "{{ a | nofilter }}"}}
    trigger = {"events": "after_create", "actions": [{"file": {"pth": "x"}}]}
    site.write(
        file("first", action_trigger=trigger, **checks),
        {"name": "Run", "command": "true"},
        *loops,
        *users,
        file("last"),
    )
    assert not missing(
        site.run(1, ("site.yml", "--syntax-check"), 4),
        *mistakes,
        "template-syntax",
        "unknown-filter",
        "no option 'pth'",
    )


@pytest.mark.long
@pytest.mark.full
def test_under_graph_earlier_tasks_still_find_the_old_resource(site: Site) -> None:
    saves = task("Save", "copy", {"src": "{{ d }}/a1", "dest": "{{ d }}/saved", "remote_src": True}, {})
    reads = {"name": "Read", "command": "true", "loop": [1, 2, 3] * 5, "changed_when": False, "depends_on": []}
    site.write(
        {"block": [reads, saves | {"depends_on": "Read"}], "when": "v == 2"}, file("aV") | {"id": "a"}, strategy="graph"
    )
    site.run(1)
    site.run(2)
    assert site.paths() == ["a2", "saved"]


@pytest.mark.long
def test_failed_when_taints_and_a_later_task_does_not_clear_that(site: Site) -> None:
    fails = file("a", destroy=True) | {"failed_when": "v == 1", "ignore_errors": True}
    site.write(fails, task("Mode", "file", {"path": "{{ d }}/a", "mode": "0700"}, {}))
    site.run(1)
    assert "the resource is tainted" in site.run(2, PLAN)


@pytest.mark.long
def test_the_actions_of_undecided_tasks_are_planned(site: Site) -> None:
    def made(name: str) -> dict[str, Any]:
        return file(name, action_trigger=logs("after_create", name[0]))

    site.write(
        {"command": "echo 1", "register": "r"},
        made("a{{ r.stdout }}"),
        made("b") | {"when": "r.rc == 0"},
        made("c") | {"loop": "{{ r.stdout_lines }}"},
        {"block": [{"command": "false"}], "rescue": [made("d")]},
        made("e") | {"delegate_to": "{{ 'localhost' if r.rc == 0 else 'x' }}"},
    )
    assert not missing(site.run(1).partition("PLAY")[0], "echo a", "echo b", "echo c", "echo e")
    assert site.log() == list("abcde")


@pytest.mark.long
@pytest.mark.full
def test_undoing_an_update_runs_no_action_on_destroy(site: Site) -> None:
    old, new = (file(name, "{{ v }}", action_trigger=logs("before_destroy", name)) for name in ("old", "new"))
    site.write(old, new | {"when": "v == 2"})
    site.run(1)
    site.run(2)
    site.run(0, ("undo", "--auto-approve", "last"))
    assert (site.paths(), site.log()) == (["old"], ["new"])


SPOOL = """
import os
from ansible.module_utils.basic import AnsibleModule
module = AnsibleModule({"path": {}}, supports_check_mode=True)
path, state = module.params["path"], {"type": "directory"}
is_new = not os.path.isdir(path)
if is_new and not module.check_mode:
    os.mkdir(path)
queue = {"kind": "queue", "id": "jobs", "change": "none", "before": {"size": 1}, "after": {"size": 1}}
change = {"change": "create", "before": None} if is_new else {"change": "none", "before": state}
module.exit_json(changed=is_new, resources=[queue, {"kind": "path", "id": path, "after": state, **change}])
"""


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize(
    ("watched", "words", "rules", "seen"),
    [
        ("{{ v }}", (), {}, "spool2"),
        ("{{ said.stdout }}", (), {}, "spool2"),
        ("{{ said.rc }}", (), {}, "spool2"),
        ("x", ("--replace=Spool",), {}, "spool2"),
        ("{{ v }}", (), FIRST, "spool1 spool2"),
    ],
    ids=["certain", "fires", "does not fire", "requested", "create first"],
)
def test_a_trigger_does_not_move_the_removal_of_a_renamed_resource(site: Site, watched, words, rules, seen) -> None:
    site.pyplay.write({"library/spool.py": SPOOL})
    site.write(
        {"command": "echo {{ v }}", "register": "said", "when": "said" in watched},
        file("schema", watched),
        task("Spool", "spool", {"path": "{{ d }}/spool{{ v }}"}, {"replace_triggered_by": ["schema"], **rules}),
        {"shell": "cd {{ d }}; echo spool? > ../log"},
    )
    site.run(1)
    said = site.run(2, (*APPLY, *words))
    assert (site.log(), site.paths()) == ([seen], ["schema", "spool2"]), said
    assert f"-/+ path spool2{' (new one first)' if rules else ''}  [" in said
    assert "1 to replace" in said
