# Playbooks of several tasks. Each task's name ends with what the plan must say of it; `~` marks an unsettled step.
# `files` are written beside the playbook. The rest is as in calls.yml.
a directory still to come:
  files: {t.j2: "{{ 1 + 1 }}", tree/a: a, tree/sub/b: b}
  tasks:
    - {name: directory change, file: {path: $D/d, state: directory, mode: "0750"}}
    - {name: into it change, template: {src: t.j2, dest: $D/d, mode: "0600"}}
    - {name: by the home change, copy: {src: tree/a, dest: ~/d}}
    - {name: below it change, file: {path: $D/d/e/f, state: directory}}
    - {name: tree change, copy: {src: tree, dest: $D/d}}
    - {name: link change, file: {path: $D/l, src: d, state: link}}
    - {name: through it ~change, copy: {content: a, dest: $D/l/x}}
    - {name: other none, file: {path: $D/none, state: absent}}
a command that supports check mode by itself:
  tasks:
    - name: tidy action
      shell: "{{ 'ls' if ansible_check_mode else 'touch' }} $D/f"
      check_mode: false
      changed_when: false
    - {name: tell action, command: touch $D/g, check_mode: false, changed_when: false, when: not ansible_check_mode}
two tasks on one path:
  setup: printf 'a\nb\n' >f; mkdir d; touch d/g
  tasks:
    - {name: whole change, copy: {content: "a\n", dest: $D/f}}
    - {name: line ~none, lineinfile: {path: $D/f, line: b}}
    - {name: block ~change, blockinfile: {path: $D/f, block: c}}
    - {name: mode ~change, file: {path: $D/f, mode: o+x}}
    - {name: remove change, file: {path: $D/d, state: absent}}
    - {name: again ~change, file: {path: $D/d, state: directory}}
    - {name: inside ~change, copy: {content: "", dest: $D/d/g}}
    - {name: touch change, file: {path: $D/t, state: touch}}
    - {name: in a file to come ~change, replace: {path: $D/t, regexp: a}}
reads:
  setup: echo a >f; ln -s g link
  tasks:
    - {name: ping read, ping: {}}
    - {name: write change, copy: {content: b, dest: $D/g}}
    - {name: stat read, stat: {path: $D/f}}
    - {name: slurp read, slurp: {src: $D/f}}
    - {name: through a link ~read, stat: {path: $D/link, follow: true}}
    - {name: find ~read, find: {paths: $D}}
    - {name: held back none, command: {cmd: "false", creates: $D/f}}
    - {name: perhaps ~action, command: {cmd: "false", creates: ~/g}}
jobs:
  setup: printf old >n
  tasks:
    - {name: of others change, note: {path: $D/n, text: new}, async: 30, poll: 1}
    - {name: ours ~change, file: {path: $D/d, state: directory}, async: 30, poll: 0, register: job}
    - {name: status action, async_status: {jid: "{{ job.ansible_job_id }}"}, register: s, until: s.finished, delay: 0.2, retries: 100}
actions:
  setup: touch f
  files: {s.sh: "#!/bin/sh\n"}
  tasks:
    - {name: held back none, script: {cmd: s.sh, creates: $D/f}}
    - {name: without check mode action, careless: {path: $D/made}}
    - {name: script action, script: s.sh}
    - {name: raw action, raw: "true"}
    - {name: expect action, expect: {command: "true", responses: {a: b}}}
    - {name: tempfile action, tempfile: {path: $D}}
    - {name: uri action, uri: {url: "http://127.0.0.1:1/"}, failed_when: false}
    - {name: wait action, wait_for: {path: $D/f}}
    - {name: connect action, wait_for_connection: {}}
    - {name: fetch action, fetch: {src: $D/f, dest: $D/fetched}}
on the controller:
  files: {v.yml: "a: 1", t.yml: "- debug:", roles/r/tasks/main.yml: "- debug:"}
  tasks:
    - include_vars: v.yml
    - set_fact: {b: "{{ a + 1 }}"}
    - assert: {that: b == 2}
    - {fail: {}, when: b != 2}
    - debug: {var: b}
    - pause: {seconds: 0}
    - set_stats: {data: {c: 1}}
    - add_host: {name: other}
    - group_by: {key: all_of_them}
    - validate_argument_spec: {argument_spec: {a: {type: int}}}
    - include_tasks: t.yml
    - import_tasks: t.yml
    - include_role: {name: r}
    - import_role: {name: r}
    - meta: flush_handlers
    - {name: result change, copy: {content: "{{ b }}", dest: $D/f}}
a download and its archive:
  setup: mkdir s; echo a >s/f; tar cf a.tar s
  tasks:
    - {name: directory change, file: {path: $D/d, state: directory}}
    - {name: download ~change, get_url: {url: "file://$D/a.tar", dest: $D/d}}
    - {name: unpack ~change, unarchive: {src: $D/d/a.tar, dest: $D/d, remote_src: true}}
    - {name: edit ~change, lineinfile: {path: $D/d/s/f, line: b}}
    - {name: copy ~change, copy: {src: $D/d/s, dest: $D/e, remote_src: true}}
a user's home:
  lab: true
  setup: no_user app
  tasks:
    - {name: user change, user: {name: app, shell: /bin/bash}}
    - {name: in the home ~change, copy: {content: a, dest: ~app/a, owner: app}}
    - {name: elsewhere change, file: {path: $D/d, state: directory, owner: app, group: app}}
    - {name: key ~change, authorized_key: {user: app, key: ssh-ed25519 AAAA}}
    - {name: job change, cron: {user: app, name: a, job: "true"}}
package, configuration, service:
  lab: true
  setup: dpkg -P demo
  tasks:
    - {name: package change, package: {name: demo=1.0}}
    - {name: line ~change, lineinfile: {path: /etc/demo.conf, line: a}}
    - {name: service ~change, service: {name: demo, state: started, enabled: true}}
    - {name: restart ~action, service: {name: demo, state: restarted}}
package lists:
  lab: true
  setup: dpkg -P hello; rm -rf /etc/apt/sources.list.d/a.list /var/lib/apt/lists/*
  tasks:
    - {name: installed none, apt: {name: git, update_cache: true}}
    - {name: refresh action, apt: {update_cache: true}}
    - {name: unaffected change, copy: {content: a, dest: $D/f}}
    - {name: not listed yet ~change, apt: {name: hello}}
a package that its own refresh brings:
  lab: true
  setup: dpkg -P hello; rm -rf /etc/apt/sources.list.d/a.list /var/lib/apt/lists/*
  tasks:
    - {name: package ~change, apt: {name: hello, state: latest, update_cache: true}}
a unit still to come:
  lab: true
  tasks:
    - {name: unit change, copy: {content: "[Service]\nExecStart=sleep 1d\n", dest: /lib/systemd/system/nap.service}}
    - {name: start ~change, systemd: {name: nap, state: started, daemon_reload: true}}
facts and a reboot:
  lab: true
  tasks:
    - {name: setup read, setup: {gather_subset: min}}
    - {name: gather read, gather_facts: {gather_subset: min}}
    - {name: getent read, getent: {database: passwd}}
    - {name: packages read, package_facts: {}}
    - {name: services read, service_facts: {}}
    - {name: mounts read, mount_facts: {}}
    - {name: reboot action, reboot: {}}
