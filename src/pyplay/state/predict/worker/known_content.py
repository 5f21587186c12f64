"""Run an action whose file has partly unknown content, so that a plan can show the known part."""

from typing import Any

from pyplay.language.playbook.action_table import traits_of
from pyplay.language.templating.unknowns.value import Unknown, UnknownUseError, unknown_in
from pyplay.tasks.actions.base import ActionCall
from pyplay.tasks.actions.copy import put_content
from pyplay.tasks.actions.files import Content
from pyplay.tasks.actions.registry import action_of

_FILE_OPTIONS = ("dest", "owner", "group", "mode", "force", "follow")


async def run_with_known_content(call: ActionCall) -> tuple[dict[str, Any], Unknown | None]:
    """Run the action of `call`, and return its answer. Raises UnknownUseError if an argument is unknown.

    If only the content of a file is unknown, its known part is used. That `Unknown` is then returned, too.
    """
    writes_text = traits_of(call.task.resolved_action).is_copy_or_template
    content = unknown_in(call.args)
    if content is not None:
        required_args = {**call.args, "content": None} if writes_text else call.args
        if (unknown := unknown_in(required_args)) is not None:
            unknown.refuse()
    else:
        try:
            return await action_of(call.task.resolved_action)(call), None
        except UnknownUseError as use:
            if not writes_text:
                raise
            content = use.unknown  # the arguments are known, but the template file uses an unknown variable
    # Omit the options that are not set, and `mode: preserve`, which needs a source file.
    args = {name: call.args[name] for name in _FILE_OPTIONS if call.args.get(name, "preserve") != "preserve"}
    # The text has placeholders, as in "port=(known after apply)". The final newline keeps "No newline at end of file"
    # out of its diff.
    text = Content.of((content.text.removesuffix("\n") + "\n").encode("utf-8", "replace"))
    name = str(call.args.get("src", "")).rpartition("/")[2]
    return await put_content(call, args, text, name=name, source=""), content
