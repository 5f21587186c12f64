"""Save a `Proposal`, which is a plan with its options and its snapshot, and read it back.

The zip has two files. `document` is the plan as it is displayed, with secrets masked, and is all that `pyplay show`
decodes. `plan` has what an apply needs. Passwords for hosts and vaults are omitted, and the apply must be given them
again. `archive` encrypts and signs both.
"""

import datetime as dt
import hashlib
import os
import pwd
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.user_key import Key
from pyplay.remote.module_utils.no_log import MASK
from pyplay.state.plan.file.archive import UPGRADE, plan_file_error, read_archive, write_archive
from pyplay.state.plan.model.codec import decode, encode
from pyplay.state.plan.model.overview import NO_OVERVIEW
from pyplay.state.plan.model.records import Proposal
from pyplay.state.plan.snapshot.view import secret_variables
lazy from pyplay.state.plan.model.schema import PlanDocument

_WITH_DIFF = "with_diff"  # the key of the document's variant that has the text of private files


def write_proposal(path: str, proposal: Proposal, with_diff: PlanDocument, key: Key, version: str) -> None:
    """Save `proposal`, and the document that `--diff` shows. `version` is the version of pyplay. Raises AuthorError."""
    created = dt.datetime.now(dt.UTC).isoformat(timespec="seconds")
    plan = replace(proposal.plan, overview=NO_OVERVIEW)  # the document has it
    stripped = replace(proposal, plan=plan, document={}, snapshot=proposal.snapshot.without_passwords())
    variant = {} if with_diff == proposal.document else {_WITH_DIFF: with_diff}
    files = {
        "document": encode({**proposal.document, **variant}, share_maps=True).encode(),
        "plan": _without_own_secrets(encode(stripped)).encode(),
    }
    write_archive(path, key, {"pyplay_version": version, "created": created, "by": _author()}, files)


def _without_own_secrets(text: str) -> str:
    """Mask pyplay's own key and passwords in an encoded plan.

    They can get into a plan through the facts of localhost, which include the environment.
    """
    for name in secret_variables() & os.environ.keys():
        # Without its braces, an encoded mapping is one `"name":"value"` pair, as it appears in a larger mapping.
        secret_pair = encode({name: os.environ[name]})[1:-1]
        masked_pair = encode({name: MASK})[1:-1]
        text = text.replace(secret_pair, masked_pair)
    return text


def read_proposal(path: str, key: Key | None) -> Proposal:
    """Return the proposal saved at `path`. Raises AuthorError.

    Its `document` is empty, because an apply does not display the plan. By its `fingerprint`, the ledger recognizes a
    plan that has already been applied.
    """
    (data,) = read_archive(path, key, ("plan",))
    return replace(_decoded(path, data), fingerprint=hashlib.sha256(data).hexdigest()[:32])


def read_document(path: str, key: Key | None, *, shows_private: bool) -> PlanDocument:
    """Return only the document of the proposal saved at `path`. Raises AuthorError."""
    (data,) = read_archive(path, key, ("document",))
    document = _decoded(path, data)
    with_diff = document.pop(_WITH_DIFF, document)
    return with_diff if shows_private else document


def _decoded(path: str, data: bytes) -> Any:
    try:
        return decode(data.decode())
    except ValueError as error:
        raise plan_file_error(path, "contains data from a newer release", UPGRADE) from error


def _author() -> str:
    try:
        user = pwd.getpwuid(os.getuid()).pw_name
    except KeyError:
        user = str(os.getuid())
    return f"{user}@{os.uname().nodename}"
