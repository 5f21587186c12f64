"""No part of what `no_log` hides reaches any output or stored file through a block that repeats, or a parallel loop.

An example is one loop or retried block, with a random secret and a random place for the task that hides it. Many
examples share one project. Each stands in a block with a `rescue`, since most of them fail on purpose.
"""

from __future__ import annotations

import json
import random
import re
import string

import pytest
from seeds import seeds

from pyplay.report.names import ADDITIONAL_REPORTERS, STDOUT_REPORTERS

PART = 8  # characters of a canary that count as a leak
PLACES = ("written", "include_tasks", "include_role", "apply", "before")
USES = ("until", "break_when", "when", "label", "delay", "items", "nested", "parallel")


class Example:
    """A secret that a task at `place` hides, and that a loop or block then puts to a `use`."""

    def __init__(self, dice, name, place, use):
        self.dice, self.name, self.place, self.use = dice, name, place, use
        self.canary = "".join(dice.choices(string.ascii_letters, k=20))
        self.files = {f"secrets/{name}": self.canary}
        items = [self.canary, {"name": self.canary}, {"name": "shop", "password": self.canary}]
        self.variables = {f"{name}_items": [dice.choice(items), dice.choice(items)]}

    def hiding(self):
        """Return the task with `no_log`, as it is reached from the example's place."""
        name = self.name
        task = {"command": f"cat secrets/{name}", "register": name, "changed_when": False, "check_mode": False}
        hidden = task | {"no_log": True}
        if self.place == "include_tasks":
            self.files[f"{name}.yml"] = json.dumps([hidden])
            return {"include_tasks": f"{name}.yml"}
        if self.place in ("include_role", "apply"):
            self.files[f"roles/{name}/tasks/main.yml"] = json.dumps([task if self.place == "apply" else hidden])
            return {"include_role": {"name": name} | ({"apply": {"no_log": True}} if self.place == "apply" else {})}
        return hidden

    def tasks(self):
        name, is_before = self.name, self.place == "before"
        loop = f"{{{{ [{name}.stdout, {name}] }}}}" if is_before else f"{{{{ {name}_items }}}}"
        value = self.dice.choice([f"{name}.stdout", "item | string"])
        error = "({} | to_datetime).year".format  # its message quotes the value
        written = {"copy": {"dest": f"{{{{ playbook_dir }}}}/out/{name}", "content": "x"}}
        body = [written] if is_before else [self.hiding(), written]
        inner = {"loop": "{{ [item] }}", "loop_control": {"loop_var": "part"}, "block": [{"ping": None}]}
        repeated = {
            "until": {"until": error(f"{name}.stdout") + " > 0", "retries": 1, "delay": 0, "block": body},
            "break_when": {"loop": loop, "loop_control": {"break_when": error(value) + " > 0"}, "block": body},
            "when": {"loop": loop, "when": self.dice.choice([error("item | string") + " > 0", False]), "block": body},
            "label": {"loop": loop, "loop_control": {"label": f"{{{{ {error('item | string')} }}}}"}, "block": body},
            "delay": {"retries": 1, "delay": f"{{{{ {name}.stdout }}}}", "block": [*body, {"fail": None}]},
            "items": {"loop": loop, "loop_control": {"pause": 0.01, "extended": True}, "block": body},
            "nested": {"loop": loop, "block": [*body, inner]},
            "parallel": {
                "shell": "echo {{ item | string | quote }}; exit " + self.dice.choice("01"),
                "loop": loop,
                "no_log": True,
                "vars": {"pyplay_parallel": 2},
            },
        }[self.use]
        return [*([self.hiding()] if is_before else []), {"block": [repeated], "rescue": [{"debug": None}]}]


def parts_of(text):
    words = set(re.findall(r"[A-Za-z]+", text))
    return {word[start : start + PART] for word in words for start in range(len(word) - PART + 1)}


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("seed", seeds(range(len(PLACES)), fresh=10))
def test_no_part_of_a_canary_is_shown_or_stored(pyplay, seed):
    dice = random.Random(seed)
    places = [PLACES[(seed + number) % len(PLACES)] for number in range(len(USES))]
    examples = [Example(dice, f"{use}_{place}", place, use) for use, place in zip(USES, places, strict=True)]
    owners = {part: example.name for example in examples for part in parts_of(example.canary)}
    tasks = [task for example in examples for task in example.tasks()]
    variables = {name: value for example in examples for name, value in example.variables.items()}
    play = {"hosts": "all", "gather_facts": False, "vars_files": ["secrets/items.yml"], "tasks": tasks}
    config = "[defaults]\ninventory=hosts\nlog_path=log\n"
    pyplay.write({name: text for example in examples for name, text in example.files.items()})
    pyplay.write({"ansible.cfg": config, "hosts": "web ansible_connection=local", "out/keep": ""})
    pyplay.write({"site.yml": json.dumps([play]), "secrets/items.yml": json.dumps(variables)})

    def check(place, text):
        leaks = sorted({owners[part] for part in parts_of(text) & owners.keys()})
        assert not leaks, f"{place} shows canaries of {leaks}"

    def run(command, **environ):
        done = pyplay(*command.split(), **environ)
        assert done.code == 0, done.out[-2000:] + done.err
        check(command, done.out + done.err)

    run("plan site.yml -v -o saved.plan")
    run("show saved.plan --json")
    run("apply saved.plan -vvv")
    run("site.yml -vvv")
    run("site.yml", ANSIBLE_STDOUT_CALLBACK="json")
    run("runs show")
    for path in pyplay.root.rglob("*"):
        if path.is_file() and path.parent.name != "secrets":
            check(path, path.read_text("latin-1"))


INNER_USES = """
    - {command: cat secrets/items.json, register: found, no_log: true, changed_when: false, check_mode: false}
    - loop: "{{ (found.stdout | from_json)[:5] }}"
      loop_control: {index_var: number}
      block:
        - when: number == 0
          name: "Greet {{ item.word }}"
          copy: {dest: "{{ playbook_dir }}/secrets/copy", content: "{{ item.word }} {{ item.pin + 1 }}"}
        - {when: number == 1, ping: , loop: [1], loop_control: {loop_var: part, label: "{{ item.word | upper }}"}}
        - {when: number == 2, include_tasks: inner.yml}
        - when: number == 3
          block: [{ping: , when: (item | string | to_datetime).year > 0}]
          rescue: [debug: {var: ansible_failed_result}]
        - {when: number == 4, name: "For {{ item.plain }}", ping: }
    - block:
        - {loop: "{{ (found.stdout | from_json)[5:6] }}", when: (item.word | to_datetime).year > 0, block: [ping: ]}
      rescue:
        - {assert: {that: "ansible_failed_result.results[0].item == (found.stdout | from_json)[5]"}}
        - {debug: {var: ansible_failed_result}}
    - {debug: {msg: "public-word"}}
    - loop: "{{ (found.stdout | from_json)[6:] }}"
      when: ends is defined
      block: [{name: "Last {{ item.word }}", ping: , when: (item.word | to_datetime).year > 0}]
"""


@pytest.mark.long
@pytest.mark.full
def test_the_tasks_of_a_block_do_not_show_an_item_from_a_hidden_result(pyplay):
    dice = random.Random(0)
    words = ["".join(dice.choices(string.ascii_lowercase, k=20)) for _ in range(7)]
    items = [{"word": word, "pin": 73914682, "plain": "its-name", "unread": "public-word"} for word in words]
    del items[3]["unread"], items[5]["unread"]
    pyplay.write({"secrets/items.json": json.dumps(items), "inner.yml": "- {name: 'In {{ item.word }}', ping: }"})
    pyplay.write({"ansible.cfg": "[defaults]\nlog_path=log\n"})
    pyplay.write({"site.yml": "- hosts: localhost\n  gather_facts: false\n  tasks:" + INNER_USES})

    def check(place, text):
        assert parts_of(text.lower()).isdisjoint(parts_of(" ".join(words))), f"{place}: {text}"
        assert "73914682" not in text, place

    for command, code in (
        ("plan site.yml -v -o saved.plan", 0),
        ("show saved.plan --json", 0),
        ("apply saved.plan -vvv", 0),
        ("site.yml -vvv -e ends=1", 2),
        ("runs show", 0),
        ("resume", 2),
    ):
        done = pyplay(*command.split())
        assert done.code == code, done.out + done.err
        check(command, done.out + done.err)
        if command.startswith("site.yml"):
            assert "public-word" in done.out, "what no task has read of an item is not masked elsewhere"
    assert (pyplay.root / "secrets/copy").read_text() == f"{words[0]} 73914683"
    for path in pyplay.root.rglob("*"):
        if path.is_file() and path.parent.name != "secrets":
            check(path, path.read_text("latin-1"))


GENERATED = """
    - loop: [skipped, one, two, three]
      when: item != 'skipped'
      loop_control: {pause: 0.01, break_when: item == 'two'}
      until: tries % 2 == 0
      delay: 0
      block:
        - set_fact: {tries: "{{ tries | default(0) + 1 }}"}
        - include_tasks: empty.yml
    - copy: {dest: "{{ playbook_dir }}/tries", content: "{{ tries }}"}
"""


@pytest.mark.long
@pytest.mark.gate_cases("actionable-0", "actionable-1", "actionable-2", "actionable-3", "yaml-4")
@pytest.mark.parametrize("verbosity", range(5))
@pytest.mark.parametrize("reporter", sorted(STDOUT_REPORTERS))
def test_every_generated_task_passes_every_reporter(pyplay, reporter, verbosity):
    pyplay.write({"empty.yml": "[]"})
    done = pyplay.play(
        GENERATED,
        *["-v"] * verbosity,
        ANSIBLE_STDOUT_CALLBACK=reporter,
        ANSIBLE_CALLBACKS_ENABLED=",".join(ADDITIONAL_REPORTERS),
    )
    assert done.code == 0, done.out + done.err
    assert "result-not-shown" not in done.err
    assert (pyplay.root / "tries").read_text() == "4"


@pytest.mark.long
def test_a_block_with_an_include_shows_numbers_or_labels_and_errors_that_quote_nothing_hidden(pyplay):
    pyplay.write({"inner.yml": "- {name: Inner, debug: }"})
    done = pyplay.play(
        """
        - {command: "true", register: hidden, no_log: true}
        - {loop: [x, y], when: item == 'y', block: [include_tasks: inner.yml]}
        - {loop: [z], loop_control: {label: "the {{ item }}"}, block: [include_tasks: inner.yml]}
        - {loop: [plain], when: hidden.rc == 0, block: [{name: Inner, debug: }]}
        - {until: typo.rc == 0, block: [include_tasks: inner.yml]}
        """
    )
    assert re.findall(r"TASK \[Inner \(item=(.*)\)\]", done.out) == ["#2", "the z", "plain"]
    assert "skipping: [localhost] => (item=#1)" in done.out
    assert "'typo' is undefined" in done.out + done.err
