"""The JSON of checkpoints keeps each value's type, and what it has stored stays readable."""

from __future__ import annotations

import datetime as dt
import pickle

import pytest

from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.text import Computed, SourceList, SourceMap, TemplateKey, Trusted, VaultPath
from pyplay.base.source.vault import Secret, SecretDate, SecretInt, VaultSecrets, VaultText
from pyplay.language.templating.omit import OMIT
from pyplay.language.templating.secrets import DerivedWord
from pyplay.language.templating.vault_values import DecryptedText
from pyplay.resume.codec import dumps, loads
from pyplay.resume.model import Step
from pyplay.tasks.contract.loop_progress import LoopProgress
from pyplay.tasks.contract.messages import IncludeCall, ItemResult, TaskResult

AT = Origin(VaultPath("vars.yml"), 3, 7)


@pytest.mark.parametrize(
    "value",
    [
        ["{{ data }}", "\udcff", 10**30, float("inf"), None, True, OMIT],
        {"!": "trusted", "parts": ["{{ from_a_host }}", None]},
        {1: (2,), (3, 4): {5}, TemplateKey("{{ key }}", AT): b"\xff"},
        [Trusted("a", AT), Computed("b"), Secret("c", literal=True), SecretInt(7), DerivedWord("word")],
        [SecretDate(2026, 1, 2), dt.datetime(2026, 1, 2, 3, tzinfo=dt.UTC), dt.timedelta(1, 2, 3), range(3)],
        SourceMap({"a": SourceList([1], Origin("b"))}, None, {"a": AT}),
        TaskResult(host="a", task_id=1, result={}, label=0, includes=(IncludeCall(args={"file": Trusted("x")}),)),
        LoopProgress(("a", "b"), {0: ItemResult(host="a", task_id=1, result={"changed": True})}, {1}),
    ],
)
def test_a_value_comes_back_with_its_types(value):
    assert pickle.dumps(loads(dumps(value), VaultSecrets())) == pickle.dumps(value)


def test_a_vault_value_gets_the_present_passwords():
    vault = VaultSecrets()
    text = loads(dumps(DecryptedText("clear", VaultText("cipher", AT, VaultSecrets()))), vault)
    assert (text, text.ciphertext, text.ciphertext.secrets is vault) == ("clear", "cipher", True)


def test_the_stored_form():
    shared = {"definition": "d"}
    outcome = TaskResult(host="a", task_id=1, result={"x": Trusted("y")}, changed=True)
    steps = [Step(address="p", label="l", fingerprint=shared, outcome=each) for each in (outcome, None)]
    stored = (
        b'[{"!":"step","address":"p","label":"l","fingerprint":{"definition":"d"},"outcome":{"!":"result","host":"a",'
        b'"task_id":1,"result":{"x":{"!":"trusted","parts":["y",null]}},"changed":true}},'
        b'{"!":"step","address":"p","label":"l","fingerprint":0}]'
    )
    assert (dumps(steps), loads(stored, VaultSecrets())) == (stored, steps)


def test_an_unknown_type_is_refused():
    with pytest.raises(TypeError, match="type object cannot be stored"):
        dumps([object()])
