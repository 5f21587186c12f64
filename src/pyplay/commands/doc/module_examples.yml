# What `pyplay doc MODULE` shows under EXAMPLES: one task per paragraph, its module on the second line.

- name: Let the backup user read the shop's logs
  acl:
    path: /var/log/shop
    entity: backup
    etype: user
    permissions: rx
    state: present

- name: Manage the new machine in later plays
  add_host:
    name: web9
    groups: web
    ansible_host: 192.0.2.9

- name: Install nginx from a fresh package list
  apt:
    name: nginx
    update_cache: true
    cache_valid_time: 3600

- name: Trust the shop's packages
  apt_key:
    url: https://packages.example.org/key.asc
    keyring: /etc/apt/keyrings/shop.gpg

- name: Add the shop's packages
  apt_repository:
    repo: deb https://packages.example.org/apt stable main
    filename: shop

- name: Join the parts of the message of the day
  assemble:
    src: /etc/motd.parts
    dest: /etc/motd

- name: Refuse privileged ports
  assert:
    that: shop_port > 1024
    fail_msg: shop_port must be above 1024

- name: Wait for the import that runs in the background
  async_status:
    jid: "{{ import_job.ansible_job_id }}"
  register: job
  until: job is finished
  retries: 60

- name: Empty the cache in two hours
  at:
    command: shopctl empty-cache
    count: 2
    units: hours

- name: Let Ada log in
  authorized_key:
    user: ada
    key: "{{ lookup('file', 'ada.pub') }}"

- name: Keep the database's address in /etc/hosts
  blockinfile:
    path: /etc/hosts
    block: 192.0.2.20 db1

- name: Set up the database once
  command:
    cmd: shopctl init
    creates: /var/lib/shop/shop.db

- name: Install the shop's settings
  copy:
    src: shop.conf
    dest: /etc/shop.conf
    mode: "0644"

- name: Back up every night
  cron:
    name: shop backup
    hour: "3"
    minute: "15"
    job: shopctl backup

- name: Add the shop's packages
  deb822_repository:
    name: shop
    uris: https://packages.example.org/apt
    suites: stable
    components: main
    signed_by: /etc/apt/keyrings/shop.gpg

- name: Answer postfix's question in advance
  debconf:
    name: postfix
    question: postfix/mailname
    vtype: string
    value: example.org

- name: Show the port
  debug:
    var: shop_port

- name: Install nginx and git
  dnf:
    name: [nginx, git]

- name: Install nginx and git
  dnf5:
    name: [nginx, git]

- name: Keep nginx at its version
  dpkg_selections:
    name: nginx
    selection: hold

- name: Answer the installer's question
  expect:
    command: shopctl install
    responses: {"Currency:": EUR}

- name: Stop without a domain
  fail:
    msg: set shop_domain in group_vars
  when: shop_domain is undefined

- name: Collect each host's log below logs/
  fetch:
    src: /var/log/shop/error.log
    dest: logs

- name: Make the data directory
  file:
    path: /var/lib/shop
    state: directory
    owner: shop
    mode: "0750"

- name: List old backups
  find:
    paths: /var/backups/shop
    patterns: "*.gz"
    age: 30d
  register: old_backups

- name: Open the shop's port
  firewalld:
    port: 8080/tcp
    permanent: true
    immediate: true
    state: enabled

- name: Read the active zones
  firewalld_info:
    active_zones: true
  register: firewall

- name: Gather facts again
  gather_facts:

- name: Download the release
  get_url:
    url: https://example.org/shop.tar.gz
    dest: /var/cache/shop.tar.gz
    checksum: "sha256:{{ shop_sha256 }}"

- name: Look up the shop's account
  getent:
    database: passwd
    key: shop

- name: Check out the release
  git:
    repo: https://example.org/shop.git
    dest: /srv/shop
    version: v2.1

- name: Add the shop's group
  group:
    name: shop
    system: true

- name: Group hosts by their operating system
  group_by:
    key: "os_{{ ansible_facts.os_family }}"

- name: Name the host as the inventory does
  hostname:
    name: "{{ inventory_hostname_short }}"

- name: Set up the databases first
  import_playbook: databases.yml

- name: Set up the shop
  import_role:
    name: shop

- name: Set up backups
  import_tasks: backups.yml

- name: Set up each site
  include_role:
    name: shop
  loop: [north, south]

- name: Run what this operating system needs
  include_tasks: "{{ ansible_facts.os_family }}.yml"

- name: Read this operating system's package names
  include_vars: "{{ ansible_facts.os_family }}.yml"

- name: Open the shop's port
  iptables:
    chain: INPUT
    protocol: tcp
    destination_port: "8080"
    jump: ACCEPT

- name: Trust the git server
  known_hosts:
    name: git.example.org
    key: "{{ lookup('file', 'git.known_hosts') }}"

- name: Set the port
  lineinfile:
    path: /etc/shop.conf
    regexp: ^port=
    line: port=8080

- name: Run notified handlers now
  meta: flush_handlers

- name: Mount the data disk, after reboots too
  mount:
    path: /var/lib/shop
    src: LABEL=shop
    fstype: ext4
    state: mounted

- name: Find the NFS mounts
  mount_facts:
    fstypes: ["nfs*"]

- name: Install git with the host's package manager
  package:
    name: git
    state: present

- name: List installed packages in ansible_facts.packages
  package_facts:

- name: Apply the local fix
  patch:
    src: rounding.patch
    basedir: /srv/shop
    strip: 1

- name: Let open requests finish
  pause:
    seconds: 10

- name: Check login and Python
  ping:

- name: Install the shop's libraries
  pip:
    requirements: /srv/shop/requirements.txt
    virtualenv: /srv/shop/venv

- name: Install Python where there is none
  raw: apt-get install -y python3

- name: Reboot and wait up to five minutes
  reboot:
    reboot_timeout: 300

- name: Point every address at the new database
  replace:
    path: /etc/shop.conf
    regexp: '\bdb1\b'
    replace: db2

- name: Trust the shop's packages
  rpm_key:
    key: https://packages.example.org/key.asc

- name: Run a local script on the host, once
  script:
    cmd: migrate.sh --all
    creates: /var/lib/shop/migrated

- name: Let the web server reach the database
  seboolean:
    name: httpd_can_network_connect_db
    state: true
    persistent: true

- name: Enforce the policy
  selinux:
    policy: targeted
    state: enforcing

- name: Run the shop now and at boot
  service:
    name: shop
    state: started
    enabled: true

- name: List services in ansible_facts.services
  service_facts:

- name: Remember the shop's address
  set_fact:
    shop_url: "https://{{ inventory_hostname }}/shop"

- name: Count the updated shops
  set_stats:
    data: {shops_updated: 1}

- name: Gather the network's facts
  setup:
    gather_subset: ["!all", network]

- name: Dump the database once
  shell:
    cmd: shopctl dump > /var/backups/first.sql
    creates: /var/backups/first.sql

- name: Read the installed version, as base64
  slurp:
    src: /srv/shop/VERSION
  register: version_file

- name: See whether the database exists
  stat:
    path: /var/lib/shop/shop.db
  register: database

- name: Check out the shop
  subversion:
    repo: https://example.org/svn/shop/trunk
    dest: /srv/shop

- name: Mirror the pictures
  synchronize:
    src: pictures/
    dest: /srv/shop/pictures
    delete: true

- name: Allow more waiting connections
  sysctl:
    name: net.core.somaxconn
    value: "8192"

- name: Restart the shop
  systemd:
    name: shop
    state: restarted

- name: Restart the shop with its new unit
  systemd_service:
    name: shop
    state: restarted
    daemon_reload: true

- name: Run the shop now and at boot
  sysvinit:
    name: shop
    state: started
    enabled: true

- name: Make a directory to unpack in
  tempfile:
    state: directory
    prefix: shop.
  register: scratch

- name: Write the settings if the shop accepts them
  template:
    src: shop.conf.j2
    dest: /etc/shop.conf
    mode: "0644"
    validate: shopctl check %s

- name: Unpack the downloaded release
  unarchive:
    src: /var/cache/shop.tar.gz
    dest: /srv/shop
    remote_src: true

- name: Check that the shop answers
  uri:
    url: http://localhost:8080/health

- name: Add Ada as an administrator
  user:
    name: ada
    groups: [sudo]
    append: true
    shell: /bin/bash

- name: Check the shop's variables
  validate_argument_spec:
    argument_spec: {shop_port: {type: int, required: true}}

- name: Wait until the shop listens
  wait_for:
    port: 8080
    timeout: 30

- name: Wait until the new machine takes logins
  wait_for_connection:
    timeout: 120

- name: Add the shop's packages
  yum_repository:
    name: shop
    description: The shop
    baseurl: https://packages.example.org/rpm

- name: Note the version of the schema, for replace_triggered_by
  pyplay.builtin.data:
    input: 3
