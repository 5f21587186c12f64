"""Prune and destroy on hosts whose resources existed before the first apply."""

import json
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest
from prunes import apply, copy, judged, write

from pyplay.base.dataclass import replace
from pyplay.ledger.kinds.run import RunRecord
from pyplay.ledger.model import ChangeRecord, Claim, Key, LedgerEntry, Ownership
from pyplay.ledger.resources.model import Change
from pyplay.ledger.resources.undo import UndoRule
from pyplay.remote.module_utils.undo import shipped
from pyplay.remote.module_utils.undo.context import LeftInPlace
from pyplay.state.plan.model.removals import Disposition
from pyplay.state.removal.common.dispositions import own_disposition
from pyplay.state.removal.common.existing import ExistingResources
from pyplay.state.removal.execute import probing_existing

long = pytest.mark.long
RELOAD = {"name": "Reload", "command": "touch {{ playbook_dir }}/reloaded"}


def play(pyplay, *tasks, **keywords):
    write(pyplay, {"hosts": "localhost", "tasks": tasks, "handlers": [RELOAD], **keywords})


def adopt(pyplay, *tasks, **keywords):
    """Build the host with a regular run, and then apply for the first time."""
    play(pyplay, *tasks, **keywords)
    assert pyplay("site.yml").code == 0
    apply(pyplay)
    (pyplay.root / "reloaded").unlink(missing_ok=True)


def files(pyplay):
    return {path.name: path.read_text() for path in pyplay.root.glob("t/[a-z]*") if path.is_file()}


def lines(*texts, **options):
    arguments = {"path": "{{ playbook_dir }}/t/table", "line": "{{ item }}", "create": True, **options}
    return {"name": "Table", "lineinfile": arguments, "loop": texts, "loop_control": {"label": "x"}}


def advice(said):
    return re.findall(r"^On .*not removed because .*", said, re.MULTILINE)


def removal_of(kind, identity, attributes, names, *, arguments=None, **claim):
    class Ledger:
        def arguments(self, _digest):
            return arguments

    task = Claim(stack="s", host="web1", address="s > Web > role:mail > Set up", name="mail : Set up", **claim)
    entry = LedgerEntry(key=Key("web1", kind, identity), attributes=attributes, claims=(task,))
    left = own_disposition(entry, [task], lambda *_: UndoRule(remove=True, restore=True), with_data=False)
    return ExistingResources(Ledger(), names).applied_to(left)


@pytest.mark.parametrize(
    ("name", "is_removed"),
    [
        *((name, True) for name in ("mail", "role:mail", "Set up", "mail : Set up", "mail : *", "Set*", "*.cf", "*")),
        *((name, True) for name in ("/srv/main.cf", "web1:path:/srv/main.cf", "*:path:/srv/*", "web*:/srv/main.cf")),
        *((name, False) for name in ("Web", "web*", "mai", "web2:path:/srv/main.cf", "main.cf", "*:user:*.cf")),
    ],
)
def test_a_name_is_a_role_a_task_or_a_key(name, is_removed):
    removal = removal_of("path", "/srv/main.cf", {"type": "file"}, [name], watched=("content",))
    assert (removal.disposition is Disposition.REMOVE) == is_removed


@pytest.mark.parametrize(
    ("path", "file_type", "is_safe"),
    [
        *((path, "file", False) for path in ("/etc/hosts", "/etc/nginx/nginx.conf", "/etc/default/locale")),
        *((path, "file", False) for path in ("/etc/pam.d/common-auth", "/etc/ssh/sshd_config.d/port.conf")),
        *((path, "file", False) for path in ("/boot/grub/grub.cfg", "/var/lib/app/state", "/usr/bin/tool")),
        *((path, "file", False) for path in ("/etc/network/interfaces.d/eth0", "/etc/app.d/keys/one", "/etc/app.d")),
        *((path, "link", False) for path in ("/etc/localtime", "/etc/rc2.d/S01app", "/etc/systemd/system/a.target")),
        ("/etc/systemd/system/multi-user.target.wants/app.service", "link", False),
        *(
            (path, "file", True)
            for path in ("/etc/profile.d/app.sh", "/etc/cron.daily/app", "/etc/apache2/conf-enabled/a")
        ),
        *((path, "file", True) for path in ("/etc/systemd/system/app.service", "/etc/systemd/system/a.service.d/b")),
        *((path, "file", True) for path in ("/usr/local/bin/tool", "/var/www/index.html", "/etcetera/hosts")),
        ("/etc/nginx/sites-enabled/blog", "link", True),
        ("/etc/app", "directory", True),
    ],
)
def test_a_file_of_the_system_needs_its_exact_key_unless_it_is_a_drop_in(path, file_type, is_safe):
    def is_removed(name):
        return removal_of("path", path, {"type": file_type}, [name], watched=("content",)).changes

    inexact = "*", "mail", "Set up", f"{path}*", f"*{path[1:]}", f"*:path:{path[:-1]}*"
    assert list(map(is_removed, inexact)) == [is_safe] * 6
    assert list(map(is_removed, (path, f"web1:path:{path}", f"*:path:{path}"))) == [True] * 3


@pytest.mark.parametrize(
    ("kind", "identity", "enough"),
    [
        ("part", "/etc/hosts#line:1a", "task"),
        ("part", "/etc/sysctl.d/app.conf#block:1a", "task"),
        ("part", "/srv/app.ini#line:1a", "role"),
        ("sysctl", "/etc/sysctl.conf#vm.swappiness", "task"),
        ("cron", "/etc/cron.d/app#backup", "role"),
        ("cron", "root#backup", "role"),
        ("sudoers_rule", "/etc/sudoers.d:ann", "role"),
        ("mount", "/etc/fstab#/data", "key"),
        ("checkout", "/var/lib/app", "key"),
        ("service", "ssh.service", "key"),
    ],
)
def test_only_a_name_that_is_precise_enough_removes_a_resource_and_is_advised(kind, identity, enough):
    def removal(*names):
        return removal_of(kind, identity, {"state": "started"}, names, watched=("state",))

    names = "mail", "mail : *", f"*:{kind}:{identity[:-1]}*", "Set up", f"*:{kind}:{identity}"
    first = {"role": 0, "task": 3, "key": 4}[enough]
    assert [removal(name).changes for name in names] == [False] * first + [True] * (5 - first)
    assert removal("*").changes == removal("Set up").changes
    advice = ExistingResources(None, ()).advised(removal(), "mail").advice
    assert advice.existing_name == {"role": "mail", "task": "mail : Set up", "key": ""}[enough]
    assert (advice.removable_with is None) == (enough == "key")


@pytest.mark.parametrize(
    ("kind", "identity", "attributes", "claim", "needs_key"),
    [
        ("package", "postfix:amd64", {}, {}, True),
        ("python_package", "requests", {}, {}, True),
        ("path", "/etc/sudoers", {"type": "file"}, {"watched": ("mode",)}, True),
        ("path", "/srv/app", {"type": "directory"}, {}, False),
        ("service", "postfix.service", {"state": "started"}, {"watched": ("state",)}, False),
        ("service", "cron.service", {"state": "started"}, {"watched": ("state",), "handler": True}, True),
        ("service", "cups.service", {"state": "stopped"}, {"watched": ("state",)}, True),
        ("service", "ssh.service", {"state": "started"}, {"watched": ("state",)}, True),
        ("user", "ann", {"uid": 1001}, {"watched": ("shell", "groups:adm")}, False),
        ("user", "ann", {"uid": 1001}, {"watched": ("groups:docker",)}, True),
        ("user", "root", {"uid": 0}, {"watched": ("password",)}, True),
        ("user", "nobody", {"uid": 65534}, {"watched": ("shell",)}, True),
        ("user", "shop", {"uid": 998}, {"arguments": {"system": True}}, False),
        ("group", "sudo", {"gid": 27}, {}, True),
    ],
)
def test_what_a_task_only_uses_or_adjusts_needs_its_key(kind, identity, attributes, claim, needs_key):
    def is_removed(name):
        return removal_of(kind, identity, attributes, [name], **claim).disposition is Disposition.REMOVE

    bare = identity.partition(":")[0]
    assert [is_removed("mail"), is_removed(f"*{bare}*"), is_removed(f"web1:{kind}:*")] == [not needs_key] * 3
    assert is_removed("*") != needs_key
    assert is_removed(f"*:{kind}:{bare}")


@pytest.mark.parametrize("kind", ["ufw_rule", "iptables"])
def test_a_role_does_not_stand_for_its_firewall_rules(kind):
    removals = [removal_of(kind, "allow:80", {}, [name]) for name in ("mail", "Set up", f"*:{kind}:allow:*")]
    assert [removal.changes for removal in removals] == [False, True, True]


def test_destroy_false_outranks_the_name():
    removal = removal_of("path", "/srv/app", {"type": "directory"}, ["mail"], lifecycle={"destroy": False})
    assert removal.disposition is Disposition.FORGET


@pytest.mark.skipif(not shutil.which("dpkg-query"), reason="needs dpkg")
def test_the_files_of_packages_are_recognized(tmp_path):
    class Module:
        find_program = staticmethod(shutil.which)

        def run_command(self, argv):
            done = subprocess.run(argv, capture_output=True, text=True, check=False)
            return done.returncode, done.stdout, done.stderr

    for path, package in (("/etc/debian_version", "base-files"), (str(Path("/bin/ls").resolve()), "coreutils")):
        with pytest.raises(LeftInPlace, match=f"belongs to the package {package}"):
            shipped.check(Module(), {"id": path})
    for path in str(tmp_path), "/etc/debian_versio?", "/etc/profile":
        assert shipped.check(Module(), {"id": path}) is None
    for path, cause in ("/etc/profile", "install script"), (sys.executable, "this Python|the package"):
        with pytest.raises(LeftInPlace, match=cause):
            shipped.check(Module(), {"id": path, "is_inexact": True})


@long
@pytest.mark.parametrize("name", ["**", "", "*:*:*", "localhost:*", "*:path:*", "*:package:*", "/*"])
def test_no_name_stands_for_a_whole_host_or_kind(pyplay, name):
    play(pyplay)
    done = pyplay("plan", "site.yml", f"--prune-existing={name}")
    assert (done.code, "names none" in done.err) == (5, True), done


@long
def test_the_setting_cannot_confirm_everything(pyplay):
    pyplay.write({"ansible.cfg": "[pyplay]\nprune_existing = mail, *\n"})
    play(pyplay)
    done = pyplay("plan", "site.yml", "--prune")
    assert (done.code, "on the command line" in done.err) == (5, True), done


@pytest.mark.full
@long
@pytest.mark.parametrize("words", [("plan", "--prune"), ("plan",), ("destroy", "--check")])
def test_the_one_suggested_command_removes_all_that_is_safe(pyplay, words):
    pyplay.write({"t/table": "theirs\n", "t/adjusted": "x", "ansible.cfg": "[pyplay]\nmax_prune = 2\n"})
    adjusted = {"file": {"path": "{{ playbook_dir }}/t/adjusted", "mode": "0644"}}
    adopt(pyplay, copy("a"), copy("b"), lines("info root"), adjusted)
    play(pyplay)
    [line] = [line for line in pyplay(*words, "site.yml").out.splitlines() if "--prune-existing" in line]
    assert pyplay(*shlex.split(line.partition(": pyplay ")[2]), "--auto-approve").code == 0
    assert files(pyplay) == {"adjusted": "x", "table": "theirs\n"}


@pytest.mark.full
@long
def test_no_command_is_suggested_that_would_lack_a_variable(pyplay):
    adopt(pyplay, copy("a"))
    play(pyplay)
    said = apply(pyplay, "--prune", "-etoken=Zq7canary", code=2)
    assert ("add --prune-existing '*' to `pyplay apply`" in said, "Zq7canary" in said) == (True, False)


@pytest.mark.full
@long
def test_a_default_prune_has_one_line_for_a_role_and_its_option_works_later(pyplay):
    tasks = [copy("a", notify="Reload"), copy("b"), lines("info root")]
    pyplay.write({"roles/mail/tasks/main.yml": json.dumps(tasks), "t/table": "theirs\n"})
    adopt(pyplay, copy("other"), roles=["mail"])
    before = files(pyplay)
    play(pyplay)
    said = apply(pyplay, "--prune", code=2)
    of_role, of_task = sorted(advice(said), key=len, reverse=True)
    assert f"'info root' in {pyplay.root}/t/table" in of_role
    assert "pyplay destroy" not in said.partition("Orphans that still grant access")[0]
    assert (of_role.endswith("(role mail)."), of_task.endswith("(task 'other').")) == (True, True)
    assert files(pyplay) == before
    apply(pyplay)
    apply(pyplay, "--prune-existing=mail", code=2)  # the file of the task remains
    assert (files(pyplay), (pyplay.root / "reloaded").exists()) == ({"other": "x", "table": "theirs\n"}, True)
    assert pyplay("undo", "last", "--auto-approve").code == 0
    assert files(pyplay) == before


@pytest.mark.full
@long
@pytest.mark.parametrize(("task", "options"), [({"no_log": True}, {}), ({}, {"mode": "0600"})])
def test_the_text_of_a_secret_or_private_line_is_not_shown(pyplay, task, options):
    adopt(pyplay, lines("first", "token Zq7canary", **options) | task)
    play(pyplay, lines("first", **options) | task)
    said = apply(pyplay, "--prune", code=2)
    assert (len(advice(said)), "Zq7canary" in said) == (1, False), said


@pytest.mark.full
@long
def test_the_removal_of_a_line_does_not_make_its_neighbours_secret(pyplay):
    private = {"ping": {}, "no_log": True}
    adopt(pyplay, private, lines("one", "two", "three"))
    for texts, removed in ((["one", "two"], "-three"), (["one"], "-two")):
        play(pyplay, private, lines(*texts))
        assert removed in apply(pyplay, "--prune-existing=Table").split()


@pytest.mark.full
@long
def test_a_name_takes_only_orphans_that_are_as_the_last_apply_found_them(pyplay):
    def sites(*names):
        return copy("{{ item }}", loop=names) | {"name": "Sites"}

    adopt(pyplay, sites("stays", "goes", "edited"))
    pyplay.write({"t/edited": "by hand"})
    play(pyplay, sites("stays"))
    assert pyplay("plan", "site.yml", "--prune-existing=Sites", "--prune-existing=Typo", "-op.plan").code == 0
    said = pyplay("show", "p.plan").out
    assert ("was modified" in said, "'Typo' matches no orphan" in said) == (True, True), said
    assert pyplay("apply", "p.plan").code == 2
    assert files(pyplay) == {"stays": "x", "edited": "by hand"}


@pytest.mark.full
@long
def test_the_setting_acts_only_in_a_prune_and_what_it_cannot_take_is_no_work(pyplay):
    pyplay.write({"ansible.cfg": "[pyplay]\nprune_existing = goes, edited\n"})
    adopt(pyplay, copy("goes"), copy("edited"), copy("other"))
    pyplay.write({"t/edited": "by hand"})
    play(pyplay)
    apply(pyplay)
    assert len(files(pyplay)) == 3
    apply(pyplay, "--prune", code=2)
    assert files(pyplay).keys() == {"edited", "other"}
    assert pyplay("plan", "site.yml", "--prune", "--exit-code").code == 0
    apply(pyplay, "--prune", code=2)


@pytest.mark.full
@long
def test_a_left_resource_is_pruned_after_ledger_own(pyplay):
    adopt(pyplay, copy("a", notify="Reload"))
    play(pyplay)
    apply(pyplay, "--prune", code=2)
    assert pyplay("ledger", "own", "*/t/a").code == 0
    apply(pyplay, "--prune")
    assert (files(pyplay), (pyplay.root / "reloaded").exists()) == ({}, True)


def login(password, mode="0644"):
    file = {"dest": "{{ playbook_dir }}/t/login", "content": password, "mode": mode}
    return {"name": "File", "copy": file}, lines(f"password {password}", regexp="^password ")


@pytest.mark.full
@long
@pytest.mark.parametrize("modes", [("0644", "0644"), ("0600", "0600"), ("0644", "0600")])
def test_a_prune_does_not_restore_the_playbooks_own_earlier_values(pyplay, modes):
    play(pyplay, *login("leaked"))
    assert pyplay("site.yml").code == 0
    for password, mode in zip(("leaked", "fresh"), modes, strict=True):
        play(pyplay, *login(password, mode))
        apply(pyplay)
    play(pyplay)
    apply(pyplay, "--prune", code=2)
    assert files(pyplay) == {"login": "fresh", "table": "password fresh\n"}
    assert f"{(pyplay.root / 't/login').stat().st_mode & 0o777:04o}" == modes[1]


@pytest.mark.parametrize(
    ("earlier", "is_restored"),
    [({}, False), ({"claims": ()}, True), ({"attributes": {"content": "first"}}, True), ({"accepted": True}, True)],
    ids=["declared", "no task", "another text", "imported"],
)
def test_neither_does_it_restore_one_that_release_0_9_saved_as_the_original(monkeypatch, earlier, is_restored):
    claim = Claim(stack="s", host="web1", address="s > Web > Login", watched=("content",))
    found = LedgerEntry(key=Key("web1", "path", "/etc/login"), attributes={"content": "leaked"}, claims=(claim,))
    entry = replace(found, attributes={"content": "fresh"}, original=found.attributes, ownership=Ownership.ADOPTED)
    change = ChangeRecord(change=Change.UPDATE, entry=entry, previous=replace(found, **earlier))
    monkeypatch.setattr(probing_existing, "read_runs", lambda _: [RunRecord(name="1", stack="s", operation="apply")])
    removal = own_disposition(entry, [claim], lambda *_: UndoRule(remove=True, restore=True), with_data=False)
    [decided] = probing_existing.without_own_text(SimpleNamespace(changes=lambda _: [change]), [removal])
    assert (removal.changes, decided.changes) == (True, is_restored)


@pytest.mark.full
@long
def test_an_undo_restores_them(pyplay):
    adopt(pyplay, *login("old"))
    play(pyplay, *login("new"))
    apply(pyplay)
    assert pyplay("undo", "last", "--auto-approve").code == 0
    assert files(pyplay) == {"login": "old", "table": "password old\n"}


@pytest.mark.full
@long
@pytest.mark.parametrize("is_imported", [False, True])
def test_what_the_first_apply_overwrote_is_restored_unless_it_is_named(pyplay, is_imported):
    pyplay.write({"t/login": "theirs", "t/table": "password theirs\n", "t/named": "theirs"})
    for password in ("first", "second"):
        play(pyplay, *login(password), copy("named"))
        if is_imported and password == "first":
            assert pyplay("ledger", "import", "site.yml").code == 0
        apply(pyplay)
    play(pyplay)
    apply(pyplay, "--prune-existing=named")
    assert files(pyplay) == {"login": "theirs", "table": "password theirs\n"}


INVENTORY = "[web]\nweb1\n[db]\ndb1\n[all:vars]\nansible_connection=local\n"


@pytest.mark.gate_cases("include")
@long
@pytest.mark.parametrize(
    "task",
    [{"include_tasks": "db.yml"}, {"include_tasks": "{{ 'db' }}.yml"}, {"group_by": {"key": "some"}}],
    ids=["include", "templated include", "group_by"],
)
def test_a_play_of_other_hosts_does_not_protect_an_orphan_under_a_limit(pyplay, task):
    unnamed = {"copy": {"dest": "{{ playbook_dir }}/t/{{ 'cache' }}", "content": ""}}
    pyplay.write({"hosts": INVENTORY, "db.yml": "[]"})
    write(pyplay, {"hosts": "web", "tasks": [copy("a")]})
    apply(pyplay, "-ihosts")
    write(pyplay, {"hosts": "db", "tasks": [task, unnamed], "handlers": [unnamed]}, {"hosts": "web", "tasks": []})
    assert judged(pyplay, "-ihosts", "--limit=web1")["a"].startswith("remove")


@long
@pytest.mark.parametrize("file", ["add.yml", "{{ 'add' }}.yml"])
def test_a_host_that_an_excluded_host_adds_to_a_play_keeps_its_resources(pyplay, file):
    pyplay.write({"hosts": INVENTORY + "[late]\n", "add.yml": "- add_host: {name: web1, groups: late}"})
    plays = {"hosts": "db", "tasks": [{"include_tasks": file}]}, {"hosts": "late", "tasks": [copy("a")]}
    write(pyplay, *plays, {"hosts": "web", "tasks": [{"ping": {}}]})
    apply(pyplay, "-ihosts")
    assert "--limit excludes some hosts" in judged(pyplay, "-ihosts", "--limit=web1")["a"]


@long
@pytest.mark.parametrize("has_regrouped", [False, True])
def test_a_host_that_has_left_its_group_is_pruned_under_a_limit_unless_a_task_may_add_it(pyplay, has_regrouped):
    included = "- add_host: {name: web1, groups: web}" if has_regrouped else "[]"
    pyplay.write({"hosts": INVENTORY, "db.yml": included, "t/a": "x"})
    plays = {"hosts": "db", "tasks": [{"include_tasks": "{{ 'db' }}.yml"}]}, {"hosts": "web", "tasks": [copy("a")]}
    write(pyplay, {"tasks": [{"ping": {}}]}, *plays)
    apply(pyplay, "-ihosts")
    pyplay.write({"hosts": INVENTORY.replace("[web]\nweb1", "web1\n[web]")})
    said = apply(pyplay, "-ihosts", "--limit=web1", "--prune-existing=a")
    assert ("a" in files(pyplay), "--limit excludes some hosts" in said) == (has_regrouped, has_regrouped), said


@pytest.mark.full
@long
def test_destroy_takes_patterns_and_names(pyplay):
    pyplay.write({"t/found": "x", "t/named": "x", "t/adjusted": "x"})
    adjusted = {"file": {"path": "{{ playbook_dir }}/t/adjusted", "mode": "0644"}}
    play(pyplay, *map(copy, ("a1", "a2", "b", "found", "named")), adjusted)
    apply(pyplay)

    def destroy(*words):
        done = pyplay("destroy", "site.yml", "--auto-approve", *words)
        assert done.code == 0, done
        return sorted(files(pyplay))

    assert pyplay("destroy", "site.yml", "--auto-approve", "--only=*/t/z*").code == 1
    assert destroy("--only=*/t/a*") == ["adjusted", "b", "found", "named"]
    assert destroy("--prune-existing=named") == ["adjusted", "found"]
    assert destroy("--force", "--only=localhost:*") == ["adjusted"]


@pytest.mark.full_cases("True")
@long
@pytest.mark.parametrize("is_saved", [False, True])
def test_a_host_that_has_left_the_inventory_is_destroyed_only_by_its_name(pyplay, is_saved):
    pyplay.write({"hosts": INVENTORY})
    write(pyplay, {"tasks": [copy("{{ inventory_hostname }}")]})
    apply(pyplay, "-ihosts")
    pyplay.write({"hosts": INVENTORY.replace("db1\n", "")})
    assert pyplay("destroy", "site.yml", "-ihosts", "--auto-approve", "--limit=db*").code == 1
    if is_saved:
        assert pyplay("plan", "--destroy", "site.yml", "-ihosts", "--limit=db1", "-op.plan").code == 0
    done = pyplay(*("apply p.plan" if is_saved else "destroy site.yml -ihosts --auto-approve --limit=db1").split())
    assert (done.code, list(files(pyplay))) == (0, ["web1"]), done
