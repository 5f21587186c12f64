"""The modules of ansible-core's tests. Each has all of pyplay's."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.language.templating.tests.registry import TESTS

if TYPE_CHECKING:
    from collections.abc import Mapping


class TestModule:
    """All built-in tests, in the form of ansible-core's test plugins."""

    __test__ = False

    def tests(self) -> dict[str, Any]:
        """Return the tests by name."""
        return dict(TESTS)


BUILTINS = ("core", "files", "mathstuff", "uri")


def builtin_members(_name: str) -> Mapping[str, object]:
    """Return the tests, also under the names of ansible-core's functions."""
    return {**TESTS, "TestModule": TestModule, "version_compare": TESTS["version"]}
