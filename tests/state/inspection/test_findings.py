"""Each change is reported once, under its cause, and a manual edit never passes as routine."""

import stat

import pytest

from pyplay.ledger.baselines import ITEM, FileState, Manifest
from pyplay.ledger.model import Claim, Key, LedgerEntry
from pyplay.state.inspection.causes import PackageCauses
from pyplay.state.inspection.comparing import Comparison
from pyplay.state.inspection.finding_report import FindingReport
from pyplay.state.inspection.findings import Compared, grouped, take_side_effects, without_declared
from pyplay.state.inspection.unmanaged import Change, Evidence, PackageRun

BEFORE, DURING, AFTER = 50, 105, 500


def file(content, modified=DURING, origin="", mode=0o644):
    return FileState(stat.S_IFREG, mode, 0, 0, content, f"1 {modified * 10**9}", origin)


def link(target):
    return FileState(stat.S_IFLNK, 0o777, 0, 0, target, target)


def item(value="1", origin=""):
    return FileState(ITEM, 0, 0, 0, value, value, origin)


def change(name, old, new, time=DURING):
    fields = ["type"] if None in (old, new) else [*["mode"] * (old.mode != new.mode), "content"]
    return Change(name, fields, old, new, time)


def entry(kind, identity, *watched, **attributes):
    claim = Claim(stack="site.yml", host="h", address="task", watched=watched)
    return LedgerEntry(key=Key("h", kind, identity), attributes=attributes, claims=(claim,))


def summaries(changes, entries=(), drifted=(), **evidence):
    """Return the findings, and the number of upgrades. One transaction has worked on `app` and `lib`."""
    causes = PackageCauses(Evidence(package_runs=[PackageRun(100, 101, 110, {"app", "lib"}, False)], **evidence))  # noqa: FBT003
    findings = grouped(without_declared(take_side_effects(changes, drifted), entries))
    described = FindingReport(entries, {}, evidence.get("packaged", ())).findings(
        causes.remaining(findings, drifted, entries)
    )
    return [each["summary"] for each in described], len(causes.upgrades)


UPGRADE = change("package:app", item("1"), item("2"))
PACKAGED = {"packaged": {"/etc/x"}, "owned": {"/etc/x"}}


@pytest.mark.parametrize(
    ("changed", "evidence", "is_routine"),
    [
        (change("/etc/x", file("a"), file("b")), {}, True),
        (change("/etc/x", None, link("/usr/new")), {}, True),
        (change("/etc/x", link("/usr/old"), None), {"missing": {"/usr/old"}}, True),
        (change("/etc/x", file("a", origin="package"), file("b", BEFORE)), PACKAGED, True),
        (change("/etc/x", file("a", origin="package"), None), {}, True),
        (change("package:lib", None, item(origin="dependency")), {}, True),
        (change("/etc/x", file("a"), file("b", BEFORE), BEFORE), {}, False),
        (change("/etc/x", file("a"), file("b", AFTER), AFTER), {}, False),
        (change("/etc/x", file("a"), file("b", BEFORE)), {}, False),  # a script has only set its mode again
        (change("/etc/x", file("a"), file("b", mode=0o666)), {}, False),
        (change("/etc/x", file("a", origin="package"), file("b")), {"owned": {"/etc/x"}}, False),
        (change("/etc/x", file("a", origin="local"), file("b")), PACKAGED, False),
        (change("/etc/x", file("a"), file("b", AFTER), AFTER), PACKAGED, False),  # in the baseline of 0.10.0
        (change("/etc/x", file("a"), None), {}, False),
        (change("/etc/x", link("/usr/there"), None), {}, False),
        (change("/etc/passwd", file("a"), file("b")), {}, False),
        (change("/etc/sudoers.d/z", None, file("a")), {}, False),
        (change("/etc/cron.d/z", None, file("a")), {}, False),
        (change("user:eve", None, item(origin="system")), {}, False),
        (change("package:lib", None, item()), {}, False),
    ],
)
def test_an_upgrade_explains_only_what_it_has_done(changed, evidence, is_routine):
    found, upgrades = summaries([UPGRADE, changed], **evidence)
    assert (len(found), upgrades) == (not is_routine, 1)


def test_an_installed_package_is_one_finding_with_all_that_it_brings():
    changes = [
        change("package:app", None, item()),
        change("package:lib", None, item(origin="dependency")),
        change("user:app", None, item(origin="system")),
        change("/etc/app", None, FileState(stat.S_IFDIR, 0o755, 0, 0, "", "")),
        change("/etc/app/a.conf", None, file("a")),
        change("user:eve", None, item()),
        change("hold:curl", None, item()),
    ]
    assert summaries(changes) == (["curl held", "app installed", "user eve added"], 0)
    assert summaries(changes, [entry("package", "app:all")]) == (["curl held", "user eve added"], 0)


def test_an_account_is_one_finding_and_keeps_what_no_task_declares():
    names = "user:bob", "user:bob:shell", "shadow:bob:password", "group:bob", "gshadow:bob", "member:bob:sudo"
    changes = [change(name, None, item()) for name in names]
    changes.append(change("key:/home/bob/.ssh/authorized_keys#A", None, item("bob")))
    key = "key added for bob in /home/bob/.ssh/authorized_keys"
    assert summaries(changes)[0] == [key, "user bob added; added to group sudo"]
    assert summaries(changes, [entry("user", "bob")])[0] == [key, "user bob added to group sudo"]
    declared = [entry("user", "bob", "groups:sudo"), entry("authorized_key", "~bob/.ssh/authorized_keys#A")]
    assert summaries(changes, declared)[0] == []
    changes.append(change("/home/bob/.ssh/authorized_keys", None, file("a")))
    assert (len(summaries(changes)[0]), summaries(changes, declared)[0]) == (2, [])


def test_a_task_that_only_creates_or_locks_a_user_does_not_hide_a_password():
    password = change("shadow:bob:password", None, item(origin="access"))
    changes = [change("user:bob", None, item()), password]
    assert summaries(changes, [entry("user", "bob", "password_lock")])[0] == ["user bob changed: password"]
    assert summaries(changes, [entry("user", "bob", "password")])[0] == []


def test_a_run_that_upgrades_a_package_does_not_accept_its_manual_installation():
    def manifest(**versions):
        return Manifest(("package:",), (), {f"package:{name}": item(version) for name, version in versions.items()})

    left = manifest(app="3", strace="2")
    baseline = manifest(app="1").after_run([manifest(app="2", strace="1")], left, lambda _: ())
    assert dict(baseline.differences(left)) == {"package:strace": ("type",)}


def test_the_side_effects_of_drift_belong_to_their_resource():
    def drifted(kind, identity, name):
        return Compared(entry(kind, identity, name), Comparison({}, (name,)), [identity])

    changes = [
        change("/etc/systemd/system/multi-user.target.wants/ssh.service", link("/lib/ssh.service"), None),
        change("/etc/systemd/system/sshd.service", link("/lib/ssh.service"), None),
        change("/etc/rc2.d/K01ssh", None, link("../init.d/ssh")),
        change("/etc/rc2.d/K01cron", None, link("../init.d/cron")),
        change("member:bob:sudo", None, item()),
        change("shadow:bob:password", item("a"), item("b")),
    ]
    resources = [drifted("service", "ssh.service", "enabled"), drifted("user", "bob", "groups")]
    assert summaries(changes, drifted=resources)[0] == ["user bob changed: password", "/etc/rc2.d/K01cron: created"]


def test_items_join_an_older_baseline_without_hiding_an_edit_of_their_file():
    def manifest(passwd, *users):
        items = {f"user:{name}": item() for name in users}
        return Manifest(("/etc", "user:") if users else ("/etc",), (), {"/etc/passwd": file(passwd), **items})

    old, same, edited = manifest("a"), manifest("a", "root"), manifest("b", "root", "eve")
    assert list(old.differences(same)) == []
    assert dict(old.after_run([], edited, lambda _: ()).differences(edited)) == {"/etc/passwd": ["content"]}
    assert dict(old.after_run([], same, lambda _: ()).differences(edited)) == {"user:eve": ("type",)}
