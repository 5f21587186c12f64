"""What the parser says about `parallel`, and about blocks that only seem to do what they say."""

import pytest

from pyplay.base.source.text import Trusted
from pyplay.language.playbook.mentions import variables_in

AT_ONCE = "loop: [1, 2], loop_control: {parallel: 2}"
BY_VARIABLE = "loop: [1, 2], vars: {pyplay_parallel: 2}"
REFUSED = {
    "command: x, loop: [1], loop_control: {parallel: 2, break_when: done}": "'break_when' decides",
    "command: x, loop: [1], loop_control: {parallel: 2, pause: 1}": "'pause' waits",
    f"pause: , {AT_ONCE}": "'pause' waits",
    f"command: 'x {{{{ out.rc }}}}', register: out, {AT_ONCE}": "each item reads 'out'",
    f"command: x, when: last is undefined, register: last, {BY_VARIABLE}": "each item reads 'last'",
    f"command: x, when: rc == 0, register: {{rc: _task.result.rc}}, {AT_ONCE}": "each item reads 'rc'",
    f"command: x, failed_when: _task.loop_result.failed, {AT_ONCE}": "each item reads '_task.loop_result'",
    f"block: [ping: ], {AT_ONCE}": "a block takes",
    f"block: [ping: ], {BY_VARIABLE}": "a block takes",
    f"include_tasks: x.yml, {AT_ONCE}": "include_tasks takes",
    f"include_role: {{name: x}}, {BY_VARIABLE}": "include_role takes",
    f"set_fact: {{a: 1}}, {AT_ONCE}": "each item of set_fact",
    f"include_vars: x.yml, {AT_ONCE}": "each item of include_vars",
    "command: x, loop: [1], loop_control: {parallel: 0}": "a whole number above 0",
    "command: x, loop: [1], loop_control: {parallel: true}": "a whole number above 0",
    "command: x, loop: [1], vars: {pyplay_parallel: 1.5}": "a whole number above 0",
    "command: x, loop: [1], pyplay_parallel: 2": "is a variable, not a keyword",
}
ACCEPTED = [
    f"command: 'out {{{{ item.out }}}}', register: out, until: out.rc == 0, failed_when: out.rc, {AT_ONCE}",
    "command: x, register: out, loop: '{{ out.results }}', loop_control: {parallel: '{{ n }}', label: '{{ out.rc }}'}",
    "set_fact: {a: 1}, loop: [1], vars: {pyplay_parallel: 1}",
    "block: [{set_fact: {a: 1}, loop: [1]}], vars: {pyplay_parallel: 2}",
    "block: [{retries: 1, block: [ping: ]}], rescue: [ping: ]",
    "retries: 1, block: [{block: [ping: ], rescue: [fail: ]}], always: [ping: ]",
    "loop: [1], block: [{when: out is undefined, block: [{ping: , register: out}]}], rescue: [ping: ]",
    "loop: [1], when: item.out, block: [{ping: , register: out}]",
]
MISLEADING = {
    "retries: 1, block: [ping: ], rescue: [ping: ]": "not between attempts",
    "loop: [1], until: done, block: [ping: ], rescue: [ping: ]": "not between attempts",
    "loop: [1], when: out is undefined, block: [{ping: , register: out}]": "never sees the 'out'",
    "loop: [1], when: [not found], block: [{block: [set_fact: {found: true}]}]": "never sees the 'found'",
}


def check(pyplay, tasks):
    return pyplay.play("\n".join(f"- {{{task}}}" for task in tasks), "--syntax-check", "-i", "localhost,")


def messages(done, kind):
    return [line for line in done.err.splitlines() if line.startswith(kind)]


@pytest.mark.long
def test_what_needs_the_item_before_is_refused_with_its_reason(pyplay):
    done = check(pyplay, REFUSED)
    errors = messages(done, "error[")
    assert (done.code, len(errors)) == (4, len(REFUSED)), done.err
    for error, reason in zip(errors, REFUSED.values(), strict=True):
        assert reason in error


@pytest.mark.long
def test_the_forms_that_work_pass_in_silence(pyplay):
    done = check(pyplay, ACCEPTED)
    assert (done.code, done.err) == (0, "")


@pytest.mark.long
@pytest.mark.parametrize(("block", "text"), MISLEADING.items())
def test_a_block_that_misleads_gets_one_warning(pyplay, block, text):
    done = check(pyplay, [block])
    assert (done.code, done.err.count(text)) == (0, 1), done.err
    assert "inner block" in done.err


@pytest.mark.long
def test_doctor_names_the_variable_for_ansible(pyplay):
    check(pyplay, [f"command: x, {AT_ONCE}"])
    done = pyplay("doctor", "--portable", "-i", "localhost,", "site.yml")
    assert "as `pyplay_parallel`" in " ".join((done.out + done.err).split())


@pytest.mark.parametrize(
    ("code", "names"),
    [
        ("out.rc == limit", {"out", "limit"}),
        ("item.out | last is changed", {"item"}),
        ("'out' ~ \"last\" ~ x['y']", {"x"}),
        ("a | map(attribute=b)", {"a", "b"}),
    ],
)
def test_only_variables_count_as_named(code, names):
    assert variables_in([Trusted(code), True]) == names
    assert variables_in((), {"cmd": [Trusted(f"other {{{{ {code} }}}} words")]}) == names
