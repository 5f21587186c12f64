"""Which files are sources, so that an apply does not take a change to them for its own work."""

import datetime as dt
import subprocess
import time

import pytest

from pyplay.base.source import inputs
from pyplay.state.plan.model.codec import encode
from pyplay.state.plan.model.snapshot import CONTENT, Snapshot
from pyplay.state.plan.snapshot.observations import EXPECTS_WRITES
from pyplay.state.plan.snapshot.own_writes import Author, OwnWrites, writing
from pyplay.state.plan.snapshot.replay_keys import key_of

SCRIPT = """
git init -q project; cd project; git init -q module; git init -q clone; git init -q ignored-clone
mkdir files; touch files/tracked forced.gen module/tracked clone/tracked
printf '*.gen\\nignored-clone\\n' > .gitignore; echo dist > module/.gitignore
git -C module add .; git -C module -c user.name=t -c user.email=t@example.com commit -qm one; git -C clone add .
git add -f files forced.gen module
"""
PARSED, COPIED, UNREAD = "parsed", "copied", "unread"
# For each path: what the plan has done with it, whether it is a source, and whether it is one if git is missing.
FILES = {
    "files/tracked": (COPIED, True, False),
    "files": (UNREAD, True, False),
    "forced.gen": (COPIED, True, False),
    "module/tracked": (COPIED, True, False),
    "clone/tracked": (COPIED, False, False),
    "dist/app.js": (COPIED, False, False),
    "dist/api.yml": (COPIED, False, False),
    "dist": (UNREAD, False, False),
    "templates/motd": (PARSED, True, True),
    "templates": (UNREAD, True, True),
    "vars/a.json": (PARSED, True, True),
    "tasks/later.yml": (UNREAD, True, True),
    "vars.gen": (PARSED, False, True),
    "module/dist/vars.yml": (PARSED, False, True),
    "ignored-clone/vars.yml": (PARSED, False, True),
    "../outside/vars.yml": (PARSED, False, False),
}


@pytest.mark.needs("git")
@pytest.mark.parametrize("has_git", [True, False])
def test_a_command_is_the_author_of_all_files_but_sources(tmp_path, monkeypatch, has_git):
    subprocess.run(["sh", "-ec", SCRIPT], cwd=tmp_path, check=True, capture_output=True)
    if not has_git:
        monkeypatch.setenv("PATH", "/nonexistent")
    paths = {name: str((tmp_path / "project" / name).resolve()) for name in FILES}
    records = {f"{CONTENT} {paths[name]}": b"" for name, row in FILES.items() if row[0] != UNREAD}
    records |= {f"{inputs.PARSED} {name}": encode(paths[name]) for name, row in FILES.items() if row[0] == PARSED}
    snapshot = Snapshot(directory=str(tmp_path / "project"), began=dt.datetime.now(dt.UTC), records=records)
    own_writes = OwnWrites(str(tmp_path / "log"), snapshot)
    with writing(own_writes.log, ["make"], snapshot.directory, is_command=True):
        authors = {name: own_writes.author_of(path, time.time_ns(), is_new=False) for name, path in paths.items()}
    sources = {name for name, author in authors.items() if author is not Author.APPLY}
    assert sources == {name for name, row in FILES.items() if row[1 if has_git else 2]}


@pytest.mark.parametrize(
    ("records", "author"), [({}, Author.SOMEBODY_ELSE), ({key_of(EXPECTS_WRITES): "true"}, Author.APPLY)]
)
def test_without_a_command_the_plans_copy_is_kept_unless_the_plan_expects_writes(tmp_path, records, author):
    records = {f"{CONTENT} {tmp_path}/app": b"", **records}
    snapshot = Snapshot(directory=str(tmp_path), began=dt.datetime.now(dt.UTC), records=records)
    own_writes = OwnWrites(str(tmp_path / "log"), snapshot)
    with writing(own_writes.log, ["other"], snapshot.directory, is_command=False):
        assert own_writes.author_of(f"{tmp_path}/app", time.time_ns(), is_new=False) is author
