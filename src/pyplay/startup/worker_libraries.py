"""Import asyncio and Jinja, deferring their rarely used dependencies."""

from __future__ import annotations

import importlib
from contextlib import suppress
from typing import Literal

from pyplay.startup.late_modules import late_modules
from pyplay.startup.patterns import late_patterns
from pyplay.startup.plain_annotations import plain_annotations

UNUSED = (
    *("asyncio.sslproto", "ssl"),  # asyncio's TLS
    *("inspect", "ipaddress", "json", "locale", "random", "tempfile", "tokenize"),
)
UNUSED_FUNCTIONS = (
    *("ast.literal_eval", "hashlib.sha1", "inspect.getattr_static"),
    *("random.choice", "random.randrange", "urllib.parse.quote_from_bytes"),
)
"""Rarely used imports of asyncio and Jinja. They take about 15 ms, including OpenSSL's libraries."""


def load_quickly(*libraries: Literal["asyncio", "jinja2"]) -> None:
    """Import `libraries` with the start-up optimizations. If that fails, the next ordinary import loads them instead.

    This defers their rarely used imports. It also defers about 4 ms of compiling regular expressions, and skips about 4
    ms of building the types in Jinja's annotations. `TemplateEnvironment.warm_up` later compiles the regular
    expressions that templates need.
    """
    with (
        late_patterns(),
        late_modules(*UNUSED, functions=UNUSED_FUNCTIONS),
        plain_annotations(),
        suppress(ImportError, TypeError, AttributeError),
    ):
        for name in libraries:
            importlib.import_module(name)
