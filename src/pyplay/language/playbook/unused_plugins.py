"""Warn about user plugins that ansible-core would load but pyplay ignores."""

from collections.abc import Iterable, Iterator

from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.source import inputs

_RENAME_HINT = "rename the file, and use the new name in the inventory or the play"
_IGNORED_PLUGINS = {  # by plugin type: the ignored names (None means all), and the suggested fix
    "become": (("sudo", "su", "doas"), _RENAME_HINT),
    "connection": (
        ("ssh", "paramiko_ssh", "local", "buildah", "chroot", "docker", "incus", "iocage", "jail", "kubectl",
         "libvirt_lxc", "lxc", "lxd", "machinectl", "nsenter", "nspawn", "oc", "podman"),
        _RENAME_HINT,
    ),
    "shell": (None, "set ansible_shell_type to sh, csh or fish"),
    "strategy": (("linear", "free", "host_pinned", "debug"), "remove the file, or run the play with ansible-core"),
}  # fmt: skip


def late_plugins(directories: Iterable[str]) -> Iterator[Diagnostic]:
    """Yield a warning for each dynamically included role that has callback plugins.

    Like ansible-core, pyplay loads callback plugins only before the run starts.
    """
    for folder in filter(inputs.is_dir, (f"{directory}/callback_plugins" for directory in directories)):
        message = "include_role does not load a role's callback plugins"
        hint = "use import_role, or move callback_plugins/ beside the playbook"
        yield Diagnostic("unused-plugin", message, Origin(folder), help=hint, severity=Severity.WARNING)


def unused_plugins(directories: Iterable[str]) -> Iterator[Diagnostic]:
    """Yield a warning for each ignored plugin in these playbook and role `directories`."""
    for directory in directories:
        for kind, (names, hint) in _IGNORED_PLUGINS.items():
            folder = f"{directory}/{kind}_plugins"
            for file in sorted(inputs.listdir(folder)) if inputs.is_dir(folder) else ():
                name = file.removesuffix(".py")
                if name != file and not name.startswith("_") and (names is None or name in names):
                    message = f"the {kind} plugin '{name}' is not run: pyplay uses its own"
                    origin = Origin(f"{folder}/{file}")
                    yield Diagnostic("unused-plugin", message, origin, help=hint, severity=Severity.WARNING)
