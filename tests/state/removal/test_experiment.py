"""A prune settles a doubt by planning the revision that last declared the resource."""

from __future__ import annotations

import json

import pytest
from prunes import apply, check, copy, drop_revisions, judged, write

from pyplay.state.removal.orphans.evidence import Reason

pytestmark = pytest.mark.long

GONE = Reason.NOT_DECLARED
DOUBT = "the filter `same` may read the host's state"
FILTER = """
class FilterModule:
    def filters(self):
        return {"same": lambda value: value}
"""
LOOKUP = """
from ansible.plugins.lookup import LookupBase

class LookupModule(LookupBase):
    def run(self, terms, variables=None, **options):
        with open("calls", "a") as log:
            log.write(f"plugin {terms[0]}\\n")
        return terms[0]
"""
PEOPLE = copy("{{ item }}", loop="{{ people | same }}")


def configure(pyplay, **variables):
    pyplay.write({"group_vars/all.yml": json.dumps(variables), "filter_plugins/same.py": FILTER})


def stat(name, **keywords):
    return {"stat": {"path": f"{{{{ playbook_dir }}}}/t/{name}"}, "register": "found", **keywords}


def files(pyplay):
    return sorted(path.name for path in (pyplay.root / "t").glob("[!.]*"))


def take_calls(pyplay):
    log = pyplay.root / "calls"
    calls = sorted(log.read_text().splitlines())
    log.write_text("")
    return calls


@pytest.mark.full
def test_every_command_finds_the_same_orphan(pyplay):
    write(pyplay, {"tasks": [PEOPLE]})
    configure(pyplay, people=["ann", "bob"])
    apply(pyplay, "-ia,")
    configure(pyplay, people=["ann"])
    assert "no longer declared" in pyplay("plan", "site.yml", "-clocal", "-ia,").out
    assert "no longer declared" in apply(pyplay, "-ia,")
    assert pyplay("plan", "site.yml", "-clocal", "-ia,", "--prune", "-o", "saved").code == 0
    assert files(pyplay) == ["ann", "bob"]
    assert pyplay("apply", "saved").code == 0
    assert files(pyplay) == ["ann"]


@pytest.mark.full
def test_a_deleted_item_is_pruned_whatever_its_task_reads(pyplay):
    pyplay.write({
        "lookup_plugins/listed.py": LOOKUP,
        "person.yml": json.dumps([stat("{{ item }}.inner"), copy("{{ item }}.inner", when="item == 'bob' or not found.stat.exists")]),
    })  # fmt: skip
    tasks = [
        {"include_vars": "optional.yml", "when": "'optional.yml' is file"},
        {"stat": {"path": "/"}, "failed_when": True, "ignore_errors": True},
        {"set_fact": {"derived": "{{ people | same }}"}},
        copy("{{ item }}.derived", loop="{{ derived }}"),
        copy("{{ item }}.plugin", loop="{{ query('listed', people) }}"),
        copy("{{ item }}.private", loop="{{ people | same }}", no_log=True) | {"name": "private"},
        copy("{{ item.0 }}.nested", with_nested=["{{ people | same }}", [1]]),
        copy("{{ item }}.piped", loop="{{ people + lookup('pipe', 'true').split() }}"),
        copy("switched", when="'bob' in people"),
        {"stat": {"path": "/"}, "register": "root"},
        copy("looped", loop=["{{ root.stat.uid }}"], when="'bob' in people"),
        stat("{{ item }}.guarded", loop="{{ people }}"),
        copy("{{ item.item }}.guarded", loop="{{ found.results }}", when="item.item == 'bob' or not item.stat.exists"),
        {"include_tasks": "person.yml", "loop": "{{ people | same }}"},
    ]
    write(pyplay, {"tasks": tasks})
    configure(pyplay, people=["ann", "bob"])
    apply(pyplay, "-ia,")
    configure(pyplay, people=["ann"])
    apply(pyplay, "-ia,", "--prune")
    assert files(pyplay) == [
        f"ann.{kind}" for kind in ("derived", "guarded", "inner", "nested", "piped", "plugin", "private")
    ]


@pytest.mark.full
def test_a_key_that_is_read_after_a_local_command_is_pruned(pyplay):
    def key(name, person, **loop):
        arguments = {"path": f"{{{{ playbook_dir }}}}/t/{name}", "create": True}
        return {
            "name": name,
            "lineinfile": arguments | {"line": f"{{{{ lookup('file', 'keys/' ~ {person}) }}}}"},
            **loop,
        }

    tasks = [
        {"command": "touch built", "delegate_to": "localhost"},
        key("keyed", "item", loop="{{ people }}"),
        key("keyless", "item.0", with_nested=["{{ people }}", [1]]),
        key("whole", "item", loop="{{ people | same }}"),
    ]
    pyplay.write({f"keys/{name}": f"key-of-{name}" for name in ("ann", "bob", "cy")})
    write(pyplay, {"tasks": tasks})
    configure(pyplay, people=["ann", "bob"])
    apply(pyplay, "-ia,")
    configure(pyplay, people=["ann", "cy"])
    (pyplay.root / "keys/bob").unlink()
    apply(pyplay, "-ia,", "--prune")
    for name in ("keyed", "keyless", "whole"):
        assert (pyplay.root / "t" / name).read_text() == "key-of-ann\nkey-of-cy\n", name


WANTED = "force or not marker.stat.exists"
MISSING = "found.results | rejectattr('stat.exists') | map(attribute='item') | list"
LISTED = "listed.files | map(attribute='path') | map('basename')"
FORCED = {
    "condition": [copy("{{ item }}", loop=["forced", "other"], when=f"item == 'other' or {WANTED}")],
    "item": [copy("forced", loop=["{{ marker }}"], when="force or not item.stat.exists")],
    "label": [copy("forced", loop=[1], loop_control={"label": "one"}, when=WANTED)],
    "field": [copy("forced", loop=[{"on": f"{{{{ {WANTED} }}}}"}], when="item.on")],
    "empty loop": [copy("{{ item }}", loop=f"{{{{ ['forced'] if {WANTED} else [] }}}}")],
    "filtered loop": [
        stat("{{ item }}", loop=["forced"]),
        copy("{{ item }}", loop=f"{{{{ ['other'] + (['forced'] if force else {MISSING}) }}}}"),
    ],
    "listing": [
        {"find": {"paths": "{{ playbook_dir }}/t"}, "register": "listed"},
        {"set_fact": {"due": f"{{{{ ['forced'] | difference([] if force else {LISTED}) }}}}"}},
        copy("{{ item }}", loop="{{ ['other'] + due }}"),
    ],
    "skipped set_fact": [
        {"set_fact": {"extra": ["forced"]}, "when": WANTED},
        copy("{{ item }}", loop="{{ ['other'] + extra | default([]) }}"),
    ],
    "looped include": [{"include_tasks": "inner.yml", "loop": ["{{ marker }}"]}],
    "chosen include": [{"include_tasks": f"{{{{ {WANTED} }}}}.yml"}],
    "after a command": [
        {"command": "true"},
        stat("forced"),
        copy("forced", loop=[1], when="force or not found.stat.exists"),
    ],
}


@pytest.mark.gate_cases("condition")
@pytest.mark.parametrize("tasks", FORCED.values(), ids=FORCED)
def test_switching_force_off_removes_nothing(pyplay, tasks):
    pyplay.write({
        "inner.yml": json.dumps([copy("forced", when="force or not item.stat.exists")]),
        "True.yml": json.dumps([copy("forced")]),
        "False.yml": "[debug: ]",
    })  # fmt: skip
    write(pyplay, {"tasks": [{"stat": {"path": "/"}, "register": "marker"}, *tasks]})
    configure(pyplay, force=True)
    apply(pyplay, "-ia,")
    configure(pyplay, force=False)
    apply(pyplay, "-ia,", "--prune")
    assert "forced" in files(pyplay)


@pytest.mark.full
def test_an_undecided_loop_counts_with_its_present_items(pyplay):
    people = "{{ lookup('file', 'people').split() }}"
    tasks = [
        {"stat": {"path": "/"}, "register": "marker"},
        {"command": "true", "delegate_to": "localhost"},
        copy("{{ item }}", loop=people, when="item != 'root'"),
        copy("{{ item }}.forced", loop=people, when=f"item == 'ann' or {WANTED}"),
    ]
    write(pyplay, {"tasks": tasks})
    pyplay.write({"people": "root ann bob cy"})
    configure(pyplay, force=True)
    apply(pyplay, "-ia,")
    pyplay.write({"people": "root ann cy"})
    configure(pyplay, force=False)
    apply(pyplay, "-ia,", "--prune")
    assert {"ann", "bob", "cy", "cy.forced"} - set(files(pyplay)) == {"bob"}


def test_an_item_may_hold_a_lookup_that_is_not_repeated(pyplay):
    def people(*names):
        return [{"name": name, "token": f"{{{{ lookup('pipe', 'echo {name}') }}}}"} for name in names]

    write(pyplay, {"tasks": [copy("{{ item.name }}", loop="{{ people }}")]})
    configure(pyplay, people=people("ann", "bob"))
    apply(pyplay, "-ia,")
    configure(pyplay, people=people("ann"))
    check(judged(pyplay, "-ia,"), {"bob": GONE})


@pytest.mark.full
def test_hosts_are_judged_apart_and_within_the_limit(pyplay):
    write(pyplay, {"tasks": [copy("{{ inventory_hostname }}.{{ item }}", loop="{{ people | same }}")]})
    configure(pyplay, people=["ann", "bob"])
    apply(pyplay, "-ia,b,c")
    configure(pyplay, people=["ann"])
    pyplay.write({"host_vars/b.yml": "people: [ann, bob]"})
    check(judged(pyplay, "-ia,b,c", "--limit=a,b"), {"a.bob": GONE})


def test_a_new_file_makes_a_new_revision(pyplay):
    write(pyplay, {"tasks": [PEOPLE]})
    configure(pyplay, people=["ann", "bob"])
    apply(pyplay, "-ia,")
    pyplay.write({"host_vars/a.yml": "people: [ann]"})
    check(judged(pyplay, "-ia,"), {"bob": GONE})


def test_an_unchanged_project_is_not_planned_twice(pyplay):
    write(pyplay, {"tasks": [copy("{{ item }}", loop="{{ [] | same }}")]})
    source = "open('source').read().split() if not print('plan', file=open('calls', 'a'), flush=True) else []"
    pyplay.write({"filter_plugins/same.py": FILTER.replace("value: value", f"value: {source}"), "calls": ""})
    pyplay.write({"source": "ann bob"})
    apply(pyplay, "-ia,")
    pyplay.write({"source": "ann", "calls": ""})
    assert judged(pyplay, "-ia,")["bob"].startswith("keep")
    assert take_calls(pyplay).count("plan") == 1


def test_a_missing_input_or_a_mistyped_command_removes_nothing(pyplay):
    piped = copy("{{ item }}", loop="{{ lookup('pipe', 'cat ' ~ source ~ ' 2>/dev/null; true').split() }}")
    write(pyplay, {"tasks": [copy("{{ item }}", loop="{{ people | default([]) | same }}"), piped]})
    pyplay.write({"names": "cy"})
    configure(pyplay, source="names")
    apply(pyplay, "-ia,", "-e{people: [bob]}")
    configure(pyplay, source="naems")
    check(judged(pyplay, "-ia,"), {"bob": "`-e people=…`, which is now missing", "cy": "the lookup `pipe`"})


def test_no_side_effect_is_repeated(pyplay):
    def logging(text):
        return f"echo {text} >>{pyplay.root}/calls"

    command = {"check_mode": False, "changed_when": False, "register": "said", "loop": "{{ people }}"}
    content = "{{ lookup('pipe', '" + logging("pipe ' ~ item ~ '") + "') }}{{ lookup('password', 'secrets/' ~ item) }}"
    tasks = [
        {"shell": logging("command {{ item }}"), **command},
        {"copy": {"dest": "{{ playbook_dir }}/t/{{ item }}", "content": content}, "loop": "{{ people | same }}"},
        {"debug": {"msg": "{{ query('listed', [1]) }}"}},
    ]
    pyplay.write({"lookup_plugins/listed.py": LOOKUP})
    write(pyplay, {"tasks": tasks})
    configure(pyplay, people=["ann", "bob"])
    apply(pyplay, "-ia,")
    configure(pyplay, people=["ann"])
    (pyplay.root / "secrets/bob").unlink()
    take_calls(pyplay)
    check(judged(pyplay, "-ia,"), {"bob": GONE})
    assert take_calls(pyplay) == ["command ann", "pipe ann", "plugin [1]"]
    assert not (pyplay.root / "secrets/bob").exists()


@pytest.mark.full
def test_a_revision_is_planned_once_and_only_for_a_doubt(pyplay):
    counting = FILTER.replace("value: value", "value: print('plan', file=open('calls', 'a'), flush=True) or value")

    def count_plans(people, others):
        configure(pyplay, people=people, others=others)
        pyplay.write({"filter_plugins/same.py": counting, "calls": ""})
        judged(pyplay, "-ia,")
        return len(take_calls(pyplay))

    guarded = [stat("guarded"), copy("guarded", when="not found.stat.exists")]
    write(pyplay, {"tasks": [*guarded, PEOPLE, copy("{{ item }}.other", loop="{{ others }}")]})
    configure(pyplay, people=["ann", "bob", "cy"], others=["x"])
    pyplay.write({"filter_plugins/same.py": counting})
    apply(pyplay, "-ia,")
    assert count_plans(["ann", "bob", "cy"], []) == 1
    assert count_plans(["ann"], []) == 2
    apply(pyplay, "-ia,")
    configure(pyplay, people=["ann", "dee"], others=[])
    pyplay.write({"filter_plugins/same.py": counting})
    apply(pyplay, "-ia,")
    assert count_plans(["ann"], []) == 3


def test_the_doubt_stays_without_the_revision(pyplay):
    write(pyplay, {"tasks": [PEOPLE]})
    configure(pyplay, people=["ann", "bob"])
    apply(pyplay, "-ia,")
    configure(pyplay, people=["ann"])
    drop_revisions(pyplay)
    check(judged(pyplay, "-ia,"), {"bob": DOUBT})
    assert "settles no doubt about orphans: it is not stored" in pyplay("plan", "site.yml", "-clocal", "-ia,", "-v").err


@pytest.mark.full
def test_the_secrets_of_a_revision_stay_hidden(pyplay):
    def encrypt(password, token):
        pyplay.write({"password": password, "secret.yml": f"token: {token}"})
        assert pyplay("vault", "encrypt", "--vault-password-file=password", "secret.yml").code == 0

    options = "-ia,", "--vault-password-file=password"
    failing = {"fail": {"msg": "{{ token }}"}, "when": "'broken' is exists and 'bob' in people"}
    write(pyplay, {"vars_files": ["secret.yml"], "tasks": [PEOPLE, {"debug": {"var": "token"}}, failing]})
    configure(pyplay, people=["ann", "bob"])
    encrypt("first password", "canary-4711")
    apply(pyplay, *options)
    configure(pyplay, people=["ann"])
    encrypt("first password", "another token")
    pyplay.write({"broken": ""})
    done = pyplay("plan", "site.yml", "-clocal", "--prune", "--diff", "-vvv", *options)
    assert (done.code, "1 to remove" in done.out) == (0, True)
    assert "canary" not in done.out + done.err
    encrypt("second password", "another token")
    done = pyplay("plan", "site.yml", "-clocal", "--prune", "-v", *options)
    assert "settles no doubt about orphans: it fails with error[" in done.err
    check(judged(pyplay, *options), {"bob": DOUBT})
