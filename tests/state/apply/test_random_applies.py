"""A random project that runs without a failure can be planned, and its apply ends as the run does."""

import re
import shutil

import pytest
from random_projects.applies import APPLY, drop_failing_tasks, files_left, outcome, recap_of, working_project
from random_projects.controller_reads import reading_project
from random_projects.converged_hosts import converged_site
from random_projects.dependent_hosts import WEB, site
from random_projects.file_tasks import file_project
from random_projects.generate import project
from random_projects.repeats import with_repeats
from seeds import seeds
from tapped_hosts import tapped_hosts

NAMED_TASK = re.compile(r"\[(task \d+\.)")
CHANGED_TASK = re.compile(rf"^TASK {NAMED_TASK.pattern}.*\nchanged:", re.MULTILINE)
UNCERTAIN_TASK = re.compile(rf"^ +(?:\? |= .*, unchanged now).*{NAMED_TASK.pattern}", re.MULTILINE)


@pytest.mark.full
@pytest.mark.parametrize("draw", [project, with_repeats])
@pytest.mark.parametrize("seed", seeds(range(16), fresh=30))
def test_an_apply_ends_as_a_run(pyplay, seed, draw):
    made, ran = working_project(pyplay, draw, seed)
    applied, output = outcome(pyplay, made, *APPLY)
    assert (applied, ran[0]) == (ran, 0), output


@pytest.mark.full
@pytest.mark.parametrize("seed", seeds(range(6), fresh=20))
def test_tasks_that_collide_on_a_few_paths_leave_the_files_of_a_run(pyplay, seed):
    made = file_project(seed)
    ran = drop_failing_tasks(pyplay, made)
    applied, output = outcome(pyplay, made, *APPLY)
    assert (applied, ran[0]) == (ran, 0), output


@pytest.mark.gate_cases("0")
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


@pytest.mark.full
@pytest.mark.parametrize("seed", seeds(range(4), fresh=20))
def test_an_apply_that_reads_ahead_ends_as_a_run(pyplay, tmp_path_factory, seed):
    """The hosts are converged. Commands and delegated tasks then change files that later tasks manage."""
    converged = tmp_path_factory.mktemp("converged")

    def disturbed(*command, **environ):
        shutil.rmtree(pyplay.root)
        shutil.copytree(converged, pyplay.root)
        done = pyplay(*command, *hosts.inventory, "site.yml", "-e", "disturbs=yes", **environ)
        return (done.code, recap_of(done.out), files_left(pyplay.root)), done.out + done.err

    with tapped_hosts(tmp_path_factory.mktemp("hosts"), 2) as hosts:
        pyplay.write(converged_site(seed))
        first = pyplay(*APPLY, *hosts.inventory, "site.yml")
        assert first.code == 0, first.out + first.err
        shutil.copytree(pyplay.root, converged, dirs_exist_ok=True)
        ran, _ = disturbed()
        hosts.take_calls()
        applied, output = disturbed(*APPLY)
        assert hosts.take_calls().early_rechecks > 0
        assert (applied, ran[0]) == (ran, 0), output


@pytest.mark.full
@pytest.mark.parametrize("seed", seeds(range(12), fresh=40))
def test_hosts_that_depend_on_each_other_fare_no_worse_than_in_a_run(pyplay, seed):
    """Between the plan and its apply, nothing happens, a file is edited, a host goes down, or a host returns."""
    event, host = ("nothing", "edit", "down", "return")[seed % 4], WEB[seed % 3]
    down = {f"down.{host}": ""}
    at_apply = {"edit": {f"w/{host}.conf": "edited\n"}, "down": down}.get(event, {})

    def start(files):
        shutil.rmtree(pyplay.root)
        pyplay.write(site(seed) | files)

    def run(files):
        start(files)
        return pyplay("site.yml").code, files_left(pyplay.root)

    code, ran = run(at_apply)
    _, reviewed = run(down) if event == "return" else (code, ran)
    start(down if event == "return" else {})
    before = files_left(pyplay.root)
    pyplay("plan", "site.yml", "-o", "site.plan")
    (pyplay.root / f"down.{host}").unlink(missing_ok=True)
    pyplay.write(at_apply)
    applied = pyplay("apply", "site.plan")
    left = files_left(pyplay.root)

    if event == "nothing" or applied.code == 0:
        assert (applied.code, left) == (code, ran), applied.out + applied.err
    assert applied.code in (0, 4, 6), applied.out + applied.err
    assert left["w/lb.conf"] in [files["w/lb.conf"] for files in (before, ran, reviewed)], applied.out
    assert [left[f"w/{name}.pool"][2] for name in WEB if event != "down" or name != host] == [b"in\n"] * (
        2 if event == "down" else 3
    ), applied.out
