plain:
  - ["echo '{\"rc\": 0}' > job", {jid: job}, &here {where: local, vars: {ansible_async_dir: $D}}]
once:
  - [": > job", {jid: job}, *here]
  - ["echo '{\"started\": true}' > job", {jid: job}, *here]
  - ["echo '{\"rc\": 0}' > job", {jid: job, mode: cleanup}, *here]
  - ["", {jid: job}, *here]
left_out:
  dead: [158]
documented:
  - {row: "`async_status` finds an empty", case: '^async_status: .*": > job', lines: 'status: failed for ok'}
  - {row: '`async_status` finds an empty', case: '^async_status: .*"jid": (null|"")', lines: 'status: failed for ok'}
