- setup: {gather_subset: ["!all", "!min", selinux, distribution]}
- debug: {msg: "FACTS {{ ansible_facts | dictsort | selectattr(0, 'match', 'selinux|distribution') | to_json(sort_keys=true) }}"}
- ansible.posix.seboolean: {name: allow_ypbind, state: "{{ item }}"}
  loop: [true, false]
# Storing a value takes minutes under emulation. pyplay, which runs first, stores one, and both tools must find it.
- ansible.posix.seboolean: {name: allow_execstack, state: true, persistent: true}
  when: lookup('env', 'ANSIBLE_PIPELINING') == ''
  changed_when: false
- {debug: {msg: stored already}, when: "lookup('env', 'ANSIBLE_PIPELINING') != ''"}
- ansible.posix.seboolean: {name: allow_execstack, state: true, persistent: true}
- ansible.posix.selinux: {policy: default, state: "{{ item }}"}
  loop: [permissive, disabled, enforcing]
  register: modes
- debug: {msg: "FACTS {{ modes.results | map(attribute='reboot_required') }}"}
