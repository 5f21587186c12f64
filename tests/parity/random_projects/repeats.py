"""Random projects whose blocks loop and retry, and the same projects with those blocks written as includes."""

from __future__ import annotations

import posixpath
import re
from dataclasses import replace
from random import Random

from random_projects.generate import HANDLERS, Maker, Project

CONTROL = "REPEAT"  # in the name of each task that only loops or retries
_SECTIONS = ("pre_tasks", "tasks", "post_tasks", "block", "rescue", "always")
_LOCK_STEP = ("any_errors_fatal", "run_once")  # an attempt that fails is a failure to these only in an include
_PASS = re.compile(r" \((item=|attempt ).*\)\]$")
_COUNT = "(tries | default(0))"


class _RepeatingMaker(Maker):
    def tasks(self, count, depth=0):
        return [
            self.repeated(depth) if depth < 2 and self.chance(0.3) else task for task in super().tasks(count, depth)
        ]

    def add_host(self):  # ansible-core would list the new host among those of the play
        return self.debug()

    def notify(self):  # in a `rescue`, as of the next attempt, an unknown handler fails only its host
        return self.pick(*HANDLERS)

    def play(self):
        return super().play() | {"handlers": [{"name": name, "debug": {"msg": f"U:{name}"}} for name in HANDLERS]}

    def repeated(self, depth):
        block = self.block(depth) | {"name": self.title(CONTROL).split()[0]}
        loops, retries = self.pick((True, False), (False, True), (True, True))
        if loops:
            self.loop(block)
            block.get("loop_control", {}).pop("break_when", None)  # an include judges it before its tasks have run
        if retries:
            needed = f"{_COUNT} % 3 == {self.pick(0, 2, 'inventory_hostname | length', '''(inventory_hostname == 'a') | int''')}"
            block["block"].insert(0, {"name": self.title("T"), "set_fact": {"tries": f"{{{{ {_COUNT} + 1 }}}}"}})
            block |= {"retries": self.pick(1, 2, 2), "delay": 0}
            if self.chance(0.5):
                block["until"] = needed
            else:
                block["block"].append({"name": self.title("T"), "fail": {"msg": "U:again"}, "when": f"not {needed}"})
        return block


def _without(value, keys):
    if isinstance(value, dict):
        return {key: _without(member, keys) for key, member in value.items() if key not in keys}
    return [_without(member, keys) for member in value] if isinstance(value, list) else value


def with_repeats(seed):
    """Return the project of `seed`. Tags select nothing in it, since an include would hide those of its tasks."""
    made = _RepeatingMaker(Random(seed)).project()
    arguments = [word for word in made.arguments if word in ("--check", "--diff", "--force-handlers")]
    return Project(_without(made.files, (*_LOCK_STEP, "tags", "with_flattened")), arguments)


def as_includes(made):
    """Return `made` as it has to be written for ansible-core."""
    files = {}

    def include(tasks, folder):
        name = f"body{len(files)}.yml"
        files[posixpath.join(folder, name)] = tasks
        return {"name": CONTROL, "include_tasks": name}

    def attempts(tasks, until, left, folder):
        check = {"name": CONTROL, "assert": {"that": until}} | ({"ignore_errors": False} if left else {})
        attempt = {"block": [*tasks, check] if until else tasks}
        return attempt | ({"rescue": [include([attempts(tasks, until, left - 1, folder)], folder)]} if left else {})

    def rewritten(item, folder):
        item = {
            key: [rewritten(task, folder) for task in value] if key in _SECTIONS else value
            for key, value in item.items()
        }
        if "block" not in item or not item["name"].startswith(CONTROL):
            return item
        own = {key: item.pop(key) for key in [*item] if key == "when" or key.startswith(("loop", "with_"))}
        if "retries" in item:
            del item["delay"]
            item["block"] = [attempts(item["block"], item.pop("until", None), item.pop("retries"), folder)]
        seen = {key: item[key] for key in ("vars", "no_log", "ignore_errors") if key in item}
        return {"block": [include([item], folder) | own], **seen}

    for path, content in made.files.items():
        is_tasks = isinstance(content, list)
        files[path] = [rewritten(item, posixpath.dirname(path)) for item in content] if is_tasks else content
    return Project(files, made.arguments)


def written_part(told):
    """Return what a run has `told` of the tasks that both forms have, and whether each host has failed."""
    lines = [replace(line, banner=_PASS.sub("]", line.banner)) for line in told.lines if CONTROL not in line.banner]
    recap = {host: re.findall(r"(?:failed|unreachable)=\d+", counts) for host, counts in told.recap.items()}
    return replace(told, lines=lines, recap=recap, ignored=0)
