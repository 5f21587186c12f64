"""A resource that a server may replicate stays while another host may need it."""

import json

import pytest

from pyplay.ledger.resources.declarations import Declarations

pytestmark = pytest.mark.long

# The cluster's accounts are files in one directory. The option `server` tells the nodes apart in the ledger.
MODULE = """\
import os
from ansible.module_utils.basic import AnsibleModule
module = AnsibleModule({"name": {}, "server": {}, "state": {"default": "present"}}, supports_check_mode=True)
path, wanted = os.path.join("DIRECTORY", module.params["name"]), module.params["state"] == "present"
changed = os.path.exists(path) != wanted
if changed and not module.check_mode:
    open(path, "w").close() if wanted else os.remove(path)
module.exit_json(changed=changed)
"""
APPLY = ("apply", "site.yml", "--auto-approve", "--prune")
DESTROY = ("destroy", "site.yml", "--auto-approve")


@pytest.fixture
def cluster(pyplay):
    """Write the project. Return a function that writes its one task, with more keywords or none at all."""
    accounts = pyplay.root / "accounts"
    accounts.mkdir()

    def write(name="shop", *, replicated=True, **keywords):
        undo = {"remove": {"state": "absent"}}
        resource = {"kind": "account", "identity": ["name"], "endpoint": ["server"], "undo": undo}
        resource |= {"created": {"changed": "true"}, "replicated": replicated}
        task = {"name": "Account", "account": {"name": name, "server": "{{ inventory_hostname }}"}, **keywords}
        pyplay.write(
            {
                "ansible.cfg": "[defaults]\ninventory = hosts\n",
                "hosts": "db1\ndb2\n[all:vars]\nansible_connection=local\n",
                "library/account.py": MODULE.replace("DIRECTORY", str(accounts)),
                "resources.yml": f"pyplay_resources:\n  account: {json.dumps(resource)}\n",
                "site.yml": json.dumps(
                    [{"hosts": "all", "gather_facts": False, "serial": 1, "tasks": [task] * bool(name)}]
                ),
            }
        )

    return write


def run(pyplay, *words):
    done = pyplay(*words)
    assert done.code == 0, done.out + done.err
    return sorted(path.name for path in (pyplay.root / "accounts").iterdir()), done.out


@pytest.mark.full
def test_an_account_survives_a_new_primary_and_goes_with_its_last_task(pyplay, cluster):
    cluster(when="inventory_hostname == 'db1'")
    run(pyplay, *APPLY)
    cluster(when="inventory_hostname == 'db2'")
    accounts, text = run(pyplay, *APPLY)
    assert accounts == ["shop"]
    assert "a task on db2 still declares this resource; if the resource is replicated" in text
    assert "to remove: pyplay destroy site.yml --only db1:account:shop" in text
    cluster(name="")
    assert run(pyplay, *APPLY)[0] == []


def test_a_prune_with_a_limit_keeps_what_the_new_primary_has_yet_to_declare(pyplay, cluster):
    cluster(when="inventory_hostname == 'db1'")
    run(pyplay, *APPLY)
    cluster(when="inventory_hostname == 'db2'")
    assert run(pyplay, *APPLY, "--limit", "db1")[0] == ["shop"]


@pytest.mark.full
@pytest.mark.parametrize("keywords", [{}, {"when": "inventory_hostname == 'db1'"}], ids=["all nodes", "the primary"])
def test_a_node_is_destroyed_without_the_accounts_of_the_cluster(pyplay, cluster, keywords):
    cluster(**keywords)
    run(pyplay, *APPLY, "--limit", "db1")
    run(pyplay, *APPLY)
    assert run(pyplay, *DESTROY, "--limit", "db1")[0] == ["shop"]
    accounts, text = run(pyplay, *DESTROY, "--limit", "db1", "--only", "db1:account:shop")
    assert accounts == []
    assert "if the resource is replicated" in text


@pytest.mark.full
def test_what_each_host_has_for_itself_is_destroyed(pyplay, cluster):
    cluster(name="{{ inventory_hostname }}")
    run(pyplay, *APPLY)
    assert run(pyplay, *DESTROY, "--limit", "db1")[0] == ["db2"]


@pytest.mark.full
def test_what_is_not_declared_as_replicated_is_destroyed(pyplay, cluster):
    cluster(replicated=False)
    run(pyplay, *APPLY, "--limit", "db1")
    run(pyplay, *APPLY)
    assert run(pyplay, *DESTROY, "--limit", "db1")[0] == []


@pytest.mark.parametrize("module", ["community.mysql.mysql_user", "community.postgresql.postgresql_db"])
def test_databases_and_their_accounts_are_declared_as_replicated(module):
    assert Declarations.load([]).get(module).replicated
