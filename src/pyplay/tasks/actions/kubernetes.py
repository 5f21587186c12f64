"""The action for kubernetes.core modules: renders `template` on the controller, and finds local files.

If the task runs on the controller, `src`, `kubeconfig` and `local_path` are looked up in the task's search path. If it
runs on another host, they are paths on that host and are passed unchanged.

Source: the documentation of kubernetes.core, k8s (`template`, `src`) and its common options.
"""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING, Any, cast

from pyplay.base.dataclass import replace
from pyplay.base.source import inputs
from pyplay.language.templating.lookups.search import find_file
from pyplay.tasks.actions.base import ActionFailed
from pyplay.tasks.actions.files import search
from pyplay.tasks.actions.normal import module_name
from pyplay.tasks.actions.template import render_template

if TYPE_CHECKING:
    from pyplay.base.source.shapes import Result
    from pyplay.tasks.actions.base import ActionCall

_DEFINITION_OPTIONS = ("resource_definition", "definition", "inline", "src")
_TEMPLATE_OPTIONS = frozenset({
    "path", "newline_sequence", "block_start_string", "block_end_string", "variable_start_string",
    "variable_end_string", "trim_blocks", "lstrip_blocks",
})  # fmt: skip
_URL_PREFIXES = ("http://", "https://", "ftp://")
_FILE_OPTIONS = ("src", "kubeconfig", "kubeconfig_path")


async def run(call: ActionCall) -> Result:
    """Run the module with its templates rendered and its local files found. Raises ActionFailed."""
    name, args = module_name(call.task), dict(call.args)
    template = args.pop("template", None)
    if template is not None:
        args["resource_definition"] = await _render_definition(call, template)
    if await call.remote.is_local():
        _find_files(call, name, args)
    return await call.remote.module(name, args, main=True)


async def _render_definition(call: ActionCall, template: Any) -> str:
    """Render each template in the `template` option, and join the results as a multi-document YAML text."""
    if any(call.args.get(key) is not None for key in _DEFINITION_OPTIONS):
        raise ActionFailed("template is mutually exclusive with resource_definition and src")
    entries: list[Any] = cast("list[Any]", template) if isinstance(template, list) else [template]
    texts = [await _render_entry(call, entry) for entry in entries]
    return "\n---\n".join(texts)


async def _render_entry(call: ActionCall, entry: Any) -> str:
    options: dict[str, Any] = cast("dict[str, Any]", entry) if isinstance(entry, dict) else {"path": entry}
    path = options.get("path")
    if not isinstance(path, str):
        raise ActionFailed("template takes a file path, a mapping with 'path', or a list of these")
    unknown = sorted(set(options) - _TEMPLATE_OPTIONS)
    if unknown:
        raise ActionFailed(
            f"template has no option {', '.join(unknown)}; it takes {', '.join(sorted(_TEMPLATE_OPTIONS))}"
        )
    file = search(call, "templates", path)
    jinja_options = {key: value for key, value in options.items() if key != "path"}
    content: bytes = await call.render(
        render_template, replace(call, args={**jinja_options, "src": path, "dest": ""}), file
    )
    return content.decode()


def _find_files(call: ActionCall, name: str, args: dict[str, Any]) -> None:
    """Replace local file names in `args` with their paths; names that are not found stay unchanged."""
    keys = [*_FILE_OPTIONS]
    if name.endswith("k8s_cp") and args.get("state", "to_pod") == "to_pod":
        keys.append("local_path")
    for key in keys:
        value = args.get(key)
        if not isinstance(value, str) or value.startswith(_URL_PREFIXES) or Path(value).is_absolute():
            continue
        if key == "local_path" and inputs.exists(value):  # the current directory comes first
            args[key] = value if inputs.getcwd() == call.templar.basedir else inputs.abspath(value)
            continue
        local_path = find_file(call.search_path, call.templar.basedir, "files", value)
        if local_path is not None:
            args[key] = local_path
