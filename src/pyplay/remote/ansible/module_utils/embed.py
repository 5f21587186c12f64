"""Files that are sent to the host together with a module.

The controller finds the calls of `EmbedManager.embed`, and sends each file as a Python module with the constant `DATA`.
See `transport.shipping.parts`.
"""

import contextlib
import importlib
import importlib.util
import os
import sys
import tempfile
from pathlib import Path
from typing import Iterator, NamedTuple


def carrier_name(package: str, resource: str) -> str:
    """Return the name of the Python module that carries a file."""
    return "%s._embedded_%s" % (package, resource.encode().hex())


class EmbeddedResource(NamedTuple):
    """The file `resource` of the Python package `package`."""

    package: str
    resource: str

    @property
    def python_module_ref(self) -> str:
        """The name under which Python imports the file."""
        return "%s.%s" % (self.package, os.path.splitext(self.resource)[0])

    @property
    def path_context_manager(self) -> "contextlib.AbstractContextManager[Path]":
        """A context manager that gives the path of the file. The path is valid only during the block."""
        return _extracted(self.package, self.resource)


class EmbedManager:
    """Requests files."""

    @classmethod
    def embed(cls, package: str, resource: str) -> EmbeddedResource:
        """Have a file sent with the module. Both arguments must be literals, and `package` may be relative."""
        caller = sys._getframe(1).f_globals.get("__package__") or "ansible.modules"
        return EmbeddedResource(importlib.util.resolve_name(package, caller), resource)


@contextlib.contextmanager
def _extracted(package: str, resource: str) -> Iterator[Path]:
    try:
        data = importlib.import_module(carrier_name(package, resource)).DATA
    except ImportError:
        data = _read_file(package, resource)
    with tempfile.TemporaryDirectory() as directory:
        path = Path(directory, os.path.basename(resource))
        path.write_bytes(data)
        yield path


def _read_file(package: str, resource: str) -> bytes:
    """Return the content of the file itself, which a plugin on the controller can reach."""
    for directory in importlib.import_module(package).__path__:
        if Path(directory, resource).is_file():
            return Path(directory, resource).read_bytes()
    raise FileNotFoundError("%s has no file %r, or `embed` was not called with two literals" % (package, resource))
