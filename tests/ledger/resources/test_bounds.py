"""A small report must not cost the controller gigabytes or minutes, and the largest honest ones must pass."""

from __future__ import annotations

from typing import Any

import pytest

from pyplay.ledger.resources.entries import BadResourceError, resources_of
from pyplay.state.plan.model.forecast import Effect, Forecast


def made(path: str, **more: Any) -> dict[str, Any]:
    return {"kind": "path", "id": path, "change": "create", "after": {}, **more}


REPORTS = {
    "too many implied": (200, lambda n: made(f"/{n}" + "a" * 8000 * (not n), implied=n)),
    "at most 256": (1, lambda _: made("/a", after={f"a{n}": 1 for n in range(257)})),
    "software": (1, lambda _: made("/a", missing=[["unit", f"u{n}"] for n in range(17)])),
    "too many deeply nested": (30, lambda n: made(f"/{n}", after={"target": "a/" * 4000})),
    "deeply nested paths": (20, lambda n: made(f"/{n}" + "/a" * 4000)),
    "repeated": (20, lambda _: made("/a")),
    "directories": (200, lambda n: made(f"/{n}", change="remove", before={"type": "directory"}, after=None)),
    "missing": (1100, lambda n: made(f"/{n}", missing=[["user", f"u{n}"]])),
    "attributes": (510, lambda n: made(f"/{n}", after={"a": [None] * 1000})),
}


@pytest.mark.parametrize("reason", REPORTS)
def test_a_costly_report_is_refused(reason: str) -> None:
    count, entry = REPORTS[reason]
    with pytest.raises(BadResourceError, match=reason):
        resources_of(list(map(entry, range(count))))


@pytest.mark.long
def test_a_large_archive_and_many_packages_pass() -> None:
    directory = "/node_modules/a-package" * 8
    assert resources_of([made(f"{directory}/{n}", needs=[["path", directory]], implied=n) for n in range(20_001)])
    assert resources_of([made(f"a-package-{n}:amd64", kind="package", implied=n >= 2500) for n in range(5000)])


@pytest.mark.long
def test_a_host_cannot_refer_to_stored_content() -> None:
    [resource] = resources_of([made("/a", kept={"content": "@digest", "edits": ["@digest"]})])
    assert resource.undo_data == {}


def test_a_chain_of_predicted_links_is_followed_only_so_far() -> None:
    forecast = Forecast()
    links = resources_of([made(f"/{n}", after={"target": f"/{n + 1}" + "/a" * 20}) for n in range(200)])
    forecast.add(Effect(task="lie", resources=links))
    assert 40 <= len(forecast.along(["/0"])) < 50
