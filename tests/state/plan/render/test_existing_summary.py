"""The summary of a prune or destroy says on which hosts a pre-existing resource stays."""

from types import SimpleNamespace

import pytest

from pyplay.state.plan.render.removals_text import _existing_lines


@pytest.mark.parametrize(
    ("paths_by_host", "start"),
    [
        pytest.param({"web1": ["/b", "/c"], "web2": ["/b", "/c"]}, "On web1, web2, not", id="the same on all"),
        pytest.param({"web1": ["/b"], "web2": ["/c"]}, "On one or more of web1, web2, not", id="one on each"),
        pytest.param({"web1": ["/b", "/c"], "web2": ["/c"]}, "On one or more of web1, web2, not", id="one lacks one"),
    ],
)
def test_the_summary_claims_no_resource_for_a_host_that_loses_it(paths_by_host, start):
    kept = {"kind": "path", "declared_by": "task 'Sites'", "prune_existing": "Sites"}
    groups = [
        {"hosts": [host], "removals": [{**kept, "id": path} for path in paths]} for host, paths in paths_by_host.items()
    ]
    line = next(_existing_lines({"groups": groups}, SimpleNamespace(of=", ".join), "destroy"))
    assert line == f"{start} removed because it existed before the first apply: path /b, path /c (task 'Sites')."
