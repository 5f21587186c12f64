# Values that depend on the release. test_old_release.py shows each under ansible-core 2.16 and under compat = 2.16.
vars:
  n: 5
  f: 1.5
  nothing: null
  flag: true
  word: text
  day: 2030-01-02
  json_text: '{"a": [1, true, null]}'
  list_text: "['a', 2]"
  d: {b: 1, a: [x, 2], z: null}
  indirect: "{{ n }}"
  indirect_null: "{{ nothing }}"
  dumped: "{{ d | to_json }}"
  partly: {good: 1, bad: "{{ missing }}"}
  name_of_n: n
  check: n == 5
  ansible_managed: from a variable
templates:
  - "{{ n }}"
  - "{{ n }}\n"
  - "{{ indirect }}"
  - "{{ vars['indirect'] | length }}"
  - "{{ vars.partly.bad is defined }}"
  - "{{ vars.n }}"
  - "{{ vars.d }}"
  - "{{ d.b }}"
  - "{{ d.b }}\n"
  - "{{ n + 1 }}"
  - "{{ '7' | int }}"
  - "{{ f }}"
  - "{{ f * 2 }}"
  - "{{ indirect * 2 }}"
  - "{{ indirect == 5 }}"
  - "{{ [n, indirect] }}"
  - "{{ nothing }}"
  - "{{ indirect_null }}"
  - "{{ d.z }}"
  - "{{ word | regex_search('q') }}"
  - "{{ nothing | bool }}"
  - "{% if false %}x{% endif %}"
  - "{{ 'x' if false }}"
  - "{# a comment #}"
  - "{{ flag }}"
  - "{{ not flag }}\n"
  - "{{ 'True' }}"
  - "{{ 'true' }}"
  - "{% if flag %}False{% endif %}"
  - "{{ day }}"
  - "{{ json_text }}"
  - "{{ list_text }}"
  - " {{ list_text }}"
  - "{{ list_text }} and more"
  - "[{{ n }}, {{ f }}]"
  - "[{% for i in [1, 2] %}'{{ i }}',{% endfor %}]\n"
  - "{{ '{' }}'k': {{ n }}}"
  - "[{{ word }}]"
  - "{{ '[1] * 2' }}"
  - "{{ d | to_json }}"
  - "{{ d | to_json }}\n"
  - "{{ d | to_nice_json }}"
  - "{{ d | to_json | trim }}"
  - "{{ d | tojson }}"
  - "{{ d | ansible.builtin.to_json }}"
  - "{{ d | to_yaml }}"
  - "{{ d | string }}"
  - "{{ flag | string }}"
  - "{{ dumped }}"
  - "{{ dumped | default('x') }}"
  - "{{ flag | ternary(dumped, '') }}"
  - "{{ json_text | from_json }}"
  - "{{ dumped | from_json }}"
  - "{{ 'a.b' | splitext }}"
  - "is {{ d | dictsort }}"
  - "is {{ d.items() }}"
  - "is {{ [1] | zip([2]) }}"
  - "is {{ d }} {{ nothing }} {{ [day] }}"
  - "{{ range(3) }}"
  - "{{ d.keys() }}"
  - "{{ d.a | map('string') }}"
  - "{% set x %}{{ n }}{% endset %}{{ [x] }}"
  - "{% macro m() %}[{{ n }}]{% endmacro %}{{ m() | length }}"
  - "{{ partly is defined }}"
  - "{{ partly | default('whole') }}"
  - "{{ word | type_debug }}"
  - "{{ n.__class__.__name__ }}"
  - "{{ {'k': missing | default(omit) | lower, 'l': 1} }}"
  - "{{ omit is string }}"
  - "{{ lookup('template', 'json.j2') }}"
  - "{{ lookup('template', 'json.j2', convert_data=false) }}"
  - "{{ lookup('template', 'json.j2') | string }}"
  - "{{ lookup('template', 'number.j2') }}"
  - "{{ lookup('template', 'text.j2') }}"
  - "{{ lookup('file', 'json.j2') }}"
  - "{{ lookup('vars', '{{ name_of_n }}') }}"
  - "{{ lookup('vars', 'dumped') }}"
  - "{{ lookup('file', 'missing', errors='ignore') }}"
  - "{{ 'x' | vault('p', vaultid='old') | unvault('p', vaultid='old') }}"
  - "{{ ansible_version.major }}.{{ ansible_version.minor }}.x"
  - "{{ [missing is string, missing is mapping, missing is none, missing is sequence, missing is sameas true] }}"
  - "{{ missing | type_debug }}"
  - "{{ [{'a': 1}, {}] | rejectattr('a', 'none') | map(attribute='a') | list | length }}"
  - "{{ d.get('b', missing) }}"
  - "{% set _ = d.__setitem__('b', 2) %}{% set _ = d.__delitem__('z') %}{% set _ = d.a.__iadd__([3]) %}{{ d }}"
  - "{{ [d.__contains__('b'), d.a.__len__(), n.__str__(), n.__and__(4), d.__iter__ is defined] }}"
  - "{{ dict(a=missing, b=1).b }}"
  - "{{ omit is match('__omit') }}"
  - "yes"
  - "No"
  - "{{ 'FALSE' }}"
conditions:
  - word
  - [[false]]
  - {a: b}
  - missing is not none
  - indirect_null
  - "{{ check }}"
  - "not {{ check }}"
  - "{{ check }} and {{ flag }}"
  - "{{ name_of_n }} == 5"
  - "{{ name_of_n }}othing is defined"
  - "{{ word }} is defined"
  - "{{ indirect }} > 4"
  - "{{ missing | default('false') }}"
  - "{{ word | regex_search('q') }}"
  - "'x' in {{ d.a }}"
  - "'{{ n }}' == '5'"
  - "'{{ nothing }}' == ''"
  - "'<{{ d['a'][0] }}>' | length == 3"
  - "{% if flag %}false{% else %}true{% endif %}"
  - "indirect == '5'"
  - "partly is undefined"
files:
  partly.yml: 'late: "{{ missing }}"'
  json.j2: '{"n": {{ n }}}'
  number.j2: "{{ n }}"
  text.j2: |
    #jinja2: no_such_option: True
    {{ ansible_managed }} {{ d | dictsort }} {{ nothing }} {{ indirect | to_json }}
  macro.j2: "{% macro m() %}{{ d.a }}{% endmacro %}{{ m() | length }} {{ d.z }}{{ flag }}"
tasks:
  - include_vars: partly.yml
  - debug: {msg: ["{{ (hostvars.a | to_json | from_json).late }}", "{{ (hostvars.a | dict2items | items2dict).late }}"]}
  - {template: {src: macro.j2, dest: "{{ playbook_dir }}/made"}, no_log: true}
  - debug: {msg: "U:{{ lookup('file', 'made') }}"}
  - debug: {msg: "{{ item.msg }}"}
    loop: [{msg: "{{ missing | default(omit) }}"}]
    loop_control: {label: omitted}
  - debug: {msg: "{{ item.msg }}"}
    with_items: "{{ [{'msg': omit}] }}"
    loop_control: {label: omitted}
  - {ping: {data: "{{ item }}"}, loop: [a], register: pinged}
  - debug: {msg: "U:{{ pinged.skipped }} {{ pinged.failed is defined }} {{ pinged.results[0].invocation.module_args.data }}"}
  - {ping: null, when: n == 0, register: skipped}
  - debug: {msg: "U:{{ skipped.failed is defined }}"}
  - {command: "true", check_mode: true, register: passed_by}
  - {ping: null, loop: [], register: empty}
  - debug: {msg: "U:{{ passed_by.failed is defined }} {{ empty | sort | join(' ') }}"}
  - {ping: null, changed_when: false, register: judged}
  - debug: {msg: "U:{{ judged.changed_when_result is defined }}"}
  - {command: "false", failed_when: false, register: judged}
  - debug: {msg: "U:{{ judged.failed_when_suppressed_exception is defined }} {{ judged.exception is defined }}"}
  - debug: {var: d.b}
  - debug: {var: missing}
  - {command: "echo '[1, 2]'", register: echoed}
  - debug: {msg: ["{{ echoed.stdout }}", "{{ echoed.stdout | string }}", "{{ echoed.rc }}"]}
  - debug: {msg: "{{ [item] }}"}
    loop: ["{{ d | to_json }}", "{{ n }}", "{{ d.b }}"]
