"""The command-line options, as one frozen value passed down from `cli`."""

from __future__ import annotations

from dataclasses import field
from typing import Any

from pyplay.base.dataclass import dataclass
lazy from pyplay.base.source.shapes import Variables


@dataclass(frozen=True, slots=True, kw_only=True)
class RunOptions:
    """The options of one run.

    None means that the option was not given. The playbook's keyword, the setting or the default then applies.
    """

    check: bool = False
    planning: bool = False  # a plan is being made, so templates may meet values that are not known yet
    is_reviewed: bool = False  # a plan or its apply, whose output may be posted for review
    diff: bool = False
    forks: int = 50
    parallelism: int | None = None  # how many tasks the graph strategy runs at once
    targets: tuple[str, ...] = ()
    limit: str | None = None
    tags: tuple[str, ...] = ("all",)
    skip_tags: tuple[str, ...] = ()
    extra_vars: Variables = field(default_factory=dict[str, Any])
    inventory_sources: tuple[str, ...] = ()
    connection: str | None = None
    user: str | None = None
    private_key_file: str | None = None
    timeout: float | None = None
    ssh_common_args: str = ""
    ssh_extra_args: str = ""
    sftp_extra_args: str = ""
    scp_extra_args: str = ""
    become: bool = False
    become_user: str | None = None
    become_method: str | None = None
    connection_password: str | None = None
    become_password: str | None = None
    force_handlers: bool = False
    flush_cache: bool = False
    start_at_task: str | None = None
    step: bool = False
    verbosity: int = 0
    live: bool = False  # the output of commands is sent while they run
    reports_activity: bool = False  # tasks report loop items, transfers and silent hosts to the live view
    explains_failures: bool = False  # a failed `assert` reports the values that it compared
    module_path: tuple[str, ...] = ()
