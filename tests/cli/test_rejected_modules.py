"""The settings `plugin_filters_cfg` and `python_module_rlimit_nofile`."""

from __future__ import annotations

import resource
from types import SimpleNamespace

import pytest

from pyplay.base.diagnostics.errors import AuthorError, PlaybookError
from pyplay.language.collections.finder import Collections
from pyplay.transport.shipping.build import ModuleBuilder
from pyplay.transport.shipping.reject_list import read_reject_list
from pyplay.transport.shipping.search import ModuleSearch

CONFIG = "[defaults]\nplugin_filters_cfg = filters.yml\n"
COLLECTION = "ansible_collections/acme/tools"


def filters(*names: str) -> str:
    return f"filter_version: '1.0'\nmodule_rejectlist: {list(names)}\n"


@pytest.mark.parametrize(
    ("listed", "name", "is_blocked"),
    [
        ("ping", "ping", True),
        ("ping", "ansible.builtin.ping", True),
        ("ansible.builtin.ping", "ansible.legacy.ping", True),
        ("yum", "dnf", True),
        ("systemd", "systemd_service", True),
        ("sysctl", "ansible.posix.sysctl", True),
        ("ansible.posix.sysctl", "sysctl", True),
        ("saw", "acme.tools.saw", True),
        ("acme.tools.saw", "saw", True),
        ("acme.tools.saw", "acme.tools.old_saw", True),
        ("acme.tools.old_saw", "acme.tools.saw", True),
        ("ping", "stat", False),
        ("user", "acme.tools.user", False),
        ("acme.tools.user", "user", False),
    ],
)
def test_a_module_is_blocked_by_any_of_its_names(pyplay, listed: str, name: str, is_blocked) -> None:
    pyplay.write(
        {
            "filters.yml": filters(listed),
            f"{COLLECTION}/plugins/modules/saw.py": "",
            f"{COLLECTION}/plugins/modules/user.py": "",
            f"{COLLECTION}/meta/runtime.yml": "plugin_routing: {modules: {old_saw: {redirect: acme.tools.saw}}}",
        }
    )
    settings = SimpleNamespace(library=(), plugin_filters_cfg=str(pyplay.root / "filters.yml"))
    builder = ModuleBuilder(ModuleSearch(settings, collections=Collections([str(pyplay.root / "ansible_collections")])))
    if is_blocked:
        with pytest.raises(PlaybookError, match=f"rejects `{listed}`"):
            builder.build(name)
    else:
        assert builder.build(name).name == name


@pytest.mark.parametrize(
    "text", ["", "[", "module_rejectlist: [a]", "filter_version: 1.0", "{filter_version: 1.0, module_rejectlist: a}"]
)
def test_a_file_that_cannot_be_understood_is_an_error(tmp_path, text: str) -> None:
    (tmp_path / "filters.yml").write_text(text)
    with pytest.raises(AuthorError):
        read_reject_list(str(tmp_path / "filters.yml"))


def test_a_playbook_that_names_a_blocked_module_does_not_start(pyplay) -> None:
    pyplay.write({"ansible.cfg": CONFIG, "filters.yml": filters("shell")})
    done = pyplay.play("- copy: {dest: first, content: x}\n- {ansible.builtin.shell: id, when: false}")
    assert (done.code, "rejected-module" in done.err, (pyplay.root / "first").exists()) == (4, True, False)


def test_a_missing_file_is_reported(pyplay) -> None:
    pyplay.write({"ansible.cfg": CONFIG})
    done = pyplay.play("- debug:")
    assert (done.code, "filters.yml does not exist" in done.err) == (0, True)


@pytest.mark.long
def test_a_blocked_module_is_not_reached_indirectly(pyplay) -> None:
    pyplay.write(
        {
            "ansible.cfg": CONFIG,
            "filters.yml": filters("copy", "raw"),
            "t.j2": "x",
            "later.yml": "- {raw: touch made, ignore_errors: true}",
            "action_plugins/wrap.py": """
                from ansible.plugins.action import ActionBase
                class ActionModule(ActionBase):
                    def run(self, tmp=None, task_vars=None):
                        return self._execute_module("ansible.legacy.copy", {"src": "t.j2", "dest": "made"})
                """,
        }
    )
    done = pyplay.play("""
        - {template: {src: t.j2, dest: made}, ignore_errors: true}
        - {action: "{{ 'raw' }} touch made", ignore_errors: true}
        - {wrap: {}, ignore_errors: true}
        - include_tasks: later.yml
    """)
    assert ("ignored=4" in done.out, (pyplay.root / "made").exists()) == (True, False), done.out + done.err
    assert done.out.count("is blocked") >= 4


@pytest.mark.long
def test_a_block_holds_for_earlier_plans_and_records(pyplay) -> None:
    site = "- {hosts: localhost, gather_facts: false, tasks: [copy: {dest: '%s/%s', content: x}]}"
    pyplay.write({"ansible.cfg": CONFIG, "filters.yml": filters("ping"), "site.yml": site % (pyplay.root, "old")})
    done = pyplay("apply", "site.yml", "--auto-approve")
    assert done.code == 0, done.out + done.err
    pyplay.write({"next.yml": site % (pyplay.root, "new")})
    assert pyplay("plan", "next.yml", "-o", "next.plan").code == 0
    pyplay.write({"ansible.cfg": CONFIG.replace("filters.yml", "stricter.yml"), "stricter.yml": filters("copy")})
    for words in (
        ["undo", "last", "--auto-approve"],
        ["apply", "next.plan"],
        ["destroy", "site.yml", "--auto-approve"],
    ):
        done = pyplay(*words)
        assert (done.code != 0, "is blocked" in done.out + done.err) == (True, True), (words, done)
    assert [(pyplay.root / name).exists() for name in ("old", "new")] == [True, False]


@pytest.mark.long
def test_modules_get_the_limit_on_open_files(pyplay) -> None:
    pyplay.write(
        {
            "library/limit.py": """
                import resource
                from ansible.module_utils.basic import AnsibleModule
                AnsibleModule({}).exit_json(soft=resource.getrlimit(resource.RLIMIT_NOFILE)[0])
                """
        }
    )
    hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    done = pyplay.play(
        f"""
        - {{shell: ulimit -n, register: builtin}}
        - {{limit: {{}}, register: own, vars: {{ansible_python_module_rlimit_nofile: "{{{{ 100 + 23 }}}}"}}}}
        - {{limit: {{}}, register: capped, vars: {{ansible_python_module_rlimit_nofile: {abs(hard) + 1}}}}}
        - assert: {{that: ["builtin.stdout == '200'", own.soft == 123, "{hard} in (-1, capped.soft)"]}}
        - {{ping: , vars: {{ansible_python_module_rlimit_nofile: many}}, ignore_errors: true}}
        """,
        ANSIBLE_PYTHON_MODULE_RLIMIT_NOFILE="200",
    )
    assert (done.code, "is not a number of files: 'many'" in done.out) == (0, True), done.out + done.err
