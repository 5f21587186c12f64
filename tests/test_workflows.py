"""The GitHub workflows name only paths, targets and stages that exist, and run all of the gate and the full suite."""

import json
import re
import subprocess
from pathlib import Path

import pytest
import yaml

ROOT = Path(__file__).parents[1]
WORKFLOWS = sorted((ROOT / ".github/workflows").glob("*.yml"))
each_workflow = pytest.mark.parametrize("workflow", WORKFLOWS, ids=lambda path: path.name)


def stages_of(mode):
    """Return the stages that the usage of `.ci/run` lists."""
    done = subprocess.run([ROOT / ".ci/run", *mode.split(), "--help"], capture_output=True, text=True, check=False)
    return done.stderr.partition("The stages are: ")[2].split()


def stages_in(workflow):
    """Return the pairs of a mode and a stage that a workflow runs."""
    pairs = []
    for job in yaml.safe_load(workflow.read_text())["jobs"].values():
        inputs = job.get("with", {})
        for part in json.loads(inputs.get("parts", "[]")):
            *before, stage = f"{inputs.get('arguments', '')} {part}".split()
            pairs.append((before[0] if before else "", stage))
    return pairs


@each_workflow
def test_every_path_exists(workflow):
    tops = "|".join(re.escape(path.name) for path in ROOT.iterdir() if path.is_dir())
    paths = re.findall(rf"(?<![\w/.])(?:\./)?(?:{tops})/[^\s\"'`]+", workflow.read_text())
    assert paths
    assert [path for path in paths if not (ROOT / path).exists()] == []


@each_workflow
def test_every_target_and_stage_exists(workflow):
    makefile = (ROOT / "Makefile").read_text()
    for target in re.findall(r"run: make (\S+)", workflow.read_text()):
        assert f"\n{target}:" in makefile
    for mode, stage in stages_in(workflow):
        assert stage in stages_of(mode)


@pytest.mark.parametrize(("name", "mode"), [("test.yml", ""), ("nightly.yml", "full")])
def test_a_workflow_runs_every_stage(name, mode):
    assert sorted(stages_in(ROOT / ".github/workflows" / name)) == sorted((mode, stage) for stage in stages_of(mode))
