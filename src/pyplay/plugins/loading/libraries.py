"""Give our `ansible` modules to the libraries that plugins import, so that an installed ansible-core is never loaded.

Plugin files themselves do not need this, because they have their own `__import__` (see `importer`).
"""

import sys
from importlib.abc import Loader, MetaPathFinder
from importlib.machinery import ModuleSpec
from types import ModuleType

from pyplay.plugins.loading.importer import ROOTS, Importer


class _ShimFinder(MetaPathFinder, Loader):
    def __init__(self, importer: Importer) -> None:
        self._importer = importer

    def find_spec(self, fullname: str, path: object = None, target: object = None) -> ModuleSpec | None:
        del path, target
        is_ours = fullname.partition(".")[0] in ROOTS and self._importer.has(fullname)
        return ModuleSpec(fullname, self) if is_ours else None

    def exec_module(self, module: ModuleType) -> None:
        """Put the importer's module in the place of the empty one. Python would overwrite the spec of that."""
        sys.modules[module.__name__] = self._importer.import_module(module.__name__)


def serve_libraries(importer: Importer) -> None:
    """Make `importer` handle every import of `ansible` and `ansible_collections` in this process."""
    importer.owns_process = True
    sys.meta_path[:] = [
        _ShimFinder(importer),
        *(finder for finder in sys.meta_path if not isinstance(finder, _ShimFinder)),
    ]
    for name in [name for name in sys.modules if name.partition(".")[0] in ROOTS]:
        del sys.modules[name]
