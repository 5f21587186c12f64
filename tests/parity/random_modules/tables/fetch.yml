states:
  - ["", "echo a > t", "echo a > t; mkdir out; echo a > out/t", "echo a > t; mkdir out; echo old > out/t", "mkdir t"]
always: {src: [$D/t], dest: [$D/out/, $D/out/t, $D/out], flat: [true, true, "yes"]}
plain:
  - ["echo a > t", &flat {src: $D/t, dest: $D/out/t, flat: true}, {where: local}]
once:
  - ["echo a > t", *flat, &root {become: true, become_user: daemon}]
  - ["mkdir t", *flat, *root]
  - ["", {<<: *flat, fail_on_missing: false}, *root]
  - ["echo a > t; mkdir out; chattr +i out", *flat, *root]
  - ["echo a > t", {<<: *flat, src: $D/t/u}]
  - ["echo a > t", {<<: *flat, src: $D/t/u, fail_on_missing: false}]
  - ["mkdir t", {<<: *flat, fail_on_missing: false}]
  - ["echo a > t; mkdir -p out/t", {<<: *flat, dest: $D/out/}]
  - ["echo a > t", {<<: *flat, dest: host/case/out}]
  - ["", {<<: *flat, src: [a]}]
  - ["", {<<: *flat, dest: [a]}]
left_out:
  platform: [action 137]
  dead: [action 37, action 144, action 166]
  race: [action 81, action 195]
documented:
  - {row: "a failure of `unarchive`", case: '^fetch: .*t/u', lines: '\.file: not there'}
