"""Compare what `observe` saw under the two programs.

python -m benchmarks.plugins.verdicts CORE.json OURS.json [PATTERN]   prints the differences
"""

from __future__ import annotations

import ast
import difflib
import json
import re
import sys
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from collections.abc import Iterator

SAME, DIFFERS, CORE_FAILS = "same as core", "differs", "fails under core"
VARYING_KEYS = re.compile(
    r"_ansible_\w+|invocation|deprecations|warnings|exception|start|end|delta|privatekey|fingerprint|public_key\w*"
    r"|resourceVersion|managedFields|ansible_playbook_python|ansible_forks|ansible_version|\w*duration|runtime|timestamp"
    r"|stacktrace|process|language|time|podman_status"
)
VARYING_TEXT = re.compile(
    r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|\b(0x)?[0-9a-f]{12,}\b|\d+:\d\d:\d\d([.,]\d+)?|\d+\.\d+s\b|\d{10,}(\.\d+)?"
    r"|\d+ seconds|X-Amz-Date=\S+|<[\w.]+ object at \w+>|Message-ID: .*|\(_\w{6}_\)|Duration: .*|\d+m\d+s"
)


SOURCE_EXCERPT = re.compile(r"(?m)^\[ERROR\]: .*\nOrigin: (?s:.*?)\^ column \d+\n|^ +--> .*\n(^ *\d* \|.*\n)+")
"""How each program shows the place of a failure."""
BY_TIME = re.compile(r".* -+ …")
"""A line of a list that is sorted by time."""


def parsed(text: str) -> Any:
    """Split a text into parts, one of which may be a mapping, so that the order of keys is ignored."""
    if (start := text.find("{")) >= 0:
        with suppress(ValueError):
            mapping, end = json.JSONDecoder().raw_decode(text, start)
            return [text[:start], mapping, text[end:]]
        with suppress(ValueError, SyntaxError, TypeError):
            return [text[:start], dict(ast.literal_eval(text[start:]))]
    return text


def lines(value: Any, path: str = "") -> Iterator[str]:
    """Yield an observation as lines, without what is empty or varies between runs."""
    if isinstance(value, str):
        value = parsed(SOURCE_EXCERPT.sub("", value))
    if isinstance(value, dict):
        for key in sorted(value):
            if not VARYING_KEYS.fullmatch(key):
                yield from lines(value[key], f"{path}.{key}")
    elif isinstance(value, list):
        for member in value:
            yield from lines(member, path)
    elif isinstance(value, str) and value.startswith("Traceback"):
        yield from lines(value.splitlines()[-1], path)
    elif isinstance(value, str) and "\n" in value:
        yield from lines(value.splitlines(), path)
    elif value:
        yield f"{path}: {VARYING_TEXT.sub('…', str(value)).rstrip()}"


def failed(results: list[Any]) -> bool:
    return not results or any(result.get("failed") or result.get("unreachable") for result in results)


def differences(core: Any, ours: Any) -> list[str]:
    sides = (sorted(lines(side), key=lambda line: line if BY_TIME.fullmatch(line) else "") for side in (core, ours))
    both = difflib.unified_diff(*sides, n=0)
    return [line for line in both if not line.startswith(("@@", "---", "+++"))]


def verdict(core: list[Any], ours: list[Any]) -> tuple[str, str]:
    """Return the state of a plugin, and a remark."""
    if failed(core):
        return CORE_FAILS, "and here" if failed(ours) else "works here"
    return DIFFERS if differences(core, ours) else SAME, ""


def main() -> None:
    core, ours = (json.loads(Path(path).read_text()) for path in sys.argv[1:3])
    for name in filter(re.compile("".join(sys.argv[3:])).search, core):
        state, remark = verdict(core[name], ours.get(name, []))
        if state != SAME:
            print(f"== {name}: {state} {remark}", *dict.fromkeys(differences(core[name], ours.get(name))), sep="\n")


if __name__ == "__main__":
    main()
