"""Build the options of a run from the request and the settings."""

import os
from collections.abc import Sequence
from typing import Any

from pyplay.base.config.options import RunOptions
from pyplay.base.source import inputs
from pyplay.run.passwords import read_password
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.base.source.shapes import Variables
lazy from pyplay.language.templating.secrets import SecretTexts
lazy from pyplay.run.request import RunRequest


def run_options(
    request: RunRequest,
    settings: Settings,
    extra_vars: Variables,
    secrets: SecretTexts,
    earlier: RunOptions | None = None,
) -> RunOptions:
    """Return the run's options from `request`, falling back to the settings. Raises OptionsError.

    Requested passwords are read and added to `secrets`. `earlier` holds the options of a previous run in the same
    command. If it is given, its passwords are reused, so that the user is not prompted twice.
    """
    tags = _split_tags(request.tags) or tuple(settings.tags_run)
    skip_tags = _split_tags(request.skip_tags) or tuple(settings.tags_skip)
    return RunOptions(
        check=request.check,
        planning=request.planning,
        is_reviewed=request.only_shown or not inputs.view().is_live,
        diff=(request.diff or settings.diff_always),
        forks=request.forks or settings.forks,
        parallelism=request.parallelism,
        targets=tuple(request.target),
        limit=request.limit,
        tags=tags or (("all", "never") if request.list_tags and not skip_tags else ("all",)),
        skip_tags=skip_tags,
        extra_vars=extra_vars,
        inventory_sources=tuple(request.inventory or _configured_inventory(settings)),
        connection=request.connection,
        user=request.user,
        private_key_file=request.private_key,
        timeout=request.timeout,
        ssh_common_args=request.ssh_common_args,
        ssh_extra_args=request.ssh_extra_args,
        sftp_extra_args=request.sftp_extra_args,
        scp_extra_args=request.scp_extra_args,
        become=request.become,
        become_user=request.become_user,
        become_method=request.become_method,
        force_handlers=request.force_handlers,
        flush_cache=request.flush_cache,
        start_at_task=request.start_at_task,
        step=request.step,
        verbosity=max(request.verbose, settings.verbosity),
        module_path=tuple(part for path in request.module_path for part in path.split(os.pathsep)),
        **(_read_passwords(request, settings, secrets) if earlier is None else _passwords_of(earlier)),
    )


def _passwords_of(options: RunOptions) -> dict[str, Any]:
    return {"connection_password": options.connection_password, "become_password": options.become_password}


def _read_passwords(request: RunRequest, settings: Settings, secrets: SecretTexts) -> dict[str, Any]:
    """Read the requested passwords. An empty answer for the become password selects the login password."""
    login_file = request.connection_password_file or settings.connection_password_file
    become_file = request.become_password_file or settings.become_password_file
    asks_login = (request.ask_pass or settings.ask_pass) and not login_file
    login = read_password(asks_login, login_file, "SSH password: ")
    method = "become" if settings.agnostic_become_prompt else request.become_method or settings.become_method
    prompt = f"{method.upper()} password{'[defaults to SSH password]' if asks_login else ''}: "
    become = read_password((request.ask_become_pass or settings.become_ask_pass), become_file, prompt)
    for text in (login, become, *settings.secret_texts()):
        if text:
            secrets.add(text)
    return {"connection_password": login, "become_password": login if become == "" else become}


def _configured_inventory(settings: Settings) -> Sequence[str]:
    """Return the inventory sources from the settings. The built-in default is included only if it exists."""
    if "inventory" in settings.origins:
        return settings.inventory
    return [source for source in settings.inventory if inputs.exists(source)]


def _split_tags(values: Sequence[str]) -> tuple[str, ...]:
    """Split the comma-separated values of `--tags` or `--skip-tags`.

    Empty names are kept. As in ansible-core, `--tags ""` therefore selects nothing.
    """
    return tuple(tag.strip() for value in values for tag in value.split(","))
