"""The base class of `Recorder` and `Replay`, which intercept the controller's reads during a plan and an apply.

A read that has a record in the snapshot is answered from the record. There are three kinds of read:

    a path, as with `os.stat`           `query_path` and `content`
    an environment variable             `environ`
    anything else, such as a lookup     `answer`, whose caller identifies the read by a tuple, its `question`

If the result `varies`, as a random number does, it is recorded under the current replay key. Two keys are special:
`LIVE` is in effect while credentials are read, and `NESTED` inside another call of `answer` (see `replay_keys`).

All that must be the same on both sides is here: the key of each read, and what is never recorded. The subclasses differ
in what they do when a record is missing. A plan reads and stores the value, and an apply decides whether it may read
the real one.
"""

# ruff: noqa: PTH118, PTH120  # paths stay as users wrote them

import copy
import os
from abc import ABC, abstractmethod
from collections.abc import Callable, Generator, Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager, nullcontext
from functools import cache
from typing import Any

from jinja2 import UndefinedError

import pyplay
from pyplay.base.config.settings import SETTINGS
from pyplay.base.source import inputs
from pyplay.base.source.vault import VaultSecrets
from pyplay.language.templating.read_hook import PLUGIN_CALL
from pyplay.state.plan.model.codec import decode
from pyplay.state.plan.model.snapshot import CONTENT, LISTING, OF_PATHS, VARIABLE, Failure, Snapshot, records_of
from pyplay.state.plan.snapshot.replay_keys import (
    CURRENT,
    LIVE,
    NESTED,
    ReplayKey,
    ReplayOnly,
    UnrecordedQuestion,
    during,
    key_of,
)
from pyplay.transport.shipping.search import builtin_directory

_OUTPUT_SETTINGS = (
    "stdout_callback", "callback", "display_", "show_", "color_", "force_color", "nocolor", "verbos", "progress",
    "log_path", "json_indent", "tree_directory", "profile_", "junit_", "diff_", "retry_files_",
    "action_warnings", "deprecation_warnings", "system_warnings", "history",
)  # fmt: skip
_ACCESS_SETTINGS = (
    "ssh_", "private_key_file", "host_key_checking", "timeout", "pkcs11_provider", "forks", "ask_", "vault_",
    "connection_password_file", "become_password_file", "become_ask_pass",
)  # fmt: skip
"""The name prefixes of the settings for output and for access to hosts and vaults."""


@cache
def secret_variables() -> frozenset[str]:
    """Return the names of the environment variables that hold pyplay's passwords and keys."""
    names = (name for row in SETTINGS if row.secret for name in (row.own_env, *row.env))
    return frozenset({"PYPLAY_KEY", *names})


@cache
def _variables(prefixes: tuple[str, ...]) -> frozenset[str]:
    """Return the environment variables of the settings whose names start with one of `prefixes`."""
    return frozenset(name for row in SETTINGS if row.name.startswith(prefixes) for name in (row.own_env, *row.env))


class Environment(Mapping[str, str]):
    """The environment variables. Only those that are read are recorded, or replayed: `recall` does that.

    There are two exceptions. pyplay's own secrets and output settings always come from the real environment. For the
    settings that give access to hosts and vaults, the real value overrides the recorded one if it is set.
    """

    def __init__(self, recall: Callable[[str], str | None]) -> None:
        self._recall = recall

    def __getitem__(self, name: str) -> str:
        if name in secret_variables() or name in _variables(_OUTPUT_SETTINGS):
            return os.environ[name]
        value = self._recall(name)
        if name in _variables(_ACCESS_SETTINGS):
            value = os.environ.get(name, value)
        if value is None:
            raise KeyError(name)
        return value

    def __iter__(self) -> Iterator[str]:
        raise TypeError("a plan does not record the whole environment")

    def __len__(self) -> int:
        return len(os.environ)


class SnapshotView(inputs.InputView, ABC):
    """Answers the reads that go through `inputs` from the records of `snapshot`."""

    is_live = False

    def __init__(self, snapshot: Snapshot) -> None:
        self.began = snapshot.began.replace(tzinfo=None)
        self.seed = snapshot.seed
        self.records = snapshot.all_records()
        self._vault: VaultSecrets | None = None
        self._directory = snapshot.directory
        self._replay_key = ReplayKey()  # outside of tasks
        self._installation = (f"{os.path.dirname(pyplay.__file__)}/", f"{builtin_directory()}/")

    @contextmanager
    def installed(self) -> Generator[None]:
        """Have all reads of the process go through this object during the block."""
        before = inputs.install(self)
        try:
            yield
        finally:
            inputs.install(before)

    @abstractmethod
    def _of_path(self, kind: str, path: str, function: Callable[[str], Any]) -> Any:
        """Return the record of this `kind` for an absolute `path`, or None to read from disk."""

    @abstractmethod
    def _variable(self, name: str) -> str | None:
        """Return a variable of the environment."""

    @abstractmethod
    def _answered(self, question: inputs.Question, key: str, value: Any) -> None:
        """Handle a newly computed answer for which there was no record. A recorder stores it."""

    def _recall(self, kind: str, path: str, function: Callable[[str], Any]) -> Any:
        """Return the recorded result of `function(path)`, or call the function if there is no record.

        pyplay's own files are always read from disk.
        """
        if f"{path}/".startswith(self._installation):
            return function(path)
        inputs.note_path(path, is_listed=kind == LISTING)
        record = self._of_path(kind, path, function)
        if isinstance(record, Failure):
            raise OSError(record.errno, os.strerror(record.errno), path)
        if record is None:
            return function(path)
        return record.copy() if kind == LISTING else record

    def _absolute(self, path: inputs.StrPath) -> str:
        text = str.__str__(os.fsdecode(path))
        return text if not text or text[0] == "/" else os.path.join(self._directory, text)

    def query_path[T](self, function: Callable[[Any], T], path: inputs.StrPath) -> T:
        """Return the recorded result of a call such as `os.stat(path)`. The function's name is the record's kind."""
        return self._recall(function.__name__, self._absolute(path), function)

    def content(self, path: inputs.StrPath) -> bytes | str:
        """Return the recorded bytes of a file, or else the path from which the caller must read it."""
        absolute = self._absolute(path)
        record = self._recall(CONTENT, absolute, str)
        return record if isinstance(record, bytes) else absolute

    def recorded_content(self, path: str) -> bytes | None:
        """Return the recorded bytes of a file, if there are any."""
        record = self.records.get(f"{CONTENT} {path}")
        return record if isinstance(record, bytes) else None

    def getcwd(self) -> str:
        """Return the directory in which the plan was made."""
        return self._directory

    def environ(self) -> Mapping[str, str]:
        """Return the environment, whose variables are recorded or replayed as they are read."""
        return Environment(self._variable)

    def answer[T](self, question: inputs.Question, ask: Callable[[], T], *, varies: bool) -> T:
        """Return the recorded result of the read `question`, or call `ask`. If that raises, nothing is recorded."""
        replay_key = CURRENT.get() or self._replay_key
        if replay_key is LIVE or (varies and replay_key is NESTED):
            return ask()
        try:
            key = replay_key.next_key(question) if varies else key_of(question)
        except UndefinedError, ValueError:  # a plugin's argument that holds an undefined value, or a cycle
            return ask()
        if key not in self.records:
            # A `ReplayOnly` only tries a template out, so it must not run a new lookup. But it does call a filter with
            # new arguments, or it could not tell what follows from a changed read.
            if varies and isinstance(replay_key, ReplayOnly) and question[0] != PLUGIN_CALL:
                raise UnrecordedQuestion
            with during(NESTED):
                value = ask()
            self._answered(question, key, value)
            if key not in self.records:  # `_answered` has not stored it
                return value
        # Decode the record even if it was just made, so that two threads that ask at once both get the first answer.
        return decode(self.records[key], self._vault)

    def answers(self, kind: str) -> list[Any]:
        """Return all recorded answers to the questions of this `kind`."""
        return [decode(record, self._vault) for _, record in records_of(self.records, kind)]

    def use_vault(self, vault: VaultSecrets | None) -> None:
        """Set the vault that decrypts values in recorded answers.

        It cannot be passed to the constructor, because the vault's own settings are read through this object.
        """
        self._vault = vault

    def live(self) -> AbstractContextManager[object]:
        """Return a context for reading credentials, whose values are not recorded."""
        return during(LIVE)

    def circumstances(self) -> Callable[[], AbstractContextManager[object]]:
        """Return a picklable function that restores `LIVE` or `NESTED` elsewhere, if one is in effect now."""
        replay_key = CURRENT.get()
        if replay_key is LIVE:
            return _live
        if replay_key is NESTED:
            return _nested
        return nullcontext

    def continuation(self) -> Callable[[Any], AbstractContextManager[object]]:
        """Return a picklable function with which another process continues under the current replay key."""
        return (CURRENT.get() or self._replay_key).continuation()

    def without_files(self) -> inputs.InputView:
        """Return a copy that has only the answers, and no records of paths or environment variables."""
        self.take_records()  # the copy must not list records that it lacks
        answers: dict[str, Any] = {}
        dropped_kinds = (*OF_PATHS, VARIABLE)
        for key, value in self.records.items():
            kind, _, _subject = key.partition(" ")
            if kind not in dropped_kinds:
                answers[key] = value
        reduced = copy.copy(self)
        reduced.records = answers
        return reduced


def _live() -> AbstractContextManager[object]:
    return during(LIVE)


def _nested() -> AbstractContextManager[object]:
    return during(NESTED)
