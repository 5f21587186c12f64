"""Roles as public playbooks use them. The expected values were observed in ansible-core."""

from __future__ import annotations

import re

import pytest

ROLE = {
    "roles/r/tasks/main.yml": '- {debug: , changed_when: true, notify: ["restart {{ i }}", topic, fixed]}\n',
    "roles/r/handlers/main.yml": """
        - {name: "restart {{ i }}", debug: {msg: "ran named-{{ i }}"}}
        - {listen: topic, debug: {msg: "ran unnamed-{{ i }}"}}
        - {name: constant, listen: topic, debug: {msg: "ran constant-{{ i }}"}}
        - {name: "for {{ i }}", listen: topic, debug: {msg: "ran listener-{{ i }}"}}
        - {name: fixed, debug: {msg: "ran fixed-{{ i }}"}}
    """,
}


BOTH = "named-a unnamed-a listener-a named-b unnamed-b constant-b listener-b fixed-b"


TWICE = {
    "roles: [{role: r, i: a}, {role: r, i: b}]": BOTH,
    "roles: [{role: r, vars: {i: a}}, {role: r, vars: {i: b}}]": BOTH,
    "roles: [{role: r, i: a}, {role: r, i: a}]": "unnamed-a named-a unnamed-a constant-a listener-a fixed-a",
    "tasks: [{import_role: {name: r}, vars: {i: a}}, {import_role: {name: r}, vars: {i: b}}]": BOTH,
    "tasks: [{include_role: {name: r}, vars: {i: a}}, {include_role: {name: r}, vars: {i: b}}]": BOTH,
    "tasks: [{include_role: {name: r}, loop: [a, b], loop_control: {loop_var: i}}]": BOTH,
    "roles: [{role: r, i: a}], tasks: [{include_role: {name: r}, vars: {i: b}}]": BOTH,
}


@pytest.mark.long
@pytest.mark.parametrize("command", ["site.yml", "apply site.yml --auto-approve"])
def test_a_role_that_is_used_twice_keeps_both_sets_of_handlers(pyplay, command) -> None:
    plays = "".join(f"- {{hosts: localhost, gather_facts: false, {body}}}\n" for body in TWICE)
    pyplay.write({**ROLE, "site.yml": plays})
    done = pyplay(*command.split())
    assert done.code == 0, done.out + done.err
    ran = [" ".join(re.findall(r'"msg": "ran ([\w-]+)"', play)) for play in done.out.split("PLAY [")[1:]]
    assert ran[-len(TWICE) :] == list(TWICE.values())


def test_a_linked_role_has_its_real_path(pyplay) -> None:
    pyplay.write({"real/r/tasks/main.yml": "- debug: {var: role_path}\n"})
    (pyplay.root / "roles").symlink_to("real")
    assert f'"{pyplay.root.resolve()}/real/r"' in pyplay.play("- include_role: {name: r}").out
