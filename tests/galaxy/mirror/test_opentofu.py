"""OpenTofu as a client, Terraform's lock file as requirements, and `mirror remove`."""

import shutil
from contextlib import closing

import pytest
from install_project import InProcess, role_archive
from origin_registry import OriginRegistry, Signer
from provider_zips import packed
from real_terraform import OPENTOFU, Workspace
from tls_site import Answer, TlsSite, certificate, serving
from tls_sites import served

from pyplay.galaxy.mirror.requirements import own_platform

OWN, OTHER, TOFU = own_platform(), "plan9_386", "registry.opentofu.org"
NO_KEYS = {"signing_keys": {"gpg_public_keys": []}}
real = pytest.mark.skipif(not OPENTOFU, reason="PYPLAY_OPENTOFU names no program")


@pytest.fixture(scope="module")
def signer(tmp_path_factory):
    with closing(Signer(tmp_path_factory.mktemp("g") / "g")) as made:
        yield made


@pytest.fixture
def project(tmp_path):
    made = InProcess(tmp_path)
    with closing(made.galaxy):
        yield made


@pytest.fixture
def registry(project, tmp_path, signer):
    """A registry that `~/.tofurc` puts in the place of both public ones."""
    cert, key = certificate(tmp_path / "tls")
    with serving(TlsSite(cert, key)) as site:
        made = OriginRegistry(site, signer)
        made.cert, project.environ["SSL_CERT_FILE"] = cert, str(cert)
        made.settings = "".join(
            f'host "{host}" {{\n services = {{ "providers.v1" = "{site.base}v1/providers/" }}\n}}\n'
            for host in (TOFU, "registry.terraform.io")
        )
        (project.root / ".tofurc").write_text(made.settings)
        yield made


def build(project, entry, *words, code=0):
    project.require(f"providers: [{entry}]")
    return project.mirror("build", "m", "-r", "requirements.yml", *words, code=code)


@pytest.mark.long
@pytest.mark.parametrize("place", [".tofurc", ".config/opentofu/tofurc"])
def test_both_registries_with_opentofus_settings_and_any_content_type(project, registry, place):
    (project.root / ".tofurc").unlink()
    (project.root / place).parent.mkdir(parents=True, exist_ok=True)
    (project.root / place).write_text(
        f'{registry.settings}credentials "localhost:{registry.site.port}" {{ token = "t" }}'
    )
    registry.add("1.0.0", OWN)
    for answer in registry.site.answers.values():
        answer.kind = "binary/octet-stream"
    build(project, "{address: acme/demo, clients: [terraform, opentofu]}")
    assert project.mirror("list", "m").split()[::3] == [f"{TOFU}/acme/demo", "registry.terraform.io/acme/demo"]
    assert registry.site.asked[0].headers["Authorization"] == "Bearer t"


@pytest.mark.long
def test_only_opentofus_registry_may_lack_keys(project, registry):
    registry.add("1.0.0", OWN, OTHER, **NO_KEYS)
    entry = "{address: acme/demo, clients: opentofu}"
    assert "no signed checksums" in build(project, "acme/demo", code=1)
    project.environ["OPENTOFU_ENFORCE_GPG_VALIDATION"] = "true"
    assert "no signed checksums" in build(project, entry, code=1)
    del project.environ["OPENTOFU_ENFORCE_GPG_VALIDATION"]
    assert "but no signature" in build(project, entry)
    registry.site.answers[f"/files/terraform-provider-demo_1.0.0_{OTHER}.zip"] = Answer(
        packed("demo", "1.0.0", OTHER, x="y")
    )
    assert "has the SHA-256" in build(project, entry, "--platform", OTHER, code=1)


@pytest.mark.long
@real
def test_opentofu_installs_from_a_mirror_of_its_lock_file(project, registry, tmp_path):
    registry.add("1.0.0", OWN, OTHER, **NO_KEYS)
    work = Workspace(OPENTOFU[0], project.root / "infra", registry.cert, registry.settings).want(demo="acme/demo")
    code, said = work.run("providers", "lock", "-no-color", f"-platform={OWN}", f"-platform={OTHER}")
    assert (code, TOFU in work.lock) == (0, True), said
    registry.add("1.1.0", OWN, **NO_KEYS)
    project.mirror("build", "m", "-r", "infra/.terraform.lock.hcl", "--platform", "all")
    assert project.mirror("list", "m") == f"{TOFU}/acme/demo 1.0.0 {OWN} {OTHER}\n"
    with served(project.root / "m", tmp_path / "served") as (url, _, work.cert):
        code, said = work.mirror(url).init("-lockfile=readonly")
        assert (code, "acme/demo v1.0.0" in said) == (0, True), said
        build(project, "{address: acme/demo, clients: opentofu}")
        project.mirror("remove", "m", "acme/demo", "1.0.0")
        shutil.rmtree(work.directory / ".terraform")
        assert work.init()[0] != 0
        code, said = work.init("-upgrade")
        assert (code, "acme/demo v1.1.0" in said) == (0, True), said


@pytest.mark.parametrize(("text", "keys", "message"), [
    ('provider "%s" {\n version = "1.0.0"\n hashes = [\n "zh:00",\n ]\n}', "", "none of the hashes in the lock file"),
    ('provider "%s" {\n version = "~> 1.0"\n}', "", "an exact `version`"),
    ("# %s", "", "lists no provider"),
    ('provider "%s" {\n version = "1.0.0"\n}', "versions: '1'", "cannot be used with `lock_file`"),
])  # fmt: skip
def test_a_lock_file_that_is_not_followed(project, registry, text, keys, message):
    registry.add("1.0.0", OWN)
    (project.root / "a.hcl").write_text(text % f"{TOFU}/acme/demo")
    assert message in build(project, f"{{lock_file: a.hcl, {keys}}}", code=1)
    assert not list(project.root.glob("m/*/*/*/*.zip"))


@pytest.mark.long
def test_one_provider_is_listed_as_outdated_and_upgraded(project, registry):
    for version in ("1.0.0", "1.1.0"):
        for name in ("acme/demo", "acme/other"):
            registry.add(version, OWN, name=name)
        build(project, "acme/demo, acme/other", "--upgrade")
        project.mirror("lock", "m", "-r", "requirements.yml", "--upgrade", "demo")
    assert project("outdated", "-r", "requirements.yml") == "provider registry.terraform.io/acme/other 1.0.0 -> 1.1.0\n"


@pytest.mark.long
def test_remove_takes_one_version_and_keeps_dependencies(project):
    project.galaxy.add("acme.base", "1.0.0")
    project.galaxy.add("acme.web", "1.0.0", {"acme.base": "*"})
    project.galaxy.add_role("acme.web", "1.0.0", role_archive(project.galaxy.root, "web"))
    project.require("collections: [acme.web]\nroles: [acme.web]")
    project.mirror("build", "m", "-r", "requirements.yml", "--base-url", "https://localhost/")
    assert "acme.web 1.0.0 needs acme.base" in project.mirror("remove", "m", "acme.base", "1.0.0", code=1)
    assert "does not have" in project.mirror("remove", "m", "acme.base", "2.0.0", code=1)
    assert "matches 2 packages" in project.mirror("remove", "m", "acme.web", "1.0.0", code=1)
    assert "Would remove 1 version" in project.mirror("remove", "m", "acme.base", "1.0.0", "--force", "--check")
    for kind in ("role", "collection"):
        project.mirror("remove", "m", f"{kind}:acme.web", "1.0.0")
    assert project.mirror("list", "m") == "collection galaxy.ansible.com/acme.base 1.0.0\n"
    assert [
        path for path in project.root.glob("m/**/*") if path.is_file() and "web" in str(path.relative_to(project.root))
    ] == []
    project.mirror("verify", "m")
