"""Renaming or forgetting a host leaves none of its data behind. The checks search all rows, and know no feature."""

from __future__ import annotations

import importlib
import io
import json
import pkgutil
import re
from contextlib import closing

import pytest
from ledger_rows import KEY, ledger_at, machine_identity, report, with_claim
from pretended_hosts import pretend_hosts

from pyplay.base.dataclass import replace
from pyplay.history.pending_work import name_digest
from pyplay.ledger import baselines, intents, kinds, machines
from pyplay.ledger.codec import dumps
from pyplay.ledger.host_data import KINDS, rename_documents
from pyplay.ledger.kinds import key
from pyplay.ledger.kinds.action_hosts import ACTION_HOSTS
from pyplay.ledger.kinds.application import APPLICATION
from pyplay.ledger.kinds.applied import APPLIED
from pyplay.ledger.kinds.base import DocumentKind
from pyplay.ledger.kinds.baseline import BASELINE, storing
from pyplay.ledger.kinds.baseline_files import BASELINE_FILES
from pyplay.ledger.kinds.host_record import Action, CommandPath, Edit, edit_records
from pyplay.ledger.kinds.intent import INTENT
from pyplay.ledger.kinds.last_declared import LAST_DECLARED
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.kinds.moves import MOVES
from pyplay.ledger.kinds.observed import OBSERVED
from pyplay.ledger.kinds.pending import PENDING
from pyplay.ledger.kinds.playset import PLAYSET
from pyplay.ledger.kinds.projects import PROJECTS
from pyplay.ledger.kinds.reads import READS
from pyplay.ledger.kinds.rekeyed import REKEYED
from pyplay.ledger.kinds.renaming import Renaming
from pyplay.ledger.kinds.renewals import RENEWALS
from pyplay.ledger.kinds.replaced_machine import REPLACED_MACHINE
from pyplay.ledger.kinds.revision import REVISION
from pyplay.ledger.kinds.run import RUN
from pyplay.ledger.kinds.secret_runs import SECRET_RUNS
from pyplay.ledger.kinds.secrets import SECRETS
from pyplay.ledger.kinds.sources import SOURCES
from pyplay.ledger.kinds.superseded import SUPERSEDED
from pyplay.ledger.kinds.tasks import TASKS
from pyplay.ledger.machine_records import recording_transaction
from pyplay.ledger.model import Document, Key, Observation, Transaction
from pyplay.ledger.moves import Move
from pyplay.ledger.observed_files import ObservedChanges
from pyplay.ledger.secret_runs import with_secret_run, with_stack_checked
from pyplay.ledger.store import dump
from pyplay.ledger.store.moved import MovedLedger
from pyplay.ledger.writer import Writer

HISTORY = {RUN.stored_as, MOVES.stored_as, APPLIED.stored_as}
WITHOUT_HOSTS = {
    PROJECTS.stored_as,
    SOURCES.stored_as,
    READS.stored_as,
    TASKS.stored_as,
    REVISION.stored_as,
    key.KEY.stored_as,
    REKEYED.stored_as,
    SECRETS.stored_as,
    PLAYSET.stored_as,
    APPLICATION.stored_as,
}
APPLY = ("apply", "site.yml", "--auto-approve")


def test_each_kind_of_document_says_whether_it_names_hosts():
    modules = [
        importlib.import_module(each.name) for each in pkgutil.iter_modules(kinds.__path__, f"{kinds.__name__}.")
    ]
    names = {
        value.stored_as for module in modules for value in vars(module).values() if isinstance(value, DocumentKind)
    }
    assert names == {*KINDS, *HISTORY, *WITHOUT_HOSTS}


def rows_of(ledger):
    """Return the entries and the documents other than history as text, with encrypted documents decrypted."""
    backup = io.StringIO()
    dump.pull(ledger, backup)
    rows = []
    for row in map(json.loads, backup.getvalue().splitlines()):
        if row.get("table") == "entries" or (row.get("table") == "documents" and row["kind"] not in HISTORY):
            if row["kind"] == OBSERVED.stored_as:
                row["body"] = ledger.codec.decrypt(row["body"])
            if row["kind"] == MACHINE.stored_as:  # its address is no name, and stays
                row["body"]["words"] = None
            rows.append((row["kind"], dumps({**row, "version": None})))
    return rows


def kinds_naming(ledger, *names):
    pattern = "|".join(map(re.escape, names))
    return {kind for kind, text in rows_of(ledger) if re.search(pattern, text)}


def fill(ledger, host):
    """Give `host` a document of every kind."""
    file = Key(host, "path", "/etc/app.conf")
    Writer(ledger, "run").write([report("Configure", None, {}, file)])
    first = machines.updated(None, machine_identity("first", address="10.0.0.1"))
    ledger.write(Transaction(put=[Document(MACHINE.stored_as, host, first)]))
    seen = machine_identity("second", address="10.0.0.1")
    ledger.write(recording_transaction(ledger, {host: seen}))  # this sets the entry aside
    created = with_claim(report("Configure", None, {}, file), binding=seen["binding"])
    Writer(ledger, "run").write([created])
    observed = ObservedChanges()
    observed.add(replace(created, observation=Observation.OTHER_EFFECTS))
    observed.write(ledger)
    header = baselines.Header(["/etc"], {}, is_root=True, binding=seen["binding"], machine_id="")
    ledger.write(Transaction(put=[*storing(ledger, host, header, baselines.Manifest(("/etc",), (), {}))]))
    intents.add(ledger, [created], "run")
    ledger.write(Transaction(put=[*with_secret_run(ledger, [host])]))
    ledger.write(Transaction(put=[*with_stack_checked(ledger, host, "site.yml", ())]))
    action = Action("Drain", "Drain", host, "", is_one_time=False)
    path = CommandPath("site.yml", host, host, "{}", "Build", "creates", "/srv/built")
    edit_records(ledger, "site.yml", Edit([host], lambda each: each._replace(actions=(action,), command_paths=(path,))))
    name = dumps(["site.yml", host])
    read_records = [{"host": host, "run": "run", "claims": [1], "checkout": [], "reads": "", "tasks": ""}]
    others = [
        Document(PENDING.stored_as, name_digest("site.yml") + host, {"handler": "notifier"}),
        Document(RENEWALS.stored_as, name, read_records),
        Document(SUPERSEDED.stored_as, "run", {name: read_records}),
        Document(LAST_DECLARED.stored_as, "site.yml", {host: {"latest": ["run", 1, []], "earlier": {}}}),
        Document(ACTION_HOSTS.stored_as, "site.yml", [["Bootstrap", host]]),
    ]
    ledger.write(Transaction(put=[*others]))
    assert kinds_naming(ledger, host) == {*KINDS, "path"}


def test_a_renamed_host_has_all_its_data_and_the_view_shows_it_beforehand(ledger):
    fill(ledger, "old-host")
    view = MovedLedger(ledger, [Move("host", "old-host", "new-host")])
    serial = ledger.serial()
    listed = [document for kind in KINDS for document in view.documents(kind)]
    by_name = [view.document(document.kind, document.name) for document in listed]
    assert ledger.serial() == serial
    assert view.make_moves()
    assert (kinds_naming(ledger, "old-host"), kinds_naming(ledger, "new-host")) == (set(), {*KINDS, "path"})
    stored = [document for kind in KINDS for document in ledger.documents(kind)]
    for seen, document in zip([*listed, *by_name], stored * 2, strict=True):
        assert seen.name == document.name
        assert dumps(seen.body) == dumps(document.body) or seen.kind == OBSERVED.stored_as  # it is encrypted again
        assert seen.version == document.version or seen.kind == INTENT.stored_as  # its first version is random
    assert not MovedLedger(ledger, [Move("host", "old-host", "new-host")]).make_moves()


def test_a_renamed_stack_has_all_its_data(ledger):
    fill(ledger, "web1")
    before = kinds_naming(ledger, "site.yml", name_digest("site.yml"))
    assert MovedLedger(ledger, [Move("stack", "site.yml", "all.yml")]).make_moves()
    assert kinds_naming(ledger, "site.yml", name_digest("site.yml")) == set()
    assert kinds_naming(ledger, "all.yml", name_digest("all.yml")) == before - {SECRET_RUNS.stored_as}


def test_a_rename_adds_to_the_pending_work_of_the_new_name(ledger):
    prefix = name_digest("site.yml")
    ledger.write(Transaction(put=[Document(PENDING.stored_as, prefix + host, {host: ""}) for host in ("old", "new")]))
    MovedLedger(ledger, [Move("host", "old", "new")]).make_moves()
    [document] = ledger.documents(PENDING.stored_as)
    assert (document.name, document.body) == (prefix + "new", {"old": "", "new": ""})


@pytest.mark.parametrize(
    ("host", "stack", "left"),
    [
        pytest.param("web1", None, {ACTION_HOSTS.stored_as}, id="all stacks"),
        pytest.param(
            "web1",
            "site.yml",
            {
                ACTION_HOSTS.stored_as,
                MACHINE.stored_as,
                REPLACED_MACHINE.stored_as,
                INTENT.stored_as,
                OBSERVED.stored_as,
                BASELINE.stored_as,
                BASELINE_FILES.stored_as,
                SECRET_RUNS.stored_as,
            },
            id="one stack",
        ),
        pytest.param("web1", "other.yml", set(KINDS), id="another stack"),
        pytest.param("web", None, set(KINDS), id="another host"),
    ],
)
def test_what_a_forgotten_host_leaves(ledger, host, stack, left):
    fill(ledger, "web1")
    rename_documents(ledger, Renaming(forgotten=[host], forgotten_in=stack))
    assert kinds_naming(ledger, "web1") == {*left, "path"}


@pytest.fixture
def applied(pyplay):
    """The ledger after applies that have used many features on web1 and web2, and have left a handler pending."""
    pretend_hosts(pyplay, 2)
    pyplay.write({"etc/empty": ""})
    pyplay.environ |= {"PYPLAY_WATCHED_DIRECTORIES": f"{pyplay.root}/etc", "PYPLAY_KEY": KEY}
    own = f"{pyplay.root}/etc/{{{{ number }}}}"
    tasks = [
        {
            "name": "Configure",
            "copy": {"dest": f"{own}.conf", "content": "{{ release | default(1) }}"},
            "notify": "Reload",
        },
        {"name": "Build", "shell": f"echo built > {own}.built", "args": {"creates": f"{own}.built"}},
        {"name": "Log in", "command": "true", "no_log": True},
    ]
    handlers = [{"name": "Reload", "command": "test {{ release | default(1) }} = 1"}]
    play = {"hosts": "all", "gather_facts": False, "vars": {"number": "{{ inventory_hostname[-1] }}"}}
    pyplay.write({"site.yml": json.dumps([play | {"tasks": tasks, "handlers": handlers}])})
    assert (pyplay(*APPLY).code, pyplay(*APPLY, "-erelease=2").code) == (0, 2)
    with closing(ledger_at(pyplay.root / ".pyplay/ledger.db")) as ledger:
        assert kinds_naming(ledger, "web1") >= KINDS.keys() - {
            REPLACED_MACHINE.stored_as,
            INTENT.stored_as,
            ACTION_HOSTS.stored_as,
        }
        yield ledger


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("is_declared", [False, True], ids=["ledger mv", "moved"])
def test_nothing_stays_under_the_old_name_after_real_applies(pyplay, applied, is_declared):
    pyplay.write({"hosts": (pyplay.root / "hosts").read_text().replace("web1", "www1")})
    if is_declared:
        [play] = json.loads((pyplay.root / "site.yml").read_text())
        pyplay.write({"site.yml": json.dumps([play | {"moved": [{"from": "host:web1", "to": "host:www1"}]}])})
    else:
        assert pyplay("ledger", "mv", "host:web1", "host:www1").code == 0
    plan = pyplay("plan", "site.yml", "-erelease=2").out
    assert ("www1" in plan, "web1" in plan, "Reload" in plan, "Log in" in plan) == (True, False, True, False), plan
    assert pyplay(*APPLY).code == 0
    assert kinds_naming(applied, "web1") == set()
    (pyplay.root / "etc/1.built").unlink()
    assert [each["id"] for each in json.loads(pyplay("drift", "--json").out)["hosts"]["www1"]["drifted"]] == [
        f"{pyplay.root}/etc/1.built"
    ]


@pytest.mark.long
def test_only_a_pattern_for_the_whole_host_forgets_its_documents(pyplay, applied):
    of_other_host = kinds_naming(applied, "web2")
    assert pyplay("ledger", "forget", "web1:path:*").code == 0
    assert PENDING.stored_as in kinds_naming(applied, "web1")
    assert pyplay("ledger", "forget", "web1:*", "--stack", "other.yml").code == 1
    assert pyplay("ledger", "forget", "web1:*").out == "Forgot web1\n"
    assert (kinds_naming(applied, "web1"), kinds_naming(applied, "web2")) == (set(), of_other_host)
    assert pyplay("ledger", "forget", "web1:*").code == 1
