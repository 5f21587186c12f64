"""Reporters write their files atomically."""

from __future__ import annotations

import errno
import json
import os
import threading
from typing import TYPE_CHECKING

import pytest
from waiting import PATIENCE

from pyplay.report.atomic_files import write_atomically

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path


def cut_short() -> Iterator[str]:
    yield "half of it"
    raise OSError(errno.ENOSPC, "No space left on device")


def test_a_file_is_written_and_replaced(tmp_path: Path) -> None:
    for text in ("one", "two"):
        write_atomically(tmp_path / "report", [text, "\n"])
        assert (tmp_path / "report").read_text() == f"{text}\n"
    assert [file.name for file in tmp_path.iterdir()] == ["report"]


@pytest.mark.parametrize("before", [None, "the report before"])
def test_a_full_disk_leaves_what_was_there(tmp_path: Path, before: str | None) -> None:
    path = tmp_path / "report"
    if before is not None:
        path.write_text(before)
    with pytest.raises(OSError, match="No space left"):
        write_atomically(path, cut_short())
    assert [file.read_text() for file in tmp_path.iterdir()] == ([] if before is None else [before])


def test_a_link_stays_a_link(tmp_path: Path) -> None:
    (tmp_path / "link").symlink_to("target")
    write_atomically(tmp_path / "link", ["text"])
    assert (tmp_path / "link").is_symlink()
    assert (tmp_path / "target").read_text() == "text"


def test_a_pipe_is_written_to(tmp_path: Path) -> None:
    pipe, read = tmp_path / "pipe", list[str]()
    os.mkfifo(pipe)
    reader = threading.Thread(target=lambda: read.append(pipe.read_text()))
    reader.start()
    write_atomically(pipe, ["text"])
    reader.join(PATIENCE)
    assert read == ["text"]


def test_binary_bytes_are_written_as_escapes(tmp_path: Path) -> None:
    write_atomically(tmp_path / "report", ['{"name": "a\udc80"}'])
    assert json.loads((tmp_path / "report").read_bytes()) == {"name": "a\udc80"}
