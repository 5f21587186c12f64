"""Imports point only downward: a package may import those after it in the order below, never those before it."""

from __future__ import annotations

import ast
import graphlib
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
    """Imports inside functions and under TYPE_CHECKING count, too."""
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
