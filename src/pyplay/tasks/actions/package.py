"""package: manage packages with the host's package manager."""

from pyplay.base.source.shapes import Result
from pyplay.base.source.text import Trusted
from pyplay.language.templating.own_variables import read_option
from pyplay.tasks.actions.base import ActionCall, ActionFailed
from pyplay.tasks.actions.detect import host_fact
from pyplay.tasks.actions.options import Options, text

TRAITS = {
    "passes_async": True,
    "harmless": True,
    "detects": True,
    "touches": {
        "independent": True,
        "writes": ("installroot", "download_dir"),
        "reads": ("name", "pkg", "deb"),
        "database": "packages",
    },
    "named_by": ("package", "name", "pkg", "package", "deb"),
}
OPTIONS = {
    "options": {
        "name": {"type": "raw", "doc": "Packages, as the host's package manager names them."},
        "state": {"type": "raw", "doc": "present, absent, latest, or another state that the package module supports."},
        "use": {
            "type": "raw",
            "default": "auto",
            "doc": "The module to run; auto uses ansible_package_use, or else the host's pkg_mgr fact.",
        },
    },
    "others": "taken",  # options of that module
    "check_mode": "full",
    "diff": True,
    "resource": {"kind": "package", "identity": ["name"]},
    "undo": {"remove": True},
    "platforms": "posix",
    "returns": {},
}
_OPTIONS = Options("package", OPTIONS)

MANAGERS = frozenset((
    *("apk", "apt", "apt_rpm", "atomic_container", "auto", "dnf", "dnf4", "dnf5"),
    *("homebrew", "installp", "macports", "openbsd_pkg", "opkg", "pacman", "pkg5", "pkgin"),
    *("pkgng", "portage", "slackpkg", "sorcery", "svr4pkg", "swdepot", "swupd", "unknown"),
    *("urpmi", "xbps", "yum", "zypper"),
))  # fmt: skip
"""The package managers that facts may name; each is also the name of its module."""

_MODULE_FOR_MANAGER = {"yum": "dnf", "dnf4": "dnf"}


async def run(call: ActionCall) -> Result:
    """Run the package manager's module with the task's options."""
    manager = text(_OPTIONS.check(call.args), "use") or "unknown"
    if manager == "auto":
        manager = str(await call.render(read_option, call.templar, "ansible_package_use") or "auto")
    if manager == "auto":
        manager = await _detect_manager(call)
    if manager in ("auto", "unknown"):
        raise ActionFailed("Could not detect which package manager to use. Gather facts, or set the 'use' option.")
    if manager == "atomic_container":
        raise ActionFailed(
            "The host was booted from an image, which a package manager cannot change in place. Use "
            "community.general.rpm_ostree_pkg, or name a module in the 'use' option."
        )
    name = _MODULE_FOR_MANAGER.get(manager, manager)
    args = {option: value for option, value in call.args.items() if option != "use"}
    return await call.remote.module(name, {**call.defaults(name), **args}, main=True)


async def _detect_manager(call: ActionCall) -> str:
    """Return the host's package manager. Raises ActionFailed if the host reports one that is not in `MANAGERS`."""
    manager = await host_fact(call, "pkg_mgr") or "unknown"
    if not isinstance(manager, Trusted) and manager not in MANAGERS:
        raise ActionFailed(
            f"The host reports an unknown package manager, {manager!r}. Name a module in the 'use' option."
        )
    return manager
