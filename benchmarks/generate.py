"""Generate the workloads that are too large to check in."""

from __future__ import annotations

import json
import shutil
from typing import TYPE_CHECKING

import yaml

if TYPE_CHECKING:
    from pathlib import Path


def repeated(directory: Path, workload: Path, times: int) -> Path:
    """Copy a workload with its tasks repeated `times` times, and return its playbook."""
    copy = directory / f"{workload.name}x{times}"
    shutil.copytree(workload, copy, dirs_exist_ok=True)
    plays = yaml.safe_load((workload / "site.yml").read_text())
    for play in plays:
        play["tasks"] *= times
    (copy / "site.yml").write_text(yaml.safe_dump(plays, sort_keys=False))
    return copy / "site.yml"


def pure(directory: Path, *, tasks: int = 300) -> Path:
    """W5: `set_fact` and `debug` with `when` and Jinja; a third is skipped. Returns the playbook."""
    lines = ["- hosts: all", "  gather_facts: false", "  tasks:"]
    for n in range(tasks):
        match n % 3:
            case 0:
                lines.append(f"    - ansible.builtin.set_fact: {{fact{n}: \"{{{{ inventory_hostname ~ '-{n}' }}}}\"}}")
                lines.append("      when: inventory_hostname is defined")
            case 1:
                lines.append(f'    - ansible.builtin.debug: {{msg: "{{{{ fact{n - 1} | upper }}}}"}}')
                lines.append(f"      when: fact{n - 1} is defined and not ansible_check_mode")
            case _:
                lines.append("    - ansible.builtin.debug: {msg: never}")
                lines.append(f"      when: fact{n - 2} is undefined")
    return _written(directory / f"pure{tasks}.yml", lines)


def roles(directory: Path, *, count: int = 50, tasks: int = 20) -> Path:
    """W7: a play of many roles, every task's `when` false. Returns the playbook."""
    for role in range(count):
        home = directory / f"roles{count}" / "roles" / f"r{role}" / "tasks"
        home.mkdir(parents=True, exist_ok=True)
        lines: list[str] = []
        for n in range(tasks):
            lines += [f"- name: role {role} task {n}", f"  ansible.builtin.command: echo {n}"]
            lines.append("  when: flag | default(false)")
        _written(home / "main.yml", lines)
    play = ["- hosts: all", "  gather_facts: false", "  roles:", *(f"    - r{role}" for role in range(count))]
    return _written(directory / f"roles{count}" / "site.yml", play)


def many(directory: Path) -> Path:
    """W8: debug on very many hosts, each reading another's `hostvars`. Returns the playbook."""
    lines = ["- hosts: all", "  gather_facts: false", "  tasks:"]
    lines.append('    - ansible.builtin.debug: {msg: "{{ hostvars[groups.all[0]].inventory_hostname }}"}')
    return _written(directory / "many.yml", lines)


def tree(directory: Path, *, files: int = 5000) -> Path:
    """W9: copy a tree of small files, 100 to a directory. Returns the playbook, beside the directory `tree`."""
    for n in range(files):
        home = directory / "tree" / f"d{n // 1000}" / f"d{n // 100}"
        home.mkdir(parents=True, exist_ok=True)
        _written(home / f"f{n}.txt", [f"line of file {n}"] * 40)
    lines = ["- hosts: all", "  gather_facts: false", "  tasks:"]
    lines.append('    - ansible.builtin.copy: {src: tree/, dest: "{{ work }}/tree", mode: "0644"}')
    return _written(directory / "tree.yml", lines)


def new_files(directory: Path, *, files: int = 500) -> Path:
    """W11: a loop that copies small files. Returns the playbook."""
    (directory / "small").mkdir(exist_ok=True)
    for n in range(files):
        _written(directory / "small" / f"f{n}.txt", [f"line of file {n}"] * 40)
    lines = ["- hosts: all", "  gather_facts: false", "  tasks:"]
    lines.append('    - ansible.builtin.file: {path: "{{ work }}", state: directory}')
    lines.append('    - ansible.builtin.copy: {src: "small/f{{ item }}.txt", dest: "{{ work }}/f{{ item }}.txt"}')
    lines.append(f'      loop: "{{{{ range({files}) | list }}}}"')
    return _written(directory / "new-files.yml", lines)


def accumulation(directory: Path, kind: str, *, items: int = 3000) -> Path:
    """W10: build up a `list` or a `mapping` with `set_fact` in a loop, and show its size. Returns the playbook."""
    value = "acc | default([]) + [item]" if kind == "list" else "acc | default({}) | combine({item: 1})"
    lines = ["- hosts: all", "  gather_facts: false", "  tasks:"]
    lines.append(f'    - ansible.builtin.set_fact: {{acc: "{{{{ {value} }}}}"}}')
    lines.append(f"      loop: \"{{{{ range({items}) | map('string') }}}}\"")
    lines.append('    - ansible.builtin.debug: {msg: "{{ acc | length }} members"}')
    return _written(directory / f"accumulation-{kind}.yml", lines)


def local_hosts(directory: Path, count: int, *, groups: int = 1) -> Path:
    """Return an inventory of hosts that are all this machine."""
    lines: list[str] = []
    for group in range(groups):
        lines.append(f"[g{group}]")
        lines += [f"l{n:05}" for n in range(group, count, groups)]
    lines += ["[all:vars]", "ansible_connection=local", "ansible_python_interpreter=/usr/bin/python3"]
    return _written(directory / f"local{count}.ini", lines)


def grow(directory: Path, kind: str, size: int) -> Path:
    """Return a playbook of `size` tasks, loop items, variables, facts or includes."""
    lines = ["- hosts: all", "  gather_facts: false"]
    if kind == "variables":
        lines += ["  vars:", *(f'    v{n}: "{{{{ inventory_hostname }}}}{n}"' for n in range(size))]
    lines.append("  tasks:")
    if kind == "tasks":
        lines += [f"    - ansible.builtin.debug: {{msg: t{n}}}" for n in range(size)]
    elif kind == "loop items":
        lines += ['    - ansible.builtin.debug: {msg: "{{ item }}"}', f'      loop: "{{{{ range({size}) | list }}}}"']
    elif kind == "includes":
        _written(directory / "included.yml", ['- ansible.builtin.debug: {msg: "{{ n }}"}'])
        lines += [f"    - ansible.builtin.include_tasks: included.yml\n      vars: {{n: {n}}}" for n in range(size)]
    elif kind == "facts":
        facts = directory / f"facts{size}"
        facts.mkdir(exist_ok=True)
        (facts / "bench.fact").write_text(json.dumps({f"f{n}": {"name": f"value {n}"} for n in range(size)}))
        lines.append(f"    - ansible.builtin.setup: {{gather_subset: ['!all', '!min', local], fact_path: {facts}}}")
        lines += [f'    - ansible.builtin.debug: {{msg: "{{{{ ansible_local.bench.f{n}.name }}}}"}}' for n in range(10)]
    else:
        lines += [f'    - ansible.builtin.debug: {{msg: "{{{{ v{n * size // 20} }}}}"}}' for n in range(20)]
    return _written(directory / f"{kind.replace(' ', '-')}{size}.yml", lines)


def _written(path: Path, lines: list[str]) -> Path:
    path.write_text("\n".join(lines) + "\n")
    return path
