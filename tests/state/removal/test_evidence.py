"""A prune removes only on evidence, and says what that is, or what is missing."""

from __future__ import annotations

import json
import shutil

import pytest
from prunes import apply, check, copy, drop_revisions, judged, write

from pyplay.state.removal.orphans.evidence import Evidence, Reason, ruling_on


@pytest.mark.parametrize(
    ("evidence", "has_ended", "reason"),
    [
        (Evidence(), False, "its task was not reached"),
        (Evidence(task_exists=False), True, Reason.TASK_IS_GONE),
        (Evidence(is_evaluated=True), True, Reason.NOT_DECLARED),
        (Evidence(is_in_play=False, has_same_sources=True), True, Reason.HOST_HAS_LEFT),
        (Evidence(is_in_play=False, is_evaluated=True), False, "the ledger has no record of its inventory sources"),
        (Evidence(is_evaluated=True, has_record=False), False, Reason.NO_RECORD),
        (Evidence(task_exists=False, has_record=False), True, Reason.TASK_IS_GONE),
        (Evidence(doubt="missing", task_exists=False), False, "missing"),
        (Evidence(doubt="missing", is_evaluated=True), False, "missing"),
        (Evidence(doubt="missing", is_in_play=False, has_same_sources=True), False, "missing"),
        (Evidence(task_exists=False, newer_checkout="ahead"), False, "ahead"),
        (Evidence(doubt="missing", newer_checkout="ahead"), False, "missing"),
        (Evidence(came_along=True, is_still_made=True), True, ""),
        (Evidence(only_restores=True), True, ""),
        (Evidence(is_still_made=True, task_exists=False), None, None),
        (Evidence(is_decidable=False, came_along=True), None, None),
        (Evidence(protects=True, only_restores=True), None, None),
    ],
)
def test_a_claim_ends_only_for_a_reason(evidence, has_ended, reason):
    assert (ruling_on(evidence) or (None, None)) == (has_ended, reason)


@pytest.mark.long
@pytest.mark.full
def test_only_configuration_is_evidence(pyplay):
    conditions = {
        "configured": ("on", Reason.NOT_DECLARED),
        "decided": (["probe.stat.exists", "on"], Reason.NOT_DECLARED),
        "result": ("on or not probe.stat.exists", "`probe` depends on the host's state"),
        "derived": ("on or derived", "`derived` comes from 'set_fact'"),
        "fact": ("on or hidden", "the fact `packages` depends on the host's state"),
        "ungathered": ("on or ansible_os_family is defined", "facts were not gathered"),
        "lookup": ("on or lookup('fileglob', '/nowhere/*') | length > 0", "may depend on the host's state"),
    }
    tasks = [
        {"stat": {"path": "/"}, "register": "probe"},
        {"set_fact": {"derived": "{{ not probe.stat.exists }}"}},
        *(copy(name, when=condition) for name, (condition, _) in conditions.items()),
        copy("{{ 'named' if on and probe.stat.exists else 'other' }}") | {"name": "named"},
        {"meta": "end_host", "when": "not on"},
        copy("unreached"),
    ]
    variables = {"hidden": "{{ 'x' in ansible_facts.packages | default([]) }}"}
    write(pyplay, {"tasks": [{"file": {"path": "t/deleted", "state": "directory"}}, *tasks], "vars": variables})
    apply(pyplay, "-ia,", "-e", "{'on': true}")
    write(pyplay, {"tasks": tasks, "vars": variables})
    expected = {name: evidence for name, (_, evidence) in conditions.items()}
    expected |= {"named": Reason.NOT_DECLARED, "unreached": "the task was not reached", "deleted": Reason.TASK_IS_GONE}
    check(judged(pyplay, "-ia,", "-e", "{'on': false}"), expected)


@pytest.mark.long
def test_the_kind_of_machine_selects_configuration(pyplay):
    pyplay.write({"Linux.yml": "names: [a, b]", "Darwin.yml": "names: [a, b]"})
    tasks = [{"include_vars": "{{ ansible_facts['system'] }}.yml"}, copy("{{ item }}", loop="{{ names }}")]
    write(pyplay, {"gather_facts": True, "gather_subset": "min", "tasks": tasks})
    apply(pyplay, "-ia,")
    pyplay.write({"Linux.yml": "names: [a]", "Darwin.yml": "names: [a]"})
    check(judged(pyplay, "-ia,"), {"b": Reason.NOT_DECLARED})


@pytest.mark.long
@pytest.mark.gate_cases("ignored")
@pytest.mark.parametrize(
    ("play", "missing"),
    [
        ({"pre_tasks": [{"include_vars": "names.yml", "ignore_errors": True}]}, "was ignored or rescued"),
        ({"pre_tasks": [{"block": [{"include_vars": "names.yml"}], "rescue": [{"debug": {}}]}]}, "ignored or rescued"),
        ({"pre_tasks": [{"include_vars": "names.yml", "when": "'names.yml' is exists"}]}, "loads variables"),
        ({"vars_files": ["names.yml"]}, "the vars file names.yml was not read"),
        ({"pre_tasks": [{"include_vars": "names.yml", "failed_when": False}]}, "was ignored or rescued"),
        ({"pre_tasks": [{"include_vars": "{{ item }}", "loop": ["names.yml"], "failed_when": False}]}, "ignored"),
    ],
    ids=["ignored", "rescued", "skipped", "vars_files", "failed_when", "failed_when in a loop"],
)
def test_a_list_that_was_not_loaded_is_not_empty(pyplay, play, missing):
    pyplay.write({"names.yml": "names: [a]"})
    write(pyplay, play | {"tasks": [copy("{{ item }}.conf", loop="{{ names | default([]) }}")]})
    apply(pyplay, "-ia,")
    (pyplay.root / "names.yml").unlink()
    check(judged(pyplay, "-ia,"), {"a.conf": missing})


@pytest.mark.long
@pytest.mark.full
def test_a_host_leaves_a_play_only_in_the_same_complete_inventory(pyplay):
    both = "-ihosts", "-igroups.sh"
    pyplay.write({"hosts": "a\n", "groups.sh": """#!/bin/sh\necho '{"web": ["a"], "_meta": {"hostvars": {}}}'"""})
    write(pyplay, {"hosts": "web", "tasks": [copy("served")]})
    apply(pyplay, *both)
    apply(pyplay, "-ihosts")
    check(judged(pyplay, "-ihosts"), {"served": "the inventory source groups.sh, which is now unused"})
    pyplay.write({"groups.sh": "#!/bin/sh\nexit 1"})
    write(pyplay, {"name": "Renamed", "hosts": "web", "tasks": [copy("served")]})
    check(judged(pyplay, *both), {"served": "groups.sh could not be read"})
    pyplay.write({"groups.sh": """#!/bin/sh\necho '{"web": [], "_meta": {"hostvars": {}}}'"""})
    write(pyplay, {"hosts": "web", "tasks": [copy("served")]})
    check(judged(pyplay, *both), {"served": "lists no hosts in the group web"})
    pyplay.write({"groups.sh": """#!/bin/sh\necho '{"web": ["b"], "_meta": {"hostvars": {}}}'"""})
    write(pyplay, {"hosts": "web:!b", "name": "web", "tasks": [copy("served")]})
    check(judged(pyplay, *both), {"served": Reason.HOST_HAS_LEFT})


@pytest.mark.long
@pytest.mark.full
def test_a_limit_retires_nothing(pyplay):
    grouping = {"tasks": [{"group_by": {"key": "all_up"}}, {"set_fact": {"ready": True}}]}
    loops = {
        "play": "{{ ansible_play_hosts }}",
        "group": "{{ groups.all_up }}",
        "vars": "{{ hostvars | dict2items | selectattr('value.ready', 'defined') | map(attribute='key') }}",
        "configured": "{{ wanted }}",
    }
    tasks = [copy(f"{{{{ inventory_hostname }}}}{{{{ item }}}}.{name}", loop=loop) for name, loop in loops.items()]
    write(pyplay, grouping, {"tasks": tasks})
    apply(pyplay, "-ia,b,", "-e{'wanted': [a, b]}")
    expected = {f"ab.{name}": "--limit excludes" for name in loops} | {"ab.configured": Reason.NOT_DECLARED}
    check(judged(pyplay, "-ia,b,", "-e{'wanted': [a]}", "--limit=a"), expected)


@pytest.mark.long
@pytest.mark.full
def test_a_limit_that_leaves_the_play_whole_changes_nothing(pyplay):
    task = copy("{{ inventory_hostname }}{{ item }}", loop="{{ ansible_play_hosts }}")
    write(pyplay, {"name": "Web", "hosts": "a,b", "tasks": [task]})
    apply(pyplay, "-ia,b,c")
    write(pyplay, {"name": "Web", "hosts": "a", "tasks": [task]})
    check(judged(pyplay, "-ia,b,c", "--limit=a"), {"ab": Reason.NOT_DECLARED})


@pytest.mark.long
def test_state_is_followed_into_includes_and_roles(pyplay):
    pyplay.write(
        {
            "more.yml": json.dumps([copy("included", when="missing")]),
            "roles/app/tasks/main.yml": json.dumps([copy("of_role", when="missing")]),
            "item.yml": json.dumps([copy("of_item", when="item.missing")]),
        }
    )
    missing = {"missing": "{{ not probe.stat.exists }}"}
    tasks = [
        {"stat": {"path": "t/included"}, "register": "probe"},
        {"include_tasks": "more.yml", "vars": missing},
        {"include_role": {"name": "app"}, "vars": missing},
        {"include_tasks": "item.yml", "loop": [missing]},
    ]
    write(pyplay, {"tasks": tasks})
    apply(pyplay, "-ia,")
    check(judged(pyplay, "-ia,"), dict.fromkeys(("included", "of_role", "of_item"), "`probe` depends on"))


@pytest.mark.long
def test_a_role_that_is_listed_twice_hides_no_orphan(pyplay):
    pyplay.write({"roles/base/tasks/main.yml": json.dumps([copy("{{ 'base' }}")])})
    write(pyplay, {"roles": ["base", "base"], "tasks": [copy("deleted")]})
    apply(pyplay, "-ia,")
    write(pyplay, {"roles": ["base", "base"]})
    check(judged(pyplay, "-ia,"), {"deleted": Reason.TASK_IS_GONE})


@pytest.mark.long
@pytest.mark.full
def test_an_include_that_is_switched_off_asks_for_nothing(pyplay):
    pyplay.write({"more.yml": json.dumps([copy("{{ inventory_hostname }}")])})
    write(pyplay, {"tasks": [{"include_tasks": "more.yml", "when": "inventory_hostname in wanted"}]})
    apply(pyplay, "-ia,b,", "-ewanted=ab")
    check(judged(pyplay, "-ia,b,", "-ewanted=a"), {"b": Reason.NOT_DECLARED})


@pytest.mark.long
@pytest.mark.full
def test_nothing_is_pruned_where_the_apply_has_skipped_a_change(pyplay):
    write(pyplay, {"tasks": [copy("old")]})
    apply(pyplay, "-ia,")
    write(pyplay, {"tasks": [{"block": [{"command": "false"}, copy("new")], "rescue": [{"debug": {}}]}]})
    assert "Nothing was pruned for a" in apply(pyplay, "-ia,", "--prune")
    assert (pyplay.root / "t/old").exists()


PROBE = {"stat": {"path": "{{ playbook_dir }}/flag"}, "register": "probe"}
WANT = {"set_fact": {"wanted": True}}


@pytest.mark.long
@pytest.mark.gate_cases("handler")
@pytest.mark.parametrize(
    ("play", "missing"),
    [
        ({"pre_tasks": [copy("conf", notify="h")], "handlers": [{"name": "h", **WANT}]}, "only when notified"),
        ({"pre_tasks": [{"block": [PROBE | {"failed_when": "probe.stat.exists"}], "rescue": [WANT]}]}, "`wanted` comes"),
        ({"pre_tasks": [PROBE, {"include_tasks": "{{ probe.stat.exists }}.yml"}]}, "may include other tasks"),
        ({"pre_tasks": [PROBE, {"include_role": {"name": "r", "public": True}, "when": "probe.stat.exists"}]}, "a role"),
        ({"pre_tasks": [PROBE, {"group_by": {"key": "has_{{ probe.stat.exists }}"}}]}, "group has_True does not exist"),
    ],
    ids=["handler", "rescue", "include", "public role", "group_by"],
)  # fmt: skip
def test_a_variable_that_the_hosts_state_has_left_unset_is_no_evidence(pyplay, play, missing):
    files = {
        "True.yml": json.dumps([WANT]),
        "False.yml": "[debug: ]",
        "roles/r/tasks/main.yml": "[debug: ]",
        "flag": "",
    }
    pyplay.write(files | {"roles/r/defaults/main.yml": "wanted: true", "group_vars/has_True.yml": "wanted: true"})
    write(pyplay, play | {"tasks": [copy("live", when="wanted | default(false)")]})
    apply(pyplay, "-ia,")
    (pyplay.root / "flag").unlink()
    check(judged(pyplay, "-ia,"), {"live": missing})


@pytest.mark.long
@pytest.mark.gate_cases("roles/r/tasks-tasks/main.yml of the role r is missing")
@pytest.mark.parametrize(
    ("lost", "missing"),
    [
        ("roles/r/tasks", "tasks/main.yml of the role r is missing"),
        ("shared", "the file group_vars/all.yml is missing"),
        ("cache", "which has no cached facts"),
        ("api", "cloud.sh, which is now unused or empty"),
    ],
)
def test_an_input_that_is_silently_missing_is_no_evidence(pyplay, lost, missing):
    pyplay.write({
        "ansible.cfg": "[defaults]\nfact_caching = jsonfile\nfact_caching_connection = cache\n",
        "inventory/1": "a\n",
        "inventory/2.yml": "{plugin: constructed, keyed_groups: [{key: kind}]}",
        "inventory/cloud.sh": "#!/bin/sh\ncat api/answer 2>/dev/null || echo '{}'",
        "api/answer": '{"cloud": ["a"], "_meta": {"hostvars": {}}}',
        "shared/all.yml": "wanted: true",
        "roles/r/tasks/main.yml": json.dumps([copy("live", when="wanted | default(false)")]),
        "group_vars/.keep": "",
    })  # fmt: skip
    (pyplay.root / "group_vars/all.yml").symlink_to("../shared/all.yml")
    assert pyplay("adhoc", "a", "-ia,", "-m", "set_fact", "-a", "kind=web cacheable=true").code == 0
    write(pyplay, {"hosts": "_web:&cloud", "roles": ["r"]})
    apply(pyplay, "-iinventory")
    shutil.rmtree(pyplay.root / lost)
    check(judged(pyplay, "-iinventory"), {"live": missing})


@pytest.mark.long
@pytest.mark.full
def test_hosts_that_run_and_skip_a_looped_include_are_judged_apart(pyplay):
    """The new task in the include may have taken over a file, but only on the host that runs it."""
    include = {"include_tasks": "inner.yml", "loop": ["{{ probe.ping }}"], "when": "inventory_hostname in probe.ping"}
    tasks = [
        {"ping": {"data": "runs.conf"}, "register": "probe"},
        include,
        copy("{{ inventory_hostname }}", when="wanted"),
    ]
    write(pyplay, {"tasks": tasks})
    pyplay.write({"inner.yml": "[debug: ]", "group_vars/all.yml": "wanted: true"})
    apply(pyplay, "-iruns,skips")
    drop_revisions(pyplay)
    pyplay.write({"inner.yml": json.dumps([copy("{{ item }}")]), "group_vars/all.yml": "wanted: false"})
    check(judged(pyplay, "-iruns,skips"), {"runs": "may manage this resource", "skips": Reason.NOT_DECLARED})


@pytest.mark.long
def test_the_hint_of_an_error_that_is_not_shown_reads_nothing(pyplay):
    lists = {"plain": "grants", "key": "app.grants", "view": "vars.grants", "host": "hostvars.a.grants"}
    tasks = [copy(name, loop=f"{{{{ {value} }}}}", when=f"{value} is defined") for name, value in lists.items()]
    tasks += [
        copy("items", with_items="{{ grants }}", when="grants is defined"),
        copy("text", loop="{{ (lookup('template', 'grants.j2') | default('')).split() }}", when="grants is defined"),
        {"set_fact": {"last": "{{ item }}"}, "loop": "{{ grants }}", "when": "grants is defined"},
        copy("derived", when="last is defined"),
    ]
    write(pyplay, {"tasks": tasks})
    pyplay.write({"group_vars/all.yml": "{grants: [ann], app: {grants: [ann]}}", "grants.j2": "- {{ grants[0] }}"})
    apply(pyplay, "-ia,")
    pyplay.write({"group_vars/all.yml": "app: {}"})
    check(judged(pyplay, "-ia,"), dict.fromkeys([*lists, "items", "text", "derived"], Reason.NOT_DECLARED))


def keyed(name, key="item.name", **keywords):
    """Return a task that writes the file `NAME-KEY` for each item, with the whole item as its content."""
    return keywords | {
        "name": name,
        "copy": {"dest": f"{{{{ playbook_dir }}}}/t/{name}-{{{{ {key} }}}}", "content": "{{ item | to_json }}"},
    }


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("state", ["ansible_facts.hostname", "probe.stat.exists", "lookup('pipe', 'echo x')"])
def test_state_that_only_fills_an_item_keeps_no_other(pyplay, state):
    def project(*names):
        value = f"is {{{{ {state} }}}}"
        rows = [{"name": name, "text": value, "deep": {"lines": [value]}, "on": True, "subs": [1]} for name in names]
        flags = [{"name": name, "text": value, "on": name in names} for name in "ab"]
        filters = {
            "plain": "", "default": "| default([])", "added": "+ []", "selected": "| selectattr('on') | list",
            "sorted": "| flatten | sort(attribute='name')", "united": "| union([]) | unique",
            "mapped": "| map('combine', {'x': 1})",
        }  # fmt: skip
        tasks = [keyed(name, loop=f"{{{{ rows {text} }}}}") for name, text in filters.items()]
        tasks += [
            keyed("inline", loop=rows),
            keyed("items", with_items="{{ rows }}"),
            keyed("names", "item", loop="{{ rows | map(attribute='name') }}"),
            keyed("subs", "item.0.name", with_subelements=["{{ rows }}", "subs"]),
            keyed("pairs", "item.0.name", loop="{{ rows | subelements('subs') }}"),
            keyed("dict", "item.key", with_dict="{{ table }}"),
            keyed("entries", "item.key", loop="{{ table | combine({}) | dict2items }}"),
            keyed("flag", loop=flags, when="item.on"),
        ]
        variables = {"rows": rows, "table": dict.fromkeys(names, value)}
        write(pyplay, {"gather_facts": True, "gather_subset": "min", "vars": variables, "tasks": [PROBE, *tasks]})
        return tasks

    project("a", "b")
    apply(pyplay, "-ia,")
    expected = {f"{task['name']}-b": Reason.NOT_DECLARED for task in project("a")}
    if state == "probe.stat.exists":  # the condition reads an item, which holds a registered result
        expected["flag-b"] = "`probe` depends on"
    check(judged(pyplay, "-ia,"), expected)


@pytest.mark.long
@pytest.mark.full
def test_state_in_an_item_keeps_what_it_selects_or_names(pyplay):
    variables = """
        rows: [{name: b, wanted: "{{ probe.stat.exists }}", deep: {wanted: "{{ probe.stat.exists }}"}}]
        letter: "{{ 'b' if probe.stat.exists else 'c' }}"
        table: {b: "{{ probe.stat.exists }}"}
        lists: [{name: b, subs: "{{ [1] if probe.stat.exists else [] }}"}]
        aliased: [{name: x, first: &letters ["{{ letter }}"], second: *letters}]
        optional: {b: "{{ 1 if probe.stat.exists else omit }}"}
        partial: [{b: "{{ 1 if probe.stat.exists else nothing }}"}]
    """
    tasks = [
        keyed("when", loop="{{ rows }}", when="item.wanted"),
        keyed("deep", with_items="{{ rows }}", when="item.deep == {'wanted': true}"),
        keyed("selected", loop="{{ rows | list | selectattr('deep.wanted') }}"),
        keyed("again", loop="{{ (rows | list)[:rows.0.wanted | int] }}"),
        keyed("key", loop=[{"name": "{{ letter }}"}]),
        keyed("beside", "letter", loop=[{"name": "{{ letter }}"}]),
        keyed("field", "item.file", loop=[{"name": "x", "file": "{{ letter }}"}]),
        keyed("keyless", "item.file", loop=[{"file": "{{ letter }}"}]),
        keyed("scalar", "item", loop=["{{ letter }}"]),
        keyed("alias", "item.second.0", loop="{{ aliased }}"),
        keyed("dict", "item.key", with_dict="{{ table }}", when="item.value"),
        keyed("entries", "item.key", loop="{{ table | combine({}) | dict2items(value_name='v') | selectattr('v') }}"),
        keyed("subs", "item.0.name", with_subelements=["{{ lists }}", "subs"]),
        keyed("pairs", "item.0.name", loop="{{ lists | subelements('subs') }}"),
        keyed("omitted", "item.key", with_dict="{{ optional }}"),
        keyed("present", loop=[{"name": "b", "x": "{{ omit if probe.stat.exists else 1 }}"}], when="'x' not in item"),
        keyed("undefined", "'b'", loop="{{ partial | flatten | default([]) }}"),
    ]
    pyplay.write({"group_vars/all.yml": variables, "flag": ""})
    write(pyplay, {"tasks": [PROBE, *tasks]})
    apply(pyplay, "-ia,")
    (pyplay.root / "flag").unlink()
    expected = {f"{task['name']}-b": "may still declare this resource; `probe` depends on" for task in tasks}
    check(judged(pyplay, "-ia,"), expected)
