"""The generators against a real Gitea."""

from __future__ import annotations

import pytest
import real_servers

from pyplay.playset.errors import PlaysetError


@pytest.mark.long
@pytest.mark.full
def test_repositories_branches_and_pull_requests(site):
    with real_servers.gitea() as gitea:
        gitea.call("POST", "/orgs", {"username": "acme"})
        for name in ("shop", "blog", "empty", "wiki"):
            gitea.call("POST", "/orgs/acme/repos", {"name": name, "private": True, "auto_init": name != "empty"})
        gitea.commit("acme/blog", {"deploy/site.yml": "[]"})
        heads = {}
        for branch in ("feature/X", "fix", "third"):
            heads[branch] = gitea.commit("acme/shop", {"new": branch}, branch="main", new_branch=branch)
            gitea.call("POST", "/repos/acme/shop/pulls", {"head": branch, "base": "main", "title": branch})
        site.write({"token": gitea.new_token()})

        def ask(kind, *keys, **options):
            sets = site.generate({kind: {"provider": "gitea", "api": gitea.url, "token_file": "token", **options}})
            return sorted(tuple(each[key] for key in keys) for each in sets)

        assert ask("scm", "repository", organization="acme") == [("blog",), ("shop",), ("wiki",)]
        assert ask("scm", "repository", organization="acme", filters=[{"paths_exist": ["deploy"]}]) == [("blog",)]
        branches = {"all_branches": True, "filters": [{"branch_match": "^[ft]"}]}
        assert ask("scm", "branch", "sha", organization="acme", **branches) == sorted(heads.items())
        assert ask("pull_request", "branch", "head_sha", repository="acme/shop") == sorted(heads.items())
        with pytest.raises(PlaysetError, match="404"):
            ask("scm", organization="nobody")
