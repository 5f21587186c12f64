"""Results as JSON."""

import json
from typing import Any


def jsonify(result: Any, format: bool = False) -> str:  # noqa: A002  # Ansible's signature
    """Return a result as JSON. If `format` is true, the JSON is indented over several lines."""
    return json.dumps(
        {} if result is None else result, sort_keys=True, indent=4 if format else None, ensure_ascii=False
    )
