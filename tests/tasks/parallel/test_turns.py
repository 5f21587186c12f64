"""Which earlier items an item of a parallel loop waits for."""

import pytest

from pyplay.base.diagnostics.model import Origin
from pyplay.language.playbook.model import Task
from pyplay.tasks.parallel.items import Turns

FREE, IN_TURN, AFTER_FIRST = [[], [], []], [[], [0], [1]], [[], [0], [0]]


def waits(action, args, machines="mmm", *, finishes=False):
    """Return the positions that each of the items a, b and c waits for. In `args`, `@` stands for the item."""
    full_name = action if "." in action else f"ansible.builtin.{action}"
    task = Task(id=1, play_id=1, action=action, resolved_action=full_name, origin=Origin("site.yml"))
    turns = Turns(lambda _: finishes)
    rendered = ({name: value.replace("@", item) for name, value in args.items()} for item in "abc")
    return [sorted(turns.add(position, machines[position], task, each)) for position, each in enumerate(rendered)]


@pytest.mark.parametrize(
    ("action", "args", "expected"),
    [
        ("command", {"_raw_params": "sleep 1"}, FREE),
        ("command", {"chdir": "/srv/app", "creates": "@.done"}, FREE),
        ("command", {"chdir": "/srv/@", "creates": "done"}, FREE),
        ("command", {"creates": "/srv/done"}, IN_TURN),
        ("uri", {"url": "http://localhost/@"}, FREE),
        ("get_url", {"url": "http://localhost/@", "dest": "/srv/files/@"}, FREE),
        ("copy", {"content": "x", "dest": "~/@"}, FREE),
        ("copy", {"content": "@", "dest": "~/one"}, IN_TURN),
        ("lineinfile", {"path": "/etc/one", "line": "@"}, IN_TURN),
        ("lineinfile", {"path": "/etc/@/../one", "line": "@"}, IN_TURN),
        ("lineinfile", {"path": "/etc/@", "line": "x"}, FREE),
        ("git", {"repo": "r", "dest": "/srv/@"}, FREE),
        ("git", {"repo": "r", "dest": "/srv/clones/@"}, AFTER_FIRST),
        ("apt", {"name": "@"}, IN_TURN),
        ("package", {"name": "@"}, IN_TURN),
        ("user", {"name": "@"}, IN_TURN),
        ("cron", {"name": "@"}, IN_TURN),
        ("service", {"name": "@"}, FREE),
        ("service", {"name": "one"}, IN_TURN),
        ("reboot", {}, IN_TURN),
        ("fetch", {"src": "/etc/@", "dest": "here/", "flat": "yes"}, FREE),
        ("fetch", {"src": "/etc/@", "dest": "here", "flat": "yes"}, IN_TURN),
        ("community.general.zypper", {"name": "@"}, IN_TURN),
        ("community.general.ini_file", {"path": "/etc/one", "option": "@"}, IN_TURN),
        ("amazon.aws.s3_bucket", {"name": "@"}, FREE),
    ],
)
def test_items_that_share_something_take_turns(action, args, expected):
    assert waits(action, args) == expected


def test_each_machine_has_its_own_turns():
    assert waits("apt", {"name": "@"}, machines="mnm") == [[], [], [0]]


def test_a_module_that_must_finish_takes_turns():
    assert waits("own.tools.install", {"name": "@"}, finishes=True) == IN_TURN
