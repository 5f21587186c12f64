"""A proposal bundles a plan with everything needed to show and apply it. It is what a plan file contains."""

from __future__ import annotations

import datetime as dt
import os
import pwd
from typing import TYPE_CHECKING, Any

from pyplay.plan.archive import plan_file_error, read_archive, write_archive
from pyplay.plan.codec import decode, encode
from pyplay.plan.snapshot.environment import secret_variables
from pyplay.remote.module_utils.no_log import MASK
from pyplay.startup.dataclass import dataclass, replace

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.plan.model import Plan
    from pyplay.plan.snapshot.model import Snapshot
    from pyplay.source.sealing import Key


@dataclass(frozen=True, slots=True, kw_only=True)
class Proposal:
    """A plan as it is presented to the user for approval.

    Attributes:
        plan: The steps.
        document: The plan as displayed, without secrets.
        options: The command-line options that the plan was made with, by parameter name. They contain no password.
        snapshot: The files and other inputs that the plan read on the controller.
    """

    plan: Plan
    document: Mapping[str, Any]
    options: Mapping[str, Any]
    snapshot: Snapshot


def write_proposal(path: str, proposal: Proposal, key: Key, version: str) -> None:
    """Save `proposal` as a plan file. `version` is the version of pyplay. Raises AuthorError."""
    created = dt.datetime.now(dt.UTC).isoformat(timespec="seconds")
    stripped = replace(proposal, document={}, snapshot=proposal.snapshot.without_passwords())
    entries = {
        "document": encode(proposal.document, share_maps=True).encode(),
        "plan": _without_own_secrets(encode(stripped)).encode(),
    }
    write_archive(path, key, {"pyplay_version": version, "created": created, "by": _author()}, entries)


def _without_own_secrets(text: str) -> str:
    """Mask pyplay's own key and passwords in an encoded plan.

    They can get into a plan through the facts of localhost, which include the environment.
    """
    for name in secret_variables() & os.environ.keys():
        text = text.replace(encode({name: os.environ[name]})[1:-1], encode({name: MASK})[1:-1])
    return text


def read_proposal(path: str, key: Key | None, version: str) -> Proposal:
    """Return the proposal saved at `path`. Raises AuthorError.

    Its `document` is empty, because an apply does not display the plan.
    """
    return _decode_entry(path, read_archive(path, key, version, ("plan",))[0])


def read_document(path: str, key: Key | None, version: str) -> Mapping[str, Any]:
    """Return only the document of the proposal saved at `path`. Raises AuthorError."""
    return _decode_entry(path, read_archive(path, key, version, ("document",))[0])


def _decode_entry(path: str, data: bytes) -> Any:
    try:
        return decode(data.decode())
    except ValueError as error:
        raise plan_file_error(path, "was made by another build of pyplay") from error


def _author() -> str:
    try:
        user = pwd.getpwuid(os.getuid()).pw_name
    except KeyError:
        user = str(os.getuid())
    return f"{user}@{os.uname().nodename}"
