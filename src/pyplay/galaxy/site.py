"""Generate the Galaxy API as static JSON files (*documents*), so that `ansible-galaxy` can install from a mirror.

For collections, the web server only has to return `index.json` for a directory, and ignore query strings. Roles are
looked up with a query string, so the server must map that query to a file (see `mirror.serve` and `mirror.nginx`).

Source: the requests of ansible-galaxy 2.21.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any
from urllib.parse import parse_qs, quote

from pyplay.base.dataclass import dataclass
from pyplay.galaxy.versions import Version

_MICROSECONDS = 1_000_000
_Documents = dict[str, Any]
ROLES = "api/v1/roles"
ROLES_API, NO_ROLE = "api/with-roles.json", f"{ROLES}/none.json"


@dataclass(frozen=True, slots=True)
class Archive:
    """One archive in the mirror.

    `path` is relative to the site's root, and `modified` is in seconds since the epoch.
    """

    name: str
    version: str
    path: str
    sha256: str
    size: int
    modified: float
    dependencies: Mapping[str, str]
    signatures: tuple[str, ...] = ()
    requires_ansible: str | None = None


def documents(collections: Iterable[Archive], base_url: str) -> _Documents:
    """Return the API documents for `collections`, keyed by path. `base_url` is the site's public URL."""
    by_path: _Documents = {"api/index.json": api_document(roles=False)}
    for name, archives in sorted(_group_by_name(collections).items()):
        by_path |= dict(_collection_documents(name, archives, base_url.rstrip("/") + "/"))
    return by_path


def role_documents(roles: Iterable[Archive], base_url: str) -> _Documents:
    """Return the API documents for `roles`, keyed by path.

    They need a server that handles the query parameters `owner__username` and `name`. That server returns `ROLES_API`
    for `api/`, and `NO_ROLE` for an unknown role.
    """
    by_path: _Documents = {ROLES_API: api_document(roles=True), NO_ROLE: role_response("", (), base_url)}
    for name, archives in sorted(_group_by_name(roles).items()):
        owner, _, short = name.partition(".")
        by_path[f"{ROLES}/{name}/index.json"] = role_response(
            f"owner__username={owner}&name={short}", archives, base_url
        )
        by_path[f"{ROLES}/{name}/versions/index.json"] = role_versions_response(name, archives, base_url)
    return by_path


def api_document(*, roles: bool) -> dict[str, Any]:
    """Return the document that lists the API versions. If `roles` is true, it includes v1, the API for roles."""
    return {"available_versions": {"v3": "v3/", **({"v1": "v1/"} if roles else {})}, "description": "a mirror"}


def _group_by_name(archives: Iterable[Archive]) -> dict[str, list[Archive]]:
    """Group `archives` by name. If a version appears more than once, only its first archive is kept."""
    by_name: dict[str, dict[str, Archive]] = {}
    for archive in archives:
        by_name.setdefault(archive.name, {}).setdefault(archive.version, archive)
    return {name: list(versions.values()) for name, versions in by_name.items()}


def _collection_documents(name: str, archives: Sequence[Archive], base_url: str) -> Iterator[tuple[str, Any]]:
    namespace, short = name.split(".")
    base_path = f"api/v3/collections/{namespace}/{short}"
    newest = sorted(archives, key=lambda archive: Version(archive.version).key, reverse=True)
    updated_at = _updated_at(newest)
    latest = next((archive for archive in newest if not Version(archive.version).is_pre_release), newest[0])
    yield f"{base_path}/index.json", {
        "href": f"/{base_path}/", "namespace": namespace, "name": short, "deprecated": False,
        "versions_url": f"/{base_path}/versions/",
        "created_at": _format_time(min(archive.modified for archive in newest)), "updated_at": updated_at,
        "highest_version": {"href": f"/{base_path}/versions/{latest.version}/", "version": latest.version},
    }  # fmt: skip
    yield (
        f"{base_path}/versions/index.json",
        {
            "meta": {"count": len(newest)},
            "links": {"first": None, "previous": None, "next": None, "last": None},
            "data": [
                {
                    "version": archive.version,
                    "href": f"/{base_path}/versions/{archive.version}/",
                    "requires_ansible": archive.requires_ansible,
                }
                for archive in newest
            ],
        },
    )
    for archive in newest:
        yield f"{base_path}/versions/{archive.version}/index.json", {
            "namespace": {"name": namespace}, "collection": {"name": short}, "name": short, "version": archive.version,
            "href": f"/{base_path}/versions/{archive.version}/", "download_url": base_url + quote(archive.path),
            "artifact": {"filename": archive.path.rpartition("/")[2], "sha256": archive.sha256, "size": archive.size},
            "metadata": {"dependencies": dict(archive.dependencies)}, "git_url": None,
            "signatures": [_signature(text) for text in archive.signatures],
            "requires_ansible": archive.requires_ansible,
            "git_commit_sha": None, "created_at": _format_time(archive.modified),
            "updated_at": _format_time(archive.modified),
        }  # fmt: skip


def _signature(text: str) -> dict[str, Any]:
    return {"signature": text, "pubkey_fingerprint": "", "signing_service": None, "pulp_created": None}


def _updated_at(archives: Sequence[Archive]) -> str:
    """Return a collection's `updated_at` time, which clients use to invalidate their cache.

    The microseconds come from a hash of the archives. The time therefore changes whenever an archive is added, replaced
    or removed.
    """
    digest = hashlib.sha256("".join(f"{archive.version} {archive.sha256}\n" for archive in archives).encode()).digest()
    return _format_time(
        int(max(archive.modified for archive in archives))
        + int.from_bytes(digest[:4], "big") % _MICROSECONDS / _MICROSECONDS
    )


def _format_time(seconds: float) -> str:
    return dt.datetime.fromtimestamp(seconds, dt.UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")


def role_response(query: str, roles: Iterable[Archive], base_url: str) -> dict[str, Any]:
    """Return the response to `api/v1/roles/?QUERY`: the role that `query` names, with its versions."""
    parameters = parse_qs(query)
    owner, name = parameters.get("owner__username", [""])[0], parameters.get("name", [""])[0]
    versions = [archive for archive in roles if archive.name == f"{owner}.{name}"]
    version_entries = [
        {"name": archive.version, "download_url": base_url.rstrip("/") + "/" + quote(archive.path), "source": None}
        for archive in versions
    ]
    results = [
        {
            "id": f"{owner}.{name}", "name": name, "username": owner, "github_user": owner, "github_repo": name,
            "github_branch": "main", "summary_fields": {"versions": version_entries, "dependencies": []},
        }
    ] if versions else []  # fmt: skip
    return {"count": len(results), "next": None, "next_link": None, "previous": None, "results": results}


def role_versions_response(identity: str, roles: Iterable[Archive], base_url: str) -> dict[str, Any]:
    """Return the response to `api/v1/roles/ID/versions/`. A mirror uses OWNER.NAME as the role's ID."""
    owner, _, name = identity.partition(".")
    results = role_response(f"owner__username={owner}&name={name}", roles, base_url)["results"]
    versions: list[Any] = results[0]["summary_fields"]["versions"] if results else []
    return {"count": len(versions), "next": None, "next_link": None, "previous": None, "results": versions}
