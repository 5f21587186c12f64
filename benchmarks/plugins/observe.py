"""Run the plugins of the ansible package that are classes, and write down what each one did.

    python -m benchmarks.plugins.observe PROGRAM OUT.json [--lab INVENTORY] [SCENARIO ...]

PROGRAM is `ansible-playbook` or `pyplay`; `kinds` compares their two files. It needs root: every scenario but `host`
runs in private namespaces, without a network. ANSIBLE_COLLECTIONS_PATH must name the collections, outside of /tmp.

Programs: age buildah docker (the client) etcd helm kube-apiserver lxc memcached mongod moto_server nmap podman
redis-server runc sops sshd. Libraries, on PYTHONPATH:
ansible-pylibssh boto3 cs docker elastic-apm jsonpatch jsonschema kubernetes lxc
meraki opentelemetry-exporter-otlp paramiko prettytable pymongo python-gitlab python-logstash python-memcached
pytz redis.
"""

from __future__ import annotations

import argparse
import json
import os
import re
import shlex
import subprocess
import sys
from collections import defaultdict
from pathlib import Path
from typing import TYPE_CHECKING, Any

import yaml
from benchmarks.plugins.services import Services

if TYPE_CHECKING:
    from collections.abc import Iterator

    Observations = Iterator[tuple[str, Any]]

FILES = Path(__file__).with_name("compared")
GENERAL, POSIX = "community.general", "ansible.posix"
CALLBACK_FAILED = re.compile(r"Callback dispatch|Failed to load callback|plugin-failed|broken-plugin")
ENDINGS = {"community.docker.docker_containers": "docker.yml"}
CACHES = {
    "ansible.netcommon.memory": "", f"{GENERAL}.memcached": "127.0.0.1:11211", f"{GENERAL}.pickle": "pickled",
    f"{GENERAL}.redis": "127.0.0.1:6379:0", f"{GENERAL}.yaml": "yaml", "community.mongodb.mongodb": "mongodb://127.0.0.1",
}  # fmt: skip


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("out", type=lambda text: Path(text).absolute())
    parser.add_argument("scenarios", nargs="*", help=", ".join(SCENARIOS))
    parser.add_argument("--lab", help="the inventory of one disposable host, for the scenario `host`")
    parser.add_argument("--only", default="", help="a regular expression for the plugins to run again")
    parser.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_intermixed_args()
    for name in options.scenarios or SCENARIOS:
        if options.inside or name == "host":
            os.chdir("/tmp/work" if options.inside else ".")
            seen = dict(SCENARIOS[name](options))
            before = json.loads(options.out.read_text()) if options.out.exists() else {}
            options.out.write_text(json.dumps(before | seen, indent=1))
        else:
            again = [sys.executable, "-m", "benchmarks.plugins.observe", options.program, options.out, name]
            sandbox = ["unshare", "-mnpf", "--kill-child", "--mount-proc", "sh", FILES / "sandbox.sh", name]
            subprocess.run([*sandbox, *again, "--inside", "--only", options.only], check=True)


def play(options: argparse.Namespace, words: str, **environ: str) -> subprocess.CompletedProcess[str]:
    environ = {**os.environ, "ANSIBLE_DEPRECATION_WARNINGS": "0", "PYTHONWARNINGS": "ignore", **environ}
    command = [options.program, *shlex.split(words)]
    done = subprocess.run(command, env=environ, capture_output=True, text=True, input="", timeout=400, check=False)
    sys.stderr.write(done.stderr)
    return done


def results(options: argparse.Namespace, words: str, **environ: str) -> Observations:
    """Yield the results of tasks named `KIND PLUGIN`, and those of tasks named `KIND` on a host named `PLUGIN`."""
    out = play(options, words, ANSIBLE_STDOUT_CALLBACK=f"{POSIX}.json", **environ).stdout
    seen: dict[str, list[Any]] = defaultdict(list)
    for each in json.loads(out or '{"plays": []}')["plays"]:
        for task in each["tasks"]:
            for host, result in task["hosts"].items():
                name = task["task"]["name"]
                seen[name if " " in name else f"{name} {host}"].append(result)
    yield from seen.items()


def host(options: argparse.Namespace) -> Observations:
    yield from results(options, shlex.join(["-i", options.lab, str(FILES / "site.yml")]))


def actions(options: argparse.Namespace) -> Observations:
    Services()
    yield from results(options, "actions.yml")


def kubernetes(options: argparse.Namespace) -> Observations:
    yield from results(options, "kubernetes.yml")


def connections(options: argparse.Namespace) -> Observations:
    yield from results(options, f"-i connections.ini connections.yml -f 2 -l '~.*({options.only})'")


def caches(options: argparse.Namespace) -> Observations:
    for name, place in CACHES.items():
        environ = {"ANSIBLE_CACHE_PLUGIN": name, "ANSIBLE_CACHE_PLUGIN_CONNECTION": place}
        if re.search(options.only, name):
            runs = [dict(results(options, "-i a, cache.yml", **environ)) for _ in range(2)]
            yield f"cache {name}", [result for run in runs for result in run.get("cache a", [{"failed": True}])]


def inventories(options: argparse.Namespace) -> Observations:
    """Yield the hosts of each source with their variables and groups, and what the vars plugin adds."""
    Services()
    sources = yaml.safe_load(Path("inventories.yml").read_text())
    environ = {"ANSIBLE_INVENTORY_ENABLED": "auto", "ANSIBLE_VARS_ENABLED": "host_group_vars,community.sops.sops"}
    files = {name: Path(f"{name}.{ENDINGS.get(name, 'yml')}") for name in sources}
    for name, file in files.items():
        file.write_text(yaml.safe_dump({"plugin": name, **sources[name]}))
    for batch in ([name for name in files if name not in ENDINGS], ENDINGS):  # docker and podman find the same host
        words = " ".join(f"-i {files[name]}" for name in batch)
        play(options, f"{words} hostvars.yml", SOPS_AGE_KEY_FILE="/tmp/work/key", **environ)
        hosts = [{**each, "groups": None} for each in json.loads(Path("hostvars.json").read_text()).values()]
        for name in batch:
            yield f"inventory {name}", [each for each in hosts if f"/{name}." in each["inventory_file"]]
    yield "vars community.sops.sops", [each["from_sops"] for each in hosts][:1]


def callbacks(options: argparse.Namespace) -> Observations:
    """Yield what each callback prints, writes below `out/` and sends."""
    services, table = Services(), yaml.safe_load(Path("callbacks.yml").read_text())
    for setting in ("ANSIBLE_STDOUT_CALLBACK", "ANSIBLE_CALLBACKS_ENABLED"):
        for name in filter(re.compile(options.only).search, table[setting]):
            environ = {"ANSIBLE_STDOUT_CALLBACK": f"{GENERAL}.null", setting: name, **table["environment"]}
            done = play(options, "-i a, -c local --diff reported.yml", **environ)
            files = sorted(Path("out").iterdir())
            seen = {"printed": done.stdout, "written": [file.read_text() for file in files], "sent": services.take()}
            yield (
                f"callback {name}",
                [{**seen, "status": done.returncode, "failed": bool(CALLBACK_FAILED.search(done.stderr))}],
            )
            for file in files:
                file.unlink()


SCENARIOS = {each.__name__: each for each in (host, actions, kubernetes, connections, caches, inventories, callbacks)}

if __name__ == "__main__":
    main()
