"""Forges and HTTP plugins, against a stand-in. The forges' own client libraries must read the same from it."""

from __future__ import annotations

import json
from http.server import BaseHTTPRequestHandler
from urllib.parse import parse_qsl, urlencode, urlsplit

import pytest
from web import Server, serving

from pyplay.base.source.vault import VaultSecret, encrypt
from pyplay.playset.errors import PlaysetError

TOKEN = "s3cret-token"
APIS = {"github": "/api/v3", "gitlab": "/api/v4", "gitea": "/api/v1"}
REPOSITORIES = {"shop": ["main", "feature/X"], "blog": ["main"], "empty": [], "wiki": ["main"]}
PULLS = [(1, "feature/X.1", ["preview"], 1), (2, "fix", [], 1), (3, "fork", ["preview"], 2), (4, "feature/y", [], 1)]
SHA = "0123456789" * 4
OWNER = {"id": 1, "login": "acme", "username": "acme", "name": "acme", "email": ""}


def github_routes(api, commit_key):
    routes = {"/orgs/acme": OWNER | {"url": f"{api}/orgs/acme"}, "/orgs/acme/repos": []}
    for name, branches in REPOSITORIES.items():
        route = f"/repos/acme/{name}"
        routes[route] = {"id": 1, "name": name, "full_name": f"acme/{name}", "owner": OWNER, "url": api + route, "default_branch": "main", "topics": [f"t-{name}"], "ssh_url": f"git@forge:acme/{name}.git", "clone_url": f"https://forge/acme/{name}.git"}  # fmt: skip
        routes["/orgs/acme/repos"].append(routes[route])
        routes[f"{route}/branches"] = [{"name": branch, "commit": {commit_key: SHA}} for branch in branches]
        routes |= {f"{route}/branches/{each['name']}": each for each in routes[f"{route}/branches"]}
    routes["/repos/acme/blog/contents/deploy"] = [{"name": "site.yml", "path": "deploy/site.yml", "type": "file"}]
    routes["/repos/acme/shop/pulls"] = [
        {"number": number, "title": "{{ 7 * 7 }}", "user": OWNER, "labels": [{"name": each} for each in labels], "head": {"ref": branch, "sha": SHA, "repo": {"id": source}}, "base": {"ref": "main", "repo": {"id": 1}}}
        for number, branch, labels, source in PULLS
    ]  # fmt: skip
    return routes


def gitlab_routes():
    routes = {"/groups/acme/projects": []}
    for name, branches in REPOSITORIES.items():
        route = f"/projects/acme%2F{name}/repository/branches"
        routes["/groups/acme/projects"].append({"id": 1, "path": name, "path_with_namespace": f"acme/{name}", "default_branch": "main" if branches else None, "topics": [f"t-{name}"], "ssh_url_to_repo": f"git@forge:acme/{name}.git", "http_url_to_repo": f"https://forge/acme/{name}.git"})  # fmt: skip
        routes[route] = [{"name": branch, "commit": {"id": SHA}} for branch in branches]
        routes |= {f"{route}/{each['name']}": each for each in routes[route]}
    routes["/projects/acme%2Fblog/repository/tree"] = [{"name": "site.yml"}]
    routes["/projects/acme%2Fshop/merge_requests"] = [
        {"iid": number, "title": "{{ 7 * 7 }}", "author": OWNER, "labels": labels, "source_branch": branch, "target_branch": "main", "sha": SHA, "source_project_id": source, "target_project_id": 1}
        for number, branch, labels, source in PULLS
    ]  # fmt: skip
    return routes


class Forge(BaseHTTPRequestHandler):
    """Returns two items per page, whatever page size is requested."""

    def log_message(self, *_):
        pass

    def answer(self, document, **headers):
        is_known = self.headers.get("Authorization") in (f"Bearer {TOKEN}", f"token {TOKEN}")
        self.send_response(403 if not is_known else 404 if document is None else 200)
        for name, value in {"Content-Type": "application/json", **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(b"<html>" if "maintenance" in self.path else json.dumps(document).encode())

    def do_GET(self):
        url, server = urlsplit(self.path), f"http://{self.headers['Host']}"
        api, route, query = url.path[:7], url.path[7:], dict(parse_qsl(url.query))
        routes = (
            gitlab_routes()
            if api == APIS["gitlab"]
            else github_routes(server + api, "sha" if api == APIS["github"] else "id")
        )
        document, page = routes.get(route.replace("maintenance", "acme")), int(query.get("page", 1))
        if not isinstance(document, list):
            return self.answer(document)
        link = {"Link": f'<{server}{url.path}?{urlencode(query | {"page": page + 1})}>; rel="next"'}
        return self.answer(document[2 * page - 2 : 2 * page], **(link if document[2 * page :] else {}))

    def do_POST(self):
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.answer(
            {"output": {"parameters": [{"n": 1, "got": request}]}} if self.path == "/api/v1/getparams.execute" else None
        )


@pytest.fixture(scope="module")
def server():
    forge = Server(("127.0.0.1", 0), Forge)
    with serving(forge):
        yield f"http://127.0.0.1:{forge.server_port}"


@pytest.fixture
def ask(site, server):
    site.write({"token": TOKEN})

    def ask(kind, provider, *keys, **options):
        subject = {"organization": "acme"} if kind == "scm" else {"repository": "acme/shop"}
        sets = site.generate(
            {kind: {"provider": provider, "api": server + APIS[provider], "token_file": "token", **subject, **options}}
        )
        return [tuple(each[key] for key in keys) for each in sets] if keys else sets

    return ask


@pytest.mark.long
@pytest.mark.parametrize("provider", APIS)
def test_repositories_are_listed_and_filtered(ask, provider):
    assert ask("scm", provider, "repository") == [("shop",), ("blog",), ("wiki",)]
    assert ask("scm", provider, all_branches=True, clone_protocol="https", filters=[{"label_match": "shop", "branch_match": "^f"}]) == [
        {"organization": "acme", "repository": "shop", "url": "https://forge/acme/shop.git", "labels": ["t-shop"], "branch": "feature/X", "branch_normalized": "feature-x", "sha": SHA, "short_sha": SHA[:8]}
    ]  # fmt: skip
    filters = [{"paths_exist": ["deploy"]}, {"repository_match": "^w", "paths_do_not_exist": ["deploy"]}]
    assert ask("scm", provider, "repository", filters=filters) == [("blog",), ("wiki",)]
    for organization in ("nobody", "maintenance"):
        with pytest.raises(PlaysetError, match="generate:"):
            ask("scm", provider, organization=organization)


@pytest.mark.long
@pytest.mark.parametrize("provider", APIS)
def test_pull_requests_are_listed_and_filtered(ask, provider):
    assert ask("pull_request", provider, labels=["preview"]) == [
        {"number": 1, "title": "{{ 7 * 7 }}", "author": "acme", "branch": "feature/X.1", "branch_slug": "feature-x-1", "target_branch": "main", "head_sha": SHA, "head_short_sha": SHA[:8], "labels": ["preview"]}
    ]  # fmt: skip
    assert ask(
        "pull_request",
        provider,
        "number",
        forks=True,
        filters=[{"branch_match": "^f[eo]", "target_branch_match": "main"}],
    ) == [(1,), (3,), (4,)]


def read_github(server):
    github = pytest.importorskip("github")
    with github.Github(
        base_url=server + APIS["github"], auth=github.Auth.Token(TOKEN), seconds_between_requests=0
    ) as client:
        branches = [
            (r.ssh_url, b.name, b.commit.sha)
            for r in client.get_organization("acme").get_repos()
            for b in r.get_branches()
        ]
        return branches, [(p.number, p.head.ref, p.user.login) for p in client.get_repo("acme/shop").get_pulls()]


def read_gitlab(server):
    with pytest.importorskip("gitlab").Gitlab(server, oauth_token=TOKEN) as client:
        projects = client.groups.get("acme", lazy=True).projects.list(get_all=True)
        branches = [
            (p.ssh_url_to_repo, b.name, b.commit["id"])
            for p in projects
            for b in client.projects.get(p.path_with_namespace, lazy=True).branches.list(get_all=True)
        ]
        pulls = client.projects.get("acme/shop", lazy=True).mergerequests.list(get_all=True)
        return branches, [(p.iid, p.source_branch, p.author["username"]) for p in pulls]


def read_gitea(server):
    gitea = pytest.importorskip("gitea")
    client = gitea.Gitea(server, TOKEN)
    with client.requests:
        branches = [
            (r.ssh_url, b.name, b.commit["id"])
            for r in gitea.Organization.request(client, "acme").get_repositories()
            for b in r.get_branches()
        ]
        return branches, [
            (p["number"], p["head"]["ref"], p["user"]["login"])
            for p in client.requests_get_paginated("/repos/acme/shop/pulls")
        ]


@pytest.mark.long
@pytest.mark.parametrize(
    ("provider", "read"), [("github", read_github), ("gitlab", read_gitlab), ("gitea", read_gitea)]
)
def test_real_clients_read_the_same(ask, server, provider, read):
    branches, pulls = read(server)
    assert len(branches) == len(pulls) == 4
    assert ask("scm", provider, "url", "branch", "sha", all_branches=True) == branches
    assert ask("pull_request", provider, "number", "branch", "author", forks=True) == pulls


@pytest.mark.long
def test_a_plugin_server_gets_the_current_token(site, server):
    site.define({"plugin": {"url": server, "token_file": "token", "parameters": {"a": 1}}})
    site.write({"token": "expired", "password": "pw"})
    with site.open(vault_password_file=("password",)) as project:
        with pytest.raises(PlaysetError, match="status 403"):
            project.reconcile(project.playsets[0])
        site.write({"token": encrypt(TOKEN.encode(), VaultSecret("default", b"pw"))})
        assert project.reconcile(project.playsets[0]).applications["app-1"].spec["parameters"]["got"]["input"] == {
            "parameters": {"a": 1}
        }
    inline = f"token: !vault {json.dumps((site.root / 'token').read_text())}"
    site.write({"playset.yml": (site.root / "playset.yml").read_text().replace("token_file: token", inline)})
    assert site.reconcile(vault_password_file=("password",)).counts == [1]
