"""Create, change and remove users."""

import os
import re
import shutil
import stat
import tempfile

from pyplay.remote.module_utils import (
    account_programs,
    accounts,
    check_mode_predictions,
    copies,
    directories,
    file_attributes,
    files,
    kept_files,
    labels,
    parents,
    phrases,
    pinning,
    replacing,
)

TRAITS = {
    "touches": {"writes": ("home",), "resource": "user", "database": "accounts"},
    "named_by": ("user", "name", "user"),
}
OPTIONS = {
    "options": {
        "name": {"type": "str", "required": True, "aliases": ["user"], "doc": "The user."},
        "state": {
            "type": "str",
            "default": "present",
            "choices": ["absent", "present"],
            "doc": "Whether the user should exist.",
        },
        "uid": {"type": "int", "doc": "The numeric id."},
        "non_unique": {"type": "bool", "default": False, "doc": "Allow a duplicate uid."},
        "comment": {"type": "str", "doc": "Full name or description."},
        "group": {"type": "str", "doc": "Primary group, by name or number."},
        "groups": {
            "type": "list",
            "elements": "str",
            "nullable": True,
            "doc": "Supplementary groups; an empty list removes the user from all of them.",
        },
        "append": {"type": "bool", "default": False, "doc": "Add the user to `groups` and keep other memberships."},
        "home": {"type": "path", "doc": "Home directory."},
        "create_home": {
            "type": "bool",
            "default": True,
            "aliases": ["createhome"],
            "doc": "Create the home directory if it is missing.",
        },
        "move_home": {"type": "bool", "default": False, "doc": "Move the old home directory to a new `home`."},
        "skeleton": {"type": "str", "doc": "Directory to copy into a new home."},
        "umask": {"type": "str", "doc": "umask for the home directory of a new user."},
        "shell": {"type": "path", "doc": "Login shell."},
        "system": {"type": "bool", "default": False, "doc": "Create a new user as a system account."},
        "password": {"type": "str", "no_log": True, "doc": "The password hash, in crypt(3) format."},
        "update_password": {
            "type": "str",
            "default": "always",
            "choices": ["always", "on_create"],
            "doc": "Set the password whenever it differs, or only for new users.",
        },
        "password_lock": {"type": "bool", "doc": "Lock or unlock the password."},
        "password_expire_max": {"type": "int", "doc": "Days after which the password must be changed."},
        "password_expire_min": {"type": "int", "doc": "Minimum days between password changes."},
        "password_expire_warn": {"type": "int", "doc": "Days of warning before the password expires."},
        "password_expire_account_disable": {
            "type": "int",
            "doc": "Days from password expiry until the account is disabled.",
        },
        "expires": {"type": "float", "doc": "When the account expires, in seconds since 1970; negative for never."},
        "local": {
            "type": "bool",
            "default": False,
            "nullable": True,
            "doc": "Use only the files in /etc, not directory services.",
        },
        "force": {
            "type": "bool",
            "default": False,
            "doc": "Remove the user even if they are logged in; with `generate_ssh_key`, replace an existing key.",
        },
        "remove": {
            "type": "bool",
            "default": False,
            "doc": "With state=absent, also remove the home directory and mail spool.",
        },
        "generate_ssh_key": {
            "type": "bool",
            "default": False,
            "nullable": True,
            "doc": "Generate an SSH key if there is none.",
        },
        "ssh_key_type": {"type": "str", "default": "rsa", "doc": "The SSH key's type."},
        "ssh_key_bits": {"type": "int", "default": 0, "doc": "The SSH key's size; 0 means ssh-keygen's default."},
        "ssh_key_file": {
            "type": "path",
            "doc": "The SSH key's path, relative to the home directory; .ssh/id_TYPE if unset.",
        },
        "ssh_key_comment": {
            "null_counts": True,
            "type": "str",
            "default": "ansible-generated on $HOSTNAME",
            "doc": "The SSH key's comment.",
        },
        "ssh_key_passphrase": {"type": "str", "no_log": True, "doc": "The SSH key's passphrase; none if unset."},
        "seuser": {"type": "str", "doc": "SELinux user for the login."},
        "uid_min": {"type": "int", "doc": "The lowest id to choose for a new user."},
        "uid_max": {"type": "int", "doc": "The highest id to choose for a new user."},
        "login_class": {"type": "str", "doc": "Login class, on BSD systems."},
        "hidden": {"type": "bool", "doc": "No effect: it applies only to macOS."},
        "profile": {"type": "str", "doc": "No effect: it applies only to Solaris."},
        "authorization": {"type": "str", "doc": "No effect: it applies only to Solaris."},
        "role": {"type": "str", "doc": "No effect: it applies only to Solaris."},
    },
    "required_if": [["append", True, ["groups"]]],
    "old": {"required_if": []},
    "check_mode": "full",
    "diff": False,
    "resource": {"kind": "user", "identity": ["name"], "survey": "account.User"},
    "undo": {
        "remove": {"state": "absent"},
        "restore": [
            "uid",
            "comment",
            "group",
            "groups",
            "home",
            "shell",
            "expires",
            "password_lock",
            "password_expire_min",
            "password_expire_max",
            "password_expire_warn",
            "password_expire_account_disable",
        ],
        "options": ["name", "user", "local", "create_home", "createhome"],
        "same": ["uid"],
    },
    "platforms": "linux, freebsd",
    "returns": {
        "uid": "The user's id.",
        "group": "The id of the primary group.",
        "home": "The user's home directory.",
        "shell": "The user's login shell.",
        "comment": "The user's full name or description.",
        "groups": "The supplementary groups, separated by commas.",
        "ssh_key_file": "Path of the SSH key.",
        "ssh_public_key": "The public key.",
        "ssh_fingerprint": "The SSH key's fingerprint.",
    },
}

_OTHER_PLATFORM_OPTIONS = {"hidden": "macOS", "profile": "Solaris", "authorization": "Solaris", "role": "Solaris"}
_PASSWORD_AGE_OPTIONS = (
    ("password_expire_min", "-m", "minimum"),
    ("password_expire_max", "-M", "maximum"),
    ("password_expire_warn", "-W", "warn"),
    ("password_expire_account_disable", "-I", "inactive"),
)
_NO_HOME = ("/nonexistent", "/dev/null", "/var/empty")  # what accounts without a home conventionally name


class Account:
    """The state of one module call: the options, the user's passwd and shadow entries, and the account programs.

    The account programs are the host's tools for changing users, such as useradd and usermod.
    """

    def __init__(self, module):
        """Look the user up."""
        self.module = module
        self.args = module.args
        self.name = module.args["name"]
        self.changed = False
        self.programs = account_programs.choose(module)
        self.reload()

    def reload(self):
        """Read the user's passwd and shadow entries. They are None if the user does not exist."""
        self.entry = accounts.find_user(self.name, self.args["local"])
        self.shadow = accounts.find_shadow(self.name) if self.entry is not None else None

    def apply_change(self, change, *arguments, **options):
        """Record a change. Outside check mode, make it by calling `change`, a method of `self.programs`."""
        self.changed = True
        if not self.module.check_mode:
            self.programs.view = pinning.enforcer(self.pins())
            change(*arguments, **options)

    def pins(self):
        """Open and return the parent directories of the current and the wanted home. Raises ModuleFailed.

        `apply_change` keeps other users from swapping these directories for links while an account program runs. See
        `module_utils.pinning`.
        """
        homes = (self.args["home"], self.entry and self.entry.pw_dir)
        return [pinning.Pin(path) for path in sorted({os.path.dirname(home.rstrip("/")) for home in homes if home})]

    def wanted_groups(self):
        """Return the names of the requested supplementary groups. Fails if a group does not exist."""
        names = set()
        for name in self.args["groups"] or ():
            if not name.strip():
                continue
            group = accounts.find_group(name.strip(), self.args["local"])
            if group is None:
                self.module.fail(phrases.NO_GROUP % name.strip(), lacks=("group", name.strip()))
            names.add(group.gr_name)
        return names

    def primary_group(self):
        """Return the entry of the requested primary group; fail if it is missing."""
        group = accounts.find_group(self.args["group"], self.args["local"])
        if group is None:
            self.module.fail(phrases.NO_GROUP % self.args["group"], lacks=("group", self.args["group"]))
        return group


def create(account):
    """Create the user."""
    args = account.args
    named = [str(name).strip() for name in [args["group"] or ""] + (args["groups"] or [])]
    missing = [name for name in named if name and accounts.find_group(name, args["local"]) is None]
    if missing and check_mode_predictions.only_warns(
        account.module, "fail, unless an earlier task creates the group " + missing[0]
    ):
        account.changed = True
        return
    change = {key: args[key] for key in ("comment", "home", "shell", "seuser", "login_class", "expires")}
    change = {key: value for key, value in change.items() if value is not None}
    if args["password_expire_account_disable"] is not None:
        change["inactive"] = str(args["password_expire_account_disable"])
    if not account.module.check_mode:  # these would fail only once the user exists
        check_password(account)
        check_home(account)
    if args["group"] is not None:
        change["group"] = account.primary_group().gr_name
    groups = account.wanted_groups()
    if groups:
        change.update(groups=groups, append=False)
    own_group = accounts.find_group(account.name, args["local"]) is None
    account.apply_change(account.programs.add_user, account.name, change, own_group)
    if args["password"] is not None or account.programs.no_password:
        set_password(account)
    elif args["password_lock"]:
        account.apply_change(account.programs.change_user, account.name, {"lock": True})
    set_ages(account, _PASSWORD_AGE_OPTIONS[:-1])


def check_password(account):
    """Fail if the password cannot be a field of /etc/shadow."""
    if re.search(r"[:\n]", account.args["password"] or ""):
        text = "the password has a colon or a line break, so it is not a hash: use the filters password_hash and trim"
        account.module.fail(text, name=account.name, rc=3 if account.entry is None else 1)


def check_home(account):
    """Fail if a file is in the way of the home directory that is to be made."""
    parent = os.path.dirname(account.args["home"] or "")
    while parent and not os.path.lexists(parent):
        parent = os.path.dirname(parent)
    if parent and account.args["create_home"] and os.path.isfile(parent):
        account.module.fail("cannot create the home directory %s: %s is a file" % (account.args["home"], parent))


def set_password(account):
    """Store the password's hash, locked if the task asks for that."""
    if not account.module.check_mode:
        check_password(account)
    programs, password, locked = account.programs, account.args["password"], account.args["password_lock"]
    if locked is None and programs.keeps_lock and account.shadow is not None:
        locked = account.shadow.locked
    password = programs.no_password if password is None else password
    account.apply_change(programs.set_password, account.name, (programs.lock_prefix if locked else "") + password)


def set_ages(account, options=_PASSWORD_AGE_OPTIONS):
    """Set the password aging fields (see chage(1)) that differ."""
    arguments = []
    for option, letter, field in options:
        value = account.args[option]
        current = getattr(account.shadow, field, None)
        if value is not None and (account.entry is None or value != (-1 if current is None else current)):
            arguments += [letter, str(value)]
    if arguments and account.entry is not None and account.shadow is None:
        account.module.warn("the password's ages are not set: %s has no readable line in /etc/shadow" % account.name)
    elif arguments:
        account.apply_change(account.programs.set_ages, account.name, arguments)


def modify(account):
    """Update the attributes that differ."""
    args, entry = account.args, account.entry
    change = {}
    if args["uid"] is not None and args["uid"] != entry.pw_uid:
        change["uid"] = args["uid"]
    if args["group"] is not None and account.primary_group().gr_gid != entry.pw_gid:
        change["group"] = str(account.primary_group().gr_gid)
    change.update(group_change(account))
    for key, current in (("comment", entry.pw_gecos), ("shell", entry.pw_shell)):
        if args[key] is not None and args[key] != current:
            change[key] = args[key]
    if args["home"] is not None and args["home"] != entry.pw_dir:
        change.update(home=args["home"], move_home=args["move_home"])
    if args["seuser"] is not None and login_seuser(account) != args["seuser"]:
        change["seuser"] = args["seuser"]
    if args["login_class"] is not None and args["login_class"] != getattr(account.shadow, "login_class", None):
        change["login_class"] = args["login_class"]
    change.update(expiry_change(account))
    sets_password = has_other_password(account)
    if not sets_password:  # a new password is stored locked or unlocked
        change.update(lock_change(account))
    if args["password_expire_account_disable"] is not None and account.module.terms is None:
        change["inactive"] = str(args["password_expire_account_disable"])  # ansible-core never compares it; a plan does
    if change:
        account.apply_change(account.programs.change_user, account.name, change)
    if sets_password:
        set_password(account)
    set_ages(account)


def group_change(account):
    """Return the keys for `change_user` that update the supplementary groups, or {} if they are correct."""
    if account.args["groups"] is None:
        return {}
    # The primary group counts like any other: /etc/group may list the user there, or not.
    current = {group.gr_name for group in accounts.all_groups(account.args["local"]) if account.name in group.gr_mem}
    wanted, append = account.wanted_groups(), account.args["append"]
    missing, surplus = wanted - current, set() if append else current - wanted
    if not missing and not surplus:
        return {}
    return {"groups": wanted, "have": current, "add_groups": missing, "drop_groups": surplus, "append": append}


def expiry_change(account):
    """Return the key for `change_user` that updates the account's expiry date, or {} if it is correct."""
    seconds = account.args["expires"]
    if seconds is None:
        return {}
    current = account.shadow.expires if account.shadow is not None else None
    if seconds < 0:
        return {"expires": seconds} if current is not None and current >= 0 else {}
    return {"expires": seconds} if current != int(seconds // 86400) else {}


def lock_change(account):
    """Return the key for `change_user` that locks or unlocks the password, or {} if nothing changes."""
    wanted = account.args["password_lock"]
    if wanted is None or account.shadow is None or wanted == account.shadow.locked:
        return {}
    if not wanted and account.programs.no_password and not account.shadow.hashed:
        return {}  # anyone could log in; usermod refuses that by itself
    return {"lock": wanted}


def has_other_password(account):
    """Whether the password differs and is to be replaced."""
    wanted = account.args["password"]
    if wanted is None or account.args["update_password"] == "on_create":
        return False
    current = account.shadow.hashed if account.shadow is not None else ""
    return current != wanted.lstrip("!")


def login_seuser(account):
    """Return the SELinux user that the login maps to."""
    rc, out, _ = account.module.run_command(["semanage", "login", "-l", "-n"])
    for line in out.splitlines() if rc == 0 else ():
        words = line.split()
        if words and words[0] == account.name:
            return words[1]
    return None


def return_files(account):
    """Give the user, and the group of that name, the files back that release 0.8.0 reassigned at their removal."""
    name, entry, check_mode = account.name, account.entry, account.module.check_mode
    account.changed |= kept_files.give_back("user", name, entry.pw_uid, check_mode)
    if os.path.exists(kept_files.record_path("group", name)) and files.group_name(entry.pw_gid) == name:
        account.changed |= kept_files.give_back("group", name, entry.pw_gid, check_mode)


def ensure_home(account):
    """Make the home directory of a user if it is missing."""
    args = account.args
    if not args["create_home"]:
        return
    home = args["home"] or (account.entry.pw_dir if account.entry is not None else None)
    if home is None or home in _NO_HOME or os.path.exists(home):
        return
    account.changed = True
    if account.module.check_mode:
        return
    skeleton = args["skeleton"] or "/etc/skel"
    mode = home_mode()
    if args["umask"]:
        account.module.warn("umask applies only to a new user: %s gets the mode %04o" % (home, mode))
    try:
        parent_path, name = os.path.split(home.rstrip("/"))
        parent = pinning.pin_or_create(parent_path)
        if not parent.complete:
            parents.make_directories(parent_path)
            parent = pinning.Pin(parent_path)
        directory_fd = directories.make_private(name, parent.fd)
        try:
            if os.path.isdir(skeleton):
                copy_skeleton(files.descriptor_path(directory_fd, home), skeleton)
            chown_tree(directory_fd, account.entry.pw_uid, account.entry.pw_gid)
            os.fchmod(directory_fd, mode)
        finally:
            os.close(directory_fd)
    except (OSError, shutil.Error) as error:
        account.module.fail("cannot create the home directory %s: %s" % (home, error))


def home_mode():
    """Return the mode for home directories. Source: HOME_MODE and UMASK in login.defs(5)."""
    try:
        text = files.read_bytes("/etc/login.defs")
    except OSError:
        text = b""
    values = dict(re.findall(rb"^\s*(HOME_MODE|UMASK)\s+([0-7]+)", text, re.MULTILINE))
    return int(values[b"HOME_MODE"], 8) if b"HOME_MODE" in values else 0o777 & ~int(values.get(b"UMASK", b"22"), 8)


def copy_skeleton(home, skeleton):
    """Copy the contents of `skeleton` into `home`. Other users must not be able to enter `home` yet."""
    for name in sorted(os.listdir(skeleton)):
        source, target = os.path.join(skeleton, name), os.path.join(home, name)
        if os.path.isdir(source) and not os.path.islink(source):
            shutil.copytree(source, target, symlinks=True)
        else:
            shutil.copy2(source, target, follow_symlinks=False)


def chown_tree(directory, uid, gid):
    """Change the owner of a directory's contents recursively, and then of the directory itself.

    `directory` is a file descriptor. As in ansible-core, links keep their owner.
    """
    for _, subdirectories, names, directory_fd in os.fwalk(".", topdown=False, dir_fd=directory):
        for name in subdirectories + names:
            if not stat.S_ISLNK(os.lstat(name, dir_fd=directory_fd).st_mode):
                os.chown(name, uid, gid, dir_fd=directory_fd, follow_symlinks=False)
    os.fchown(directory, uid, gid)


def ensure_ssh_key(account, result):
    """Create the user's SSH key if it is missing, and add its details to `result`."""
    args = account.args
    home = account.entry.pw_dir if account.entry is not None else args["home"] or "/home/" + account.name
    path = os.path.join(home, args["ssh_key_file"] or ".ssh/id_" + args["ssh_key_type"])
    if (os.path.lexists(path) or os.path.lexists(path + ".pub")) and not args["force"]:
        if not os.path.exists(path):
            account.module.warn("%s is missing, but a link or its public key is in the way: set force" % path)
    elif account.module.check_mode:
        account.changed = True
    else:
        make_key(account, home, path)
    result["ssh_key_file"] = path
    result.update(ssh_public_key=None, ssh_fingerprint="")
    if os.path.exists(path + ".pub"):
        result["ssh_public_key"] = public_key(account, path + ".pub")
    # ssh-keygen would wait for ever on a pipe that the user has put there
    if os.path.isfile(path) and (os.path.isfile(path + ".pub") or not os.path.exists(path + ".pub")):
        rc, out, err = account.module.run_command(["ssh-keygen", "-l", "-f", path])
        result["ssh_fingerprint"] = out.strip() if rc == 0 else err.strip()


def public_key(account, path):
    """Return the text of the user's public key.

    Raises ModuleFailed if `path` is a link to a file that the user cannot read.
    """
    try:
        with directories.UserDirectory(os.path.dirname(path)) as directory_fd:
            data = None if directory_fd is None else directories.read_for(account.entry, path, directory_fd)[1]
    except OSError as error:
        account.module.fail("cannot read %s: %s" % (path, error.strerror or error))
    return None if data is None else data.decode("utf-8", "replace").strip()


def make_key(account, home, path):
    """Run ssh-keygen and install the key files for the user."""
    entry = account.entry
    if not os.path.isdir(home):
        text = "cannot create an SSH key: the home directory %s does not exist" % home
        account.module.fail(text, lacks=("path", home), name=account.name, rc=1)
    scratch = tempfile.mkdtemp()  # outside the home, where the user could plant links
    try:
        run_ssh_keygen(account, os.path.join(scratch, "key"))
        with directories.UserDirectory(
            os.path.dirname(path), file_attributes.WantedAttributes(entry.pw_uid, entry.pw_gid)
        ) as directory_fd:
            for scratch_name, name, mode in (("key", path, 0o600), ("key.pub", path + ".pub", 0o644)):
                wanted = file_attributes.WantedAttributes(entry.pw_uid, entry.pw_gid, mode)
                with replacing.Replacement(name, wanted, follow=False, directory=directory_fd) as new:
                    copies.copy_into(os.path.join(scratch, scratch_name), new)
                    new.commit()
    except OSError as error:
        account.module.fail("cannot write %s: %s" % (path, error.strerror or error))
    finally:
        shutil.rmtree(scratch)


def run_ssh_keygen(account, path):
    """Run ssh-keygen."""
    args = account.args
    comment = args["ssh_key_comment"].replace("$HOSTNAME", os.uname().nodename)
    arguments = ["-q", "-t", args["ssh_key_type"], "-C", comment, "-f", path]
    if args["ssh_key_bits"]:
        arguments += ["-b", str(args["ssh_key_bits"])]
    if args["ssh_key_passphrase"]:
        secret = args["ssh_key_passphrase"] + "\n"
        account.apply_change(account.programs.run, "ssh-keygen", *arguments, stdin=secret + secret)
    else:
        account.apply_change(account.programs.run, "ssh-keygen", *arguments + ["-N", ""])


def ensure_absent(account):
    """Remove the user."""
    args = account.args
    result = {"name": account.name, "state": "absent"}
    if account.entry is not None and account.module.check_mode:
        account.changed = True
        return {}
    if account.entry is not None:
        account.apply_change(account.programs.remove_user, account.name)
        result.update(force=args["force"], remove=args["remove"])
    return result


def ensure_present(account):
    """Create or update the user, and return the result."""
    args = account.args
    result = {"name": account.name, "state": "present"}
    if account.entry is None:
        create(account)
        if account.module.check_mode:
            return {}
        result.update(create_home=args["create_home"], system=args["system"])
    else:
        modify(account)
        result.update(append=args["append"], move_home=args["move_home"])
    if args["password"] is not None:
        result["password"] = "NOT_LOGGING_PASSWORD"
    if not account.module.check_mode:
        account.reload()
    if account.entry is not None:
        return_files(account)
        ensure_home(account)
        entry = account.entry
        result.update(uid=entry.pw_uid, group=entry.pw_gid, comment=entry.pw_gecos, home=entry.pw_dir)
        result["shell"] = entry.pw_shell
        result["groups"] = ",".join(accounts.groups_of(account.name, entry.pw_gid, args["local"]))
    if args["generate_ssh_key"]:
        ensure_ssh_key(account, result)
    return result


def run(module):
    """Bring the user into the wanted state."""
    args = module.args
    for name in [name for name in _OTHER_PLATFORM_OPTIONS if args[name] is not None]:
        module.warn("%s has no effect: it applies only to %s" % (name, _OTHER_PLATFORM_OPTIONS[name]))
    if args["password"] is not None and not re.match(r"[!*]*$|!?\$\w+\$|!?[./0-9A-Za-z]{13}$|!?_", args["password"]):
        module.warn("the password does not look hashed: use the password_hash filter")
    if args["seuser"] is not None and os.uname().sysname == "Linux" and not labels.selinux_enabled():
        module.warn("seuser has no effect: SELinux is not enabled on this host")
        args["seuser"] = None
    account = Account(module)
    if args["login_class"] is not None and not account.programs.login_classes:
        module.warn("login_class has no effect: it applies only to BSD")
        args["login_class"] = None
    ages = [option for option, _, _ in _PASSWORD_AGE_OPTIONS if args[option] is not None]
    if ages and not account.programs.ages:
        module.fail("%s needs chage, which is not installed: install the shadow package" % ", ".join(ages))
    result = ensure_absent(account) if args["state"] == "absent" else ensure_present(account)
    return dict(result, changed=account.changed, **account.programs.output())


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
