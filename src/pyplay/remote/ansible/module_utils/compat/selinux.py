"""The libselinux functions that modules use, implemented with the kernel's files in /sys/fs/selinux.

As in libselinux's Python bindings, the functions return a number or a list [status, text]. Failures raise OSError.
"""

import os

from pyplay.remote.module_utils import labels

_LABEL = "security.selinux"


def _read(name):
    with open("/sys/fs/selinux/" + name) as stream:
        return stream.read().strip()


def is_selinux_enabled():
    """Return 1 if SELinux is enabled, else 0."""
    return int(labels.selinux_enabled())


def is_selinux_mls_enabled():
    """Return 1 if SELinux contexts have an MLS level, else 0."""
    return int(labels.selinux_enabled() and _read("mls") == "1")


def security_getenforce():
    """Return 1 if the policy is enforced, or 0 if violations are only logged."""
    return int(_read("enforce"))


def security_policyvers():
    """Return the version of the policy."""
    return int(_read("policyvers"))


def _config(key):
    try:
        with open("/etc/selinux/config") as stream:
            for line in stream:
                name, equals, value = line.strip().partition("=")
                if equals and name == key:
                    return value.strip()
    except OSError:
        pass
    return ""


def selinux_getenforcemode():
    """Return [status, mode] as configured for the next boot.

    The mode is 1 (enforcing), 0 (permissive) or -1 (disabled).
    """
    modes = {"enforcing": 1, "permissive": 0, "disabled": -1}
    mode = modes.get(_config("SELINUX").lower())
    return [-1, 0] if mode is None else [0, mode]


def selinux_getpolicytype():
    """Return [status, name of the policy]."""
    name = _config("SELINUXTYPE")
    return [0, name] if name else [-1, ""]


def lgetfilecon_raw(path):
    """Return [length, context] of a file, without following a symlink."""
    label = os.getxattr(path, _LABEL, follow_symlinks=False).rstrip(b"\0").decode()
    return [len(label), label]


def matchpathcon(path, mode):  # the binding's signature
    """Return [status, the policy's default context for `path`]."""
    context = labels.default_context(path)
    return [0, ":".join(context)] if context else [-1, ""]


def lsetfilecon(path, context):
    """Set a file's context without following a symlink, and return 0."""
    os.setxattr(path, _LABEL, context.encode() + b"\0", follow_symlinks=False)
    return 0
