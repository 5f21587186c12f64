"""What a host reports is read, masked and recorded in linear time."""

from __future__ import annotations

from itertools import count
from typing import TYPE_CHECKING

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from report_shapes import SHAPES, process
from timing import is_linear

from pyplay.language.templating.secrets import SecretTexts
from pyplay.ledger.resources.model import ResourceId
from pyplay.remote.module_utils.no_log import MASK
from pyplay.report.old_text import OldText, Writer
from pyplay.state.removal.replacements.contents import outermost
from pyplay.transport.shipping.result import CallResult, parse_result

if TYPE_CHECKING:
    from collections.abc import Callable
    from pathlib import Path


@pytest.mark.parametrize("name", SHAPES)
def test_reports_take_linear_time(name: str, tmp_path: Path) -> None:
    """Counting lines misses the work that is done in C, such as searching a tuple."""
    runs = count()
    assert is_linear(lambda size: process(SHAPES[name], size, tmp_path / f"{next(runs)}"), 100)


@pytest.mark.parametrize("ends", [1, 60])
@pytest.mark.parametrize("piece", [f"{MASK}b", "b"])
def test_many_old_lines_and_long_new_ones_take_linear_time(piece: str, ends: int) -> None:
    def work(count: int) -> None:
        after = "\n".join(f"a {piece * count}{MASK}{end}" for end in range(ends))
        before, secrets = "\n".join(f"a {n}" for n in range(count)), SecretTexts()
        secrets.add("sesame")
        for action in ("copy", "replace", ""):
            OldText(before, after.replace(MASK, "sesame"), secrets, Writer(action)).sides()

    assert is_linear(work, 500)


@pytest.mark.parametrize(
    "made",
    [
        pytest.param(lambda size: ["a" + "\\ " * (size // 50) + "x"], id="blanks"),
        pytest.param(lambda size: ["a" * size + "b"], id="periodic"),
        pytest.param(lambda size: [f"{'a' * 20}{number:05}" for number in range(size // 20)], id="alike"),
    ],
)
def test_values_that_a_host_has_chosen_are_masked_in_linear_time(made: Callable[[int], list[str]]) -> None:
    def work(size: int) -> object:
        texts = SecretTexts()
        texts.add("wombat")
        texts.derive(["wombat"], made(size))
        return texts.mask("a" * 2 * size + "\\" * size)

    assert is_linear(work, small=512)


def test_hundreds_of_secrets_cost_little() -> None:
    def work(size: int) -> object:
        texts = SecretTexts()
        for number in range(size):
            texts.add(f"{number * 7919 % 100003}-secret-{number}")
            texts.mask("what is shown between them")
        return texts

    assert is_linear(lambda size: work(size // 16), small=256)


def test_the_outermost_of_many_resources_are_found_in_linear_time() -> None:
    def work(count: int) -> None:
        paths = [ResourceId("path", f"/{n}{below}") for n in range(count) for below in ("", "/a")]
        assert outermost(paths, paths) == set(paths[::2])

    assert is_linear(work, 300)


LINES = st.sampled_from([
    "{", '{"', '{"a":', '{"a":[', '{"a":{', "{}", "{x", '{"a":"b', "[", '{"a": 1}', "", " " * 50, '{"a":' + "9" * 5000,
    '{"' + "x" * 200, "}" * 20, '"', "\\",
])  # fmt: skip


@settings(max_examples=60, deadline=None)
@given(st.lists(LINES, min_size=1, max_size=4))
def test_reading_an_answer_takes_linear_time(lines: list[str]) -> None:
    unit = "\n" + "\n".join(lines)
    assert is_linear(lambda size: parse_result(CallResult(0, (unit * (size // len(unit) + 1)).encode(), b"")), 1 << 17)
