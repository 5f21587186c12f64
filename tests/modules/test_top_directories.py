"""Which modes a tree gets from `copy` with `remote_src`, and from `unarchive`."""

import subprocess

import pytest

TREE = "mkdir -m 700 app app/sub; mkdir out; echo key > app/sub/key; chmod 600 app/sub/key"


def modes(top, *names):
    return [f"{(top / name).stat().st_mode & 0o7777:o}" for name in names]


@pytest.fixture
def place(tmp_path):
    subprocess.run(
        ["sh", "-ec", f"umask 022; {TREE}; tar cf dot.tar -C app .; tar cf top.tar app"], cwd=tmp_path, check=True
    )
    return tmp_path


@pytest.mark.parametrize(
    ("src", "dest", "options", "top", "mode"),
    [
        ("app/", "new", {"mode": "0755"}, "new", "755"),
        ("app/", "out", {"mode": "0751"}, "out", "751"),
        ("app", "out", {"mode": "0751"}, "out/app", "751"),
        ("app", "new/", {"directory_mode": "0711"}, "new/app", "711"),
        ("app/", "out", {"mode": "preserve"}, "out", "700"),
    ],
)
def test_the_mode_of_a_remote_tree_is_for_its_top_only(module, place, src, dest, options, top, mode):
    options = {"src": f"{place}/{src}", "dest": f"{place}/{dest}", "remote_src": True, **options}
    result = module("copy", **options)
    assert (result["changed"], result["dest"].rstrip("/")) == (True, str(place / top))
    assert modes(place / top, ".", "sub", "sub/key") == [mode, "700", "600"]
    assert not module("copy", **options)["changed"]


def test_an_archive_of_a_dot_gives_dest_the_mode(module, place):
    options = {"src": place / "dot.tar", "dest": place / "out", "remote_src": True, "mode": "0751"}
    assert [module("unarchive", **options)["changed"] for _ in range(2)] == [True, False]
    assert modes(place, "out") == ["751"]


@pytest.mark.parametrize(("archive", "top"), [("dot.tar", "out"), ("top.tar", "out/app")])
def test_a_directory_gets_the_mode_in_the_archive_again(module, place, archive, top):
    options = {"src": place / archive, "dest": place / "out", "remote_src": True}
    module("unarchive", **options)
    (place / top).chmod(0o777)
    assert [module("unarchive", check=check, **options)["changed"] for check in (True, False, False)] == [
        True,
        True,
        False,
    ]
    assert modes(place, top) == ["700"]
