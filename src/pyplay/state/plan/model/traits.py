"""What a plan can tell about a task from its action and arguments alone, without contacting its host.

A plan does not run commands, and cannot try a task whose condition is unknown. It must still know what such a task
may do to later ones. A `stat` changes nothing, a `copy` at most its `dest`, and a `shell` anything. The answers come
from the action's row in `language.playbook.action_table`, which `traits_of` returns.
"""

import posixpath
import re
from typing import Any

from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.prefixes import BUILTIN_COLLECTION, POSIX_COLLECTION
from pyplay.base.source.shapes import ModuleOptions, is_list
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Task, TaskKind
from pyplay.language.templating.unknowns.value import AFTER_APPLY, Unknown
from pyplay.state.plan.model.forecast import OPAQUE, Effect, Forecast, first_cause

TEXT_OPTIONS = frozenset({"content", "line", "value", "values", "block", "replace", "regexp", "search_string", "job"})
"""The options of a module that hold text of its file."""

TEMPORARY_PATH = "(temporary path)"
"""How a plan displays the path that `tempfile` will return."""
PLAY_HOSTS = frozenset({"ansible_play_batch", "ansible_play_hosts", "play_hosts"})
"""The variables that list the hosts which still take part in a play."""
PATH_IN_COMMAND = re.compile(r"""(?<![^\s='"<])/[\w.][^\s'"|;&<>,]*""")
"""Finds the absolute paths in a command line: `/etc/a` and `/tmp/b` in `cat /etc/a --out=/tmp/b`.

A path starts the line, or follows a space, `=`, a quote or `<`. A space, quote, comma or shell operator ends it.
"""

_PACKAGE_MODULES = ("apt", "dnf", "dnf5", "package", "yum")
_REFRESH_OPTIONS = frozenset({
    "allow_unauthenticated", "cache_valid_time", "expire-cache", "force_apt_get", "lock_timeout",
    "update-cache", "update_cache", "update_cache_retries", "update_cache_retry_max_delay", "use", "use_backend",
})  # fmt: skip


def is_read(task: Task) -> bool:
    """Whether `task` only reads. By convention, that includes all modules whose names end in `_info` or `_facts`."""
    traits = traits_of(task.resolved_action)
    if traits.reads:
        return not traits.writes_on_controller  # as `fetch` does
    return traits.gathers_facts or traits.name == "ping" or task.resolved_action.endswith(("_info", "_facts"))


def always_runs(task: Task, args: ModuleOptions) -> bool:
    """Whether `task` is a command without `creates` or `removes`."""
    is_command = traits_of(task.resolved_action).runs_command
    return is_command and "creates" not in args and "removes" not in args


def is_bare_command(task: Task, args: ModuleOptions) -> bool:
    """Whether `task` is a command line without any option that a host could reject."""
    line = args.get("_raw_params") or args.get("cmd")
    calls_command_module = traits_of(task.resolved_action).is_command_or_shell
    return calls_command_module and len(args) == 1 and bool(line)


def is_reloading_handler(task: Task, args: ModuleOptions) -> bool:
    """Whether `task` is a handler that only reloads systemd. The reload is its purpose, but reports no change."""
    is_systemd = traits_of(task.resolved_action).name in ("systemd", "systemd_service")
    return is_systemd and task.kind is TaskKind.HANDLER and args.keys().isdisjoint(("name", "service", "unit"))


def is_really_skipped(task: Task, args: ModuleOptions) -> bool:
    """Whether a real run would skip `task`, too, given that it was skipped in check mode."""
    return traits_of(task.resolved_action).name == "script" and bool(args.get("creates") or args.get("removes"))


def never_changed(task: Task) -> bool:
    """Whether `task` has a literal `changed_when: false`."""
    return any(condition is False or condition in ("false", "False") for condition in task.changed_when)


def is_harmless(task: Task, args: ModuleOptions) -> bool:
    """Whether `task` counts as no change in a plan.

    That is so if its module only reads, waits or writes temporary files. `changed_when: false` is trusted only for a
    task that has no resource whose state would show a change: a command, an HTTP request, a third-party module or a
    refresh of package lists.
    """
    traits = traits_of(task.resolved_action)
    if is_read(task) or traits.waits or task.check_mode is True or is_temporary(task, args):
        return True
    if traits.name == "uri" and "dest" not in args:
        method = args.get("method", "GET")
        return never_changed(task) or (isinstance(method, str) and method.upper() in ("GET", "HEAD", "OPTIONS"))
    manages_nothing = traits.runs_command or not traits.name or _only_refreshes(traits.name, args)
    return manages_nothing and never_changed(task)


def _only_refreshes(module: str, args: ModuleOptions) -> bool:
    """Whether a call of `module` does no more than refresh the lists of available packages."""
    return module in _PACKAGE_MODULES and bool(args) and _REFRESH_OPTIONS.issuperset(args)


def refresh_options(args: ModuleOptions) -> ModuleOptions:
    """Return those of `args` that refresh the lists of available packages. There are none if the call does not."""
    refreshes = any(_may_be_set(args.get(name)) for name in ("cache_valid_time", "update-cache", "update_cache"))
    return {name: args[name] for name in _REFRESH_OPTIONS & args.keys()} if refreshes else {}


def upgrades_packages(task: Task, args: ModuleOptions) -> bool:
    """Whether `task` upgrades the system's packages to the latest versions in the package lists."""
    state = args.get("state")
    is_latest = isinstance(state, str) and state == "latest"
    return traits_of(task.resolved_action).name in _PACKAGE_MODULES and (is_latest or _may_be_set(args.get("upgrade")))


def _may_be_set(option: Any) -> bool:
    return isinstance(option, Unknown) or (bool(option) and read_boolean(option) is not False)


def may_ask_server(task: Task, args: ModuleOptions) -> bool:
    """Whether `task` may contact a server, even in check mode. Any third-party code may."""
    action = traits_of(task.resolved_action)
    has_url = any(isinstance(value, str) and "://" in value for value in _values_of(args))
    # Some modules treat a URL as mere text: those whose check mode is cheap and exact (`exact_check`), and those that
    # write a file whose content the playbook determines (`whole_file`).
    names_url = has_url and not (action.exact_check or action.whole_file)
    is_other_collection = action.collection not in (BUILTIN_COLLECTION, POSIX_COLLECTION)
    fetches_source = action.moving_source  # such as a URL or a git branch
    return is_other_collection or fetches_source or names_url


def is_temporary(task: Task, args: ModuleOptions) -> bool:
    """Whether `task` creates a temporary path, or changes only such a path or files below it."""
    traits = traits_of(task.resolved_action)
    if not traits.writes_one_file:
        return traits.name == "tempfile"
    paths = _created_paths(task, args)
    is_link = traits.name == "file" and "src" in args  # setting a link's mode or owner changes its target
    return bool(paths) and not is_link and all(map(is_temporary_path, paths))


def is_temporary_path(value: Any) -> bool:
    """Whether `value` is the path that `tempfile` will return, or names a path below it."""
    if not isinstance(value, Unknown):
        return False
    first, *rest = value.text.split("/")
    return first == TEMPORARY_PATH and not any(part == ".." or AFTER_APPLY in part for part in rest)


def fact_names(task: Task, args: ModuleOptions) -> tuple[str, ...]:
    """Return the facts that `task` sets, as far as that is known without running it."""
    traits = traits_of(task.resolved_action)
    database = args.get("database")
    if traits.name == "getent" and isinstance(database, str):
        return (f"getent_{database}",)
    return traits.sure_facts


def paths_in(args: ModuleOptions) -> list[str]:
    """Return the absolute paths among the arguments."""
    return [posixpath.normpath(path) for path in _paths_as_written(args)]


def paths_to_follow(args: ModuleOptions) -> list[str]:
    """Like `paths_in`, but also return a path with `..` as it is written, since a link may stand before the dots."""
    return paths_in(args) + [path for path in _paths_as_written(args) if "/.." in path]


def _paths_as_written(args: ModuleOptions) -> list[str]:
    return [value for value in _values_of(args) if _is_path(value)]


def _values_of(args: ModuleOptions) -> list[Any]:
    values: list[Any] = []
    for value in args.values():
        values += value if is_list(value) else [value]
    return values


def interfering_task(task: Task, args: ModuleOptions, forecast: Forecast) -> str:
    """Return the name of an earlier task that may change what `task` sees, or "" if there is none.

    This is used for tasks that report no resources. `forecast` holds the predicted effects of the earlier tasks.
    """
    traits = traits_of(task.resolved_action)
    if not traits.name:  # a third-party module may read anything
        return forecast.first_writer
    # What the module reads although no option names it: `getent` reads the kind "user" and the tree /etc/.
    kinds = [name for name in traits.inspects if not name.startswith("/")]
    trees = [name for name in traits.inspects if name.startswith("/")]
    if any(isinstance(value, str) and value.startswith("~") for value in args.values()):
        kinds.append("user")  # where `~app` leads depends on that user's home
    paths = (*trees, *map(_tree_of, paths_in(args)))
    return forecast.changes_kind(*kinds) or first_cause(map(forecast.writes, paths))


def possible_effect(task: Task, args: ModuleOptions) -> Effect:
    """Return the worst-case effect of `task` on its machine."""
    paths = _created_paths(task, args)
    if paths and all(map(_is_path, paths)):
        trees = tuple(posixpath.normpath(path) + "/" for path in paths)  # the "/" includes all that is below
        return Effect(task=task.label, paths=trees)
    return Effect(task=task.label, marks=(OPAQUE,))  # anything may change


def _created_paths(task: Task, args: ModuleOptions) -> list[Any]:
    """Return the values of the options, such as `dest`, that name the only paths which `task` can create."""
    options = traits_of(task.resolved_action).makes or ()
    return [args[option] for option in options if option in args]


def _tree_of(pattern: str) -> str:
    """Return the directory that contains every match of `pattern`: `/etc/` for `/etc/*.conf`."""
    before_star, star, _ = pattern.partition("*")
    directory = posixpath.dirname(before_star) if star else pattern
    return directory.rstrip("/") + "/"


def _is_path(value: Any) -> bool:
    return isinstance(value, str) and value.startswith("/") and "\n" not in value


def restarts(args: ModuleOptions) -> bool:
    """Whether a task restarts or reloads its service, which it does whatever state the service is in."""
    state = args.get("state")
    return isinstance(state, str) and state in ("restarted", "reloaded")
