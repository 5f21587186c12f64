"""Read from the host whether a resource is missing before a call, for the modules whose results do not say so.

`htpasswd` has one message for a new user and a new password. `git_config` has one diff for a missing and an empty
value.
"""

import os

from pyplay.remote.module_utils import files


def is_missing(kind: str, args: dict, file: str) -> bool:
    """Whether the resource of a call with `args` certainly does not exist. `file` is the one that would contain it."""
    try:
        if kind == "htpasswd_user":
            name = str(args.get("name", args.get("username"))).encode("utf-8", "surrogateescape")
            return all(line.partition(b":")[0].strip() != name for line in files.read_bytes(file).splitlines())
        return kind == "git_setting" and _lacks_git_setting(args)
    except OSError:
        return False


def _lacks_git_setting(args: dict) -> bool:
    import subprocess  # noqa: PLC0415  # few tasks manage git's settings

    def path(option: str) -> str:
        return os.path.expanduser(os.path.expandvars(str(args.get(option))))

    scope = args.get("scope") or "system"
    source = ["--file", path("file")] if scope == "file" else ["--%s" % scope]
    command = ["git", "config", "--includes", *source, "--get-all", "--", str(args.get("name"))]
    directory = path("repo") if scope == "local" else "/"
    quiet = subprocess.DEVNULL
    return subprocess.run(command, cwd=directory, stdout=quiet, stderr=quiet, check=False).returncode == 1
