"""What installing from a mirror, and building one, cost. DIRECTORY must not exist yet, and is left for inspection.

python benchmarks/mirrors.py versions DIRECTORY 1000 10000
python benchmarks/mirrors.py install DIRECTORY ANSIBLE_WHEEL ANSIBLE_GALAXY
"""

from __future__ import annotations

import json
import os
import shutil
import statistics
import subprocess
import sys
import time
import zipfile
from pathlib import Path

PYPLAY = [sys.executable, "-m", "pyplay"]
COLLECTIONS = ("community/general", "community/library_inventory_filtering_v1")
ROLES = ("agent", "javagateway", "proxy", "server", "web")
ROUNDS = 5
Usage = tuple[float, float, float]


def run(*words: str) -> Usage:
    """Return the elapsed seconds, CPU seconds and peak megabytes of a command."""
    start = time.monotonic()
    with (
        Path("log").open("ab") as log,
        subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=log, stderr=log) as child,
    ):
        _, status, usage = os.wait4(child.pid, 0)
    if status:
        sys.exit(f"{' '.join(words)} failed: see {Path('log').absolute()}")
    return time.monotonic() - start, usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024


def report(name: str, *rounds: Usage) -> None:
    elapsed, cpu, memory = map(statistics.median, zip(*rounds, strict=True))
    print(f"{name:40} {elapsed:7.2f} s {cpu:7.2f} s CPU {memory:4.0f} MB", flush=True)


def versions(*counts: str) -> None:
    for count in counts:
        zips, mirror = Path(f"zips{count}"), f"mirror{count}"
        zips.mkdir()
        for number in range(int(count)):
            with zipfile.ZipFile(zips / f"terraform-provider-demo_1.0.{number}_linux_amd64.zip", "w") as archive:
                archive.writestr("terraform-provider-demo", str(number))
        wanted = {"address": "acme/demo", "source": str(zips), "newest": "all", "platforms": "all"}
        Path("r.yml").write_text(json.dumps({"providers": [wanted]}))
        for step in ("build -r r.yml", "build -r r.yml", "verify", "lock -r r.yml", "list"):
            report(f"{count} versions: {step}", run(*PYPLAY, "mirror", *step.split(), mirror))
        Path("pyplay.lock").unlink()


def install(wheel: str, galaxy: str) -> None:
    collections = [f"ansible_collections/{name}/" for name in COLLECTIONS]
    roles = {f"zabbix.{name}": f"ansible_collections/community/zabbix/roles/zabbix_{name}/" for name in ROLES}
    with zipfile.ZipFile(wheel) as archive:
        archive.extractall(
            members=[name for name in archive.namelist() if name.startswith((*collections, *roles.values()))]
        )
    sources = [{"src": f"./{path}", "name": name, "version": "1.0.0"} for name, path in roles.items()]
    Path("origin.yml").write_text(json.dumps({"collections": collections, "roles": sources}))
    Path("requirements.yml").write_text(json.dumps({"collections": ["community.general"], "roles": list(roles)}))
    certificate = (
        "req -x509 -newkey rsa:2048 -nodes -subj /CN=mirror -addext subjectAltName=IP:127.0.0.1 -out cert -keyout key"
    )
    run("openssl", *certificate.split())
    run(*PYPLAY, "mirror", "build", "mirror", "-r", "origin.yml")
    serve = [*PYPLAY, "mirror", "serve", "mirror", "--bind", "127.0.0.1:0", "--cert", "cert", "--key", "key"]
    with subprocess.Popen(serve, stdout=subprocess.PIPE, text=True, pipesize=1 << 20) as server:
        try:
            assert server.stdout
            compare(server.stdout.readline().split()[-1], galaxy)
        finally:
            server.terminate()


def compare(url: str, galaxy: str) -> None:
    run(*PYPLAY, "mirror", "build", "mirror", "--base-url", url)
    os.environ.update(HOME=str(Path.cwd()), SSL_CERT_FILE="cert", ANSIBLE_GALAXY_SERVER=f"{url}content/")
    cases = {
        "ansible-galaxy, Galaxy API": ([galaxy], "direct"),
        "pyplay, Galaxy API": (PYPLAY, "direct"),
        "pyplay, network mirror": (PYPLAY, {"network_mirror": url}),
        "pyplay, filesystem mirror": (PYPLAY, {"filesystem_mirror": "mirror"}),
    }
    rounds: dict[str, list[Usage]] = {}
    for name, (program, source) in list(cases.items()) * ROUNDS:
        shutil.rmtree(".ansible", ignore_errors=True)
        Path("pyplay.lock").unlink(missing_ok=True)
        Path("pyplay.yml").write_text(json.dumps({"sources": [source]}))
        for label in (name, f"{name}, again"):
            rounds.setdefault(label, []).append(run(*program, "install", "-r", "requirements.yml"))
    for label, usages in rounds.items():
        report(label, *usages)


if __name__ == "__main__":
    if len(sys.argv) < 4 or sys.argv[1] not in {"versions", "install"}:
        sys.exit(__doc__)
    Path(sys.argv[2]).mkdir()
    os.chdir(sys.argv[2])
    (versions if sys.argv[1] == "versions" else install)(*sys.argv[3:])
