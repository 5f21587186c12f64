"""After any edit of a project, `apply --prune` and `undo last` leave the host as it was, except where the plan said so.

The ledger then watches and owns what it did before, however the edit has renamed the tasks.
An apply of the earlier project then leaves the earlier host, without drift and with a status that is no problem.

The host is a directory. Its service is a handler that copies the directory, as a daemon reads its configuration. Its
firewall is a command that loads the rules if they have changed.

A second generator draws a fleet: several plays with `serial` and failure limits, on hosts that fail at random steps.
"""

import json
import os
import random
import re
from contextlib import closing

import pytest
from drawn_tasks import KINDS, THEIRS, draw, draw_renames, edited, pack, state_of, task
from ledger_rows import ledger_at
from seeds import seeds

LOAD = {"name": "Load", "shell": "cd $HOME/..; cat host/rules* >loaded", "when": "rules is changed"}
NAMED = re.compile(r"^ +[-~+/]+ (?:path|archive) (\S+?),? .*\n(?: {8}.*\n)*? {8}.*cannot be undone", re.MULTILINE)


def draw_lasting(rng):
    """Return more tasks for the earlier and the later project: rules to load, and releases that overwrite others."""
    earlier, later = {}, {}
    for kind in ("rules", "release"):
        first, second = draw(rng), draw(rng)
        edit = rng.choice(["none", "none", "add", "delete", "items", "value", "value"])
        if edit not in ("none", "add"):
            earlier[kind] = first
        if edit not in ("none", "delete"):
            later[kind] = second if edit == "add" else first | {edit: second[edit]}
    return earlier, later


def project(tasks, renames):
    """Return the files of a play whose role imports `tasks`."""
    if "order" in renames:
        tasks = {name: options | {"items": options["items"][::-1]} for name, options in tasks.items()}
    named = [{"name": name} | task(name.split()[0], **options) for name, options in tasks.items()]
    named += [LOAD] if "rules" in tasks else []
    file = "moved.yml" if "file" in renames else "steps.yml"
    play = {
        "name": "Renamed" if "play" in renames else "Site",
        "hosts": "localhost",
        "gather_facts": False,
        "roles": [{"role": "app", "workers": 2 if "parameter" in renames else 1}],
        "handlers": [{"name": "Restart", "shell": "cd {{ playbook_dir }}; rm -rf running; cp -a host running"}],
    }
    files = {"site.yml": [play], "roles/app/tasks/main.yml": [{"import_tasks": file}], f"roles/app/tasks/{file}": named}
    return {name: json.dumps(content) for name, content in files.items()}


def managed(root):
    """Return who owns each resource of the ledger, and what each task watches of it."""
    with closing(ledger_at(root / ".pyplay/ledger.db")) as ledger:
        entries = ledger.entries("localhost").values()
    return {
        str(entry.shown): (entry.ownership, {(claim.claimant, claim.present, claim.watched) for claim in entry.claims})
        for entry in entries
    }


@pytest.mark.full
@pytest.mark.parametrize("seed", seeds([*range(8), 850082, 850120, 9420025, 9420190], 200))
def test_an_undo_leaves_the_host_as_it_was(pyplay, seed):
    def run(tasks, *words, renames=()):
        pyplay.write(project(tasks, renames))
        done = pyplay(*words, "site.yml")
        assert done.code == (2 if "--prune" in words and "may rely on these lines" in done.out else 0), done
        return done.out

    rng, host = random.Random(seed), pyplay.root / "host"
    pyplay.write({f"host/{name}": text for name, text in THEIRS.items()} | {"tree/sub/a": "a", "tree/b": "b"})
    for number in range(3):
        (host / f"empty{number}").mkdir(0o710)
        pyplay.write({f"release{number}/main": "x" * number, f"release{number}/only{number}": ""})
    pack(pyplay.root)
    tasks = {kind: draw(rng) for kind in rng.sample(KINDS, 6)}
    more, more_later = draw_lasting(random.Random(f"lasting {seed}"))
    if rng.random() < 0.15:  # so that the apply finds some things right
        run(edited(rng, tasks))
    run(tasks | more, "apply", "--auto-approve")
    earlier = state_of(host)
    files = sorted(path for path in host.rglob("*") if path.is_file() and not path.is_symlink())
    files = [path for path in files if not path.relative_to(host).parts[0].startswith(("rules", "app"))]
    rng.choice(files).chmod(0o604)
    with rng.choice(files).open("a") as stream:
        stream.write("\nby hand\n")
    if os.geteuid() == 0:
        os.chown(rng.choice(files), 1, -1)

    before, managed_before = state_of(host), managed(pyplay.root)
    words = ("destroy",) if rng.random() < 0.15 else ("apply", "--prune", "--max-prune=0")
    renames = draw_renames(random.Random(f"renames {seed}"))
    said = run(edited(rng, tasks) | more_later, *words, "--auto-approve", renames=renames)
    between = state_of(host)
    undone = pyplay("undo", "last", "--auto-approve", "--run-handlers")
    pyplay.write({"output": said + undone.out + undone.err})  # for whoever looks into a failure

    after, marked = state_of(host), {path.removeprefix(f"{host}/") for path in NAMED.findall(said)}
    unpacked = tuple(name.rpartition("#")[2].partition(".")[0] for name in marked if "#" in name)
    differing = {name for name in before | after if before.get(name) != after.get(name)}
    assert {name for name in differing if not name.startswith(unpacked)} == {name for name in marked if "#" not in name}
    has_loaded = "changed:" in said.partition("TASK [app : Load]")[2].partition("\n\n")[0]
    assert undone.code == (2 if marked or has_loaded else 5 if between == before else 0)
    assert all(after.get(name) == state for name, state in between.items() if name.startswith(unpacked))
    assert all(name in undone.out for name in marked)
    if undone.code != 5:
        managed_after = managed(pyplay.root)
        staying = (*unpacked, *(name for name in marked if "#" not in name))
        for key in managed_before | managed_after:
            if not key.rpartition("#" if ":archive:" in key else f"{host}/")[2].startswith(staying):
                assert managed_after.get(key) == managed_before.get(key), key
    if after != between:
        assert state_of(pyplay.root / "running").items() >= after.items()
    if not undone.code:
        assert (status := pyplay("status", "-i", "localhost,", "--exit-code")).code == 0, status.out

    run(tasks | more, "apply", "--auto-approve")
    again, by_hand = state_of(host), {name for name in earlier if earlier[name] != before[name]}
    differing = {name for name in earlier | again if earlier.get(name) != again.get(name)}
    assert {name for name in differing - by_hand - marked if not name.startswith(unpacked)} == set()
    if "rules" in more:
        assert (pyplay.root / "loaded").read_text() == "".join(path.read_text() for path in sorted(host.glob("rules*")))
    assert (status := pyplay("status", "-i", "localhost,", "--exit-code")).code == 0, status.out
    assert (drift := pyplay("drift")).code == 0, drift.out


FLEET = ("a", "b", "c")
HERE, ME = "{{ playbook_dir }}", "{{ inventory_hostname }}"
LIMITS = ({}, {}, {"max_fail_percentage": 50}, {"max_fail_percentage": 10}, {"any_errors_fatal": True})


def step(name, play, then="true"):
    """Return a task that logs its outcome. It fails if the file `fail.NAME.PLAY.HOST` exists."""
    log = f"{play} {ME} >>events"
    script = f"if test -e fail.{name}.{play}.{ME}; then echo failed {log}; exit 1; fi; {then}; echo {name} {log}"
    return {"name": f"{name} {play}", "shell": f"cd {HERE}; {script}", "changed_when": False}


def draw_plays(rng):
    """Return the keywords of each play. At least one is a rolling play."""
    serials = [rng.choice([1, 2, [1, 2]]), *(rng.choice([0, 1, 2]) for _ in range(rng.randrange(3)))]
    rng.shuffle(serials)
    orders, patterns = ("inventory", "reverse_sorted"), ("all", "all", "!a")
    return [
        {"serial": serial, "order": rng.choice(orders), "hosts": rng.choice(patterns), **rng.choice(LIMITS)}
        for serial in serials
    ]


def fleet_play(number, keywords, version, parts):
    """Return a play whose service loads its files when it restarts. A rolling play drains each host for that."""
    configure = {"dest": f"{HERE}/host/{ME}.{number}.{{{{ item }}}}", "content": str(version)}
    load = f"cat host/{ME}.{number}.* >running/{ME}.{number}"
    play = {
        "name": f"Play {number}",
        "gather_facts": False,
        "tasks": [{"name": "Configure", "copy": configure, "loop": parts, "notify": f"restart {number}"}],
        "handlers": [step("restart", number, load)],
    }
    if keywords["serial"]:
        play |= {"pre_tasks": [step("out", number)], "post_tasks": [step("in", number)]}
    return play | keywords


def check_rollout(events, plays, drained):
    """Check the `events` of one command by the rules of a regular run, and update the `drained` hosts."""
    failed, taken_out = set(), set()
    for name, number, host in map(str.split, events):
        serial = plays[int(number)]["serial"]
        assert host not in failed, f"{host} continues after a failure"
        if name == "failed":
            failed.add(host)
        elif name == "out":
            drained.add((number, host))
            taken_out.add((number, host))
            size = max(serial) if isinstance(serial, list) else serial
            assert len({each for play, each in taken_out if play == number} - failed) <= size or failed
        elif name == "in":
            drained.discard((number, host))
            taken_out.discard((number, host))
        else:
            assert not serial or (number, host) in drained, f"{host} restarts while it is in service"


@pytest.mark.gate_cases("0")
@pytest.mark.parametrize("seed", seeds(range(8), 100))
def test_a_rolling_undo_leaves_the_fleet_as_it_was(pyplay, seed):
    def run(*words, failing=None):
        pyplay.write({"events": ""} | ({failing: ""} if failing else {}))
        done = pyplay(*words)
        events = (pyplay.root / "events").read_text().splitlines()
        with (pyplay.root / "output").open("a") as output:  # for whoever looks into a failure
            output.write(f"{words} {failing} {events}\n{done.out}{done.err}\n")
        check_rollout(events, plays, drained)
        if failing:
            (pyplay.root / failing).unlink()
        if any(event.startswith("failed") for event in events):
            assert done.code == 2
        return done.code

    def write(version, parts):
        written = [fleet_play(number, keywords, version, parts) for number, keywords in enumerate(plays)]
        pyplay.write({"site.yml": json.dumps(written)})

    def draw_failure():
        name = f"fail.{rng.choice(['out', 'restart', 'in'])}.{rng.randrange(len(plays))}.{rng.choice(FLEET)}"
        return rng.choice([None, name, name])

    def state():
        return state_of(pyplay.root / "host"), state_of(pyplay.root / "running")

    rng, drained = random.Random(f"fleet {seed}"), set()
    plays, inventory = draw_plays(rng), "".join(f"{host} ansible_connection=local\n" for host in FLEET)
    pyplay.write({"ansible.cfg": "[defaults]\ninventory = hosts\n", "hosts": inventory})
    pyplay.write({"host/.keep": "", "running/.keep": ""})
    write(1, ["main", "extra"])
    for words in rng.choice([[()], [("apply", "--auto-approve")], [(), ("apply", "--auto-approve")]]):
        assert run(*words, "site.yml") == 0
    before = state()

    write(2, rng.choice([["main"], ["main", "extra"], ["main", "new"]]))
    run("apply", "site.yml", "--prune", "--auto-approve", failing=draw_failure())
    undo = "undo", "last", "--auto-approve", "--run-pre-post-tasks"
    if run(*undo, failing=draw_failure()):
        assert run(*undo) == 0
    assert (state(), drained) == (before, set())
    rows = json.loads(pyplay("status", "--json").out)["rows"]
    assert not [row for row in rows if row["pending_handlers"]]
