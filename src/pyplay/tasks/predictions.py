"""Track the objects that earlier tasks would have created if they were not in check mode.

Check mode creates nothing, so a later task may need a user, directory or program that would exist in a real run. The
module then fails, and names the missing object in its result (see `LACKS`). If an earlier task on the host may have
created that object, the task does not fail. It reports a change or is skipped instead.
"""

from __future__ import annotations

import posixpath
from dataclasses import field
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.language.playbook.action_table import ActionTraits, traits_of
lazy from pyplay.base.source.shapes import ModuleOptions, Result

LACKS = "_lacks"
"""The key of a failed check-mode result that names the missing object: [kind, name]."""


_REPOSITORY_PATHS = (
    "/etc/apt/",
    "/etc/yum.repos.d/",
    "/etc/zypp/repos.d/",
    "/usr/share/keyrings/",
    "/etc/pki/rpm-gpg/",
)
"""The locations of package repository definitions."""


@dataclass(slots=True)
class PossibleObjects:
    """The objects that a real run may have created on one host by now. If `unknown` is set, anything may exist."""

    users: set[str] = field(default_factory=set[str])
    groups: set[str] = field(default_factory=set[str])
    paths: set[str] = field(default_factory=set[str])
    unknown: bool = False

    def note(self, module: ActionTraits, args: ModuleOptions) -> None:
        """Record the objects that a call of `module` would have created."""
        name = str(args.get("name") or args.get("user") or "")
        if args.get("state") == "absent" and module.name in ("file", "group", "user"):
            return
        if module.name == "group":
            self.groups.add(name)
        elif module.name == "user":
            self.users.add(name)
            self.groups.add(name)
            self.paths.add(posixpath.normpath(str(args.get("home") or f"/home/{name}")))
        elif module.makes is not None:
            for path in [str(args[option]) for option in module.makes if args.get(option)]:
                self.paths.add(posixpath.normpath(path))
                if args.get("src"):  # if `path` is a directory, the file is copied into it
                    self.paths.add(posixpath.join(path, posixpath.basename(str(args["src"]))))
        else:
            self.unknown = True

    def may_contain(self, kind: str, name: str) -> bool:
        """Whether the object called `name` may exist. `kind` is its type, such as "user" or "path"."""
        if self.unknown:
            return True
        match kind:
            case "user":
                return name in self.users
            case "group":
                return name in self.groups
            case "path":
                return any(_leads_to(path, posixpath.normpath(name)) for path in self.paths)
            case "unit":
                return any(_is_unit(path, name) for path in self.paths)
            case "program":
                return any(posixpath.basename(path) == posixpath.basename(name) for path in self.paths)
            case "package":
                return any(path.startswith(_REPOSITORY_PATHS) for path in self.paths)
            case _:
                return False


class Predictions:
    """The objects that check-mode tasks would have created so far, by the host that they ran on."""

    def __init__(self) -> None:
        self._hosts: dict[str, PossibleObjects] = {}

    def adjust_result(self, host: str, module: str, args: ModuleOptions, result: Result) -> Result:
        """Return a check-mode result. If it failed only for lack of an object that may exist by now, drop the failure.

        Also record the objects that the call would have created, and remove LACKS from `result`.
        """
        lacks = result.pop(LACKS, None)
        if result.get("failed") and _is_pair(lacks):
            result = self._without_failure(host, module, result, lacks)
        if result.get("changed") or result.get("skipped"):
            self._hosts.setdefault(host, PossibleObjects()).note(traits_of(module), args)
        return result

    def may_exist(self, host: str, kind: str, name: str) -> bool:
        """Whether `name` may be on `host` by now."""
        objects = self._hosts.get(host)
        return objects is not None and objects.may_contain(kind, name)

    def _without_failure(self, host: str, module: str, result: Result, lacks: list[str]) -> Result:
        kind, name = lacks
        if not self.may_exist(host, kind, name):
            return result
        cleaned = {key: value for key, value in result.items() if key not in ("failed", "msg", "exception", "rc")}
        if traits_of(module).reads:
            return {**cleaned, "changed": False, "skipped": True, "msg": unpredictable_message(kind, name)}
        warnings = [*(result.get("warnings") or ()), unpredictable_message(kind, name)]
        return {**cleaned, "changed": True, "warnings": warnings}


def unpredictable_message(kind: str, name: str) -> str:
    """Return the message for a task whose outcome check mode cannot predict."""
    return f"The {kind} {name} does not exist yet, but earlier tasks may create it; check mode cannot tell."


def _is_pair(lacks: Any) -> bool:
    return isinstance(lacks, list) and len(lacks) == 2 and all(isinstance(part, str) for part in lacks)  # pyright: ignore[reportUnknownArgumentType, reportUnknownVariableType]  # JSON


def _leads_to(created: str, path: str) -> bool:
    """Whether creating `created` may also create `path`, because one contains the other."""
    return f"{path}/".startswith(f"{created.rstrip('/')}/") or created.startswith(f"{path.rstrip('/')}/")


def _is_unit(path: str, unit: str) -> bool:
    """Whether the file at `path` defines the systemd `unit`, as a unit file, a template unit or an init script."""
    stem = unit.rpartition(".")[0] if "." in unit else unit
    template = f"{stem.partition('@')[0]}@.{unit.rpartition('.')[2]}"
    return posixpath.basename(path) in (unit, stem, template)
