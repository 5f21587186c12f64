"""Load every plugin of the ansible package that is a class, and print tables of how each compares.

    python -m benchmarks.plugins.kinds COLLECTIONS --core CORE.json --ours OURS.json

COLLECTIONS holds `ansible_collections`. The JSON files are what `observe` wrote for ansible-core and for pyplay.
"""

from __future__ import annotations

import argparse
import ast
import inspect
import json
import re
from collections import Counter, defaultdict
from pathlib import Path
from typing import TYPE_CHECKING

from benchmarks.plugins.verdicts import CORE_FAILS, DIFFERS, SAME, verdict

from pyplay.base.config.options import RunOptions
from pyplay.base.config.settings import Settings
from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.language.collections.finder import Collections
from pyplay.language.inventory.model import Inventory
from pyplay.language.playbook.action_table import traits_of
from pyplay.plugins.adapters.user_plugins import UserPlugins
from pyplay.plugins.api.ansible.playbook.play_context import PlayContext
from pyplay.plugins.api.ansible.plugins.action import ActionBase
from pyplay.plugins.api.ansible.plugins.shell import ShellBase
from pyplay.plugins.api.templar import PluginTemplar
from pyplay.plugins.callbacks.console import Console
from pyplay.plugins.callbacks.modules import register_modules
from pyplay.plugins.callbacks.run_access import RunAccess
from pyplay.plugins.loading.class_plugins import PLUGIN_FAILURES, PluginFile, describe_exception
from pyplay.plugins.tasks.action_call import ActionLoader
from pyplay.plugins.tasks.action_views import ConnectionView, TaskView
from pyplay.report.names import LOOKALIKES, has_builtin_reporter
from pyplay.report.output import Output
from pyplay.transport.connection.containers.registry import ENGINES
from pyplay.transport.connection.kinds import CORE_KINDS, CORE_METHODS, WINDOWS_COLLECTIONS
from pyplay.transport.connection.kinds import KINDS as CONNECTIONS

if TYPE_CHECKING:
    from collections.abc import Iterator

KINDS = ("action", "become", "cache", "callback", "connection", "inventory", "shell", "strategy", "vars",
         "cliconf", "httpapi", "netconf", "terminal")  # fmt: skip
FAR, UNTRIED, HANDED_OVER = "needs an account or a device", "not compared", "handed over"
STATES = (SAME, DIFFERS, CORE_FAILS, UNTRIED, FAR, "does not load", HANDED_OVER)
NEEDS_ACCOUNT_OR_DEVICE = re.compile(
    r"aws|azure|cisco|cloudscale|cloudstack|dellemc|google|hetzner|hrobot|infoblox|microsoft|openstack|vmware|vultr"
    r"|community\.dns|linode|loganalytics|online|scaleway|ovirt|opennebula|xen_orchestra|proxmox_qemu"
)
TASK_KEYWORDS = "ansible-core sends the task's arguments although the plugin removes them; `connection` is a short name"
REMARKS = {
    "community.general.shutdown": "the default message names pyplay",
    "community.general.splunk": TASK_KEYWORDS,
    "community.general.sumologic": TASK_KEYWORDS,
}
OWNERS = {
    "self": ActionBase, "_connection": ConnectionView, "_shell": ShellBase, "_loader": ActionLoader,
    "_play_context": PlayContext, "_task": TaskView, "_templar": PluginTemplar,
}  # fmt: skip


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("collections", type=Path)
    parser.add_argument("--core", type=Path, required=True)
    parser.add_argument("--ours", type=Path, required=True)
    options = parser.parse_args()
    collections = Collections([str(options.collections / "ansible_collections")])
    plugins = UserPlugins(Settings(), collections=collections, owns_process=True)
    run = RunAccess(
        settings=Settings(),
        options=RunOptions(),
        inventory=Inventory(),
        variables=None,
        playbooks=(),
        tasks={},
        mask=str,
    )
    register_modules(plugins, Console(Output(print, print), run.settings, print), run, {}, print)
    core, ours = (json.loads(path.read_text()) for path in (options.core, options.ours))
    verdicts = {name: verdict(core[name], ours.get(name, [])) for name in core}
    files = [file for kind in KINDS for file in plugins.classes.in_collections(kind)]
    states = {file: verdicts.get(f"{file.kind} {file.name}") or state(file, plugins) for file in files}
    actions = [
        file for file in files if file.kind == "action" and states[file][0] != HANDED_OVER and not is_built_in(file)
    ]
    print(*figures(states), "", *names(states), "", *members(actions), sep="\n")  # a command


def is_built_in(file: PluginFile) -> bool:
    """Whether pyplay uses an implementation of its own."""
    built_in = {
        "action": bool(traits_of(file.name).file),
        "become": file.name == "community.general.doas",
        "connection": file.name in ENGINES or file.name in CONNECTIONS,
        "callback": has_builtin_reporter(file.name) and file.name not in LOOKALIKES,
        "shell": True,
    }
    return built_in.get(file.kind, False)


def state(file: PluginFile, plugins: UserPlugins) -> tuple[str, str]:
    """Return the state of a plugin that was not run, and the reason for it."""
    is_for_windows = file.kind == "action" and file.name.startswith(WINDOWS_COLLECTIONS)
    if is_for_windows or file.name.rpartition(".")[2] in (*CORE_KINDS, *CORE_METHODS):
        return HANDED_OVER, ""
    try:
        if file.kind == "inventory":
            plugins.plugin_env().importer.import_module(file.module)
        else:
            plugins.classes.load(file)
    except PLUGIN_FAILURES as error:
        cause = error.__cause__ if isinstance(error, PlaybookError) else None
        return "does not load", re.split(r"; | \(|\n", describe_exception(cause or error))[0]
    return FAR if NEEDS_ACCOUNT_OR_DEVICE.search(file.name) else UNTRIED, ""


def figures(states: dict[PluginFile, tuple[str, str]]) -> Iterator[str]:
    yield f"| kind | plugins | {' | '.join(STATES)} |"
    yield "|---" * (2 + len(STATES)) + "|"
    for kind in (*KINDS, "all"):
        counts = Counter(word for file, (word, _) in states.items() if kind in (file.kind, "all"))
        if counts:
            yield f"| {kind} | {counts.total()} | {' | '.join(str(counts[word]) for word in STATES)} |"
    comparable = sum(counts[word] for word in (SAME, DIFFERS, UNTRIED))
    yield ""
    yield f"Of {comparable} comparable plugins, {counts[SAME]} ({counts[SAME] / comparable:.1%}) are the same."


def names(states: dict[PluginFile, tuple[str, str]]) -> Iterator[str]:
    groups: dict[tuple[str, str, str], dict[str, list[str]]] = defaultdict(lambda: defaultdict(list))
    for file, (word, reason) in states.items():
        collection, _, name = file.name.rpartition(".")
        remark = REMARKS.get(file.name, "") if word == DIFFERS else reason
        groups[file.kind, word, remark][collection].append(name + "†" * is_built_in(file))
    yield from ("| kind | state | plugins |", "|---|---|---|")
    for (kind, word, reason), homes in sorted(groups.items()):
        cells = (
            f"`{home}`: {len(short) if word == HANDED_OVER or len(short) > 40 else ', '.join(sorted(short))}"
            for home, short in homes.items()
        )
        yield f"| {kind} | {word}{': ' if reason else ''}{reason} | {'; '.join(cells)} |"


def members(actions: list[PluginFile]) -> Iterator[str]:
    """Yield the table of what these action plugins use of their base class, and of the objects that it holds."""
    used: dict[str, Counter[str]] = defaultdict(Counter)
    for file in actions:
        for owner, name in uses(Path(file.path).read_text()):
            used[owner][name] += 1
    yield from ("| object | members that action plugins use (how many plugins) | missing |", "|---|---|---|")
    for owner, cls in OWNERS.items():
        has = {*dir(cls), *re.findall(r"self\.(\w+)", "".join(map(inspect.getsource, cls.__mro__[:-1])))}
        cells = ", ".join(f"`{name}` ({count})" for name, count in sorted(used[owner].items()))
        yield f"| `{owner}` | {cells} | {', '.join(sorted(used[owner].keys() - has)) or 'none'} |"


def uses(source: str) -> set[tuple[str, str]]:
    """Return the members that the class ActionModule reads and does not define, each with its owner."""
    nodes = [
        node for top in ast.parse(source).body if getattr(top, "name", "") == "ActionModule" for node in ast.walk(top)
    ]
    stores = [node for node in nodes if isinstance(getattr(node, "ctx", None), ast.Store)]
    own = {getattr(node, "attr", None) or getattr(node, "id", "") for node in stores}
    own |= {node.name for node in nodes if isinstance(node, ast.FunctionDef)}
    pairs = {
        (getattr(node.value, "attr", None) or getattr(node.value, "id", ""), node.attr)
        for node in nodes
        if isinstance(node, ast.Attribute)
    }
    return {(owner, name) for owner, name in pairs if owner in OWNERS and not (owner == "self" and name in own)}


if __name__ == "__main__":
    main()
