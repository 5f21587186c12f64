"""Random `key=value` text gives the options and words that ansible-core gives."""

from __future__ import annotations

import json
import subprocess
from random import Random
from typing import Any

import pytest
from projects import ORACLE, needs_oracle

from pyplay.base.source.splitter import parse_kv

PIECES = (
    "a", "k=", "m=", "a=", "chdir=", "creates=", " ", " ", " ", "  ", "\n", "a\t", '"', "'", '"x y"', "'x y'", "a\\", "a\\n",
    "\\1", "\\x41", "\\u0041", "\\=", '\\"', "\\'", "\\\\", "{{ x }}", "{{ 'a b' }}", "{% if a %}", "{# c #}", " \\\n", "é", "#",
)  # fmt: skip
ASK_CORE = """
import json, sys
from ansible.parsing.splitter import parse_kv
def parsed(text, raw):
    try:
        return parse_kv(text, check_raw=raw)
    except Exception:
        return None
print(json.dumps([parsed(*case) for case in json.load(sys.stdin)]))
"""


def _meaning(parsed: Any) -> tuple[dict[str, str], list[str]]:
    """Return the options, and the other words without the spaces between them."""
    options = dict(parsed)
    return options, options.pop("_raw_params", "").split()


@pytest.mark.parity
@pytest.mark.full
@needs_oracle
def test_text_that_core_accepts_means_the_same() -> None:
    random = Random(1)
    cases = [("".join(random.choices(PIECES, k=random.randint(1, 8))), bool(n % 2)) for n in range(6000)]
    answer = subprocess.check_output([f"{ORACLE}/python", "-c", ASK_CORE], input=json.dumps(cases), text=True)
    accepted = [(*case, core) for case, core in zip(cases, json.loads(answer), strict=True) if core is not None]
    assert len(accepted) > 4000
    for text, raw, core in accepted:
        assert _meaning(parse_kv(text, raw_options={"chdir", "creates"} if raw else None)) == _meaning(core), text
