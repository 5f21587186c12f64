"""Compare a resource's actual state with what its tasks have left, or with the reading at the end of their apply.

Only an attribute that some task manages can drift. `file: {path: /etc/motd, mode: "0644"}` manages the file's type and
mode, so a `chmod` by hand is drift, and an edit of the text is not. `Claim.watched` lists those attributes.

`cause_of` tells a plan whether it changes a resource because of drift, or because the playbook has changed.
"""

import re
from collections.abc import Callable, Iterable, Mapping
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import ModuleOptions, is_list
from pyplay.ledger.model import Claim, Key, LedgerEntry, Unreadable
from pyplay.ledger.readings import Reading, expected_state
from pyplay.ledger.resources.kinds import MEMBERSHIP, kind_of
from pyplay.ledger.resources.model import FILE_CONTENT, Attributes, Resource, text_digest
lazy from pyplay.ledger.codec import RowCodec

EXISTS = "(exists)"
"""The pseudo-attribute that drifts when a resource appears or disappears."""

NO_DIFF = "(no diff)"
"""The marker in `LedgerEntry.secret` for text whose task has had `no_log`, or a `diff` other than true."""


_TEXT_OPTIONS = (
    "line", "block", "replace", "value", "job", "minute", "hour", "day", "month", "weekday", "special_time",
    "key_options", "opts", "baseurl",
)  # fmt: skip


def watched_attributes(
    resource: Resource, module: str, args: ModuleOptions, *, edits: bool, pinned: bool = False
) -> tuple[str, ...]:
    """Return the attributes of `resource` that a call of `module` manages. Only these can drift.

    `edits` is true if the call changes only part of a file. It then does not manage the file's content as a whole.
    `pinned` is the result of `is_pinned`.
    """
    if resource.implied or resource.after is None:
        return ()
    names = {*resource.after, *resource.unknown} - {FILE_CONTENT}
    if edits and resource.id.kind == "path":
        names.discard("content")
    if not pinned:
        names.discard("version")
    if args.get("update_password") == "on_create":
        names.discard("password")
    return tuple(sorted(kind_of(resource.id.kind).managed(names, resource, module, args)))


def groups_of(attributes: Attributes) -> set[str]:
    """Return the supplementary groups in a user's `attributes`."""
    groups = attributes.get("groups")
    return set(map(str, groups)) if is_list(groups) else set()


def watched_groups(watched: Iterable[str]) -> set[str]:
    """Return the groups whose membership is among the `watched` attributes."""
    return {name.removeprefix(MEMBERSHIP) for name in watched if name.startswith(MEMBERSHIP)}


def names_to_watch(attributes: Attributes) -> list[str]:
    """Return the names under which a claim may watch one of `attributes`."""
    return [*attributes, *(MEMBERSHIP + group for group in groups_of(attributes))]


def is_pinned(args: ModuleOptions) -> bool:
    """Whether a call with `args` manages the version of its resources."""
    return args.get("state") == "latest" or "version" in args or any("=" in str(value) for value in args.values())


def drifted_attributes(entry: LedgerEntry, actual: Attributes | None) -> list[str]:
    """Return the managed attributes whose `actual` values differ from those that were applied."""
    if entry.attributes is None or actual is None:
        if entry.attributes is None and actual is None:
            return []
        return [EXISTS]
    applied = {name: value for name, value in entry.attributes.items() if not isinstance(value, Unreadable)}
    names = {name for claim in entry.claims for name in claim.watched}
    if watched_groups(names) & (groups_of(applied) - groups_of(actual)):  # a group that a task appends is gone
        names.add("groups")
    return sorted(name for name in names & applied.keys() & actual.keys() if applied[name] != actual[name])


def changed_since_apply(entry: LedgerEntry, actual: Attributes | None) -> list[str]:
    """Return the managed attributes whose `actual` values differ from those at the end of the last apply."""
    expected = expected_state(entry)
    if entry.attributes is None and expected and actual and kind_of(entry.key.kind).is_part:
        # Its task removes lines that later ones put back. Any further line is drift.
        return [] if expected.get("content") == actual.get("content") else [EXISTS]
    if expected is not entry.attributes:
        entry = replace(entry, attributes=expected)
    return drifted_attributes(entry, actual)


def contents_by_stack(entry: LedgerEntry, arguments: Callable[[str], Mapping[str, Any] | None]) -> dict[str, str]:
    """Return what each stack last asked a file, or a part of one, to hold. `arguments` is `Ledger.arguments`."""
    contents: dict[str, str] = {}
    for claim in entry.claims:
        args = arguments(claim.arguments) or {}
        if kind_of(entry.key.kind).is_part and args:
            texts = [args.get(name) for name in _TEXT_OPTIONS] if claim.present else None
            contents[claim.stack] = repr(texts)
        elif "content" in claim.watched and claim.module.endswith("copy") and args.get("checksum"):
            contents[claim.stack] = args["checksum"]
    return contents


def conflict_of_stacks(entry: LedgerEntry, arguments: Callable[[str], Mapping[str, Any] | None]) -> str:
    """Return a phrase that names the playbooks which disagree on the content of `entry`, or ""."""
    if len({claim.stack for claim in entry.claims}) > 1:
        contents = contents_by_stack(entry, arguments)
        if len(set(contents.values())) > 1:
            return f"{' and '.join(sorted(contents))} last wrote different content to this file"
    return ""


def text_blob(codec: RowCodec, content: str) -> str:
    """Return the name under which `Ledger.content` finds the text of a file whose digest is `content`."""
    return codec.digest(["text", content], secret=True)


def is_put_back(
    entry: LedgerEntry,
    actual: Attributes | None,
    entries: Mapping[Key, LedgerEntry],
    arguments: Callable[[str], Mapping[str, Any] | None],
) -> bool:
    """Whether the lines that the task of `entry` removes are exactly those that other tasks add to the same file.

    That is the state in which every run leaves the file, and so no drift. `entries` are those of the scope.
    """
    if entry.key.kind != "part" or entry.attributes is not None or actual is None or not entry.claims:
        return False
    removing = entry.claims[-1]
    args = arguments(removing.arguments) or {}
    added = _added_lines(entry.key.id.file, removing.stack, entries, arguments)
    if pattern := args.get("regexp") or args.get("regex"):
        removed = [line for line in added if re.search(str(pattern), line + "\n")]
    else:
        text = str(args.get("search_string") or args.get("line"))
        removed = [line for line in added if text in line]
    return bool(removed) and text_digest("\n".join(removed)) == actual.get("content")


def _added_lines(
    file: str, stack: str, entries: Mapping[Key, LedgerEntry], arguments: Callable[[str], Mapping[str, Any] | None]
) -> list[str]:
    """Return the lines that the tasks of `stack` add to `file`, in the order in which they were first recorded."""
    prefix = file + "#"
    adding: list[Claim] = []
    for key, part in entries.items():
        if key.identity.startswith(prefix) and part.claims:
            last = part.claims[-1]
            if last.present and last.stack == stack:
                adding.append(last)
    lines: list[str] = []
    for claim in sorted(adding, key=lambda claim: claim.order):
        args = arguments(claim.arguments) or {}
        lines += str(args.get("line") or args.get("block") or "").splitlines()
    return lines


def cause_of(entry: LedgerEntry | None, resource: Resource, *, same_arguments: bool) -> str:
    """Return why a plan changes `resource`, or "" if the ledger has too little information.

    The cause is `drift` if the host has changed, `wanted` if the playbook has changed, or `both`. `same_arguments` says
    whether the call's arguments are the ones that were last applied.
    """
    if entry is None:
        return "" if resource.before is None else "wanted"
    if not entry.is_readable:
        return ""
    reading = Reading.of(entry)
    # The last apply has ended with differences from the task's result, or with the task still wanting a change.
    changes_in_every_run = entry.override or reading.is_altered or reading.is_unmet
    # An archive's state says only that source and destination differ, and not which of them has changed.
    is_relative = kind_of(entry.key.kind).saves_nothing and resource.before is not None
    if (changes_in_every_run or is_relative) and not entry.accepted:
        return "" if same_arguments else "wanted"
    before = resource.before or {}
    after = resource.after or {}
    changing = {EXISTS, *resource.unknown}
    changing.update(name for name in after if before.get(name) != after[name])
    if changing.intersection(changed_since_apply(entry, resource.before)):
        return "drift" if same_arguments else "both"
    if not same_arguments:
        return "wanted"
    if changing.intersection(drifted_attributes(entry, resource.before)):
        return ""  # a later step of the last apply has left it so
    if len({claim.present for claim in entry.claims}) > 1:
        return ""  # one task removes it and another adds it, in every run
    if entry.accepted or resource.moving:  # `moving`: the wanted value changes by itself, as with `state: latest`
        return "wanted"
    # If no attribute shows the change, and the same arguments now cause one, the host must have changed.
    has_nothing_to_compare = len(entry.claims) == 1 and before.keys().isdisjoint(entry.claims[0].watched)
    shows_no_difference = resource.before == resource.after and not resource.unknown  # such as under `recurse`
    return "drift" if has_nothing_to_compare or shows_no_difference else "wanted"
