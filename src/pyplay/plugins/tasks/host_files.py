"""The file transfers and temporary directories of an action plugin.

These module calls are not recorded in plans or in the ledger.
"""

import posixpath
import secrets
import shlex
from collections.abc import Mapping, Sequence
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.source import inputs
from pyplay.base.source.prefixes import BUILTIN_PREFIX
from pyplay.plugins.isolation.private_file import PrivateFile
from pyplay.tasks.actions.base import ActionFailed, Remote
from pyplay.transport.connection.shells import for_each_place
lazy from pyplay.tasks.actions.files import Content
lazy from pyplay.tasks.context import RemoteRequest, TaskContext

_MAKE_DIRECTORY = '; do test -d "$t" && cd "$t" && mkdir -m 700 "$0" && pwd && exit; done; exit 1'


class HostFiles:
    """Transfers files as the task's user inside temporary directories, and as the login user elsewhere."""

    def __init__(self, context: TaskContext, request: RemoteRequest) -> None:
        self._context, self._request = context, request
        self.directories: list[str] = []

    def remote(self, *, become: bool) -> Remote:
        """Return a Remote without the task's environment, check mode and async job."""
        request = self._request
        overlay = request.overlay if become else {**request.overlay, "ansible_become": False}
        task = replace(request.task, environment=())
        return self._context.remote(
            replace(request, task=task, overlay=overlay, check_mode=False, diff=False, background=None)
        )

    async def call(
        self, name: str, args: Mapping[str, Any], *, become: bool = True, **call_options: Any
    ) -> dict[str, Any]:
        """Return the result of a built-in module. Raises ActionFailed if it fails."""
        result = await self.remote(become=become).module(BUILTIN_PREFIX + name, args, **call_options)
        if result.get("failed"):
            raise ActionFailed(result.get("stderr") or result.get("msg"))
        return result

    def is_temporary(self, path: str) -> bool:
        """Whether `path` is in one of the temporary directories."""
        return f"{posixpath.normpath(path)}/".startswith(tuple(self.directories))

    async def make_directory(self) -> str:
        """Create a temporary directory on the host, and return its path with a trailing slash."""
        name = f"pyplay-tmp-{secrets.token_hex(12)}"
        script = for_each_place(await self.remote(become=True).temporary_places()) + _MAKE_DIRECTORY
        parent = str((await self._run(["/bin/sh", "-c", script, name])).get("stdout"))
        self.directories.append(posixpath.normpath(posixpath.join("/", parent, name)) + "/")
        return self.directories[-1]

    async def remove(self, paths: Sequence[str], after: int = 0) -> None:
        """Remove those of `paths` that are temporary directories.

        `after` delays the removal by that many seconds, for an async job that still needs the directories.
        """
        selected = [directory for directory in self.directories if directory in paths or directory[:-1] in paths]
        if selected:
            line = shlex.join(["rm", "-rf", *(directory[:-1] for directory in selected)])
            delayed_line = f"trap '' HUP; (sleep {after}; {line}) </dev/null >/dev/null 2>&1 &"
            await self._run(["/bin/sh", "-c", delayed_line if after else line])
            self.directories = [directory for directory in self.directories if directory not in selected]

    async def put(self, content: Content, path: str) -> None:
        """Write `content` to `path` on the host."""
        args = {"dest": path, "checksum": content.checksum, "_size": content.size}
        await self.call("copy", args, become=self.is_temporary(path), blobs={"src": content.source})

    async def make_executable(self, path: str) -> None:
        """Let the owner execute a file."""
        if path not in self.directories:
            await self.call("file", {"path": path, "mode": "u+x"}, become=self.is_temporary(path))

    async def _run(self, argv: list[str]) -> dict[str, Any]:
        return await self.call("command", {"argv": argv, "expand_argument_vars": False})


def private_file(data: bytes) -> tuple[str, Any]:
    """Write `data` to a private file on the controller, in memory if possible. Return its path and the open file.

    Closing the file removes it.
    """
    file = inputs.view().create_on_controller(PrivateFile, data)
    return file.path(), file
