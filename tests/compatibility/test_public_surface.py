"""Nothing that a release has made public is lost: commands, flags, settings, exit codes, JSON keys and Python names."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import public_surface
import pytest
from stored_data import can_mount

RELEASED = public_surface.parse("".join(map(Path.read_text, Path(__file__).with_name("surface").glob("*.txt"))))
del RELEASED["plugins ansible.plugins.inventory.Constructor"]  # merely imported there: no plugin could make or get one


def test_a_format_whose_content_has_changed_has_a_new_number() -> None:
    today = public_surface.parse("".join(f"{name}: {' '.join(fields)}\n" for name, fields in public_surface.formats()))
    assert {
        name: fields ^ RELEASED[name] for name, fields in today.items() if fields != RELEASED.get(name, fields)
    } == {}


def lost(today, kinds) -> dict[str, list[str]]:
    """Return the released names that are not in the listing `today`, of the subjects that begin with one of `kinds`."""
    names = public_surface.parse(today)
    released = {subject: RELEASED[subject] for subject in RELEASED if subject.startswith(kinds)}
    assert released
    return {subject: sorted(gone) for subject in released if (gone := released[subject] - names.get(subject, set()))}


def listing(part: str) -> str:
    return subprocess.check_output([sys.executable, public_surface.__file__, part], text=True)


@pytest.mark.long
def test_no_public_name_is_lost() -> None:
    kinds = ("api", "command", "environment", "modules", "plugins", "programs", "section")
    assert not lost(listing("names"), kinds), "a release has made these public: keep them working, as aliases"


@pytest.mark.long
@pytest.mark.skipif(not can_mount(), reason="needs mount namespaces")
def test_no_exit_code_or_json_key_is_lost() -> None:
    assert not lost(listing("runs"), "run ")
