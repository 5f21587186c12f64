# Runs on each shape of host, under pyplay and under ansible-core. Every task registers a `result_*`; the last one saves them.
- hosts: all
  gather_facts: false
  become: true
  ignore_errors: true
  vars: {d: /srv/app}
  tasks:
    - {setup: {gather_subset: min}, become: false, register: result_setup}
    - {group: {name: app, gid: 1600}, register: result_group}
    - {user: {name: app, uid: 1600, group: app, comment: Jürgen, shell: /bin/sh}, register: result_user}
    - {file: {path: "{{ d }}/x", state: directory, owner: app, group: app, mode: "0755"}, register: result_directory}
    - {copy: {src: hello.sh, dest: "{{ d }}/größe€.sh", mode: "0750", validate: sh -n %s}, register: result_copy}
    - {template: {src: app.conf.j2, dest: "{{ d }}/app.conf", mode: "0644"}, register: result_template}
    - {lineinfile: {path: "{{ d }}/app.conf", regexp: ^port, line: port=8 ü}, register: result_lineinfile}
    - {file: {src: app.conf, dest: "{{ d }}/link", state: link}, register: result_link}
    - {unarchive: {src: "{{ archive }}", dest: "{{ d }}/x"}, register: result_unarchive}
    - {unarchive: {src: "{{ archive }}", dest: "{{ d }}/x"}, register: result_unarchive_again}
    - {cron: {name: tidy, user: app, minute: "5", job: echo grün}, register: result_cron}
    - {cron: {name: tidy, user: app, minute: "5", job: echo grün}, register: result_cron_again}
    - {service: {name: odd, state: started, enabled: true}, register: result_service}
    - {command: test -e /srv/app/absent, register: result_failing_command}
    - {shell: "echo \"$V!\" 'a  b' | tr a A; ls -d x", args: {chdir: "{{ d }}"}, environment: {V: "it's ü"}, register: result_shell}
    - {script: hello.sh 'a b!' ü, register: result_script_as_root}
    - {script: hello.sh plain, become: false, environment: {V: set}, register: result_script_as_login}
    - {raw: "echo one\nid -un", become: false, register: result_raw_as_login}
    - {raw: "id -un; echo 'two!'", register: result_raw_as_root}
    - {copy: {content: "mine\n", dest: "{{ d }}/x/mine", mode: "0600"}, become_user: app, register: result_copy_as_app}
    - {command: find /srv/app/x -name mine, become_user: app, register: result_command_as_app}
    - {script: hello.sh other, become_user: app, register: result_script_as_app}
    - {fetch: {src: "~app/.profile", dest: "{{ out }}.d"}, register: result_fetch}
    - {command: id -un, async: 20, poll: 1, become: false, register: result_async}
    - {command: "{{ escalate }} id -un", become: false, register: result_escalating_command}
    - {raw: "{{ escalate }} id -un", become: false, register: result_escalating_raw}
    - {script: server.sh 771, register: result_server_as_root}
    - {script: server.sh 772, become: false, register: result_server_as_login}
    - {probe: {path: "{{ d }}/größe€.sh", token: walnut-4417}, become: false, register: result_third_party}
    - {command: "true walnut-4417", register: result_secret_argument}
    - {command: "true hidden-task", no_log: true, register: result_no_log}
    - copy: {content: "{{ dict(names | zip(query('vars', *names))) | to_json }}", dest: "{{ out }}", mode: "0644"}
      vars:
        names: "{{ query('varnames', '^result_') }}"
        ansible_become: false
        ansible_connection: local
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
      delegate_to: localhost
