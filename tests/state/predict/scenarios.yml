# Each scenario is planned and then applied. A task's name begins with what the plan must say of it:
#   + create   ~ update   - remove   = none   < read   ! action   ? undecided   R only after a failure   x failure
#   0 not in the plan;   a * behind a sign: unsettled;   several signs, with commas: one for each step
# `d` is a directory that holds the file `old`. `after` are the files in it at the end.
what dies under --check:
  files:
    a.yml: "[{name: 0 inner, copy: {dest: '{{ d }}/inner', content: i}}]"
    t.j2: "v={{ r.stdout }}"
  tasks:
    - {name: + file, copy: {dest: "{{ d }}/new", content: x}}
    - {name: <* file to come, stat: {path: "{{ d }}/new"}, register: s}
    - {name: "! probe", command: echo a, register: r, changed_when: false, until: r.rc == 0}
    - {name: +* template, template: {src: t.j2, dest: "{{ d }}/t"}}
    - {name: "? exists", copy: {dest: "{{ d }}/exists", content: e}, when: s.stat.exists}
    - {name: "? rc", copy: {dest: "{{ d }}/rc", content: e}, when: r.rc != 0}
    - {name: "? first line", copy: {dest: "{{ d }}/{{ r.stdout_lines[0] }}", content: l}}
    - {name: "? loop", command: "echo {{ item }}", loop: "{{ r.stdout_lines }}"}
    - {name: "? with_items", command: "echo {{ item }}", with_items: "{{ r.stdout_lines }}"}
    - {name: "? by item", command: "true", loop: "{{ r.stdout_lines }}", when: item is defined}
    - {name: 0 whatever the items, command: "false", loop: "{{ r.stdout_lines }}", when: [item is defined, d is undefined]}
    - {name: "? assert", assert: {that: r.rc == 0}}
    - {name: "? delegate", ping: {}, delegate_to: "{{ 'localhost' if r.rc == 0 else 'nowhere' }}"}
    - {name: "? include", include_tasks: "{{ r.stdout }}.yml"}
  after: {old: o, new: x, t: v=a, exists: e, a: l, inner: i}
unknowns in keywords:
  tasks:
    - {name: "! probe", command: echo h, register: r, changed_when: false}
    - {name: "+ named {{ r.stdout }}", copy: {dest: "{{ d }}/named", content: n}}
    - {name: "? notify", command: "true", notify: "{{ r.stdout }}"}
    - block: [{name: "! try", command: "false"}]
      rescue: [{name: R details, command: "echo {{ ansible_failed_result.rc | default('none') }}"}]
      always: [{name: "? afterwards", command: "touch {{ d }}/failed", when: ansible_failed_task is defined}]
  handlers:
    - {name: h, command: "touch {{ d }}/handled"}
  after: {old: o, named: n, failed: "", handled: ""}
a result has no null item:
  tasks:
    - {name: "+,+ make", copy: {dest: "{{ d }}/x{{ item }}", content: x}, loop: [a, null], register: r}
    - {name: "+,? use", copy: {dest: "{{ d }}/y{{ item.item | default('b') }}", content: "y"}, loop: "{{ r.results }}"}
  after: {old: o, xa: x, x: x, ya: "y", yb: "y"}
a loop over results:
  tasks:
    - {name: "!,! probe", command: "echo {{ item }}", loop: [a, b], register: r, changed_when: false}
    - {name: "+*,+* write", copy: {dest: "{{ d }}/{{ item.item }}", content: "{{ item.stdout }}"}, with_items: "{{ r.results }}"}
    - {name: 0 never, command: "false", when: r is changed}
  after: {old: o, a: a, b: b}
a chain of set_fact:
  tasks:
    - {name: "! probe", command: echo 4, register: r, changed_when: false}
    - {set_fact: {n: "{{ r.stdout | int }}", k: 1, m: 1}}
    - {set_fact: {both: {n: "{{ n + 1 }}", k: "{{ k }}"}}}
    - {name: "? maybe", set_fact: {m: 2}, when: n > 3}
    - {name: + known, copy: {dest: "{{ d }}/k", content: "{{ both.k }}"}}
    - {name: +* unknown, copy: {dest: "{{ d }}/n", content: "{{ both.n }}"}}
    - {name: +* overwritten, copy: {dest: "{{ d }}/m", content: "{{ m }}"}}
    - {debug: {var: both}}
  after: {old: o, k: "1", n: "5", m: "2"}
check_mode false:
  tasks:
    - {name: < runs, command: date +%N, register: r, changed_when: false, check_mode: false}
    - {name: + decided, copy: {dest: "{{ d }}/{{ r.rc }}", content: "{{ r.stdout | length }}"}}
    - {name: "! must not run", shell: "printf x >> {{ d }}/ran", check_mode: false}
    - {name: "! too late", command: "cat {{ d }}/ran", changed_when: false, check_mode: false}
  after: {old: o, "0": "9", ran: x}
a command unsettles what follows:
  tasks:
    - {name: = guarded, command: "false", args: {creates: "{{ d }}/old"}}
    - {name: = before, copy: {dest: "{{ d }}/old", content: o}}
    - {name: "! command", shell: "echo other > {{ d }}/old; mkdir {{ d }}/sub"}
    - {name: =* after, copy: {dest: "{{ d }}/old", content: o}}
    - {name: +* inside, copy: {dest: "{{ d }}/sub/f", content: f}}
  after: {old: o, sub/f: f}
directories and links that are still to come:
  files: {f: f}
  tasks:
    - {name: + directory, file: {path: "{{ d }}/sub", state: directory}}
    - {name: + into it, copy: {src: f, dest: "{{ d }}/sub"}}
    - {name: + link, file: {src: sub, dest: "{{ d }}/link", state: link, force: true, follow: false}}
    - {name: +* through it, copy: {content: g, dest: "{{ d }}/link/g"}}
  after: {old: o, sub/f: f, sub/g: g}
two tasks on one path:
  tasks:
    - {name: + whole, copy: {dest: "{{ d }}/f", content: "a\n"}}
    - {name: +* line, lineinfile: {path: "{{ d }}/f", line: b}}
    - {name: +* block, blockinfile: {path: "{{ d }}/f", block: c, marker: "{mark}"}}
    - {name: "- absent", file: {path: "{{ d }}/old", state: absent}}
    - {name: +* back, copy: {dest: "{{ d }}/old", content: o}}
  after: {old: o, f: "a\nb\nBEGIN\nc\nEND\n"}
a missing directory that nobody makes:
  code: 1
  tasks:
    - {name: + fine, copy: {dest: "{{ d }}/f", content: f}}
    - {name: x lost, copy: {dest: "{{ d }}/no/f", content: f}}
  after: {old: o}
a typo after a command:
  code: 1
  tasks:
    - {name: "! command", command: "touch {{ d }}/f"}
    - {name: x typo, command: "{{ nope }}"}
  after: {old: o}
rescue after what may fail:
  tasks:
    - {set_fact: {works: true}}
    - block: [{name: "! try", command: "false", changed_when: false}]
      rescue: [{name: R note, set_fact: {works: false}}, {name: R mend, copy: {dest: "{{ d }}/mended", content: m}}]
      always: [{name: + always, copy: {dest: "{{ d }}/always", content: a}}]
    - {name: "? later", copy: {dest: "{{ d }}/later", content: l}, when: not works}
  after: {old: o, mended: m, always: a, later: l}
rescue after conditions that a plan cannot judge:
  tasks:
    - {name: "! probe", command: "true", register: r, changed_when: false}
    - block: [{name: < judged, ping: {}, failed_when: r.rc == 0}]
      rescue: [{name: R first, copy: {dest: "{{ d }}/a", content: a}}]
    - block: [{debug: {}, until: false, retries: 1, delay: 0}]
      rescue: [{name: R second, copy: {dest: "{{ d }}/b", content: b}}]
  after: {old: o, a: a, b: b}
a condition fails after a call that depends on an earlier task:
  tasks:
    - {name: + make, copy: {dest: "{{ d }}/f", content: f}}
    - {name: x* again, copy: {dest: "{{ d }}/f", content: g}, failed_when: true, ignore_errors: true}
    - {name: x* touch, file: {path: "{{ d }}/f", state: touch}, changed_when: nope, ignore_errors: true}
  after: {old: o, f: g}
rescue after what surely fails:
  tasks:
    - block: [{name: x read, slurp: {src: "{{ d }}/none"}}, {name: 0 not reached, command: "false"}]
      rescue: [{name: + mend, copy: {dest: "{{ d }}/mended", content: m}}]
  after: {old: o, mended: m}
handlers:
  tasks:
    - {name: = same, copy: {dest: "{{ d }}/old", content: o}, notify: 0 idle}
    - {name: + new, copy: {dest: "{{ d }}/new", content: n}, notify: "!,? twice"}
    - {meta: flush_handlers}
    - {name: "! judged", command: echo yes, register: r, changed_when: "'yes' in r.stdout", notify: "!,? twice"}
  handlers:
    - {name: 0 idle, command: "false"}
    - {name: "!,? twice", shell: "printf h >> {{ d }}/log"}
  after: {old: o, new: n, log: hh}
roles in a loop, and an undecided include:
  files:
    roles/r/tasks/main.yml: "[{name: '+,+ in role', copy: {dest: '{{ d }}/{{ item.f }}', content: r}}]"
    a.yml: "[{name: '? inner', copy: {dest: '{{ d }}/inner', content: i}, register: inner}]"
    v.yml: "word: loaded"
  tasks:
    - {include_role: {name: r}, loop: [{f: a}, {f: b}]}
    - {name: "! probe", command: "true", register: r, changed_when: false}
    - {name: "? include", include_tasks: a.yml, when: r.rc == 0}
    - {name: "? vars", include_vars: v.yml, when: r.rc == 0}
    - {name: "? if it ran", copy: {dest: "{{ d }}/ran", content: r}, when: inner is defined}
    - {name: +* word, copy: {dest: "{{ d }}/w", content: "{{ word | default('none') }}"}}
    - {name: + sure, copy: {dest: "{{ d }}/sure", content: s}}
  after: {old: o, a: r, b: r, inner: i, ran: r, w: loaded, sure: s}
an undecided end:
  tasks:
    - {name: "! probe", command: "true", register: r, changed_when: false}
    - {name: "? end", meta: end_host, when: r.rc == 0}
    - {name: "? rest", copy: {dest: "{{ d }}/f", content: f}}
  after: {old: o}
facts gathered again:
  tasks:
    - {name: < first, setup: {gather_subset: min, fact_path: "{{ d }}"}}
    - {name: + fact, copy: {dest: "{{ d }}/app.fact", content: '{"v": 2}'}}
    - {name: < again, setup: {gather_subset: min, fact_path: "{{ d }}"}}
    - {name: +* local, copy: {dest: "{{ d }}/v", content: "{{ ansible_local.app.v }}"}}
    - {name: "! clock", command: "echo {{ ansible_facts.date_time.iso8601_micro }}"}
  after: {old: o, app.fact: '{"v": 2}', v: "2"}
async:
  tasks:
    - {name: + polled, lineinfile: {path: "{{ d }}/old", line: l}, async: 60, poll: 1}
    - {name: "! detached", command: "touch {{ d }}/job", async: 60, poll: 0, register: job}
    - {name: "! status", async_status: {jid: "{{ job.ansible_job_id }}"}, register: s, until: s.finished, delay: 0.2, retries: 99}
    - {name: "! wait", wait_for: {path: "{{ d }}/job"}}
  after: {old: "o\nl\n", job: ""}
a file that a task makes on the controller:
  tasks:
    - {name: ~ write, copy: {dest: "{{ d }}/old", content: n}}
    - {name: +* lookup, copy: {dest: "{{ d }}/a", content: "{{ lookup('file', d ~ '/old') }}"}}
    - {name: +* source, copy: {dest: "{{ d }}/b", src: "{{ d }}/old"}}
    - {name: "? source to come", copy: {dest: "{{ d }}/c", src: "{{ d }}/b"}}
  after: {old: n, a: n, b: n, c: n}
batches, delegates and later plays:
  plays:
    - hosts: all
      tasks:
        - {name: "! once", command: echo v, register: r, run_once: true, changed_when: false}
        - {name: +* all on one, copy: {dest: "{{ d }}/one", content: "1"}, delegate_to: localhost}
    - hosts: all
      serial: 1
      tasks:
        - {name: + batch, copy: {dest: "{{ d }}/{{ inventory_hostname }}", content: "{{ ansible_play_batch | join }}"}}
    - hosts: a
      tasks:
        - {name: +* earlier result, copy: {dest: "{{ d }}/r", content: "{{ hostvars.b.r.stdout }}"}}
  after: {old: o, one: "1", a: a, b: b, r: v}
hosts that a cloud module makes:
  files:
    library/cloud.py: |
      from ansible.module_utils.basic import AnsibleModule
      module = AnsibleModule({}, supports_check_mode=True)
      module.exit_json(changed=True, **({} if module.check_mode else {"host": "made"}))
  plays:
    - hosts: a
      tasks:
        - {name: "! make", cloud: {}, register: r}
        - {name: "? add", add_host: {name: "{{ r.host }}", groups: new, ansible_connection: local}}
    - hosts: new
      tasks:
        - {copy: {dest: "{{ d }}/{{ inventory_hostname }}", content: m}}
  after: {old: o, made: m}
