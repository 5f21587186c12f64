"""The Galaxy API that `ansible-galaxy` and `pyplay install` use, as the JSON documents of a static site.

A server returns `index.json` for a directory and ignores query strings; only roles need a server that handles queries.
Source: the requests of ansible-galaxy 2.21.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from typing import TYPE_CHECKING, Any
from urllib.parse import parse_qs, quote

from pyplay.content.versions import Version
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Mapping, Sequence

_SECONDS = 1_000_000
_Documents = dict[str, Any]
ROLES = "api/v1/roles"
ROLES_API, NO_ROLE = "api/with-roles.json", f"{ROLES}/none.json"


@dataclass(frozen=True, slots=True)
class Archive:
    """One archive of the site: `path` is relative to its root, `modified` a time in seconds since 1970."""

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
    """Return the documents of collections by path; `base_url` is where the site is."""
    made: _Documents = {"api/index.json": api_document(roles=False)}
    for name, archives in sorted(_by_name(collections).items()):
        made |= dict(_collection(name, archives, base_url.rstrip("/") + "/"))
    return made


def role_documents(roles: Iterable[Archive], base_url: str) -> _Documents:
    """Return the role documents by path, for a server that handles the queries `owner__username` and `name`.

    `ROLES_API` is the response for `api/` on such a server, and `NO_ROLE` the response for an unknown role.
    """
    made: _Documents = {ROLES_API: api_document(roles=True), NO_ROLE: role_answer("", (), base_url)}
    for name, archives in sorted(_by_name(roles).items()):
        owner, _, short = name.partition(".")
        made[f"{ROLES}/{name}/index.json"] = role_answer(f"owner__username={owner}&name={short}", archives, base_url)
        made[f"{ROLES}/{name}/versions/index.json"] = role_versions_answer(name, archives, base_url)
    return made


def api_document(*, roles: bool) -> dict[str, Any]:
    """Return the document that lists the API versions; `roles` says whether the server answers queries."""
    return {"available_versions": {"v3": "v3/", **({"v1": "v1/"} if roles else {})}, "description": "a mirror"}


def _by_name(archives: Iterable[Archive]) -> dict[str, list[Archive]]:
    """Return the archives of each name; for duplicate versions, the first is used."""
    by_name: dict[str, dict[str, Archive]] = {}
    for each in archives:
        by_name.setdefault(each.name, {}).setdefault(each.version, each)
    return {name: list(versions.values()) for name, versions in by_name.items()}


def _collection(name: str, archives: Sequence[Archive], base_url: str) -> Iterator[tuple[str, Any]]:
    namespace, short = name.split(".")
    where = f"api/v3/collections/{namespace}/{short}"
    newest = sorted(archives, key=lambda each: Version(each.version).key, reverse=True)
    changed = _changed(newest)
    first = next((each for each in newest if not Version(each.version).is_pre_release), newest[0])
    yield f"{where}/index.json", {
        "href": f"/{where}/", "namespace": namespace, "name": short, "deprecated": False,
        "versions_url": f"/{where}/versions/", "created_at": _time(min(each.modified for each in newest)),
        "updated_at": changed,
        "highest_version": {"href": f"/{where}/versions/{first.version}/", "version": first.version},
    }  # fmt: skip
    yield (
        f"{where}/versions/index.json",
        {
            "meta": {"count": len(newest)},
            "links": {"first": None, "previous": None, "next": None, "last": None},
            "data": [
                {
                    "version": each.version,
                    "href": f"/{where}/versions/{each.version}/",
                    "requires_ansible": each.requires_ansible,
                }
                for each in newest
            ],
        },
    )
    for each in newest:
        yield f"{where}/versions/{each.version}/index.json", {
            "namespace": {"name": namespace}, "collection": {"name": short}, "name": short, "version": each.version,
            "href": f"/{where}/versions/{each.version}/", "download_url": base_url + quote(each.path),
            "artifact": {"filename": each.path.rpartition("/")[2], "sha256": each.sha256, "size": each.size},
            "metadata": {"dependencies": dict(each.dependencies)}, "git_url": None,
            "signatures": [_signature(text) for text in each.signatures], "requires_ansible": each.requires_ansible,
            "git_commit_sha": None, "created_at": _time(each.modified), "updated_at": _time(each.modified),
        }  # fmt: skip


def _signature(text: str) -> dict[str, Any]:
    return {"signature": text, "pubkey_fingerprint": "", "signing_service": None, "pulp_created": None}


def _changed(archives: Sequence[Archive]) -> str:
    """Return a time that differs whenever the archives do: clients compare it with the one that they know."""
    digest = hashlib.sha256("".join(f"{each.version} {each.sha256}\n" for each in archives).encode()).digest()
    return _time(int(max(each.modified for each in archives)) + int.from_bytes(digest[:4], "big") % _SECONDS / _SECONDS)


def _time(seconds: float) -> str:
    return dt.datetime.fromtimestamp(seconds, dt.UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")


def role_answer(query: str, roles: Iterable[Archive], base_url: str) -> dict[str, Any]:
    """Return the answer to `api/v1/roles/?QUERY`: the one role OWNER.NAME that it names, with its versions."""
    words = parse_qs(query)
    owner, name = words.get("owner__username", [""])[0], words.get("name", [""])[0]
    versions = [each for each in roles if each.name == f"{owner}.{name}"]
    version_entries = [
        {"name": each.version, "download_url": base_url.rstrip("/") + "/" + quote(each.path), "source": None}
        for each in versions
    ]
    results = [
        {
            "id": f"{owner}.{name}", "name": name, "username": owner, "github_user": owner, "github_repo": name,
            "github_branch": "main", "summary_fields": {"versions": version_entries, "dependencies": []},
        }
    ] if versions else []  # fmt: skip
    return {"count": len(results), "next": None, "next_link": None, "previous": None, "results": results}


def role_versions_answer(identity: str, roles: Iterable[Archive], base_url: str) -> dict[str, Any]:
    """Return the answer to `api/v1/roles/ID/versions/`; an ID is OWNER.NAME here."""
    owner, _, name = identity.partition(".")
    results = role_answer(f"owner__username={owner}&name={name}", roles, base_url)["results"]
    versions: list[Any] = results[0]["summary_fields"]["versions"] if results else []
    return {"count": len(versions), "next": None, "next_link": None, "previous": None, "results": versions}
