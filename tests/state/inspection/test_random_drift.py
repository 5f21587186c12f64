"""Drift is what has changed since the apply ended: something after any one edit, until a task has checked the file.

An example is a directory, with random tasks, commands and archives that work on the same few files. Many examples share
one project, so that each costs only its tasks.
"""

from __future__ import annotations

import json
import os
import random
import subprocess

import pytest
from seeds import seeds

PER_PROJECT = 12
NAMES = ("a", "b", "lib/c")
APPLY = ("apply", "site.yml", "--auto-approve")


class Example:
    """The `tasks` for one `directory`. `contents` and `modes` have the files of which those manage that.

    `once` has the paths of tasks that only the first apply runs, and `marks` those that commands have in `creates` or
    `removes`. No other task touches them.
    """

    def __init__(self, root, seed):
        self.dice, self.root, self.directory = random.Random(seed), root, root / "host" / str(seed)
        self.contents, self.modes, self.once, self.marks = set(), set(), set(), set()
        self.stays_edited = False  # whether no task checks the file of the last edit
        self.tasks = [{"file": {"path": str(self.directory), "state": "directory"}}]
        self.tasks += self.dice.choice((self.archive, self.own_archive, self.checkout, self.copied_tree, self.files))()
        later = (self.copy, self.line, self.replace, self.mode, self.recurse, self.command, self.script, self.seed)
        for _ in range(self.dice.randint(1, 4)):
            self.tasks += self.dice.choice(later)(self.directory / self.dice.choice(NAMES))
        self.tasks += self.dice.choice((list, self.first_install, self.unpacked_once, self.switched))()
        self.tasks = [{"name": f"{seed}/{number}", **task} for number, task in enumerate(self.tasks)]

    def tree(self, *tasks):
        self.contents.update(self.directory / name for name in NAMES)
        self.modes.update(self.contents)
        return list(tasks)

    def archive(self):
        return self.tree({"unarchive": {"src": "app.tar", "dest": str(self.directory)}})

    def own_archive(self):
        """The archive is on the host only while it is unpacked."""
        path = f"{self.directory}.tar"
        unpack = {"unarchive": {"src": path, "dest": str(self.directory), "remote_src": True}}
        return self.tree({"command": f"cp {self.root}/app.tar {path}"}, unpack, {"command": f"rm {path}"})

    def checkout(self):
        return self.tree({"git": {"repo": f"{self.root}/origin", "dest": str(self.directory), "force": True}})

    def copied_tree(self):
        return self.tree({"copy": {"src": f"{self.root}/app/", "dest": str(self.directory), "remote_src": True}})

    def files(self):
        self.contents.update(self.directory / name for name in NAMES)
        return [{"copy": {"src": "app/", "dest": str(self.directory)}}]

    def copy(self, path):
        self.contents.add(path)
        return [{"copy": {"dest": str(path), "content": "port=2\n"}}]

    def line(self, path):
        return [{"lineinfile": {"path": str(path), "line": f"port={self.dice.randrange(3)}", "regexp": "^port="}}]

    def replace(self, path):
        return [{"replace": {"path": str(path), "regexp": "=", "replace": "=1"}}]  # it never converges

    def mode(self, path):
        self.modes.add(path)
        return [{"file": {"path": str(path), "mode": self.dice.choice(("0600", "0755"))}}]

    def recurse(self, _path):
        self.modes.update(self.directory / name for name in NAMES)
        return [{"file": {"path": str(self.directory), "mode": "o=", "recurse": True}}]

    def command(self, path):
        line = self.dice.choice(("date +%N >>@", "sed -i s/port/host/ @", "chmod 640 @"))
        return [{"shell": line.replace("@", str(path)), "changed_when": self.dice.random() < 0.5}]

    def script(self, path):
        """Nothing in this task's text names the file."""
        return [{"shell": 'echo more >>"$FILE"', "environment": {"FILE": str(path)}}]

    def seed(self, _path):
        log = {"path": str(self.directory / "log"), "state": "touch"}
        return [{"copy": {"dest": str(self.directory / "seed"), "content": "x", "force": False}}, {"file": log}]

    def with_command(self, task, path):
        """Return `task`, which writes `path` only once, and a command that may change that file in every apply."""
        self.once.add(path)
        return [task, self.dice.choice((self.command(path)[0], {"command": "uname"}))]

    def first_install(self):
        path = self.directory.with_suffix(".once")
        return self.with_command({"copy": {"dest": str(path), "content": "port=1\n"}, "when": "first | bool"}, path)

    def unpacked_once(self):
        top = self.directory.with_suffix(".unpacked")
        unpack = {"unarchive": {"src": "app.tar", "dest": str(top), "creates": str(top / "a")}}
        return [{"file": {"path": str(top), "state": "directory"}}, *self.with_command(unpack, top / "b")]

    def switched(self):
        on, off = self.directory.with_suffix(".on"), self.directory.with_suffix(".off")
        self.marks.update((on, off))
        enable = {
            "cmd": f"touch {on}",
            "creates": self.dice.choice((on.name, f"{on.stem}.[o]n")),
            "chdir": str(on.parent),
        }
        return [{"command": enable}, {"command": {"cmd": f"rm {off}", "removes": str(off)}}]

    def use(self, own):
        """Do what an application does in its directory."""
        for name in ("seed", "log", own):
            with (self.directory / name).open("a") as file:
                file.write("in use\n")
        (self.directory / own).chmod(0o666)
        os.utime(self.directory / "a", (1, 1))

    def edit_unnamed(self, number):
        """Change a file that no task names, and return its path."""
        path = self.root / "host/unnamed" / f"{self.directory.name}.{number}"
        how = self.dice.choice(("append", "chmod", "delete", "create", "link"))
        if how == "append":
            path.write_text("by hand\n")
        elif how == "chmod":
            path.chmod(0o700)
        elif how == "delete":
            path.unlink()
        else:
            path = path.with_name(f"{path.name}.new")
            path.touch() if how == "create" else path.symlink_to("elsewhere")
        return str(path)

    def edit(self):
        """Change one thing that a task manages, and return what that was."""
        choices = [(how, path) for path in sorted(self.contents) for how in ("append", "same size", "delete")]
        choices += [("chmod", path) for path in sorted(self.modes)]
        special = [
            *(("append", path) for path in sorted(self.once)),
            *(("switch", path) for path in sorted(self.marks)),
        ]
        how, path = self.dice.choice(special if special and self.dice.random() < 0.6 else choices)
        self.stays_edited = path in self.once
        if how == "switch":
            path.unlink() if path.exists() else path.touch()
            return f"{how} {path}"
        status = path.stat()
        if how == "chmod":
            path.chmod(status.st_mode ^ 0o001)
        elif how == "delete":
            path.unlink()
        else:
            path.write_text(path.read_text() + "by hand\n" if how == "append" else path.read_text().swapcase())
            os.utime(path, ns=(status.st_atime_ns, status.st_mtime_ns))
        return f"{how} {path}"


@pytest.mark.gate_cases("0")
@pytest.mark.needs("git")
@pytest.mark.parametrize("seed", seeds(range(2), 20))
def test_there_is_no_drift_after_an_apply_and_some_after_any_edit(pyplay, seed):
    examples = [Example(pyplay.root, seed * PER_PROJECT + number) for number in range(PER_PROJECT)]
    play = {"hosts": "localhost", "gather_facts": False, "tasks": [task for each in examples for task in each.tasks]}
    pyplay.write({"site.yml": json.dumps([play]), **{f"app/{name}": "port=1\n" for name in NAMES}})
    commit = "git init -q; git add .; git -c user.name=a -c user.email=a@example.org commit -qm first"
    setup = f"mkdir host; tar cf app.tar -C app a b lib; cp -r app origin; cd origin; {commit}"
    subprocess.run(["sh", "-ec", setup], cwd=pyplay.root, check=True)

    pyplay.write({f"host/unnamed/{each.directory.name}.{number}": "" for each in examples for number in range(2)})
    pyplay.environ["PYPLAY_WATCHED_DIRECTORIES"] = str(pyplay.root / "host")
    by_hand, edited = set(), set()

    def unmanaged():
        return {each["path"] for each in json.loads(pyplay("drift", "--json").out)["hosts"]["localhost"]["unmanaged"]}

    def drifted():
        done = pyplay("drift", "--json")
        report = json.loads(done.out)["hosts"]["localhost"]
        assert (done.code, bool(report["not_probed"])) in (
            [(2, True), (2, False)] if report["drifted"] else [(0, False)]
        )
        return {each["tasks"][0].partition("/")[0]: each for each in report["drifted"]}

    for number in range(2):  # the second apply meets the edits
        done = pyplay(*APPLY, f"-efirst={number == 0}")
        assert done.code == 0, done.out[-3000:] + done.err
        # A manual edit of a named file remains unless a task has rewritten the file.
        assert unmanaged() - edited == by_hand
        for example in examples:
            example.use(f"lib/own{number}")
        assert drifted().keys() == {each.directory.name for each in examples if each.stays_edited}
        assert [pyplay("drift", "--accept").code, pyplay("drift", "--strict").code] == [0, 0]
        edits = {example.directory.name: example.edit() for example in examples}
        by_hand = {example.edit_unnamed(number) for example in examples}
        edited = {edit.rpartition(" ")[2] for edit in edits.values()}
        marks = {str(path) for example in examples for path in example.marks}  # a task may name one by a pattern
        assert unmanaged() - marks == by_hand
        found = drifted()
        assert [edit for name, edit in edits.items() if name not in found] == []
        for edit in edits.values():  # later tasks need the file
            if edit.startswith("delete "):
                pyplay.write({edit.removeprefix("delete "): "again\n"})
