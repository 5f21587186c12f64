"""Inventory scripts: programs that print an inventory as JSON.

Source: Ansible developer guide, "Developing dynamic inventory", "Inventory script conventions".
"""

import json
import subprocess
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from pyplay.base.diagnostics.errors import InventoryError
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.source import inputs
from pyplay.base.source.decoding import explain_failed_start
from pyplay.base.source.shapes import as_list, as_mapping
from pyplay.base.source.text import SourceMap
from pyplay.base.source.vault import VaultSecrets
from pyplay.language.inventory.fragment import Fragment, GroupPart
from pyplay.language.inventory.model import merge_vars
from pyplay.language.inventory.trust import plain, trusted

_PROFILE = "inventory_legacy"
_GROUP_KEYS = ("hosts", "vars", "children")


def run_script(path: str, on_warning: Callable[[Diagnostic], None], *, vault: VaultSecrets | None = None) -> Fragment:
    """Run the script with `--list` and return the inventory that it prints.

    If the output has no `_meta.hostvars`, the script is also run with `--host NAME` for each host. Anything that the
    script writes to standard error becomes a warning.

    Raises InventoryError if the script cannot be run, fails, or prints no inventory.
    """
    return _Script(path, on_warning, vault).read()


def _run(argv: list[str]) -> tuple[int, bytes, bytes]:
    process = subprocess.run(argv, capture_output=True, stdin=subprocess.DEVNULL, check=False)
    return process.returncode, process.stdout, process.stderr


class _Script:
    """One inventory script and its output."""

    def __init__(self, path: str, on_warning: Callable[[Diagnostic], None], vault: VaultSecrets | None) -> None:
        self.path, self.on_warning, self.vault = path, on_warning, vault
        self.origin = Origin(path)
        self.result = Fragment()

    def read(self) -> Fragment:
        """Run the script and convert its output to a fragment."""
        data = self.call("--list")
        meta = data.pop("_meta", None)
        if meta is not None:
            self.check_meta(meta)
        for name, body in data.items():
            self.group(name, body)
        meta_values = as_mapping(meta)
        if meta_values is not None and "hostvars" in meta_values:
            self.read_meta_hostvars(meta_values["hostvars"])
        else:
            for host in list(self.result.hosts):
                self.set_host_vars(host, self.call("--host", host))
        return self.result

    def check_meta(self, meta: Any) -> None:
        """Raise InventoryError if `_meta` is malformed, or names a JSON serialization profile other than `_PROFILE`."""
        values = as_mapping(meta)
        if values is None:
            raise self.error(f"'_meta' is '{type(meta).__name__}' instead of 'dict'")
        profile = values.get("profile", _PROFILE)
        if not isinstance(profile, str):
            raise self.error(f"'_meta.profile' is '{type(profile).__name__}' instead of 'str'")
        if profile != _PROFILE:
            raise self.error(f"Unknown profile name '{profile}' in '_meta'; inventories are written in '{_PROFILE}'")

    def call(self, *arguments: str) -> dict[str, Any]:
        """Run the script and return the JSON object that it prints."""
        argv = [str(Path(self.path).absolute()), *arguments]
        try:
            process = subprocess.CompletedProcess(argv, *inputs.answer(("inventory", argv), lambda: _run(argv)))
        except OSError as error:
            message = f"Failed to execute inventory script: {error.strerror}"
            raise self.error(message, notes=tuple(filter(None, [explain_failed_start(self.path)]))) from error
        stderr = process.stderr.decode(errors="replace").strip()
        notes = (stderr,) if stderr else ()
        if process.returncode:
            notes += tuple(filter(None, [explain_failed_start(self.path)]))
            raise self.error(f"the inventory script returned non-zero exit code {process.returncode}", notes=notes)
        if stderr:
            message = f"the inventory script wrote to standard error: {stderr}"
            self.on_warning(Diagnostic("script-stderr", message, self.origin, severity=Severity.WARNING))
        if not process.stdout.strip():
            if arguments[0] == "--host":
                return {}
            raise self.error("the script printed nothing", notes=notes)
        try:
            data = json.loads(process.stdout)
        except UnicodeDecodeError as error:
            raise self.error(f"the script's output cannot be interpreted as UTF-8: {error}", notes=notes) from error
        except ValueError as error:
            message = f"the script's output for {' '.join(arguments)} could not be parsed as JSON: {error}"
            raise self.error(message, notes=notes) from error
        mapping = as_mapping(data)
        if mapping is None:
            raise self.error(
                f"the script's output for {' '.join(arguments)} is not an object: '{type(data).__name__}' instead "
                "of 'dict'",
                notes=notes,
            )
        return dict(mapping)

    def group(self, name: str, body: Any) -> None:
        """Read one group, which is a mapping or a list of hosts.

        In a legacy form, the mapping has none of the keys `hosts`, `vars` and `children`. It then holds the variables
        of a group whose only host has the group's name.
        """
        hosts = as_list(body)
        parts = as_mapping(body) if hosts is None else {"hosts": hosts}
        if parts is None:
            raise self.error(f"group '{name}' is neither a mapping nor a list of hosts")
        part = self.result.group(name, self.origin)
        if not any(key in parts for key in _GROUP_KEYS):
            self.result.add_host(name, part)
            part.vars.update(plain(parts))  # as in ansible-core, these variables are not templated
            return
        self.members(name, part, parts)
        variables = parts.get("vars")
        if variables is not None:
            if not isinstance(variables, Mapping):
                raise self.error(f"'vars' of group '{name}' is not a mapping")
            merge_vars(part.vars, self.variables(variables))

    def members(self, name: str, part: GroupPart, parts: Mapping[str, Any]) -> None:
        """Add the `hosts` and `children` that the mapping `parts` lists to the group `part`."""
        for key, types in (("hosts", list), ("children", (list, dict))):  # only the keys of a mapping count
            if not isinstance(parts.get(key) or [], types):
                raise self.error(f"'{key}' of group '{name}' is not a list")
        for host in parts.get("hosts") or ():
            self.result.add_host(str(host), part)
        for child in parts.get("children") or ():
            self.result.group(str(child), self.origin)
            part.children[str(child)] = self.origin

    def read_meta_hostvars(self, hostvars: Any) -> None:
        """Set host variables from `_meta.hostvars`. Hosts that no group lists are ignored."""
        values = as_mapping(hostvars)
        if values is None:
            raise self.error("'hostvars' of '_meta' is not a mapping")
        for host in self.result.hosts:
            self.set_host_vars(host, values.get(host))

    def set_host_vars(self, host: str, values: Any) -> None:
        """Set the variables of one host."""
        if values is None:
            return
        if not isinstance(values, Mapping):
            raise self.error(f"the variables of host '{host}' are not a mapping")
        self.result.add_host(host, None, None, self.variables(values))

    def variables(self, values: Any) -> Any:
        """Return the trusted `values`. Their names get an origin, since a number or a boolean cannot carry one."""
        variables = trusted(values, self.origin, self.vault)
        if isinstance(variables, SourceMap):
            variables.key_origins = dict.fromkeys(variables, self.origin)
        return variables

    def error(self, message: str, notes: tuple[str, ...] = ()) -> InventoryError:
        """Return an InventoryError for the caller to raise."""
        return InventoryError([Diagnostic("inventory-script", message, self.origin, notes=notes)])
