"""Stands in for the interpreter of ansible-core's modules, and notes the lines that they reach in `trace`, next to it."""

import os
import sys

TRACE = sys.argv[0].rpartition("/")[0] + "/trace"


def trace_modules() -> None:
    """Trace from now on. At exit, append a line "reached modules/NAME LINE…" for each module."""
    import atexit, threading  # noqa: E401, I001, PLC0415  # a caller of `warm_python` does not need them

    reached = {}

    def on_line(frame, _event, _argument):
        reached[frame.f_code.co_filename].add(frame.f_lineno)
        return on_line

    def on_call(frame, _event, _argument):
        if "/modules/" not in frame.f_code.co_filename:
            return None
        reached.setdefault(frame.f_code.co_filename, set())
        return on_line

    def write():
        for path, lines in reached.items():
            name = path.rpartition("/")[2].partition(".")[0]
            os.write(descriptor, f"reached modules/{name} {' '.join(map(str, lines))}\n".encode())

    def write_and_exit(status, leave=os._exit):  # a module's forks end without `atexit`
        try:
            write()
        finally:
            leave(status)

    os._exit = write_and_exit
    descriptor = os.open(TRACE, os.O_WRONLY | os.O_APPEND | os.O_CREAT)
    atexit.register(write)
    threading.settrace(on_call)
    sys.settrace(on_call)


def run_traced() -> None:
    """Run the payload that the command line names, or that is on stdin."""
    del sys.argv[0]
    if sys.argv and sys.argv[0].startswith("-"):
        os.execv(sys.executable, [sys.executable, *sys.argv])
    sys.argv = sys.argv or [""]
    with open(sys.argv[0] or 0, "rb", closefd=bool(sys.argv[0])) as stream:
        payload = stream.read()
    trace_modules()
    exec(payload, globals())
