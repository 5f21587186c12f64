"""Import asyncssh without its slow side effects, which take about 80 of 170 ms.

- asyncssh looks for two optional C libraries (liboqs, nettle) with `ctypes.util.find_library`, which runs ldconfig, a
  compiler and a linker. We search the loader's directories instead, unless ldconfig's cache rules the name out.
- It imports `Self` from typing_extensions, a large module. We supply `typing`, which has the same one.
- Its annotations create about 1,500 types (`startup.plain_annotations`).
- It skips X.509 support if cryptography lacks it, so we hide it. OpenSSH has no such keys, and connections are made
  with `x509_trusted_certs=None`.

Without this trick, W1 on one host takes 13 % longer.
"""

from __future__ import annotations

import importlib
import os
import sys
import warnings
from contextlib import ExitStack, contextmanager, suppress
from functools import cache
from typing import TYPE_CHECKING, Any

from pyplay.startup.plain_annotations import plain_annotations
from pyplay.startup.switch import OFF

if TYPE_CHECKING:
    from collections.abc import Generator, Mapping
    from types import ModuleType

DIRECTORIES = ("/usr/local/lib", "/lib", "/usr/lib", "/lib64", "/usr/lib64")
LD_CACHE = "/etc/ld.so.cache"


def load_asyncssh() -> None:
    """Import asyncssh, the quick way if it is not loaded yet."""
    if "asyncssh" in sys.modules:
        return
    # asyncssh names algorithms that cryptography has deprecated, such as DSA; users can do nothing about that.
    warnings.filterwarnings("ignore", category=UserWarning, module=r"asyncssh\.crypto\.")
    with suppress(ImportError, TypeError, AttributeError), plain_annotations() as plain, ExitStack() as tricks:
        if "ssh_library" not in OFF:
            tricks.enter_context(_own_search())
            tricks.enter_context(_stand_ins({"asyncssh.crypto.x509": None, "typing_extensions": plain}))
        importlib.import_module("asyncssh")
    importlib.import_module("asyncssh")  # fall back to a normal import


@contextmanager
def _own_search() -> Generator[None]:
    """Find libraries without running programs. Python runs them only on Linux."""
    import ctypes.util  # noqa: PLC0415  # slow to load, and needed only for asyncssh

    slow = ctypes.util.find_library
    if sys.platform == "linux":
        ctypes.util.find_library = find_library
    try:
        yield
    finally:
        ctypes.util.find_library = slow


@contextmanager
def _stand_ins(modules: Mapping[str, ModuleType | None]) -> Generator[None]:
    """Substitute `modules` for any that are not loaded yet; None makes the import fail."""
    names = [name for name in modules if name not in sys.modules]
    table: Any = sys.modules
    table.update((name, modules[name]) for name in names)
    try:
        yield
    finally:
        for name in names:
            sys.modules.pop(name, None)


def find_library(name: str, *_: Any, system: tuple[str, ...] = DIRECTORIES, cache: str = LD_CACHE) -> str | None:
    """Return the file name of the shared library `name` (`oqs` for liboqs.so.5).

    Returns None if no loader's directory has it. `system` are the standard directories, `cache` is ldconfig's list.
    """
    start = f"lib{name}.so"
    directories = _directories(start, system, cache)
    files = [file for directory in directories for file in _listed(directory) if file.startswith(start)]
    return min(files, key=len) if files else None


def _directories(start: str, system: tuple[str, ...], cache: str) -> list[str]:
    """Return the directories that may contain a library whose file name begins with `start`."""
    named = [directory for directory in os.environ.get("LD_LIBRARY_PATH", "").split(":") if directory]
    if not _may_be_listed(start.encode(), cache):
        return named
    multiarch = getattr(sys.implementation, "_multiarch", None)
    near = [f"{directory}/{multiarch}" for directory in system[:3]] if multiarch else []
    return [*named, *near, *system]


def _may_be_listed(start: bytes, cache: str) -> bool:
    """Whether ldconfig's list may hold such a name: listing the directories takes ten times as long."""
    try:
        with open(cache, "rb") as file:  # noqa: PTH123  # str paths
            return start in file.read()
    except OSError:  # other C libraries have none
        return True


@cache
def _listed(directory: str) -> tuple[str, ...]:
    try:
        return tuple(os.listdir(directory))  # noqa: PTH208  # only the names are needed
    except OSError:
        return ()
