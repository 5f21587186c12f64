"""A diff does not show the secret that a new one replaces."""

from __future__ import annotations

import pytest

from pyplay.remote.module_utils.no_log import MASK
from pyplay.report.former_secrets import FORMER, HAD_SECRET, POSSIBLE, FormerSecrets


def mask(text):
    return text.replace("sesame", MASK)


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
        pytest.param("key=old|key.id=1", "key=old|key.id=1|key=*", "key=?|key.id=1", id="the old line stays"),
    ],
)
def test_a_former_secret_is_masked_in_the_diff(before: str, after: str, shown: str) -> None:
    table = str.maketrans({"|": "\n", "*": MASK, "?": FORMER})
    diff = {"before": before.translate(table), "after": after.translate(table)}
    former = FormerSecrets()
    former.learn([{side: text.replace(MASK, "sesame") for side, text in diff.items()}], mask)
    assert former.hidden_in(diff)["before"] == shown.translate(table)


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
    applied = pyplay("apply", "x.plan", "--diff").out
    assert (f" KEY={FORMER}" in applied, f"-KEY={FORMER}" in applied) == (True, True), applied
    assert "sesame" not in applied + pyplay("runs", "show", "--diff").out


def test_a_row_of_asterisks_is_no_secret():
    former, diff = FormerSecrets(), {"before": f"a=1\nkey={MASK}", "after": f"#{MASK}\nkey={MASK}"}
    former.learn([{"before": "a=1\nkey=sesame", "after": f"#{MASK}\nkey=sesame"}], mask)
    assert former.hidden_in(diff) == diff


def write(pyplay, *tasks):
    play = f"- {{hosts: localhost, gather_facts: false, tasks: [{', '.join(tasks)}]}}"
    pyplay.write({"site.yml": play, "env": "PORT=1\nKEY=sesame-old\n"})


ROTATE = "lineinfile: {path: env, regexp: ^KEY=, line: 'KEY={{ word | register_secret }}'}"


@pytest.mark.parametrize("reporter", ["default", "json"])
def test_a_plain_run_hides_it_in_a_loop(pyplay, reporter):
    write(pyplay, f"{{{ROTATE}, loop: [1]}}")
    text = pyplay("site.yml", "--diff", "-vvv", "-e", "word=sesame-new", ANSIBLE_STDOUT_CALLBACK=reporter).out
    assert (FORMER in text, "sesame-old" in text) == (True, False), text


def test_a_host_that_stops_shows_neither_value(pyplay):
    write(pyplay, ROTATE)
    pyplay("plan", "site.yml", "-e", "word=sesame-new", "-o", "x.plan")
    pyplay.write({"env": "PORT=3\nKEY=sesame-by-hand\n"})
    done = pyplay("apply", "x.plan")
    assert (done.code, "+PORT=3" in done.out + done.err, "sesame" in done.out + done.err) == (6, True, False), done


def test_the_line_of_a_task_with_no_log_is_not_another_tasks_context(pyplay):
    secret = "{lineinfile: {path: env, regexp: ^KEY=, line: KEY=sesame-new}, no_log: true}"
    write(pyplay, secret, "lineinfile: {path: env, regexp: ^PORT=, line: PORT=2}")
    text = pyplay("apply", "site.yml", "--auto-approve", "--diff").out
    assert (text.count("+PORT=2"), text.count("(line 2 is hidden)"), "sesame" in text) == (2, 2, False), text


@pytest.mark.long
def test_a_deleted_secret_is_hidden_if_the_ledger_knows_that_the_file_had_one(pyplay):
    write(pyplay, "template: {src: env.j2, dest: ./new}")
    pyplay.write({"env.j2": "PORT=1\nA={{ 'sesame-one' | register_secret }}\nB={{ 'sesame-two' | register_secret }}\n"})
    assert pyplay("apply", "site.yml", "--auto-approve").code == 0
    pyplay.write({"env.j2": "PORT=2\nA={{ 'sesame-one' | register_secret }}\n"})
    text = pyplay("plan", "site.yml", "-o", "x.plan").out + pyplay("apply", "x.plan", "--diff").out
    assert "sesame" not in text
    assert (text.count("-PORT=1"), text.count(f"-{POSSIBLE}")) == (2, 2), text


@pytest.mark.parametrize(
    ("before", "after", "shown"),
    [
        pytest.param("export A=old|export B=1|k=*", "export B=2|k=*", "?|export B=1|k=*", id="deleted"),
        pytest.param("a=old|k=*", "a=''|k=*", "a=?|k=*", id="emptied"),
        pytest.param("k=old|k=*", "k=*", "?|k=*", id="one of two"),
        pytest.param("stays|k old", "stays|k $KEY", "stays|k ?", id="the last secret"),
        pytest.param("old|k=*", "word|k=*", "?|k=*", id="no key"),
    ],
)
def test_the_lines_that_a_file_with_a_secret_loses(before, after, shown):
    table = str.maketrans({"|": "\n", "*": "sesame", "?": POSSIBLE})
    diff, former = {"before": before.translate(table), "after": after.translate(table)}, FormerSecrets()
    former.learn([{**diff, HAD_SECRET: True}], mask)
    assert former.hidden_in({side: mask(text) for side, text in diff.items()})["before"] == mask(shown.translate(table))
