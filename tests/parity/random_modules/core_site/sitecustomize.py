"""Notes the lines of ansible-core's action plugins that tasks with the variable `traced_case` reach, in $ACTION_TRACE."""

import os
import re
import sys
from pathlib import Path
from types import CodeType

ACTION = re.compile(r"/ansible(/posix)?/plugins/(action/[a-z]\w+)\.py$")
TOOL = 3


def _watch(code: CodeType) -> None:
    sys.monitoring.set_local_events(TOOL, code, sys.monitoring.events.LINE)
    for inner in code.co_consts:
        if isinstance(inner, CodeType):
            _watch(inner)


def _audit(event: str, arguments: tuple) -> None:
    if event == "exec" and ACTION.search(getattr(arguments[0], "co_filename", "")):
        _watch(arguments[0])


def _note(code: CodeType, line: int) -> object:
    frame = sys._getframe(1)
    while frame and not isinstance(frame.f_locals.get("task_vars"), dict):
        frame = frame.f_back
    if frame and "traced_case" in frame.f_locals["task_vars"]:
        with Path(os.environ["ACTION_TRACE"]).open("a") as trace:
            trace.write(f"{frame.f_locals['task_vars']['traced_case']} {ACTION.search(code.co_filename)[2]} {line}\n")
    return sys.monitoring.DISABLE  # each task has a process of its own


exec((Path(__file__).parents[2] / "random_projects/core_site/sitecustomize.py").read_text(), {})  # cheaper modules
if hasattr(sys, "monitoring") and "ACTION_TRACE" in os.environ:
    sys.monitoring.use_tool_id(TOOL, "reach")
    sys.monitoring.register_callback(TOOL, sys.monitoring.events.LINE, _note)
    sys.addaudithook(_audit)
