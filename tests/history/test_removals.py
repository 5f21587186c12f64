"""What `destroy`, `undo` and `--prune` leave in the history."""

from __future__ import annotations

import json

import pytest

from pyplay.history.queries import later_changes

HOSTS = ("-i", "a,", "-c", "local", "--auto-approve")


@pytest.mark.long
def test_whoever_removes_a_file_is_in_the_history(pyplay, runs) -> None:
    def apply(*names, words=()):
        tasks = [{"name": name, "copy": {"content": "x", "dest": f"{pyplay.root}/{name}"}} for name in names]
        tasks += [
            {"name": "line", "lineinfile": {"path": f"{pyplay.root}/shared", "line": "{{ 1 + 1 }}"}},
            {"copy": {"content": "x", "dest": "{{ playbook_dir }}/hush-name"}, "no_log": True},
        ]
        pyplay.write({"site.yml": json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}])})
        assert pyplay("apply", "site.yml", *HOSTS, *words).code == 0

    def last_change(name):
        change = runs("changes", "--host", "a", "--path", pyplay.root / name, "--json")[0]
        return change["command"].split(" -")[0], change["task"]

    pyplay.write({"shared": "theirs\n"})
    apply("pruned", "destroyed")
    apply("destroyed", words=["--prune"])
    assert last_change("pruned") == ("pyplay apply site.yml", "Remove: pruned")
    assert runs("show", "last", "--json")["recap"]["a"]["changed"] == 1

    apply("destroyed", "undone")
    assert pyplay("undo", "last", *HOSTS).code == 0
    assert last_change("undone") == ("pyplay undo last", "Remove: undone")
    undo = runs("show", "last", "--json")

    assert pyplay("destroy", "site.yml", *HOSTS).code == 0
    assert last_change("destroyed") == ("pyplay destroy site.yml", "Remove: destroyed")
    assert last_change("shared") == ("pyplay destroy site.yml", "Remove: line")
    destroy = runs("show", "last", "--json")
    assert (destroy["kind"], destroy["outcome"], destroy["recap"]["a"]["changed"]) == ("destroy", "ok", 3)
    assert destroy["command"] == "pyplay destroy site.yml -i a, --connection local"
    assert "hush-name" not in json.dumps(destroy)
    assert later_changes(undo["id"], ["a"]) == {"a": destroy["id"]}
    in_ledger = pyplay("runs", "applied").out
    assert undo["id"] in in_ledger
    assert destroy["id"] in in_ledger
