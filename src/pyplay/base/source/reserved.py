"""Warn about variables that are named like a playbook keyword or a template function, and list the reserved tags.

Source: the Ansible documentation, "Playbook keywords"; observed with ansible-core 2.21.
"""

from collections.abc import Iterator, Mapping
from typing import Any

from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.source.text import SourceMap, origin_of

RESERVED = frozenset((
    "action", "always", "any_errors_fatal", "args", "async", "async_val", "become", "become_exe", "become_flags",
    "become_method", "become_user", "block", "changed_when", "check_mode", "collections", "connection", "cycler",
    "debugger", "delay", "delegate_facts", "delegate_to", "dict", "diff", "environment", "fact_path", "failed_when",
    "force_handlers", "gather_facts", "gather_timeout", "handlers", "hosts", "ignore_errors", "ignore_unreachable",
    "joiner", "lipsum", "local_action", "lookup", "loop", "loop_control", "loop_with", "max_fail_percentage",
    "module_defaults", "name", "namespace", "no_log", "notify", "now", "omit", "order", "poll", "port", "post_tasks",
    "pre_tasks", "q", "query", "range", "register", "remote_user", "rescue", "retries", "roles", "run_once",
    "serial", "strategy", "tags", "tasks", "throttle", "timeout", "undef", "until", "validate_argspec", "vars_files",
    "vars_prompt", "when", "with_",
))  # fmt: skip
"""The reserved variable names. The keyword `vars` is not among them, because a variable of that name exists."""
RESERVED_TAGS = frozenset({"all", "tagged", "untagged"})


def reserved_variables(variables: Mapping[Any, Any]) -> Iterator[Diagnostic]:
    """Yield a warning, with its location, for each of `variables` whose name is reserved."""
    if RESERVED.isdisjoint(variables):
        return
    origins = variables.key_origins if isinstance(variables, SourceMap) else {}
    for name in variables:
        if name in RESERVED:
            yield reserved_variable(name, origins.get(name) or origin_of(name) or origin_of(variables[name]))


def reserved_variable(name: str, origin: Origin | None) -> Diagnostic:
    """Return the warning for a variable with the reserved `name`."""
    message = f"the variable '{name}' has the same name as a keyword or template function"
    hint = "rename the variable"
    return Diagnostic(
        "reserved-name", message, origin, help=hint, severity=Severity.WARNING, length=len(name) if origin else 0
    )
