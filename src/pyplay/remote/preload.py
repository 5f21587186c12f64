"""What the Runner does once for a module, before it forks, so that the module's children need not.

It imports only the standard library and pyplay's own parts. Other parts are compiled here, but each child executes them
anew, because their top level may read the host or the task's environment. Python 3.6 and up.
"""

import gc
import sys

from pyplay.remote.child import prepare_module

TYPE_CHECKING = False  # `typing` is slow to import
if TYPE_CHECKING:
    from typing import Any

SITE_MODULES = ["site", "encodings.utf_8_sig"]  # the codec is that of `.pth` files


class ShippedModule:
    """A module as the controller describes it. `shipping.build.BuiltModule` explains the fields of the description.

    `table` lists the module's *parts*, the source files that it needs. Three attributes are set by `preload`:

    - `preloaded`: whether `preload` has been called.
    - `has_version_conflict`: whether the Runner has already imported a different version of one of the parts.
    - `prepared`: for a built-in module, the module object with its top-level code already executed.

    This is also the `__loader__` of the running module.
    """

    def __init__(self, description: dict, sources: "Any") -> None:
        self._sources = sources
        self.style = description["style"]
        self.main = description["main"]
        self.path = description["path"]
        self.table = sources.table_of(description["files"])
        self.imports = description["imports"]
        self.needs_site = description["needs_site"]
        self.finish = description["finish"]
        self.builtin = description["ours"]
        self.package = description["package"]
        self.prepared: object = None
        self.has_version_conflict = False
        self.preloaded = False
        self.description = description

    def get_source(self, _name: str) -> "str | None":
        """Return the source of the main file, for tracebacks."""
        return self._sources.text(self.main)

    def write_zip(self, file: "Any") -> None:
        """Write the whole zip to a path or an open file, for a new Python to run."""
        import zipfile  # noqa: PLC0415  # imported on demand

        with zipfile.ZipFile(file, "w") as archive:
            for path, digest in self.description["files"].items():
                archive.writestr(path + "c" if digest in self._sources.compiled else path, self._sources.parts[digest])


def preload(module: ShippedModule, sources: "Any", imported: dict) -> None:
    """Prepare for a call of `module`. `imported` holds the digest of each part that this process has imported.

    An import that fails is left to the child, which reports the error. If another version of one of the module's parts
    has been imported, nothing more is imported for it.
    """
    sources.table = table = module.table
    module.has_version_conflict = any(imported.get(name, entry[0]) != entry[0] for name, entry in table.items())
    if module.preloaded:
        return
    module.preloaded = True
    if not module.has_version_conflict:
        for name in module.imports + (SITE_MODULES if module.needs_site else []):
            try:
                __import__(name)
            except BaseException:  # the child will hit the same error and report it
                continue
        imported.update((name, entry[0]) for name, entry in table.items() if name in sys.modules and name != "__main__")
    for entry in [(module.main, module.path)] + [table[name] for name in module.description["compiles"]]:
        try:
            sources.code(*entry)
        except Exception:  # likewise
            continue
    if module.builtin and not module.has_version_conflict and not module.needs_site:
        module.prepared = prepare_module(module, sources)
    preload_nss()
    if sys.version_info >= (3, 7):
        # Without this, garbage collection in a child would write to these pages, and the kernel would copy them.
        gc.freeze()


def preload_nss() -> None:
    """Look up a user and a group, so that the C library loads its NSS modules once here and not in every child."""
    for name, look_up in (("pwd", "getpwuid"), ("grp", "getgrgid")):
        if name in sys.modules:
            try:
                getattr(sys.modules[name], look_up)(0)
            except (KeyError, OSError):
                continue
