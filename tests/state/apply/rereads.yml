# Each row is one host of one plan. `d` is its directory, which holds the files `before`. Between plan and apply,
# `edits` are made; null deletes a file. If the row has `says`, the host must stop with those words and leave its files
# as they are. Otherwise it must finish, and make the files `after`.
# A plan runs a command only before its first change, so those rows come first.
command:
  before: {version: "1"}
  tasks:
    - {name: Ask, command: "cat {{ d }}/version", register: r, changed_when: false, check_mode: false}
    - {copy: {dest: "{{ d }}/v{{ r.stdout }}", content: x}}
  edits: {version: "2"}
  says:
    - "the task 'Ask' read a different value: r.stdout was \"1\" in the plan, but is now \"2\""
    - the option dest was
appears:
  tasks:
    - {name: Look, stat: {path: "{{ d }}/db"}, register: db}
    - {name: Init, copy: {dest: "{{ d }}/db2", content: blank}, when: not db.stat.exists}
    - {copy: {dest: "{{ d }}/later", content: x}}
  edits: {db: data}
  says:
    - stopped there at 'Init'
    - the condition `not db.stat.exists` was true in the plan, but is now false
    - "the task 'Look' read a different value: db.stat.exists was false in the plan, but is now true"
vanishes:
  before: {db: data}
  tasks:
    - {stat: {path: "{{ d }}/db"}, register: db}
    - {copy: {dest: "{{ d }}/new", content: blank}, when: not db.stat.exists, ignore_errors: true}
  edits: {db: null}
  says: ["db.stat.exists was true in the plan, but is now false"]
rollback:
  before: {r1: "", r2: "", r3: "", current: r3}
  tasks:
    - {slurp: {src: "{{ d }}/current"}, register: live}
    - {file: {path: "{{ d }}/{{ item }}", state: absent}, loop: [r1, r2, r3], when: item != live.content | b64decode}
  edits: {current: r2}
  says: ["item 2: the condition", 'live.content was "r3" in the plan, but is now "r2"']
shorter:
  before: {r1: "", r2: "", keep: ""}
  tasks:
    - {slurp: {src: "{{ d }}/keep"}, register: keep}
    - {file: {path: "{{ d }}/{{ item }}", state: absent}, with_items: "{{ ['r1', 'r2'] | reject('eq', keep.content | b64decode) }}"}
  edits: {keep: r2}
  says: ["the loop had 2 items in the plan, but now has 1"]
longer:
  before: {a.log: ""}
  tasks:
    - {find: {paths: "{{ d }}"}, register: found}
    - {file: {path: "{{ item }}", state: absent}, loop: "{{ found.files | map(attribute='path') | sort }}"}
  edits: {b.log: new}
  says: ["the loop had 1 item in the plan, but now has 2", b.log]
other_items:
  before: {a: "", b: "", c: "", list: a b}
  tasks:
    - {slurp: {src: "{{ d }}/list"}, register: list}
    - {file: {path: "{{ d }}/{{ item }}", state: absent}, loop: "{{ (list.content | b64decode).split() }}"}
  edits: {list: a c}
  says: ["item 2: the option path was"]
variable:
  before: {word: one}
  tasks:
    - {slurp: {src: "{{ d }}/word"}, register: r}
    - {name: Keep, set_fact: {word: "{{ r.content | b64decode }}"}}
    - {copy: {dest: "{{ d }}/later", content: x}}
  edits: {word: two}
  says: [stopped there at 'Keep', the value of word differs, 'r.content was "one"']
record:
  tasks:
    - {name: Look, stat: {path: "{{ d }}/db"}, register: db}
    - {set_fact: {status: "{{ db.stat }}"}}
    - {name: Init, copy: {dest: "{{ d }}/new", content: x}, when: not status.exists}
  edits: {db: data}
  says: [stopped there at 'Init', "the task 'Look' read a different value: db.stat.exists was false"]
included_items:
  tasks:
    - {stat: {path: "{{ d }}/{{ item }}"}, loop: [a], register: s}
    - {include_tasks: inner.yml, loop: "{{ s.results }}"}
  edits: {a: data}
  says: ["item 1: the item differs"]
delegate:
  before: {primary: appears}
  tasks:
    - {slurp: {src: "{{ d }}/primary"}, register: r}
    - {copy: {dest: "{{ d }}/new", content: x}, delegate_to: "{{ r.content | b64decode }}"}
  edits: {primary: vanishes}
  says: ['the delegate was "appears" in the plan, but is now "vanishes"']
template:
  before: {word: one}
  tasks:
    - {name: Word, slurp: {src: "{{ d }}/word"}, register: r}
    - {template: {src: word.j2, dest: "{{ d }}/new"}}
  edits: {word: two}
  says: [content would not be set to the planned value, "the task 'Word' read a different value"]
include:
  tasks:
    - {stat: {path: "{{ d }}/done"}, register: s}
    - {name: Set up, include_tasks: inner.yml, when: not s.stat.exists}
    - {copy: {dest: "{{ d }}/later", content: x}}
  edits: {done: ""}
  says: [stopped there at 'Set up', s.stat.exists was false]
meta:
  tasks:
    - {stat: {path: "{{ d }}/hold"}, register: s}
    - {meta: end_host, when: s.stat.exists}
    - {copy: {dest: "{{ d }}/later", content: x}}
  edits: {hold: ""}
  says: [the condition `s.stat.exists` was false, s.stat.exists was false]
read_in_a_loop:
  tasks:
    - {stat: {path: "{{ d }}/{{ item }}"}, loop: [a, b], register: s}
    - {copy: {dest: "{{ d }}/{{ item.item }}.new", content: x}, loop: "{{ s.results }}", when: not item.stat.exists}
  edits: {b: data}
  says: ["s.results[1].stat.exists was false"]
failed_read:
  tasks:
    - {slurp: {src: "{{ d }}/key"}, register: r, ignore_errors: true}
    - {copy: {dest: "{{ d }}/new", content: x}, when: r is failed}
  edits: {key: k}
  says: ["r.failed was true in the plan, but is now false"]
failed_change:
  tasks:
    - {lineinfile: {path: "{{ d }}/conf", line: l}, register: r, ignore_errors: true}
    - {copy: {dest: "{{ d }}/new", content: x}, when: r is failed}
  edits: {conf: ""}
  says: ["failed in the plan, but would now succeed"]
inferred_failure:
  tasks:
    - {copy: {dest: "{{ d }}/later/conf", content: x}, register: r, ignore_errors: true}
    - {copy: {dest: "{{ d }}/new", content: x}, when: r is failed}
  edits: {later: ""}
  says: ["/later was missing in the plan, but now exists"]
projection:
  tasks:
    - {stat: {path: "{{ d }}/db"}, register: {has_db: _task.result.stat.exists}}
    - {copy: {dest: "{{ d }}/new", content: x}, when: not has_db}
  edits: {db: data}
  says: [the condition `not has_db` was true]
fact:
  before: {app.fact: '{"role": "replica"}'}
  tasks:
    - {setup: {gather_subset: ["!all", "!min", local], fact_path: "{{ d }}"}}
    - {copy: {dest: "{{ d }}/new", content: x}, when: "ansible_facts.ansible_local.app.role == 'replica'"}
  edits: {app.fact: '{"role": "primary"}'}
  says: ['ansible_local.app.role was "replica" in the plan, but is now "primary"']
other_host:
  tasks:
    - {copy: {dest: "{{ d }}/new", content: x}, when: not hostvars.appears.db.stat.exists}
  says: ["the task 'Look' read a different value on appears: db.stat.exists"]
hidden:
  before: {token: first-secret}
  tasks:
    - {slurp: {src: "{{ d }}/token"}, register: r, no_log: true}
    - {copy: {dest: "{{ d }}/new", content: x}, when: "r.content | b64decode is search('first')"}
  edits: {token: other-secret}
  says: [r has changed (values hidden)]
irrelevant:
  before: {db: small}
  tasks:
    - {stat: {path: "{{ d }}/db"}, register: db}
    - {debug: {var: db}, when: db.stat.size > 5}
    - {set_fact: {exists: "{{ db.stat.exists }}", whole: "{{ db.stat }}"}}
    - {copy: {dest: "{{ d }}/new", content: x}, when: exists}
  edits: {db: much larger}
  after: {new: x}
growing_logs:
  before: {log: a}
  tasks:
    - {find: {paths: "{{ d }}"}, register: found}
    - {copy: {dest: "{{ item.path }}.seen", content: x}, loop: "{{ found.files }}"}
  edits: {log: ab}
  after: {log.seen: x}
undecided:
  before: {word: one}
  tasks:
    - {slurp: {src: "{{ d }}/word"}, register: r}
    - {command: echo late, register: c, changed_when: false}
    - {set_fact: {both: "{{ c.stdout ~ '-' ~ r.content | b64decode }}"}}
    - {copy: {dest: "{{ d }}/new", content: "{{ both }}"}, when: "c.stdout ~ r.content | b64decode == 'latetwo'"}
  edits: {word: two}
  after: {new: late-two}
known_part:
  before: {word: one}
  tasks:
    - {slurp: {src: "{{ d }}/word"}, register: r}
    - {command: echo late, register: c, changed_when: false}
    - {copy: {dest: "{{ d }}/new", content: "{{ c.stdout }}-{{ r.content | b64decode }}"}}
  edits: {word: two}
  says: [the option content differs from the plan]
lookup_once:
  before: {word: one}
  tasks:
    - {slurp: {src: "{{ d }}/word"}, register: r}
    - {command: echo x, register: c, changed_when: false}
    - {set_fact: {out: "{{ r.content }}{{ lookup('pipe', 'printf ' ~ c.stdout ~ ' >>' ~ d ~ '/calls') }}"}}
  edits: {word: two}
  after: {calls: x}
