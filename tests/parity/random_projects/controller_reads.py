"""Random plays that write files on the controller, read them in many ways, and use scratch files on the host."""

from __future__ import annotations

from random import Random
from typing import Any

from random_projects.generate import Project

PLUGINS = {
    "filter_plugins/text_of.py": """\
from pathlib import Path

class FilterModule:
    def filters(self):
        return {"text_of": lambda path: Path(str(path)).read_text()}
""",
    "test_plugins/holding.py": """\
from pathlib import Path

class TestModule:
    def tests(self):
        return {"holding": lambda path, text: text in Path(str(path)).read_text()}
""",
    "lookup_plugins/text_of.py": """\
from pathlib import Path
from ansible.plugins.lookup import LookupBase

class LookupModule(LookupBase):
    def run(self, terms, variables=None, **options):
        return [Path(str(term)).read_text() for term in terms]
""",
}
Task = dict[str, Any]
_TOP = "{{ playbook_dir }}/"
_OLD = "word: old"  # each file can be read as text, as a template and as variables


def reading_project(seed: int, *, commands: bool) -> Project:
    """Return the project of `seed`. The controller's files are in `w`, and the host's in `out`.

    Most files start with the same text, so a plan that reads too early finds nothing to do.
    """
    random = Random(seed)
    present = ["w/a", "w/b"]
    files: dict[str, Any] = dict.fromkeys([*present, "w/d", "out/origin"], _OLD)
    tasks: list[Task] = []
    for number in range(random.randint(4, 9)):
        kind = random.choice(("write", "write", "read", "read", "read", "pass on", "scratch"))
        source, text = random.choice(present), f"word: {random.choice(('old', f'new{number}', f'new{number}'))}"
        files[f"including{number}.j2"] = f"{{% include '{source}' %}}"
        if kind == "write" and commands and random.random() < 0.3:
            # An apply rightly stops if a command that claims to change nothing writes a file that a task manages.
            present.append("w/d")
            tasks.append({"shell": f"printf '{text}' > w/d", "changed_when": False})
        elif kind == "write":
            present.append(f"w/{random.choice('abc')}")
            tasks += _writer(random, present[-1], text, commands=commands)
        elif kind == "scratch":
            tasks += _scratch(random, f"out/scratch{number}", text)
        else:
            dest = f"{'out' if kind == 'read' else 'w'}/{number}"
            files[dest] = _OLD
            tasks += _reader(random, source, _TOP + dest, number)
            present += [dest] if kind == "pass on" else []
    files |= {"out/v1/conf": _OLD, "out/v2/conf": "word: other", "out/v2/data/file": _OLD}
    tasks += _release(random)
    local = {"ansible_connection": "local", "ansible_python_interpreter": "/usr/bin/python3"}
    named = [{"name": f"task {number}.", **task} for number, task in enumerate(tasks)]
    play = {"hosts": "a", "gather_facts": False, "tasks": named}
    return Project({"hosts.yml": {"all": {"hosts": {"a": local}}}, "site.yml": [play], **PLUGINS, **files})


def _writer(random: Random, name: str, text: str, *, commands: bool) -> list[Task]:
    path, here, origin = _TOP + name, {"delegate_to": "localhost"}, f"{_TOP}out/origin"
    if commands and random.random() < 0.6:
        return [{"shell": f"printf '{text}' > {name}", **here}]
    return random.choice([
        [{"copy": {"dest": path, "content": text}, **here}],
        [{"lineinfile": {"path": path, "regexp": "^word", "line": text, "create": True}, **here}],
        [{"file": {"path": path, "state": "absent"}, **here}, {"copy": {"dest": path, "content": text}, **here}],
        [{"copy": {"dest": origin, "content": text}}, {"fetch": {"src": origin, "dest": path, "flat": True}}],
    ])  # fmt: skip


def _reader(random: Random, source: str, dest: str, number: int) -> list[Task]:
    def put(content: str, **keywords: Any) -> Task:
        return {"copy": {"dest": dest, "content": content}, **keywords}

    lookup = random.choice(("file", "template", "unvault", "text_of", "text_of"))
    value = random.choice((f"{{{{ lookup('{lookup}', '{source}') }}}}", f"{{{{ '{source}' | text_of }}}}"))
    condition = random.choice((f"'{source}' is holding('new')", "'w/c' is exists", "query('fileglob', 'w/c*') != []"))
    return random.choice([
        [put(value)],
        [put(value)],
        [{"set_fact": {"kept": value}}, put("{{ kept }}")],
        [put("{{ item }}", **{f"with_{lookup}": source})],
        [put("word: found", when=condition)],
        # A plan cannot tell which variables a file that does not exist yet will replace, so each gets a new name.
        [{"include_vars": {"file": source, "name": f"v{number}"}}, put(f"word: {{{{ v{number}.word }}}}")],
        [{random.choice(("copy", "template")): {"src": source, "dest": dest}}],
        [{"template": {"src": f"including{number}.j2", "dest": dest}}],
        [{"copy": {"src": f"{{{{ lookup('first_found', ['w/c', '{source}']) }}}}", "dest": dest}}],
    ])  # fmt: skip


def _release(random: Random) -> list[Task]:
    """Return tasks that point a link at one release after another, and work through it."""
    link, tasks = f"{_TOP}out/current", list[Task]()
    for release in random.sample(("v1", "v2"), 2):
        tasks.append({"file": {"path": link, "src": release, "state": "link"}})
        tasks.append(random.choice([
            {"file": {"path": f"{link}/data", "state": "absent"}},
            {"copy": {"dest": f"{link}/conf", "content": _OLD}},
            {"lineinfile": {"path": f"{link}/conf", "regexp": "other", "state": "absent"}},
            {"assemble": {"src": "w", "regexp": "^[abc]$", "dest": f"{link}/conf", "remote_src": False}},
        ]))  # fmt: skip
    return tasks


def _scratch(random: Random, name: str, text: str) -> list[Task]:
    path = _TOP + name
    making = random.choice([
        [{"copy": {"dest": path, "content": text}}],
        [{"file": {"path": path, "state": "touch"}}],
        [{"lineinfile": {"path": path, "line": text, "create": True}}],
        [{"file": {"path": path, "state": "directory"}}, {"copy": {"dest": f"{path}/inner", "content": text}}],
    ])  # fmt: skip
    return [*making, {"file": {"path": path, "state": "absent"}}]
