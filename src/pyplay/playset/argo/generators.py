"""Convert the generators and label selectors of an ApplicationSet into their playset equivalents."""

import re
from collections.abc import Callable, Mapping
from functools import reduce
from itertools import product
from typing import Any

from pyplay.base.source.combining import merge
from pyplay.base.source.shapes import is_list, is_map
from pyplay.playset.argo.node import Node, compact
from pyplay.playset.argo.templates import parameter_name

_MAX_STARS = 4
_API_PATHS = {"github": "/api/v3", "gitlab": "/api/v4", "gitea": "/api/v1"}


def selector(node: Node) -> Any:
    """Convert a label selector. If it has no `matchExpressions`, the result is a plain `{label: value}` mapping."""
    labels = {parameter_name(str(key)): value.take() for key, value in node["matchLabels"].members().items()}
    labels.pop("argocd.argoproj.io/secret-type", None)
    conditions = [
        {"key": parameter_name(str(item["key"].take())), **item.take_as(operator="operator", values="values")}
        for item in node["matchExpressions"]
    ]
    if not conditions:
        return labels
    return [{"key": key, "operator": "In", "values": [value]} for key, value in labels.items()] + conditions


def generator(node: Node) -> dict[str, Any]:
    """Convert a generator, apart from its template. A generator without an equivalent becomes an empty `list`."""
    for argo_name, (own_name, convert) in _CONVERTERS.items():
        if node[argo_name] and (options := convert(node[argo_name])) is not None:
            node.used.update([node[argo_name].path] * (node[argo_name].raw == {}))
            return {
                own_name: options,
                **node[argo_name].take_as(values="values"),
                **compact(selector=selector(node["selector"])),
            }
    node.used.add(node.path)
    node.note(
        f"this {'/'.join(map(str, node.members()))} has no equivalent and was converted to an empty list; use `plugin`"
    )
    return {"list": []}


def _list(node: Node) -> Any:
    if not node["elementsYaml"]:
        elements = node["elements"].take()
        return [_nested(item) if is_map(item) else item for item in elements] if is_list(elements) else elements
    # Jinja can return the list itself, so drop the serializing filter.
    return re.sub(r" \| to_(json|yaml) \}\}$", " }}", str(node["elementsYaml"].take()))


def _nested(element: Mapping[Any, Any]) -> dict[Any, Any]:
    """Turn dotted keys such as `values.redis` into nested mappings, which is how the converted templates read them."""
    result: dict[Any, Any] = {}
    for key, value in element.items():
        depth = 1 if str(key).startswith("metadata.") else -1  # the name of a label may contain dots
        first, *rest = parameter_name(key).split(".", depth) if "." in str(key) and isinstance(key, str) else [key]
        result = merge(result, {first: reduce(lambda inner, name: {name: inner}, reversed(rest), value)})
    return dict(result)


def _git(node: Node) -> dict[str, Any]:
    options = node.take_as(
        repo="repoURL",
        revision="revision",
        directories="directories",
        files="files",
        path_param_prefix="pathParamPrefix",
    )
    for kind in ("directories", "files"):
        if is_list(rules := options.get(kind)) and all(is_map(rule) and "path" in rule for rule in rules):
            options[kind] = [{**rule, "path": glob} for rule in rules for glob in _globs(str(rule["path"]), node, kind)]
    return {key: value for key, value in options.items() if value}  # exported manifests have `revision: ""`


def _globs(pattern: str, node: Node, kind: str) -> list[str]:
    """Return globs that match what `pattern` does in Argo CD. There, stars cross directories only in `files`."""
    first, *rest = re.split(r"\*+", pattern.replace("[^", "[!"))
    if kind == "directories" or len(rest) > _MAX_STARS:
        if kind == "files":
            node[kind].note(f"in Argo CD, the stars of {pattern} also match /; write **/ where that is needed")
        return ["*".join((first, *rest))]
    stars = (["*/**"] if text.startswith("/") else ["*", "*/**/*"] for text in rest)
    return [first + "".join(map(str.__add__, choice, rest, strict=True)) for choice in product(*stars)]


def _clusters(node: Node) -> dict[str, Any]:
    node.note(
        "each cluster must be an inventory group with a `labels` variable; `server` and `project` are not available"
    )
    return {"groups": "*", **compact(labels=selector(node["selector"])), **node.take_as(flat_list="flatList")}


def _matrix(node: Node) -> list[Any]:
    names = [_parameter_names(item) for item in node["generators"]]
    if len(names) > 1 and (shared := names[0] & names[1]):
        node.note(
            f"both generators may set {', '.join(sorted(shared))}: two values are an error here, while with "
            "goTemplate the first wins; rename one, or set `path_param_prefix`"
        )
    return [generator(item) for item in node["generators"]]


def _parameter_names(node: Node) -> set[str]:
    """Return the parameters that the generator `node` is known to set."""
    names = {str(key) for element in node["list"]["elements"] for key in element.members()} - {"values"}
    for options in node.members().values():
        owners = (options, *options["elements"])
        names |= {f"values.{key}" for owner in owners for key in owner["values"].members()}
        names = names.union(*map(_parameter_names, options["generators"]))
    if git := node["git"]:
        names |= {str(git["pathParamPrefix"].raw or "path"), *["the keys in their files"] * bool(git["files"])}
    return names | ({"name"} if node["clusters"] else set())


def _merge(node: Node) -> dict[str, Any]:
    keys = [parameter_name(str(key.take())) for key in node["mergeKeys"]]
    generators, clusters = [*map(generator, node["generators"])], [*map(_has_clusters, node["generators"])]
    if "server" in keys and any(clusters):
        # A group has no URL of its own, so each generator provides the key in the one place that all of them can.
        keys = ["values.server" if key == "server" else key for key in keys]
        for item, has_clusters in zip(generators, clusters, strict=True):
            server = "{{ vars.server | default(name) }}" if has_clusters else "{{ server }}"
            item["values"] = {**(item["values"] if is_map(item.get("values")) else {}), "server": server}
        if not all(clusters):
            node.note("give each cluster's group its URL as the variable `server`, or use group names instead of URLs")
    return {"merge_keys": keys, "generators": generators}


def _has_clusters(node: Node) -> bool:
    """Whether the generator `node` is `clusters`, or combines it with others."""
    nested = (*node["matrix"]["generators"], *node["merge"]["generators"])
    return bool(node["clusters"]) or any(map(_has_clusters, nested))


def _forge(node: Node, provider: str) -> dict[str, Any]:
    """Convert the options that select a git hosting service (a *forge*) and its access token."""
    options: dict[str, Any] = {"provider": provider}
    if api := str(node["api"].take() or "").rstrip("/"):
        options["api"] = api if "/api/v" in api or "//api." in api else api + _API_PATHS[provider]
    if node["tokenRef"].take():
        options["token_file"] = f"{provider}.token"
        node["tokenRef"].note(f"put the token in the file {provider}.token")
    return options


def _scm(node: Node) -> dict[str, Any] | None:
    for provider, owner in (("github", "organization"), ("gitlab", "group"), ("gitea", "owner")):
        if forge := node[provider]:
            filters = [
                item.take_as(repository_match="repositoryMatch", label_match="labelMatch", branch_match="branchMatch")
                | item.take_as(paths_exist="pathsExist", paths_do_not_exist="pathsDoNotExist")
                for item in node["filters"]
            ]
            if provider == "gitea" and any("label_match" in rule for rule in filters):
                node["filters"].note("`label_match` tests a repository's topics; Argo CD tests its labels for issues")
            if len({rule.keys() <= {"repository_match", "label_match"} for rule in filters}) > 1:
                node["filters"].note("here one filter is enough; Argo CD needs one on repositories and one on branches")
            options = _forge(forge, provider) | forge.take_as(organization=owner, all_branches="allBranches")
            return options | node.take_as(clone_protocol="cloneProtocol") | compact(filters=filters)
    return None


def _pull_request(node: Node) -> dict[str, Any] | None:
    for provider in _API_PATHS:
        if forge := node[provider]:
            repository = "/".join(str(forge[key].take()) for key in ("project", "owner", "repo") if forge[key])
            filters = [
                item.take_as(
                    branch_match="branchMatch", target_branch_match="targetBranchMatch", title_match="titleMatch"
                )
                for item in node["filters"]
            ]
            node.note("pull requests from forks are left out; Argo CD includes them, as `forks: true` does")
            return _forge(forge, provider) | compact(
                repository=repository, labels=forge["labels"].take(), filters=filters
            )
    return None


def _plugin(node: Node) -> dict[str, Any]:
    name = node["configMapRef"]["name"].take()
    node["configMapRef"].note(f"set `url` to the baseUrl of this ConfigMap, and put its token in {name}.token")
    return {
        "url": f"https://{name}.invalid",
        "token_file": f"{name}.token",
        **node["input"].take_as(parameters="parameters"),
    }


_CONVERTERS: dict[str, tuple[str, Callable[[Node], Any]]] = {
    "list": ("list", _list),
    "git": ("git", _git),
    "clusters": ("inventory", _clusters),
    "matrix": ("matrix", _matrix),
    "merge": ("merge", _merge),
    "scmProvider": ("scm", _scm),
    "pullRequest": ("pull_request", _pull_request),
    "plugin": ("plugin", _plugin),
}
