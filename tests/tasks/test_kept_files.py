"""With `keep_remote_files`, the command that -vvv prints repeats a call, and no secret stays on the host."""

import json
import re
import subprocess

import pytest

LIBRARY = {
    "library/theirs.py": """\
        import os
        from ansible.module_utils.basic import AnsibleModule
        module = AnsibleModule({"word": {}, "key": {"no_log": True}})
        assert module.params["word"] != "crash"
        module.exit_json(answer=module.params["word"] + os.environ.get("END", ""))
        """,
    "library/broken.py": "from ansible.module_utils.basic import AnsibleModule\nimport missing\n",
    "library/pairs": '#!/bin/sh\n. "$1"\necho "{\\"answer\\": \\"$word\\"}"\n',
}


def run_keeping(pyplay, tasks, *words):
    pyplay.write(LIBRARY)
    done = pyplay.play(tasks, "-vvv", *words, ANSIBLE_KEEP_REMOTE_FILES="1", ANSIBLE_REMOTE_TMP=f"{pyplay.root}/k t")
    assert done.code == 0, done
    return re.findall(r"by hand, as the task's user: (.*)", done.err)


def by_hand(command):
    return json.loads(subprocess.check_output(["sh", "-c", command]))


@pytest.mark.long
def test_the_printed_commands_repeat_the_calls(pyplay):
    commands = run_keeping(
        pyplay,
        """
        - {ping: {data: "{{ item }}"}, loop: [a, b, c]}
        - {theirs: {word: it}, environment: {END: "'s"}}
        - pairs: word=so
        - copy: {src: library/pairs, dest: "{{ playbook_dir }}/copy"}
        """,
    )
    (pyplay.root / "copy").unlink()
    *results, copied = map(by_hand, commands)
    assert [result.get("ping") or result["answer"] for result in results] == ["a", "b", "c", "it's", "so"]
    assert copied["changed"]
    assert (pyplay.root / "copy").read_text() == LIBRARY["library/pairs"]
    assert {path.stat().st_mode & 0o77 for path in (pyplay.root / "k t").rglob("*")} == {0}


@pytest.mark.long
def test_secret_input_is_not_kept(pyplay):
    pyplay.write({"password": "p", "vault.yml": "hidden: vaulted-canary\n", "text.j2": "is {{ hidden }}"})
    assert pyplay("vault", "encrypt", "--vault-password-file=password", "vault.yml").code == 0
    commands = run_keeping(
        pyplay,
        """
        - {ping: {data: canary}, no_log: true}
        - {user: {name: nobody, password: c}, check_mode: true, ignore_errors: true}
        - theirs: {word: a, key: canary-1}
        - {theirs: {word: crash, key: canary-2}, ignore_errors: true}
        - pairs: word={{ hidden }}
        - {ping: {}, environment: {A: "{{ hidden }}"}}
        - template: {src: text.j2, dest: "{{ playbook_dir }}/text"}
        - template: {src: text.j2, dest: "{{ playbook_dir }}/text", output_encoding: utf-16}
        - {broken: {passphrase: canary-3}, ignore_errors: true}
        """,
        *("-e@vault.yml", "--vault-password-file=password"),
    )
    kept = [path.name for path in (pyplay.root / "k t").rglob("*") if path.is_file()]
    assert len(kept) == len(commands) == 9
    assert set(kept) == {"ping.pyz", "user.pyz", "theirs.pyz", "pairs", "copy.pyz", "broken.pyz"}


def test_nothing_is_kept_without_the_setting(pyplay):
    assert pyplay.play("- ping:", "-vvv").code == 0
    assert not list(pyplay.root.rglob("*.pyz"))
