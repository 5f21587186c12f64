"""Translate Argo CD's templates (both `{{name}}` and Go's `{{.name}}`) into Jinja.

Only parameters, `index` and a few pipeline functions are supported.
"""

import re
from collections.abc import Callable

_RENAMED = (
    (r"^nameNormalized$", "name_normalized"),
    (r"^branchNormalized$", "branch_normalized"),
    (r"\b(path\.(?:base|file)name)Normalized$", r"\1_normalized"),
    (r"^metadata\.labels\b", "labels"),
    (r"^metadata\.annotations\b", "vars"),
    (r"\bpath\[(\d+)\]$", r"path.segments.\1"),
)
_COMPUTED = {"head_short_sha_7": "head_sha[:7]", "short_sha_7": "sha[:7]"}
_LACKING = ("target_branch_slug", "repository_id")
_PARAMETER = re.compile(r'(?:index +)?(\.?)([A-Za-z_][\w./\[\]-]*)((?: +(?:\d+|"[\w./-]*"))*)')
_FUNCTIONS = {
    r"lower|upper|trim|title": r"\g<0>",
    r"toJson": "to_json",
    r"toYaml": "to_yaml",
    r'default +("[^"\\]*"|\d+)': r"default(\1, true)",
    r'replace +("[^"\\]*") +("[^"\\]*")': r"replace(\1, \2)",
    r"trunc +(\d+)": r'truncate(\1, true, "", 0)',
}


def parameter_name(name: str) -> str:
    """Return the playset name of an Argo CD generator parameter, such as `labels.x` for `metadata.labels.x`."""
    for pattern, replacement in _RENAMED:
        name = re.sub(pattern, replacement, name)
    return name


def translate(text: str, note: Callable[[str], None]) -> str:
    """Return `text` with its templates translated into Jinja.

    A template that cannot be translated is left unchanged, and `note` is called with a message about it.
    """

    def translate_match(match: re.Match[str]) -> str:
        first, *functions = (part.strip() for part in match[1].split("|"))
        parts = [_parameter(first), *map(_function, functions)]
        if None in parts:
            note(f"rewrite {match[0]} in Jinja")
            return match[0]
        return "{{ " + " | ".join(filter(None, parts)) + " }}"

    return re.sub(r"\{\{(.*?)\}\}", translate_match, text, flags=re.DOTALL)


def _parameter(text: str) -> str | None:
    """Translate a parameter reference, such as `.path.basename` or `index .path.segments 1`, or return None."""
    match = _PARAMETER.fullmatch(text)
    if not match or text in ("end", "else") or bool(match[3]) != text.startswith("index "):
        return None
    if match[2] in (*_COMPUTED, *_LACKING):
        return None if match[3] else _COMPUTED.get(match[2])
    name = "path.path" if text == "path" else parameter_name(match[2])
    # Without Go templates, everything after `metadata.labels.` is a single key, even if it contains dots.
    is_flat_label = not match[1] and match[2].startswith("metadata.")
    first, *keys = (*name.split(".", 1 if is_flat_label else -1), *match[3].replace('"', "").split())
    if not first.isidentifier():
        return None
    # A key such as `items` needs brackets, because `.items` would find the method of the dict.
    return first + "".join(
        f"[{key}]" if key.isdecimal() else f".{key}" if key.isidentifier() and not hasattr(dict, key) else f'["{key}"]'
        for key in keys
    )


def _function(text: str) -> str | None:
    return next(
        (match.expand(jinja) for pattern, jinja in _FUNCTIONS.items() if (match := re.fullmatch(pattern, text))), None
    )
