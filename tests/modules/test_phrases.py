"""Each phrase that playbooks test starts the message of the failure that it stands for."""

import os
import re
import shutil
import socket
import subprocess

import pytest
from web import plain_web

from pyplay.remote.module_utils import phrases

FILES = "mkdir -p bin full/x; echo x > f; tar cf a.tar f"
CLONE = (
    "git init -q r; cp f r; git -C r add f; git -C r -c user.name=n -c user.email=n@n commit -qm 1; git clone -q r c"
)
CHECKOUT = {"repo": "@/r", "dest": "@/c"}
UNPACK = {"dest": "@", "remote_src": True}
MOUNT = {"src": "/dev/none", "fstype": "ext4", "fstab": "@/fstab"}


def program(name, script):
    """Return the commands that put a stand-in for a program that would change this machine in PATH."""
    return f"printf '#!/bin/sh\\n%s\\n' '{script}' > bin/{name}; chmod +x bin/{name}"


def systemctl(state):
    return program(
        "systemctl",
        f'[ $1 = show ] && echo LoadState={state} && echo ActiveState=inactive || {{ echo "Job failed" >&2; exit 1; }}',
    )


def apt_get(error):
    return program("apt-get", f'echo "E: {error}" >&2; exit 100')


def dnf(script):
    return program("dnf5", script)


UPDATE = {"update_cache": True, "update_cache_retries": 1, "lock_timeout": 0}
# phrase, module, options, the start of the message, commands to prepare with
ROWS = [
    ("NO_SERVICE", "systemd_service", {"name": "ntpd", "state": "stopped"}, "Could not find the requested service ntpd: host", systemctl("not-found")),
    ("NO_SERVICE", "sysvinit", {"name": "never-there", "state": "stopped"}, "Could not find the requested service never-there:", ""),
    ("SERVICE_FAILED", "systemd_service", {"name": "ntpd", "state": "started"}, "Unable to start service ntpd: Job failed", systemctl("loaded")),
    ("NO_PACKAGE", "apt", {"name": "never-there", "check": True}, "No package matching 'never-there' is available", ""),
    ("NO_PACKAGES", "apt", {"name": "never-there*", "check": True}, "No package(s) matching 'never-there*' available", ""),
    ("NO_CANDIDATE", "apt", {"name": "dpkg=0.0.1", "check": True}, "no available installation candidate for dpkg=0.0.1", ""),
    ("APT_LOCKED", "apt", UPDATE, "Failed to lock apt for exclusive operation: E: Could not get lock /var/lib/dpkg/lock", apt_get("Could not get lock /var/lib/dpkg/lock")),
    ("APT_UPDATE_FAILED", "apt", UPDATE, "Failed to update apt cache: E: Failed to fetch", apt_get("Failed to fetch")),
    ("NO_SELECTION", "dpkg_selections", {"name": "never-there", "selection": "install"}, "Failed to find package 'never-there' to perform selection 'install'.$", ""),
    ("DNF_NO_PACKAGE", "dnf5", {"name": "p"}, "Failed to install some of the specified packages", dnf('echo "No match for argument: p"; exit 1')),
    ("DNF_UNSOLVED", "dnf5", {"name": "p"}, "Depsolve Error occurred: Problem", dnf("echo Failed to resolve the transaction: Problem >&2; exit 1")),
    ("DNF_SIGNATURE", "dnf5", {"name": "p"}, "Failed to validate GPG signature for p:", dnf(r'echo OpenPGP check for package \"p\" from r has failed: no >&2; exit 1')),
    ("DNF_CHECK_MODE", "dnf5", {"name": "p", "check": True}, "Check mode: No changes made, but would have if not in check mode$", dnf('echo Installing:; echo " p noarch 1-1 base 1.0 KiB"')),
    ("SYSTEM_CRONTAB", "cron", {"cron_file": "/etc/crontab", "name": "n", "job": "j", "user": "root", "check": True}, "Will not manage /etc/crontab", ""),
    ("NOT_A_FILE", "file", {"path": "@/no", "mode": "0700"}, "file (@/no) is absent, cannot continue", ""),
    ("NOT_A_FILE", "file", {"path": "@/full", "state": "file"}, "file (@/full) is directory, cannot continue", ""),
    ("NOT_CONVERTED", "file", {"path": "@/f", "src": "@/a.tar", "state": "link"}, "refusing to convert from file to symlink for @/f", ""),
    ("NOT_EMPTY", "file", {"path": "@/full", "src": "@/f", "state": "link", "force": True}, "the directory @/full is not empty, refusing to convert it", ""),
    ("NO_LINK_TARGET", "file", {"path": "@/l", "src": "@/no", "state": "link"}, "src file does not exist", ""),
    ("NO_OWNER", "file", {"path": "@/f", "owner": "never-there"}, "chown failed: failed to look up user never-there", ""),
    ("NO_FILE_GROUP", "file", {"path": "@/f", "group": "never-there"}, "chgrp failed: failed to look up group never-there", ""),
    ("NO_SOURCE", "copy", {"src": "@/no", **UNPACK}, "Source @/no not found", ""),
    ("NO_DIRECTORY", "copy", {"content": "x", "dest": "@/no/f"}, "Destination directory @/no does not exist", ""),
    ("NO_PATH", "blockinfile", {"path": "@/no", "block": "x"}, "Path @/no does not exist !", ""),
    ("NO_PATH", "replace", {"path": "@/no", "regexp": "x"}, "Path @/no does not exist !", ""),
    ("NO_DESTINATION", "lineinfile", {"path": "@/no", "line": "x"}, "Destination @/no does not exist !", ""),
    ("IS_DIRECTORY", "blockinfile", {"path": "@/full", "block": "x"}, "Path @/full is a directory !", ""),
    ("FILE_CREATED", "blockinfile", {"path": "@/no", "block": "x", "create": True}, "File created$", ""),
    ("BLOCK_INSERTED", "blockinfile", {"path": "@/f", "block": "x", "marker": "{mark}"}, "Block inserted$", "printf '%s\\n' BEGIN x y END > f"),
    ("BLOCK_REMOVED", "blockinfile", {"path": "@/f", "marker": "{mark}"}, "Block removed$", "printf '%s\\n' BEGIN x END > f"),
    ("ATTRIBUTES_CHANGED", "lineinfile", {"path": "@/f", "line": "x", "mode": "0700"}, "ownership, perms or SE linux context changed$", ""),
    ("NO_HANDLER", "unarchive", {"src": "@/f", **UNPACK}, 'Failed to find handler for "@/f".', ""),
    ("NO_ARCHIVE", "unarchive", {"src": "@/no", **UNPACK}, "Source '@/no' does not exist", ""),
    ("NO_UNPACK_DIRECTORY", "unarchive", {**UNPACK, "src": "@/a.tar", "dest": "@/no"}, "dest '@/no' must be an existing dir", ""),
    ("ARCHIVE_DOWNLOAD_FAILED", "unarchive", {"src": "WEB/missing", **UNPACK}, "Failure downloading WEB/missing, HTTP Error 404: Not Found", ""),
    ("LOCAL_MODIFICATIONS", "git", CHECKOUT, "Local modifications exist in the destination: @/c (force=no).", CLONE + "; echo y > c/f"),
    ("CHECKOUT_FAILED", "git", {**CHECKOUT, "version": "never"}, "Failed to checkout never", CLONE),
    ("FETCH_FAILED", "git", {**CHECKOUT, "refspec": "never"}, "Failed to download remote objects and refs:", CLONE),
    ("NON_ZERO", "command", {"cmd": "false"}, "The command exited with a non-zero return code.", ""),
    ("NOT_STARTED", "command", {"cmd": "never-there"}, "Error executing command.", ""),
    ("NO_WORKING_DIRECTORY", "command", {"cmd": "true", "chdir": "@/no"}, "Unable to change directory before execution.", ""),
    ("NOT_RUN", "command", {"cmd": "true", "creates": "@/f"}, "Did not run command since '@/f' exists$", ""),
    ("NOT_RUN", "shell", {"cmd": "true", "removes": "@/no", "check": True}, "Would not run command since '@/no' does not exist$", ""),
    ("NO_PROGRAM", "pip", {"name": "p", "virtualenv": "@/v", "virtualenv_command": "never-there"}, 'Failed to find required executable "never-there"', ""),
    ("WRONG_STATUS", "uri", {"url": "WEB/missing"}, "Status code was 404 and not [200]: HTTP Error 404: Not Found", ""),
    ("REQUEST_FAILED", "uri", {"url": "CLOSED"}, "Status code was -1 and not [200]: Request failed: <urlopen error [Errno", ""),
    ("REQUEST_FAILED", "get_url", {"url": "WEB/missing", "dest": "@/g"}, "Request failed", ""),
    ("CONNECTION_FAILED", "get_url", {"url": "SILENT", "dest": "@/g", "timeout": 1}, "Connection failure: timed out", ""),
    ("DOWNLOADED", "get_url", {"url": "WEB/list", "dest": "@/g"}, "OK (9 bytes)$", ""),
    ("ALREADY_DOWNLOADED", "get_url", {"url": "CLOSED", "dest": "@/g", "checksum": "md5:d41d8cd98f00b204e9800998ecf8427e"}, "file already exists$", ": > g"),
    ("NOT_MODIFIED", "get_url", {"url": "WEB/same", "dest": "@/f"}, "HTTP Error 304: Not Modified$", ""),
    ("WRONG_CHECKSUM", "get_url", {"url": "WEB/list", "dest": "@/g", "checksum": "sha1:00"}, "The checksum for WEB/list did not match 00; it was", ""),
    ("NO_KEY", "getent", {"database": "passwd", "key": "never-there"}, "One or more supplied key could not be found in the database.", ""),
    ("NO_KEY", "getent", {"database": "passwd", "key": "never-there", "fail_key": False}, "One or more supplied key could not be found in the database.$", ""),
    ("NO_DATABASE", "getent", {"database": "never-there"}, "Missing arguments, or database unknown.", ""),
    ("NO_GROUP", "user", {"name": "root", "groups": "never-there", "check": True}, "Group never-there does not exist", ""),
    ("MOUNT_FAILED", "mount", {"path": "@/m", "state": "mounted", **MOUNT}, "Error mounting @/m: no device", program("mount", "echo no device >&2; exit 32")),
    ("UNMOUNT_FAILED", "mount", {"path": "/proc", "state": "unmounted", **MOUNT}, "Error unmounting /proc: busy", program("umount", "echo busy >&2; exit 32")),
    ("RELOAD_FAILED", "sysctl", {"name": "a.b", "value": "1", "sysctl_file": "@/conf"}, "Failed to reload sysctl: denied", program("sysctl", "echo denied >&2; exit 1")),
]  # fmt: skip
NEEDS = {"apt": "apt-cache", "dpkg_selections": "dpkg", "git": "git", "getent": "getent"}


@pytest.fixture(scope="module")
def addresses():
    """Yield the addresses of a web server, of a port that refuses, and of one that never answers."""
    with plain_web() as web, socket.socket() as closed, socket.create_server(("127.0.0.1", 0)) as silent:
        closed.bind(("127.0.0.1", 0))
        ports = {"CLOSED": closed, "SILENT": silent}
        yield {"WEB": web} | {name: f"http://127.0.0.1:{each.getsockname()[1]}/" for name, each in ports.items()}


def test_every_phrase_has_a_row():
    assert {row[0] for row in ROWS} == {name for name in vars(phrases) if name.isupper()}


@pytest.mark.parametrize("row", ROWS, ids=lambda row: f"{row[0]} {row[1]}")
def test_the_message_starts_with_the_phrase(request, addresses, tmp_path, monkeypatch, row):
    """A `$` after the expected words says that they are the whole message."""
    _, name, options, start, prepare = row
    if not shutil.which(NEEDS.get(name, "sh")):
        pytest.skip(f"needs {NEEDS[name]}")
    places = {"@": str(tmp_path), **addresses}

    def filled(value):
        return re.sub("|".join(places), lambda match: places[match[0]], value) if isinstance(value, str) else value

    subprocess.run(["sh", "-ec", f"{FILES}\n{prepare}"], cwd=tmp_path, check=True)
    monkeypatch.setenv("PATH", f"{tmp_path}/bin:{os.environ['PATH']}")
    module = request.getfixturevalue("private_module" if name == "mount" else "module")
    result = module(name, **{key: filled(value) for key, value in options.items()})
    assert f"{result['msg']}$".startswith(filled(start))
