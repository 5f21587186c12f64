"""Ask rsync what a `synchronize` would send and delete. A plan and its apply both do, and compare the answers."""

import asyncio
import re
from collections.abc import Iterable
from functools import lru_cache
from pathlib import Path

from pyplay.base.dataclass import replace
from pyplay.base.source import inputs
from pyplay.base.source.shapes import Result
from pyplay.language.playbook.action_table import traits_of
from pyplay.state.plan.model.snapshot import file_digest
from pyplay.state.plan.model.steps import Transfer
from pyplay.tasks.actions.registry import action_of
lazy from pyplay.tasks.actions import synchronize
lazy from pyplay.tasks.actions.base import ActionCall

# Source: `--itemize-changes` in rsync(1). An item with blanks for its attributes is unchanged.
_SENT = re.compile(r"^(?:[<>ch][fdLDS].{7,9}|\.[fdLDS]\S{7,9}) (.+)", re.MULTILINE)
_DELETED = re.compile(r"^\*deleting +(.+)", re.MULTILINE)


def is_transfer(action: str) -> bool:
    """Whether `action` runs rsync."""
    return traits_of(action).name == "synchronize"


async def dry_run(action: str, call: ActionCall) -> tuple[Result, Transfer]:
    """Return what `action` answers to `call`, which is in check mode, and what it lists. Raises ActionFailed."""
    args = {option: value for option, value in call.args.items() if option != "quiet"}
    answer = await action_of(action)(replace(call, args=args))
    source = str.__str__(await synchronize.source_on_controller(call))
    output = "" if answer.get("failed") else str(answer.get("msg"))
    sent = await asyncio.to_thread(inputs.on_controller, _digests, source, tuple(_SENT.findall(output)))
    deleted = tuple(_DELETED.findall(output))
    return answer, Transfer(source=source, dest=str.__str__(str(args["dest"])), sent=sent, deleted=deleted)


def _digests(source: str, names: Iterable[str]) -> dict[str, str]:
    """Return the digest of each of `names` that is a file of `source`, and "" for the others."""
    directory = Path(source.rpartition("/")[0] or "/")
    digests = dict.fromkeys(names, "")
    if not source:  # it is not on the controller
        return digests
    for name in digests:
        path = directory / name
        try:
            # The host can add lines to rsync's output, and must not choose a file outside the source.
            if path.resolve().is_relative_to(Path(source).resolve()) and path.is_file():
                digests[name] = _digest(str(path), path.stat().st_ctime_ns)
        except OSError, ValueError, RuntimeError:  # rsync reports a file that it cannot read
            continue
    return digests


@lru_cache(1 << 16)
def _digest(path: str, _changed_ns: int) -> str:
    return file_digest(path)
