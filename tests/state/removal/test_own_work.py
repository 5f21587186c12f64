"""A removal is not surprised by what the tasks of an apply have done to its resource."""

import io
import shutil
import tarfile

import pytest
from prunes import apply, copy, write

pytestmark = pytest.mark.long
TOP = "{{ playbook_dir }}/t"


def play(pyplay, *tasks):
    write(pyplay, {"hosts": "localhost", "tasks": tasks})


@pytest.mark.full
@pytest.mark.parametrize("is_undecided", [False, True])
@pytest.mark.parametrize(
    "edit", [{"lineinfile": {"line": "server=a"}}, {"blockinfile": {"block": "server=a"}}], ids=["line", "block"]
)
def test_a_part_is_forgotten_if_its_file_becomes_a_link(pyplay, edit, is_undecided):
    [(module, options)] = edit.items()
    pyplay.write({"t/conf": "search=b\n", "t/generated": "server=a\n"})
    play(pyplay, {module: {"path": f"{TOP}/conf", **options}})
    apply(pyplay)
    source = "{{ found.stdout }}" if is_undecided else "generated"
    link = {"file": {"path": f"{TOP}/conf", "src": source, "state": "link", "force": True}}
    play(pyplay, {"command": "echo generated", "register": "found"}, link)
    apply(pyplay, "--prune")
    assert (pyplay.root / "t/conf").read_text() == "server=a\n"
    assert "rphan" not in apply(pyplay, "--prune")


def test_so_is_a_file_whose_directory_becomes_a_link(pyplay):
    pyplay.write({"t/app/.keep": ""})
    play(pyplay, copy("app/conf"))
    apply(pyplay)
    link = {"file": {"path": f"{TOP}/app", "src": "moved", "state": "link", "force": True}}
    play(pyplay, {"command": {"cmd": "mv app moved", "chdir": TOP}}, link)
    apply(pyplay, "--prune")
    assert (pyplay.root / "t/moved/conf").exists()


def release(pyplay, number, archive):
    with tarfile.open(pyplay.root / archive, "w") as tar:
        for name in "app", "edited", f"only-{number}":
            member = tarfile.TarInfo(name)
            member.size, member.mtime = number, number * 1000
            tar.addfile(member, io.BytesIO(b"x" * number))
        link = tarfile.TarInfo("current")
        link.type, link.linkname = tarfile.SYMTYPE, f"only-{number}"
        tar.addfile(link)
    play(pyplay, {"name": "Unpack", "unarchive": {"src": archive, "dest": TOP, "extra_opts": ["--no-same-owner"]}})


@pytest.mark.full
@pytest.mark.parametrize("options", [(), ("--prune",)], ids=["apply", "prune"])
@pytest.mark.parametrize("archive", ["app.tar", "app-{}.tar"])
def test_an_archive_that_was_upgraded_in_place_goes_apart_from_a_manual_edit(pyplay, archive, options):
    for number in 1, 2, 3:
        release(pyplay, number, archive.format(number))
        apply(pyplay, *options)
    pyplay.write({"t/edited": "by hand"})
    done = pyplay("destroy", "site.yml", "--auto-approve")
    assert (done.code, [path.name for path in pyplay.root.glob("t/[a-z]*")]) == (0, ["edited"]), done


@pytest.mark.full
def test_files_that_no_longer_exist_take_one_line(pyplay):
    pyplay.write({"t/old/.keep": ""})
    play(pyplay, copy("old/{{ item }}", loop=list(range(30))) | {"name": "Files"})
    apply(pyplay)
    shutil.rmtree(pyplay.root / "t/old")
    play(pyplay)
    listed = [line for line in pyplay("plan", "site.yml", "--prune").out.splitlines() if "/t/old/" in line]
    assert ["30 paths no longer exist" in line for line in listed] == [True]
    assert pyplay("plan", "site.yml", "--prune", "-v").out.count("it no longer exists") == 30
