"""Template syntax in untrusted text is reported if the run asks for that."""

from __future__ import annotations

from typing import Any

import pytest

from pyplay.base.config.settings import load_settings
from pyplay.base.diagnostics.errors import TemplateError
from pyplay.base.source.text import Trusted
from pyplay.language.templating.scope import MapScope
from pyplay.language.templating.templar import Templar
from pyplay.language.templating.untrusted_templates import templar_class
from pyplay.plugins.api.standard import standard_environment

VARIABLES = {
    "answer": {"lines": ["a", "{{ x }}"]},
    "plain": "text",
    "mine": Trusted("{{ 1 + 1 }}"),
    "far": Trusted("{{ answer }}"),
}


def templar(behaviour: str) -> Templar:
    environment = standard_environment(load_settings({}, "/"))
    return templar_class(behaviour)(environment, MapScope(VARIABLES))


@pytest.mark.parametrize(
    ("text", "value", "told"),
    [
        ("{{ answer.lines[1] }}", "{{ x }}", True),
        ("{{ far.lines | length }}", 2, True),
        ("{{ plain }}{{ mine }}", "text2", False),
        ("{{ nowhere | default(3) }}", 3, False),
    ],
)
def test_untrusted_templates_are_reported_on_request(text: str, value: Any, told: bool) -> None:  # noqa: FBT001  # a case
    watchful = templar("warning").with_vars({"y": 1})
    assert watchful.resolve(Trusted(text)) == value
    notices = [notice.message for notice in watchful.take_notices()]
    assert notices == ["Encountered untrusted template in variable 'answer': {{ x }}"] * told


def test_untrusted_templates_can_be_an_error() -> None:
    with pytest.raises(TemplateError, match="Encountered untrusted template in variable 'answer'"):
        templar("error").resolve(Trusted("{{ answer }}"))


def test_the_check_costs_nothing_when_it_is_off() -> None:
    assert templar_class("ignore") is Templar
