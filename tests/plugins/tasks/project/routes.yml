- hosts: all
  gather_facts: false
  become_method: derived
  become_exe: "{{ playbook_dir }}/bin/sudo"
  vars: {ansible_become_password: sesame}
  tasks:
    - {raw: "true", connection: leaves, ignore_errors: true, register: at_import}
    - {raw: "true", become: true, become_user: leaves, ignore_errors: true, register: at_prompt}
    - {raw: "true", become: true, become_method: "{{ 'runas' }}", ignore_errors: true, register: refused}
    - {raw: 'test "$DERIVED $BECAME" = "yes anna sesame"', become: true, become_user: anna}
    - {raw: "echo i-{{ inventory_hostname }}; echo 'i;touch injected;'", register: said}
    - {raw: "true", connection: instance, vars: {ansible_aws_ssm_instance_id: "{{ said.stdout_lines[1] }}"}, ignore_errors: true, register: rendered}
    - set_fact: {ansible_aws_ssm_instance_id: "{{ said.stdout_lines[0] }}"}
    - {raw: "test $INSTANCE = i-{{ inventory_hostname }}", connection: instance}
    - set_fact: {ansible_aws_ssm_instance_id: other}
    - {raw: test $INSTANCE = other, connection: instance}
    - set_fact: {ansible_aws_ssm_instance_id: "{{ said.stdout_lines[1] }}"}
    - {raw: "true", connection: instance, ignore_errors: true, register: stored}
    - assert:
        that:
          - "'status 5' in at_import.msg and 'status 6' in at_prompt.msg and 'become method runas' in refused.msg"
          - "'not a plain name' in stored.msg and 'not a plain name' in rendered.msg and 'injected' is not exists"
