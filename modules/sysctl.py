"""Set kernel parameters, now and for the next boot."""

import os
import re
import sys

from pyplay.remote.module_utils import files, phrases, replacing

TRAITS = {
    "collection": "ansible.posix",
    "makes": (),
    "touches": {"database": "sysctl"},
    "named_by": ("sysctl", "name", "key"),
}
OPTIONS = {
    "options": {
        "name": {
            "type": "str",
            "required": True,
            "aliases": ["key"],
            "doc": "The parameter, written with dots or slashes.",
        },
        "value": {"type": "str", "aliases": ["val"], "doc": "The parameter's value."},
        "state": {
            "type": "str",
            "default": "present",
            "choices": ["present", "absent"],
            "doc": "Whether `sysctl_file` should set the parameter.",
        },
        "sysctl_file": {"type": "path", "default": "/etc/sysctl.conf", "doc": "The configuration file to edit."},
        "sysctl_set": {"type": "bool", "default": False, "doc": "Also set the value in the running kernel."},
        "reload": {
            "type": "bool",
            "default": True,
            "doc": "Load `sysctl_file` if it changed, or if the kernel has another value.",
        },
        "ignoreerrors": {"type": "bool", "default": False, "doc": "Ignore parameters that the kernel does not know."},
    },
    "required_if": [["state", "present", ["value"]]],
    "check_mode": "full",
    "diff": True,
    "resource": {"kind": "sysctl", "identity": ["sysctl_file", "name"], "survey": "sysctl.Parameter"},
    "undo": {"remove": True, "restore": True},
    "platforms": "posix",
    "returns": {"changed": "Whether the file or the kernel was changed."},
}

_DEFAULT_FILE = "/etc/sysctl.conf"
_BOOT_DIRECTORIES = ("/etc/sysctl.d", "/run/sysctl.d", "/usr/local/lib/sysctl.d", "/usr/lib/sysctl.d", "/lib/sysctl.d")
# Some versions of procps report these errors and still exit with 0.
_REFUSED = re.compile(r'^sysctl: setting key "[^"]+": (Invalid argument|Read-only file system)$', re.MULTILINE)


def normalize_value(text):
    """Normalize a value: strip white space, and write booleans as 1 and 0."""
    text = text.strip()
    if text.lower() in ("yes", "y", "true", "t", "on"):
        return "1"
    return "0" if text.lower() in ("no", "n", "false", "f", "off") else text


def proc_path(name):
    """Return the parameter's file in /proc/sys.

    If the first separator is a dot, dots and slashes are swapped: `net.ipv4.conf.eth0/1.rp_filter` becomes
    `net/ipv4/conf/eth0.1/rp_filter`. Source: sysctl(8).
    """
    first = re.search(r"[./]", name)
    if first and first.group() == ".":
        name = name.translate(str.maketrans("./", "/."))
    return os.path.join("/proc/sys", name)


def edit(text, name, value):
    """Return the file's text with the parameter set to the normalized `value`, or removed if `value` is None."""
    new_lines, current = [], None
    for line in files.lines_of(text):
        key, equals, old = map(str.strip, line.partition("="))
        if not equals or key != name:
            new_lines.append(line)
            continue
        if value is not None and current is None:
            new_lines.append("%s=%s" % (key, value))
        current = old
    if current == value:
        return text
    if current is None:
        new_lines.append("%s=%s" % (name, value))
    return "".join(line + "\n" for line in new_lines)


def read_kernel_value(module, name):
    """Return the parameter's current value, or None if the kernel has no such parameter."""
    if not sys.platform.startswith("linux"):
        rc, out, _ = module.run_command(["sysctl", "-n", name])
        return None if rc else out
    try:
        with open(proc_path(name)) as stream:
            return stream.read()
    except OSError:
        return None


def has_unloaded_value(module: object, text: str) -> bool:
    """Whether the file content `text` gives a parameter another value than the kernel has."""
    settings = (line.partition("=") for line in files.lines_of(text) if not line.lstrip().startswith(("#", ";")))
    values = {key.strip().lstrip("-"): value for key, equals, value in settings if equals}
    for name, value in values.items():
        current = read_kernel_value(module, name)
        if current is not None and current.split() != value.split():
            return True
    return False


def is_ignored_at_boot(path: str) -> bool:
    """Whether `path` is /etc/sysctl.conf on a systemd host, and no link leads there. Source: sysctl.d(5)."""
    if os.path.normpath(path) != _DEFAULT_FILE or not os.path.isdir("/run/systemd/system"):
        return False
    directories = (top for top in _BOOT_DIRECTORIES if os.access(top, os.R_OK))
    read = (os.path.join(top, name) for top in directories for name in os.listdir(top) if name.endswith(".conf"))
    return os.path.realpath(path) not in map(os.path.realpath, read)


def run_sysctl(module, failure, *arguments, **result):
    """Run sysctl. If it could not set a value, fail with `result` and a message that starts with `failure`."""
    argv = ["sysctl"] + (["-e"] if module.args["ignoreerrors"] else []) + list(arguments)
    rc, out, err = module.run_command(argv)
    if rc != 0 or _REFUSED.search(err):
        result.update(cmd=" ".join(argv), rc=rc, stdout=out, stderr=err)
        module.fail("%s %s" % (failure, (err or out).strip()), **result)


def run(module):
    """Set the parameter."""
    args = module.args
    name, path = args["name"].strip(), args["sysctl_file"]
    if not name:
        module.fail("name is empty")
    value = None if args["state"] == "absent" else normalize_value(args["value"])
    if value == "":
        module.fail("value is empty")
    if value is not None and is_ignored_at_boot(path):
        module.warn(
            "this host does not read %s at boot, so a reboot loses the setting; "
            "use a file such as `sysctl_file: /etc/sysctl.d/90-local.conf`" % path
        )
    module.lock(path)
    try:
        original = replacing.Original(path)
    except OSError as error:
        module.fail("cannot read %s: %s" % (path, error.strerror or error))
    before = original.text()
    after = edit(before, name, value)
    file_changed = before != after
    module.notes["content"] = after
    kernel_changed = False
    current = None
    if value is not None and (args["sysctl_set"] or args["reload"]):
        current = read_kernel_value(module, name)
        if current is None:  # ansible.posix reloads the file on every run; an apply only if that has an effect
            always_reloads = module.terms is None or not args["ignoreerrors"]
            kernel_changed = args["reload"] and (always_reloads or has_unloaded_value(module, after))
        else:  # ignore white space, because the kernel writes tabs between numbers
            kernel_changed = current.split() != value.split()
    if not module.check_mode:
        if args["sysctl_set"] and value is not None and (kernel_changed or current is None):
            run_sysctl(module, "setting %s failed:" % name, "-w", "%s=%s" % (name, value))
        if file_changed:
            replacing.replace_content(
                path,
                after.encode("utf-8", "surrogateescape"),
                original=original,
                moved_from=os.path.dirname(original.target),
            )
        if (file_changed or kernel_changed) and args["reload"]:
            run_sysctl(module, phrases.RELOAD_FAILED, "-p", path, changed=file_changed)
    result = {"changed": file_changed or kernel_changed}
    if module.diff:
        result["diff"] = {"before": before, "after": after, "before_header": path, "after_header": path}
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
