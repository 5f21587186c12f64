"""Read an archive, a checkout or a copied tree without its module and its source."""

import json
import os

from pyplay.remote.module_utils.module import Module
from pyplay.remote.module_utils.resources.members import read_members
from pyplay.remote.module_utils.resources.survey import without_login


def read_tree(module: Module, request: dict) -> str:
    """Return what `read_members` does, and the `attributes` of the tree itself, which are None if it is gone.

    The answer is JSON text, since each value of a result is inspected several times on its way.
    """
    top = request["top"]
    attributes = {} if os.path.exists(top) else None
    if attributes is not None and "git" in request:
        attributes = _checkout(module, top, **request["git"])
    return json.dumps(dict(read_members(request), attributes=attributes), separators=(",", ":"))


def _checkout(module: Module, top: str, program: str, remote: str) -> object:
    """Return the commit and the URL. These two commands run no program that the repository's owner could choose."""
    directories = (os.path.join(top, ".git"), top)  # the latter for a bare repository
    markers = (directories[0], os.path.join(top, "HEAD"))
    directory = next((each for each, marker in zip(directories, markers) if os.path.exists(marker)), None)
    if directory is None:
        return None
    git = [program or module.find_program("git", required=True), "--git-dir", directory]
    commit = module.run_command([*git, "rev-parse", "--verify", "--quiet", "HEAD"])[1].strip()
    url = module.run_command([*git, "config", "--get", "remote.%s.url" % remote])[1].strip()
    return {"commit": commit or None, "repo": without_login(url)}
