"""Hosts of one name in two inventories, and one host under two names or in two files."""

import json

import pytest
from recorded_runs import record
from stopping_site import Site, gate, play

from pyplay.history.origin import digest, playbook_identity
from pyplay.history.pending_work import name_digest, name_key
from pyplay.run.opening import open_quietly
from pyplay.run.request import Caller, RunRequest

PLAIN, APPLY = ("--run-pending-handlers",), ("apply", "--auto-approve")
CONFIGURE = {"copy": {"dest": "{{ inventory_file }}.conf", "content": ""}, "notify": "restart"}
AT_2 = "a ansible_host=127.0.0.2"


@pytest.mark.parametrize(
    ("files", "sources", "is_same"),
    [
        ({"x": "a", "y": "a"}, ("x", "y"), False),
        ({"x": AT_2, "y": AT_2}, ("x", "y"), True),
        ({"x": AT_2, "y": f"{AT_2} ansible_port=2222"}, ("x", "y"), False),
        ({"x": AT_2, "y/hosts": AT_2, "y/group_vars/all": "ansible_ssh_common_args: -J gate"}, ("x", "y"), False),
        ({"x": AT_2, "y": f"[g]\n{AT_2}", "group_vars/g": "ansible_port: 2222"}, ("x", "y"), False),
        ({"x": "a ansible_host={{ip}}", "y": "a ansible_host={{ip}}"}, ("x", "y"), False),
        ({"x/hosts": "a", "x/host_vars/a": "$ANSIBLE_VAULT;1.1;AES256\n00"}, ("x", "./x/hosts"), True),
        ({"x": AT_2}, ("x", "a,"), True),
    ],
)
def test_which_hosts_are_the_same(pyplay, monkeypatch, files, sources, is_same) -> None:
    pyplay.write(files)
    monkeypatch.chdir(pyplay.root)
    first, second = (open_quietly(RunRequest(inventory=[name]), Caller())[0].identities.of("a") for name in sources)
    assert first.matches(second) == second.matches(first) == is_same
    assert files.get("x") != AT_2 or first.address == digest("127.0.0.2")[:8]  # as 0.4.0 has recorded it


@pytest.fixture
def site(pyplay):
    site = Site(pyplay)
    pyplay.write(dict.fromkeys(("live", "test"), "a ansible_connection=local"))
    site.write(play(CONFIGURE, gate()))
    return site


def fail_on_live(site, command=()):
    (site.root / "broken-a").touch()
    assert site.pyplay(*command, "site.yml", "-i", "live").code == 2
    site.mend()


def states(site):
    (row,) = json.loads(site.pyplay("status", "-i", "live", "--json").out)["rows"]
    return row["states"]


@pytest.mark.long
@pytest.mark.gate_cases("run")
@pytest.mark.parametrize(("first", "second"), [(PLAIN, APPLY), (APPLY, PLAIN)], ids=["run", "apply"])
def test_a_namesake_clears_neither_failure_nor_handler_and_a_rename_keeps_them(site, first, second) -> None:
    fail_on_live(site, first)
    assert (site.pyplay(*second, "site.yml", "-i", "test").code, site.log()) == (0, {"a": ["restart"]})
    assert states(site) == ["failed", "pending"]
    site.write(play(CONFIGURE, moved=[{"from": "stack:site.yml", "to": "stack:new.yml"}]), name="new.yml")
    assert (site.pyplay(*first, "new.yml", "-i", "live").code, site.log()) == (0, {"a": ["restart"]})
    assert states(site) == ["ok"]


@pytest.mark.long
def test_ledger_mv_takes_the_status_and_the_handlers_along(site) -> None:
    fail_on_live(site, APPLY)
    (site.root / "site.yml").rename(site.root / "new.yml")
    site.pyplay.write({"live": "b ansible_connection=local"})
    for names in ("stack:site.yml", "stack:new.yml"), ("host:a", "host:b"):
        assert site.pyplay("ledger", "mv", *names).code == 0
    assert states(site) == ["failed", "pending"]
    assert (site.pyplay(*APPLY, "new.yml", "-i", "live").code, site.log()) == (0, {"b": ["restart"]})
    assert states(site) == ["ok"]


@pytest.mark.long
def test_a_namesake_is_no_reason_for_resume_to_ask(site) -> None:
    fail_on_live(site)
    stopped = json.loads(site.pyplay("runs", "show", "--json").out)["id"]
    site.pyplay("site.yml", "-i", "test")
    assert site.pyplay("resume", stopped).code == 0


@pytest.mark.long
def test_a_run_that_could_not_start_shows_only_for_its_inventory(site) -> None:
    for name in "live", "test":
        site.pyplay("site.yml", "-i", name)
    site.pyplay("site.yml", "-i", "test", "-e", "@gone")
    done = [site.pyplay("status", "-i", name, "--exit-code", "--format", "prometheus") for name in ("live", "test")]
    live, test = ({line.rpartition(" ")[0] for line in each.out.splitlines() if line[0] != "#"} for each in done)
    assert ([each.code for each in done], live & test) == ([0, 2], set())
    assert "/live</title>" in site.pyplay("status", "-i", "live", "--format", "html").out


@pytest.mark.long
def test_a_pending_handler_of_format_1_runs_and_is_cleared(site, state) -> None:
    site.write(play({"debug": {}}))
    name = f"{name_digest(str(site.root / 'site.yml'))}-{name_digest('a ')}-{name_key('restart')}"
    stored = {"format": 1, "host": "a", "handler": "restart", "notifier": ""}
    site.pyplay.write({f"{state}/pending-handlers/{name}": json.dumps(stored)})
    site.pyplay(*PLAIN, "site.yml", "-i", "live")
    assert (site.log(), [*(state / "pending-handlers").iterdir()]) == ({"a": ["restart"]}, [])


@pytest.mark.parametrize(
    ("line", "first", "second", "expected"),
    [
        ("a", {"inventory": ["x", "live"]}, {"inventory": ["x", "test"]}, "different"),
        ("a", {"inventory": ["x", "live"]}, {"inventory": ["live", "x"]}, "same"),
        ("a", {}, {"inventory": ["x", "test"]}, "possibly"),
        ("a ansible_host={{ip}}", {"extra_vars": ["ip=127.0.0.2"]}, {"extra_vars": ["ip=127.0.0.3"]}, "different"),
        ("a ansible_host={{ip}} ip={{n}} n=1", {}, {"extra_vars": ["n=2"]}, "different"),
        ("a ansible_host={{ip}} ip=127.0.0.2", {}, {"extra_vars": ["release=2"]}, "same"),
        (AT_2, {}, {"extra_vars": ["ansible_host=127.0.0.3"]}, "different"),
        ("a", {}, {"extra_vars": ["ansible_host=127.0.0.3"]}, "possibly"),
        (AT_2, {}, {"connection": "local"}, "possibly"),
        (AT_2, {}, {"connection": "ssh"}, "same"),
        (AT_2, {}, {"inventory": ["a,"]}, "possibly"),
    ],
)
def test_hosts_are_the_same_only_on_evidence(pyplay, monkeypatch, line, first, second, expected) -> None:
    pyplay.write({"x": line, "live": "[all:vars]", "test": "[all:vars]"})
    monkeypatch.chdir(pyplay.root)
    requests = (RunRequest(**{"inventory": ["x"], **options}) for options in (first, second))
    one, other = (open_quietly(request, Caller())[0].identities.of("a") for request in requests)
    assert ("same" if one.is_same(other) else "possibly" if one.matches(other) else "different") == expected


def test_a_pull_knows_the_inventories_of_its_checkout(site, monkeypatch) -> None:
    monkeypatch.chdir(site.root)
    pushed = open_quietly(RunRequest(inventory=["live"]), Caller())[0].identities.of("a")
    requests = (RunRequest(inventory=[name], connection="local") for name in ("live", "test"))
    live, test = (open_quietly(request, Caller(is_pull=True))[0].identities.of("a") for request in requests)
    assert (live.is_same(pushed), test.matches(pushed)) == (True, False)


@pytest.mark.long
def test_a_success_without_an_identity_mends_nothing(site, state) -> None:
    fail_on_live(site)
    record(state, "old", {"Task": {"a": "ok"}}, identities=[playbook_identity(str(site.root / "site.yml"))])
    assert states(site) == ["failed", "pending"]


@pytest.mark.long
@pytest.mark.gate_cases("run")
@pytest.mark.parametrize("command", [PLAIN, APPLY], ids=["run", "apply"])
def test_a_host_that_only_may_be_the_same_does_not_use_up_the_handler(site, command) -> None:
    fail_on_live(site, command)
    assert site.pyplay(*command, "site.yml", "-i", "live", "-e", "ansible_host=127.0.0.3").code == 0
    site.log()
    assert states(site) == ["failed", "pending"]
    assert (site.pyplay(*command, "site.yml", "-i", "live").code, site.log()) == (0, {"a": ["restart"]})
    assert states(site) == ["ok"]


@pytest.mark.long
@pytest.mark.gate_cases("run")
@pytest.mark.parametrize("command", [PLAIN, APPLY], ids=["run", "apply"])
def test_a_handler_follows_its_host_to_a_new_address_once(site, command) -> None:
    def move(number):
        site.pyplay.write({"live": f"a ansible_connection=local ansible_host=127.0.0.{number}"})

    move(2)
    fail_on_live(site, command)
    move(3)
    assert "left the handler 'restart' pending" in site.pyplay("site.yml", "-i", "live").err
    assert states(site) == ["pending"]
    for number, log in (3, {"a": ["restart"]}), (4, {}):
        move(number)
        assert (site.pyplay(*command, "site.yml", "-i", "live").code, site.log(), states(site)) == (0, log, ["ok"])


@pytest.mark.long
def test_a_namesake_does_not_take_the_handler_of_a_renamed_inventory(site) -> None:
    fail_on_live(site)
    for name in "live", "live.conf":
        (site.root / name).rename(site.root / f"new-{name}")
    site.pyplay(*PLAIN, "site.yml", "-i", "test")
    site.log()
    for log in {"a": ["restart"]}, {}:
        assert (site.pyplay(*PLAIN, "site.yml", "-i", "new-live").code, site.log()) == (0, log)
