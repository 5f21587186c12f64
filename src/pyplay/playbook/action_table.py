"""The action table: the traits of each action that the parser, the engine, workers and reporters rely on.

Code that treats some actions specially calls `traits_of(action)` and reads a column, instead of comparing names. A new
module or action needs its own file and one row here. The column defaults are conservative. They also apply to modules
from users and collections, which have no row.

Source: the indexes of ansible.builtin and ansible.posix, and the observed behaviour of ansible-core 2.21.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Literal

from pyplay.playbook.footprint import BARRIER, PACKAGES, Footprint
from pyplay.source.prefixes import BUILTIN_COLLECTION, CORE_PREFIXES, OVERRIDE_PREFIX, POSIX_COLLECTION
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Mapping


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

    Attributes:
        name: The action's name within `collection`.
        collection: The collection that the action belongs to.
        file: The file in `pyplay.actions` whose `run` function is the controller side. If this is empty, the
            module is simply sent to the host.
        statement: The parser or the engine executes the action itself, so its name cannot be a template.
        text: How a string argument is parsed: as key=value pairs, as free text, or as a command line.
        bare: The action is commonly written without any argument, like `ping:`.
        local_file: The options that may name a file on the controller.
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
        writes_here: The action creates files on the controller.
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
        regroups: The action changes the inventory.
        loads_variables: The action exists to set variables whose names do not appear in the playbook.
        touches: What the action reads and writes on its host. The graph strategy orders tasks by this.
        surveys: What the action reads although no option names it, as kinds of resource and absolute paths.
            For example, `getent` reads users, groups and /etc/.
        fence: Under the graph strategy, no other task runs on any host while this action runs.
        waits: The action waits for a condition on its host. A plan does not run such actions.
        may_stop: The action exists to stop hosts or change the flow of the play. If a plan cannot predict the
            outcome, it therefore lists the task.
        whole_file: The playbook determines the whole content of the file that the action writes.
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
    writes_here: bool = False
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
    regroups: bool = False
    loads_variables: bool = False
    touches: Footprint = BARRIER
    surveys: tuple[str, ...] = ()
    fence: bool = False
    waits: bool = False
    may_stop: bool = False
    whole_file: bool = False
    moving_source: bool = False
    exact_check: bool = False

    @property
    def full_name(self) -> str:
        """The fully qualified name."""
        return f"{self.collection}.{self.name}"

    @property
    def may_manage(self) -> bool:
        """Whether the action can manage resources, such as files or packages. Commands and read-only actions cannot."""
        return self.contacts_host and not (
            self.statement or self.reads or self.text == "command" or self.shown == "facts"
        )

    @property
    def may_run_in_background(self) -> bool:
        """Whether the action supports `async`."""
        return self.passes_async or not self.file


def _builtin(name: str, **columns: Any) -> ActionTraits:
    columns.setdefault("sets_variables", False)
    return ActionTraits(name, **columns)


def _module(name: str, **columns: Any) -> ActionTraits:
    """Return the row of a module that has no controller side and sets no facts, and so qualifies for look-ahead."""
    return _builtin(name, ahead=name, **columns)


def _action(name: str, **columns: Any) -> ActionTraits:
    """Return the row of a built-in that has a controller side."""
    columns.setdefault("file", name)
    return _builtin(name, **columns)


def _local(name: str, file: str = "", **columns: Any) -> ActionTraits:
    """Return the row of an action that runs entirely on the controller."""
    return _action(name, file=f"local/{file or name}", contacts_host=False, makes=(), **columns)


def _statement(name: str, **columns: Any) -> ActionTraits:
    return _builtin(name, statement=True, text="free", **columns)


DATA = "pyplay.builtin.data"

_PATH = ("path", "dest", "destfile", "name")
_HOST_NAMES = FactNames(("ansible_domain", "ansible_fqdn", "ansible_hostname", "ansible_nodename"))
_GATHERED_FACTS = FactNames(("gather_subset", "module_setup"), ("ansible_", "facter_", "ohai_"))
_DEST, _SRC = ("dest",), ("src",)
_OUTPUT = ("rc", "stdout", "stderr", "stdout_lines", "stderr_lines")
_COMMAND = (*_OUTPUT, "cmd", "start", "end", "delta")
_KUBERNETES = (
    "helm", "helm_info", "helm_plugin", "helm_plugin_info", "helm_repository", "k8s", "k8s_cluster_info", "k8s_cp",
    "k8s_drain", "k8s_exec", "k8s_info", "k8s_json_patch", "k8s_log", "k8s_rollback", "k8s_scale", "k8s_service",
)  # fmt: skip

_TOUCHES_NOTHING = Footprint(independent=True)
_READS_FILES = Footprint(independent=True, reads=(*_PATH, "paths", "src"))
_EDITS_FILE = Footprint(independent=True, writes=_PATH)
_WRITES_FILE = Footprint(independent=True, writes=_DEST, reads=_SRC)
_CHECKS_OUT = Footprint(
    independent=True, writes=("dest", "archive", "separate_git_dir"), parents=True, programs=True, downloads=True,
    reads=("repo", "name", "repository", "key_file", "reference", "executable"),
)  # fmt: skip
_INSTALLS = Footprint(
    independent=True, writes=("installroot", "download_dir"), reads=("name", "pkg", "deb"), database=PACKAGES
)
_PACKAGE_SETTINGS = Footprint(database=PACKAGES)
_RUNS_COMMAND = Footprint(writes=("creates", "removes"), reads=("chdir",))
_SERVICE = Footprint(resource="service")

TABLE: tuple[ActionTraits, ...] = (
    _local(
        "add_host",
        once_per_batch=True,
        sets_variables=True,
        args_are_variables=True,
        regroups=True,
        loads_variables=True,
    ),
    _module("apt", touches=_INSTALLS),
    _module("apt_key", touches=_PACKAGE_SETTINGS),
    _module("apt_repository", touches=_PACKAGE_SETTINGS),
    _action("assemble", makes=_DEST, whole_file=True, touches=_WRITES_FILE),
    _local("assert", file="assert_", computes=True, harmless=True, layer=None, expression="that", may_stop=True),
    _action("async_status", harmless=True, makes=(), waits=True),
    _module("blockinfile", makes=_PATH, exact_check=True, touches=_EDITS_FILE),
    _module("command", text="command", shown="output", result_keys=_COMMAND, touches=_RUNS_COMMAND),
    _action(
        "copy", ahead="copy", local_file=("src",), makes=_DEST, whole_file=True, exact_check=True, touches=_WRITES_FILE
    ),
    _module("cron", makes=(), touches=Footprint(database="crontabs")),
    _module("deb822_repository", touches=_PACKAGE_SETTINGS),
    _module("debconf", makes=(), touches=_PACKAGE_SETTINGS),
    _local(
        "debug",
        bare=True,
        computes=True,
        harmless=True,
        layer=None,
        shown="message",
        expression="var",
        touches=_TOUCHES_NOTHING,
    ),
    _module("dnf", touches=_INSTALLS),
    _module("dnf5", touches=_INSTALLS),
    _module("dpkg_selections", makes=(), touches=_PACKAGE_SETTINGS),
    _module("expect", text="command", result_keys=_COMMAND, touches=_RUNS_COMMAND),
    _local("fail", terse_errors=True, harmless=True, layer=None, may_stop=True),
    _action("fetch", writes_here=True, makes=(), reads=True, touches=Footprint(reads=_SRC)),
    _module("file", makes=_PATH, exact_check=True, touches=Footprint(independent=True, writes=_PATH, reads=_SRC)),
    _module("find", makes=(), reads=True, result_keys=("files", "matched", "examined"), touches=_READS_FILES),
    _action("gather_facts", bare=True, harmless=True, makes=(), shown="facts", loads_variables=True),
    _module(
        "get_url",
        makes=_DEST,
        moving_source=True,
        touches=Footprint(
            independent=True, writes=_DEST, reads=("url", "tmp_dest", "client_cert", "client_key"), downloads=True
        ),
    ),
    _builtin(
        "getent",
        facts=FactNames(prefixes=("getent_",)),
        sets_variables=True,
        makes=(),
        reads=True,
        loads_variables=True,
        surveys=("user", "group", "/etc/"),
    ),
    _module("git", moving_source=True, touches=_CHECKS_OUT),
    _module("group", touches=Footprint(resource="group", database="accounts")),
    _local("group_by", terse_errors=True, ordered=True, sets_variables=True, regroups=True, loads_variables=True),
    _builtin("hostname", facts=_HOST_NAMES, makes=(), fence=True),
    _statement("import_playbook"),
    _statement("import_role"),
    _statement("import_tasks"),
    _statement("include_role", sets_variables=True, writes_here=True),  # on behalf of the included tasks
    _statement("include_tasks", sets_variables=True, writes_here=True),
    _local(
        "include_vars",
        text="free",
        local_file=("_raw_params", "file"),
        subdir="vars",
        layer="include_vars",
        loads_variables=True,
        sets_variables=True,
    ),
    _module("iptables", touches=Footprint(database="firewall")),
    _module("known_hosts", makes=("path",), touches=Footprint(writes=("path",))),
    _module("lineinfile", makes=_PATH, exact_check=True, touches=_EDITS_FILE),
    _statement("meta", contacts_host=False, makes=(), may_stop=True),
    _builtin(
        "mount_facts",
        facts=FactNames(("aggregate_mounts", "mount_points")),
        sets_variables=True,
        sure_facts=("mount_points",),
        surveys=("mount", "/etc/fstab"),
    ),
    _action("package", passes_async=True, harmless=True, touches=_INSTALLS, detects=True),
    _builtin(
        "package_facts",
        facts=FactNames(("packages",)),
        sets_variables=True,
        makes=(),
        reads=True,
        sure_facts=("packages",),
        surveys=("package",),
    ),
    _local("pause", once_per_batch=True, result_keys=("user_input",), fence=True),
    _module("ping", bare=True, makes=()),
    _module(
        "pip",
        touches=Footprint(writes=("virtualenv",), reads=("requirements", "chdir"), parents=True, database=PACKAGES),
    ),
    _action("raw", text="command", harmless=True, shown="output", result_keys=_OUTPUT),
    _action("reboot", terse_errors=True, makes=(), fence=True),
    _module("replace", makes=_PATH, exact_check=True, touches=_EDITS_FILE),
    _module("rpm_key", touches=_PACKAGE_SETTINGS),
    _action(
        "script",
        text="command",
        local_file=("_raw_params", "cmd"),
        shown="output",
        result_keys=_OUTPUT,
        touches=_RUNS_COMMAND,
    ),
    _action("service", passes_async=True, harmless=True, makes=(), touches=_SERVICE, detects=True),
    _builtin(
        "service_facts",
        facts=FactNames(("services",)),
        sets_variables=True,
        makes=(),
        sure_facts=("services",),
        surveys=("service", "/etc/systemd/", "/usr/lib/systemd/", "/lib/systemd/", "/etc/init.d/"),
    ),
    _local(
        "set_fact",
        computes=True,
        layer="set_facts",
        sets_variables=True,
        args_are_variables=True,
        touches=_TOUCHES_NOTHING,
    ),
    _local("set_stats", terse_errors=True, ordered=True, fence=True),
    _builtin("setup", facts=_GATHERED_FACTS, bare=True, makes=(), shown="facts", loads_variables=True),
    _action(
        "shell",
        text="command",
        passes_async=True,
        ahead="command",
        harmless=True,
        shown="output",
        result_keys=_COMMAND,
        touches=_RUNS_COMMAND,
    ),
    _module("slurp", makes=(), reads=True, result_keys=("content", "source", "encoding"), touches=_READS_FILES),
    _module("stat", makes=(), reads=True, result_keys=("stat",), touches=_READS_FILES),
    _module("subversion", moving_source=True, touches=_CHECKS_OUT),
    _module("systemd", makes=(), touches=_SERVICE),
    _module("systemd_service", makes=(), touches=_SERVICE),
    _module("sysvinit", makes=(), touches=_SERVICE),
    _module("tempfile", result_keys=("path",)),
    _action(
        "template",
        ahead="copy",
        local_file=("src",),
        subdir="templates",
        makes=_DEST,
        whole_file=True,
        touches=_WRITES_FILE,
    ),
    _action(
        "unarchive",
        local_file=("src",),
        touches=Footprint(independent=True, writes=_DEST, reads=("src", "creates"), programs=True),
    ),
    _action(
        "uri", passes_async=True, result_keys=("status", "url", "msg"), touches=Footprint(writes=_DEST, reads=_SRC)
    ),
    _module("user", touches=Footprint(writes=("home",), resource="user", database="accounts")),
    _local("validate_argument_spec", fence=True),
    _module("wait_for", makes=(), waits=True),
    _action("wait_for_connection", terse_errors=True, makes=(), waits=True),
    _module("yum_repository", touches=_PACKAGE_SETTINGS),
    ActionTraits("acl", POSIX_COLLECTION, makes=("path",), touches=Footprint(writes=("path",))),
    ActionTraits("at", POSIX_COLLECTION),
    ActionTraits("authorized_key", POSIX_COLLECTION, makes=("path",), touches=Footprint(database="accounts")),
    ActionTraits("firewalld", POSIX_COLLECTION, touches=Footprint(database="firewall")),
    ActionTraits("firewalld_info", POSIX_COLLECTION),
    ActionTraits(
        "mount",
        POSIX_COLLECTION,
        touches=Footprint(writes=("path", "name"), reads=_SRC, parents=True, database="mounts"),
    ),
    ActionTraits("patch", POSIX_COLLECTION, file="patch", makes=_DEST, touches=Footprint(writes=_DEST, reads=_SRC)),
    ActionTraits("seboolean", POSIX_COLLECTION, makes=()),
    ActionTraits("selinux", POSIX_COLLECTION, makes=()),
    ActionTraits(
        "synchronize",
        POSIX_COLLECTION,
        file="synchronize",
        touches=Footprint(writes=_DEST, reads=_SRC),
        writes_here=True,
    ),
    ActionTraits("sysctl", POSIX_COLLECTION, makes=(), touches=Footprint(database="sysctl")),
    ActionTraits("data", "pyplay.builtin", file="local/data", sets_variables=False, makes=()),
    ActionTraits("shutdown", "community.general", file="shutdown", fence=True),
    *(ActionTraits(name, "kubernetes.core", file="kubernetes", passes_async=True) for name in _KUBERNETES),
)

SHORT_NAMES: Mapping[str, ActionTraits] = {
    row.name: row for row in TABLE if row.collection in (BUILTIN_COLLECTION, POSIX_COLLECTION)
}
"""The rows by unqualified name."""

_ROWS_BY_ANY_NAME = {row.full_name: row for row in TABLE} | {
    prefix + name: row for prefix in ("", *CORE_PREFIXES) for name, row in SHORT_NAMES.items()
}
_DEFAULT_TRAITS = ActionTraits("", "")
_FACTS = [row.facts for row in TABLE if row.facts is not NO_FACTS]


def traits_of(action: str) -> ActionTraits:
    """Return the row of `action` (a short or full name), or the defaults if it has none."""
    row = _ROWS_BY_ANY_NAME.get(action)
    if row is not None:
        return row
    return _override_traits(action) if action.startswith(OVERRIDE_PREFIX) else _DEFAULT_TRAITS


def is_builtin_fact(name: str) -> bool:
    """Whether a built-in module may return a fact called `name`."""
    return any(name in names for names in _FACTS)


def _override_traits(action: str) -> ActionTraits:
    """Return the row for a user's action plugin that overrides a built-in action.

    The plugin keeps the built-in's argument syntax and result handling. All other columns get the defaults.
    """
    row = SHORT_NAMES.get(action.removeprefix(OVERRIDE_PREFIX), _DEFAULT_TRAITS)
    columns = ("text", "bare", "subdir", "once_per_batch", "ordered", "layer", "args_are_variables", "shown")
    return ActionTraits("", "", **{column: getattr(row, column) for column in columns})
