"""People leave a real host: their accounts, keys and database logins go, or the prune says that they remain."""

from __future__ import annotations

import json
import os
import shlex
import subprocess
import zipfile

import pytest

pytestmark = [pytest.mark.lab, pytest.mark.usefixtures("h3_is_reset_afterwards"), pytest.mark.full]

HOST = "h3"
PUBLIC_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIMv8uK9wdgt89kRxFilrpArPRISy4Vell/LoOZUyhMJk"
USER = {"name": "User", "user": {"name": "bob"}}
KEY = {"name": "Key", "authorized_key": {"user": "bob", "key": PUBLIC_KEY}}
SUDO = {"name": "Sudo", "lineinfile": {"path": "/etc/sudoers", "regexp": "^bob", "line": "bob ALL=(ALL) ALL"}}
ACCESS = "id -un bob; grep -h ^bob /etc/sudoers; cat /home/bob/.ssh/authorized_keys"
PRUNE = "apply site.yml --prune --auto-approve"


def write(lab, *tasks):
    play = {"hosts": "all", "become": True, "gather_facts": False, "tasks": tasks}
    (lab.directory / "site.yml").write_text(json.dumps([play]))


def run(lab, command, code=0):
    words = [*shlex.split(command), *([] if "--inventory" in command else ["-i", lab.inventory(hosts=HOST)])]
    done = lab.pyplay(*words, ANSIBLE_COLLECTIONS_PATH=str(lab.directory / "collections"))
    assert done.code == code, done.out + done.err
    return done.out


def remove_as_advised(lab, said):
    for command in {line.partition("pyplay ")[2] for line in said.splitlines() if line.startswith("To remove: ")}:
        run(lab, f"{command} --auto-approve")


@pytest.mark.parametrize("way", ["one option", "the command"])
def test_a_user_whom_a_regular_run_created_fails_the_prune_until_the_access_is_gone(lab, way):
    lab("reset", HOST)
    write(lab, USER, KEY, SUDO)
    run(lab, "site.yml")
    write(lab, {**USER, "user": {"name": "bob", "comment": "Bob"}}, KEY, SUDO)  # a prune only restores the comment
    run(lab, "apply site.yml --auto-approve")
    write(lab)
    said = run(lab, PRUNE, code=2)
    assert all(name in said.splitlines()[-3] for name in ("user bob", "authorized_key ~bob", "/etc/sudoers")), said
    if way == "the command":
        remove_as_advised(lab, said)
    else:
        run(lab, f"{PRUNE} --prune-existing *")
    assert lab.exec(HOST, ACCESS) == ""
    run(lab, PRUNE)


def test_so_does_a_user_who_is_kept_for_a_managed_file(lab):
    lab("reset", HOST)
    file = {"copy": {"dest": "/srv/notes", "content": "x", "owner": "bob"}}
    write(lab, USER, file)
    run(lab, PRUNE)
    write(lab, file)
    run(lab, PRUNE, code=2)
    remove_as_advised(lab, run(lab, PRUNE, code=2))
    assert lab.exec(HOST, f"{ACCESS}; cat /srv/notes") == "x"


def test_a_task_removes_a_user_and_the_same_apply_prunes_the_key(lab):
    lab("reset", HOST)
    for removes_home, keywords in (False, {}), (True, {}), (True, {"become_user": "bob"}):
        write(lab, USER, KEY | keywords)
        run(lab, PRUNE)
        write(lab, {"name": "User", "user": {"name": "bob", "state": "absent", "remove": removes_home, "force": True}})
        run(lab, PRUNE)
        assert lab.exec(HOST, ACCESS) == ""


@pytest.mark.parametrize(("only", "code"), [("", 0), ("--force --only h3:service:demo.service", 2)])
def test_a_service_that_systemd_starts_again_is_judged_after_all_removals(lab, only, code):
    lab("reset", HOST)
    write(lab, {"apt": {"name": "demo"}}, {"service": {"name": "demo", "state": "started", "enabled": True}})
    run(lab, PRUNE)
    unit = "[Path]\nPathExists=/etc/hostname\nUnit=demo.service"
    lab.exec(HOST, f"echo '{unit}' >/run/systemd/system/again.path; systemctl start again.path", check=True)
    run(lab, f"destroy site.yml --auto-approve {only}", code=code)
    assert (lab.exec(HOST, "systemctl is-active demo") == "active\n") == bool(code)


def install_servers(lab):
    with zipfile.ZipFile(os.environ["PYPLAY_ANSIBLE_WHEEL"]) as wheel:
        folders = "ansible_collections/community/postgresql/", "ansible_collections/community/mysql/"
        wheel.extractall(lab.directory / "collections", [name for name in wheel.namelist() if name.startswith(folders)])
    packages = lab.directory / "packages"
    lab("download", str(packages), "postgresql", "python3-psycopg2", "mariadb-server", "python3-pymysql")
    archive = subprocess.run(["tar", "-C", packages, "-c", "."], capture_output=True, check=True).stdout
    subprocess.run([lab.command, "exec", HOST, "--", "tar", "-C", "/srv", "-x"], input=archive, check=True)
    lab.exec(HOST, "DEBIAN_FRONTEND=noninteractive apt-get -y --no-install-recommends install /srv/*.deb", check=True)


def database_tasks(*users):
    """Each user has a database, and shares a grant on the first one with the others."""
    socket = {"login_unix_socket": "/run/mysqld/mysqld.sock"}
    login = {"name": "{{ item }}", "password": "Zq7canary"}
    grant = {"login_db": users[0], "type": "database", "privs": "CONNECT", "roles": ",".join(users)}
    each, as_postgres = {"loop": users, "no_log": True}, {"become_user": "postgres"}
    return [
        {"community.postgresql.postgresql_user": login, **each, **as_postgres},
        {"community.postgresql.postgresql_db": {"name": "{{ item }}", "owner": "{{ item }}"}, **each, **as_postgres},
        {"community.postgresql.postgresql_privs": grant, **as_postgres},
        {"community.mysql.mysql_db": {"name": "{{ item }}", **socket}, **each},
        {"community.mysql.mysql_user": {**login, "priv": "{{ item }}.*:ALL/mysql.*:SELECT", **socket}, **each},
    ]


@pytest.mark.skipif(not os.environ.get("PYPLAY_ANSIBLE_WHEEL"), reason="PYPLAY_ANSIBLE_WHEEL is not set")
def test_a_database_user_goes_with_its_grants_and_its_database_in_one_apply(lab):
    def logins():
        roles = "cd /; runuser -u postgres -- psql -Atc 'select rolname from pg_roles'"
        names = lab.exec(HOST, f"{roles}; mariadb -Ne 'select user from mysql.user'", check=True).split()
        return [name for name in names if name in ("shop", "reports")]

    lab("reset", HOST)
    install_servers(lab)
    for build, options in ("site.yml", "--prune-existing * --with-data"), (PRUNE, "--with-data"), (PRUNE, ""):
        write(lab, *database_tasks("shop", "reports"))
        run(lab, build)
        run(lab, PRUNE)
        write(lab, *database_tasks("shop"))
        said = run(lab, f"{PRUNE} {options}", code=0 if options else 2)  # a database keeps its owner
        remove_as_advised(lab, said)
        assert logins() == ["shop", "shop"]


def test_a_key_stays_if_a_task_now_writes_its_whole_file(lab):
    lab("reset", HOST)
    write(lab, USER, KEY)
    run(lab, "apply site.yml --auto-approve")
    write(lab, USER, {"copy": {"dest": "/home/bob/.ssh/authorized_keys", "content": f"{PUBLIC_KEY}\n"}})
    run(lab, PRUNE)
    assert PUBLIC_KEY in lab.exec(HOST, ACCESS)
