"""What tasks report to the live view."""

from __future__ import annotations

from importlib import import_module

import pytest

from pyplay.base.config.options import RunOptions
from pyplay.tasks.contract.messages import Activity

SIZE = 8_000_000


@pytest.mark.long
def test_transfers_report_their_bytes_and_withdraw_the_report(bench, tmp_path, monkeypatch):
    monkeypatch.setattr(import_module("pyplay.tasks.activity"), "INTERVAL", 0)
    (tmp_path / "big").write_bytes(bytes(SIZE))
    bench.options = RunOptions(reports_activity=True)
    bench.run_all(
        f"[copy: {{src: big, dest: {tmp_path}/copy}}, fetch: {{src: {tmp_path}/copy, dest: {tmp_path}/back}}]"
    )
    for kind, total in (("sent", SIZE), ("received", 0)):
        *reports, last = [each for each in bench.emitted if isinstance(each, Activity) and each.kind == kind]
        assert len(reports) > 1
        assert all(0 < each.done <= SIZE and each.total == total for each in reports)
        assert last.done == 0
