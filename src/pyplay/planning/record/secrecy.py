"""Decide which arguments and resource attributes the ledger must encrypt.

A run cannot know all its secrets, because a password may come from a lookup, the environment or another task's result.
Arguments are therefore encrypted by default, with two exceptions:

- literals in the task
- options that merely name or describe the resource, such as `path` and `mode`
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any, cast

from pyplay.ledger.model import IDENTITY, PLAIN_TEXT, SECRET_TEXT, SELECTOR
from pyplay.ledger.receipts import portable_arguments
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import DIGESTS, FILE_CONTENT, Resource
from pyplay.source.shapes import is_list, is_map
from pyplay.source.vault import SECRET_SCALARS, Secret, VaultText
from pyplay.startup.dataclass import replace
from pyplay.templating.syntax import is_template

if TYPE_CHECKING:
    from collections.abc import Collection, Iterator

    from pyplay.planning.model.steps import Call
    from pyplay.source.shapes import ModuleOptions
    from pyplay.templating.secrets import SecretTexts

_DESCRIPTIVE_OPTIONS = frozenset({
    "path", "dest", "name", "pkg", "package", "state", "mode", "owner", "group", "groups", "user", "uid", "gid", "home",
    "shell", "enabled", "version", "_name",
})  # fmt: skip
_CONTENT_OPTIONS = ("checksum", "_size")
_SECRET_NAME = re.compile(r"pass|secret|token|credential|(api|private|access)_?key|auth|header", re.IGNORECASE)
_CREDENTIALS = re.compile(r"://[^/@\s]{1,500}@|sshpass|passw(or)?d=")
_LINE_DIGEST = re.compile(r"#(line|edit):")


def holds_secret(value: object, secrets: SecretTexts) -> bool:
    """Whether `value` contains a known secret, or a URL with credentials."""
    text = value if isinstance(value, str) else "\n".join(_texts(value))
    return bool(_CREDENTIALS.search(text)) or secrets.mask(text) != text


class Secrecy:
    """Finds the secrets in the calls of one task or loop item.

    `raw_args` holds the task's arguments before rendering. `private` is the value of `no_log`. `shows_diff` is false
    for a task with `diff: false`.
    """

    def __init__(
        self, raw_args: ModuleOptions, secrets: SecretTexts, *, private: bool, shows_diff: bool = True
    ) -> None:
        self._raw_args, self._secrets, self._private, self._shows_diff = raw_args, secrets, private, shows_diff

    def mark_secrets(self, call: Call, declared: Collection[str] | None, content: bytes | str | None) -> Call:
        """Return `call` with the names of its secret arguments and resource attributes filled in.

        `declared` holds the options that the module declares as secret, or is None if that is not known. `content` is
        the file content sent with the call. It is either rendered bytes, or the path of a file that is copied
        unchanged.
        """
        secret_names = [name for name in call.args if name in (declared or ()) or _SECRET_NAME.search(name)]
        encrypted = tuple(
            name
            for name, value in portable_arguments(call.args).items()
            if self._private
            or (name in secret_names and not isinstance(value, bool))
            or not self._is_plain(name, value, content, declares=declared is not None)
        )
        values = [text for name in secret_names if "update" not in name for text in _texts(call.args[name]) if text]
        resources = tuple(self._mark_resource(each, values, encrypted=bool(encrypted)) for each in call.resources)
        if (encrypted or not self._shows_diff) and any(each.changes and _has_text(each) for each in resources):
            text = content.decode("utf-8", "replace") if isinstance(content, bytes) else ""
            is_hidden = self._private or not self._shows_diff or holds_secret([call.args, text], self._secrets)
            marker = SECRET_TEXT if is_hidden else PLAIN_TEXT
            resources = tuple(
                replace(each, secret=tuple(sorted({*each.secret, marker}))) if _has_text(each) else each
                for each in resources
            )
        return replace(call, secret=encrypted, resources=resources)

    def _is_plain(self, name: str, value: Any, content: bytes | str | None, *, declares: bool) -> bool:
        """Whether the argument `name` may be stored unencrypted.

        `declares` means that the module declares its secrets.
        """
        if value is None or isinstance(value, bool):
            return True
        if content is not None and name in _CONTENT_OPTIONS:
            return isinstance(content, str) or self._is_literal("content")
        return (name in _DESCRIPTIVE_OPTIONS or (declares and self._is_literal(name))) and not holds_secret(
            value, self._secrets
        )

    def _is_literal(self, name: str) -> bool:
        return name in self._raw_args and _is_literal(self._raw_args[name])

    def _mark_resource(self, resource: Resource, values: Collection[str], *, encrypted: bool) -> Resource:
        """Return `resource` with its secret attributes marked.

        `values` are the values of the call's secret arguments. `encrypted` means that some argument is encrypted.
        Content digests are then secret, too, because they would let an attacker check guesses.
        """

        def reveals_secret(value: Any) -> bool:
            return holds_secret(value, self._secrets) or any(each in text for each in values for text in _texts(value))

        before, after, identity = resource.before or {}, resource.after or {}, resource.id.identity
        names = set(kind_of(resource.id.kind).secret)
        if self._private:
            names |= {*before, *after} - {"type"}
        elif reveals_secret([*before.values(), *after.values()]):
            names |= {name for name in (*before, *after) if reveals_secret([before.get(name), after.get(name)])}
        if encrypted:
            names |= set(DIGESTS)
        if reveals_secret([identity, *resource.needs]) or (self._private and not self._has_literal_name(identity)):
            names.add(IDENTITY)
        elif (encrypted and _LINE_DIGEST.search(identity)) or (self._private and "#" in identity):
            names.add(SELECTOR)
        return replace(resource, secret=tuple(sorted(names))) if names else resource

    def _has_literal_name(self, identity: str) -> bool:
        """Whether the resource's name is written literally in the task."""
        name = identity.partition("#")[0]
        return any(self._is_literal(option) and self._raw_args[option] == name for option in ("path", "dest", "name"))


def _has_text(resource: Resource) -> bool:
    return any(not {"content", FILE_CONTENT}.isdisjoint(side or ()) for side in (resource.before, resource.after))


def _is_literal(value: Any) -> bool:
    if is_map(value):
        return all(map(_is_literal, value.values()))
    if is_list(value):
        return all(map(_is_literal, value))
    return not isinstance(value, (Secret, VaultText, *SECRET_SCALARS)) and not is_template(value)


def _texts(value: Any) -> Iterator[str]:
    if isinstance(value, str):
        yield value
    elif is_map(value):
        yield from _texts(list(value.items()))
    elif isinstance(value, (list, tuple)):
        for member in cast("list[Any]", value):
            if isinstance(member, str):
                yield member
            else:
                yield from _texts(member)
    elif value is not None and not isinstance(value, bool):
        yield str(value)
