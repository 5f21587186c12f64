"""Generators and snapshots see in a commit what a checkout has, and take nothing that they cannot read for absent."""

import os

import pytest

from pyplay.playset.errors import PlaysetError

POINTER = f"version https://git-lfs.github.com/spec/v1\noid sha256:{'a' * 64}\nsize 7\n"
SUBMODULE = object()


def commit(site, files, links=None):
    for name, target in (links or {}).items():
        path = site.root / "repo" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        if target is not SUBMODULE:
            path.symlink_to(target)
    site.commit(files)
    for name in (name for name, target in (links or {}).items() if target is SUBMODULE):
        site.git("update-index", "--add", "--cacheinfo", f"160000,{'1' * 40},{name}")
        site.git("commit", "-qm", "submodule")


def paths(site, **patterns):
    sets = site.generate({"git": {"repo": "repo", **patterns}})
    return [os.path.join(each["path"]["path"], each["path"].get("filename", "")).rstrip("/") for each in sets]  # noqa: PTH118


FILES = {"sites/north.yml": "n: 1", "shared/small.yml": "n: 2", ".deploy/web/x": "", "apps/.old/x": "", "apps/db/x": ""}
FOUND = {
    "a linked file": ({"sites/south.yml": "../shared/small.yml"}, {"files": "sites/*"}, "sites/north.yml sites/south.yml"),
    "a chain": ({"a": "b", "b": "up/small.yml", "up": "shared/"}, {"files": "a"}, "./a"),
    "below a link": ({"sites/more": "../shared"}, {"files": "sites/*/*.yml"}, "sites/more/small.yml"),
    "a linked directory": ({"apps/web": "../shared"}, {"directories": "apps/*"}, "apps/db apps/web"),
    "a cycle": ({"sites/all": ".."}, {"files": "**/north.yml"}, "sites/north.yml"),
    "a submodule's name": ({"apps/own": SUBMODULE}, {"directories": "apps/*"}, "apps/db apps/own"),
    "a dot in full": ({}, {"directories": [".deploy/*", "apps/.old"]}, ".deploy/web apps/.old"),
    "no dot by a star": ({}, {"directories": "**"}, "apps apps/db shared sites"),
    "an unrelated link": ({"sites/notes": "gone", "lib": SUBMODULE}, {"files": "sites/*.yml"}, "sites/north.yml"),
    "an excluded link": (
        {"sites/x.yml": "gone"}, {"files": ["sites/*", {"path": "sites/x.yml", "exclude": True}]}, "sites/north.yml"
    ),
}  # fmt: skip


@pytest.mark.long
@pytest.mark.parametrize(("links", "patterns", "expected"), FOUND.values(), ids=FOUND)
def test_what_a_generator_finds(site, links, patterns, expected):
    commit(site, FILES, links)
    assert sorted(paths(site, **patterns)) == expected.split()


UNREADABLE = {
    "a broken link": ({"sites/x.yml": "gone"}, {"files": "sites/*.yml"}, "the link sites/x.yml"),
    "a link to outside": ({"sites/x.yml": "../../hosts.ini"}, {"files": "sites/*.yml"}, "the link sites/x.yml"),
    "a link to itself": ({"apps/x": "x"}, {"directories": "apps/*"}, "the link apps/x"),
    "a broken link above": ({"more": "gone"}, {"files": "more/*.yml"}, "the link more"),
    "a submodule": ({"sites/more": SUBMODULE}, {"files": "sites/**/*.yml"}, "the submodule sites/more"),
    "a link into a submodule": (
        {"lib": SUBMODULE, "sites/x.yml": "../lib/x"},
        {"files": "sites/*"},
        "link sites/x.yml",
    ),
    "a large file": ({}, {"files": "large.yml"}, "large.yml .* Git LFS"),
}


@pytest.mark.parametrize(("links", "patterns", "message"), UNREADABLE.values(), ids=UNREADABLE)
def test_what_a_generator_cannot_read_is_an_error(site, links, patterns, message):
    commit(site, FILES | {"large.yml": POINTER}, links)
    with pytest.raises(PlaysetError, match=message):
        paths(site, **patterns)


def snapshot(site, root="deploy"):
    playbook = {"repo": "repo", "root": root, "path": f"{root}/site.yml"}
    site.define({"list": [{"n": 1}]}, template={"playbook": playbook})
    [application] = site.reconcile().applications.values()
    [directory] = site.root.rglob(application.snapshot)
    return directory


@pytest.mark.long
def test_a_snapshot_has_what_its_links_lead_to_and_changes_with_that(site):
    files = {"deploy/site.yml": "[]", "deploy/a.bat": "x\n", "vars/all.yml": "port: 1", "bin/run": "#!/bin/sh"}
    links = {"deploy/group_vars": "../vars", "deploy/run": "../bin/run", "deploy/same": "site.yml", "live": "deploy"}
    commit(site, files | {".gitattributes": "*.bat eol=crlf"}, links)
    first = snapshot(site)
    assert (first / "group_vars/all.yml").read_text() == "port: 1"
    assert os.access(first / "run", os.X_OK)
    assert (first / "same").is_symlink()
    assert (first / "a.bat").read_bytes() == b"x\r\n"
    assert snapshot(site, "live") == first
    site.commit({"vars/all.yml": "port: 2"})
    assert (snapshot(site) / "group_vars/all.yml").read_text() == "port: 2"


def test_a_snapshot_without_outer_links_is_named_by_its_tree(site):
    commit(site, {"deploy/site.yml": "[]"}, {"deploy/same": "site.yml"})
    assert snapshot(site).name == site.git("rev-parse", "HEAD:deploy")


@pytest.mark.parametrize(
    ("files", "links", "message"),
    [
        ({}, {"deploy/group_vars": "../gone"}, "the link deploy/group_vars"),
        ({}, {"deploy/group_vars": "../../app"}, "the link deploy/group_vars"),
        ({}, {"deploy/roles": "../lib", "lib": SUBMODULE}, "the submodule deploy/roles"),
        ({"deploy/files/app.tar": POINTER}, {}, "files/app.tar in Git LFS"),
    ],
)
def test_a_snapshot_refuses_what_it_would_lack(site, files, links, message):
    commit(site, {"deploy/site.yml": "[]", **files}, links)
    with pytest.raises(PlaysetError, match=message):
        snapshot(site)


def test_a_local_snapshot_refuses_a_broken_link(site):
    (site.root / "app/group_vars").symlink_to("../gone")
    site.define({"list": [{"n": 1}]})
    with pytest.raises(PlaysetError, match="group_vars leads to no file"):
        site.reconcile()
