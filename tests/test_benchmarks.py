"""Each benchmark still runs, at a tiny size. Its figures are not judged."""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

ROOT = Path(__file__).parents[1]
COMMANDS = {
    "benchmarks/cluster.py --hosts 2": "ms a round",
    "benchmarks/cluster.py --fleet {lab}/fleet.ini --runs 1": "near, new, cluster",
    "benchmarks/converged.py --running-fleet --columns nearby --rows plan --tasks 2": r"`plan` \| \d",
    "benchmarks/deployments.py --deployments 2 --files 2 --runs 1": "last / second",
    "benchmarks/flood.py raw": "MB",
    "benchmarks/graphs.py {lab}/inventory.ini h1 198.18.0.1 w1": "graph : linear",
    "benchmarks/heavy.py --size 100 --host h3 --ansible {oracle} --collections {collections}": "module.user.* same",
    "benchmarks/hand_over.py {oracle}/ansible-playbook {lab}/inventory.ini --hosts 1 --pairs 1": r"\| 1 \| 50 \|",
    "benchmarks/ledger.py cpu --pairs 1 --small": "unchanged apply: .* times",
    "benchmarks/ledger.py distant --pairs 1 --small": "first apply: .* times",
    "benchmarks/ledger.py limit --pairs 1 --small": "plan: .* times",
    "benchmarks/ledger.py tree --pairs 1 --small": "plan: .* times",
    "benchmarks/loops.py 2": "ten at once",
    "benchmarks/mirrors.py versions {tmp}/mirrors 2": r"\d",
    "benchmarks/module_floor.py {oracle}/python {tmp} --calls 5 --runs 1": "openssl_privatekey: .* ratio",
    "benchmarks/network.py --devices 1 --tasks 4": "pyplay",
    "benchmarks/overhead.py plan 1 --pairs 1": r"\d",
    "benchmarks/plan_file.py --hosts 2 --own 1": r"\d",
    "benchmarks/playsets.py 2": "unchanged reconcile",
    "benchmarks/report.py benchmarks/results.json {tmp}/performance.md": "W1",
    "benchmarks/roles.py {tmp} -i {lab}/inventory.ini --ansible {oracle}": "pyplay",
    "benchmarks/run.py --only w1-far@1 --runs 1 --out {tmp}/results.json": "pyplay",
    "benchmarks/run.py --only w1-profile@1 --runs 1 --out {tmp}/results.json": "w1-profile@1 +pyplay",
    "benchmarks/run.py --only w13@1 --collections {tmp} --runs 1 --out {tmp}/results.json": "w13@1 +pyplay",
    "benchmarks/status.py --hosts 5 --days 2": r"\d",
    "-m benchmarks.plugins.action_cost 1": "forked",
    "-m benchmarks.plugins.imports {collections}/ansible_collections": r"\d",
    "-m pytest --collect-only -q benchmarks/scaling": "tests collected",
    # These surveys have no small size: they need the whole `ansible` package, and its plugins' libraries and servers.
    "-m benchmarks.plugins.kinds --help": "usage",
    "-m benchmarks.plugins.observe --help": "usage",
    "-m benchmarks.plugins.table --help": "usage",
}
USED_BY_OTHERS = {"core_side", "delay", "floor", "pyplay_side", "tree", "verdicts"}


def test_every_benchmark_has_a_command():
    files = [*ROOT.glob("benchmarks/*.py"), *ROOT.glob("benchmarks/plugins/*.py")]
    programs = {path.stem for path in files if '"__main__"' in path.read_text()}
    assert programs - set(re.findall(r"benchmarks(?:/|\.plugins\.)(\w+)", " ".join(COMMANDS))) == USED_BY_OTHERS


@pytest.mark.parametrize("kind", ["module", "filter", "lookup"])
def test_every_built_in_name_has_a_heavy_input_or_a_reason(kind, pyplay):
    inputs = yaml.safe_load((ROOT / "benchmarks/heavy.yml").read_text())["inputs"]
    names = re.findall(r"(?m)^(?:ansible\.builtin\.)?(\S+)", pyplay("doc", "-t", kind, "-l").out)
    assert len(names) > 20
    assert [name for name in names if f"{kind}.{name}" not in inputs] == []


@pytest.mark.lab
@pytest.mark.full
@pytest.mark.skipif(not os.environ.get("PYPLAY_LAB"), reason="needs the lab")
@pytest.mark.parametrize("command", COMMANDS)
def test_a_benchmark_runs(command, tmp_path):
    shutil.copy(ROOT / "docs/reference/performance.md", tmp_path)
    (tmp_path / "ping.yml").write_text("- {hosts: h1, gather_facts: false, tasks: [ping: ]}")
    if "--collections" in command or "module_floor" in command:
        wanted = [f"ansible_collections/community/{name}/*" for name in ("general", "crypto")]
        subprocess.run(["unzip", "-q", os.environ["PYPLAY_ANSIBLE_WHEEL"], *wanted, "-d", tmp_path], check=True)
    places = {
        "tmp": tmp_path,
        "lab": os.environ.get("LAB_DIR", "/var/tmp/lab"),
        "oracle": os.environ["PYPLAY_ORACLE"],
        "collections": os.environ["PYPLAY_ORACLE_COLLECTIONS"],
    }
    collections = f"{places['collections']}:{os.environ['PYPLAY_NETWORK_COLLECTIONS']}"
    words = [sys.executable, *(word.format(**places) for word in command.split())]
    environment = os.environ | {"ANSIBLE_COLLECTIONS_PATH": collections}
    done = subprocess.run(words, cwd=ROOT, env=environment, input="", capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    assert re.search(COMMANDS[command], done.stdout), done.stdout
