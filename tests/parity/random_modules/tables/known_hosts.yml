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
  - {row: "`known_hosts` with `state: absent`", case: '^known_hosts: .*absent', lines: '\.diff\.after: |host: \[\] for \[(''\./t\.old[^'']*''(, )?)+\]$'}
