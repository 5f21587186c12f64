"""`ignore_changes`: options that apply when a resource is created, but never cause an update.

With `ignore_changes: [content]`, a `copy` writes a first version of a file, and then leaves the edits of others alone.
Modules know nothing of the rule, so `lifecycle.item_rules` first tries the call in check mode. If only ignored options
differ (`covers`), the call is skipped. Otherwise it is rewritten to change only the rest (`call_without`).
"""

import copy
from collections.abc import Mapping, Sequence
from typing import Any

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source.shapes import ModuleOptions, is_list, is_map
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.lifecycle.rules import EVERYTHING, Rules, option_path
from pyplay.ledger.resources.kinds import KINDS, kind_of
from pyplay.tasks.actions.base import ActionRefused
from pyplay.tasks.actions.tables import builtin_table
lazy from pyplay.language.playbook.model import Task
lazy from pyplay.language.templating.templar import Templar
lazy from pyplay.ledger.resources.model import Resource

_FILE_OPTIONS = ("owner", "group", "mode", "attributes", "seuser", "serole", "setype", "selevel")
# The attributes that a module leaves alone unless the task sets them.
_ON_REQUEST = [name for kind in KINDS.values() for name in kind.on_request]
_ALWAYS_KNOWN = frozenset({EVERYTHING, "content", "target", "version", *_FILE_OPTIONS, *_ON_REQUEST})


def ignored_options(templar: Templar, task: Task, rules: Rules) -> list[str]:
    """Return the options that `ignore_changes` names, with their aliases. Raises AuthorError.

    For `copy` and `template`, `src` is returned as `content`.
    """
    value = templar.resolve(rules.ignore_changes)
    if value is None:
        return []
    values = value if is_list(value) else [value]
    ignored = [str(each) for each in values]
    traits = traits_of(task.resolved_action)
    canonical_names = builtin_table(traits.name).names
    for spelling in tuple(ignored):
        option = _checked_option(spelling, task, rules, canonical_names)
        subkey = spelling.removeprefix(option)  # such as `.Name` in `tags.Name`
        canonical = canonical_names.get(option, option)
        aliases = (name for name in task.args if name != option and canonical_names.get(name) == canonical)
        ignored += [alias + subkey for alias in aliases]
    # `ahead` names the only module that the action calls, which is `copy` for `template`, too.
    calls_copy = traits.ahead == "copy"
    return ["content" if calls_copy and spelling == "src" else str.__str__(spelling) for spelling in ignored]


def _checked_option(spelling: str, task: Task, rules: Rules, options: Mapping[str, str]) -> str:
    """Return the option that `spelling` names: `tags` for `tags.Name`. Raises PlaybookError if the module lacks it.

    A rule that is inherited from a block may be meant for other tasks. In such a rule, an unknown option is an error
    only if it looks like a misspelling.
    """
    name, *_ = option_path(spelling) or ("",)
    if name in task.args or name in options or name in _ALWAYS_KNOWN:
        return name
    suggestion = did_you_mean(spelling, task.args)
    is_inherited = "ignore_changes" not in rules.own
    may_be_valid = is_inherited or not options  # the options of a third-party module are not known
    if name and may_be_valid and not suggestion:
        return name
    message = f"'ignore_changes' names an unknown option of {task.action}: '{spelling}'"
    hint = suggestion or "see `pyplay doc`"
    raise PlaybookError.of("bad-lifecycle", message, rules.places["ignore_changes"], help=hint)


def covers(ignored: Sequence[str], resources: Sequence[Resource]) -> bool:
    """Whether every change to the existing `resources` is ignored."""
    if EVERYTHING in ignored:
        return True
    if not all(each.before for each in resources):  # the module does not say what differs
        return False
    differing = set[str]()
    for resource in resources:
        before = resource.before or {}
        after = resource.after or {}
        differing.update(name for name, value in after.items() if before.get(name) != value)
        differing.update(resource.unknown)  # a value that is known only after the change may differ, too
    return bool(differing) and differing.issubset(ignored)


def call_without(
    ignored: Sequence[str], module: str, args: ModuleOptions, resource: Resource, applied: Mapping[str, Any] | None
) -> tuple[str, dict[str, Any]]:
    """Return the module and arguments that update `resource` in everything but the `ignored` options.

    `applied` holds the last applied arguments. An ignored option is omitted if the module leaves the attribute
    unchanged without it. Otherwise the option gets its value from `applied`.
    Raises ActionRefused if such a value is needed and `applied` is None.
    """
    new_args = copy.deepcopy(dict(args))
    kind = "path" if resource.id.kind == "part" else resource.id.kind
    omittable = kind_of(kind).on_request
    if module == "copy" and "content" in ignored:  # `copy` needs content, so `file` sets the rest
        attributes = {name: args[name] for name in _FILE_OPTIONS if name in args and args[name] != "preserve"}
        module = "file"
        new_args = {"path": resource.id.identity, **attributes}
    is_builtin = bool(traits_of(module).name)
    for spelling in ignored:
        path = option_path(spelling) or (spelling,)  # ("tags", "Name") for `tags.Name`
        option = path[0]
        # A third-party module may reset an option that the task has dropped since it was applied.
        may_be_reset = not is_builtin and option in (applied or ())
        if option not in new_args and not may_be_reset:
            continue
        if is_builtin and spelling in omittable:
            del new_args[spelling]
        elif applied is not None:
            _restore(new_args, applied, path)
        elif resource.changes:
            raise ActionRefused(
                f"ignore_changes needs the last applied value of '{spelling}', which is not in the ledger: run "
                "`pyplay apply` once without this rule"
            )
    return module, new_args


def as_applied(ignored: Sequence[str], args: ModuleOptions, applied: Mapping[str, Any] | None) -> dict[str, Any]:
    """Return the `args` to record for a skipped call: ignored options keep their last applied values."""
    new_args = copy.deepcopy(dict(args))
    if applied is None:
        return new_args
    for spelling in ignored:
        _restore(new_args, applied, option_path(spelling) or (spelling,))
    return new_args


def _restore(target: Any, applied: Any, path: Sequence[Any]) -> None:
    """Copy the value at `path` from `applied` to `target`, or delete it if `applied` has none."""
    key, *rest = path
    if rest:
        if _has(target, key):
            _restore(target[key], applied[key] if _has(applied, key) else None, rest)
    elif _has(applied, key) and (_has(target, key) or is_map(target)):  # a list cannot take a new index
        target[key] = applied[key]
    elif _has(target, key):
        del target[key]


def _has(container: Any, key: Any) -> bool:
    """Whether `container` is a mapping with this key, or a list with this index."""
    if is_map(container):
        return key in container
    return is_list(container) and key in range(len(container))
