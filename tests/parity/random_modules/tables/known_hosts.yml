states:
  - - ""
    - echo a.example ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFlnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dn > t; chmod 600 t
    - printf '# c\na.example,b.example ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFlhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFh\n' > t
always: {name: [a.example, a.example, A.example, b.example], path: [$D/t]}
options: {hash_host: [false]}  # the salt is random
forms:
  - always:
      key:
        - a.example ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFlnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dn
        - "a.example,b.example ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFlnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dn note\n"
        - "@cert-authority a.example ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFlnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dn"
  - always: {state: [absent]}
documented:
  - {row: "`known_hosts` removes a `@cert-authority`", case: '^known_hosts: (?=.*"key": "@).*"absent".* after [^@]*$', lines: 'status: ok for changed|^again\.(diff\.before|size): |host: '}
  - {row: "`copy`, `file`, `blockinfile`, `known_hosts` or `patch` meet", case: '^known_hosts: .*Failed to write to file', lines: 'status: (ok|changed) for failed|host: '}
  - {row: "`known_hosts` after a last line", case: '^known_hosts: .*printf ''b\.example', lines: 'diff\.after|size|host: |^again status'}
  - {row: "`known_hosts` with `state: absent`", case: '^known_hosts: .*absent', lines: '\.diff\.after: |host: \[\] for \[(''\./t\.old[^'']*''(, )?)+\]$'}
plain:
  - [&one "echo a.example ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFlnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dn > t",
     &other {name: a.example, path: $D/t, key: a.example ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFlhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFh}]
cases:
  - ["echo @revoked a.example ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFlhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFh > t",
     {<<: *other, state: absent, key: "@revoked a.example ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFlhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFh"}]
  - [*one, {<<: *other, state: absent}]
  - ["printf 'b.example ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFlnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dn' > t", *other]
once:
  - [*one, {name: a.example, path: $D/t}]
  - [*one, {<<: *other, name: "a.example,b"}]
  - [*one, {<<: *other, key: a.example nonsense}]
  - ["", {<<: *other, path: $D/n/t}]
  - ["mkdir t", *other]
  - ["echo a > t; chmod 600 t", *other, {become: true, become_user: nobody}]
  - [*one, {<<: *other, key: "@cert-authority a.example ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFlhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFh"}, {runs: [first, again]}]
left_out:
  dead: [277]
  race: [174, 222]
