"""Which edges tasks get. The tasks of a row are called a, b, c …; `a<b` says that b waits for a."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest
from graph_plays import GraphPlay

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.scheduler.graph.algorithms import essential_edges
from pyplay.scheduler.graph.build import Draft, build
from pyplay.state.plan.render.pictures import pictures

if TYPE_CHECKING:
    from pathlib import Path

SET, SHOW, RUN = "set_fact: {r: 1}", "debug: {var: r}", "command: x"
COPY, OTHER = "copy: content=x dest=/srv/a/f", "copy: content=x dest=/srv/a/g"
LINK, GET = "file: path=/srv/l src=/srv/a state=link", "get_url: url=http://x dest=/tmp/d"
HEAD = (
    "vars: {via: '{{ deep }}', deep: {k: ['{{ r }}']}, top: /srv/a, ansible_port: '{{ gate }}', cut: '/srv/b/{{ r }}'}"
)
ROWS = {
    "siblings": ([COPY, OTHER], ""),
    "register": (["stat: path=/x, register: r", "debug: {}, when: r.stat.exists"], "a<b:reference"),
    "through variables": ([SET, "debug: {msg: '{{ via }}'}"], "a<b:reference"),
    "included template": ([SET, "template: src=outer.j2 dest=/x"], "a<b:reference"),
    "unknown template": ([COPY, "template: {src: '{{ nobody }}', dest: /x}"], "a<b:barrier"),
    "overwritten": ([SET, SHOW, SET], "a<b:reference b<c:order"),
    "perhaps overwritten": ([SET, SET + ", when: x", SHOW], "a<b:reference b<c:reference"),
    "later variable": (["debug: {msg: '{{ r }}'}", SET], "b<a:reference"),
    "later variable with a default": (["debug: {msg: '{{ r | d(0) }}'}", SET], "a<b:order"),
    "later variable in an unread member": (["debug: {msg: '{{ deep.other }}'}", SET], "a<b:order"),
    "computed name": ([COPY, "debug: {msg: '{{ vars[x] }}'}", OTHER], "a<b:barrier b<c:barrier"),
    "hostvars": ([COPY, "debug: {msg: '{{ hostvars[x][y] }}'}, depends_on: []"], "a<b:barrier"),
    "lookup": ([COPY, "debug: {msg: \"{{ lookup('pipe', 'x') }}\"}"], "a<b:barrier"),
    "variable used by the connection": (["set_fact: {gate: 22}", COPY], "a<b:barrier"),
    "a parent directory": (["file: {path: '{{ top }}', state: directory}", COPY, OTHER], "a<b:resource a<c:resource"),
    "directory made on the way": (["file: path=/srv/a/b/c state=directory", COPY], "a<b:order"),
    "part": ([COPY, "lineinfile: path=/srv//a/./f line=x"], "a<b:resource"),
    "readers": ([COPY, "stat: path=/srv/a/f", "slurp: src=/srv/a/f"], "a<b:resource a<c:resource"),
    "removed tree": ([COPY, OTHER, "file: path=/srv state=absent"], "a<c:resource b<c:resource"),
    "loop": (["file: {path: '{{ top }}/{{ item }}'}, with_items: [e, f]", COPY, OTHER], "a<b:resource"),
    "unknown path": ([SET, "file: {path: '{{ r }}'}", COPY], "a<b:reference b<c:barrier"),
    "partly known path": ([SET, "file: {path: '{{ cut }}'}", COPY], "a<b:reference"),
    "home": (["file: path=~/x", COPY], "a<b:barrier"),
    "owner": (["user: name=u, depends_on: []", COPY + " owner=u", OTHER], "a<b:resource"),
    "packages": (["apt: name=a", "package: name=b", COPY, "file: path=/etc/b"], "a<b:barrier b<d:barrier"),
    "downloaded package": (["get_url: url=http://x dest=/tmp/d", "apt: deb=/tmp/d"], "a<b:resource"),
    "depends_on lifts a barrier": ([COPY, OTHER, RUN + ", depends_on: a"], "a<c:depends_on"),
    "in vars, by id": ([COPY + ", id: i", OTHER, RUN + ", vars: {pyplay_depends_on: [i]}"], "a<c:depends_on"),
    "later task": ([RUN + ", depends_on: c", RUN, RUN], "b<c:barrier c<a:depends_on"),
    "moves with its dependents": (["file: path=/srv/a, depends_on: c", COPY, RUN], "a<b:resource c<a:depends_on"),
    "against the written order": ([COPY + ", depends_on: b", "file: path=/srv/a"], "b<a:depends_on"),
    "through an unselected task": ([COPY, RUN + ", depends_on: a, tags: never", RUN + ", depends_on: b"], "a<c:depends_on"),
    "commands of a block stay in order": (
        [COPY, "depends_on: [], block: [{name: x, command: x}, {name: y, command: y}]", RUN + ", depends_on: b"],
        "x<y:barrier y<c:depends_on",
    ),
    "through a link": ([LINK, "stat: path=/srv/l/f", COPY], "a<b:resource b<c:resource"),
    "relative link of an earlier run": (["stat: path=/srv/l/f", COPY, "file: path=/srv/l src=a, tags: never"], "a<b:resource"),
    "link to a link": ([LINK, "command: ln -s /srv/l /m", "stat: path=/m/f", COPY], "a<b:barrier b<c:barrier c<d:resource"),
    "circle of links": (["file: path=/l src=/l/x", "stat: path=/l"], "a<b:resource"),
    "links of the system": (["file: path=/lib/x", "file: path=/usr/lib/x", "file: path=/run/x", "file: path=/var/run/x"], "a<b:resource c<d:resource"),
    "name resolution": (["lineinfile: path=/etc/hosts line=x", GET, COPY], "a<b:barrier"),
    "deploy key": (["copy: content=x dest=/home/u/.ssh/id_rsa", "git: repo=git@x:y dest=/srv/y"], "a<b:barrier"),
    "certificates": (["apt: name=ca-certificates", GET], "a<b:barrier"),
    "downloads beside packages": (["apt: name=a", GET, GET + "2"], ""),
    "sudoers": (["copy: content=x dest=/etc/sudoers.d/u", COPY], "a<b:barrier"),
    "directory of a package": (["apt: name=a", "file: path=/var/a/f", "file: path=/var/tmp/f"], "a<b:barrier"),
    "home of a user": (["user: name=u, depends_on: []", "file: path=/home/u/f"], "a<b:barrier"),
    "web root made on the way": (["file: path=/var/www/a state=directory", "file: path=/var/www/f"], "a<b:order"),
    "directory made too late": ([COPY + ", ignore_errors: true", "file: path=/srv/a/b state=directory"], "a<b:order"),
    "directory only pretended": (["file: path=/srv/a/b state=directory, check_mode: true", "file: path=/srv/a/c state=directory", COPY], "a<b:order b<c:order"),
    "source on the controller": (["file: {path: '{{ playbook_dir }}/files/s'}", "copy: src=s dest=/x, connection: local"], "a<b:barrier"),
    "cached fact": (["set_fact: {r: 1, cacheable: true}", "debug: {var: ansible_facts.r}"], "a<b:barrier"),
    "loop over its own variable": ([SET, "debug: , loop: '{{ r }}', loop_control: {loop_var: r}"], "a<b:reference"),
    "test by its name": ([COPY, "debug: {msg: \"{{ ['/x'] | select('exists') }}\"}"], "a<b:barrier"),
    "role": (["import_role: name=web", OTHER, RUN + ", depends_on: 'role:web'"], "w<c:depends_on"),
    "role that is included": (["include_role: name=web", RUN + ", depends_on: 'role:web'"], "a<b:depends_on"),
    "by its id": ([COPY + ", vars: {pyplay_id: i}", OTHER, RUN + ", depends_on: 'id:i'"], "a<c:depends_on"),
    "fact of a module": (["own: , depends_on: []", "debug: {var: f}", "debug: {var: top}"], "a<b:order"),
    "no fact of a module": (["own: , depends_on: []", SET, "debug: {msg: '{{ r }}{{ item }}'}, loop: [1]"], "b<c:reference"),
    "result of a skipped task": (["stat: path=/x, register: r", "stat: path=/x, register: r, when: x"], "a<b:order"),
    "overwritten in a loop": ([SET, SET + ", loop: [1]"], "a<b:reference"),
    "later variable that has a value": (["debug: {msg: '{{ top }}'}", "set_fact: {top: 1}"], "a<b:order"),
    "later variable behind a fence": (["debug: {msg: '{{ r }}'}", "ping: , run_once: true", SET], "a<b:barrier b<c:barrier"),
    "later variable that a file may set": (["include_vars: v.yml", "debug: {msg: '{{ r }}'}", SET], "a<b:barrier b<c:order"),
    "later variable that a module may set": (["own: ", "debug: {msg: '{{ r }}'}", SET], "a<b:barrier b<c:order"),
    "below a directory that surely exists": (["file: path=/srv/a/b state=directory", "file: path=/srv/a/c state=directory", COPY], "a<b:order a<c:order"),
    "below a directory that may exist": (["file: path=/srv/a/b state=directory, when: x", "file: path=/srv/a/c state=directory", COPY], "a<b:order b<c:order"),
    "link in a tree": ([COPY, "file: path=/t recurse=true", "file: path=/t/l src=/srv/a, tags: never"], "a<b:resource"),
    "link in a directory": ([COPY, "file: path=/t", "file: path=/t/l src=/srv/a, tags: never"], ""),
    **{
        action: ([COPY, f"{action}: {{}}", OTHER], "a<b:barrier b<c:barrier")
        for action in ("service", "uri", "wait_for", "mount", "user", "apt_repository", "iptables", "assert", "shell")
    },
}  # fmt: skip


def loaded(root: Path, tasks: list[str], hosts: str = "h") -> GraphPlay:
    (root / "outer.j2").write_text("{% include 'inner.j2' %}")
    (root / "inner.j2").write_text("{{ via }}")
    (root / "library").mkdir()
    (root / "library/own.py").touch()
    (root / "roles/web/tasks").mkdir(parents=True)
    (root / "roles/web/tasks/main.yml").write_text("- {name: w, debug: {}}")
    return GraphPlay(root, "".join(f"- {{name: {chr(97 + n)}, {task}}}\n" for n, task in enumerate(tasks)), HEAD, hosts)


@pytest.mark.parametrize(("tasks", "expected"), ROWS.values(), ids=list(ROWS))
def test_each_edge_has_its_reason_and_origin(tmp_path: Path, tasks: list[str], expected: str) -> None:
    analysis = loaded(tmp_path, tasks).analysis()
    graph = build(Draft(analysis.items, analysis.dependencies()))
    names = [node.task and node.task.name for node in graph.nodes]
    edges = [(names[m], names[n], graph.needs[n][m]) for n, m in essential_edges(graph.needs) if names[n] and names[m]]
    assert " ".join(sorted(f"{first}<{then}:{edge.reason}" for first, then, edge in edges)) == expected
    assert all(edge.origin for _, _, edge in edges)


@pytest.mark.parametrize(("tasks", "expected"), [
    ([f"{RUN}, depends_on: {name}" for name in "bcaed"], ["Cycle: d → e → d", "Cycle: a → b → c → a"]),
    ([RUN + ", depends_on: a"], ["Cycle: a → a"]),
    (["set_fact: {p: '{{ s }}'}", "set_fact: {s: '{{ p }}'}"], ["Cycle: a → b → a"]),
    ([RUN + ", depends_on: c", "meta: flush_handlers", RUN], ["Cycle: a → c → b → a"]),
])  # fmt: skip
def test_cycles_show_each_step_with_its_location(tmp_path: Path, tasks: list[str], expected: list[str]) -> None:
    faults = list(loaded(tmp_path, tasks).analyses.check_dependencies())
    assert [fault.message for fault in faults] == expected
    assert all(sum("site.yml:" in note for note in fault.notes) == fault.message.count("→") for fault in faults)


def test_a_task_cannot_wait_for_a_later_section(tmp_path: Path) -> None:
    with pytest.raises(PlaybookError, match="'x' waits for 'y', which cannot run first"):
        loaded(tmp_path, ["block: [{name: x, ping: , depends_on: y}], always: [{name: y, ping: }]"]).analysis()


@pytest.mark.parametrize(("watched", "reference", "problem"), [
    (COPY, "z", "is not a task in this play"),
    (SHOW, "a", "manages no resource"),
    (COPY, "c", "does not come before it"),
    (COPY + ", run_once: true", "a", "runs on one host only"),
    (COPY, "{task: a, item: 1}", "has no loop"),
    (COPY + ", loop: [1], no_log: true", "{task: a, item: 1}", "hides its items with no_log"),
    (COPY + ", loop: [2]", "{task: a, item: 1}", "has no such item"),
    *((COPY + loop, "{task: a, item: 1}", "") for loop in (
        ", loop: [1]", ", loop: '{{ x }}'", ", loop: ['{{ x }}']", ", with_items: [[1]]",
        ", loop: [2], loop_control: {label: l}",
    )),
    (COPY + ", no_log: true", "a", ""),
])  # fmt: skip
def test_what_a_trigger_may_name(tmp_path: Path, watched: str, reference: str, problem: str) -> None:
    play = loaded(tmp_path, [watched, f"{OTHER}, lifecycle: {{replace_triggered_by: [{reference}]}}", LINK])
    problems = [fault.message.partition("which ")[2] for fault in play.analyses.check_dependencies()]
    assert problems == [problem] * bool(problem)


@pytest.mark.parametrize(("hosts", "task", "is_shared"), [
    ("h", OTHER + ", delegate_to: d", False),
    ("h\ng", OTHER, False),
    ("h\ng", OTHER + ", connection: local", True),
    ("h ansible_host=a\ng ansible_host=a", OTHER, True),
    ("h ansible_host=a\ng ansible_host=a ansible_port=2", OTHER, False),
    ("h ansible_host='{{ a }}'\ng ansible_host='{{ a }}'", OTHER, False),
    ("h ansible_connection=local\nlocalhost", OTHER, True),
])  # fmt: skip
def test_hosts_wait_for_each_other_if_they_may_be_one_machine(
    tmp_path: Path, hosts: str, task: str, *, is_shared: bool
) -> None:
    analysis = GraphPlay(tmp_path, f"- {COPY}\n- stat: path=/srv/a/f\n- {{{task}}}", hosts=hosts).analysis()
    assert bool(analysis.across_hosts(list(analysis.groups()))) == is_shared


def test_needs_are_distinguished_from_barriers(tmp_path: Path) -> None:
    dependencies = loaded(tmp_path, [SET, RUN, SHOW]).analysis().dependencies()
    assert [each.needs.name for each in dependencies if each.task.name == "c" and each.reason.is_need] == ["a"]


def test_equal_hosts_share_one_graph(tmp_path: Path) -> None:
    analysis = loaded(tmp_path, ["file: {path: '{{ p }}'}", COPY], "h[1:1000] p=/x\nodd p=/srv").analysis()
    assert [(len(each.hosts), len(analysis.dependencies(each))) for each in analysis.groups()] == [(1000, 0), (1, 1)]


def test_a_reference_in_the_variables_of_one_host_counts(tmp_path: Path) -> None:
    analysis = loaded(tmp_path, [SET, "debug: {var: p}"], "h p=1\nodd p='{{ r }}'").analysis()
    assert [each.detail for each in analysis.dependencies()] == ["r"]


@pytest.mark.parametrize(("tasks", "expected"), [
    ([COPY, "command: 'cat {{ top }}/f', depends_on: []"], ["a b /srv/a/f"]),
    ([COPY, "command: cat /srv/a/f, depends_on: a"], []),
    (["shell: /bin/x >/dev/null, depends_on: []"] * 2, []),
    (["shell: echo > out, depends_on: []", "command: cat out, depends_on: []"], ["a b the name out"]),
    (["apt: name=jq", "command: /usr/bin/jq, depends_on: []"], ["a b the name jq"]),
    (["file: path=/usr/bin/tool", "command: /bin/tool, depends_on: []"], ["a b /usr/bin/tool"]),
    (["file: path=/etc/nginx/x", "service: name=nginx, depends_on: []"], ["a b the software nginx"]),
    ([COPY, "get_url: url=http://localhost/f dest=/tmp/d"], ["a b the name f"]),
    (["get_url: url=http://x/f dest=/a/f", "get_url: url=http://x/f dest=/b/f"], []),
    ([COPY, "debug: {msg: \"{{ lookup('file', '/srv/a/f') }}\"}, depends_on: []"], ["a b /srv/a/f"]),
    ([COPY, "debug: {msg: \"{{ query('file', '/srv/a/f') }}\"}, depends_on: []"], ["a b /srv/a/f"]),
    ([COPY, "copy: {content: x, dest: /v, validate: 'cmp /srv/a/f %s'}, depends_on: []"], ["a b /srv/a/f"]),
    ([COPY + ", no_log: true", "command: cat /srv/a/f, depends_on: []"], ["a b (hidden by no_log)"]),
    ([COPY, "command: cat /srv/a/f, depends_on: [], no_log: true"], ["a b (hidden by no_log)"]),
    (["command: cat /srv/a/f, depends_on: [], changed_when: false"] * 2, []),
    (["command: cat /srv/a/f, depends_on: []"] * 2, ["a b /srv/a/f"]),
    ([SET, "debug: {msg: '{{ vars[x] }}'}, depends_on: []"], ["a b the variable r"]),
    (["include_tasks: more.yml", "command: cat /i, depends_on: []"], ["x y /i"]),
])  # fmt: skip
def test_the_audit_names_unordered_tasks_that_share_something(
    tmp_path: Path, tasks: list[str], expected: list[str]
) -> None:
    (tmp_path / "more.yml").write_text("[{name: x, file: path=/i}, {name: y, command: cat /i, depends_on: []}]")
    play = loaded(tmp_path, tasks)
    (picture,) = pictures(play.analyses, auditing=play.project.loader)
    assert [f"{first.name} {second.name} {shared}" for first, second, shared in picture.findings] == expected
