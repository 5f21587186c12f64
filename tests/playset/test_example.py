"""`examples/playset`, on the embedded hosts."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

DEMO = Path(__file__).parents[2] / "examples/playset/demo.sh"


@pytest.mark.long
@pytest.mark.full
def test_the_bad_revision_stops_at_the_canary_and_is_rolled_back(tmp_path):
    environ = {"PATH": os.environ["PATH"], "HOME": str(tmp_path), "PYTHON": sys.executable}
    done = subprocess.run([DEMO, tmp_path / "demo"], env=environ, capture_output=True, text=True, check=False)
    assert (done.returncode, "warning" in done.stderr) == (0, False), done.stdout + done.stderr
    assert "out of sync: 3 applications" in done.stdout
    assert "rolled back: shop-demo1; kept from the new revision: shop-demo2, shop-demo3" in done.stdout
    history = [line.split() for line in done.stdout.partition("playset history")[2].splitlines() if "commit" in line]
    assert [(words[1][-1], " ".join(words[5:])) for words in history] == [
        ("1", "Healthy"), ("2", "Healthy"), ("3", "Healthy"),
        ("1", "Degraded: demo1: the port is not a number"), ("1", "Healthy, rollback"),
    ]  # fmt: skip
    files = sorted(tmp_path.glob("demo/hosts/hosts/*/shop/*"))
    assert [file.read_text() for file in files] == [
        f"environment = {e}\nport = 8080\n" for e in ("staging", "prod", "prod")
    ]
