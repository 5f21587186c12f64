"""Apply small playbooks that copy files into `t/`, and see what a prune says about each file."""

from __future__ import annotations

import json
import sqlite3
from contextlib import closing

from pyplay.state.removal.orphans.evidence import Reason


def copy(name, **keywords):
    return {"name": name, "copy": {"dest": f"{{{{ playbook_dir }}}}/t/{name}", "content": "x"}, **keywords}


def write(pyplay, *plays):
    pyplay.write(
        {"t/.keep": "", "site.yml": json.dumps([{"hosts": "all", "gather_facts": False} | each for each in plays])}
    )


def apply(pyplay, *words, code=0):
    done = pyplay("apply", "site.yml", "-clocal", "--auto-approve", *words)
    assert done.code == code, done
    return done.out


def judged(pyplay, *words):
    """Return the disposition and the evidence of each file that a prune lists."""
    done = pyplay("plan", "site.yml", "-clocal", "--prune", "--json", *words)
    removals = (each for group in json.loads(done.out)["orphans"]["groups"] for each in group["removals"])
    return {each["id"].rpartition("/")[2]: f"{each['fate']}: {each['evidence']}" for each in removals}


def drop_revisions(pyplay):
    """Make the ledger like one whose revisions have expired."""
    path = pyplay.root / ".pyplay/ledger.db"
    with closing(sqlite3.connect(path)) as database, database:
        assert database.execute("DELETE FROM pyplay_documents WHERE kind = 'revision'").rowcount


def check(found, expected):
    assert found.keys() == expected.keys(), found
    assert {name: text for name, text in found.items() if expected[name] not in text} == {}, found
    assert {name for name in found if found[name].startswith("remove")} == {
        name for name in expected if expected[name] in (Reason.TASK_IS_GONE, Reason.NOT_DECLARED, Reason.HOST_HAS_LEFT)
    }
