"""A process that applies regular expressions for one thread. `matching` says when it is needed."""

import os
import pickle
import select
import subprocess
import sys
import threading
import weakref
from contextlib import suppress
from typing import Any
lazy import re

from pyplay.language.templating.watch import TICK_SECONDS, count_wait

# It is started afresh, since a fork would keep a copy of the worker's memory and of the locks that its threads hold.
_PROGRAM = """
import os, pickle, re, signal, sys
parent = int(sys.argv[1])
signal.signal(signal.SIGVTALRM, lambda *_: os.getppid() == parent or os._exit(0))
signal.setitimer(signal.ITIMER_VIRTUAL, 1, 1)
while sys.stdin.buffer.peek(1):
    pattern, flags, method, options = pickle.load(sys.stdin.buffer)
    try:
        value = getattr(re.compile(pattern, flags), method)(**options)
    except Exception as error:
        value = error
    if isinstance(value, re.Match):
        value = {**dict(enumerate((value[0], *value.groups()))), **value.groupdict()}
    pickle.dump(value, sys.stdout.buffer)
    sys.stdout.buffer.flush()
"""
_idle = threading.local()  # `process` is the thread's process, between two calls


class _MatchProcess:
    """A running process. It is killed by `close`, or when this object is garbage collected."""

    def __init__(self) -> None:
        self.owner = os.getpid()
        command = [sys.executable, "-I", "-S", "-c", _PROGRAM, str(self.owner)]
        self._process = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, start_new_session=True
        )
        self.close = weakref.finalize(self, _kill, self._process, self.owner)

    def ask(self, request: object) -> Any:
        """Send `request` and return the answer. The wait is made of short steps, so that it can be interrupted."""
        requests, answers = self._process.stdin, self._process.stdout
        assert requests is not None and answers is not None  # noqa: S101, PT018  # both are pipes
        pickle.dump(request, requests)
        requests.flush()
        poll = select.poll()
        poll.register(answers, select.POLLIN)
        while not poll.poll(TICK_SECONDS * 1000):
            count_wait(TICK_SECONDS)
        return pickle.load(answers)  # noqa: S301  # from our own program


def _kill(process: subprocess.Popen[bytes], owner: int) -> None:
    if os.getpid() == owner:
        with suppress(OSError), process:
            process.kill()


def run_in_process(pattern: re.Pattern[str], method: str, options: dict[str, Any]) -> Any:
    """Call `method` of `pattern` with `options` in this thread's process. A match becomes a mapping of its groups."""
    process: _MatchProcess | None = vars(_idle).pop("process", None)
    if process is None or process.owner != os.getpid():
        process = _MatchProcess()
    plain = {name: str.__str__(value) if isinstance(value, str) else value for name, value in options.items()}
    try:
        value = process.ask((str.__str__(pattern.pattern), int(pattern.flags), method, plain))
    except BaseException:
        process.close()
        raise
    _idle.process = process
    if isinstance(value, Exception):
        raise value
    return value
