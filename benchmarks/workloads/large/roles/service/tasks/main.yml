- ansible.builtin.import_role: {name: handlers}

- name: Create the directories
  ansible.builtin.file: {path: "{{ work }}/large/{{ project }}-{{ item }}", state: directory}
  loop: "{{ services | enabled }}"

- name: Write the configuration
  merge_ini:
    sources: [defaults.ini.j2, peers.ini.j2]
    dest: "{{ work }}/large/{{ project }}-{{ item }}/service.ini"
  loop: "{{ services | enabled }}"
  notify: restart 0
