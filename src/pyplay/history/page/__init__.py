"""The report of a run, and the status of the fleet, each as one HTML page that loads nothing.

A page holds its data as JSON, and its script shows that with `textContent` only. The content security policy allows
no other script or style, and no request.
"""

import base64
import hashlib
import html
import json
from collections.abc import Iterable
from datetime import UTC, datetime
from importlib.resources import files
from string import Template
from typing import Any

from pyplay.history.status_text import hosts_by_worst_state, not_started_lines, notes, table_lines
from pyplay.history.text import LOCKED, show_lines
from pyplay.ledger.resources.model import kind_name
lazy from pyplay.history.queries import Document


def report_page(run: Document) -> str:
    """Return the page for the `details` of a run."""
    title = f"pyplay run {run['id']}: {run['outcome']}"
    return _page("report", title, show_lines(run, lambda text, _: text), _compact(run))


def fleet_page(status: Document) -> str:
    """Return the page for a status whose rows have their `recent` runs. Hosts that fared alike share a run's data."""
    runs: dict[tuple[tuple[str, Any], ...], int] = {}

    def index(run: Document | None) -> int | None:
        return None if run is None else runs.setdefault(tuple(run.items()), len(runs))

    rows = [
        {
            **{key: row[key] for key in ("host", "project", "playbook", "states")},
            **{key: index(row[key]) for key in ("last_run", "last_success")},
            "notes": [*notes(row)],
            "recent": [*map(index, row["recent"])],
        }
        for row in status["rows"]
    ]
    fleet = {key: value for key, value in status.items() if key != "rows"} | {"time": datetime.now(UTC).isoformat()}
    fleet["not_started"] = [*not_started_lines(status)]
    fleet["tiles"] = hosts_by_worst_state(status)
    data = {"fleet": fleet, "rows": rows, "runs": [dict(items) for items in runs]}
    title = f"pyplay status of {status['inventory']}"
    return _page("fleet", title, [title, *table_lines(status, lambda text, _: text)], data)


def _page(name: str, title: str, plain_lines: Iterable[str], data: Document) -> str:
    """Return the page `name`. Where scripts are blocked, it shows the `plain_lines`."""
    names = f"{name}.html", "report.css", "common.js", f"{name}.js"
    page, style, *scripts = (files(__name__).joinpath(each).read_text("utf-8") for each in names)
    script = "\n".join(scripts)
    return Template(page).substitute(
        title=html.escape(title),
        policy=f"default-src 'none'; base-uri 'none'; style-src '{_digest(style)}'; script-src '{_digest(script)}'",
        style=style,
        script=script,
        text=html.escape("\n".join(plain_lines)),
        data=json.dumps(data, separators=(",", ":")).replace("<", "\\u003c"),
    )


def _digest(text: str) -> str:
    return "sha256-" + base64.b64encode(hashlib.sha256(text.encode()).digest()).decode()


def _compact(run: Document) -> Document:
    """Return `run` with each result as a short list, whose host, status and further values are indexes into tables."""
    hosts = {host: index for index, host in enumerate(run["recap"])}
    statuses: dict[str, int] = {}
    extras: dict[str, int] = {}

    def row(result: Document) -> list[Any]:
        extra = {key: result[key] for key in ("note", "predicted", "failure", "diff") if key in result}
        extra |= {"note": LOCKED} if result.get("locked") else {}
        extra["resources"] = [
            [
                kind_name(item["kind"], item["name"]),
                item["name"],
                "" if item["host"] == result["host"] else item["host"],
            ]
            for item in result.get("resources", ())
        ]
        return [
            hosts.setdefault(result["host"], len(hosts)),
            statuses.setdefault(result["status"], len(statuses)),
            result["start"],
            result["seconds"],
            extras.setdefault(json.dumps(extra), len(extras)),
        ]

    tasks = [task | {"results": list(map(row, task["results"]))} for task in run["tasks"]]
    return {
        "run": {key: value for key, value in run.items() if key not in ("tasks", "failures", "changes", "slowest")},
        "tasks": tasks,
        "hosts": list(hosts),
        "statuses": list(statuses),
        "extras": list(map(json.loads, extras)),
    }
