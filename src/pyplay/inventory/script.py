"""Inventory scripts: programs that print an inventory as JSON.

Source: Ansible developer guide, "Developing dynamic inventory", "Inventory script conventions".
"""

from __future__ import annotations

import json
import subprocess
from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.errors import InventoryError
from pyplay.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.inventory.fragment import Fragment, GroupPart
from pyplay.inventory.shapes import as_list, as_mapping
from pyplay.inventory.trust import plain, trusted
from pyplay.source import outside

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.source.vault import VaultSecrets

_PROFILE = "inventory_legacy"
_GROUP_KEYS = ("hosts", "vars", "children")


def run_script(
    path: str, on_warning: Callable[[Diagnostic], None], *, vault: VaultSecrets | None = None, show_stderr: bool = True
) -> Fragment:
    """Return the inventory from running the script with `--list`, and `--host NAME` per host if it has no `_meta`.

    With `show_stderr`, its standard error becomes a warning. Raises InventoryError if it cannot be run, fails, or does
    not print an inventory.
    """
    reader = _Script(path, on_warning, vault, show_stderr=show_stderr)
    return reader.read()


def _run(argv: list[str]) -> tuple[int, bytes, bytes]:
    done = subprocess.run(argv, capture_output=True, stdin=subprocess.DEVNULL, check=False)
    return done.returncode, done.stdout, done.stderr


class _Script:
    """One inventory script and its output."""

    def __init__(
        self, path: str, on_warning: Callable[[Diagnostic], None], vault: VaultSecrets | None, *, show_stderr: bool
    ) -> None:
        self.path, self.on_warning, self.vault, self.show_stderr = path, on_warning, vault, show_stderr
        self.origin = Origin(path)
        self.result = Fragment()

    def read(self) -> Fragment:
        """Turn the answer to `--list` into a fragment."""
        data = self.call("--list")
        meta = data.pop("_meta", None)
        if meta is not None:
            self.check_meta(meta)
        for name, body in data.items():
            self.group(name, body)
        known = as_mapping(meta)
        if known is not None and "hostvars" in known:
            self.host_vars_of_all(known["hostvars"])
        else:
            for host in list(self.result.hosts):
                self.set_host_vars(host, self.call("--host", host))
        return self.result

    def check_meta(self, meta: Any) -> None:
        """Raise InventoryError if `_meta` is malformed or names a profile that is not for inventories."""
        values = as_mapping(meta)
        if values is None:
            raise self.fault(f"'_meta' is '{type(meta).__name__}' instead of 'dict'")
        profile = values.get("profile", _PROFILE)
        if not isinstance(profile, str):
            raise self.fault(f"'_meta.profile' is '{type(profile).__name__}' instead of 'str'")
        if profile != _PROFILE:
            raise self.fault(f"Unknown profile name '{profile}' in '_meta'; inventories are written in '{_PROFILE}'")

    def call(self, *arguments: str) -> dict[str, Any]:
        """Run the script and return the JSON object that it prints."""
        argv = [str(Path(self.path).absolute()), *arguments]
        try:
            done = subprocess.CompletedProcess(argv, *outside.answer(("inventory", argv), lambda: _run(argv)))
        except OSError as error:
            raise self.fault(f"Failed to execute inventory script: {error.strerror}") from error
        stderr = done.stderr.decode(errors="replace").strip()
        notes = (stderr,) if stderr else ()
        if done.returncode:
            raise self.fault(f"the inventory script returned non-zero exit code {done.returncode}", notes=notes)
        if stderr and self.show_stderr:
            message = f"the inventory script wrote to standard error: {stderr}"
            self.on_warning(Diagnostic("script-stderr", message, self.origin, severity=Severity.WARNING))
        if not done.stdout.strip():
            if arguments[0] == "--host":
                return {}
            raise self.fault("the script printed nothing", notes=notes)
        try:
            data = json.loads(done.stdout)
        except UnicodeDecodeError as error:
            raise self.fault(f"the script's output cannot be interpreted as UTF-8: {error}", notes=notes) from error
        except ValueError as error:
            message = f"the script's output for {' '.join(arguments)} could not be parsed as JSON: {error}"
            raise self.fault(message, notes=notes) from error
        mapping = as_mapping(data)
        if mapping is None:
            raise self.fault(
                f"the script's output for {' '.join(arguments)} is not an object: '{type(data).__name__}' instead "
                "of 'dict'",
                notes=notes,
            )
        return dict(mapping)

    def group(self, name: str, body: Any) -> None:
        """Read a group: a mapping, a list of hosts, or (an old form) variables for a group of one such host."""
        hosts = as_list(body)
        parts = as_mapping(body) if hosts is None else {"hosts": hosts}
        if parts is None:
            raise self.fault(f"group '{name}' is neither a mapping nor a list of hosts")
        part = self.result.group(name, self.origin)
        if not any(key in parts for key in _GROUP_KEYS):
            self.result.add_host(name, part)
            part.vars.update(plain(parts))  # as in core, such variables are not templated
            return
        self.members(name, part, parts)
        variables = parts.get("vars")
        if variables is not None:
            if not isinstance(variables, Mapping):
                raise self.fault(f"'vars' of group '{name}' is not a mapping")
            part.vars.update(trusted(variables, self.origin, self.vault))

    def members(self, name: str, part: GroupPart, parts: Mapping[str, Any]) -> None:
        """Add hosts and children."""
        for key in ("hosts", "children"):
            if not isinstance(parts.get(key) or [], list):
                raise self.fault(f"'{key}' of group '{name}' is not a list")
        for host in parts.get("hosts") or ():
            self.result.add_host(str(host), part)
        for child in parts.get("children") or ():
            self.result.group(str(child), self.origin)
            part.children[str(child)] = self.origin

    def host_vars_of_all(self, hostvars: Any) -> None:
        """Take the variables of `_meta`; hosts in no group count only where a group names them."""
        values = as_mapping(hostvars)
        if values is None:
            raise self.fault("'hostvars' of '_meta' is not a mapping")
        for host in self.result.hosts:
            self.set_host_vars(host, values.get(host))

    def set_host_vars(self, host: str, values: Any) -> None:
        """Set the variables of one host."""
        if values is None:
            return
        if not isinstance(values, Mapping):
            raise self.fault(f"the variables of host '{host}' are not a mapping")
        self.result.add_host(host, None, None, trusted(values, self.origin, self.vault))

    def fault(self, message: str, notes: tuple[str, ...] = ()) -> InventoryError:
        """Return the error for one fault."""
        return InventoryError([Diagnostic("inventory-script", message, self.origin, notes=notes)])
