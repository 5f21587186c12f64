"""Know the files that hold a secret or have held one, and decide what a diff may show. `old_text` has the rule.

A file is known by several *names*, since a diff has only the path as its task spelled it: its paths, the digest of its
content, or, for the likes of a crontab, the module that writes it.
"""

import re
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from pyplay.base.source.clear_text import ClearText
from pyplay.base.source.shapes import is_map
from pyplay.base.source.vault import VaultSecrets
from pyplay.language.templating.secrets import SecretTexts
from pyplay.ledger.model import SECRET_TEXT
from pyplay.ledger.resources.model import DIGESTS, Resource, ResourceId, text_digest
from pyplay.remote.module_utils.no_log import MASK, texts_in
from pyplay.report.old_text import ALSO_HIDDEN, HIDDEN, OldText, Writer, layout_of, without_removed_lines
from pyplay.report.unused_secrets import UnusedSecrets
lazy from pyplay.ledger.kinds.observed import OBSERVED
lazy from pyplay.ledger.kinds.secret_runs import SECRET_RUNS
lazy from pyplay.ledger.observed_files import ObservedFiles
lazy from pyplay.ledger.old_secrets import OldSecrets
lazy from pyplay.ledger.prefetch import each_scope
lazy from pyplay.ledger.secret_runs import content_claims, unread_files
lazy from pyplay.ledger.selection import Entries
lazy from pyplay.ledger.store.sql import Ledger

type Diff = Mapping[str, Any]

HAD_SECRET = "_had_secret"  # noqa: S105  # a key
"""The key with which a plan marks the diff of such a file, for its apply."""

HOW_TO_REVEAL = (
    "Some file content is hidden, because a task with a secret, `no_log` or `diff: false` may have written it. "
    "To see it on your own terminal, set PYPLAY_DIFF_REVEAL=1."
)

_KEY_HEADER = re.compile(r"BEGIN [A-Z0-9 ]*PRIVATE KEY( BLOCK)?")
_BASE64 = re.compile(r"[A-Za-z0-9+/]{32}")


class SecretFiles:
    """The files of one command that get one of `secrets`, or have had a secret. With `reveals`, nothing is hidden.

    Attributes:
        clear_text: What a reviewer can read in the project.
        covers_all: Every file counts, because the ledger could not be asked.
        has_hidden: Whether a change was shown only in part, so that the output should say `HOW_TO_REVEAL`.
        hidden_texts: The hashes of the sides that were not shown in full. A registered result may bring them back.
        scopes_read: The machines about which the ledger has been asked.
    """

    def __init__(
        self,
        secrets: SecretTexts,
        clear_text: ClearText | None = None,
        vault: VaultSecrets | None = None,
        *,
        reveals: bool = False,
    ) -> None:
        self.clear_text = clear_text or ClearText(tuple)
        self._unused = UnusedSecrets(self.clear_text, vault)
        self._secrets, self._reveals = secrets, reveals
        self._names = set[str]()
        self._layouts: dict[str, str] = {}  # by the digest of the content
        self._attributes: dict[ResourceId, set[str]] = {}  # those that have had a secret value
        self._recorded_values = set[str]()  # theirs; a diff of data has them under names of its own
        self._public: dict[str, str] = {}  # the layouts of texts without any secret, by digest
        self._unread: dict[str, object] = {}  # see `ledger.secret_runs`; by path, the digest of what pyplay wrote
        self._old_secrets: OldSecrets | None = None
        self.hidden_texts = set[int]()
        self.scopes_read = set[str]()
        self.covers_all = self.has_hidden = False

    def add(self, names: Iterable[str]) -> None:
        """Note that the files with these `names` hold a secret."""
        self._names.update(filter(None, names))

    def add_old_secrets(self, ledger: Ledger) -> None:
        """Learn to `recognize` the secrets that any run of the project has used."""
        self._old_secrets = self._old_secrets or OldSecrets(ledger)

    def add_recorded(self, ledger: Ledger, scopes: Iterable[str]) -> None:
        """Add the files on the machines `scopes` to which, according to `ledger`, a secret was ever written."""
        new_scopes = set(scopes) - self.scopes_read
        # Tasks may name a file by another path than its entry. By the digest of their arguments, which are read last:
        unread_calls: dict[str, object] = {}  # the digest of what pyplay wrote
        secret_calls: set[str] = set()
        for scope, view in each_scope(ledger, new_scopes, Entries.WITHOUT_MEMBERS, kinds=[SECRET_RUNS, OBSERVED]):
            self.add_old_secrets(ledger)
            self.add(ObservedFiles(view, scope).secret_paths)
            entries = view.entries_without_members(scope).values()
            for entry in unread_files(view, scope, entries):
                written = (entry.attributes or {}).get("content")
                self._unread[entry.key.identity] = unread_calls[content_claims(entry)[-1].arguments] = written
            for entry in entries:
                for name, value in (entry.attributes or {}).items():
                    if name in entry.secret and name not in DIGESTS:
                        self._attributes.setdefault(entry.key.id, set()).add(name)
                        self._recorded_values.add(str(value))
                if SECRET_TEXT not in entry.secret:
                    continue
                self.add([entry.key.id.file])
                for claim in entry.claims:
                    secret_calls.add(claim.arguments)
                    if not entry.key.identity.startswith("/"):
                        self.add([claim.action])
                if entry.key.kind == "path" and isinstance(digest := (entry.attributes or {}).get("content"), str):
                    self._layouts[digest] = entry.layout
        for digest, blob in ledger.blobs({*unread_calls, *secret_calls}).items():
            path = path_in(ledger.codec.usable_arguments(blob) or {})
            if path and digest in unread_calls:
                self._unread[path] = unread_calls[digest]
            if digest in secret_calls:
                self.add([path])
        self.scopes_read |= new_scopes

    def add_public(self, text: str) -> None:
        """Note that pyplay has rendered `text` without a secret, so its lines may be shown beside hidden ones."""
        self._public[_digest(text)] = layout_of(text, ())

    def recognize_keys(self, value: object) -> None:
        """Make each PEM private key in `value` a secret."""
        for text in texts_in(value):
            pieces = text.split("-----")
            for header, body, footer in zip(pieces, pieces[1:], pieces[2:], strict=False):
                if _KEY_HEADER.fullmatch(header) and footer.startswith("END") and _BASE64.search(body):
                    self._secrets.add(body, derived=True)  # a host may have chosen it

    def recognize(self, value: object) -> None:
        """Have the mask hide the secrets of earlier runs that stand in `value`, which comes from a host."""
        if self._old_secrets is not None and not self._reveals:
            for text in texts_in(value):
                for secret in set(self._old_secrets.found_in(text)):
                    if secret not in self._secrets:
                        self._secrets.add(secret)

    def includes(self, names: Iterable[str]) -> bool:
        """Whether one of `names` is known to be such a file."""
        return self.covers_all or not self._names.isdisjoint(names)

    def covers(self, diff: Diff, names: Collection[str] = (), related: Collection[str] = ()) -> bool:
        """Whether `diff` is about such a file, which is then remembered.

        `names` are further names of the file. It also counts if one of the `related` names does, such as its source.
        """
        texts = [text for side in ("before", "after") if isinstance(text := diff.get(side), str) and text]
        header = str(diff.get("before_header", "")).removesuffix(" (content)")
        own_names = {header, *names} - {"/dev/null"}
        if not texts or not self._may_hold_secret(diff, texts, (*own_names, *related)):
            return False
        self.add(own_names)
        return True

    def _may_hold_secret(self, diff: Diff, texts: list[str], names: tuple[str, ...]) -> bool:
        """Whether the file with these `names` may hold a secret. `texts` are the sides of `diff` that have any."""
        if diff.get(HAD_SECRET) or self.includes(names):
            return True
        if self._layouts and any(_digest(text) in self._layouts for text in texts):
            return True
        if any(map(self._secrets.spans, texts)):
            return True
        if self._old_secrets and diff.get("before") and self._old_secrets.occur_in(texts[0]):
            return True
        if self._has_unread_lines(diff, names):
            return True
        return bool(self._secrets) and "after" not in diff  # the new content is binary or large, and may be a secret

    def _has_unread_lines(self, diff: Diff, names: Iterable[str]) -> bool:
        """Whether the old side of `diff` is not what pyplay wrote, and a run with secrets may have made it so."""
        before = diff.get("before")
        written = [self._unread[name] for name in names if name in self._unread]
        return bool(written and before) and isinstance(before, str) and _digest(before) not in written

    def shown(self, diff: Diff, writer: Writer, names: Collection[str] = (), related: Collection[str] = ()) -> Diff:
        """Return what may be shown of one unmasked `diff`. Like any value, the result is still to be masked."""
        self.recognize_keys(dict(diff))
        if self._reveals:
            return diff
        shown = dict(diff)
        before, after, prepared = diff.get("before") or "", diff.get("after") or "", diff.get("prepared")
        self.recognize(prepared)
        if not writer.action and isinstance(after, str):  # the new side comes from the host, too
            own_names = {*names, str(diff.get("before_header", ""))}
            has_old_secret = self._old_secrets is not None and self._old_secrets.occur_in(after)
            if has_old_secret or not own_names.isdisjoint(self._unread):
                self.add(own_names)
        if not (isinstance(before, str) and isinstance(after, str)):
            self.recognize(before)
            if before and (self._secrets or self._recorded_values):
                shown["before"] = self._without_replaced_values(before, after)
        elif self.covers(diff, names, related) and (before or not writer.action):
            layout = self._layouts.get(digest := _digest(before)) or self._public.get(digest, "")
            old_text = OldText(before, after, self._secrets, writer, layout)
            sides = zip(("before", "after"), old_text.sides(), strict=True)
            shown |= {side: text for side, text in sides if diff.get(side)}
            self.recognize([shown.get("before"), None if writer.action else shown.get("after")])
            self.hidden_texts.update(map(hash, old_text.hidden_sides))
            self.has_hidden |= bool(old_text.hidden_sides) and before != after
        if self._secrets.named or not writer.is_task:  # the diffs of a regular run are not for review
            shown |= self._without_unused_secrets(shown, writer)
        if isinstance(prepared, str) and self._secrets.spans(prepared):
            shown["prepared"] = without_removed_lines(self._secrets.mask(prepared))
        return shown

    def _without_unused_secrets(self, diff: Diff, writer: Writer) -> dict[str, str]:
        """Return the sides of `diff` that have text, without the secrets in the host's text that the run does not use.

        They are not added to the run's secrets, which would hide all other lines of the file, too.
        """
        sides: dict[str, str] = {side: text for side in ("before", "after") if isinstance(text := diff.get(side), str)}
        before, after = sides.get("before", ""), sides.get("after", "")
        from_host = before if writer.action else f"{before}\n{after}"
        for secret in sorted(self._unused.found_in(from_host) if from_host else (), key=len, reverse=True):
            if not self._secrets.spans(secret):
                placeholder = HIDDEN if secret not in after else MASK if secret in before else ALSO_HIDDEN
                self.has_hidden |= placeholder != MASK
                for side, text in sides.items():
                    sides[side] = text.replace(secret, placeholder)
        return sides

    def secret_attributes(self, resource: Resource) -> set[str]:
        """Return the attributes of the existing `resource` that get a secret value, or have had one."""
        if not resource.changes or not resource.before:
            return set()
        after = resource.after or {}
        names = {name for name in after if self._secrets.occur_in(after[name])} if self._secrets else set[str]()
        names.update(resource.secret, self._attributes.get(resource.id, ()))
        return names.intersection(resource.before).difference(DIGESTS)

    def shown_before(self, resource: Resource) -> dict[str, Any]:
        """Return what may be shown of the state of `resource` before its change. The result is still to be masked."""
        self.recognize(resource.before if resource.changes else None)
        hidden = () if self._reveals else self.secret_attributes(resource)
        return {name: HIDDEN if value and name in hidden else value for name, value in (resource.before or {}).items()}

    def _without_replaced_values(self, before: Any, after: Any) -> Any:
        """Return the old side of a diff of data, without the values in whose place there is or was a secret."""
        if is_map(before) and is_map(after):
            return {key: self._without_replaced_values(value, after.get(key)) for key, value in before.items()}
        is_replaced = before != after and (str(before) in self._recorded_values or self._secrets.occur_in(after))
        return HIDDEN if is_replaced else before


def path_in(arguments: Mapping[str, Any]) -> str:
    """Return the file that a task's arguments or its result name, or ""."""
    path = arguments.get("dest") or arguments.get("path")
    return path if isinstance(path, str) and not path.endswith("/") else ""


def _digest(text: str) -> str:
    return text_digest(text.encode(errors="replace").decode())  # a host may send lone surrogates
