"""The installed releases of ansible-core that tasks are handed over to."""

from __future__ import annotations

import os
from pathlib import Path

import pytest

NEW, OLD = (os.environ.get(name, "") for name in ("PYPLAY_ORACLE", "PYPLAY_OLD_ORACLE"))
PYTHON_2 = next(iter(sorted(Path("~/.pyenv/versions").expanduser().glob("2.7*/bin/python2.7"))), None)

needs_new = pytest.mark.skipif(not NEW, reason="PYPLAY_ORACLE names no directory with ansible-playbook")
needs_old = pytest.mark.skipif(not OLD, reason="PYPLAY_OLD_ORACLE names no directory with ansible-playbook")
needs_python_2 = pytest.mark.skipif(not PYTHON_2, reason="pyenv has no Python 2.7")
both = pytest.mark.parametrize(
    "core", [pytest.param(OLD, id="2.16", marks=needs_old), pytest.param(NEW, id="2.22", marks=needs_new)]
)
