"""Bytecode for hosts keeps the line numbers of the source."""

from __future__ import annotations

import marshal
import sys

import pytest

import pyplay.remote
from pyplay.transport.shipping.prepared import BYTECODE, compile_pyc

FAR_APART = "x = 1\n" + "\n" * 5000 + "y = [\n 1 / 0\n for _ in\n [0]]\n"


def code_of(source, path):
    return marshal.loads(compile_pyc(source, path)[16:])


def test_a_traceback_names_file_and_line() -> None:
    with pytest.raises(ZeroDivisionError) as caught:
        exec(code_of(FAR_APART.encode(), "a/b.py"), {})
    last = caught.traceback[-1]
    assert (last.frame.code.raw.co_filename, last.lineno + 1) == ("a/b.py", 5003)


def test_the_name_of_our_bytecode_is_what_the_bootstrap_says() -> None:
    magic = sys.modules["_frozen_importlib_external"].MAGIC_NUMBER
    assert f"{sys.implementation.cache_tag}-{magic.hex()}" == BYTECODE


def test_the_runner_is_made_of_sources_that_compile_the_same_under_optimization() -> None:
    source = b"assert False, 'kept'\n"
    with pytest.raises(AssertionError):
        exec(code_of(source, pyplay.remote.__name__), {})
