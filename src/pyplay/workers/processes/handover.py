"""From the controller to the zygote: what was parsed, by inheritance or as bytes.

A zygote that was forked when the command began loads what workers are made of while the controller reads playbooks and
inventory, and then gets these as a pickle, which travels between processes that pyplay forked itself. Of much
(thousands of tasks, or of hosts with variables) a copy by `fork` is quicker: then, and where values of users' plugins
are among it, that zygote is given up for one that is forked now.
"""

from __future__ import annotations

import copyreg
import io
import pickle
from functools import partial
from operator import attrgetter
from typing import TYPE_CHECKING, Any

from pyplay.playbook.model import Block, Task
from pyplay.variables.log import open_memory
from pyplay.workers.processes.preload import load
from pyplay.workers.processes.zygote import Zygote

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.workers.processes.inputs import WorkerInputs
    from pyplay.workers.processes.zygote import RunWorker

MOST_TASKS, MOST_BYTES = 4000, 1_500_000
"""Above these a pickle takes longer than loading anew what workers are made of, some 70 ms."""

_SENT = tuple(name for name in Task.__slots__ if name not in ("arg_origins", "address"))
_sent_values = attrgetter(*_SENT)


def hand_over(inputs: WorkerInputs, log: int, early: Zygote | None = None) -> Zygote:
    """Return the zygote whose workers have `inputs`, and the variables' log at the file descriptor `log`.

    It is `early` if what is handed over is little enough; else that one is ended.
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
    """What is pickled takes more bytes than it may."""


class _Bounded(io.BytesIO):
    """Takes no more than MOST_BYTES. Raises _TooMuchError."""

    def write(self, data: Any, /) -> int:
        """Take some bytes."""
        if self.tell() + len(data) > MOST_BYTES:
            raise _TooMuchError
        return super().write(data)


def packed(inputs: WorkerInputs) -> bytes | None:
    """Return `inputs` as bytes, None where it is too much or cannot travel."""
    if len(inputs.tasks) > MOST_TASKS:
        return None
    buffer = _Bounded()
    pickler = pickle.Pickler(buffer, pickle.HIGHEST_PROTOCOL)
    flat: dict[type, Any] = {Task: _flat} if inputs.mode is None else {}  # plans need addresses
    pickler.dispatch_table = copyreg.dispatch_table | {Block: _left_out} | flat
    try:
        pickler.dump(inputs)
    except Exception:  # noqa: BLE001  # variables may be anything; what does not travel is inherited
        return None
    return buffer.getvalue()


def _left_out(_: Block) -> tuple[Any, ...]:
    """Workers walk no blocks: without them, and their way back to roles, a task is a row of values."""
    return Block, ()


def _flat(task: Task) -> tuple[Any, ...]:
    """Leave out where arguments stand, too: they were judged here."""
    return _task_of, _sent_values(task)


def _task_of(*values: Any) -> Task:
    return Task(**dict(zip(_SENT, values, strict=True)))


def _take(inputs: WorkerInputs, descriptors: Sequence[int]) -> RunWorker:
    from pyplay.workers.processes.worker_setup import set_up  # noqa: PLC0415  # in the zygote alone

    return set_up(inputs, descriptors[0])
