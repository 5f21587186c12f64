"""Package managers, for modules that list installed packages."""

from abc import ABCMeta, abstractmethod

from ..common._utils import get_all_subclasses
from ..common.process import get_bin_path


def get_all_pkg_managers():
    """Return an instance of each package manager class, keyed by its lower-case name."""
    base_classes = (CLIMgr, LibMgr, RespawningLibMgr)
    return {
        manager_class.__name__.lower(): manager_class()
        for manager_class in get_all_subclasses(PkgMgr)
        if manager_class not in base_classes
    }


class PkgMgr(metaclass=ABCMeta):
    """One package manager."""

    @abstractmethod
    def is_available(self, handle_exceptions=True):
        """Whether this host has the package manager."""

    @abstractmethod
    def list_installed(self):
        """Return the installed packages in the manager's own format."""

    @abstractmethod
    def get_package_details(self, package):
        """Return {name, version, …} for one installed package."""

    def get_packages(self):
        """Return the installed packages by name. Each value is a list, because several versions may be installed."""
        by_name = {}
        for package in self.list_installed():
            details = self.get_package_details(package)
            details.setdefault("source", type(self).__name__.lower())
            by_name.setdefault(details["name"], []).append(details)
        return by_name


class LibMgr(PkgMgr):
    """A package manager that is queried through the Python library `LIB`."""

    LIB = None

    def __init__(self):
        self._lib = None
        PkgMgr.__init__(self)

    def is_available(self, handle_exceptions=True):
        """Import the library; return whether it is available."""
        try:
            self._lib = __import__(self.LIB)
        except ImportError:
            if not handle_exceptions:
                raise
            return False
        return True


class RespawningLibMgr(LibMgr):
    """A `LibMgr` that restarts the module under another Python if the current Python lacks the library."""

    CLI_BINARIES = []
    INTERPRETERS = []

    def is_available(self, handle_exceptions=True):
        """Whether the library can be imported.

        If the import fails although a program in `CLI_BINARIES` is installed, look for a Python in `INTERPRETERS` that
        has the library. If there is one, restart the module under it.
        """
        if LibMgr.is_available(self):
            return True
        from ..common.respawn import has_respawned, probe_interpreters_for_module, respawn_module  # noqa: PLC0415

        for name in self.CLI_BINARIES:
            try:
                get_bin_path(name)
            except ValueError:
                continue
            interpreter = None if has_respawned() else probe_interpreters_for_module(self.INTERPRETERS, self.LIB)
            if interpreter:
                respawn_module(interpreter)
            if not handle_exceptions:
                raise Exception("%s is installed, but the Python library %s is not" % (name, self.LIB))  # noqa: TRY002
        return False


class CLIMgr(PkgMgr):
    """A package manager that is queried through the program `CLI`."""

    CLI = None

    def __init__(self):
        self._cli = None
        PkgMgr.__init__(self)

    def is_available(self, handle_exceptions=True):
        """Find the program; return whether it is available."""
        try:
            self._cli = get_bin_path(self.CLI)
        except ValueError:
            if not handle_exceptions:
                raise
            return False
        return True
