"""What a plan shows as no change does not change, if the values stay as they were.

The projects begin with a command, so that nothing after it is certain. That command writes nothing, and each task has
a file of its own or shares one with a few others.
"""

import json
import re
from random import Random

import pytest
from seeds import seeds

WORDS = "-i", "a,", "-c", "local", "site.yml"
CHANGED = re.compile(r"^(?:TASK|RUNNING HANDLER) \[(\w+)\].*\nchanged:", re.MULTILINE)
FILES = "abcdefgh"


def task(random, results):
    path = f"{{{{ playbook_dir }}}}/w/{random.choice(FILES)}"
    word, mode = random.choice(("old", "old", "new")), random.choice(("0600", "0600", "0666"))
    drawn = random.choice([
        {"copy": {"dest": path, "content": f"{word}\n"}},
        {"copy": {"dest": path, "content": f"{word}\n", "mode": mode}},
        {"copy": {"dest": f"{path}.new", "content": word}},
        {"file": {"path": path, "mode": mode}},
        {"file": {"path": path, "mode": "{{ asked.stdout }}"}},
        {"lineinfile": {"path": path, "line": word}},
        {"command": "true"},
        {"command": "true", "changed_when": False},
    ])  # fmt: skip
    if results and random.random() < 0.7:
        test = random.choice(("{} is changed", "{}.changed", "{} is not changed"))
        drawn["when"] = test.format(random.choice(results))
    if random.random() < 0.2:
        drawn["notify"] = "Handler"
    return drawn


def is_shown_as_no_change(step):
    if step.get("quiet"):
        return True
    if step["verdict"] == "undecided":
        return {each["change"] for each in step.get("preview", ())} == {"none"}
    return step["verdict"] == "none" and step["settled"]


@pytest.mark.long
@pytest.mark.gate_cases("0")
@pytest.mark.parametrize("seed", seeds(range(8), fresh=40))
def test_what_the_plan_shows_as_no_change_does_not_change(pyplay, seed):
    random, results = Random(seed), []
    tasks = [{"name": "Ask", "command": "echo 0666", "register": "asked"}]
    for number in range(12):
        register = f"r{random.randrange(6)}"
        tasks.append({"name": f"T{number}", "register": register, **task(random, results)})
        results.append(register)
    handlers = [{"name": "Handler", "command": "true"}]
    pyplay.write({f"w/{name}": "old\n" for name in FILES})
    for name in FILES:
        (pyplay.root / "w" / name).chmod(0o600)
    pyplay.write(
        {"site.yml": json.dumps([{"hosts": "a", "gather_facts": False, "tasks": tasks, "handlers": handlers}])}
    )

    (group,) = json.loads(pyplay("plan", *WORDS, "--json", "-o", "site.plan").out)["groups"]
    applied = pyplay("apply", "site.plan")
    changed = CHANGED.findall(applied.out)
    broken = [step["task"] for step in group["steps"] if step["task"] in changed and is_shown_as_no_change(step)]
    assert (applied.code, broken) == (0, []), pyplay("show", "site.plan", "-v").out + applied.out
