"""Reading the REST APIs of GitHub, GitLab and Gitea. A `Dialect` holds their differences."""

from __future__ import annotations

import re
from dataclasses import field
from typing import TYPE_CHECKING, Any, TypeVar
from urllib.parse import quote

from pyplay.content.faults import NotFoundError
from pyplay.playset.definition.selector import value_at
from pyplay.playset.errors import PlaysetError
from pyplay.playset.limits import Limits
from pyplay.source.shapes import is_list
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.playset.endpoints import Endpoint

_T = TypeVar("_T")
_MAX_PAGES, _MAX_READINGS = 1000, 4


@dataclass(frozen=True)
class Dialect:
    """The routes of a forge, and its names for fields. The defaults, and the keys of `renamed`, are GitHub's."""

    api: str = "https://api.github.com"
    repositories: str = "/orgs/{owner}/repos?"
    repository: str = "/repos/{name}"
    branches: str = "/branches"
    pulls: str = "/pulls?state=open&"
    paths: tuple[str, ...] = ("/contents/{path}?ref={ref}",)
    page_size: str = "per_page"
    unescaped: str = "/"
    renamed: Mapping[str, str] = field(default_factory=dict[str, str])


DIALECTS = {
    "github": Dialect(),
    "gitea": Dialect(api="https://gitea.com/api/v1", page_size="limit", renamed={"commit.sha": "commit.id"}),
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


class Forge:
    """One forge. Repositories are named `owner/name`. Every method raises AuthorError."""

    def __init__(self, options: Mapping[str, Any], endpoint: Endpoint) -> None:
        self._dialect = DIALECTS[options["provider"]]
        self._api: str = options.get("api", self._dialect.api).rstrip("/")
        self._web, self._headers = endpoint.web(), endpoint.headers()
        self._limits = Limits()

    def repositories(self, owner: str) -> list[Any]:
        """Return the repositories of an organization or group."""
        return self._listing(self._dialect.repositories.format(owner=self._escaped(owner)), "full_name")

    def branches(self, repository: str, only: str | None) -> list[Any]:
        """Return all branches, or `only` that one. An empty repository has none."""
        route = self._route(repository) + self._dialect.branches
        if only and (branch := self._optional(f"{route}/{self._escaped(only)}")):
            return [branch]
        # A 404 does not prove that the branch is gone, since a forge in maintenance returns it too.
        return [each for each in self._listing(f"{route}?", "name") if only in (None, self.field(each, "name", str))]

    def pull_requests(self, repository: str) -> list[Any]:
        """Return the open pull requests."""
        return self._listing(self._route(repository) + self._dialect.pulls, "number")

    def has_path(self, repository: str, commit: str, path: str) -> bool:
        """Whether a commit has this file or directory."""
        routes = (each.format(path=self._escaped(path.strip("/")), ref=quote(commit)) for each in self._dialect.paths)
        return any(self._optional(self._route(repository) + route) for route in routes)

    def field(self, item: Any, name: str, kind: type[_T], default: _T | None = None) -> _T:
        """Return a field of an answer, checked to be of `kind`."""
        name = self._dialect.renamed.get(name, name)
        value = value_at(item, name)
        value = default if value is None else value
        if value is None or not isinstance(value, kind):
            raise self.unexpected(f"an item without a valid `{name}`")
        self._limits.check(value, f"`{name}` in the forge's response")
        return value

    def commit(self, item: Any, name: str) -> str:
        """Return a field that holds the hash of a commit."""
        commit = self.field(item, name, str)
        if not re.fullmatch(r"[0-9a-f]{7,64}", commit):
            raise self.unexpected(f"the commit {commit!r:.80}")
        return commit

    def labels(self, item: Any, name: str) -> list[str]:
        """Return the names in a list of labels or topics."""
        labels = self.field(item, name, object, list[Any]())
        if not is_list(labels):
            raise self.unexpected(f"an item without a valid `{name}`")
        return [each if isinstance(each, str) else self.field(each, "name", str) for each in labels]

    def unexpected(self, what: str) -> PlaysetError:
        """Return the error for an unexpected answer from the forge."""
        return PlaysetError.of("playset-forge", f"the forge returned {what}", help="check `provider` and `api`")

    def _listing(self, route: str, key: str) -> list[Any]:
        """Return the items of all pages. `key` is the field that identifies an item.

        If an item is deleted between two requests, another shifts to a page that was already read, and would seem
        deleted too. So a listing with several pages is repeated until two readings agree.
        """
        previous = None
        for _ in range(_MAX_READINGS):
            items, pages = self._pages(route, key)
            if pages <= 1 or items.keys() == previous:
                return list(items.values())
            previous = items.keys()
        raise self.unexpected("a list that keeps changing")

    def _pages(self, route: str, key: str) -> tuple[dict[str, Any], int]:
        """Return the items by `key` and the number of pages. A short page is not the end: servers limit their size."""
        items: dict[str, Any] = {}
        previous = None
        for number in range(_MAX_PAGES):
            page = self._get(f"{route}{self._dialect.page_size}=100&page={number + 1}")
            if not is_list(page) or page == previous:
                raise self.unexpected("the same page twice" if is_list(page) else "something other than a list")
            if not page:
                return items, number
            items |= {str(self.field(item, key, object)): item for item in page}
            previous = page
        raise self.unexpected(f"more than {_MAX_PAGES} pages")

    def _route(self, repository: str) -> str:
        return self._dialect.repository.format(name=self._escaped(repository))

    def _escaped(self, name: str) -> str:
        if ".." in name.split("/") or not name.isprintable():
            raise PlaysetError.of("playset-forge", f"{name!r} is not a valid name on a forge", help="correct it")
        return quote(name, safe=self._dialect.unescaped)

    def _optional(self, route: str) -> Any:
        try:
            return self._get(route)
        except NotFoundError:
            return None

    def _get(self, route: str) -> Any:
        return self._web.json(self._api + route, headers=self._headers)[0]
