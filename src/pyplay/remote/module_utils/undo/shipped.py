"""Check whether an installed package ships or generates a path or a service, which a removal must then leave."""

import glob
import os
import re
import sys
from functools import lru_cache

from pyplay.remote.module_utils import files
from pyplay.remote.module_utils.module import Module
from pyplay.remote.module_utils.undo import units
from pyplay.remote.module_utils.undo.context import DONE, LeftInPlace, UndoContext

_UCF_REGISTRY = "/var/lib/ucf/registry"  # the files that packages install with ucf, such as sshd_config
_BASE_PRIORITIES = ("required", "important", "standard")  # of the Debian packages that every installation has
_STARTS_EARLY = re.compile(rb"(?m)^(DefaultDependencies=(no|false)|Before=.*\bnetwork)")
_NEEDS_KEY = "%s, so only its exact key removes it"


def check(module: Module, item: dict) -> None:
    """Raise LeftInPlace if a package ships or generates the path of `item`, which has no link among its directories.

    For dpkg, the only trace of postfix's main.cf is its name in the install script. The exact key removes such a file,
    unless a service of its package is still managed.
    """
    path = item["id"]
    package = _package_of(module, path)
    if package:
        raise LeftInPlace("it belongs to the package %s" % package)
    if item.get("is_inexact") and _has_own_python([path]):
        raise LeftInPlace(_NEEDS_KEY % "pyplay runs with this Python")
    mention = re.compile(rb"%s(?![\w./-])" % re.escape(os.fsencode(path)))
    for listing, script in _install_scripts(module) if item.get("is_inexact") or item.get("neighbours") else ():
        if not mention.search(script):
            continue
        objection = listing and units.needed_by_service(item, os.fsdecode(files.read_bytes(listing)).splitlines())
        if objection:
            raise objection
        if item.get("is_inexact"):
            raise LeftInPlace(_NEEDS_KEY % "the install script of a package names it")


def check_service(context: UndoContext, item: dict) -> str:
    """Return DONE, or raise LeftInPlace if the unit of `item` belongs to the base system, its boot or its network."""
    module = context.module
    is_system = item["id"].endswith((".mount", ".swap"))
    for path in units.files_of(item["id"]):
        package = _package_of(module, path)
        if package and (_STARTS_EARLY.search(files.read_bytes(path)) or _priority(module, package) in _BASE_PRIORITIES):
            is_system = True
    if is_system:
        raise LeftInPlace(_NEEDS_KEY % "it is a system service")
    return DONE


def needed_by_system(module: Module, package: str, paths: list) -> object:
    """Return a LeftInPlace if `package`, which has `paths`, is of the base system or has pyplay's Python, else None."""
    is_needed = _has_own_python(paths) or _priority(module, package) in _BASE_PRIORITIES
    return LeftInPlace(_NEEDS_KEY % "it is a system package") if is_needed else None


def _has_own_python(paths: list) -> bool:
    return not {sys.executable, os.path.realpath(sys.executable)}.isdisjoint(paths)


@lru_cache(maxsize=1)
def _install_scripts(module: Module) -> list:
    """Return the text of each install script, after the path of its package's list of files if it has one."""
    paths = glob.glob("/var/lib/dpkg/info/*.p*inst")
    scripts = [(os.path.splitext(path)[0] + ".list", files.read_bytes(path)) for path in paths]
    if module.find_program("rpm"):
        scripts.append(("", os.fsencode(module.run_command(["rpm", "--query", "--all", "--scripts"])[1])))
    return scripts


@lru_cache(maxsize=1)
def _packages_by_path(module: Module) -> dict:
    """Return the package of each path that dpkg, ucf or rpm lists. One query for each path would be much slower."""
    rows = files.read_bytes(_UCF_REGISTRY).splitlines() if os.path.isfile(_UCF_REGISTRY) else []
    if module.find_program("rpm"):
        query = ["rpm", "--query", "--all", "--queryformat", "[%{=NAME} %{FILENAMES}\\n]"]
        rows += os.fsencode(module.run_command(query)[1]).splitlines()
    packages = {path.strip(): package for package, _, path in (row.partition(b" ") for row in rows)}
    for listing in glob.glob("/var/lib/dpkg/info/*.list"):
        package = os.fsencode(os.path.splitext(os.path.basename(listing))[0])
        packages.update(dict.fromkeys(files.read_bytes(listing).splitlines(), package))
    return packages


def _package_of(module: Module, path: str) -> str:
    packages = _packages_by_path(module)
    package = packages.get(os.fsencode(path))
    if path.startswith("/usr/") and os.path.realpath(os.path.dirname(path[4:])) == os.path.dirname(path):
        package = package or packages.get(os.fsencode(path[4:]))  # a package may list /usr/lib/x as /lib/x
    return os.fsdecode(package or b"")


def _priority(module: Module, package: str) -> str:
    if not module.find_program("dpkg-query"):
        return ""
    return module.run_command(["dpkg-query", "--show", "--showformat=${Priority}", package])[1]
