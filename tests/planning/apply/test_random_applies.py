"""A random project that runs without a failure can be planned, and its apply ends as the run does."""

import re
import shutil

import pytest
from random_projects.controller_reads import reading_project
from random_projects.file_tasks import file_project
from random_projects.generate import project
from random_projects.repeats import with_repeats
from seeds import seeds

RECAP = re.compile(r"^\S+ +: ok=.*", re.MULTILINE)
FAILED_TASK = re.compile(r"^TASK \[([\d.]+)\].*\nfatal:", re.MULTILINE)
NAMED_TASK = re.compile(r"\[(task \d+\.)")
CHANGED_TASK = re.compile(rf"^TASK {NAMED_TASK.pattern}.*\nchanged:", re.MULTILINE)
UNCERTAIN_TASK = re.compile(rf"^ +(?:\? |= .*, may change).*{NAMED_TASK.pattern}", re.MULTILINE)
APPLY = ("apply", "--auto-approve")


def content(path):
    if path.is_symlink():
        return path.readlink()
    return path.read_bytes() if path.is_file() else None


def outcome(pyplay, made, *command):
    """Run a fresh copy of a project. Return its exit code, recap and the files that it leaves, and its output."""
    shutil.rmtree(pyplay.root)
    pyplay.write(made.texts())
    done = pyplay(*command, "-i", "hosts.yml", *(word for word in made.arguments if word != "--check"), "site.yml")
    paths = [path for top in ("out", "w") for path in (pyplay.root / top).rglob("*")]
    files = {path: (oct(path.lstat().st_mode), path.lstat().st_nlink, content(path)) for path in paths}
    return (done.code, RECAP.findall(done.out), files), done.out + done.err


@pytest.mark.parametrize("draw", [project, with_repeats])
@pytest.mark.parametrize("seed", seeds(range(16), fresh=30))
def test_an_apply_ends_as_a_run(pyplay, seed, draw):
    for made in map(draw, range(100 * seed, 100 * seed + 100)):
        if made.ordered and "/out/" in str(made.files) and not (ran := outcome(pyplay, made)[0])[0]:
            break
    applied, output = outcome(pyplay, made, *APPLY)
    assert (applied, ran[0]) == (ran, 0), output


@pytest.mark.parametrize("seed", seeds(range(6), fresh=20))
def test_tasks_that_collide_on_a_few_paths_leave_the_files_of_a_run(pyplay, seed):
    made = file_project(seed)
    (play,) = made.files["site.yml"]
    ran, output = outcome(pyplay, made)
    while failed := FAILED_TASK.findall(output):
        play["tasks"] = [task for task in play["tasks"] if task.get("name") not in failed]
        ran, output = outcome(pyplay, made)
    applied, output = outcome(pyplay, made, *APPLY)
    assert (applied, ran[0]) == (ran, 0), output


@pytest.mark.parametrize("seed", seeds([*range(7), 10_015, 80_101, 320_006], fresh=30))
def test_tasks_read_what_earlier_ones_have_written_on_the_controller(pyplay, seed):
    has_commands = seed % 3 == 0
    made = reading_project(seed, commands=has_commands)
    ran, _ = outcome(pyplay, made)
    applied, output = outcome(pyplay, made, *APPLY)
    assert (applied, ran[0]) == (ran, 0), output
    if not has_commands:
        plan, _, run = output.partition("PLAY [")
        assert [task for task in CHANGED_TASK.findall(run) if task not in plan] == [], output
        # Only of a task that the plan has listed as uncertain may the details come as news.
        news = NAMED_TASK.findall(run.partition("but not shown as a change in the plan")[2])
        assert set(news) <= set(UNCERTAIN_TASK.findall(plan)), output
