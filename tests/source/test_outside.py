"""Reading the controller's files, whose names may come from a host."""

from __future__ import annotations

import os

import pytest

from pyplay.source import outside


@pytest.mark.parametrize("path", ["/dev/zero", "/dev/urandom"])
def test_an_endless_device_is_not_opened(path: str) -> None:
    with pytest.raises(OSError, match="it is a device"):
        outside.open_bytes(path)


def test_the_null_device_is_an_empty_file() -> None:
    assert outside.read_bytes(os.devnull) == b""
