"""Nothing that a release has made public is lost: commands, flags, settings, exit codes, JSON keys and Python names."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import public_surface
from stored_data import can_mount

RELEASES = sorted(Path(__file__).with_name("surface").glob("*.txt"))


def test_no_public_name_is_lost() -> None:
    listing = subprocess.check_output([sys.executable, public_surface.__file__, "--all"], text=True)
    today = public_surface.parse(listing)
    released = public_surface.parse("".join(path.read_text() for path in RELEASES))
    assert released
    lost = {
        subject: sorted(missing)
        for subject, names in released.items()
        if (missing := names - today.get(subject, set())) and (can_mount() or not subject.startswith("run "))
    }
    assert not lost, "a release has made these names public: keep them working, for example as aliases"
