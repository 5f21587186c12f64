"""Set, remove and read access control lists of files."""

import contextlib
import itertools
import os
import re
import stat

from pyplay.remote.module_utils import accounts, files, walks

TRAITS = {"collection": "ansible.posix", "makes": ("path",), "touches": {"writes": ("path",)}}
OPTIONS = {
    "options": {
        "path": {"type": "path", "required": True, "aliases": ["name"], "doc": "The file or directory."},
        "state": {
            "type": "str",
            "default": "query",
            "choices": ["absent", "present", "query"],
            "doc": "present sets the entry, absent removes it, and query only reads the ACL.",
        },
        "follow": {"type": "bool", "default": True, "doc": "Follow `path` if it is a link."},
        "default": {"type": "bool", "default": False, "doc": "Manage the directory's default ACL."},
        "entity": {
            "type": "str",
            "default": "",
            "doc": "The user or group that the entry applies to; empty for the file's own user or group.",
        },
        "etype": {
            "type": "str",
            "choices": ["group", "mask", "other", "user"],
            "doc": "The type of entity that the entry applies to.",
        },
        "permissions": {"type": "str", "doc": "A combination of r, w, x, X and -, or NFSv4 permission letters."},
        "entry": {
            "type": "str",
            "doc": "The whole entry, such as user:joe:rwx, instead of `etype`, `entity` and `permissions`.",
        },
        "recursive": {
            "type": "bool",
            "aliases": ["recurse"],
            "default": False,
            "doc": "Also apply the change to everything below the directory.",
        },
        "use_nfsv4_acls": {"type": "bool", "default": False, "doc": "Use NFSv4 ACLs."},
        "recalculate_mask": {
            "type": "str",
            "default": "default",
            "choices": ["default", "mask", "no_mask"],
            "doc": "Whether to recalculate the mask.",
        },
    },
    "check_mode": "full",
    "diff": False,
    "resource": {"kind": "acl", "identity": ["path", "default", "etype", "entity"], "survey": "acl.AclEntry"},
    "undo": {"remove": {"state": "absent", "permissions": None}, "restore": ["permissions"]},
    "platforms": "posix",
    "returns": {"acl": "The ACL entries.", "msg": "What was done."},
}

BATCH_SIZE = 200
"""The maximum number of files that are kept open for one call of setfacl."""


def split_entry(entry, module):
    """Split an entry such as `default:user:joe:rwx` into (is default, type, entity, permissions)."""
    fields = entry.split(":")
    default = fields[0].lower().startswith("d") and len(fields) > 2
    if default:
        fields.pop(0)
    kinds = {"u": "user", "g": "group", "m": "mask", "o": "other"}
    kind = kinds.get(fields[0].lower()[:1])
    if kind is None or not 2 <= len(fields) <= 3:
        module.fail("%r is not a valid entry: expected [default:]user|group|mask|other:name[:permissions]" % entry)
    if kind in ("mask", "other") and len(fields) == 2:
        return default, kind, "", fields[1]
    return default, kind, fields[1], fields[2] if len(fields) > 2 else None


def build_entry(kind, entity, permissions, nfs):
    """Return the entry as setfacl reads it."""
    if nfs:
        return "A:%s:%s:%stcy" % ("g" if kind == "group" else "", entity, permissions or "")
    return "%s:%s%s" % (kind, entity, ":" + permissions if permissions else "")


def build_argv(module, action, entry=None, test=False):
    """Return the arguments for getfacl or setfacl, without the files.

    `action` is "get", "set" or "remove". If `test` is true, setfacl only prints the ACLs that would result.
    """
    args = module.args
    nfs = args["use_nfsv4_acls"]
    program = {"get": "nfs4_getfacl" if nfs else "getfacl"}.get(action, "nfs4_setfacl" if nfs else "setfacl")
    argv = [module.find_program(program, required=True)]
    if action == "get" and not nfs:
        argv += ["--omit-header", "--absolute-names"]
    if args["recursive"] and (nfs or action == "get"):
        argv.append("--recursive" if not nfs else "-R")
    if not nfs:
        if action != "get" and args["recalculate_mask"] != "default":
            argv.append("--mask" if args["recalculate_mask"] == "mask" else "--no-mask")
        if action != "get" and test:
            argv.append("--test")
        if action == "get" and not args["follow"]:
            argv.append("--physical")
        if args["default"]:
            argv.append("-d")  # must precede -m and -x, which it modifies
    elif test:
        argv.append("--test")
    if action != "get":
        argv += [("-a" if nfs else "-m") if action == "set" else "-x", entry]
    return argv if nfs else argv + ["--"]


def run_for_lines(module, argv, batch=None):
    """Run getfacl or setfacl, and return its output lines without comments. Fails if the program fails.

    An empty line separates the ACLs of two files.

    The program works on the `path` option, or on `batch` if that is given. `batch` is a list of (open file, path) from
    `open_targets`. These files are passed as /proc/self/fd/N, so error messages are translated back to their paths.
    """
    names = {handle.name: path for handle, path in batch or ()}
    descriptors = tuple(handle.fd for handle, _ in batch or () if handle.fd >= 0)

    def restore_paths(text):
        return re.sub(r"/proc/self/fd/\d+", lambda match: names.get(match.group(), match.group()), text)

    rc, out, err = module.run_command(argv + (list(names) or [module.args["path"]]), pass_fds=descriptors)
    if rc != 0:
        command_line, out, err = " ".join(argv + [module.args["path"]]), restore_paths(out), restore_paths(err)
        msg = ": ".join(["%s exited with status %d" % (command_line, rc)] + (err or out).strip().splitlines()[-1:])
        module.fail(msg, lacks=find_unknown_entity(module.args), cmd=command_line, rc=rc, stdout=out, stderr=err)
    return [line.strip() for line in out.strip().splitlines() if not line.startswith("#")]


def open_targets(args):
    """Yield (open file, path) for the `path` option. If `recursive` is set, also yield everything below it.

    The caller must close the files.
    """
    top = os.path.realpath(args["path"]) if args["follow"] else args["path"]
    yield files.FileHandle(top), args["path"]
    if not args["recursive"] or not os.path.isdir(top):
        return
    for path, name, parent in walks.entries(top):
        with contextlib.suppress(FileNotFoundError):
            yield files.FileHandle(name, parent, path), path


def takes_entry(args, mode):
    """Whether setfacl should be run on a file with this mode.

    Links have no ACL. Only directories have a default ACL, so a recursive change of the default ACL skips other files.
    """
    return stat.S_ISDIR(mode) or not (stat.S_ISLNK(mode) or (args["recursive"] and args["default"]))


def change_posix_acl(module, action, entry):
    """Set or remove an entry, and return whether any ACL changed. Raises OSError, ModuleFailed.

    setfacl is given open file descriptors instead of paths. Given a path, setfacl first checks for a link and then
    writes by name. Another user could replace the file with a link between those two steps.
    """
    changed, remaining = False, open_targets(module.args)
    while True:
        with contextlib.ExitStack() as stack:
            batch = [(stack.enter_context(handle), path) for handle, path in itertools.islice(remaining, BATCH_SIZE)]
            if not batch:
                return changed
            batch = [(handle, path) for handle, path in batch if takes_entry(module.args, handle.file_stat.st_mode)]
            test_output = run_for_lines(module, build_argv(module, action, entry, test=True), batch) if batch else []
            if any(not line.endswith("*,*") for line in test_output):  # setfacl prints * for an unchanged ACL
                changed = True
                if not module.check_mode:
                    run_for_lines(module, build_argv(module, action, entry), batch)


def find_unknown_entity(args):
    """Return (kind, name) of the entry's user or group if it does not exist on the host, otherwise None."""
    kind, name = args["etype"], args["entity"]
    find = {"user": accounts.find_user, "group": accounts.find_group}.get(kind)
    return None if not name or find is None or name.isdigit() or find(name) is not None else (kind, name)


def change_nfs_acl(module, action, entry):
    """Set or remove an entry of an NFSv4 ACL, and return whether that changes the ACL."""
    who, _, permissions = entry.rpartition(":")
    listed = [line.replace(" ", "").rpartition(":") for line in run_for_lines(module, build_argv(module, "get"))]
    present = any(parts[0] == who and set(parts[2]) == set(permissions) for parts in listed)
    changed = present != (action == "set")
    if changed and not module.check_mode:
        run_for_lines(module, build_argv(module, action, entry))
    return changed


def check_options(module):
    """Fail if the options are incompatible. Split the `entry` option into the options that it stands for."""
    args = module.args
    state = args["state"]
    if not os.path.lexists(args["path"]):
        module.fail("%s does not exist" % args["path"], lacks=("path", args["path"]))
    if state == "query" and args["recursive"]:
        module.fail("recursive cannot be used with state=query")
    if state == "query" and args["recalculate_mask"] != "default":
        module.fail("recalculate_mask cannot be used with state=query")
    if args["entry"]:
        if state == "query":
            module.fail("entry cannot be used with state=query, the default: set state to present or absent")
        if args["etype"] or args["entity"] or args["permissions"]:
            module.fail("entry cannot be combined with etype, entity or permissions")
        if args["use_nfsv4_acls"]:
            return
        default, args["etype"], args["entity"], args["permissions"] = split_entry(args["entry"], module)
        args["default"] = args["default"] or default
        if state == "present" and not args["permissions"]:
            module.fail("an entry to set needs permissions: %s" % args["entry"])
    if state != "query" and not args["etype"]:
        module.fail("state=%s needs etype or entry" % state)
    if state == "present" and not args["permissions"]:
        module.fail("state=present needs permissions")


def run(module):
    """Set or remove the entry as `state` asks, and return the resulting ACL."""
    args = module.args
    check_options(module)
    state, nfs = args["state"], args["use_nfsv4_acls"]
    changed, msg = False, "current acl"
    if state != "query":
        permissions = args["permissions"] if state == "present" or nfs else None
        entry = args["entry"] if nfs and args["entry"] else build_entry(args["etype"], args["entity"], permissions, nfs)
        action = "set" if state == "present" else "remove"
        try:
            changed = (change_nfs_acl if nfs else change_posix_acl)(module, action, entry)
        except OSError as error:
            module.fail("cannot change the ACLs of %s: %s" % (args["path"], error))
        msg = "%s is %s" % (entry, state)
    return {"changed": changed, "msg": msg, "acl": run_for_lines(module, build_argv(module, "get"))}


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
