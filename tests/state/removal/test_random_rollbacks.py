"""After a rollback, the hosts are as they were before the bad release, or the rollback fails and names what differs.

What another playbook changed since the release must stay. Each host is a directory, and its service is a handler that
copies the directory. Every fourth example keeps its ledger and its history in PostgreSQL.

A failure shows the history and the output of the last command. To repeat it, select its seed, as in `-k '[11]'`; a seed
from a search also needs that search's PYPLAY_SEED. The test's directory keeps the output of all commands in `output`.
"""

import json
import re
import shutil
import stat
import subprocess
from contextlib import nullcontext
from dataclasses import asdict

import postgres
import pytest
from drawn_tasks import THEIRS, pack
from release_histories import HOSTS, History, RejectedApply, Rollback, Run, Snapshot
from seeds import seeds

RUN_NAME = re.compile(r"\d{8}-\d{6}-\w+")
NOT_ROLLED_BACK = re.compile(r"^Not rolled back.*(?:\n +.*)*", re.MULTILINE)
# As in a prune, these are removed only after the handlers, once they are empty.
EMPTIED = ("made", "made/for", "made/for/lines", "known")


def differences(first, second):
    return sorted(name for name in first | second if first.get(name) != second.get(name))


def describe(path):
    """Return the type, mode and content of a path, in a form that a failure can show."""
    mode = stat.filemode(path.lstat().st_mode)
    if path.is_symlink():
        return f"{mode} -> {path.readlink()}"
    if path.is_dir():
        return mode
    text = path.read_text()
    return f"{mode} {text!r}" if len(text) < 500 else f"{mode} {len(text)} bytes with the hash {hash(text)}"


class Team:
    """Carries out a history, and checks each of its rollbacks."""

    def __init__(self, pyplay, history, url):
        self.pyplay, self.history, self.top = pyplay, history, pyplay.root
        self.story, self.output, self.project = [], "", None
        self.goal, self.good_run, self.events_before_release = {}, None, 0
        self.may_have_drift = False
        large = {} if history.loss == "big" else {"gone2": "z"}
        pyplay.write({f"hosts/{host}/{name}": text for host in HOSTS for name, text in (THEIRS | large).items()})
        pyplay.write({"events": "", "note-pid": f"#!/bin/sh\necho $PPID >{self.top}/pid; echo unused-password"})
        for name in ("running", "faults", "origin", *(f"hosts/{host}/empty{n}" for host in HOSTS for n in range(3))):
            (self.top / name).mkdir(0o710)
        pyplay.root = self.top / "project"
        settings = f"inventory = hosts\ngathering = explicit\nvault_password_file = {self.top}/note-pid\n"
        inventory = "\n".join([*HOSTS, "[all:vars]", "ansible_connection=local", f"top={self.top}"])
        pyplay.write({"ansible.cfg": f"[defaults]\n{settings}", "hosts": inventory, "tree/sub/a": "a", "tree/b": "b"})
        pyplay.write({f"release{number}/main": "x" * number for number in range(3)})
        pack(pyplay.root)
        if url:
            key = "the-key-that-the-whole-team-shares"
            pyplay.environ |= {"PYPLAY_LEDGER_URL": url, "PYPLAY_HISTORY_URL": url, "PYPLAY_KEY": key}
            self.story.append("The ledger is in PostgreSQL.")

    def require(self, condition, problem):
        if not condition:
            lines = [problem, "", *self.story, "", f"The last command in {self.pyplay.root} printed:", self.output]
            pytest.fail("\n".join(lines), pytrace=False)

    def call(self, *words, note=""):
        done = self.pyplay(*words)
        self.story.append(f"$ pyplay {' '.join(words)}  # {note}{': ' * bool(note)}exit code {done.code}")
        self.output = done.out + done.err
        with (self.top / "output").open("a") as file:
            file.write(f"{self.story[-1]}\n{self.output}\n")
        self.require("Traceback (most recent" not in self.output, "The command crashed.")
        return done.code

    def state(self, directory="hosts"):
        paths = (path for path in (self.top / directory).rglob("*") if ".git" not in path.parent.parts)
        return {str(path.relative_to(self.top / directory)): describe(path) for path in paths}

    def events(self):
        return [tuple(line.split()) for line in (self.top / "events").read_text().splitlines()]

    def check_out(self, project):
        """Write the files of `project`, move the application's branch, and add the edits to the story."""
        old, new = ({} if each is None else asdict(each) for each in (self.project, project))
        old, new = (
            {f"task {name}": task for name, task in each.pop("tasks", {}).items()} | each for each in (old, new)
        )
        self.story += [f"    {name}: {json.dumps(new.get(name, 'deleted'))}" for name in differences(old, new)]
        shutil.rmtree(self.pyplay.root / "roles", ignore_errors=True)
        self.pyplay.write(project.files())
        if project.commit != old.get("commit"):
            (self.top / "origin/main").write_text(f"commit {project.commit}")
            script = "git init -qb main && git add . && git -c user.name=n -c user.email=n@example.org commit -qm next"
            subprocess.run(["sh", "-c", script], cwd=self.top / "origin", env=self.pyplay.environ, check=True)
        self.project = project

    def run(self, step):
        is_first_run = self.project is None
        self.check_out(step.project)
        before, note = self.state(), step.purpose
        if fault := step.fault:
            signal = f"pid=$(cat {self.top}/pid); kill -{fault.ending} $pid; while kill -0 $pid; do sleep 0.05; done"
            script = self.top / f"faults/{fault.checkpoint}.{fault.host}"
            script.write_text("exit 1" if fault.ending == "fail" else signal)
            note += f", {fault.ending} at 'Check {fault.checkpoint}' on {fault.host}"
        code = self.call(*step.words, note=note)
        self.require(bool(code) == bool(fault), "A run before the rollback had an unexpected exit code.")
        if fault:
            script.unlink()
        if step.purpose == "other":
            after = self.state()
            self.goal |= {name: after[name] for name in differences(before, after)}
        elif step.words[0] != "apply":
            self.may_have_drift = not is_first_run

    def reject_apply(self):
        before = self.state()
        self.pyplay.write({"site.yml": "- {hosts: all, tasks: [comand: 'true']}"})
        self.require(self.call("apply", "site.yml", "--auto-approve", note="a typo"), "The typo was accepted.")
        self.call("rollback", "--auto-approve")
        self.require(self.state() == before, "The rollback after a rejected apply changed the hosts.")

    def take_snapshot(self):
        self.goal, self.events_before_release = self.state(), len(self.events())
        self.good_run = RUN_NAME.findall(self.pyplay("runs", "applied", "--stack", "site.yml").out)[-1]
        self.story.append(f"The snapshot is taken here, after the apply {self.good_run}.")

    def refuse_rollback(self, step):
        before = self.state()
        code = self.call("rollback", "--auto-approve", *step.options)
        self.require(code and self.state() == before, "The rollback did not refuse after a regular run.")

    def roll_back(self, step):
        before, earlier_events = self.state(), self.events()
        archives = {path: path.read_bytes() for path in self.pyplay.root.glob("*.tar")}
        self.pyplay.write({"tree/sub/a": "newer"})  # the checkout no longer has the archives that were applied
        pack(self.pyplay.root)
        code = self.call("rollback", *[self.good_run] * step.is_named, "--auto-approve", *step.options)
        after = self.state()
        self.check_files(code, after)
        self.check_services(before, after, earlier_events)
        if not code and not self.may_have_drift:
            self.require(self.call("drift") == 0, "There is drift after the rollback.")
        for path, content in archives.items():
            path.write_bytes(content)

    def check_files(self, code, after):
        report, different = "\n".join(NOT_ROLLED_BACK.findall(self.output)), differences(self.goal, after)
        details = "".join(
            f"\n  {name}: {after.get(name, 'absent')}; expected {self.goal.get(name, 'absent')}" for name in different
        )
        self.require(code or not different, f"The rollback exited with 0, but the hosts differ:{details}")
        unnamed = [name for name in different if not self.is_named(name, report)]
        self.require(not unnamed, f"The rollback failed, and did not name {', '.join(unnamed)}:{details}")
        self.require(not code or self.history.loss, f"The rollback failed, although it can revert everything:{details}")
        if self.history.loss == "migration":
            self.require(code and "Migrate" in report, "The rollback did not name the migration.")

    def is_named(self, name, report):
        """Whether `report` has the path, or the checkout, directory or archive that the path belongs to."""
        host, first, *_ = name.split("/")
        path = re.escape(f"{self.top}/hosts/{host}")
        return re.search(rf"{path}(/{first}|/?#\S*{first})\b", report) is not None

    def check_services(self, before, after, earlier_events):
        """Check that each changed host restarted with its final files, while it was drained."""
        events, running = self.events()[len(earlier_events) :], self.state("running")
        changed = differences(before, after)
        reached = {host for _, host in earlier_events[self.events_before_release :]}
        for host in HOSTS:
            own = [event for event, each in events if each == host]
            if any(name.startswith(f"{host}/") for name in changed):
                self.require(re.fullmatch("drain( restart)+ enable", " ".join(own)), f"The events of {host} are {own}.")
            self.require(host in reached or not own, f"The release did not reach {host}, but its events are {own}.")
            self.require(own[-1:] in ([], ["enable"]), f"The rollback left {host} drained.")
        stale = set(changed).intersection(differences(running, after))
        stale = sorted(name for name in stale if name in after or name.partition("/")[2] not in EMPTIED)
        self.require(not stale, f"These changed after the last restart: {', '.join(stale)}")


@pytest.mark.gate_cases("99")
@pytest.mark.needs("git")
@pytest.mark.parametrize("seed", seeds([0, 11, 18, 20, 35, 57, 85, 99], 100))
def test_a_rollback_leaves_the_hosts_as_they_were_before_the_release(pyplay, seed):
    history = History(seed)
    with postgres.server() if seed % 4 == 3 else nullcontext("") as url:
        team = Team(pyplay, history, url)
        for step in history.steps:
            match step:
                case Run():
                    team.run(step)
                case RejectedApply():
                    team.reject_apply()
                case Snapshot():
                    team.take_snapshot()
                case Rollback(must_refuse=True):
                    team.refuse_rollback(step)
                case Rollback():
                    team.roll_back(step)


def test_at_least_nine_in_ten_rollbacks_must_succeed():
    """Only the rollback of a history with a loss may fail, so this share holds for any sample of the seeds."""
    assert sum(History(seed).loss is None for seed in range(300)) >= 270
