where: lab
reset: |
  rm -f /etc/cron.d/pc /var/spool/cron/crontabs/*
  fake() { mkdir -p bin; printf '#!/bin/sh\n%s\n' "$2" > bin/$1; chmod +x bin/$1; }
states:
  - - ""
    - |
      printf 'A="1"\nB=2\n# mine\n1 2 * * * /bin/other\n#Ansible: job\n* * * * * /bin/true\n' > tab; crontab tab; crontab -u plain tab
      sed 's|/bin/|root &|' tab > /etc/cron.d/pc
    - "printf '#Ansible: job\\n#@daily /bin/true\\n' > tab; crontab tab; crontab -u plain tab; sed 's|/bin/|root &|' tab > /etc/cron.d/pc"
    - "printf '* * * * * /bin/true\\n\\n' | crontab -"
  - [""]
options: {user: [root, plain], env: []}
forms:
  - &timed
    always: {name: [job, job, other é], job: [/bin/true, "echo 5% > /dev/null", "/bin/true\n"]}
    options: {special_time: [], minute: [5, "*/2"], hour: ["1,2"], day: [1], month: [jan], weekday: [mon-fri, 0]}
  - {<<: *timed, always: {name: [job, other], job: [/bin/true, /bin/date], cron_file: [pc, /etc/cron.d/pc], user: [root]}}
  - always: {name: [job, other], job: [/bin/true], special_time: [annually, daily, hourly, monthly, reboot, weekly, yearly]}
  - always: {name: [job, other], state: [absent]}
    options: {cron_file: [pc], special_time: []}
  - always: {name: [A, B, C], job: ["1", "a b", 2], env: [true]}
    options: {insertafter: [A, Z], insertbefore: [B], special_time: [], cron_file: [pc]}
observe: |
  for user in root plain; do crontab -l -u $user | grep -n '' | sed "s/^/$user /"; done; grep -n '' /etc/cron.d/pc; stat -c '%a %s' /etc/cron.d/pc
plain:
  - ["", &job {name: job, job: /bin/true}]
cases:
  - ["", &file {<<: *job, cron_file: $D/t, user: root}]
  - ["printf '#Ansible: job\\n@daily root a\\n1 2 * * * root b\\n#Ansible: job\\n@daily root c\\n' > t", *file]
  - ["printf '#Ansible: job\\n@daily root a\\n1 2 * * * root b\\n#Ansible: job\\n@daily root c\\n' > t", {<<: *file, state: absent}]
  - ["printf '#Ansible: job\\n* * * * * root /bin/true' > t", *file]
  - ["printf '#Ansible: None\\n* * * * * root /bin/true\\n' > t", *file]
  - ["printf '* * * * * root /bin/true\\n' > t", {<<: *file, backup: true}]
  - ["printf '#Ansible: job\\n' > t", *file, &once {runs: [first]}]
  - ["printf '#Ansible: job\\n@daily root a\\n\\n' > t", {<<: *file, state: absent}]
  - ["printf '#Ansible: job\\n@daily root a\\n' > t", {<<: *file, state: absent}, {runs: [first], diff: false}]
  - ["printf 'A=1\\nB=2\\nA=3\\n' > t", &variable {<<: *file, name: A, env: true}]
  - ["printf 'A=1\\nB=2\\nA=3\\n' > t", {<<: *variable, state: absent}]
  - ["printf 'A=1\\n' > t", {<<: *variable, state: absent}, *once]
  - ["printf 'A = 1\\na-b=2\\n' > t", *variable]
  - ["printf 'a-b=2\\n' > t", {<<: *variable, name: a-b}]
  - ["printf 'B=1\\nC=2\\nB=3\\n' > t", {<<: *variable, insertafter: B}, *once]
  - ["printf 'B=1\\n' > t", {<<: *variable, insertbefore: B}, *once]
  - ["", {<<: *variable, insertbefore: B}, *once]
  - ["", {<<: *variable, name: a b}, *once]
  - ["", {<<: *file, cron_file: $D/a.b, special_time: daily, disabled: true}, *once]
  - ["", {<<: *file, cron_file: $D/no/t}, *once]
  - ["", {<<: *file, job: "a\nb"}, {runs: [first, again]}]
  - ["", {<<: *file, state: absent, insertafter: A}, *once]
  - ["", {<<: *job, cron_file: pc}, *once]
  - ["", {<<: *job, insertafter: A}, *once]
  - ["", {<<: *job, minute: 99}, *once]
  - ["", {<<: *job, user: missing}, *once]
  - ["", {name: job}, *once]
  - ["fake crontab 'exit 2'", *job, &fakes {runs: [first], environment: {PATH: "$D/bin:/usr/sbin:/usr/bin"}}]
  - ["fake crontab '[ $1 = -l ] && printf \"# (/tmp/a installed on b)\\n# (Cron version 1)\\n# mine\\n\" || cat $1 > $D/new'", *job, *fakes]
documented:
  - {row: 'a module fails before it runs a program, or runs another one', case: '^cron: .*(ends with .*[''"])', lines: '\.(cmd|details|key_id|keyfile|rc|std(out|err)(_lines.*)?): '}
  - {row: '`cron` finds `NAME = value` with spaces, or a name without a job in the last line', case: '^cron: .*A = 1', leaves: '\./t:2:a-b=2', has: '\./t: size=20', lacks: '\./t:( size=26|2:A = 1|3:a-b=2)', lines: '\.diff\.after: .A="/bin/true"\\na-b=2\\n. for '}
  - {row: '`cron` finds `NAME = value` with spaces, or a name without a job in the last line', case: '^cron: .*job\\+n'' > t', leaves: '\./t:2:\* \* \* \* \* root /bin/true', has: '\./t: size=39', lacks: '\./t:( size=53|[23]:.*)', lines: '\.diff\.after: |\.jobs: \[''job''\] '}
  - {row: 'the `job` of `cron` has several lines', case: '^cron: .*("a\\nb")', unchanged: true, lines: 'status: failed for changed'}
  - {row: 'a required module option is null', case: '^cron: .*"name": null', unchanged: true, lines: 'status: failed for changed'}
