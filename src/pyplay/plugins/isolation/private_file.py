"""A temporary file for a secret that a plugin must open by its path."""

import os
import tempfile


class PrivateFile:
    """Holds `data` on this machine, in memory if possible."""

    def __init__(self, data: bytes) -> None:
        memory = "/dev/shm"  # noqa: S108  # safe: the file gets a random name and mode 0600
        directory = memory if os.access(memory, os.W_OK) else None
        self._file = tempfile.NamedTemporaryFile(prefix="pyplay-", dir=directory)  # noqa: SIM115
        self._file.write(data)
        self._file.flush()

    def path(self) -> str:
        """Return where it is."""
        return self._file.name

    def close(self) -> None:
        """Remove it."""
        self._file.close()
