"""A small project that can be edited at random, and what it asks of its hosts.

Each host is a directory. A resource is `HOST/FILE`, or `HOST/list:LINE` for a line of the file `list`.
"""

from __future__ import annotations

import json
import shutil
import sys
from dataclasses import dataclass, field, replace

HOSTS = ("one", "two", "three")
PLAYBOOKS = ("site.yml", "more.yml")
KINDS = (
    "from_option", "dormant", "listed", "from_environment", "file", "guarded", "from_inventory", "from_file", "lines",
    "peers", "from_group_vars", "from_vars_file", "from_directory", "from_option_file",
)  # fmt: skip
PLACES = ("play", "role", "include", "second play")
SERIALS = (0, 1, 2)
EDITS = (
    "add", "delete", "rename", "move", "item", "switch", "content", "host", "role", "playbook", "play", "parameter",
    "file name", "serial",
)  # fmt: skip
_KILL = """import json, os, sqlite3
for (body,) in sqlite3.connect('.pyplay/ledger.db').execute('SELECT body FROM pyplay_holders').fetchall():
    os.kill(json.loads(body)['pid'], 9)
"""


@dataclass
class Inputs:
    """All that a command gets: the texts of files, options, and environment variables. Each key is one source."""

    files: dict[str, str | list[str]]  # a list holds the names of the empty files in a directory
    options: dict[str, str]
    environ: dict[str, str]

    def sources(self):
        return {*self.files, *self.options, *self.environ}

    def without(self, source):
        parts = (self.files, self.options, self.environ)
        return Inputs(*({name: value for name, value in part.items() if name != source} for part in parts))

    def write(self, pyplay):
        for directory in ("roles", "items", "group_vars"):
            shutil.rmtree(pyplay.root / directory, ignore_errors=True)
        for name in ("included.yml", "groups.sh", "hosts.ini"):
            (pyplay.root / name).unlink(missing_ok=True)
        for name, content in self.files.items():
            pyplay.write({name: content} if isinstance(content, str) else {f"{name}/{each}": "" for each in content})


@dataclass(frozen=True)
class Task:
    key: str  # it names the task's resources, and never changes
    kind: str
    place: str = "play"
    playbook: str = PLAYBOOKS[0]
    renamings: int = 0
    version: int = 0
    items: frozenset[str] = frozenset("xy")
    is_on: bool = True
    file_renamings: int = 0
    is_checked: bool = False  # whether its handler refuses two files of the task

    @property
    def file(self):
        """The start of the file's name, for the kinds that have only one."""
        return f"it{self.file_renamings}" if self.kind == "file" else "it"

    def wants(self, host, play_hosts):
        """Return the content of each resource that the task asks for on `host`."""
        if self.kind == "guarded":
            return {f"{host}/it.{self.key}": "0"}
        if not self.is_on or self.kind == "dormant":
            return {}
        if self.kind in ("lines", "peers"):
            return {
                f"{host}/list:{self.key} {item}": "" for item in (self.items if self.kind == "lines" else play_hosts)
            }
        return {
            f"{host}/{item}.{self.key}": str(self.version)
            for item in ([self.file] if self.kind == "file" else self.items)
        }

    def written(self):
        """Return the task as it stands in a playbook, after those that it needs."""
        key, name = self.key, {"name": f"{self.key} {self.renamings}"}
        path = f"{{{{ root }}}}/{self.file if self.kind in ('file', 'guarded') else '{{ item }}'}.{key}"
        if self.kind == "guarded":
            guarded = {"copy": {"dest": path, "content": "0"}, "when": f"not found_{key}.stat.exists"}
            return [{"stat": {"path": path}, "register": f"found_{key}"}, name | guarded]
        if self.kind == "dormant":  # it never finds anything to do, and could write any file
            search = {"find": {"paths": "{{ root }}"}, "register": f"found_{key}", "when": False}
            loop = f"{{{{ found_{key}.files | default([]) }}}}"
            return [search, name | {"copy": {"dest": "{{ item.path }}", "content": ""}, "loop": loop}]
        task = name | {"copy": {"dest": path, "content": str(self.version)}, "when": f"on_{key}"}
        if self.kind in ("lines", "peers"):
            task = name | {
                "lineinfile": {"path": "{{ root }}/list", "line": f"{key} {{{{ item }}}}"},
                "when": f"on_{key}",
            }
        loops = {"listed": sorted(self.items), "lines": sorted(self.items), "peers": "{{ ansible_play_hosts }}"}
        loops["from_directory"] = (
            f"{{{{ query('fileglob', 'items/{key}/*') | map('basename') | reject('eq', 'README') }}}}"
        )
        if self.is_checked:
            task["notify"] = f"Check {key}"
        if self.kind != "file":
            task["loop"] = loops.get(self.kind, f"{{{{ items_{key} | default([]) }}}}")
        if self.kind == "from_environment":
            value = f"{{{{ lookup('env', 'ITEMS_{key}') | default('[]', true) | from_json }}}}"
            return [{"set_fact": {f"items_{key}": value}}, task]
        if self.kind != "from_file":
            return [task]
        load = {"include_vars": f"{{{{ playbook_dir }}}}/items/{key}.yml"}
        guard = {"block": [load], "rescue": [{"debug": {}}]} if self.version % 2 else load | {"ignore_errors": True}
        return [guard, task]


@dataclass
class Project:
    tasks: list[Task] = field(default_factory=list)
    members: set[str] = field(default_factory=lambda: set(HOSTS[:2]))  # the first is in the static inventory
    role_renamings: int = 0
    play_renamings: int = 0
    role_parameter: int = 0
    serials: tuple[int, int] = (0, 0)  # of the two plays
    added: int = 0

    def wants(self, playbook):
        tasks = [task for task in self.tasks if task.playbook == playbook]
        wanted = (task.wants(host, self.members) for task in tasks for host in self.members)
        return {name: content for each in wanted for name, content in each.items()}

    def dormant_tasks(self, playbook):
        """Return the dormant tasks, each with all that its address is made of."""
        tasks = (task for task in self.tasks if task.kind == "dormant" and task.playbook == playbook)
        around = self.play_renamings, self.role_renamings, self.role_parameter
        return {(task.key, task.place, task.renamings, *around) for task in tasks}

    def is_guarded(self, resource):
        return any(task.kind == "guarded" and resource.endswith(f".{task.key}") for task in self.tasks)

    def edit(self, edit, which, how):
        """Make one of `EDITS`. The numbers `which` and `how` choose among its variants."""
        if edit == "add":
            self.added += 1
            self.tasks.append(Task(f"k{self.added:02}", KINDS[which % len(KINDS)], PLACES[how % len(PLACES)]))
        elif edit == "host":
            self.members ^= {HOSTS[1 + which % 2]}
        elif edit == "play":
            self.play_renamings += 1
        elif edit == "serial":
            self.serials = SERIALS[which % len(SERIALS)], SERIALS[how % len(SERIALS)]
        elif edit == "parameter":
            self.role_parameter += 1
        elif edit == "role":  # rename it, or delete it
            self.role_renamings += 1
            self.tasks = [task for task in self.tasks if how % 2 or task.place != "role"]
        elif self.tasks and edit == "delete":
            del self.tasks[which % len(self.tasks)]
        elif self.tasks:
            task = self.tasks[which % len(self.tasks)]
            changes = {
                "rename": {"renamings": task.renamings + 1},
                "file name": {"file_renamings": task.file_renamings + 1},
                "move": {"place": PLACES[how % len(PLACES)]},
                "item": {"items": task.items ^ {"xyz"[how % 3]}},
                "switch": {"is_on": not task.is_on},
                "content": {"version": task.version + 1},
                "playbook": {"playbook": PLAYBOOKS[task.playbook == PLAYBOOKS[0]]},
            }
            self.tasks[which % len(self.tasks)] = replace(task, **changes[edit])

    def inputs(self, root, playbook, accident, closed_port):
        """Return the inputs of `playbook`, as they are during `accident`. The hosts and the ledger are in `root`."""
        tasks, role = [task for task in self.tasks if task.playbook == playbook], f"role{self.role_renamings}"
        at = {place: [each for task in tasks if task.place == place for each in task.written()] for place in PLACES}
        kill = [{"command": {"argv": [sys.executable, "-c", _KILL], "chdir": str(root)}}] * (accident == "kill")
        fail = [{"command": "test {{ inventory_hostname }} != two", "changed_when": False}] * (accident == "fail")
        play = {
            "name": f"Play {self.play_renamings}",
            "hosts": "web",
            "gather_facts": False,
            "serial": self.serials[0],
            "vars": {f"on_{task.key}": task.is_on for task in tasks}
            | {"root": f"{root}/hosts/{{{{ inventory_hostname }}}}"},
            "vars_files": [f"items/{task.key}.yml" for task in tasks if task.kind == "from_vars_file"],
            "roles": [{"role": role, "parameter": self.role_parameter}] * bool(at["role"]),
            "handlers": [
                {"name": f"Check {task.key}", "shell": f"test $(ls {{{{ root }}}}/*.{task.key} | wc -l) -le 1"}
                for task in tasks
                if task.is_checked
            ],
            "tasks": [*at["play"], *kill, *fail, *[{"include_tasks": "included.yml"}] * bool(at["include"])],
        }
        second = play | {"name": "Second", "serial": self.serials[1], "roles": [], "tasks": at["second play"]}
        items = {task.key: {f"items_{task.key}": sorted(task.items)} for task in tasks}
        variables = {
            name: value for task in tasks if task.kind == "from_inventory" for name, value in items[task.key].items()
        }
        groups = {"web": {"hosts": sorted(self.members), "vars": variables}, "_meta": {"hostvars": {}}}
        dead = f"ansible_connection=ssh ansible_host=127.0.0.1 ansible_port={closed_port}" * (accident == "dead")
        files = {
            playbook: json.dumps([play, second] if at["second play"] else [play]),
            "groups.sh": "#!/bin/sh\n" + ("exit 1" if accident == "source" else f"echo '{json.dumps(groups)}'"),
            "hosts.ini": f"two {dead}\nthree\n[web]\none\n[all:vars]\nansible_connection=local\n"
            f"ansible_python_interpreter='{sys.executable}'\n",
        }
        if at["role"]:
            files |= {f"roles/{role}/tasks/main.yml": json.dumps(at["role"]), f"roles/{role}/meta/main.yml": "{}"}
        if at["include"]:
            files["included.yml"] = json.dumps(at["include"])
        inputs = Inputs(files, {option: option for option in ("-ihosts.ini", "-igroups.sh")}, {})
        for task in tasks:
            _add_items(inputs, task, json.dumps(items[task.key]))
        return inputs


def _add_items(inputs, task, variables):
    """Add the source from which `task` takes its items."""
    key, kind = task.key, task.kind
    if kind in ("from_file", "from_vars_file", "from_option_file"):
        inputs.files[f"items/{key}.yml"] = variables
    if kind in ("from_option", "from_option_file"):
        inputs.options[f"-e {key}"] = "-e" + (variables if kind == "from_option" else f"@items/{key}.yml")
    elif kind == "from_group_vars":
        inputs.files[f"group_vars/web/{key}.yml"] = variables
    elif kind == "from_directory":
        inputs.files[f"items/{key}"] = ["README", *task.items]
    elif kind == "from_environment":
        inputs.environ[f"ITEMS_{key}"] = json.dumps(sorted(task.items))
