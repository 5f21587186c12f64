"""What a reviewer sees of a plan: undecided steps, converged hosts, folded trees and Markdown."""

from __future__ import annotations

import json
import re

import pytest

from pyplay.report.output import Output
from pyplay.state.plan.model.read_only_tasks import only_reads
from pyplay.state.plan.render import markdown

WORDS = "-i", "a,", "-c", "local", "site.yml"


def write_play(pyplay, tasks, **files):
    header = "- hosts: all\n  gather_facts: false\n  vars: {d: '{{ playbook_dir }}/d', who: shop}\n  tasks:\n"
    pyplay.write({"site.yml": header + "".join(f"  - {task}\n" for task in tasks), "d/old": "old\n", **files})


@pytest.mark.parametrize(
    ("action", "line", "expected"),
    [
        ("shell", "find -L /usr/bin -perm /go+w -type f", True),
        ("shell", r"find / -xdev \( -perm -4000 -o -perm -2000 \) ! -path '/proc/*' -print 2>/dev/null", True),
        ("shell", "grep -c '^a b$' /etc/*.conf | head -1 || test -f /x; [ -d /y ] >/dev/null 2>&1", True),
        ("command", "/usr/bin/getent passwd a>b", True),
        ("command", "systemctl is-enabled ssh", True),
        ("command", "ls -1 /etc", True),
        ("shell", "set -o pipefail &&\ndpkg -l nginx | sort -r | uniq | tail -n 1\ncommand -v git", True),
        ("command", "sort -o /a /b", False),
        ("command", "uniq /a /b", False),
        ("command", "tail -f /a", False),
        ("command", "hostname other", False),
        ("command", "dpkg -l --pre-invoke=x", False),
        ("shell", "command rm /a", False),
        ("command", "systemctl restart ssh", False),
        ("command", "find /x -delete", False),
        ("command", "find /x $ACTION", False),
        ("command", "/opt/cat /x", False),
        ("command", "cat /dev/urandom", False),
        ("command", "pam-auth-update --package", False),
        ("command", "cat 'x", False),
        ("shell", "find /x -name y '-exec' rm {} +", False),
        ("shell", "find /x -fprintf /y %p", False),
        ("shell", "find * -type f", False),
        ("shell", "cat /a > /b", False),
        ("shell", "cat /a >/dev/nullx", False),
        ("shell", "cat /a | tee /b", False),
        ("shell", "cat /a\nrm /a", False),
        ("shell", "cat /a & rm /a", False),
        ("shell", 'cat "$(rm /a)"', False),
        ("shell", "cat `rm /a`", False),
        ("shell", "PATH=/opt cat /a", False),
        ("shell", "", False),
        ("script", "cat /a", False),
    ],
)
def test_a_command_line_that_only_reads(action, line, expected):
    assert only_reads(action, {"_raw_params": line}) is expected


@pytest.mark.long
def test_undecided_steps_show_what_is_known(pyplay):
    write_play(
        pyplay,
        [
            "{name: 'Ask {{ who }}', command: echo 0640, register: r, changed_when: false}",
            "{copy: {dest: '{{ d }}/old', content: \"validated\\n\", validate: 'true {{ r.stdout }} %s'}}",
            "{template: {src: t.j2, dest: '{{ d }}/t'}, when: [who is defined, r.rc == 0]}",
            "{template: {src: pipe.j2, dest: '{{ d }}/p'}, when: r.rc == 1}",
            "{lineinfile: {path: '{{ d }}/lines', line: added, mode: '{{ r.stdout }}'}}",
            "{copy: {dest: '{{ d }}/s', content: hush1}, when: r.rc == 0, no_log: true}",
            "{copy: {dest: '{{ d }}/q', content: hush2}, when: r.rc == 0, diff: false}",
            "{ansible.posix.sysctl: {name: a.b, value: 7, sysctl_file: '{{ d }}/lines', reload: false}, when: r.rc == 1}",
        ],
        **{
            "t.j2": "for {{ who }}: {{ r.stdout }}\n",
            "pipe.j2": "{{ lookup('pipe', 'touch d/ran') }}",
            "d/lines": "a\n",
        },
    )
    planned = pyplay("plan", *WORDS, "-o", "x.plan")
    lines = [line.strip().replace(str(pyplay.root), "") for line in planned.out.splitlines()]
    for expected in (
        "! command echo 0640  [Ask shop, on localhost]",
        "~ path /d/old  [copy, on localhost]",
        "+validated",
        "when: r.rc == 0",
        "if run now: + path /d/t",
        "+for shop: (known after apply)",
        "depends on the result of 'Ask shop'; previewed with current values",
        "+added",
        "if run now: + sysctl /d/lines#a.b",
    ):
        assert expected in lines, planned.out + planned.err
    assert "hush" not in planned.out
    assert sorted(path.name for path in (pyplay.root / "d").iterdir()) == ["lines", "old"]
    applied = pyplay("apply", "x.plan")
    assert applied.code == 0, applied.out + applied.err
    assert (pyplay.root / "d/t").read_text() == "for shop: 0640\n"


@pytest.mark.long
def test_a_preview_uses_what_an_outdated_read_has_found(pyplay):
    write_play(
        pyplay,
        [
            "{command: 'true'}",
            "{find: {paths: '{{ d }}', patterns: '*.log'}, register: logs}",
            "{set_fact: {doomed: \"{{ logs.files | map(attribute='path') }}\"}}",
            "{file: {path: '{{ item }}', state: absent}, loop: '{{ doomed }}', when: item is not search('keep')}",
            "{stat: {path: '{{ d }}/{{ item }}'}, loop: [old], register: found}",
            "{lineinfile: {path: '{{ item.stat.path }}', line: added}, loop: '{{ found.results }}'}",
            "{file: {path: '{{ d }}/old', state: absent}, delegate_to: '{{ logs.files[0].gr_name }}'}",
        ],
        **{"d/a.log": "", "d/keep.log": ""},
    )
    planned = pyplay("plan", *WORDS)
    previews = re.findall(r"if run now: (\S \w+) \S+/d/([\w.]+)", planned.out)
    assert previews == [("- path", "a.log"), ("+ line", "old")], planned.out + planned.err
    assert "+added" in planned.out


MODULE = """#!/usr/bin/python
from ansible.module_utils.basic import AnsibleModule
module = AnsibleModule({"mark": {}, "text": {}}, supports_check_mode=%s)
open(module.params["mark"], "w").close()
text = module.params["text"]
module.exit_json(changed=True, **({"diff": {"before": "", "after": text + "\\n"}} if text else {}))
"""


@pytest.mark.long
def test_a_preview_goes_as_far_as_check_mode_would(pyplay):
    download = "get_url: {url: 'file://{{ d }}/old', dest: '{{ d }}/%s'}"
    write_play(
        pyplay,
        [
            "{command: 'true', register: r}",
            "{acme: {mark: '{{ d }}/diff', text: theirs}, when: r.rc == 0}",
            "{acme: {mark: '{{ d }}/bare'}, when: r.stdout == ''}",
            "{acme: {mark: '{{ d }}/never'}, when: r.rc == 1}",
            "{include_tasks: inner.yml, when: r.rc == 1}",
            "{blind: {mark: '{{ d }}/blind'}, when: r.rc == 0}",
            "{" + download % "got" + ", when: r.rc == 0}",
            "{" + download % "not" + ", when: r.rc == 1}",
            "{copy: {dest: '{{ d }}/hush', content: hush}, when: r.rc == 0, no_log: true}",
            "{copy: {dest: '{{ d }}/old', content: hush}, when: r.rc == 1, no_log: true}",
        ],
        **{
            "library/acme.py": MODULE % True,
            "library/blind.py": MODULE % False,
            "inner.yml": "- acme: {mark: '{{ d }}/inner'}",
        },
    )
    planned = pyplay("plan", *WORDS, "-o", "x.plan")
    previews = re.findall(r"if run now: (.*)", planned.out.replace(str(pyplay.root), ""))
    assert previews == ["~ module acme", "+ path /d/got (file)", "+ path (hidden by no_log)"], planned.out + planned.err
    assert "+theirs" in planned.out
    assert "hush" not in planned.out + pyplay("show", "x.plan", "--json").out
    assert sorted(path.name for path in (pyplay.root / "d").iterdir()) == ["bare", "diff", "old"]


@pytest.mark.long
def test_a_converged_host_has_nothing_to_do(pyplay):
    write_play(
        pyplay,
        [
            "{shell: 'find {{ d }} -type f -perm /o+w', register: found, changed_when: false}",
            "{file: {path: '{{ item }}', mode: o-w}, loop: '{{ found.stdout_lines }}'}",
            "{tempfile: {state: directory}, register: tmp}",
            "{copy: {dest: '{{ tmp.path }}/key', content: k}}",
            "{copy: {dest: '{{ d }}/old', content: \"old\\n\", validate: 'test -f {{ tmp.path }}/key -a -f %s'}}",
            "{file: {path: '{{ tmp.path }}', state: absent}}",
            "{block: [{file: {path: '{{ d }}/none', state: file}}], rescue: [{debug: {}}]}",
            "{file: {path: '{{ d }}/none', state: file}, failed_when: false}",
        ],
    )
    planned = pyplay("plan", *WORDS, "--exit-code")
    assert (planned.code, planned.out.splitlines()[-1]) == (0, "Nothing to do on 1 host: 1 unchanged."), planned.out
    assert re.findall(r"(?m)^ +(\S) file .*, rescued or ignored", planned.out) == ["x", "x"]
    assert "fails" not in planned.out

    (pyplay.root / "d/old").chmod(0o666)
    applied = pyplay("apply", *WORDS, "--auto-approve")
    assert (applied.code, "mode: 0666 -> 0664" in applied.out) == (0, True), applied.out + applied.err


@pytest.mark.long
def test_an_apply_neither_counts_nor_records_temporary_files(pyplay):
    write_play(
        pyplay,
        [
            "{tempfile: {state: directory}, register: tmp}",
            "{copy: {dest: '{{ tmp.path }}/key', content: k}}",
            "{file: {path: '{{ tmp.path }}', state: absent}}",
        ],
    )
    applied = pyplay("apply", *WORDS, "--auto-approve")
    assert (applied.code, "Applied: no changes." in applied.out + applied.err) == (0, True), applied.out + applied.err
    assert pyplay("ledger", "list").out == ""


@pytest.mark.long
@pytest.mark.parametrize(("added", "after"), [("other", "old\nother\nlast\n"), ("bad", "old\ngood\nlast\n")])
def test_an_apply_names_the_work_that_a_quiet_command_gives_an_edit(pyplay, added, after):
    write_play(
        pyplay,
        [
            f"{{shell: 'echo {added} >> d/old', changed_when: false}}",
            "{replace: {path: '{{ d }}/old', regexp: bad, replace: good}}",
            "{shell: 'echo last >> d/old'}",
        ],
    )
    applied = pyplay("apply", *WORDS, "--auto-approve")
    assert (applied.code, (pyplay.root / "d/old").read_text()) == (0, after), applied.out + applied.err
    assert ("[replace]" in applied.out.partition("not shown as a change")[2]) == (added == "bad")


@pytest.mark.long
def test_what_only_seems_harmless_is_not_trusted(pyplay):
    write_play(
        pyplay,
        [
            "{shell: 'echo 1 > {{ d }}/made', changed_when: false}",
            "{command: 'cat {{ d }}/made', register: made, changed_when: false}",
            "{tempfile: {path: '{{ d }}'}, register: tmp}",
            "{copy: {dest: '{{ tmp.path | dirname }}/beside', content: b}}",
            "{copy: {dest: '{{ tmp.path }}/../above', content: b}, when: made.stdout == '2'}",
        ],
    )
    steps = json.loads(pyplay("plan", *WORDS, "--json").out)["groups"][0]["steps"]
    assert [(step["verdict"], step["harmless"]) for step in steps] == [("action", True)] * 3 + [
        ("undecided", False)
    ] * 2


@pytest.mark.long
def test_a_new_file_that_is_listed_beside_folded_ones_keeps_its_diff(pyplay):
    files = {f"tree/www/{number}": f"page {number}\n" for number in range(12)}
    files |= {"tree/etc/sudoers.d/bob": "bob ALL=(ALL) ALL\n", "tree/.ssh/authorized_keys": "ssh-ed25519 AAAA bob\n"}
    write_play(pyplay, ["{copy: {src: tree/, dest: '{{ d }}/'}}"], **files)
    text = pyplay("plan", *WORDS).out
    assert "12 similar" in text
    assert [line in text for line in ("+bob ALL=(ALL) ALL", "+ssh-ed25519 AAAA bob", "+page")] == [True, True, False]


@pytest.mark.long
def test_similar_files_fold_and_different_ones_do_not(pyplay):
    files = {f"tree/{kind}{number}": f"{kind} {number}\n" for kind in ("new", "edit") for number in range(12)}
    files |= {f"d/edit{number}": f"was {number}\n" for number in range(12)}
    files |= {f"{top}/same{number}": text for top, text in (("tree", "2\n"), ("d", "1\n")) for number in range(12)}
    tasks = [
        "{name: Tree, copy: {src: tree/, dest: '{{ d }}/'}}",
        "{name: Loop, copy: {dest: '{{ d }}/{{ item }}', content: 'n{{ item }}'}, loop: '{{ range(11) }}'}",
    ]
    write_play(pyplay, tasks, **files)
    text = pyplay("plan", *WORDS, "-o", "x.plan").out
    folds = re.findall(r"(?m)^ +(\S) path \S+/d/… \((\d+) similar", text)
    assert sorted(folds) == [("+", "11"), ("+", "12"), ("~", "12")], text
    assert (text.count("+new"), text.count("+edit"), text.count("+2\n")) == (0, 12, 1)
    assert "23 to create, 24 to update" in text
    assert pyplay("show", "x.plan", "-v").out.count("+new") == 12

    page = pyplay("show", "x.plan", "--format", "markdown").out
    assert page.startswith("**Plan for 1 host: 23 to create, 24 to update.**\n\n<details><summary><code>a</code>")
    assert "\n+        edit 3\n" in page
    refused = pyplay("show", "x.plan", "--format", "markdown", "--json")
    assert (refused.code, "--json cannot be used with --format markdown" in refused.err) == (5, True)


def drift_page(hosts, count, name="/etc/é"):
    def report(host):
        attributes = [{"name": "mode", "applied": "0600", "found": "0644"}]
        tasks = [f"T{host}"]  # so that no two hosts share an entry
        changed = {"scope": host, "kind": "path", "tasks": tasks, "for_hosts": [], "attributes": attributes}
        changed["stacks"] = ["site.yml"]
        drifted = [{**changed, "id": f"{name}{host}{number}", "drift": "changed"} for number in range(count)]
        gone = {**changed, "id": "/last", "drift": "gone", "attributes": []}
        return {"status": "probed", "drifted": [*drifted, gone], "not_probed": []}

    parts = []
    document = {"hosts": {host: report(host) for host in hosts}, "totals": {"drifted": 1}, "accepted": False}
    markdown.write_drift(
        {**document, "not_in_inventory": [], "complete": True}, Output(parts.append, print, colour=True)
    )
    return "".join(parts)


@pytest.mark.long
@pytest.mark.parametrize(("hosts", "count"), [(1, 5000), (40, 200), (500, 1)])
def test_markdown_fits_a_comment_and_keeps_what_matters_most(hosts, count):
    page = drift_page([f"h{number}" for number in range(hosts)], count)
    assert len(page.encode()) <= markdown.MAX_BYTES
    assert page.startswith(f"**Drift on {hosts} of {hosts} host")
    assert "omitted to fit a comment" in page
    assert page.count("<details>") == page.count("</details>")
    assert page.count("<details><summary><code>") == page.count("path /last is missing") == min(hosts, 50)


def test_names_from_hosts_stay_inside_their_code():
    page = drift_page(["<img src=x>"], 1, name="````\n</details>")
    assert "<summary><code>&lt;img src=x&gt;</code></summary>\n\n`````diff\n" in page
    assert "\x1b" not in page
    assert "omitted" not in page
