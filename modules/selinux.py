"""Set the SELinux mode: enforcing, permissive or disabled."""

import os
import re

from pyplay.remote.module_utils import replacing

TRAITS = {"collection": "ansible.posix", "makes": ()}
OPTIONS = {
    "options": {
        "state": {
            "type": "str",
            "required": True,
            "choices": ["enforcing", "permissive", "disabled"],
            "doc": "The mode.",
        },
        "policy": {"type": "str", "doc": "Name of the policy, such as targeted; required unless state=disabled."},
        "configfile": {
            "type": "str",
            "default": "/etc/selinux/config",
            "aliases": ["conf", "file"],
            "doc": "The SELinux configuration file.",
        },
        "update_kernel_param": {
            "type": "bool",
            "default": False,
            "doc": "Also disable SELinux on the kernel command line, with grubby.",
        },
    },
    "required_if": [["state", "enforcing", ["policy"]], ["state", "permissive", ["policy"]]],
    "check_mode": "full",
    "diff": False,
    "resource": {"kind": "selinux", "identity": ["configfile"], "survey": "setting.Selinux"},
    "undo": {"restore": ["state", "policy"], "same": ["policy"]},
    "platforms": "linux",
    "returns": {
        "msg": "What was changed.",
        "configfile": "The SELinux configuration file.",
        "policy": "The policy.",
        "state": "The mode.",
        "reboot_required": "Whether the host must reboot for the mode to take full effect.",
    },
}

ENFORCE = "/sys/fs/selinux/enforce"


def running_mode():
    """Return the mode of the running kernel."""
    try:
        with open(ENFORCE) as stream:
            return "enforcing" if stream.read().strip() == "1" else "permissive"
    except OSError:
        return "disabled"


def read_setting(text, name):
    """Return the value of `name` in the configuration file's `text`, or None if it is not set."""
    match = re.search(r"^\s*%s=\s*(\S*)" % name, text, re.MULTILINE)
    return match.group(1) if match else None


def with_setting(text, name, value):
    """Return the file's text with a setting changed or added."""
    line = "%s=%s" % (name, value)
    changed, count = re.subn(r"^\s*%s=.*$" % name, line, text, flags=re.MULTILINE)
    if count:
        return changed
    return text + ("" if not text or text.endswith("\n") else "\n") + line + "\n"


def read_kernel_arguments(module):
    """Return (path of grubby, whether every kernel has the argument selinux=0)."""
    grubby = module.find_program("grubby", required=True)
    _, out, _ = module.run_command([grubby, "--info=ALL"], check=True)
    lines = [line for line in out.splitlines() if line.startswith("args=")]
    return grubby, bool(lines) and all(re.search(r"[\s\"]selinux=0\b", line) for line in lines)


def run(module):
    """Bring configuration and kernel into the wanted mode."""
    args = module.args
    state, path = args["state"], args["configfile"]
    if not os.path.isfile(path):
        module.fail("%s does not exist; is SELinux installed?" % path)
    original = replacing.Original(path)
    text = original.text()
    policy = args["policy"] or read_setting(text, "SELINUXTYPE")
    if policy and not os.path.isdir(os.path.join(os.path.dirname(path), policy)) and state != "disabled":
        module.fail("the policy %s is not installed in %s" % (policy, os.path.dirname(path)))
    changes, after, current_mode = [], text, running_mode()
    if policy and read_setting(text, "SELINUXTYPE") != policy:
        after = with_setting(after, "SELINUXTYPE", policy)
        changes.append("policy in the file changed from %s to %s" % (read_setting(text, "SELINUXTYPE"), policy))
    if read_setting(text, "SELINUX") != state:
        after = with_setting(after, "SELINUX", state)
        changes.append("mode in the file changed from %s to %s" % (read_setting(text, "SELINUX"), state))
    reboot = False
    if current_mode != state:
        if "disabled" in (current_mode, state):
            reboot = True
        if state == "disabled" and current_mode == "enforcing":
            changes.append("running mode changed from enforcing to permissive until the next boot")
        elif "disabled" not in (current_mode, state):
            changes.append("running mode changed from %s to %s" % (current_mode, state))
    if not module.check_mode:
        if after != text:
            replacing.replace_content(path, after.encode("utf-8", "surrogateescape"), original=original)
        if current_mode not in ("disabled", state):
            module.run_command(["setenforce", "1" if state == "enforcing" else "0"], check=True)
    if args["update_kernel_param"]:
        grubby, disabled_at_boot = read_kernel_arguments(module)
        if disabled_at_boot != (state == "disabled"):
            reboot = True
            changes.append("the kernel's command line changed to selinux=%d" % (state != "disabled"))
            if not module.check_mode:
                change = "--args" if state == "disabled" else "--remove-args"
                module.run_command([grubby, "--update-kernel=ALL", change, "selinux=0"], check=True)
    result = {"changed": bool(changes), "msg": ", ".join(changes), "configfile": path, "policy": policy, "state": state}
    return dict(result, reboot_required=reboot)


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
