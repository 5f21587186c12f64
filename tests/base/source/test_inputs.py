"""Reading the controller's files, whose names may come from a host."""

from __future__ import annotations

import os
from typing import TYPE_CHECKING

import pytest

from pyplay.base.blocking import BlockingLookup, without_blocking
from pyplay.base.source import inputs

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path


@pytest.mark.parametrize("path", ["/dev/zero", "/dev/urandom"])
def test_an_endless_device_is_not_opened(path: str) -> None:
    with pytest.raises(OSError, match="it is a device"):
        inputs.open_bytes(path)


def test_the_null_device_is_an_empty_file() -> None:
    assert inputs.read_bytes(os.devnull) == b""


def test_a_pipe_is_read_only_if_a_user_named_it() -> None:
    near, far = os.pipe()
    os.write(far, b"text")
    os.close(far)
    with pytest.raises(OSError, match="it is a pipe"):
        inputs.read_bytes(f"/dev/fd/{near}")
    assert inputs.read_bytes(inputs.named_by_user(f"/dev/fd/{near}")) == b"text"
    os.close(near)


@pytest.fixture
def sparse_file(tmp_path: Path) -> Iterator[Path]:
    """Yield an empty file for the test to enlarge. It is deleted afterwards, so that no other program reads it."""
    path = tmp_path / "sparse"
    path.touch()
    yield path
    path.unlink()


@pytest.mark.long
def test_a_huge_file_is_not_read_into_memory(sparse_file: Path) -> None:
    os.truncate(sparse_file, 1 << 40)
    for path in filter(os.path.exists, (sparse_file, "/proc/self/pagemap")):
        with pytest.raises(OSError, match="larger than 256 MiB"):
            inputs.read_bytes(path)


def test_a_large_file_is_not_opened_on_the_event_loop(sparse_file: Path) -> None:
    assert without_blocking(inputs.read_bytes, sparse_file) == b""
    os.truncate(sparse_file, 1 << 30)
    with pytest.raises(BlockingLookup):
        without_blocking(inputs.open_bytes, sparse_file)
