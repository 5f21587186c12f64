"""The part of a plugin connection that runs in the plugin's own process. The worker's side is in `connection.py`."""

from __future__ import annotations

import os
import resource
import secrets
import shlex
import subprocess
import sys
import threading
from collections.abc import Generator, Mapping
from contextlib import contextmanager, suppress
from typing import Any, NamedTuple

from pyplay.base.diagnostics.errors import BecomeError, HostUnreachable, RunnerError
from pyplay.plugins.api.ansible.errors import AnsibleConnectionFailure
from pyplay.plugins.api.ansible.plugins.become import BecomeBase
from pyplay.plugins.api.text import to_bytes
from pyplay.plugins.isolation.forking import Parent
from pyplay.plugins.isolation.process import WithDescriptors
from pyplay.plugins.loading.class_plugins import describe_exception
from pyplay.plugins.tasks.action_inputs import play_context
from pyplay.remote.module_utils.no_log import MASK
from pyplay.transport.connection.base import DEFAULT_SHELL, Completed, ConnectionOptions
from pyplay.transport.shipping.session import MAX_OUTPUT
lazy from pyplay.plugins.tasks.plugin_code import PluginCode

MAX_GROWTH = 4 * MAX_OUTPUT
"""The bytes by which a plugin's process may grow. A plugin holds a command's output in memory, in several copies."""
_WATCH_SECONDS = 0.05
_MAX_SHOWN_CHARACTERS = 300


class Prompts(NamedTuple):
    """The become settings of one command, which the plugin needs in order to answer a password prompt."""

    method: str
    user: str
    password: str | None
    key: str
    needs_terminal: bool


class _Become(BecomeBase):
    """The plugin's `self.become`. It asks the worker to recognize prompts, so it works for any become method."""

    def __init__(self, parent: Parent, prompts: Prompts) -> None:
        self._parent, self._key = parent, prompts.key
        self.name, self.prompt, self.success = prompts.method, True, marker(prompts.key)
        self.require_tty = prompts.needs_terminal
        self.set_options(direct={"become_pass": prompts.password, "become_user": prompts.user})

    def check_password_prompt(self, b_output: bytes) -> bool:
        return self._parent.call("asks", b_output, self._key)

    def check_incorrect_password(self, b_output: bytes) -> bool:
        return self._parent.call("is_refused", b_output)


class Guest:
    """Holds the plugin object. The worker calls its methods by name, through `run`."""

    def __init__(self, code: PluginCode, options: ConnectionOptions, parent: Parent) -> None:
        self._code, self._options, self._parent = code, options, parent
        self._plugin: Any = None
        self._pipes: bool | None = None
        self._max_memory = _peak_memory() + MAX_GROWTH

    def run(self, method: str, args: tuple[Any, ...]) -> Any:
        """Call `method` and convert the plugin's exceptions. Raises HostUnreachable, BecomeError, RunnerError."""
        try:
            with self._memory_watched():
                return getattr(self, method)(*args)
        except AnsibleConnectionFailure as error:
            raise HostUnreachable(self._options.host, self._options.address, str(error)) from None
        except BecomeError, RunnerError:
            raise
        except BaseException as error:  # noqa: BLE001  # the top-level handler for plugin code
            self._parent.end_if_forked(error)
            file = self._code.file
            reason = f"{describe_exception(error)} ({file.origin_of(error)})"
            raise RunnerError(f"the connection plugin '{file.name}' failed: {reason}") from None

    def connect(self, values: Mapping[str, Any]) -> bool:
        """Create the plugin object and connect.

        Return whether the plugin exposes the processes that it starts, which `start` requires.
        """
        self._plugin = self._code.fresh().create(play_context(self._options, None), None)
        self._plugin.set_options(direct=values)
        self._plugin._connect()  # noqa: SLF001
        return bool(self._plugin.has_pipelining) and hasattr(self._plugin, "_buffered_exec_command")

    def start(self, line: str) -> WithDescriptors:
        """Start a program. Return its process id and four file descriptors: stdin, stdout, stderr and a status pipe."""
        child = self._plugin._buffered_exec_command(line, stdin=subprocess.PIPE)  # noqa: SLF001
        with child.stdin, child.stdout, child.stderr:
            ends = [os.dup(stream.fileno()) for stream in (child.stdin, child.stdout, child.stderr)]
        reading, writing = os.pipe()
        threading.Thread(target=_report_status, args=(child, writing), daemon=True).start()
        return WithDescriptors(child.pid, [*ends, reading])

    def execute(self, line: str, stdin: bytes = b"", prompts: Prompts | None = None) -> Completed:
        """Run a shell line to its end."""
        self._plugin.set_become_plugin(prompts and _Become(self._parent, prompts))
        command = shlex.join([DEFAULT_SHELL, "-c", line])
        status, out, errors = self._plugin.exec_command(command, in_data=stdin or None, sudoable=prompts is not None)
        done = Completed(int(status or 0), _as_bytes(out), _as_bytes(errors))
        if len(done.out) + len(done.errors) > MAX_OUTPUT:
            raise RunnerError(f"the command wrote more than {MAX_OUTPUT} bytes")
        return done

    def takes_input(self) -> bool:
        """Whether `in_data` really reaches a command's standard input.

        This is tested, because some plugins claim to support pipelining but do not. ansible-core does not use
        pipelining by default, so the authors of those plugins may never notice.
        """
        if self._pipes is None:
            claims = self._plugin.has_pipelining or self._plugin.always_pipeline_modules
            self._pipes = bool(claims) and b"<piped>" in self.execute('read -r word; echo "<$word>"', b"piped\n").out
        return self._pipes

    def upload(self, source: str, reader: str) -> str:
        """Copy a local file to a private directory on the host, and return its path. The user `reader` may read it."""
        # safe: the directory is new and has mode 0700
        directory = f"/tmp/.pyplay-{secrets.token_hex(12)}"  # noqa: S108
        path = f"{directory}/input"
        self._require(f"mkdir -m 700 {directory}", f"make {directory}")
        self._plugin.put_file(source, path)
        if reader != "root":
            user = shlex.quote(reader)
            line = f"setfacl -m u:{user}:x {directory} && setfacl -m u:{user}:r {path} || ! rm -rf {directory}"
            self._require(line, f"let {reader} read the module (install acl on the host)")
        return path

    def reset(self) -> None:
        """Call the plugin's `reset`, which also drops persistent connections."""
        self._plugin.reset()

    def close(self) -> None:
        """Call the plugin's `close`."""
        self._plugin.close()

    @contextmanager
    def _memory_watched(self) -> Generator[None]:
        """Tell the worker if this process outgrows its limit during the block, as it does if output never ends."""
        is_done = threading.Event()

        def watch() -> None:
            while not is_done.wait(_WATCH_SECONDS):
                if _peak_memory() > self._max_memory:
                    self._parent.tell("on_overflow")
                    return

        threading.Thread(target=watch, daemon=True).start()
        try:
            yield
        finally:
            is_done.set()

    def _require(self, line: str, purpose: str) -> None:
        if (done := self.execute(line)).status:
            raise RunnerError(f"cannot {purpose}: {summary(done)}")


def _peak_memory() -> int:
    """Return the most memory that this process has used so far, in bytes."""
    return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss * (1 if sys.platform == "darwin" else 1024)


def _report_status(child: subprocess.Popen[bytes], pipe: int) -> None:
    with suppress(OSError):
        os.write(pipe, b"%d" % child.wait())
    os.close(pipe)


def marker(key: str) -> str:
    """Return the line that a command prints before it begins."""
    return f"BECOME-SUCCESS-{key}"


def _as_bytes(output: Any) -> bytes:
    return to_bytes(output.read() if hasattr(output, "read") else output or b"")


def summary(done: Completed, password: str | None = None) -> str:
    """Return a message with a command's exit status and the end of its output, with `password` masked."""
    text = (done.out + done.errors).decode("utf-8", "replace").strip()
    return (
        f"the command exited with status {done.status}: "
        f"{(text.replace(password, MASK) if password else text)[-_MAX_SHOWN_CHARACTERS:]}"
    )
