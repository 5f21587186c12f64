"""A PostgreSQL role goes with its grants and memberships, and each of those needs only its own roles."""

import json
import os
import sys
import zipfile

import pytest
from postgres import server
from prunes import apply, write

from pyplay.ledger.resources.declarations import Declarations
from pyplay.ledger.resources.model import ResourceId
from pyplay.state.removal.common.needs import needs_of

SHIPPED = Declarations.load([]).by_module
PRIVS = {"login_db": "ann", "privs": "SELECT", "roles": "ann,bob"}


@pytest.mark.parametrize(("module", "arguments", "needs"), [
    ("privs", PRIVS | {"type": "database"}, {"ann:database:::SELECT:ann": {"ann"}, "ann:database:::SELECT:bob": {"bob"}}),
    (
        "privs", PRIVS | {"roles": "bob", "objs": "a,b", "login_port": 5433},
        {"ann:table::a:SELECT:bob@5433": {"bob@5433"}, "ann:table::b:SELECT:bob@5433": {"bob@5433"}},
    ),
    (
        "privs", PRIVS | {"roles": "bob", "type": "default_privs", "objs": "TABLES", "target_roles": "x,y"},
        {f"{owner}:ann:default_privs::TABLES:SELECT:bob": {owner, "bob"} for owner in "xy"},
    ),
    ("membership", {"group": "x", "users": ["ann", "bob"]}, {"x:ann": {"x", "ann"}, "x:bob": {"x", "bob"}}),
])  # fmt: skip
def test_each_grant_has_a_name_and_needs_its_own_roles(module, arguments, needs):
    desired = SHIPPED[f"community.postgresql.postgresql_{module}"].desired_resources(arguments)
    stated = [ResourceId(*need) for need in desired.needs]
    found = {
        name: {need.identity for need in needs_of(ResourceId(desired.kind, name), stated)} for name in desired.names
    }
    assert found == needs


def test_a_call_is_narrowed_to_the_role_of_a_grant_with_an_earlier_name():
    privs = SHIPPED["community.postgresql.postgresql_privs"]
    call = privs.narrowed(PRIVS | {"objs": "a,b"}, "ann:table::a,b:SELECT:bob")
    assert list(privs.single_calls(call)) == ["ann:table::a:SELECT:bob", "ann:table::b:SELECT:bob"]


@pytest.mark.parametrize("subject", ["db", "user", "variables"])
def test_a_resource_keeps_its_name_when_its_task_moves_to_mariadb(subject):
    assert SHIPPED[f"ansible.mariadb.mariadb_{subject}"] == SHIPPED[f"ansible.mysql.mysql_{subject}"]


@pytest.mark.long
def test_a_changed_description_makes_no_orphan(pyplay):
    def describe(*identity):
        entry = {"kind": "queue", "identity": identity}
        pyplay.write({"resources.yml": json.dumps({"pyplay_resources": {"own": entry}})})

    module = "from ansible.module_utils.basic import AnsibleModule\n"
    module += "AnsibleModule({'name': {}, 'site': {}}, supports_check_mode=True).exit_json()\n"
    pyplay.write({"library/own.py": module})
    write(pyplay, {"tasks": [{"own": {"name": "mail", "site": "x"}}]})
    describe("name")
    apply(pyplay, "-ia,")
    describe("site", "name")
    assert "Orphans" not in apply(pyplay, "-ia,", "--prune")


@pytest.mark.long
@pytest.mark.full
def test_grants_and_memberships_are_revoked_and_restored(pyplay):
    wheel = os.environ.get("PYPLAY_ANSIBLE_WHEEL") or pytest.skip("PYPLAY_ANSIBLE_WHEEL names no wheel of ansible")
    psycopg = pytest.importorskip("psycopg")
    with zipfile.ZipFile(wheel) as archive:
        members = [name for name in archive.namelist() if name.startswith("ansible_collections/community/postgresql/")]
        archive.extractall(pyplay.root / "collections", members)
    with server() as url, psycopg.connect(url, autocommit=True) as database:
        login = {"login_db": "postgres", "login_user": "test", "login_unix_socket": url.rpartition("=")[2]}

        def task(name, module, arguments, **keywords):
            return {"name": name, f"community.postgresql.postgresql_{module}": login | arguments, **keywords}

        def prune(users, groups, *more):
            each = {"roles": "{{ item }}", "privs": "SELECT"}
            future = {"type": "default_privs", "objs": "TABLES", "target_roles": "shop,billing"}
            tasks = [
                task("Users", "user", {"name": "{{ item }}"}, loop=users),
                task("Groups", "membership", {"groups": groups, "users": users}),
                task("Tables", "privs", each | {"objs": "orders,carts"}, loop=users[1:]),
                task("Future tables", "privs", each | future, loop=users[1:]),
                *more,
            ]
            write(pyplay, {"tasks": tasks, "vars": {"ansible_python_interpreter": sys.executable}})
            apply(pyplay, "-ia,", "--prune")

        def memberships():
            rows = database.execute("select roleid::regrole || ':' || member::regrole from pg_auth_members")
            return sorted(name for (name,) in rows if not name.startswith("pg_"))

        database.execute("create role shop; create role billing; create table orders(); create table carts()")
        prune(["ann", "bob"], ["shop", "billing"])
        prune(["ann"], ["shop"])
        assert memberships() == ["shop:ann"]
        assert not database.execute("select from pg_roles where rolname = 'bob'").fetchall()
        done = pyplay("undo", "last", "-clocal", "-ia,", "--auto-approve")
        assert (done.code, memberships()) == (0, ["billing:ann", "billing:bob", "shop:ann", "shop:bob"]), done
        assert len(database.execute("select from pg_default_acl").fetchall()) == 2
        database.execute("drop table carts")
        prune(["ann"], ["shop"])
        assert not database.execute("select from pg_roles where rolname = 'bob'").fetchall()
        prune(["ann"], ["billing"], task("Moved", "privs", {"type": "group", "objs": "shop", "roles": "ann"}))
        assert memberships() == ["billing:ann", "shop:ann"]
