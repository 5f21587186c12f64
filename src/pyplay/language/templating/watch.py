"""Notice a template that computes for a long time, and interrupt it.

A host's data decides how long a template takes: the data may be huge, or make a regular expression backtrack. Checking
the clock in every filter and loop would slow down all templates. Instead, a timer sends a signal after each
`TICK_SECONDS` of CPU time, and the handler looks at the stack. Python runs signal handlers even while `re` is matching,
but only in the main thread. `tasks.threads` watches the other threads.
"""

from __future__ import annotations

import signal
import sys
import threading
import time
from collections.abc import Callable, Generator
from contextlib import contextmanager
from types import FrameType
from typing import NamedTuple

from pyplay.base.blocking import SlowRendering, is_repeatable, without_blocking
from pyplay.base.diagnostics.errors import TemplateError
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.text import origin_of

TICK_SECONDS = 0.04
SLOW_SECONDS = 0.2
"""After this much CPU time, a rendering leaves the event loop. It starts again, so a lower value wastes more work."""

_TEMPLAR = "pyplay.language.templating.templar"
_TEMPLATE = "<template>"  # stands for the module name of a compiled template
_PURE_MODULES = (
    _TEMPLATE,
    "pyplay.plugins.api.variables",
    "pyplay.plugins.loading.instances",
    *(
        f"pyplay.language.templating.{name}"
        for name in (
            "compiler.calls", "compiler.replayed", "filters.", "guarded", "lazy", "lookups.loops", "tests.",
            "unknowns.calls", "values",
        )
    ),
)  # fmt: skip
"""Code that only computes values. It can be interrupted at any point, and so can the libraries that it calls."""
_STATEFUL_MODULES = (
    "importlib",
    "pyplay.plugins.adapters.",
    "pyplay.plugins.isolation.",
    "pyplay.plugins.loading.class_plugins",
    "pyplay.plugins.loading.collection_plugins",
    "pyplay.language.templating.secrecy.",
    "pyplay.language.templating.secrets",
    "pyplay.language.variables.store",
    "subprocess",
)
"""Code that changes shared state. Nothing that it calls is interrupted, since the change would be left half done."""


class Rendering(NamedTuple):
    """What a thread's stack says about the rendering in progress.

    Attributes:
        root: The frame in which the rendering began. It is the same object for as long as the rendering lasts.
        origin: Where the outermost template was written, if that is known.
        is_computing: Whether the thread is only computing values, so that an exception leaves nothing half done.
    """

    root: FrameType
    origin: Origin | None
    is_computing: bool


def rendering_at(frame: FrameType | None) -> Rendering | None:
    """Return the rendering that the innermost `frame` of a thread is part of, or None if there is none."""
    root = origin = is_computing = None
    while frame is not None:
        module = _TEMPLATE if "debug_info" in frame.f_globals else str(frame.f_globals.get("__name__"))
        if module.startswith(_STATEFUL_MODULES):
            is_computing = False
        elif is_computing is None and module.startswith(("pyplay.", _TEMPLATE)):
            is_computing = module.startswith(_PURE_MODULES)
        if module == _TEMPLAR or frame.f_code is without_blocking.__code__:
            root = frame
        if module == _TEMPLAR and frame.f_code.co_name == "_run":
            origin = origin_of(frame.f_locals["template"]) or origin
        elif module == "pyplay.language.templating.text_files":
            origin = frame.f_locals.get("origin") or origin
        frame = frame.f_back
    return None if root is None else Rendering(root, origin, bool(is_computing))


def too_slow(seconds: float, origin: Origin | None) -> TemplateError:
    """Return the error for a template that was stopped after `seconds`."""
    return TemplateError.of(
        "template-timeout",
        f"the template was stopped after computing for {seconds:g} s",
        origin,
        help="filter less data, or simplify a regular expression that backtracks; "
        "if it needs more time, raise template_timeout",
    )


class RenderWatch:
    """Watches the renderings of the main thread.

    A slow rendering within `without_blocking` is aborted, so that it can be repeated in a thread. Any other rendering
    fails after `limit` seconds (0: never). `on_tick` is called at every signal.
    """

    def __init__(self, limit: float, *, on_tick: Callable[[], None] | None = None) -> None:
        self._limit, self._on_tick = limit, on_tick
        self._root: FrameType | None = None
        self._began = 0.0  # the thread's CPU time when `_root` was first seen, less the time waited since
        self._slow_origins: set[Origin] = set()  # these templates are probably slow for the next host, too

    @contextmanager
    def watching(self) -> Generator[None]:
        """Watch during the block. This does nothing outside the main thread."""
        if threading.current_thread() is not threading.main_thread():
            yield
            return
        previous_handler = signal.signal(signal.SIGVTALRM, self)
        signal.siginterrupt(signal.SIGVTALRM, False)  # noqa: FBT003  # C libraries may not expect EINTR
        signal.setitimer(signal.ITIMER_VIRTUAL, TICK_SECONDS, TICK_SECONDS)
        try:
            yield
        finally:
            signal.setitimer(signal.ITIMER_VIRTUAL, 0)
            # By default this signal kills the process, and one may still be pending.
            signal.signal(signal.SIGVTALRM, previous_handler or signal.SIG_IGN)

    def __call__(self, _number: int, frame: FrameType | None) -> None:
        """Handle the timer's signal."""
        if self._on_tick is not None:
            self._on_tick()
        self.check(frame)

    def check(self, frame: FrameType | None, waited: float = 0) -> None:
        """Interrupt the rendering at `frame` if it is slow. `waited` seconds count in addition to its CPU time."""
        rendering = rendering_at(frame)
        if rendering is None:
            self._root = None
            return
        if rendering.root is not self._root:
            # Count from now: the signal may have waited for one long call of C code, whose result should be kept.
            self._root, self._began = rendering.root, time.thread_time()
        self._began -= waited
        if not rendering.is_computing:
            return
        seconds = time.thread_time() - self._began
        if not is_repeatable():
            if 0 < self._limit <= seconds:
                raise too_slow(self._limit, rendering.origin)
        elif seconds >= SLOW_SECONDS or rendering.origin in self._slow_origins:
            if rendering.origin is not None:
                self._slow_origins.add(rendering.origin)
            raise SlowRendering


def count_wait(seconds: float) -> None:
    """Count `seconds` for which the current rendering has waited for another process to compute something."""
    watch = signal.getsignal(signal.SIGVTALRM)
    if isinstance(watch, RenderWatch) and threading.current_thread() is threading.main_thread():
        watch.check(sys._getframe(1), seconds)  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]  # documented
