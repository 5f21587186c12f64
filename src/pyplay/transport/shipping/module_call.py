"""A module call as a `RunnerSession` takes it, and the two ways in which a Runner may decline to start it."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import field
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.transport.shipping.call_status import CallStatus
lazy from pyplay.transport.shipping.build import BuiltModule
lazy from pyplay.transport.shipping.quota import Quota

Blob = bytes | str  # content, or the path of a local file
EARLY_PIPELINE = -2
"""The pipeline of the calls that are sent before their tasks are reached. No task depends on their answers."""


class RunnerStale(Exception):  # noqa: N818  # a normal answer, not an error
    """The Runner did not start the call and must be replaced: its environment has changed, or it was idle too long."""


class CallHeld(Exception):  # noqa: N818  # a normal answer, not an error
    """The Runner did not start a call that was sent ahead, for example because a file that it uses has changed."""


@dataclass(frozen=True, slots=True)
class ModuleCall:
    """A call that is ready to be sent. `RunnerClient.prepare` creates it, and explains `blobs`, `sink` and `on_line`.

    `args` is the JSON for the module's standard input. `plain` is the content of the argument file, if the module reads
    one. `options` go into the frame's header.
    """

    module: BuiltModule
    args: bytes
    plain: bytes
    blobs: Mapping[str, Blob]
    sink: Callable[[bytes], None] | None
    on_line: Callable[[str], None] | None
    options: Mapping[str, Any]
    quota: Quota | None = None
    status: CallStatus = field(default_factory=CallStatus)


@dataclass(frozen=True, slots=True)
class PipelinePlace:
    """A call's position in a pipeline. The Runner starts a pipeline's calls one at a time, in the order of sending.

    Attributes:
        pipeline: The number of the pipeline, starting at 1.
        follows: None if the call starts regardless of earlier calls. Otherwise, a list with (path, ctime in ns, size,
            inode) for each controller file that the call uses. The Runner then holds the call back in these cases:
            - an earlier call was held back, or has found that its host differs from the plan;
            - the host can see one of the files, and the file has changed, as can happen on localhost.
    """

    pipeline: int
    follows: list[list[object]] | None = None

    def header(self) -> dict[str, Any]:
        """Return the pipeline fields for the call's frame header."""
        place = {"pipeline": self.pipeline}
        return place if self.follows is None else {**place, "follows": self.follows}
