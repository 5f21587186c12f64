"""Host patterns: which hosts a play, a command or `--limit` selects.

Source: Ansible user guide, "Patterns: targeting hosts and groups".
"""

import re
import warnings
from collections.abc import Callable, Container, Sequence
from contextlib import suppress
from itertools import chain
lazy from fnmatch import translate

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import InventoryError, PlaybookError
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source import inputs, read_log
from pyplay.base.source.decoding import decode_utf8
from pyplay.base.source.text import origin_of
from pyplay.language.inventory.ranges import is_ipv6, split_port
lazy from pyplay.language.inventory.members import Host
lazy from pyplay.language.inventory.model import Inventory

type OnWarning = Callable[[Diagnostic], None]

_SEPARATING_COMMA = r",(?![0-9]*\})"  # not the comma in a regex quantifier such as {1,2}
_PARTS = r"(?:[^\s:\[\]]|\[[^\]]*\])+"
_SUBSCRIPT = r"(.+)\[(?:(-?\d{1,18})|(\d{1,18})([:-])(\d{0,18}))\]\Z"
_WILDCARDS = frozenset("?*[")


class HostNames(str):
    """A limit that lists hosts, separated by commas. None of its names stands for a group or is a pattern."""

    __slots__ = ()


_UNMATCHED = "the host pattern '{}' matches no host or group"


def select(
    inventory: Inventory,
    pattern: str | Sequence[str],
    *,
    limit: str | Sequence[str] | None = None,
    on_warning: OnWarning | None = None,
) -> list[Host]:
    """Return the hosts that match both `pattern` and `limit`, in the order of the pattern, without duplicates.

    If a part of the pattern matches nothing, the inventory's `mismatch` setting decides what happens: the part is
    ignored, is reported to `on_warning`, or raises InventoryError.

    InventoryError is also raised if the pattern is malformed, or if `limit` matches no host of the inventory.
    """
    names = _limited_names(inventory, pattern, limit, on_warning)
    hosts = (inventory.get_host(name) for name in names)
    return [host for host in hosts if host is not None]


def select_names(
    inventory: Inventory,
    pattern: str | Sequence[str],
    *,
    limit: str | Sequence[str] | None = None,
    on_warning: OnWarning | None = None,
) -> Sequence[str]:
    """Return the names of the hosts that `select` returns."""
    names = _limited_names(inventory, pattern, limit, on_warning)
    if all(map(inventory.hosts.keys().__contains__, names)):
        return names
    hosts = (inventory.get_host(name) for name in names)
    return [host.name for host in hosts if host is not None]


def _limited_names(
    inventory: Inventory,
    pattern: str | Sequence[str],
    limit: str | Sequence[str] | None,
    on_warning: OnWarning | None,
) -> Sequence[str]:
    """Return the names of the hosts that match both `pattern` and `limit`."""
    names = _matching_names(inventory, split_pattern(pattern), origin_of(pattern), on_warning)
    if limit is None:
        return names
    allowed = limit_names(inventory, limit, on_warning)
    return [name for name in names if name in allowed]


def limit_names(
    inventory: Inventory, limit: str | Sequence[str], on_warning: OnWarning | None = None
) -> dict[str, None]:
    """Like `names_within`, but raise InventoryError if `limit` matches no host."""
    names = names_within(inventory, limit, on_warning)
    if not names:
        text = limit if isinstance(limit, str) else ",".join(limit)
        hint = did_you_mean(text, [*inventory.groups, *inventory.hosts])
        raise InventoryError(
            [Diagnostic("empty-limit", f"the limit '{text}' matches no hosts", origin_of(limit), help=hint)]
        )
    return names


def names_within(
    inventory: Inventory, limit: str | Sequence[str], on_warning: OnWarning | None = None
) -> dict[str, None]:
    """Return the names of the hosts that the `--limit` pattern matches. The result may be empty.

    `@file` is replaced by the patterns in that file, one per line.
    """
    if isinstance(limit, HostNames):
        return dict.fromkeys(host.name for name in limit.split(",") if (host := inventory.get_host(name)) is not None)
    parts = _limit_parts(limit, inventory.hosts)
    if not parts and on_warning:
        message = f"the limit '{','.join(split_pattern(limit))}' is empty, so it leaves out no host"
        hint = "list the hosts to run on; if there are none, skip the run"
        on_warning(Diagnostic("empty-limit", message, help=hint, severity=Severity.WARNING))
    return dict.fromkeys(_matching_names(inventory, parts, None, on_warning) if parts else inventory.hosts)


def split_pattern(pattern: str | Sequence[str]) -> list[str]:
    """Split a pattern, or a list of patterns, into its parts: `a:b`, `a,b` and `a b` all give `["a", "b"]`.

    A pattern with a comma is split at commas only. An address, such as `::1` or `host:22`, is not split.
    """
    if not isinstance(pattern, str):
        return [part for item in pattern for part in split_pattern(item)]
    if pattern.isidentifier():  # most patterns
        return [pattern]
    if len(parts := re.split(_SEPARATING_COMMA, pattern) if "~" in pattern else pattern.split(",")) > 1:
        return [part.strip() for part in parts if part.strip()]
    bare = pattern.strip().lstrip("!&")
    name, port = split_port(bare)
    return [pattern.strip()] if (port is not None or is_ipv6(name)) and bare[0] != "~" else re.findall(_PARTS, pattern)


def _readings(inventory: Inventory, parts: Sequence[str]) -> dict[str, list[str]]:
    """Return how pyplay reads those `parts` that match nothing as they stand, and that ansible-core ignores.

    The `web:!db` of `web:!db,cache` is split further, and a port is dropped, if all that is then added exists.
    """
    unmatched: list[str] = []
    match = _Matcher(inventory, None, unmatched.append)

    def exists(part: str) -> bool:
        unmatched.clear()
        with suppress(InventoryError):
            match(part.lstrip("!&"))
            return not unmatched
        return False

    readings = {part: list(map(_without_port, _pieces(part))) for part in parts if not part.isidentifier()}
    return {
        part: pieces
        for part, pieces in readings.items()
        if pieces != [part] and not exists(part) and all(piece[0] in "!&" or exists(piece) for piece in pieces)
    }


def _pieces(part: str) -> list[str]:
    return [piece for item in split_pattern(part) for piece in split_pattern(item)]


def _without_port(part: str) -> str:
    bare = part.lstrip("!&")
    return part if bare.startswith("~") else part.removesuffix(bare) + split_port(bare)[0]


def _matching_names(
    inventory: Inventory, parts: Sequence[str], origin: Origin | None, on_warning: OnWarning | None
) -> list[str]:
    """Return the names of the hosts for the `parts` of a pattern, cached until the inventory changes."""
    cache, key = inventory.cache(), ("pattern", *parts)
    if key not in cache:
        readings, missing = _readings(inventory, parts), list[str]()
        pieces = [piece for part in parts for piece in readings.get(part, [part])]
        cache[key] = _evaluate(inventory, pieces, origin, missing.append), missing, pieces, readings
    names, unmatched, pieces, readings = cache[key]
    if on_warning is not None:
        for part, reading in readings.items():
            message = f"the host pattern '{part}' is read as '{','.join(reading)}'; ansible-core would ignore it"
            on_warning(Diagnostic("mixed-pattern", message, origin, help="write it so", severity=Severity.WARNING))
    for part in unmatched:
        read_log.note(read_log.PATTERN, _UNMATCHED.format(part))
    if inventory.unfilled and read_log.READS.get() is not None:
        _note_unfilled_groups(inventory, pieces)
    if unmatched and on_warning and inventory.mismatch != "ignore":
        warnings = [_unmatched_warning(inventory, part, origin) for part in unmatched]
        if inventory.mismatch == "error":
            raise InventoryError([replace(warning, severity=Severity.ERROR) for warning in warnings])
        for warning in warnings:
            on_warning(warning)
    return names


def _unmatched_warning(inventory: Inventory, part: str, origin: Origin | None) -> Diagnostic:
    """Return the warning about a `part` of a pattern that matches no host or group."""
    cache, key = inventory.cache(), ("unmatched", part)
    if key not in cache:
        cache[key] = did_you_mean(part, [*inventory.groups, *inventory.hosts]) if len(inventory.hosts) <= 2000 else ""
    return Diagnostic("unmatched-pattern", _UNMATCHED.format(part), origin, help=cache[key], severity=Severity.WARNING)


def _note_unfilled_groups(inventory: Inventory, parts: Sequence[str]) -> None:
    """Note the groups from which the `parts` of a pattern take their hosts, if a script has left them empty."""
    match = _Matcher(inventory, None, lambda _part: None)
    for part in (part for part in parts if part not in ("all", "*") and part[0] != "!"):
        for group in filter(match.compile(match.subscript(part.removeprefix("&"))[0]), inventory.groups):
            for name in inventory.unfilled.intersection(inventory.descendants(group)):
                read_log.note(read_log.PATTERN, read_log.UNFILLED.format(name))


def _evaluate(
    inventory: Inventory, parts: list[str], origin: Origin | None, on_unmatched: Callable[[str], None]
) -> list[str]:
    """Take the union of the plain parts, intersect it with each `&` part, and subtract each `!` part."""
    if not parts:
        return []
    plain = [part for part in parts if part[0] not in "!&"] or ["all"]
    match = _Matcher(inventory, origin, on_unmatched)
    if parts in (["all"], ["*"]):
        return match("all")
    names: dict[str, None] = {}
    for part in plain:
        # A host's name selects that host, even if a group has the same name. Source: observed with ansible-core 2.21.
        names.update(dict.fromkeys([part] if part in inventory.hosts else match(part)))
    for part in parts:
        if part[0] == "&":
            required = match.as_set(part[1:])
            names = {name: None for name in names if name in required}
    for part in parts:
        if part[0] == "!":
            for name in match(part[1:]):
                names.pop(name, None)
    return list(names)


class _Matcher:
    """Finds the hosts for one part of a pattern."""

    def __init__(self, inventory: Inventory, origin: Origin | None, on_unmatched: Callable[[str], None]) -> None:
        self.inventory, self.origin, self.on_unmatched = inventory, origin, on_unmatched

    def __call__(self, part: str) -> list[str]:
        """Return the names of the hosts that match `part`. The caller has already removed any leading `!` or `&`."""
        if not part:
            raise self.error("a host pattern has an '&' or '!' without a name directly after it")
        expression, start, end = self.subscript(part)
        names = self.expression(expression)
        if start is None:
            return names
        if not end:
            return names[start:][:1] if start >= -len(names) else []
        return names[start : end + 1 if end >= 0 else None]

    def as_set(self, part: str) -> set[str]:
        """Return the hosts that match `part` as a set. A group's set is cached, since many patterns may use it."""
        if part not in self.inventory.groups:
            return set(self(part))
        cache, key = self.inventory.cache(), ("host set", part)
        if key not in cache:
            cache[key] = set(self(part))
        return cache[key]

    def subscript(self, part: str) -> tuple[str, int | None, int | None]:
        """Split `web[1:3]` into the expression and the first and last index, both inclusive: ("web", 1, 3).

        `web[1:]` gives ("web", 1, -1), `web[1]` gives ("web", 1, None), and `web` gives ("web", None, None).
        """
        match = None if part.startswith("~") or not part.endswith("]") else re.match(_SUBSCRIPT, part)
        if not match or (part in self.inventory.hosts):
            return part, None, None
        if match[2] is not None:
            return match[1], int(match[2]), None
        if match[4] == "-":
            raise self.error(f"'{part}': write a host range as [{match[3]}:{match[5]}]")
        return match[1], int(match[3]), int(match[5]) if match[5] else -1

    def expression(self, text: str) -> list[str]:
        """Return the hosts that match `text` by their own name or by the name of a group.

        `text` is a plain name, a wildcard pattern or a regex. As in ansible-core, a subscript counts a host once for
        each name that matches.
        """
        inventory = self.inventory
        if text == "all":
            return inventory.hosts_in("all")
        if not text.startswith("~") and _WILDCARDS.isdisjoint(text):
            return self.exact(text)
        matches = self.compile(text)
        groups = list(filter(matches, inventory.groups))
        names = [*chain.from_iterable(map(inventory.hosts_in, groups)), *filter(matches, inventory.hosts)]
        if not names and not groups:
            self.on_unmatched(text)
        return names

    def exact(self, name: str) -> list[str]:
        """Return the hosts of the group `name`, or else the host `name`.

        As in Ansible, if both exist and the name contains a dot, the result includes both.
        """
        inventory = self.inventory
        if name in inventory.groups:
            names = inventory.hosts_in(name)
            return [*names, name] if "." in name and name in inventory.hosts else names
        host = inventory.get_host(name)
        if host is not None:
            return [host.name]
        self.on_unmatched(name)
        return []

    def compile(self, text: str) -> Callable[[str], object]:
        """Return a function that tests a name against a `~regex` or a shell wildcard pattern."""
        if text.startswith("~"):
            source = text[1:]
        else:
            source = translate(text)
        try:
            with warnings.catch_warnings(action="ignore", category=FutureWarning):  # about sets such as `[[0]`
                return re.compile(source).match
        except re.error as error:
            raise self.error(f"the host pattern '{text}' is not a valid regular expression: {error}") from error

    def error(self, message: str) -> InventoryError:
        """Return the error for a pattern that cannot be read."""
        return InventoryError([Diagnostic("host-pattern", message, self.origin)])


def _limit_parts(limit: str | Sequence[str], hosts: Container[str]) -> list[str]:
    """Split a limit into its parts, replacing each `@file` with the patterns in that file.

    Raises InventoryError for an empty file, unless another part adds hosts. The limit would start from all hosts.
    """
    expanded = [
        (text, _limit_file(text[1:], hosts) if text.startswith("@") else [text]) for text in split_pattern(limit)
    ]
    parts = [part for _, patterns in expanded for part in patterns]
    empty_files = [text[1:] for text, patterns in expanded if text.startswith("@") and not split_pattern(patterns)]
    if empty_files and all(part.startswith(("!", "&")) for part in split_pattern(parts)):
        hint = "list the hosts in it, or `all`; if there are none, skip the command"
        raise InventoryError.of("limit-file", f"the limit file {empty_files[0]} names no host", help=hint)
    return parts


def _limit_file(path: str, hosts: Container[str]) -> list[str]:
    """Return the parts of a pattern in the file at `path`, one on each line. `#` starts a comment.

    The file may be read more than once, so a pipe is refused.
    """
    try:
        lines = decode_utf8(inputs.read_bytes(inputs.expanduser(path)), path, comment="#").splitlines()
    except PlaybookError as error:
        raise InventoryError(error.diagnostics) from error
    except OSError as error:
        reason = error.strerror or str(error)
        raise InventoryError([Diagnostic("limit-file", f"cannot read the limit file {path}: {reason}")]) from error
    return [part for line in lines if (part := (line if line.strip() in hosts else line.partition("#")[0]).strip())]
