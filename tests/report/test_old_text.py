"""The diff of a file with a secret shows of its old text only what is known to be safe."""

from __future__ import annotations

import pytest

from pyplay.language.templating.secrets import SecretTexts
from pyplay.remote.module_utils.no_log import MASK
from pyplay.report.old_text import HIDDEN, OldText, Writer, layout_of
from pyplay.report.secret_files import HOW_TO_REVEAL, SecretFiles


def known(*texts):
    secrets = SecretTexts()
    for text in texts:
        secrets.add(text)
    return secrets


def sides(before, after, writer, recorded=None):
    """`|` ends a line, and `?` is hidden. `*` and `&` are secrets, and `olden` was one in the `recorded` text."""
    table = str.maketrans({"|": "\n", "*": "sesame", "&": "barley"})
    text = (recorded or "").translate(table)
    layout = layout_of(text, known("olden", "sesame").spans(text)) if recorded else ""
    shown = OldText(before.translate(table), after.translate(table), known("sesame", "barley"), writer, layout).sides()
    return tuple(side.replace("\n", "|").replace(MASK, "*").replace(HIDDEN, "?") for side in shown)


@pytest.mark.parametrize(
    ("before", "after", "shown"),
    [
        pytest.param("port=80|pass=old|", "port=81|pass=*|", "port=?|pass=?|", id="a setting"),
        pytest.param("db://a:old@h", "db://b:*@h", "db://?", id="with another change before it"),
        pytest.param("db://a:*@one", "db://a:*@two", "db://a:*@?", id="the secret stays"),
        pytest.param("b=*-old", "b=*", "b=?", id="the new secret is a part of the old one"),
        pytest.param("BEGIN|  old||key|END", "BEGIN|*|END", "BEGIN|  ?||?|END", id="several lines"),
        pytest.param("pass=old", "password=*", "?", id="a renamed setting"),
        pytest.param("#old", "# text|*", "?", id="punctuation alone"),
        pytest.param("a=*|b=&", "a=&|b=*", "a=?|b=?", id="both secrets are known"),
        pytest.param("*|&", "&|*", "?|?", id="only the order changes"),
    ],
)
def test_what_a_whole_new_file_shows_in_clear_is_safe(before, after, shown):
    assert sides(before, after, Writer("template")) == (shown, after.replace("&", "*"))


@pytest.mark.parametrize(
    ("before", "after", "shown"),
    [
        pytest.param("a=1|u=x:olden@h|k=*.", "a=2|u=x:*@i|k=*!", "a=1|u=x:?@h|k=*.", id="as recorded"),
        pytest.param("a=1|u=x:olden@h|k=*.", "", "a=1|u=x:?@h|k=*.", id="deleted"),
        pytest.param("a=1|u=x:olden@h|k=*.", "a=*", "a=?|u=x:?@h|k=*.", id="a plain value becomes secret"),
        pytest.param("a=olden|u=x:olden@h|k=*.", "a=2", "a=?|?|?", id="edited since"),
        pytest.param("olden", "a=2", "?", id="shorter"),
    ],
)
def test_a_layout_proves_only_the_text_that_it_was_made_of(before, after, shown):
    assert sides(before, after, Writer("copy"), "a=1|u=x:olden@h|k=*.")[0] == shown


@pytest.mark.parametrize(
    ("writer", "old", "new"),
    [
        (Writer("lineinfile"), "u=word@?", "u=word@two"),
        (Writer("lineinfile", {"backrefs": True, "regexp": "(u=.*@)"}), "u=?", "u=(also hidden)@two"),
        (Writer("replace", {"regexp": "one"}), "?", "(also hidden)@two"),
        (Writer("copy", {"remote_src": True}), "?", "(also hidden)"),
        (Writer(), "?", "(also hidden)"),
    ],
)
def test_text_that_a_task_only_passes_on_is_old_text(writer, old, new):
    context = "(line 1 is hidden)|"
    assert sides("k=old|u=word@one", "k=old|u=word@two", writer) == (context + old, context + new)


@pytest.mark.parametrize(
    ("diff", "shown"),
    [
        ({"before": "a=1", "after": f"#{MASK}"}, {}),
        ({"before": "old", "src_larger": 9}, {"before": HIDDEN}),
        ({"before": {"a": 1, "k": ["old"]}, "after": {"a": 2, "k": ["sesame"]}}, {"before": {"a": 1, "k": HIDDEN}}),
        ({"prepared": "--- a\n-k old\n+k sesame"}, {"prepared": f"--- a\n-k {HIDDEN}\n+k {MASK}"}),
    ],
)
def test_other_shapes_of_diffs(diff, shown):
    assert SecretFiles(known("sesame")).shown(diff, Writer("copy")) == diff | shown


@pytest.mark.long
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
    assert (text.count(" (line 2 is hidden)"), text.count(f"-KEY={HIDDEN}"), text.count("+PORT=2")) == (2, 1, 1), text
    assert "sesame" not in text + pyplay("show", "x.plan", "--json").out
    applied = pyplay("apply", "x.plan", "--diff").out
    assert f"-KEY={HIDDEN}" in applied, applied
    assert "sesame" not in applied + pyplay("runs", "show", "--diff").out


def write(pyplay, *tasks):
    play = f"- {{hosts: localhost, gather_facts: false, tasks: [{', '.join(tasks)}]}}"
    pyplay.write({"site.yml": play, "env": "PORT=1\nKEY=sesame-old\n"})


ROTATE = "lineinfile: {path: env, regexp: ^KEY=, line: 'KEY={{ word | register_secret }}'}"


@pytest.mark.long
@pytest.mark.parametrize("reporter", ["default", "json"])
def test_a_plain_run_hides_it_in_a_loop(pyplay, reporter):
    write(pyplay, f"{{{ROTATE}, loop: [1]}}")
    text = pyplay("site.yml", "--diff", "-vvv", "-e", "word=sesame-new", ANSIBLE_STDOUT_CALLBACK=reporter).out
    assert (HIDDEN in text, "sesame-old" in text) == (True, False), text


@pytest.mark.long
def test_a_host_that_stops_shows_neither_value(pyplay):
    write(pyplay, ROTATE)
    pyplay("plan", "site.yml", "-e", "word=sesame-new", "-o", "x.plan")
    pyplay.write({"env": "PORT=3\nKEY=sesame-by-hand\n"})
    done = pyplay("apply", "x.plan")
    assert (done.code, "+KEY=(also hidden)" in done.out + done.err, "sesame" in done.out + done.err) == (
        6,
        True,
        False,
    ), done


@pytest.mark.long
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
    assert (text.count("-PORT=1"), text.count(f"-B={HIDDEN}")) == (2, 2), text


@pytest.mark.long
@pytest.mark.full
def test_an_apply_without_changes_records_that_a_value_has_become_secret(pyplay):
    write(pyplay, "template: {src: env.j2, dest: ./new}")
    for marks in (("", ""), ("| register_secret", ""), ("| register_secret",) * 2):
        pyplay.write({"env.j2": f"PORT=1\nA={{{{ 'sesame-a' {marks[0]} }}}}\nB={{{{ 'sesame-b' {marks[1]} }}}}\n"})
        assert pyplay("apply", "site.yml", "--auto-approve").code == 0
    pyplay.write({"env.j2": "PORT=2\n"})
    text = pyplay("plan", "site.yml").out
    assert ("-PORT=1" in text, "sesame" in text) == (True, False), text


@pytest.mark.long
@pytest.mark.full
def test_the_old_value_of_a_secret_attribute_is_hidden(pyplay):
    link = 'file: {{path: link, state: link, force: true, follow: false, src: "{}"}}'.format
    (pyplay.root / "link").symlink_to("sesame-old")
    for target in ("{{ word | register_secret }}", "plain"):
        write(pyplay, link(target))
        words = "site.yml", "-e", "word=sesame-new"
        assert f"target: {HIDDEN} -> " in pyplay("plan", *words, "-o", "x.plan").out
        assert "sesame" not in pyplay("show", "x.plan", "--json").out + pyplay(*words, "--check", "--diff").out
        done = pyplay("apply", *words, "--auto-approve", "--diff")
        assert (done.code, "sesame" in done.out + done.err) == (0, False), done.out


@pytest.mark.parametrize("value", ["secret", "'x' * 60 ~ secret"])
def test_a_message_that_cuts_a_value_shows_no_start_of_a_secret(pyplay, value):
    write(
        pyplay,
        'set_fact: {secret: "{{ word | register_secret }}"}',
        f'debug: {{msg: "{{{{ ({value}) | from_json }}}}"}}',
    )
    done = pyplay("site.yml", "-e", "word=sesame" + "0123456789" * 9)
    assert (done.code, f"{MASK}…" in done.out + done.err, "sesame" in done.out + done.err) == (2, True, False), done


@pytest.mark.long
def test_a_registered_diff_is_not_shown_by_a_later_task(pyplay):
    write(pyplay, f"{{{ROTATE}, register: edit}}", "debug: {var: edit}")
    done = pyplay("site.yml", "--diff", "-e", "word=sesame-new")
    assert ('"before_header"' in done.out, "sesame" in done.out, done.err.count(HOW_TO_REVEAL)) == (True, False, 1)


@pytest.mark.long
def test_a_plain_run_hides_the_line_of_an_earlier_task_with_no_log(pyplay):
    write(pyplay, "{lineinfile: {path: env, line: A=sesame}, no_log: true}", "lineinfile: {path: env, line: B=2}")
    text = pyplay("site.yml", "--diff").out
    assert ("+B=2" in text, "sesame" in text) == (True, False), text


@pytest.mark.long
def test_any_file_counts_if_the_ledger_cannot_be_read(pyplay):
    write(pyplay, "copy: {dest: ./env, content: PORT=2}")
    done = pyplay("site.yml", "--check", "--diff", PYPLAY_LEDGER_URL="other://place")
    assert ("+PORT=2" in done.out, "sesame" in done.out, "cannot be read" in done.err) == (True, False, True), done


@pytest.mark.long
@pytest.mark.full
def test_revealed_text_is_not_stored(pyplay):
    write(pyplay, ROTATE)
    words = "site.yml", "-e", "word=sesame-new"
    assert pyplay("plan", *words).out.count(HOW_TO_REVEAL) == 1
    assert "cannot be saved" in pyplay("plan", *words, "-o", "x.plan", PYPLAY_DIFF_REVEAL="1").err
    for command in (("plan", *words), (*words, "--diff")):
        text = pyplay(*command, PYPLAY_DIFF_REVEAL="1").out
        assert ("-KEY=sesame-old" in text, "sesame-new" in text) == (True, False), text
    assert "sesame" not in pyplay("runs", "show", "--diff").out


@pytest.mark.long
def test_no_diff_leaves_out_a_secret_that_nothing_tells_of(pyplay):
    write(pyplay, "copy: {dest: ./env, content: PORT=2}")
    for words in (("plan", "site.yml", "-o", "x.plan", "--format", "markdown"), ("show", "x.plan", "--json")):
        text = pyplay(*words, "--no-diff").out
        assert ("/env" in text, "PORT" in text, "sesame" in text) == (True, False, False), text
    assert "-KEY=sesame-old" in pyplay("show", "x.plan").out


def test_a_secret_that_a_task_reads_from_the_file_and_writes_back_stays_hidden():
    assert sides("a=1|pass=olden", "pass: olden|a: 1", Writer("copy"), "a=1|pass=olden") == (
        "a=1|pass=*",
        "pass: *|a: 1",
    )
