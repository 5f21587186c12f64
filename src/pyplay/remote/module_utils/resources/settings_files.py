"""Temporary configuration files that make apt or pip install exactly the versions that a plan approved."""

import os

from pyplay.remote.module_utils import files


class SettingsFiles:
    """Temporary files, and the environment variables that name them."""

    def __init__(self):
        self.streams, self.saved = [], {}

    def write(self, text, then=None):
        """Write `text` to a new file and return its path. If `then` names an existing file, its content is appended."""
        import tempfile  # noqa: PLC0415  # slow to load, and most calls pin nothing

        stream = tempfile.NamedTemporaryFile(prefix="pyplay-", buffering=0)  # noqa: SIM115  # `close` removes it
        self.streams.append(stream)
        stream.write(text.encode() + (files.read_bytes(then) if then and os.path.isfile(then) else b""))
        return stream.name

    def export(self, name, value):
        """Set an environment variable."""
        self.saved[name] = os.environ.get(name)
        os.environ[name] = value

    def close(self):
        """Remove the files, and put the environment back."""
        while self.streams:
            self.streams.pop().close()
        while self.saved:
            name, value = self.saved.popitem()
            if value is None:
                del os.environ[name]
            else:
                os.environ[name] = value
