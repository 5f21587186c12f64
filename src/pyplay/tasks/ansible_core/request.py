"""Describe one call for ansible-core: its action, its rendered arguments and keywords, and its hosts' variables.

ansible-core renders nothing of this. In place of a variable's template it gets a placeholder, and asks for the value
when a plugin needs it. So a lookup runs only if it would under ansible-core, and with pyplay's rules for host data.
"""

import math
import os
import secrets
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from functools import cache, partial
from typing import Any, cast

from pyplay.base.diagnostics.errors import AuthorError, PlaybookError
from pyplay.base.source import inputs
from pyplay.base.source.reads import check_user_written, is_credential
from pyplay.base.source.shapes import JsonObject, ModuleOptions
from pyplay.base.source.text import may_be_evaluated, origin_of
from pyplay.base.source.vault import VaultText
from pyplay.language.playbook.action_table import ANY_FACTS, traits_of
from pyplay.language.templating.omit import OMIT
from pyplay.language.templating.own_variables import for_variable, read_option
from pyplay.language.templating.syntax import is_template
from pyplay.language.templating.templar import Templar
from pyplay.language.variables.magic import MAGIC
from pyplay.tasks.ansible_core.environment import secret_settings
from pyplay.tasks.ansible_core.ssh import keepalive_arguments
from pyplay.tasks.hand_over import own_action
from pyplay.tasks.hosts.option_sources import OptionSources, check_program, first
from pyplay.tasks.module_arguments import for_json
from pyplay.transport.shipping.fact_rules import FactRule, named_facts
lazy from pyplay.tasks.context import RemoteRequest, TaskContext
lazy from pyplay.transport.connection.base import ConnectionOptions

_KEYWORDS = (
    "become",
    "become_exe",
    "become_flags",
    "become_method",
    "become_user",
    "connection",
    "port",
    "remote_user",
)
_CORES_OWN = ("ansible_version", "ansible_playbook_python", "environment", "hostvars", "play_hosts")


class CoreRequest:
    """One call. `sources` are those of its target, which is reached by `connection`."""

    def __init__(
        self, request: RemoteRequest, context: TaskContext, sources: OptionSources, connection: ConnectionOptions
    ) -> None:
        self._request, self._context, self._sources, self._connection = request, context, sources, connection
        self._placeholder, self._templates = f"pyplay-{secrets.token_hex(8)}-", list["Callable[[], Any]"]()
        self.errors: list[AuthorError] = []  # of the placeholders

    def describe(self, name: str, args: ModuleOptions, keywords: Mapping[str, Any]) -> JsonObject:
        """Return the request for the module `name`. `keywords` are added to the task's. Raises AuthorError."""
        request, task, names = self._request, self._request.task, self._context.names
        # Only a user's or a collection's action plugin may read any variable.
        reads_all = traits_of(own_action(task)).is_third_party and names.action_plugin(task) is not None
        hosts = {request.target: self._variables(request.target, self._sources.templar, reads_all=reads_all)}
        if self._connection.kind == "ssh":
            arguments = self._connection.ssh_common_args + keepalive_arguments(self._connection)
            hosts[request.target]["ansible_ssh_common_args"] = arguments
        if request.owner != request.target:
            own = self._context.variables.templar(request.owner, request.play, task).with_vars(request.overlay)
            hosts[request.owner] = self._variables(request.owner, own, reads_all=reads_all)
        hosts[request.owner]["ansible_inject_invocation"] = request.keeps_invocation
        vault = self._context.vault
        return {
            "action": name,
            "args": for_json(args),
            "keywords": for_json(self._keywords() | dict(keywords)),
            "host": request.owner,
            "delegate": request.target if task.delegate_to is not None and request.target != request.owner else None,
            "variables": hosts,
            "placeholder": self._placeholder,
            "search_path": list(request.templar.search_path),
            "vault": [(each.label, each.password.hex()) for each in (vault.secrets if vault else ())],
            "outline": {
                "action": name,
                "collections": list(task.collections) or None,
                "basedir": request.templar.basedir or os.getcwd(),  # noqa: PTH109  # text
                "plugin_directories": [*names.directories(task.role_paths)],
            },
        }

    def render(self, number: int) -> JsonObject:
        """Return the value of a placeholder, or why it has none."""
        try:
            value = self._templates[number]()
        except AuthorError as error:
            self.errors.append(error)
            return {"error": str(error)}
        return {"value": None if value is OMIT else for_json(value)}

    def fact_rule(self, name: str) -> FactRule:
        """Return which facts the module `name` may return."""
        task, traits = self._request.task, traits_of("setup" if traits_of(name).gathers_facts else name)
        if self._request.named_by_data:
            return FactRule()
        if traits.name and traits.name != "async_status":
            return FactRule(traits.facts)
        code = b""
        with suppress(PlaybookError, OSError):
            place = self._context.names.find(task.action, roles=task.role_paths, collections=task.collections).place
            code = inputs.read_bytes(place)
        return FactRule(ANY_FACTS, named_facts(code.decode("latin-1"), task.args))

    def _keywords(self) -> dict[str, Any]:
        """Return the keywords of the route. An option of the command line stands in for one that is not set."""
        request, sources, options = self._request, self._sources, self._context.options
        given = {
            "become": options.become or None, "become_method": options.become_method,
            "become_user": options.become_user, "connection": options.connection, "remote_user": options.user,
        }  # fmt: skip
        keywords: dict[str, Any] = {"no_log": request.private, "diff": request.diff}
        for name in _KEYWORDS:
            with suppress(AuthorError):  # the destination has been resolved, so the route does not need this one
                value = sources.keyword(getattr(request.task, name))
                keywords[name] = first(None if value is OMIT else value, given.get(name))
        keywords["collections"] = list(request.task.collections) or None
        return {name: value for name, value in keywords.items() if value is not None}

    def _variables(self, host: str, templar: Templar, *, reads_all: bool) -> dict[str, Any]:
        options, scope = self._context.options, templar.scope
        given = {
            "ansible_password": options.connection_password, "ansible_become_password": options.become_password,
            "ansible_private_key_file": options.private_key_file,
            "ansible_timeout": options.timeout and math.ceil(options.timeout),
            "ansible_ssh_common_args": options.ssh_common_args, "ansible_ssh_extra_args": options.ssh_extra_args,
            "ansible_sftp_extra_args": options.sftp_extra_args, "ansible_scp_extra_args": options.scp_extra_args,
        }  # fmt: skip
        variables = secret_settings(self._context.settings) | {name: value for name, value in given.items() if value}
        for name in set(scope.names()).difference(_CORES_OWN):
            is_option = name.startswith("ansible_") and name not in MAGIC and not scope.is_fact(name)
            if is_option or reads_all:
                raw = scope.get(name)
                check_user_written(name, raw, origin_of(raw))
                if is_option and isinstance(raw, str):
                    read = partial(self._read_option, host, templar, name)
                    variables[name] = self._defer(read) if _needs_rendering(raw) else read()
                else:
                    variables[name] = self._with_placeholders(raw, for_variable(templar, name, raw))
        return variables

    def _read_option(self, host: str, templar: Templar, name: str) -> Any:
        value = read_option(templar, name)
        if name.endswith("_interpreter") and value is not None and host == self._request.target:
            check_program(name, templar, value, self._connection.kind, host)
        if is_credential(name) and isinstance(value, str) and not name.endswith("_file"):
            templar.environment.secrets.add(value)
        return value

    def _with_placeholders(self, raw: Any, templar: Templar) -> Any:
        if isinstance(raw, Mapping):
            members = cast("Mapping[Any, Any]", raw).items()
            return {str(key): self._with_placeholders(member, templar) for key, member in members}
        if isinstance(raw, Sequence) and not isinstance(raw, (str, bytes)):
            return [self._with_placeholders(member, templar) for member in cast("Sequence[Any]", raw)]
        is_plain = raw is None or (isinstance(raw, (str, int, float)) and not _needs_rendering(raw))
        return raw if is_plain else self._defer(partial(templar.resolve, raw))

    def _defer(self, render: Callable[[], Any]) -> str:
        self._templates.append(cache(render))  # ansible-core reads an option several times
        return f"{self._placeholder}{len(self._templates) - 1}"


def _needs_rendering(raw: object) -> bool:
    return isinstance(raw, VaultText) or (is_template(raw) and may_be_evaluated(raw))
