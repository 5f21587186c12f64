"""The pip module against the real pip and local wheels."""

import subprocess
import sys
import tempfile
import zipfile
from pathlib import Path
from typing import Any

import pytest
from standins import program

EXTRA = "Provides-Extra: db\nRequires-Dist: driver; extra == 'db'\n"
OLD_PIP = """#!/bin/sh
case $* in
freeze) cat "$0.list" ;;
"install tool") echo "Successfully installed tool"; echo tool==1.0 > "$0.list" ;;
*) echo "no such option" >&2; exit 2 ;;
esac
"""


@pytest.fixture(scope="module")
def place(tmp_path_factory):
    """Return a directory with wheels, and the environment `v` in which `app` and `tool` 1.0 are installed."""
    top = tmp_path_factory.mktemp("pip")
    if subprocess.run([sys.executable, "-m", "venv", top / "v"], capture_output=True, check=False).returncode:
        pytest.skip("needs ensurepip")
    for name, version, more in ("app", "1.0", EXTRA), ("driver", "1.0", ""), ("tool", "1.0", ""), ("tool", "2.0", ""):
        with zipfile.ZipFile(top / f"{name}-{version}-py3-none-any.whl", "w") as wheel:
            info = f"{name}-{version}.dist-info"
            wheel.writestr(f"{info}/RECORD", "")
            wheel.writestr(f"{info}/METADATA", f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n{more}")
            wheel.writestr(f"{info}/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
    subprocess.run(
        [top / "v/bin/pip", "--isolated", "install", "-q", "--no-index", "-f", top, "app", "tool==1.0"], check=True
    )
    return top


@pytest.fixture
def pip(module, place, monkeypatch):
    for name, value in ("PIP_NO_INDEX", "1"), ("PIP_FIND_LINKS", str(place)), ("PIP_CONFIG_FILE", "/dev/null"):
        monkeypatch.setenv(name, value)
    return lambda name, **options: module("pip", name=name, virtualenv=place / "v", **options)


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize(
    ("name", "extra_args", "installed"),
    [
        ("app[db]", None, "v/lib/*/*/driver-1.0.dist-info"),
        ("tool", "--upgrade", "v/lib/*/*/tool-2.0.dist-info"),
        ("app", "--target target", "target/app-1.0.dist-info"),
    ],
)
def test_pip_is_asked_although_the_package_is_installed(pip, place, name, extra_args, installed):
    assert pip(name, extra_args=extra_args, chdir=place, check=True)["changed"]
    assert not list(place.glob(installed))
    assert pip(name, extra_args=extra_args, chdir=place)["changed"]
    assert list(place.glob(installed))


@pytest.mark.long
def test_a_range_that_is_met_changes_nothing(pip):
    assert not pip("app", version=">=0.5,<2", check=True)["changed"]
    result = pip("app", version=">=0.5,<2")
    assert not result["changed"]
    assert "Requirement already satisfied" in result["stdout"]


def test_an_old_pip_gets_no_option_that_it_lacks(module, tmp_path):
    (tmp_path / "pip").write_text(OLD_PIP)
    (tmp_path / "pip").chmod(0o755)
    (tmp_path / "pip.list").touch()
    options = {"executable": tmp_path / "pip", "break_system_packages": True}
    assert module("pip", name="tool", **options)["changed"]
    assert not module("pip", name="tool", check=True, **options)["changed"]
    empty = module("pip", name=[], **options)
    assert (empty["changed"], len(empty["warnings"])) == (False, 1)


@pytest.mark.parametrize(("args", "changed"), [({"name": "a"}, True), ({"requirements": "r.txt"}, False)])
def test_reinstalled_requirements_change_only_with_a_version(
    module, tmp_path: Path, args: dict[str, str], *, changed: bool
) -> None:
    pip = program(tmp_path, "pip", "case $1 in list) echo a==1;; *) echo Successfully installed a-1;; esac")
    assert module("pip", state="forcereinstall", executable=pip, **args)["changed"] is changed


def test_pip_refuses_editable_requirements_and_joins_ranges(module, load: Any) -> None:
    assert "mutually exclusive" in module("pip", requirements="r.txt", editable=False, check=True)["msg"]
    assert load("pip").split_names(["a[x]>1", "<3", "b"]) == ["a[x]<3,>1", "b"]


def test_forcereinstall_in_check_mode(module, tmp_path: Path) -> None:
    pip = tmp_path / "pip"
    pip.symlink_to("/bin/true")  # lists no packages
    result = module("pip", name="a", state="forcereinstall", executable=pip, check=True)
    assert (result["changed"], result["warnings"]) == (False, ["a real run would install the packages"])


def test_without_chdir_pip_runs_in_the_temporary_directory(module, tmp_path: Path) -> None:
    pip = program(tmp_path, "pip", "pwd -P")
    assert Path(module("pip", name="a", executable=pip)["stdout"].strip()).samefile(tempfile.gettempdir())
