"""Check whether an installed package ships or generates a path, which a removal must then not delete."""

import glob
import os
import re

from pyplay.remote.module_utils import files
from pyplay.remote.module_utils.module import Module
from pyplay.remote.module_utils.undo import units
from pyplay.remote.module_utils.undo.context import LeftInPlace

_UCF_REGISTRY = "/var/lib/ucf/registry"  # the files that packages install with ucf, such as sshd_config


def check(module: Module, path: str) -> None:
    """Raise LeftInPlace if a package of dpkg or rpm ships `path`, which has no link among its directories."""
    names = [path]
    if path.startswith("/usr/") and os.path.realpath(os.path.dirname(path[4:])) == os.path.dirname(path):
        names.append(path[4:])  # a package may list /usr/lib/x as /lib/x
    for name in names:
        package = _deb_package(module, name) or _rpm_package(module, name)
        if package:
            raise LeftInPlace("it belongs to the package %s" % package)


def check_generated(item: dict, path: str) -> None:
    """Raise LeftInPlace if the package of a service that is still managed sets up `path` when it is installed.

    rpm lists such a file, as a ghost. For dpkg, the only trace of postfix's main.cf is its name in the install script.
    """
    mention = re.compile(rb"%s(?![\w./-])" % re.escape(os.fsencode(path)))
    for script in glob.glob("/var/lib/dpkg/info/*.postinst") if item.get("neighbours") else ():
        if mention.search(files.read_bytes(script)):
            listing = files.read_bytes(os.path.splitext(script)[0] + ".list")
            objection = units.needed_by_service(item, os.fsdecode(listing).splitlines())
            if objection:
                raise objection


def _deb_package(module: Module, path: str) -> str:
    if not module.find_program("dpkg-query"):
        return ""
    listing = module.run_command(["dpkg-query", "--search", re.sub(r"([*?[\\])", r"\\\1", path)])[1]
    for line in listing.splitlines():
        packages = line.partition(": ")[0]
        if " " not in packages.replace(", ", ""):  # the other lines describe diversions
            return packages.partition(",")[0]
    registry = os.fsdecode(files.read_bytes(_UCF_REGISTRY)) if os.path.isfile(_UCF_REGISTRY) else ""
    rows = (line.split(None, 1) for line in registry.splitlines())
    return next((row[0] for row in rows if row[1:] == [path]), "")


def _rpm_package(module: Module, path: str) -> str:
    if not module.find_program("rpm"):
        return ""
    rc, out, _ = module.run_command(["rpm", "--query", "--queryformat", "%{NAME}\\n", "--file", path])
    return "" if rc else out.partition("\n")[0]
