"""Stands in for the interpreter of pyplay's Runner, and notes the lines that modules reach in `trace`, next to it."""

import os
import sys
import threading

TRACE = sys.argv[0].rpartition("/")[0] + "/trace"
seen = set()


def on_line(frame, _event, _argument):
    """Note a line at once, since the Runner's children close their files, and may be killed."""
    place = frame.f_code.co_filename, frame.f_lineno
    if place not in seen:
        seen.add(place)
        directory, _, name = place[0].rpartition("/")
        kind = "shared/" if directory.endswith("module_utils") else ""
        try:
            with open(TRACE, "a", encoding="utf-8") as stream:  # noqa: PTH123  # the Runner lacks `pathlib`
                stream.write(f"reached modules/{kind}{name.removesuffix('.py')} {place[1]}\n")
        except OSError:  # in another mount namespace
            pass
    return on_line


def on_call(frame, _event, _argument):
    directory, _, name = frame.f_code.co_filename.rpartition("/")
    is_module = not directory and name.endswith(".py")
    return on_line if is_module or directory.endswith("remote/module_utils") else None


def main() -> None:
    """Run the program that follows -c on the command line."""
    if "-c" not in sys.argv:
        os.execv(sys.executable, [sys.executable, *sys.argv[1:]])
    del sys.argv[: sys.argv.index("-c")]
    threading.settrace(on_call)
    sys.settrace(on_call)
    exec(sys.argv.pop(1), {"__name__": "__main__"})
