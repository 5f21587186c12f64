"""What a `vars_prompt` makes of an answer, or of none."""

from types import SimpleNamespace

import pytest

from pyplay.base.source.text import Computed, Trusted, may_be_evaluated
from pyplay.base.source.vault import Secret
from pyplay.language.templating.omit import OMIT
from pyplay.scheduler.interactive.prompts import ask, with_privacy


class Terminal:
    """Gives `answers` in turn, and keeps all that it is to show. With None, nobody is there."""

    def __init__(self, answers):
        self.interactive, self.answers, self.shown = answers is not None, list(answers or ()), []

    def ask(self, question, *, echo):
        self.shown.append(question + ("visibly" if echo else ""))
        return self.answers.pop(0)

    def show(self, text):
        self.shown.append(text)


def asked(prompt, terminal, *, reads_data=False):
    renderer = SimpleNamespace(
        value=lambda raw: "rendered" if raw == "{{ v }}" else raw, reads_data=lambda *_: reads_data
    )
    return ask({"name": "n"} | prompt, terminal, renderer, lambda text, _: f"hash of {text}")


@pytest.mark.parametrize(
    ("prompt", "answers", "value"),
    [
        ({}, None, None),
        ({"default": OMIT}, None, None),
        ({"default": 5}, None, 5),
        ({"default": "d"}, ["a"], "a"),
        ({"default": "d"}, [""], "d"),
        ({}, [""], ""),
        ({"encrypt": "md5_crypt"}, ["a"], "hash of a"),
        ({"encrypt": "md5_crypt"}, [""], None),
        ({"encrypt": "md5_crypt", "default": ""}, [""], "hash of "),
        ({"confirm": True}, ["a", "b", "c", "c"], "c"),
    ],
)
def test_the_value_of_a_prompt(prompt, answers, value):
    assert asked(prompt, Terminal(answers)) == value


@pytest.mark.parametrize(
    ("prompt", "answers", "shown"),
    [
        ({}, "a", ["n: "]),
        ({"prompt": "Name", "default": "d", "private": False}, "a", ["Name [d]: visibly"]),
        (
            {"confirm": True},
            "abcc",
            ["n: ", "confirm n: ", "the two entries do not match; please try again", "n: ", "confirm n: "],
        ),
    ],
)
def test_what_the_terminal_shows(prompt, answers, shown):
    asked(prompt, terminal := Terminal(answers))
    assert terminal.shown == shown


@pytest.mark.parametrize(
    ("prompt", "answer", "reads_data", "kind"),
    [
        ({}, "{{ typed }}", False, Trusted),
        ({"unsafe": True}, "{{ typed }}", False, str),
        ({"default": "{{ v }}"}, "", False, Computed),
        ({"default": "{{ v }}"}, "", True, str),
        ({"default": "plain"}, "", True, Computed),
    ],
)
def test_only_a_typed_answer_may_hold_a_template(prompt, answer, reads_data, kind):
    assert type(asked(prompt, Terminal([answer]), reads_data=reads_data)) is kind


@pytest.mark.parametrize(
    ("prompt", "answer", "is_masked"),
    [
        ({}, Trusted("a"), True),
        ({}, "a", True),
        ({}, 5, False),
        ({"private": "no"}, Trusted("a"), False),
        ({"encrypt": "md5_crypt"}, Trusted("a"), False),
    ],
)
def test_a_private_answer_is_masked_and_gains_no_trust(prompt, answer, is_masked):
    masked = []
    value = with_privacy(answer, prompt, SimpleNamespace(keep_secret=masked.append))
    assert (value, masked) == (answer, [answer] * is_masked)
    assert isinstance(value, Secret) is (is_masked and may_be_evaluated(answer))
