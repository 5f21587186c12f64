- name: A variable follows all that it reads
  hosts: all
  gather_facts: false
  vars:
    port: "{{ 443 if tls | default(false) else 80 }}"
    url: "{{ side }}:{{ port }}/{{ item | default('') }}"
    ports: "{{ [port, [port]] }}"
    peer: "{{ hostvars.a.tls | default('unset') }}"
    kind: "{{ item | type_debug }}"
    was_changed: "{{ result.changed }}"
    members: "{{ groups.late | default([]) | length }}"
  tasks:
    - assert: {that: ["url == side ~ ':80/'", "peer == 'unset'", members == 0]}
    - set_fact: {tls: true}
    - group_by: {key: late}
    - assert: {that: ["url == side ~ ':443/'", peer is true, members == 2]}
    - assert: {that: ["url == side ~ ':443/' ~ item", kind == item | type_debug]}
      loop: [1, true, 1.0, "1"]
    - assert: {that: "url == side ~ ':8/'"}
      vars: {port: 8}
    - assert: {that: ["ports[1].append(1) is none", "ports[1].append(1) is none", "ports == [443, [443]]"]}
    - debug:
      register: result
      changed_when: not was_changed
      failed_when: not was_changed

- name: A variable that reads hostvars follows both hosts
  hosts: all
  gather_facts: false
  vars:
    pair: "{{ side }}-{{ hostvars.a.side }}"
    other: "{{ hostvars.a.turn | default(0) }}"
    through: "{{ other }}"
    count: "{{ hostvars | length }}"
  tasks:
    - assert: {that: "[pair, pair, other, through, count] == [side ~ '-left', side ~ '-left', 0, 0, 2]"}
    - set_fact: {turn: 1}
    - add_host: {name: c, side: middle}
    - assert: {that: "[through, other, count] == [1, 1, 3]"}

- name: What is not pure is computed at every read
  hosts: a
  gather_facts: false
  vars:
    sources:
      - "{{ (2 ** 60) | random }}"
      - "{{ [2 ** 60] | map('random') | first }}"
      - "{{ now().isoformat() }}"
      - "{{ lookup('password', '/dev/null') }}"
      - "{{ 1 | noise }}"
    value: "is {{ sources[item] }}"
    again: "{{ value }}"
    present: "{{ (playbook_dir ~ '/made') is exists }}"
  tasks:
    - assert: {that: value != again}
      loop: [0, 1, 2, 3, 4]
    - assert: {that: not present}
    - raw: touch {{ playbook_dir }}/made
    - assert: {that: present}

- name: A filter's argument is rendered as far as it is read
  hosts: a
  gather_facts: false
  vars:
    table:
      web: {wanted: "{{ true }}", port: "{{ 80 }}", broken: "{{ nothing }}"}
      db: {wanted: false, costly: "{{ lookup('pipe', 'touch ' ~ playbook_dir ~ '/read') }}"}
    words: ["{{ side }}", a]
    same_words: ["{{ 'left' }}", a]
    row: {key: "{{ side }}"}
    same_row: {key: "{{ 'left' }}"}
  tasks:
    - assert:
        that:
          - (table | wanted).web.port == 80
          - (table | wanted).web.broken | default(1) == 1
          - (playbook_dir ~ '/read') is not exists
          - table.web | dumped | default('undefined') == 'undefined'
          - row | dumped == (row | to_json) * 2
          - words | dumped == (words | to_json) * 2
          - words | lists == ['left,a', ['a', 'left'], ['left', 'a', 'left', 'a'], ['a']]
          - words | same(same_words) and row | same(same_row)
          - words | rebuilt == words and row | rebuilt == row
          - words == same_words and row == same_row
          - "'b' | variables_of == ['right', true, false, true, true]"

- name: Only a handler with a name hides those of earlier imports
  hosts: a
  gather_facts: false
  tasks:
    - {import_role: {name: shared}, vars: {user: 1}}
    - {import_role: {name: shared}, vars: {user: 2}}
    - {import_role: {name: shared}, vars: {user: 3}}
    - {import_role: {name: nameless}, vars: {user: 1}}
    - {import_role: {name: nameless}, vars: {user: 2}}
    - {import_role: {name: nameless}, vars: {user: 3}}
    - {debug: , changed_when: true, notify: topic}
  post_tasks:
    - assert: {that: ["noted == [3]", "heard == [1, 2, 3]"]}
