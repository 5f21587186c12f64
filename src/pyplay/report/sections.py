"""The result format of the reporter `debug`, which prints stdout, stderr and msg as plain text."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.report.dump import dump

if TYPE_CHECKING:
    from collections.abc import Mapping

_SECTION_KEYS = ("stdout", "stderr", "msg", "module_stdout", "module_stderr", "exception")


def with_sections(shown: Mapping[str, Any], indent: int) -> str:
    """Format `shown`, a result, as JSON. `stdout`, `msg` and similar keys go into titled sections below the JSON."""
    hidden = {*_SECTION_KEYS, "stdout_lines", "stderr_lines"}
    rest = {key: value for key, value in shown.items() if key not in hidden}
    texts = ((name, str(shown[name])) for name in _SECTION_KEYS if shown.get(name))
    sections = (f"\n\n{name.upper()}:\n\n{text.removesuffix(chr(10))}\n" for name, text in texts)
    return f"{dump(rest, indent=indent)}{''.join(sections)}".rstrip("\n")
