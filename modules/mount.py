"""Manage mounts and their fstab entries."""

import contextlib
import os
import re

from pyplay.remote.module_utils import check_mode_predictions, copies, files, parents, phrases, pinning, replacing

TRAITS = {
    "collection": "ansible.posix",
    "touches": {"writes": ("path", "name"), "reads": ("src",), "parents": True, "database": "mounts"},
    "named_by": ("mount", "path", "name"),
}
OPTIONS = {
    "options": {
        "path": {"type": "path", "required": True, "aliases": ["name"], "doc": "The mount point."},
        "src": {"type": "path", "doc": "The device, remote file system or directory to mount."},
        "fstype": {"type": "str", "doc": "Type of the file system."},
        "opts": {"type": "str", "doc": "Comma-separated mount options."},
        "opts_no_log": {
            "type": "bool",
            "default": False,
            "doc": "Hide the mount options, which may contain a password.",
        },
        "dump": {"type": "str", "doc": "The fstab field for dump(8); 0 if unset."},
        "passno": {"type": "str", "doc": "The fstab field for the order of fsck(8) checks; 0 if unset."},
        "state": {
            "type": "str",
            "required": True,
            "choices": [
                "absent",
                "absent_from_fstab",
                "mounted",
                "present",
                "unmounted",
                "remounted",
                "ephemeral",
            ],
            "doc": (
                "mounted: mounted and in fstab; present: in fstab; ephemeral: only mounted; absent: neither, and"
                " no mount point; absent_from_fstab: not in fstab; unmounted and remounted leave fstab "
                "unchanged."
            ),
        },
        "fstab": {"type": "str", "doc": "The file to use instead of /etc/fstab."},
        "boot": {
            "type": "bool",
            "default": True,
            "doc": "Mount the file system at boot; if false, the option noauto is added.",
        },
        "backup": {"type": "bool", "default": False, "doc": "Back up fstab before changing it."},
    },
    "required_if": [
        ["state", "mounted", ["src", "fstype"]],
        ["state", "present", ["src", "fstype"]],
        ["state", "ephemeral", ["src", "fstype"]],
    ],
    "check_mode": "full",
    "diff": True,
    "resource": {"kind": "mount", "identity": ["path", "fstab"], "survey": "mount.Mount"},
    "undo": {"remove": True, "restore": True},
    "platforms": "posix",
    "returns": {"name": "The mount point.", "backup_file": "Path of the backup.", "fstab": "The fstab file."},
}

FIELDS = ("src", "name", "fstype", "opts", "dump", "passno")
_RESTRICTIONS = {"nodev", "noexec", "nosuid"}


def escape(text):
    r"""Return a field escaped for fstab, with spaces as \040. Source: fstab(5)."""
    return re.sub(r"[\\ \t&]", lambda match: "\\%03o" % ord(match.group()), text)


def unescape(text):
    r"""Return an fstab field with its octal escapes decoded, such as \040 for a space."""
    return re.sub(r"\\([0-7]{3})", lambda match: chr(int(match.group(1), 8)), text)


def wanted_fields(args):
    """Return the fields of the fstab line that the task asks for."""
    opts = args["opts"] or "defaults"
    if not args["boot"]:
        opts += ",noauto"
    fields = {"src": args["src"], "name": args["path"], "fstype": args["fstype"], "opts": opts}
    return dict(fields, dump=args["dump"] or "0", passno=args["passno"] or "0")


def parse(line):
    """Return the fields of a line of fstab, or None if it is not an entry."""
    words = re.split(r"(?:^|\s)#", line)[0].split()
    return dict(zip(FIELDS, map(unescape, words))) if len(words) in (4, 5, 6) else None


def is_same_mount(fields, wanted):
    """Whether the fstab line `fields` describes the wanted mount.

    Lines are compared by mount point. Lines with the mount point `swap` or `none` are compared by source as well.
    """
    if fields is None or fields["name"] != wanted["name"]:
        return False
    return wanted["name"] not in ("none", "swap") or wanted["src"] is None or fields["src"] == wanted["src"]


def edit(lines, wanted, present):
    """Return the fstab lines with the wanted entry set, or removed if `present` is false."""
    new_lines, done = [], False
    for line in lines:
        fields = parse(line)
        if not is_same_mount(fields, wanted):
            new_lines.append(line)
        elif present:
            new_lines.append(line if fields == wanted else " ".join(escape(wanted[name]) for name in FIELDS))
            done = True
    if present and not done:
        new_lines.append(" ".join(escape(wanted[name]) for name in FIELDS))
    return new_lines


class Mounts:
    """The kernel's mounts. Source: proc(5), /proc/self/mountinfo."""

    def __init__(self):
        """Read the list."""
        self.points = {}
        with open("/proc/self/mountinfo") as stream:
            for line in stream:
                words = line.split()
                rest = words[words.index("-") + 1 :]
                self.points[unescape(words[4])] = {
                    "root": unescape(words[3]),
                    "opts": set(words[5].split(",")) | set(rest[2].split(",")),
                    "fstype": rest[0],
                    "src": unescape(rest[1]),
                }

    def at(self, path):
        """Return the mount at `path`, or None."""
        return self.points.get(os.path.realpath(path))


def is_bind(args):
    """Whether the options ask for a bind mount."""
    return bool({"bind", "rbind"} & set((args["opts"] or "").split(",")))


def has_same_source(args, mounted):
    """Whether the mounted source is the one that the task names."""
    if is_bind(args):
        return os.path.exists(args["src"]) and os.path.samefile(args["src"], args["path"])
    src = args["src"]
    match = re.match(r"(UUID|LABEL|PARTUUID|PARTLABEL)=\"?([^\"]*)", src)
    if match:
        src = "/dev/disk/by-%s/%s" % (match.group(1).lower(), match.group(2))
    if os.path.realpath(src) == os.path.realpath(mounted["src"]) or src.rstrip("/") == mounted["src"].rstrip("/"):
        return True
    image = backing_file(mounted["src"])
    if image is None:
        return os.path.isfile(src)  # FUSE and mount helpers do not show which file they mounted
    if match and not os.path.exists(src):
        return True  # without udev, nothing shows which device has this UUID or label
    if os.path.exists(src) and os.path.exists(image):
        return os.path.samefile(src, image)
    return image in (os.path.realpath(src), os.path.realpath(src) + " (deleted)")


def backing_file(device):
    """Return the file behind a loop device or one of its partitions, or None if it is unknown."""
    match = re.match(r"/dev/(loop\d+)", device)
    if not match:
        return None
    try:
        return os.fsdecode(files.read_bytes("/sys/block/%s/loop/backing_file" % match.group(1))).rstrip("\n")
    except OSError:
        return None


def run_or_fail(module, argv):
    """Run mount or umount, and fail the module if the program fails."""
    program = module.find_program(argv[0], required=True)
    rc, out, err = module.run_command([program] + argv[1:])
    if rc != 0:
        phrase = phrases.UNMOUNT_FAILED if argv[0] == "umount" else phrases.MOUNT_FAILED
        module.fail("%s %s" % (phrase % module.args["path"], (err or out).strip()), rc=rc)


def mount(module, without_fstab):
    """Mount the file system from its fstab entry. If `without_fstab` is true, use the task's options instead."""
    args = module.args
    if without_fstab:
        argv = ["mount", "-t", args["fstype"], args["src"], args["path"]]
        if args["opts"]:
            argv[1:1] = ["-o", args["opts"]]
        if is_bind(args):
            argv = ["mount", "-o", args["opts"], args["src"], args["path"]]
    else:
        argv = ["mount", args["path"]]
        if args["fstab"] not in (None, "/etc/fstab"):
            argv[1:1] = ["-T", args["fstab"]]
    run_or_fail(module, argv)


def remount(module):
    """Mount again with new options. If that is not possible, unmount and mount, unless the options would be lost."""
    args = module.args
    opts = "remount" + ("," + args["opts"] if args["opts"] else "")
    argv = ["mount", "-o", opts, args["path"]]
    if args["state"] == "ephemeral":  # with a source, mount takes no options from fstab or from the present mount
        argv[-1:-1] = ["-t", args["fstype"], args["src"]]
    elif args["fstab"] not in (None, "/etc/fstab") and not args["opts"]:
        argv[1:1] = ["-T", args["fstab"]]
    if args["state"] == "remounted" and args["opts"] not in (None, "", "defaults"):
        run_or_fail(module, argv)
    elif module.run_command([module.find_program("mount", required=True)] + argv[1:])[0] != 0:
        run_or_fail(module, ["mount"])  # what is unmounted stays so if the program does not work at all
        run_or_fail(module, ["umount", args["path"]])
        mount(module, args["state"] == "ephemeral")


class MountTask:
    """The state of one module call. Changes fstab, the mount and the mount point, and collects the result."""

    def __init__(self, module):
        """Read fstab and the list of mounts."""
        self.module, self.args = module, module.args
        self.fstab = self.args["fstab"] or "/etc/fstab"
        self.mounted = Mounts().at(self.args["path"])
        self.result = {"changed": False, "name": self.args["path"], "fstab": self.fstab, "backup_file": ""}
        self.rollback = contextlib.ExitStack()  # takes back what was done, if mount or umount fails

    def write_fstab(self, present):
        """Set the fstab line, or remove it if `present` is false. Return whether that changes the file."""
        args, path = self.args, self.fstab
        self.module.lock(path)
        original = replacing.Original(path)
        before = original.text()
        wanted = wanted_fields(args)
        old_lines = files.lines_of(before)
        lines = edit(old_lines, wanted, present)
        after = "".join(line + "\n" for line in lines)
        if self.module.diff:
            header = {"before_header": path, "after_header": path}
            self.result["diff"] = dict(header, before=before, after=after if lines != old_lines else before)
        if lines == old_lines:
            return False
        if not self.module.check_mode:
            if args["backup"] and os.path.exists(path):
                self.result["backup_file"] = copies.backup(path)
            replacing.replace_content(path, after.encode("utf-8", "surrogateescape"), original=original)
            self.rollback.callback(replacing.replace_content, path, original.data or b"")
        self.module.notes["content"] = after
        self.result["changed"] = True
        return True

    def make_mount_point(self):
        """Make the mount point and its parents, if they are missing."""
        path, missing = files.absolute(self.args["path"]), []
        while not os.path.lexists(path):
            missing.insert(0, path)
            path = os.path.dirname(path)
        for directory in missing:
            self.rollback.callback(pinning.remove_if_empty, directory)
        try:
            if missing:
                parents.make_directories(self.args["path"])
        except OSError as error:
            self.module.fail("cannot create %s: %s" % (self.args["path"], error.strerror or error))

    def ensure_mounted(self, without_fstab):
        """Mount the file system if it is not mounted. Remount it if its fstab line or its options have changed."""
        module, path = self.module, self.args["path"]
        if self.mounted is not None and not has_same_source(self.args, self.mounted):
            text = "%s is already mounted from %s" % (path, self.mounted["src"])
            if without_fstab:
                module.fail(text)
            module.warn(text + ", and stays so until it is unmounted")
        if not module.check_mode:
            self.make_mount_point()
        if self.mounted is not None and not without_fstab:
            self.rollback.callback(self.mount_as_before)  # it runs last, when fstab has its old line again
        # As in ansible.posix, an ephemeral mount is always remounted: the kernel does not show all its options.
        remounts = (not module.checks_drift or self.options_differ()) if without_fstab else self.write_fstab(True)
        if self.mounted is not None and not remounts:
            lacking = set((self.args["opts"] or "").split(",")) & _RESTRICTIONS - self.mounted["opts"]
            if lacking:
                module.warn("%s stays mounted without %s: use state=remounted" % (path, ", ".join(sorted(lacking))))
            return
        self.result["changed"] = True
        if module.check_mode:
            return
        if self.mounted is None:
            mount(module, without_fstab)
        else:
            remount(module)

    def mount_as_before(self):
        """Mount the file system again if a failed remount has left it unmounted."""
        if Mounts().at(self.args["path"]) is None:
            self.module.run_command(["mount", "-T", self.fstab, self.args["path"]])

    def options_differ(self):
        """Whether the current mount lacks a wanted option. Only options that the kernel lists are compared."""
        visible_options = {"ro", "rw", "nosuid", "nodev", "noexec", "noatime", "relatime", "sync"}
        wanted = set((self.args["opts"] or "").split(",")) & visible_options
        return self.mounted is not None and not wanted <= self.mounted["opts"]

    def ensure_unmounted(self):
        """Unmount."""
        if self.mounted is not None:
            self.result["changed"] = True
            if not self.module.check_mode:
                run_or_fail(self.module, ["umount", self.args["path"]])

    def ensure_absent(self):
        """Remove the fstab line. If there was one, also unmount and remove the mount point."""
        path = self.args["path"]
        if not self.write_fstab(False):
            if self.mounted is not None:
                self.module.warn("%s stays mounted, since fstab has no entry for it: use state=unmounted" % path)
            return
        self.ensure_unmounted()
        if os.path.isdir(path) and not os.path.islink(path) and not self.module.check_mode:
            try:
                os.rmdir(path)
            except OSError as error:
                self.module.warn("the mount point %s stays: %s" % (path, error.strerror or error))


def run(module):
    """Bring the fstab line and the mount into the wanted state."""
    args = module.args
    state = args["state"]
    if args["opts_no_log"] and args["opts"]:
        for option in args["opts"].split(","):
            module.hide(option.partition("=")[2])
    task = MountTask(module)
    if state != "ephemeral" and not module.check_mode and not os.path.lexists(task.fstab):  # as in ansible.posix
        parents.make_directories(os.path.dirname(task.fstab))
        replacing.replace_content(task.fstab, b"")
    if state == "present":
        task.write_fstab(True)
    elif state in ("mounted", "ephemeral"):
        with task.rollback:
            task.ensure_mounted(state == "ephemeral")
            task.rollback.pop_all()
    elif state == "absent":
        with task.rollback:  # without its line, a busy volume would not be unmounted by a later run
            task.ensure_absent()
            task.rollback.pop_all()
    elif state == "absent_from_fstab":
        task.write_fstab(False)
    elif state == "unmounted":
        task.ensure_unmounted()
    elif state == "remounted":
        text = "%s is not mounted" % args["path"]
        if task.mounted is None and not check_mode_predictions.only_warns(module, "fail: " + text):
            module.fail(text)
        task.result["changed"] = True
        if not module.check_mode:
            remount(module)
    fields = wanted_fields(args)
    reported_keys = ("src", "fstype", "opts", "dump", "passno")
    task.result.update({name: fields[name] for name in reported_keys if fields[name] is not None})
    task.result["boot"] = "yes" if args["boot"] else "no"
    return task.result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
