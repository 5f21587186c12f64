"""Tell installed content that can be fetched again from content that holds somebody's work."""

import re
from collections.abc import Callable
from pathlib import Path
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.yaml import load_file
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.installed import ROLE_INFO_FILE, InstalledContent
from pyplay.galaxy.metadata import FILES, MANIFEST, check_files, tree_hash
from pyplay.galaxy.names import ContentKind

HASH_KEY = "content_hash"
"""The key in a role's `.galaxy_install_info` for the hash of the files that were installed."""
_NOT_OURS = "was not installed by pyplay"
_MAX_LISTED = 3
_ARCHIVE = re.compile(r"[\w.+-]+\.tar\.gz")


def collection_loss(directory: Path) -> str:
    """Return why replacing the collection in `directory` would lose something, or "" if it would not."""
    if reason := _checkout(directory):
        return reason
    if not (directory / MANIFEST).is_file() or not (directory / FILES).is_file():
        return _NOT_OURS
    try:
        changes = check_files(directory)
    except ContentError:
        changes = [f"{MANIFEST} or {FILES} is damaged"]
    more = f" and {len(changes) - _MAX_LISTED} more" if len(changes) > _MAX_LISTED else ""
    return f"has been edited: {', '.join(changes[:_MAX_LISTED])}{more}" if changes else ""


def role_loss(directory: Path, is_published: Callable[[str], bool] | None) -> str:
    """Return why replacing the role in `directory` would lose something, or "" if it would not.

    `is_published` says whether files with a given hash can be fetched again. It is asked if they are not the recorded
    ones. Neither ansible-galaxy nor pyplay 0.1 records any. Without `is_published`, such a role counts as unedited.
    """
    if reason := _checkout(directory):
        return reason
    if not (directory / ROLE_INFO_FILE).is_file():
        return _NOT_OURS
    try:
        info = load_file(directory / ROLE_INFO_FILE)
    except AuthorError:
        info = None
    recorded = info.get(HASH_KEY) if is_map(info) else None
    present = tree_hash(directory, leave_out=ROLE_INFO_FILE.as_posix())
    if present == recorded or (is_published(present) if is_published else not recorded):
        return ""
    return "has been edited" if recorded else "differs from its source, and may have been edited"


def check_removable(content: InstalledContent) -> None:
    """Raise ContentError if removing `content` would lose somebody's work."""
    if content.path.is_symlink():
        return
    loss = collection_loss(content.path) if content.kind is ContentKind.COLLECTION else role_loss(content.path, None)
    if loss:
        raise ContentError.of("not-ours", f"{content.path} {loss}; nothing was removed", help="--force removes it")


def _checkout(directory: Path) -> str:
    return next((f"is a {scm} checkout" for scm in ("git", "hg") if (directory / f".{scm}").exists()), "")


def check_download_list(path: Path) -> None:
    """Raise ContentError if `path` holds anything but a list of downloaded archives, which a download may replace."""
    if not path.exists():
        return
    try:
        data = load_file(path)
    except AuthorError:
        data = None
    entries = data.get("collections") if is_map(data) and len(data) == 1 else None
    if not is_list(entries) or not all(map(_is_downloaded, entries)):
        message = f"{path} already exists and was not written by a download"
        raise ContentError.of("not-ours", message, help="choose another directory with -p")


def _is_downloaded(entry: Any) -> bool:
    return is_map(entry) and entry.keys() == {"name", "version"} and _ARCHIVE.fullmatch(str(entry["name"])) is not None
