"""Whether a deployment costs more as the ledger ages: replay many, and compare the last with the second.

    python benchmarks/deployments.py [--deployments 100] [--files 2000] [--keep 1] [--directory DIR]

Each deployment unpacks a new archive into a directory of its own on the local machine, edits a file, and switches a
link. A command then deletes all but the newest `--keep` releases. The figures are those of the whole process tree.
One measurement is noisy, so the second and the last deployment are repeated from copies, and the lowest figures count.
"""

from __future__ import annotations

import argparse
import io
import shutil
import tarfile
import tempfile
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


def best_of(state: Path, release: int, keep: int, runs: int) -> dict[str, float]:
    """Make the same deployment `runs` times, each from the present `state`. Return the lowest figures."""
    saved = state.with_name("saved")
    shutil.copytree(state, saved, symlinks=True)
    figures = [deploy(state, release, keep)]
    for _ in range(runs - 1):
        shutil.rmtree(state)
        shutil.copytree(saved, state, symlinks=True)
        figures.append(deploy(state, release, keep))
    shutil.rmtree(saved)
    return {name: min(each[name] for each in figures) for name in ("cpu", "peak_mb")}


def replay(state: Path, options: argparse.Namespace) -> None:
    """Make all deployments in the new directory `state`, and print the table."""
    project = state / "project"
    project.mkdir(parents=True)
    (state / "host/releases").mkdir(parents=True)
    (project / "site.yml").write_text(PLAYBOOK)
    (project / "hosts").write_text("web1 ansible_connection=local ansible_python_interpreter=auto_silent\n")
    print("| deployment | CPU, s | memory, MB | ledger, MB |\n" + "|---:" * 4 + "|", flush=True)
    compared: list[dict[str, float]] = []
    for release in range(1, options.deployments + 1):
        write_archive(project / "app.tar.gz", release, options.files)
        is_compared = release in (2, options.deployments)
        if is_compared:
            figures = best_of(state, release, options.keep, options.runs)
            compared.append(figures)
        else:
            figures = deploy(state, release, options.keep)
        if is_compared or release % 10 == 0:
            size = (state / "ledger.db").stat().st_size / 2**20
            print(f"| {release} | {figures['cpu']:.2f} | {figures['peak_mb']:.0f} | {size:.0f} |", flush=True)
    second, last = compared[0], compared[-1]
    print(f"| last / second | {last['cpu'] / second['cpu']:.2f} | {last['peak_mb'] / second['peak_mb']:.2f} | |")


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
