"""Set kernel parameters, now and for the next boot."""

import os
import re

from pyplay.remote.module_utils import files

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
        "reload": {"type": "bool", "default": True, "doc": "If `sysctl_file` changed, load it into the kernel."},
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


def normalize_value(text):
    """Normalize a value: strip white space, and write booleans as 1 and 0."""
    text = text.strip()
    return {"yes": "1", "true": "1", "on": "1", "no": "0", "false": "0", "off": "0"}.get(text.lower(), text)


def proc_path(name):
    """Return the parameter's file in /proc/sys.

    If the first separator is a dot, dots and slashes are swapped: `net.ipv4.conf.eth0/1.rp_filter` becomes
    `net/ipv4/conf/eth0.1/rp_filter`. Source: sysctl(8).
    """
    first = re.search(r"[./]", name)
    if first and first.group() == ".":
        name = name.translate(str.maketrans("./", "/."))
    return os.path.join("/proc/sys", name)


def is_same_name(one, other):
    """Whether two names refer to the same parameter."""
    return proc_path(one) == proc_path(other)


def edit(text, name, value):
    """Return the file's text with the parameter set to the normalized `value`, or removed if `value` is None."""
    new_lines, done = [], False
    for line in text.splitlines():
        key, equals, old = line.partition("=")
        if not equals or line.lstrip().startswith(("#", ";")) or not is_same_name(key.strip().lstrip("-"), name):
            new_lines.append(line)
        elif value is not None and not done:
            done = True
            new_lines.append(line if old.strip() == value else "%s=%s" % (key.strip(), value))
    if value is not None and not done:
        new_lines.append("%s=%s" % (name, value))
    return "".join(line + "\n" for line in new_lines)


def read_kernel_value(name):
    """Return the parameter's current value, or None if the kernel has no such parameter."""
    try:
        with open(proc_path(name)) as stream:
            return stream.read()
    except OSError:
        return None


def run(module):
    """Set the parameter."""
    args = module.args
    name, path = args["name"], args["sysctl_file"]
    if not name.strip():
        module.fail("name is empty")
    value = None if args["state"] == "absent" else normalize_value(args["value"])
    if value == "":
        module.fail("value is empty")
    try:
        original = files.Original(path)
    except OSError as error:
        module.fail("cannot read %s: %s" % (path, error.strerror or error))
    before = original.text()
    after = edit(before, name, value)
    file_changed = before.splitlines() != after.splitlines()
    module.notes["content"] = after if file_changed else before
    kernel_changed = False
    if args["sysctl_set"] and value is not None:
        current = read_kernel_value(name)
        if current is None and not args["ignoreerrors"]:
            module.fail("the kernel has no parameter %s" % name)
        # Ignore white space, because the kernel writes tabs between numbers.
        kernel_changed = current is not None and current.split() != value.split()
    if not module.check_mode:
        if file_changed:
            files.replace_content(path, after.encode("utf-8", "surrogateescape"), original=original)
        ignore = ["-e"] if args["ignoreerrors"] else []
        if kernel_changed:
            module.run_command(["sysctl"] + ignore + ["-w", "%s=%s" % (name, value)], check=not ignore)
        if file_changed and args["reload"]:
            module.run_command(["sysctl"] + ignore + ["-p", path], check=not ignore)
    result = {"changed": file_changed or kernel_changed}
    if module.diff:
        result["diff"] = {"before": before, "after": after, "before_header": path, "after_header": path}
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
