- include_vars: "{{ ansible_facts.system }}.yml"
- fail: {msg: not supported}
  when: ansible_facts.system != "Linux"
- file: {path: "{{ work }}/{{ item }}", state: directory, mode: "0755"}
  loop: "{{ base_directories }}"
- template: {src: motd.j2, dest: "{{ work }}/etc/motd", mode: "0644"}
- lineinfile: {path: "{{ work }}/etc/limits", line: "{{ item.key }} {{ item.value }}", create: true, mode: "0644"}
  loop: "{{ base_limits | dict2items }}"
- community.general.ini_file: {path: "{{ work }}/etc/app.ini", section: main, option: colour, value: blue, mode: "0644"}
- stat: {path: "{{ work }}/etc/maintenance"}
  register: base_maintenance
