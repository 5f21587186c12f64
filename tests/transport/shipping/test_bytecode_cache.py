"""The cache next to Python's bytecode files."""

from __future__ import annotations

import os
import stat
import sys
from typing import TYPE_CHECKING

import pytest

from pyplay.transport.shipping.bytecode_cache import cached

if TYPE_CHECKING:
    from collections.abc import Callable
    from pathlib import Path


class Maker:
    """Counts how often something is made."""

    def __init__(self) -> None:
        self.times = 0

    def __call__(self) -> tuple[bytes, int]:
        """Make it."""
        self.times += 1
        return b"made", self.times


@pytest.fixture(autouse=True)
def _writing(monkeypatch: pytest.MonkeyPatch) -> None:
    # These are Python's own settings (-B, -X pycache_prefix, the cache tag); no code is replaced.
    monkeypatch.setattr(sys, "dont_write_bytecode", False)
    monkeypatch.setattr(sys, "pycache_prefix", None)


def test_a_value_is_made_once_for_each_key(tmp_path: Path) -> None:
    make = Maker()
    assert cached(tmp_path / "a.py", "one", make) == (b"made", 1)
    assert cached(tmp_path / "a.py", "one", make) == (b"made", 1)
    assert cached(tmp_path / "b.py", "one", make) == (b"made", 2)
    assert cached(tmp_path / "a.py", "two", make) == (b"made", 3)
    assert cached(tmp_path / "a.py", "two", make) == (b"made", 3)
    names = sorted(path.name for path in (tmp_path / "__pycache__").iterdir())
    assert names == [f"{name}.{sys.implementation.cache_tag}.opt-pyplay.pyc" for name in "ab"]


@pytest.mark.long
def test_a_damaged_cache_file_is_made_again(tmp_path: Path) -> None:
    make = Maker()
    cached(tmp_path / "a.py", "one", make)
    place = next((tmp_path / "__pycache__").iterdir())
    good = place.read_bytes()
    broken = [good[:length] for length in range(len(good))]
    broken += [good[:at] + bytes([good[at] ^ 1 << at % 8]) + good[at + 1 :] for at in range(len(good))]
    broken += [
        good[:at] + b"\0" * (len(good) - at) for at in range(len(good) - 8)
    ]  # blocks that were never written to disk
    for times, data in enumerate(broken, start=2):
        place.write_bytes(data)
        assert cached(tmp_path / "a.py", "one", make) == (b"made", times), data
        assert cached(tmp_path / "a.py", "one", make) == (b"made", times), data


def test_nothing_is_cached_where_python_caches_nothing(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    make = Maker()
    (tmp_path / "file").touch()
    assert cached(tmp_path / "file" / "a.py", "one", make) is None  # no directory can be made there
    monkeypatch.setattr(sys, "dont_write_bytecode", True)  # Python's own -B
    assert cached(tmp_path / "a.py", "one", make) is None
    with monkeypatch.context() as without:
        without.setattr(sys.implementation, "cache_tag", None)
        assert cached(tmp_path / "a.py", "one", make) is None
    assert (make.times, [path.name for path in tmp_path.iterdir()]) == (0, ["file"])
    monkeypatch.setattr(sys, "dont_write_bytecode", False)
    cached(tmp_path / "a.py", "one", make)
    monkeypatch.setattr(sys, "dont_write_bytecode", True)  # Python's own -B
    assert cached(tmp_path / "a.py", "one", make) == (b"made", 1)


def _link(place: Path) -> None:
    place.rename(place.with_name("elsewhere"))
    place.symlink_to("elsewhere")


def _pipe(place: Path) -> None:
    place.unlink()
    os.mkfifo(place)


def _given_away(place: Path) -> None:
    if os.geteuid() != 0:
        pytest.skip("only root gives files away")
    os.chown(place, 12345, -1)


@pytest.mark.parametrize("change", [_link, _pipe, _given_away, lambda place: place.chmod(0o646)])
def test_a_cache_file_that_others_control_is_ignored(tmp_path: Path, change: Callable[[Path], object]) -> None:
    make = Maker()
    (tmp_path / "a.py").touch()
    cached(tmp_path / "a.py", "one", make)
    place = next((tmp_path / "__pycache__").iterdir())
    assert stat.S_IMODE(place.stat().st_mode) & 0o022 == 0
    change(place)
    assert cached(tmp_path / "a.py", "one", make) == (b"made", 2)
    assert cached(tmp_path / "a.py", "one", make) == (b"made", 2)


def test_a_cache_file_of_the_sources_owner_is_used(tmp_path: Path) -> None:
    if os.geteuid() != 0:
        pytest.skip("only root gives files away")
    make = Maker()
    (tmp_path / "a.py").touch()
    cached(tmp_path / "a.py", "one", make)
    for path in (tmp_path / "a.py", next((tmp_path / "__pycache__").iterdir())):
        os.chown(path, 12345, -1)
    assert cached(tmp_path / "a.py", "one", make) == (b"made", 1)
