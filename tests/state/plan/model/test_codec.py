"""Values survive a plan file with their types."""

from __future__ import annotations

import inspect
import re

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyplay.base.diagnostics.model import Origin, Severity
from pyplay.base.source.text import Computed, SourceMap, Trusted
from pyplay.base.source.vault import Secret, VaultSecret, VaultSecrets, VaultText, encrypt
from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.state.plan.model.codec import decode, encode
from pyplay.state.plan.model.records import PARTS, RECORDS
from pyplay.state.plan.model.steps import Call, HostPlan, Plan, Step, Verdict
from pyplay.state.plan.model.values import Pending

KEYS = st.sampled_from(["$", "@", "()", "v", "a", 1, None, ("a", 1)])
VALUES = st.recursive(
    st.sampled_from([None, True, 1, 1.0, "unknown", "\udc80\n", b"\xff", Pending("why", "text"), Change.NONE])
    | st.datetimes(),
    lambda inner: st.lists(inner) | st.tuples(inner) | st.dictionaries(KEYS, inner),
    max_leaves=8,
)


@pytest.mark.long
@given(VALUES, st.booleans())
def test_a_value_comes_back_equal_even_if_it_looks_like_a_tag(value, share_maps) -> None:
    assert decode(encode(value, share_maps=share_maps)) == value


@pytest.mark.parametrize("kind", [Trusted, Computed, Secret, VaultText])
def test_marks_of_text_are_kept_and_none_is_gained(kind) -> None:
    back = decode(encode(SourceMap({"marked": kind("{{ x }}", Origin("f", 1, 2)), "data": "{{ x }}"})))
    assert (type(back["marked"]), back["marked"].origin, type(back["data"])) == (kind, Origin("f", 1, 2), str)


def test_vault_passwords_are_never_written() -> None:
    vault = VaultSecrets((VaultSecret("default", b"password"),))
    text = encode(VaultText(encrypt(b"plain", vault.pick()), None, vault))
    assert decode(text).secrets is None
    assert decode(text, vault).reveal() == "plain"
    with pytest.raises(TypeError):
        encode(vault)


@pytest.mark.parametrize("tag", ["os:system", "pyplay.cli.main:main", "pyplay.state.plan.file.archive:Path", "nothing"])
def test_only_record_types_of_pyplay_are_decoded(tag: str) -> None:
    with pytest.raises(ValueError, match="unknown tag"):
        decode(f'{{"$": "{tag}"}}')


def test_equal_hosts_are_written_once() -> None:
    def host() -> HostPlan:
        call = Call(module="file", args={}, resources=(Resource(id=ResourceId("path", "/x"), change=Change.CREATE),))
        return HostPlan(steps=(Step(address="a", verdict=Verdict.CHANGE, calls=(call,)),))

    plan = Plan(hosts={"one": host(), "two": host()})
    back = decode(encode(plan))
    assert back == plan
    assert back.hosts["one"] is back.hosts["two"]


def test_a_record_without_a_tag_is_not_stored_as_something_else() -> None:
    with pytest.raises(TypeError, match="cannot store a Severity"):
        encode(Severity.WARNING)


def test_every_class_that_a_record_holds_has_a_tag() -> None:
    kinds = [*RECORDS.values(), *(part for parts in PARTS.values() for part in parts.values())]
    names = {kind.__name__ for kind in kinds} | {"Any", "Mapping", "None", "Sequence", "SourceMap"}
    names |= {
        "Attributes",
        "JsonObject",
        "ModuleOptions",
        "PlanDocument",
        "ResultView",
        "UndoData",
        "Variables",
    }  # mappings
    names.add("Overview")  # `write_proposal` leaves it to the document
    for kind in kinds:
        for field, annotation in inspect.get_annotations(kind).items():
            text = getattr(annotation, "__forward_arg__", str(annotation))
            assert set(re.findall(r"\b[A-Z]\w+", text)) <= names, f"{kind.__name__}.{field}"
