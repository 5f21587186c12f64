"""`--skip-unchanged` skips the hosts on which an apply would only repeat the last one."""

from __future__ import annotations

import json

import pytest
import yaml
from command_line import LOCAL_HOSTS

pytestmark = pytest.mark.long

HOSTS = f"[web]\nweb1\nweb2\nweb3\n[lb]\nlb1\n{LOCAL_HOSTS}"
OWN = "{{ playbook_dir }}/{{ inventory_hostname }}.conf"
CONF = {"name": "Conf", "copy": {"dest": OWN, "content": "{{ ansible_play_hosts | join(',') }}"}}


def logged(name, **keywords):
    return {"name": name, "shell": f"echo {name} {{{{ inventory_hostname }}}} >>{{{{ playbook_dir }}}}/log", **keywords}


def web(*tasks, **keywords):
    return {"hosts": "web", "gather_facts": False, "pre_tasks": [logged("Drain")], "tasks": [*tasks, CONF], **keywords}


def balancer(text):
    return {"hosts": "lb", "gather_facts": False, "tasks": [{"name": "Pool", "copy": {"dest": OWN, "content": text}}]}


class Site:
    def __init__(self, pyplay):
        self.pyplay, self.root = pyplay, pyplay.root
        pyplay.write({"ansible.cfg": "[defaults]\ninventory = hosts\n", "hosts": HOSTS})

    def write(self, *plays):
        self.pyplay.write({"site.yml": yaml.safe_dump(list(plays))})

    def converge(self, *plays):
        self.write(*plays)
        self.apply("site.yml")

    def apply(self, *words, code=0):
        """Return the lines that the tasks have logged."""
        self.pyplay.write({"log": ""})
        self.last = self.pyplay("apply", *words, "--auto-approve")
        assert self.last.code == code, self.last.out + self.last.err
        return sorted((self.root / "log").read_text().splitlines())

    def skip(self, *words, code=0):
        return self.apply("site.yml", "--skip-unchanged", *words, code=code)

    def edit(self, host):
        (self.root / f"{host}.conf").write_text("edited")

    def text(self, host):
        return (self.root / f"{host}.conf").read_text()

    def states(self):
        return {row["host"]: row for row in json.loads(self.pyplay("status", "--json", "--limit", "web").out)["rows"]}


@pytest.fixture
def site(pyplay):
    return Site(pyplay)


EVERY_DRAIN = ["Drain web1", "Drain web2", "Drain web3"]


@pytest.mark.full
@pytest.mark.parametrize("keywords", [{"serial": 1}, {"strategy": "free"}, {"strategy": "graph"}], ids=str)
def test_only_the_edited_host_runs_and_the_others_stay_members(site, keywords):
    site.converge(web(**keywords))
    before = site.states()
    plan = site.pyplay("plan", "site.yml", "--skip-unchanged", "--exit-code")
    assert (plan.code, plan.out) == (0, "Nothing to do. 3 hosts skipped as unchanged.\n")
    assert site.skip() == []
    assert site.last.out == plan.out + "Applied: no changes.\n"
    after = site.states()
    assert all(after[host]["state"] == "ok" and after[host]["last_run"] != before[host]["last_run"] for host in after)

    site.edit("web2")
    assert site.skip() == ["Drain web2"]
    assert site.text("web2") == "web1,web2,web3"
    assert "Skipped as unchanged: web1, web3.\n" in site.last.out
    assert site.skip() == []
    assert "Orphans" not in site.pyplay("plan", "site.yml", "--prune").out
    assert site.pyplay("drift", "--exit-code").code == 0


@pytest.mark.full
def test_loop_items_that_share_a_claim_do_not_keep_a_host_from_being_skipped(site):
    lines = {"lineinfile": {"path": OWN + ".lines", "line": "{{ item.line }}", "mode": "0644", "create": True}}
    site.converge(web({**lines, "loop": [{"line": "a"}, {"line": "b"}]}))
    for _ in range(2):  # the claim may have the arguments of either item
        site.apply("site.yml")
        assert site.skip() == []


@pytest.mark.full
def test_the_setting_skips_and_the_option_overrides_it(site):
    site.converge(web())
    site.pyplay.write({"ansible.cfg": "[defaults]\ninventory = hosts\n[pyplay]\nskip_unchanged = true\n"})
    assert site.apply("site.yml") == []
    assert site.apply("site.yml", "--no-skip-unchanged") == EVERY_DRAIN


@pytest.mark.full
@pytest.mark.parametrize(
    "tasks",
    [
        pytest.param([logged("Old"), {"command": "echo new"}], id="a new command"),
        pytest.param([], id="a dropped command"),
        pytest.param([logged("Old"), {"file": {"path": "{{ playbook_dir }}", "state": "directory"}}], id="a new claim"),
    ],
)
def test_other_inputs_make_the_hosts_run_once(site, tasks):
    site.converge(web(logged("Old")))
    site.write(web(*tasks))
    assert set(site.skip()) >= set(EVERY_DRAIN)
    assert site.skip() == []


@pytest.mark.full
@pytest.mark.parametrize("command", [("apply", "--auto-approve"), ("--limit", "web2")], ids=["apply", "regular run"])
def test_a_host_whose_last_run_failed_is_not_skipped(site, command):
    site.converge(web(post_tasks=[{"command": "test ! -e {{ playbook_dir }}/{{ inventory_hostname }}.sick"}]))
    (site.root / "web2.sick").touch()
    assert site.pyplay(*command, "site.yml").code == 2
    (site.root / "web2.sick").unlink()
    assert site.skip() == ["Drain web2"]
    assert site.skip() == []


@pytest.mark.full
def test_a_regular_run_makes_the_next_apply_run(site):
    site.converge(web(logged("Set-{{ size | default(1) }}")))
    assert site.pyplay("site.yml", "-e", "size=2", "--limit", "web2").code == 0
    assert site.skip() == ["Drain web2", "Set-1 web2"]
    assert site.skip() == []


@pytest.mark.full
def test_a_repair_that_a_command_decides_is_not_skipped(site):
    check = {"shell": f"sh {OWN}.check", "register": "flag", "changed_when": False, "failed_when": False}
    site.pyplay.write({f"web{number}.conf.check": "exit 0" for number in (1, 2, 3)})
    site.converge(web(check, logged("Repair", when="flag.rc != 0")))
    site.apply("site.yml")
    (site.root / "web2.conf.check").unlink()
    assert "Repair web2" in site.skip()
    assert "only the apply can tell whether 'Repair' has work" in site.last.out


@pytest.mark.full
def test_a_host_with_something_to_prune_runs(site):
    extra = {"copy": {"dest": OWN + ".{{ item }}", "content": "x"}, "loop": "{{ extras | default([]) }}"}
    site.pyplay.write({"host_vars/web3.yml": "extras: [a, b]"})
    site.converge(web(extra))
    site.pyplay.write({"host_vars/web3.yml": "extras: [a]"})
    assert site.skip() == []
    assert site.skip("--prune") == ["Drain web3"]
    assert not (site.root / "web3.conf.b").exists()


@pytest.mark.full
def test_a_skipped_host_keeps_its_facts_variables_and_groups(site):
    tasks = [
        {"stat": {"path": "/"}, "register": "top"},
        {"include_tasks": "more.yml"},
        {"group_by": {"key": "ready"}},
    ]
    site.pyplay.write({"more.yml": "- set_fact: {port: '{{ 80 if top.stat.isdir else 0 }}'}"})
    text = "{% for h in groups.ready %}{{ hostvars[h].ansible_facts.system }}:{{ hostvars[h].port }} {% endfor %}"
    first = {"hosts": "web", "gather_subset": "min", "tasks": tasks}
    site.converge(first, web(), balancer(text))
    wanted = site.text("lb1")
    assert wanted.count(":80 ") == 3
    site.edit("lb1")
    assert site.skip() == []
    assert site.text("lb1") == wanted
    assert "web" not in site.last.out.partition("PLAY RECAP")[2]


@pytest.mark.full
@pytest.mark.parametrize("expression", ["hostvars.web2.asked.stdout", "hostvars.web2.derived"])
def test_a_host_whose_result_another_needs_runs_and_the_plan_says_why(site, expression):
    ask = {"command": "echo answer", "register": "asked"}
    # The plan knows that a command reports a change, but that is not so if it is skipped.
    derive = {"set_fact": {"derived": "{{ 'answer' if asked is changed else 'skipped' }}"}}
    site.converge(web(ask, derive), balancer("{{ " + expression + " }}"))
    site.edit("lb1")
    assert site.skip() == ["Drain web2"]
    assert site.text("lb1") == "answer"
    assert "Not skipped: web2, because lb1 reads its variable" in site.last.out


def test_a_read_that_the_plan_has_not_seen_stops_its_host(site):
    ask = {"command": "echo answer", "register": "asked"}
    play = balancer("")
    play["tasks"] = [{"command": "echo pool", "register": "name"}, {"include_tasks": "{{ name.stdout }}.yml"}]
    pool = balancer("{{ hostvars.web2.asked.stdout | default('nothing') }}")["tasks"]
    site.pyplay.write({"pool.yml": yaml.safe_dump(pool)})
    site.converge(web(ask), play)
    assert site.skip(code=6) == []
    assert site.text("lb1") == "answer"
    assert "the task reads `asked` of web2, which is skipped" in site.last.out


@pytest.mark.full
@pytest.mark.parametrize(
    "keywords",
    [
        {"run_once": True},
        {"when": "inventory_hostname == ansible_play_hosts[0]"},
        {"when": "inventory_hostname == groups.web[0]"},
    ],
    ids=str,
)
def test_a_task_of_the_first_host_still_runs_for_the_others(site, keywords):
    site.converge(web(logged("Migrate", **keywords)))
    assert site.skip() == []
    site.edit("web3")
    assert site.skip() == ["Drain web3", "Migrate web1"]
    assert site.skip() == []


@pytest.mark.full
def test_the_others_get_the_result_of_run_once(site):
    ask = {"command": "echo answer", "register": "asked", "run_once": True}
    site.converge(web(ask, logged("Use-{{ asked.stdout }}")))
    site.edit("web3")
    assert site.skip() == ["Drain web3", "Use-answer web3"]


@pytest.mark.full
def test_a_host_whose_task_for_others_notifies_a_handler_runs_in_full(site):
    site.converge(web(logged("Migrate", run_once=True, notify="Restart"), handlers=[logged("Restart")]))
    site.edit("web3")
    assert site.skip() == ["Drain web1", "Drain web3", "Migrate web1", "Restart web1"]
    assert "web1, because it runs 'Migrate' for other hosts" in site.last.out


@pytest.mark.full
def test_the_hosts_keep_their_batches(site):
    site.converge(web(logged("{{ ansible_play_batch | join('+') }}"), serial=2))
    site.edit("web2")
    site.edit("web3")
    assert site.skip() == ["Drain web2", "Drain web3", "web1+web2 web2", "web3 web3"]


@pytest.mark.full
def test_a_saved_plan_compares_its_skipped_hosts(site):
    site.converge(web())
    site.edit("web2")
    assert site.pyplay("plan", "site.yml", "--skip-unchanged", "-o", "one.plan").code == 0
    assert site.apply("one.plan") == ["Drain web2"]
    assert site.pyplay("plan", "site.yml", "--skip-unchanged", "-o", "none.plan").code == 0
    site.edit("web1")
    assert site.apply("none.plan", code=6) == []
    assert "web1 no longer matches the plan" in site.last.out


@pytest.mark.full
def test_a_rollback_returns_the_host_that_was_not_skipped(site):
    conf = {"copy": {"dest": OWN + ".version", "content": "{{ version | default(1) | string }}"}}
    site.converge(web(conf, serial=1))
    site.pyplay.write({"host_vars/web2.yml": "version: 2"})
    assert site.skip() == ["Drain web2"]
    assert site.skip() == []
    done = site.pyplay("rollback", "--auto-approve")
    assert (done.code, (site.root / "web2.conf.version").read_text()) == (0, "1"), done.out + done.err
