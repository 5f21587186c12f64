"""Read from the host whether a resource is missing before a call, for the modules whose results do not say so.

`htpasswd`, `pam_limits` and `alternatives` each have one message for a new and a changed resource. `git_config` has one
diff for a missing and an empty value.
"""

import os

from pyplay.remote.module_utils import files
from pyplay.remote.module_utils.resources import described_parts


def is_missing(kind: str, name: str, args: dict, file: str) -> bool:
    """Whether the resource `name` of a call with `args` certainly does not exist. `file` would contain it."""
    try:
        if kind in ("htpasswd_user", "pam_limit"):
            lines = files.read_bytes(file).decode("utf-8", "surrogateescape").splitlines()
            return described_parts.without(kind, name, lines) == lines
        if kind == "alternative":
            return _lacks_alternative(args)
        return kind == "git_setting" and _lacks_git_setting(args)
    except OSError:
        return False


def _lacks_alternative(args: dict) -> bool:
    import subprocess  # noqa: PLC0415  # few tasks manage alternatives

    command = ["update-alternatives", "--display", str(args.get("name"))]
    shown = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, check=False).stdout
    path = os.path.expanduser(os.path.expandvars(str(args.get("path") or "")))
    return bool(path) and not any(line.startswith(os.fsencode(path) + b" ") for line in shown.splitlines())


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
