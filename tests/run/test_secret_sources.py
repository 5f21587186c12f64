"""Whatever ansible-core 2.22 masks is masked in the output and the history, although tasks get the real value."""

import pytest

SECRET = "walnut-4417"
MODULE = "from ansible.module_utils.basic import AnsibleModule\nAnsibleModule({'token': {'no_log': True}}).exit_json()"
SOURCES = {
    "the password lookup": "set_fact: {x: \"{{ lookup('password', 'stored') }}\"}",
    "the text of the vault filter": "set_fact: {x: \"{{ word | vault('other-phrase') }}\"}",
    "the password of the vault filter": "set_fact: {x: \"{{ 'other-text' | vault(word) }}\"}",
    "a third-party no_log option": "login: {token: '{{ word }}'}",
    "a built-in no_log option": "{get_url: {url: 'file:///dev/null', dest: got, password: '{{ word }}'}}",
    "a login password": "{debug: {var: ansible_password}, vars: {ansible_password: '{{ word }}'}}",
    "a become password": "{ping: , become: true, become_exe: 'false', become_user: other, ignore_errors: true,"
    " vars: {ansible_become_password: '{{ word }}'}}",
}


@pytest.mark.long
@pytest.mark.parametrize("task", SOURCES.values(), ids=SOURCES)
def test_a_secret_is_masked_in_later_tasks(pyplay, task):
    pyplay.write({"stored": SECRET, "library/login.py": MODULE})
    done = pyplay.play(f"- {task}\n- shell: echo said {{{{ word }}}} | tee said; false", "-v", "-e", f"word={SECRET}")
    assert "said ********" in done.out
    assert SECRET not in done.out + done.err + pyplay("runs", "show", "last").out
    assert (pyplay.root / "said").read_text() == f"said {SECRET}\n"


def test_only_private_answers_are_masked(pyplay):
    prompts = f"[{{name: a, default: {SECRET}}}, {{name: b, default: shown, private: false}}]"
    tasks = "[debug: {msg: '{{ a }}/{{ b }}'}]"
    pyplay.write({"site.yml": f"- {{hosts: localhost, gather_facts: false, vars_prompt: {prompts}, tasks: {tasks}}}"})
    assert '"********/shown"' in pyplay("site.yml").out


@pytest.mark.long
def test_a_password_in_a_url_is_masked_in_failures(pyplay):
    url = f"http://ci:{SECRET}@127.0.0.1:1/a.tgz"
    done = pyplay.play(
        f"""
        - ignore_errors: true
          block:
            - uri: {{url: '{url}', use_proxy: false}}
            - unarchive: {{src: '{url}', dest: ., remote_src: true}}
            - command: false {url}
            - raw: echo {url}; false
            - {{get_url: {{url: '{url}', dest: got, use_proxy: false}}, register: got}}
        - assert: {{that: "got.url == 'http://****:****@127.0.0.1:1/a.tgz'"}}
        """,
        "-v",
    )
    assert (done.code, "ignored=5" in done.out, SECRET in done.out + done.err) == (0, True, False)
