"""Convert Argo CD ApplicationSet manifests into the text of a playset file."""

import re
from collections.abc import Iterator
from typing import Any

import yaml

from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.yaml import check_characters
from pyplay.base.source.yaml_errors import explain
from pyplay.playset.argo.generators import generator, selector
from pyplay.playset.argo.node import Node, compact
from pyplay.playset.definition.schema import FILE
from pyplay.playset.errors import PlaysetError
from pyplay.playset.generators.base import validate_sets
from pyplay.playset.limits import Limits

_FIELDS_BY_JSON_POINTER = {
    "/spec/source/targetRevision": "playbook.revision",
    "/spec/source/repoURL": "playbook.repo",
    "/metadata/labels": "labels",
}


def convert(text: str, name: str) -> str:
    """Return a playset file for the ApplicationSets in `text`, which was read from the file `name`.

    Comments at the top list what the user must check by hand. Raises PlaysetError.
    """
    text = check_characters(text, Origin(name, 1))
    for prefix in re.findall(r"pathParamPrefix\W+(\w+)", text):  # without Go templates, PREFIX.path is a text
        text = re.sub(rf"\{{\{{ *({prefix}\.path) *\}}\}}", r"{{\1.path}}", text)
    if not re.search(r"\bgit\W*:", text):  # then `path` is an ordinary parameter
        text = re.sub(r"\{\{ *path *\}\}", "{{.path}}", text)
    try:
        documents = [Node(document) for document in yaml.safe_load_all(text)]
    except yaml.YAMLError as error:
        raise PlaysetError([explain(error, text, name, 1)]) from error
    except (ValueError, RecursionError) as error:
        raise PlaysetError.of("playset-argo", f"cannot read {name}: {error}", help="correct the manifest") from error
    manifests = [
        item.raw
        for document in documents
        for item in (document, *document["items"])
        if item["kind"].raw == "ApplicationSet"
    ]
    if not manifests:
        raise PlaysetError.of(
            "playset-argo", f"{name} contains no ApplicationSet", help="export one with `kubectl get appset -o yaml`"
        )
    playsets: list[Any] = []
    notes: list[str] = []
    for manifest in map(Node, validate_sets(manifests, name, Limits())):
        manifest.used.update((".apiVersion", ".kind", ".status", ".spec.goTemplate", ".spec.goTemplateOptions"))
        playsets.append(_playset(manifest))
        manifest.note_unused()
        _note_path_mappings(manifest)
        notes += [f"{playsets[-1].get('name')}: {note}" for note in dict.fromkeys(manifest.notes)]
    notes += [f"{problem.message}: {problem.help}" for problem in FILE.errors({"playsets": playsets}, name, None)]
    comments = "".join(f"#   {' '.join(note.split())}\n" for note in notes)
    return f"# Check these by hand:\n{comments}" + yaml.safe_dump({"playsets": playsets}, sort_keys=False, width=116)


def _note_path_mappings(manifest: Node) -> None:
    """Note each Go template that uses a git generator's `path` as a text."""
    generators = repr(manifest["spec"]["generators"].raw)
    if "'git':" in generators:
        prefixes = re.findall(r"'pathParamPrefix': '(\w+)'", generators)
        names = [f"{prefix}.path" for prefix in prefixes] + ["path"] * (generators.count("'git':") > len(prefixes))
        for name in names:
            if re.search(rf"\{{\{{ *\.{re.escape(name)} *(\}}\}}|\|(?! *to[JY]))", repr(manifest.raw)):
                manifest["spec"].note(f"a git generator's `{name}` is a mapping; for the directory, use `{name}.path`")


def _playset(manifest: Node) -> dict[str, Any]:
    spec = manifest["spec"]
    policy, sync = spec["syncPolicy"], spec["template"]["spec"]["syncPolicy"]
    if not policy["preserveResourcesOnDeletion"]:
        policy.note("removed applications keep their resources; for Argo CD's default, set preserve_on_deletion: false")
    template = _template(spec["template"])
    template.setdefault("playbook", {}).setdefault("path", "site.yml")
    spec["template"].note("`playbook.path` must name a playbook, and `hosts` must be an inventory pattern")
    retry = sync["retry"].take_as(limit="limit") | sync["retry"]["backoff"].take_as(
        delay="duration", factor="factor", max_delay="maxDuration"
    )
    return compact(
        name=manifest["metadata"]["name"].take(),
        generators=[generator(item) | compact(template=_generator_template(item)) for item in spec["generators"]],
        template=template | {"hosts": template.get("hosts", "CHANGE_ME")},
        pass_parameters=False,
        strategy=_strategy(spec["strategy"]),
        **policy.take_as(policy="applicationsSync", preserve_on_deletion="preserveResourcesOnDeletion"),
        **sync["automated"].take_as(self_heal="selfHeal", prune_resources="prune"),
        retry=retry,
        preserved_fields=[f"labels.{item.take()}" for item in spec["preservedFields"]["labels"]],
        ignore_differences=list(_ignored_fields(spec["ignoreApplicationDifferences"])),
    )


def _generator_template(node: Node) -> dict[str, Any] | None:
    return next((_template(item["template"]) for item in node.members().values() if item["template"]), None)


def _template(node: Node) -> dict[str, Any]:
    source, destination = next(iter(node["spec"]["sources"]), node["spec"]["source"]), node["spec"]["destination"]
    playbook = {key: value for key, value in source.take_as(repo="repoURL", revision="targetRevision").items() if value}
    if source["path"].raw:
        playbook["path"] = f"{str(source['path'].take()).rstrip('/')}/site.yml"
    hosts = destination["name"].take() if destination["name"] else None
    if str(destination["server"].raw).strip("{}. ") == "server" and destination["server"].take():
        hosts = "{{ name }}"
    variables = {
        str(item["name"].take()).replace(".", "_").replace("-", "_"): item["value"].take()
        for item in source["helm"]["parameters"]
    }
    return compact(
        **node["metadata"].take_as(name="name", labels="labels"), playbook=playbook, hosts=hosts, vars=variables
    )


def _strategy(node: Node) -> dict[str, Any] | None:
    if not node or node["type"].take() != "RollingSync":
        return None
    node.note("add `health.tasks`: without them, an application is healthy as soon as its sync has succeeded")
    steps = [{"match": selector(step), **step.take_as(max_update="maxUpdate")} for step in node["rollingSync"]["steps"]]
    return {"rolling": steps, **({"deletion_order": "reverse"} if node["deletionOrder"].take() == "Reverse" else {})}


def _ignored_fields(rules: Node) -> Iterator[str]:
    """Yield the playset fields that correspond to the `ignoreApplicationDifferences` rules.

    A rule with a `name` applies to only one application. Playsets have no such rules, so it is not converted.
    """
    for rule in rules:
        if not rule["name"]:
            yield from (
                _FIELDS_BY_JSON_POINTER[item.take()]
                for item in rule["jsonPointers"]
                if str(item.raw) in _FIELDS_BY_JSON_POINTER
            )
