"""Resolve a task's become options from variables, keywords, command-line options and settings."""

from typing import Any

from pyplay.base.config.settings import Settings
from pyplay.base.source.prefixes import short_name
from pyplay.language.playbook.model import Task
from pyplay.tasks.contract.values import number, truth
from pyplay.tasks.hosts.option_sources import OptionSources, first, secret, text, texts
from pyplay.transport.connection.base import BecomeOptions
from pyplay.transport.connection.kinds import BECOME_METHODS
from pyplay.transport.connection.login.names import check_no_option
lazy from pyplay.base.config.options import RunOptions


def may_have_unknown_become(task: Task, options: RunOptions, settings: Settings) -> bool:
    """Whether a keyword, option or setting names a become method that is not built in. Renders no templates."""
    method = first(task.become_method, options.become_method, settings.become_method)
    return method is not None and _bare_method(str(method)) not in BECOME_METHODS


def _bare_method(name: str) -> str:
    return short_name(name).removeprefix("community.general.").removeprefix("ansible.netcommon.")


def method_name(sources: OptionSources) -> str:
    """Return the name of the become method as the user wrote it, including any collection prefix."""
    written = first(sources.variable("ansible_become_method"), sources.keyword(sources.task.become_method))
    return str(first(written, sources.options.become_method, sources.settings.become_method) or "sudo")


def read_become(sources: OptionSources, kind: str) -> BecomeOptions | None:
    """Return the become options for a connection of this `kind`, or None to run as the login user."""
    read, task, options, settings = sources.variable, sources.task, sources.options, sources.settings
    enabled = first(read("ansible_become"), sources.keyword(task.become), options.become or None, settings.become)
    if not truth(enabled, "become"):
        return None
    method = _bare_method(method_name(sources))
    user = first(read("ansible_become_user", f"ansible_{method}_user"), sources.keyword(task.become_user),
                  options.become_user, _method_setting(sources, method, "user"))  # fmt: skip
    password = read(
        "ansible_become_password", "ansible_become_pass", f"ansible_{method}_pass", f"ansible_{method}_password"
    )
    check_no_option(sources.host, "user", str(user or "root"))
    return BecomeOptions(
        method=method,
        user=str(user or "root"),
        prompts=_prompts(sources, method),
        timeout=_timeout(sources, kind),
        password=secret(password, first(options.become_password, _method_setting(sources, method, "pass"))),
        exe=text(
            first(
                read("ansible_become_exe", f"ansible_{method}_exe"),
                sources.keyword(task.become_exe),
                _method_setting(sources, method, "exe"),
            )
        ),
        flags=text(
            first(
                read("ansible_become_flags", f"ansible_{method}_flags"),
                sources.keyword(task.become_flags),
                _method_setting(sources, method, "flags"),
            )
        ),
        chdir=text(first(read("ansible_sudo_chdir"), settings.sudo_chdir)) if method == "sudo" else None,
    )


def _prompts(sources: OptionSources, method: str) -> tuple[str, ...]:
    if method not in ("su", "doas"):
        return ()
    value = sources.variable(f"ansible_{method}_prompt_l10n")
    return getattr(sources.settings, f"{method}_prompt_l10n") if value is None else texts(value)


def _timeout(sources: OptionSources, kind: str) -> float | None:
    """Return the become timeout for local connections. As in ansible-core, values below one second are ignored."""
    value = sources.variable("ansible_local_become_success_timeout") if kind == "local" else None
    seconds = 0.0 if value is None else number(value, "ansible_local_become_success_timeout")
    return seconds if seconds >= 1 else None


def _method_setting(sources: OptionSources, method: str, name: str) -> Any:
    """Return the setting `name` for this become method, such as `sudo_user`. Fall back to `become_user` and the like.

    Only the built-in methods have settings of their own.
    """
    specific = getattr(sources.settings, f"{method}_{name}", None) if method in BECOME_METHODS else None
    return specific or getattr(sources.settings, f"become_{name}")
