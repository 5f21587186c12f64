"""The action table: the traits of each action that the parser, the scheduler, workers and reporters rely on.

Code that treats some actions specially calls `traits_of(action)` and reads a column, instead of comparing names. The
column defaults are conservative. They also apply to modules from users and collections, which have no row.

A built-in declares its row as the literal `TRAITS`: in its action's file if it has one, and otherwise in its module's.
The file is read, without running it, when the row is first needed.

Source: the indexes of ansible.builtin and ansible.posix, and the observed behaviour of ansible-core 2.21.
"""

# ruff: noqa: PTH112, PTH123, PTH208  # importing pathlib takes 3 ms

from __future__ import annotations

import ast
import os
from collections.abc import Callable, Iterator, Mapping
from functools import cache, lru_cache
from typing import Any, Literal

from pyplay.base.dataclass import dataclass
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.prefixes import (
    BUILTIN_COLLECTION,
    CORE_PREFIXES,
    HANDED_OVER_PREFIX,
    OVERRIDE_PREFIX,
    POSIX_COLLECTION,
)
from pyplay.language.playbook.footprint import BARRIER, Footprint
lazy from pyplay.base.source.shapes import ModuleOptions


@dataclass(frozen=True, slots=True)
class FactNames:
    """A set of fact names. It contains `names`, and every name that starts with one of `prefixes`."""

    names: tuple[str, ...] = ()
    prefixes: tuple[str, ...] = ()

    def __contains__(self, name: str) -> bool:
        return name.startswith(self.prefixes) or name in self.names


NO_FACTS = FactNames()
ANY_FACTS = FactNames(prefixes=("",))


@dataclass(frozen=True, slots=True)
class ActionTraits:
    """One row of the table. It describes an action, a module, or a statement such as `include_tasks`.

    The *controller side* of an action is the code that runs in a worker before and after the module, like an action
    plugin in Ansible. A *plan* is the prediction that `pyplay plan` makes. For a boolean attribute, the description
    says what is the case if the attribute is true.

    In `TRAITS`, `facts` and `touches` are mappings of their classes' fields. `name` and `file` follow from the path. A
    member of ansible.builtin sets no variables by default; in `tasks/actions/local` it contacts no host and makes
    nothing; and if it has neither a controller side nor facts, it may be sent ahead.

    Attributes:
        name: The action's name within `collection`.
        collection: The collection that the action belongs to.
        file: The file in `pyplay.tasks.actions` whose `run` function is the controller side. If this is empty, the
            module is simply sent to the host.
        statement: The parser or the scheduler executes the action itself, so its name cannot be a template.
        text: How a string argument is parsed: as key=value pairs, as free text, or as a command line.
        bare: The action is commonly written without any argument, like `ping:`.
        local_file: The options that may name a file on the controller.
        sends_files: The action brings files of the controller to its host as they are. A build may have made them.
        subdir: The directory of a role in which the action's files are searched, such as `templates`.
        terse_errors: The error for an unknown option does not list the valid options. This matches ansible-core's
            message, on which users' scripts may rely.
        contacts_host: The action may connect to its host.
        computes: The result is known as soon as the arguments are evaluated, as for `set_fact` and `debug`.
        once_per_batch: The action runs once for all hosts of the batch, regardless of `run_once`.
        ordered: The results are processed in the order of the hosts, not in the order of arrival.
        passes_async: The controller side supports `async`, by running the module in the background.
        ahead: The name of the only module that the action calls. It is set only if that call may be sent to the host
            before the previous loop item has finished (*look-ahead*).
        harmless: The controller side only chooses a module or prints a message. It is therefore safe to run even
            if the action's name was computed from data that a host returned.
        detects: A fact decides which module runs. For example, `package` runs the host's package manager.
        writes_on_controller: The action creates files on the controller.
        layer: The variable layer that receives the `ansible_facts` of the result. None discards them.
        facts: The facts that the built-in module may return. Other facts are not accepted, because a compromised
            host could use them to override the user's variables.
        sets_variables: The action may set variables whose names do not start with `ansible_`.
        args_are_variables: The arguments become variables, as with `set_fact`. Trusted text stays trusted, which
            means that templates in it may be rendered.
        makes: The options whose values are the only paths that the action creates on a host. None means that it may
            create any path.
        reads: The action only reads. In check mode its result is unreliable if an earlier task would have created
            the thing that it reads.
        shown: How reporters present the result.
        result_keys: The keys that are always in the result. A plan may assume that they exist.
        sure_facts: The facts that the action always sets. A plan may assume that they exist.
        expression: The option whose value is a Jinja expression without `{{ }}`, such as `that` of `assert`.
        unrendered: The option that the action gets as it was written.
        changes_inventory: The action changes the inventory.
        loads_variables: The action exists to set variables whose names do not appear in the playbook.
        touches: What the action reads and writes on its host. The graph strategy orders tasks by this.
        inspects: What the action reads although no option names it, as kinds of resource and absolute paths.
            For example, `getent` reads users, groups and /etc/.
        fence: Under the graph strategy, no other task runs on any host while this action runs.
        waits: The action waits for a condition on its host. A plan does not run such actions.
        may_stop: The action exists to stop hosts or change the flow of the play. If a plan cannot predict the
            outcome, it therefore lists the task.
        whole_file: The playbook determines the whole content of the file that the action writes.
        edits_file: The action changes the attributes or a part of one file, and needs no other.
        downloads_file: The action writes one whole file, whose content it downloads.
        named_by: The kind of resource that the action changes, and then the options that may name one. The history
            records these names. By default, they are the paths that the action writes.
        observed: The options, separated by spaces, whose whole effect shows in the attributes of the call's
            resources, or that have none. See `is_observed`.
        cache_options: The options, separated by spaces, with which a call changes only caches, if it changes no
            resource. An undo has nothing to take back of that. See `only_changes_caches`.
        confidential: The options that often hold a password, although they lack `no_log`. A plan hides their values.
        moving_source: The source can change while the arguments stay the same, like a URL or a git branch.
        exact_check: Check mode is cheap. If there is nothing to change, it returns the same result as a real run.
    """

    name: str
    collection: str = BUILTIN_COLLECTION
    file: str = ""
    statement: bool = False
    text: Literal["options", "free", "command"] = "options"
    bare: bool = False
    local_file: tuple[str, ...] = ()
    sends_files: bool = False
    subdir: str = "files"
    terse_errors: bool = False
    contacts_host: bool = True
    computes: bool = False
    once_per_batch: bool = False
    ordered: bool = False
    passes_async: bool = False
    ahead: str = ""
    harmless: bool = False
    detects: bool = False
    writes_on_controller: bool = False
    layer: Literal["facts", "set_facts", "include_vars"] | None = "facts"
    facts: FactNames = NO_FACTS
    sets_variables: bool = True
    args_are_variables: bool = False
    makes: tuple[str, ...] | None = None
    reads: bool = False
    shown: Literal["result", "message", "facts", "output"] = "result"
    result_keys: tuple[str, ...] = ()
    sure_facts: tuple[str, ...] = ()
    expression: str = ""
    unrendered: str = ""
    changes_inventory: bool = False
    loads_variables: bool = False
    touches: Footprint = BARRIER
    inspects: tuple[str, ...] = ()
    fence: bool = False
    waits: bool = False
    may_stop: bool = False
    whole_file: bool = False
    edits_file: bool = False
    downloads_file: bool = False
    named_by: tuple[str, ...] = ()
    observed: str = ""
    cache_options: str = ""
    confidential: tuple[str, ...] = ()
    moving_source: bool = False
    exact_check: bool = False

    @property
    def full_name(self) -> str:
        """The fully qualified name."""
        return f"{self.collection}.{self.name}"

    @property
    def is_third_party(self) -> bool:
        """Whether the action has no row, as with most modules from users and collections. Little is known of it."""
        return not self.name

    @property
    def runs_command(self) -> bool:
        """Whether the action runs a command line: `command`, `shell`, `raw`, `script` or `expect`."""
        return self.text == "command"

    @property
    def is_command_or_shell(self) -> bool:
        """Whether the action is `command` or `shell`, which share one module."""
        return self.ahead == "command"

    @property
    def is_copy_or_template(self) -> bool:
        """Whether the action is `copy` or `template`, which share one module."""
        return self.ahead == "copy"

    @property
    def gathers_facts(self) -> bool:
        """Whether the action is `setup` or `gather_facts`, or a plugin that overrides one."""
        return self.shown == "facts"

    @property
    def is_set_fact(self) -> bool:
        """Whether the action is `set_fact`, or a plugin that overrides it."""
        return self.layer == "set_facts"

    @property
    def is_include_vars(self) -> bool:
        """Whether the action is `include_vars`, or a plugin that overrides it."""
        return self.layer == "include_vars"

    @property
    def returns_host_facts(self) -> bool:
        """Whether the `ansible_facts` of a result are stored as facts of the host, and not as plain variables."""
        return self.layer == "facts"

    @property
    def is_include_or_meta(self) -> bool:
        """Whether the action includes or imports tasks, or is `meta`. It then decides which tasks follow."""
        return self.statement

    @property
    def may_manage(self) -> bool:
        """Whether the action can manage resources, such as files or packages. Commands and read-only actions cannot."""
        return self.contacts_host and not (self.statement or self.reads or self.runs_command or self.gathers_facts)

    @property
    def may_run_in_background(self) -> bool:
        """Whether the action supports `async`."""
        return self.passes_async or not self.file

    @property
    def writes_one_file(self) -> bool:
        """Whether the action manages the file that its options name, and nothing else."""
        return self.whole_file or self.edits_file or self.downloads_file

    def is_observed(self, args: ModuleOptions) -> bool:
        """Whether the attributes of its resources decide if a call with `args` changes something.

        They do not for `file` with `recurse`, for example, because a path's attributes say nothing about the files
        below it. Drift detection then also repeats the call in check mode.
        """
        if not self.observed or args.get("state") == "hard":
            return False
        return _sets_only(self.observed, args)

    def only_changes_caches(self, args: ModuleOptions) -> bool:
        """Whether a call with `args` that has changed no resource has only changed caches, such as a package index."""
        return bool(self.cache_options) and _sets_only(self.cache_options, args)


def _sets_only(options: str, args: ModuleOptions) -> bool:
    """Whether all of `args` but the space-separated `options` are internal, empty or switched off."""
    names = options.split()
    others = (value for name, value in args.items() if name not in names and name[:1] != "_")
    return all(value in (None, []) or read_boolean(value) is False for value in others)


DATA = "pyplay.builtin.data"

_PACKAGE = os.path.realpath(__file__).rsplit("/", 3)[0]
_ACTIONS = f"{_PACKAGE}/tasks/actions"
_INSTALLED_MODULES = f"{_PACKAGE}/_modules"
MODULES_DIRECTORY = (
    _INSTALLED_MODULES if os.path.isdir(_INSTALLED_MODULES) else os.path.normpath(f"{_PACKAGE}/../../modules")
)
"""The directory of the built-in modules: `pyplay/_modules` if installed, or `modules/` in a checkout."""


def _statement(name: str, *, sets_variables: bool = False, **columns: Any) -> ActionTraits:
    return ActionTraits(name, statement=True, text="free", sets_variables=sets_variables, **columns)


_WITHOUT_A_FILE = {
    row.name: row
    for row in (
        _statement("import_playbook"),
        _statement("import_role"),
        _statement("import_tasks"),
        _statement("include_role", sets_variables=True, writes_on_controller=True),  # on behalf of the included tasks
        _statement("include_tasks", sets_variables=True, writes_on_controller=True),
        _statement("meta", contacts_host=False, makes=(), may_stop=True),
        ActionTraits(
            "firewalld",
            POSIX_COLLECTION,
            touches=Footprint(database="firewall"),
            named_by=("firewall", "service", "port"),
        ),
        ActionTraits("firewalld_info", POSIX_COLLECTION),
    )
}
"""The rows of statements, and of modules that come from their collections."""


def _files_in(directory: str) -> dict[str, str]:
    """Return the paths of the Python files by action. The file of `assert` is `assert_.py`."""
    return {name[:-3].rstrip("_"): f"{directory}/{name}" for name in os.listdir(directory) if name.endswith(".py")}


_MODULE_FILES = _files_in(MODULES_DIRECTORY)
_ACTION_FILES = _files_in(f"{_ACTIONS}") | _files_in(f"{_ACTIONS}/local")  # with their helpers


def _declaration(path: str) -> bytes:
    """Return the text of the literal `TRAITS` in one of pyplay's own files, or b"" if it has none."""
    with open(path, "rb") as file:
        rest = file.read().partition(b"\nTRAITS = ")[2]
    return rest[: rest.index(b"\n}") + 2] if rest.startswith(b"{\n") else rest.partition(b"\n")[0]


@cache
def _read_row(name: str) -> ActionTraits | None:
    """Return the row that the files called `name` declare, or None if they are only helpers of actions."""
    if name in _ACTION_FILES and (literal := _declaration(_ACTION_FILES[name])):
        file = _ACTION_FILES[name].removeprefix(f"{_ACTIONS}/").removesuffix(".py")
    elif name in _MODULE_FILES:
        file, literal = "", _declaration(_MODULE_FILES[name]) or b"{}"
    else:
        return None
    columns: dict[str, Any] = ast.literal_eval(literal.decode())
    if "collection" not in columns:
        columns.setdefault("sets_variables", False)
        if file.startswith("local/"):
            columns = {"contacts_host": False, "makes": (), **columns}
        elif not file and "facts" not in columns:
            columns.setdefault("ahead", name)
    for column, kind in (("facts", FactNames), ("touches", Footprint)):
        if column in columns:
            columns[column] = kind(**columns[column])
    return ActionTraits(name, file=file, **columns)


def _row(name: str) -> ActionTraits | None:
    """Return the row with this `name`, in whichever collection, or None."""
    return _read_row(str(name)) if name in _MODULE_FILES or name in _ACTION_FILES else _WITHOUT_A_FILE.get(name)


@cache
def all_traits() -> tuple[ActionTraits, ...]:
    """Return all rows. This reads all their files, which listings and short runs should not wait for."""
    return tuple(filter(None, map(_row, sorted({*_MODULE_FILES, *_ACTION_FILES, *_WITHOUT_A_FILE}))))


class ShortNames(Mapping[str, ActionTraits]):
    """The rows that have an unqualified name, and that `selects` accepts. Iterating costs as much as `all_traits`."""

    def __init__(self, selects: Callable[[ActionTraits], object]) -> None:
        self._selects = selects

    def __getitem__(self, name: str) -> ActionTraits:
        row = _row(name)
        if row is None or row.collection not in (BUILTIN_COLLECTION, POSIX_COLLECTION) or not self._selects(row):
            raise KeyError(name)
        return row

    def __iter__(self) -> Iterator[str]:
        return (row.name for row in all_traits() if row.name in self)

    def __len__(self) -> int:
        return sum(1 for _ in self)


SHORT_NAMES = ShortNames(lambda _: True)
_DEFAULT_TRAITS = ActionTraits("", "")


@lru_cache(4096)  # bounded, because a name can come from a host
def traits_of(action: str) -> ActionTraits:
    """Return the row of `action` (a short or full name), or the defaults if it has none."""
    if action.startswith(HANDED_OVER_PREFIX):
        return _syntax_of(traits_of(action.removeprefix(HANDED_OVER_PREFIX)), "confidential", "writes_on_controller")
    if action.startswith(OVERRIDE_PREFIX):
        return _syntax_of(SHORT_NAMES.get(action.removeprefix(OVERRIDE_PREFIX), _DEFAULT_TRAITS))
    name = action.rpartition(".")[2]
    if action.removesuffix(name) in ("", *CORE_PREFIXES):
        return SHORT_NAMES.get(name, _DEFAULT_TRAITS)
    row = _row(name)
    return row if row is not None and row.full_name == action else _DEFAULT_TRAITS


def is_builtin_fact(name: str) -> bool:
    """Whether a built-in module may return a fact called `name`."""
    return any(name in names for names in _builtin_facts())


@cache
def _builtin_facts() -> list[FactNames]:
    """Most runs ask for these, so only the few rows with facts are evaluated."""
    return [traits_of(name).facts for name, path in _MODULE_FILES.items() if b'"facts": {' in _declaration(path)]


def _syntax_of(row: ActionTraits, *more: str) -> ActionTraits:
    """Return the row for an action that takes the place of a built-in one: a user's plugin, or ansible-core's own.

    It keeps the built-in's argument syntax and result handling, and `more`. All other columns get the defaults.
    """
    columns = ("text", "bare", "subdir", "once_per_batch", "ordered", "layer", "args_are_variables", "shown")
    return ActionTraits("", "", **{column: getattr(row, column) for column in (*columns, *more)})
