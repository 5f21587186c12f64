"""The exit code 0 of a command of the ledger or of playsets means that it has looked, and has done its job."""

from __future__ import annotations

import shutil
import sys

import pytest

pytestmark = pytest.mark.long
APPLY = ("apply", "site.yml", "--auto-approve")
PLAYSET = """
playsets:
  - name: shop
    generators: [{list: [{stage: prod}]}]
    template: {name: "shop-{{ stage }}", hosts: box, playbook: app/site.yml}
"""


def site(*tasks: str, hosts: str = "localhost") -> str:
    return f"- {{hosts: {hosts}, gather_facts: false, tasks: [{', '.join(tasks)}]}}"


def test_a_mistyped_workspace_or_stack_is_an_error(pyplay) -> None:
    pyplay.write({"site.yml": site("copy: {dest: made, content: x}"), "playset.yml": PLAYSET})
    assert pyplay(*APPLY, "--workspace", "production").code == 0
    commands = ["destroy site.yml --auto-approve", "plan site.yml --destroy", "playset pause", "playset history"]
    for command in [*commands, "playset status", "playset delete", "playset adopt"]:
        done = pyplay(*command.split(), "--workspace", "prodution")
        assert (done.code, "production" in done.err) == (1, True), (command, done)
    destroy = ("destroy", "--auto-approve", "--workspace", "production", "--stack")
    assert [pyplay(*destroy, stack).code for stack in ("sight.yml", "site.yml", "site.yml")] == [1, 0, 0]


@pytest.mark.full
def test_nothing_is_reverted_beside_an_apply_that_has_recorded_no_change_yet(pyplay) -> None:
    inner = f'for c in "undo last" "destroy site.yml"; do "{sys.executable}" -m pyplay $c --auto-approve; echo $?; done'
    pyplay.write({"inner": inner, "site.yml": site("shell: 'sh inner >codes 2>errors'", "copy: {dest: a, content: x}")})
    assert pyplay(*APPLY).code == 0
    assert "0" not in (pyplay.root / "codes").read_text().split()
    assert (pyplay.root / "errors").read_text().count("ledger-locked") == 2
    assert (pyplay.root / "errors").read_text().count("with --limit") == 2


def test_a_change_of_unknown_outcome_is_named(pyplay) -> None:
    checker = f'"{sys.executable}" -m pyplay destroy site.yml --check >said 2>&1; echo "exit $?" >>said'
    pyplay.write({"checker": checker, "site.yml": site("copy: {dest: made, content: x, validate: 'sh checker %s'}")})
    assert pyplay(*APPLY).code == 0
    said = (pyplay.root / "said").read_text()
    assert (f"{pyplay.root}/made on localhost" in said, said.endswith("exit 2\n")) == (True, True), said


def test_a_failed_replacement_counts_as_a_removal(pyplay) -> None:
    pyplay.write({"site.yml": site("{id: shop, copy: {dest: '{{ a }}', content: x, validate: '{{ a }} %s'}}")})
    assert pyplay(*APPLY, "-e", "a=true").code == 0
    done = pyplay(*APPLY, "-e", "a=false")
    assert (done.code, "Applied: 1 removed" in done.out + done.err) == (2, True), done


@pytest.mark.full
def test_what_undo_brings_back_is_managed_again(pyplay) -> None:
    for task in ("{name: Make, copy: {dest: made, content: x}}", "{name: Retire, file: {path: made, state: absent}}"):
        pyplay.write({"site.yml": site(task)})
        assert pyplay(*APPLY).code == 0
    assert (pyplay("undo", "last", "--auto-approve").code, pyplay("drift").code) == (0, 0)
    (pyplay.root / "made").write_text("edited")
    assert pyplay("drift").code == 2
    (pyplay.root / "made").write_text("x")
    assert (pyplay("destroy", "site.yml", "--auto-approve").code, (pyplay.root / "made").exists()) == (0, False)


@pytest.mark.full
def test_a_rollback_is_reported_only_once_it_has_happened(pyplay) -> None:
    pyplay.write({"playset.yml": PLAYSET, "hosts": "box ansible_connection=local"})
    for word in ("good", "bad"):
        pyplay.write({"app/site.yml": site(f"copy: {{dest: '{pyplay.root}/made', content: {word}}}", hosts="all")})
        assert pyplay("playset", "sync", "-i", "hosts").code == 0
    shutil.rmtree(pyplay.root / ".pyplay/playsets/default/shop/snapshots")  # the ledger has them, too
    assert pyplay("playset", "rollback").code == 0
    assert "(rollback not done)" in pyplay("playset", "status", "-i", "hosts").out
    assert pyplay("playset", "sync", "-i", "hosts").code == 0
    assert "(rolled back)" in pyplay("playset", "status", "-i", "hosts").out
    assert (pyplay.root / "made").read_text() == "good"
