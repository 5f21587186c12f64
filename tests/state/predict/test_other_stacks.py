"""A plan and a drift report take into account what other playbooks have written to the same file."""

import json

import pytest

WORDS = "-i", "a,", "-c", "local"


def play(*tasks, **keywords):
    return json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks, **keywords}])


@pytest.mark.long
def test_a_diff_does_not_show_the_secrets_of_another_playbook(pyplay):
    d = pyplay.root
    names = "template", "line", "vaulted", "private", "plain"
    writes = [
        {"template": {"src": "t.j2", "dest": f"{d}/template"}},
        {"lineinfile": {"path": f"{d}/line", "line": "key={{ word }}", "create": True}},
        {"copy": {"src": "secrets.yml", "dest": f"{d}/vaulted"}},
        {"copy": {"content": "key={{ 'sesame' }}-two\n", "dest": f"{d}/private"}, "no_log": True},
        {"copy": {"content": "{{ 'visible' }}\n", "dest": f"{d}/plain"}},
    ]
    reads = [
        {"copy": {"src": f"{d}/template", "dest": f"{d}/copy", "remote_src": True}},
        {"copy": {"content": "new\n", "dest": f"{d}/line"}},
        *({"lineinfile": {"path": f"{d}/{name}", "line": "added"}} for name in names),
        {"command": "true", "register": "asked"},
        {"lineinfile": {"path": f"{d}/template", "line": "undecided"}, "when": "asked.rc == 0"},
    ]
    pyplay.write({"password": "pw", "secrets.yml": "word: sesame-one\n", "t.j2": "key={{ word }}\n"})
    pyplay.write({"one.yml": play(*writes, vars_files=["secrets.yml"]), "two.yml": play(*reads)})
    vault = "--vault-password-file", "password"
    assert pyplay("vault", "encrypt", *vault, "secrets.yml").code == 0
    assert pyplay("apply", *WORDS, *vault, "one.yml", "--auto-approve").code == 0
    planned = pyplay("plan", *WORDS, "two.yml", "--format", "markdown", "-o", "x.plan")
    assert "key=(hidden)" in planned.out
    assert "visible" in planned.out
    assert "sesame" not in planned.out + planned.err + pyplay("show", "x.plan", "--json").out


@pytest.mark.long
@pytest.mark.full
def test_two_playbooks_that_write_different_content(pyplay):
    def write(name, *contents):
        files = zip(("rival", "shared"), contents, strict=True)
        pyplay.write({name: play(*({"name": file, "copy": {"dest": file, "content": text}} for file, text in files))})

    write("one.yml", "one", "old")
    write("two.yml", "two", "old")
    pyplay("apply", *WORDS, "one.yml", "--auto-approve")
    assert pyplay("apply", *WORDS, "two.yml", "--auto-approve").err.count("one.yml writes with different content") == 1
    report = json.loads(pyplay("drift", *WORDS, "--json").out)["hosts"]["localhost"]
    assert (report["unchanged"], report["drifted"], report["not_probed"]) == (2, [], [])
    assert [each["reason"] for each in report["notes"]] == [
        "one.yml and two.yml last wrote different content to this file"
    ]
    write("one.yml", "one", "new")
    warnings = pyplay("plan", *WORDS, "one.yml").err
    assert ("'rival' overwrites" in warnings, "'shared'" in warnings) == (True, False)


@pytest.mark.long
@pytest.mark.full
def test_a_playbook_that_shares_a_file_shows_only_its_own_lines(pyplay):
    def line(text, **keywords):
        return {"lineinfile": {"path": f"{pyplay.root}/env", "line": text, "create": True, "mode": "0640"}, **keywords}

    pyplay.write({"one.yml": play(line("A={{ 'sesame' }}", no_log=True)), "two.yml": play(line("B=1"))})
    for name in ("one.yml", "two.yml"):
        assert pyplay("apply", *WORDS, name, "--auto-approve").code == 0
    pyplay.write({"one.yml": play(line("A={{ 'sesame' }}", no_log=True), line("C=1"))})
    planned = pyplay("plan", *WORDS, "one.yml", "--diff")
    assert "+C=1" in planned.out
    assert "sesame" not in planned.out
