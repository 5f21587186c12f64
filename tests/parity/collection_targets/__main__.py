"""Run the integration targets of four collections on a lab host, and compare the outcomes with `targets.yml`.

As under ansible-test, a target's controller is the host that it changes. pyplay is installed on that host, so nothing of
a target runs on this machine, or can reach beyond the lab's network.
"""

# ruff: noqa: T201  # a command

from __future__ import annotations

import argparse
import os
import random
import shlex
import shutil
import subprocess
import sys
import time
from collections import Counter
from pathlib import Path

import yaml
from seeds import SEED, is_time_up

HERE = Path(__file__).parent
ROOT = HERE.parents[2]
ANSIBLE, CORE = "15.0.0", "2.22.0"
LIBRARIES = ("netaddr", "jsonschema", "xmltodict", "textfsm", "ttp", "bcrypt")  # what the collections' plugins import
MODULE_LIBRARIES = (*LIBRARIES, "cryptography", "packaging", "passlib", "PyYAML")
PYTHON = "{}.{}".format(*sys.version_info)  # the controller's
PREFIX, HOST = "targets", "targets1"
SITE = "/usr/local/lib/python3.11/dist-packages"  # of the lab's Debian, for modules
PLAY = "- {{hosts: testhost, roles: [{}], vars: {{output_dir: /tmp/output, local_output_dir: /tmp/output}}}}"
INVENTORY = "testhost ansible_connection=local ansible_python_interpreter=/usr/bin/python3"
VARIABLES = "cryptography_package_name_python3=python3"  # the library is there, and the lab has no package of it


def pip(*words: str | Path) -> None:
    subprocess.run([sys.executable, "-m", "pip", "--quiet", "--disable-pip-version-check", *words], check=True)


def download(work: Path, collections: list[str]) -> None:
    """Put the sources of `collections` in `work`, unless they are there."""
    if (work / "ansible_collections").exists():
        return
    sdist, top = work / f"ansible-{ANSIBLE}.tar.gz", f"ansible-{ANSIBLE}"
    if not sdist.exists():
        pip(
            "download",
            "--no-deps",
            "--no-binary=ansible",
            "--ignore-requires-python",
            "-d",
            work,
            f"ansible=={ANSIBLE}",
        )
    wanted = [f"{top}/ansible_collections/{name.replace('.', '/')}/" for name in collections]
    subprocess.run(["tar", "-C", work, "-xzf", sdist, *wanted], check=True)
    (work / top / "ansible_collections").rename(work / "ansible_collections")


def install(work: Path, program: str) -> None:
    """Install the modules' libraries below `work`, and a Python with `program`: the checkout's pyplay, or core."""
    if not (work / "site").exists():
        pip("install", "--target", work / "site", "--python-version=3.11", "--only-binary=:all:", *MODULE_LIBRARIES)
    python = work / program / "python"
    site = python / f"lib/python{PYTHON}/site-packages"
    if not python.exists():
        create = ["micromamba", "create", "-qy", "-c", "conda-forge", "--relocate-prefix", "/opt/python"]
        subprocess.run([*create, "-p", python, f"python={PYTHON}"], check=True)
        wanted = [f"ansible-core=={CORE}", "cryptography<51"] if program == "core" else [ROOT]
        pip("install", "--target", site, "--upgrade", *wanted, *LIBRARIES)
    if program == "pyplay":
        shutil.rmtree(site / "pyplay")
        shutil.copytree(ROOT / "src/pyplay", site / "pyplay")
        shutil.copytree(ROOT / "modules", site / "pyplay/_modules")


class Host:
    """A fresh lab host that has the collections, and pyplay or ansible-core under Ansible's names."""

    def __init__(self, work: Path, program: str) -> None:
        self.lab = os.environ.get("PYPLAY_LAB") or str(ROOT / "lab/lab")
        config = Path(os.environ.get("LAB_DIR", "/var/tmp/lab"), "ssh_config")
        self.ssh, self.work, self.program = ["ssh", "-F", str(config), f"root@{HOST}"], work, program

    def __enter__(self):
        subprocess.run([self.lab, "up", "1", "--prefix", PREFIX], check=True, stdout=subprocess.DEVNULL)
        try:
            self._prepare()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_) -> None:
        subprocess.run([self.lab, "down", HOST], check=True, stdout=subprocess.DEVNULL)

    def _prepare(self) -> None:
        parts = ["ansible_collections", "site", "-C", self.program, "python"]
        with subprocess.Popen(["tar", "-C", self.work, "-c", *parts], stdout=subprocess.PIPE) as tar:
            subprocess.run([*self.ssh, "tar -C /opt -x"], stdin=tar.stdout, check=True)
        if self.program == "core":
            name, module, finish = "ansible-playbook", "ansible.cli.playbook", ""
        else:
            name, module, finish = "pyplay", "pyplay.cli.main", "./pyplay links ."
        script = f"""set -e
            mkdir -p {Path(SITE).parent}; rm -rf {SITE}; mv /opt/site {SITE}
            cd /usr/local/bin
            ln -s /usr/bin/python3 python
            touch virtualenv.sh
            printf '%s\\n' '#!/opt/python/bin/python3' 'from {module} import main' 'exit(main())' > {name}
            chmod +x {name}
            {finish}"""
        subprocess.run([*self.ssh, script], check=True, stdout=subprocess.DEVNULL)

    def passes(self, collection: str, target: str, seconds: int, log: Path) -> bool:
        """Run a target, with its output in `log`."""
        script = f"""set -e
            rm -rf /tmp/output; mkdir /tmp/output
            cd /opt/ansible_collections/{collection.replace(".", "/")}/tests/integration
            export LANG=C.UTF-8 OUTPUT_DIR=/tmp/output ANSIBLE_COLLECTIONS_PATH=/opt ANSIBLE_ROLES_PATH=$PWD/targets
            export ANSIBLE_DEPRECATION_WARNINGS=false ANSIBLE_PIPELINING=true
            export ANSIBLE_CALLBACKS_ENABLED=junit JUNIT_OUTPUT_DIR=/tmp/junit
            if [ -f targets/{target}/runme.sh ]; then
                cd targets/{target}
                exec nice timeout -k 5 {seconds} bash runme.sh -e {VARIABLES}
            fi
            echo {shlex.quote(INVENTORY)} > inventory
            echo {shlex.quote(PLAY.format(target))} > target.yml
            exec nice timeout -k 5 {seconds} ansible-playbook -i inventory target.yml -v -e {VARIABLES}"""
        with log.open("w") as output:
            done = subprocess.run(
                [*self.ssh, script], stdin=subprocess.DEVNULL, stdout=output, stderr=output, check=False
            )
        return done.returncode == 0


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m collection_targets", description=__doc__)
    parser.add_argument("names", nargs="*", help="collections or targets; all by default")
    parser.add_argument("--core", action="store_true", help="run ansible-core instead")
    parser.add_argument("--work", type=Path, default=ROOT / ".venvs/collections", help="for downloads and logs")
    parser.add_argument("--seconds", type=int, default=600, help="the time limit of each target")
    options = parser.parse_args()
    expected = yaml.safe_load((HERE / "targets.yml").read_text())
    chosen = [
        (collection, target, outcome.partition(":")[0])
        for collection, targets in expected.items()
        for target, outcome in targets.items()
        if not options.names or {collection, target} & set(options.names)
    ]
    if unknown := set(options.names).difference(*chosen):
        parser.error(f"not in targets.yml: {', '.join(sorted(unknown))}")
    if SEED:  # so that searches whose time runs out try different targets
        random.Random(SEED).shuffle(chosen)
    program = "core" if options.core else "pyplay"
    logs = options.work / "logs" / program
    logs.mkdir(parents=True, exist_ok=True)
    download(options.work, list(expected))
    install(options.work, program)
    counts = Counter()
    with Host(options.work, program) as host:
        for collection, target, outcome in chosen:
            if is_time_up():
                counts["not run in the time of the search"] += 1
                continue
            log, began = logs / f"{collection}.{target}.log", time.monotonic()
            passes = host.passes(collection, target, options.seconds, log)
            should_pass = outcome != "both fail" if options.core else outcome == "passes"
            shown = outcome if passes == should_pass else f"UNEXPECTED {'pass' if passes else 'failure'}"
            counts[shown] += 1
            print(f"{collection} {target}: {shown} ({time.monotonic() - began:.0f} s)", flush=True)
    print(", ".join(f"{outcome}: {count}" for outcome, count in counts.most_common()), f"\nThe logs are in {logs}.")
    return any(outcome.startswith("UNEXPECTED") for outcome in counts)


if __name__ == "__main__":
    sys.exit(main())
