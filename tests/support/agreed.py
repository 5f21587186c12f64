"""Which outcomes of pyplay have been compared with ansible-core's, and have agreed.

ansible-core is pinned, so the same outcome of the same case would agree again, and core need not run. Only a digest is
kept: of core's version, the case, pyplay's outcome and the rules of the comparison. If any of them changes, core runs.
A search (PYPLAY_SEED) always runs it.

New digests go to the file that PYPLAY_AGREED names. They count only after `make agreed` has added them to `KEPT`.
"""

from __future__ import annotations

import hashlib
import inspect
import os
from functools import cache
from pathlib import Path

from seeds import SEED

KEPT = Path(__file__).parents[1] / "parity/agreed.txt"
NEW = os.environ.get("PYPLAY_AGREED")


@cache
def _known() -> frozenset[str]:
    return frozenset(() if SEED else KEPT.read_text().split())


@cache
def _version(oracle: str) -> str:
    return next(Path(oracle).parent.glob("lib/python*/site-packages/ansible_core-*.dist-info")).name


@cache
def rules(*functions) -> list[str]:
    """Return the source of the functions that compare, as a fact."""
    return [inspect.getsource(function) for function in functions]


def contents(directory: Path) -> list[tuple[str, bytes]]:
    """Return the files below `directory`, as a fact."""
    paths = sorted(path for path in directory.rglob("*") if path.is_file() and "__pycache__" not in path.parts)
    return [(str(path.relative_to(directory)), path.read_bytes()) for path in paths]


class Comparison:
    """A comparison with the ansible-core in the directory `oracle`, which the `repr` of `facts` decides."""

    def __init__(self, oracle: str, *facts: object) -> None:
        self._digest = hashlib.sha256(repr((_version(oracle), facts)).encode()).hexdigest()[:16]

    @property
    def has_agreed(self) -> bool:
        return self._digest in _known()

    def agrees(self) -> None:
        """Note that ansible-core has run, and agrees."""
        if NEW and not SEED:
            with Path(NEW).open("a") as file:
                file.write(f"{self._digest}\n")
