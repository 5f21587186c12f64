"""Where check mode says what ansible-core says, and a real run would do something else, a warning tells."""

from __future__ import annotations

from typing import TYPE_CHECKING

from standins import program
from web import plain_web

if TYPE_CHECKING:
    from pathlib import Path

    from conftest import RunModule


def test_statuses_in_check_mode(module: RunModule, tmp_path: Path) -> None:
    pip = program(tmp_path, "pip", "")
    removal = module("pip", name="a", state="absent", extra_args="-q", executable=pip, check=True)
    remount = module("mount", path=tmp_path, state="remounted", check=True)
    for result, outcome in ((removal, "find nothing"), (remount, "fail")):
        assert (result["changed"], f"a real run would {outcome}" in result["warnings"][0]) == (True, True)
    assert "is not mounted" in module("mount", path=tmp_path, state="remounted")["msg"]
    assert "Not a directory" in module("file", path=pip / "a/b", state="directory", check=True)["msg"]


def test_check_mode_warns_of_what_core_does_not_predict(module: RunModule, tmp_path: Path) -> None:
    with plain_web() as site:
        args = {"url": f"{site}/list", "dest": tmp_path / "t"}
        wrong = module("get_url", checksum="sha1:00", check=True, **args)
        module("get_url", **args)
        same = module("get_url", force=True, check=True, **args)
    user = module("user", name="no-such-user", group="no-such-group", check=True)
    copy = module("copy", content="a", dest=tmp_path / "c", _unmet_checksum="00", check=True)
    for result, outcome in ((wrong, "fail"), (same, "find the same"), (user, "fail"), (copy, "fail")):
        assert (result["changed"], f"a real run would {outcome}" in result["warnings"][0]) == (True, True)
