"""Pass the parsed playbooks and inventory from the controller to the zygote, as a pickle or by fork.

The early zygote is forked when the command starts and imports the worker code while the controller parses. It then
receives a pickle, which only passes between processes that pyplay forked itself. For large inputs (thousands of tasks,
or thousands of hosts with variables), copying by `fork` is faster. In that case, or if the inputs contain values from
user plugins, the early zygote is replaced by a newly forked one.
"""

from __future__ import annotations

import copyreg
import io
import pickle
from functools import partial
from operator import attrgetter
from typing import TYPE_CHECKING, Any

from pyplay.playbook.model import Block, Task, TaskKind
from pyplay.variables.log import open_memory
from pyplay.workers.processes.preload import load
from pyplay.workers.processes.zygote import Zygote

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.workers.processes.inputs import WorkerInputs
    from pyplay.workers.processes.zygote import RunWorker

MOST_TASKS, MOST_BYTES = 4000, 1_500_000
"""Above these limits, pickling takes longer than importing the worker code again (about 70 ms)."""

_SENT = tuple(name for name in Task.__slots__ if name not in ("arg_origins", "address"))
_sent_values = attrgetter(*_SENT)


def send_inputs(inputs: WorkerInputs, log: int, early: Zygote | None = None) -> Zygote:
    """Return a zygote whose workers have `inputs` and follow the variable log at the file descriptor `log`.

    The `early` zygote is used if the inputs are small enough, and closed otherwise.
    """
    parcel = None if early is None else packed(inputs)
    if early is None or parcel is None:
        if early is not None:
            early.close()
        zygote = Zygote(load, partial(_take, inputs))
        zygote.settle([log])
        return zygote
    memory = open_memory()
    with open(memory, "wb") as stream:  # noqa: PTH123  # a descriptor
        stream.write(parcel)
        stream.flush()
        early.settle([log, memory])
    return early


class _TooMuchError(Exception):
    """The pickle exceeds the size limit."""


class _Bounded(io.BytesIO):
    """A buffer that raises _TooMuchError beyond MOST_BYTES."""

    def write(self, data: Any, /) -> int:
        """Append `data`."""
        if self.tell() + len(data) > MOST_BYTES:
            raise _TooMuchError
        return super().write(data)


def packed(inputs: WorkerInputs) -> bytes | None:
    """Return `inputs` pickled, or None if they are too large or cannot be pickled."""
    if len(inputs.tasks) > MOST_TASKS:
        return None
    buffer = _Bounded()
    pickler = pickle.Pickler(buffer, pickle.HIGHEST_PROTOCOL)
    flat: dict[type, Any] = {Task: _flat} if (inputs.mode or inputs.witness) is None else {}  # these need addresses
    if not (inputs.options.planning and any(map(_may_name_tasks, inputs.tasks.values()))):
        flat[Block] = _left_out
    pickler.dispatch_table = copyreg.dispatch_table | flat
    try:
        pickler.dump(inputs)
    except Exception:  # noqa: BLE001  # variables may hold anything; unpicklable inputs are inherited by fork
        return None
    return buffer.getvalue()


def _may_name_tasks(task: Task) -> bool:
    """Whether `task` or a task that it includes may have `replace_triggered_by`.

    A plan needs blocks to resolve that.
    """
    return task.lifecycle is not None or task.kind in (TaskKind.INCLUDE_TASKS, TaskKind.INCLUDE_ROLE)


def _left_out(_: Block) -> tuple[Any, ...]:
    """Pickle an empty block. Workers need no blocks, and without their links to roles a task is flat data."""
    return Block, ()


def _flat(task: Task) -> tuple[Any, ...]:
    """Pickle a task without its argument origins, which only the controller's checks need."""
    return _task_of, _sent_values(task)


def _task_of(*values: Any) -> Task:
    return Task(**dict(zip(_SENT, values, strict=True)))


def _take(inputs: WorkerInputs, descriptors: Sequence[int]) -> RunWorker:
    from pyplay.workers.processes.worker_setup import set_up  # noqa: PLC0415  # only in the zygote

    return set_up(inputs, descriptors[0])
