"""`drift` looks as the module does, and only a run that has looked ends what it has found."""

import tarfile

import pytest

pytestmark = pytest.mark.long
APPLY = ("apply", "site.yml", "--auto-approve")


@pytest.mark.parametrize("blind", ["--no-refresh", "-emanaged=", "-ewanted=other"])
def test_drift_stays_until_a_run_has_looked(pyplay, blind):
    site = """
        - hosts: localhost
          gather_facts: false
          tasks:
            - copy: {dest: "{{ playbook_dir }}/{{ item }}", content: x}
              loop: [conf, other]
              when: managed | default('yes') == 'yes' and item == wanted | default(item)
    """
    pyplay.write({"site.yml": site})
    assert pyplay(*APPLY).code == 0
    pyplay.write({"conf": "edited"})
    status = ("status", "--exit-code", "-i", "localhost,")
    commands = [("drift",), (*APPLY, blind), status, APPLY, status]
    assert [pyplay(*command).code for command in commands] == [2, 0, 2, 0, 0]


def test_drift_does_not_need_the_archive_of_a_role(pyplay):
    pyplay.write(
        {
            "site.yml": "[{hosts: localhost, gather_facts: false, roles: [app]}]",
            "roles/app/tasks/main.yml": "[unarchive: {src: app.tar, dest: '{{ playbook_dir }}/host'}]",
            "roles/app/files/index": "a",
            "host/keep": "",
        }
    )
    with tarfile.open(pyplay.root / "roles/app/files/app.tar", "w") as archive:
        archive.add(pyplay.root / "roles/app/files/index", "app/index")
    assert [pyplay(*APPLY).code, pyplay("drift").code] == [0, 0]
    pyplay.write({"host/app/index": "edited"})
    assert [pyplay("drift").code, pyplay(*APPLY).code] == [2, 0]
    (pyplay.root / "roles/app/files/app.tar").unlink()
    assert pyplay("drift").code == 0
