"""How often commands wait for a PostgreSQL ledger. `pytest -s` prints the numbers."""

import json
import os
import shutil
import sys

import pytest
from postgres import Relay, server
from pretended_hosts import pretend_hosts
from starts import PYPLAY, run_command

pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(sys.platform != "linux", reason="needs taskset"),
    pytest.mark.full,
]
APPLY = ("apply", "site.yml", "--auto-approve")


@pytest.fixture(scope="module")
def relay():
    with server() as url, Relay(url) as counting:
        yield counting


@pytest.fixture
def trips(pyplay, relay):
    """Run a command and return its round trips. Each worker makes some, so the command gets at most two cores."""
    cores = sorted(os.sched_getaffinity(0))
    limit = ["taskset", "-c", f"{cores[0]},{cores[1]}"] if len(cores) > 2 else []  # it prevents the fast start

    def count(*words, says):
        relay.trips.clear()
        environ = {**pyplay.environ, "PYPLAY_LEDGER_URL": relay.url}
        done = run_command([*limit, *PYPLAY, *words], cwd=pyplay.root, env=environ)
        assert (done.returncode, says in done.stdout) == (0, True), done
        return len(relay.trips)

    return count


def new_site(pyplay, hosts, files, more=(), **keywords):
    workspace = os.urandom(4).hex()
    pyplay.environ["PYPLAY_WORKSPACE"] = workspace
    pretend_hosts(pyplay, hosts)
    path = f"{pyplay.root}/{workspace}-{{{{ inventory_hostname }}}}"
    tasks = [
        {"name": f"File {n}", "copy": {"dest": f"{path}-{n}", "content": "{{ release | default(1) }}"}, **keywords}
        for n in range(files)
    ]
    handlers = [{"name": "Reload", "debug": {}}]
    play = {
        "hosts": "all",
        "gather_facts": False,
        "vars": {"path": path},
        "tasks": [*tasks, *more],
        "handlers": handlers,
    }
    pyplay.write({"site.yml": json.dumps([play])})


@pytest.mark.parametrize(("keywords", "most"), [({}, (3, 4)), ({"notify": "Reload"}, (4, 5))], ids=["plain", "notify"])
def test_one_more_changing_task(pyplay, trips, keywords, most):
    counts = []
    for files in (1, 2, 8):  # the first apply also creates the tables
        new_site(pyplay, 1, files, **keywords)
        counts.append((trips(*APPLY, says=f"{files} created"), trips(*APPLY, "-erelease=2", says=f"{files} updated")))
    creating, updating = ((many - few) // 6 for few, many in zip(counts[1], counts[2], strict=True))
    assert creating <= most[0]
    assert updating <= most[1]


def test_a_first_apply(pyplay, trips):
    new_site(pyplay, 1, 1)
    trips(*APPLY, says="1 created")  # creates the tables
    new_site(pyplay, 2, 20)
    count = trips(*APPLY, says="40 created")
    print(f"a first apply of 2 hosts with 20 files: {count}")  # noqa: T201
    assert count <= 200


def test_more_hosts_and_resources_cost_no_more_round_trips(pyplay, trips):
    more = [
        {"name": "Directory", "file": {"path": "{{ path }}", "state": "directory"}},
        {"name": "Archive", "unarchive": {"src": "a.tar", "dest": "{{ path }}"}},
        {"name": "Line", "lineinfile": {"path": "{{ path }}-lines", "line": "a", "create": True}},
        {"name": "Secret", "copy": {"dest": "{{ path }}-secret", "content": "hunter2-hunter2"}, "no_log": True},
        {"name": "Once", "command": "touch {{ path }}-once", "args": {"creates": "{{ path }}-once"}},
        {"name": "Always", "command": "true"},
    ]
    pyplay.write({"archived/a": "a"})
    shutil.make_archive(pyplay.root / "a", "tar", pyplay.root / "archived", "a")
    counts = []
    for hosts, files in ((2, 2), (12, 6)):
        new_site(pyplay, hosts, files, more)
        trips(*APPLY, says=" created")
        counts.append(
            {
                "plan": trips("plan", "site.yml", says="Plan for"),
                "plan with changes": trips("plan", "site.yml", "-erelease=2", says="to update"),
                "drift": trips("drift", says="No drift"),
                "unchanged apply": trips(*APPLY, says="Applied"),
            }
        )
    print(counts)  # noqa: T201
    small, large = counts
    assert {name: large[name] - small[name] for name in small if large[name] - small[name] > 8} == {}
