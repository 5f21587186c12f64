"""The keyword table: each keyword's type, where it is valid, and whether it is inherited.

The parser, `pyplay doc` and the editor schema are all derived from this table. Each row also lists the optimizations
(see `Shortcut`) that remain safe in a task that uses the keyword. A new keyword needs a row here, an attribute in
`model.py`, and the code that acts on it.

Source: the Ansible documentation, "Playbook keywords".
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from enum import StrEnum
from typing import Any, Literal

from pyplay.base.dataclass import dataclass


class Takes(StrEnum):
    """The type of a keyword's value. A value may be a template, unless the parser needs it (as with `TASKS`)."""

    ANY = "any"
    BOOL = "boolean"
    INT = "integer"
    NUMBER = "number"
    TEXT = "text"
    NAME = "variable name"
    LIST = "list"
    TEXTS = "list of strings"
    TAGS = "tags"
    TASK_NAMES = "task names"
    MAP = "mapping"
    MAPS = "mapping or list of mappings"
    CONDITIONS = "conditions"
    VARS = "variables"
    TASKS = "list of tasks"
    ROLES = "list of roles"
    LOOP_CONTROL = "loop control"
    LIFECYCLE = "lifecycle rules"


class When(StrEnum):
    """When a template in a keyword's value is rendered."""

    PARSE = "while parsing"
    PLAY = "at the start of the play"
    TASK = "for each host and task"
    ITEM = "for each loop item"
    RESULT = "with the result"
    NEVER = "never"


PLAY, ROLE, BLOCK, TASK, HANDLER = "play", "role", "block", "task", "handler"
TASKS = frozenset({TASK, HANDLER})
COMMON = frozenset({PLAY, ROLE, BLOCK, TASK, HANDLER})
BELOW_PLAY = frozenset({ROLE, BLOCK, TASK, HANDLER})
PLAYS, BLOCKS, HANDLERS = frozenset({PLAY}), frozenset({BLOCK}), frozenset({HANDLER})

Shortcut = Literal["items_ahead", "same_destination"]
"""The optimizations that a worker may apply to a task.

- items_ahead: send loop items to the host before earlier items have finished.
- same_destination: reuse the connection, become and interpreter settings that were computed for an earlier task.
"""

AHEAD = frozenset[Shortcut]({"items_ahead"})
_ALL = frozenset[Shortcut]({*AHEAD, "same_destination"})
# The shortcuts that stay safe if a keyword makes each loop item wait, or run on another host.
_IF_WAITING = _ALL - AHEAD


def _never(_value: Any) -> bool:
    return False


@dataclass(frozen=True, slots=True)
class Keyword:
    """One row of the table. The defaults are conservative: no shortcut is allowed unless the row lists it.

    For a boolean attribute, the description says what is the case if the attribute is true.

    Attributes:
        name: The keyword as it is written in playbooks.
        takes: The type of the value.
        on: The kinds of object that accept the keyword: play, role, block, task, handler.
        when: When a template in the value is rendered.
        doc: One sentence for `pyplay doc` and the editor schema.
        inherited: On a play, role or block, the keyword applies to all tasks inside.
        adds: Inner values are appended to outer values. Otherwise the innermost value wins.
        attribute: The attribute of `Task` or `Play` that holds the value, if it differs from `name`.
        is_call: The keyword specifies the module or its arguments, and has no attribute of its own.
        on_include: The keyword is allowed on include_tasks and include_role themselves, not only under `apply`.
        on_import: The keyword has an effect on import_tasks and import_role, although it is not inherited.
        described: The keyword appears in the variable `ansible_failed_task`.
        reads_result: The keyword reads more of the task's result than `changed` and `failed`.
        task_only: The actions of a task's `lifecycle.action_trigger` do not inherit the keyword from the task.
        needs_playbook: The keyword is not allowed in a lifecycle action that runs when a resource is destroyed. Those
            actions are stored in the ledger (pyplay's database), and may run after their playbook is gone.
        bad_value: What happens if the value has the wrong type.
            - "usual": the normal handling for the type applies (see `fields.read_field`).
            - "dropped": the value is ignored with a warning.
            - "fatal": it is an error, even if the task would be skipped.
        unset: The empty values that count as if the keyword were not written, besides null.
        allows: The shortcuts that remain safe in a task that sets the keyword.
        harmless: A test on the value. If it passes, loop items may be sent ahead, regardless of `allows`.
    """

    name: str
    takes: Takes
    on: frozenset[str]
    when: When
    doc: str
    inherited: bool = False
    adds: bool = False
    attribute: str = ""
    is_call: bool = False
    on_include: bool = False
    on_import: bool = False
    described: bool = True
    reads_result: bool = False
    task_only: bool = False
    needs_playbook: bool = False
    bad_value: Literal["usual", "dropped", "fatal"] = "usual"
    unset: tuple[Any, ...] = ()
    allows: frozenset[Shortcut] = frozenset()
    harmless: Callable[[Any], bool] = _never

    @property
    def field(self) -> str:
        """The attribute of `Task` or `Play` that holds the keyword's value."""
        return self.attribute or self.name

    def is_set(self, value: Any) -> bool:
        """Whether `value` sets the keyword."""
        return value is not None and value not in self.unset


TABLE: tuple[Keyword, ...] = (
    Keyword("action", Takes.ANY, TASKS, When.ITEM, on_include=True, on_import=True, is_call=True, unset=({},),
            doc="The module to run with its arguments, in the long form."),
    Keyword("any_errors_fatal", Takes.BOOL, COMMON, When.TASK, inherited=True, allows=_ALL,
            doc="A failure on one host ends the play on all hosts."),
    Keyword("args", Takes.ANY, TASKS, When.ITEM, on_include=True, on_import=True, is_call=True,
            doc="Extra module arguments; arguments under the module's name override them."),
    Keyword("async", Takes.INT, TASKS, When.ITEM, attribute="async_seconds", allows=_IF_WAITING, described=False,
            needs_playbook=True,
            doc="Run the task in the background for at most this many seconds."),
    Keyword("always", Takes.TASKS, BLOCKS, When.NEVER, doc="Tasks that run after the block, whether or not it failed."),
    Keyword("become", Takes.BOOL, COMMON, When.ITEM, inherited=True, allows=AHEAD,
            doc="Whether to become another user."),
    Keyword("become_exe", Takes.TEXT, COMMON, When.ITEM, inherited=True, allows=AHEAD,
            doc="The become program."),
    Keyword("become_flags", Takes.TEXT, COMMON, When.ITEM, inherited=True, allows=AHEAD,
            doc="Options for the become program."),
    Keyword("become_method", Takes.TEXT, COMMON, When.ITEM, inherited=True, allows=AHEAD,
            doc="How to become another user: sudo, su, …"),
    Keyword("become_user", Takes.TEXT, COMMON, When.ITEM, inherited=True, allows=AHEAD,
            doc="The user to become."),
    Keyword("block", Takes.TASKS, BLOCKS, When.NEVER, doc="A group of tasks that share keywords and error handling."),
    Keyword("changed_when", Takes.CONDITIONS, TASKS, When.RESULT, allows=_ALL, reads_result=True,
            doc="Conditions under which the task counts as changed."),
    Keyword("check_mode", Takes.BOOL, COMMON, When.ITEM, inherited=True, allows=_ALL, needs_playbook=True,
            doc="Whether the task runs in check mode, regardless of --check."),
    Keyword("collections", Takes.TEXTS, COMMON, When.NEVER, inherited=True, adds=True, on_include=True, allows=_ALL,
            doc="Collections searched for short names."),
    Keyword("connection", Takes.TEXT, COMMON, When.ITEM, inherited=True, allows=AHEAD,
            doc="How the host is reached: ssh, local, …"),
    Keyword("debugger", Takes.TEXT, COMMON, When.TASK, inherited=True, on_include=True, allows=_ALL, unset=("", False),
            doc="When the debugger starts: always, never, on_failed, on_unreachable, on_skipped."),
    Keyword("delay", Takes.NUMBER, BLOCKS | TASKS, When.ITEM, allows=_ALL,
            doc="Seconds between retries of `until`."),
    Keyword("delegate_facts", Takes.BOOL, BELOW_PLAY, When.ITEM, inherited=True, allows=_ALL,
            doc="Assign facts to the host that the task is delegated to."),
    Keyword("delegate_to", Takes.TEXT, BELOW_PLAY, When.ITEM, inherited=True, allows=_IF_WAITING,
            doc="The host that runs the task on behalf of the current host."),
    Keyword("depends_on", Takes.TASK_NAMES, BLOCKS | {TASK}, When.NEVER, inherited=True, adds=True, on_include=True,
            allows=_ALL, described=False, task_only=True,
            doc="Tasks, blocks and roles (role:NAME) that must finish first. Not in Ansible."),
    Keyword("diff", Takes.BOOL, COMMON, When.ITEM, inherited=True, allows=_ALL,
            doc="Whether differences are shown, regardless of --diff."),
    Keyword("environment", Takes.MAPS, COMMON, When.ITEM, inherited=True, adds=True, allows=_ALL, bad_value="dropped",
            doc="Environment variables for the module."),
    Keyword("fact_path", Takes.TEXT, PLAYS, When.PLAY, doc="Directory of local facts on the hosts."),
    Keyword("failed_when", Takes.CONDITIONS, TASKS, When.RESULT, allows=_ALL, needs_playbook=True, reads_result=True,
            doc="Conditions under which the task counts as failed."),
    Keyword("force_handlers", Takes.BOOL, PLAYS, When.PLAY, doc="Notified handlers run on failed hosts, too."),
    Keyword("gather_facts", Takes.BOOL, PLAYS, When.PLAY, doc="Whether facts are gathered before the first task."),
    Keyword("gather_subset", Takes.LIST, PLAYS, When.PLAY, doc="Which facts are gathered."),
    Keyword("gather_timeout", Takes.INT, PLAYS, When.PLAY, doc="Seconds that one fact collector may take."),
    Keyword("handlers", Takes.TASKS, PLAYS, When.NEVER, doc="Tasks that run when they are notified."),
    Keyword("hosts", Takes.TEXTS, PLAYS, When.PLAY, doc="Patterns that select the play's hosts."),
    Keyword("id", Takes.TEXT, TASKS, When.NEVER, attribute="own_id", on_include=True, allows=_ALL, described=False,
            doc="A stable identifier that keeps the task's address when it is renamed. Not in Ansible."),
    Keyword("ignore_errors", Takes.BOOL, COMMON, When.ITEM, inherited=True, on_include=True, allows=_ALL,
            task_only=True,
            doc="Continue on the host after a failure."),
    Keyword("ignore_unreachable", Takes.BOOL, COMMON, When.ITEM, inherited=True, allows=_ALL,
            doc="Keep an unreachable host in the play."),
    Keyword("lifecycle", Takes.LIFECYCLE, BLOCKS | TASKS, When.ITEM, inherited=True, adds=True, described=False,
            allows=frozenset({"same_destination"}), task_only=True, reads_result=True,
            doc="Rules for how the task's resources are created, changed and removed. Not in Ansible."),
    Keyword("listen", Takes.TEXTS, HANDLERS, When.NEVER, on_include=True, allows=_ALL,
            doc="Topics that notify this handler."),
    Keyword("local_action", Takes.ANY, TASKS, When.ITEM, on_include=True, on_import=True, is_call=True,
            doc="Like `action`, delegated to localhost."),
    Keyword("loop", Takes.ANY, BLOCKS | TASKS, When.TASK, on_include=True, allows=_ALL, needs_playbook=True,
            doc="A list; the task or block runs once for each of its items."),
    Keyword("loop_control", Takes.LOOP_CONTROL, BLOCKS | TASKS, When.TASK, on_include=True, allows=_IF_WAITING,
            described=False, harmless=lambda control: not (control.pause or control.break_when),
            doc="Loop options: loop_var, index_var, label, pause, extended, break_when; and pyplay's parallel."),
    Keyword("max_fail_percentage", Takes.NUMBER, PLAYS, When.PLAY,
            doc="End the play if more than this percentage of a batch fails."),
    Keyword("module_defaults", Takes.MAPS, COMMON, When.ITEM, inherited=True, adds=True, allows=_ALL,
            doc="Default arguments of modules."),
    Keyword("moved", Takes.ANY, PLAYS, When.NEVER,
            doc="Renames hosts, stacks, addresses and keys in the ledger. Not in Ansible."),
    Keyword("name", Takes.TEXT, COMMON, When.TASK, on_include=True, on_import=True, allows=_ALL, unset=("",),
            doc="The name shown in the output."),
    Keyword("no_log", Takes.BOOL, COMMON, When.ITEM, inherited=True, on_include=True, allows=_ALL,
            doc="Hide arguments and results from all output."),
    Keyword("notify", Takes.TEXTS, BLOCKS | TASKS, When.RESULT, inherited=True, allows=_ALL,
            needs_playbook=True, task_only=True, unset=({},),
            doc="Handlers to run if the task changes something."),
    Keyword("order", Takes.TEXT, PLAYS, When.PLAY,
            doc="Order of the hosts: inventory, sorted, reverse_sorted, reverse_inventory, shuffle."),
    Keyword("poll", Takes.INT, TASKS, When.ITEM, allows=_ALL,
            doc="Seconds between checks of an async task; 0 to continue without waiting."),
    Keyword("port", Takes.INT, COMMON, When.ITEM, inherited=True, allows=AHEAD,
            doc="The port to connect to."),
    Keyword("post_tasks", Takes.TASKS, PLAYS, When.NEVER, doc="Tasks that run after `tasks` and their handlers."),
    Keyword("pre_tasks", Takes.TASKS, PLAYS, When.NEVER, doc="Tasks that run before the roles."),
    Keyword("register", Takes.NAME, TASKS, When.NEVER, on_include=True, allows=_ALL,
            needs_playbook=True, reads_result=True,
            doc="Variable that stores the result, or a mapping of variables to expressions over `_task.result`."),
    Keyword("remote_user", Takes.TEXT, COMMON, When.ITEM, inherited=True, allows=AHEAD,
            doc="The user to log in as."),
    Keyword("rescue", Takes.TASKS, BLOCKS, When.NEVER, doc="Tasks that run if a task in the block fails."),
    Keyword("retries", Takes.INT, BLOCKS | TASKS, When.ITEM, allows=_IF_WAITING, needs_playbook=True,
            doc="The number of retries for `until`."),
    Keyword("roles", Takes.ROLES, PLAYS, When.NEVER, doc="Roles that run between `pre_tasks` and `tasks`."),
    Keyword("run_once", Takes.BOOL, COMMON, When.TASK, inherited=True, on_include=True, allows=_ALL, task_only=True,
            doc="Run the task on one host of the batch, and apply its result to all."),
    Keyword("serial", Takes.LIST, PLAYS, When.PLAY,
            doc="How many hosts (numbers, percentages) go through the play at a time."),
    Keyword("strategy", Takes.TEXT, PLAYS, When.PLAY,
            doc="How hosts go through the tasks: linear, free, host_pinned, graph, debug."),
    Keyword("tags", Takes.TAGS, COMMON, When.PARSE, inherited=True, adds=True, on_include=True, allows=_ALL,
            doc="Labels for selecting tasks with --tags and --skip-tags."),
    Keyword("tasks", Takes.TASKS, PLAYS, When.NEVER, doc="The tasks of the play."),
    Keyword("throttle", Takes.INT, COMMON, When.TASK, inherited=True, allows=_ALL, bad_value="fatal",
            doc="Maximum number of hosts that run the task at the same time."),
    Keyword("timeout", Takes.NUMBER, COMMON, When.ITEM, inherited=True, on_include=True, allows=_IF_WAITING,
            doc="Time limit for the task, in seconds."),
    Keyword("until", Takes.CONDITIONS, BLOCKS | TASKS, When.RESULT, allows=_IF_WAITING, needs_playbook=True,
            reads_result=True,
            doc="Retry the task or block until these conditions are true."),
    Keyword("validate_argspec", Takes.ANY, PLAYS, When.PLAY,
            doc="Whether variables are checked against the playbook's argument specification."),
    Keyword("vars", Takes.VARS, COMMON, When.ITEM, on_include=True, on_import=True, allows=_ALL,
            doc="Variables."),
    Keyword("vars_files", Takes.LIST, PLAYS, When.PLAY,
            doc="Variable files to load; from a nested list, the first existing file is used."),
    Keyword("vars_prompt", Takes.MAPS, PLAYS, When.PLAY, doc="Variables to prompt for."),
    Keyword("when", Takes.CONDITIONS, BELOW_PLAY, When.ITEM, inherited=True, adds=True, on_include=True, allows=_ALL,
            task_only=True,
            doc="Conditions under which it runs."),
)  # fmt: skip

KEYWORDS: Mapping[str, Keyword] = {row.name: row for row in TABLE}

SYNONYMS: Mapping[str, Mapping[str, str]] = {PLAY: {"user": "remote_user"}, ROLE: {}, BLOCK: {}, TASK: {}, HANDLER: {}}
"""Legacy spellings that are still accepted, by kind of object."""

LOOP_CONTROL = ("loop_var", "index_var", "label", "pause", "extended", "extended_allitems", "break_when", "parallel")
PARALLEL_VARIABLE = "pyplay_parallel"
"""`loop_control.parallel`, for a playbook that ansible-core must also run."""
LIFECYCLE = (
    "prevent_destroy", "destroy", "create_before_destroy", "replace_triggered_by", "ignore_changes", "precondition",
    "postcondition", "action_trigger", "force_destroy",
)  # fmt: skip
VARS_PROMPT = ("name", "prompt", "private", "encrypt", "confirm", "default", "salt", "salt_size", "unsafe")
LOOP_PREFIX = "with_"
REPEATING = ("loop", "loop_control", "retries", "until", "delay")
"""The keywords that repeat a block. An include's `apply` does not take them."""

ON_IMPORT_PLAYBOOK = ("import_playbook", "name", "vars", "tags", "when")

INHERITED: Mapping[str, Keyword] = {row.name: row for row in TABLE if row.inherited}

TASK_FIELDS = tuple(row for row in TABLE if row.on & TASKS and not row.is_call)
"""The keywords that are attributes of `Task`."""

RESULT_READERS = tuple(row.field for row in TASK_FIELDS if row.reads_result)
"""The attributes of `Task` whose values read the task's result, such as `register` and `until`."""

DESTINATION = tuple(row for row in TASK_FIELDS if "same_destination" not in row.allows)
"""The keywords that may decide where and as whom a task runs."""


def is_loop(key: object) -> bool:
    """Whether `key` is `loop` or `with_…`."""
    return key == "loop" or (isinstance(key, str) and key.startswith(LOOP_PREFIX))


def loop_keys(raw: Mapping[Any, Any]) -> list[str]:
    """Return the keys that make the task or block `raw` loop. Like any keyword, `loop` without a value is not set."""
    return [key for key, value in raw.items() if is_loop(key) and (key != "loop" or value is not None)]


def keywords_of(kind: str) -> Mapping[str, Keyword]:
    """Return the keywords that one kind of object accepts. `kind` is play, role, block, task or handler."""
    return _BY_KIND[kind]


_BY_KIND: Mapping[str, Mapping[str, Keyword]] = {
    kind: {row.name: row for row in TABLE if kind in row.on} for kind in (PLAY, ROLE, BLOCK, TASK, HANDLER)
}
