"""The limits of a snapshot."""

from __future__ import annotations

import datetime as dt
import glob
import os
from typing import TYPE_CHECKING

import pytest

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.language.templating.globs import matching_files
from pyplay.state.plan.snapshot.recorder import MAX_FILE, Recorder
from pyplay.state.plan.snapshot.replay import Replay

if TYPE_CHECKING:
    from pathlib import Path


def test_a_large_file_is_kept_by_its_digest_and_must_not_change(tmp_path: Path) -> None:
    recorder, kept, large = Recorder(), tmp_path / "kept", tmp_path / "large"
    for path, size in ((kept, MAX_FILE), (large, MAX_FILE + 1)):
        path.touch()
        os.truncate(path, size)
        recorder.content(path)
    snapshot = recorder.finish((), (), ())
    kept.unlink()
    replay = Replay(snapshot)
    assert (len(replay.content(kept)), replay.content(large)) == (MAX_FILE, str(large))
    large.write_text("other")
    with pytest.raises(OSError, match="changed after planning"):
        replay.content(large)
    with pytest.raises(AuthorError, match="too large to store"):
        Replay(snapshot)


def test_a_source_that_is_not_in_the_plan_is_read_only_if_it_is_older(tmp_path: Path) -> None:
    (source := tmp_path / "source").write_text("text")
    snapshot, minute = Recorder().finish([str(tmp_path)], (), ()), dt.timedelta(minutes=1)
    assert Replay(replace(snapshot, began=snapshot.began + minute)).content(source) == str(source)
    with pytest.raises(OSError, match="changed after planning"):
        Replay(replace(snapshot, began=snapshot.began - minute)).content(source)


@pytest.mark.parametrize(
    "pattern", ["*", ".*", "*/*.txt", "a/[xy].txt", "*/x.txt", "a/x.txt", "no/*", "*/../?", "*//x.txt", "*/", "a"]
)
def test_patterns_match_as_on_the_disk(tmp_path: Path, pattern: str) -> None:
    for name in ("a/x.txt", "a/.y.txt", "b/y.txt", ".c/x.txt", "d"):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).touch()
    with Recorder().installed():
        matches = matching_files(f"{tmp_path}/{pattern}")
    assert matches == sorted(p for p in glob.glob(f"{tmp_path}/{pattern}") if (tmp_path / p).is_file())  # noqa: PTH207  # the model
