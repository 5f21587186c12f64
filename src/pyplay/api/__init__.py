"""Run, resume, plan and apply playbooks from a Python program, and ask for the status of hosts.

Each call works in a process of its own and returns when that has ended. It prints nothing, asks nothing, and leaves
the caller's signal handlers, threads, event loop and working directory alone. Calls may overlap.
"""

from pyplay.api.calls import apply, plan, resume, run, status
from pyplay.api.values import Error, Event, HostStats, Outcome, PlanOutcome, Status

__all__ = [
    "Error",
    "Event",
    "HostStats",
    "Outcome",
    "PlanOutcome",
    "Status",
    "apply",
    "plan",
    "resume",
    "run",
    "status",
]
