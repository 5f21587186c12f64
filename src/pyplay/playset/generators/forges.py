"""A client for the REST APIs of forges (git hosting services): GitHub, GitLab and Gitea."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import field
from typing import Any
from urllib.parse import quote

from pyplay.base.dataclass import dataclass
from pyplay.base.source.shapes import is_list
from pyplay.galaxy.errors import ContentError, NotFoundError
from pyplay.playset.definition.selector import value_at
from pyplay.playset.errors import PlaysetError
from pyplay.playset.limits import Limits
lazy from pyplay.playset.endpoints import Endpoint

_MAX_PAGES, _MAX_LISTING_ATTEMPTS = 1000, 4


@dataclass(frozen=True)
class Dialect:
    """The URL routes and field names of one forge's API. The defaults are those of GitHub.

    Attributes:
        page_size: The name of the query parameter that sets the page size.
        unescaped: The special characters that are not percent-encoded in names.
        has_null_lists: Whether it may write an empty list as null.
        renamed: Maps GitHub's name for a field to this forge's name.
    """

    api: str = "https://api.github.com"
    repositories: str = "/orgs/{owner}/repos?"
    repository: str = "/repos/{name}"
    branches: str = "/branches"
    pulls: str = "/pulls?state=open&"
    paths: tuple[str, ...] = ("/contents/{path}?ref={ref}",)
    page_size: str = "per_page"
    unescaped: str = "/"
    has_null_lists: bool = False
    renamed: Mapping[str, str] = field(default_factory=dict[str, str])


DIALECTS = {
    "github": Dialect(),
    "gitea": Dialect(
        api="https://gitea.com/api/v1", page_size="limit", has_null_lists=True, renamed={"commit.sha": "commit.id"}
    ),
    "gitlab": Dialect(
        api="https://gitlab.com/api/v4",
        repositories="/groups/{owner}/projects?with_shared=false&",
        repository="/projects/{name}",
        branches="/repository/branches",
        pulls="/merge_requests?state=opened&",
        paths=("/repository/files/{path}?ref={ref}", "/repository/tree?path={path}&ref={ref}"),
        unescaped="",
        renamed={
            "full_name": "path_with_namespace", "ssh_url": "ssh_url_to_repo", "clone_url": "http_url_to_repo",
            "commit.sha": "commit.id", "number": "iid", "user.login": "author.username", "head.ref": "source_branch",
            "base.ref": "target_branch", "head.sha": "sha", "head.repo.id": "source_project_id",
            "base.repo.id": "target_project_id", "empty": "empty_repo",
        },
    ),
}  # fmt: skip


class OddEntryError(PlaysetError):
    """An entry of a forge's answer lacks a field, or has an invalid one."""


class Forge:
    """A client for one forge. Repositories are named `owner/name`. Any method may raise AuthorError."""

    def __init__(self, options: Mapping[str, Any], endpoint: Endpoint) -> None:
        self._dialect = DIALECTS[options["provider"]]
        self._api: str = options.get("api", self._dialect.api).rstrip("/")
        self._web, self._headers = endpoint.web(), endpoint.headers()
        self._limits = Limits()

    def repositories(self, owner: str) -> list[Any]:
        """Return the repositories of an organization or group."""
        return self._listing(self._dialect.repositories.format(owner=self._escape(owner)), "full_name")

    def branches(self, item: Any, *, only_default: bool) -> list[Any]:
        """Return the branches of an item of `repositories`."""
        default = self.field(item, "default_branch", str, "")
        try:
            return self._branches(self.field(item, "full_name", str), default if only_default else None)
        except ContentError as error:
            # GitLab names no default branch to one who may not read the code. Other failures are the forge's.
            if default and not (item.get("disabled") or item.get("repository_access_level") == "disabled"):
                raise
            raise self.odd(f"a repository whose code is switched off or hidden ({error})") from error

    def _branches(self, repository: str, only: str | None) -> list[Any]:
        route = self._route(repository) + self._dialect.branches
        if only and (branch := self._get_or_none(f"{route}/{self._escape(only)}")):
            return [branch]
        # A 404 does not prove that the branch is gone, since a forge in maintenance returns it too.
        return [item for item in self._listing(f"{route}?", "name") if only in (None, self.field(item, "name", str))]

    def pull_requests(self, repository: str) -> list[Any]:
        """Return the open pull requests."""
        return self._listing(self._route(repository) + self._dialect.pulls, "number")

    def has_path(self, repository: str, commit: str, path: str) -> bool:
        """Whether a commit has this file or directory."""
        routes = (form.format(path=self._escape(path.strip("/")), ref=quote(commit)) for form in self._dialect.paths)
        return any(self._get_or_none(self._route(repository) + route) for route in routes)

    def field[T](self, item: Any, name: str, kind: type[T], default: T | None = None) -> T:
        """Return a field of `item`, which is part of a response, after checking that the field has the type `kind`.

        `name` is the dotted name that GitHub uses. It is translated for other forges.
        """
        name = self._dialect.renamed.get(name, name)
        value = value_at(item, name)
        value = default if value is None else value
        if value is None or not isinstance(value, kind):
            raise self.odd(f"an item without a valid `{name}`")
        self._limits.check(value, f"`{name}` in the forge's response")
        return value

    def commit(self, item: Any, name: str) -> str:
        """Return a field that holds the hash of a commit, or "" if it is empty."""
        commit = self.field(item, name, str, "")
        if commit and not re.fullmatch(r"[0-9a-f]{7,64}", commit):
            raise self.odd(f"the commit {commit!r:.80}")
        return commit

    def labels(self, item: Any, name: str) -> list[str]:
        """Return the names in a list of labels or topics."""
        labels = self.field(item, name, object, list[Any]())
        if not is_list(labels):
            raise self.odd(f"an item without a valid `{name}`")
        return [label if isinstance(label, str) else self.field(label, "name", str) for label in labels]

    def odd(self, what: str) -> PlaysetError:
        """Return the error for one entry that cannot be used."""
        return OddEntryError(self._unexpected(what).diagnostics)

    def _unexpected(self, what: str) -> PlaysetError:
        return PlaysetError.of("playset-forge", f"the forge returned {what}", help="check `provider` and `api`")

    def _listing(self, route: str, key: str) -> list[Any]:
        """Return the items of all pages. `key` is the field that identifies an item.

        If an item is deleted between two requests, another item shifts to a page that was already read, and would
        appear to be deleted too. A listing with several pages is therefore fetched again until two results in a row
        agree.
        """
        previous = None
        for _ in range(_MAX_LISTING_ATTEMPTS):
            items, pages = self._pages(route, key)
            if pages <= 1 or items.keys() == previous:
                return list(items.values())
            previous = items.keys()
        raise self._unexpected("a list that keeps changing")

    def _pages(self, route: str, key: str) -> tuple[dict[str, Any], int]:
        """Return the items of all pages, indexed by the field `key`, and the number of pages.

        Only an empty page marks the end, because a server may return fewer items per page than were requested.
        """
        items: dict[str, Any] = {}
        previous = None
        for number in range(_MAX_PAGES):
            page = self._get(f"{route}{self._dialect.page_size}=100&page={number + 1}")
            if page is None and self._dialect.has_null_lists:
                page = list[Any]()
            if not is_list(page) or page == previous:
                raise self._unexpected("the same page twice" if is_list(page) else "something other than a list")
            if not page:
                return items, number
            items |= {str(self.field(item, key, object)): item for item in page}
            previous = page
        raise self._unexpected(f"more than {_MAX_PAGES} pages")

    def _route(self, repository: str) -> str:
        return self._dialect.repository.format(name=self._escape(repository))

    def _escape(self, name: str) -> str:
        if ".." in name.split("/") or not name.isprintable():
            raise PlaysetError.of("playset-forge", f"{name!r} is not a valid name on a forge", help="correct it")
        return quote(name, safe=self._dialect.unescaped)

    def _get_or_none(self, route: str) -> Any:
        try:
            return self._get(route)
        except NotFoundError:
            return None

    def _get(self, route: str) -> Any:
        return self._web.json(self._api + route, headers=self._headers)[0]
