"""The host's side of removals never deletes what pyplay did not put there."""

from __future__ import annotations

import hashlib
import os
import tempfile
from pathlib import Path

import pytest
from attacker import NOBODY
from hypothesis import given
from hypothesis import strategies as st

from pyplay.remote.module_utils.module import call
from pyplay.remote.module_utils.resources.kinds import SURVEYS, survey_of
from pyplay.remote.module_utils.undo import edits, revert
from pyplay.remote.module_utils.undo.packing import pack

NAMES = st.lists(st.sampled_from("ab"), min_size=1, max_size=3).map("/".join)
TEXTS = st.lists(st.sampled_from(["a\n", "b\n", "c\n", "\n"]), max_size=8).map("".join)
FILE = {"type": "file", "content": hashlib.sha1(b"ours", usedforsecurity=False).hexdigest()}


def statuses(items: list[dict], *, check: bool) -> list[str]:
    result = call(revert.run, revert.OPTIONS, {"items": items, "_ansible_check_mode": check})
    return [answer["status"] for answer in result["answers"]]


@pytest.mark.long
@pytest.mark.full
@given(st.dictionaries(NAMES, st.sampled_from(["nothing", "edit", "add", "link"]), min_size=1))
def test_random_trees_lose_only_what_is_ours(meddling: dict[str, str]) -> None:
    with tempfile.TemporaryDirectory() as scratch:
        root = Path(scratch).resolve()
        for name in meddling:
            (root / name).mkdir(parents=True, exist_ok=True)
            (root / name / "f").write_text("ours")
        ours = {
            path: FILE if path.is_file() else {"type": "directory"} for path in sorted(root.rglob("*"), reverse=True)
        }
        for number, (name, how) in enumerate(sorted(meddling.items(), reverse=True)):
            if how == "link":
                (root / name).symlink_to((root / name).rename(root / f"moved{number}"))
            elif how != "nothing":
                (root / name / ("f" if how == "edit" else "g")).write_text("theirs")
        before = set(root.rglob("*"))
        theirs = {p for p in before if p not in ours or p.is_symlink() or (p.is_file() and p.read_text() == "theirs")}
        kept = {"written": FILE["content"]}
        items = [{"kind": "path", "id": str(p), "applied": ours[p], "former": None, "kept": kept} for p in ours]

        predicted = statuses(items, check=True)
        assert set(root.rglob("*")) == before
        assert [statuses([item], check=False)[0] for item in items] == predicted
        assert set(root.rglob("*")) == before & {each for path in theirs for each in (path, *path.parents)}


@pytest.mark.long
@given(TEXTS, TEXTS)
def test_an_edit_is_undone_exactly(before: str, after: str) -> None:
    assert edits.revert(after, edits.between(before, after)) == before


def test_each_survey_is_listed_under_its_own_kind():
    assert [survey_of(kind).kind for kind in SURVEYS] == list(SURVEYS)


@pytest.mark.skipif(os.geteuid() != 0, reason="needs root, to become another user")
def test_a_user_restores_all_but_the_owner_that_only_root_can_set():
    former = {"type": "file", "owner": "root", "group": "root", "mode": "4750"}
    with tempfile.TemporaryDirectory() as scratch:
        os.chown(scratch, NOBODY, NOBODY)
        groups, path = os.getgroups(), Path(scratch).resolve() / "f"
        item = {"kind": "path", "id": str(path), "applied": FILE, "former": former, "kept": {"content": pack(b"old")}}
        os.setgroups([])
        os.setegid(NOBODY)
        os.seteuid(NOBODY)
        try:
            path.write_text("ours")
            [answer] = call(revert.run, revert.OPTIONS, {"items": [item]})["answers"]
        finally:
            os.seteuid(0)
            os.setegid(0)
            os.setgroups(groups)
        assert (path.read_text(), path.stat().st_mode & 0o7777) == ("old", 0o750)
    assert (answer["status"], "its owner root" in answer["reason"]) == ("done", True)
