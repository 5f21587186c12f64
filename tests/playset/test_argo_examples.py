"""A manifest of each kind that Argo CD has examples for is converted and rendered, in both of its template languages.

The manifests are our own. The expected applications follow Argo CD's documentation of each generator.
"""

from __future__ import annotations

import json
import re

import pytest
import yaml
from playset_site import answering

from pyplay.playset.argo.convert import convert

REPOSITORY = {
    **{f"{directory}/site.yml": "[]" for directory in ("addons/dns", "addons/My_Log", "addons/old", "shop", "blog")},
    "sites/north/settings.json": '{"site": {"name": "north", "app": "shop"}}',
    "sites/south/deep/settings.json": '{"site": {"name": "south", "app": "blog"}}',
    "sites/closed/settings.json": '{"site": {"name": "closed", "app": "shop"}}',
}
PULL = {"number": 7, "title": "t", "labels": [{"name": "preview"}], "head": {"ref": "Fix/It", "sha": "a" * 40, "repo": {"id": 1}}, "base": {"ref": "main", "repo": {"id": 1}}}  # fmt: skip
FORGE = {
    "/api/v3/repos/acme/shop/pulls": [PULL, PULL | {"number": 8, "labels": []}],
    "/api/v3/orgs/acme/repos": [
        {"full_name": f"acme/{name}", "ssh_url": f"git@forge:acme/{name}", "default_branch": "main"}
        for name in ("shop", "blog")
    ],
    "/api/v3/repos/acme/shop/branches/main": {"name": "main", "commit": {"sha": "b" * 40}},
}
ADDONS = "git: {repoURL: repo, revision: HEAD, directories: [path: addons/*, {path: addons/old, exclude: true}]}"
STAGES = "list: {elements: [{stage: test, app: shop}, {stage: live, app: blog}]}"

# A generator, the application's name and path, and what they become. `<a>` is the parameter a, and `<a|b>` is a in the
# old language, and b in Go's.
EXAMPLES = {
    "list": (STAGES, "<stage>-web <app>", ["live-web blog", "test-web shop"]),
    "clusters": ("clusters: {}", "<nameNormalized> shop", ["region-eu shop", "region-us shop"]),
    "selected clusters": (
        "clusters: {selector: {matchLabels: {tier: gold}}, values: {app: blog}}",
        "<nameNormalized>-<metadata.labels.tier> <values.app>",
        ["region-eu-gold blog"],
    ),
    "directories": (ADDONS, "<path.basenameNormalized> <path|path.path>", ["dns addons/dns", "my-log addons/My_Log"]),
    "files": (
        "git: {repoURL: repo, files: [path: sites/**/settings.json, {path: sites/closed/*, exclude: true}]}",
        "<site.name>-<path.basename> <site.app>",
        ["north-north shop", "south-deep blog"],
    ),
    "matrix": (
        f"matrix: {{generators: [{ADDONS}, {STAGES}]}}",
        "<path.basenameNormalized>-<stage> <app>",
        ["dns-live blog", "dns-test shop", "my-log-live blog", "my-log-test shop"],
    ),
    "matrix whose second generator reads the first": (
        "matrix: {generators: [list: {elements: [side: north]}, git: {repoURL: repo, files: [path: 'sites/<side>/*']}]}",
        "<side> <site.app>",
        ["north shop"],
    ),
    "merge": (
        f"merge: {{mergeKeys: [stage], generators: [{STAGES}, list: {{elements: [{{stage: live, app: shop}}]}}]}}",
        "<stage> <app>",
        ["live shop", "test shop"],
    ),
    "selector": (f"{STAGES}, selector: {{matchLabels: {{stage: live}}}}", "<stage> <app>", ["live blog"]),
    "template of a generator": (
        "list: {elements: [stage: test], template: {metadata: {}, spec: {source: {path: blog}}}}",
        "<stage> shop",
        ["test blog"],
    ),
    "pull requests": (
        "pullRequest: {github: {api: 'URL', owner: acme, repo: shop, labels: [preview]}}",
        "<branch_slug>-<number>-<head_short_sha> shop",
        ["fix-it-7-aaaaaaaa shop"],
    ),
    "repositories": (
        "scmProvider: {github: {api: 'URL', organization: acme}, filters: [repositoryMatch: ^s]}",
        "<organization>-<branch> <repository>",
        ["acme-main shop"],
    ),
}


def answer(request):
    is_later_page = "&page=" in request.path and not request.path.endswith("&page=1")
    return 200, [] if is_later_page else FORGE[request.path.partition("?")[0]], {}


@pytest.mark.long
@pytest.mark.gate_cases(
    "list-False", "merge-False", "merge-True", "selector-False", "selector-True", "template of a generator-False"
)
@pytest.mark.parametrize("is_go", [False, True])
@pytest.mark.parametrize("kind", EXAMPLES)
def test_a_converted_example_gives_the_applications_of_argo_cd(site, kind, is_go):
    generator, fields, expected = EXAMPLES[kind]
    name, path = fields.split()
    source = {"repoURL": "repo", "targetRevision": "HEAD", "path": path}
    template = {"metadata": {"name": name}, "spec": {"source": source, "destination": {"name": "h1"}}}
    spec = {"goTemplate": is_go, "generators": [yaml.safe_load(f"{{{generator}}}")], "template": template}
    manifest = json.dumps({"kind": "ApplicationSet", "metadata": {"name": "example"}, "spec": spec})
    manifest = re.sub(r"<(.*?)>", lambda match: "{{" + "." * is_go + match[1].split("|")[-is_go] + "}}", manifest)
    site.commit(REPOSITORY)
    with answering(answer) as (url, _):
        site.write({"playset.yml": convert(manifest.replace('"URL"', f'"{url}"'), "example")})
        applications = site.reconcile().applications
    rendered = (f"{name} {each.spec['playbook']['path']}" for name, each in applications.items())
    assert sorted(rendered) == [f"{line}/site.yml" for line in expected]
