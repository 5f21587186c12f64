"""Masking changes what people see, and never what tasks or programs get."""

from __future__ import annotations

import pytest

MODULES = {
    "library/theirs.py": """#!/usr/bin/python
from ansible.module_utils.basic import AnsibleModule
module = AnsibleModule({"password": {"no_log": True}})
module.exit_json(whole=module.params["password"], dsn="password=" + module.params["password"])
""",
    "library/ours.py": """#!/usr/bin/python
from pyplay.remote.module_utils.module import main
OPTIONS = {"options": {"password": {"type": "str", "no_log": True}}}
def run(module):
    return {"whole": module.args["password"], "dsn": "password=" + module.args["password"]}
if __name__ == "__main__":
    main(run, OPTIONS)
""",
}
STATS = """
from ansible.plugins.callback import CallbackBase
class CallbackModule(CallbackBase):
    CALLBACK_VERSION, CALLBACK_TYPE, CALLBACK_NAME = 2.0, "aggregate", "keep"
    def v2_playbook_on_stats(self, stats):
        with open("artifacts", "w") as file:
            file.write(stats.custom["_run"]["token"])
        self._display.display(str(stats.custom))
"""
STORE = """
from ansible.plugins.lookup import LookupBase
class LookupModule(LookupBase):
    def run(self, terms, variables=None):
        return [{"value": terms[0][::-1]}]
"""


@pytest.mark.long
@pytest.mark.parametrize("module", ["theirs", "ours"])
@pytest.mark.parametrize(
    ("password", "keywords"),
    [("walnut-pear", ""), ("zq", ""), pytest.param("walnut-pear", "async: 30, poll: 1", marks=pytest.mark.long)],
)
def test_a_no_log_value_is_whole_in_variables_and_masked_in_output(pyplay, module, password, keywords) -> None:
    pyplay.write(MODULES)
    tasks = f"""
- {{{module}: {{password: "{{{{ lookup('env', 'WORD') }}}}"}}, register: made, {keywords}}}
- copy: {{dest: out, content: "{{{{ made.whole }}}} {{{{ made.dsn }}}}"}}
- debug: {{var: made}}
"""
    done = pyplay.play(tasks, "-v", WORD=password)
    assert (pyplay.root / "out").read_text() == f"{password} password={password}"
    assert (f'{password}"' in done.out + done.err, '"whole": "********"' in done.out) == (False, True)


def test_a_callback_gets_the_real_values_of_set_stats(pyplay) -> None:
    pyplay.write({"callback_plugins/keep.py": STATS})
    tasks = """- set_stats: {data: {token: "{{ 'walnut-pear' | register_secret | upper }}"}}"""
    done = pyplay.play(tasks, ANSIBLE_SHOW_CUSTOM_STATS="1")
    assert ((pyplay.root / "artifacts").read_text(), "WALNUT" in done.out) == ("WALNUT-PEAR", False)


@pytest.mark.long
def test_a_plan_masks_what_a_secret_store_returns(pyplay) -> None:
    content = "value={{ lookup('hashi_vault', 'tunlaw').value }} {{ lookup('dns', 'sserdda').value }}"
    site = f'- {{hosts: localhost, gather_facts: false, tasks: [copy: {{dest: out, content: "{content}"}}]}}'
    pyplay.write({"lookup_plugins/hashi_vault.py": STORE, "lookup_plugins/dns.py": STORE, "site.yml": site})
    for words in (
        "plan site.yml --output saved",
        "show saved --json",
        "show saved --format markdown",
        "apply saved --diff",
    ):
        done = pyplay(*words.split())
        assert ("value=******** address" in done.out, "walnut" in done.out + done.err) == (True, False), done
    assert (pyplay.root / "out").read_text() == "value=walnut address"


@pytest.mark.long
def test_ansible_inventory_writes_vault_values_to_a_file_but_does_not_print_them(pyplay):
    pyplay.write({"hosts": "web", "group_vars/all.yml": "word: sesame", "pw": "pw"})
    pyplay.environ["ANSIBLE_VAULT_PASSWORD_FILE"] = "pw"
    assert pyplay("vault", "encrypt", "group_vars/all.yml").code == 0
    export = "ansible-inventory", "-i", "hosts", "--list"
    assert '"word": "********"' in pyplay.called(*export).out
    assert pyplay.called(*export, "--output", "export").code == 0
    assert '"word": "sesame"' in (pyplay.root / "export").read_text()
