"""Find the runs of ansible-core in the host's journal, to which its modules log their calls."""

import re

from pyplay.remote.module_utils import json_text

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Iterable

_GAP = 60  # seconds between two calls of one run
_LAST_CALL = 2  # seconds; the journal has only the start of a call
_NAMED = re.compile(r"\b(?:name|dest|path|user)=([\w./@+-]+)")
_OWN_INTERPRETER = " -I -S "  # pyplay's modules log the same lines


def read_core_runs(module: "Any", since: float) -> "list[dict[str, Any]]":
    """Return the runs after `since`. There are none if the user cannot read the journal, or the host has none."""
    if not module.find_program("journalctl"):
        return []
    identifiers = module.run_command(["journalctl", "--field=SYSLOG_IDENTIFIER"])[1].split("\n")
    # With python3-systemd, older and newer releases set these fields. Otherwise the modules use syslog.
    matches = ["MODULE=basic.py", "+", "CODE_FUNC=log_to_system"]
    for identifier in identifiers:
        if identifier.startswith("ansible-"):
            matches += ["+", "SYSLOG_IDENTIFIER=" + identifier]
    options = ["--quiet", "--output=json", "--output-fields=MESSAGE,_CMDLINE", "--lines=5000", "--since=@%d" % since]
    lines = module.run_command(["journalctl", *options, *matches])[1].split("\n")
    entries: "list[Any]" = [json_text.read(line) for line in lines if line.startswith("{")]
    return runs_of(entries)


def runs_of(entries: "Iterable[dict[str, Any]]") -> "list[dict[str, Any]]":
    """Return when each run `began` and `ended`, and the `names` in its calls. A single call is an ad hoc command."""
    runs: "list[list[tuple[float, str]]]" = []
    for entry in entries:
        # The journal lacks the command of a process that has ended quickly. That may be one of ours.
        if entry.get("_CMDLINE") and _OWN_INTERPRETER not in str(entry["_CMDLINE"]):
            time = int(entry["__REALTIME_TIMESTAMP"]) / 1e6
            if not runs or time > runs[-1][-1][0] + _GAP:
                runs.append([])
            runs[-1].append((time, str(entry.get("MESSAGE"))))
    return [
        {
            "began": calls[0][0],
            "ended": calls[-1][0] + _LAST_CALL,
            "names": sorted({name for _, message in calls for name in _NAMED.findall(message)}),
        }
        for calls in runs
        if len(calls) > 1
    ]
