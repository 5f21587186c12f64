"""Imports point only downward: a package may import those after it in the order below, never those before it."""

from __future__ import annotations

import ast
import graphlib
from fnmatch import fnmatch
from functools import cache
from importlib.util import resolve_name
from pathlib import Path

import pytest

SOURCE = Path(__file__).parents[1] / "src" / "pyplay"
ORDER = (
    "api",
    "cli",
    "commands",
    "playset",
    "galaxy",
    "state",
    "resume",
    "run",
    "history",
    "executor",
    "plugins",
    "report",
    "scheduler",
    "tasks",
    "ledger",
    "transport",
    "language",
    "base",
)
HOST_SIDE = "remote"
FROM_REMOTE = {
    "remote.bootstrap",
    "remote.module_utils.options",
    "remote.module_utils.core_version",
    "remote.module_utils.fragments",
    "remote.module_utils.modes",
    "remote.module_utils.no_log",
    "remote.module_utils.older_python",
    "remote.module_utils.undo.edits",
    "remote.module_utils.undo.packing",
    "remote.module_utils.readability",
    "remote.module_utils.secret_names",
    "remote.module_utils.resources.kinds",
    "remote.module_utils.urls",
}  # pure code that both sides share


def module_name(path: Path) -> str:
    parts = path.relative_to(SOURCE).with_suffix("").parts
    return ".".join(parts[:-1] if parts[-1] == "__init__" else parts)


@cache
def imports_of(path: Path) -> set[str]:
    """Return the pyplay modules that `path` imports, without the leading `pyplay.`."""
    tree = ast.parse(path.read_text())
    found: set[str] = set()
    for node in ast.walk(tree):
        if isinstance(node, ast.Import):
            found.update(alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            package = ".".join(path.parent.relative_to(SOURCE.parent).parts)
            module = resolve_name("." * node.level + (node.module or ""), package)
            found.update({module} | {f"{module}.{alias.name}" for alias in node.names})
    return {name.removeprefix("pyplay.") for name in found if name.startswith("pyplay.")} & MODULES


FILES = sorted(p for p in SOURCE.rglob("*.py") if p.name != "__main__.py")
MODULES = {module_name(path) for path in FILES}


@pytest.mark.long
@pytest.mark.full
def test_imports_point_down() -> None:
    for name, target in ((module_name(path), target) for path in FILES for target in imports_of(path)):
        package, other = name.split(".")[0], target.split(".")[0]
        if package == HOST_SIDE:
            assert other == HOST_SIDE, f"{name} runs on managed hosts and must not import {target}"
        elif other == HOST_SIDE:
            is_ansible_api = name.startswith("plugins.api.") and target.startswith("remote.ansible.")
            assert name.startswith("transport.shipping.") or is_ansible_api or target in FROM_REMOTE, (
                f"{name} imports host-side code: {target}"
            )
        elif package and other and other != package:
            assert ORDER.index(other) > ORDER.index(package), f"{name} imports upward: {target}"


@pytest.mark.long
def test_there_are_no_import_cycles() -> None:
    """Lazy imports count, too."""
    graph = {module_name(p): {t for t in imports_of(p) if t != module_name(p)} for p in FILES}
    try:
        tuple(graphlib.TopologicalSorter(graph).static_order())
    except graphlib.CycleError as error:
        pytest.fail(f"import cycle: {' -> '.join(error.args[1])}")


def test_every_package_has_its_place() -> None:
    packages = {p.name for p in SOURCE.iterdir() if p.is_dir() and (p / "__init__.py").exists()}
    assert packages - {HOST_SIDE} == set(ORDER)


ROOMS = {
    "state": ("apply", "predict", "removal", "lifecycle", "recording", "inspection", "calls", "lockout", "plan"),
    "state.apply": ("controller", "worker", "observe"),
    "state.predict": ("controller", "worker"),
    "state.recording": ("edit", "controller", "worker"),
    "state.plan": ("file", "render", "snapshot", "model"),
    "state.removal": ("rollback", "replacements", "orphans", "execute", "undo", "common"),
    "plugins": ("tasks", "network", "callbacks", "adapters", "isolation", "loading", "api"),
    "commands": ("doc", "doctor", "explain", "pull", "repl"),
    "run": ("pending_work", "checks", "history_recording"),
    "tasks": ("ansible_core", "lookahead", "parallel", "hosts", "contract", "actions"),
    "transport": ("shipping", "connection"),
    "transport.connection": ("ssh", "openssh", "login", "containers", "become"),
    "language": ("variables", "templating", "playbook", "inventory", "collections"),
    "base": ("config", "source", "diagnostics"),
    "playset": ("argo", "sync", "rollout", "generators", "definition"),
    "cli": ("commands", "tools"),
}


@pytest.mark.parametrize("package", ROOMS)
def test_imports_between_sub_packages_point_down(package: str) -> None:
    order = ROOMS[package]
    assert {path.parent.name for path in (SOURCE / package.replace(".", "/")).glob("*/__init__.py")} == set(order)
    for position, room in enumerate(order):
        above = tuple(f"{package}.{other}." for other in order[:position])
        for path in (SOURCE / package.replace(".", "/") / room).rglob("*.py"):
            assert not [target for target in imports_of(path) if target.startswith(above)], module_name(path)


ENTRY_POINTS = {
    "apply": """
        controller.progress controller.run_apply controller.stale_plan controller.summary worker.task_checks
    """,
    "predict": "controller.create_plan worker.probes",
    "removal": "api execute.remove_replaced replacements.contents",
    "lifecycle": "item_rules modes replace_triggered_by triggers",
    "recording": "api worker.api edit.editing edit.importing edit.purge edit.rekey",
    "inspection": """
        baseline_update by_name comparing differences drift_check file_texts machine_state observed readers scanning
        state_reader trees
    """,
    "calls": "direct_calls direct_mode examine protocol read_ahead routes secrecy transfers",
    "lockout": "login_guard",
    "plan": """
        model.* file.archive file.overrides file.plan_file render.access_lines render.approval render.arguments
        render.contradictions render.document render.drift_text render.host_names render.markdown render.pictures
        render.plan_text render.private_files render.removals_document render.removals_text render.secret_diffs
        snapshot.capture snapshot.extra_files snapshot.observations snapshot.own_writes snapshot.recorder
        snapshot.replay snapshot.replay_keys snapshot.revision snapshot.supplied
    """,
}
"""For each package of `state`, the modules that code outside it may import. Only workers bypass `removal.api`."""


@pytest.mark.long
@pytest.mark.parametrize("package", ROOMS["state"])
def test_a_package_of_state_is_imported_only_through_its_entry_points(package):
    prefix = f"state.{package}."
    outside = [path for path in FILES if not f"{module_name(path)}.".startswith(prefix)]
    imported = {target for path in outside for target in imports_of(path) if target.startswith(prefix)}
    modules = {name.removeprefix(prefix) for name in imported if not (SOURCE / name.replace(".", "/")).is_dir()}
    patterns = ENTRY_POINTS[package].split()
    assert {name for name in modules if not any(fnmatch(name, pattern) for pattern in patterns)} == set()
    assert [pattern for pattern in patterns if not any(fnmatch(name, pattern) for name in modules)] == []


def test_the_workers_of_state_import_no_code_of_the_controller():
    for path in (SOURCE / "state").glob("*/worker/*.py"):
        targets = imports_of(path)
        assert not [each for each in targets if ".controller." in each or each == "state.recording.api"], module_name(
            path
        )


@pytest.mark.long
@pytest.mark.full
def test_only_the_ledger_touches_the_stored_form_of_a_document():
    for path in FILES:
        name = module_name(path)
        uses_ledger = name.startswith("state.") or any(target.startswith("ledger.") for target in imports_of(path))
        if uses_ledger and not name.startswith("ledger."):
            nodes = list(ast.walk(ast.parse(path.read_text())))
            attributes = {node.attr for node in nodes if isinstance(node, ast.Attribute)}
            keywords = {node.arg for node in nodes if isinstance(node, ast.keyword)}
            assert "body" not in attributes | keywords, f"{name} must use a kind from `ledger.kinds`"


@pytest.mark.parametrize("part", ["scheduler.graph", "tasks.contract", "tasks.actions"])
def test_the_foundation_of_a_package_imports_none_of_its_files(part: str) -> None:
    package = part.partition(".")[0]
    own = {module_name(path) for path in (SOURCE / package).glob("*.py")}
    for path in (SOURCE / part.replace(".", "/")).rglob("*.py"):
        assert not imports_of(path) & own, module_name(path)


def test_the_scheduler_and_reporters_know_only_the_contract_of_workers() -> None:
    beyond = {
        module_name(path)
        for package in ("scheduler", "report")
        for path in (SOURCE / package).rglob("*.py")
        for target in imports_of(path)
        if target.startswith("tasks.") and not target.startswith(("tasks.contract", "tasks.actions"))
    }
    assert not beyond
