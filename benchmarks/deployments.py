"""Whether a deployment costs more as the ledger ages: replay many, and compare the last with the second.

    python benchmarks/deployments.py [--deployments 100] [--files 2000] [--keep 1] [--directory DIR]

Each deployment unpacks a new archive into a directory of its own on the local machine, edits a file, and switches a
link. A command then deletes all but the newest `--keep` releases. The figures are those of the whole process tree.
One measurement is noisy, so the second and the last deployment are repeated from copies at the end.
"""

from __future__ import annotations

import argparse
import io
import shutil
import tarfile
import tempfile
from itertools import product
from pathlib import Path

from contestants import Call, with_ledger
from measure import measure_controller

PLAYBOOK = """\
- hosts: all
  gather_facts: false
  vars: {top: "{{ playbook_dir }}/../host", directory: "{{ top }}/releases/{{ release }}"}
  tasks:
    - {name: Make the directory, file: {path: "{{ directory }}", state: directory}}
    - {name: Unpack, unarchive: {src: app.tar.gz, dest: "{{ directory }}"}}
    - {name: Configure, lineinfile: {path: "{{ directory }}/app.ini", line: "release={{ release }}", create: true}}
    - {name: Switch, file: {src: "{{ directory }}", dest: "{{ top }}/current", state: link}}
    - name: Delete old releases
      shell: ls | sort -n | head -n -{{ keep }} | xargs -r rm -r
      args: {chdir: "{{ top }}/releases"}
"""
FILES_PER_DIRECTORY = 50


def write_archive(path: Path, release: int, files: int) -> None:
    """Write an archive whose files differ from those of any other `release`."""
    with tarfile.open(path, "w:gz") as archive:
        for number in range(files):
            directory = tarfile.TarInfo(f"lib{number // FILES_PER_DIRECTORY}")
            if number % FILES_PER_DIRECTORY == 0:
                directory.type, directory.mode = tarfile.DIRTYPE, 0o755
                archive.addfile(directory)
            content = f"file {number} of release {release}\n".encode()
            member = tarfile.TarInfo(f"{directory.name}/{number}.txt")
            member.size = len(content)
            archive.addfile(member, io.BytesIO(content))


def deploy(state: Path, release: int, keep: int) -> dict[str, float]:
    """Apply the project in `state`, and return the figures."""
    variables = f"release={release} keep={keep}"
    call = with_ledger(state / "ledger.db", "apply", "site.yml", "-i", "hosts", "--auto-approve", "-e", variables)
    environment = call.environment | {"XDG_STATE_HOME": str(state / "user")}
    return measure_controller(Call(call.command, environment), state / "project")[0]


def compare(state: Path, saved: dict[int, Path], keep: int, runs: int) -> None:
    """Repeat two deployments alternately, each from the copy that was `saved` before it. Print their lowest figures."""
    figures: dict[int, list[dict[str, float]]] = {release: [] for release in saved}
    for _, release in product(range(runs), saved):
        shutil.rmtree(state)
        shutil.copytree(saved[release], state, symlinks=True)
        figures[release].append(deploy(state, release, keep))
    cpu = [min(each["cpu"] for each in figures[release]) for release in saved]
    memory = [min(each["peak_mb"] for each in figures[release]) for release in saved]
    print(f"\nCPU time: second {cpu[0]:.2f} s, last {cpu[-1]:.2f} s, last / second {cpu[-1] / cpu[0]:.2f}")
    print(f"memory: second {memory[0]:.0f} MB, last {memory[-1]:.0f} MB, last / second {memory[-1] / memory[0]:.2f}")


def replay(state: Path, options: argparse.Namespace) -> None:
    """Make all deployments in the new directory `state`, and print the table."""
    project = state / "project"
    project.mkdir(parents=True)
    (state / "host/releases").mkdir(parents=True)
    (project / "site.yml").write_text(PLAYBOOK)
    (project / "hosts").write_text("web1 ansible_connection=local ansible_python_interpreter=auto_silent\n")
    print("| deployment | CPU, s | memory, MB | ledger, MB |\n" + "|---:" * 4 + "|", flush=True)
    saved = {release: state.with_name(f"before-{release}") for release in (2, options.deployments)}
    for release in range(1, options.deployments + 1):
        write_archive(project / "app.tar.gz", release, options.files)
        if release in saved:
            shutil.copytree(state, saved[release], symlinks=True)
        figures = deploy(state, release, options.keep)
        if release in saved or release % 10 == 0:
            size = (state / "ledger.db").stat().st_size / 2**20
            print(f"| {release} | {figures['cpu']:.2f} | {figures['peak_mb']:.0f} | {size:.0f} |", flush=True)
    compare(state, saved, options.keep, options.runs)


def main() -> None:
    """Print the table."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--deployments", type=int, default=100, help="at least 2")
    parser.add_argument("--files", type=int, default=2000, help="in each release")
    parser.add_argument("--keep", type=int, default=1, help="how many releases stay on the host")
    parser.add_argument("--runs", type=int, default=3, help="of the second and of the last deployment")
    parser.add_argument("--directory", type=Path, help="work in this directory, and keep it")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as temporary:
        replay((options.directory or Path(temporary)).resolve() / "state", options)


if __name__ == "__main__":
    main()
