"""Nothing that one machine has reported is used on another, whatever the names, workers and claims."""

from __future__ import annotations

import tempfile
from contextlib import closing
from dataclasses import replace
from types import SimpleNamespace
from typing import TYPE_CHECKING, Any, NamedTuple

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st
from ledger_rows import FILE, ledger_at, machine_identity, report

from pyplay.language.templating.secrets import SecretTexts
from pyplay.ledger import machines
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.kinds.replaced_machine import REPLACED_MACHINE
from pyplay.ledger.machine_records import recording_transaction
from pyplay.ledger.model import Document, Key, Transaction
from pyplay.ledger.moves import move_of
from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.ledger.store.moved import MovedLedger
from pyplay.ledger.writer import Writer
from pyplay.state.calls.routes import anchor_of, machine_identity_of
from pyplay.state.plan.model.steps import Call, Step
from pyplay.state.recording.controller.ledger_recorder import LedgerRecorder
from pyplay.state.recording.worker.attachments import Attachments
from pyplay.state.recording.worker.ledger_view import LedgerView
from pyplay.tasks.contract.messages import TaskResult
from pyplay.transport.connection.base import ConnectionOptions
from pyplay.transport.connection.openssh.log import SshLog
from pyplay.transport.connection.peer import HostKey, Peer

if TYPE_CHECKING:
    from collections.abc import Mapping
    from pathlib import Path

    from pyplay.ledger.store.sql import Ledger

MACHINES, NAMES, IDS = ("x", "y", "local"), ("web", "www"), ("", "x", "y")
ITEM: Any = SimpleNamespace(  # all that `SeenMachines` reads of a task: no secrets, and no cluster
    base=SimpleNamespace(environment=SimpleNamespace(secrets=SecretTexts())),
    context=SimpleNamespace(settings=SimpleNamespace(executor="local")),
)


class Contact(NamedTuple):
    """A machine answers under `name`, says that it is `says`, and reports a file."""

    name: str
    machine: str
    says: str
    address: int = 0
    key: int | None = 0  # None if the connection does not tell the key
    worker: int = 0
    endpoint: str = ""

    @property
    def peer(self) -> Peer:
        """Each machine has addresses and keys of its own."""
        if self.machine == "local":
            return Peer(ConnectionOptions(kind="local", address="localhost"))
        key = None if self.key is None else HostKey(f"{self.machine}{self.key}", is_checked=True)
        return Peer(ConnectionOptions(address=f"{self.machine}{self.address}"), key)

    @property
    def seen(self) -> Mapping[str, Any]:
        return machine_identity_of(self.peer, {"id": self.says, "host_key": self.says})


class Site:
    """The workers' and the controller's parts of plain runs."""

    def __init__(self, ledger: Ledger) -> None:
        self.ledger, self.runs = ledger, 0
        self.begin()

    def begin(self) -> None:
        self.runs += 1
        self.workers = [LedgerView(self.ledger, "site", is_recording=True) for _ in range(2)]
        self.recorder = LedgerRecorder(None, self.ledger, f"run {self.runs}", lambda _: None)

    def answer(self, contact: Contact) -> None:
        worker, seen, by = self.workers[contact.worker], contact.seen, {"by": contact.machine}
        worker.machines.note(contact.name, seen, contact.peer.options, ITEM)
        # Machines share the entries of an endpoint, so each gets its own there.
        path = ResourceId("path", f"/{contact.endpoint and contact.machine}")
        resource = Resource(id=path, change=Change.UPDATE, before=by, after={**by, "a": 1}, endpoint=contact.endpoint)
        call = Call(module="copy", args={}, changed=True, resources=(resource,), binding=seen["binding"])
        notes = worker.notes(contact.name, [Step(address="task", calls=(call,))])
        result = TaskResult(host=contact.name, task_id=1, result={}, attachments=Attachments(notes=notes))
        self.recorder.result_received(result)

    def act(self, event: Contact | str) -> None:
        if isinstance(event, Contact):
            return self.answer(event)
        self.recorder.flush()
        if event in NAMES:
            try:
                MovedLedger(self.ledger, [move_of(f"host:{event}", f"host:{min({*NAMES} - {event})}")]).make_moves()
            except LedgerError:
                return None
        return None if event == "flush" else self.begin()

    def reporters(self, contact: Contact) -> set[str]:
        """Return the machines whose reports a removal would use on the machine of `contact`."""
        known = MACHINE.read(self.ledger, contact.name)
        return {
            state["by"]
            for scope in (contact.name, "db")
            for entry in self.ledger.entries(scope).values()
            for claim in entry.claims
            if claim.machine == contact.name and machines.may_use(known, contact.seen, entry.key, claim)
            for state in (entry.original, entry.attributes)
            if state
        }


bits = st.integers(0, 1)
contacts = st.builds(
    Contact, *map(st.sampled_from, (NAMES, MACHINES, IDS)), bits, bits | st.none(), bits, st.sampled_from(["", "db"])
)


@pytest.mark.long
@settings(deadline=None)
@given(st.lists(contacts | contacts | st.sampled_from(["flush", "new run", *NAMES]), max_size=12))
@example([Contact("web", "y", "x"), "new run", Contact("web", "x", "x")])
@example([Contact("web", "x", "x"), Contact("web", "y", "x", worker=1), Contact("web", "x", "x")])
@example([Contact("web", "y", "x"), "new run", Contact("web", "x", "y"), "new run", Contact("web", "x", "x")])
@example([Contact("www", "y", "x"), Contact("web", "x", "x"), "web"])
@example([Contact("web", "x", "x", endpoint="db"), Contact("web", "y", "x"), Contact("web", "x", "x")])
def test_a_report_is_never_used_on_another_machine(events: list[Contact | str]) -> None:
    with tempfile.TemporaryDirectory() as directory, closing(ledger_at(f"{directory}/ledger.db")) as ledger:
        site = Site(ledger)
        for event in (*events, "flush"):
            site.act(event)
        for name in NAMES:
            for contact in (Contact(name, machine, says) for machine in MACHINES for says in IDS):
                assert site.reporters(contact) <= {contact.machine}
                assert site.reporters(contact._replace(address=1, key=1)) <= {contact.machine}


X = Contact("web", "x", "x")


@pytest.mark.parametrize("says", IDS)
@pytest.mark.parametrize("is_first", [True, False])
def test_the_workers_need_no_write_to_keep_an_impostor_apart(ledger: Ledger, says: str, *, is_first: bool) -> None:
    site, impostor = Site(ledger), Contact("web", "y", says, worker=1)
    site.recorder._last_write = float("inf")  # as in a run's first half second
    for contact in (impostor, X) if is_first else (X, impostor):
        site.answer(contact)
    assert not ledger.documents(MACHINE.stored_as)
    site.act("flush")
    assert (site.reporters(X), site.reporters(impostor)) == ((set(), {"y"}) if is_first else ({"x"}, set()))


@pytest.mark.parametrize(
    ("events", "last"),
    [
        pytest.param([X], X._replace(address=1), id="new address"),
        pytest.param([X], X._replace(key=1), id="new key"),
        pytest.param([X, "new run", X._replace(address=1)], X._replace(address=1, key=1), id="one after the other"),
        pytest.param([X._replace(key=None)], X, id="key known later"),
        pytest.param([X], X._replace(key=None), id="key no longer known"),
        pytest.param([X, "web"], X._replace(name="www"), id="moved"),
        pytest.param([X, X._replace(name="www", key=1), "web"], X._replace(name="www"), id="two names merged"),
        pytest.param([X, "new run", Contact("web", "y", "y"), "new run", X._replace(endpoint="db")], X, id="back"),
        pytest.param([X._replace(says="")], X._replace(says=""), id="no id"),
    ],
)
def test_a_machine_keeps_its_own_entries(ledger: Ledger, events: list[Contact | str], last: Contact) -> None:
    site = Site(ledger)
    for event in (*events, "flush"):
        site.act(event)
    [entry], known = ledger.entries(last.name).values(), MACHINE.read(ledger, last.name)
    assert all(machines.may_use(known, last.seen, entry.key, claim) for claim in entry.claims)


@pytest.mark.parametrize("steps", [("y y", "y x", "x x"), ("x x", "y x", "y y")])
def test_forwarding_a_connection_gains_nothing_without_host_key_checks(steps: tuple[str, ...]) -> None:
    first, forwarded, last = (machine_identity("id", *step.split(), checked=False) for step in steps)
    assert not machines.is_proven(machines.updated(machines.updated(None, first), forwarded), last)


def test_a_host_without_a_known_key_keeps_its_entries_if_its_name_was_its_address() -> None:
    known, seen = machines.updated(None, machine_identity("id", "old")), machine_identity("id", "new")
    assert not machines.is_proven(known, seen)
    assert machines.is_proven(machines.renamed(known, "old", "new"), seen)


@pytest.mark.parametrize(("address", "key", "proven"), [("a", "new", True), ("b", "old", True), ("b", "new", False)])
def test_an_older_record_is_bound_by_its_address_or_quoted_key(
    ledger: Ledger, address: str, key: str, *, proven: bool
) -> None:
    older = {"id": "id", "host_key": machines.digest_of("host_key", "old"), "words": {"ansible_host": "a"}}
    ledger.write(Transaction(put=[Document(MACHINE.stored_as, "web1", older)]))
    Writer(ledger, "run").write([reported := report("task", None, {})])
    seen = machine_identity("id", address, key)
    for _ in ("before its first run", "after it"):
        assert machines.may_use(MACHINE.read(ledger, "web1"), seen, FILE, reported.claim) == proven
        ledger.write(recording_transaction(ledger, {"web1": seen}))
    assert list(ledger.entries("web1")) == [FILE]


def test_entries_that_an_older_version_set_aside_come_back(ledger: Ledger) -> None:
    Writer(ledger, "run").write([report("task", None, {})])
    [entry] = ledger.entries("web1").values()
    void = Document(REPLACED_MACHINE.stored_as, "web1 one", [("path", *ledger.codec.entry(entry))])
    ledger.write(Transaction(remove=[entry], put=[void, Document(MACHINE.stored_as, "web1", {"id": "two"})]))
    ledger.write(recording_transaction(ledger, {"web1": machine_identity("one")}))
    assert list(ledger.entries("web1")) == [FILE]


def test_controllers_that_share_a_ledger_share_their_endpoints_but_not_their_files() -> None:
    one, other = Contact("localhost", "local", "x").seen, Contact("localhost", "local", "y").seen
    claim, known = replace(report("task", None, {}).claim, binding=one["binding"]), machines.updated(None, one)
    assert machines.may_use(known, other, Key("db", "user", "a"), claim)
    assert not machines.may_use(known, other, FILE, claim)


@pytest.mark.parametrize(
    ("one", "other", "is_same"),
    [
        ({}, {"kind": "openssh", "port": 22, "user": "a", "ssh_args": "-o ControlPersist=9"}, True),
        ({}, {"port": 2222}, False),
        ({"ssh_common_args": "-J a"}, {"ssh_common_args": "-J b"}, False),
        ({"ssh_common_args": "-J a"}, {"ssh_extra_args": "-o ProxyJump=a"}, True),
        ({}, {"kind": "docker"}, False),
        (*({"kind": "kubectl", "engine_options": (("kubectl_pod", name),)} for name in "ab"), False),
        (*({"kind": "kubectl", "engine_options": (("kubectl_token", name),)} for name in "ab"), True),
    ],
)
def test_what_makes_a_route(one: Any, other: Any, *, is_same: bool) -> None:
    assert (
        anchor_of(ConnectionOptions(address="h", **one)) == anchor_of(ConnectionOptions(address="h", **other))
    ) == is_same


def test_a_server_cannot_hide_its_key_in_the_log_of_ssh(tmp_path: Path) -> None:
    found: set[str] = set()
    line = b"debug1: Server host key: ssh-ed25519 SHA256:%s\r\n"
    SshLog(tmp_path, found).data_received(b"debug1: Remote: \r\n" + line % b"false" + b"cut off" + line % b"true")
    assert found == {"SHA256:false", "SHA256:true"}
