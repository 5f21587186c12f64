"""A diff does not show the secret that a new one replaces."""

from __future__ import annotations

import pytest

from pyplay.planning.render.former_secrets import FORMER, FormerSecrets
from pyplay.remote.module_utils.no_log import MASK


@pytest.mark.parametrize(
    ("before", "after", "shown"),
    [
        pytest.param("port=1|pass=old|", "port=2|pass=*|", "port=1|pass=?|", id="a setting"),
        pytest.param("db://a:old@h", "db://b:*@h", "db://?", id="with another change before it"),
        pytest.param("db://a:*@one", "db://a:*@two", "db://a:*@one", id="the secret stays"),
        pytest.param("a=1|b=old*x", "b=*", "a=1|b=?", id="another secret is a part of the old one"),
        pytest.param("BEGIN|old|key|END", "BEGIN|*|END", "BEGIN|?|?|END", id="several lines"),
        pytest.param("a=1|*", "*", "a=1|*", id="an unchanged secret hides nothing"),
        pytest.param("a=1|pass=old|b=1", "a=1|password=*|b=2", "a=1|pass?|b=1", id="a renamed setting"),
    ],
)
def test_a_former_secret_is_masked_in_the_diff(before: str, after: str, shown: str) -> None:
    table = str.maketrans({"|": "\n", "*": MASK, "?": FORMER})
    diff = {"before": before.translate(table), "after": after.translate(table)}
    assert FormerSecrets([diff]).hidden_in(diff)["before"] == shown.translate(table)


def test_a_former_secret_is_not_the_context_of_another_tasks_diff(pyplay):
    playbook = """
        - hosts: localhost
          gather_facts: false
          tasks:
            - lineinfile: {path: "{{ playbook_dir }}/env", regexp: ^PORT=, line: PORT=2}
            - lineinfile: {path: "{{ playbook_dir }}/env", regexp: ^KEY=, line: "KEY={{ word | register_secret }}"}
            - blockinfile: {path: "{{ playbook_dir }}/env", block: more}
    """
    pyplay.write({"site.yml": playbook, "env": "PORT=1\nKEY=sesame-old\n"})
    text = pyplay("plan", "site.yml", "-e", "word=sesame-new", "-o", "x.plan").out
    assert (text.count(f" KEY={FORMER}"), text.count(f"-KEY={FORMER}"), text.count("-PORT=1")) == (2, 1, 1), text
    assert "sesame" not in text + pyplay("show", "x.plan", "--json").out
