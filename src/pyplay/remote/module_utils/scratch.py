"""Private directories for a call's temporary files. They are in `remote_tmp`, since /tmp may be small or noexec."""

import os

REMOTE_TMP = "~/.ansible/tmp"
SYSTEM_TMPDIRS = ("/var/tmp", "/tmp")

_call: dict = {"places": None, "directory": None}  # of the call that this process is running


def places_in(arguments: "dict[str, object]") -> "list[str]":
    """Return `remote_tmp` and then the `system_tmpdirs`, from the raw arguments of a module."""
    system = arguments.get("_ansible_system_tmpdirs") or SYSTEM_TMPDIRS
    return [arguments.get("_ansible_remote_tmp") or REMOTE_TMP, *system]  # pyright: ignore[reportReturnType, reportGeneralTypeIssues]  # the controller sends text


def make_directory(places: list, prefix: str = "pyplay-", executable: bool = False) -> str:
    """Create a private directory in the first of `places` that allows it, and return its path. Raises OSError.

    Only the first place is created if it is missing. With `executable`, places where programs may run are preferred.
    """
    first = _expand(places[0])
    first = first if os.path.isabs(first) else os.path.join(os.getcwd(), first)
    try:
        os.makedirs(first, 0o700, exist_ok=True)
    except OSError:
        pass  # the home may be read-only or missing
    parents = [first, *places[1:], os.environ.get("TMPDIR") or "/tmp", "/dev/shm"]
    for flag in (getattr(os, "ST_NOEXEC", 0) if executable else 0, 0):
        for parent in parents:
            path = os.path.join(parent, prefix + os.urandom(12).hex())
            try:
                if not os.statvfs(parent).f_flag & flag:
                    os.mkdir(path, 0o700)
                    return path
            except OSError:
                continue
    raise OSError("cannot create a temporary directory in %s; set remote_tmp" % ", ".join(parents))


def _expand(path: str) -> str:
    """Expand variables and `~`. If HOME is still that of the login user, root must not create directories there."""
    if path.split("/", maxsplit=1)[0] == "~":
        try:
            if os.stat(os.path.expanduser("~")).st_uid != os.geteuid():
                import pwd  # noqa: PLC0415  # rarely needed

                path = pwd.getpwuid(os.geteuid()).pw_dir + path[1:]
        except (OSError, KeyError):
            return "/tmp"
    return os.path.expanduser(os.path.expandvars(path))


def begin(arguments: dict) -> None:
    """Note where the call with these raw arguments may keep files."""
    _call["places"] = places_in(arguments)


def directory() -> str:
    """Return the directory of the running call, which is created on first use. Raises OSError."""
    if _call["directory"] is None:
        _call["directory"] = make_directory(_call["places"] or places_in({}))
    return _call["directory"]


def end() -> None:
    """Remove the directory of the running call, with everything in it."""
    path, _call["directory"] = _call["directory"], None
    if path is not None:
        remove_tree(path)


def remove_tree(path: str) -> None:
    """Remove a directory tree, ignoring errors."""
    for folder, folders, files in os.walk(path, topdown=False):
        for name in folders + files:
            full = os.path.join(folder, name)
            try:
                (os.rmdir if os.path.isdir(full) and not os.path.islink(full) else os.unlink)(full)
            except OSError:
                continue
    try:
        os.rmdir(path)
    except OSError:
        return
