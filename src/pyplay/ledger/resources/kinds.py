"""What the controller knows about each kind of resource. A kind without a class here gets the defaults of `Kind`.

The host's side of a kind is its class in `remote.module_utils.resources`.
"""

# ruff: noqa: ARG002  # most kinds need only some of the arguments of `managed`
# pyright: reportUnusedClass=false

from collections.abc import Collection
from enum import IntEnum, auto
from typing import ClassVar

from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.shapes import ModuleOptions, is_list
from pyplay.ledger.resources.undo_data import UndoData
lazy from pyplay.ledger.resources.model import Attributes, Resource

MEMBERSHIP = "groups:"
"""`groups:adm` is watched instead of `groups` if a task only appends the group adm."""
KINDS: dict[str, Kind] = {}
"""The kinds that have a class, by name."""


class Stage(IntEnum):
    """The stages of the removals on one machine. Each ends before the next begins, unless a stronger rule objects."""

    GROUPS_RETURN = auto()
    USERS_RETURN = auto()
    SERVICES_STOP = auto()
    JOBS = auto()
    FILES = auto()  # and all kinds that name no other stage
    MOUNTS = auto()
    PACKAGES = auto()
    USERS = auto()
    GROUPS = auto()
    SERVICES_START = auto()


class Kind:
    """A kind of resource. A subclass names the kinds that it describes: `class Queue(Kind, names="queue")`.

    Attributes:
        stage: When it is removed or restored. A service needs its files and packages, and files belong to users.
        return_stage: When it comes back after a removal, if that matters.
        on_request: The attributes that a task manages only if it sets the option of the same name.
        secret: The attributes that the ledger always encrypts.
        facts: The facts that a change to it may alter.
        number_option: The option without which it may get another number when it is created again.
        is_part: Whether it is a part of a file's text. Its identity then starts with the file's path and `#`.
        in_kernel: The attributes of a part that its file does not hold.
        is_container: Whether its identity is a path, below which other resources may be.
        is_tree: Whether it brings a tree of files.
        saves_nothing: Whether an update of it overwrites files without saving them, as an archive does.
        is_software: Whether it may come into being when files are written, as a program or a unit does.
        needs_its_reads: Whether it relies on all of its `reads`. Those of other kinds include optional files.
        affects_one_path: Whether its removal affects only the path with which its identity starts.
        returns_with: The options that bring it back after a removal, together with its former attributes. None
            if its attributes do not describe it in full, so that the call which made it is repeated.
        lost_by_removal: What is different when it has come back.
        saved: The attributes of which the entry has only a digest. An undo has their values in its undo data.
        removal_options: The options of its task that also decide whether and how it is removed.
    """

    stage = Stage.FILES
    return_stage: ClassVar[Stage | None] = None
    on_request: ClassVar[tuple[str, ...]] = ()
    secret: ClassVar[tuple[str, ...]] = ()
    facts: ClassVar[tuple[str, ...]] = ()
    in_kernel: ClassVar[tuple[str, ...]] = ()
    saved: ClassVar[tuple[str, ...]] = ()
    removal_options: ClassVar[tuple[str, ...]] = ()
    number_option = lost_by_removal = ""
    returns_with: ClassVar[ModuleOptions | None] = None
    is_part = is_container = is_tree = saves_nothing = is_software = needs_its_reads = affects_one_path = False

    def __init_subclass__(cls, *, names: str) -> None:
        KINDS.update(dict.fromkeys(names.split(), cls()))

    def managed(self, names: set[str], resource: Resource, module: str, args: ModuleOptions) -> set[str]:
        """Return those of the attributes `names` of `resource` that a call of `module` with `args` manages."""
        return names.difference(name for name in self.on_request if args.get(name) is None)

    def restoring(self, options: dict[str, object], former: Attributes, undo_data: UndoData) -> dict[str, object]:
        """Return the options of a call that sets the attributes in `options` back. `former` has all known ones."""
        return options

    def returning(self, options: dict[str, object], lost: Collection[str], undo_data: UndoData) -> dict[str, object]:
        """Return the options of a call that makes it again with the attributes in `options`, but not those `lost`."""
        return options

    def refreshing(self, module: str) -> ModuleOptions | None:
        """Return the options of a call of `module` that helps before a second try to bring it back, if there is one."""
        return None


_OTHER = Kind()


def kind_of(name: str) -> Kind:
    """Return the kind that is called `name`."""
    return KINDS.get(name, _OTHER)


class _Path(Kind, names="path"):
    on_request = ("mode", "owner", "group")
    is_container = needs_its_reads = affects_one_path = True

    def managed(self, names: set[str], resource: Resource, module: str, args: ModuleOptions) -> set[str]:
        keeps_content = module == "file" or (module == "copy" and str(args.get("force")).lower() in ("false", "no"))
        return super().managed(names - {"content"} if keeps_content else names, resource, module, args)


class _Checkout(Kind, names="checkout"):
    is_container = is_tree = needs_its_reads = affects_one_path = True

    def managed(self, names: set[str], resource: Resource, module: str, args: ModuleOptions) -> set[str]:
        return set() if read_boolean(args.get("update")) is False else names  # it is made once, and then left alone


class _Archive(Kind, names="archive"):
    is_tree = saves_nothing = needs_its_reads = affects_one_path = True


class _Tree(Kind, names="tree"):
    is_tree = saves_nothing = needs_its_reads = True


class _Patch(Kind, names="patch"):
    needs_its_reads = True


class _Text(Kind, names="part"):
    is_part = needs_its_reads = affects_one_path = True

    def managed(self, names: set[str], resource: Resource, module: str, args: ModuleOptions) -> set[str]:
        # The content of an edit is the digest of the whole file. Only the module can tell whether the edit is in place.
        return names - {"content"} if resource.id.identity.partition("#")[2].startswith("edit:") else names


class _Lines(Kind, names="authorized_key known_host yum_repository"):
    is_part = affects_one_path = True


class _Cron(Kind, names="cron"):
    stage = Stage.JOBS
    is_part = True


class _Sysctl(Kind, names="sysctl"):
    is_part = True
    in_kernel = ("live",)


class _Mount(Kind, names="mount"):
    stage = Stage.MOUNTS
    is_part = True
    facts = ("mounts",)
    in_kernel = ("mounted",)

    def managed(self, names: set[str], resource: Resource, module: str, args: ModuleOptions) -> set[str]:
        if args.get("state") in ("ephemeral", "unmounted"):
            return names - {"in_fstab", "content", "src", "fstype"}
        return names - {"mounted"} if args.get("state") in ("present", "absent_from_fstab") else names


class _Service(Kind, names="service"):
    stage = Stage.SERVICES_STOP
    return_stage = Stage.SERVICES_START
    returns_with: ClassVar[ModuleOptions | None] = {}
    on_request = ("state", "enabled", "masked")


class _Package(Kind, names="package"):
    stage = Stage.PACKAGES
    is_software = True
    # These decide which packages dnf protects, and which it offers.
    removal_options = ("conf_file", "releasever", "disable_excludes", "use_backend", "enablerepo")

    def refreshing(self, module: str) -> ModuleOptions | None:
        return {"update_cache": True} if module == "apt" else None  # its repository may be back by now


class _Program(Kind, names="program unit"):
    is_software = True


class _User(Kind, names="user"):
    stage = Stage.USERS
    return_stage = Stage.USERS_RETURN
    number_option = "uid"
    secret = saved = ("password",)
    # The home directory is a resource of its own.
    returns_with: ClassVar[ModuleOptions | None] = {"create_home": False, "createhome": None}
    facts = ("user_shell", "user_gecos")
    on_request = (
        "uid", "group", "groups", "home", "shell", "comment", "password", "password_lock", "expires",
        "password_expire_min", "password_expire_max", "password_expire_warn", "password_expire_account_disable",
    )  # fmt: skip

    def managed(self, names: set[str], resource: Resource, module: str, args: ModuleOptions) -> set[str]:
        names = super().managed(names, resource, module, args)
        appended = _appended_groups(resource, args)
        if appended is None:
            return names
        return (names - {"groups"}) | {MEMBERSHIP + group for group in appended}

    def restoring(self, options: dict[str, object], former: Attributes, undo_data: UndoData) -> dict[str, object]:
        if "password" in options and "password_lock" in former:  # an empty hash must not come back unlocked
            options = options | {"password_lock": former["password_lock"]}
        if "home" in options and undo_data.get("moved"):
            options = options | {"move_home": True}
        return options

    def returning(self, options: dict[str, object], lost: Collection[str], undo_data: UndoData) -> dict[str, object]:
        if "password" in lost:  # it stays locked
            options = {name: value for name, value in options.items() if name != "password_lock"}
        if "subordinate_ids" in undo_data:  # a user that is no system user would get new ones
            options = options | {"system": True}
        return options


class _Group(Kind, names="group"):
    stage = Stage.GROUPS
    return_stage = Stage.GROUPS_RETURN
    number_option = "gid"
    on_request = ("gid",)
    returns_with: ClassVar[ModuleOptions | None] = {"name": "{name}"}


class _FirewallRule(Kind, names="iptables"):
    lost_by_removal = "its position among the other rules is lost"


class _Hostname(Kind, names="hostname"):
    facts = ("hostname", "nodename", "fqdn", "domain")


class _Selinux(Kind, names="selinux"):
    facts = ("selinux",)


def _appended_groups(user: Resource, args: ModuleOptions) -> set[str] | None:
    """Return the groups that a call appends. None if it has no `append`, or they are secret or not given by name."""
    groups = args.get("groups") or ""
    if not read_boolean(args.get("append")) or "groups" in user.secret:
        return None
    names: set[str] = set()
    for item in groups if is_list(groups) else [groups]:
        names.update(name.strip() for name in str(item).split(","))
    names.discard("")
    return None if any(name.isdigit() for name in names) else names
