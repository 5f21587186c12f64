"""What a task reads and sets, and why others may not run beside it."""

import pytest
from graph_plays import tasks_by_text

FILES = {
    "plain.j2": "{{ a }}{% include 'plain.j2' %}",
    "trimmed.j2": "#jinja2: trim_blocks: False\n{{ a }}",
    "mentions.j2": "a_string {{ a }}",
    "delimiters.j2": "#jinja2: variable_start_string: '[['\n",
    "prefix.j2": "#jinja2: line_statement_prefix: '%'\n",
    "vaulted.j2": "$ANSIBLE_VAULT;1.1;AES256\n00",
    "large.j2": " " * (2**20 + 1),
}
HEAD = "vars: {ansible_port: '{{ gate }}'}\nvars_files: ['{{ chosen }}.yml']"
FILE, UNREADABLE = "file: {path: /a}", "its template cannot be read in advance"
OTHERS, STEERS = "it runs other programs or tasks", "it sets a variable used by the connection or by vars_files"

BARRIERS = {
    FILE: "",
    "command: x": "it runs command",
    "file: '{{ a }}'": "its options are not known in advance",
    "file: , args: '{{ a }}'": "its options are not known in advance",
    FILE + ", module_defaults: {ansible.builtin.file: {mode: 1}}": "its options are not known in advance",
    FILE + ", module_defaults: {copy: {mode: 1}}": "",
    FILE + ", with_items: [1]": "",
    FILE + ", with_lines: x": "it calls the lookup 'lines'",
    FILE + ", async: 1": OTHERS,
    "copy: {content: a, dest: /a, validate: 'x %s'}": OTHERS,
    FILE + ", lifecycle: {prevent_destroy: true}": "",
    FILE + ", until: a": "",
    "stat: {path: /a}, until: a": "it checks something",
    "stat: {path: /a}, retries: 2": "it checks something",
    "apt: {name: a}, until: a": "",
    FILE + ", failed_when: a": "it checks something",
    FILE + ", failed_when: false": "",
    FILE + ", when: '{{ a }}'": "it computes an expression",
    "template: {src: plain.j2, dest: /a, variable_start_string: '[['}": UNREADABLE,
    **{f"template: {{src: {name}.j2, dest: /a}}": "" for name in ("plain", "trimmed", "mentions")},
    **{f"template: {{src: {name}.j2, dest: /a}}": UNREADABLE for name in ("delimiters", "prefix", "vaulted", "large", "no")},
}  # fmt: skip
FENCES = {
    "set_fact: {a: 1}": "",
    FILE + ", register: a": "",
    "meta: noop": "it controls the play's flow",
    "include_tasks: a.yml": "it includes",
    "include_vars: a.yml": "it may set any variable",
    "service_facts: ": "it may set any variable",
    "set_fact: {'{{ a }}': 1}": "it may set any variable",
    "set_fact: {a: 1, cacheable: true}": "it sets facts",
    "pause: ": "it runs pause",
    FILE + ", run_once: true": "its result also applies to other hosts",
    FILE + ", delegate_facts: true": "its result also applies to other hosts",
    FILE + ", delegate_to: a": "it is delegated",
    FILE + ", delegate_to: a, depends_on: []": "",
    "fetch: {src: a, dest: b}": "it writes on the controller",
    "fetch: {src: a, dest: b}, depends_on: []": "",
    "debug: {var: play_hosts}": "it reads play_hosts",
    **{f"set_fact: {{{name}: 1}}": STEERS for name in ("ansible_other", "gate", "chosen")},
}
READS = {  # what it may read, what it cannot do without, and what it sets
    "debug: {msg: '{{ a }}'}, register: r": ("a", "a", "r"),
    "debug: {var: a}": ("a", "", ""),
    "assert: {that: [a, b]}": ("a b", "", ""),
    "debug: {msg: '{{ a }}'}, when: [b, c]": ("a b c", "b", ""),
    "debug: {msg: '{{ a }}'}, ignore_errors: true": ("a", "", ""),
    "debug: , when: a, ignore_errors: true": ("a", "", ""),
    "debug: {msg: '{{ a }}'}, loop: '{{ b }}'": ("a b", "b", ""),
    "debug: {msg: '{{ a }}'}, with_items: '{{ b }}'": ("a b", "", ""),
    "debug: , when: a, loop: [1], loop_control: {label: '{{ b }}', break_when: c}": ("a b c", "", ""),
    "debug: , become_user: '{{ a }}', vars: {ansible_user: '{{ b }}', unused: '{{ c }}'}": ("a b", "", ""),
    "debug: , register: {r: a, s: b}": ("a b", "", "r s"),
    "set_fact: {r: 1, cacheable: false}": ("", "", "r"),
    "template: {src: plain.j2, dest: /a}": ("a", "", ""),
}


@pytest.fixture(scope="module")
def profile(tmp_path_factory):
    root = tmp_path_factory.mktemp("profiles")
    for name, text in FILES.items():
        (root / name).write_text(text)
    play, tasks = tasks_by_text(root, [*BARRIERS, *FENCES, *READS], HEAD)
    profiles = play.analyses.profiles(play.play)
    return {text: profiles[task] for text, task in tasks.items()}


@pytest.mark.parametrize("task", BARRIERS)
def test_why_a_task_is_a_barrier(profile, task):
    assert profile[task].barrier == BARRIERS[task]


@pytest.mark.parametrize("task", FENCES)
def test_why_a_task_is_a_fence(profile, task):
    assert profile[task].fence == FENCES[task]


@pytest.mark.parametrize("task", READS)
def test_what_a_task_reads_needs_and_sets(profile, task):
    found = profile[task]
    assert tuple(" ".join(sorted(names)) for names in (found.reads, found.required, found.sets)) == READS[task]
