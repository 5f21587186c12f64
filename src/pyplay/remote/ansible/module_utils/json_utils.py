"""Extract JSON from output that also contains other text."""

import json  # noqa: F401  # importers expect it here


def _filter_non_json_lines(data, objects_only=False):
    """Return the lines of `data` that hold its JSON, and a list of warnings. Raises ValueError if there is no JSON."""
    lines = data.splitlines()
    starts = ("{",) if objects_only else ("{", "[")
    first = next((index for index, line in enumerate(lines) if line.strip().startswith(starts)), None)
    if first is None:
        raise ValueError("there is no JSON in the output")
    end = "}" if lines[first].strip().startswith("{") else "]"
    last = next((index for index in range(len(lines) - 1, first - 1, -1) if lines[index].strip().endswith(end)), None)
    if last is None:
        raise ValueError("there is no JSON in the output")
    trailing_text = "\n".join(lines[last + 1 :]).strip()
    warnings = ["the module printed extra output after its JSON: %r" % trailing_text] if trailing_text else []
    return "\n".join(lines[first : last + 1]), warnings
