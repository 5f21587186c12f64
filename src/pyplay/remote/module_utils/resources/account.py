"""Surveys for the resource kinds `user` and `group`.

The identity is the user's or group's name.
"""

import os

from pyplay.remote.module_utils import accounts, files, kept_files, replacing
from pyplay.remote.module_utils.resources import homes
from pyplay.remote.module_utils.resources.path import path_target, with_parents
from pyplay.remote.module_utils.resources.real_paths import tree
from pyplay.remote.module_utils.resources.survey import Survey, digest, with_values
from pyplay.remote.module_utils.resources.target import Target

_GROUP_FILES = ["/etc/group", "/etc/gshadow"]
_USER_FILES = ["/etc/passwd", "/etc/shadow", "/etc/subuid", "/etc/subgid"] + _GROUP_FILES
_AGES = {
    "password_expire_min": "minimum",
    "password_expire_max": "maximum",
    "password_expire_warn": "warn",
    "password_expire_account_disable": "inactive",
}
_DAY = 86400


def observe_group(name, local=False):
    """Return the attributes of a group, or None if there is none."""
    entry = accounts.find_group(name, local)
    return entry and {"gid": entry.gr_gid}


def observe_user(name, local=False):
    """Return a user's attributes, named like the options of the module `user`; None if there is no such user."""
    entry = accounts.find_user(name, local)
    if entry is None:
        return None
    attributes = {"uid": entry.pw_uid, "comment": entry.pw_gecos, "home": entry.pw_dir, "shell": entry.pw_shell}
    attributes.update(
        group=files.group_name(entry.pw_gid), groups=sorted(accounts.groups_of(name, entry.pw_gid, local))
    )
    shadow = accounts.find_shadow(name)
    if shadow is not None:
        attributes.update(password=digest(shadow.hashed), password_lock=shadow.locked)
        attributes["expires"] = -1 if shadow.expires is None else shadow.expires * _DAY
        for option, field in _AGES.items():
            attributes[option] = -1 if getattr(shadow, field) is None else getattr(shadow, field)
    return attributes


def _group_target(name, local, wanted, **options):
    target = Target("group", name, lambda: observe_group(name, local), wanted, writes=_GROUP_FILES, **options)
    target.unknown.append("gid")
    return target


def _has_kept_files(kind, name):
    """Whether the account gets files back that it had before it was removed."""
    return os.path.exists(kept_files.record_path(kind, name))


def _default_home(name):
    """Return where useradd puts a home. Source: useradd(8)."""
    try:
        lines = replacing.Original("/etc/default/useradd").text().splitlines()
    except OSError:
        lines = []
    return os.path.join(next((line[5:].strip() for line in lines if line.startswith("HOME=")), "/home"), name)


class Group(Survey):
    """The survey for the module `group`."""

    kind = "group"

    def targets(self):
        """Return the group."""
        group = _group_target(
            self.args["name"], self.args["local"], with_values(self.args, "gid") if self.present else None
        )
        is_new = self.present and group.before is None
        if is_new and self.args["gid"] is None and "left_homes" in self.module.terms and not self.module.check_mode:
            self.args["gid"] = homes.safe_id("gid", self.args, self.module.terms["left_homes"])
        # Files keep the old gid, so a new gid may affect any file. `opaque` marks effects that cannot be listed.
        group.opaque = group.before is not None and group.wanted not in ({}, group.before)
        group.opaque |= self.present and _has_kept_files("group", group.identity)
        if not self.present and group.before and accounts.find_group(group.identity, self.args["local"]).gr_mem:
            group.loss = "its list of members is lost"
        return [group]

    @classmethod
    def observer(cls, _module):
        """Read a group by its name."""
        return observe_group


class User(Survey):
    """The survey for the module `user`."""

    kind = "user"

    def targets(self):
        """Return the user. Also return the group, home and SSH key, if they are created or removed with the user."""
        args, name = self.args, self.args["name"]
        self.exact = not with_values(args, "seuser", "login_class")
        user = Target("user", name, lambda: observe_user(name, args["local"]), None, writes=_USER_FILES)
        if not self.present:
            user.opaque = user.before is not None  # its files are left with a numeric owner
            return [user] + (self._removed_with_user(user.before) if user.before else [])
        user.wanted = self._wanted(user.before is None)
        user.opaque = _has_kept_files("user", name) or _has_kept_files("group", name)
        self._want_groups(user)
        implied = []
        if user.before is None:
            user.unknown = ["uid"]
            if args["uid"] is None and "left_homes" in self.module.terms and not self.module.check_mode:
                args["uid"] = homes.safe_id("uid", args, self.module.terms["left_homes"])
            if args["home"] is None:
                user.derived["home"] = _default_home(name)
            if args["group"] is None and observe_group(name, args["local"]) is None:
                implied.append(_group_target(name, args["local"], {}, implied=True))
                user.need("group", name, exists=False)
        return implied + [user] + self._home_targets(user)

    @classmethod
    def observer(cls, _module):
        """Read a user by its name."""
        return observe_user

    def revise(self, targets: list, _result: dict) -> None:
        """Warn if the user gets a UID that already owns directories, or that does not own the user's home."""
        [user] = [target for target in targets if target.kind == "user"]
        after = user.predicted() if self.module.check_mode else user.observe()
        if after is None:
            return
        after = dict(user.before or {}, **after)
        name, uid, home = user.identity, after.get("uid"), after["home"]
        if user.before is not None and user.before["uid"] == uid:
            return
        recorded = self.module.terms.get("user_directories", {})
        warnings = []
        if uid is not None:
            warnings.append(homes.inherited_directories(name, uid, [home, _default_home(name)], recorded))
        # Check mode does not show that usermod, or a record of kept files, changes the owner of the home.
        home_may_change = self.module.check_mode and (user.before is not None or _has_kept_files("user", name))
        if not home_may_change:
            warnings.append(homes.foreign_home(name, uid, home, recorded))
        for warning in filter(None, warnings):
            self.module.warn(warning)

    def revise_for_failure(self, targets: list) -> None:
        """Warn as `revise` does. The user may have been created, and the next apply would then be silent."""
        self.revise(targets, {})

    def state_to_save(self, target: Target) -> dict:
        """Return what the call drops: the password's hash, whose attribute is only a digest, and subordinate ids."""
        is_dropped = target.wanted is None or "password" in target.wanted
        shadow = accounts.find_shadow(target.identity) if is_dropped else None
        saved = {} if shadow is None else {"password": shadow.hashed}
        if target.wanted is None and os.path.exists("/etc/subuid"):
            own = [each for each in accounts.subordinate_ids() if each[1] == target.identity]
            saved["subordinate_ids"] = " ".join("%s:%d:%d" % (kind, first, count) for kind, _, first, count in own)
        if target.before and target.wanted and self.args["home"] not in (None, target.before["home"]):
            saved["moved"] = self._moves_home(target)
        return saved

    def _moves_home(self, user: Target) -> bool:
        return bool(self.args["move_home"] and user.before and os.path.isdir(user.before["home"]))

    def _wanted(self, new):
        args = self.args
        wanted = with_values(args, "uid", "comment", "home", "shell")
        if accounts.may_read_shadow():
            wanted.update(with_values(args, "password_lock", *_AGES))
            if args["password"] is not None and (new or args["update_password"] == "always"):
                wanted["password"] = digest(args["password"].lstrip("!"))
            if args["expires"] is not None:
                wanted["expires"] = -1 if args["expires"] < 0 else int(args["expires"] // _DAY) * _DAY
        return wanted

    def _want_groups(self, user):
        """Add the primary and supplementary groups to the target `user`, and record that those groups must exist."""
        args, before = self.args, user.before or {}

        def need_group(text):
            entry = accounts.find_group(text, args["local"])
            if entry is None and text.isdigit():
                user.reads.append("/etc/group")
            else:
                user.need("group", entry.gr_name if entry else text, entry is not None)
            return entry.gr_name if entry else text

        if args["group"] is not None:
            (user.derived if args["group"].isdigit() else user.wanted)["group"] = need_group(args["group"])
        if args["groups"] is not None:
            groups = {need_group(text.strip()) for text in args["groups"] if text.strip()}
            groups.update(before.get("groups", ()) if args["append"] else ())
            groups.discard(user.predicted().get("group") or before.get("group", args["name"]))
            derived = args["append"] or any(text.strip().isdigit() for text in args["groups"])
            (user.derived if derived else user.wanted)["groups"] = sorted(groups)

    def _home_targets(self, user):
        """Return targets for the home directory and the SSH key, if the module will create them, and not move them."""
        args, paths, old = self.args, self.paths, (user.before or {}).get("home")
        home = paths.real(args["home"] or old or _default_home(args["name"]))
        user.reads.append(home)
        if old and any(user.predicted().get(key, user.before[key]) != user.before[key] for key in ("uid", "group")):
            user.opaque = True  # a new uid or group affects any file that the user owns
        if old and args["move_home"]:
            user.writes += [tree(paths.real(old)), tree(home)]
        created = []
        is_moved = self._moves_home(user)
        if args["create_home"] and paths.type(home) is None and not is_moved:
            created = with_parents(paths, self._implied_path(home, {"type": "directory"}))
            created[-1].need("user", args["name"], user.before is not None)
        if args["generate_ssh_key"]:
            name = args["ssh_key_file"] or ".ssh/id_" + args["ssh_key_type"]
            key = paths.real(os.path.join(home, name))
            user.reads.append(key)
            if paths.type(paths.real(os.path.join(old, name)) if is_moved else key) is None:
                more = with_parents(paths, self._implied_path(key, {"type": "file"}))
                created += [target for target in more if target.identity not in {other.identity for other in created}]
                created.append(self._implied_path(key + ".pub", {"type": "file"}))
            elif args["force"]:  # the key is replaced on every run
                self.exact = False
                user.writes += [key, key + ".pub"]
                user.loss = "its previous SSH key is lost"
        if is_moved:
            return [each for each in created if not os.path.lexists(each.identity.replace(home, old, 1))]
        return created

    def _removed_with_user(self, before):
        args, implied = self.args, []
        group = accounts.find_group(args["name"], args["local"])
        if before["group"] == args["name"] and group is not None and not group.gr_mem:
            implied.append(_group_target(args["name"], args["local"], None, implied=True))
        if args["remove"] and os.path.isdir(before["home"]):
            implied.append(self._implied_path(self.paths.real(before["home"]), None))
        return implied

    def _implied_path(self, real, wanted):
        target = path_target(self.paths, real, wanted, implied=True)
        target.writes = [tree(real)]
        return target
