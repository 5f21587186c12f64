"""Wrong and hostile files, repositories, forges and plugins: each is an error with a message, and removes nothing."""

from __future__ import annotations

import json
import subprocess
from contextlib import suppress
from pathlib import Path

import pytest
import yaml
from playset_site import answering, numbered

from pyplay.playset.argo.convert import convert
from pyplay.playset.documents import status_document
from pyplay.playset.errors import PlaysetError

PULL = {"number": 1, "title": "t", "labels": [], "head": {"ref": "b", "sha": "a" * 40, "repo": {"id": 1}}, "base": {"ref": "main", "repo": {"id": 1}}}  # fmt: skip
REPOSITORY = {"full_name": "o/r", "ssh_url": "git@forge:o/r", "default_branch": "main"}


def forge(url, kind="pull_request", **more):
    subject = {"organization": "o"} if kind == "scm" else {"repository": "o/r"}
    return {kind: {"provider": "github", "api": url, **subject, **more}}


def one_page(*items):
    return lambda request: (200, list(items) if request.path.endswith("&page=1") else [], {})


@pytest.mark.parametrize(("answer", "message"), [
    (one_page(PULL | {"title": "\ud800"}), "invalid Unicode"),
    (one_page(PULL | {"labels": "preview"}), "valid `labels`"),
    (one_page(PULL | {"head": PULL["head"] | {"sha": "pull/2/head"}}), "the commit"),
    (one_page(None), "valid `number`"),
    (lambda _: (200, [PULL], {}), "same page twice"),
    (lambda _: (200, {"message": "down"}, {}), "other than a list"),
    (lambda _: (302, [], {"Location": "file:///etc/passwd"}), "neither https nor http"),
])  # fmt: skip
def test_wrong_answers_of_a_forge(site, answer, message):
    with answering(answer) as (url, _), pytest.raises(PlaysetError, match=message):
        site.generate(forge(url))


@pytest.mark.parametrize(("fields", "message"), [
    ({}, "404"), ({"full_name": "../../admin"}, "not a valid name"), ({"ssh_url": "ext::sh -c id"}, "clone URL"),
])  # fmt: skip
def test_a_repository_that_cannot_be_read_is_not_gone(site, fields, message):
    def answer(request):
        return one_page(REPOSITORY | fields)(request) if "/orgs/" in request.path else (404, {}, {})

    with answering(answer) as (url, _), pytest.raises(PlaysetError, match=message):
        site.generate(forge(url, "scm"))


@pytest.mark.long
@pytest.mark.parametrize(("fields", "reason"), [
    ({"head": PULL["head"] | {"sha": None}}, "names no commit"), ({"title": None}, "without a valid `title`"),
])  # fmt: skip
def test_an_odd_request_stops_no_other_and_keeps_its_application(site, fields, reason):
    pulls = [PULL | {"number": number} for number in (1, 2, 3)]
    with answering(lambda request: (200, pulls if request.path.endswith("&page=1") else [], {})) as (url, _):
        site.define(forge(url), template={"name": "app-{{ number }}"})
        site.reconcile()
        pulls = [PULL | fields, pulls[1], PULL | {"number": 4}]
        changes = {change.name: change for change in site.reconcile().differences}
        assert '{"number": 1} is left as it is' in site.run("playset render")
    assert [name for name, change in changes.items() if change.is_pending] == ["app-4", "app-3"]
    assert reason in changes["app-1"].held


@pytest.mark.long
@pytest.mark.parametrize(("fields", "status"), [
    ({"default_branch": None}, 403), ({"repository_access_level": "disabled"}, 404), ({"disabled": True}, 403),
])  # fmt: skip
def test_a_repository_whose_code_is_off_stops_no_other(site, fields, status):
    def answer(request):
        if "/orgs/" in request.path:
            return one_page(REPOSITORY | {"full_name": "o/off", **fields}, REPOSITORY)(request)
        return (status, {}, {}) if "/off/" in request.path else (200, {"name": "main", "commit": {"sha": "a" * 40}}, {})

    with answering(answer) as (url, _):
        assert [each["repository"] for each in site.generate(forge(url, "scm"))] == ["r"]


@pytest.mark.long
def test_only_gitea_writes_an_empty_list_as_null(site):
    with answering(lambda request: (200, [PULL] if request.path.endswith("&page=1") else None, {})) as (url, _):
        assert [each["number"] for each in site.generate(forge(url, provider="gitea"))] == [1]
        with pytest.raises(PlaysetError, match="other than a list"):
            site.generate(forge(url))


@pytest.mark.long
def test_a_request_that_is_closed_between_two_pages_hides_no_other(site):
    def answer(request):
        numbers, page = [1, 2, 3, 4][len(requests) > 1 :], int(request.path[-1])
        return 200, [PULL | {"number": number} for number in numbers[2 * page - 2 : 2 * page]], {}

    with answering(answer) as (url, requests):
        assert [each["number"] for each in site.generate(forge(url))] == [2, 3, 4]


@pytest.mark.long
def test_a_token_follows_no_redirect_or_link_to_another_server(site):
    site.write({"token": "s3cret"})
    with (
        answering(one_page(PULL)) as (other, seen),
        answering(lambda r: (307, [], {"Location": other + r.path, "Link": f'<{other}>; rel="next"'})) as (url, own),
    ):
        assert site.generate(forge(url, token_file="token"))
        with pytest.raises(PlaysetError, match="307"):
            site.generate({"plugin": {"url": url, "token_file": "token"}})
    assert [{each.token for each in requests} for requests in (own, seen)] == [{"Bearer s3cret"}, {None}]


def test_the_path_of_a_url_is_in_no_message(site):
    site.write({"token": "s3cret"})
    with pytest.raises(PlaysetError, match="unencrypted") as caught:
        site.generate({"plugin": {"url": "http://127.0.0.2:1/private", "token_file": "token"}})
    assert "private" not in str(caught.value)


@pytest.mark.parametrize("script", ["yes", "yes >&2"])
def test_a_plugin_cannot_fill_the_disk(site, script):
    with pytest.raises(PlaysetError, match="wrote more than"):
        site.generate({"plugin": {"command": ["sh", "-c", script]}})


@pytest.mark.parametrize(("text", "message"), [
    pytest.param("a: !vault abc", "vault value", id="vault"),
    pytest.param(f"a: 0x{'f' * 5000}", "too large", id="number"),
    pytest.param(f"a: &a {'x' * 100_000}\nb: [{'*a,' * 1000}]", "too large", id="long aliases"),
    pytest.param("a: " + "[" * 5000 + "]" * 5000, "deep", id="deep"),
    pytest.param("a: !!python/name:os.system", "c.yml", id="tag"),
    pytest.param("a: &a [*a]", "c.yml", id="cycle"),
    pytest.param("a: 2025-13-45", "c.yml", id="date"),
    pytest.param("a: !!binary YQ==", "bytes", id="binary"),
])  # fmt: skip
def test_hostile_files_in_a_repository(site, text, message):
    site.commit({"c.yml": text})
    with pytest.raises(PlaysetError, match=message):
        site.generate({"git": {"repo": "repo", "files": "c.yml"}})


@pytest.mark.long
@pytest.mark.parametrize(("names", "depth", "message"), [
    ([".."], 2, "invalid path"), ([".git"], 2, "invalid path"), ("0123456789", 3, "contains more than"),
    ([letter * 250 for letter in "abcdefghij"], 12, "wrote more than"),
])  # fmt: skip
def test_a_hostile_tree_is_refused(site, names, depth, message):
    site.commit({"a": "x" * (1 << 20 if depth == 3 else 1)})
    entry = f"100644 blob {site.git('rev-parse', 'HEAD:a')}"
    for _ in range(depth):
        listing = "".join(f"{entry}\t{name}\n" for name in names)
        tree = subprocess.check_output(["git", "-C", "repo", "mktree"], input=listing, text=True).strip()
        entry = f"040000 tree {tree}"
    site.git("update-ref", "HEAD", site.git("commit-tree", "-m", "m", tree))
    site.define(numbered(1), template={"playbook": {"repo": "repo", "path": "a"}})
    with pytest.raises(PlaysetError, match=message):
        site.reconcile()


@pytest.mark.long
def test_a_tag_cannot_pass_for_a_branch(site):
    site.commit({"c.yml": "a: tag"})
    site.git("tag", "main")
    site.commit({"c.yml": "a: branch"})
    with pytest.raises(PlaysetError, match="both a branch"):
        site.generate({"git": {"repo": "repo", "revision": "main", "files": "*"}})
    assert site.generate({"git": {"repo": "repo", "revision": "refs/heads/main", "files": "*"}})[0]["a"] == "branch"


EVERY_KEY = """
playsets:
  - name: shop
    generators:
      - matrix: [list: [{n: 1}], inventory: {groups: region_eu, labels: {tier: gold}}]
        selector: [{key: n, operator: In, values: [1]}]
        values: {v: 1}
      - merge: {merge_keys: [n], generators: [list: [{n: 2}], plugin: {command: [cat, answer], token_file: answer, timeout: 9, parameters: {a: 1}}]}
    template: {name: "a{{ n }}", labels: {a: 1}, playbook: {path: app/site.yml, root: app}, hosts: [h1], inventory: hosts.ini, requirements: app/site.yml, vars: {a: 1}}
    strategy: {rolling: [{match: {a: 1}, max_update: 1, soak: 1}]}
    health: {tasks: [ping: {}]}
    retry: {limit: 1, factor: 2}
    windows: [{kind: deny, days: [mon], start: "01:00", duration: 1h}]
"""
MANIFEST = """
kind: ApplicationSet
spec:
  generators:
    - merge: {mergeKeys: [a], generators: [clusters: {selector: {matchLabels: {a: b}}}, pullRequest: {gitea: {api: a}}]}
  ignoreApplicationDifferences: [jsonPointers: [/metadata/labels]]
  template: {spec: {sources: [{path: a, helm: {parameters: [{name: a, value: b}]}}], destination: {server: a}}}
"""
ODD_VALUES = (
    "null", "[]", "{1: [{}]}", "''", '"a\\0"', "'~nobody9/('", "'{{ 1 / 0 }}'", "'{{ range }}'", "!vault x", "9" * 400,
    "x" * 300, ".nan", "2025-01-01", "2025-13-01", "!!set {a}", "{'!vault': 1}",
)  # fmt: skip


def with_a_hole(value):
    yield "HOLE"
    if isinstance(value, dict):
        yield from (value | {key: each} for key in value for each in with_a_hole(value[key]))
    elif isinstance(value, list):
        yield from ([*value[:n], each, *value[n + 1 :]] for n, item in enumerate(value) for each in with_a_hole(item))


@pytest.mark.long
@pytest.mark.gate_cases("null")
@pytest.mark.parametrize("odd", ODD_VALUES, ids=lambda text: text[:20])
def test_no_value_in_any_place_gives_a_traceback(site, odd):
    site.write({"answer": '{"output": {"parameters": []}}', "playset.yml": EVERY_KEY})
    assert site.reconcile().counts == [1, 1]
    for document in with_a_hole(yaml.safe_load(EVERY_KEY)):
        Path("playset.yml").write_text(json.dumps(document).replace('"HOLE"', odd))
        with suppress(PlaysetError):
            playset = site.reconcile().playset
            json.dumps([status_document(site.rollout, playset, 0), playset.retry.delay_after(99)])
    for document in with_a_hole(yaml.safe_load(MANIFEST)):
        with suppress(PlaysetError):
            convert(json.dumps(document).replace('"HOLE"', odd), "manifest")
