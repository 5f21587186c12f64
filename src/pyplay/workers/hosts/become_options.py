"""Resolve the user that a task runs as from variables, keywords, options and settings."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.connection.base import BecomeOptions
from pyplay.connection.kinds import BECOME_METHODS
from pyplay.connection.login.names import check_no_option
from pyplay.source.prefixes import short_name
from pyplay.workers.contract.values import number, truth
from pyplay.workers.hosts.option_words import first, secret, text, texts

if TYPE_CHECKING:
    from pyplay.playbook.model import Task
    from pyplay.source.options import RunOptions
    from pyplay.source.settings import Settings
    from pyplay.workers.hosts.option_words import OptionSources


def may_have_unknown_become(task: Task, options: RunOptions, settings: Settings) -> bool:
    """A cheap check of whether a keyword, option or setting names a become method that may not exist."""
    named = first(task.become_method, options.become_method, settings.become_method)
    return named is not None and _bare_method(str(named)) not in BECOME_METHODS


def _bare_method(name: str) -> str:
    return short_name(name).removeprefix("community.general.")


def method_name(words: OptionSources) -> str:
    """Return the become method as written."""
    written = first(words.variable("ansible_become_method"), words.keyword(words.task.become_method))
    return str(first(written, words.options.become_method, words.settings.become_method) or "sudo")


def read_become(words: OptionSources, kind: str) -> BecomeOptions | None:
    """Return the become options for a connection of this `kind`, or None to run as the login user."""
    read, task, options, settings = words.variable, words.task, words.options, words.settings
    wanted = first(read("ansible_become"), words.keyword(task.become), options.become or None, settings.become)
    if not truth(wanted, "become"):
        return None
    method = _bare_method(method_name(words))
    user = first(read("ansible_become_user", f"ansible_{method}_user"), words.keyword(task.become_user),
                  options.become_user, _of_method(words, method, "user"))  # fmt: skip
    password = read(
        "ansible_become_password", "ansible_become_pass", f"ansible_{method}_pass", f"ansible_{method}_password"
    )
    check_no_option(words.host, "user", str(user or "root"))
    return BecomeOptions(
        method=method,
        user=str(user or "root"),
        prompts=_prompts(words, method),
        timeout=_timeout(words, kind),
        password=secret(password, first(options.become_password, _of_method(words, method, "pass"))),
        exe=text(
            first(
                read("ansible_become_exe", f"ansible_{method}_exe"),
                words.keyword(task.become_exe),
                _of_method(words, method, "exe"),
            )
        ),
        flags=text(
            first(
                read("ansible_become_flags", f"ansible_{method}_flags"),
                words.keyword(task.become_flags),
                _of_method(words, method, "flags"),
            )
        ),
        chdir=text(first(read("ansible_sudo_chdir"), settings.sudo_chdir)) if method == "sudo" else None,
    )


def _prompts(words: OptionSources, method: str) -> tuple[str, ...]:
    if method != "su":
        return ()
    value = words.variable("ansible_su_prompt_l10n")
    return words.settings.su_prompt_l10n if value is None else texts(value)


def _timeout(words: OptionSources, kind: str) -> float | None:
    """Return the become timeout for local connections. As in core, values below one second are ignored."""
    value = words.variable("ansible_local_become_success_timeout") if kind == "local" else None
    seconds = 0.0 if value is None else number(value, "ansible_local_become_success_timeout")
    return seconds if seconds >= 1 else None


def _of_method(words: OptionSources, method: str, name: str) -> Any:
    """Return the method's own setting `name` (sudo and su only), or else the general become setting."""
    own = getattr(words.settings, f"{method}_{name}", None) if method in ("sudo", "su") else None
    return own or getattr(words.settings, f"become_{name}")
