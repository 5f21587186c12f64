"""The debug strategy: like linear, but every failure starts the task debugger."""

from __future__ import annotations

from pyplay.engine.strategy.linear import Linear


class Debug(Linear):
    """Enters the debugger on failure, unless the task overrides that."""

    debugger = "on_failed"
