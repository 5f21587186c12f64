"""Evaluate lookups, filters and tests during planning, or leave their results unknown until the apply.

A result is unknown until the plan is applied in four cases: one of a lookup's terms is unknown, an earlier task may
write a file that the function reads, a lookup fails for what an earlier task may provide, or it is withheld (see
`withholding`). A plugin may read any file. For results that the plan relies on, and that the apply checks, see
`plan.snapshot.observations`.

For example, a task fetches `key.pub` to the controller, and the next one uses `lookup('file', 'key.pub')`. The plan has
not fetched it, so the lookup fails or returns the old key. That outcome is not stored in the snapshot, so the apply
reads again. Only a preview may use the outcome. In any other evaluation, `Unknown.refuse` raises an error that marks
the value as unknown.

A function's `call.effects` says what it `reads`, and whether it `acts`, that is, may wait or have side effects. For a
plugin that may read anything, an audit hook notes the files that it opens (`_noting_likely_reads`).
"""

import inspect
import os
import sys
from collections.abc import Callable, Generator
from contextlib import contextmanager, nullcontext
from contextvars import ContextVar
from functools import cache, partial
from typing import Any

from jinja2 import UndefinedError

from pyplay.base.source import inputs
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.shapes import is_list
from pyplay.language.templating.effects import UNDECLARED, Reads
from pyplay.language.templating.marks import TASK_STATE
from pyplay.language.templating.own_variables import IS_FOR_OPTION
from pyplay.language.templating.read_hook import Call, read_plainly
from pyplay.language.templating.unknowns.present import Flaw, Present, assume, is_preview
from pyplay.language.templating.unknowns.value import Unknown, UnknownUseError, unknown_in
from pyplay.state.plan.snapshot.observations import LOOKUP_WRITES, asks_outside, is_observation, read_again
from pyplay.state.plan.snapshot.replay_keys import CURRENT, NESTED, during, key_of
from pyplay.state.predict.worker.controller_files import ControllerFiles, Writer
from pyplay.state.predict.worker.withholding import Withholding
lazy from pyplay.language.templating.environment import TemplateEnvironment
lazy from pyplay.state.predict.worker.forecast_log import ForecastLog

_PROGRAM_EVENTS = frozenset({"os.fork", "os.posix_spawn", "os.system", "subprocess.Popen"})
_LISTING_EVENTS = frozenset({"os.listdir", "os.scandir"})
_EVENTS = _PROGRAM_EVENTS | _LISTING_EVENTS | {"open", "sqlite3.connect"}
_OPENED_FILES: ContextVar[set[str] | None] = ContextVar("opened_files", default=None)


class _Provisional(Exception):  # noqa: N818  # no error
    """The outcome that a call has now, before `writer` has run. It is raised so that the plan does not record it."""

    def __init__(self, writer: Writer, value: Any = None, error: Exception | None = None) -> None:
        self.writer = writer
        self.value = value
        self.error = error

    def result(self) -> Any:
        if self.error is not None:
            raise self.error
        return self.value


@contextmanager
def planned_in_scheduler(environment: TemplateEnvironment, forecasts: ForecastLog) -> Generator[None]:
    """During the block, the controller's own reads, as for `hosts` and `vars_files`, take `forecasts` into account."""

    def read(call: Call, compute: Callable[[], Any]) -> Any:
        forecasts.refresh()
        return planned_result(call, compute, forecasts, has_preview=False)

    before = environment.reader
    environment.reader = read
    try:
        yield
    finally:
        environment.reader = before


def planned_result(call: Call, compute: Callable[[], Any], forecasts: ForecastLog, *, has_preview: bool = True) -> Any:
    """Return the result of `call`. Raises UnknownUseError if only the apply can know it.

    A preview is a second evaluation of a task, with present values in place of unknown ones. The scheduler makes none,
    so without `has_preview` this returns the present value, unless the plan lists a change that affects it.
    """
    if call.kind == "lookup":
        _require_known_terms(call)
    if asks_outside(call) and Withholding.withholds_lookup():
        Unknown(f"the result of the lookup '{short_name(call.name)}', which depends on ansible_check_mode").refuse()
    files = ControllerFiles(forecasts)
    result = _result_after(files, call, partial(forecasts.outside_calls.lookup, call, compute), has_preview=has_preview)
    # An earlier task may outdate the result, so record that the apply must make the call again.
    if files.earlier_work and is_observation(call):
        read_again(call)
    return result


def _result_after(files: ControllerFiles, call: Call, compute: Callable[[], Any], *, has_preview: bool) -> Any:
    """Return the result of `call` after the earlier tasks' writes to `files`. Raises UnknownUseError if unknown."""
    may_read_written = call.effects.may_read_files and files.any_writer() is not None
    may_ask_changed_server = files.earlier_work and asks_outside(call)
    if not (may_read_written or may_ask_changed_server or _writes_files(call)):
        return read_plainly(call, compute)
    # `CURRENT` is NESTED while another lookup or plugin is being computed. That one's result is provisional, too.
    is_for_plugin = CURRENT.get() is NESTED
    # A preview must not repeat a call that may have side effects. It reuses the outcome of the task's first evaluation.
    earlier = _outcomes_in_task(call)
    if not (earlier and is_preview()):
        try:
            return _read_fresh(call, partial(_compute_if_final, call, compute, files, is_for_plugin=is_for_plugin))
        except _Provisional as raised:
            earlier.append(raised)
    outcome = earlier[-1]
    # `Flaw.NONE`: an earlier task may write the file, but the plan lists no change that affects it.
    if not has_preview and outcome.error is None and outcome.writer.flaw is Flaw.NONE:
        return outcome.value
    # The present outcome is also used inside a plugin, and for a connection variable. `assume` is true in a preview
    # that accepts a value with this flaw.
    if is_for_plugin or _may_connect_with(call, outcome, files) or assume(Present(None, outcome.writer.flaw)):
        return outcome.result()
    reason = f"the result of the {call.kind} '{short_name(call.name)}', which '{outcome.writer.task}' may change"
    return Unknown(reason if outcome.error is None else f"{reason}; currently: {outcome.error}").refuse()


def _writes_files(call: Call) -> bool:
    """Whether `call` may create the file that it reads, as the lookup `password` does."""
    return call.effects.acts and call.effects.reads is Reads.FILES


def _read_fresh(call: Call, compute: Callable[[], Any]) -> Any:
    """Like `read_plainly`, but never return a recorded result, except in a preview.

    For example, a handler runs twice, and a task between the two runs writes the file that it reads. The result that
    was recorded in the first run is out of date. The call is then computed again, and the apply is told to do the same.
    """
    fresh: list[Any] = []

    def compute_fresh() -> Any:
        fresh.append(compute())
        return fresh[0]

    result = read_plainly(call, compute_fresh)
    if fresh or is_preview():
        return result
    read_again(call)
    return compute()


def _require_known_terms(call: Call) -> None:
    """Raise UnknownUseError if the lookup `call` needs an argument that is unknown."""
    terms, _options = call.arguments
    if call.effects.passes_unknowns and is_list(terms):
        # A lookup such as `items` only passes its terms on, but it must know how many items they make. An unknown term
        # with `members` is a task's result, and so is one item. Any other may be a list of any length.
        unknown = next((term for term in terms if isinstance(term, Unknown) and term.members is None), None)
    else:
        unknown = unknown_in(call.arguments)
    if unknown is not None:
        unknown.refuse()


def _outcomes_in_task(call: Call) -> list[_Provisional]:
    """Return the list in which the current task keeps the outcomes of `call`, if that may have side effects."""
    state = TASK_STATE.get()
    if state is None or not call.effects.acts:
        return []
    try:
        return state.setdefault((_Provisional, key_of(call.question)), [])
    except UndefinedError, ValueError:  # an argument with an undefined value in it, or a cycle
        return []


def _compute_if_final(call: Call, compute: Callable[[], Any], files: ControllerFiles, *, is_for_plugin: bool) -> Any:
    """Return `compute()`. Raises _Provisional if an earlier task may change its outcome."""
    paths = set[str]()
    noting_reads = _noting_likely_reads(paths, call) if call.effects.reads is Reads.ANYTHING else nullcontext()
    value = None
    error = None
    try:
        with (
            inputs.watching_paths(paths.add),
            noting_reads,
            # If a function `is_direct`, the snapshot gets its result. NESTED keeps its inner reads out of the snapshot.
            during(NESTED if call.effects.is_direct else CURRENT.get()),
        ):
            value = compute()
    except UnknownUseError:
        raise
    except Exception as raised:  # noqa: BLE001  # plugin code may raise anything; it is raised again
        error = raised
    if call.effects.reads is Reads.ANYTHING:
        if call.kind != "lookup" and error is None and files.writer_of(paths) is None:  # most filters read nothing
            read_again(call)
            return value
        writer = files.any_writer(paths)
    elif call.effects.reads is Reads.SOURCES:  # files of the playbook itself, such as templates
        writer = files.writer_of_sources(paths, has_failed=error is not None)
    elif _writes_files(call) and paths:
        writer = _postpone_write(call, paths, files, is_for_plugin=is_for_plugin)
    else:
        writer = files.writer_of(paths)
    if writer is None and error is not None and files.earlier_work and asks_outside(call):
        writer = Writer(files.earlier_work, Flaw.NONE)  # it may start the server, for example
    if writer is not None:
        raise _Provisional(writer, value, error)
    if error is not None:
        raise error
    return value


def _postpone_write(call: Call, paths: set[str], files: ControllerFiles, *, is_for_plugin: bool) -> Writer | None:
    """Make the apply repeat `call`, which creates the missing ones of `paths`, and tell later tasks of those files.

    Return an earlier task that may write `paths`, other than this lookup itself, or None.
    """
    name = f"the {short_name(call.name)} lookup"
    writer = files.writer_of(paths)
    read_again(call)
    if missing := [path for path in paths if not inputs.exists(path)]:
        inputs.constant((LOOKUP_WRITES,), lambda: True)  # note in the snapshot that the apply writes on the controller
        files.add_write(name, missing)
        if is_for_plugin:  # the apply would use the plugin's saved result, and never get here
            Unknown(f"a file that {name} creates").refuse()
    return None if writer is None or writer.task == name else writer


def _may_connect_with(call: Call, outcome: _Provisional, files: ControllerFiles) -> bool:
    """Whether the call is for a variable such as `ansible_host`, and the plan continues with its present value.

    Without that value, no task of the host could be planned. So the value counts as unknown only if an earlier task
    changes something on the controller, and the function has declared what it reads.
    """
    may_be_affected = files.has_changes and call.effects is not UNDECLARED
    return IS_FOR_OPTION.get() and outcome.error is None and not may_be_affected


@contextmanager
def _noting_likely_reads(paths: set[str], call: Call) -> Generator[None]:
    """Add to `paths` what `call` seems to read during the block, in the form of `inputs.watching_paths`.

    These are the files that it opens, and the paths among its arguments. It may read more, so they decide only what a
    plan shows. An apply calls the plugin anyway.
    """
    _install_hook()
    args, options = call.arguments
    arguments: list[object] = [*args, *(options.values() if options else ())]
    if call.kind == "lookup":  # its terms may be command lines
        arguments += [word for each in args if isinstance(each, str) for word in each.split()]
    names = {each.rstrip("/") for each in arguments if isinstance(each, str) and _is_path(each.rstrip("/"))}
    if call.kind == "lookup" and inputs.view().is_remote:  # it runs on another machine
        names.add("/")
    token = _OPENED_FILES.set(names)
    try:
        yield
    finally:
        _OPENED_FILES.reset(token)
        with inputs.watching_paths(paths.add):
            for name in names:
                inputs.note_path(name, is_listed=name.endswith("/"))


def _is_path(text: str) -> bool:
    """Whether `text` names a file, or a new file in an existing directory."""
    return os.path.lexists(text) or os.path.isdir(os.path.dirname(text))  # noqa: PTH112, PTH120  # these never raise


@cache
def _install_hook() -> None:
    sys.addaudithook(_note_event)


def _note_event(event: str, args: tuple[Any, ...]) -> None:
    if event not in _EVENTS or (names := _OPENED_FILES.get()) is None:
        return
    frame = inspect.currentframe()
    # The files that Python imports do not count.
    if frame and frame.f_back and frame.f_back.f_code.co_filename.startswith("<frozen importlib"):
        return
    if event in _PROGRAM_EVENTS:
        names.add("/")  # a program may read any file
    elif not isinstance(args[0], int):  # a file descriptor
        names.add(os.fsdecode(args[0] or os.curdir) + ("/" if event in _LISTING_EVENTS else ""))
