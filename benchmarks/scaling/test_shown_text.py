"""A host's text is formatted for display in linear time, whatever it contains."""

from __future__ import annotations

import json
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import TYPE_CHECKING

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from timing import is_linear

from pyplay.language.templating.secrets import SecretTexts
from pyplay.language.variables.magic import may_be_injected
from pyplay.language.variables.store import strip_fact_prefixes
from pyplay.report.display_options import ResultFormat
from pyplay.report.masking import mask_event
from pyplay.report.output import Output
from pyplay.report.reporters.json_document import JsonReporter
from pyplay.report.reporters.json_lines import JsonLinesReporter
from pyplay.report.reporters.junit import JunitOptions, JunitReporter
from pyplay.report.reporters.tree import TreeReporter
from pyplay.report.result_text import result_text
from pyplay.report.shown import escape_for_file, printable
from pyplay.scheduler.announcer import Announcer
from pyplay.tasks.contract.events import PlayStart
from pyplay.tasks.contract.messages import TaskResult
from pyplay.transport.shipping.result import CallResult, parse_result

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.tasks.contract.events import Reporter

PIECES = [
    "a",
    " ",
    "\n",
    "\n ",
    "\r",
    "\r\n",
    "\t",
    "\0",
    "\x1b[0m",
    "\x85",
    "\udc80",
    "😀",
    "'",
    '"',
    "\\",
    "{{ ",
    ": ",
]
PIECES += ["- ", " #", "*", "<&]]>", "aaaaaaa", "''''", "Traceback (most recent call last)\n"]


def _shown(form: ResultFormat) -> Callable[[str], object]:
    def show(text: str) -> object:
        result = {"changed": False, "stdout": text, "stdout_lines": text.splitlines(), text: 1}
        return result_text(result, "command", form, verbosity=1, pretty=True)

    return show


def _masked(text: str) -> str:
    secrets = SecretTexts()
    for secret in ("a" * 16 + "b", "\n x" * 50, "'" * 40 + "z"):
        secrets.add(secret)
    return secrets.mask(text)


def _told(reporter: Callable[[Path], Reporter]) -> Callable[[str], object]:
    """Send a reporter a failed task whose result has the text in every field."""

    def tell(text: str) -> object:
        with TemporaryDirectory() as directory:
            made = reporter(Path(directory))
            made.run_started(["site.yml"])
            made.play_started(PlayStart(name=text))
            made.task_started(name=text, task_id=1, path="site.yml:1:1", args={"cmd": text})
            result = {"msg": text, "stdout": text, "stdout_lines": text.splitlines(), text: [text, {"k": text}]}
            made.host_ended(
                TaskResult(host="h", task_id=1, result=result, failed=True), action="ansible.builtin.command"
            )
            made.run_ended({}, {"h": {text: text}})
        return made

    return tell


def _facts(text: str) -> object:
    """Process facts that have the text as names, values and nested values."""
    found = {f"ansible_{text[:20]}{number}": {text[:20]: [line]} for number, line in enumerate(text.splitlines())}
    facts = {**found, "ansible_local": {"a": text}, "ansible_mounts": [{"mount": line} for line in text.splitlines()]}
    assert parse_result(CallResult(0, json.dumps({"ansible_facts": facts}).encode(), b""))
    return strip_fact_prefixes(facts), [may_be_injected(name) for name in facts], mask_event(facts, printable)


OUTPUT = Output(str, str, mask=str)
WAYS: dict[str, Callable[[str], object]] = {
    "printable": printable,
    "exact": escape_for_file,
    "masked": _masked,
    "json": _shown(ResultFormat()),
    "yaml": _shown(ResultFormat(yaml=True)),
    "junit": _told(
        lambda directory: Announcer(JunitReporter(OUTPUT, JunitOptions(directory=str(directory)), lambda _: None))
    ),
    "a document of JSON": _told(lambda _: Announcer(JsonReporter(OUTPUT))),
    "lines of JSON": _told(lambda _: Announcer(JsonLinesReporter(OUTPUT, custom_stats=True))),
    "files": _told(lambda directory: Announcer(TreeReporter(OUTPUT, str(directory), lambda _: None))),
    "facts": _facts,
    "sections": _shown(ResultFormat(sections=True)),
}


@pytest.mark.parametrize("way", WAYS)
@settings(max_examples=12, deadline=None)
@given(st.lists(st.sampled_from(PIECES), min_size=1, max_size=4).map("".join))
def test_a_text_is_shown_in_linear_time(way: str, unit: str) -> None:
    assert is_linear(lambda size: WAYS[way](unit * (size // len(unit) + 1)), 1 << 13)
