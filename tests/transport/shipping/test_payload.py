"""The Runner's code as it is sent to a host."""

from __future__ import annotations

import ast
from pathlib import Path

import pytest

import pyplay.remote
from pyplay.transport.shipping.payload import PARTS, compact
from pyplay.transport.shipping.prepared import strip_docs


@pytest.mark.parametrize("name", [*PARTS, "sources.py"])
def test_compacting_does_not_change_the_program(name: str) -> None:
    source = (Path(pyplay.remote.__file__).parent / name).read_bytes()
    assert ast.dump(ast.parse(compact(source))) == ast.dump(ast.parse(strip_docs(source)))
