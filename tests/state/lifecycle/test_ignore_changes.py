"""Which options `ignore_changes` names, and the call that leaves them alone."""

import pytest
from bench import make_task

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.language.playbook.lifecycle.rules import Rules
from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.state.lifecycle.ignore_changes import as_applied, call_without, covers, ignored_options
from pyplay.tasks.actions.base import ActionRefused


def updated(before, after, **more):
    return Resource(id=ResourceId("path", "/f"), change=Change.UPDATE, before=before, after=after, **more)


def named_by(bench, text, ignored, *, is_own=True):
    task = make_task(text)
    own = frozenset({"ignore_changes"} if is_own else ())
    rules = Rules(ignore_changes=ignored, places={"ignore_changes": task.origin}, own=own)
    return ignored_options(bench.templar("h1", bench.play, task), task, rules)


@pytest.mark.parametrize(
    ("text", "ignored", "expected"),
    [
        ("copy: {src: a, dest: /f}", ["src", "mode"], ["content", "mode"]),
        ("template: {src: a, dest: /f}", "src", ["content"]),
        ("file: {src: a, path: /f, state: link}", ["src"], ["src"]),
        ("lineinfile: {path: /f, value: a}", ["line"], ["line", "value"]),
        ("copy: {src: a, dest: /f}", None, []),
    ],
)
def test_options_are_named_with_their_aliases(bench, text, ignored, expected):
    assert named_by(bench, text, ignored) == expected


def test_an_unknown_option_is_an_error_unless_a_block_names_it(bench):
    assert named_by(bench, "file: {path: /f}", ["shell"], is_own=False) == ["shell"]
    with pytest.raises(PlaybookError, match="unknown option of file: 'zzz'"):
        named_by(bench, "file: {path: /f}", ["zzz"])


@pytest.mark.parametrize(
    ("ignored", "resource", "expected"),
    [
        (["mode"], updated({"mode": "0644"}, {"mode": "0600"}), True),
        (["mode"], updated({"mode": "0644", "owner": "a"}, {"mode": "0600", "owner": "b"}), False),
        (["mode"], updated({"mode": "0644"}, {"mode": "0600"}, unknown=("content",)), False),
        (["mode"], updated({"mode": "0644"}, {"mode": "0644"}), False),
        (["mode"], updated({}, {"mode": "0600"}), False),
        (["all"], updated({}, {"mode": "0600"}), True),
    ],
)
def test_a_change_is_covered_if_only_ignored_options_differ(ignored, resource, expected):
    assert covers(ignored, [resource]) is expected


@pytest.mark.parametrize(
    ("module", "args", "ignored", "applied", "expected"),
    [
        ("file", {"path": "/f", "mode": "0600"}, "mode", None, ("file", {"path": "/f"})),
        ("copy", {"dest": "/f", "mode": "0600"}, "content", None, ("file", {"path": "/f", "mode": "0600"})),
        ("lineinfile", {"line": "new"}, "line", {"line": "old"}, ("lineinfile", {"line": "old"})),
        ("a.b.vm", {"name": "x"}, "size", {"size": 1}, ("a.b.vm", {"name": "x", "size": 1})),
        ("a.b.vm", {"name": "x"}, "size", None, ("a.b.vm", {"name": "x"})),
        ("a.b.vm", {"tags": {"a": 2, "b": 2}}, "tags.a", {"tags": {"a": 1}}, ("a.b.vm", {"tags": {"a": 1, "b": 2}})),
    ],
)
def test_an_ignored_option_is_omitted_or_has_its_applied_value(module, args, ignored, applied, expected):
    resource = updated({"owner": "a"}, {"owner": "b"})
    assert call_without([ignored], module, args, resource, applied) == expected


def test_a_required_option_without_an_applied_value_is_refused():
    with pytest.raises(ActionRefused, match="needs the last applied value of 'line'"):
        call_without(["line"], "lineinfile", {"line": "new"}, updated({"owner": "a"}, {"owner": "b"}), None)


@pytest.mark.parametrize(
    ("applied", "expected"), [(None, {"a": 2, "b": 2}), ({"a": 1, "b": 1}, {"a": 1, "b": 2}), ({}, {"b": 2})]
)
def test_a_skipped_call_is_recorded_with_the_applied_values(applied, expected):
    assert as_applied(["a"], {"a": 2, "b": 2}, applied) == expected
