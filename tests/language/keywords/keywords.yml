# What each keyword does, on each object that takes it: see tests/support/keyword_plays.py for the words.
# The lines were observed with ansible-core 2.21; the tests compare with it again where it is there.

action:
  value: {module: debug, msg: said}
  alone: true
  tasks: [{name: probe}]
  with: [ok a said, exit 0]
  without: [exit 4]

always:
  value: [{debug: {msg: always}}]
  hosts: [a, b]
  tasks: [{command: "false", when: inventory_hostname == 'a@'}]
  with: [failed a, skipping b, ok a always, ok b always]
  without: [failed a, skipping b]

any_errors_fatal:
  value: true
  alone: true
  hosts: [a, b]
  tasks: [{name: probe, command: "false", when: inventory_hostname == 'a@'}]
  after: [{debug: {msg: went on}}]
  with: [failed a, skipping b, exit 2]
  without: [failed a, skipping b, ok b went on, exit 2]

args:
  value: {msg: said}
  tasks: [{name: probe, debug: null}]
  with: [ok a said]
  without: [ok a Hello world!]

async:
  value: 30
  tasks: [{name: probe, command: echo done, poll: 0, register: found}]
  after: [{debug: {msg: "{{ 'ansible_job_id' in found }}"}}]
  with: [changed a, ok a True]
  without: [changed a done, ok a False]

become:
  value: true
  more: {become_user: daemon}
  tasks: [{name: probe, shell: 'set -- ${BECAME:-root}; echo $1'}]  # root becomes root without sudo
  with: [changed a daemon]
  without: [changed a root]

become_exe:
  value: "{{ playbook_dir }}/bin/other"
  more: {become: true, become_user: daemon}
  tasks: [{name: probe, shell: 'echo ${BECAME:-nobody}'}]
  with: [changed a daemon by other]
  without: [changed a daemon by sudo]

become_flags:
  value: -E
  more: {become: true, become_user: daemon}
  tasks: [{name: probe, shell: 'echo ${BECAME:-nobody}'}]
  with: [changed a daemon by sudo with -E]
  without: [changed a daemon by sudo]

become_method:
  value: su
  more: {become: true, become_user: daemon}
  tasks: [{name: probe, shell: 'echo ${BECAME:-nobody}'}]
  with: [changed a daemon by su]
  without: [changed a daemon by sudo]

become_user:
  value: daemon
  more: {become: true}
  tasks: [{name: probe, shell: 'set -- ${BECAME:-root}; echo $1'}]  # root becomes root without sudo
  with: [changed a daemon]
  without: [changed a root]

block:
  value: [{debug: {msg: inside}}]
  alone: true
  more: {}
  with: [ok a inside, exit 0]
  without: [exit 4]

changed_when:
  value: true
  tasks: [{name: probe, debug: {msg: said}}]
  with: [changed a said]
  without: [ok a said]

check_mode:
  value: true
  tasks: [{name: probe, file: {path: "{{ playbook_dir }}/made@", state: directory}, changed_when: false}]
  after: [{stat: {path: "{{ playbook_dir }}/made@"}, register: found}, {debug: {msg: "{{ found.stat.exists }}"}}]
  with: [ok a, ok a, ok a False]
  without: [ok a, ok a, ok a True]

collections:
  value: [own.two]
  alone: true
  role: {same: a role searches the collections that its meta names, with: [exit 4]}
  tasks: [{name: probe, hello: null}]
  with: [ok a own.two, exit 0]
  without: [exit 4]

connection:
  value: local
  hosts: [s]
  tasks: [{name: probe, ping: null, ignore_unreachable: true}]
  with: [ok s]
  without: ['...ignoring', unreachable s]

debugger:
  value: always
  stdin: "c\nc\nc\nc\nc\nc\nc\nc\nc\nc\nc\nc\nc\nc\nc\nc\nc\nc\nc\nc\n"
  sees: '\(debug\)>'
  tasks: [{name: probe, debug: {msg: said}}]
  with: [ok a said, (debug)>]
  without: [ok a said]

delay:
  value: 0
  tasks:
    - {name: probe, shell: "date +%s >> times@; test $(wc -l < times@) = 2", register: found, until: found.rc == 0, retries: 1}
  after: [{shell: "awk 'NR == 1 { a = $1 } END { print ($1 - a > 3) }' times@", changed_when: false}]
  with: [changed a, ok a 0]
  without: [changed a, ok a 1]
  block:
    core: it repeats no blocks
    alone: true
    same: it needs retries on the block, and does not reach the tasks
    with: [changed a, ok a 1, exit 0]
    without: [changed a, ok a 1, exit 0]

delegate_facts:
  value: true
  tasks: [{name: probe, set_fact: {word: said}, delegate_to: o@}]
  after: [{debug: {msg: "{{ hostvars['o@'].word | default('none') }} {{ word | default('none') }}"}}]
  with: [ok a -> o, ok a said none]
  without: [ok a -> o, ok a none said]

delegate_to:
  value: o@
  tasks: [{name: probe, debug: {msg: said}}]
  with: [ok a -> o said]
  without: [ok a said]

diff:
  value: true
  sees: '\+\+\+ after'
  tasks: [{name: probe, copy: {content: said, dest: "{{ playbook_dir }}/written@"}}]
  with: [changed a, +++ after]
  without: [changed a]

environment:
  value: {WORD: said}
  tasks: [{name: probe, shell: 'echo ${WORD:-none}'}]
  with: [changed a said]
  without: [changed a none]

fact_path:
  value: "{{ playbook_dir }}/facts.d"
  more: {gather_facts: true, gather_subset: ["!all", "!min", local]}
  tasks: [{debug: {msg: "{{ ansible_facts.ansible_local.own.word | default('none') }}"}}]
  with: [ok a, ok a local]
  without: [ok a, ok a none]

failed_when:
  value: true
  tasks: [{name: probe, debug: {msg: said}, ignore_errors: true}]
  with: ['...ignoring', failed a]
  without: [ok a said]

force_handlers:
  value: true
  hosts: [a, b]
  more: {handlers: [{name: heard, debug: {msg: heard}}]}
  tasks:
    - {debug: {msg: said}, changed_when: true, notify: heard, when: inventory_hostname == 'a@'}
    - {command: "false", when: inventory_hostname == 'a@'}
  with: [changed a said, skipping b, failed a, skipping b, ok a heard]
  without: [changed a said, skipping b, failed a, skipping b]

gather_facts:
  value: false
  more: {gather_subset: ["!all"]}
  tasks: [{debug: {msg: "{{ 'system' in ansible_facts }}"}}]
  with: [ok a False]
  without: [ok a, ok a True]

gather_subset:
  value: ["!all", "!min", local]
  more: {gather_facts: true}
  tasks: [{debug: {msg: "{{ 'system' in ansible_facts }}"}}]
  with: [ok a, ok a False]
  without: [ok a, ok a True]

gather_timeout:
  value: 4
  arguments: [-M, timed]
  more: {gather_facts: true}
  tasks: [{debug: {msg: "{{ ansible_facts.given_to_setup.gather_timeout | default('none') }}"}}]
  with: [ok a, ok a 4]
  without: [ok a, ok a none]

handlers:
  value: [{name: heard, debug: {msg: heard}}]
  alone: true
  tasks: [{debug: {msg: said}, changed_when: true, notify: heard}]
  with: [changed a said, ok a heard, exit 0]
  without: [exit 1]

hosts:
  value: a@
  alone: true
  tasks: [{debug: {msg: said}}]
  with: [ok a said, exit 0]
  without: [exit 4]

ignore_errors:
  value: true
  hosts: [a, b]
  tasks: [{name: probe, command: "false", when: inventory_hostname == 'a@'}]
  after: [{debug: {msg: went on}}]
  with: ['...ignoring', failed a, skipping b, ok a went on, ok b went on]
  without: [failed a, skipping b, ok b went on]

ignore_unreachable:
  value: true
  hosts: [b, u]
  tasks: [{name: probe, ping: null, when: inventory_hostname == 'u@'}]
  after: [{debug: {msg: went on}}]
  with: ['...ignoring', unreachable u, skipping b, ok b went on, ok u went on]
  without: [unreachable u, skipping b, ok b went on]

listen:
  value: topic
  notifies: topic
  more: {handlers: [{name: other, listen: topic, debug: {msg: other}}]}
  tasks: [{name: probe, debug: {msg: said}}]
  with: [ok a said, ok a other]
  without: [ok a other]

local_action:
  value: debug msg=said
  alone: true
  tasks: [{name: probe}]
  with: [ok a -> localhost said, exit 0]
  without: [exit 4]

loop:
  value: [1, 2]
  tasks: [{name: probe, debug: {msg: "{{ item | default('none') }}"}}]
  with: [ok a (1) 1, ok a (2) 2]
  without: [ok a none]
  block:
    core: it repeats no blocks
    alone: true
    with: [included a (1) file, included a (2) file, ok a 1, ok a 2, exit 0]
    without: [ok a none, exit 0]

loop_control:
  value: {loop_var: each}
  tasks: [{name: probe, loop: [1, 2], debug: {msg: "{{ each | default('none') }}"}}]
  with: [ok a (1) 1, ok a (2) 2]
  without: [ok a (1) none, ok a (2) none]
  block:
    core: it repeats no blocks
    alone: true
    same: it needs a loop on the block, and does not reach the tasks
    with: [ok a (1) none, ok a (2) none, exit 0]
    without: [ok a (1) none, ok a (2) none, exit 0]

loop_control.loop_var:
  objects: [task, handler]
  value: each
  tasks: [{name: probe, loop: [1, 2], debug: {msg: "{{ each | default('none') }}"}}]
  with: [ok a (1) 1, ok a (2) 2]
  without: [ok a (1) none, ok a (2) none]

loop_control.index_var:
  objects: [task, handler]
  value: at
  tasks: [{name: probe, loop: [a, b], debug: {msg: "{{ at | default('none') }}"}}]
  with: [ok a (a) 0, ok a (b) 1]
  without: [ok a (a) none, ok a (b) none]

loop_control.label:
  objects: [task, handler]
  value: "no. {{ item.n }}"
  tasks: [{name: probe, loop: [{n: 1}, {n: 2}], debug: {msg: said}}]
  with: [ok a (no. 1) said, ok a (no. 2) said]
  without: ['ok a ({''n'': 1}) said', 'ok a ({''n'': 2}) said']

loop_control.pause:
  objects: [task, handler]
  value: 1
  tasks: [{name: probe, loop: [1, 2], debug: {msg: "{{ now().timestamp() }}"}, register: found, no_log: true}]
  after: [{debug: {msg: "{{ (found.results[1].msg | float) - (found.results[0].msg | float) > 0.9 }}"}}]
  with: [ok a ((censored due to no_log)) hidden, ok a ((censored due to no_log)) hidden, ok a True]
  without: [ok a ((censored due to no_log)) hidden, ok a ((censored due to no_log)) hidden, ok a False]

loop_control.extended:
  objects: [task, handler]
  value: true
  tasks: [{name: probe, loop: [a, b], debug: {msg: "{{ ansible_loop.revindex | default('none') }}"}}]
  with: [ok a (a) 2, ok a (b) 1]
  without: [ok a (a) none, ok a (b) none]

loop_control.extended_allitems:
  objects: [task, handler]
  value: false
  tasks: [{name: probe, loop: [a, b], loop_control: {extended: true}, debug: {msg: "{{ ansible_loop.allitems | default('none') }}"}}]
  with: [ok a (a) none, ok a (b) none]
  without: ['ok a (a) [''a'', ''b'']', 'ok a (b) [''a'', ''b'']']

loop_control.break_when:
  objects: [task, handler]
  value: item == 2
  tasks: [{name: probe, loop: [1, 2, 3], debug: {msg: said}}]
  with: [ok a (1) said, ok a (2) said]
  without: [ok a (1) said, ok a (2) said, ok a (3) said]

max_fail_percentage:
  value: 30
  alone: true
  hosts: [a, b]
  tasks: [{command: "false", when: inventory_hostname == 'a@'}]
  after: [{debug: {msg: went on}}]
  with: [failed a, skipping b, exit 2]
  without: [failed a, skipping b, ok b went on, exit 2]

module_defaults:
  value: {debug: {msg: said}}
  tasks: [{name: probe, debug: null}]
  with: [ok a said]
  without: [ok a Hello world!]

name:
  value: named
  banners: true
  tasks: [{debug: {msg: said}}]
  block: {same: a block's name is nowhere shown, with: [PLAY p, TASK debug, ok a said], without: [PLAY p, TASK debug, ok a said]}
  role: {value: r@, alone: true, banners: false, core: its exit code for a role without a name is 1, with: [ok a said, exit 0], without: [exit 4]}
  handler: {notifies: topic, tasks: [{listen: topic, debug: {msg: said}}], with: [PLAY p, RUNNING HANDLER named, ok a said], without: [PLAY p, RUNNING HANDLER debug, ok a said]}
  with: [PLAY named, TASK debug, ok a said]
  without: [PLAY g, TASK debug, ok a said]
  task: {with: [PLAY p, TASK named, ok a said], without: [PLAY p, TASK debug, ok a said]}

no_log:
  value: true
  tasks: [{name: probe, debug: {msg: said}}]
  with: [ok a hidden]
  without: [ok a said]

notify:
  value: heard
  more: {handlers: [{name: heard, debug: {msg: heard}}]}
  tasks: [{name: probe, debug: {msg: said}, changed_when: true}]
  with: [changed a said, ok a heard]
  without: [changed a said]

order:
  value: reverse_sorted
  hosts: [a, b]
  tasks: [{debug: {msg: said}, run_once: true}]
  with: [ok b said]
  without: [ok a said]

poll:
  value: 0
  more: {vars: {ansible_async_dir: "{{ playbook_dir }}/jobs"}}
  tasks: [{name: probe, command: echo done, async: 30, register: found}]
  after: [{debug: {msg: "{{ 'stdout' in found }}"}}]
  with: [changed a, ok a False]
  without: [changed a done, ok a True]

port:
  value: 2
  hosts: [p]
  sees: 'port 2\b'
  tasks: [{name: probe, ping: null, ignore_unreachable: true}]
  with: ['...ignoring', unreachable p, port 2]
  without: ['...ignoring', unreachable p]

post_tasks:
  value: [{debug: {msg: after}}]
  more: {handlers: [{name: heard, debug: {msg: heard}}]}
  tasks: [{debug: {msg: said}, changed_when: true, notify: heard}]
  with: [changed a said, ok a heard, ok a after]
  without: [changed a said, ok a heard]

pre_tasks:
  value: [{debug: {msg: before}}]
  tasks: [{debug: {msg: said}}]
  with: [ok a before, ok a said]
  without: [ok a said]

register:
  value: found
  tasks: [{name: probe, debug: {msg: said}}]
  after: [{debug: {msg: "{{ found.msg | default('none') }}"}}]
  with: [ok a said, ok a said]
  without: [ok a said, ok a none]

remote_user:
  value: somebody
  hosts: [n]
  tasks: [{name: probe, debug: {msg: "{{ ansible_user | default('none') }}"}}]
  with: [ok n somebody]
  without: [ok n none]

rescue:
  value: [{debug: {msg: rescued}}]
  hosts: [a, b]
  tasks: [{command: "false", when: inventory_hostname == 'a@'}]
  after: [{debug: {msg: went on}}]
  with: [failed a, skipping b, ok a rescued, ok a went on, ok b went on]
  without: [failed a, skipping b, ok b went on]

retries:
  value: 1
  tasks: [{name: probe, command: "false", until: false, delay: 0, register: found, ignore_errors: true}]
  after: [{debug: {msg: "{{ found.attempts }}"}}]
  with: ['...ignoring', failed a, ok a 1]
  without: ['...ignoring', failed a, ok a 3]
  block:
    core: it repeats no blocks
    alone: true
    tasks: [{shell: "echo >> tries@; test $(wc -l < tries@) = 2"}]
    after: []
    with: [included a file, failed a, included a file, changed a, exit 0]
    without: [failed a, exit 2]

roles:
  value: [plain]
  tasks: [{debug: {msg: said}}]
  with: [ok a in the role, ok a said]
  without: [ok a said]

run_once:
  value: true
  hosts: [a, b]
  tasks: [{name: probe, debug: {msg: said}}]
  with: [ok a said]
  without: [ok a said, ok b said]

serial:
  value: 1
  hosts: [a, b]
  tasks: [{debug: {msg: "{{ ansible_play_batch | length }}"}}, {debug: {msg: next}}]
  with: [ok a 1, ok a next, ok b 1, ok b next]
  without: [ok a 2, ok b 2, ok a next, ok b next]

strategy:
  value: free
  hosts: [a, b]
  unordered: true
  tasks:
    - {shell: "for i in $(seq {{ 600 if IS_GIVEN else 8 }}); do test -e met@ && echo met && exit; sleep 0.1; done", when: inventory_hostname == 'a@', changed_when: false}
    - {file: {path: "{{ playbook_dir }}/met@", state: touch}, when: inventory_hostname == 'b@'}
  with: [changed b, ok a met, skipping a, skipping b]
  without: [changed b, ok a, skipping a, skipping b]

tags:
  value: [chosen]
  handler: {same: handlers run whatever their tags, without: [ok a said]}
  arguments: [--tags, chosen]
  tasks: [{name: probe, debug: {msg: said}}]
  with: [ok a said]
  without: []

tasks:
  value: [{debug: {msg: said}}]
  more: {post_tasks: [{debug: {msg: after}}]}
  with: [ok a said, ok a after]
  without: [ok a after]

throttle:
  value: 1
  hosts: [a, b]
  tasks:
    - name: probe
      shell: >-
        mkdir lock@ 2> /dev/null || { echo met | tee met@; exit; };
        for n in $(seq {{ 4 if IS_GIVEN else 600 }}); do test -e met@ && break; sleep 0.1; done; rmdir lock@
      register: found
      no_log: true
  after: [{debug: {msg: "{{ ansible_play_hosts | map('extract', hostvars, ['found', 'stdout']) | sort }}"}, run_once: true, throttle: 0}]
  with: [changed a hidden, changed b hidden, 'ok a ['''', '''']']
  without: [changed a hidden, changed b hidden, 'ok a ['''', ''met'']']

timeout:
  value: 1
  tasks: [{name: probe, command: sleep 1.4, changed_when: false, ignore_errors: true}]
  with: ['...ignoring', failed a]
  without: [ok a]

until:
  value: found.rc == 0
  tasks: [{name: probe, shell: "echo >> tries@; test $(wc -l < tries@) = 2", register: found, delay: 0, ignore_errors: true}]
  with: [changed a]
  without: ['...ignoring', failed a]
  block:
    core: it repeats no blocks
    alone: true
    value: found.stdout == "2"
    tasks: [{shell: "echo >> tries@; wc -l < tries@", register: found}]
    with: [included a file, changed a 1, failed a, included a file, changed a 2, ok a All assertions passed, exit 0]
    without: [changed a 1, exit 0]

user:
  objects: [play]
  value: somebody
  hosts: [n]
  tasks: [{debug: {msg: "{{ ansible_user | default('none') }}"}}]
  with: [ok n somebody]
  without: [ok n none]

validate_argspec:
  value: wanted
  more: {vars: {number: text}, ignore_errors: true}
  tasks: [{debug: {msg: said}}]
  with: ['...ignoring', failed a, ok a said]
  without: [ok a said]

vars:
  value: {word: said}
  tasks: [{name: probe, debug: {msg: "{{ word | default('none') }}"}}]
  with: [ok a said]
  without: [ok a none]

vars_files:
  value: [[nowhere.yml, vars/own.yml]]
  tasks: [{debug: {msg: "{{ word | default('none') }}"}}]
  with: [ok a from the file]
  without: [ok a none]

vars_prompt:
  value: [{name: word, default: said, private: false}]  # ansible-core masks a private answer wherever it appears
  tasks: [{debug: {msg: "{{ word | default('none') }}"}}]
  with: [ok a said]
  without: [ok a none]

when:
  value: false
  tasks: [{name: probe, debug: {msg: said}}]
  with: [skipping a]
  without: [ok a said]

with_items:
  objects: [task, handler]
  value: [1, [2]]
  tasks: [{name: probe, debug: {msg: "{{ item | default('none') }}"}}]
  with: [ok a (1) 1, ok a (2) 2]
  without: [ok a none]
