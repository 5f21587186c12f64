"""Show how a simulated removal changes the text of a file, for `--diff`."""

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Dict, Optional

MAX_BYTES = 104448  # as for the diffs of modules


def diff_of(before: "Optional[bytes]", after: bytes) -> "Dict[str, Any]":
    """Return the `diff` of a result. `before` is None if the file is too large to read."""
    if before is None or max(len(before), len(after)) > MAX_BYTES:
        return {"dst_larger": MAX_BYTES}
    if b"\0" in before or b"\0" in after:
        return {"dst_binary": True}
    return {"before": before.decode("utf-8", "replace"), "after": after.decode("utf-8", "replace")}
