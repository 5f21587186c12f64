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
  - {row: "`known_hosts` removes a `@cert-authority`", case: '^known_hosts: (?=.*"key": "@).*"absent".* after [^@]*$', unchanged: true, lines: 'status: ok for changed|^again\.(diff\.before|size): '}
  - {row: "`copy`, `file`, `blockinfile`, `known_hosts` or `patch` meet", case: '^known_hosts: .*Failed to write to file', leaves: '\./n/t:1:a\.example ssh-ed25519 \S+', has: '\./n: directory 7\d\d root:root|\./n/t: (f 6\d\d root:root .*|size=91)', lines: 'status: (ok|changed) for failed'}
  - {row: "`known_hosts` after a last line", case: '^known_hosts: .*printf ''b\.example', leaves: '\./t:2:a\.example ssh-ed25519 \w+', has: '\./t:( size=182|1:b\.example ssh-ed25519 \w+)', lacks: '\./t:( size=\d+|1:b\.example .*a\.example .*)', lines: '\.diff\.after: .*\\na\.example.* for |\.size: 182 |^again status: ok for changed'}
  - {row: "`known_hosts` with `state: absent`", case: '^known_hosts: .*absent', lacks: '\./t\.old:.*', lines: '\.diff\.after: '}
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
