"""gather_facts: run the fact modules and merge their results."""

import asyncio
from typing import Any

from pyplay.base.config.platforms import FACTS_MODULES
from pyplay.base.source.shapes import Result, is_map
from pyplay.language.templating.own_variables import read_option
from pyplay.tasks.actions.base import ActionCall
from pyplay.tasks.actions.options import boolean, strings

TRAITS = {"bare": True, "harmless": True, "makes": (), "shown": "facts", "loads_variables": True}
OPTIONS = {
    "extends": "setup",
    "options": {
        "parallel": {"type": "bool", "doc": "Run the fact modules concurrently; the default if there are several."},
    },
    "others": "taken",  # options of the modules that the setting `facts_modules` names
    "check_mode": "full",
    "diff": False,
    "platforms": "posix",
    "returns": {"ansible_facts": "The facts."},
}

GATHERED_FACT = "_ansible_facts_gathered"


async def run(call: ActionCall) -> Result:
    """Run the modules listed in `ansible_facts_modules`, or else in the `facts_modules` setting.

    The name `smart` stands for the facts module of a network device's platform, or else for the setup module.
    """
    args = {name: value for name, value in call.args.items() if value is not None and name != "parallel"}
    names = await call.render(_module_names, call)
    smart = await call.render(_smart_module, call)
    modules = list(dict.fromkeys(smart if name == "smart" else name for name in names)) or ["setup"]
    calls = [_gather(call, name, args) for name in modules]
    if boolean(call.args, "parallel", default=len(calls) > 1):
        results = await asyncio.gather(*calls)
    else:
        results = [await pending for pending in calls]
    return _merge_results(dict(zip(modules, results, strict=True)))


def _module_names(call: ActionCall) -> list[str]:
    names = read_option(call.templar, "ansible_facts_modules")
    if names is None:
        return list(call.settings.facts_modules)
    return strings({"ansible_facts_modules": names}, "ansible_facts_modules")


def _smart_module(call: ActionCall) -> str:
    return FACTS_MODULES.get(str(read_option(call.templar, "ansible_network_os")), "setup")


async def _gather(call: ActionCall, name: str, args: dict[str, Any]) -> dict[str, Any]:
    task_args = args if name.rpartition(".")[2] == "setup" else {}
    only_reads = name.rpartition(".")[2] == "setup" or name in FACTS_MODULES.values()
    check_mode = call.check_mode and not only_reads
    return await call.remote.module(name, {**call.defaults(name), **task_args}, check_mode=check_mode)


def _full_name(module: str) -> str:
    return "ansible.legacy.setup" if module == "setup" else module


def _merge_results(results: dict[str, dict[str, Any]]) -> dict[str, Any]:
    facts: dict[str, Any] = {}
    warnings: list[Any] = []
    failed = {_full_name(name): result for name, result in results.items() if result.get("failed")}
    for result in results.values():
        if is_map(result.get("ansible_facts")):  # only a mapping has been checked for unsafe facts
            facts.update(result["ansible_facts"])
        warnings += result.get("warnings") or []
    merged: dict[str, Any] = {"ansible_facts": {**facts, GATHERED_FACT: True}}
    if warnings:
        merged["warnings"] = warnings
    if skipped := {name: {"failed": False, **result} for name, result in results.items() if result.get("skipped")}:
        merged.update(skipped_modules=skipped, msg=f"these modules were skipped: {', '.join(skipped)}")
        merged.update({"skipped": True} if len(skipped) == len(results) else {})
    if failed:
        reasons = "; ".join(f"{name}: {result.get('msg')}" for name, result in failed.items())
        merged.update(failed=True, failed_modules=failed, msg=f"The following modules failed to execute: {reasons}")
    return merged
