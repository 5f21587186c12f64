- name: Roles
  hosts: a
  gather_facts: false
  roles:
    - {role: checked, count: 1}
    - {role: checked, count: 2, tags: [second], when: count == 3}
    - role: above
    - {role: checked, vars: {count: "{{ 3 }}", parts: [{size: "3"}], of_no_option: 1}}
  tasks:
    - import_role: {name: checked, tasks_from: other}
      vars: {flag: true}
    - include_role: {name: checked, tasks_from: third}
    - include_role: {name: checked, rolespec_validate: false}
      vars: {count: text}
    - block:
        - include_role: {name: checked}
          vars: {count: text, color: blue, parts: [{size: x}, {}]}
      rescue:
        - debug: {var: ansible_failed_task.args.provided_arguments}
    - block:
        - import_role: {name: checked}
          vars: {count: "{{ omit }}"}
      rescue:
        - debug: {var: ansible_failed_task.name}

- name: Unknown parameter
  hosts: a
  gather_facts: false
  ignore_errors: true
  roles:
    - {role: checked, count: 1, of_no_option: 2}

- name: Play {{ which }}
  hosts: all
  gather_facts: false
  serial: 2
  vars: {which: by name}
  validate_argspec: true
  ignore_errors: true
  tasks:
    - debug: {msg: after the check}

- name: By keyword
  hosts: a
  gather_facts: false
  vars: {which: given, number: "4"}
  tags: [tagged]
  validate_argspec: "{{ which }}"
  tasks:
    - debug: {msg: after the check}

- name: Not checked
  hosts: a
  gather_facts: false
  validate_argspec: "{{ omit }}"
  tasks:
    - debug: {msg: no check}

- name: No specification
  hosts: a
  gather_facts: false
  validate_argspec: nowhere
  tasks:
    - debug: {msg: never reached}
