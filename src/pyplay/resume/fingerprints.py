"""Describe what a task is made of, so that a resumed run can tell whether the user has edited it.

A *fingerprint* maps the name of each part to a digest. The parts are `DEFINITION`, `NOTIFY`, `LOOP`,
`variable NAME` and `file PATH`. If the items of a loop can be told without rendering, `LOOP` has a digest for each.

Nothing is rendered, because a template may run a program or give another value each time. Instead, every variable that
a template mentions counts, and every template in a file's name counts as a wildcard. That errs towards finding too
much. What a lookup reads from elsewhere than a named file is not found.
"""

import glob
import hashlib
import os
import re
import time
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import cached_property
from itertools import islice
from pathlib import Path
from typing import Any, cast

import jinja2

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.shapes import Variables, is_list, is_map
from pyplay.base.source.vault import VaultText
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import stable_address
from pyplay.language.playbook.mentions import Mentions, literal_parts, reference_in
from pyplay.language.templating.scope import MISSING, Scope
lazy from pyplay.language.playbook.model import Play, Task
lazy from pyplay.scheduler.context import RunContext

DEFINITION, NOTIFY, LOOP, VARIABLE, FILE = "definition", "notify", "loop", "variable ", "file "

_CONDITIONS = ("when", "until", "changed_when", "failed_when")
_KEYWORDS = (
    *_CONDITIONS, "resolved_action", "args", "vars", "loop_with", "register", "connection", "port",
    "remote_user", "become", "become_user", "become_method", "delegate_to", "delegate_facts", "environment",
    "module_defaults", "ignore_errors", "run_once", "check_mode", "apply",
)  # fmt: skip
_RUN_STATE = frozenset(("hostvars", "vars", "omit", "groups", "group_names", "play_hosts", "role_names", "role_uuid"))
_ITEMS = "items"  # the first word of a `LOOP` that has a digest for each item
_REPEAT = re.compile(r"#\d+$")
_MAX_TEMPLATE_BYTES = 1 << 20
_MAX_FILES = 2000  # for one name


def step_address(task: Task, plays: Mapping[int, Play]) -> str:
    """Return the address by which a checkpoint knows `task`. It has no loop keys, which depend on the other hosts."""
    return stable_address(task.address) or f"{plays[task.play_id].address} > ({task.action})"


def _definition(task: Task) -> list[Any]:
    return [getattr(task, keyword) for keyword in _KEYWORDS]


def item_digest(item_vars: Variables) -> str:
    """Return the digest of the loop item among `item_vars`, as `include_items` has it."""
    return _digest(item_vars.get(item_vars.get("ansible_loop_var", "")))


def environment_digests(names: Iterable[str]) -> dict[str, str]:
    """Return the digests of these environment variables, by name."""
    return {name: _digest(os.environ.get(name)) for name in sorted(names)}


def include_items(task: Task) -> tuple[str, ...]:
    """Return the digests of the items for which the includes around `task` have loaded it, outermost first."""
    return tuple(item_digest(params) for params in task.include_params if "ansible_loop_var" in params)


class Fingerprints:
    """Makes the fingerprints of the tasks of one run."""

    def __init__(self, context: RunContext, plays: Mapping[int, Play]) -> None:
        self._context, self._plays = context, plays
        self._modified: dict[str, float] = {}  # when each file was last written, by part
        self._digests: dict[int, str] = {}  # of the definitions, by task id
        self._references: dict[str, tuple[list[str], str] | None] = {}  # by the text of a loop
        self._conditions: dict[tuple[str, ...], set[str]] = {}  # the words of expressions
        self._definitions: dict[int, tuple[str, set[str], set[str]]] = {}  # by task id: digest, words and file names
        self._values: dict[int, tuple[Any, str, set[str], set[str]]] = {}  # the same, by the id of the value
        self._files: dict[tuple[str, tuple[str, ...]], dict[str, tuple[str, set[str], set[str]]]] = {}
        self._loops: dict[tuple[int, int], tuple[Any, str | None]] = {}  # `LOOP` by the ids of the task and its items
        self._shared: dict[tuple[tuple[str, str], ...], dict[str, str]] = {}

    def definition(self, task: Task) -> str:
        """Return the digest of the task as it is written."""
        if task.id not in self._digests:
            self._digests[task.id] = _digest(_definition(task))
        return self._digests[task.id]

    def namesakes(self, task: Task) -> list[str]:
        """Return the definitions of the tasks whose address differs from that of `task` only in its `#N`."""
        stem = _REPEAT.sub("", task.address)
        tasks = {
            other.address: other for other in self._context.loader.tasks.values() if other.address.startswith(stem)
        }
        return [self.definition(other) for address, other in tasks.items() if _REPEAT.sub("", address) == stem]

    def of(
        self, task: Task, host: str, produced: Collection[str], ended: float | None = None, *, with_loop: bool = True
    ) -> dict[str, str]:
        """Return the fingerprint of `task` on `host`. `produced` names the variables that tasks have set.

        If the task has run, `ended` says when. A file that is newer matches no later fingerprint. The items of
        an unfinished loop may be edited, so its fingerprint is made without them.
        """
        digest, words, names = self._parts_of_task(task)
        parts, words, names = {DEFINITION: digest}, set(words), set(names)
        if task.notify:
            parts[NOTIFY], notify_words, _ = self._parts_of_value(task.notify)
            words |= notify_words
        if with_loop and task.loop is not None:
            parts[LOOP], loop_words, loop_names = self._parts_of_loop(task, host, produced)
            words, names = words | loop_words, names | loop_names
        seen_words, seen_names = set[str](), set[str]()
        scope = None
        while words or names:
            if names:
                seen_names.add(name := names.pop())
                found = self._parts_of_files(name, task)
            else:
                seen_words.add(word := words.pop())
                if _is_state(word, produced):
                    continue
                found = {}
                with suppress(AuthorError):  # a file of variables cannot be read
                    scope = scope or self._scope(task, host)
                    if (value := scope.get(word)) is not MISSING and not scope.is_fact(word):
                        found = {VARIABLE + word: self._parts_of_value(value)}
            for part, (digest, more_words, more_names) in found.items():
                is_newer = ended is not None and ended < self._modified.get(part, 0) <= time.time()
                parts[part] = "edited during the run" if is_newer else digest
                words |= more_words - seen_words
                names |= more_names - seen_names
        return self._shared.setdefault(tuple(sorted(parts.items())), parts)

    def variables_of(self, task: Task, host: str, produced: Collection[str], condition: Any = None) -> set[str]:
        """Return the variables that `task` may read on `host`, also through others. `condition` selects that part."""
        written = task.args.get(traits_of(task.resolved_action).expression) if condition is None else condition
        expressions = tuple(_texts(written))
        if expressions not in self._conditions:
            self._conditions[expressions] = self._parts(None, expressions)[1]
        words = set(self._conditions[expressions])
        words |= self._parts_of_task(task)[1] if condition is None else set[str]()
        seen = set[str]()
        with suppress(AuthorError):  # a file of variables cannot be read
            scope = self._scope(task, host)
            while words:
                seen.add(word := words.pop())
                if (
                    not _is_state(word, produced)
                    and (value := scope.get(word)) is not MISSING
                    and not scope.is_fact(word)
                ):
                    words |= self._parts_of_value(value)[1] - seen
        return seen | words

    def unused_parts(self, old: Mapping[str, str], new: Mapping[str, str], task: Task, host: str) -> set[str]:
        """Return the variables and files of `old` that are not in `new`, although they still exist.

        The task does not use them. Either an edit, which shows in another part, has dropped them, or `old` is from a
        release that took every word in a template for a variable.
        """
        unused = set[str]()
        for part in old.keys() - new.keys():
            with suppress(AuthorError):  # a file of variables cannot be read
                if part.startswith(VARIABLE) and self._scope(task, host).get(part[len(VARIABLE) :]) is not MISSING:
                    unused.add(part)
            if part.startswith(FILE) and os.path.exists(part[len(FILE) :]):  # noqa: PTH110  # it never raises
                unused.add(part)
        return unused

    @cached_property
    def _jinja(self) -> jinja2.Environment:
        return self._context.variables.templar(None, next(iter(self._plays.values())), None).environment.jinja

    def _parts(self, value: Any, conditions: Iterable[str] = ()) -> tuple[str, set[str], set[str]]:
        """Return the digest of `value`, and the words and file names that its templates and `conditions` may read."""
        mentions = Mentions(self._jinja)
        for text in _texts(value):
            mentions.add_template(text)
        files = set(mentions.files)  # checkpoints hold no files that only a condition names
        for text in conditions:
            mentions.add_condition(text)
        return _digest(value), mentions.variables | mentions.keys, files

    def _reference_in(self, text: str) -> tuple[list[str], str] | None:
        if text not in self._references:
            self._references[text] = reference_in(self._jinja, text)
        return self._references[text]

    def _scope(self, task: Task, host: str) -> Scope:
        return self._context.variables.templar(host, self._plays[task.play_id], task).scope

    def _parts_of_loop(self, task: Task, host: str, produced: Collection[str]) -> tuple[str, set[str], set[str]]:
        """Return the parts of the loop's items if it names a list or mapping, and otherwise those of its text."""
        value, wants_map = task.loop, task.loop_with == "dict"
        if isinstance(value, str) and (reference := self._reference_in(value)) and reference[1] in ("", "dict2items"):
            (name, *keys), filter_name = reference
            wants_map = wants_map or bool(filter_name)
            with suppress(AuthorError):  # a file of variables cannot be read
                scope = self._scope(task, host)
                value = None if _is_state(name, produced) or scope.is_fact(name) else scope.get(name)
                for key in keys:
                    value = value.get(key) if is_map(value) else None
        if (key := (task.id, id(value))) not in self._loops:
            self._loops[key] = value, _digests_of_items(task, value) if is_map(value) == wants_map else None
        digests = self._loops[key][1]
        return (digests, *self._parts_of_value(value)[1:]) if digests else self._parts_of_value(task.loop)

    def _parts_of_task(self, task: Task) -> tuple[str, set[str], set[str]]:
        if task.id not in self._definitions:
            conditions = _texts([getattr(task, keyword) for keyword in _CONDITIONS])
            digest, words, names = self._parts(_definition(task), conditions)
            options = traits_of(task.resolved_action).local_file
            for text in _texts([task.args.get(option) for option in options if not task.args.get("remote_src")]):
                name = "*".join(literal_parts(self._jinja, text))
                names.update((name, name.partition(" ")[0]))  # a script is followed by its arguments
            self._definitions[task.id] = digest, words, names
        return self._definitions[task.id]

    def _parts_of_value(self, value: Any) -> tuple[str, set[str], set[str]]:
        if id(value) not in self._values:
            self._values[id(value)] = value, *self._parts(value)
        return self._values[id(value)][1:]

    def _parts_of_files(self, name: str, task: Task) -> dict[str, tuple[str, set[str], set[str]]]:
        """Return the parts of the files that the pattern `name` may stand for in `task`."""
        directories = (*task.search_dirs, self._plays[task.play_id].basedir)
        subdir = traits_of(task.resolved_action).subdir
        key = (name, (*directories, subdir))
        if key not in self._files:
            paths = _find(name, directories, subdir)
            self._files[key] = {f"{FILE}{path}": parts for path in paths if (parts := self._parts_of_file(path))}
        return self._files[key]

    def _parts_of_file(self, path: Path) -> tuple[str, set[str], set[str]] | None:
        try:
            status = path.stat()
            self._modified[f"{FILE}{path}"] = status.st_mtime
            if status.st_size > _MAX_TEMPLATE_BYTES:
                return self._parts([status.st_size, status.st_mtime_ns])
            return self._parts(path.read_bytes().decode("latin-1") if status.st_size else "")  # /proc may block
        except OSError:
            return None


def differences(old: Mapping[str, str], new: Mapping[str, str]) -> list[str]:
    """Return the names of the parts in which two fingerprints differ."""
    if old.get(DEFINITION) != new.get(DEFINITION):
        return [DEFINITION]
    # A loop that has only lost items leaves nothing undone. What only those items used is gone with them.
    parts = new.keys() - {LOOP} if removed_items(old, new) else old.keys() | new.keys()
    return sorted(part for part in parts if old.get(part) != new.get(part))


def removed_items(old: Mapping[str, str], new: Mapping[str, str]) -> set[str]:
    """Return the digests of the items that a loop has lost, if it has changed in no other way."""
    before, after = old.get(LOOP, "").split(), new.get(LOOP, "").split()
    removed = set(before).difference(after)
    return removed if _ITEMS in after and after == [word for word in before if word not in removed] else set()


def _is_state(name: str, produced: Collection[str]) -> bool:
    """Whether the variable `name` gets its value from the run, and not from the user."""
    return name in produced or name in _RUN_STATE or name.startswith("ansible_")


def _digests_of_items(task: Task, loop: Any) -> str | None:
    """Return the `LOOP` of `task` for the list or mapping `loop`, or None if its items cannot be taken one by one."""
    control = task.loop_control
    if task.loop_with not in (None, "list", "items", "dict") or (control and (control.index_var or control.extended)):
        return None
    items = [{"key": key, "value": value} for key, value in loop.items()] if is_map(loop) else loop
    if not is_list(items):
        return None
    return " ".join([_ITEMS, *(_digest(item) for item in items)])


def _find(name: str, directories: Sequence[str], subdir: str) -> list[Path]:
    """Return the regular files that match the pattern `name`, or lie in a directory of exactly that name."""
    is_pattern = "*" in name
    if not name or "\0" in name or (is_pattern and name.startswith("/")):
        return []
    # `*` and `*.yml` would match the playbooks themselves, so they are looked for only in the subdirectory.
    is_vague = name.lstrip("*/") in ("", ".yml", ".yaml")
    subdirs = dict.fromkeys((subdir,) if is_vague else (subdir, "templates", "files", ""))
    pattern = "*".join(map(glob.escape, re.split(r"\*+", name)))
    paths: dict[Path, None] = {}
    for root in dict.fromkeys(Path(directory, sub) for directory in directories for sub in subdirs):
        for path in (root / match for match in sorted(glob.glob(pattern, root_dir=root))):  # noqa: PTH207  # may be absolute
            is_tree = path.is_dir() and path != root and root.name in (subdir, "files", "templates")
            members = islice(path.rglob("*"), _MAX_FILES) if is_tree and not name.startswith(("/", ".")) else (path,)
            with suppress(OSError):
                paths.update((member, None) for member in members if member.is_file())
    return sorted(paths)[:_MAX_FILES]


def _digest(value: Any) -> str:
    return hashlib.blake2s(_canonical(value).encode("utf-8", "surrogatepass"), digest_size=8).hexdigest()


def _members(value: Any) -> Iterable[Any] | None:
    if is_map(value):
        return [*value.items()]
    return cast("Iterable[Any]", value) if is_list(value) or isinstance(value, tuple) else None


def _texts(value: Any, depth: int = 50) -> Iterator[str]:
    if isinstance(value, str) and not isinstance(value, VaultText):
        yield value
    for member in (depth and _members(value)) or ():
        yield from _texts(member, depth - 1)


def _canonical(value: Any, depth: int = 50) -> str:
    if isinstance(value, str):
        return repr(str.__str__(value))
    if (members := _members(value)) is not None:
        return f"[{','.join(_canonical(member, depth - 1) for member in members) if depth else ''}]"
    text = str(value)
    return "" if isinstance(value, set) or " at 0x" in text else text  # those texts differ from run to run
