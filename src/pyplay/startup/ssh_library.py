"""Import asyncssh without its slow side effects, which take about 80 ms of the import's 170 ms.

- asyncssh looks for two optional C libraries (liboqs, nettle) with `ctypes.util.find_library`, which runs ldconfig, a
  compiler and a linker. We list the dynamic loader's directories instead.
- It imports `Self` from typing_extensions, which is large. We give it `typing`, which also has `Self`.
- Its annotations create about 1,500 types. We avoid that with `startup.plain_annotations`.
- It loads X.509 support if it can, so we make that import fail. OpenSSH has no X.509 keys, and pyplay connects with
  `x509_trusted_certs=None`.

Without this optimization, the benchmark playbook W1 (docs/performance.md) takes 13 % longer on one host.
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
    """Import asyncssh with the shortcuts that this module describes, unless it is already loaded."""
    if "asyncssh" in sys.modules:
        return
    # asyncssh names algorithms that cryptography has deprecated, such as DSA; users can do nothing about that.
    warnings.filterwarnings("ignore", category=UserWarning, module=r"asyncssh\.crypto\.")
    with suppress(ImportError, TypeError, AttributeError), plain_annotations() as plain, ExitStack() as tricks:
        if "ssh_library" not in OFF:
            tricks.enter_context(_fast_library_search())
            tricks.enter_context(_substitute_modules({"asyncssh.crypto.x509": None, "typing_extensions": plain}))
        importlib.import_module("asyncssh")
    importlib.import_module("asyncssh")  # fall back to a normal import


@contextmanager
def _fast_library_search() -> Generator[None]:
    """Within the block, replace `ctypes.util.find_library` with our version. The original is slow only on Linux."""
    import ctypes.util  # noqa: PLC0415  # slow to load, and needed only for asyncssh

    original = ctypes.util.find_library
    if sys.platform == "linux":
        ctypes.util.find_library = find_library
    try:
        yield
    finally:
        ctypes.util.find_library = original


@contextmanager
def _substitute_modules(modules: Mapping[str, ModuleType | None]) -> Generator[None]:
    """Within the block, importing a name in `modules` yields the module that it maps to. None makes the import fail.

    Modules that are already loaded are not replaced.
    """
    names = [name for name in modules if name not in sys.modules]
    table: Any = sys.modules
    table.update((name, modules[name]) for name in names)
    try:
        yield
    finally:
        for name in names:
            sys.modules.pop(name, None)


def find_library(name: str, *_: Any, system: tuple[str, ...] = DIRECTORIES, cache: str = LD_CACHE) -> str | None:
    """Return the file name of the shared library `name`, such as `liboqs.so.5` for `oqs`, or None if there is none.

    `system` lists the standard library directories, and `cache` is the path of ldconfig's cache.
    """
    prefix = f"lib{name}.so"
    directories = _directories(prefix, system, cache)
    files = [file for directory in directories for file in _list_directory(directory) if file.startswith(prefix)]
    return min(files, key=len) if files else None


def _directories(prefix: str, system: tuple[str, ...], cache: str) -> list[str]:
    """Return the directories that may contain a library whose file name begins with `prefix`."""
    from_environment = [directory for directory in os.environ.get("LD_LIBRARY_PATH", "").split(":") if directory]
    if not _may_be_in_cache(prefix.encode(), cache):
        return from_environment
    multiarch = getattr(sys.implementation, "_multiarch", None)
    multiarch_directories = [f"{directory}/{multiarch}" for directory in system[:3]] if multiarch else []
    return [*from_environment, *multiarch_directories, *system]


def _may_be_in_cache(prefix: bytes, cache: str) -> bool:
    """Whether ldconfig's cache may list a library with this prefix.

    Checking the cache is ten times faster than listing the library directories.
    """
    try:
        with open(cache, "rb") as file:  # noqa: PTH123  # str paths
            return prefix in file.read()
    except OSError:  # only glibc has this cache
        return True


@cache
def _list_directory(directory: str) -> tuple[str, ...]:
    try:
        return tuple(os.listdir(directory))  # noqa: PTH208  # only the names are needed
    except OSError:
        return ()
