"""Runs or applies a random project with the `pyplay` command, and reads what that leaves."""

from __future__ import annotations

import re
import shutil

RECAP = re.compile(r"^(\S.*?) +: (ok=.*)", re.MULTILINE)
FAILED_TASK = re.compile(r"^TASK \[([\d.]+)\].*\nfatal:", re.MULTILINE)
APPLY = ("apply", "--auto-approve")


def recap_of(output):
    """Return the counts of each host. An apply puts equal hosts on one line."""
    return {host: counts for hosts, counts in RECAP.findall(output) for host in hosts.split(", ")}


def content(path):
    if path.is_symlink():
        return path.readlink()
    return path.read_bytes() if path.is_file() else None


def files_left(root):
    """Return the mode, number of links and content of each path that a project in `root` has written."""
    paths = [path for top in ("out", "w") for path in (root / top).rglob("*")]
    return {
        str(path.relative_to(root)): (oct(path.lstat().st_mode), path.lstat().st_nlink, content(path)) for path in paths
    }


def arguments(made):
    """Return the words that follow a command."""
    return ["-i", "hosts.yml", *(word for word in made.arguments if word != "--check"), "site.yml"]


def outcome(pyplay, made, *command):
    """Run a fresh copy of a project. Return its exit code, recap and the files that it leaves, and its output."""
    shutil.rmtree(pyplay.root)
    pyplay.write(made.texts())
    done = pyplay(*command, *arguments(made))
    return (done.code, recap_of(done.out), files_left(pyplay.root)), done.out + done.err


def working_project(pyplay, draw, seed):
    """Return a project of `draw` that writes files and runs without a failure, and the outcome of its run."""
    for made in map(draw, range(100 * seed, 100 * seed + 100)):
        if made.ordered and "/out/" in str(made.files) and not (ran := outcome(pyplay, made)[0])[0]:
            break
    return made, ran


def drop_failing_tasks(pyplay, made):
    """Remove the tasks that fail from a `file_project`. Return the outcome of its run."""
    (play,) = made.files["site.yml"]
    ran, output = outcome(pyplay, made)
    while failed := FAILED_TASK.findall(output):
        play["tasks"] = [task for task in play["tasks"] if task.get("name") not in failed]
        ran, output = outcome(pyplay, made)
    return ran
