"""A plan records every call of a third-party filter."""

from __future__ import annotations

import pytest

PLUGIN = """
    import collections, importlib

    def new(prefix):
        return prefix + importlib.import_module("uu" + "id").uuid4().hex

    class FilterModule:
        def filters(self):
            return {
                "tag": new,
                "tags": lambda prefix: (new(prefix) for _ in range(2)),
                "pair": lambda left: [collections.namedtuple("Pair", "left right")(left, "r")],
                "text": lambda value: str(value),
            }
"""


def plan(pyplay, tasks):
    site = f"- {{hosts: localhost, gather_facts: false, tasks: [{tasks}]}}"
    pyplay.write({"site.yml": site, "filter_plugins/own.py": PLUGIN, "year": "2001"})
    planned = pyplay("plan", "site.yml", "-o", "x.plan")
    assert planned.code == 0, planned.out + planned.err
    return planned.out


@pytest.mark.long
def test_an_apply_writes_what_the_filters_returned_in_the_plan(pyplay):
    content = "{{ 'a' | tag }} {{ 'a' | tag }} {{ 'a' | tags | join(' ') }} {{ ('l' | pair)[0].right }}"
    shown = plan(pyplay, f'copy: {{dest: out, content: "{content}"}}')
    assert pyplay("apply", "x.plan").code == 0
    written = (pyplay.root / "out").read_text()
    assert f"+{written}" in shown
    assert len(set(written.split())) == 5


@pytest.mark.long
@pytest.mark.parametrize("value", ["r.stdout", "r.stdout | to_datetime('%Y')"])
def test_a_recorded_call_does_not_hide_a_changed_read(pyplay, value):
    read = "{command: cat year, register: r, changed_when: false}"
    plan(pyplay, f"""{read}, {{command: touch out, when: "'2001' in {value} | text"}}""")
    pyplay.write({"year": "2002"})
    assert pyplay("apply", "x.plan").code == 6
