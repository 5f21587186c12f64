"""Drawn calls of `dnf` leave a root as ansible-core's module does, under real dnf, as a plain run or as an apply."""

import json
import os
import random
import re
import runpy
import shutil
import subprocess
from functools import cache
from pathlib import Path

import pytest
import random_dnf
from agreed import Comparison, rules
from random_dnf import OPTIONS, World, draw_call
from rpm_repositories import PROGRAMS, installed, use_own_database
from seeds import seeds
from tls_site import TlsSite, certificate, serving

from pyplay.remote.module_utils.module import RESOURCES, call

ORACLE = os.environ.get("PYPLAY_ORACLE")
MODULE = runpy.run_path(str(Path(__file__).parents[2] / "modules/dnf.py"))
pytestmark = [
    pytest.mark.parity,
    pytest.mark.needs(*PROGRAMS),
    pytest.mark.skipif(not ORACLE or os.geteuid() != 0, reason="needs root and PYPLAY_ORACLE"),
]
SURVEY = {"survey": "pyplay.remote.module_utils.resources.rpm.RpmPackages"}
EXAMPLES_PER_WORLD = 10
# Runs core's module for each line of input, in a fork of a process that has imported it.
CORE = """
import os, sys
from ansible.modules import dnf
dnf.probe_interpreters_for_module = lambda *_, **__: "/usr/bin/python3"  # a third of its time
for line in sys.stdin:
    if not os.fork():
        sys.argv[1:] = [line]
        dnf.main()
    os.wait()
    print("END", flush=True)
"""


@pytest.fixture(scope="module")
def world_of(tmp_path_factory):
    home = tmp_path_factory.mktemp("home")
    with pytest.MonkeyPatch.context() as patch, serving(TlsSite(*certificate(home))) as site:
        use_own_database(home, patch)
        patch.setenv("no_proxy", "*")
        yield cache(lambda seed: World(seed, tmp_path_factory.mktemp("world"), site))


@pytest.fixture(scope="module")
def core(world_of):
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.DEVNULL}
    with subprocess.Popen([f"{ORACLE}/python", "-c", CORE], text=True, **pipes) as process:

        def run(args):
            print(json.dumps({"ANSIBLE_MODULE_ARGS": args}), file=process.stdin, flush=True)
            lines = []
            while (line := process.stdout.readline()) not in ("END\n", ""):
                lines.append(line)
            return json.loads("".join(lines))

        yield run


def plain_run(args):
    return call(MODULE["run"], MODULE["OPTIONS"], args)


def plan_and_apply(args):
    plan = plain_run(args | {"_ansible_check_mode": True, "_ansible_terms": SURVEY})
    assert "warnings" not in plan
    if plan.get("failed") or not plan["changed"]:
        return plan
    approved = {"changed": True, "settled": True, "allow_newer": False, "resources": plan[RESOURCES]}
    return plain_run(args | {"_ansible_terms": SURVEY | {"approved": approved}})


def outcome(run, args, world, root):
    """Return what a call reports and leaves in a copy of the world's root, and its message."""
    shutil.copytree(world.root, root)
    result = run(json.loads(json.dumps(args).replace("ROOT", str(root))))
    lines = [] if result.get("failed") else result["results"]
    state = {
        "failed": bool(result.get("failed")),
        "changed": bool(result.get("changed")),
        "listed": sorted(sorted(line.items()) for line in lines if isinstance(line, dict)),
        "transaction": sorted(
            line for line in lines if str(line).startswith(("Installed:", "Removed:", "Downloaded:"))
        ),
        "installed": installed(root),
        "streams": [path.read_text() for path in root.glob("etc/dnf/modules.d/*")],
        "downloads": sorted(path.name for path in root.glob("downloads/*")),
    }
    shutil.rmtree(root)
    return state, result.get("msg")


def compare(args, way, world, core, tmp_path):
    args["_ansible_check_mode"] = way == "check"
    ours, our_message = outcome(plan_and_apply if way == "apply" else plain_run, args, world, tmp_path / "root")
    case = re.sub(r"127\.0\.0\.1:\d+|localhost:\d+", "SITE", repr([args, ours]).replace(str(world.top), "WORLD"))
    comparison = Comparison(ORACLE, world.seed, case, rules(random_dnf))
    if not comparison.has_agreed:
        theirs, their_message = outcome(core, args, world, tmp_path / "root")
        assert ours == theirs, f"{way} {args} on {world.installed}\ncore: {their_message}\npyplay: {our_message}"
        comparison.agrees()


@pytest.mark.full
@pytest.mark.parametrize("seed", seeds([*range(30), 80166, 80216, 80268], 80))
def test_a_drawn_call_ends_as_under_ansible_core(seed, world_of, core, tmp_path):
    world, rng = world_of(seed // EXAMPLES_PER_WORLD), random.Random(seed)
    compare(draw_call(rng, world), rng.choice(["check", "apply", "apply", "run", "run", "run"]), world, core, tmp_path)


# Combinations that are seldom drawn: a world, the options that are set, and the names to try with them.
# World 0 has kernel 1.0 and 1.10. World 1001 has app, node and web 1.10, db and kernel 1.0, and js:new/small.
RARE = [
    (0, "present", ["kernel-2.0", "kernel-1.*", "FILE/kernel-1.0.rpm", "@js:new,node-1.10", "@js:new,npm"]),
    (0, "latest", ["kernel", "*"]),
    (0, "latest update_only", ["@js", "@ops", "@all", "*"]),
    (0, "present update_only", ["@js", "@ops"]),
    (0, "absent", ["@js", "kernel", "@js:new,db"]),
    (1001, "present", ["@js:new/full", "@js", "@js:old", "@js:no", "node-1.*", "node-2.*", "no*", "n*", "web-1.0*"]),
    (1001, "present", ["web < 1.10", "node >= 1.0", "web-0.1", "node.noarch", "node npm", "node>=1", "NODE"]),
    (1001, "latest", ["@js:new/full", "node-1.10", "node-2.0", "web-1.0", "n*", "*,npm", "node >= 1.0", "@dev"]),
    (1001, "latest allow_downgrade", ["web-1.0", "FILE/web-1.0.rpm"]),
    (1001, "latest security", ["*", "node-2.0", "node", "n*"]),
    (
        1001,
        "latest update_only",
        ["node-2.0", "node > 1.10", "n*", "nothing", "FILE/kernel-2.0.rpm", "FILE/node-2.0.rpm", "FILE/npm-2.0.rpm"],
    ),
    (1001, "present update_only", ["FILE/kernel-2.0.rpm", "FILE/node-2.0.rpm", "FILE/npm-2.0.rpm", "*"]),
    (1001, "latest update_only allow_downgrade", ["web-1.0", "FILE/web-1.0.rpm"]),
    (1001, "present skip_broken", ["@nothing,npm", "@js/no,npm", "FILE/no.rpm,npm"]),
    (1001, "absent", ["@js", "@js:old", "@js:new/full", "@dev", "@nothing", "/opt/node"]),
    (1001, "absent download_only", ["node"]),
    (1001, "absent autoremove update_cache", [""]),
    (1001, "present autoremove", ["npm"]),
]


@pytest.mark.full
@pytest.mark.parametrize("row", [(*row[:2], name) for row in RARE for name in row[2]], ids=str)
def test_a_rare_call_ends_as_under_ansible_core(row, world_of, core, tmp_path):
    world, (state, *flags), name = world_of(row[0]), row[1].split(), row[2]
    args = {"name": name.replace("FILE", f"{world.top}/base") or [], "state": state, "conf_file": str(world.conf)}
    args |= dict.fromkeys([*flags, "disable_gpg_check"], True) | {"installroot": "ROOT", "releasever": "9"}
    compare(args, "apply", world, core, tmp_path)


def test_every_option_is_drawn():
    only_ours = {"auto_install_module_deps"}
    assert {*OPTIONS, "name", "list", "conf_file"} == MODULE["OPTIONS"]["options"].keys() - only_ours
