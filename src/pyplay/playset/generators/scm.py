"""The generators `scm` (repositories on GitHub, GitLab or Gitea) and `pull_request`.

An item is selected if it passes any one of the `filters`. To pass a filter, it must meet all of the filter's
conditions. A *forge* is a git hosting service.
"""

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from pyplay.playset.generators.base import Context, Parameters, normalize
from pyplay.playset.generators.forges import Forge, OddEntryError
from pyplay.playset.templates import REMOTE_REPOSITORY

_NO_FILTER: tuple[Mapping[str, Any], ...] = ({},)
_NO_COMMIT = "the forge names no commit"


def from_scm(options: Mapping[str, Any], context: Context) -> list[Parameters]:
    """Return a parameter set for each repository of an organization. With `all_branches`, return one per branch."""
    forge = Forge(options, context.endpoint(options))

    def identify(item: Any) -> Parameters:
        owner, _, name = forge.field(item, "full_name", str).rpartition("/")
        return {"organization": owner, "repository": name}

    def read(item: Any, identity: Parameters) -> Iterator[Parameters]:
        full_name, labels = forge.field(item, "full_name", str), forge.labels(item, "topics")
        filters = [
            rule
            for rule in options.get("filters") or _NO_FILTER
            if _matches_patterns(rule, repository=[identity["repository"]], label=labels)
        ]
        if not filters or forge.field(item, "empty", bool, default=False):
            return
        url = forge.field(item, "clone_url" if options.get("clone_protocol") == "https" else "ssh_url", str)
        if not REMOTE_REPOSITORY.fullmatch(url):
            raise forge.odd(f"the clone URL {url!r:.100}")
        for head in forge.branches(item, only_default=not options.get("all_branches")):
            branch = forge.field(head, "name", str)
            if not (matching := [rule for rule in filters if _matches_patterns(rule, branch=[branch])]):
                continue
            if not (sha := forge.commit(head, "commit.sha")):
                context.left_out.append((_NO_COMMIT, {**identity, "branch": branch}))
            elif any(_has_paths(rule, forge, full_name, sha) for rule in matching):
                names = {"branch": branch, "branch_normalized": normalize(branch)}
                yield {**identity, "url": url, "labels": labels, **names, "sha": sha, "short_sha": sha[:8]}

    return _read_each(forge.repositories(context.text(options["organization"])), identify, read, context)


def from_pull_requests(options: Mapping[str, Any], context: Context) -> list[Parameters]:
    """Return a parameter set for each open pull request.

    Pull requests from forks contain untrusted code, so they are included only if `forks` is set.
    """
    forge = Forge(options, context.endpoint(options))

    def read(item: Any, identity: Parameters) -> Iterator[Parameters]:
        is_fork = forge.field(item, "head.repo.id", int, -1) != forge.field(item, "base.repo.id", int)
        labels = forge.labels(item, "labels")
        if (is_fork and not options.get("forks")) or not set(labels).issuperset(options.get("labels", ())):
            return
        title, branch, target = (forge.field(item, key, str) for key in ("title", "head.ref", "base.ref"))
        filters = options.get("filters") or _NO_FILTER
        if not any(_matches_patterns(rule, branch=[branch], target_branch=[target], title=[title]) for rule in filters):
            return
        if not (sha := forge.commit(item, "head.sha")):  # its branch is gone, or GitLab has not prepared it yet
            context.left_out.append((_NO_COMMIT, identity))
            return
        yield {
            **identity,
            "title": title,
            "author": forge.field(item, "user.login", str, ""),
            "branch": branch,
            "branch_slug": normalize(branch.replace(".", "-"), 50),
            "target_branch": target,
            "head_sha": sha,
            "head_short_sha": sha[:8],
            "labels": labels,
        }

    items = forge.pull_requests(context.text(options["repository"]))
    return _read_each(items, lambda item: {"number": forge.field(item, "number", int)}, read, context)


def _read_each(
    items: Sequence[Any],
    identify: Callable[[Any], Parameters],
    read: Callable[[Any, Parameters], Iterator[Parameters]],
    context: Context,
) -> list[Parameters]:
    """Return the parameter sets of `items`, and leave out the odd ones. If all are, the forge is not what we think."""
    sets, odd = list[Parameters](), 0
    for item in items:
        identity = identify(item)
        try:
            sets += list(read(item, identity))
        except OddEntryError as error:
            if (odd := odd + 1) == len(items):
                raise
            context.left_out.append((error.diagnostics[0].message, identity))
    return sets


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
