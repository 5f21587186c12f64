"""A wrapping observer must not swallow a hook."""

from __future__ import annotations

import inspect
from types import SimpleNamespace

import pytest

from pyplay.scheduler.context import Observer
from pyplay.scheduler.forwarding import ForwardingObserver


@pytest.mark.parametrize("hook", [name for name in vars(Observer) if not name.startswith("_")])
def test_each_hook_reaches_the_wrapped_observer(hook):
    signature, calls = inspect.signature(getattr(Observer(), hook)), []
    inner = SimpleNamespace(**{hook: lambda *arguments: calls.append(arguments) or "answer"})
    answer = getattr(ForwardingObserver(inner), hook)(*signature.parameters)
    assert calls == [tuple(signature.parameters)]
    assert answer == "answer"
