"""The control messages between the controller and a worker. Task results are in `tasks.contract.messages`."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import field
from typing import Any, Literal

from pyplay.base.dataclass import dataclass
lazy from pyplay.language.playbook.model import Play, Role, Task
lazy from pyplay.tasks.contract.executor import StoppedTask
lazy from pyplay.tasks.contract.messages import Round


@dataclass(frozen=True, slots=True)
class RunRound:
    """Run one task on some of this worker's hosts. For `hidden_names`, see `SecretTexts`.

    `disturbances` counts the `Disturbed` messages of all workers so far.
    """

    round: Round
    hidden_names: frozenset[str] = frozenset()
    disturbances: int = 0


@dataclass(frozen=True, slots=True)
class Disturbed:
    """Worker to controller: a host may have changed, so no worker may use the answers that it has read ahead."""


@dataclass(frozen=True, slots=True)
class Define:
    """Define tasks that were loaded after the workers were forked.

    `roles` holds, by play id, the complete role list of each play that has gained a role.
    """

    tasks: tuple[Task, ...]
    roles: dict[int, tuple[Role, ...]] = field(default_factory=dict[int, "tuple[Role, ...]"])


@dataclass(frozen=True, slots=True)
class NewVariables:
    """On a cluster, what a worker needs for the next round. `changes` is a pickled `cluster.variables.Changes`."""

    owners: tuple[Play | Role, ...]
    changes: bytes


@dataclass(frozen=True, slots=True)
class Release:
    """Close the connections of hosts that have no play left."""

    hosts: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class Reset:
    """Drop every connection to this host."""

    host: str


@dataclass(frozen=True, slots=True)
class SetAside:
    """Expect a long pause: make the connections spare ones (`Connections.set_aside`)."""


@dataclass(frozen=True, slots=True)
class CloseSpare:
    """Close the spare connections that no task has used."""


@dataclass(frozen=True, slots=True)
class CancelAll:
    """Stop every running task, and answer with `Stopped`."""


@dataclass(frozen=True, slots=True)
class Stopped:
    """Worker to controller: what became of the tasks that were running."""

    tasks: tuple[StoppedTask, ...]


@dataclass(frozen=True, slots=True)
class CloseDown:
    """Close every connection, and exit. A worker that `may_wait` can answer `WAITING` instead (see `spare`)."""

    may_wait: bool = False


WAITING = b"waiting"
"""Worker to controller: the payload of its last frame before it waits for the inputs of the next run."""


@dataclass(frozen=True, slots=True)
class Records:
    """Worker to controller: the files and other inputs that the worker read while planning. See `source.inputs`."""

    records: Mapping[str, Any]


@dataclass(frozen=True, slots=True)
class Secrets:
    """In both directions: newly found secrets, sent before any message that may contain them."""

    texts: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class VariablesRead:
    """Worker to controller: the names of the environment variables that lookups have read."""

    names: frozenset[str]


@dataclass(frozen=True, slots=True)
class Bug:
    """Worker to controller: the worker has crashed on a bug. `message` names the file with the crash report."""

    message: str


@dataclass(frozen=True, slots=True)
class Unopened:
    """Relay to controller: the cluster's worker has never answered, so it has got none of its rounds."""


@dataclass(frozen=True, slots=True)
class PromptRequest:
    """Worker to controller: show `text`, ask for a line, or wait up to `seconds` for a line.

    If `keep` is set, the answer is reused for identical questions.
    """

    number: int
    text: str
    purpose: Literal["show", "ask", "pause"] = "ask"
    echo: bool = True
    seconds: float | None = None
    keep: bool = False


@dataclass(frozen=True, slots=True)
class PromptAnswer:
    """Controller to worker: the line typed, or None. `aborted` means that the user aborted the task."""

    number: int
    text: str | None
    aborted: bool = False
