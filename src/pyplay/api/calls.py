"""The caller's side of the Python API: check the arguments, start `child`, and pass on what it reports."""

import datetime as dt
import inspect
import json
import os
import signal
import subprocess
import sys
import tempfile
import threading
from collections.abc import Callable, Mapping
from pathlib import PurePath
from typing import IO, Any, TypeAliasType, Unpack, get_origin, get_type_hints

from pyplay.api.values import (
    ApplyOptions,
    Error,
    Event,
    HostStats,
    Outcome,
    Path,
    Paths,
    PlanOptions,
    PlanOutcome,
    ResumeOptions,
    RunOptions,
    Status,
    StatusOptions,
    Words,
)
from pyplay.base.source.shapes import JsonObject
from pyplay.tasks.contract.exit_codes import INTERRUPTED

_CALLERS_OWN = ("on_event", "cwd", "env", "cancel")
_SELECTIONS = ("limit", "tags", "target", "inventory", "done")
_CANCEL_SECONDS = 0.1
_DIRECTORY = os.path.abspath("")  # noqa: PTH100  # where relative entries of `sys.path` lead
_START = (  # not PYTHONPATH, which local tasks would inherit
    "import json, runpy, sys; sys.path[:0] = json.loads(sys.argv.pop(1)); "
    "runpy.run_module('pyplay.api.child', run_name='__main__')"
)


def run(playbooks: Paths, **options: Unpack[RunOptions]) -> Outcome:
    """Run `playbooks`, as `pyplay PLAYBOOK` does. Raises Error."""
    return _outcome(*_call("run", playbooks, options, RunOptions))


def resume(run_id: str = "last", **options: Unpack[ResumeOptions]) -> Outcome:
    """Continue a stopped run, as `pyplay resume` does. Raises Error, also where the command would ask."""
    if not _plain("run_id", run_id, str):
        raise ValueError("run_id is empty; leave it out to resume the last run")
    return _outcome(*_call("resume", run_id, options, ResumeOptions))


def plan(playbooks: Paths, **options: Unpack[PlanOptions]) -> PlanOutcome:
    """Find out what a run of `playbooks` would change. With `out`, save the plan for `apply`. Raises Error."""
    end, text, _ = _call("plan", playbooks, options, PlanOptions)
    document = end["document"]
    return PlanOutcome(document=document, text=text, complete=document["complete"], has_work=document["has_work"])


def apply(plan_file: Path, **options: Unpack[ApplyOptions]) -> Outcome:
    """Apply a saved plan. Raises Error."""
    return _outcome(*_call("apply", _plain("plan_file", plan_file, Path), options, ApplyOptions))


def status(playbooks: Paths = "*", **options: Unpack[StatusOptions]) -> Status:
    """Return how the inventory's hosts stand with `playbooks`, as `pyplay status` does. Raises Error."""
    document = _call("status", playbooks, options, StatusOptions)[0]["document"]
    return Status(document=document, **{name: document[name] for name in ("rows", "complete", "has_problems")})


def _outcome(end: JsonObject, stdout: str, stderr: str) -> Outcome:
    hosts = {name: HostStats(**counts) for name, counts in end["hosts"].items()}
    return Outcome(exit_code=end["code"], hosts=hosts, stdout=stdout, stderr=stderr, run_id=end["run_id"])


def _call(verb: str, paths: Paths, options: Mapping[str, Any], allowed: type) -> tuple[JsonObject, str, str]:
    """Run the child, and return its last record, standard output and standard error."""
    hints = get_type_hints(allowed)
    for name in sorted(options.keys() - hints.keys()):
        raise TypeError(f"{verb}() got an unexpected keyword argument {name!r}")
    given = {name: value for name, value in options.items() if value is not None}
    if (on_event := given.get("on_event")) and (not callable(on_event) or inspect.iscoroutinefunction(on_event)):
        raise TypeError("on_event must be a plain function")
    if not all(isinstance(value, str) for value in given.get("env", {}).values()):
        raise TypeError("the values of env must be strings")
    for name in filter(given.__contains__, _SELECTIONS):
        if not given[name]:
            raise ValueError(f"{name} is empty; leave it out to select everything")
    request = {name: _plain(name, value, hints[name]) for name, value in given.items() if name not in _CALLERS_OWN}
    request["playbooks"] = _plain("playbooks", paths, Paths)
    if not request["playbooks"]:
        raise ValueError(f"{verb}() needs a playbook")
    with tempfile.TemporaryFile() as stdin, tempfile.TemporaryFile() as stdout, tempfile.TemporaryFile() as stderr:
        stdin.write(json.dumps(request).encode())
        stdin.seek(0)
        reading, writing = os.pipe()
        with os.fdopen(reading, "rb") as records:
            try:
                child = subprocess.Popen(
                    [_python(), "-P", "-c", _START, json.dumps(_search_path()), verb, str(writing)],
                    stdin=stdin, stdout=stdout, stderr=stderr, pass_fds=[writing], start_new_session=True,
                    cwd=given.get("cwd"), env={**os.environ, **given.get("env", {})},
                )  # fmt: skip
            finally:
                os.close(writing)
            if "cancel" in given:
                threading.Thread(target=_cancel_on, args=(given["cancel"], child), daemon=True).start()
            try:
                end = _follow(records, on_event)
            except BaseException:
                child.terminate()  # it cancels its tasks, as after Ctrl-C
                _follow(records, None)
                raise
            finally:
                child.wait()
        if "code" not in end and child.returncode == -signal.SIGTERM:
            raise Error("the call was cancelled", INTERRUPTED, end["run_id"])
        if "code" not in end:
            message = _text(stderr).strip() or f"pyplay ended with status {child.returncode}"
            raise Error(message, child.returncode, end["run_id"])
        return end, _text(stdout), _text(stderr)


def _python() -> str:
    """Return this program's Python. In a server that embeds it, such as uWSGI, `sys.executable` is the server."""
    embedded = PurePath(sys.exec_prefix, "bin", "python{}.{}".format(*sys.version_info))
    is_python = PurePath(sys.executable or "").name.lower().startswith(("python", "pypy"))
    return sys.executable if is_python or not os.access(embedded, os.X_OK) else str(embedded)


def _search_path() -> list[str]:
    """Return where this program finds pyplay and its libraries. Its own modules must not hide those."""
    home = PurePath(__file__).parents[2]
    own = {PurePath(_DIRECTORY), PurePath(_DIRECTORY, *sys.argv[:1]).parent} - {home}
    entries = (PurePath(_DIRECTORY, entry) for entry in (*sys.path, home))
    return [str(entry) for entry in dict.fromkeys(entries) if entry not in own]


def _follow(records: IO[bytes], on_event: Callable[[Event], object] | None) -> JsonObject:
    """Pass the child's events to `on_event`. Return the run's id, with the last record if the child has sent that."""
    run_id = None
    for line in records:
        if line.endswith(b"\n"):  # otherwise the child was killed while it wrote
            record = json.loads(line)
            if record["kind"] == "end":
                return {**record, "run_id": run_id}
            if record["kind"] == "start":
                run_id = run_id or record["run_id"]
            elif on_event is not None:
                on_event(Event(**record))
    return {"run_id": run_id}


def _plain(name: str, value: Any, hint: Any) -> Any:
    """Return an argument in the form that `RunRequest` has. Raises TypeError, ValueError."""
    if hint in (Paths, Words):
        several = value if value.__class__ in (list, tuple) else [value]
        return [_plain(name, each, Path) for each in several]
    named: Any = hint.__value__ if isinstance(hint, TypeAliasType) else hint
    kind: Any = get_origin(named) or named
    kinds = (str, os.PathLike) if hint is Path else (int, float) if hint is float else kind
    if not isinstance(value, kinds):
        wanted = "str or a path" if hint is Path else getattr(kind, "__name__", "")
        raise TypeError(f"{name} must be {wanted}, not {type(value).__name__}")
    if name == "forks" and value < 1:
        raise ValueError("forks must be positive")
    if name == "extra_vars":
        return [json.dumps(dict(value), default=_json_value, ensure_ascii=False)]
    return os.fsdecode(value) if hint == Path else value


def _json_value(value: object) -> str:
    if isinstance(value, PurePath | dt.date):
        return str(value)
    raise TypeError(f"extra_vars cannot hold a value of type {type(value).__name__}")


def _cancel_on(cancel: threading.Event, child: subprocess.Popen[bytes]) -> None:
    while child.poll() is None:
        if cancel.wait(_CANCEL_SECONDS):
            child.terminate()
            return


def _text(file: IO[bytes]) -> str:
    file.seek(0)
    return file.read().decode(errors="replace")
