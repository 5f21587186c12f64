"""Makes a random project from a seed: inventory, variables at every layer, plays, roles, includes, handlers, and a command line."""

from __future__ import annotations

from dataclasses import dataclass, field
from random import Random
from typing import Any

import yaml
from random_projects.expressions import BOTH, KINDS, NAMES, Expressions

MOSTLY = (True, True)
TAGS = ("t1", "t2", "t3")
REGISTERS = ("r1", "r2", "r3")
HANDLERS = ("H1", "H2", "H3")
TOPICS = ("topic1", "topic2")
ROLES = ("r1", "r2", "r3")
DUMPED = [name for kind in KINDS for name in NAMES[kind]] + list(REGISTERS)


class _Dumper(yaml.CSafeDumper):
    def ignore_aliases(self, data: Any) -> bool:
        return True


@dataclass
class Project:
    """Files by path (YAML as data, other files as text) and the arguments of the command, `site.yml` left out."""

    files: dict[str, Any] = field(default_factory=dict)
    arguments: list[str] = field(default_factory=list)

    @property
    def ordered(self) -> bool:
        """Whether the order of tasks between hosts is the same in every run."""
        return not any(
            word in str(contents) for contents in self.files.values() for word in ("'free'", "'host_pinned'")
        )

    def texts(self) -> dict[str, str]:
        """Return the files as text."""
        return {
            path: contents if isinstance(contents, str) else yaml.dump(contents, Dumper=_Dumper, sort_keys=False)
            for path, contents in self.files.items()
        }


def project(seed: int, *, parallel: bool = True) -> Project:
    """Return the project of `seed`, always the same. With `parallel`, some plays run the items of loops at once."""
    maker = Maker(Random(seed))
    made = maker.project()
    for play in made.files["site.yml"] if parallel else ():
        if "hosts" in play and maker.chance(0.5):
            play["vars"] = {**play.get("vars", {}), "pyplay_parallel": maker.pick(2, 4)}
    return made


class Maker(Expressions):
    def __init__(self, rng: Random) -> None:
        super().__init__(rng)
        self.files: dict[str, Any] = {}
        self.tasks_made = 0
        self.includes = 0
        self.free = False
        self.callable: tuple[str, ...] = ROLES  # roles that the new tasks may include without forming a cycle

    # -- the whole

    def project(self) -> Project:
        self.files["hosts.yml"] = self.inventory()
        self.files["templates/t1.j2"] = self.text() + "\n"
        self.files["files/f1.txt"] = "f1\n"
        self.files["vars/vf.yml"] = self.variables(2)
        self.files["vars/iv.yml"] = self.variables(2)
        self.files["vars/dir/one.yml"] = self.variables(1)
        self.files["vars/dir/two.yml"] = self.variables(1)
        for path in (
            "group_vars/all.yml",
            "group_vars/g1.yml",
            "group_vars/g2/x.yml",
            "host_vars/a.yml",
            "host_vars/b.yml",
        ):
            if self.chance(0.25):
                self.files[path] = self.variables(2)
        for index, role in enumerate(ROLES):
            self.role(role, ROLES[index + 1 :])
        self.files["out/.keep"] = ""
        self.callable = ROLES
        site = [self.play() for _ in range(self.pick(1, 1, 2, 3))]
        self.files["site.yml"] = [*site, self.last_play()]
        return Project(self.files, self.arguments())

    def last_play(self) -> dict[str, Any]:
        dumped = {name: "{{ " + name + " | default('-') }}" for name in DUMPED}
        tasks: list[Any] = [{"name": "dump", "debug": {"msg": dumped}, "ignore_errors": True}]
        tasks += [{"name": f"dump {name}", "debug": {"var": name}} for name in REGISTERS]
        tasks.append(
            {
                "name": "groups",
                "debug": {"msg": "U:{{ groups | dict2items | map(attribute='key') | sort }} {{ groups.all }}"},
            }
        )
        return {"name": "END", "hosts": "all", "gather_facts": False, "tags": "always", "tasks": tasks}

    def arguments(self) -> list[str]:
        words: list[str] = []
        for probability, option in (
            (0.08, ["--tags", self.pick(*TAGS, "t1,t2", "tagged", "untagged", "all")]),
            (0.08, ["--skip-tags", self.pick(*TAGS, "tagged", "t1,t3")]),
            (0.06, ["--limit", self.pick("a", "all:!a", "g1", "a,c")]),
            (0.08, ["--check"]), (0.06, ["--diff"]), (0.06, ["--force-handlers"]),
            (0.04, ["--start-at-task", self.pick("dump r1", "dump r?")]),
            (0.06, ["-e", "n1=5 s2='x y'"]), (0.06, ["-e", '{"d2": {"k1": "v1"}, "n2": 2, "b3": "{{ inventory_hostname == \'a\' }}"}']),
        ):  # fmt: skip
            if self.chance(probability):
                words += option
        return words

    def inventory(self) -> dict[str, Any]:
        every: dict[str, Any] = {"ansible_python_interpreter": "/usr/bin/python3", "ansible_connection": "local"}
        for kind in KINDS:
            every |= {
                name: self.literal(kind) if self.chance(0.6) else self.value(kind, int(name[1]) - 1)
                for name in NAMES[kind]
            }
        hosts = {name: self.variables(self.pick(0, 0, 1)) for name in ("a", "b", "c")[: self.pick(1, 2, 2, 3, 3)]}
        if self.chance(0.06):
            hosts["down"] = {"ansible_connection": "ssh", "ansible_host": "127.0.0.1", "ansible_port": 1}
        children: dict[str, Any] = {"g1": {"hosts": dict.fromkeys(list(hosts)[:2])}}
        if self.chance(0.5):
            children["g2"] = {"children": {"g1": None}, "vars": self.variables(1)}
        if self.chance(0.3):
            children["g3"] = {
                "hosts": {"a": None},
                "vars": self.variables(2) | ({"ansible_group_priority": 5} if self.chance(0.4) else {}),
            }
        return {"all": {"vars": every, "hosts": hosts, "children": children}}

    # -- plays and roles

    def play(self) -> dict[str, Any]:
        play: dict[str, Any] = {
            "name": self.title("P"),
            "hosts": self.pick("all", "all", "all", "g1", "a", "a,b", "all:!b", "b:a"),
            "gather_facts": False,
        }
        self.free = self.chance(0.12)
        if self.free:
            play["strategy"] = self.pick("free", "host_pinned")
        if self.chance(0.02):
            play |= {"gather_facts": True, "gather_subset": ["!all", "!min"]}
        self.some(play, [
            (0.3, "vars", lambda: self.variables(3)), (0.1, "vars_files", lambda: [self.pick("vars/vf.yml", ["vars/nope.yml", "vars/vf.yml"])]),
            (0.15, "serial", lambda: self.pick(1, 2, [1, 2], "50%")), (0.0 if self.free else 0.07, "any_errors_fatal", lambda: True), (0.06, "max_fail_percentage", lambda: self.pick(0, 30, 67)),
            (0.08, "force_handlers", lambda: True), (0.06, "tags", lambda: [self.pick(*TAGS)]), (0.05, "ignore_errors", lambda: True), (0.05, "environment", self.environment),
            (0.05, "order", lambda: self.pick("sorted", "reverse_sorted", "reverse_inventory", "inventory")), (0.04, "check_mode", lambda: self.pick(*BOTH)),
            (0.03, "no_log", lambda: True), (0.05, "module_defaults", lambda: {"debug": {"msg": self.text()}}), (0.04, "ignore_unreachable", lambda: True),
            (0.4, "roles", lambda: [self.role_entry() for _ in range(self.pick(1, 1, 2))]),
            (0.12, "pre_tasks", lambda: self.tasks(1)),
        ])  # fmt: skip
        play["tasks"] = self.tasks(self.pick(2, 3, 4, 5))
        self.some(play, [(0.12, "post_tasks", lambda: self.tasks(1)), (0.6, "handlers", self.handlers)])
        return play

    def some(self, target: dict[str, Any], options: list[tuple[float, str, Any]]) -> None:
        for probability, key, make in options:
            if self.chance(probability):
                target[key] = make()

    def title(self, letter: str) -> str:
        self.tasks_made += 1
        name = f"{letter}{self.tasks_made}"
        return f"{name} {{{{ {self.expr(self.pick('n', 's'), 1)} }}}}" if self.chance(0.06) else name

    def role_entry(self) -> Any:
        entry: dict[str, Any] = {"role": self.pick(*ROLES)}
        self.some(
            entry,
            [
                (0.3, "vars", lambda: self.variables(2)),
                (0.15, "tags", lambda: self.pick(*TAGS)),
                (0.15, "when", self.condition),
                (0.06, "delegate_to", lambda: "b"),
            ],
        )
        if self.chance(0.15):
            entry |= self.variables(1)
        return entry

    def role(self, role: str, others: tuple[str, ...]) -> None:
        at, self.callable = f"roles/{role}", others
        self.files[f"{at}/tasks/main.yml"] = self.tasks(self.pick(1, 2, 2))
        if self.chance(0.3):
            self.files[f"{at}/tasks/other.yml"] = self.tasks(1)
        for directory, probability in (("defaults", 0.6), ("vars", 0.4)):
            if self.chance(probability):
                self.files[f"{at}/{directory}/main.yml"] = self.variables(2)
            if self.chance(0.2):
                self.files[f"{at}/{directory}/other.yml"] = self.variables(2)
        if self.chance(0.4):
            self.files[f"{at}/handlers/main.yml"] = self.handlers()
        if self.chance(0.15):
            self.files[f"{at}/templates/t1.j2"] = f"{role} " + self.text()
        meta: dict[str, Any] = {}
        if others and self.chance(0.3):
            meta["dependencies"] = [self.dependency(self.pick(*others)) for _ in range(self.pick(1, 1, 2))]
        if self.chance(0.15):
            meta["allow_duplicates"] = True
        if self.chance(0.06):
            meta["argument_specs"] = {"main": {"options": {self.name("n"): {"type": self.pick("int", "str", "bool")}}}}
        if meta:
            self.files[f"{at}/meta/main.yml"] = meta

    def dependency(self, role: str) -> Any:
        entry: dict[str, Any] = {"role": role}
        self.some(
            entry,
            [
                (0.5, "vars", lambda: self.variables(2)),
                (0.1, "tags", lambda: self.pick(*TAGS)),
                (0.1, "when", self.condition),
            ],
        )
        return entry if len(entry) > 1 or self.chance(0.5) else role

    def handlers(self) -> list[Any]:
        made: list[Any] = []
        for name in HANDLERS[: self.pick(1, 2, 3)]:
            handler = self.pick({"debug": {"msg": f"U:handler {name} {{{{ n1 }}}}"}}, {"debug": {"msg": self.text()}}, {"set_fact": self.variables(1) or {"n1": 4}}, {"fail": {"msg": "U:no"}},
                                {"command": "echo h"}, {"include_tasks": self.include(2)})  # fmt: skip
            handler = {"name": name, **handler}
            self.some(
                handler,
                [
                    (0.3, "listen", lambda: self.pick(*TOPICS)),
                    (0.15, "when", self.condition),
                    (0.1, "notify", lambda: self.pick(*HANDLERS)),
                    (0.08, "run_once", lambda: True),
                    (0.1, "loop", lambda: [1, 2]),
                ],
            )
            made.append(handler)
        return made

    # -- tasks

    def tasks(self, count: int, depth: int = 0) -> list[Any]:
        return [self.block(depth) if depth < 2 and self.chance(0.12) else self.task(depth) for _ in range(count)]

    def block(self, depth: int) -> dict[str, Any]:
        block: dict[str, Any] = {"name": self.title("B"), "block": self.tasks(self.pick(1, 2), depth + 1)}
        if self.chance(0.4):
            block["block"].append({"name": self.title("T"), "fail": {"msg": "U:in block"}, "when": self.condition()})
        self.some(block, [
            (0.5, "rescue", lambda: self.tasks(1, depth + 1)), (0.35, "always", lambda: self.tasks(1, depth + 1)), (0.2, "when", self.condition), (0.2, "vars", lambda: self.variables(2)),
            (0.08, "tags", lambda: self.pick(*TAGS)), (0.05, "ignore_errors", lambda: True), (0.05, "delegate_to", self.delegate), (0.05, "run_once", lambda: True),
            (0.0 if self.free else 0.05, "any_errors_fatal", lambda: True), (0.05, "no_log", lambda: True), (0.05, "environment", self.environment), (0.06, "notify", lambda: self.pick(*HANDLERS)),
        ])  # fmt: skip
        return block

    def task(self, depth: int = 0) -> dict[str, Any]:
        makers = [(14, self.debug), (7, self.set_fact), (4, self.assertion), (3, self.fail), (5, self.command), (4, self.files_task), (4, self.include_vars), (4, self.meta),
                  (2, self.set_stats), (1, self.argument_spec), (2, self.small_action)]  # fmt: skip
        if not self.free:  # under free, the moment at which other hosts see new groups varies
            makers += [(2, self.add_host), (2, self.group_by)]
        if depth < 2 and self.includes < 7:
            makers += [
                (5, self.include_tasks),
                (2, self.import_tasks),
                *([(4, self.include_role), (2, self.import_role)] if self.callable else []),
            ]
        task = {"name": self.title("T")}
        if self.chance(0.03):
            del task["name"]
        weights = [weight for weight, _ in makers]
        return task | self.rng.choices([make for _, make in makers], weights)[0]()

    def debug(self) -> dict[str, Any]:
        return self.keyed(
            {
                "debug": self.pick(
                    {"msg": self.text()},
                    {"msg": self.text()},
                    {"var": self.expr(self.pick(*KINDS))},
                    {"msg": [self.value("s"), self.value("n")]},
                    {"msg": "U:{{ item | default('-') }}"},
                )
            }
        )

    def set_fact(self) -> dict[str, Any]:
        facts = self.variables(self.pick(1, 1, 2), free=True) | ({"cacheable": True} if self.chance(0.05) else {})
        return self.keyed({"set_fact": facts})

    def assertion(self) -> dict[str, Any]:
        return self.keyed(
            {
                "assert": {"that": [self.expr("b")] * self.pick(1, 1, 2), "fail_msg": "U:af", "success_msg": "U:as"}
                | ({"quiet": True} if self.chance(0.2) else {})
            }
        )

    def fail(self) -> dict[str, Any]:
        return self.keyed({"fail": {"msg": self.text()}}, when=0.6)

    def command(self) -> dict[str, Any]:
        action: dict[str, Any] = self.pick(
            {"command": "echo {{ n1 }}"}, {"shell": "echo $FUZZ_E; exit {{ n2 }}"}, {"command": {"argv": ["echo", "{{ s1 }}"]}}, {"command": {"cmd": "true", "creates": "{{ playbook_dir }}/site.yml"}},
            {"command": "false"}, {"shell": "echo out; echo err >&2"},
        )  # fmt: skip
        return self.keyed(dict(action))

    def files_task(self) -> dict[str, Any]:
        path = "{{ playbook_dir }}/out/{{ inventory_hostname }}_f" + self.pick("1", "2")
        return self.keyed(self.pick(
            {"copy": {"content": self.text(), "dest": path}}, {"template": {"src": "t1.j2", "dest": path}}, {"file": {"path": path, "state": self.pick("touch", "absent", "file"), "mode": "0644"}},
            {"lineinfile": {"path": path, "line": "L {{ n1 }}", "create": True}}, {"stat": {"path": path, "get_attributes": False}}, {"slurp": {"src": path}},
            {"copy": {"src": "f1.txt", "dest": path}}, {"blockinfile": {"path": path, "block": self.text(), "create": True}},
        ))  # fmt: skip

    def include_vars(self) -> dict[str, Any]:
        return self.keyed(
            {
                "include_vars": self.pick(
                    "vars/iv.yml",
                    "vars/nope.yml",
                    {"file": "iv.yml", "name": self.name("d")},
                    {"dir": "vars/dir"},
                    "iv.yml",
                )
            }
        )

    def meta(self) -> dict[str, Any]:
        task = {
            "meta": self.pick(
                "flush_handlers",
                "flush_handlers",
                "noop",
                "end_host",
                "end_play",
                "clear_host_errors",
                "clear_facts",
                "refresh_inventory",
                "end_batch",
                "reset_connection",
            )
        }
        if task["meta"] in ("end_host", "end_play", "end_batch", "end_role") or self.chance(0.3):
            task["when"] = self.condition()
        return task

    def group_by(self) -> dict[str, Any]:
        return self.keyed(
            {
                "group_by": {"key": self.pick("k_{{ n1 }}", "k_{{ s2 }}", "k_{{ b1 }}")}
                | ({"parents": ["g1"]} if self.chance(0.3) else {})
            }
        )

    def add_host(self) -> dict[str, Any]:
        return self.keyed(
            {
                "add_host": {
                    "name": self.pick("new", "new_{{ n1 }}", "a"),
                    "groups": self.pick(["gx"], "gx,g1"),
                    "ansible_connection": "local",
                    "ansible_python_interpreter": "/usr/bin/python3",
                }
                | self.variables(1)
            }
        )

    def set_stats(self) -> dict[str, Any]:
        return self.keyed({"set_stats": {"data": {"st": self.value("n")}, "per_host": self.pick(*BOTH)}})

    def argument_spec(self) -> dict[str, Any]:
        name = self.pick("n1", "s1", "l1")
        return self.keyed(
            {
                "validate_argument_spec": {
                    "argument_spec": {name: {"type": self.pick("int", "str", "list"), "required": True}},
                    "provided_arguments": {name: self.value(name[0])},
                }
            }
        )

    def small_action(self) -> dict[str, Any]:
        return self.keyed(
            self.pick(
                {"ping": {"data": self.value("s")}},
                {"wait_for": {"timeout": 0}},
                {"debug": None},
                {"action": "debug msg=U:act{{ n1 }}"},
                {"local_action": {"module": "debug", "msg": "U:local"}},
                {"assert": {"that": "true"}},
            )
        )

    def include(self, depth: int = 1) -> str:
        self.includes += 1
        name = f"inc{self.includes}.yml"
        self.files[name] = self.tasks(self.pick(1, 2), depth)
        return name

    def include_tasks(self) -> dict[str, Any]:
        file = self.pick("nope.yml", "inc_{{ inventory_hostname }}.yml") if self.chance(0.04) else self.include()
        task: dict[str, Any] = {"include_tasks": file if self.chance(0.7) else {"file": file, "apply": self.applied()}}
        return self.include_keyed(task)

    def import_tasks(self) -> dict[str, Any]:
        task: dict[str, Any] = {"import_tasks": self.include()}
        self.some(
            task,
            [
                (0.3, "when", self.condition),
                (0.25, "vars", lambda: self.variables(2)),
                (0.15, "tags", lambda: self.pick(*TAGS)),
                (0.05, "delegate_to", self.delegate),
                (0.05, "ignore_errors", lambda: True),
            ],
        )
        return task

    def applied(self) -> dict[str, Any]:
        made: dict[str, Any] = {}
        self.some(
            made,
            [
                (0.4, "tags", lambda: self.pick(*TAGS)),
                (0.3, "when", self.condition),
                (0.4, "vars", lambda: self.variables(1)),
                (0.1, "ignore_errors", lambda: True),
                (0.1, "delegate_to", self.delegate),
            ],
        )
        return made

    def include_role(self) -> dict[str, Any]:
        arguments: dict[str, Any] = {"name": self.pick(*self.callable)}
        self.some(arguments, [
            (0.15, "tasks_from", lambda: "other"), (0.12, "vars_from", lambda: "other.yml"), (0.12, "defaults_from", lambda: "other"), (0.3, "public", lambda: self.pick(*BOTH)),
            (0.2, "apply", self.applied), (0.1, "allow_duplicates", lambda: False), (0.05, "rolespec_validate", lambda: False),
        ])  # fmt: skip
        return self.include_keyed({"include_role": arguments})

    def import_role(self) -> dict[str, Any]:
        task: dict[str, Any] = {"import_role": {"name": self.pick(*self.callable)}}
        self.some(
            task,
            [
                (0.25, "when", self.condition),
                (0.25, "vars", lambda: self.variables(2)),
                (0.15, "tags", lambda: self.pick(*TAGS)),
            ],
        )
        return task

    def include_keyed(self, task: dict[str, Any]) -> dict[str, Any]:
        self.some(task, [
            (0.25, "when", self.condition), (0.25, "vars", lambda: self.variables(2)), (0.12, "tags", lambda: self.pick(*TAGS, "always")), (0.05, "ignore_errors", lambda: True),
            (0.06, "run_once", lambda: True), (0.05, "no_log", lambda: True), (0.06, "register", lambda: self.pick(*REGISTERS)), (0.04, "notify", lambda: self.pick(*HANDLERS)),
        ])  # fmt: skip
        if self.chance(0.3):
            self.loop(task)
        return task

    # -- keywords

    def keyed(self, task: dict[str, Any], *, when: float = 0.25) -> dict[str, Any]:
        self.some(task, [
            (when, "when", self.condition), (0.28, "register", lambda: self.pick(*REGISTERS)), (0.1, "changed_when", self.condition), (0.08, "failed_when", self.condition),
            (0.16, "ignore_errors", lambda: self.pick(*MOSTLY, "{{ b1 }}")), (0.15, "notify", self.notify), (0.1, "tags", lambda: self.pick(*TAGS, "t1,t2", ["t3"], "always", "never")),
            (0.2, "vars", lambda: self.variables(2)), (0.08, "delegate_to", self.delegate), (0.04, "delegate_facts", lambda: True), (0.06, "run_once", lambda: self.pick(*MOSTLY, "{{ b1 }}")),
            (0.04, "no_log", lambda: self.pick(*MOSTLY[:1], "{{ b1 }}")), (0.04, "check_mode", lambda: self.pick(*BOTH)), (0.03, "diff", lambda: True), (0.06, "environment", self.environment),
            (0.0 if self.free else 0.04, "any_errors_fatal", lambda: True), (0.02, "ignore_unreachable", lambda: True), (0.02, "throttle", lambda: 1), (0.02, "timeout", lambda: 30),
        ])  # fmt: skip
        if self.chance(0.07):
            task |= {"until": self.expr("b"), "retries": 2, "delay": 0}
        if self.chance(0.25):
            self.loop(task)
        return task

    def notify(self) -> Any:
        return self.pick(*HANDLERS, *TOPICS, list(HANDLERS[:2]), "H{{ n1 }}") if self.chance(0.9) else "nowhere"

    def delegate(self) -> str:
        return self.pick("localhost", "a", "b", "c", "{{ ansible_play_hosts[0] }}", "{{ item }}")

    def environment(self) -> Any:
        return self.pick({"FUZZ_E": self.value("s")}, [{"FUZZ_E": "e1"}, {"FUZZ_E": "{{ s1 }}"}])

    def loop(self, task: dict[str, Any]) -> None:
        literal = self.pick(["x"], ["b", "a", "b"], [1, 2], [], [None, 1], [{"n": 1}, {"n": 2}], "{{ l1 }}")
        loop: tuple[str, Any] = self.pick(
            ("loop", "{{ " + self.expr("l") + " }}"), ("loop", "{{ " + self.expr("o") + " }}"), ("loop", literal), ("loop", literal), ("with_items", ["{{ l1 }}", "{{ l2 }}"]), ("with_items", literal),
            ("with_list", literal), ("with_dict", "{{ " + self.expr("d") + " }}"), ("with_together", ["{{ l1 }}", ["p", "q"]]), ("with_nested", ["{{ l1 }}", [1, 2]]), ("with_sequence", "count=2"),
            ("with_subelements", ["{{ o1 }}", "l"]), ("with_indexed_items", "{{ l1 }}"), ("with_flattened", ["{{ l3 }}", "z"]), ("with_inventory_hostnames", "all"), ("with_first_found", ["f1.txt", "nope"]),
        )  # fmt: skip
        task[loop[0]] = loop[1]
        if self.chance(0.3):
            control: dict[str, Any] = {}
            self.some(control, [
                (0.3, "loop_var", lambda: "it2"), (0.3, "index_var", lambda: "ix"), (0.3, "label", lambda: self.pick("lab", "{{ item }}", "{{ n1 }}", "{{ it2.n | default('q') }}")),
                (0.3, "extended", lambda: True), (0.1, "extended_allitems", lambda: False), (0.15, "break_when", self.condition),
            ])  # fmt: skip
            task["loop_control"] = control or {"label": "lab"}
