"""Read the checkpoints of formats 1 and 2, which are pickles. Only data that the key has authenticated may get here.

Unpickling can run code, and a pickle names classes by their module and has their fields by position. The tables here
map what releases wrote to today's classes, so that a run which stopped before an upgrade can still be resumed.
"""

import io
import pickle
from collections.abc import Sequence
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.source.vault import VaultSecrets
from pyplay.resume.configuration import Configuration
from pyplay.resume.model import Checkpoint, Step, Stop
from pyplay.tasks.contract.loop_progress import LoopProgress, digest
from pyplay.tasks.contract.messages import ItemResult, TaskResult

_PARENTS = {
    "tasks": "contract actions",
    "transport": "shipping connection",
    "language": "playbook inventory variables templating",
    "base": "config source diagnostics",
}
_MOVED_PACKAGES = {
    **{name: f"{parent}.{name}" for parent, names in _PARENTS.items() for name in names.split()},
    "engine": "scheduler",
    "graph": "scheduler.graph",
    "startup": "base",
}
"""Where the packages of those releases are now."""
_MOVED = {
    **{("pyplay.resume.checkpoint", name): ("pyplay.resume.model", name) for name in ("Checkpoint", "Stop", "Step")},
    ("pyplay.templating.sealed", "DecryptedText"): ("pyplay.templating.vault_values", "DecryptedText"),
    ("pyplay.templating.sealed", "Sealed"): ("pyplay.templating.vault_values", "Undecryptable"),
}
"""The classes that released checkpoints may name, and that have since moved within their package or been renamed."""
_FIELDS: dict[type, str] = {
    Checkpoint: ("steps stops last_play produced handler_labels answers orders secrets routes environment"),
    Stop: ("description places unstarted pending uncertainties has_recovered run"),
    Step: ("address label fingerprint outcome items include_items namesakes loop doubt"),
    Configuration: ("values origins config_file locked environment"),
    LoopProgress: ("digests finished in_doubt"),
    ItemResult: (
        "host task_id result label retry delegate delegate_address private ignored diff action index in_doubt"
    ),
    TaskResult: (
        "host task_id result failed changed skipped unreachable ignored private name register register_vars "
        "delegate delegate_address store notify includes add_hosts add_groups stats any_errors_fatal debugger "
        "looped label diff action upstream halts attachments began ended touched check_mode in_doubt rescued"
    ),
}
"""A pickle has the fields of a record by position. This was their order; format 1 lacks some of the last."""


def read_head(data: bytes) -> tuple[dict[str, Any], bytes]:
    """Return the head of a file, and the content that `read_content` takes."""
    options, directory, content, *configuration = _unpickle(data, VaultSecrets())
    return {"options": options, "directory": directory, "configuration": next(iter(configuration), None)}, content


def read_content(content: bytes, vault: VaultSecrets) -> Checkpoint:
    """Return the checkpoint. Raises ValueError, TypeError."""
    checkpoint: Checkpoint = _unpickle(content, vault)
    stops = {host: replace(stop, places=[*map(_with_loop, stop.places)]) for host, stop in checkpoint.stops.items()}
    return replace(checkpoint, stops=stops)


def _unpickle(data: bytes, vault: VaultSecrets) -> Any:
    class Unpickler(pickle.Unpickler):
        def persistent_load(self, pid: Any) -> VaultSecrets:
            del pid
            return vault

        def find_class(self, module_name: str, global_name: str, /) -> Any:
            module_name, global_name = _MOVED.get((module_name, global_name), (module_name, global_name))
            top, *below = module_name.split(".")
            if top == "pyplay" and below:
                below[0] = _MOVED_PACKAGES.get(below[0], below[0])
            found = super().find_class(".".join([top, *below]), global_name)
            return _with_defaults(found) if found in _FIELDS else found

    try:
        return Unpickler(io.BytesIO(data)).load()
    except (pickle.UnpicklingError, AttributeError, ImportError) as error:
        raise ValueError(error) from error


def _with_defaults(record: Any) -> type:
    """Return a stand-in for the class `record`. Its instances turn into records, even without the last fields."""
    names = _FIELDS[record].split()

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
