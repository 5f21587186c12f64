"""The generators `scm` (repositories on GitHub, GitLab or Gitea) and `pull_request`.

An item is selected if it passes any one of the `filters`. To pass a filter, it must meet all of the filter's
conditions. A *forge* is a git hosting service.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any

from pyplay.playset.generators.base import Context, Parameters, normalize
from pyplay.playset.generators.forges import Forge
from pyplay.playset.templates import REMOTE_REPOSITORY

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

_NO_FILTER: tuple[Mapping[str, Any], ...] = ({},)


def from_scm(options: Mapping[str, Any], context: Context) -> Iterator[Parameters]:
    """Yield a parameter set for each repository of an organization. If `all_branches` is set, yield one per branch."""
    forge = Forge(options, context.endpoint(options))
    for item in forge.repositories(context.text(options["organization"])):
        full_name, labels = forge.field(item, "full_name", str), forge.labels(item, "topics")
        owner, _, name = full_name.rpartition("/")
        filters = [
            rule
            for rule in options.get("filters") or _NO_FILTER
            if _matches_patterns(rule, repository=[name], label=labels)
        ]
        if not filters or forge.field(item, "empty", bool, default=False):
            continue
        url = forge.field(item, "clone_url" if options.get("clone_protocol") == "https" else "ssh_url", str)
        if not REMOTE_REPOSITORY.fullmatch(url):
            raise forge.unexpected(f"the clone URL {url!r:.100}")
        repository = {"organization": owner, "repository": name, "url": url, "labels": labels}
        only = None if options.get("all_branches") else forge.field(item, "default_branch", str, "")
        for head in forge.branches(full_name, only):
            branch, sha = forge.field(head, "name", str), forge.commit(head, "commit.sha")
            if any(
                _matches_patterns(rule, branch=[branch]) and _has_paths(rule, forge, full_name, sha) for rule in filters
            ):
                names = {"branch": branch, "branch_normalized": normalize(branch)}
                yield {**repository, **names, "sha": sha, "short_sha": sha[:8]}


def from_pull_requests(options: Mapping[str, Any], context: Context) -> Iterator[Parameters]:
    """Yield a parameter set for each open pull request.

    Pull requests from forks contain untrusted code, so they are included only if `forks` is set.
    """
    forge = Forge(options, context.endpoint(options))
    for item in forge.pull_requests(context.text(options["repository"])):
        is_fork = forge.field(item, "head.repo.id", int, -1) != forge.field(item, "base.repo.id", int)
        labels = forge.labels(item, "labels")
        if (is_fork and not options.get("forks")) or not set(labels).issuperset(options.get("labels", ())):
            continue
        title, branch, target = (forge.field(item, key, str) for key in ("title", "head.ref", "base.ref"))
        sha = forge.commit(item, "head.sha")
        filters = options.get("filters") or _NO_FILTER
        if any(_matches_patterns(rule, branch=[branch], target_branch=[target], title=[title]) for rule in filters):
            yield {
                "number": forge.field(item, "number", int),
                "title": title,
                "author": forge.field(item, "user.login", str, ""),
                "branch": branch,
                "branch_slug": normalize(branch.replace(".", "-"), 50),
                "target_branch": target,
                "head_sha": sha,
                "head_short_sha": sha[:8],
                "labels": labels,
            }


def _matches_patterns(rule: Mapping[str, Any], **texts: list[str]) -> bool:
    """Whether the filter's patterns match. For example, `branch_match` must match one of the texts in `branch`."""
    patterns = ((rule[f"{name}_match"], values) for name, values in texts.items() if f"{name}_match" in rule)
    return all(any(re.search(pattern, value) for value in values) for pattern, values in patterns)


def _has_paths(rule: Mapping[str, Any], forge: Forge, repository: str, commit: str) -> bool:
    return all(
        forge.has_path(repository, commit, path) == wanted
        for key, wanted in (("paths_exist", True), ("paths_do_not_exist", False))
        for path in rule.get(key, ())
    )
