"""Where a run came from and went: its command line, CI job and playbooks."""

import hashlib
import os
import re
import shlex
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, cast

from pyplay.base.source.project_roots import project_name, project_root
lazy from pyplay.base.config.settings import Settings

_SHORT = {"extra_vars": "-e", "inventory": "-i", "module_args": "-a", "module_name": "-m"}
_WITHOUT_VALUE = frozenset(
    {"extra_vars", "module_args", "scp_extra_args", "sftp_extra_args", "ssh_common_args", "ssh_extra_args"}
)
_NOT_OPTIONS = frozenset({"playbooks", "pattern", "planning", "only_shown"})
_LOGIN = re.compile(r"(?<=://)[^/]*@|\b(\w*password|user)=[^&]*")
_CI_SYSTEMS = (  # columns: the variable with the actor, and the job's URL
    ("GITHUB_ACTOR", "{GITHUB_SERVER_URL}/{GITHUB_REPOSITORY}/actions/runs/{GITHUB_RUN_ID}"),
    ("GITLAB_USER_LOGIN", "{CI_JOB_URL}"),
    ("BUILDKITE_BUILD_CREATOR", "{BUILDKITE_BUILD_URL}"),
    ("CIRCLE_USERNAME", "{CIRCLE_BUILD_URL}"),
    ("BUILD_USER_ID", "{BUILD_URL}"),  # Jenkins
)


def ci_job(environ: Mapping[str, str]) -> tuple[str, str]:
    """Return who has started the CI job that has this environment, and its URL. What is unknown is empty."""
    for actor, url in _CI_SYSTEMS:
        with suppress(KeyError):
            return environ.get(actor, ""), url.format_map(environ)
    return "", ""


def playbook_identity(path: str) -> tuple[str, str]:
    """Return the name of a playbook's project, and its path within that. Both are the same in every checkout."""
    absolute = Path(os.path.abspath(path))  # noqa: PTH100  # a playbook that is a link keeps its own name
    directory = Path(os.path.realpath(absolute.parent))
    root = project_root(directory)
    return project_name(root), str(directory.relative_to(root) / absolute.name)


def shared_url(settings: Settings) -> str:
    """Return the URL that the setting `history_url` stands for, or "" if there is none."""
    return (settings.ledger_url if settings.history_url == "ledger" else settings.history_url) or ""


def destination_of(settings: Settings) -> str:
    """Return what identifies the shared history, if any, in local files. A new login does not change it."""
    return digest(_LOGIN.sub("", shared_url(settings))) if settings.history_url else ""


def digest(text: str) -> str:
    """Return a digest that stands for `text` in the history."""
    return hashlib.blake2s(text.encode("utf-8", "surrogatepass"), digest_size=8).hexdigest()


def command_line(words: Sequence[str], options: Mapping[str, Any]) -> str:
    """Return the command `pyplay WORDS OPTIONS`, with `...` for the values that may hold secrets.

    The line is built from the parsed options, so no way to spell or abbreviate an option lets its value through.
    """
    line = ["pyplay", *words]
    for name, value in options.items():
        option = _SHORT.get(name) or f"--{name.replace('_', '-')}"
        if name == "verbose":
            line.append("-" + "v" * value)
        elif value is True and name not in _NOT_OPTIONS:
            line.append(option)
        elif name not in _NOT_OPTIONS:
            for member in cast("Sequence[Any]", value) if isinstance(value, list | tuple) else [value]:
                line += option, "..." if name in _WITHOUT_VALUE else str(member)
    return shlex.join(line)
