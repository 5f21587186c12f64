"""Versions, revisions and names stay as they were typed."""

from __future__ import annotations

import pytest

from pyplay.base.source.yaml import load_text
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.metadata import role_dependencies
from pyplay.galaxy.mirror.requirements import read_all
from pyplay.playset.definition.parse import parse_playsets
from pyplay.playset.definition.text_rules import in_parameters, load_playset_file

NUMBER_LIKE = ["1.10", "1.0", "0123456", "1_000", "12:30", "0x1F", "1.5e+3", "2024-01-05", "7"]


@pytest.mark.parametrize("typed", [*NUMBER_LIKE, "on"])
def test_a_role_version(tmp_path, typed):
    (tmp_path / "meta").mkdir()
    (tmp_path / "meta/main.yml").write_text(f"dependencies:\n- role: a.b\n  version: {typed}\n")
    (tmp_path / "r.yml").write_text(f"roles:\n- src: a.b\n  name: 010\n  version: {typed}\n")
    ((role,), _) = read_all(tmp_path / "r.yml")
    assert (role.name, role.version) == ("010", typed)
    assert role_dependencies(tmp_path)[0].version == typed


def test_versions_of_collections_and_providers(tmp_path):
    (tmp_path / "r.yml").write_text(
        "collections: [{name: a.b, version: 1.10}]\nproviders: [{address: a/b, versions: [1.10], newest: 2}]"
    )
    (collection,), (provider,) = read_all(tmp_path / "r.yml")
    assert (collection.version, str(provider.versions[0]), provider.newest) == ("1.10", "1.10", 2)


def test_unknown_keys_of_requirements_are_warnings(tmp_path):
    path, warnings = tmp_path / "r.yml", []
    path.write_text(
        "x: 1\nroles: [{src: a.b, verison: 1}]\ncollections: [{name: a.b, y: 1}]\nproviders: [{address: a/b, z: 1}]"
    )
    content, providers = read_all(path, warnings.append)
    assert (len(content), len(providers)) == (2, 1)
    assert sorted(warning.message for warning in warnings) == [f"unknown key '{key}'" for key in ("verison", *"xyz")]
    path.write_text("role: [a.b]")
    with pytest.raises(ContentError, match="unknown key 'role'"):
        read_all(path, warnings.append)


@pytest.mark.parametrize("typed", NUMBER_LIKE)
def test_names_and_revisions_of_a_playset_stay_as_typed(tmp_path, typed):
    text = f"""
    playsets:
    - name: 010
      max_parallel: 2
      generators:
      - git: {{repo: r, revision: {typed}, files: a}}
      - list:
        - app_version: {typed}
          ratio: 0.50
          replicas: 3
      template:
        name: 2024
        hosts: all
        labels: {{train: 1.10, tier: 1}}
        playbook: {{repo: r, path: a.yml, revision: {typed}}}
        vars: {{tag: 1.10, weight: 1.10}}
      health:
        tasks: [{{name: a, debug: {{}}, vars: {{version: 1.10}}}}]
    """
    (tmp_path / "p.yml").write_text(text)
    document = load_playset_file(str(tmp_path / "p.yml"))
    (playset,) = parse_playsets(document, "p.yml")
    assert (playset.name, playset.max_parallel, playset.template["name"]) == ("010", 2, "2024")
    assert playset.template["playbook"]["revision"] == playset.generators[0]["git"]["revision"] == typed
    assert playset.generators[1]["list"] == [
        {"app_version": {"7": 7, "1.0": 1.0}.get(typed, typed), "ratio": 0.5, "replicas": 3}
    ]
    assert playset.template["labels"] == {"train": "1.10", "tier": 1}
    assert playset.template["vars"] == {"tag": "1.10", "weight": 1.1}
    assert document["playsets"][0]["health"]["tasks"][0]["vars"] == {"version": 1.1}


def test_any_parameter_that_makes_up_a_name_or_revision(tmp_path):
    (tmp_path / "p.yml").write_text(
        "playsets:\n- generators: [{list: [{site: 010, train: 1.10, load: 1.10}]}]\n"
        "  template: {name: 'load-{{ site }}', playbook: {revision: 'v{{ train }}'}}\n"
    )
    (playset,) = load_playset_file(str(tmp_path / "p.yml"))["playsets"]
    assert playset["generators"] == [{"list": [{"site": "010", "train": "1.10", "load": 1.1}]}]


def test_a_parameter_file_stays_untrusted():
    document = load_text("app: {version: 1.10, cpu: 0.50}", "a.yml", trusted=False, as_text=in_parameters)
    assert document == {"app": {"version": "1.10", "cpu": 0.5}}
    assert type(document["app"]["version"]) is str
