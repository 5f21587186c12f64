"""Lookups that run commands on the controller, or read its environment."""

import os
import subprocess
from typing import Any

from pyplay.base.source import inputs
from pyplay.language.templating.effects import Reads, effects
from pyplay.language.templating.filters.plain import short_repr
from pyplay.language.templating.lookups.base import LookupCall, LookupFailed
from pyplay.language.templating.lookups.options import as_terms, text, warn_unknown
from pyplay.language.templating.marks import lazy
from pyplay.language.templating.undefined import Undefined


@effects(Reads.ENVIRONMENT, logs_reads=True)
@lazy
def env(terms: Any, call: LookupCall, /, *, default: Any = "", **unknown: Any) -> list[Any]:
    """Return environment variables of the controller.

    A variable that is not set gives `default`, which is "" unless given. Pass `default=undef()` to make it undefined
    instead.
    """
    warn_unknown(unknown, "env", call)
    values: list[Any] = []
    for term in as_terms(terms):
        name = text(term, "env", "a name").strip()
        value: Any = inputs.getenv(name, default)
        # the default is `undef()`, so describe what is missing
        if type(value) is Undefined and not getattr(value, "_undefined_name", None):
            value = Undefined(f"the environment variable '{name}' is not set")
        call.keep_if_secret(name, value)
        values.append("" if value is None else value)
    return values


@effects(Reads.ANYTHING, is_direct=True, acts=True)
def pipe(terms: Any, call: LookupCall, /, **unknown: Any) -> list[str]:
    """Return the output of shell commands on the controller, without trailing white space. They must succeed."""
    warn_unknown(unknown, "pipe", call)
    return [_output(text(term, "pipe", "a command"), call, "pipe").rstrip() for term in as_terms(terms)]


@effects(Reads.ANYTHING, is_direct=True, acts=True)
def lines(terms: Any, call: LookupCall, /, **unknown: Any) -> list[str]:
    """Return the output lines of shell commands on the controller. They must succeed."""
    warn_unknown(unknown, "lines", call)
    return [
        line
        for term in as_terms(terms)
        for line in _output(text(term, "lines", "a command"), call, "lines").splitlines()
    ]


def _output(command: str, call: LookupCall, lookup: str) -> str:
    """Run `command` by the shell in the playbook's directory. The job that applies a saved plan may lack that."""
    directory = call.templar.basedir if os.path.isdir(call.templar.basedir) else None  # noqa: PTH112
    try:
        process = subprocess.run(  # noqa: S602  # running shell commands is the purpose of these lookups
            command, shell=True, cwd=directory, stdin=subprocess.DEVNULL, capture_output=True,
            check=False,
        )  # fmt: skip
    except (OSError, ValueError) as error:
        raise LookupFailed(f"lookup '{lookup}': cannot run {short_repr(command)}: {error}") from error
    if process.returncode:
        stderr = process.stderr.decode("utf-8", "replace").strip()
        message = f"lookup '{lookup}': {short_repr(command)} exited with status {process.returncode}"
        raise LookupFailed(f"{message}: {stderr}" if stderr else message)
    return process.stdout.decode("utf-8", "surrogateescape")
