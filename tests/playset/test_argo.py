"""`playset from-argo`."""

from __future__ import annotations

import pytest
import yaml

from pyplay.playset.argo.convert import convert
from pyplay.playset.argo.templates import translate
from pyplay.playset.errors import PlaysetError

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
    ("merge: {mergeKeys: [server], generators: [clusters: {}, list: {elements: []}]}", "merge: {merge_keys: [name], generators: [inventory: {groups: '*'}, list: []]}"),
    ("scmProvider: {gitlab: {group: g, api: 'https://l/'}, filters: [pathsExist: [a]]}", "scm: {provider: gitlab, organization: g, api: 'https://l/api/v4', filters: [paths_exist: [a]]}"),
    ("pullRequest: {github: {owner: o, repo: r, tokenRef: {key: k}}}", "pull_request: {provider: github, repository: o/r, token_file: github.token}"),
    ("plugin: {configMapRef: {name: p}, input: {parameters: {a: 1}}}", "plugin: {url: 'https://p.invalid', token_file: p.token, parameters: {a: 1}}"),
])  # fmt: skip
def test_generators(theirs, ours):
    text = convert(f"kind: ApplicationSet\nspec:\n  generators:\n  - {theirs}", "a")
    assert yaml.safe_load(text)["playsets"][0]["generators"] == [yaml.safe_load(ours)]


@pytest.mark.parametrize(("theirs", "ours"), [
    ("{{path}}/{{path[1]}}", "{{ path.path }}/{{ path.segments[1] }}"),
    ("{{metadata.labels.a.io/b}}", '{{ labels["a.io/b"] }}'),
    ('{{ index .path.segments 0 | replace "_" "-" | lower }}', '{{ path.segments[0] | replace("_", "-") | lower }}'),
    ("{{ if .a }}b{{ end }}", None),
])  # fmt: skip
def test_templates(theirs, ours):
    notes = []
    assert translate(theirs, notes.append) == (ours or theirs)
    assert bool(notes) == (ours is None)


@pytest.mark.parametrize("text", ["", "kind: Application", "a: [", "&a {kind: ApplicationSet, b: *a}"])
def test_other_files_are_refused(text):
    with pytest.raises(PlaysetError):
        convert(text, "a")
