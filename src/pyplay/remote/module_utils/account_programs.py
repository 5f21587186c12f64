"""Create, change and remove users and groups with the host's tools: shadow-utils, BusyBox or FreeBSD's pw(8).

The modules `user` and `group` use this file. The parameter `change` describes a change to a user. It is a dictionary
with any of these keys:

- `uid`, `group`, `comment`, `home`, `move_home`, `shell`, `seuser`, `lock`, `login_class`, `inactive`: the new values.
- `groups` and `append`: the supplementary groups that the task lists, and whether the user keeps other groups.
- `add_groups` and `drop_groups`: the groups to join and to leave, for tools that handle one group at a time.
- `have`: the user's current groups.
- `expires`: seconds since 1970, or a negative number for never.
"""

import os
import re
import time

from pyplay.remote.module_utils import accounts, files, replacing

_SECONDS_PER_DAY = 86400
_USER_BUSY = 8  # the exit status of usermod and userdel if the user still has a process
# systemd stops a user's manager 10 seconds after the last logout. Source: UserStopDelaySec in logind.conf(5).
_LOGOUT_SECONDS = 20
_BEYOND_BUSYBOX = ("uid_min", "uid_max", "gid_min", "gid_max", "umask", "seuser", "non_unique")


def choose(module: object) -> "ShadowUtils":
    """Return the implementation for the account tools that this host has."""
    if os.uname().sysname in ("FreeBSD", "DragonFly"):
        return Pw(module)
    prefers_busybox = _is_busybox_system() and not any(map(module.args.get, _BEYOND_BUSYBOX))
    if (prefers_busybox or module.find_program("useradd") is None) and module.find_program("adduser") is not None:
        return BusyBox(module)
    return LibUser(module) if module.args["local"] else ShadowUtils(module)


def _is_busybox_system() -> bool:
    """Whether ansible-core would use BusyBox here, even next to shadow-utils. Their defaults differ."""
    try:
        return bool(re.search(rb'(?m)^ID="?(alpine|buildroot)\b', files.read_bytes("/etc/os-release")))
    except OSError:
        return False


def _wait_for_logout(error_message: str) -> bool:
    """Wait for the exit of the process that usermod or userdel names in `error_message`.

    Only a process that is left over from a login, such as sshd, is waited for. Returns whether the process has exited.
    """
    pid = re.search(r"(\d+)\s*$", error_message)
    deadline = time.monotonic() + _LOGOUT_SECONDS
    while pid and time.monotonic() < deadline:
        try:
            with open("/proc/%s/comm" % pid.group(1), "rb") as file:
                if file.read().strip() not in (b"systemd", b"(sd-pam)", b"sshd", b"sshd-session"):
                    return False
        except OSError:
            time.sleep(0.5)  # give its child processes time to exit, too
            return True
        time.sleep(0.1)
    return False


class ShadowUtils:
    """Manages accounts with useradd, usermod, groupadd and related tools, which nearly every Linux has.

    This is also the base class of the other implementations.
    """

    ages = True  # whether the tools support password aging
    login_classes = False
    lock_prefix = "!"  # what a locked password's hash starts with
    no_password = None  # what to store for a new user without a password, if the tool's own choice will not do
    keeps_lock = False  # whether a locked account stays locked when it gets a new password

    def __init__(self, module: object) -> None:
        """Store the module, and start collecting the programs' output."""
        self.module = module
        self.args = module.args
        self.out, self.err = "", ""
        # An optional function from `pinning.enforcer`. It keeps other users from redirecting the paths that the tools
        # use.
        self.view = None

    def run(self, program: str, *argv: str, **run_options: object) -> None:
        """Run one of the tools. If it fails, fail the module."""
        path = self.module.find_program(program, required=True)
        rc, out, err = self.module.run_command([path] + list(argv), prepare=self.view, **run_options)
        if rc == _USER_BUSY and _wait_for_logout(err):
            rc, out, err = self.module.run_command([path] + list(argv), prepare=self.view, **run_options)
        if rc != 0:
            reason = (err or out).strip() or "%s exited with status %d" % (path, rc)
            self.fail(reason, rc)
        self.out += out
        self.err += err

    def fail(self, reason: str, rc: int = 1) -> None:
        """Fail the module. Only the module `user`, which has the option `uid`, reports `rc`."""
        self.module.fail(reason, name=self.args["name"], **({"rc": rc} if "uid" in self.args else {}))

    def output(self) -> dict:
        """Return what the tools have printed, as keys of a result."""
        return {key: text for key, text in (("stdout", self.out), ("stderr", self.err)) if text}

    def _id_option(self, option: str, letter: str) -> list:
        value = self.args[option]
        return [] if value is None else [letter, str(value)] + (["-o"] if self.args["non_unique"] else [])

    def _range_options(self, min_option: str, max_option: str) -> list:
        argv = []
        for option in (min_option, max_option):
            if self.args[option] is not None:
                argv += ["-K", "%s=%d" % (option.upper(), self.args[option])]
        return argv

    def add_group(self, name: str) -> None:
        """Make a group."""
        system = ["-r"] if self.args["system"] else []
        self.run(
            "groupadd", *self._id_option("gid", "-g") + system + self._range_options("gid_min", "gid_max") + [name]
        )

    def change_group(self, name: str) -> None:
        """Set the group's gid."""
        self.run("groupmod", *self._id_option("gid", "-g") + [name])

    def remove_group(self, name: str) -> None:
        """Remove a group."""
        self.run("groupdel", *(["-f"] if self.args["force"] else []) + [name])

    def add_user(self, name: str, change: dict, own_group: bool) -> None:
        """Create a user. If `own_group` is true, also create a group with the same name."""
        args = self.args
        argv = self._id_option("uid", "-u")
        if "group" in change:
            argv += ["-g", change["group"]]
        elif not own_group:
            argv.append("-N")  # otherwise useradd would try to create a group named after the user, and fail
        if change.get("groups"):
            argv += ["-G", ",".join(sorted(change["groups"]))]
        for key, letter in (("comment", "-c"), ("home", "-d"), ("shell", "-s"), ("seuser", "-Z"), ("inactive", "-f")):
            if key in change:
                argv += [letter, change[key]]
        if "expires" in change:
            argv += ["-e", _date(change["expires"])]
        if args["create_home"]:
            argv.append("-m")
            argv += ["-k", args["skeleton"]] if args["skeleton"] is not None else []
            argv += ["-K", "UMASK=" + args["umask"]] if args["umask"] is not None else []
        else:
            argv.append("-M")
        if args["system"]:
            argv.append("-r")
        self.run("useradd", *argv + self._range_options("uid_min", "uid_max") + [name])

    def change_user(self, name: str, change: dict) -> None:
        """Change a user."""
        argv = self._id_option("uid", "-u") if "uid" in change else []
        if "group" in change:
            argv += ["-g", change["group"]]
        if "groups" in change:
            wanted = change["add_groups"] if change["append"] else change["groups"]
            argv += (["-a"] if change["append"] else []) + ["-G", ",".join(sorted(wanted))]
        if "comment" in change:
            argv += ["-c", change["comment"]]
        if "home" in change:
            argv += ["-d", change["home"]] + (["-m"] if change["move_home"] else [])
        for key, letter in (("shell", "-s"), ("seuser", "-Z"), ("inactive", "-f")):
            if key in change:
                argv += [letter, change[key]]
        if "expires" in change:
            argv += ["-e", _date(change["expires"])]
        if "lock" in change:
            argv.append("-L" if change["lock"] else "-U")
        self.run("usermod", *argv + [name])

    def remove_user(self, name: str) -> None:
        """Remove a user."""
        force = (["-f"] if self.args["force"] else []) + (["-r"] if self.args["remove"] else [])
        self.run("userdel", *force + [name])

    def set_password(self, name: str, hashed: str) -> None:
        """Store a password hash. The hash is passed on stdin, so that it does not appear in the process list."""
        self.run("chpasswd", "-e", stdin="%s:%s\n" % (name, hashed))

    def set_ages(self, name: str, argv: list) -> None:
        """Set the password aging limits. `argv` holds the options for chage."""
        self.run("chage", *argv + [name])


class LibUser(ShadowUtils):
    """Adds accounts with luseradd and lgroupadd, for the module option `local`.

    These tools add an account even if LDAP or NIS has one of the same name. They have few options, so all other work is
    left to shadow-utils, which edits the same files.
    """

    def _can_use(self, program: str, *unsupported_options: str) -> bool:
        """Whether `program` is installed, and the task sets neither `non_unique` nor any of `unsupported_options`."""
        wanted = self.args["non_unique"] or any(self.args[option] is not None for option in unsupported_options)
        return not wanted and self.module.find_program(program) is not None

    def add_group(self, name: str) -> None:
        """Make a group."""
        if self._can_use("lgroupadd", "gid_min", "gid_max"):
            self.run("lgroupadd", *self._id_option("gid", "-g") + (["-r"] if self.args["system"] else []) + [name])
        else:
            super().add_group(name)

    def add_user(self, name: str, change: dict, own_group: bool) -> None:
        """Make a user, then set the options that luseradd lacks."""
        if not self._can_use("luseradd", "uid_min", "uid_max", "umask"):
            super().add_user(name, change, own_group)
            return
        args = self.args
        argv = self._id_option("uid", "-u") + (["-r"] if args["system"] else [])
        for key, letter in (("group", "-g"), ("comment", "-c"), ("home", "-d"), ("shell", "-s")):
            if key in change:
                argv += [letter, change[key]]
        if "group" not in change and not own_group:
            argv.append("-n")
        if not args["create_home"]:
            argv.append("-M")
        elif args["skeleton"] is not None:
            argv += ["-k", args["skeleton"]]
        self.run("luseradd", *argv + [name])
        rest = {key: change[key] for key in ("groups", "seuser", "expires", "inactive") if key in change}
        if rest:
            self.change_user(name, dict(rest, append=False))


class BusyBox(ShadowUtils):
    """Manages accounts with BusyBox's adduser, deluser, addgroup and delgroup.

    If these tools cannot make a change, the files in /etc are edited directly.
    """

    no_password = "*"  # adduser stores "!", with which an sshd without PAM refuses even a key
    keeps_lock = True

    def __init__(self, module: object) -> None:
        """Look for chage, which BusyBox lacks."""
        super().__init__(module)
        self.ages = module.find_program("chage") is not None

    def add_group(self, name: str) -> None:
        """Make a group."""
        self._reject_options("gid_min", "gid_max")
        number = ["-g", str(self.args["gid"])] if self.args["gid"] is not None else []
        self.run("addgroup", *number + (["-S"] if self.args["system"] else []) + [name])

    def change_group(self, name: str) -> None:
        """Set the group's gid."""
        if accounts.find_group(self.args["gid"], local=True) and not self.args["non_unique"]:
            self.fail("the gid %d is in use" % self.args["gid"])
        _edit_passwd_line("/etc/group", name, {2: str(self.args["gid"])})

    def remove_group(self, name: str) -> None:
        """Remove a group."""
        if self.args["force"]:
            self.fail("busybox cannot force the removal of a group")
        self.run("delgroup", name)

    def add_user(self, name: str, change: dict, own_group: bool) -> None:  # noqa: ARG002  # adduser ignores `own_group`
        """Make a user, then put it into its groups."""
        self._reject_options("uid_min", "uid_max", "umask", "seuser")
        args = self.args
        argv = ["-D"]
        for key, letter in (("comment", "-g"), ("home", "-h"), ("shell", "-s"), ("group", "-G")):
            if key in change:
                argv += [letter, change[key]]
        if args["uid"] is not None:
            argv += ["-u", str(args["uid"])]
        if not args["create_home"]:
            argv.append("-H")
        elif args["skeleton"] is not None:
            argv += ["-k", args["skeleton"]]
        if args["system"]:
            argv.append("-S")
        self.run("adduser", *argv + [name])
        for group in sorted(change.get("groups", ())):
            self.run("adduser", name, group)
        if "expires" in change:
            self._set_expiry(name, change["expires"])

    def change_user(self, name: str, change: dict) -> None:
        """Change a user."""
        if "seuser" in change:
            self._reject_options("seuser")
        fields = {"uid": 2, "group": 3, "comment": 4, "home": 5, "shell": 6}
        values = {number: str(change[key]) for key, number in fields.items() if key in change}
        if re.search("[:\n]", "".join(values.values())):
            self.fail("comment, home and shell cannot have a colon or a line break")
        if change.get("move_home") and self.module.find_program("usermod") is None:
            self.fail("busybox cannot move a home directory: install the shadow package")
        for group in sorted(change.get("add_groups", ())):
            self.run("adduser", name, group)
        for group in sorted(change.get("drop_groups", ())):
            self.run("delgroup", name, group)
        if change.get("move_home"):
            self.run("usermod", "-d", change["home"], "-m", name)
        if values:
            _edit_passwd_line("/etc/passwd", name, values)
        if "expires" in change:
            self._set_expiry(name, change["expires"])
        if "lock" in change:
            self.set_password(name, ("!" if change["lock"] else "") + accounts.find_shadow(name).hashed)

    def remove_user(self, name: str) -> None:
        """Remove a user."""
        self.run("deluser", *(["--remove-home"] if self.args["remove"] else []) + [name])

    def _set_expiry(self, name: str, seconds: float) -> None:
        _edit_passwd_line("/etc/shadow", name, {7: "" if seconds < 0 else str(int(seconds // _SECONDS_PER_DAY))})

    def _reject_options(self, *options: str) -> None:
        unsupported = [name for name in options if self.args[name] not in (None, False)]
        if unsupported:
            self.fail("busybox does not support %s: install the shadow package" % ", ".join(unsupported))


class Pw(ShadowUtils):
    """Manages accounts with FreeBSD's pw(8)."""

    ages = False
    login_classes = True
    lock_prefix = "*LOCKED*"

    def add_group(self, name: str) -> None:
        """Make a group."""
        self.run("pw", "groupadd", name, *self._id_option("gid", "-g"))

    def change_group(self, name: str) -> None:
        """Set the group's gid."""
        self.run("pw", "groupmod", name, *self._id_option("gid", "-g"))

    def remove_group(self, name: str) -> None:
        """Remove a group."""
        self.run("pw", "groupdel", name)

    def add_user(self, name: str, change: dict, own_group: bool) -> None:  # noqa: ARG002  # pw ignores `own_group`
        """Make a user."""
        args = self.args
        argv = ["-n", name] + self._id_option("uid", "-u") + self._user_options(change)
        if args["create_home"]:
            argv.append("-m")
            argv += ["-k", args["skeleton"]] if args["skeleton"] is not None else []
            argv += ["-M", "%04o" % (0o777 & ~int(args["umask"], 8))] if args["umask"] is not None else []
        self.run("pw", "useradd", *argv)

    def change_user(self, name: str, change: dict) -> None:
        """Change a user."""
        argv = (self._id_option("uid", "-u") if "uid" in change else []) + self._user_options(change)
        if argv:
            self.run("pw", "usermod", "-n", name, *argv + (["-m"] if change.get("move_home") else []))
        if "lock" in change:
            self.run("pw", "lock" if change["lock"] else "unlock", name)

    def _user_options(self, change: dict) -> list:
        argv = []
        keys = (("comment", "-c"), ("home", "-d"), ("group", "-g"), ("shell", "-s"), ("login_class", "-L"))
        for key, letter in keys:
            if key in change:
                argv += [letter, change[key]]
        if "groups" in change:
            wanted = set(change["groups"]) | (set(change["have"]) if change["append"] else set())
            argv += ["-G", ",".join(sorted(wanted))]
        if "expires" in change:
            argv += ["-e", "0" if change["expires"] < 0 else str(int(change["expires"]))]
        return argv

    def remove_user(self, name: str) -> None:
        """Remove a user."""
        self.run("pw", "userdel", "-n", name, *(["-r"] if self.args["remove"] else []))

    def set_password(self, name: str, hashed: str) -> None:
        """Store a password hash. The hash is passed on stdin, so that it does not appear in the process list."""
        self.run("pw", "usermod", "-n", name, "-H", "0", stdin=hashed + "\n")


def _date(seconds: float) -> str:
    """Format an expiry time for `useradd -e`. A negative time means never, and gives ""."""
    return "" if seconds < 0 else time.strftime("%Y-%m-%d", time.gmtime(seconds))


def _edit_passwd_line(path: str, name: str, fields: dict) -> None:
    """Edit the line for the account `name` in a file such as /etc/passwd.

    `fields` maps field numbers, counted from 0, to their new text.
    """
    original = replacing.Original(path)
    lines = original.text().splitlines()
    for index, line in enumerate(lines):
        if re.match(re.escape(name) + ":", line):
            row = line.split(":")
            for number, text in fields.items():
                row[number] = text
            lines[index] = ":".join(row)
    data = ("\n".join(lines) + "\n").encode("utf-8", "surrogateescape")
    replacing.replace_content(path, data, original=original)
