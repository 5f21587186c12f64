"""Decide which of a task's arguments a plan shows: all those that its other lines about the task do not.

The title, the attributes and the diff usually say everything. `~ path /etc/motd` with `mode: 0644 -> 0600` needs no
`path` or `mode` argument below it. But a request has no resource, a download has no diff, and `recurse` is no
attribute.

The table of a built-in module says which of its options are secret. For a third-party module, the step has what its
source says of `no_log`. Any other option of such a module is hidden if its name or its value looks like a secret.
"""

import json
import re
from collections.abc import Mapping, Sequence
from contextlib import suppress
from itertools import groupby
from typing import Any

from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.shapes import is_list, is_map
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.resources.model import DIGESTS, Resource
from pyplay.remote.module_utils.no_log import MASK, mask_logins
from pyplay.remote.module_utils.secret_names import is_about_secret, may_be_secret, names_secret
from pyplay.report.places import without_password_in
from pyplay.state.plan.model.steps import Step, Verdict
from pyplay.state.plan.model.traits import TEXT_OPTIONS
from pyplay.state.plan.model.values import Pending, is_known
from pyplay.state.plan.render.commands import shown_command
from pyplay.tasks.actions.spec import options_in
from pyplay.tasks.actions.tables import builtin_table
lazy from pyplay.state.plan.model.schema import Hide
lazy from pyplay.state.plan.render.access_lines import PublicLines

SUBJECTS = ("_raw_params", "cmd", "argv", "dest", "path", "name", "file")
"""The options that say what a task acts on, such as a path. They are shown for any module."""

_NOT_SHOWN = "(not shown without --diff)"
_FILE_OPTIONS = options_in({"options": {}, "file_options": True})
_NEXT_FIELD = re.compile(r"(?=[?&][\w.%\[\]-]++=)")  # the position before `?name=` or `&name=` in a query or a form
# A name with the separator before its value: `token=`, `"token": ` or `<token>`. The group is the name.
_NAME = re.compile(r"""(?<![\w./@%\[\]-])([\w.%\[\]-]++)\\?["']? *+[=:>] *+""")
_SCHEME = re.compile(r"\b((?:Bearer|Basic) )\S+")  # the credentials in an HTTP `Authorization` header
# A private key in PEM format, or the hash of a password, such as `$6$…` or `{SSHA}…`.
_KEY_OR_HASH = re.compile(r"PRIVATE KEY|\$(\d[a-z]?|y|apr1|argon2\w*)\$\S{8}|^\{S?SHA\d*\}")
_TOKEN = re.compile(r"[\w+=.-][\w+/=.-]*")  # one word that is no path
_LONG_WORD = re.compile(r"[A-Za-z0-9]{20,}")


class ShownArguments:
    """The arguments of `step`, which has no `no_log`. `hide` masks the secrets in a value.

    If the step writes a private file, the options that hold its text show only the `public` lines.
    """

    def __init__(self, step: Step, hide: Hide, public: PublicLines | None = None) -> None:
        self._step = step
        self._public = public
        self._hide = hide
        self._traits = traits_of(step.action)
        self._table = builtin_table(self._traits.name)  # its `names` map each alias to the option's main name
        self._arguments = step.arguments or step.shown.arguments or {}
        self._subject = self._subject_option()  # the name of the argument that the title shows

    def _subject_option(self) -> str:
        """Return the name of the argument that best says what the task acts on, or "" if there is none."""
        candidates: list[str] = list(SUBJECTS)
        if self._traits.contacts_host:
            required = [name for name in self._arguments if self._option(name).get("required")]
            candidates += sorted(required, key=self._position)
        candidates += [alias for alias in self._arguments if self._table.names.get(alias) in SUBJECTS]
        return next((name for name in candidates if self._arguments.get(name)), "")

    def subject(self) -> str:
        """Return a short description of what the task acts on, such as `nginx (present)`."""
        if not self._subject:  # such as apt with update_cache
            return self._hide(", ".join(self._in_subject()))
        if self._subject in SUBJECTS and not self._step.shown.no_log_options.get(self._subject):
            value = _with_known_parts(self._arguments[self._subject])
        else:
            value = self._shown(self._subject)
        words = list(value) if is_list(value) else [value]
        if "state" in self._in_subject()[1:]:
            words.append(f"({self._arguments['state']})")
        return mask_logins(self._hide(" ".join(map(str, words)).strip()))

    def requested(self, resource: Resource) -> dict[str, Any]:
        """Return what the task declares for those attributes of `resource` whose full value is not known."""
        if resource.implied:
            return {}
        unknown = set(resource.unknown) - DIGESTS
        names = {self._table.names.get(name, ""): name for name, value in self._arguments.items() if value is not None}
        return {attribute: self._shown(name) for attribute, name in names.items() if attribute in unknown}

    def others(self, *, with_text: bool) -> dict[str, Any]:
        """Return the arguments that nothing else shows. Unless `with_text`, omit those that may be a file's text."""
        step = self._step
        if not self._needs_arguments():
            return {}
        # A step with one of these verdicts has a title for each resource. Others have one with module and `subject()`.
        is_titled_by_resources = step.verdict in (Verdict.CHANGE, Verdict.NONE)
        listed = step.outlook.preview  # what the step would change if it ran now
        if not listed and is_titled_by_resources:
            listed = step.resources
        resources = [resource for resource in listed if not resource.implied]
        already_shown = self._shown_by(resources)
        if not is_titled_by_resources:
            already_shown.update(self._in_subject())
        if resources and all(map(_keeps_content, resources)):
            with_text = False

        arguments: dict[str, Any] = {}
        for name in self._arguments:
            if name in already_shown or self._is_default(name):
                continue
            if with_text or not self._may_be_text(name):
                arguments[self._hide(name)] = self._shown(name)
        keywords = {
            name: self._without_likely_secrets(name, self._hide(value), {})
            for name, value in step.shown.keywords.items()
        }
        return keywords | arguments

    def _needs_arguments(self) -> bool:
        """Whether the step may change something, and a reviewer needs its arguments to see what."""
        step = self._step
        traits = self._traits
        # `statement` is true of includes and the like.
        may_change = (traits.contacts_host or traits.changes_inventory) and not (traits.reads or traits.statement)
        changes_nothing = step.verdict is Verdict.NONE and (step.settled or step.is_expected_idle)
        if not may_change or changes_nothing or step.verdict in (Verdict.READ, Verdict.FAILURE):
            return False
        # The diff of a third-party module already says what it does, such as the commands that it sends to a device.
        return not (traits.is_third_party and step.diffs)

    def _in_subject(self) -> list[str]:
        """Return the names of the arguments that `subject` shows."""
        if not self._subject:
            return [name for name, flag in self._arguments.items() if flag is True and not self._traits.is_third_party]
        has_state = self._subject != "state" and isinstance(self._arguments.get("state"), str)
        return [self._subject, "state"] if has_state else [self._subject]

    def _shown_by(self, resources: Sequence[Resource]) -> set[str]:
        """Return the arguments that the signs, names and attributes of `resources` already show.

        `+ package nginx` shows both `name: nginx` and `state: present`.
        """
        if not resources:
            return set()
        # `is_observed` is false if the arguments do more than the attributes show. For example, with `recurse`, a mode
        # that is right for the directory may be new for its files. An unchanged attribute then does not count as shown.
        affects_more_files = self._traits.observed and not self._traits.is_observed(self._arguments)
        shown_attributes = set[str]()
        shown_values = {"present"}
        if any(resource.changes for resource in resources):
            shown_values.add("absent")
        for resource in resources:
            before = resource.before or {}
            after = resource.after or {}
            shown_attributes.update(name for name in after if not affects_more_files or before.get(name) != after[name])
            shown_attributes.update(resource.unknown)
            identity = resource.id.identity  # the title shows it, and so its parts, such as `cron` in `cron:amd64`
            shown_values.update(re.split(r"[#:=\s]", identity), (identity, identity.removesuffix(".service")))
            shown_values.update(str(after[name]) for name in ("type", "target") if name in after)
        shown_attributes.discard("content")  # only a diff shows that

        shown = set[str]()
        if self._table.names.get(self._subject) in ("dest", "path"):
            shown.add(self._subject)  # the resource has the real path, which may be spelled differently
        for name, value in self._arguments.items():
            values = value if is_list(value) else [value]
            is_value_shown = values and shown_values.issuperset(map(str, values))
            if is_value_shown or self._table.names.get(name, name) in shown_attributes:
                shown.add(name)
        # An argument with an unknown value counts as shown only if the resources were previewed with present values.
        return {name for name in shown if self._step.outlook.assumed or is_known(self._arguments[name])}

    def _may_be_text(self, name: str) -> bool:
        """Whether the argument `name` may be text of a file: it is no flag, and no option such as `mode`."""
        return self._option(name).get("type") != "bool" and self._table.names.get(name) not in _FILE_OPTIONS

    def _is_default(self, name: str) -> bool:
        return self._value(name) in (None, self._option(name).get("default"))

    def _option(self, name: str) -> Mapping[str, Any]:
        return self._table.options.get(self._table.names.get(name, ""), {})

    def _position(self, name: str) -> int:
        return list(self._table.options).index(self._table.names[name])

    def _value(self, name: str) -> Any:
        value = _with_known_parts(self._arguments[name])
        if name.endswith("mode") and type(value) is int:  # YAML has read 0644 as a number
            return f"{value:04o}"
        flag = read_boolean(value) if self._option(name).get("type") == "bool" else None
        return value if flag is None else flag

    def _shown(self, name: str) -> Any:
        """Return the value of an argument without its secrets."""
        if self._public and self._table.names.get(name, name) in TEXT_OPTIONS:
            return self._public_text(name, self._public)
        option = self._option(name)
        value = self._hide(self._value(name))
        if self._traits.is_third_party:
            return self._without_likely_secrets(name, value, self._arguments)
        is_secret = option.get("no_log") if option else may_be_secret(name)
        # `confidential` options often hold a password, although they lack `no_log`.
        if is_secret or self._table.names.get(name) in self._traits.confidential:
            return dict.fromkeys(value, MASK) if is_map(value) else MASK
        return without_credentials(value)

    def _public_text(self, name: str, public: PublicLines) -> str:
        """Return the public lines of an argument that holds text of a private file."""
        text = str(self._hide(self._value(name)))
        if self._traits.name == "cron" and read_boolean(self._arguments.get("env", False)) is False:
            return shown_command(text, public.clear_text)
        lines = (public.shown(line) or _NOT_SHOWN for line in text.splitlines())
        return "\n".join(line for line, _ in groupby(lines)) or _NOT_SHOWN

    def _without_likely_secrets(self, name: str, value: Any, siblings: Mapping[str, Any]) -> Any:
        """Return the `value` of the option `name` without what may be secret. `siblings` are the options beside it."""
        if isinstance(value, bool):
            return value
        if self._step.shown.no_log_options.get(name, _is_named_like_secret(name, siblings)):
            return dict.fromkeys(value, MASK) if is_map(value) else MASK
        if is_map(value):
            return {key: self._without_likely_secrets(str(key), member, value) for key, member in value.items()}
        if is_list(value):
            return [self._without_likely_secrets("", each, {}) for each in _masked_element(value)]
        if isinstance(value, str) and _is_like_secret(value):
            return MASK
        return without_credentials(value)


def _is_like_secret(text: str) -> bool:
    """Whether `text` is like a private key, the hash of a password, or a token."""
    return bool(_KEY_OR_HASH.search(text) or (_TOKEN.fullmatch(text) and _looks_random(text)))


def _is_named_like_secret(name: str, siblings: Mapping[str, Any]) -> bool:
    """Whether the option `name`, which does not declare `no_log`, is likely to hold a secret."""
    if name == "value":  # as beside `option: password`
        return any(isinstance(each, str) and names_secret(each) for each in siblings.values())
    return "header" in name or (may_be_secret(name) and not is_about_secret(name))


def _keeps_content(resource: Resource) -> bool:
    content = (resource.before or {}).get("content")
    return content is not None and content == (resource.after or {}).get("content")


def _with_known_parts(value: Any) -> Any:
    """Return `value` with a text such as `v(known after apply)` for each unknown in it."""
    if is_map(value):
        return {name: _with_known_parts(member) for name, member in value.items()}
    if is_list(value):
        return list(map(_with_known_parts, value))
    return value.text if isinstance(value, Pending) else value


def without_credentials(value: Any) -> Any:
    """Return `value` with a mask for whatever has a name that hints at a secret, at any depth."""
    if is_map(value):
        return {name: _masked_by_name(str(name), member) for name, member in value.items()}
    if is_list(value):
        return list(map(_masked_element, value))
    return _masked_text(value) if isinstance(value, str) else value


def _masked_by_name(name: str, value: Any) -> Any:
    return MASK if may_be_secret(name) and not isinstance(value, bool) else without_credentials(value)


def _masked_element(value: Any) -> Any:
    """Mask an element of a list. The fields of a form may be given as pairs of a name and a value."""
    if is_list(value) and len(value) == 2 and isinstance(value[0], str):
        return [_masked_text(value[0]), _masked_by_name(value[0], value[1])]
    return without_credentials(value)


def _masked_text(text: str) -> str:
    """Mask the secrets in a text, which may be JSON, a URL, a header or an encoded form."""
    if text.lstrip().startswith(("{", "[")):
        with suppress(ValueError, RecursionError):
            data = json.loads(text)
            shown = without_credentials(data)
            return text if shown == data else json.dumps(shown)
    text = _SCHEME.sub(rf"\1{MASK}", mask_logins(text))
    return "".join(map(_masked_field, _NEXT_FIELD.split(text)))


def _masked_field(text: str) -> str:
    """Cut `text` off where a secret begins, since nothing tells where it ends."""
    if text.startswith(("http://", "https://")):
        text = "/".join(MASK if _looks_random(part) else part for part in text.split("/"))
    secret = next((name for name in _NAME.finditer(text) if may_be_secret(name[1])), None)
    return without_password_in(text[: secret.end()] + MASK if secret else text)


def _looks_random(text: str) -> bool:
    """Whether `text` has a long word in mixed case, as a webhook's token does, and a name or a checksum does not."""
    return any(word not in (word.lower(), word.upper()) for word in _LONG_WORD.findall(text))
