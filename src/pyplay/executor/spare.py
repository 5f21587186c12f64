"""Pass the workers of one run to the next run of the same command, with their connections and Runners.

A plan and its apply are two runs, and so are the preview and the execution of a removal. After the first, each worker
drops its setup and waits. The next run sends it new inputs, from which it builds everything again, as the zygote does.
Only the connections remain (`Connections.set_aside`).

A worker that has loaded a plugin does not wait, since the plugin's state cannot be dropped. The next run then starts
new workers. So does a run whose inputs cannot be pickled, or that has another working directory.
"""

from __future__ import annotations

import select
import socket
import time
from collections.abc import Sequence
from contextlib import suppress
from typing import NamedTuple

lazy from pyplay.executor.zygote import WorkerHandle, Zygote

CLOSE_SECONDS = 40.0  # modules get 30 s to end


class WaitingWorkers(NamedTuple):
    """The workers of a run that has ended. `indexes` has each host's worker, and `host_counts` each worker's load."""

    zygote: Zygote
    handles: Sequence[WorkerHandle]
    indexes: dict[str, int]
    host_counts: list[int]

    @property
    def are_usable(self) -> bool:
        """Whether all of them are still alive, and have the controller's working directory."""
        poll = select.poll()
        for handle in self.handles:
            poll.register(handle.socket, select.POLLIN)  # a waiting worker sends nothing but end-of-file
        return not poll.poll(0) and self.zygote.is_in_working_directory

    def send_setup(self, fds: Sequence[int]) -> None:
        """Send the inputs of the next run, as `Zygote.send_setup` does. The pool notices if a worker has died."""
        for handle in self.handles:
            with suppress(OSError):
                socket.send_fds(handle.socket, [b"\0"], fds)
        self.zygote.send_setup(fds)

    def close(self) -> None:
        """End the workers. They first close their connections."""
        for handle in self.handles:
            with suppress(OSError):
                handle.socket.shutdown(socket.SHUT_WR)
        deadline = time.monotonic() + CLOSE_SECONDS
        for handle in self.handles:
            with handle.socket as channel:
                try:
                    channel.settimeout(max(0.0, deadline - time.monotonic()))
                    channel.recv(1)  # returns at end-of-file, since a waiting worker sends nothing
                except OSError:
                    self.zygote.reap(handle.pid)
        self.zygote.close()


class SpareWorkers:
    """Holds the workers between the runs of one command. The command calls `close`."""

    def __init__(self) -> None:
        self._waiting: WaitingWorkers | None = None
        self._open_pools = 0
        self._is_closed = False

    def take(self) -> WaitingWorkers | None:
        """Return the waiting workers, if any. The caller uses or closes them."""
        waiting, self._waiting = self._waiting, None
        return waiting

    def begin_run(self) -> None:
        """Note that a run has workers."""
        self._open_pools += 1

    def end_run(self) -> bool:
        """Return whether the workers of the run may be kept.

        They may not while another run continues: it could not close their Runners in order to delete a user.
        """
        self._open_pools -= 1
        return not (self._open_pools or self._is_closed)

    def keep(self, workers: WaitingWorkers) -> None:
        """Hold `workers` for the next run."""
        self._waiting = workers

    def close(self) -> None:
        """End the waiting workers, and keep no others from now on."""
        self._is_closed = True
        if waiting := self.take():
            waiting.close()
