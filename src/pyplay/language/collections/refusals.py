"""The plugins that pyplay does not run, and why."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.base.diagnostics.model import Diagnostic, Origin
from pyplay.base.source import inputs
from pyplay.base.source.prefixes import short_name

if TYPE_CHECKING:
    from pyplay.base.source.shapes import ModuleOptions
    from pyplay.language.collections.finder import ResolvedPlugin

_NETWORK = "network devices are reached through network_cli, netconf or httpapi"
_WINDOWS = "it is for Windows hosts"
_WINDOWS_COLLECTIONS = ("ansible.windows.", "community.windows.", "microsoft.ad.")
_SHORT_NAMES = {
    "become": {"runas": _WINDOWS},
    "connection": {**dict.fromkeys(("winrm", "psrp"), _WINDOWS), **dict.fromkeys(("grpc", "persistent"), _NETWORK)},
}
_OTHER_TRANSPORTS = frozenset({"ansible.netcommon.grpc", "ansible.netcommon.persistent"})
_ON_THE_CONTROLLER = frozenset({"microsoft.ad.debug_ldap_client"})


def unsupported_reason(kind: str, name: str, *, installed: bool = True) -> str:
    """Return why pyplay cannot run the plugin `name` of `kind`, or "" if it can.

    Pass `installed=False` if no plugin file was found for the name. A short name such as `winrm` then refers to
    Ansible's built-in plugin, not to one of the user's.
    """
    if not installed and (reason := _SHORT_NAMES.get(kind, {}).get(short_name(name))):
        return reason
    if kind not in ("action", "become", "connection") or name in _ON_THE_CONTROLLER:
        return ""
    return _NETWORK if name in _OTHER_TRANSPORTS else _WINDOWS if name.startswith(_WINDOWS_COLLECTIONS) else ""


def diagnose_unsupported(
    kind: str, name: str, origin: Origin | None = None, *, installed: bool = True
) -> Diagnostic | None:
    """Return the error for using an unsupported plugin, or None if the plugin is supported."""
    reason = unsupported_reason(kind, name, installed=installed)
    if not reason:
        return None
    message = f"the {kind} plugin '{name}' is not supported: {reason}"
    return Diagnostic("unsupported-plugin", message, origin, help="run this play with ansible-core")


def is_portable_device_action(plugin: ResolvedPlugin, args: ModuleOptions) -> bool:
    """Whether an action plugin only runs a module on a network device, and so needs no files of the controller."""
    if not plugin.path or args.get("src") or args.get("backup") or plugin.name.endswith("cli_backup"):
        return False
    return b"ansible.netcommon.plugins.action.network" in inputs.read_bytes(plugin.path)
