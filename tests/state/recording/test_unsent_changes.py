"""What an apply never sent to a host is not pyplay's, even if someone has made it by hand since."""

import asyncio
import json
import os
import signal
import subprocess
import sys
from contextlib import closing

import pytest
from hosts import drive, embedded
from ledger_rows import KEY, ledger_at, report
from waiting import shell_wait, wait_until

from pyplay.ledger import intents
from pyplay.ledger.kinds.intent import INTENT, all_intents
from pyplay.ledger.locks import Locks
from pyplay.ledger.model import Key
from pyplay.state.recording.controller.ledger_recorder import LedgerRecorder
from pyplay.tasks.contract.executor import StoppedTask
from pyplay.tasks.lookahead.items import WINDOW

INVENTORY = "-i", "fleet/inventory.ini"


def directory(path, **keywords):
    return {"file": {"path": str(path), "state": "directory"}, **keywords}


def open_intents(pyplay):
    with closing(ledger_at(pyplay.root / ".pyplay/ledger.db")) as ledger:
        stored = (intent for intent in all_intents(ledger))
        return {os.path.basename(intent.entry.key.identity) for intent in stored}  # noqa: PTH119


def on_a_host(pyplay, check):
    async def with_host():
        async with embedded(pyplay.root):
            await asyncio.to_thread(check)

    pyplay.environ["PYPLAY_KEY"] = KEY
    drive(with_host(), 240)


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("how", [signal.SIGKILL, signal.SIGINT, "runner"], ids=str)
def test_an_apply_that_is_cut_short_owns_only_what_it_sent(pyplay, how):
    root = pyplay.root
    wait = f"touch {root}/began; {shell_wait(root / 'go')}"
    tasks = [
        directory(root / "made"),
        {"file": {"path": f"{root}/failed", "state": "directory", "owner": "no-such-user"}, "ignore_errors": True},
        {"shell": f"echo $PPID > {root}/runner; {wait}"},
        directory(root / "next"),
        directory(f"{root}/{{{{ item }}}}", loop=["item1", "item2"]),
    ]
    plays = [{"hosts": "e1", "gather_facts": False, "tasks": each} for each in (tasks, [directory(root / "later")])]
    pyplay.write({"site.yml": json.dumps(plays)})
    unsent = [root / name for name in ("next", "item1", "item2", "later")]

    def check():
        argv = [sys.executable, "-m", "pyplay", "apply", *INVENTORY, "site.yml", "--auto-approve"]
        streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
        with subprocess.Popen(argv, cwd=root, env=pyplay.environ, start_new_session=True, **streams) as apply:
            try:
                assert wait_until((root / "began").exists)
                if how == "runner":
                    os.kill(int((root / "runner").read_text()), signal.SIGKILL)
                else:
                    os.killpg(apply.pid, how)
                assert apply.wait()
            finally:
                (root / "go").touch()
        assert not open_intents(pyplay)
        for path in unsent:
            path.mkdir()
        assert pyplay("destroy", *INVENTORY, "site.yml", "--auto-approve").code == 0
        assert [path.name for path in (root / "made", *unsent) if not path.exists()] == ["made"]

    on_a_host(pyplay, check)


def files(root, count):
    return {"copy": {"dest": f"{root}/f{{{{ item }}}}", "content": "new {{ item }}"}, "loop": list(range(count))}


@pytest.mark.long
@pytest.mark.full
def test_a_host_that_differs_starts_none_of_the_items_that_were_sent_ahead(pyplay):
    root = pyplay.root
    tasks = [{"shell": f"echo other > '{root}/f45'", "changed_when": False}, files(root, 60)]
    pyplay.write({"site.yml": json.dumps([{"hosts": "e1", "gather_facts": False, "tasks": tasks}])})
    applied = []
    on_a_host(pyplay, lambda: applied.append(pyplay("apply", *INVENTORY, "site.yml", "--auto-approve", "--strict")))
    assert (applied[0].code, open_intents(pyplay)) == (6, set()), applied
    assert {path.name for path in root.glob("f[0-9]*")} == {f"f{number}" for number in range(46)}
    with closing(ledger_at(root / ".pyplay/ledger.db")) as ledger:
        assert {key.identity for key in ledger.entries("e1")} == {f"{root}/f{number}" for number in range(45)}
        assert ledger.serial() < 30  # the items share their writes


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("how", [signal.SIGKILL, signal.SIGINT], ids=str)
def test_an_apply_that_is_cut_short_in_a_loop_owns_the_files_that_it_made(pyplay, how):
    root = pyplay.root
    pyplay.write({"site.yml": json.dumps([{"hosts": "e1", "gather_facts": False, "tasks": [files(root, 200)]}])})

    def check():
        argv = [sys.executable, "-m", "pyplay", "apply", *INVENTORY, "site.yml", "--auto-approve"]
        streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
        with subprocess.Popen(argv, cwd=root, env=pyplay.environ, start_new_session=True, **streams) as apply:
            assert wait_until((root / "f20").exists)
            os.killpg(apply.pid, how)
        announced = open_intents(pyplay)
        assert pyplay("plan", *INVENTORY, "site.yml").code == 0
        made = {path.name for path in root.glob("f[0-9]*")}
        assert len(announced - made) <= (1 if how == signal.SIGINT else WINDOW)
        with closing(ledger_at(root / ".pyplay/ledger.db")) as ledger:
            owned = {key.identity for key, entry in ledger.entries("e1").items() if entry.ownership == "owned"}
        assert (owned, open_intents(pyplay)) == ({f"{root}/{name}" for name in made}, set())

    on_a_host(pyplay, check)


@pytest.mark.long
@pytest.mark.full
def test_an_interrupted_loop_is_reported_as_partly_applied_and_can_be_undone(pyplay):
    root = pyplay.root
    validate = f"sh -c 'test $0 = a && exit; touch {root}/began; {shell_wait(root / 'go')}; exit 1' {{{{ item }}}} %s"
    task = {"name": "Write", "copy": {"dest": "{{ item }}", "content": "x", "validate": validate}, "loop": ["a", "b"]}
    pyplay.write({"site.yml": json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": [task]}])})
    argv = [sys.executable, "-m", "pyplay", "apply", "site.yml", "--auto-approve"]
    streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    with subprocess.Popen(argv, cwd=root, env=pyplay.environ, start_new_session=True, text=True, **streams) as apply:
        assert wait_until((root / "began").exists)
        os.killpg(apply.pid, signal.SIGINT)
        said = apply.communicate()[0]
    (root / "go").touch()
    assert ("Possibly partly applied on localhost: Write" in said, "Applied:" in said) == (True, False), said
    assert (root / "a").exists()
    assert (pyplay("undo", "last", "--auto-approve").code, (root / "a").exists()) == (0, False)


@pytest.mark.long
@pytest.mark.full
def test_a_call_into_a_lost_connection_claims_nothing_new(pyplay):
    root = pyplay.root
    # The validator runs within the call, after the intent was written.
    validate = f"sh -c 'touch {root}/began-$0; {shell_wait(root / 'go')}; exit 1' {{{{ inventory_hostname }}}} %s"
    tasks = [{"copy": {"dest": f"{root}/{{{{ inventory_hostname }}}}", "content": "new", "validate": validate}}]
    pyplay.write({"site.yml": json.dumps([{"hosts": "e1:e2", "gather_facts": False, "tasks": tasks}]), "e2": "old"})

    async def apply_and_disconnect():
        async with embedded(root, 2):
            applying = asyncio.create_task(asyncio.to_thread(pyplay, "apply", *INVENTORY, "site.yml", "--auto-approve"))
            assert await asyncio.to_thread(wait_until, lambda: len(list(root.glob("began-*"))) == 2)
        return await applying

    pyplay.environ["PYPLAY_KEY"] = KEY
    try:
        applied = drive(apply_and_disconnect(), 240)
    finally:
        (root / "go").touch()
    assert (applied.code, open_intents(pyplay)) == (4, {"e2"}), applied


@pytest.mark.long
def test_a_host_that_cannot_be_reached_gets_no_intents(pyplay):
    tasks = [directory(f"{pyplay.root}/{{{{ item }}}}", loop=["a", "b"]), directory(pyplay.root / "c")]
    pyplay.write({"site.yml": json.dumps([{"hosts": "e1", "gather_facts": False, "tasks": tasks}])})
    on_a_host(pyplay, lambda: pyplay("plan", *INVENTORY, "site.yml", "-o", "x.plan"))
    applied = pyplay("apply", "x.plan")
    assert (applied.code, open_intents(pyplay)) == (4, set()), applied


@pytest.mark.parametrize(("found", "owned"), [({"uid": 900}, True), ({"uid": 1001}, False)])
def test_a_recovered_user_must_be_the_one_that_the_task_describes(tmp_path, found, owned):
    key = Key("web1", "user", "app")
    with closing(ledger_at(tmp_path / "ledger.db")) as ledger:
        intents.add(ledger, [report("user", None, {"uid": 900}, key)], "run")
        intents.resolve(ledger, "web1", {key: found}, ["run"])
        assert (key in ledger.entries("web1"), ledger.documents(INTENT.stored_as)) == (owned, [])


def test_the_intents_of_a_long_loop_are_kept_in_order_and_not_rewritten(tmp_path):
    keys = [Key("web1", "user", str(number)) for number in range(50)]
    with closing(ledger_at(tmp_path / "ledger.db")) as ledger:
        for key in keys:
            intents.add(ledger, [report("user", None, {}, key)], "run")
        document = ledger.document(INTENT.stored_as, "web1")
        assert [intent.entry.key for intent in INTENT.read(ledger, "web1")] == keys
        assert len(document.body) < 20
        page = document.body[0]["earlier"]
        assert ledger.blob(page)
        intents.resolve(ledger, "web1", dict.fromkeys(keys), ["run"])
        assert (ledger.documents(INTENT.stored_as), ledger.blob(page)) == ([], None)


@pytest.mark.parametrize(("state", "kept"), [("may still be running", ["old"]), ("still running", ["new", "old"])])
def test_an_interrupt_that_a_host_does_not_answer_claims_nothing_new(tmp_path, state, kept):
    new, old = (Key("web1", "user", name) for name in ("new", "old"))
    with closing(ledger_at(tmp_path / "ledger.db")) as ledger, Locks(ledger, "apply") as locks:
        intents.add(ledger, [report("user", None, {}, new), report("user", {"uid": 1}, {"uid": 2}, old)], "run")
        recorder = LedgerRecorder(None, ledger, "run", print, locks)
        recorder.interrupted([StoppedTask("web1", 1, state)])
        recorder.flush()
        assert [each.entry.key.identity for each in INTENT.read(ledger, "web1")] == kept
