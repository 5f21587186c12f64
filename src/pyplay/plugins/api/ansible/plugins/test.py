"""The modules of ansible-core's tests. Each has all of pyplay's."""

from typing import Any
lazy from collections.abc import Mapping

from pyplay.language.templating.tests.registry import TESTS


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
