"""Warn about parameters that change what a playbook means.

Parameters are passed as extra variables, which have the highest precedence. A generator's `name` or `path` therefore
hides a variable of the same name, wherever the playbook defines it.
"""

import os
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source.reserved import RESERVED
from pyplay.playset.application import Application, Spec, passed_parameters
from pyplay.playset.playbook_names import PlaybookNames, names_read
from pyplay.playset.search_paths import SearchPaths, search_paths
from pyplay.playset.snapshots import Snapshots, file_in
from pyplay.playset.values import for_display

_WAY_OUT = "set `pass_parameters: false` in the playset, and list what the playbook needs in the template's `vars`"
_RENAME = 'pass it under another name in the template\'s `vars`, such as `stage: "{{ environment }}"`'


class Clashes:
    """Finds the clashes of applications, and calls `warn` once for each.

    `inherited` are the controller's own search paths for roles and collections.
    """

    def __init__(self, warn: Callable[[Diagnostic], None], inherited: SearchPaths) -> None:
        self._warn, self._inherited, self._warned = warn, inherited, set[str]()
        self._names: dict[tuple[str, str, str, str | None], tuple[Path, PlaybookNames]] = {}

    def check_playbook(self, application: Application, snapshots: Snapshots) -> None:
        """Compare the parameters with the names in the application's playbook. Raises AuthorError."""
        spec = application.spec
        key = application.snapshot, spec["playbook"]["root"], spec["playbook"]["path"], spec["requirements"]
        if key not in self._names:
            snapshot = snapshots.restore(application)
            playbook = file_in(snapshot, spec, spec["playbook"]["path"])
            paths = search_paths(snapshot, playbook, spec["requirements"], self._inherited)
            self._names[key] = snapshot, PlaybookNames(playbook, paths)
        for message, hint in _clashes(spec, *self._names[key]):
            self._report(application, message, hint)

    def check_inventory(self, application: Application, variables_of: Callable[[str], Mapping[str, Any]]) -> None:
        """Compare the parameters with the inventory's variables. `variables_of` returns those of one host."""
        parameters = passed_parameters(application.spec)
        for variables in map(variables_of, application.hosts if parameters else ()):
            for name in sorted(parameters.keys() & variables.keys()):
                if for_display(parameters[name]) != variables[name]:
                    self._report(application, f"the parameter `{name}` hides a variable of the inventory", _WAY_OUT)

    def _report(self, application: Application, message: str, hint: str) -> None:
        if message not in self._warned:
            self._warned.add(message)
            note = f"found in the application {application.name}"
            self._warn(Diagnostic("playset-clash", message, help=hint, severity=Severity.WARNING, notes=(note,)))


def _clashes(spec: Spec, snapshot: Path, names: PlaybookNames) -> Iterator[tuple[str, str]]:
    """Yield a message and a hint for each clash."""

    def shown(file: Path) -> str:
        path = os.path.relpath(file, snapshot)
        return str(file) if path.startswith("..") else os.path.normpath(f"{spec['playbook']['root']}/{path}")

    for name in passed_parameters(spec):
        if name in names.defined:
            file, line = names.defined[name]
            yield f"the parameter `{name}` hides the variable that {shown(file)}:{line} defines", _WAY_OUT
        elif name in RESERVED and (file := names.read.get(f"{name}()")):
            yield f"the parameter `{name}` hides the function that {shown(file)} calls", _WAY_OUT
    if "environment" in spec["vars"]:
        yield "`environment` in `vars` has no effect, because the keyword of that name hides it", _RENAME
    elif "environment" in spec["parameters"]:
        if "environment" in names.read:
            yield f"`environment` in {shown(names.read['environment'])} is the keyword, not the parameter", _RENAME
        if "environment" in names_read(spec["health"]):
            yield "`environment` in `health` is the keyword, not the parameter", _RENAME
