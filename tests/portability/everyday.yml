# Everyday tasks that need no root. They work below `top`, and a second run changes nothing.
- hosts: all
  tasks:
    - file: {path: "{{ top }}/work/sub", state: directory, mode: "0750"}
    - copy: {content: "a=1\n", dest: "{{ top }}/work/first", mode: "0640", force: false}
    - lineinfile: {path: "{{ top }}/work/first", regexp: ^a=, line: a=2, backup: true}
    - blockinfile: {path: "{{ top }}/work/first", block: b=old, marker: "# {mark}"}
    - copy: {content: "c=1\n", dest: "{{ top }}/work/second", force: false, validate: "grep -q c= %s"}
    - replace: {path: "{{ top }}/work/second", regexp: c=1, replace: c=2}
    - copy: {src: "{{ top }}/work/second", dest: "{{ top }}/work/sub/copied", remote_src: true}
    - copy: {src: "{{ playbook_dir }}/tree/", dest: "{{ top }}/work/tree"}
    - assemble: {src: "{{ top }}/work/sub", dest: "{{ top }}/work/assembled"}
    - file: {src: first, dest: "{{ top }}/work/link", state: link}
    - file: {path: "{{ top }}/work/tree", mode: "go-w", recurse: true}
    - unarchive: {src: tree.tar.gz, dest: "{{ top }}/work/sub", exclude: [tree/left-out]}
    - file: {path: "{{ top }}/work/stripped", state: directory}
    - unarchive: {src: tree.tar.gz, dest: "{{ top }}/work/stripped", extra_opts: [--strip-components=1]}
    - file: {path: "{{ top }}/work/newer", state: directory}
    - copy: {content: edited, dest: "{{ top }}/work/newer/left-out"}
    - unarchive: {src: tree.tar.gz, dest: "{{ top }}/work/newer", extra_opts: [--strip-components, "1"], keep_newer: true}
    - unarchive: {src: tree.zip, dest: "{{ top }}/work/stripped"}
    - stat: {path: "{{ top }}/work/link", follow: true}
      register: linked
    - find: {paths: "{{ top }}/work", patterns: "leaf", recurse: true}
      register: leaves
    - slurp: {src: "{{ top }}/work/assembled"}
      register: assembled
    - fetch: {src: "{{ top }}/work/second", dest: "{{ playbook_dir }}/fetched"}
    - shell: echo "$GREETING" | tr a-z A-Z
      environment: {GREETING: hello}
      register: shouted
      changed_when: false
    - raw: echo raw
      changed_when: false
    - script: tree/leaf one
      register: scripted
      changed_when: false
    - command: echo later
      async: 120
      poll: 1
      register: later
      changed_when: false
    - wait_for: {path: "{{ top }}/work/first", search_regex: a=2}
    - assert:
        that:
          - linked.stat.mode == '0640'
          - leaves.matched == 5
          - (top ~ '/work/sub/tree/left-out') is not exists
          - lookup('file', top ~ '/work/newer/left-out') == 'edited'
          - assembled.content | b64decode | trim == 'c=2'
          - shouted.stdout == 'HELLO'
          - scripted.stdout | trim == 'leaf one'
          - later.stdout == 'later'
          - ansible_facts.system == system
