"""The parsed form of plays, blocks, tasks and roles, with inheritance resolved and templates not yet rendered.

The parser fills these classes from the keyword table (`keywords.py`). Inherited keywords (become, connection,
environment …) are resolved when a task is created. The nearest value wins, in this order: the task, its blocks from
the innermost outward, the role, the play. A task therefore carries everything that it needs, and no chain of parents is
searched at run time.

None means that a keyword is not set anywhere, so the command-line option, the setting or the default applies.

Strings from playbooks have the type `Trusted`, which marks text whose templates may be rendered.

Source: the Ansible documentation, "Playbook keywords".
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import field
from enum import StrEnum
from typing import Any

from pyplay.base.dataclass import dataclass
lazy from pyplay.base.diagnostics.model import Origin
lazy from pyplay.base.source.shapes import ModuleOptions, Variables


class TaskKind(StrEnum):
    """How the scheduler handles a task."""

    TASK = "task"
    HANDLER = "handler"
    META = "meta"
    INCLUDE_TASKS = "include_tasks"
    INCLUDE_ROLE = "include_role"


class Repeat(StrEnum):
    """The tasks that make a block loop or retry (see `repeats.py`)."""

    BLOCK = "block"  # includes the block
    PAUSE = "pause"  # waits between two items
    BREAK = "break_when"  # ends the loop
    UNTIL = "until"  # fails the attempt unless the block's `until` holds
    RETRY = "retry"  # waits, and includes the next attempt


@dataclass(frozen=True, slots=True)
class Attempt:
    """The retried block around a task: how the addresses in it begin, and whether it has begun again."""

    address: str
    is_repeated: bool


@dataclass(slots=True, kw_only=True)
class LoopControl:
    """`loop_control` of a task; values may be templates."""

    loop_var: str = "item"
    index_var: str | None = None
    label: Any = None
    pause: Any = 0
    extended: Any = False
    extended_allitems: Any = True
    break_when: tuple[Any, ...] = ()
    parallel: Any = None
    origin: Origin | None = None


class DependsOn:
    """One occurrence of the `depends_on` keyword.

    All tasks that inherit it from the same block share one instance, so the graph can treat them as a group.
    """

    __slots__ = ("names",)

    def __init__(self, names: tuple[str, ...]) -> None:
        self.names = names


@dataclass(slots=True, kw_only=True, eq=False, repr=False)
class Role:
    """One use of a role in a play, with its variables and the location of its files.

    `name` is the name as written, without the collection. `fqcn` is fully qualified and is used in output.

    Two uses with the same name and parameters have the same `identity`. Unless `allow_duplicates` is set, the second
    use is skipped on hosts that completed the first.

    `entry_vars` are the `vars` of the role's entry in `roles` or `dependencies`. The role's tasks get them through
    `block_vars`. The role's dependencies see them too, but a dependency's own variables take precedence.

    `parents` are the roles that depend on or include this role, nearest first. `dependencies`, `handlers` and `tasks`
    are filled after the role is created, because their items refer back to the role.
    """

    id: int
    name: str
    fqcn: str
    path: str
    identity: Any
    entry: str = "main"  # the value of `tasks_from`
    defaults: Mapping[str, Any] = field(default_factory=dict[str, Any])
    vars: Variables = field(default_factory=dict[str, Any])
    params: Mapping[str, Any] = field(default_factory=dict[str, Any])
    entry_vars: Variables = field(default_factory=dict[str, Any])
    dependencies: list[Role] = field(default_factory=list["Role"])
    parents: tuple[Role, ...] = ()
    allow_duplicates: bool = False
    public: bool = True
    collections: tuple[str, ...] = ()
    handlers: list[Block] = field(default_factory=list["Block"])
    tasks: list[Block] = field(default_factory=list["Block"])
    # True for import_role and include_role. The tasks then run at that position, not with the play's `roles`.
    imported: bool = False
    origin: Origin | None = None
    keywords: Mapping[str, Any] = field(default_factory=dict[str, Any])  # those of its entry, raw; for plugins


@dataclass(slots=True, kw_only=True, eq=False, repr=False)
class Task:
    """One task or handler. `id` is unique within a run and identifies the task to workers.

    Most attributes hold the keyword of the same name. For the cumulative keywords (`when`, `tags`, `environment`),
    inherited values come first.

    Attributes:
        action: The module's name as written.
        resolved_action: The module's full name, such as `ansible.builtin.copy`.
        args: The module's unrendered arguments. Free-form text is stored under `_raw_params`.
        block_vars: The `vars` of the enclosing blocks and static imports, outermost first.
        include_params: The variables of the enclosing dynamic includes, outermost first. They have level 21 in
            Ansible's variable precedence.
        outer: The inherited values that a templated keyword overrides, by attribute and nearest first. If the template
            renders to `omit`, the next of these values applies.
    """

    id: int
    play_id: int
    action: str
    resolved_action: str
    origin: Origin
    kind: TaskKind = TaskKind.TASK
    name: str | None = None
    own_id: str | None = None  # the keyword `id`
    address: str = ""  # a name that is the same in every run; see `addresses.py`
    args: ModuleOptions = field(default_factory=dict[str, Any])
    arg_origins: Mapping[str, Origin] = field(default_factory=dict[str, "Origin"])
    role: Role | None = None
    implicit: bool = False  # inserted by the compiler to flush handlers or end a role; never printed
    in_rescue: bool = False  # written or imported in a `rescue` section; not passed on by a dynamic include
    depends_on: tuple[DependsOn, ...] = ()  # outermost first
    # variables
    vars: Variables = field(default_factory=dict[str, Any])
    block_vars: tuple[Mapping[str, Any], ...] = ()
    include_params: tuple[Mapping[str, Any], ...] = ()
    # conditions and loops
    when: tuple[Any, ...] = ()
    loop: Any = None  # raw value of `loop`, or the terms of `with_X`
    loop_with: str | None = None  # X of `with_X`; None for `loop`
    loop_control: LoopControl | None = None
    until: tuple[Any, ...] = ()
    retries: Any = None
    delay: Any = 5
    register: Any = None
    changed_when: tuple[Any, ...] = ()
    failed_when: tuple[Any, ...] = ()
    tags: tuple[Any, ...] = ()
    notify: tuple[Any, ...] = ()
    listen: tuple[Any, ...] = ()
    namesakes: int = 0  # of a play's own handler: how many earlier plays of the playbook have one of its name
    lifecycle: Any = None  # a `lifecycle.rules.Rules`, merged from the task and its blocks
    # connection and user
    connection: Any = None
    port: Any = None
    remote_user: Any = None
    become: Any = None
    become_user: Any = None
    become_method: Any = None
    become_exe: Any = None
    become_flags: Any = None
    delegate_to: Any = None
    delegate_facts: Any = None
    environment: tuple[Any, ...] = ()
    collections: tuple[str, ...] = ()
    module_defaults: tuple[Any, ...] = ()
    # execution
    any_errors_fatal: Any = None
    ignore_errors: Any = None
    ignore_unreachable: Any = None
    run_once: Any = None
    throttle: Any = None
    timeout: Any = None
    check_mode: Any = None
    diff: Any = None
    no_log: Any = None
    debugger: Any = None
    async_seconds: Any = None
    poll: Any = None
    outer: Mapping[str, tuple[Any, ...]] = field(default_factory=dict[str, tuple[Any, ...]])
    # includes
    apply: Mapping[str, Any] | None = None  # `apply` of include_tasks / include_role, raw keywords
    # blocks that loop or retry
    repeat: Repeat | None = None
    body: Block | None = None  # of `Repeat.BLOCK`: the block as it is written. Its tasks never run
    passes: tuple[str, ...] = ()  # the items and attempts that the task belongs to, for its banner
    attempt: Attempt | None = None
    may_hide: bool = False  # of a looping block: it includes tasks, whose `no_log` may turn out to hide its items
    positional_address: str = ""  # the address with numbers for hidden items, if it differs; 0.8.0 stored this form
    hidden_variables: tuple[str, ...] = ()  # the loop variables of the blocks around it whose items are not shown
    # Where relative paths are searched, nearest first. The subdirectory (files, templates, vars) is not appended yet.
    search_dirs: tuple[str, ...] = ()

    @property
    def label(self) -> str:
        """The unrendered name for messages, in the form `role : name`. A task without a name uses its action."""
        return self.titled(self.name or self.action)

    @property
    def role_paths(self) -> tuple[str, ...]:
        """The directories of the task's role and of that role's parents, nearest first."""
        return () if self.role is None else (self.role.path, *(parent.path for parent in self.role.parents))

    def titled(self, text: str) -> str:
        """Return `text` prefixed with the role's name, for display.

        An `include_role` gets no prefix. Source: observed with ansible-core 2.21.
        """
        if self.role is None or self.kind is TaskKind.INCLUDE_ROLE:
            return text
        return f"{self.role.fqcn} : {text}"


@dataclass(slots=True, kw_only=True, eq=False, repr=False)
class Block:
    """Tasks with shared error handling. A block is `implicit` if it only wraps a plain list of tasks."""

    tasks: list[Task | Block] = field(default_factory=list["Task | Block"])
    rescue: list[Task | Block] = field(default_factory=list["Task | Block"])
    always: list[Task | Block] = field(default_factory=list["Task | Block"])
    name: str | None = None
    implicit: bool = True
    role: Role | None = None
    ends_role: bool = False  # the last block of a role: hosts that pass it have completed the role
    is_retried: bool = False  # an attempt, whose `rescue` is the next attempt
    origin: Origin | None = None
    keywords: Mapping[str, Any] = field(default_factory=dict[str, Any])  # its own, raw; for plugins

    @property
    def guarded(self) -> bool:
        """Whether the block has a `rescue` or `always` section."""
        return bool(self.rescue or self.always)


@dataclass(slots=True, kw_only=True, eq=False, repr=False)
class Play:
    """One play, with its templates unrendered. `path` is the playbook file, and `basedir` is its directory."""

    id: int
    path: str
    basedir: str
    origin: Origin
    name: str | None = None
    address: str = ""
    hosts: Any = None
    roles: list[Role] = field(default_factory=list[Role])
    pre_tasks: list[Block] = field(default_factory=list[Block])
    tasks: list[Block] = field(default_factory=list[Block])
    post_tasks: list[Block] = field(default_factory=list[Block])
    handlers: list[Block] = field(default_factory=list[Block])
    vars: Variables = field(default_factory=dict[str, Any])
    vars_files: tuple[Any, ...] = ()
    file_vars: Variables = field(default_factory=dict[str, Any])  # host-independent values of vars_files
    vars_prompt: tuple[Mapping[str, Any], ...] = ()
    gather_facts: Any = None
    gather_subset: Any = None
    gather_timeout: Any = None
    fact_path: Any = None
    serial: tuple[Any, ...] = ()
    max_fail_percentage: Any = None
    any_errors_fatal: Any = None
    strategy: Any = None
    order: Any = None
    force_handlers: Any = None
    moved: Any = None
    collections: tuple[str, ...] = ()
    tags: tuple[Any, ...] = ()
    keywords: Mapping[str, Any] = field(default_factory=dict[str, Any])  # the play's own inheritable keywords, raw
    validate_argspec: Any = None
    # The implicit tasks that flush handlers after pre_tasks, tasks and post_tasks.
    flush_points: list[Task] = field(default_factory=list[Task])
