"""A checkpoint, which holds all that is needed to resume a run, and its encrypted file.

The file is the line `pyplay checkpoint FORMAT`, followed by a compressed pickle that is encrypted with the user's key.
Pickle keeps the types that say whether a text is trusted or secret. It is safe here because nothing is unpickled unless
the key has authenticated it. Vault passwords are left out, although encrypted values refer to them.

The pickle has the fields of a record by position. A new field goes last, and its default is what older files mean.
"""

from __future__ import annotations

import io
import os
import pickle
import re
import zlib
from dataclasses import field, fields
from pathlib import Path
from typing import TYPE_CHECKING, Any, Literal

from pyplay.contract.loop_progress import LoopProgress, digest
from pyplay.contract.messages import ItemResult, TaskResult
from pyplay.diagnostics.errors import AuthorError
from pyplay.resume import checkpoint_files
from pyplay.resume.pending_files import write_private
from pyplay.source.user_key import DecryptionError, ensure_key, find_key
from pyplay.source.vault import VaultSecrets
from pyplay.startup.dataclass import dataclass, replace

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from pyplay.resume.configuration import Configuration
    from pyplay.run.project import Project

FORMAT = 3
"""Raise this whenever a stored class changes, including the results of `contract.messages`."""
_HEADER = re.compile(rb"pyplay checkpoint (\d{1,9})\n")
_PURPOSE = "checkpoint"
_MOVED = {
    ("pyplay.templating.sealed", "DecryptedText"): ("pyplay.templating.vault_values", "DecryptedText"),
    ("pyplay.templating.sealed", "Sealed"): ("pyplay.templating.vault_values", "Undecryptable"),
}
"""The classes that released checkpoints may name, and that have since moved or been renamed."""
RUN_AGAIN = "run the playbook again, with --run-pending-handlers"

Doubt = Literal["", "unknown", "cancelled", "still running", "may still be running", "finished"]
"""What is known about a task that was sent and not answered: nothing, or the `StopState` after an interrupt."""

StepKey = tuple[str, tuple[str, ...]]
"""The `address` and `include_items` of a step."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Step:
    """One task on one host.

    Attributes:
        address: See `step_address`.
        outcome: As in `journal.SentTask`. None for a task that has to run again.
        items: What format 1 has instead of `loop`: the finished items, without their positions.
        fingerprint: What the task was made of; see `fingerprints`.
        include_items: The items of the looped includes around the task; see `fingerprints.include_items`.
        namesakes: For a task that has to run again, the definitions of all tasks that share its name and file.
        loop: The loop of an include, or of a task that has to run again.
        doubt: Empty unless the task, or one of its items, was sent and not answered.
    """

    address: str
    label: str
    fingerprint: Mapping[str, str]
    outcome: TaskResult | tuple[bool, bool, tuple[str, ...]] | None = None
    items: Sequence[ItemResult] = ()
    include_items: tuple[str, ...] = ()
    namesakes: Sequence[str] = ()
    loop: LoopProgress | None = None
    doubt: Doubt = ""

    @property
    def key(self) -> StepKey:
        """What tells the step from the host's others, except from those for an equal item of an include."""
        return self.address, self.include_items


@dataclass(frozen=True, slots=True, kw_only=True)
class Stop:
    """How a host stopped before the end of the run.

    Attributes:
        description: Where it stopped, such as `failed at 'Install'`.
        places: The tasks that failed or were running, and those whose work was `uncommitted`.
        unstarted: The addresses of the tasks that the graph strategy had left for later, in favour of following ones.
        pending: Its pending handlers; see `pending_handlers`.
        uncertainties: Why further tasks would run again, besides those that failed or were running.
        has_recovered: Whether tasks of `rescue` or `always` ran after the failure.
        run: The id of the run in which the host was last looked at, if that is not the checkpoint's own.
        has_lost_work: Whether some `places` had finished, but their work has ended with a device's session.
    """

    description: str
    places: Sequence[Step] = ()
    unstarted: frozenset[str] = frozenset()
    pending: Mapping[str, str] = field(default_factory=dict[str, str])
    uncertainties: Sequence[str] = ()
    has_recovered: bool = False
    run: str = ""
    has_lost_work: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class Checkpoint:
    """What a stopped run has done.

    Attributes:
        steps: For every host of the run, the tasks that need not run again.
        stops: The unfinished hosts.
        last_play: The address of the last play that began.
        produced: The names of the variables that tasks have set, which fingerprints leave out.
        handler_labels: The names of the pending handlers, by key.
        answers, orders: As in `Journal`, without the private answers.
        secrets: The texts to mask, since the stored results may contain them.
        routes: Where the hosts and the delegates led; see `routes`.
        environment: The digests of the environment variables that lookups have read, by name.
    """

    steps: Mapping[str, Sequence[Step]]
    stops: Mapping[str, Stop]
    last_play: str
    produced: frozenset[str]
    handler_labels: Mapping[str, str]
    answers: Mapping[tuple[str, str], Any]
    orders: Mapping[str, Sequence[str]]
    secrets: Sequence[str]
    routes: Mapping[str, Mapping[str, str]] = field(default_factory=dict[str, "Mapping[str, str]"])
    environment: Mapping[str, str] = field(default_factory=dict[str, str])


@dataclass(frozen=True, slots=True)
class CheckpointFile:
    """A decrypted file. `options` and `directory` are those of the stopped command.

    Format 1 has no `configuration`.
    """

    path: Path
    options: Mapping[str, Any]
    directory: str
    _content: bytes
    configuration: Configuration | None = None

    @property
    def run_id(self) -> str:
        """The id of the stopped run."""
        return self.path.name.partition(".")[0]

    def checkpoint(self, vault: VaultSecrets) -> Checkpoint:
        """Return the content, whose encrypted values will be decrypted with `vault`. Raises AuthorError."""

        class Unpickler(pickle.Unpickler):
            def persistent_load(self, pid: Any) -> VaultSecrets:
                del pid
                return vault

            def find_class(self, module_name: str, global_name: str, /) -> Any:
                found = super().find_class(*_MOVED.get((module_name, global_name), (module_name, global_name)))
                return _with_defaults(found) if found in (Checkpoint, Stop, Step, TaskResult, ItemResult) else found

        try:
            checkpoint: Checkpoint = Unpickler(io.BytesIO(self._content)).load()
        except (pickle.UnpicklingError, AttributeError, ImportError, TypeError, ValueError) as error:
            raise _unusable(self.run_id, f"this version of pyplay cannot read it ({error})") from error
        stops = {
            host: replace(stop, places=[*map(_with_loop, stop.places)], run=stop.run or self.run_id)
            for host, stop in checkpoint.stops.items()
        }
        return replace(checkpoint, stops=stops)

    def claim(self) -> None:
        """Delete the file, so that nobody can run its remaining tasks a second time. Raises AuthorError."""
        discard(self.path)


def discard(path: Path) -> None:
    """Delete the checkpoint at `path`. Raises AuthorError."""
    run_id = path.name.partition(".")[0]
    try:
        path.unlink()
    except FileNotFoundError:
        raise AuthorError.of("checkpoint", f"run {run_id} has been resumed or repeated meanwhile") from None
    except OSError as error:
        raise _unusable(run_id, f"it cannot be deleted ({error})") from error


def _with_defaults(record: Any) -> type:
    """Return a stand-in for the class `record`. Its instances turn into records, even without the last fields."""
    names = [each.name for each in fields(record)]

    def set_state(self: Any, state: Sequence[Any]) -> None:
        object.__setattr__(self, "__class__", record)
        record.__init__(self, **dict(zip(names, state, strict=False)))

    return type(record.__name__, (record,), {"__slots__": (), "__setstate__": set_state})


def _with_loop(place: Step) -> Step:
    """Return `place` with the `items` of format 1 as a `loop`, in which only the finished items are known."""
    if not place.items:
        return place
    finished: dict[int, ItemResult] = {}
    digests: list[str] = []
    for item in place.items:
        values = item.result  # they tell the position only under `index_var` or `extended`
        position = values.get(values.get("ansible_index_var", ""), values.get("ansible_loop", {}).get("index0"))
        digests += [""] * (position - len(digests) if isinstance(position, int) else 0)
        finished[len(digests)] = item
        digests.append(digest(values.get(values.get("ansible_loop_var", "item"), item.label)))
    return replace(place, items=(), loop=LoopProgress(digests, finished))


class _Pickler(pickle.Pickler):
    def persistent_id(self, obj: Any) -> str | None:
        return "vault" if type(obj) is VaultSecrets else None


def save(project: Project, checkpoint: Checkpoint, configuration: Configuration) -> None:
    """Write the checkpoint of a run. Raises OSError, AuthorError if the key is unusable, and what pickle raises."""
    run_id, request, content = project.run_id, project.request, io.BytesIO()
    options = {**request.options(), "live": project.caller.live}
    _Pickler(content, pickle.HIGHEST_PROTOCOL).dump(checkpoint)
    data = zlib.compress(pickle.dumps((options, str(Path.cwd()), content.getvalue(), configuration)), 1)
    encrypted = ensure_key(os.environ).derive(_PURPOSE).encrypt(data, run_id)
    header = f"pyplay checkpoint {FORMAT}\n".encode()
    write_private(checkpoint_files.directory(), checkpoint_files.name_for(run_id, project), header + encrypted)


def open_file(path: Path) -> CheckpointFile:
    """Decrypt the checkpoint at `path`. Raises AuthorError."""
    run_id = path.name.partition(".")[0]
    try:
        data = path.read_bytes()
    except OSError as error:
        raise _unusable(run_id, str(error)) from error
    if (header := _HEADER.match(data)) is None:
        raise _unusable(run_id, "it is damaged")
    if int(header[1]) > FORMAT:
        raise _unusable(run_id, f"a newer version of pyplay wrote it, in format {int(header[1])}")
    key = find_key(os.environ)
    if key is None:
        raise _unusable(run_id, "the key that encrypted it is missing")
    try:
        decrypted = key.derive(_PURPOSE).decrypt(data[header.end() :], run_id)
    except DecryptionError:
        raise _unusable(run_id, "it is damaged, or was encrypted with another key") from None
    return CheckpointFile(path, *pickle.loads(zlib.decompress(decrypted)))  # noqa: S301  # authenticated above


def _unusable(run_id: str, reason: str) -> AuthorError:
    return AuthorError.of("checkpoint", f"cannot use the checkpoint of run {run_id}: {reason}", help=RUN_AGAIN)
