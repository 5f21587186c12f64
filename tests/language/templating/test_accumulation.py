"""A loop that adds to a variable gives the values that rendering the whole template each time gives."""

import pickle

import pytest

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.text import Trusted, origin_of
from pyplay.executor.outbox import with_increments
from pyplay.language.templating.accumulation import accumulation_of
from pyplay.language.variables.trust import render_with_trust
from pyplay.tasks.contract.messages import ItemResult, TaskResult

VARIABLES = """
acc: []
table: {seed: "{{ 1 + 1 }}"}
size: "{{ acc | length }}"
items: [a, b, a, c, b, d]
rows: {a: {v: [1]}, b: {v: ["{{ size }}"]}, c: !unsafe "{{ raw }}", d: null}
"""
ADDITIONS = [
    "{{ acc + [item] }}",
    "{{ acc + [rows[item], size, acc | length] + [omit] }}\n",
    "{{ (acc | default([], true)) + ([{'n': item}] if item != 'c' else []) }}",
    "{{ acc + [item, item] | unique }}",
    "{{ acc + ([item] if item != 'c' else [missing]) }}",
    "{{ acc + ([item] if item != 'c' else item) }}",
    "{{ table | combine({item: rows[item]}) }}",
    "{{ table | d({}) | ansible.builtin.combine({item: {size: [item]}, 'all': {item: 1}}, recursive=True) }}",
    "{{ table | combine({item: omit if item in table else 1}) }}",
    "{{ table | combine([{item: 1}, {'seed': item}]) }}",
    "{{ table | combine(rows[item]) }}",
]
OTHERS = [
    "{{ acc + [item] if item not in acc else acc }}",
    "{{ (acc + [item]) | unique }}",
    "{{ acc + [item] }} {{ item }}",
    "{{ acc + [item] == [] }}",
    "{{ acc + [item] }",
    "{{ table | combine({item: 1}) | combine({'z': 2}) }}",
    "{{ table | combine({item: 1}, {'z': 2}) }}",
    "{{ table | combine({item: [1]}, list_merge='append') }}",
]


def name_in(text):
    return "table" if "table |" in text else "acc"


def loop(templar, text, render):
    name, overlay, seen = name_in(text), {}, []
    template = Trusted(text, origin_of(templar.scope.get("size")))
    for item in templar.resolve(templar.scope.get("items")):
        try:
            overlay = {name: render(name, template, templar.with_vars({**overlay, "item": item}))}
            seen.append(overlay[name])
        except AuthorError as error:
            seen.append(error.diagnostics)
    return seen


@pytest.mark.parametrize("text", ADDITIONS)
def test_values_and_errors_are_those_of_the_whole_template(make_templar, text):
    templar = make_templar(VARIABLES)
    assert accumulation_of(name_in(text), Trusted(text, None), templar.environment) is not None
    expected = loop(templar, text, lambda _, template, item_templar: item_templar.resolve(template))
    assert repr(loop(templar, text, render_with_trust)) == repr(expected)


@pytest.mark.parametrize("text", OTHERS)
def test_other_templates_are_rendered_whole(templar, text):
    assert accumulation_of(name_in(text), Trusted(text, None), templar.environment) is None


def test_members_are_shared_between_the_items(make_templar):
    *_, before, last = loop(make_templar(VARIABLES), "{{ acc + [{'n': item}] }}", render_with_trust)
    assert last[0] is before[0]


@pytest.mark.parametrize("grown", [dict, lambda pairs: [value for _, value in pairs]])
def test_results_reach_the_controller_whole_with_their_members_shared(grown):
    pairs = [(f"k{n}", 1000 + n) for n in range(40)]
    values = [grown(pairs[:count]) for count in range(41)] + [grown([("k0", True), *pairs[1:]]), grown(pairs[:35])]
    results = [{"ansible_facts": {"acc": value}, "item": n} for n, value in enumerate(values)]
    messages = [
        *(ItemResult(host="h", task_id=1, result=result) for result in results),
        TaskResult(host="h", task_id=1, result={"results": results}, looped=True),
    ]
    received = pickle.loads(pickle.dumps(with_increments(messages)))
    assert repr(received) == repr(messages)
    first = 0 if isinstance(values[0], list) else "k0"
    before, last = (result["ansible_facts"]["acc"] for result in received[-1].result["results"][39:41])
    assert last[first] is before[first]
