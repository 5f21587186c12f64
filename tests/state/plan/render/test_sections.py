"""A change is printed once for all its hosts, and the host that differs stands out."""

from __future__ import annotations

import json
import re
from collections import Counter

import pytest
from hypothesis import given
from hypothesis import strategies as st
from linear import runs_linearly

from pyplay.report.output import Output
from pyplay.state.plan.render import drift_text, markdown
from pyplay.state.plan.render.host_names import HostNames
from pyplay.state.plan.render.lines import detail, diff_lines, title
from pyplay.state.plan.render.merging import HOST, SHORT_HOST, HostLines, merged
from pyplay.state.plan.render.sections import Sections

WEB = [f"web{number:03}" for number in range(1, 101)]


def printed(lines_of, hosts=WEB, verbosity=0):
    parts = []
    sections = Sections(Output(parts.append, parts.append, verbosity=verbosity), {"host_groups": {"web": hosts}})
    sections.write([HostLines([host], lines_of(host)) for host in hosts])
    return [line.strip() for line in "".join(parts).splitlines() if line]


def entry(*diff, subject="path /a", sign="~"):
    return [title(sign, subject, "", "Task"), *diff_lines("\n".join(diff))]


@pytest.mark.parametrize(
    ("hosts", "name"),
    [
        (WEB[:3], "web001, web002, web003"),
        (WEB, "web (100 hosts)"),
        (WEB[:6] + WEB[7:], "web except web007 (99 hosts)"),
        ([*WEB[:12], "db"], "db, web[001:012] (13 hosts)"),
        (["n10.dc1", "n8.dc1", "n9.dc1", "n12.dc1", "n011.dc1"], "n[8:10].dc1, n011.dc1, n12.dc1 (5 hosts)"),
        (WEB[::2], ", ".join(WEB[:16:2]) + " and more (50 hosts)"),
    ],
)
def test_hosts_are_named_by_group_or_range(hosts, name):
    assert HostNames({"host_groups": {"all": WEB, "web": WEB}}, Output(print, print)).of(hosts) == name


def test_a_merged_diff_has_its_removed_lines_before_its_added_ones():
    diffs = {"a": ("+one", "+two"), "b": ("+one", "+two"), "c": ("-old", "-older", "+three")}
    lines = printed(lambda host: entry(*diffs[host]), hosts=list(diffs))
    assert [line.split()[0] for line in lines[2:]] == ["-old", "-older", "+one", "+three", "+two"]


def test_own_names_are_no_difference_but_an_odd_value_is():
    def lines_of(host):
        return entry(" primary web001", f"+listen {host}:{99 if host == 'web007' else 81}", subject=f"path /{host}")

    assert printed(lines_of) == [
        "web (100 hosts):",
        f"~ path /{HOST}  [Task]",
        "primary web001",
        f"+listen {HOST}:81  ← web except web007 (99 hosts)",
        "+listen web007:99  ← only web007",
    ]
    assert "+listen web050:81  ← web050" in printed(lines_of, verbosity=1)
    assert printed(lambda host: entry(f"+{host[:6]}"), [f"{host}.test" for host in WEB])[2:] == [f"+{SHORT_HOST}"]


def test_own_addresses_fold_around_the_odd_ones():
    odd = {"web040": "10.0.0.40:99", "web050": "any:81"}
    lines = printed(lambda host: entry(sign="!", subject="command join " + odd.get(host, f"10.0.0.{host[3:]}:81")))
    assert lines[2:] == [
        "! command join 10.0.0.002:81  [Task]  ← web002",
        "… similar, with host-specific values; -v shows them  ← web[003:039], web[041:049], web[051:100] (96 hosts)",
        "! command join 10.0.0.40:99  [Task]  ← only web040",
        "! command join any:81  [Task]  ← only web050",
    ]


def test_an_address_of_another_network_is_not_folded():
    lines = printed(lambda host: entry("+bind " + ("0.0.0.0" if host == "web008" else f"10.0.0.{host[3:]}")))
    assert lines[-1] == "+bind 0.0.0.0  ← only web008"


def test_each_removal_is_named():
    lines = printed(lambda host: entry(sign="-", subject=f"path /{host}"))
    assert lines[1:] == [f"- path /{host}  [Task]  ← {host}" for host in WEB]


@pytest.mark.long
def test_a_long_new_file_folds_around_the_odd_line():
    def lines_of(host):
        text = [f"+line {number}" for number in range(60)]
        return entry("@@ -0,0 +1,60 @@", *text[:30], *["+debug"] * (host == "web009"), *text[30:])

    assert printed(lines_of)[7:] == [
        "+line 4",
        "… 25 more lines; -v shows them",
        "+debug  ← only web009",
        "… 30 more lines; -v shows them",
    ]
    assert printed(lines_of, verbosity=1).count("+line 59") == 1
    assert len(printed(lambda _: entry("@@ -1 +1,61 @@", " old", *["+new"] * 60))) == 64


def test_the_order_of_the_tasks_stays():
    def lines_of(host):
        return [title("!", word, "") for word in ("stop", "migrate", "start") if word != "migrate" or host == "web002"]

    assert printed(lines_of) == ["web (100 hosts):", "! stop", "web002:", "! migrate", "web (100 hosts):", "! start"]


WORDS = st.sampled_from(["a", "b", "c", "web001", "x OWN"])
ENTRIES = st.lists(st.tuples(WORDS, st.lists(WORDS, max_size=7)), max_size=3)


@pytest.mark.long
@given(ENTRIES, st.lists(ENTRIES, min_size=7, max_size=7))
def test_each_hosts_entries_can_be_read_back(common, own):
    texts, expected = [], Counter()
    for host, entries in zip(WEB, own, strict=False):
        texts.append(HostLines([host], []))
        for subject, details in common + entries:
            lines = [title("~", subject, ""), *map(detail, details)]
            lines = [line._replace(text=line.text.replace("OWN", host)) for line in lines]
            texts[-1].lines.extend(lines)
            expected[host, *(line.text for line in lines)] += 1
    read = Counter(
        (host, *(line.text.replace(HOST, host) for row in each.rows for line in row if host in row[line]))
        for each in merged(texts, abridges_names=True)
        for host in each.hosts
    )
    assert read == expected


@pytest.mark.parametrize("own_lines", [1, 9])
def test_the_work_is_linear_in_the_hosts(own_lines):
    def lines_of(host):
        return entry(f"+{host}", *(f"+{host[1:]} {number}" for number in range(own_lines)))

    assert runs_linearly(lambda count: printed(lines_of, [f"h{1000 + number}" for number in range(count)]), 20)


@pytest.mark.parametrize("write", [drift_text.write_drift, markdown.write_drift])
def test_drift_is_grouped_by_change(write):
    def report(host):
        mode = {"name": "mode", "applied": "0644", "found": "0777" if host == "web003" else "0600"}
        path = {"kind": "path", "id": "/etc/a", "scope": host, "drift": "changed", "tasks": ["Task"], "for_hosts": []}
        return {"status": "probed", "drifted": [{**path, "attributes": [mode], "stacks": []}], "not_probed": []}

    hosts, parts = {host: report(host) for host in WEB}, []
    document = {"hosts": hosts, "not_in_inventory": [], "totals": {"drifted": 100}, "accepted": False}
    write(document, Output(parts.append, parts.append))
    for expected in ("web[001:100]", "/etc/a", "0600", "0777  ← only web003"):
        assert "".join(parts).count(expected) == 1


@pytest.mark.long
def test_a_long_plan_ends_with_its_roles_and_odd_hosts(pyplay):
    files = "- copy: {dest: './{{ inventory_hostname }}.{{ item }}', content: '{{ n | default(1) }}'}\n  loop: [a, b, c, d, e, f, g, h, i]"
    pyplay.write(
        {
            "hosts": "[web]\nw[1:3]\nw4 n=2\n",
            "site.yml": "- {hosts: all, gather_facts: false, roles: [app], tasks: [{name: 'a : b', command: 'true'}]}",
            "roles/app/tasks/main.yml": files,
        }
    )
    text = pyplay("plan", "-i", "hosts", "-c", "local", "site.yml", "-o", "x.plan").out
    assert text.startswith("web (4 hosts):\n")
    overview = pyplay("show", "x.plan", "--format", "markdown").out.partition("<details>")[0]
    for shown in text, overview:
        assert re.search(r"\nrole +hosts +to create +actions\napp +4 +36 +0\n\(no role\) +4 +0 +4\n", shown), shown
        assert "Hosts that differ from the majority: w4 (9 entries)." in shown
    groups = json.loads(pyplay("show", "x.plan", "--json").out)["groups"]
    assert [group["hosts"] for group in groups] == [["w1"], ["w2"], ["w3"], ["w4"]]
