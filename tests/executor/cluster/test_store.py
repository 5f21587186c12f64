"""A node's contents survive cleaners, and are never wrong."""

from __future__ import annotations

import subprocess
import sys
from hashlib import sha256
from pathlib import Path

import pytest

from pyplay.executor.cluster.store import ContentStore

DIGEST = sha256(b"onetwo").hexdigest()


def test_a_content_arrives_although_the_directory_goes_meanwhile(tmp_path):
    store = ContentStore(tmp_path / "gone/store")

    def pieces():
        yield b"one"
        store.remove()
        yield b"two"

    assert Path(store.receive(DIGEST, pieces())).read_bytes() == b"onetwo"


def test_a_file_that_changed_on_its_way_is_not_kept(tmp_path):
    with pytest.raises(OSError, match="changed while it was sent"):
        ContentStore(tmp_path).receive(DIGEST, [b"one", b"three"])
    assert ContentStore(tmp_path).find(DIGEST) is None


def test_what_has_taken_the_place_of_the_directory_is_not_used(tmp_path):
    (tmp_path / DIGEST).write_bytes(b"other")
    (tmp_path / "store").symlink_to(tmp_path)
    with pytest.raises(OSError, match="taken its place; set PYPLAY_WORKER_FILES"):
        ContentStore(tmp_path / "store").put(b"onetwo")


def test_a_content_that_was_cut_short_during_a_run_is_replaced(tmp_path):
    store = ContentStore(tmp_path)
    path = store.put(b"onetwo")
    assert store.find(DIGEST) == path
    Path(path).write_bytes(b"")
    assert store.find(DIGEST) is None
    assert Path(store.put(b"onetwo")).read_bytes() == b"onetwo"


def test_a_content_that_was_overwritten_between_runs_is_replaced(tmp_path):
    Path(ContentStore(tmp_path).put(b"onetwo")).write_bytes(b"twoone")
    assert Path(ContentStore(tmp_path).receive(DIGEST, [b"onetwo"])).read_bytes() == b"onetwo"


FILL = """
import os, pathlib, sys
from pyplay.executor.cluster.store import ContentStore, StoreError
for run in range(4):
    store = ContentStore(pathlib.Path(sys.argv[1]))
    needed = store.put(os.urandom(600_000))
try:
    store.put(os.urandom(600_000))
except StoreError:
    print("full", os.path.exists(needed))
"""


@pytest.mark.long
def test_the_contents_of_earlier_runs_make_room_but_not_those_of_this_one(tmp_path):
    small = ["unshare", "-rm", "sh", "-c", 'mount -t tmpfs -o size=1m none "$0" && exec "$@"', tmp_path]
    if subprocess.run(["env", *small, "true"], check=False).returncode:
        pytest.skip("needs mount namespaces")
    assert subprocess.check_output([*small, sys.executable, "-c", FILL, tmp_path], text=True) == "full True\n"
