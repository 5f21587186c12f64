"""command: what its result holds."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from conftest import RunModule


def test_an_empty_argv_is_reported_as_a_list(module: RunModule) -> None:
    result = module("command", argv=[])
    assert (result["rc"], result["cmd"]) == (257, [])


@pytest.mark.parametrize(("name", "more"), [("shell", {}), ("command", {"_uses_shell": True})])
def test_a_shell_gets_the_words_of_argv_quoted(module: RunModule, name: str, more: dict[str, bool]) -> None:
    argv = ["printf", "%s|", "two words", "$HOME"]
    result = module(name, argv=argv, **more)
    assert (result["cmd"], result["stdout"]) == (argv, "two words|$HOME|")
