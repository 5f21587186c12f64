"""Support for the unit tests of modules."""

import contextlib
import json
from typing import Iterator

from . import basic
from .common.json import Direction, get_module_encoder


@contextlib.contextmanager
def patch_module_args(args: "dict | None" = None) -> Iterator[None]:
    """During the block, give `args` to each new `AnsibleModule`."""
    if args is not None and not isinstance(args, dict):
        raise TypeError("a module's arguments must be a dict or None, not %s" % type(args).__name__)
    encoder = get_module_encoder("legacy", Direction.CONTROLLER_TO_MODULE)
    previous = basic._ANSIBLE_ARGS
    basic._ANSIBLE_ARGS = json.dumps({"ANSIBLE_MODULE_ARGS": args or {}}, cls=encoder).encode()
    try:
        yield
    finally:
        basic._ANSIBLE_ARGS = previous
