"""Find the removals of a prune or destroy that would restore a secret which has changed since.

A file's text from before the first apply may be the work of a regular run, with the password of that time. So the text
that the host would write is compared with the present one. A restored line has a changed secret in two cases:

- It holds a secret of which the ledger has a fingerprint, and which the file does not have now.
- It has another value where the file has a secret now: after the same word, such as `password` or `-p`, or on a line of
  its own. This finds a secret that no apply has known, because the first apply has replaced it.

The price of the second rule is that a package's `password = changeme` is not restored either.
"""

import re
from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Sequence
from functools import cache
from itertools import pairwise

from pyplay.language.templating.secrecy.named import Hint, hint_of, is_secret
from pyplay.ledger.model import SECRET_TEXT, Key
from pyplay.ledger.old_secrets import OldSecrets
from pyplay.ledger.resources.kinds import kind_of
from pyplay.state.calls.secrecy import has_credentials
from pyplay.state.plan.model.removals import Removal, RemovalAnswer, Status
lazy from pyplay.state.removal.execute.remover import Remover

type SecretsIn = Callable[[str], Collection[str]]
"""Returns the known secrets in a line."""

_WORD = re.compile(r"""[^\s=:"']+""")
_HAS_VALUE = re.compile(r"(?!\s*[#;]).*\w")  # unlike a comment, a blank line or a brace
_UNSET = re.compile(r"""(?i)(?<=[\s=:"'])(none|null|false)[\s"']*$""")  # these mean the same as an empty value


def with_changed_secrets(remover: Remover, removals: Sequence[Removal]) -> set[Key]:
    """Return the keys of the probed `removals` that must not be made. Nothing is changed on the hosts."""
    files = {_file_of(each) for each in removals if _restores_text(each)}
    if not files:
        return set()
    known = OldSecrets(remover.ledger)
    if known.is_empty:
        files &= {_file_of(each) for each in removals if SECRET_TEXT in each.entry.secret}
    refused: set[Key] = set()
    by_file: defaultdict[Key, list[tuple[Removal, RemovalAnswer]]] = defaultdict(list)

    @cache
    def secrets_in(line: str) -> set[str]:
        return set(known.found_in(line))

    def on_outcomes(requested: Sequence[Removal], answers: Sequence[RemovalAnswer]) -> None:
        for number, removal in enumerate(requested):
            answer = answers[number] if number < len(answers) else RemovalAnswer(Status.FAILED)
            by_file[_file_of(removal)].append((removal, answer))

    while files:  # without one removal, the others of its file lead to another text
        by_file.clear()
        due = (each for each in removals if _is_text(each) and _file_of(each) in files and each.key not in refused)
        remover.call_machines(due, on_outcomes, check=True, diff=True)
        found = [each for answered in by_file.values() for each in _restoring_secrets(answered, secrets_in)]
        refused.update(each.key for each in found)
        files = set(map(_file_of, found))
    return refused


def _file_of(removal: Removal) -> Key:
    return Key(removal.key.scope, "path", removal.key.id.file)


def _is_text(removal: Removal) -> bool:
    return kind_of(removal.key.kind).is_part or "content" in (removal.entry.attributes or ())


def _restores_text(removal: Removal) -> bool:
    """Whether `removal` writes earlier text, and does not only delete text or restore a mode."""
    if not removal.changes:
        return False
    if kind_of(removal.key.kind).is_part:
        return removal.former is not None or "#edit:" in removal.key.identity  # the latter is what `replace` manages
    former = (removal.former or {}).get("content")
    return former is not None and former != (removal.entry.attributes or {}).get("content")


def _restoring_secrets(answered: Sequence[tuple[Removal, RemovalAnswer]], secrets_in: SecretsIn) -> Iterator[Removal]:
    """Yield those removals of one file that write a changed secret, which the later ones do not remove again."""
    diffs = [(removal, answer.diff) for removal, answer in answered if answer.diff and "after" in answer.diff]
    for removal, answer in answered:
        is_unseen = answer.status is not Status.GONE and "after" not in (answer.diff or ())  # a binary or large file
        if is_unseen and _restores_text(removal) and SECRET_TEXT in removal.entry.secret:
            yield removal
    if not diffs:
        return
    now, former = str(diffs[0][1].get("before")), str(diffs[-1][1]["after"])
    kinds = {removal.key.kind for removal, _ in answered if SECRET_TEXT in removal.entry.secret}
    # A task with a secret has written either the whole file, or only the lines that go.
    written = set(now.splitlines()).difference(() if "path" in kinds else former.splitlines())
    lines = changed_secret_lines(now, former, written if kinds else (), secrets_in)
    for removal, diff in diffs:
        if lines.intersection(str(diff["after"]).splitlines()).difference(str(diff.get("before")).splitlines()):
            yield removal


def changed_secret_lines(now: str, former: str, written: Collection[str], secrets_in: SecretsIn) -> set[str]:
    """Return the lines of `former` that would restore a changed secret in place of the text `now`.

    `written` has the lines of `now` that a task with a secret has written. If none of them shows where that secret is,
    as under `no_log`, it may be in any.
    """
    former_lines = set(former.splitlines())
    with_secret = {line for line in written if secrets_in(line) or _looks_secret(line)} or set(written)
    labels: set[str] = set()  # the words that introduce a changed secret
    for line in filter(_HAS_VALUE.match, with_secret - former_lines):
        changed = [secret for secret in secrets_in(line) if secret not in former]
        if changed or not secrets_in(line):
            labels.add(_labels_in(line)[0])
        for secret in changed:
            labels.update(_WORD.findall(line.partition(secret)[0])[-1:])

    def has_changed_secret(line: str) -> bool:
        # A vault also holds plain words and paths, which any file may have.
        if any(secret not in now and is_secret(secret, Hint.MENTION, ()) for secret in secrets_in(line)):
            return True
        return bool(_HAS_VALUE.match(line)) and not labels.isdisjoint(_labels_in(_UNSET.sub("", line)))

    return set(filter(has_changed_secret, former_lines.difference(now.splitlines())))


def _labels_in(line: str) -> list[str]:
    """Return the words that a value follows in `line`. For a bare value, such as a line of a key, return [""]."""
    return _WORD.findall(line)[:-1] or [""]


def _looks_secret(line: str) -> bool:
    is_named_so = any(is_secret(value, hint_of(label), ()) for label, value in pairwise(_WORD.findall(line)))
    return bool(_HAS_VALUE.match(line)) and (is_named_so or has_credentials(line))
