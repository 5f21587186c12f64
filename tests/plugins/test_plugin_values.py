"""What plugins get: variables that are dicts, values that can be dumped, and the run's own names."""

import json
import re

import pytest

from pyplay.base.source.vault import VaultSecret, encrypt
from pyplay.language.templating.vault_values import DecryptedText
from pyplay.plugins.api.ansible.utils.vars import transform_to_native_types

TOOLS = "collections/ansible_collections/acme/tools"
HANDLE = """
    import copy, json, pickle, yaml

    def handled(value, *path):
        "What is at `path` after each way to copy or serialize `value`."
        ways = (copy.copy, copy.deepcopy, dict, lambda v: v.copy(), lambda v: pickle.loads(pickle.dumps(v)),
                lambda v: json.loads(json.dumps(v)), lambda v: yaml.safe_load(yaml.safe_dump(v)),
                lambda v: yaml.safe_load(yaml.dump(v)))
        found = set()
        for way in ways:
            member = way(value)
            for key in path:
                member = member[key]
            found.add(str(member))
        return sorted(found)
"""


def messages(done):
    assert done.code == 0, done.out + done.err
    return [json.loads(text) for text in re.findall(r'^    "msg": (.*)$', done.out, re.MULTILINE)]


@pytest.mark.long
@pytest.mark.full
def test_variables_are_dicts_for_every_kind_of_plugin(pyplay):
    pyplay.write(
        {
            "hosts": "one port='{{ base + 1 }}' base=80\n",
            "module_utils/handle.py": HANDLE,
            "filter_plugins/f.py": """
                import jinja2
                from ansible.module_utils.handle import handled
                in_context = jinja2.pass_context(lambda context, name: handled(context[name], "one", "port"))
                class FilterModule:
                    def filters(self):
                        return {"handled": handled, "in_context": in_context, "nested": lambda v: handled(v[0], "port")}
                """,
            "lookup_plugins/look.py": """
                from ansible.errors import AnsibleUndefinedVariable
                from ansible.module_utils.handle import handled
                from ansible.plugins.lookup import LookupBase
                from ansible.template import trust_as_template as trust
                class LookupModule(LookupBase):
                    def run(self, terms, variables=None):
                        hosts, mine = variables["hostvars"], variables.copy()
                        mine["item"] = 2
                        templar = self._templar.copy_with_new_env(available_variables=mine)
                        other = self._templar.copy_with_new_env(available_variables=hosts.raw_get("one"))
                        try:
                            self._templar.template(trust("{{ item }}"))
                        except AnsibleUndefinedVariable:
                            return [*handled(variables, "own"), templar.template(trust("{{ own * item }}")),
                                    templar.evaluate_conditional(trust("item == 2")), "localhost" in hosts,
                                    other.template(hosts.raw_get("one")["port"]), hosts["one"]["port"]]
                """,
            "action_plugins/act.py": """
                from ansible.module_utils.handle import handled
                from ansible.plugins.action import ActionBase
                class ActionModule(ActionBase):
                    def run(self, tmp=None, task_vars=None):
                        return {"found": handled(task_vars, "hostvars", "one", "port")}
                """,
        }
    )
    tasks = """
        - debug: {msg: "{{ hostvars | handled('one', 'port') }} {{ [hostvars.one] | nested }} {{ 'hostvars' | in_context }}"}
        - debug: {msg: "{{ query('look') | join(' ') }}"}
          vars: {own: "{{ 3 }}"}
        - {act: , register: acted}
        - debug: {msg: "{{ acted.found[0] }}"}
        """
    found = messages(pyplay.play(tasks, "-i", "hosts"))
    assert found == ["['81'] ['81'] ['81']", "{{ 3 }} 6 True True 81 81", "81"]


@pytest.mark.parametrize(("redact", "text"), [(True, "<redacted>"), (False, "opensesame")])
def test_a_decrypted_value_becomes_a_native_string(redact, text):
    (native,) = transform_to_native_types([DecryptedText("opensesame", None)], redact=redact)
    assert (native, type(native)) == (text, str)


def test_redirects_and_loaders_resolve_names_as_tasks_do(pyplay):
    pyplay.write(
        {
            f"{TOOLS}/meta/runtime.yml": """
                plugin_routing:
                  filter: {joined: {redirect: ansible.builtin.path_join}, loud: {redirect: ansible.builtin.upper}}
                  test: {like: {redirect: ansible.builtin.match}}
                  action: {say: {redirect: ansible.builtin.debug}}
                  lookup: {each: {redirect: ansible.builtin.items}}
                  modules: {old: {redirect: acme.tools.new}, pong: {redirect: ansible.builtin.ping}}
                """,
            f"{TOOLS}/plugins/modules/new.py": "",
            f"{TOOLS}/plugins/modules/package.py": "",
            "filter_plugins/f.py": """
                from ansible.plugins.loader import filter_loader, module_loader
                def resolved(name, **options):
                    return str(module_loader.find_plugin_with_context(name, **options).resolved_fqcn)
                class FilterModule:
                    def filters(self):
                        return {"resolved": resolved, "through": lambda v, name: filter_loader.get(name).j2_function(v)}
                """,
        }
    )
    tasks = """
        - debug: {msg: "{{ ['a', 'b'] | acme.tools.joined | acme.tools.loud }} {{ 'abc' is acme.tools.like('a.c') }}"}
        - debug: {msg: "{{ query('acme.tools.each', [1, 2]) }} {{ 'x' | through('acme.tools.loud') }}"}
        - debug: {msg: "{{ ['acme.tools.old', 'acme.tools.pong', 'package', 'sysctl', 'nope'] | map('resolved') | join(' ') }}"}
        - acme.tools.say: {msg: "{{ 'package' | resolved(collection_list=['acme.tools']) }}"}
        """
    assert messages(pyplay.play(tasks)) == [
        "A/B True",
        "[1, 2] X",
        "acme.tools.new ansible.builtin.ping ansible.builtin.package ansible.posix.sysctl None",
        "acme.tools.package",
    ]


def test_an_action_may_decline_check_mode_and_import_the_dumper_of_2_19(pyplay):
    plugin = """
        import yaml
        from ansible._internal._yaml._dumper import AnsibleDumper
        from ansible.errors import AnsibleActionNoCheckMode
        from ansible.plugins.action import ActionBase
        class ActionModule(ActionBase):
            def run(self, tmp=None, task_vars=None):
                raise AnsibleActionNoCheckMode(yaml.dump(self._task.args, Dumper=AnsibleDumper).strip())
        """
    pyplay.write({"action_plugins/announce.py": plugin})
    tasks = "- {announce: {a: b}, register: r}\n- debug: {msg: '{{ r.msg }} {{ r is skipped }} {{ r is changed }}'}"
    assert messages(pyplay.play(tasks, "--check")) == ["a: b False False"]


def test_secret_options_and_secrets_from_other_processes_are_masked(pyplay):
    pyplay.write(
        {
            "lookup_plugins/ask.py": """
                DOCUMENTATION = "options: {token: {secret: true}}"
                from ansible.plugins.lookup import LookupBase
                class LookupModule(LookupBase):
                    def run(self, terms, variables=None, **options):
                        self.set_options(direct=options)
                        return []
                """,
            "vars_plugins/keys.py": """
                from ansible.module_utils.secrets import register_secret
                from ansible.plugins.vars import BaseVarsPlugin
                class VarsModule(BaseVarsPlugin):
                    def get_vars(self, loader, path, entities):
                        return {"key": register_secret("from-vars-plugin")}
                """,
        }
    )
    done = pyplay.play(
        "- debug: {msg: \"{{ query('ask', token=token) }} {{ token }} {{ key }}\"}", "-e", "token=from-option"
    )
    assert messages(done) == ["[] ******** ********"]


@pytest.mark.long
def test_ansibles_dumpers_keep_vault_values_encrypted(pyplay):
    sealed = encrypt(b"sesame", VaultSecret("default", b"pw"))
    lookup = """
        import json, yaml
        from ansible.parsing.ajson import AnsibleJSONEncoder
        from ansible.parsing.yaml.dumper import AnsibleDumper
        from ansible.plugins.lookup import LookupBase
        class LookupModule(LookupBase):
            def run(self, terms, variables=None):
                value = variables["secret"]
                return [yaml.dump({"a": value}, Dumper=AnsibleDumper), json.dumps(value, cls=AnsibleJSONEncoder),
                        json.dumps([value], cls=AnsibleJSONEncoder, vault_to_text=True)]
    """
    pyplay.write({"lookup_plugins/dumps.py": lookup, "pw": "pw", "v.yml": f"secret: !vault {json.dumps(sealed)}"})
    task = """- copy: {content: "{{ query('dumps') | to_json }}", dest: "{{ playbook_dir }}/out"}"""
    assert pyplay.play(task, "-e@v.yml", "--vault-password-file=pw").code == 0
    as_yaml, as_json, as_text = json.loads((pyplay.root / "out").read_text())
    assert as_yaml.startswith("a: !vault |\n  $ANSIBLE_VAULT")
    assert (json.loads(as_json), json.loads(as_text)) == ({"__ansible_vault": sealed}, ["sesame"])


@pytest.mark.long
def test_defaults_and_imports_follow_every_kind_of_redirect(pyplay):
    pyplay.write({
        f"{TOOLS}/meta/runtime.yml": """
            action_groups: {modules: [echo], actions: [old_action]}
            plugin_routing:
              modules: {old: {redirect: acme.tools.echo}}
              action: {old_action: {redirect: acme.tools.act}}
              module_utils: {gone.away: {redirect: acme.other.here}}
        """,
        f"{TOOLS}/../other/plugins/module_utils/here.py": "OPTION = 'a'",
        f"{TOOLS}/plugins/modules/echo.py": """
            from ansible.module_utils.basic import AnsibleModule
            from ansible_collections.acme.tools.plugins.module_utils.gone.away import OPTION
            module = AnsibleModule({OPTION: {}})
            module.exit_json(got=module.params[OPTION])
        """,
        f"{TOOLS}/plugins/action/act.py": """
            from ansible.plugins.action import ActionBase
            class ActionModule(ActionBase):
                def run(self, tmp=None, task_vars=None):
                    return {"got": self._task.args.get("a")}
        """,
    })  # fmt: skip
    rows = [
        ("{{ 'acme.tools.old' }}", "group/acme.tools.modules"),
        ("{{ 'echo' }}", "group/acme.tools.modules"),
        ("{{ 'acme.tools.old' }}", "acme.tools.echo"),
        ("acme.tools.act", "acme.tools.old_action"),
        ("acme.tools.old_action", "acme.tools.act"),
        ("acme.tools.act", "group/acme.tools.actions"),
    ]
    common = {"collections": ["acme.tools"], "register": "r", "failed_when": "r.got != 'set'"}
    tasks = [common | {"action": action, "module_defaults": {key: {"a": "set"}}} for action, key in rows]
    done = pyplay.play(json.dumps(tasks))
    assert (done.code, "ok=6" in done.out) == (0, True), done


def test_a_faulty_register_expression_is_found_before_the_run(pyplay):
    done = pyplay.play("- {ping: , register: {a: '_task.result | '}}", "--syntax-check")
    assert (done.code, "site.yml:4" in done.err) == (4, True), done
