"""The undo data of a change, which lets pyplay restore the previous state. `kept.py` validates, merges and stores it.

Where a value is said to be packed, the host has encoded it, and only the host decodes it again.
"""

from __future__ import annotations

from typing import Any, TypedDict

FOUND_FIELDS = ("time", "content", "owner", "group", "mode")


class UndoData(TypedDict, total=False, closed=True):
    """What was saved of one resource. The ledger stores it as JSON, with these keys."""

    altered: dict[str, Any]
    """The attributes that pyplay changed, with their new values. Any other may have been changed by hand."""
    loss: str
    """What the change has destroyed permanently."""

    # Files
    content: str | bool
    """The previous content, packed. False if it was too large, or had already been overwritten by hand."""
    written: str | bool
    """The digest of the content that pyplay last wrote. False if that is unknown."""
    edits: list[str]
    """The lines that were replaced, packed, with one item for each module call."""
    file: str
    """For the `edits` of a third-party module, the attributes of its file before and after them, packed."""
    found: str
    """The `FOUND_FIELDS` of the file before the change, separated by tabs. The earliest state sorts first."""
    label: str
    """The previous SELinux context."""
    new_label: str
    """The SELinux context that pyplay last set."""
    xattrs: str
    """The extended attributes of a removed path, packed."""
    mtime: str
    """The modification time of a removed path, in nanoseconds."""
    linked: str
    """The path and the text of each link that was removed together with a path, packed."""

    # Directories, archives and checkouts
    directory: str | bool
    """Set if the directory of a checkout already existed. It is `empty` for a directory that can be recreated."""
    recursive: bool
    """Set if a directory was changed together with its contents, of which nothing is saved."""
    overwritten: str
    """The paths that an archive has overwritten, in the form of `Resource.members`."""
    hooks: str
    """The digests of the git hooks that a checkout had when it was cloned, separated by spaces."""

    # Packages
    configured: bool
    """Whether its configuration was left over from an earlier installation."""
    automatic: bool
    """Whether apt had marked it as automatically installed."""
    replaces: str
    """The identities of the packages that it has made obsolete, one in each line."""
    unavailable: bool
    """In a plan, set if no repository has the version that is replaced or removed."""

    # Users
    password: str
    """The previous hash."""
    subordinate_ids: str
    """The ranges of a removed user, each as `subuid:FIRST:COUNT`, separated by spaces."""
    moved: bool
    """Whether the user's files were moved to the new home."""

    # Other kinds
    live: str
    """The previous value of a kernel parameter."""
    links: str
    """The names of a systemd unit, and the links to it before it was enabled or disabled, packed."""
    admits_login: bool
    """Set if a firewall rule is the last one that admits pyplay's SSH connection."""

    # The controller sets these. A host cannot.
    place: str
    """A digest of where the resource was created, such as a cloud's account and region, or a server's socket."""
    interim: bool
    """Set if the resource was no longer as the plan had found it, as after a command."""
    users: list[str]
    """The users other than root whose reports went into the entry (`Claim.limited_user`)."""
    first_user: str
    """The one among them who reported that pyplay created the resource, or first changed it."""
    owners: list[str]
    """Such users who have only changed the content or mode of a path that they own. They are not in `users`."""
    lost: list[str]
    """The keys that are missing, because the encryption key for them is not available."""
