"""A prune does not miss the sources of a run that has been undone."""

from __future__ import annotations

import re

import pytest
from prunes import apply, check, copy, judged, write

from pyplay.state.removal.orphans.evidence import Reason

pytestmark = pytest.mark.long

FORGOTTEN = "`-e sites=…`, which is now missing"


@pytest.fixture(autouse=True)
def _two_sites_applied_and_then_dropped(pyplay):
    write(pyplay, {"tasks": [copy("{{ item }}", loop="{{ sites.split(',') | select }}")]})
    pyplay.write({"group_vars/all.yml": "sites: shop,blog"})
    apply(pyplay, "-ia,")
    pyplay.write({"group_vars/all.yml": "sites: ''"})


def apply_with(pyplay, sites):
    return re.findall(r"Recorded as run (\S+)\.", apply(pyplay, "-ia,", f"-esites={sites}"))[0]


def undo(pyplay, run):
    return pyplay("undo", run, "-ia,", "-clocal", "--auto-approve").code


@pytest.mark.full
def test_an_option_counts_until_all_runs_that_had_it_are_undone(pyplay):
    first, second = apply_with(pyplay, "shop,wiki"), apply_with(pyplay, "shop,mail")
    assert undo(pyplay, first) == 0
    check(judged(pyplay, "-ia,"), dict.fromkeys(["shop", "blog", "mail"], FORGOTTEN))
    assert undo(pyplay, second) == 0
    check(judged(pyplay, "-ia,"), dict.fromkeys(["shop", "blog"], Reason.NOT_DECLARED))


def test_an_option_still_counts_after_an_incomplete_undo(pyplay):
    run = apply_with(pyplay, "shop,wiki")
    pyplay.write({"t/wiki": "edited"})
    assert undo(pyplay, run) == 2
    check(judged(pyplay, "-ia,"), dict.fromkeys(["shop", "blog", "wiki"], FORGOTTEN))
