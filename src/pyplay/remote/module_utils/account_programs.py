"""The programs that make, change and remove users and groups: shadow-utils, busybox (Alpine), pw(8) (FreeBSD).

A change is a mapping with any of uid, group, groups (the whole set), add_groups and drop_groups (the difference, for
programs that take one at a time), append, comment, home, move_home, shell, seuser, expires (seconds, negative: never),
lock, login_class.
"""

import os
import re
import time

from pyplay.remote.module_utils import files

_SECONDS_PER_DAY = 86400
_USER_BUSY = 8  # exit status of usermod and userdel
_LOGOUT_SECONDS = 20  # systemd stops a user's manager 10 s after the last logout: logind.conf(5), UserStopDelaySec


def choose(module: object) -> "ShadowUtils":
    """Return the programs that this host has."""
    if os.uname().sysname in ("FreeBSD", "DragonFly"):
        return Pw(module)
    if module.find_program("useradd") is None and module.find_program("adduser") is not None:
        return BusyBox(module)
    return LibUser(module) if module.args["local"] else ShadowUtils(module)


def _wait_for_logout(complaint: str) -> bool:
    """Wait for the process named in `complaint` to exit, if it is left from a login; return whether it did."""
    pid = re.search(r"(\d+)\s*$", complaint)
    deadline = time.monotonic() + _LOGOUT_SECONDS
    while pid and time.monotonic() < deadline:
        try:
            with open("/proc/%s/comm" % pid.group(1), "rb") as file:
                if file.read().strip() not in (b"systemd", b"(sd-pam)", b"sshd", b"sshd-session"):
                    return False
        except OSError:
            time.sleep(0.5)  # its helpers follow it
            return True
        time.sleep(0.1)
    return False


class ShadowUtils:
    """useradd, usermod, groupadd and so on, of nearly every Linux."""

    ages = True  # can set the ages of passwords
    login_classes = False

    def __init__(self, module: object) -> None:
        """Store the module, and start collecting the programs' output."""
        self.module = module
        self.args = module.args
        self.out, self.err = "", ""
        self.view = None  # see `pinning.enforcer`

    def run(self, program: str, *words: str, **how: object) -> None:
        """Run a program that makes a change; fail if it does."""
        path = self.module.find_program(program, required=True)
        rc, out, err = self.module.run_command([path] + list(words), prepare=self.view, **how)
        if rc == _USER_BUSY and _wait_for_logout(err):
            rc, out, err = self.module.run_command([path] + list(words), prepare=self.view, **how)
        if rc != 0:
            reason = (err or out).strip() or "%s exited with status %d" % (path, rc)
            self.module.fail(reason, name=self.args["name"], **self._status(rc))
        self.out += out
        self.err += err

    def _status(self, rc: int) -> dict:
        return {"rc": rc} if "uid" in self.args else {}

    def _number(self, option: str, letter: str) -> list:
        value = self.args[option]
        return [] if value is None else [letter, str(value)] + (["-o"] if self.args["non_unique"] else [])

    def _range(self, least: str, most: str) -> list:
        words = []
        for option in (least, most):
            if self.args[option] is not None:
                words += ["-K", "%s=%d" % (option.upper(), self.args[option])]
        return words

    def add_group(self, name: str) -> None:
        """Make a group."""
        system = ["-r"] if self.args["system"] else []
        self.run("groupadd", *self._number("gid", "-g") + system + self._range("gid_min", "gid_max") + [name])

    def change_group(self, name: str) -> None:
        """Set the group's gid."""
        self.run("groupmod", *self._number("gid", "-g") + [name])

    def remove_group(self, name: str) -> None:
        """Remove a group."""
        self.run("groupdel", *(["-f"] if self.args["force"] else []) + [name])

    def add_user(self, name: str, change: dict, own_group: bool) -> None:
        """Make a user; `own_group` is true where a group of its name is to be made with it."""
        args = self.args
        words = self._number("uid", "-u")
        if "group" in change:
            words += ["-g", change["group"]]
        elif not own_group:
            words.append("-N")  # useradd would fail to make a group of the user's name
        if change.get("groups"):
            words += ["-G", ",".join(sorted(change["groups"]))]
        for key, letter in (("comment", "-c"), ("home", "-d"), ("shell", "-s"), ("seuser", "-Z")):
            if key in change:
                words += [letter, change[key]]
        if "expires" in change:
            words += ["-e", _date(change["expires"])]
        if args["create_home"]:
            words.append("-m")
            words += ["-k", args["skeleton"]] if args["skeleton"] is not None else []
            words += ["-K", "UMASK=" + args["umask"]] if args["umask"] is not None else []
        else:
            words.append("-M")
        if args["system"]:
            words.append("-r")
        self.run("useradd", *words + self._range("uid_min", "uid_max") + [name])

    def change_user(self, name: str, change: dict) -> None:
        """Change a user."""
        words = self._number("uid", "-u") if "uid" in change else []
        if "group" in change:
            words += ["-g", change["group"]]
        if "groups" in change:
            wanted = change["add_groups"] if change["append"] else change["groups"]
            words += (["-a"] if change["append"] else []) + ["-G", ",".join(sorted(wanted))]
        if "comment" in change:
            words += ["-c", change["comment"]]
        if "home" in change:
            words += ["-d", change["home"]] + (["-m"] if change["move_home"] else [])
        for key, letter in (("shell", "-s"), ("seuser", "-Z")):
            if key in change:
                words += [letter, change[key]]
        if "expires" in change:
            words += ["-e", _date(change["expires"])]
        if "lock" in change:
            words.append("-L" if change["lock"] else "-U")
        self.run("usermod", *words + [name])

    def remove_user(self, name: str) -> None:
        """Remove a user."""
        force = (["-f"] if self.args["force"] else []) + (["-r"] if self.args["remove"] else [])
        self.run("userdel", *force + [name])

    def set_password(self, name: str, hashed: str) -> None:
        """Store a password's hash; it goes through stdin, so that no process list shows it."""
        self.run("chpasswd", "-e", stdin="%s:%s\n" % (name, hashed))

    def set_ages(self, name: str, words: list) -> None:
        """Set password aging, given as arguments for chage."""
        self.run("chage", *words + [name])


class LibUser(ShadowUtils):
    """For `local`: luseradd and lgroupadd, which add a name even if a directory has it too.

    They have few options. All else is left to shadow-utils, which changes the same files.
    """

    def _suffices(self, program: str, *lacking: str) -> bool:
        wanted = self.args["non_unique"] or any(self.args[option] is not None for option in lacking)
        return not wanted and self.module.find_program(program) is not None

    def add_group(self, name: str) -> None:
        """Make a group."""
        if self._suffices("lgroupadd", "gid_min", "gid_max"):
            self.run("lgroupadd", *self._number("gid", "-g") + (["-r"] if self.args["system"] else []) + [name])
        else:
            super().add_group(name)

    def add_user(self, name: str, change: dict, own_group: bool) -> None:
        """Make a user, then set the options that luseradd lacks."""
        if not self._suffices("luseradd", "uid_min", "uid_max", "umask"):
            super().add_user(name, change, own_group)
            return
        args = self.args
        words = self._number("uid", "-u") + (["-r"] if args["system"] else [])
        for key, letter in (("group", "-g"), ("comment", "-c"), ("home", "-d"), ("shell", "-s")):
            if key in change:
                words += [letter, change[key]]
        if "group" not in change and not own_group:
            words.append("-n")
        if not args["create_home"]:
            words.append("-M")
        elif args["skeleton"] is not None:
            words += ["-k", args["skeleton"]]
        self.run("luseradd", *words + [name])
        rest = {key: change[key] for key in ("groups", "seuser", "expires") if key in change}
        if rest:
            self.change_user(name, dict(rest, append=False))


class BusyBox(ShadowUtils):
    """busybox's adduser, deluser, addgroup and delgroup. What they cannot change is written to the files."""

    ages = False

    def add_group(self, name: str) -> None:
        """Make a group."""
        self._refuse("gid_min", "gid_max", "non_unique")
        number = ["-g", str(self.args["gid"])] if self.args["gid"] is not None else []
        self.run("addgroup", *number + (["-S"] if self.args["system"] else []) + [name])

    def change_group(self, name: str) -> None:
        """Set the group's gid."""
        _edit("/etc/group", name, {2: str(self.args["gid"])})

    def remove_group(self, name: str) -> None:
        """Remove a group."""
        self.run("delgroup", name)

    def add_user(self, name: str, change: dict, own_group: bool) -> None:  # noqa: ARG002  # adduser decides itself
        """Make a user, then put it into its groups."""
        self._refuse("uid_min", "uid_max", "non_unique", "seuser")
        args = self.args
        words = ["-D"]
        for key, letter in (("comment", "-g"), ("home", "-h"), ("shell", "-s"), ("group", "-G")):
            if key in change:
                words += [letter, change[key]]
        if args["uid"] is not None:
            words += ["-u", str(args["uid"])]
        if not args["create_home"]:
            words.append("-H")
        elif args["skeleton"] is not None:
            words += ["-k", args["skeleton"]]
        if args["system"]:
            words.append("-S")
        self.run("adduser", *words + [name])
        for group in sorted(change.get("groups", ())):
            self.run("adduser", name, group)
        if "expires" in change:
            self._set_expiry(name, change["expires"])

    def change_user(self, name: str, change: dict) -> None:
        """Change a user."""
        if "seuser" in change:
            self._refuse("seuser")
        fields = {"uid": 2, "group": 3, "comment": 4, "home": 5, "shell": 6}
        values = {number: str(change[key]) for key, number in fields.items() if key in change}
        if change.get("move_home") and "home" in change:
            self.module.fail("busybox cannot move a home directory: install the shadow package")
        if values:
            _edit("/etc/passwd", name, values)
        for group in sorted(change.get("add_groups", ())):
            self.run("adduser", name, group)
        for group in sorted(change.get("drop_groups", ())):
            self.run("deluser", name, group)
        if "expires" in change:
            self._set_expiry(name, change["expires"])
        if "lock" in change:
            self.run("passwd", "-l" if change["lock"] else "-u", name)

    def remove_user(self, name: str) -> None:
        """Remove a user."""
        self.run("deluser", *(["--remove-home"] if self.args["remove"] else []) + [name])

    def _set_expiry(self, name: str, seconds: float) -> None:
        _edit("/etc/shadow", name, {7: "" if seconds < 0 else str(int(seconds // _SECONDS_PER_DAY))})

    def _refuse(self, *options: str) -> None:
        unsupported = [name for name in options if self.args[name] not in (None, False)]
        if unsupported:
            self.module.fail("busybox does not support %s: install the shadow package" % ", ".join(unsupported))


class Pw(ShadowUtils):
    """pw(8) of FreeBSD."""

    ages = False
    login_classes = True

    def add_group(self, name: str) -> None:
        """Make a group."""
        self.run("pw", "groupadd", name, *self._number("gid", "-g"))

    def change_group(self, name: str) -> None:
        """Set the group's gid."""
        self.run("pw", "groupmod", name, *self._number("gid", "-g"))

    def remove_group(self, name: str) -> None:
        """Remove a group."""
        self.run("pw", "groupdel", name)

    def add_user(self, name: str, change: dict, own_group: bool) -> None:  # noqa: ARG002  # pw decides itself
        """Make a user."""
        args = self.args
        words = ["-n", name] + self._number("uid", "-u") + self._words(change)
        if args["create_home"]:
            words.append("-m")
            words += ["-k", args["skeleton"]] if args["skeleton"] is not None else []
            words += ["-M", "%04o" % (0o777 & ~int(args["umask"], 8))] if args["umask"] is not None else []
        self.run("pw", "useradd", *words)

    def change_user(self, name: str, change: dict) -> None:
        """Change a user."""
        words = (self._number("uid", "-u") if "uid" in change else []) + self._words(change)
        if words:
            self.run("pw", "usermod", "-n", name, *words + (["-m"] if change.get("move_home") else []))
        if "lock" in change:
            self.run("pw", "lock" if change["lock"] else "unlock", name)

    def _words(self, change: dict) -> list:
        words = []
        keys = (("comment", "-c"), ("home", "-d"), ("group", "-g"), ("shell", "-s"), ("login_class", "-L"))
        for key, letter in keys:
            if key in change:
                words += [letter, change[key]]
        if "groups" in change:
            wanted = set(change["groups"]) | (set(change["have"]) if change["append"] else set())
            words += ["-G", ",".join(sorted(wanted))]
        if "expires" in change:
            words += ["-e", "0" if change["expires"] < 0 else str(int(change["expires"]))]
        return words

    def remove_user(self, name: str) -> None:
        """Remove a user."""
        self.run("pw", "userdel", "-n", name, *(["-r"] if self.args["remove"] else []))

    def set_password(self, name: str, hashed: str) -> None:
        """Store a password's hash; it goes through stdin, so that no process list shows it."""
        self.run("pw", "usermod", "-n", name, "-H", "0", stdin=hashed + "\n")


def _date(seconds: float) -> str:
    """Return the date for useradd -e, empty for never."""
    return "" if seconds < 0 else time.strftime("%Y-%m-%d", time.gmtime(seconds))


def _edit(path: str, name: str, fields: dict) -> None:
    """Replace `fields` ({index from 0: text}) in the line for `name` of a passwd-format file."""
    original = files.Original(path)
    lines = original.text().splitlines()
    for index, line in enumerate(lines):
        if re.match(re.escape(name) + ":", line):
            row = line.split(":")
            for number, text in fields.items():
                row[number] = text
            lines[index] = ":".join(row)
    data = ("\n".join(lines) + "\n").encode("utf-8", "surrogateescape")
    files.replace_content(path, data, original=original)
