"""The *flags* of a mount: the options that the kernel lists in the same way for every file system.

Only these can be compared with a task's options. Source: mount(8), "Filesystem-independent mount options".
"""

_OPPOSITES = {"rw": "ro", "suid": "nosuid", "dev": "nodev", "exec": "noexec", "async": "sync"}
_FLAGS = ("noatime", "relatime") + tuple(_OPPOSITES.values())
_IMPLIED_BY_USER = ("nosuid", "nodev", "noexec")


def wanted(opts):
    """Return the flags that the comma-separated `opts` name, each with whether it is set. Later options win."""
    options, flags = (opts or "").split(","), {}
    for option in options:
        if option in _FLAGS or option in _OPPOSITES:
            flags[_OPPOSITES.get(option, option)] = option in _FLAGS
        elif option in ("user", "users", "owner", "group"):
            flags = {name: value for name, value in flags.items() if value or name not in _IMPLIED_BY_USER}
    if "noatime" in flags:
        flags.pop("relatime", None)
    if "bind" in options or "rbind" in options:
        flags.pop("sync", None)  # it belongs to the source's file system
    return flags


def current(words):
    """Return all flags of a mount, given the words of its line in /proc/self/mountinfo."""
    options = words[5].split(",") + words[-1].split(",")
    return {name: name in options for name in _FLAGS}
