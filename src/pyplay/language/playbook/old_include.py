"""Translate `include:`, which ansible-core 2.16 removed, into its replacements. Used only with `compat`.

In a task list, `include` becomes import_tasks if the file name is not a template and there is no loop. Otherwise it
becomes include_tasks, and its keywords move under `apply` so that the included tasks still inherit them. Inline
variables, as in `include: file.yml a=1`, move under `vars`. `playparse.py` handles `include` in a list of plays.

Source: the Ansible documentation of 2.9, "Including and importing".
"""

from typing import Any

from pyplay.base.source.shapes import is_map
from pyplay.base.source.text import SourceMap
from pyplay.language.playbook import keywords
from pyplay.language.playbook.arguments import RAW, VARIABLE, ActionUse
from pyplay.language.playbook.fields import merged_vars
from pyplay.language.playbook.workspace import Workspace, is_template

_INCLUDE_OPTIONS = ("file", "apply", RAW, VARIABLE)


def rewrite(workspace: Workspace, raw: SourceMap, use: ActionUse) -> SourceMap:
    """Rewrite the legacy `include` task `raw` as import_tasks or include_tasks, with a warning."""
    target = use.args.get("file", use.args.get(RAW))
    loops = keywords.loop_keys(raw)
    name = "include_tasks" if loops or is_template(target) else "import_tasks"
    _warn(workspace, use, name)
    dropped_keys = ("include", "ansible.builtin.include", "ansible.legacy.include", "action", "args")
    fields: dict[Any, Any] = {key: value for key, value in raw.items() if key not in dropped_keys}
    inline = {key: value for key, value in use.args.items() if key not in _INCLUDE_OPTIONS}
    if inline:
        outer: Any = merged_vars(workspace, raw.get("vars"))
        fields["vars"] = SourceMap({**(outer if is_map(outer) else {}), **inline}, use.origin, use.origins)
    options = SourceMap({} if target is None else {"file": target}, use.origin, use.origins)
    if name == "include_tasks":
        block = keywords.keywords_of(keywords.BLOCK)
        applied_keys = [key for key in fields if key in block and block[key].inherited and not block[key].on_include]
        if applied_keys:
            options["apply"] = SourceMap({key: fields.pop(key) for key in applied_keys}, raw.origin, raw.key_origins)
    fields[name] = options
    origins = {**raw.key_origins, name: use.origin} if use.origin else raw.key_origins
    return SourceMap(fields, raw.origin, origins)


def _warn(workspace: Workspace, use: ActionUse, name: str) -> None:
    workspace.old_form(
        "removed-include", use.origin, length=len(use.name), name=use.name, treatment=f"; treating it as '{name}'",
        instead=f"write '{name}'",
    )  # fmt: skip
