"""Pass the parsed playbooks and inventory from the controller to the zygote, the process that forks workers.

The *early* zygote was forked when the command started (see `preload`), so it needs the inputs as a pickle. That is
safe, because the pickle only passes between processes that pyplay forked itself.

In two cases, a new zygote is forked instead, which inherits the inputs:

- The inputs are so large that forking is faster (thousands of tasks, or thousands of hosts with variables).
- The inputs cannot be pickled, for example because they contain values from user plugins.

The workers of an earlier run (see `spare`) get a pickle, too.
"""

import copyreg
import io
import os
import pickle
from collections.abc import Sequence
from functools import partial
from operator import attrgetter
from typing import Any

from pyplay.base.portable import anonymous_file
from pyplay.executor.preload import load, unpack
from pyplay.executor.zygote import RunWorker, Zygote
from pyplay.language.playbook.model import Block, Task, TaskKind
lazy from pyplay.executor.inputs import WorkerInputs
lazy from pyplay.executor.worker_setup import set_up

MAX_PICKLED_TASKS, MAX_PICKLE_BYTES = 4000, 1_500_000
"""Above these limits, pickling takes longer than importing the worker code again (about 70 ms)."""

MAX_BYTES_FOR_SPARE_WORKERS = 16_000_000
"""The limit is higher for them, since they also save the logins. But each of them holds its own copy of the inputs."""

_SENT_FIELDS = tuple(name for name in Task.__slots__ if name not in ("arg_origins", "address"))
_sent_values = attrgetter(*_SENT_FIELDS)


def send_inputs(inputs: WorkerInputs, log: int, early: Zygote | None = None) -> Zygote:
    """Return a zygote whose workers have `inputs`. `log` is the file descriptor of the log of variable changes.

    If a zygote is passed as `early`, it is used when the inputs are small enough, and closed otherwise.
    """
    pickled = None if early is None else pickle_inputs(inputs)
    if early is None or pickled is None:
        if early is not None:
            early.close()
        zygote = Zygote(load, partial(_set_up_inherited, inputs))
        zygote.send_setup([log])
        return zygote
    memory = file_with(pickled)
    early.send_setup([log, memory])
    os.close(memory)
    return early


def file_with(pickled: bytes) -> int:
    """Return the descriptor of a new file that holds the `pickled` inputs."""
    memory = anonymous_file("pyplay-inputs")
    with open(memory, "wb", closefd=False) as stream:  # `memory` is a file descriptor, not a path
        stream.write(pickled)
    return memory


class _TooLargeError(Exception):
    """The pickle exceeds the size limit."""


class _BoundedBuffer(io.BytesIO):
    """A buffer that raises _TooLargeError beyond `limit` bytes."""

    def __init__(self, limit: int) -> None:
        super().__init__()
        self._limit = limit

    def write(self, data: Any, /) -> int:
        """Append `data`."""
        if self.tell() + len(data) > self._limit:
            raise _TooLargeError
        return super().write(data)


def pickle_inputs(inputs: WorkerInputs, limit: int = MAX_PICKLE_BYTES) -> bytes | None:
    """Return `inputs` pickled, or None if they are too large or cannot be pickled."""
    if len(inputs.tasks) > MAX_PICKLED_TASKS:
        return None
    buffer = _BoundedBuffer(limit)
    pickler = pickle.Pickler(buffer, pickle.HIGHEST_PROTOCOL)
    reducers: dict[type, Any] = {} if inputs.needs_addresses else {Task: _reduce_task}
    if not (inputs.options.planning and any(map(_may_name_tasks, inputs.tasks.values()))):
        reducers[Block] = _reduce_block
    pickler.dispatch_table = copyreg.dispatch_table | reducers
    try:
        pickler.dump(inputs)
    except Exception:  # noqa: BLE001  # variables may hold anything; unpicklable inputs are inherited by fork
        return None
    return buffer.getvalue()


def _may_name_tasks(task: Task) -> bool:
    """Whether `task`, or a task that it includes, may have `replace_triggered_by`.

    During planning, workers need the play's blocks to resolve that rule.
    """
    return task.lifecycle is not None or task.kind in (TaskKind.INCLUDE_TASKS, TaskKind.INCLUDE_ROLE)


def _reduce_block(_: Block) -> tuple[Any, ...]:
    """Reduce a block to an empty one for pickling.

    Workers do not need blocks. Dropping them also cuts the references from a task, through its role, to other tasks.
    """
    return Block, ()


def _reduce_task(task: Task) -> tuple[Any, ...]:
    """Reduce a task for pickling, without `arg_origins` and `address`, which a regular run's workers do not need."""
    return _rebuild_task, _sent_values(task)


def _rebuild_task(*values: Any) -> Task:
    return Task(**dict(zip(_SENT_FIELDS, values, strict=True)))


def _set_up_inherited(inputs: WorkerInputs, fds: Sequence[int]) -> RunWorker:
    is_later_run = len(fds) > 1  # its inputs come as a pickle
    return unpack(fds) if is_later_run else set_up(inputs, fds[0])
