"""An internal module that says which of the paths in its option `paths` are as a package has installed them.

The result's `packaged` lists them. A file is compared with the digest that dpkg, ucf or rpm has. For a directory or a
link, it is enough that a package lists it.
"""

import glob
import hashlib
import os

from pyplay.remote.module_utils import files
from pyplay.remote.module_utils.module import Module

OPTIONS = {"options": {"paths": {"type": "list", "elements": "str", "required": True}}, "check_mode": "full"}
_ALGORITHMS = {32: "md5", 40: "sha1", 64: "sha256", 128: "sha512"}  # by the length of a digest
_RPM_FORMAT = "[%{FILEDIGESTS} %{FILENAMES}\\n]"


def _lines(pattern: str) -> list:
    readable = (path for path in glob.glob(pattern) if os.access(path, os.R_OK))
    return [line for path in readable for line in os.fsdecode(files.read_bytes(path)).splitlines()]


def _installed(module: Module, paths: set) -> list:
    """Return a path and its digest, which may be empty, for each package that has one of `paths`."""
    pairs = [(line, "") for line in _lines("/var/lib/dpkg/info/*.list") if line in paths]
    for line in _lines("/var/lib/dpkg/status"):
        if line.startswith(" /"):  # in the field Conffiles
            path, _, digest = line.strip().rpartition(" ")
            pairs.append((path, digest))
    listing = _lines("/var/lib/dpkg/info/*.md5sums") + _lines("/var/lib/ucf/hashfile")
    if module.find_program("rpm"):
        listing += module.run_command(["rpm", "--query", "--queryformat", _RPM_FORMAT, "--file", *paths])[
            1
        ].splitlines()
    for line in listing:
        digest, _, path = line.partition(" ")
        pairs.append(("/" + path.lstrip(" /"), digest))
    return [pair for pair in pairs if pair[0] in paths]


def _is_as_installed(path: str, digest: str) -> bool:
    if os.path.islink(path) or os.path.isdir(path):
        return True
    if len(digest) not in _ALGORITHMS or not os.path.isfile(path):
        return False
    try:
        return hashlib.new(_ALGORITHMS[len(digest)], files.read_bytes(path)).hexdigest() == digest
    except (OSError, ValueError):  # under FIPS, there is no MD5
        return False


def run(module: Module) -> dict:
    """Return the result."""
    installed = _installed(module, set(module.args["paths"]))
    return {
        "changed": False,
        "packaged": sorted({path for path, digest in installed if _is_as_installed(path, digest)}),
    }


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
