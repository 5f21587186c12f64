"""A third party's filter or test is called once for each use, whatever shortcut the task takes."""

from __future__ import annotations

from collections import Counter

PLUGIN = """
def note(name, value=None):
    with open(%r, "a") as calls:
        print(name, file=calls)
    return name if value is None else value

class FilterModule:
    def filters(self):
        return {"note": note}

class TestModule:
    def tests(self):
        return {"noted": lambda name: note(name, True)}
"""
TASKS = """
- debug: {msg: "{{ 'before-lookup' | note }} {{ lookup('pipe', 'true') }}"}
- set_fact: {one: "{{ 'other-argument' | note }}", two: "{{ lookup('pipe', 'true') }}"}
- {debug: {msg: "{{ one_ }}{{ two_ }}"}, vars: {one_: "{{ 'variable' | note }}", two_: "{{ q('lines', 'true') }}"}}
- {command: "true", when: "'when' is noted"}
- {debug: {}, when: "'local-when' is noted"}
- {debug: {}, when: "'false-when' is not noted"}
- {command: "echo {{ item | note }}", loop: "{{ 'loop' | note(['a', 'b', 'c', 'd']) }}"}
- {command: "true", changed_when: "'changed' is noted", environment: {A: "{{ 'environment' | note }}"}}
- {assert: {that: value == 1}, vars: {value: "{{ 'assert' | note }}"}, ignore_errors: true}
- template: {src: page.j2, dest: "{{ playbook_dir }}/{{ 'dest' | note }}"}
- copy: {content: "{{ ['mapped'] | map('note') | join }}", dest: "{{ playbook_dir }}/copy"}
"""


def test_each_use_is_one_call(pyplay) -> None:
    plugin = PLUGIN % str(pyplay.root / "calls")
    page = "{{ 'file' | note }}{{ lookup('pipe', 'true') }}"
    pyplay.write({"filter_plugins/note.py": plugin, "test_plugins/note.py": plugin, "page.j2": page})
    done = pyplay.play(TASKS)
    assert done.code == 0, done
    calls = Counter((pyplay.root / "calls").read_text().split())
    assert (len(calls), calls) == (17, dict.fromkeys(calls, 1))
