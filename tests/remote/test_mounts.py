"""pyplay does not wait for a file system that is down, unless a task names a path on it."""

import ctypes
import json
import os
import types
import zlib

import pytest
from private_system import in_private_system

from pyplay.ledger.baselines import Manifest
from pyplay.remote import file_watch
from pyplay.remote.module_utils import baseline_items, mounts
from pyplay.remote.module_utils.resources import homes

pytestmark = [pytest.mark.long, pytest.mark.skipif(not os.access("/dev/fuse", os.W_OK), reason="needs FUSE")]


@pytest.fixture
def while_down(tmp_path, monkeypatch):
    """Return a function that calls `work` while `top/the share` is a mount that never answers. `before` precedes it."""
    share = tmp_path / "top/the share"
    share.mkdir(parents=True)
    (tmp_path / "link").symlink_to("top/../top/the share/ann")
    (tmp_path / "loop").symlink_to("loop")
    (tmp_path / "etc").mkdir()
    (tmp_path / "etc/passwd").write_text(f"ann:x:1500:1500::{tmp_path}/link:/bin/sh\n")
    monkeypatch.setattr(mounts, "_FIRST_SECONDS", 0.1)

    def call(work, before=tuple):
        def mount_and_work():
            arguments = before()
            options = b"fd=%d,rootmode=40000,user_id=0,group_id=0" % os.open("/dev/fuse", os.O_RDWR)
            assert ctypes.CDLL(None).mount(b"files", bytes(share), b"fuse", ctypes.c_ulong(0), options) == 0
            return work(*arguments)

        return in_private_system(tmp_path, ["/etc"], mount_and_work)

    return call


def test_a_path_is_blocked_if_it_leads_through_a_silent_mount(tmp_path, while_down):
    blocked = ["top/the share", "top/the share/../x", "link/.ssh"]
    free = ["top", "top/the share2", "loop", "none/x"]
    found = while_down(lambda: [mounts.Mounts().blocking(f"{tmp_path}/{name}") for name in blocked + free])
    assert found == [f"{tmp_path}/top/the share"] * len(blocked) + [""] * len(free)


def test_a_mount_that_answers_is_read(monkeypatch):
    monkeypatch.setattr(mounts, "_FIRST_SECONDS", 600)
    present = mounts.Mounts()
    present.doubtful["/proc"] = "nfs"
    assert present.blocking("/proc/self") == ""


def test_blocked_keys_and_directories_are_reported_and_count_as_unknown(tmp_path, while_down):
    share, directories = f"{tmp_path}/top/the share", [f"{tmp_path}/top", f"{tmp_path}/link"]

    def scan():
        baseline_items.open_database = lambda _: None
        args = {"directories": directories, "ignored": [], "key_files": [f"{share}/keys"], "system": True}
        files = file_watch.begin({"directories": directories, "manifest": []}).end()
        return baseline_items.run(types.SimpleNamespace(args=args)), json.loads(zlib.decompress(files))

    result, files = while_down(scan)
    assert {f"{tmp_path}/link/.ssh/authorized_keys", f"{share}/keys", directories[1], share} < {
        *result["blocked"][share]
    }
    items = json.loads(result["report"])
    manifest = Manifest((*files["roots"], *items["roots"]), (*files["closed"], *items["closed"]), {})
    unknown = [share, f"{share}/a", f"key:{share}/ann/.ssh/authorized_keys#other"]
    assert [name for name in (*unknown, f"{share}2") if manifest.covers(name)] == [f"{share}2"]


def test_a_mount_that_goes_down_during_a_command_is_not_reported_as_deleted(tmp_path, while_down):
    request = {"directories": [f"{tmp_path}/top"], "diff": False, "diff_size": 0}
    report = while_down(lambda watch: watch.end(), before=lambda: [file_watch.begin(request)])
    assert json.loads(report)["resources"] == []


def test_the_checks_of_a_new_user_skip_homes_that_are_down(tmp_path, while_down):
    def warnings():
        inherited = homes.inherited_directories("bob", 1600, [f"{tmp_path}/top/bob"], {f"{tmp_path}/link": "ann"})
        return inherited, homes.foreign_home("bob", 1600, f"{tmp_path}/link", {})

    assert while_down(warnings) == ("", "")
