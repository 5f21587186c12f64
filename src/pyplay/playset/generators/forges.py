"""Reading the REST APIs of GitHub, GitLab and Gitea. A `Dialect` holds all that differs between them."""

from __future__ import annotations

from dataclasses import field
from typing import TYPE_CHECKING, Any, TypeVar
from urllib.parse import quote

from pyplay.content.faults import NotThereError
from pyplay.content.network.web import HttpWeb
from pyplay.playset.definition.selector import value_at
from pyplay.playset.errors import PlaysetError
from pyplay.source.shapes import is_list, is_map
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from pyplay.playset.endpoints import Endpoint

_T = TypeVar("_T")
_MAX_PAGES = 1000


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
            "base.repo.id": "target_project_id",
        },
    ),
}  # fmt: skip


class Forge:
    """One forge. Repositories are named `owner/name`. Every method raises AuthorError."""

    def __init__(self, options: Mapping[str, Any], endpoint: Endpoint) -> None:
        self._dialect = DIALECTS[options["provider"]]
        self._api: str = options.get("api", self._dialect.api).rstrip("/")
        self._web, self._headers = HttpWeb(endpoint.timeout), endpoint.headers()

    def repositories(self, owner: str) -> Iterator[Any]:
        """Return the repositories of an organization or group."""
        return self._pages(self._dialect.repositories.format(owner=self._escaped(owner)))

    def branches(self, repository: str, only: str | None) -> list[Any]:
        """Return all branches, or `only` that one. An empty repository has none."""
        route = self._route(repository) + self._dialect.branches
        if only is None:
            return list(self._pages(f"{route}?"))
        branch = self._optional(f"{route}/{self._escaped(only)}") if only else None
        return [branch] if branch else []

    def pull_requests(self, repository: str) -> Iterator[Any]:
        """Return the open pull requests."""
        return self._pages(self._route(repository) + self._dialect.pulls)

    def has_path(self, repository: str, commit: str, path: str) -> bool:
        """Whether a commit has this file or directory."""
        routes = (each.format(path=self._escaped(path.strip("/")), ref=quote(commit)) for each in self._dialect.paths)
        return any(self._optional(self._route(repository) + route) for route in routes)

    def field(self, item: Any, name: str, kind: type[_T], default: _T | None = None) -> _T:
        """Return a field of an answer, checked to be of `kind`."""
        name = self._dialect.renamed.get(name, name)
        value = value_at(item, name)
        value = default if value is None else value
        if not isinstance(value, kind):
            raise self.unexpected(f"an item without a valid `{name}`")
        return value

    def labels(self, item: Any, name: str) -> list[str]:
        """Return the names in a list of labels or topics."""
        labels = value_at(item, name)
        return [str(each.get("name") if is_map(each) else each) for each in labels] if is_list(labels) else []

    def unexpected(self, what: str) -> PlaysetError:
        """Return the error for an answer that no such forge gives."""
        return PlaysetError.of("playset-forge", f"the forge answered with {what}", help="check `provider` and `api`")

    def _pages(self, route: str) -> Iterator[Any]:
        """Yield items until a page is empty. A short page is not the end: servers may lower the page size."""
        for page in range(1, _MAX_PAGES + 1):
            items = self._get(f"{route}{self._dialect.page_size}=100&page={page}")
            if not is_list(items):
                raise self.unexpected("something other than a list")
            if not items:
                return
            yield from items
        raise self.unexpected(f"more than {_MAX_PAGES} pages")

    def _route(self, repository: str) -> str:
        return self._dialect.repository.format(name=self._escaped(repository))

    def _escaped(self, name: str) -> str:
        if ".." in name.split("/") or not name.isprintable():
            raise PlaysetError.of("playset-forge", f"{name!r} is not a name on a forge", help="correct it")
        return quote(name, safe=self._dialect.unescaped)

    def _optional(self, route: str) -> Any:
        try:
            return self._get(route)
        except NotThereError:
            return None

    def _get(self, route: str) -> Any:
        return self._web.json(self._api + route, headers=self._headers)[0]
