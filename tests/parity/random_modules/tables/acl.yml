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
  - {row: "options that ansible-core refuses", case: '^acl: .*"absent".*''(permissions|entity|entry)'' MUST', lines: 'status: ok for failed'}
  - {row: "`acl` cannot remove", case: '^acl: .*"absent".*chattr \+i', lines: 'status: failed for changed'}
  - {row: "`acl` with `recursive`", case: '^acl: (?=.*"recurs(e|ive)": (true|"yes")).*mkdir t', has: '# file: t(/f)? .*', lacks: '# file: t(/f)? .*', lines: '^(check|first) status: changed for ok|^again\.acl'}
plain:
  - ["echo a > t", {path: $D/t, state: present, etype: user, entity: daemon, permissions: r}, {where: local}]
cases:
  - ["mkdir t", {path: $D/t, state: present, entry: "m::rx", recalculate_mask: no_mask}]
  - ["mkdir t", {path: $D/t, state: present, entry: "d:o::r", recalculate_mask: mask}]
  - ["mkdir t; setfacl -m g:daemon:r t", {path: $D/t, state: absent, entry: "g:daemon", follow: false}]
once:
  - ["", {path: $D/t}]
  - [&t mkdir t, {path: $D/t, recursive: true}]
  - [*t, {path: $D/t, recalculate_mask: mask}]
  - [*t, {path: $D/t, entry: "u:daemon:r"}]
  - [*t, {path: $D/t, state: absent, etype: user, entity: daemon, permissions: r}]
  - [*t, {path: $D/t, state: absent, etype: mask}]
  - [*t, {path: $D/t, state: present, entity: daemon}]
  - [*t, {path: $D/t, state: present, entry: "u:daemon:r", etype: user}]
  - [*t, {path: $D/t, state: present, entry: "u:daemon"}]
  - [*t, {path: $D/t, state: absent, entry: "d:u:daemon:r"}]
  - [*t, {path: $D/t, state: present, entry: "x:daemon:r"}]
  - [*t, {path: $D/t, state: present, entry: "u:nosuch:r"}]
  - ["mkdir t; chattr +i t", {path: $D/t, state: present, entry: "u:daemon:r"}]
  - ["mkdir t; setfacl -m u:daemon:r t; chattr +i t", {path: $D/t, state: absent, entry: "u:daemon"}]
  # These stand-ins for the tools of NFS 4 note their arguments, and always show the same list.
  - - &nfs |
      mkdir t bin; printf '#!/bin/sh\n[ "$1" = --test ] || echo "$@" >> $D/calls; echo A::OWNER@:rw; echo A:g:daemon:rtcy\n' > bin/nfs4_setfacl
      printf '#!/bin/sh\necho A::OWNER@:rw; echo A:g:daemon:rtcy\n' > bin/nfs4_getfacl; chmod +x bin/*
    - {path: $D/t, state: present, etype: user, entity: daemon, permissions: r, use_nfsv4_acls: true}
    - &path {environment: {PATH: "$D/bin:/usr/bin:/bin"}}
  - [*nfs, {path: $D/t, state: absent, etype: group, entity: daemon, permissions: r, use_nfsv4_acls: true}, *path]
left_out:
  platform: [225-226, 240, 310, 362-363]
