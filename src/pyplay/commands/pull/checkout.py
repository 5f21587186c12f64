"""Check a repository out on this machine, with the module for its kind of version control."""

from __future__ import annotations

import json
import re
from functools import partial
from typing import Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.errors import OptionsError
from pyplay.run import adhoc
from pyplay.run.opening import open_project
from pyplay.run.request import Caller, RunRequest
from pyplay.state.lifecycle.modes import regular_mode
from pyplay.tasks.contract.events import HostEnd, Reporter

_LOGIN = re.compile(r"https?://([^/]+)@")
_GIT_ONLY = {"verify_commit": "--verify-commit", "track_subs": "--track-subs", "accept_host_key": "--accept-host-key"}


@dataclass(frozen=True, slots=True, kw_only=True)
class Repository:
    """What to check out, and how. Each field is the option of `pyplay pull` with that name."""

    url: str
    module: str = "git"
    checkout: str | None = None
    full: bool = False
    clean: bool = False
    verify_commit: bool = False
    track_subs: bool = False
    accept_host_key: bool = False
    private_key: str | None = None

    def check(self) -> None:
        """Raise OptionsError for a module that does not work, or an option that the module lacks."""
        if self.module == "bzr":
            message = "-m bzr is not supported, because the module community.general.bzr cannot update a checkout"
            raise OptionsError.of("pull-option", message, help="run `brz pull` yourself, and then the playbook")
        for name, option in _GIT_ONLY.items():
            if getattr(self, name) and self.module != "git":
                raise OptionsError.of("pull-option", f"{option} works only with git, not with {self.module}")

    def arguments(self, directory: str) -> dict[str, Any]:
        """Return the module's arguments."""
        if self.module == "git":
            arguments = {
                "repo": self.url,
                "version": self.checkout,
                "depth": None if self.full else 1,
                "key_file": self.private_key,
                "accept_hostkey": self.accept_host_key,
                "verify_commit": self.verify_commit,
                "track_submodules": self.track_subs,
            }
        else:
            arguments = {"repo": self.url, "revision": self.checkout}
        arguments |= {"dest": directory, "force": self.clean}
        return {name: value for name, value in arguments.items() if value}


class _UpdateReporter(Reporter):
    changed = has_edits = False

    def host_ended(self, event: HostEnd) -> None:
        self.changed = event.result.changed
        self.has_edits = event.result.failed and "(force=no)" in str(event.result.result.get("msg"))


def check_out(repository: Repository, directory: str, caller: Caller, verbosity: int) -> tuple[int, bool]:
    """Update `directory`, and return the exit code and whether anything changed. Raises AuthorError."""
    request = RunRequest(
        pattern="localhost",
        inventory=("localhost,",),
        connection="local",
        extra_vars=('{"ansible_python_interpreter": "{{ ansible_playbook_python }}"}',),
        module_name=repository.module,
        module_args=json.dumps(repository.arguments(directory)),
        verbose=verbosity,
    )
    watch = _UpdateReporter()
    project, console = open_project(
        request, replace(caller, reporters=(watch,)), choose_reporters=partial(adhoc.reporters, one_line=False)
    )
    if login := _LOGIN.match(repository.url):  # a token may stand in place of the user
        project.secrets.add(login[1].rpartition(":")[2])
    with console.reporting():
        if repository.module == "hg":
            project.search.find("hg")  # raises if its collection is missing, and says how to install it
        code = adhoc.run(project, console, regular_mode)
    if watch.has_edits:
        console.remark("Use --clean to discard the local modifications, or --force to run the playbook with them.")
    return code, watch.changed
