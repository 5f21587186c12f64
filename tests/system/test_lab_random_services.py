"""An apply leaves services as a plain run does, and an undo names each service that it leaves different.

A service copies its configuration when it starts or reloads, so its state shows what it runs with.
"""

import json
import random
import re

import pytest
from seeds import seeds

pytestmark = pytest.mark.lab

HOST = "h3"
NAMES = [f"drawn{number}" for number in range(8)]
# systemd refuses a sixth start within ten seconds, and each change of the package starts the service.
NO_START_LIMIT = """mkdir /etc/systemd/system/demo.service.d
printf '[Unit]\\nStartLimitIntervalSec=0\\n' >/etc/systemd/system/demo.service.d/limit.conf
"""
UNIT = """[Unit]
StartLimitIntervalSec=0
[Service]
Type=oneshot
RemainAfterExit=yes
RuntimeDirectory=%N
ExecStart=cp /etc/%N.conf /run/%N/loaded
ExecReload=cp /etc/%N.conf /run/%N/loaded
[Install]
WantedBy=multi-user.target
"""
CLEAN = "systemctl stop 'drawn*'; find /etc /run -name 'drawn?*' -prune -exec rm -r {} +; systemctl daemon-reload"
STATE = f"""exec 2>/dev/null; for name in {" ".join(NAMES)}; do
echo $(systemctl is-active $name; systemctl is-enabled $name; cat /etc/$name.conf /run/$name/loaded
md5sum /etc/systemd/system/$name.service); done"""


@pytest.fixture(autouse=True)
def _remove_services(lab):
    yield
    lab.exec(HOST, CLEAN)


def draw(rng, name):
    """Return a script that prepares the service `name`, and the tasks that change it."""
    unit, conf = f"/etc/systemd/system/{name}.service", f"/etc/{name}.conf"
    module, exists = rng.choice(["service", "systemd_service"]), rng.random() < 0.7
    script = [f"echo '{UNIT}' >{unit}", f"echo old >{conf}"]
    script += [f"systemctl {verb} {name}" for verb in ("start", "enable") if rng.random() < 0.6]
    tasks = []
    if not exists or rng.random() < 0.3:
        tasks += [{"copy": {"dest": unit, "content": UNIT}}, {"systemd_service": {"daemon_reload": True}}]
    if not exists or rng.random() < 0.6:
        write = {"copy": {"dest": conf, "content": "new\n"}, "register": "conf"}
        restart = {module: {"name": name, "state": rng.choice(["restarted", "reloaded"])}, "when": "conf is changed"}
        tasks += rng.choice([[write], [write, restart], [write | {"notify": name}]])
    if exists and rng.random() < 0.3:
        tasks.insert(0, {module: {"name": name, "state": "stopped"}})
    state, enabled = {"state": rng.choice(["started", "started", "stopped"])}, {"enabled": rng.random() < 0.6}
    command = {"command": f"systemctl {rng.choice(['start', 'stop', 'enable', 'disable'])} {name}"}
    choices = [{module: {"name": name} | options} for options in (state, enabled, state | enabled)]
    tasks += rng.sample([*choices, command | {"changed_when": rng.random() < 0.5}], rng.randint(1, 2))
    return "\n".join(script if exists else []), [{"name": name} | task for task in tasks]


@pytest.mark.parametrize("seed", seeds([0], fresh=10))
def test_an_undo_names_each_service_that_it_leaves_different(lab, seed):
    def state():
        return dict(zip(NAMES, lab.exec(HOST, STATE).splitlines(), strict=True))

    def deploy(*command):
        lab.exec(HOST, "\n".join(["set -e", CLEAN, *scripts]), check=True)
        before, done = state(), lab.pyplay(*command, "site.yml", *inventory)
        assert done.code == 0, done.out + done.err
        return before, state()

    rng, inventory = random.Random(seed), ("-i", lab.inventory("root", hosts=HOST))
    scripts, parts = zip(*(draw(rng, name) for name in NAMES), strict=True)
    handlers = [{"name": name, "service": {"name": name, "state": "restarted"}} for name in NAMES]
    tasks = [task for part in parts for task in part]
    lab.write("site.yml", json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks, "handlers": handlers}]))

    before, ran = deploy()
    assert deploy("apply", "--auto-approve") == (before, ran)
    undone = lab.pyplay("undo", "last", "--auto-approve", "--run-handlers", *inventory)
    preview, _, rest = undone.out.partition("\nUndo: ")
    summary = "\n".join(line for line in rest.splitlines() if not line.startswith("Ran the handler"))
    for name in NAMES:
        if f"Ran the handler {name}" in rest:  # a restart also starts a stopped service
            before[name] = re.sub(r"^inactive (\w+) old", r"active \1 old old", before[name])
    differing = {name: (before[name], after) for name, after in state().items() if after != before[name]}
    unnamed = [name for name in differing if name not in preview or name not in summary]
    assert not unnamed, f"{differing}\n{undone.out}{undone.err}"
    without_unit = [name for name, (_, after) in differing.items() if after == "active new"]
    assert all(f"systemctl stop {name}" in preview for name in without_unit), undone.out


@pytest.mark.full
@pytest.mark.parametrize(("last_state", "code", "loaded"), [("stopped", 0, "old"), ("started", 2, "new")])
def test_a_service_that_was_stopped_for_an_edit_gets_its_old_file_or_is_named(lab, last_state, code, loaded):
    script = f"echo '{UNIT}' >/etc/systemd/system/drawn0.service; echo old >/etc/drawn0.conf; systemctl start drawn0"
    lab.exec(HOST, script, check=True)
    tasks = [
        {"service": {"name": "drawn0", "state": "stopped"}},
        {"copy": {"dest": "/etc/drawn0.conf", "content": "new"}},
        {"name": "Last", "service": {"name": "drawn0", "state": last_state}},
    ]
    lab.write("site.yml", json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]))
    words = "--auto-approve", "-i", lab.inventory("root", hosts=HOST)
    lab.pyplay("apply", "site.yml", *words)
    undone = lab.pyplay("undo", "last", *words)
    assert (undone.code, lab.exec(HOST, "cat /run/drawn0/loaded").strip()) == (code, loaded), undone.out
    assert (f"Not undone on {HOST}: the task 'Last'." in undone.out) == bool(code)


@pytest.mark.full
def test_a_service_that_runs_without_its_unit_is_owed_until_it_has_stopped(lab):
    def apply(*tasks):
        lab.write("site.yml", json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]))
        done = lab.pyplay("apply", "site.yml", "--prune", "--auto-approve", *inventory)
        assert done.code == 0, done.out + done.err
        return json.loads(lab.pyplay("status", "site.yml", "--json", *inventory).out)["rows"][0]["owed"]

    inventory = "-i", lab.inventory("root", hosts=HOST)
    assert apply({"copy": {"dest": "/etc/systemd/system/drawn0.service", "content": UNIT}}) == []
    lab.exec(HOST, "touch /etc/drawn0.conf; systemctl daemon-reload; systemctl start drawn0", check=True)
    assert (
        apply()
        == apply()
        == ["the service drawn0.service is still running, but its unit file was removed; stop the service manually"]
    )
    lab.exec(HOST, "systemctl stop drawn0", check=True)
    assert apply() == []


@pytest.mark.full
@pytest.mark.parametrize(("is_started_by_task", "code"), [(True, 0), (False, 2)])
def test_the_undo_of_a_first_deployment_gives_up_the_restart_of_its_service(lab, is_started_by_task, code):
    lab.exec(HOST, "touch /etc/drawn0.conf", check=True)
    tasks = [
        {"copy": {"dest": "/etc/systemd/system/drawn0.service", "content": UNIT}, "notify": "Restart"},
        {"service": {"name": "drawn0", "state": "started"}, "when": is_started_by_task},
    ]
    handlers = [{"name": "Restart", "service": {"name": "drawn0", "state": "restarted"}}]
    lab.write("site.yml", json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks, "handlers": handlers}]))
    inventory = "-i", lab.inventory("root", hosts=HOST)
    lab.pyplay("apply", "site.yml", "--auto-approve", *inventory)
    undone = lab.pyplay("undo", "last", "--run-handlers", "--auto-approve", *inventory)
    assert (undone.code, "will not be retried" in undone.err) == (code, True), undone.out + undone.err
    assert (status := lab.pyplay("status", "site.yml", "--exit-code", *inventory)).code == code, status.out


def draw_packages(rng):
    """Return the tasks of a project that may install `demo`, configure it and run it, beside other packages."""
    tasks = [{"name": "Base", "file": {"path": "/srv/base", "state": "directory"}}]
    tasks += [{"name": "Tools", "apt": {"name": rng.sample(["tree", "hello"], rng.randrange(3))}}]
    if rng.random() < 0.75:
        version = {"name": f"demo={rng.choice(['1.0', '2.0'])}", "allow_downgrade": True}
        conf = {"dest": "/etc/demo.local", "content": rng.choice("ab")}
        tasks += [
            {"name": "Package", "apt": version, "notify": rng.choice(["Restart", "Check"])},
            {"name": "Configuration", "copy": conf, "notify": "Check"},
            {"name": "Service", "service": {"name": "demo", "state": "started"}},
        ]
    return tasks


@pytest.mark.full
@pytest.mark.parametrize("seed", seeds([0, 80002, 5130003], fresh=10))
def test_the_earlier_project_leaves_the_earlier_packages_after_an_undo(lab, seed):
    def apply(tasks, *words, code=0):
        play = {"hosts": "all", "gather_facts": False, "tasks": tasks, "handlers": handlers}
        lab.write("site.yml", json.dumps([play]))
        done = lab.pyplay("apply", "site.yml", "--auto-approve", *words, *inventory)
        assert done.code == code, done.out + done.err
        return lab.exec(HOST, "dpkg -l | grep ^ii; cat /etc/demo.local; systemctl is-active demo; true")

    lab("reset", HOST)
    lab.exec(HOST, NO_START_LIMIT, check=True)
    rng, inventory = random.Random(seed), ("-i", lab.inventory("root", hosts=HOST))
    handlers = [
        {"name": "Check", "command": "demo", "notify": "Restart"},
        {"name": "Restart", "service": {"name": "demo", "state": "restarted"}},
    ]
    earlier, later = draw_packages(rng), draw_packages(rng)
    prunes_demo = len(later) < len(earlier)  # its handler then fails, and so does the prune
    before, between = apply(earlier), apply(later, "--prune", code=2 if prunes_demo else 0)
    undone = lab.pyplay("undo", "last", "--auto-approve", "--run-handlers", *inventory)
    assert undone.code == (5 if between == before else 0), undone.out + undone.err
    assert (status := lab.pyplay("status", "site.yml", "--exit-code", *inventory)).code == 0, status.out + undone.out
    assert apply(earlier) == before
    assert (status := lab.pyplay("status", "site.yml", "--exit-code", *inventory)).code == 0, status.out
    assert (drift := lab.pyplay("drift", *inventory)).code == 0, drift.out
