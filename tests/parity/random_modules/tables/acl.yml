states:
  - ["mkdir t; echo a > t/f", "echo a > t", "mkdir t; echo a > t/f; setfacl -m u:daemon:r,d:g:daemon:rx t", "echo a > real; ln -s real t; setfacl -m u:daemon:rw real"]
always: {path: [$D/t]}
options: {use_nfsv4_acls: [false], etype: [], state: []}
ignored: [cmd]  # of a failure: setfacl is called with other words
forms:
  - always: {state: [present], etype: [user, group], entity: [daemon, "1"], permissions: [r, rw, r-x, rwX]}
  - always: {state: [present], etype: [mask, other], permissions: [r, rwx]}
  - always: {state: [absent], etype: [user, group], entity: [daemon]}
  - always: {state: [present], entry: ["user:daemon:rw-", "default:group:daemon:r-x"]}
  - always: {state: [query]}
observe: getfacl -R . | grep -v '^# [og]' | awk -v RS= '{$1=$1; print}'
documented:
  - {row: "`acl` with `recursive`", case: '^acl: (?=.*"recurs(e|ive)": (true|"yes")).*mkdir t', lines: '^(check|first) status: changed for ok|^(first|again) host: |^again\.acl'}
