"""The verdict of `doctor`: its steps lead to a project that is ready, and it raises no false alarm."""

from __future__ import annotations

import pytest

CALLBACK = "from ansible.plugins.callback import CallbackBase\nclass CallbackModule(CallbackBase):\n  {}\n"


def doctor(pyplay, play: str, files: dict[str, str] | None = None, **environ: str):
    pyplay.write({"hosts": "one", "site.yml": f"- {{hosts: all, {play}}}", **(files or {})})
    return pyplay("doctor", "-i", "hosts", "site.yml", **environ)


@pytest.mark.parametrize("file", ["requirements.yml", "roles/requirements.yaml", "requirements/galaxy.yml"])
def test_missing_roles_and_collections_take_one_line(pyplay, file: str) -> None:
    roles = [f"team.r{number}" for number in range(30)]
    entries = ", ".join(f"{{name: {name}, src: 'git+https://git.invalid/{name}'}}" for name in roles)
    play = f"roles: [{', '.join(roles)}], tasks: [team.tools.probe: ]"
    done = doctor(pyplay, play, {file: f"roles: [{entries}]\ncollections: [team.tools]"})
    assert done.code == 1
    assert done.out.startswith(
        f"Ready after this step.\n\nSteps\n  pyplay install -r {file}  # Ansible needs these too: team.tools, team.r0 and 29 more\n\n"
    )


def test_a_role_without_a_source_is_never_fetched_by_its_name(pyplay) -> None:
    out = doctor(pyplay, "roles: [team.dns, team.mail]").out
    assert out.startswith("Ready after this step.")
    assert ("team.dns in site.yml:1, team.mail in site.yml:1" in out, "install" in out) == (True, False)


def test_a_mistyped_role_is_no_step(pyplay) -> None:
    files = {"requirements.yml": "[team.dns]", "roles/nginx/tasks/main.yml": "[]"}
    out = doctor(pyplay, "roles: [team.dns, ngnix]", files).out
    assert (out.startswith("Correct this error"), "did you mean 'nginx'?" in out) == (True, True), out


def test_an_empty_submodule_may_hold_the_missing_module(pyplay) -> None:
    (pyplay.root / "roles/cdn").mkdir(parents=True)
    files = {".gitmodules": '[submodule "cdn"]\n\tpath = roles/cdn\n'}
    out = doctor(pyplay, "roles: [cdn], tasks: [edge_service: ]", files).out
    assert out.startswith("Ready after this step.\n\nSteps\n  git submodule update --init  #")
    assert "edge_service" in out.partition("Not checked")[2]


@pytest.mark.parametrize(
    "task", ["{ping: , vars: [a: 1]}", "{user: {name: a, append: true}, when: x}", "{ping: , when: '{{ a }} > 1'}"]
)
def test_old_syntax_leads_to_compat(pyplay, task: str) -> None:
    done = doctor(pyplay, "tasks: [include_tasks: inner.yml]", {"inner.yml": f"- {task}"})
    assert (done.code, done.out.partition(" under")[0]) == (1, "Ready after this step.\n\nSteps\n  set compat = 2.16")
    assert doctor(pyplay, "tasks: [include_tasks: inner.yml]", PYPLAY_COMPAT="2.16").code == 0


def test_a_removed_setting_leads_to_compat_and_then_counts(pyplay) -> None:
    module = "vendor/ansible_collections/team/tools/plugins/modules/probe.py"
    files = {"ansible.cfg": "[defaults]\ncollections_paths = vendor", module: ""}
    out = doctor(pyplay, "tasks: [team.tools.probe: ]", files).out
    assert out.startswith("Ready after this step.\n\nSteps\n  set compat = 2.16"), out


def test_what_old_syntax_hides_is_found_at_once(pyplay) -> None:
    out = doctor(pyplay, "tasks: [include: inner.yml]", {"inner.yml": "- copy: {dest: /x, sauce: y}"}).out
    assert (out.startswith("Correct these"), "sauce" in out, "set compat" in out) == (True, True, True), out


@pytest.mark.parametrize(("condition", "code", "is_named"), [
    ("found.stdout", 1, True), ("a is defined and a | length", 1, True), ("a.find('x')", 1, True), (1, 1, True),
    ("words", 0, True), ("later", 0, False), ("words | length > 0 or not found.rc", 0, False),
    ("a | int | bool", 0, False), ("a | default(false)", 0, False), ("a == '{{ b }}'", 0, False),
])  # fmt: skip
def test_a_condition_that_is_not_boolean_leads_to_the_setting(pyplay, condition, code: int, is_named) -> None:
    play = f'vars: {{words: [a], later: ""}}, tasks: [set_fact: {{later: true}}, {{ping: , when: {condition!r}}}]'
    done = doctor(pyplay, play)
    assert (done.code, "set allow_broken_conditionals" in done.out) == (code, is_named), done.out
    if code:
        assert doctor(pyplay, play, ANSIBLE_ALLOW_BROKEN_CONDITIONALS="true").code == 0


@pytest.mark.parametrize(("variable", "is_served"), [
    ("ansible_python_interpreter=/usr/bin/python2.7", False), ("ansible_python_interpreter='env python2'", False),
    ("ansible_python_interpreter=python3.5", False), ("ansible_connection=ansible.builtin.psrp", False),
    ("ansible_shell_type=powershell", False), ("ansible_python_interpreter=/opt/python2/python3.12", True),
])  # fmt: skip
def test_a_host_that_needs_ansible_core_is_named(pyplay, variable: str, is_served) -> None:
    files = {
        "hosts": f"one\nodd {variable}",
        "bin/ansible-playbook": "#!/bin/sh\necho 'ansible-playbook [core 2.16.1]'",
    }
    done = doctor(pyplay, "tasks: [ping: ]", files, PATH="/nowhere")
    assert (done.code, "pipx install" in done.out, "host odd" in done.out) == (not is_served,) * 3, done.out
    (pyplay.root / "bin/ansible-playbook").chmod(0o755)
    done = pyplay("doctor", "-i", "hosts", "site.yml", PATH=str(pyplay.root / "bin"))
    assert (done.code, "Executed by ansible-core" in done.out, "host odd" in done.out) == (0, *(not is_served,) * 2)


def test_a_named_ansible_core_must_exist(pyplay) -> None:
    done = doctor(pyplay, "tasks: [ping: ]", {"hosts": "one pyplay_ansible=/nowhere"})
    assert (done.code, "pyplay_ansible is not a program: /nowhere (host one)" in done.out) == (1, True), done.out


@pytest.mark.parametrize(("body", "code", "words"), [
    ("def v2_playbook_on_stats(self, stats): continue", 0, "not valid Python"),
    ("def __init__(self): self.name = UNHEARD", 0, "UNHEARD"),
    ("def __init__(self): self.unheard()", 1, "Blocked by this."),
    ("def __init__(self): raise SystemExit(3)", 1, "has stopped the run"),
    ("import absent_lib", 1, "Ready after this step."),
    ("CALLBACK_NEEDS_ENABLED = True; import absent_lib", 0, "only some tasks need"),
    ("def __init__(self): print('hello'); open('ran', 'w')", 0, "Ready. "),
])  # fmt: skip
def test_callbacks_are_loaded_without_side_effects(pyplay, body: str, code: int, words: str) -> None:
    done = doctor(pyplay, "tasks: []", {"callback_plugins/audit.py": CALLBACK.format(body)})
    assert (done.code, words in done.out, (pyplay.root / "ran").exists()) == (code, True, False), done.out
    assert sum("audit" in line for line in done.out.splitlines()) == (words != "Ready. ")


@pytest.mark.parametrize(("code", "words"), [
    ("raise ValueError('no token')", "cannot be loaded: ValueError: no token"),
    ("try:\n import absent_lib\nexcept ImportError:\n raise ValueError('get it')", " absent_lib  # needed by: the lookup"),
])  # fmt: skip
def test_a_lookup_is_loaded(pyplay, code: str, words: str) -> None:
    done = doctor(pyplay, "tasks: [debug: {msg: \"{{ lookup('safe') }}\"}]", {"lookup_plugins/safe.py": code})
    assert (done.code, words in done.out) == (1, True), done.out


@pytest.mark.parametrize(("requirement", "statement", "advice"), [
    ("tunnel (when using SSH)", "try:\n import tunnel\nexcept ImportError: pass", ""),
    ("tunnel; python_version < '3'", "try:\n import tunnel\nexcept ImportError: pass", ""),
    ("tunnel >= 2 (python library)", "try:\n import tunnel\nexcept ImportError: pass", " tunnel  #"),
    ("space.names", "try:\n from space import names\nexcept ImportError: pass", " space.names  #"),
    ("other", "import space.names", "add the package that provides space.names"),
])  # fmt: skip
def test_only_a_library_that_is_surely_needed_is_a_step(pyplay, requirement: str, statement: str, advice: str) -> None:
    module = f'DOCUMENTATION = """\nrequirements:\n  - {requirement}\n"""\n{statement}\n'
    done = doctor(pyplay, "tasks: [{probe: , delegate_to: localhost}]", {"library/probe.py": module})
    assert (done.code, advice in done.out) == (bool(advice), True), done.out


def test_nothing_precedes_the_verdict_and_long_lists_are_cut(pyplay) -> None:
    config = "[defaults]\nansible_managed = x\n" + "".join(f"odd{number} = 1\n" for number in range(20))
    done = doctor(pyplay, "tasks: []", {"ansible.cfg": config})
    assert (done.code, done.err, "and 17 more; -v lists them" in done.out) == (0, "", True), done
    assert "odd19" in pyplay("doctor", "-v", "-i", "hosts", "site.yml").out
