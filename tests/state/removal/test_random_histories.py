"""A project is edited, meets accidents, and is planned, applied, pruned, undone and destroyed. A model judges the disk.

Any one source that an apply has read may be withheld from a prune. Older checkouts prune, and saved plans come late.
A playbook has one or two plays, which may have `serial`. A regular run may have built the hosts.
A prune may name a task with `--prune-existing`, and must then remove that task's orphans and no others that existed.
The model fails if something wanted is lost, and also if something that was dropped on purpose stays.
"""

from __future__ import annotations

import json
import os
import re
import socket
import subprocess
import tempfile
from collections import defaultdict
from copy import deepcopy
from dataclasses import replace
from functools import partial
from itertools import count
from pathlib import Path

import pytest
from command_line import CommandLine
from edited_project import EDITS, HOSTS, KINDS, PLACES, PLAYBOOKS, Project
from hypothesis import HealthCheck, Phase, note, seed, settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, rule, run_state_machine_as_test
from seeds import SEED, seeds

ACCIDENTS = ("source", "limit", "dead", "kill", "fail")
NUMBERS = st.integers(0, 20)
CHANGES = st.lists(
    st.tuples(st.sampled_from((*EDITS, "delete", "item", "by hand")), NUMBERS, NUMBERS), min_size=1, max_size=4
)
SECONDS = count(1_700_000_000)  # of two commits with the same tree, only the date tells which is older
STACKS = st.sampled_from((PLAYBOOKS[0], PLAYBOOKS[0], *PLAYBOOKS))


def counted(out, heading, *verbs):
    line = next((line for line in out.splitlines() if line.startswith(heading)), "")
    return sum(int(count) for count, verb in re.findall(r"(\d+) (\w+)", line) if verb in verbs)


class History(RuleBasedStateMachine):
    """The model knows only what the disk has shown. It makes no demand where that leaves the ledger's state open.

    Attributes:
        written: The content that an apply has last given each resource that an apply has created.
        theirs: The resources that something else has created, before any apply knew of them.
        allowed: The resources that the next command may remove, although they existed before.
        known: The resources that the ledger may know.
        claims: By stack, the resources that it certainly claims.
        possible_claims: The same for those that it may claim.
        disturbed: The resources that something else has changed since an apply has last seen to them.
        last_run: What the last apply has changed, with the contents before and after.
        read: By stack, the sources that its last complete apply and all later ones have had.
        dormant: By stack and resource, the dormant tasks that have existed whenever the resource was applied. Any other
            may be the resource's own task under a new name, and so may keep it.
    """

    def __init__(self):
        super().__init__()
        self.directory, self.closed = tempfile.TemporaryDirectory(), socket.socket()
        self.closed.bind(("127.0.0.1", 0))
        self.pyplay, self.project = CommandLine(Path(self.directory.name).resolve()), Project()
        self.pyplay.write({f"hosts/{host}/list": "theirs\n" for host in HOSTS})
        self.hosts = self.pyplay.root / "hosts"
        self.written, self.theirs, self.known, self.disturbed = (
            {},
            {f"{host}/list:theirs" for host in HOSTS},
            set(),
            set(),
        )
        self.claims, self.possible_claims, self.last_run = defaultdict(set), defaultdict(set), {}
        self.read, self.dormant, self.in_git = defaultdict(set), {}, False
        self.allowed = set()

    def teardown(self):
        self.closed.close()
        self.directory.cleanup()

    def disk(self):
        files = {str(path.relative_to(self.hosts)): path.read_text() for path in self.hosts.glob("*/*")}
        return {f"{host}/list:{line}": "" for host in HOSTS for line in files.pop(f"{host}/list").splitlines()} | files

    def change(self, changes):
        for edit, which, how in changes:
            if edit != "by hand":
                self.project.edit(edit, which, how)
            elif files := sorted(name for name in self.disk() if ":" not in name):
                name = files[which % len(files)]
                self.disturbed.add(name)
                if how % 2:
                    (self.hosts / name).write_text("by hand")
                else:
                    (self.hosts / name).unlink()
                    self.theirs.discard(name)
                    self.written.pop(name, None)

    def git(self, *words):
        identity = "-c", "user.name=test", "-c", "user.email=test@example.com"
        subprocess.run(
            ["git", *identity, *words], cwd=self.pyplay.root, env=self.pyplay.environ, check=True, capture_output=True
        )

    def inputs(self, stack, accident=""):
        return self.project.inputs(self.pyplay.root, stack, accident, self.closed.getsockname()[1])

    def prepare(self, stack, accident="", withheld=""):
        """Write and commit the project, and then take a source away. Return what runs a command with the rest."""
        inputs = self.inputs(stack, accident)
        if self.in_git:
            inputs.write(self.pyplay)
            self.git("add", "--all")
            self.pyplay.environ["GIT_COMMITTER_DATE"] = f"{next(SECONDS)} +0000"
            self.git("commit", "--allow-empty", "--message=edit")
        inputs = inputs.without(withheld)
        inputs.write(self.pyplay)
        options = ["-clocal", *inputs.options.values(), *["--limit=!two"] * (accident == "limit")]
        note(f"{accident} {withheld} {self.project}")
        return lambda *words, checkout=self.pyplay: checkout(*words, *options, **inputs.environ)

    def run(self, stack, *words):
        return self.observe(partial(self.prepare(stack), *words))

    def observe(self, command):
        """Run `command`. Return how it ended, and what it has changed, with the contents before and after."""
        before = self.disk()
        done = command()
        note(f"$ {command.args}\n{done.out}{done.err}")
        after = self.disk()
        changed = {
            name: (before.get(name), after.get(name)) for name in before | after if before.get(name) != after.get(name)
        }
        assert done.code != 250, "a crash"
        for name in (name for name, (_, new) in changed.items() if new is None):
            assert name not in self.theirs - self.allowed, f"{name} was removed, but pyplay has not made it"
            self.theirs.discard(name)
            assert self.written.pop(name, before[name]) == before[name], f"{name} was removed with someone's changes"
            for known in (self.known, *self.claims.values()):
                known.discard(name)
        return done, changed

    def check_summary(self, done, changed):
        created = sum(old is None for old, _ in changed.values())
        removed = sum(new is None for _, new in changed.values())
        reverted = [
            counted(done.out, heading, verb)
            for verb in ("removed", "restored", "partly")
            for heading in ("Pruned:", "Done:")
        ]
        assert sum(reverted[:2]) == removed, "the count of removals is wrong"
        assert counted(done.out, "Applied:", "created", "updated") + sum(reverted[2:]) == len(changed) - removed
        assert counted(done.out, "Applied:", "created") <= created

    def check_code(self, done):
        """Check that an apply fails only for naming an orphan, and that the disk then has more than it has written."""
        names_orphan = "Orphans that still grant access" in done.out
        assert done.code == (2 if names_orphan else 0)
        foreign = {name for name, content in self.disk().items() if self.written.get(name) != content}
        assert not names_orphan or foreign - {f"{host}/list:theirs" for host in HOSTS}

    def check_wanted_is_kept(self, changed, wanted):
        lost = [name for name in wanted if name in changed and changed[name][1] is None]
        assert not lost, f"the project still asks for {lost}"

    def of_other_stack(self, stack):
        other = PLAYBOOKS[stack == PLAYBOOKS[0]]
        return self.claims[other] & self.project.wants(other).keys(), self.claims[other] | self.possible_claims[other]

    def check_nothing_is_left(self, stack, wanted, dormant=frozenset()):
        """Check that what only `stack` has claimed is gone, unless it is `wanted`, or is not as an apply left it."""
        disk, ended = self.disk(), self.claims[stack] - wanted - self.of_other_stack(stack)[1]
        left = [name for name in ended if name in self.written and disk.get(name) == self.written[name]]
        left = [name for name in left if dormant <= self.dormant[stack, name]]
        assert not left, f"a fresh host would not have {left}"
        for name in self.possible_claims[stack] - wanted:
            self.written.pop(name, None)  # it may have been forgotten
        self.claims[stack] &= wanted
        self.possible_claims[stack] &= wanted | (disk.keys() if dormant else set())

    def observe_apply(self, stack, command, project, accident=""):
        """Run `command`, which applies `project`. That may be older than the project whose resources must stay."""
        wanted, (shared, possibly_shared) = project.wants(stack), self.of_other_stack(stack)
        done, changed = self.observe(command)
        self.check_wanted_is_kept(changed, self.project.wants(stack).keys() | shared)
        dormant = project.dormant_tasks(stack) if accident != "kill" else set()
        for name in wanted:
            self.dormant[stack, name] = self.dormant.get((stack, name), dormant) & dormant
        if accident != "kill":
            self.check_summary(done, changed)
        for name, (old, new) in changed.items():
            if new is not None and (name in self.written or (old is None and name not in self.known)):
                self.written[name] = new
        self.last_run = changed
        self.known |= wanted.keys() | changed.keys() & self.disk().keys()
        self.possible_claims[stack] |= wanted.keys() | changed.keys()
        self.claims[stack] -= possibly_shared - wanted.keys()  # even without --prune, such a claim is given up
        self.read[stack] &= project.inputs(self.pyplay.root, stack, "", 0).sources()
        return done, changed

    def applied(self, stack, *words, accident="", withheld=""):
        command = partial(self.prepare(stack, accident, withheld), "apply", stack, "--auto-approve", *words)
        done, changed = self.observe_apply(stack, command, self.project, accident)
        if accident or withheld:
            return
        wanted = self.project.wants(stack)
        self.read[stack] = self.inputs(stack).sources() - {stack}
        self.check_code(done)
        disk, applied = self.disk(), {name for name in wanted if name in changed or not self.project.is_guarded(name)}
        assert wanted.keys() <= disk.keys()
        assert {name: disk[name] for name in applied} == {name: wanted[name] for name in applied}
        self.claims[stack] |= applied
        self.disturbed -= applied
        if words:
            self.check_nothing_is_left(stack, wanted.keys(), self.project.dormant_tasks(stack))

    @initialize(
        tasks=st.lists(st.tuples(st.integers(0, len(KINDS) - 1), NUMBERS), min_size=2, max_size=4),
        serials=st.tuples(NUMBERS, NUMBERS),
        built=st.sampled_from((0, 0, 1, 4)),
    )
    def first_apply(self, tasks, serials, built):
        """A regular run has made the resources of the first `built` tasks."""
        additions = [("add", *task) for task in tasks]
        self.change([("serial", *serials)])
        if built:
            self.plain_run(additions[:built], PLAYBOOKS[0])
        self.change(additions[built:])
        self.applied(PLAYBOOKS[0])

    @rule(changes=CHANGES, stack=STACKS)
    def prune(self, changes, stack):
        self.change(changes)
        self.applied(stack, "--prune", "--max-prune=0")

    @rule(kind=st.sampled_from(("file", "listed", "lines")), place=NUMBERS, is_left=st.booleans(), undoes=st.booleans())
    def prune_what_a_regular_run_has_made(self, kind, place, is_left, undoes):
        stack, project = PLAYBOOKS[0], self.project
        self.applied(stack, "--prune", "--max-prune=0")
        others = project.wants(stack).keys()
        self.plain_run([("add", KINDS.index(kind), place)], stack)
        self.applied(stack)
        made, task = project.wants(stack).keys() - others, project.tasks.pop()
        is_certain = not project.dormant_tasks(stack)  # one of those may be the task under a new name
        if is_left:
            self.applied(stack, "--prune", "--max-prune=0")
            assert made <= self.disk().keys()
        self.allowed, before = made, self.disk()
        self.applied(stack, f"--prune-existing={task.key} *", "--max-prune=0")
        self.allowed = set()
        assert not (is_certain and made & self.disk().keys())
        if undoes and self.last_run and self.last_run.keys() <= made:
            self.run(stack, "undo", "last", "--auto-approve")
            assert self.disk() == before
            self.theirs |= made

    @rule(changes=CHANGES, place=NUMBERS, beside=st.sampled_from(("content", "parameter", "play", "rename")))
    def rename_a_file_under_a_handler_that_refuses_two(self, changes, place, beside):
        stack, project = PLAYBOOKS[0], self.project
        self.change([*changes, ("serial", 0, 0)])  # a handler is retried only if no batch or play is still to run
        if any(task.place == "second play" for task in project.tasks):
            place = PLACES.index("second play")
        self.change([("add", KINDS.index("file"), place)])
        self.applied(stack, "--prune", "--max-prune=0")
        project.tasks[-1] = replace(project.tasks[-1], is_checked=True)
        self.change([("file name", -1, 0)])
        if not project.dormant_tasks(stack):  # with a new address, one of those would keep the old file
            self.change([(beside, -1, 0)])
        self.applied(stack, "--prune", "--max-prune=0")
        project.tasks[-1] = replace(project.tasks[-1], is_checked=False)

    @rule(changes=st.just([]) | CHANGES, stack=STACKS, which=st.lists(NUMBERS, min_size=2, max_size=2, unique=True))
    def prune_without_a_source(self, changes, stack, which):
        self.change(changes)
        sources = sorted(self.read[stack] & self.inputs(stack).sources())
        for number in which if sources else ():
            self.applied(stack, "--prune", "--max-prune=0", withheld=sources[number % len(sources)])

    @rule(changes=CHANGES, stack=STACKS)
    def prune_from_an_older_checkout(self, changes, stack):
        if not self.in_git:
            self.git("init")
            self.pyplay.write({".gitignore": "/hosts/\n/home/\n/.pyplay\n*.plan\n"})
            self.in_git = True
        older, command = deepcopy(self.project), self.prepare(stack)
        with tempfile.TemporaryDirectory() as directory:
            self.git("clone", ".", directory)
            checkout = CommandLine(Path(directory).resolve())
            checkout.environ = self.pyplay.environ
            (checkout.root / ".pyplay").symlink_to(self.pyplay.root / ".pyplay")
            self.change([("add", *changes[0][1:]), *changes])
            self.applied(stack)
            words = "apply", stack, "--auto-approve", "--prune", "--max-prune=0"
            done, _ = self.observe_apply(stack, partial(command, *words, checkout=checkout), older)
        self.check_code(done)

    @rule(changes=CHANGES, stack=STACKS)
    def apply_a_saved_plan_after_a_revert(self, changes, stack):
        reverted = deepcopy(self.project)
        self.change(changes)
        assert self.run(stack, "plan", stack, "--prune", "--max-prune=0", "-oold.plan")[0].code == 0
        planned, self.project = self.project, replace(reverted, added=self.project.added)
        self.applied(stack)
        done, _ = self.observe_apply(stack, partial(self.pyplay, "apply", "old.plan"), planned)
        if done.code != 6:
            self.check_code(done)

    @rule(changes=CHANGES, stack=STACKS, accident=st.sampled_from(ACCIDENTS))
    def prune_in_an_accident(self, changes, stack, accident):
        self.change(changes)
        self.applied(stack, "--prune", "--max-prune=0", accident=accident)

    @rule(changes=CHANGES, stack=STACKS, accident=st.sampled_from(("", "", "", *ACCIDENTS)))
    def apply_and_look_for_drift(self, changes, stack, accident):
        self.change(changes)
        self.applied(stack, accident=accident)
        if not accident and self.claims[stack]:
            done, changed = self.run(stack, "drift", "--json")
            drifted = [each["id"] for host in json.loads(done.out)["hosts"].values() for each in host["drifted"]]
            files = {os.path.relpath(name.partition("#")[0], self.hosts) for name in drifted}
            assert (files - {name.partition(":")[0] for name in self.disturbed}, changed) == (set(), {})

    @rule(changes=CHANGES, stack=STACKS)
    def plan(self, changes, stack):
        self.change(changes)
        done, changed = self.run(stack, "plan", stack, "--prune", "--max-prune=0", "--json")
        document, wanted = json.loads(done.out), self.project.wants(stack)
        totals, missing = document["totals"], len(wanted.keys() - self.disk().keys())
        assert not changed
        assert totals["create"] <= missing <= totals["create"] + totals["unsettled"] + totals["undecided"]
        for removal in (removal for group in document["orphans"]["groups"] for removal in group["removals"]):
            assert removal["evidence"]
            assert removal["fate"] == "keep" or os.path.relpath(removal["id"], self.hosts) not in wanted

    @rule(changes=CHANGES, stack=STACKS)
    def plain_run(self, changes, stack):
        self.change(changes)
        done, changed = self.run(stack, stack)
        assert done.code == 0
        assert "ledger = always" in done.out + done.err or not (changed and self.claims[stack])
        self.theirs |= {name for name, (old, _) in changed.items() if old is None and name not in self.known}
        self.disturbed |= changed.keys()

    @rule(changes=CHANGES, stack=STACKS)
    def apply_and_undo(self, changes, stack):
        self.change(changes)
        disturbed = set(self.disturbed)
        self.applied(stack)
        done, changed = self.run(stack, "undo", "last", "--auto-approve")
        self.check_summary(done, changed)
        assert changed == {name: (new, old) for name, (old, new) in self.last_run.items()}
        assert done.code == (0 if self.last_run else 5)
        for name in changed:
            self.written.pop(name, None)
            self.claims[stack].discard(name)
        self.known |= changed.keys() & self.possible_claims[stack] & disturbed
        self.disturbed |= disturbed & changed.keys()

    @rule(stack=STACKS)
    def destroy(self, stack):
        done, changed = self.run(stack, "destroy", stack, "--auto-approve")
        assert done.code == 0 or ("has no record of the stack" in done.err and not self.claims[stack])
        self.check_wanted_is_kept(changed, self.of_other_stack(stack)[0])
        self.check_summary(done, changed)
        self.check_nothing_is_left(stack, set())


@pytest.mark.gate_cases("1")
@pytest.mark.parametrize("number", seeds(range(2), fresh=15))
def test_random_histories(number):
    limits = settings(
        max_examples=2,
        stateful_step_count=8 if SEED else 6,
        deadline=None,
        phases=[Phase.generate],  # shrinking would take hours
        suppress_health_check=list(HealthCheck),
    )
    run_state_machine_as_test(seed(number)(History), settings=limits)
