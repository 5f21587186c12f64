"""Another user owns the directory of status files, or chooses the job id. Root must not be misled."""

from __future__ import annotations

import os
from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from pathlib import Path

    from tests.modules.conftest import RunModule


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can give a file away")
@pytest.mark.parametrize("mode", ["status", "cleanup"])
@pytest.mark.parametrize("jid", ["link", "pipe", "forged", "../private", "{}/private"])
def test_only_the_users_own_status_files_are_used(module: RunModule, tmp_path: Path, jid: str, mode: str) -> None:
    (jobs := tmp_path / "jobs").mkdir()
    (tmp_path / "private").write_text("wombat")
    (jobs / "link").symlink_to("../private")
    os.mkfifo(jobs / "pipe")
    (jobs / "forged").write_text('{"finished": 1, "stdout": "wombat"}')
    os.chown(jobs / "forged", 65534, 65534)
    result = module("async_status", jid=jid.format(tmp_path), mode=mode, _async_dir=str(jobs))
    assert result["failed"]
    assert "wombat" not in str(result)
    assert (tmp_path / "private").exists()
