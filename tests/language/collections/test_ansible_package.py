"""The collections of an `ansible` package whose `ansible-playbook` is on PATH."""

import pytest

from pyplay.language.collections.ansible_package import package_directories

SITE = "venv/lib/python3.13/site-packages"
FILTER = "ansible_collections/acme/tools/plugins/filter/whence.py"
CODE = "class FilterModule:\n    def filters(self):\n        return dict(whence=lambda _: 'from ' + {!r})\n"
TASK = "- debug: {msg: '{{ 1 | acme.tools.whence }}'}"


@pytest.fixture
def installed(pyplay):
    program = f"#!/bin/sh\ntouch {pyplay.root}/started\n"
    pyplay.write({"venv/bin/ansible-playbook": program, f"{SITE}/{FILTER}": CODE.format("the package")})
    (pyplay.root / "links").mkdir()
    (pyplay.root / "links/ansible-playbook").symlink_to("../venv/bin/ansible-playbook")
    pyplay.environ["PATH"] = f"{pyplay.root}/links:/usr/bin:/bin"
    return pyplay


def test_they_are_found_last_and_ansible_is_not_started(installed):
    assert "from the package" in installed.play(TASK).out
    assert installed.play(TASK, ANSIBLE_COLLECTIONS_SCAN_SYS_PATH="false").code
    installed.write({f"collections/{FILTER}": CODE.format("the project")})
    assert "from the project" in installed.play(TASK).out
    assert not (installed.root / "started").exists()


@pytest.mark.long
def test_version_and_doctor_say_so(installed):
    installed.play(TASK)
    assert f"{installed.root}/{SITE}" in installed("--version").out
    assert f"{installed.root}/{SITE}" in installed("doctor", "site.yml").out


@pytest.mark.long
@pytest.mark.parametrize(
    ("files", "site"),
    [
        pytest.param({"bin/ansible-playbook": "#!/bin/sh"}, "lib/python3/dist-packages", id="Debian"),
        pytest.param({"bin/ansible-playbook": "#!ROOT/venv/bin/python3"}, SITE, id="a copied script"),
        pytest.param(
            {"shims/ansible-playbook": "#!/bin/sh", "versions/3.13/bin/ansible-playbook": "#!/bin/sh"},
            "versions/3.13/lib/python3.13/site-packages",
            id="pyenv",
        ),
    ],
)
def test_the_layouts_of_installers(pyplay, monkeypatch, files, site):
    pyplay.write({name: text.replace("ROOT", str(pyplay.root)) for name, text in files.items()})
    pyplay.write({f"{site}/{FILTER}": ""})
    monkeypatch.setenv("PATH", str((pyplay.root / next(iter(files))).parent))
    assert package_directories() == [str(pyplay.root / site)]
