- name: Packages
  apt: {name: [demo, jq]}
- name: Config
  copy: {dest: /etc/demo.conf, content: "ours\n"}
  notify: Restart demo
- name: User
  user: {name: app, system: true}
- name: Shell
  user: {name: plain, shell: /bin/false}
- name: Key
  ansible.posix.authorized_key:
    user: plain
    key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl story
- name: Directories
  file: {path: "{{ item }}", state: directory}
  loop: [/srv/app/conf, /srv/uploads]
- name: Template
  template: {src: app.conf.j2, dest: /srv/app/conf/app.conf, owner: app, mode: "0640"}
- name: Banner
  copy: {dest: /etc/issue, content: "managed\n", mode: "0600"}
- name: Line
  lineinfile: {path: /etc/login.defs, regexp: ^PASS_MAX_DAYS, line: PASS_MAX_DAYS 90}
- name: Block
  blockinfile: {path: /etc/profile, block: export APP=1}
- name: Sysctl
  ansible.posix.sysctl: {name: net.ipv4.ip_default_ttl, value: "77", sysctl_file: /etc/sysctl.d/app.conf, sysctl_set: true}
- name: Mount
  ansible.posix.mount: {path: /srv/cache, src: tmpfs, fstype: tmpfs, state: mounted}
- name: Service
  service: {name: demo, state: started, enabled: true}
- name: No cron daemon
  service: {name: cron, state: stopped, enabled: false}
- name: Cron
  cron: {name: backup, user: app, job: /bin/true, hour: "3"}
