"""Look up a strategy by the name that a play or the settings give."""

import re
from collections.abc import Callable, Mapping

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.diagnostics.suggest import nearest
from pyplay.base.source import inputs
from pyplay.base.source.prefixes import short_name
from pyplay.scheduler.strategy.base import BaseStrategy
from pyplay.scheduler.strategy.linear import Debug, Linear
lazy from pyplay.scheduler.batch import Batch
lazy from pyplay.scheduler.strategy.free import Free, HostPinned
lazy from pyplay.scheduler.strategy.graph import GraphStrategy


def _free(batch: Batch) -> BaseStrategy:
    return Free(batch)


def _host_pinned(batch: Batch) -> BaseStrategy:
    return HostPinned(batch)


def _graph(batch: Batch) -> BaseStrategy:
    return GraphStrategy(batch)


STRATEGIES: Mapping[str, Callable[[Batch], BaseStrategy]] = {
    "linear": Linear,
    "free": _free,
    "host_pinned": _host_pinned,
    "graph": _graph,
    "debug": Debug,
}
"""The strategies by name, either bare or as `ansible.builtin.X`."""

_MITOGEN_PREFIX = "mitogen_"


def find_strategy(
    name: str,
    origin: Origin | None,
    warn: Callable[[Diagnostic], None],
    find_plugin: Callable[[str], str | None] | None = None,
) -> Callable[[Batch], BaseStrategy]:
    """Return the strategy called `name`. Raises PlaybookError if there is no such strategy.

    Third-party strategies are not run. They are replaced with a built-in strategy, and a warning is shown:

    - `mitogen_linear` and similar names select the matching built-in strategy.
    - If `find_plugin` returns a file for `name`, the built-in strategy that the file imports is used. The default is
      linear.
    """
    short = short_name(name)
    if short.rpartition(".")[2].startswith(_MITOGEN_PREFIX):
        short = short.rpartition(".")[2].removeprefix(_MITOGEN_PREFIX)
        message = f"strategy {name} is treated as {short}: pyplay already keeps connections open"
        warn(Diagnostic("foreign-strategy", message, origin, severity=Severity.WARNING))
    if short not in STRATEGIES and find_plugin is not None and (path := find_plugin(name)):
        text = inputs.read_bytes(path).decode(errors="replace")
        base = re.search(r"plugins\.strategy(?:\.| import )(free|host_pinned)\b", text)
        short = base[1] if base else "linear"
        message = f"the strategy plugin '{name}' is not run: the play uses {short}"
        hint = f"write 'strategy: {short}', or run this play with ansible-core"
        warn(Diagnostic("foreign-strategy", message, origin, help=hint, severity=Severity.WARNING))
    strategy = STRATEGIES.get(short)
    if strategy is None:
        suggestion = nearest(short, STRATEGIES)
        help_ = f"did you mean {suggestion!r}?" if suggestion else "one of " + ", ".join(sorted(STRATEGIES))
        raise PlaybookError.of("unknown-strategy", f"unknown strategy: {name}", origin, help=help_)
    return strategy
