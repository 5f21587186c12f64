"""List the public surface of the pyplay that this Python imports.

    RELEASED_PYTHON tests/support/public_surface.py > tests/compatibility/surface/VERSION.txt

Each line is `SUBJECT: NAME NAME …`. The file of a release never changes; this script follows the code when it moves.
The argument `runs` lists only exit codes and JSON keys. `names` lists the rest, and what a Python module merely imports.
"""

from __future__ import annotations

import importlib
import inspect
import itertools
import json
import pkgutil
import sys
import tempfile
from dataclasses import fields, is_dataclass
from enum import Enum
from pathlib import Path
from typing import get_args, get_type_hints

import click
from stored_data import StoredData

import pyplay.api
from pyplay.base.config.catalogue import BASE_SETTINGS
from pyplay.base.config.plugin_settings import PLUGIN_OPTIONS
from pyplay.base.config.settings import Settings
from pyplay.cli.names import ANSIBLE_NAMES, COMMANDS
from pyplay.playset.application import Application
from pyplay.playset.rollout import state
from pyplay.playset.sync.store import _FORMAT as PLAYSET_FORMAT
from pyplay.plugins.adapters.user_plugins import UserPlugins
from pyplay.plugins.loading.importer import shim_names
from pyplay.state.plan.file import archive
from pyplay.state.plan.model.records import RECORDS, stored_fields

_FILES = {
    "runs/fails.yml": "- {hosts: localhost, gather_facts: false, tasks: [debug: , fail: ]}\n",
    "runs/works.yml": "- {hosts: localhost, gather_facts: false, tasks: [command: echo]}\n",
    "runs/broken.yml": "- {hosts: localhost, taks: []}\n",
}
_RUNS = (  # in order, on the data of the first release
    ("runs", "works.yml"),
    ("runs", "fails.yml"),
    ("runs", "broken.yml"),
    ("runs", "missing.yml"),
    ("runs", "works.yml --no-such-option"),
    ("runs", "adhoc all -i 127.0.0.1:1, -m ping"),
    ("runs", "ANSIBLE_STDOUT_CALLBACK=json works.yml"),
    ("runs", "ANSIBLE_STDOUT_CALLBACK=jsonl works.yml"),
    ("runs", "doc --json copy"),
    ("runs", "config dump --format json --only-changed"),
    ("runs", "explain localhost ansible_connection --json"),
    ("runs", "doctor works.yml"),
    ("runs", "doctor broken.yml"),
    ("runs", "runs list --json"),
    ("runs", "runs show last --json"),
    ("runs", "runs diff last last~1 --json"),
    ("runs", "runs changes --host localhost --json"),
    ("runs", "resume no-such-run"),
    ("site", "inventory --list"),
    ("site", "inventory --host web1"),
    ("site", "graph site.yml -e port=81 --format json"),
    ("site", "show change.plan --json"),
    ("site", "plan site.yml -e port=81 --prune --json --exit-code"),
    ("site", "plan site.yml -e port=81 --json --diff"),
    ("site", "ledger list --json"),
    ("site", "ledger show */motd --json"),
    ("site", "runs applied --json"),
    ("site", "adhoc web -m file -a {'path':'/media/host/app','mode':'0700'}"),
    ("site", "drift --json"),
    ("site", "apply change.plan"),
    ("site", "undo no-such-run --auto-approve"),
    ("fleet", "playset status --json"),
    ("fleet", "playset plan --json"),
    ("fleet", "playset render --json"),
    ("fleet", "playset sync --json"),
    ("fleet", "playset history --json"),
    ("client", "galaxy collection list -p installed --format json"),
)


def commands():
    yield "programs", ANSIBLE_NAMES
    for name, module in COMMANDS.items():
        yield from _command(name, importlib.import_module(module).command)


def _command(name, command):
    names = ["exists"]
    for parameter in command.params:
        if isinstance(parameter, click.Option):
            suffix = "" if parameter.is_flag or parameter.count else "="
            for flag in (*parameter.opts, *parameter.secondary_opts):
                names += [flag + suffix, *(f"{flag}={choice}" for choice in getattr(parameter.type, "choices", ()))]
    yield f"command {name}", names
    for word, subcommand in getattr(command, "commands", {}).items():
        yield from _command(f"{name} {word}", subcommand)


def settings():
    rows = [*BASE_SETTINGS, *(row for option in PLUGIN_OPTIONS for row in option.rows)]
    yield "environment", [name for row in rows for name in row.env]
    for row in rows:
        for section, key in row.ini:
            yield f"section {section}", [key, *(f"{key}={choice}" for choice in row.choices or ())]


def api():
    members = {name: getattr(pyplay.api, name) for name in pyplay.api.__all__}
    yield from _members("api", members, imported=False)
    for name, member in members.items():
        hints = get_type_hints(member)
        options = get_type_hints(get_args(hints.pop("options"))[0]) if "options" in hints else ()
        yield f"api.{name}", {*hints, *options} - {"return"}


def formats():
    """Yield the fields of what is stored as records, under the number of its format."""
    for tag, kind in RECORDS.items():
        yield f"format plan {archive.FORMAT_VERSION}", [f"{tag}.{name}" for name in _stored_names(kind)]
    for kind in (
        Application,
        *map(vars(state).get, ["Deployment", "Health", "Job", "Member", "Override", "Phase", "Rollout"]),
    ):
        yield f"format playset {PLAYSET_FORMAT}", [f"{kind.__name__}.{name}" for name in _fields(kind)]


def _fields(kind):
    if issubclass(kind, Enum):
        return [member.value for member in kind]
    return [field.name for field in fields(kind) if field.init] if is_dataclass(kind) else kind._fields


def _stored_names(kind):
    return [stored for _, stored, _ in stored_fields(kind)] if is_dataclass(kind) else _fields(kind)


def python_names(*, imported):
    importer = UserPlugins(Settings()).plugin_env().importer
    for name in shim_names():
        yield from _members(f"plugins {name}", vars(importer.module(name)), imported=imported)
    remote = Path(pyplay.__file__).with_name("remote")
    sys.path.insert(0, str(remote))
    utilities = pkgutil.walk_packages([str(remote / "ansible" / "module_utils")], "ansible.module_utils.")
    for name in ("pyplay.remote.module_utils.module", *(module.name for module in utilities)):
        if not name.endswith(".selinux"):  # it imports only on a machine with SELinux
            yield from _members(f"modules {name}", vars(importlib.import_module(name)), imported=imported)


def _members(subject, members, *, imported):
    def is_ours(value):
        return not inspect.ismodule(value) and str(getattr(value, "__module__", "pyplay")).startswith(
            ("pyplay", "ansible")
        )

    if ".moves" in subject and not imported:  # the standard library's names, which depend on the Python
        members = {}
    public = {name: value for name, value in members.items() if name[0] != "_" and name != "TYPE_CHECKING"}
    offered = {name: value for name, value in public.items() if imported or is_ours(value)}
    yield subject, ["exists", *offered]
    for name, value in offered.items():
        if inspect.isclass(value) and (imported or not name.endswith("Dumper")):
            bases = [base for base in value.__mro__ if imported or is_ours(base)]
            yield f"{subject}.{name}", [member for base in bases for member in vars(base) if member[0] != "_"]


def outputs():
    """Yield the exit code and the JSON keys of each of `_RUNS`."""
    with tempfile.TemporaryDirectory() as directory:
        data = StoredData.unpacked("0.1.0", Path(directory))
        for name, text in _FILES.items():
            data.write(name, text)
        for project, line in _RUNS:
            words = line.replace("'", '"').split()
            environ = dict([words.pop(0).split("=")]) if "=" in words[0] else {}
            done = data.attempt(project, *words, **environ)
            keys = [key for document in _documents(done.stdout) for key in _keys(document)]
            yield f"run {line}", [f"exit={done.returncode}", *keys]


def _documents(text):
    decoder = json.JSONDecoder()
    while (text := text.lstrip()).startswith(("{", "[")):
        document, end = decoder.raw_decode(text)
        yield document
        text = text[end:]


def _keys(value, path=""):
    if isinstance(value, list):
        for item in value:
            yield from _keys(item, path)
    elif isinstance(value, dict):
        for key, member in value.items():
            yield f"{path}.{key}".replace(" ", "_")
            yield from _keys(member, f"{path}.{key}")


def parse(text):
    """Return the names of each subject."""
    surface = {}
    for line in text.splitlines():
        subject, _, names = line.rpartition(": ")
        surface.setdefault(subject, set()).update(names.split())
    return surface


if __name__ == "__main__":
    part, surface = "".join(sys.argv[1:]), {}
    parts = [] if part == "runs" else [commands(), settings(), api(), formats(), python_names(imported=part == "names")]
    for subject, names in itertools.chain(*parts, () if part == "names" else outputs()):
        surface.setdefault(subject, set()).update(names)
    sys.stdout.writelines(
        f"{subject}: {' '.join(sorted(names))}\n" for subject, names in sorted(surface.items()) if names
    )
