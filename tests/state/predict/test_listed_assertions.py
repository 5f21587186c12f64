"""`assert` with conditions that templates make from values that a plan does not know."""

import pytest


@pytest.mark.long
def test_they_are_left_to_the_apply(pyplay):
    site = """
    - hosts: all
      gather_facts: false
      tasks:
        - {command: echo 1, register: r}
        - assert: {that: "{{ [r.rc == 0] }}"}
        - assert: {that: ["'{{ r.stdout }}' == '1'"]}
        - {assert: {that: "{{ [nope] }}"}, ignore_errors: true}
    """
    pyplay.write({"site.yml": site})
    done = pyplay("apply", "--auto-approve", "-v", "-i", "a,", "-c", "local", "site.yml")
    assert (done.code, done.out.count("All assertions passed")) == (0, 2), done.out + done.err
    assert "'nope' is undefined" in done.out
