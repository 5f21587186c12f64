"""What a caller asks of a run, as typed values."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from pyplay.base.dataclass import dataclass
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.base.diagnostics.model import Diagnostic
lazy from pyplay.executor.spare import SpareWorkers
lazy from pyplay.executor.zygote import Zygote
lazy from pyplay.tasks.contract.events import Reporter


@dataclass(frozen=True, slots=True, kw_only=True)
class RunRequest:
    """The options of a command that reads a project. Each field is the command line's option of that name.

    Plan files store these fields by name, so a field keeps its name. None holds a password.
    """

    playbooks: Sequence[str] = ()
    playbook_dir: str | None = None
    extra_vars: Sequence[str] = ()
    module_path: Sequence[str] = ()
    verbose: int = 0
    # hosts
    inventory: Sequence[str] = ()
    limit: str | None = None
    flush_cache: bool = False
    # tasks
    tags: Sequence[str] = ()
    skip_tags: Sequence[str] = ()
    list_tags: bool = False
    target: Sequence[str] = ()
    start_at_task: str | None = None
    step: bool = False
    check: bool = False
    diff: bool = False
    force_handlers: bool = False
    run_pending_handlers: bool = False
    forks: int | None = None
    parallelism: int | None = None
    # an ad-hoc command
    pattern: str | None = None
    module_name: str | None = None
    module_args: str = ""
    background: int = 0
    poll: int | None = None
    task_timeout: int = 0
    tree: str | None = None
    # logins
    connection: str | None = None
    executor: str | None = None
    user: str | None = None
    private_key: str | None = None
    timeout: float | None = None
    ssh_common_args: str = ""
    ssh_extra_args: str = ""
    sftp_extra_args: str = ""
    scp_extra_args: str = ""
    become: bool = False
    become_user: str | None = None
    become_method: str | None = None
    # passwords
    ask_pass: bool = False
    connection_password_file: str | None = None
    ask_become_pass: bool = False
    become_password_file: str | None = None
    ask_vault_pass: bool = False
    vault_id: Sequence[str] = ()
    vault_password_file: Sequence[str] = ()
    # the ledger
    stack: str | None = None
    workspace: str | None = None
    lock_timeout: float | None = None
    no_refresh: bool = False
    skip_unchanged: bool | None = None
    prune: bool = False
    prune_existing: Sequence[str] = ()
    max_prune: int | None = None
    with_data: bool = False
    replace: Sequence[str] = ()
    only: Sequence[str] = ()
    force_removal: bool = False
    on_lockout: str | None = None
    # set by `state.predict`: the run makes a plan, and that plan will not be applied
    planning: bool = False
    only_shown: bool = False

    @classmethod
    def of(cls, options: Mapping[str, Any]) -> RunRequest:
        """Return the request among the `options` of a command or a saved plan. None stands for the default."""
        fields = {name: value for name, value in options.items() if name in REQUEST_FIELDS and value is not None}
        if fields.get("prune_existing"):
            fields["prune"] = True
        return cls(**fields)

    def options(self) -> dict[str, Any]:
        """Return the fields by name, as `of` reads them."""
        return {name: getattr(self, name) for name in REQUEST_FIELDS}


REQUEST_FIELDS = tuple(RunRequest.__annotations__)


@dataclass(frozen=True, slots=True, kw_only=True)
class Caller:
    """What the program that makes a request brings along.

    Attributes:
        core_form: It runs under one of Ansible's names, so messages have ansible-core's form.
        exports_variables: Its output is variables for a program, so what vars plugins decrypt is not masked.
        warnings: Its own warnings, such as those about deprecated options.
        zygote: The process that will fork the workers, if it is already running.
        spare_workers: Passes the workers of each of its runs to the next. Without it, each run has its own.
        is_pull: It runs a playbook that this machine has pulled for itself.
        is_brief: The default reporter omits the tasks that change nothing, unless the run is verbose.
        live: The output of commands is shown while they run.
        reporters: They get the events of the run, besides the reporters that the settings select.
        settings: The settings to use instead of those of the environment and the configuration file.
        on_start: Called with the id of the run before its first task.
    """

    core_form: bool = False
    exports_variables: bool = False
    is_pull: bool = False
    is_brief: bool = False
    live: bool = False
    warnings: Sequence[Diagnostic] = ()
    zygote: Zygote | None = None
    spare_workers: SpareWorkers | None = None
    reporters: Sequence[Reporter] = ()
    settings: Settings | None = None
    on_start: Callable[[str], None] | None = None
