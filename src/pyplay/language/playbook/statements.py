"""The options of statements: the includes, imports and `meta`, which the controller executes itself.

The tables have the same format as the `OPTIONS` table of a module.
"""

from typing import Any

META_ACTIONS = (
    "noop", "flush_handlers", "refresh_inventory", "clear_facts", "clear_host_errors", "end_batch", "end_play",
    "end_host", "end_role", "reset_connection",
)  # fmt: skip

_FILE = {
    "_raw_params": {"type": "str", "doc": "The task file, in free form."},
    "file": {"type": "str", "doc": "The task file."},
}
_APPLY = {"apply": {"type": "raw", "doc": "Keywords to apply to the included tasks."}}
_RESCUABLE = {
    "rescuable": {
        "type": "bool",
        "default": True,
        "doc": "Whether a missing role or file can be rescued; if false, it ends the run.",
    }
}
_ROLE = {
    "name": {"type": "str", "required": True, "aliases": ["role"], "doc": "The role."},
    "tasks_from": {"type": "str", "default": "main", "doc": "File in `tasks/` to run."},
    "vars_from": {"type": "str", "default": "main", "doc": "File in `vars/` to load."},
    "defaults_from": {"type": "str", "default": "main", "doc": "File in `defaults/` to load."},
    "handlers_from": {"type": "str", "default": "main", "doc": "File in `handlers/` to load."},
    "allow_duplicates": {"type": "bool", "default": True, "doc": "Allow repeating the role with the same parameters."},
    "rolespec_validate": {"type": "bool", "default": True, "doc": "Check variables against the role's specification."},
}  # fmt: skip


def _public(*, default: bool) -> dict[str, Any]:
    return {
        "public": {"type": "bool", "default": default, "doc": "Expose the role's variables to the rest of the play."}
    }


def _statement(doc: str, options: dict[str, Any]) -> dict[str, Any]:
    return {"doc": doc, "options": options, "check_mode": "full", "diff": False, "platforms": "all"}


STATEMENTS: dict[str, dict[str, Any]] = {
    "import_playbook": _statement(
        "Insert the plays of another playbook.",
        {"_raw_params": {"type": "str", "doc": "The playbook, in free form."}},
    ),
    "import_role": _statement("Insert the tasks of a role when the playbook is read.", _ROLE | _public(default=True)),
    "import_tasks": _statement("Insert the tasks of a file when the playbook is read.", _FILE),
    "include_role": _statement(
        "Run a role when the task is reached.", _ROLE | _public(default=False) | _APPLY | _RESCUABLE
    ),
    "include_tasks": _statement("Run the tasks of a file when the task is reached.", _FILE | _APPLY),
    "meta": _statement(
        f"Control the run itself: {', '.join(META_ACTIONS)}.",
        {"_raw_params": {"type": "str", "choices": list(META_ACTIONS), "doc": "The action, in free form."}},
    ),
}
"""The description and options of each statement, by short name.

Missing and unknown options of statements are reported by the parser, not by the check that modules go through.
"""


def option_names(name: str) -> tuple[str, ...]:
    """Return the named options of a statement, aliases included."""
    options = STATEMENTS[name]["options"]
    return tuple(
        alias
        for own, option in options.items()
        if not own.startswith("_")
        for alias in (own, *option.get("aliases", ()))
    )
