"""The commands that dnf5 gets. Debian has no dnf5, so a stand-in answers as the source of dnf5 5.4 says it would."""

import pytest

from pyplay.remote.module_utils.module import call
from pyplay.remote.module_utils.packaging import dnf, dnf5

# foo 2 and mariadb, which provides mysql and sql, are installed. foo 1 and mysql are available.
STAND_IN = r"""#!/bin/sh
FOO='foo|0|2|1|noarch|@System|User' MARIADB='mariadb|0|1|1|noarch|@System|User'
case "$*" in
*repoquery*--installed) echo "$FOO"; echo "$MARIADB" ;;
*repoquery*"--installed foo") echo "$FOO" ;;
*repoquery*"--installed --whatprovides="*sql) echo "$MARIADB" ;;
*repoquery*--installed*) ;;
*repoquery*" foo-1" | *repoquery*" /foo-1.rpm") echo 'foo|0|1|1|noarch|base|None' ;;
*repoquery*" mysql") echo 'mysql|0|1|1|noarch|base|None' ;;
*repoquery*) ;;
*"repo list") printf 'repo id  repo name\nbase     Base\n' ;;
*--assumeno*foo-1*)
    printf 'Downgrading:\n foo noarch 0:1-1 base 1.0 KiB\n'; echo 'Operation aborted by the user.' >&2; exit 1 ;;
*refused) printf 'Installing:\n refused noarch 0:1-1 base 1.0 KiB\n'; echo 'Rpm transaction failed.' >&2; exit 1 ;;
*locked) echo "$*" >>"$0.log"; echo 'Failed to obtain rpm transaction lock.' >&2; exit 1 ;;
*) echo "$*" >>"$0.log" ;;
esac
"""
TABLE = """Package          Arch   Version Repository      Size
Upgrading:
 foo             noarch 0:2.0-1 local        5.9 KiB
   replacing foo noarch 0:1.0-1 <unknown>    4.0   B
Installing group/module packages:
 gcc             x86_64 1:3.0-1 local       15.9 MiB
Installing groups:
 C Development Tools and Libraries
Skipping packages with conflicts:
 bar             noarch 1.0-1   local        5.9 KiB

Transaction Summary:
 Installing:        1 package
"""


class Clock:
    """A clock that advances only while one sleeps."""

    now = 0.0

    def monotonic(self):
        return self.now

    def sleep(self, seconds):
        self.now += seconds


@pytest.fixture
def commands(programs):
    """Return a function that lists the commands other than queries, without the arguments that all have."""
    (programs / "dnf5").write_text(STAND_IN)
    (programs / "dnf5").chmod(0o755)
    (log := programs / "dnf5.log").touch()
    return lambda: log.read_text().replace("--setopt=gpgcheck=1 --setopt=localpkg_gpgcheck=1 ", "").splitlines()


def test_the_table_is_read():
    new, old = dnf5.read_table(TABLE)
    assert list(map(str, new)) == ["foo-2.0-1.noarch", "gcc-1:3.0-1.x86_64"]
    assert list(map(str, old)) == ["foo-1.0-1.noarch"]
    assert old[0].reason == "foo-2.0-1.noarch"


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ({"name": "foo, sql, foo-1, /foo-1.rpm"}, []),
        ({"name": "foo-1", "allow_downgrade": True}, ["-y install foo-1"]),
        ({"name": "foo, mysql", "state": "latest"}, ["-y install mysql", "-y upgrade foo"]),
        ({"name": "foo, mysql", "state": "latest", "update_only": True}, ["-y upgrade foo"]),
        ({"name": "mysql", "state": "absent"}, []),
        ({"name": "foo, sql", "state": "absent"}, ["--setopt=clean_requirements_on_remove=0 -y remove foo mariadb-1-1.noarch"]),
        ({"autoremove": True}, ["--setopt=clean_requirements_on_remove=1 -y autoremove"]),
        ({"name": "a", "nobest": True, "allowerasing": True}, ["--setopt=best=0 -y install --allowerasing a"]),
        ({"name": "*", "state": "latest", "skip_broken": True}, ["--setopt=skip_broken=1 --setopt=skip_unavailable=1 -y upgrade"]),
        ({"name": "*", "state": "latest", "best": True, "security": True, "bugfix": True}, ["--setopt=best=1 -y upgrade --bugfix --security"]),
        ({"name": "a", "download_only": True, "download_dir": "/d"}, ["--setopt=destdir=/d -y install --downloadonly a"]),
        ({"name": "a", "enablerepo": "x", "disablerepo": ["y"]}, ["--disable-repo=y --enable-repo=x -y install a"]),
        ({"name": "a", "exclude": "e", "cacheonly": True}, ["--cacheonly --exclude=e -y install a"]),
        ({"name": "a", "enable_plugin": "p", "releasever": "9"}, ["--releasever=9 --enable-plugin=p -y install a"]),
        ({"name": "a", "update_cache": True}, ["-y --refresh makecache", "-y install a"]),
        ({"name": "a", "disable_excludes": "all"}, ["--setopt=disable_excludes=* -y install a"]),
        ({"name": "a", "install_weak_deps": False, "sslverify": False}, ["--setopt=install_weak_deps=0 --setopt=sslverify=0 -y install a"]),
        ({"name": "http://x/a.rpm", "validate_certs": False, "disable_plugin": "q"}, ["--setopt=sslverify=0 --disable-plugin=q -y install http://x/a.rpm"]),
    ],
    ids=str,
)  # fmt: skip
def test_the_commands(module, commands, options, expected):
    assert not module("dnf5", **options).get("failed")
    assert not module("dnf", use_backend="dnf5", **options).get("failed")
    assert commands() == expected * 2


@pytest.mark.long
@pytest.mark.parametrize(("options", "attempts"), [({}, 31), ({"lock_timeout": 3}, 4)])
def test_how_long_another_package_manager_is_waited_for(load, commands, options, attempts):
    result = call(lambda module: dnf.run(module, Clock()), load("dnf5").OPTIONS, {"name": ["locked"], **options})
    assert result["failed"] is True
    assert len(commands()) == attempts


def test_lists(module, commands):
    assert module("dnf5", list="repos")["results"] == [{"repoid": "base", "state": "enabled"}]
    assert [each["nevra"] for each in module("dnf5", list="foo")["results"]] == ["0:foo-2-1.noarch"]
    assert not commands()


def test_a_failed_transaction_fails_the_task(module, commands):
    result = module("dnf5", name="refused")
    assert (result["failed"], result["msg"]) == (True, "Rpm transaction failed.")
