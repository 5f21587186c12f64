"""What earlier tasks would have made on the hosts, were they not in check mode.

In check mode nothing is made, so that a later task may look for a user, a directory or a program that would be there
by now. A module that fails for want of something says so (`lacks`, see `module_utils.module`). Where an earlier task on
the host may have made it, the task does not fail: it would change something, or cannot tell.
"""

from __future__ import annotations

import posixpath
from dataclasses import field
from typing import TYPE_CHECKING, Any

from pyplay.playbook.action_table import ActionTraits, traits_of
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Mapping

LACKS = "_lacks"
"""The key under which a failed result in check mode holds what was missing: [kind, name]."""


_SOURCES = ("/etc/apt/", "/etc/yum.repos.d/", "/etc/zypp/repos.d/", "/usr/share/keyrings/", "/etc/pki/rpm-gpg/")
"""Where files tell package managers of packages."""


@dataclass(slots=True)
class Made:
    """What may be on one host by now. `unknown`: what was made cannot be told, so it may be anything."""

    users: set[str] = field(default_factory=set[str])
    groups: set[str] = field(default_factory=set[str])
    paths: set[str] = field(default_factory=set[str])
    unknown: bool = False

    def note(self, module: ActionTraits, args: Mapping[str, Any]) -> None:
        """Note what a call of `module` would have made."""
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
                if args.get("src"):  # into the directory, if it is one
                    self.paths.add(posixpath.join(path, posixpath.basename(str(args["src"]))))
        else:
            self.unknown = True

    def holds(self, kind: str, name: str) -> bool:
        """Whether `name`, a thing of the kind that a module told, may be there."""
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
                return any(path.startswith(_SOURCES) for path in self.paths)
            case _:
                return False


class Predictions:
    """What tasks in check mode would have made so far, by the host on which they ran."""

    def __init__(self) -> None:
        self._hosts: dict[str, Made] = {}

    def settle(self, host: str, module: str, args: Mapping[str, Any], result: dict[str, Any]) -> dict[str, Any]:
        """Return the result of a call in check mode, as one that did not fail if it lacks what may be there by now.

        Notes what the call would have made. Takes LACKS out of `result`.
        """
        lacks = result.pop(LACKS, None)
        if result.get("failed") and _is_pair(lacks):
            result = self._forgiven(host, module, result, lacks)
        if result.get("changed") or result.get("skipped"):
            self._hosts.setdefault(host, Made()).note(traits_of(module), args)
        return result

    def may_hold(self, host: str, kind: str, name: str) -> bool:
        """Whether `name` may be on `host` by now."""
        made = self._hosts.get(host)
        return made is not None and made.holds(kind, name)

    def _forgiven(self, host: str, module: str, result: dict[str, Any], lacks: list[str]) -> dict[str, Any]:
        kind, name = lacks
        if not self.may_hold(host, kind, name):
            return result
        kept = {key: value for key, value in result.items() if key not in ("failed", "msg", "exception", "rc")}
        if traits_of(module).reads:
            return {**kept, "changed": False, "skipped": True, "msg": unsure(kind, name)}
        warnings = [*(result.get("warnings") or ()), unsure(kind, name)]
        return {**kept, "changed": True, "warnings": warnings}


def unsure(kind: str, name: str) -> str:
    """Return the sentence that says why a task in check mode could not be foretold."""
    return f"The {kind} {name} is not there, but may be once earlier tasks have run; check mode cannot tell more."


def _is_pair(lacks: Any) -> bool:
    return isinstance(lacks, list) and len(lacks) == 2 and all(isinstance(part, str) for part in lacks)  # pyright: ignore[reportUnknownArgumentType, reportUnknownVariableType]  # JSON


def _leads_to(made: str, path: str) -> bool:
    """Whether making `made` makes `path` too, or may: one lies within the other."""
    return f"{path}/".startswith(f"{made.rstrip('/')}/") or made.startswith(f"{path.rstrip('/')}/")


def _is_unit(path: str, unit: str) -> bool:
    """Whether the file `path` is the unit's, or the init script of that name."""
    stem = unit.rpartition(".")[0] if "." in unit else unit
    template = f"{stem.partition('@')[0]}@.{unit.rpartition('.')[2]}"
    return posixpath.basename(path) in (unit, stem, template)
