# Kinds of differences that random projects have shown: tasks for host a, whose errors are ignored, or the files of a project.
undefined members of results of filters:
  - debug: {msg: "U:{{ ['a'] | map('extract', {}) | list | default('d') }}"}
  - debug: {msg: "U:{{ ['a'] | map('extract', {}) | default('d') }}"}
  - debug: {msg: "U:{{ ['a'] | map('extract', {}) | length }}"}
  - debug: {msg: "U:{{ ['a'] | map('extract', {}) | select('defined') }}"}
  - debug: {msg: "U:{{ {'a': nope} | combine({}) | default('d') }}"}
  - debug: {msg: "U:{{ [{'a': 1}] | sort(attribute='n') | default('d') }}"}
  - debug: {msg: "U:{{ [{'a': 1}, {'n': 1}] | sort(attribute='n') | default('d') }}"}
failed_when over rejected arguments:
  - {debug: {msg: a, var: b}, failed_when: false}
  - {debug: {nope: a}, failed_when: false}
  - {assert: {that: nope}, failed_when: false}
  - {assert: {that: "1"}, changed_when: true}
  - {set_fact: {"a b": 1}, failed_when: false}
  - {group_by: {}, failed_when: false}
  - {copy: {dest: x}, failed_when: false}
  - {copy: {src: nope, dest: x}, failed_when: false}
  - {template: {src: nope, dest: x}, failed_when: false}
  - {include_vars: {nope: 1}, failed_when: false}
  - {fail: {nope: 1}, failed_when: false}
  - {add_host: {}, failed_when: false}
  - {set_stats: {data: 1}, failed_when: false}
  - {debug: {var: 1 + 'a'}, failed_when: false}
  - {debug: {msg: "{{ nope }}"}, failed_when: false}
  - {assert: {that: nope}, until: false, retries: 1, delay: 0}
  - {debug: {nope: a}, until: false, retries: 1, delay: 0}
labels that read a fact of the item:
  - {set_fact: {n: "{{ item }}"}, loop: [1, 2], loop_control: {label: "{{ n | default('none') }}"}}
  - {set_fact: {m: "{{ item }}"}, loop: [1, 2], register: r, loop_control: {label: "{{ r is defined }}"}}
  - {set_fact: {k: "{{ item }}"}, loop: [1, 2], loop_control: {label: "{{ k }}"}}
delegates of a failed when:
  - {debug: {}, delegate_to: b, when: nope}
  - {debug: {}, delegate_to: b, when: nope, loop: [1]}
  - {debug: {}, delegate_to: b, loop: "{{ nope }}"}
  - {debug: {msg: "{{ nope }}"}, delegate_to: b}
  - {fail: {}, delegate_to: b, loop: [1]}
skipped under no_log:
  - {debug: {}, when: false, no_log: true, register: r}
  - {debug: {}, when: false, no_log: true, loop: [1], register: s}
  - {ping: {}, when: false, no_log: true, loop: [1]}
  - {ping: {}, no_log: true, loop: []}
  - {ping: {}, no_log: true, loop: "{{ nope }}", when: false}
  - {ping: {}, no_log: true, loop: "{{ nope }}"}
  - debug: {var: "[r, s]"}
slow lookups in keywords:
  - name: "{{ lookup('pipe', 'echo p') }}"
    fail: {}
    vars: {"yes_": "{{ lookup('pipe', 'echo yes') }}"}
    ignore_errors: "{{ yes_ }}"
    ignore_unreachable: "{{ yes_ }}"
    any_errors_fatal: "{{ yes_ }}"
  - {name: "{{ lookup('pipe', 'echo q') }}", debug: {}, when: false}
  - {debug: {}, loop: [], no_log: "{{ lookup('pipe', 'echo yes') }}"}
blanks around names:
  site.yml: [{hosts: a, name: " p ", roles: [r], tasks: [{name: " t ", debug: {}}, {name: "t {{ ' ' }}", debug: {}}]}]
  roles/r/tasks/main.yml: [{name: " t ", debug: {}}]
conditions that fail a result:
  - {set_fact: {a: 1}, until: false, retries: 2, delay: 0, changed_when: nope}
  - {group_by: {key: k}, failed_when: true}
  - {add_host: {name: new}, until: false, retries: 1, delay: 0}
  - debug: {var: "[groups.k, groups.all]"}
what is not rendered:
  site.yml:
    - {debug: {msg: "U:a"}, module_defaults: {debug: {msg: "{{ nope }}"}}}
    - {include_vars: v.yml, register: r}
    - debug: {var: "[r is failed, {'a': [1]} | combine({'a': [1]}, list_merge='append')]"}
  v.yml: {x: "{{ 1 + 'a' }}"}
includes:
  site.yml:
    - hosts: a,b
      name: "on {{ ansible_play_hosts }}"
      ignore_errors: true
      tasks:
        - {include_tasks: i.yml, loop: [1], loop_control: {label: "{{ inventory_hostname }}"}}
        - {include_tasks: i.yml, loop: [0, 2], when: item == 0 or nope}
        - {include_tasks: i.yml, loop: [1], loop_control: {break_when: nope}}
        - {block: [include_tasks: i.yml], environment: {A: "{{ nope }}"}}
        - {block: [include_tasks: i.yml], delegate_to: "{{ nope }}"}
        - {include_tasks: i.yml, no_log: true}
        - {include_tasks: nope.yml, no_log: true}
  i.yml: [meta: noop]
lines that the controller makes:
  - hosts: "all:!b"
    name: "on {{ ansible_play_hosts }}"
    no_log: true
    gather_facts: true
    gather_subset: ["!all", "!min"]
    tasks:
      - {meta: clear_facts, when: false}
      - {command: "true", check_mode: true, delegate_to: b, no_log: false}
variables of a block over those of a dependency:
  site.yml:
    - {block: [include_role: {name: outer}, import_role: {name: outer}], vars: {x: block}}
    - {import_role: {name: outer}, vars: {x: import}}
    - {include_role: {name: outer}}
  roles/outer/meta/main.yml: {dependencies: [{role: inner, vars: {x: entry}}]}
  roles/inner/meta/main.yml: {allow_duplicates: true}
  roles/inner/tasks/main.yml: [debug: {var: x}]
loops over what is undefined:
  - {debug: {}, with_dict: "{{ nope }}"}
  - {debug: {}, with_dict: "{{ nope.x | combine({}) }}", when: nope is defined}
  - {debug: {}, with_dict: {a: "{{ nope }}"}}
  - {debug: {}, with_dict: ["{{ nope }}"]}
  - {debug: {var: item}, loop: [1], loop_control: {break_when: nope}}
  - {group_by: {key: k}, loop: [1, 2], changed_when: nope}
  - debug: {msg: "U:{{ {'a': {'b': nope}} | combine({'a': {'b': 1}}, recursive=true) | default('d') }}"}
pairs of groupby in text:
  - debug: {msg: "U:{{ (1, 2) }} {{ o | groupby('s') }} {% for pair in o | groupby('s') | list %}{{ pair }}{% endfor %}"}
    vars: {o: [s: q]}
no_log as a template in loops without items:
  - {debug: {}, no_log: "{{ false }}", loop: []}
  - {debug: {}, no_log: "{{ false }}", loop: "{{ nope }}", when: false}
  - {debug: {}, no_log: "{{ item.secret | default(false) }}", with_subelements: [[secret: true], nope]}
connection defaults on the controller:
  - {debug: {var: ansible_host}, name: "{{ ansible_host | default('-') }} {{ ansible_connection }}"}
  - {meta: clear_facts, when: ansible_host is defined}
inventory changes before a broken until:
  - {add_host: {name: one}, until: nope}
  - {group_by: {key: k}, until: nope}
  - {add_host: {name: "n{{ item }}"}, until: item == 2 or nope, loop: [1, 2]}
  - debug: {msg: "U:{{ groups.all | sort }} {{ groups.k }}"}
errors in values that are not used:
  - hosts: a
    ignore_errors: true
    vars: {bad: "{{ 1 | nofilter }}", div: "{{ 1 / 0 }}", l: [1, "{{ 1 / 0 }}"], circle: "{{ 1 if true else circle }}"}
    tasks:
      - debug: {msg: "U:{{ bad in [] }} {{ div | hash in [] }} {{ true | ternary(1, div) }} {{ 1 | default(div) }}"}
      - debug: {msg: "U:{{ [div] | length }} {{ l | first }} {{ {'a': div, 'b': 1}.b }} {{ 1 if true else div }}"}
      - debug: {msg: "U:{% set x = div %}{% if false %}{{ bad }}{% endif %}{{ circle }}"}
      - debug: {msg: "U:{{ 1 | default('x' | from_json) }} {{ 1 | default(lookup('file', 'nope')) }}"}
      - debug: {msg: "U:{% set x = nope | mandatory %}{{ ['x'] | map('from_json') | length }}"}
      - debug: {msg: "U:{{ div | default('d') }}"}
      - debug: {msg: "U:{{ div.a | upper | default('d') }}"}
      - debug: {msg: "U:{{ div is defined }}"}
      - debug: {msg: "U:{{ 'x' | from_json | default('d') }}"}
      - debug: {msg: "U:{{ lookup('file', 'nope') is undefined }}"}
      - debug: {msg: "U:{{ l | select('defined') }}"}
      - debug: {msg: "U:{{ l | map('default', 'd') }}"}
      - debug: {msg: "U:{{ [{'a': div}] | map(attribute='a', default='d') }}"}
      - debug: {msg: "U:{{ lookup('vars', 'div', default='d') }}"}
      - debug: {msg: "U:{{ lookup('vars', 'div', errors='ignore') }}"}
      - debug: {msg: "U:{{ lookup('file', div, errors='ignore') }}"}
      - debug: {msg: "U:{{ query('first_found', [div, 'site.yml']) | length }}"}
      - {debug: {}, with_first_found: ["{{ div }}", site.yml]}
      - debug: {var: l}
      - debug: {var: div}
      - {debug: {}, when: div is not defined}
delegated facts of earlier items:
  - {set_fact: {n: "{{ n | default(0) + 1 }}"}, loop: [1, 2], delegate_to: a, delegate_facts: true}
  - debug: {var: n}
delegate of a missing include:
  - block: [{include_tasks: nope.yml}]
    delegate_to: b
until over a task that check mode skips:
  - {command: "true", check_mode: true, until: false, retries: 1, delay: 0, failed_when: false}
