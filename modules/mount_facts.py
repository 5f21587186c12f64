"""Gather facts about the host's current and configured mounts."""

import fnmatch
import os
import re

from pyplay.remote.module_utils.usage import usage, usage_in_time

TRAITS = {
    "facts": {"names": ("aggregate_mounts", "mount_points")},
    "sets_variables": True,
    "sure_facts": ("mount_points",),
    "inspects": ("mount", "/etc/fstab"),
}
OPTIONS = {
    "options": {
        "devices": {
            "type": "list",
            "elements": "str",
            "doc": "List only mounts whose device matches one of these globs.",
        },
        "fstypes": {
            "type": "list",
            "elements": "str",
            "doc": "List only mounts whose file system type matches one of these globs.",
        },
        "sources": {
            "type": "list",
            "elements": "str",
            "doc": "Files to read. all, static and dynamic stand for the usual files; mount runs `mount_binary`.",
        },
        "mount_binary": {
            "type": "raw",
            "default": "mount",
            "nullable": True,
            "doc": "Program that lists mounts; null for none.",
        },
        "timeout": {
            "type": "float",
            "doc": "Time limit in seconds for reading each mount's size, and for running `mount_binary`.",
        },
        "on_timeout": {
            "type": "str",
            "default": "error",
            "choices": ["error", "warn", "ignore"],
            "doc": "What to do after a timeout.",
        },
        "include_aggregate_mounts": {
            "type": "bool",
            "doc": "Also list every mount found, since several may share a mount point.",
        },
    },
    "check_mode": "full",
    "diff": False,
    "platforms": "posix",
    "returns": {"ansible_facts": "The facts mount_points (mounts by path) and aggregate_mounts (a list of mounts)."},
}

DYNAMIC_SOURCES = ("/etc/mtab", "/proc/mounts", "/etc/mnttab")
STATIC_SOURCES = ("/etc/fstab", "/etc/vfstab", "/etc/filesystems")
_LINUX_LINE = re.compile(r"^(?P<device>.+?) on (?P<mount>.+) type (?P<fstype>\S+) \((?P<options>.*)\)")
_BSD_LINE = re.compile(r"^(?P<device>.+?) on (?P<mount>.+) \((?P<fstype>[^,)]+)(?:, ?(?P<options>.*))?\)")
_AIX_LINE = re.compile(
    r"^(?:(?P<node>\S+)\s+)??(?P<device>\S+)\s+(?P<mount>/\S*)\s+(?P<fstype>\S+)"
    r"\s+\w{3} \d+ \d\d:\d\d(?:\s+(?P<options>\S+))?$"
)


def unescape(text):
    r"""Return a field of fstab or mtab with its octal escapes decoded, such as \040 for a space."""
    return re.sub(r"\\([0-7]{3})", lambda match: chr(int(match.group(1), 8)), text)


def parse_fstab(text):
    """Yield (line, mount) for each entry of fstab, mtab or /proc/mounts. Source: fstab(5)."""
    for line in text.splitlines():
        words = line.split()
        if len(words) < 3 or line.lstrip().startswith("#"):
            continue
        device, mount, fstype = (unescape(word) for word in words[:3])
        info = {"device": device, "mount": mount, "fstype": fstype, "options": words[3] if len(words) > 3 else ""}
        for name, word in zip(("dump", "passno"), words[4:6]):
            info[name] = int(word) if word.isdigit() else word
        yield line.strip(), info


def parse_vfstab(text):
    """Yield (line, mount) for each entry of Solaris's vfstab.

    The fields are: device, device to check, mount point, type, fsck pass, mount at boot, options.
    """
    for line in text.splitlines():
        words = line.split()
        if len(words) < 7 or line.lstrip().startswith("#"):
            continue
        info = {"device": words[0], "mount": words[2], "fstype": words[3], "options": words[6]}
        info.update(device_to_fsck=words[1], passno=int(words[4]) if words[4].isdigit() else words[4])
        yield line.strip(), dict(info, **{"mount at boot": words[5]})


def parse_mnttab(text):
    """Yield (line, mount) for each entry of Solaris's mnttab (device, mount point, type, options, time)."""
    for line in text.splitlines():
        words = line.split()
        if len(words) == 5:
            info = {
                "device": words[0],
                "mount": words[1],
                "fstype": words[2],
                "options": words[3],
                "time": int(words[4]),
            }
            yield line.strip(), info


def parse_aix_filesystems(text):
    """Yield (stanza, mount) for each entry of AIX's /etc/filesystems.

    Each stanza starts with a mount point. Linux has an unrelated file of the same name, which yields nothing.
    """
    for block in re.findall(r"^(/[^\n:]*:(?:\n[ \t]+[^\n]*)+)", text, re.MULTILINE):
        head, _, body = block.partition(":")
        pairs = dict(re.findall(r"^\s+(\w+)\s*=\s*(.*?)\s*$", body, re.MULTILINE))
        if "vfs" in pairs:
            info = {"device": pairs.pop("dev", ""), "mount": head, "fstype": pairs.pop("vfs")}
            if "nodename" in pairs:
                info["device"] = "%s:%s" % (pairs.pop("nodename"), info["device"])
            yield block, dict(info, options=pairs.pop("options", ""), attributes=pairs)


def parse_mount_output(text):
    """Yield (line, mount) for each line that the mount program prints on Linux, the BSDs or AIX."""
    for line in text.splitlines():
        match = _LINUX_LINE.match(line) or _BSD_LINE.match(line) or _AIX_LINE.match(line)
        if match is None:
            continue
        info = {name: match.group(name) or "" for name in ("device", "mount", "fstype", "options")}
        info["options"] = info["options"].replace(", ", ",")
        if match.groupdict().get("node"):
            info["device"] = "%s:%s" % (match.group("node"), info["device"])
        yield line, info


PARSERS = {"/etc/vfstab": parse_vfstab, "/etc/mnttab": parse_mnttab, "/etc/filesystems": parse_aix_filesystems}


def wanted_sources(module):
    """Return the files to read in order, with `all`, `dynamic` and `static` expanded.

    The list can also contain two special entries:

    - None: run the mount program.
    - False: run the mount program only if none of the `DYNAMIC_SOURCES` had entries.
    """
    program = module.args["mount_binary"]
    names = module.args["sources"]
    chosen = []
    for name in ["all"] if names is None else names:
        if name in ("all", "dynamic"):
            chosen += DYNAMIC_SOURCES
            if program is not None:
                chosen.append(False)  # run the program only if these files have no entries
        if name in ("all", "static"):
            chosen += STATIC_SOURCES
        elif name in ("mount", program) and program is not None:
            chosen.append(None)
        elif name != "dynamic":
            if not name:
                module.fail("sources contains an empty name")
            chosen.append(name)
    return chosen


def collect(module):
    """Yield (source, line, mount) for every entry of the sources."""
    seen, has_dynamic_entries = set(), False
    for source in wanted_sources(module):
        if source is None or (source is False and not has_dynamic_entries):
            for line, info in parse_mount_output(program_output(module)):
                yield "mount", line, info
            continue
        if source is False or not os.path.isfile(source) or os.path.realpath(source) in seen:
            continue
        seen.add(os.path.realpath(source))
        with open(source, "rb") as stream:
            text = stream.read().decode("utf-8", "surrogateescape")
        entries = list(PARSERS.get(source, parse_fstab)(text))
        has_dynamic_entries = has_dynamic_entries or (bool(entries) and source in DYNAMIC_SOURCES)
        for line, info in entries:
            yield source, line, info


def handle_timeout(module, text):
    """Handle a timeout as `on_timeout` says: fail, warn or continue."""
    if module.args["on_timeout"] == "error":
        module.fail(text)
    elif module.args["on_timeout"] == "warn":
        module.warn(text)


def program_output(module):
    """Return the output of the mount program."""
    from pyplay.remote.module_utils import process  # noqa: PLC0415  # rarely needed, because most hosts have the files

    argv = module.args["mount_binary"]
    if not isinstance(argv, str):
        module.fail("mount_binary must be the name of a program, or null")
    program = module.find_program(argv, required=True)
    try:
        rc, out, err = process.run([program], timeout=module.args["timeout"])
    except process.TimedOut:
        handle_timeout(module, "%s did not finish within %s seconds" % (program, module.args["timeout"]))
        return ""
    if rc != 0:
        module.fail("%s failed: %s" % (program, err.strip()))
    return out


def sizes(module, path):
    """Return the sizes of the file system at `path`, or None if it took too long."""
    timeout = module.args["timeout"]
    return usage(path) if timeout is None else usage_in_time(path, timeout)


def uuids(module):
    """Return {device: UUID}."""
    top = "/dev/disk/by-uuid"
    if not os.path.isdir(top):
        lsblk = module.find_program("lsblk")
        out = module.run_command([lsblk, "--list", "--noheadings", "--paths", "-o", "NAME,UUID"])[1] if lsblk else ""
        return dict(words for words in map(str.split, out.splitlines()) if len(words) == 2)
    return {os.path.realpath(os.path.join(top, name)): name for name in os.listdir(top)}


def uuid_of(device, uuids_by_device):
    """Return the UUID of a device, from its name or from udev."""
    if device.upper().startswith("UUID="):
        return device[5:].strip('"')
    return uuids_by_device.get(os.path.realpath(device)) if device.startswith("/") else None


def run(module):
    """Return the first mount of each mount point. If `include_aggregate_mounts` is set, also list all mounts."""
    args = module.args
    if args["timeout"] is not None and args["timeout"] <= 0:
        module.fail("timeout must be a positive number of seconds or null, not %s" % args["timeout"])
    uuids_by_device = uuids(module)
    mounts = []
    for source, line, info in collect(module):
        if args["devices"] and not any(fnmatch.fnmatch(info["device"], glob) for glob in args["devices"]):
            continue
        if args["fstypes"] and not any(fnmatch.fnmatch(info["fstype"], glob) for glob in args["fstypes"]):
            continue
        info["ansible_context"] = {"source": source, "source_data": line}
        mounts.append(info)
    add_sizes_and_uuids(module, mounts, uuids_by_device)
    points = {}
    for info in mounts:
        points.setdefault(info["mount"], info)
    if len(points) < len(mounts) and args["include_aggregate_mounts"] is None:
        module.warn(
            "several mounts share a mount point: set include_aggregate_mounts to true to list them all, or to "
            "false to hide this warning"
        )
    facts = {"mount_points": points, "aggregate_mounts": mounts if args["include_aggregate_mounts"] else []}
    return {"ansible_facts": facts}


def add_sizes_and_uuids(module, mounts, uuids_by_device):
    """Add sizes and UUIDs to the mounts; each mount point is queried once."""
    sizes_by_path = {}
    for info in mounts:
        path = info["mount"]
        if path not in sizes_by_path:
            sizes_by_path[path] = sizes(module, path)
            if sizes_by_path[path] is None:
                text = "the file system at %s (%s) did not answer within %s seconds"
                handle_timeout(module, text % (path, info["fstype"], module.args["timeout"]))
        info.update(sizes_by_path[path] or {}, uuid=uuid_of(info["device"], uuids_by_device))


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
