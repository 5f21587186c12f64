"""Inspect a module's source to find out how it must be run, and to read its `OPTIONS` table."""

import re
from typing import Any, Literal, cast
lazy import ast
lazy from pathlib import Path

from pyplay.base.source.decoding import to_utf8

Style = Literal["pyplay", "python", "want_json", "json_args", "key_value", "binary"]

PYPLAY_UTILS = "pyplay.remote.module_utils"
ANSIBLE_UTILS = "ansible.module_utils"
JSON_ARGS = b"<<INCLUDE_ANSIBLE_MODULE_JSON_ARGS>>"
LITERAL = re.compile(r"^OPTIONS = \{(?:.*?^\}|\}$)", re.MULTILINE | re.DOTALL)
PYTHON = re.compile(r"(?:platform-)?python[0-9.]*")


def runnable(source: bytes) -> bytes:
    """Return a module's `source` without the BOM, UTF-16 and CRLF that would keep a host from running it."""
    text = to_utf8(source)
    if b"\0" in text[:8192]:
        return source
    has_crlf_shebang = text.startswith(b"#!") and text.partition(b"\n")[0].endswith(b"\r")
    return text.replace(b"\r\n", b"\n") if has_crlf_shebang else text


def find_style(path: str | Path, source: bytes) -> Style:
    """Return how a module is run, judging by its file name and content.

    - `pyplay`: Python that uses pyplay's module API. It runs in a fork of the Runner, pyplay's process on a host.
    - `python`: other Python, usually based on `AnsibleModule`. It also runs in a fork of the Runner.
    - `want_json`, `binary`: a program whose first argument is a file with the arguments as JSON.
    - `key_value`: a script whose first argument is a file with `key=value` pairs.
    - `json_args`: a script that contains a placeholder, which is replaced with the arguments before it runs.

    All styles also get the arguments as JSON on standard input.
    Source: Ansible's "Developing modules".
    """
    if b"\0" in source[:8192]:
        return "binary"
    named_py = str(path).endswith(".py")
    interpreter = named_interpreter(source)
    python = PYTHON.fullmatch(interpreter) is not None if interpreter else named_py
    if (python or named_py) and (PYPLAY_UTILS.encode() in source or ANSIBLE_UTILS.encode() in source):
        return "pyplay" if PYPLAY_UTILS.encode() in source else "python"
    if JSON_ARGS in source:
        return "json_args"
    if b"WANT_JSON" in source:
        return "want_json"
    if python and b"argv" not in source:
        return "python"
    return "key_value"


def named_interpreter(source: bytes) -> str:
    """Return the interpreter in the `#!` line, such as `ruby` for `#!/usr/bin/env ruby`, or "" if there is none."""
    if not source.startswith(b"#!"):
        return ""
    words = source.split(b"\n", 1)[0][2:].decode("utf-8", "replace").split()
    names = [word.rpartition("/")[2] for word in words if not word.startswith("-")]
    return names[1] if names[:1] == ["env"] and len(names) > 1 else names[0] if names else ""


def find_options(tree: ast.Module) -> dict[str, Any] | None:
    """Return a module's `OPTIONS` table, or None if the table is missing or is not a literal."""
    for node in tree.body:
        targets = node.targets if isinstance(node, ast.Assign) else []
        if any(isinstance(target, ast.Name) and target.id == "OPTIONS" for target in targets):
            try:
                value = ast.literal_eval(cast("ast.Assign", node).value)
            except ValueError:
                return None
            return cast("dict[str, Any]", value) if isinstance(value, dict) else None
    return None


def handles_check_mode(source: bytes) -> bool:
    """Whether a script's code names check mode, or a comment declares it, as in `# WANT_JSON, check_mode`.

    A sentence in a comment does not count, since it may just as well say that the script has no check mode.
    """
    lines = (line.strip() for line in source.splitlines() if b"check_mode" in line)
    return any(not line.startswith(b"#") or b"check_mode" in map(bytes.strip, line[1:].split(b",")) for line in lines)
