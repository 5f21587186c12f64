"""A minimal `CallbackBase`, for action and filter plugins that borrow its method for formatting diffs.

Real callback plugins get the full class from `plugins.callbacks`.
"""

import difflib
import json
from typing import Any

from pyplay.plugins.api.ansible.plugins import AnsiblePlugin


class CallbackBase(AnsiblePlugin):
    """The base of callbacks."""

    CALLBACK_VERSION = 2.0

    def __init__(self, display: Any = None, options: Any = None) -> None:
        self._display = display
        del options

    def _get_diff(self, difflist: Any) -> str:
        """Return one unified diff, without colours."""
        sides = (difflist["before"], difflist["after"])
        before, after = (side if isinstance(side, str) else self._serialize_diff(side) for side in sides)
        lines = difflib.unified_diff(
            before.splitlines(keepends=True), after.splitlines(keepends=True), "before", "after"
        )
        text = "".join(line if line.endswith("\n") else f"{line}\n\\ No newline at end of file\n" for line in lines)
        return text and text + "\n"

    @staticmethod
    def _serialize_diff(diff: Any) -> str:
        return json.dumps(diff, sort_keys=True, indent=4, separators=(",", ": "), default=str) + "\n"
