"""Random histories of a team's releases, each of which ends with a bad release and its rollback.

A history is a list of steps. Drawing it runs nothing, so a seed gives the same history whatever pyplay does.
"""

from __future__ import annotations

import json
from dataclasses import dataclass, field, replace
from random import Random

from drawn_tasks import KINDS, draw, draw_renames, edited, task

HOSTS = ("a", "b", "c")
TAGS = ("files", "text", "deploy")
SHAPES = ("file", "directory", "link", "absent")
ENDINGS = ("fail", "fail", "fail", "INT", "KILL")
CHECKPOINTS = ("middle", "health")
_TEXT_KINDS = ("line", "setting", "block", "replace", "key")
_SMALL_KINDS = tuple(kind for kind in KINDS if kind != "big")
_ME = "{{ inventory_hostname }}"
_HOME = "{{ top }}/hosts/" + _ME


def _tag_of(name):
    return "text" if name.split()[0] in _TEXT_KINDS else "files"


def _logged(name, event, then="true"):
    """Return a command that appends to the file `events`, and reports no change."""
    return {"name": name, "shell": f"cd {{{{ top }}}}; {then}; echo {event} {_ME} >>events", "changed_when": False}


def _checkpoint(name):
    """Return a task that runs the script `faults/NAME.HOST`, if there is one."""
    script = f"{{{{ top }}}}/faults/{name}.{_ME}"
    return {"name": f"Check {name}", "shell": f"test ! -e {script} || sh {script}", "changed_when": False}


def _shape_tasks(shape, *, replaces):
    """Return the tasks that give one path a type. With `replaces`, they first remove a path of another type."""
    path = f"{_HOME}/shape"
    create = {
        "file": {"copy": {"dest": path, "content": "a file\n"}},
        "directory": {"file": {"path": path, "state": "directory"}},
        "link": {"file": {"path": path, "src": "tool0", "state": "link", "follow": False}},
        "absent": {"file": {"path": path, "state": "absent"}},
    }[shape] | {"name": "Shape", "notify": "Restart"}
    flag = {"file": "isreg", "directory": "isdir", "link": "islnk"}.get(shape)
    if not (replaces and flag):
        return [create]
    remove = {"file": {"path": path, "state": "absent"}, "when": f"shape.stat.exists and not shape.stat.{flag}"}
    return [{"name": "Read the type", "stat": {"path": path}, "register": "shape"}, {"name": "Clear"} | remove, create]


@dataclass(frozen=True)
class Project:
    """One revision of both playbooks, and the commit at the tip of the application's branch."""

    tasks: dict[str, dict]
    serial: int
    shape: str | None
    commit: int | None
    lists_peers: bool
    versions: dict[str, int] = field(default_factory=lambda: dict.fromkeys(HOSTS, 0))
    replaces_shape: bool = False
    renames: tuple[str, ...] = ()
    migration: int | None = None
    secret: int = 0
    report: int = 0

    def files(self):
        variables = {"versions": self.versions, "secret": self.secret, "report": self.report}
        file = "moved.yml" if "file" in self.renames else "steps.yml"
        files = {
            "group_vars/all.yml": variables,
            "site.yml": [self._site_play()],
            "other.yml": [self._other_play()],
            "roles/app/tasks/main.yml": [{"import_tasks": file}],
            f"roles/app/tasks/{file}": self._role_tasks(),
        }
        return {name: json.dumps(content, indent=1) for name, content in files.items()}

    def _site_play(self):
        restart = _logged("Restart", "restart", f"rm -rf running/{_ME}; cp -a hosts/{_ME} running/")
        return {
            "name": "Renamed" if "play" in self.renames else "Site",
            "hosts": "all",
            "serial": self.serial,
            "pre_tasks": [_logged("Drain", "drain") | {"tags": "always"}],
            "roles": [{"role": "app", "workers": 2 if "parameter" in self.renames else 1}],
            "post_tasks": [each | {"tags": "always"} for each in (_checkpoint("health"), _logged("Enable", "enable"))],
            "handlers": [restart],
        }

    def _other_play(self):
        tasks = [_copy("Rotate the secret", "secret", "{{ secret }}"), _copy("Report", "report", "{{ report }}")]
        return {"name": "Other", "hosts": "all", "tasks": tasks}

    def _role_tasks(self):
        """Return the tasks. The first one runs under any tags, so an attempt with new versions changes its hosts."""
        notify, step = {"notify": "Restart"}, -1 if "order" in self.renames else 1
        tasks = [_copy("Version", "version", "{{ versions[inventory_hostname] }}") | notify | {"tags": "always"}]
        for name, options in self.tasks.items():
            drawn = task(name.split()[0], **options | {"items": options["items"][::step]}, top=f"{_HOME}/")
            tasks.append({"name": name, "tags": _tag_of(name)} | drawn)
        tasks.insert(1 + len(self.tasks) // 2, _checkpoint("middle") | {"tags": "always"})
        deploy = [_copy("Secret", "secret", "{{ secret }}")]
        if self.lists_peers:
            deploy.append(_copy("Peers", "peers", "{{ ansible_play_hosts_all | join(',') }}") | notify)
        if self.commit is not None:
            checkout = {"repo": "{{ top }}/origin", "dest": f"{_HOME}/code", "version": "main"}
            deploy.append({"name": "Code", "git": checkout} | notify)
        if self.shape:
            deploy += _shape_tasks(self.shape, replaces=self.replaces_shape)
        if self.migration is not None:
            deploy.append({"name": "Migrate", "command": f"echo schema {self.migration}"})
        return tasks + [each | {"tags": "deploy"} for each in deploy]


def _copy(name, file, content):
    return {"name": name, "copy": {"dest": f"{_HOME}/{file}", "content": content + "\n"}}


@dataclass(frozen=True)
class Fault:
    """Why an apply stops: a task fails on `host`, or sends the signal `ending` to the controller."""

    ending: str
    checkpoint: str
    host: str


@dataclass(frozen=True)
class Run:
    """An apply or a regular run. Its `purpose` is "good", "bad", or "other" for the second playbook."""

    purpose: str
    project: Project
    words: tuple[str, ...]
    fault: Fault | None = None


@dataclass(frozen=True)
class RejectedApply:
    """An apply of a playbook with a syntax error, and the rollback that a pipeline starts after it."""


@dataclass(frozen=True)
class Snapshot:
    """The moment before a bad release."""


@dataclass(frozen=True)
class Rollback:
    """A rollback to the newest snapshot. If it `is_named`, it names the last apply before that snapshot."""

    options: tuple[str, ...] = ()
    is_named: bool = False
    must_refuse: bool = False


class History:
    """The `steps` of one seed.

    `loss` names what the bad release does that no rollback can be expected to revert. Most histories have none.
    """

    def __init__(self, seed):
        self._random = random = Random(f"rollback {seed}")
        self.steps = []
        self.loss = random.choice(["migration", "big", "release"]) if self._chance(0.07) else None
        self._project = Project(
            tasks={kind: draw(random) for kind in random.sample(_SMALL_KINDS, 3)},
            serial=random.choice([0, 1, 1, 2]),
            shape=random.choice(SHAPES) if self._chance(0.5) else None,
            commit=0 if self._chance(0.3) else None,
            lists_peers=self._chance(0.3),
        )
        self._can_name_run = True
        self._add_loss(0)
        if self._chance(0.25):
            self._run("good", is_regular=True)
        self._run("good")
        for _ in range(random.choice([0, 1, 1, 2])):
            self._good_work()
        if not self.loss and self._chance(0.1):
            self._bad_release()
        self._bad_release()

    def _chance(self, probability):
        return self._random.random() < probability

    def _change(self, **changes):
        self._project = replace(self._project, **changes)

    def _run(self, purpose, *options, fault=None, is_regular=False):
        playbook = "other.yml" if purpose == "other" else "site.yml"
        words = (playbook, *options) if is_regular else ("apply", playbook, "--auto-approve", *options)
        self.steps.append(Run(purpose, self._project, words, fault))

    def _edit(self, tags=TAGS, hosts=HOSTS):
        """Give `hosts` a new version, and edit some of the tasks that have one of the `tags`."""
        random, project = self._random, self._project
        chosen = {name: each for name, each in project.tasks.items() if _tag_of(name) in tags and self._chance(0.6)}
        kept = {name: options for name, options in project.tasks.items() if name not in chosen}
        tasks = {
            name: options
            for name, options in edited(random, chosen).items()
            if _tag_of(name) in tags and (name.split()[0] != "big" or self.loss == "big")
        }
        version = max(project.versions.values()) + 1
        self._change(tasks=tasks | kept, versions=project.versions | dict.fromkeys(hosts, version))
        if self._chance(0.25):
            self._change(renames=tuple(sorted(draw_renames(random))))
        if "deploy" in tags and project.shape and self._chance(0.6):
            self._change(shape=random.choice([each for each in SHAPES if each != project.shape]), replaces_shape=True)
        if project.commit is not None and self._chance(0.7):
            self._change(commit=project.commit + 1)

    def _add_loss(self, value):
        if self.loss == "migration":
            self._change(migration=value)
        elif self.loss:
            self._change(tasks=self._project.tasks | {self.loss: {"place": 0, "items": [2], "value": value}})

    def _some_hosts(self):
        return sorted(self._random.sample(HOSTS, self._random.randint(1, 2)))

    def _fault(self, hosts=HOSTS):
        return Fault(*map(self._random.choice, (ENDINGS, CHECKPOINTS, hosts)))

    def _prune(self):
        return ("--prune", "--max-prune=0") if self._chance(0.3) else ()

    def _good_work(self):
        """Add runs whose changes must outlast the rollback."""
        kind = self._random.choice(["tags", "tags", "limit", "limit", "regular", "other", "retry", "rejected"])
        if kind == "other":
            self._other_playbook(is_regular=self._chance(0.3))
            return
        tag = self._random.choice(TAGS)
        self._edit([tag] if kind == "tags" and self._chance(0.6) else TAGS)
        if kind == "retry":
            self._run("good", fault=self._fault())
        options = {"tags": ("--tags", tag), "limit": ("--limit", ",".join(self._some_hosts())), "regular": ()}
        self._run("good", *options.get(kind, self._prune()), is_regular=kind == "regular")
        self._can_name_run = kind != "regular"
        if kind == "rejected":
            self.steps.append(RejectedApply())
            self._can_name_run = False

    def _other_playbook(self, *, is_regular):
        """Run the second playbook. An apply also rotates the secret, which both playbooks declare."""
        self._change(report=self._project.report + 1, secret=self._project.secret + (not is_regular))
        self._run("other", is_regular=is_regular)

    def _bad_release(self):
        """Add the failed attempts, the canary and the last attempt of a release, and then its rollback."""
        self.steps.append(Snapshot())
        scope = "full" if self.loss else self._random.choice(["full", "full", "canary", "tags", "limit"])
        hosts = self._some_hosts() if scope == "limit" else HOSTS
        options = {"tags": ("--tags", self._random.choice(TAGS)), "limit": ("--limit", ",".join(hosts))}
        options = options.get(scope, self._prune())
        is_named = self._can_name_run and self._chance(0.2)
        if is_named and self._chance(0.6):
            self._edit()
            self._run("bad", *self._prune())
        for _ in range(self._random.choice([0, 0, 0, 1, 1, 2])):
            self._edit()
            self._run("bad", *options, fault=self._fault(hosts))
        fails = not self.loss and self._chance(0.4)
        self._edit(hosts=self._some_hosts() if scope in ("full", "tags") and not fails else HOSTS)
        self._add_loss(1)
        if scope == "canary":
            self._run("bad", "--limit", HOSTS[0], *options)
            hosts = HOSTS[1:]
        self._run("bad", *options, fault=self._fault(hosts) if fails else None)
        self._roll_back(is_named=is_named)

    def _roll_back(self, *, is_named):
        options = ()
        if self._chance(0.2):
            self._other_playbook(is_regular=False)
            options = ("--stack", "site.yml")
        elif is_named and self._chance(0.4):
            self._other_playbook(is_regular=True)
            self.steps.append(Rollback(("--stack", "site.yml"), must_refuse=True))
        self.steps.append(Rollback(() if is_named else options, is_named))
        self._can_name_run = False
