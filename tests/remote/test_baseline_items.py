"""A host reports its accounts, keys and packages for the baseline."""

import gzip
import hashlib
import os
import subprocess
import time

import pytest

from pyplay.remote.module_utils.access_items import Items, add_accounts, add_keys, key_files_of_accounts
from pyplay.remote.module_utils.core_runs import runs_of
from pyplay.remote.module_utils.package_database import Dpkg, Rpm, UnreadableDatabaseError, has_digest

KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIMv8uK9wdgt89kRxFilrpArPRISy4Vell/LoOZUyhMJk bob"
HASH = "$6$canary$41c9e07b2d"


def write(root, files):
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)


def accounts(root, **files):
    standard = {"passwd": "bob:x:1000:1000::/home/bob:/bin/sh\n", "group": "sudo:x:27:\n", "gshadow": "sudo:*::\n"}
    write(root, standard | {"shadow": f"bob:{HASH}:1:0:9:7:::\n"} | files)
    items = Items()
    add_accounts(items, str(root))
    return items.rows()


@pytest.mark.parametrize(
    ("files", "names"),
    [
        ({"passwd": "bob:x:0:1000::/home/bob:/bin/sh\n"}, {"user:bob:uid"}),
        ({"passwd": "bob::1000:1000::/home/bob:/bin/sh\n"}, {"user:bob:password"}),
        ({"group": "sudo:x:27:bob\n", "gshadow": "sudo:*::bob\n"}, {"member:bob:sudo"}),
        ({"gshadow": "sudo:*::bob\n"}, {"gshadow:sudo"}),
        ({"shadow": "bob:!:2:0:9:7:::\n"}, {"shadow:bob:password"}),
        ({"shadow": f"bob:{HASH}:2:0:9:7:::\n"}, set()),
        ({"shadow": f"bob::1:0:9:7:::\nbob:{HASH}:1:0:9:7:::\n"}, {"shadow:bob:password", "shadow:bob:expires"}),
        ({"shadow": f"bob:{HASH}:1:0:9:7:::\n{HASH}\n"}, {"shadow:(invalid):password", "shadow:(invalid):expires"}),
    ],
)
def test_an_edit_of_an_account_changes_its_own_items_and_sends_no_password(tmp_path, files, names):
    before, after = accounts(tmp_path), accounts(tmp_path, **files)
    assert {name for name in {*before, *after} if before.get(name) != after.get(name)} == names
    assert HASH not in repr(after)


def test_keys_are_found_wherever_sshd_looks_and_a_pipe_does_not_block(tmp_path):
    passwd = f"bob:x:1000:1000::{tmp_path}/bob:/bin/false\neve:x:1001:1001::{tmp_path}/eve:/bin/sh\n"
    configuration = f"AuthorizedKeysFile {tmp_path}/keys/%u\n"
    keys = {"bob/.ssh/authorized_keys2": f'# old\ncommand="a b" {KEY}\n', "keys/eve": "garbage\n", "eve/.ssh/x": ""}
    write(tmp_path, {"passwd": passwd, "ssh/sshd_config.d/a.conf": configuration, **keys})
    os.mkfifo(tmp_path / "eve/.ssh/authorized_keys")
    items = Items()
    add_keys(items, key_files_of_accounts(str(tmp_path)))
    found = {name.removeprefix(f"key:{tmp_path}/").partition(":")[0]: row[1] for name, row in items.rows().items()}
    assert found == {"bob/.ssh/authorized_keys2#SHA256": "bob", "keys/eve#other": "eve"}


def test_dpkg_has_packages_holds_and_the_times_of_rotated_transactions(tmp_path):
    status = (
        "Package: app\nStatus: hold ok installed\nVersion: 2\nConffiles:\n /etc/a b " + "0" * 32 + " obsolete\n\n"
        "Package: gone\nStatus: deinstall ok config-files\nVersion: 1\n\n"
        "Package: lib\nStatus: install ok installed\nVersion: 1\n"
    )
    log = "{0}:00 startup archives unpack\n{0}:01 {1}\n{0}:03 status installed {2}:all 2\n"
    files = {"lib/dpkg/status": status, "lib/dpkg/info/app:all.list": ""}
    files["lib/apt/extended_states"] = "Package: app\nAuto-Installed: 0\n\nPackage: lib\nAuto-Installed: 1\n"
    write(tmp_path, files | {"log/dpkg.log": log.format("2020-02-01 10:00", "upgrade app:all 1 2", "app")})
    rotated = log.format("2020-01-01 10:00", "install lib:all <none> 1", "lib")
    (tmp_path / "log/dpkg.log.2.gz").write_bytes(gzip.compress(rotated.encode()))
    start = time.mktime((2020, 2, 1, 10, 0, 0, 0, 0, -1))
    for name, seconds in ("log/dpkg.log.2.gz", -9), ("log/dpkg.log", 3.25), ("lib/dpkg/info/app:all.list", 1.5):
        os.utime(tmp_path / name, (start + seconds,) * 2)
    dpkg = Dpkg(str(tmp_path))
    packages = {name: (each.versions, each.is_held, each.is_dependency) for name, each in dpkg.packages().items()}
    assert packages == {"app": (["2"], True, False), "lib": (["1"], False, True)}
    assert dpkg.configuration_digests() == [("/etc/a b", "0" * 32)]
    install, upgrade = dpkg.transactions()
    assert (install["names"], install["is_upgrade"], upgrade["is_upgrade"]) == (["lib"], False, True)
    assert [upgrade[name] - start for name in ("began", "scripts_began", "ended")] == [1, 1.5, 3.25]


def test_only_several_calls_of_ansible_core_are_a_run():
    def call(second, command="/usr/bin/python3 AnsiballZ_user.py"):
        message = f"Invoked with name=u{second} password=x"
        return {"__REALTIME_TIMESTAMP": str(second * 10**6), "_CMDLINE": command, "MESSAGE": message}

    own = [call(second, "/usr/bin/python3 -I -S -c x") for second in (200, 201)]
    own += [call(second, None) for second in (202, 203)]
    assert runs_of([call(1), call(30), *own, call(300)]) == [{"began": 1, "ended": 32, "names": ["u1", "u30"]}]


class RpmIn:
    """Runs rpm on the database in `directory`."""

    def __init__(self, directory):
        self.directory = directory

    def run_command(self, words):
        argv = [words[0], "--dbpath", str(self.directory), *words[1:]]
        done = subprocess.run(argv, capture_output=True, text=True, check=False)
        return done.returncode, done.stdout, done.stderr


@pytest.mark.long
@pytest.mark.needs("rpmbuild")
def test_rpm_has_packages_digests_and_transactions(tmp_path):
    path = str(tmp_path / "a.conf")
    spec = (
        "Name: app\nVersion: 2\nRelease: 1\nSummary: a\nLicense: MIT\nBuildArch: noarch\n%description\na\n"
        f"%install\nmkdir -p %{{buildroot}}{tmp_path}; echo on >%{{buildroot}}{path}\n%files\n%config {path}\n"
    )
    write(tmp_path, {"app.spec": spec, "a.conf": "on\n", "file": ""})
    build = ["rpmbuild", "-bb", "--define", f"_topdir {tmp_path}/top", "--dbpath", f"{tmp_path}/db", "app.spec"]
    subprocess.run(build, cwd=tmp_path, check=True, capture_output=True)
    module = RpmIn(tmp_path / "db")
    package = tmp_path / "top/RPMS/noarch/app-2-1.noarch.rpm"
    assert module.run_command(["rpm", "--install", "--justdb", "--nodeps", str(package)])[0] == 0
    rpm, digest = Rpm(module), hashlib.sha256(b"on\n").hexdigest()
    assert {name: each.versions for name, each in rpm.packages().items()} == {"app": ["2-1"]}
    assert rpm.configuration_digests() == rpm.digests({path, str(tmp_path / "file")}) == [(path, digest)]
    assert has_digest(path, digest)
    (transaction,) = rpm.transactions()
    assert transaction["began"] <= rpm.packages()["app"].changed < transaction["ended"]
    with pytest.raises(UnreadableDatabaseError):
        Rpm(RpmIn(tmp_path / "file")).packages()
