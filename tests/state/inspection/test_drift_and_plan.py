"""Without a reading, as after a plain run, drift reports what the next plan would repair.

Otherwise it says that it did not probe it; and it reports nothing else.

Every option of each module that works on plain files gets one task, in a directory of its own. Each kind of edit is
made in a fresh copy of those directories. Then the tasks that the plan would run are compared with those of the report.
"""

from __future__ import annotations

import asyncio
import base64
import json
import os
import pwd
import shutil
import subprocess
import tarfile
from contextlib import closing

import pytest
import yaml
from ledger_rows import ledger_at, report

from pyplay.base.dataclass import replace
from pyplay.language.playbook.action_table import all_traits, traits_of
from pyplay.ledger.drift import watched_attributes
from pyplay.ledger.model import Key
from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.ledger.writer import Writer
from pyplay.state.inspection.prober import is_read_in_full
from pyplay.state.inspection.readers import DriftReaders
from pyplay.state.inspection.state_reader import ComparedWith, StateReader

KEY, OTHER_KEY = (f"ssh-ed25519 {base64.b64encode(bytes(16) + tail).decode()} c" for tail in (b"one", b"two"))
TEXT = "first\nport=1\nlast\n"
FILE_OPTIONS = {"mode": "0640", "owner": str(os.getuid()), "group": str(os.getgid()), "unsafe_writes": True}
EDITOR_OPTIONS = {**FILE_OPTIONS, "backup": True, "validate": "true %s", "encoding": "utf-8"}
PLACES = {"insertafter": "^first", "insertbefore": "^last", "create": True, "state": "absent"}
# By module: the arguments of a plain task, and a value for each other option. `@` is the task's directory. A mapping
# holds all the arguments that go with the option.
MODULES = {
    "file": (
        {"path": "@/f", "mode": "0644"},
        {**FILE_OPTIONS, "state": {"path": "@/hard", "state": "hard", "src": "@/f", "force": True}, "follow": False,
         "src": {"path": "@/link", "state": "link", "src": "@/f"}, "force": True,
         "recurse": {"path": "@/t", "recurse": True, "mode": "u=rwX,go="},
         "modification_time": "202001010000.00", "modification_time_format": "%Y",
         "access_time": "preserve", "access_time_format": "%Y"},
    ),
    "copy": (
        {"dest": "@/f", "content": "port=2\n"},
        {**FILE_OPTIONS, "src": {"src": "tree/", "dest": "@/t/", "content": None}, "backup": True, "force": False,
         "remote_src": {"src": "@/s/", "dest": "@/t/", "content": None, "remote_src": True}, "validate": "true %s",
         "directory_mode": {"src": "tree", "dest": "@/t/", "content": None, "directory_mode": "0750"},
         "follow": {"src": "@/s/x", "content": None, "remote_src": True, "follow": True}, "local_follow": False,
         "decrypt": False},
    ),
    "assemble": (
        {"src": "@/s", "dest": "@/f"},
        {**FILE_OPTIONS, "remote_src": {"src": "tree", "remote_src": False}, "delimiter": "#", "regexp": "x",
         "ignore_hidden": True, "backup": True, "validate": "true %s", "decrypt": False},
    ),
    "lineinfile": (
        {"path": "@/f", "line": "port=2"},
        {**EDITOR_OPTIONS, **PLACES, "regexp": "^port=", "search_string": "port=",
         "firstmatch": {"regexp": "^port=", "firstmatch": True}, "backrefs": {"regexp": "^port=", "backrefs": True}},
    ),
    "blockinfile": (
        {"path": "@/f", "block": "b"},
        {**EDITOR_OPTIONS, **PLACES, "marker": "# {mark}", "marker_begin": "B", "marker_end": "E",
         "append_newline": {"append_newline": True, "insertafter": "^first"}, "prepend_newline": True},
    ),
    "replace": ({"path": "@/f", "regexp": "=1", "replace": "=2"}, {**EDITOR_OPTIONS, "after": "first", "before": "last"}),
    "authorized_key": (
        {"user": pwd.getpwuid(os.getuid()).pw_name, "key": KEY, "path": "@/t/x", "manage_dir": False},
        {"state": {"key": OTHER_KEY, "state": "absent"}, "manage_dir": True, "key_options": "no-pty", "exclusive": True,
         "comment": "c2", "validate_certs": False, "follow": True},
    ),
    "unarchive": (
        {"src": "@/a.tar", "dest": "@/t", "remote_src": True},
        {**FILE_OPTIONS, "copy": {"src": "a.tar", "remote_src": None, "copy": True}, "creates": "@/t/x",
         "exclude": ["y"], "include": ["x"], "extra_opts": ["--no-same-owner"], "list_files": True,
         "io_buffer_size": 512, "validate_certs": False, "decrypt": False},
    ),
}  # fmt: skip
# These need a file system or a kernel that supports them, a server, or a value that depends on the content.
UNTRIED = {"attributes", "selevel", "serole", "setype", "seuser", "checksum", "keep_newer"}


def managed_files(directory):
    return [path for path in (directory / "f", directory / "hard", *directory.glob("t/**/*")) if path.is_file()]


def rewrite(change):
    return lambda directory: [path.write_text(change(path.read_text())) for path in managed_files(directory)]


def copy_in_place(directory):
    for path in managed_files(directory):
        shutil.copy2(path, directory / "copy").replace(path)


EDITS = {
    "append": rewrite(lambda text: f"{text}port=1\n{OTHER_KEY}\n"),
    "chmod": lambda directory: [path.chmod(path.stat().st_mode ^ 0o006) for path in directory.glob("[ft]")]
    + [path.chmod(0o666) for path in directory.glob("t/*") if path.is_file()],
    "edit the source": lambda directory: (directory / "s/x").write_text("new\n"),
    "add a file": lambda directory: [(directory / name).write_text("new\n") for name in ("t/new", "s/new")],
    "delete": lambda directory: [path.unlink() for path in managed_files(directory)],
    "drop blank lines": rewrite(lambda text: text.replace("\n\n", "\n")),
    "revert": rewrite(lambda _: TEXT),
    "set the time": lambda directory: [os.utime(path, (1, 1)) for path in managed_files(directory)],
    "copy in place": copy_in_place,
}  # fmt: skip


def tasks_in(root):
    for module, (plain, options) in MODULES.items():
        for option, value in {"plain": {}, **options}.items():
            name = f"{module}-{option}"
            args = {**plain, **(value if isinstance(value, dict) else {option: value})}
            text = json.dumps({key: each for key, each in args.items() if each is not None})
            yield {"name": name, module: json.loads(text.replace("@", str(root / name))), "ignore_errors": True}


def options_of(pyplay, modules):
    documents = json.loads(pyplay("doc", "--json", *modules).out)
    return {name.rpartition(".")[2]: document["options"] for name, document in documents.items()}


@pytest.mark.long
def test_the_tables_follow_the_options_of_the_modules(pyplay):
    observed_options = {row.name: set(row.observed.split()) for row in all_traits() if row.observed}
    documented = options_of(pyplay, {*MODULES, *observed_options})
    for module, (plain, options) in MODULES.items():
        assert documented[module].keys() - UNTRIED <= {*plain, *options}, module
    for module, observed in observed_options.items():
        aliases = {alias for option in documented[module].values() for alias in option.get("aliases", ())}
        assert observed <= {*documented[module], *aliases}, module
        for option in documented[module].keys() - observed:
            assert not traits_of(module).is_observed({option: "x"}), (module, option)


@pytest.mark.parametrize(
    ("module", "args", "is_read"),
    [
        ("file", {"path": "/a", "mode": "0644", "recurse": True}, True),
        ("file", {"path": "/a", "access_time": "202001010000.00"}, False),
        ("file", {"path": "/a", "src": "/b", "state": "hard"}, False),
        ("authorized_key", {"user": "a", "key": KEY, "exclusive": False}, True),
        ("authorized_key", {"user": "a", "key": KEY, "exclusive": True}, False),
        ("unarchive", {"src": "/a.tar", "dest": "/a", "setype": "var_t"}, False),
        ("lineinfile", {"path": "/a", "line": "a", "an_option_to_come": "a"}, False),
        ("some.collection.lineinfile", {"path": "/a", "line": "a"}, False),
    ],
)
def test_only_listed_options_are_left_to_the_reading(module, args, is_read):
    assert is_read_in_full(module, args) is is_read


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize(
    "edits",
    [
        pytest.param(list(EDITS)[:3], id="several at once"),
        *(pytest.param([edit], id=edit) for edit in EDITS),
    ],
)
def test_drift_reports_what_the_plan_would_repair(pyplay, edits):
    root = pyplay.root / "d"
    tasks = list(tasks_in(root))
    playbook = yaml.safe_dump([{"hosts": "all", "gather_facts": False, "tasks": tasks}])
    pyplay.write({"site.yml": playbook, "tree/x": "x\n", "tree/y": "y\n"})
    with tarfile.open(pyplay.root / "a.tar", "w") as archive:
        for name in "xy":
            archive.add(pyplay.root / "tree" / name, name)
    for task in tasks:
        pyplay.write({f"d/{task['name']}/{name}": TEXT for name in ("f", "t/z", "s/x")})
        shutil.copy(pyplay.root / "a.tar", root / task["name"])
    words = "-i", "a,", "-c", "local"
    applied = pyplay(*words, "site.yml", PYPLAY_LEDGER="always")
    assert (applied.code, "ignored=0" in applied.out) == (0, True), applied.out + applied.err
    clean = pyplay("drift", *words, "--json")
    assert json.loads(clean.out)["totals"]["drifted"] == 0, clean.out

    for directory in root.iterdir():
        for edit in edits:
            EDITS[edit](directory)
    report = json.loads(pyplay("drift", *words, "--json").out)["hosts"]["localhost"]
    drifted, not_probed = (
        {task for each in report[part] for task in each["tasks"]} for part in ("drifted", "not_probed")
    )
    steps = json.loads(pyplay("plan", *words, "site.yml", "--json").out)["groups"][0]["steps"]
    repaired, failing = ({step["task"] for step in steps if step["verdict"] == each} for each in ("change", "failure"))

    assert {step["verdict"] for step in steps} <= {"none", "change", "failure"}
    assert repaired
    assert repaired - drifted - not_probed == set()
    assert drifted - repaired - failing == set()


CHECKOUT = {"repo": "@/../origin", "dest": "@/c"}
MOUNT = {"path": "@/m", "src": "tmpfs", "fstype": "tmpfs", "fstab": "@/f"}
SYSCTL = {"name": "a.b", "value": "1", "sysctl_file": "@/f", "reload": False}
# A task, a command that edits its directory, and the part of the report that then has the task, if any.
STATES = [
    ({"git": CHECKOUT}, "git -C c reset --hard HEAD~", "drifted"),
    ({"git": CHECKOUT}, "touch c/untracked", None),
    ({"git": {**CHECKOUT, "update": False}}, "git -C c reset --hard HEAD~; echo x > c/f", None),
    ({"git": {**CHECKOUT, "update": False}}, "rm -rf c", "drifted"),
    ({"git": {**CHECKOUT, "archive": "@/a.tar"}}, "rm a.tar", "not_probed"),
    ({"mount": {**MOUNT, "state": "present"}}, "sed -i s/defaults/ro/ f", "drifted"),
    ({"mount": {**MOUNT, "state": "unmounted"}}, "echo tmpfs $PWD/m tmpfs defaults 0 0 > f", None),
    ({"mount": {**MOUNT, "state": "absent_from_fstab"}}, "echo tmpfs $PWD/m tmpfs defaults 0 0 > f", "drifted"),
    ({"sysctl": SYSCTL}, "echo a.b=2 > f", "drifted"),
    ({"sysctl": SYSCTL}, "echo c.d=2 >> f", None),
    # The task now names a resource that has no entry.
    ({"authorized_key": {**MODULES["authorized_key"][0], "path": "@/f", "key": "file://@/keys"}}, f"echo {OTHER_KEY} >> keys", "drifted"),
]  # fmt: skip


@pytest.mark.long
@pytest.mark.full
@pytest.mark.skipif(not shutil.which("git"), reason="git is not installed")
def test_drift_of_checkouts_mounts_and_settings(pyplay):
    def shell(directory, line):
        subprocess.run(
            ["sh", "-ec", line], cwd=pyplay.root / directory, env=pyplay.environ, check=True, capture_output=True
        )

    tasks = [
        {"name": str(number), **json.loads(json.dumps(task).replace("@", f"{pyplay.root}/{number}"))}
        for number, (task, _, _) in enumerate(STATES)
    ]
    pyplay.write({f"{task['name']}/{name}": text for task in tasks for name, text in (("f", ""), ("keys", KEY + "\n"))})
    pyplay.write({"site.yml": json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]), "origin/f": ""})
    commit = "git -c user.name=a -c user.email=a@b commit --allow-empty -m m"
    shell("origin", f"git init; git add f; {commit}; {commit}")
    words = "-i", "a,", "-c", "local"
    applied = pyplay(*words, "site.yml", PYPLAY_LEDGER="always")
    assert applied.code == 0, applied
    for number, (_, edit, _) in enumerate(STATES):
        shell(str(number), edit)
    report = json.loads(pyplay("drift", *words, "--json").out)["hosts"]["localhost"]
    parts = {task: part for part in ("drifted", "not_probed") for each in report[part] for task in each["tasks"]}
    assert [parts.get(task["name"]) for task in tasks] == [part for _, _, part in STATES]
    steps = json.loads(pyplay("plan", *words, "site.yml", "--json").out)["groups"][0]["steps"]
    assert {step["task"] for step in steps if step["verdict"] != "none"} == parts.keys()


@pytest.mark.parametrize(
    ("kind", "args", "watched"),
    [
        ("user", {}, ()),
        ("user", {"password_expire_max": 90}, ("password_expire_max",)),
        ("user", {"expires": -1}, ("expires",)),
        ("service", {"state": "started"}, ("state",)),
        ("service", {"masked": False}, ("masked",)),
        ("mount", {"state": "present"}, ("in_fstab",)),
        ("mount", {"state": "ephemeral"}, ("mounted",)),
        ("mount", {"state": "mounted"}, ("in_fstab", "mounted")),
    ],
)
def test_only_what_a_task_sets_is_watched(kind, args, watched):
    names = {
        "user": ("expires", "password_expire_max", "password_expire_min", "password_expire_warn", "shell"),
        "service": ("state", "enabled", "masked"),
        "mount": ("in_fstab", "mounted"),
    }[kind]
    state = dict.fromkeys(names, 1)
    resource = Resource(id=ResourceId(kind, "x"), change=Change.NONE, before=state, after=state)
    assert watched_attributes(resource, kind, args, edits=False) == watched


def test_packages_from_a_requirements_file_are_not_probed(tmp_path):
    key = Key("web1", "python_package", "/srv/env#six")
    installed = report("Install", None, {"version": "1"}, key)
    with closing(ledger_at(tmp_path / "ledger.db")) as ledger:
        Writer(ledger, "run").write([replace(installed, claim=replace(installed.claim, module="pip", implied=True))])
        reader = StateReader(ledger, "web1", ComparedWith.READINGS)
        assert asyncio.run(DriftReaders(ledger, None, ["web1"]).run(reader, ["web1"], None)).unprobed.keys() == {key}
