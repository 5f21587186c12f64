"""`playset from-argo`."""

from __future__ import annotations

import pytest
import yaml

from pyplay.playset.argo.convert import convert
from pyplay.playset.argo.templates import translate
from pyplay.playset.errors import PlaysetError
from pyplay.playset.values import for_display

MANIFEST = """
apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: addons, namespace: argocd}
spec:
  goTemplate: true
  generators:
    - matrix:
        generators:
          - git: {repoURL: repo, revision: HEAD, directories: [{path: apps/*}], requeueAfterSeconds: 5}
          - clusters: {selector: {matchLabels: {tier: gold}}, values: {branch: main}}
    - clusterDecisionResource: {name: x}
  syncPolicy: {applicationsSync: create-update}
  strategy:
    type: RollingSync
    deletionOrder: Reverse
    rollingSync:
      steps: [{matchExpressions: [{key: tier, operator: In, values: [gold]}], maxUpdate: 10%}]
  template:
    metadata: {name: '{{.path.basename}}-{{.nameNormalized}}', labels: {tier: '{{index .metadata.labels "tier"}}'}}
    spec:
      project: default
      source: {repoURL: repo, targetRevision: '{{.values.branch}}', path: '{{.path.path}}'}
      destination: {server: '{{.server}}', namespace: x}
      syncPolicy: {automated: {selfHeal: true}, retry: {limit: 2, backoff: {duration: 5s}}}
"""


@pytest.mark.long
def test_a_converted_manifest_renders_and_lists_the_rest(site):
    text = convert(MANIFEST, "appset.yml")
    site.commit({"apps/dns/site.yml": "[]"})
    site.write({"playset.yml": text})
    result = site.reconcile()
    assert result.applications["dns-region-eu"].hosts == ("h1", "h2")
    playset = result.playset
    assert (playset.policy, playset.steps[0].max_update.number, playset.retry.limit) == ("create-update", 10, 2)
    assert playset.reverse_deletion is playset.self_heal is True
    dropped = [line.split(":")[1].split(".")[-1] for line in text.splitlines() if line.endswith("not converted")]
    assert dropped == ["namespace", "requeueAfterSeconds", "project", "namespace"]
    assert "clusterDecisionResource has no equivalent" in text


@pytest.mark.parametrize(("theirs", "ours"), [
    ("list: {elements: [], elementsYaml: '{{ .a | toJson }}'}", "list: '{{ a }}'"),
    ("list: {elements: [{a: 1}], template: {metadata: {name: b}}}", "{list: [{a: 1}], template: {name: b}}"),
    ("merge: {mergeKeys: [server], generators: [list: {elements: []}, list: {elements: []}]}", "merge: {merge_keys: [server], generators: [list: [], list: []]}"),
    ("scmProvider: {gitlab: {group: g, api: 'https://l/'}, filters: [pathsExist: [a]]}", "scm: {provider: gitlab, organization: g, api: 'https://l/api/v4', filters: [paths_exist: [a]]}"),
    ("pullRequest: {github: {owner: o, repo: r, tokenRef: {key: k}}}", "pull_request: {provider: github, repository: o/r, token_file: github.token}"),
    ("plugin: {configMapRef: {name: p}, input: {parameters: {a: 1}}}", "plugin: {url: 'https://p.invalid', token_file: p.token, parameters: {a: 1}}"),
])  # fmt: skip
def test_generators_are_converted(theirs, ours):
    text = convert(f"kind: ApplicationSet\nspec:\n  generators:\n  - {theirs}", "a")
    assert yaml.safe_load(text)["playsets"][0]["generators"] == [yaml.safe_load(ours)]


CLUSTERS = {"clusters": {"values": {"cache": "off", "size": "2"}}}
GOLD = {"clusters": {"selector": {"matchLabels": {"tier": "gold"}}, "values": {"size": "9"}}}
STAGES = {"matrix": {"generators": [CLUSTERS, {"list": {"elements": [{"environment": "a"}, {"environment": "b"}]}}]}}


def override(**more):
    return {"list": {"elements": [{"server": "https://us.example", "values.cache": "on", **more}]}}


@pytest.mark.parametrize("dot", ["", "."])
@pytest.mark.parametrize(("keys", "generators", "expected"), [
    (["server"], [CLUSTERS, GOLD, override()], ["region_eu off 9", "region_us on 2"]),
    (["server"], [CLUSTERS, override(server="region_eu")], ["region_eu on 2", "region_us off 2"]),
    (["server", "environment"], [STAGES, override(environment="b")], ["region_eu off 2", "region_eu off 2", "region_us off 2", "region_us on 2"]),
])  # fmt: skip
def test_a_merge_on_server_overrides_the_right_cluster(site, dot, keys, generators, expected):
    name = "{{%sname}}" % dot + ("-{{%senvironment}}" % dot) * ("environment" in keys)  # noqa: UP031
    template = {"metadata": {"name": name}, "spec": {"destination": {"server": "{{server}}"}}}
    spec = {"generators": [{"merge": {"mergeKeys": keys, "generators": generators}}], "template": template}
    text = convert(yaml.safe_dump({"kind": "ApplicationSet", "metadata": {"name": "shop"}, "spec": spec}), "a")
    site.write({"playset.yml": text, "site.yml": "[]", "group_vars/region_us.yml": "server: https://us.example"})
    result = site.reconcile()
    sets = [for_display(application.spec["parameters"]) for application in result.applications.values()]
    assert [f"{each['name']} {each['values']['cache']} {each['values']['size']}" for each in sets] == expected
    assert "its URL as the variable `server`" in text
    assert result.playset.pass_parameters is False


def rendered(site, generator, name="{{path.basename}}"):
    template = {"metadata": {"name": name}, "spec": {"destination": {"name": "h1"}}}
    spec = {"generators": [generator], "template": template}
    text = convert(yaml.safe_dump({"kind": "ApplicationSet", "metadata": {"name": "a"}, "spec": spec}), "a")
    site.write({"playset.yml": text, "site.yml": "[]"})
    return sorted(site.reconcile().applications)


@pytest.mark.long
@pytest.mark.parametrize("glob", ["apps/*/c.yaml", "apps/**/c.yaml", "apps/**.yaml", "*.yaml", "apps/t*i/c.*"])
def test_a_glob_for_files_matches_what_git_lists(site, glob):
    site.commit(dict.fromkeys(("apps/c.yaml", "apps/web/c.yaml", "apps/team/api/c.yaml", "other/c.json"), "{}"))
    listed = sorted(path.split("/")[-2] for path in site.git("ls-files", "--", glob).split())
    assert rendered(site, {"git": {"repoURL": "repo", "files": [{"path": glob}]}}) == listed != []


@pytest.mark.long
def test_stars_in_directories_stay_on_one_level_and_a_prefixed_path_is_a_text(site):
    site.commit({"web/a/x": "", "db/x": ""})
    git = {"repoURL": "repo", "directories": [{"path": "**"}], "pathParamPrefix": "app"}
    assert rendered(site, {"git": git}, "{{app.path}}") == ["db", "web"]
    assert rendered(site, {"list": {"elements": [{"path": "own"}]}}, "{{path}}") == ["own"]


@pytest.mark.parametrize(("second", "is_noted"), [("list: {elements: [name: b]}", True), ("list: {elements: [a: b]}", False)])  # fmt: skip
def test_a_matrix_is_noted_only_if_its_generators_may_clash(second, is_noted):
    text = convert(f"{{kind: ApplicationSet, spec: {{generators: [matrix: {{generators: [clusters: {{}}, {second}]}}]}}}}", "a")  # fmt: skip
    assert ("may set name" in text, "not converted" in text) == (is_noted, False)


@pytest.mark.parametrize(("theirs", "ours"), [
    ("{{ .head_short_sha_7 }}", "{{ head_sha[:7] }}"),
    ("{{target_branch_slug}}", None),
    ("{{path}}/{{path[1]}}", "{{ path.path }}/{{ path.segments[1] }}"),
    ("{{metadata.labels.a.io/b}}", '{{ labels["a.io/b"] }}'),
    ('{{ index .path.segments 0 | replace "_" "-" | lower }}', '{{ path.segments[0] | replace("_", "-") | lower }}'),
    ("{{ if .a }}b{{ end }}", None),
])  # fmt: skip
def test_templates_are_translated_or_noted(theirs, ours):
    notes = []
    assert translate(theirs, notes.append) == (ours or theirs)
    assert bool(notes) == (ours is None)


@pytest.mark.parametrize("text", ["", "kind: Application", "a: [", "&a {kind: ApplicationSet, b: *a}"])
def test_other_files_are_refused(text):
    with pytest.raises(PlaysetError):
        convert(text, "a")


@pytest.mark.parametrize(("template", "is_noted"), [("{{.path}}", True), ("{{.path.path}}", False), ("{{path}}", False)])  # fmt: skip
def test_the_path_of_a_git_generator_is_noted_as_a_mapping(template, is_noted):
    text = convert(MANIFEST.replace("{{.path.path}}", template), "a")
    assert ("`path` is a mapping; for the directory, use `path.path`" in text) is is_noted
