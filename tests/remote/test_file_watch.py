"""The Runner's scan of the watched directories."""

import json
import os
import subprocess
import time
from pathlib import Path

import pytest

from pyplay.remote import file_watch
from pyplay.remote.module_utils.mounts import Mounts
from pyplay.remote.module_utils.resources.path import observe
from pyplay.remote.module_utils.undo.packing import MAX_BYTES, unpack
from pyplay.state.apply.observe.watch_report import parse_report


def report_on(directory, change):
    watch = file_watch.begin({"directories": [str(directory)], "diff": True, "diff_size": 100})
    change()
    return json.loads(watch.end())


def changes(directory, change):
    resources = report_on(directory, change)["resources"]
    return {os.path.relpath(each["id"], directory): each["change"] for each in resources}


def test_the_attributes_are_those_of_a_path_resource(tmp_path):
    def change():
        (tmp_path / "directory").mkdir()
        (tmp_path / "file").write_text("x")
        (tmp_path / "link").symlink_to("file")
        os.mkfifo(tmp_path / "pipe")

    resources = report_on(tmp_path, change)["resources"]
    assert [each["after"] for each in resources] == [observe(str(path)) for path in sorted(tmp_path.iterdir())]


def test_an_edit_that_keeps_the_size_and_the_time_is_found(tmp_path):
    file = tmp_path / "file"
    for old, new in zip("abcdefgh", "bcdefghi", strict=True):
        file.write_text(old)
        os.utime(file, (1, 1))

        def change(new=new):
            file.write_text(new)
            os.utime(file, (1, 1))

        [resource] = report_on(tmp_path, change)["resources"]
        assert unpack(resource["kept"]["content"]).decode() == old


def test_a_link_is_not_followed(tmp_path):
    (tmp_path / "etc").mkdir()
    (tmp_path / "outside").mkdir()
    (tmp_path / "etc/link").symlink_to("../outside")
    assert changes(tmp_path / "etc", (tmp_path / "outside/file").touch) == {}


def test_another_file_system_is_not_entered():
    scan = file_watch.Scan(["/dev"], Mounts())
    mounted = [path for path in scan.entries if path != "/dev" and os.path.ismount(path) and Path(path).is_dir()]
    assert mounted
    assert not [path for path in scan.entries if path.startswith(tuple(each + "/" for each in mounted))]


def test_a_watched_directory_may_be_created(tmp_path):
    assert changes(tmp_path / "etc", (tmp_path / "etc").mkdir) == {".": "create"}


def test_a_large_file_is_judged_by_its_metadata_and_not_saved(tmp_path):
    (tmp_path / "large").write_bytes(bytes(MAX_BYTES + 1))
    assert changes(tmp_path, lambda: None) == {}
    [resource] = report_on(tmp_path, lambda: (tmp_path / "large").write_bytes(b"small"))["resources"]
    assert resource["kept"]["content"] is False
    assert "texts" not in resource


def test_the_content_of_a_report_is_bounded(tmp_path):
    files = [tmp_path / str(number) for number in range(file_watch.MAX_REPORTED // MAX_BYTES + 1)]
    for file in files:
        file.write_bytes(bytes(MAX_BYTES))
    report = report_on(tmp_path, lambda: [file.unlink() for file in files])
    assert report["limit"] == "bytes"
    assert [each["kept"]["content"] is False for each in report["resources"]] == [False] * (len(files) - 1) + [True]


@pytest.mark.parametrize(
    "report",
    [
        b"not json",
        b"[]",
        b'{"resources": [1], "databases": []}',
        b'{"resources": [{"kind": "user", "id": "/x", "change": "create", "after": {}}], "databases": []}',
        b'{"resources": [{"kind": "path", "id": "x", "change": "create", "after": {}}], "databases": []}',
        b"[" * 100_000,
    ],
    ids=lambda report: report[:30].decode(),
)
def test_an_invalid_report_lists_nothing_and_says_so(report):
    answer = parse_report(report)
    assert not answer.files
    assert "invalid" in answer.limit


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("true", {}),
        ("echo b >deep/file", {"deep/file": "update"}),
        ("chmod 700 deep/file", {"deep/file": "update"}),
        ("ln -sfn other deep/link", {"deep/link": "update"}),
        ("rm deep/link", {"deep/link": "remove"}),
        ("touch deep/new", {"deep/new": "create"}),
    ],
)
def test_a_scan_is_reused_only_while_nothing_has_changed(tmp_path, monkeypatch, line, expected):
    (tmp_path / "deep").mkdir()
    (tmp_path / "deep/file").write_text("a\n")
    (tmp_path / "deep/link").symlink_to("file")
    time.sleep(0.05)  # longer than a tick of the clock that gives files their times
    monkeypatch.setattr(file_watch, "_RECENT_SECONDS", 0)
    assert changes(tmp_path, lambda: None) == {}
    _, first = file_watch.Watch.latest
    assert changes(tmp_path, lambda: subprocess.run(["sh", "-c", line], cwd=tmp_path, check=True)) == expected
    assert (file_watch.Watch.latest[1] is first) == (not expected)


def test_a_directory_that_is_too_large_is_read_once_and_the_others_stay_watched(tmp_path, monkeypatch):
    large, small = tmp_path / "large", tmp_path / "small"
    large.joinpath(*"d" * 45).mkdir(parents=True)
    small.mkdir()
    request = {"directories": [str(large), str(small)], "diff": False, "diff_size": 100}
    watch = file_watch.begin(request)
    (small / "new").touch()
    opened, real_open = [], os.open
    monkeypatch.setattr(
        os, "open", lambda name, *args, **options: opened.append(name) or real_open(name, *args, **options)
    )
    report = json.loads(watch.end())
    assert ([each["id"] for each in report["resources"]], report["limit"]) == ([str(small / "new")], "entries")
    assert opened == [str(small), "new"]
