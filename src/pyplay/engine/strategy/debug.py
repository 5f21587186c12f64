"""The debug strategy: like linear, but every failure starts the task debugger."""

from __future__ import annotations

from pyplay.engine.strategy.linear import Linear


class Debug(Linear):
    """Enters the debugger on failure, unless the task's `debugger` keyword says otherwise."""

    debugger = "on_failed"
