"""The variables that only template files see: their source, destination and timestamps.

Source: the Ansible documentation of the template module. A user's `ansible_managed` variable overrides the setting, but
the other variables here override the user's (observed in ansible-core 2.21).
"""

import datetime as dt
import os
import pwd
import time
from typing import Any

from pyplay.base.diagnostics.errors import TemplateError
from pyplay.base.source import inputs
from pyplay.base.source.text import Trusted
from pyplay.language.templating.scope import MISSING, Scope
lazy from pyplay.base.source.shapes import Variables

RUN_DATE = "template_run_date"


def file_variables(path: str, src: str, dest: str | None, scope: Scope, settings: Any) -> Variables:
    """Return the extra variables for rendering the template file at `path`. Raises OSError.

    `src` is the file's name as written in the task, and `dest` is the destination on the host. `ansible_managed` is
    taken from `settings`, unless `scope` already defines it; in 2.16 the setting always won.
    """
    stat_result = inputs.stat(path)
    host, owner, mtime = inputs.constant(
        ("template", stat_result.st_uid, stat_result.st_mtime),
        lambda: inputs.on_controller(describe_file, stat_result),
    )
    variables: dict[str, Any] = {
        "template_host": host,
        "template_path": src,
        "template_fullpath": path,
        "template_destpath": dest,
        "template_mtime": mtime,
        "template_uid": owner,
        RUN_DATE: inputs.view().began or dt.datetime.now(),  # noqa: DTZ005  # local time, as documented
    }
    if scope.get("ansible_managed") is MISSING or settings.gives_old_values:
        variables["ansible_managed"] = _expand_ansible_managed(settings.ansible_managed, stat_result.st_mtime)
    return variables


def describe_file(stat_result: os.stat_result) -> tuple[str, str, dt.datetime]:
    """Return the controller's host name, and the file's owner name and local modification time."""
    try:
        owner = pwd.getpwuid(stat_result.st_uid).pw_name
    except KeyError:
        owner = str(stat_result.st_uid)
    return os.uname().nodename, owner, dt.datetime.fromtimestamp(stat_result.st_mtime)  # noqa: DTZ006  # local time, as documented


def _expand_ansible_managed(text: str, mtime: float) -> str:
    """Expand the setting `ansible_managed` into a template, for a file last modified at `mtime`.

    The setting may hold the fields `{host}`, `{uid}` and `{file}`, strftime codes, and templates with their braces
    doubled. Each field becomes a template that outputs the field's value, so a file name is never itself rendered.
    Raises TemplateError.
    """
    if "{" not in text and "}" not in text and "%" not in text:
        return text
    fields = {"host": "template_host", "uid": "template_uid", "file": "template_path"}
    try:
        filled = text.format(**{field: f"{{{{ {name} }}}}" for field, name in fields.items()})
    except (KeyError, IndexError, ValueError) as error:
        hint = "the valid fields are {host}, {uid} and {file}; double all other braces"
        raise TemplateError.of("bad-setting", f"invalid ansible_managed setting: {error}", help=hint) from error
    return Trusted(inputs.constant(("clock", filled, mtime), lambda: time.strftime(filled, time.localtime(mtime))))
