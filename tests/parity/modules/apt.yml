where: lab
prepare:  # the lists of both hosts are old, whatever ran on them before
  - command: touch /var/lib/apt/lists/stale  # an update removes it, and so changes even lists that were current
  - command: touch -c -d 2020-01-01 /var/lib/apt/lists /var/lib/apt/periodic/update-success-stamp
present:
  - apt: {name: [hello, demo=1.0], allow_downgrade: true, update_cache: true, cache_valid_time: 3600}
  - apt: {name: demo, state: latest, only_upgrade: true}
  - apt: {name: demo=1.0}
    ignore_errors: true  # refused once demo is newer
  - apt: {upgrade: "yes"}
absent:
  - apt: {name: "hell*", state: absent, purge: true}
  - apt: {name: demo, state: absent, autoremove: true}
errors:
  - apt: {name: no-such-package}
  - apt: {name: demo=9.9}
  - apt: {name: "nomatch*", state: absent}
  - apt: {deb: "{{ '/no/such/file.deb' }}"}
  - apt: {name: demo/stable}
  - apt: {name: demo, default_release: no-such-release}
  - apt: {name: demo, upgrade: "{{ 'dist' }}"}
cleanup:
  - apt: {name: [hello, demo], state: absent, purge: true, autoremove: true}
ignored:
  - cache_update_time  # of either host
  - stdout  # apt-get's progress, and its talk about the terminal that it does not have
  - stdout_lines
  - stderr
  - stderr_lines
