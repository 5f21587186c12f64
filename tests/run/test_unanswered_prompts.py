"""A `vars_prompt` without an answer must not turn `app/{{ release }}` into `app/`."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from pyplay.scheduler.interactive import prompts

if TYPE_CHECKING:
    from command_line import CommandLine

SITE = """
- hosts: localhost
  gather_facts: false
  vars_prompt: [{name: release}, {name: colour, default: ""}]
  tasks:
    - assert: {that: [release is undefined, colour == ""]}
    - file: {path: "app/{{ release }}", state: absent}
"""


def test_without_a_terminal_the_variable_is_undefined(pyplay: CommandLine) -> None:
    pyplay.write({"site.yml": SITE, "app/1.0/file": ""})
    done = pyplay("site.yml")
    assert (done.code, (pyplay.root / "app/1.0/file").exists()) == (2, True)
    assert "ok=1" in done.out
    assert "the prompt for 'release' was not answered" in done.err
    assert "'colour' was not answered" not in done.err


class Typist:
    interactive = True

    def __init__(self, typed: str | None) -> None:
        self.ask = lambda *_, **__: typed
        self.value = lambda value: value


@pytest.mark.parametrize(
    ("typed", "options", "expected"),
    [("", {}, ""), (None, {}, None), ("", {"encrypt": "sha512_crypt"}, None)],
    ids=["an empty line", "end of input", "an empty password"],
)
def test_what_counts_as_an_answer(typed: str | None, options: dict[str, str], expected: str | None) -> None:
    assert prompts.ask({"name": "v", **options}, Typist(typed), Typist(typed), lambda *_: "hash") == expected
