"""Collections and roles from a directory or from git. The expected values were observed with ansible-galaxy 2.22."""

import json
from contextlib import closing

import pytest
from install_project import COLLECTIONS, InProcess, make_role

POINTER = f"version https://git-lfs.github.com/spec/v1\noid sha256:{'a' * 64}\nsize 7\n"


@pytest.fixture
def project(tmp_path):
    project = InProcess(tmp_path)
    with closing(project.galaxy):
        yield project


def source(project, **keys):
    directory = project.root.parent / "repo/shop"
    (directory / "roles/web").mkdir(parents=True)
    for name in "README.md", "build.log", "roles/web/main.yml":
        (directory / name).write_text("text")
    metadata = {"namespace": "acme", "name": "shop", "version": "1.0.0", "readme": "README.md", "authors": ["a"]}
    (directory / "galaxy.yml").write_text(json.dumps(metadata | keys))
    return directory


def install(project, directory, origin, code=0):
    if origin == "git":
        project.commit(directory.parent, "v1")
    entry = f"git+file://{directory.parent}#/shop" if origin == "git" else {"source": str(directory), "type": "dir"}
    project.require(json.dumps({"collections": [entry]}))
    return project("-r", "requirements.yml", code=code), project.root / COLLECTIONS / "acme/shop"


from_both = pytest.mark.parametrize("origin", ["directory", "git"])


@from_both
def test_one_value_stands_for_a_list_of_one(project, origin):
    _, installed = install(project, source(project, build_ignore="*.log", tags=2, license="MIT", authors=None), origin)
    assert sorted(path.name for path in installed.iterdir()) == ["FILES.json", "MANIFEST.json", "README.md", "roles"]
    info = json.loads((installed / "MANIFEST.json").read_text())["collection_info"]
    assert (info["tags"], info["license"], info["authors"]) == (["2"], ["MIT"], [])


@from_both
@pytest.mark.parametrize("version", [None, ""])
def test_a_collection_without_a_version_is_installed_locked_and_listed(project, origin, version):
    _, installed = install(project, source(project, version=version), origin)
    assert json.loads((installed / "MANIFEST.json").read_text())["collection_info"]["version"] == "*"
    project.uninstall()
    project("-r", "requirements.yml", "--frozen")
    assert (installed / "README.md").exists()
    assert "acme.shop" in project("list")


@from_both
def test_an_install_that_leaves_out_everything_fails(project, origin):
    said, installed = install(project, source(project, build_ignore=["*"]), origin, code=1)
    assert "leaves out every file of acme.shop" in said
    assert not installed.exists()


@from_both
def test_a_link_to_a_file_beside_the_collection_is_followed(project, origin):
    directory = source(project)
    (directory.parent / "LICENSE").write_text("free")
    (directory / "LICENSE").symlink_to("../LICENSE")
    assert (install(project, directory, origin)[1] / "LICENSE").read_text() == "free"


@pytest.mark.parametrize("is_nested", [False, True])
def test_no_link_of_a_repository_leads_to_the_files_of_this_machine(project, is_nested):
    directory, secret = source(project), project.root / "secret"
    secret.write_text("hunter2")
    (directory.parent / "shared").mkdir()
    (directory.parent / "shared/key").symlink_to(secret)
    (directory / "files").symlink_to("../shared" if is_nested else secret)
    said, installed = install(project, directory, "git")
    assert f"{'files/key' if is_nested else 'files'} is a link whose target is missing or outside" in said
    assert not [path for path in installed.rglob("*") if path.is_symlink() or path.name in ("key", "secret")]
    assert not (installed / "files").is_file()


@from_both
@pytest.mark.parametrize("keys", [{}, {"manifest": None}], ids=["plain", "manifest"])
def test_a_collection_is_installed_without_its_stray_links(project, origin, keys):
    directory = source(project, **keys)
    targets = {"above": "../../..", "absolute": project.root, "broken": "gone", "loop": "loop"}
    for name, target in targets.items():
        (directory / "roles" / name).symlink_to(target)
    (directory / "roles/alias").symlink_to("web")
    said, installed = install(project, directory, origin)
    project.uninstall()
    said_with_lock = project("-r", "requirements.yml", "--frozen")
    assert sorted(path.name for path in (installed / "roles").iterdir()) == ["alias", "web"]
    for name in targets:
        warning = f"warning: acme.shop: roles/{name} is a link"
        assert said.count(warning) == said_with_lock.count(warning) == 1


def test_the_metadata_of_a_repository_is_not_read_through_a_link_that_leads_outside(project):
    directory = source(project)
    outside = (directory / "galaxy.yml").rename(project.root / "galaxy.yml")
    (directory / "galaxy.yml").symlink_to(outside)
    assert "the link shop/galaxy.yml leads out of" in install(project, directory, "git", code=1)[0]


@pytest.mark.parametrize(("target", "code"), [("../..", 0), ("gone", 1)])
def test_a_build_omits_an_outside_directory_but_fails_on_a_broken_link(project, target, code):
    directory = source(project)
    (directory / "link").symlink_to(target)
    assert "link is a link whose target" in project("build", str(directory), code=code)


def test_a_file_that_git_lfs_has_not_fetched_is_refused(project):
    directory = source(project)
    (directory / "roles/web/app.tar").write_text(POINTER)
    assert "roles/web/app.tar in Git LFS" in install(project, directory, "git", code=1)[0]


@from_both
def test_a_role_gets_what_its_links_lead_to(project, origin):
    role = make_role(project.root.parent / "repo/web", "text")
    (role.parent / "shared").mkdir()
    (role.parent / "shared/main.yml").write_text("port: 1")
    (role / "defaults").symlink_to("../shared")
    project.commit(role.parent, "v1")
    project.require(
        json.dumps({"roles": [{"name": "web", "src": f"git+file://{role.parent}" if origin == "git" else str(role)}]})
    )
    project("-r", "requirements.yml")
    assert (project.root / ".ansible/roles/web/defaults/main.yml").read_text() == "port: 1"
