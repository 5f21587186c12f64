"""The arguments, events and outcomes of the Python API."""

from __future__ import annotations

import os
import threading  # `calls` reads these annotations
from collections.abc import Callable, Mapping, Sequence
from dataclasses import field
from typing import Any, Literal, TypedDict

from pyplay.base.dataclass import dataclass
from pyplay.base.source.shapes import JsonObject, ResultView, Variables  # `calls` reads these annotations

type Path = str | os.PathLike[str]
type Paths = Path | Sequence[Path]
type Words = str | Sequence[str]


class Error(Exception):
    """The call could not be carried out, for example because a playbook is invalid. A failed task is no Error.

    `run_id` is that of the run, if it had begun.
    """

    def __init__(self, message: str, exit_code: int, run_id: str | None = None) -> None:
        super().__init__(message, exit_code)
        self.message, self.exit_code, self.run_id = message, exit_code, run_id

    def __str__(self) -> str:
        return self.message


@dataclass(frozen=True, kw_only=True)
class Event:
    """A play or task has begun, a task has ended on a host, or there is a warning. Secrets are masked."""

    kind: Literal["play", "task", "result", "warning"]
    play: str = ""
    task: str = ""
    host: str = ""
    status: Literal["", "ok", "changed", "skipped", "failed", "ignored", "unreachable"] = ""
    result: ResultView = field(default_factory=dict[str, Any])
    message: str = ""


@dataclass(frozen=True, kw_only=True)
class HostStats:
    """The recap's counts for one host."""

    ok: int
    changed: int
    unreachable: int
    failed: int
    skipped: int
    rescued: int
    ignored: int


@dataclass(frozen=True, kw_only=True)
class Outcome:
    """How a run or an apply ended. `exit_code`, `stdout` and `stderr` are those of the command line.

    `run_id` names it in the history and to `resume`. It is None if no run began.
    """

    exit_code: int
    hosts: Mapping[str, HostStats]
    stdout: str = field(repr=False)
    stderr: str = field(repr=False)
    run_id: str | None = None

    @property
    def ok(self) -> bool:
        """Whether every host succeeded."""
        return not self.exit_code


@dataclass(frozen=True, kw_only=True)
class PlanOutcome:
    """A plan. `document` is what `pyplay plan --json` prints, and `text` what `pyplay plan` prints."""

    document: JsonObject = field(repr=False)
    text: str = field(repr=False)
    complete: bool
    has_work: bool


@dataclass(frozen=True, kw_only=True)
class Status:
    """How the hosts stand. `document` is what `pyplay status --json` prints, and the other fields are parts of it."""

    document: JsonObject = field(repr=False)
    rows: Sequence[JsonObject] = field(repr=False)
    complete: bool
    has_problems: bool


class StatusOptions(TypedDict, total=False):
    """The options of `status`. `stale` is an age, such as `2d`."""

    on_event: Callable[[Event], object]
    cancel: threading.Event
    cwd: Path
    env: Mapping[str, str]
    inventory: Paths
    limit: str
    stale: str
    workspace: str
    vault_password_file: Paths
    vault_id: Words


class CommonOptions(TypedDict, total=False):
    """The options of all other calls. All but the first four are the command line's options of that name."""

    on_event: Callable[[Event], object]
    cancel: threading.Event
    cwd: Path
    env: Mapping[str, str]
    forks: int
    diff: bool
    verbose: int
    connection: str
    user: str
    private_key: Path
    timeout: float
    ssh_common_args: str
    connection_password_file: Path
    become_password_file: Path
    vault_password_file: Paths
    vault_id: Words


class PlaybookOptions(CommonOptions, total=False):
    """The options of calls that read playbooks."""

    inventory: Paths
    limit: str
    tags: Words
    skip_tags: Words
    extra_vars: Variables
    module_path: Paths
    start_at_task: str
    force_handlers: bool
    flush_cache: bool
    become: bool
    become_user: str
    become_method: str


class RunOptions(PlaybookOptions, total=False):
    """The options of `run`."""

    check: bool


class ResumeOptions(CommonOptions, total=False):
    """The options of `resume`. `start` is the command line's `--from`."""

    start: str
    limit: str
    done: str
    check: bool
    yes: bool
    extra_vars: Variables
    force_handlers: bool
    become: bool
    become_user: str
    become_method: str


class PlanOptions(PlaybookOptions, total=False):
    """The options of `plan`."""

    out: Path
    target: Words
    stack: str
    workspace: str
    no_refresh: bool
    skip_unchanged: bool
    prune: bool
    prune_existing: Words
    max_prune: int
    with_data: bool


class ApplyOptions(CommonOptions, total=False):
    """The options of `apply`."""

    strict: bool
    allow_newer: bool
    allow_unplanned_commands: bool
    lock_timeout: float
    on_lockout: str
