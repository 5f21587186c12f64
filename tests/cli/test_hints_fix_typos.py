"""Hints are tested by adding typos to good playbooks: following the hint must restore the playbook."""

from __future__ import annotations

from collections import Counter
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from tests.support.typos import fixed, typos

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.diagnostic_text import render_text
from pyplay.cli.tools.listing import print_listing

if TYPE_CHECKING:
    from collections.abc import Callable

    from command_line import CommandLine

    from pyplay.base.diagnostics.model import Diagnostic

    Check = Callable[[str], tuple[Diagnostic, ...]]

GOOD = Path(__file__).with_name("mends")
_STEPS = 3


@pytest.fixture
def check(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Check:
    """Return a function that reports the errors of a playbook as --syntax-check does."""
    monkeypatch.chdir(tmp_path)
    (tmp_path / "more.yml").write_text("")
    (tmp_path / "site.j2").write_text("")
    words: dict[str, Any] = {
        "list_hosts": False, "list_tasks": False, "list_tags": False, "syntax_check": True,
        "inventory": ("localhost,",), "playbooks": ("site.yml",),
    }  # fmt: skip

    def faults(text: str) -> tuple[Diagnostic, ...]:
        (tmp_path / "site.yml").write_text(text)
        try:
            print_listing(words)
        except AuthorError as error:
            return error.diagnostics
        return ()

    return faults


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("path", sorted(GOOD.glob("*.yml")), ids=lambda path: path.stem)
def test_following_the_hint_fixes_the_playbook(path: Path, check: Check, capsys: pytest.CaptureFixture[str]) -> None:
    good = path.read_text()
    assert check(good) == ()
    counts: Counter[str] = Counter()
    bad: list[str] = []
    for typo in typos(good):
        faults = check(typo.text)
        if not faults:
            counts["harmless"] += 1
        elif len(faults) > 1:
            bad.append(f"{typo}: {len(faults)} faults for one slip\n" + "\n".join(map(render_text, faults)))
        elif (said := _followed(typo.text, faults, check)) is not None:
            bad.append(f"{typo}: {said}")
        else:
            counts["mended"] += 1
    capsys.readouterr()
    assert not bad, "\n\n".join(bad)
    assert counts["mended"] > 2 * counts["harmless"]


def _followed(text: str, faults: tuple[Diagnostic, ...], check: Check) -> str | None:
    """Follow the hints until no error is left. Return None on success, or else the last message."""
    for _ in range(_STEPS):
        try:
            text = fixed(text, faults[0])
        except ValueError:
            break
        faults = check(text)
        if not faults:
            return None
    return render_text(faults[0])


def test_errors_of_all_passes_are_reported_together(check: Check) -> None:
    codes = [fault.code for fault in check(
        "- hosts: all\n  tasks:\n    - copy: {contnt: x, dest: /x}\n    - nme: x\n      debug: msg=1\n"
        "    - debug: msg={{ 1 | fooo }}\n    - debug: msg=1\n      when: a ==\n",
    )]  # fmt: skip
    assert sorted(codes) == ["template-syntax", "unknown-filter", "unknown-keyword", "unknown-option"]


def test_a_broken_condition_in_a_loop_that_may_be_empty_is_a_warning(pyplay: CommandLine) -> None:
    pyplay.write({"site.yml": '- {hosts: localhost, tasks: [{debug: , loop: "{{ [] }}", when: "item)"}]}'})
    done = pyplay("--syntax-check", "site.yml")
    assert (done.code, "warning[template-syntax]" in done.err) == (0, True)
