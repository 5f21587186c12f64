"""`plan --destroy`, `--replace` and `--refresh-only`, workspaces, and the words of the totals."""

from __future__ import annotations

import json

import pytest

HOSTS = "-i", "a,", "-c", "local"
PLAYBOOK = """
- hosts: all
  gather_facts: false
  vars: {d: '{{ playbook_dir }}/d'}
  tasks:
    - {name: One, copy: {dest: '{{ d }}/one', content: "1"}}
    - {name: Many, copy: {dest: '{{ d }}/{{ item }}', content: "2"}, loop: [x, y]}
    - {name: Old, copy: {dest: '{{ d }}/old', content: "new\\n"}}
"""


@pytest.fixture
def applied(pyplay):
    pyplay.write({"site.yml": PLAYBOOK, "d/old": "old\n"})
    done = pyplay("apply", *HOSTS, "site.yml", "--auto-approve")
    assert done.code == 0, done.out + done.err
    return pyplay


def files(pyplay):
    return {path.name: path.read_text() for path in (pyplay.root / "d").iterdir()}


@pytest.mark.long
@pytest.mark.full
def test_a_destroy_plan_is_saved_shown_and_applied_once(applied):
    before = files(applied)
    planned = applied("plan", "--destroy", *HOSTS, "site.yml", "-o", "x.plan", "--json", "--exit-code")
    document = json.loads(planned.out)
    assert (planned.code, document["destroy"], document["orphans"]["totals"]["remove"]) == (2, True, 3)
    assert files(applied) == before
    shown = applied("show", "x.plan").out
    assert shown.endswith("Destroy: 3 to remove, 1 to restore.\n")
    assert "+old" in shown

    (applied.root / "d/one").write_text("edited")
    refused = applied("apply", "x.plan")
    assert (refused.code, "d/one on localhost has changed" in refused.err) == (6, True), refused.err
    assert files(applied) == before | {"one": "edited"}

    (applied.root / "d/one").write_text("1")
    (applied.root / "site.yml").unlink()
    done = applied("apply", "x.plan")
    assert (done.code, files(applied)) == (0, {"old": "old\n"}), done.out + done.err

    applied.write({"site.yml": PLAYBOOK})
    assert applied("apply", *HOSTS, "site.yml", "--auto-approve").code == 0
    assert (applied("apply", "x.plan").code, files(applied)) == (6, before)
    assert applied("destroy", *HOSTS, "site.yml", "--parallelism", "1", "--auto-approve").code == 0
    empty = applied("plan", "--destroy", *HOSTS, "--stack", "site.yml", "--exit-code")
    assert (empty.code, empty.out.splitlines()[-1]) == (0, "Destroy: nothing to do.")


@pytest.mark.long
@pytest.mark.full
def test_replace_takes_a_task_an_item_or_a_key(applied):
    for name in ("one", "x", "y", "old"):
        (applied.root / name).hardlink_to(applied.root / "d" / name)
    asked = "--replace", "*:path:*/d/one", "--replace", "Many[y]", "--replace", "Old"
    done = applied("apply", *HOSTS, "site.yml", "--auto-approve", *asked)
    assert "Plan for 1 host: 1 to update, 2 to replace." in done.out, done.out + done.err
    assert "Applied: 1 updated, 2 replaced." in done.out + done.err
    assert "reapplied without being removed first: this task did not create the resource" in done.out
    assert [name for name in ("one", "x", "y", "old") if (applied.root / name).stat().st_nlink == 1] == ["one", "y"]

    unknown = applied("plan", *HOSTS, "site.yml", "--replace", "Ones")
    assert (unknown.code, "--replace 'Ones' matches no resource" in unknown.err) == (5, True)
    skipped = applied("plan", *HOSTS, "site.yml", "--replace", "One", "--target", "Old")
    assert "--replace 'One' has no effect" in skipped.err


@pytest.mark.long
@pytest.mark.full
def test_what_stays_for_another_stack_is_explained(applied):
    (applied.root / "site.yml").rename(applied.root / "new.yml")
    command = "`pyplay ledger mv stack:site.yml stack:new.yml`"
    nothing = applied("destroy", *HOSTS, "new.yml", "--check")
    assert command in nothing.out + nothing.err

    assert applied("apply", *HOSTS, "new.yml", "--auto-approve").code == 0
    kept = applied("destroy", *HOSTS, "new.yml", "--check").out
    assert "4 resources are not removed because of the stack site.yml. To remove all" in kept
    applied.write({"new.yml": PLAYBOOK.replace("[x, y]", "[x]")})
    pruned = applied("plan", *HOSTS, "new.yml", "--prune").out
    assert "1 resource is not removed because of the stack site.yml" in pruned
    assert command in pruned

    moved = applied(*command.strip("`").split()[1:])
    assert moved.code == 0, moved.err
    done = applied("apply", *HOSTS, "new.yml", "--prune", "--auto-approve")
    assert ("site.yml" in done.out, sorted(files(applied))) == (False, ["old", "one", "x"]), done.out


@pytest.mark.long
def test_refresh_only_is_drift(applied):
    (applied.root / "d/x").unlink()
    drift = applied("drift", *HOSTS, "--format", "markdown")
    assert (drift.code, drift.out.splitlines()[0]) == (2, "**Drift on 1 of 1 host: 1 drifted, 3 unchanged.**")
    assert applied("plan", "--refresh-only", *HOSTS, "site.yml", "--format", "markdown") == drift
    assert "has no entries" in applied("plan", "--refresh-only", *HOSTS, "other.yml").err


@pytest.mark.parametrize(
    "words", [("--refresh-only", "--output", "x"), ("--destroy", "--tags", "x"), ("--refresh-only", "--destroy")]
)
def test_an_option_that_would_be_ignored_is_refused(pyplay, words):
    done = pyplay("plan", *words, "site.yml")
    assert (done.code, f"{words[1]} cannot be used with {words[0]}" in done.err) == (5, True)


@pytest.mark.long
@pytest.mark.full
def test_a_new_workspace_is_announced_and_totals_agree(pyplay):
    playbook = """
    - hosts: all
      gather_facts: false
      tasks:
        - name: Release
          copy: {dest: '{{ playbook_dir }}/v{{ v }}', content: x}
          lifecycle:
            create_before_destroy: true
            action_trigger: [{events: [after_create], condition: v == '1', on_failure: continue, actions: [command: 'false']}]
    """
    pyplay.write({"site.yml": playbook})
    first, second = (
        (done := pyplay("apply", *HOSTS, "site.yml", "--auto-approve", "--workspace", "qa", "-e", f"v={v}")).out
        + done.err
        for v in (1, 2)
    )
    assert "The workspace qa does not exist yet" in first
    assert "Created the workspace qa" in first
    assert "Plan for 1 host: 1 to create; 1 action." in first
    assert "Applied: 1 created; 1 action (1 failed)." in first
    assert "Not applied" not in first
    assert "he workspace qa" not in second
    assert "Plan for 1 host: 1 to replace." in second
    assert "Applied: 1 replaced." in second
    assert pyplay("ledger", "workspaces", "--workspace", "qa").out == "* qa\n"
