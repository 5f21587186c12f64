- name: W13, modules of collections
  hosts: all
  gather_facts: false
  tasks:
    - name: directory
      ansible.builtin.file:
        path: "{{ work }}"
        state: directory
        mode: "0755"
    - name: settings
      community.general.ini_file:
        path: "{{ work }}/service{{ item }}.ini"
        section: main
        option: number
        value: "{{ item }}"
        mode: "0644"
      loop: "{{ range(30) | list }}"
    - name: keys
      community.crypto.openssl_privatekey:
        path: "{{ work }}/service{{ item }}.key"
        type: Ed25519
      loop: "{{ range(20) | list }}"
