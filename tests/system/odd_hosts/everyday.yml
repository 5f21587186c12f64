# Runs on each shape of host, under pyplay and under ansible-core. Every task registers `rNN`; the last one saves them.
- hosts: all
  gather_facts: false
  become: true
  ignore_errors: true
  vars: {d: /srv/app}
  tasks:
    - {setup: {gather_subset: min}, become: false, register: r01}
    - {group: {name: app, gid: 1600}, register: r02}
    - {user: {name: app, uid: 1600, group: app, comment: Jürgen, shell: /bin/sh}, register: r03}
    - {file: {path: "{{ d }}/x", state: directory, owner: app, group: app, mode: "0755"}, register: r04}
    - {copy: {src: hello.sh, dest: "{{ d }}/größe€.sh", mode: "0750", validate: sh -n %s}, register: r05}
    - {template: {src: app.conf.j2, dest: "{{ d }}/app.conf", mode: "0644"}, register: r06}
    - {lineinfile: {path: "{{ d }}/app.conf", regexp: ^port, line: port=8 ü}, register: r07}
    - {file: {src: app.conf, dest: "{{ d }}/link", state: link}, register: r08}
    - {unarchive: {src: "{{ archive }}", dest: "{{ d }}/x"}, register: r09}
    - {unarchive: {src: "{{ archive }}", dest: "{{ d }}/x"}, register: r10}
    - {cron: {name: tidy, user: app, minute: "5", job: echo grün}, register: r11}
    - {cron: {name: tidy, user: app, minute: "5", job: echo grün}, register: r12}
    - {service: {name: odd, state: started, enabled: true}, register: r13}
    - {command: test -e /srv/app/absent, register: r14}
    - {shell: "echo \"$V!\" 'a  b' | tr a A; ls -d x", args: {chdir: "{{ d }}"}, environment: {V: "it's ü"}, register: r15}
    - {script: hello.sh 'a b!' ü, register: r16}
    - {script: hello.sh plain, become: false, environment: {V: set}, register: r17}
    - {raw: "echo one\nid -un", become: false, register: r18}
    - {raw: "id -un; echo 'two!'", register: r19}
    - {copy: {content: "mine\n", dest: "{{ d }}/x/mine", mode: "0600"}, become_user: app, register: r20}
    - {command: find /srv/app/x -name mine, become_user: app, register: r21}
    - {script: hello.sh other, become_user: app, register: r22}
    - {fetch: {src: "~app/.profile", dest: "{{ out }}.d"}, register: r23}
    - {command: id -un, async: 20, poll: 1, become: false, register: r24}
    - {command: "{{ escalate }} id -un", become: false, register: r25}
    - {raw: "{{ escalate }} id -un", become: false, register: r26}
    - {script: server.sh 771, register: r27}
    - {script: server.sh 772, become: false, register: r28}
    - {probe: {path: "{{ d }}/größe€.sh", token: walnut-4417}, become: false, register: r29}
    - {command: "true walnut-4417", register: r30}
    - {command: "true hidden-task", no_log: true, register: r31}
    - copy: {content: "{{ dict(names | zip(query('vars', *names))) | to_json }}", dest: "{{ out }}", mode: "0644"}
      vars:
        names: "{{ query('varnames', '^r[0-9][0-9]$') }}"
        ansible_become: false
        ansible_connection: local
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
      delegate_to: localhost
