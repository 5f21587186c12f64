"""Decide which arguments and resource attributes the ledger must encrypt.

A run cannot know all its secrets, because a password may come from a lookup, the environment or another task's result.
Arguments are therefore encrypted by default, with two exceptions:

- literals in the task
- options that merely name or describe the resource, such as `path` and `mode`

`protect_prompt_answers` adds what the user types at a private `vars_prompt` to the secrets that the run does know.
"""

import re
from collections.abc import Collection, Iterator
from contextlib import suppress
from typing import Any, cast

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.shapes import ModuleOptions, is_list, is_map
from pyplay.base.source.vault import SECRET_SCALARS, Secret, VaultText
from pyplay.language.templating.syntax import is_template
from pyplay.ledger.codec import portable_arguments
from pyplay.ledger.drift import NO_DIFF
from pyplay.ledger.model import IDENTITY, LAYOUT, PLAIN_TEXT, SECRET_TEXT, SELECTOR
from pyplay.ledger.resources.kept import without_text
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import DIGESTS, FILE_CONTENT, Change, Resource
from pyplay.remote.module_utils.secret_names import may_hold_login
from pyplay.report.old_text import layout_of
from pyplay.state.plan.render.access_lines import controls_access
from pyplay.tasks.contract.values import variable
lazy from pyplay.language.playbook.model import Play
lazy from pyplay.language.templating.secrets import SecretTexts
lazy from pyplay.language.templating.templar import Templar
lazy from pyplay.state.plan.model.steps import Call

_DESCRIPTIVE_OPTIONS = frozenset({
    "path", "dest", "name", "pkg", "package", "state", "mode", "owner", "group", "groups", "user", "uid", "gid", "home",
    "shell", "enabled", "version", "_name",
})  # fmt: skip
_CONTENT_OPTIONS = ("checksum", "_size")  # they are computed from the content of a file
_CREDENTIALS = re.compile(r"://[^/@\s]{1,500}@|sshpass|passw(or)?d=")  # the first is a login in a URL, `://bob:pw@`
_CREDENTIALS_TO_LINE_END = re.compile(f"(?:{_CREDENTIALS.pattern}).*")
_MAX_LAYOUT_CHARS = 1 << 17  # a larger file has no diff, by default
# A part of a file is named `PATH#SELECTOR`. These selectors hold a digest of the task's text.
_LINE_DIGEST = re.compile(r"#(line|edit):")


def has_credentials(text: str) -> bool:
    """Whether `text` contains a login, as in a URL."""
    return bool(_CREDENTIALS.search(text))


def holds_secret(value: object, secrets: SecretTexts) -> bool:
    """Whether `value` contains a known secret, or a URL with credentials."""
    text = value if isinstance(value, str) else "\n".join(_texts(value))
    return has_credentials(text) or secrets.mask(text) != text


class Secrecy:
    """Finds the secrets in the calls of one task or loop item.

    `raw_args` holds the task's arguments before rendering. `private` is the value of `no_log`. `shows_diff` is false
    for a task with `diff: false`.
    """

    def __init__(
        self, raw_args: ModuleOptions, secrets: SecretTexts, *, private: bool, shows_diff: bool = True
    ) -> None:
        self._raw_args = raw_args
        self._secrets = secrets
        self._private = private
        self._shows_diff = shows_diff

    def mark_secrets(self, call: Call, declared: Collection[str] | None, content: bytes | str | None) -> Call:
        """Return `call` with the names of its secret arguments and resource attributes filled in.

        `declared` holds the options that the module declares as secret, or is None if that is not known. `content` is
        the file content sent with the call. It is either rendered bytes, or the path of a file that is copied
        unchanged.
        """
        declares = declared is not None
        secret_names = [
            name for name in call.args if name in (declared or ()) or may_hold_login(name) or "header" in name
        ]
        encrypted: list[str] = []
        for name, value in portable_arguments(call.args).items():
            has_secret_name = name in secret_names and not isinstance(value, bool)
            if self._private or has_secret_name or not self._is_plain(name, value, content, declares=declares):
                encrypted.append(name)
        secret_values: list[str] = []
        for name in secret_names:
            if "update" not in name:  # the "always" of `update_password` is no secret
                secret_values += filter(None, _texts(call.args[name]))
        resources = [
            self._mark_resource(each, call, secret_values, encrypted=bool(encrypted)) for each in call.resources
        ]
        if (encrypted or not self._shows_diff) and any(map(_has_text, resources)):
            markers = self._text_markers(call, content)
            resources = [_with_markers(each, markers) if _has_text(each) else each for each in resources]
        return replace(call, secret=tuple(encrypted), resources=tuple(resources))

    def _text_markers(self, call: Call, content: bytes | str | None) -> list[str]:
        """Return the markers that say what may be shown later of the text which `call` writes to a file.

        `SECRET_TEXT` forbids showing the text, and `PLAIN_TEXT` allows it. The markers are needed because most
        arguments are encrypted only as a precaution, so encryption alone does not tell that the text is secret.
        """
        changes_text = any(resource.changes and _has_text(resource) for resource in call.resources)
        if self._private or not self._shows_diff:
            return [SECRET_TEXT]
        text = content.decode("utf-8", "replace") if isinstance(content, bytes) else ""
        spans = self._secret_spans(text)
        is_secret = bool(spans) or holds_secret(call.args, self._secrets)
        # The text of a line, a cron job, a sudo rule or a key is in the task, so it is known even if nothing changes.
        is_declared_text = any(each.id.kind == "part" or controls_access(each.id) for each in call.resources)
        if not (is_secret or changes_text or is_declared_text):
            return []
        markers = [SECRET_TEXT if is_secret else PLAIN_TEXT]
        # A layout says where the secrets are in the text, so that the rest can be shown. Text without a known secret
        # gets no layout: the task may have read that text from the file, with secrets that the run does not know.
        if spans and len(text) <= _MAX_LAYOUT_CHARS and (layout := layout_of(text, sorted(spans))):
            markers.append(LAYOUT + layout)
        return markers

    def _secret_spans(self, text: str) -> list[tuple[int, int]]:
        """Return the start and the end of each known secret in `text`, and of all that looks like credentials."""
        spans = self._secrets.spans(text)
        if len(text) > _MAX_LAYOUT_CHARS and spans:  # a large text gets no layout, so one secret is enough to know
            return spans
        # It is not known where a password after `password=` ends, so the rest of its line counts as secret.
        for found in _CREDENTIALS_TO_LINE_END.finditer(text):
            if not self._secrets.spans(found[0]):
                spans.append(found.span())
        return spans

    def _is_plain(self, name: str, value: Any, content: bytes | str | None, *, declares: bool) -> bool:
        """Whether the argument `name` may be stored unencrypted.

        `declares` means that the module declares its secrets.
        """
        if value is None or isinstance(value, bool):
            return True
        if content is not None and name in _CONTENT_OPTIONS:
            is_copied_unchanged = isinstance(content, str)
            return is_copied_unchanged or self._is_literal("content")
        is_exception = name in _DESCRIPTIVE_OPTIONS or (declares and self._is_literal(name))
        return is_exception and not holds_secret(value, self._secrets)

    def _is_literal(self, name: str) -> bool:
        return name in self._raw_args and _is_literal(self._raw_args[name])

    def _mark_resource(self, resource: Resource, call: Call, values: Collection[str], *, encrypted: bool) -> Resource:
        """Return `resource` with its secret attributes marked.

        `values` are the values of the call's secret arguments. `encrypted` means that some argument is encrypted.
        Content digests are then secret, too, because they would let an attacker check guesses.
        """

        def reveals_secret(value: Any) -> bool:
            if holds_secret(value, self._secrets):
                return True
            return any(secret in text for secret in values for text in _texts(value))

        before = resource.before or {}
        after = resource.after or {}
        identity = resource.id.identity
        # `names` collects the secret attributes, starting with those that are always secret for this kind. It may also
        # get one of the markers `IDENTITY` and `SELECTOR`, which are about the resource's name.
        names = set(kind_of(resource.id.kind).secret)
        if self._private:
            names |= {*before, *after} - {"type"}
            # A `no_log` task that deletes something may be meant to destroy a secret, so its text is not saved for an
            # undo. An authorized key is saved: it is public, and an undo needs it to end a lockout.
            if resource.change is Change.REMOVE and resource.id.kind != "authorized_key":
                resource = replace(resource, undo_data=without_text(resource.undo_data))
        elif reveals_secret([*before.values(), *after.values()]):
            names |= {name for name in (*before, *after) if reveals_secret([before.get(name), after.get(name)])}
        if encrypted:
            names |= set(DIGESTS)
        # A job of `at` is named by the digest of its command.
        is_secret_job = resource.id.kind == "at_job" and reveals_secret(call.args)
        has_private_name = self._private and not self._has_literal_name(identity)
        if is_secret_job or has_private_name or reveals_secret([identity, *resource.needs]):
            names.add(IDENTITY)  # the resource's whole name is secret
        elif (encrypted and _LINE_DIGEST.search(identity)) or (self._private and "#" in identity):
            names.add(SELECTOR)  # only the part of the name after the "#" is secret
        return replace(resource, secret=tuple(sorted(names))) if names else resource

    def _has_literal_name(self, identity: str) -> bool:
        """Whether the resource's name is written literally in the task."""
        name = identity.partition("#")[0]
        return any(self._is_literal(option) and self._raw_args[option] == name for option in ("path", "dest", "name"))


def without_diff(call: Call) -> Call:
    """Return `call` with its files marked so that `pyplay drift` shows no diff of them."""
    resources = (_with_markers(each, [NO_DIFF]) if _has_text(each) else each for each in call.resources)
    return replace(call, resources=tuple(resources))


def _with_markers(resource: Resource, markers: Collection[str]) -> Resource:
    return replace(resource, secret=tuple(sorted({*resource.secret, *markers})))


def _has_text(resource: Resource) -> bool:
    """Whether `resource` has content before or after its call, as a file or a part of one does."""
    return any("content" in state or FILE_CONTENT in state for state in (resource.before, resource.after) if state)


def _is_literal(value: Any) -> bool:
    """Whether an unrendered `value` is plain text in the playbook, with no template or vault text in it."""
    if is_map(value):
        return all(map(_is_literal, value.values()))
    if is_list(value):
        return all(map(_is_literal, value))
    return not isinstance(value, (Secret, VaultText, *SECRET_SCALARS)) and not is_template(value)


def _texts(value: Any) -> Iterator[str]:
    """Yield all keys and scalars in `value` as strings, apart from booleans and None."""
    if isinstance(value, str):
        yield value
    elif is_map(value):
        yield from _texts(list(value.items()))
    elif isinstance(value, (list, tuple)):
        for item in cast("list[Any]", value):
            if isinstance(item, str):
                yield item
            else:
                yield from _texts(item)
    elif value is not None and not isinstance(value, bool):
        yield str(value)


def protect_prompt_answers(play: Play, templar: Templar) -> None:
    """Treat the answers to the private prompts of `play` as secrets."""
    for prompt in play.vars_prompt:
        with suppress(AuthorError):
            if prompt.get("private", True) and isinstance(answer := variable(templar, prompt["name"]), str):
                templar.environment.secrets.add(answer)
