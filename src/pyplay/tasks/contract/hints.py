"""Hints for fixing a failed task. They are shown below the result, and `register` does not store them."""

import re
import sys
from collections.abc import Callable

lazy from pyplay.base.diagnostics.libraries import install_advice
lazy from pyplay.base.diagnostics.model import Diagnostic
lazy from pyplay.base.source.shapes import ModuleOptions, Result, ResultView

HINT = "_ansible_hint"
"""The key of a result that holds its hint."""

REPORTED_ONCE = frozenset({"no-vault-password", "wrong-vault-password"})
"""Error codes whose fix is the same for every host and value. The fix is shown as a hint, not in each message."""

SHELL_OPERATOR = "`command` runs no shell, so it passes '{}' to the program as an argument"
USE_SHELL = "use the module `shell` for pipes, redirections and several commands"

_QUOTED = r"""(?s)\{\{.*?\}\}|\{%.*?%\}|\{#.*?#\}|\\.|'[^']*'|"(?:\\.|[^"\\])*\""""
_OPERATOR = r"(?<!\S)(\|\|?|&&|[12&]?>>?(?![=>])|<<?(?=\s))|(?<=\w)(;)\s+\w"
_PERMISSION_ERROR = (
    r"\[Errno 13\]|Permission denied|Access denied|Operation not permitted|Interactive authentication required"
    r"|[Aa]re you root|must be (?:root|privileged)|[Rr]oot privileges"
)
_MISSING_LIBRARY = r"required Python library \(([^)]{1,80})\)"
_OWN_PYTHON = 'ansible_python_interpreter: "{{ ansible_playbook_python }}"'
_MESSAGE_KEYS = ("msg", "stderr", "module_stderr")


def hint_of(diagnostics: tuple[Diagnostic, ...]) -> dict[str, str]:
    """Return `{HINT: help text}` for the first diagnostic whose code is in REPORTED_ONCE.

    Return {} if there is none.
    """
    helps = [d.help for d in diagnostics if d.code in REPORTED_ONCE and d.help]
    return {HINT: helps[0]} if helps else {}


def add_become_hint(result: Result, login_user: Callable[[], str | None]) -> None:
    """If a task failed with a permission error, add a hint to `result` (in place) that suggests `become`.

    Call this only for tasks that ran without become. `login_user` returns the user that the module ran as.
    """
    failed = result.get("failed") or result.get("rc") not in (None, 0)
    if not failed or not _is_denied(result):
        return
    user = login_user()
    if user == "root":
        return
    who = f"as '{user}', " if user else ""
    result[HINT] = f"the task ran {who}without become: if it needs root, add `become: true` (or use -b for all tasks)"


def add_library_hint(result: Result) -> None:
    """If a module has failed for lack of a library on the controller, add a hint to `result` (in place)."""
    message = str(result.get("msg")) if result.get("failed") else ""
    if match := re.search(_MISSING_LIBRARY, message):
        other = "" if f" Python {sys.executable}." in message else f", and set {_OWN_PYTHON} for this host"
        result[HINT] = install_advice(match[1]) + other


def add_shell_hint(result: Result, args: ModuleOptions) -> None:
    """If a `command` with these `args` has failed and seems to need a shell, add a hint to `result` (in place)."""
    if result.get("failed") and (operator := shell_operator(args)):
        result[HINT] = f"{SHELL_OPERATOR.format(operator)}: {USE_SHELL}"


def shell_operator(args: ModuleOptions) -> str:
    """Return the first unquoted operator of a shell in the line that `command` runs without one, or ""."""
    line = args.get("_raw_params") or args.get("cmd")
    if args.get("_uses_shell") or not isinstance(line, str):
        return ""
    unquoted = re.sub(_QUOTED, "x", line)
    match = re.search(_OPERATOR, unquoted)
    if match is None or re.search(r"(^|[\s/])ssh\s", unquoted[: match.start()]):  # ssh passes it to a remote shell
        return ""
    return match[1] or match[2]


def _is_denied(result: ResultView) -> bool:
    return any(isinstance(text := result.get(key), str) and re.search(_PERMISSION_ERROR, text) for key in _MESSAGE_KEYS)
