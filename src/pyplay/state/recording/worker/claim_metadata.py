"""Add to the record of a loop item what only the ledger needs.

The ledger outlives the playbook and its variables. So it gets:

- the task's rendered name, such as "Create bob" for `Create {{ user }}`, and the handlers that it notifies;
- whether it has done something that cannot be undone, as a `command` task does;
- which of its arguments are secret, so that the ledger encrypts them;
- the text that a `copy` or `template` has sent, so that `drift` can show a diff later.

`str.__str__` turns a string from YAML, which carries its origin, into plain data that can be stored.
"""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Any

from pyplay.base.blocking import BlockingLookup, without_blocking
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source import inputs
from pyplay.base.source.shapes import JsonObject
from pyplay.base.source.vault import Secret
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import TaskKind
from pyplay.language.templating.syntax import is_template
from pyplay.ledger.location import path_in_project
from pyplay.ledger.model import ENVIRONMENT, SENT_FILES
from pyplay.state.calls.examine import Finding
from pyplay.state.calls.secrecy import Secrecy, has_credentials, holds_secret, without_diff
from pyplay.state.inspection.file_texts import SentText
from pyplay.state.plan.model.read_only_tasks import leaves_nothing
from pyplay.state.plan.model.steps import Call, only_changes_caches
from pyplay.state.plan.model.traits import is_harmless, never_changed
from pyplay.state.plan.model.values import to_stored
from pyplay.tasks.keywords import notifications_of
from pyplay.transport.shipping.call_status import CallState
lazy from pyplay.tasks.item_run import ItemRun


def step_fields(item: ItemRun, key: str, route: JsonObject, calls: Sequence[Call], *, has_run: bool) -> dict[str, Any]:
    """Return the ledger's fields for the `Step` that sums up the `calls` of `item`.

    `key` names the item in its loop, and `route` has variables such as `ansible_become_user`. Both are stored, so both
    are searched for secrets: a loop may be over passwords. In a plan, `has_run` is false.
    """
    action = _action_fields(item, calls) if has_run else {}
    if action or any(call.resources for call in calls):
        return action | naming_fields(item, key, route)
    if any(status.state is CallState.BROKEN_OFF for status in item.sent):
        return _title_and_notifications(item)  # it may have made a change, so its handlers stay pending
    return {}


def naming_fields(item: ItemRun, key: str, route: JsonObject) -> dict[str, Any]:
    """Return `secret`, `title` and `notify`, which a step and a claim of `item` have in common."""
    task = item.task
    secrets = item.base.environment.secrets
    fields: dict[str, Any] = {
        "secret": holds_secret([task.address, task.label, key, route], secrets),
        **_title_and_notifications(item),
    }
    is_public_name = not (isinstance(task.name, Secret) or has_credentials(task.label))
    if fields["secret"] and not fields.get("title") and is_public_name:
        fields["title"] = str.__str__(task.label)  # the address will be hidden, but this name is safe to show
    return fields


def _action_fields(item: ItemRun, calls: Sequence[Call]) -> dict[str, bool]:
    """Return the fields of the step that mark it as work that cannot be undone.

    They say `irreversible` if the item has made a change that its resources do not show, and `may_write` if it may
    have. A handler gets neither: an undo runs it again, or else tells the user of the task that has notified it.
    """
    task = item.task
    args = item.arguments
    result = item.outcome.result
    action = traits_of(task.resolved_action)
    resources = [resource for call in calls for resource in call.resources]
    if args is None or task.kind is TaskKind.HANDLER or result.get("skipped") or only_changes_caches(calls):
        return {}
    if changed := [each for each in resources if each.changes]:
        # An `opaque` change has further effects that the host could not report.
        has_unknown_effects = any(each.opaque and each.id.kind == "path" for each in changed)
        return {"may_write": True} if has_unknown_effects else {}
    # No resource has changed. The item has still acted if a module says so, or if a command or a writing request ran.
    # `changed_when` or a failure hides whether a command ran. Otherwise an unchanged one did not, as with `creates`.
    may_have_run = "rc" in result and (task.changed_when or result.get("failed"))
    has_acted = (
        any(call.changed for call in calls)
        or (result.get("changed") and not task.changed_when)
        or (action.runs_command and not calls and may_have_run)
        or (action.name == "uri" and "status" in result and not is_harmless(task, args))
    )
    if not has_acted or leaves_nothing(task, args, item.context.settings):
        return {}
    if task.changed_when and not result.get("changed"):  # as with `changed_when: false`
        return {"may_write": True}
    return {"irreversible": True}


def _title_and_notifications(item: ItemRun) -> dict[str, Any]:
    """Return the task's rendered name (`title`) and `notify`, as far as they can be rendered.

    A name with a secret is omitted. Notifications with one are returned as the playbook has them, so that a removal
    either runs their handlers or says that it cannot.
    """
    task = item.task
    secrets = item.base.environment.secrets
    fields: dict[str, Any] = {}
    if is_template(task.name) and not item.outcome.private:
        with suppress(AuthorError, BlockingLookup):
            title = task.titled(str(without_blocking(item.base.resolve, task.name, repeatable=False)))
            fields["title"] = "" if holds_secret([title], secrets) else str.__str__(title)
    if task.notify and not never_changed(task):
        with suppress(AuthorError, BlockingLookup):
            names = without_blocking(notifications_of, item.templar(), task, repeatable=False)
            if holds_secret([names], secrets):
                names = [name for name in task.notify if isinstance(name, str) and not isinstance(name, Secret)]
            fields["notify"] = tuple(map(str.__str__, names))
    return fields


def with_secrets_marked(
    item: ItemRun, call: Call, finding: Finding, call_options: Mapping[str, Any], environment: Mapping[str, str]
) -> Call:
    """Return `call`, with the arguments and attributes marked that the ledger must encrypt.

    `finding` is the call's outcome, which lists the module's `no_log` options. `environment` is that of the task.
    """
    task = item.task
    declared_secrets = None  # only a built-in module is relied on to declare them all
    is_built_in = bool(traits_of(task.resolved_action).name)
    if is_built_in:
        declared_secrets = (*call.secret, *finding.secret_options)
    elif environment:
        # A third-party module may find its server or credentials there, and a removal must repeat the call.
        call = replace(call, args={**call.args, ENVIRONMENT: to_stored(environment)})
    secrets = item.base.environment.secrets
    secrecy = Secrecy(task.args, secrets, private=item.outcome.private, shows_diff=task.diff is not False)
    sent_files: Mapping[str, bytes | str] = call_options.get("blobs") or {}
    if sent_files and "checksum" not in call.args:  # the arguments alone cannot repeat the call
        paths = {name: path_in_project(file) if isinstance(file, str) else None for name, file in sent_files.items()}
        call = replace(call, args={**call.args, SENT_FILES: paths})
    call = secrecy.mark_secrets(call, declared_secrets, sent_files.get("src"))
    return call if _allows_diff(item) else without_diff(call)


def text_to_save(item: ItemRun, call: Call, call_options: Mapping[str, Any]) -> SentText | None:
    """Return the content that `call` sends, if `pyplay drift` may compare its file with that."""
    sent_files: Mapping[str, bytes | str] = call_options.get("blobs") or {}
    if call.module != "copy" or "src" not in sent_files or "_size" not in call.args or not _allows_diff(item):
        return None
    is_regular_run = inputs.view().is_live
    if is_regular_run:  # a regular run does not mark what a secret store has given, so the text could hold a secret
        return None
    if 0 < item.context.settings.max_diff_size < call.args["_size"]:
        return None
    return SentText(sent_files["src"], call.args["_size"], item.base.environment.secrets)


def _allows_diff(item: ItemRun) -> bool:
    return item.task.diff in (None, True) and not item.outcome.private
