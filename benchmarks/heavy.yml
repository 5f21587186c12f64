# The inputs of heavy.py. Scripts get the size as $N (5,000 by default), and templates as `n`.

# Makes the files that inputs share, in the directory `w`, which is also served at `url`.
files: |
  seq $((N * 60)) | sed 's/.*/option_& = value &/' >lines
  head -n $((N * 10)) lines >text
  for d in $(seq $((N / 50))); do
    mkdir -p tree/$d
    tail -n +$d lines | head -n 15000 | split -l 300 - tree/$d/f$d
  done
  mkdir flat
  head -n $N lines | split -l 1 -a 4 - flat/
  tar -czf tree.tgz tree
  python3 -m zipfile -c tree.zip tree
  for i in $(seq 8); do cat lines; done >large
  sed 's/ = /,/' text >table.csv
  (echo '[main]'; head -n $N lines) >table.ini
  echo '{% for u in users %}{{ u.name }}:{{ u.uid }}:{{ u.teams | join(",") }} {% endfor %}' >users.j2
  mkdir -p roles/many/tasks
  seq $((N / 100)) | sed 's/.*/- set_fact: {last: &}/' >roles/many/tasks/main.yml

# A row is an expression, or has these fields:
#   expression  what a filter or lookup computes
#   args        the arguments of the module in the row's name, which runs `times` times; its result is `r`
#   tasks       whole tasks instead
#   hosts       `one` or `three` local hosts, or `lab` for whatever changes a system
#   before      a script that sets the scene. All scripts run in the directory `out`, which starts empty
#   plain       a script that does the same work
#   value       an expression on which the tools must agree; by default `r.changed`
#   state       a script on whose output they must agree; by default it describes the files in `out`
#   alone       it runs in a playbook of its own, because its secrets would burden later inputs
#   skip        why the name is not measured
inputs:
  headline.password_hash:
    hosts: three
    tasks:
      - set_fact: {hash: "{{ ('pw' ~ item) | password_hash('sha512', 'abcdefgh') }}"}
        loop: "{{ few }}"
    value: hash | length  # with libxcrypt, ansible-core encodes the salt first: a listed difference
    plain: perl -e 'crypt("pw$_", q($6$rounds=656000$abcdefgh)) for 1..shift' $((N / 500))
  headline.copy:
    args: {src: "{{ w }}/tree", dest: "{{ out }}", remote_src: true}
    times: 2
    plain: cp -a ../tree . && diff -r ../tree tree
  headline.unarchive:
    args: {src: "{{ w }}/tree.tgz", dest: "{{ out }}", remote_src: true}
    times: 2
    plain: tar -xf ../tree.tgz && tar -df ../tree.tgz
  headline.replace:
    before: cp ../lines .
    tasks:
      - replace: {path: "{{ out }}/lines", regexp: '^(option_\d*50000) = .*', replace: '\1 = new'}
        diff: true
      - lineinfile: {path: "{{ out }}/lines", regexp: "^option_7 ", line: option_7 = new}
        register: r
    plain: |
      sed -Ei 's/^(option_[0-9]*50000) = .*/\1 = new/' lines
      diff -u ../lines lines || true
      sed -i 's/^option_7 .*/option_7 = new/' lines

  filter.ansible._protomatter.apply_trust: &internal {skip: only ansible-core's own tests use it}
  filter.ansible._protomatter.origin: *internal
  filter.ansible._protomatter.python_literal_eval: *internal
  filter.ansible._protomatter.tag_names: *internal
  filter.b64decode: {before: base64 -w0 ../lines >b64, expression: "lookup('file', 'out/b64') | b64decode", plain: base64 -d b64}
  filter.b64encode: {expression: "lookup('file', 'lines') | b64encode", plain: base64 ../lines}
  filter.basename: paths | map('basename') | list
  filter.bool: (['yes', 'no', 'true', 'off'] * n) | map('bool') | list
  filter.checksum: {expression: "lookup('file', 'large') | checksum", plain: sha1sum ../large}
  filter.combinations: numbers[:n // 20] | combinations(2) | list
  filter.combine: by_name | combine(by_name, {'user1':{'teams':['new']}}, recursive=true, list_merge='append_rp')
  filter.comment: lookup('file', 'lines') | comment
  filter.commonpath: paths | commonpath
  filter.dict2items: by_name | dict2items
  filter.difference: paths | difference(paths[::2]) | sort
  filter.dirname: paths | map('dirname') | list
  filter.expanduser: (['~/bin', '/bin'] * n * 2) | map('expanduser') | list
  filter.expandvars: (['$HOME/bin', '/bin'] * n * 2) | map('expandvars') | list
  filter.extract: by_name | map('extract', by_name, 'uid') | list
  filter.fileglob: (w ~ '/tree/*/*') | fileglob | sort
  filter.flatten: paths | batch(4) | batch(4) | flatten
  filter.from_json: lookup('file', 'users.json') | from_json
  filter.from_yaml: lookup('file', 'users.yml') | from_yaml
  filter.from_yaml_all: lookup('file', 'users.yml') | from_yaml_all | list
  filter.hash: paths | map('hash', 'sha256') | list
  filter.human_readable: numbers | map('human_readable') | list
  filter.human_to_bytes: (['1.5 GB', '512M'] * n * 2) | map('human_to_bytes') | list
  filter.intersect: paths | intersect(paths[::2]) | sort
  filter.items2dict: users | items2dict(key_name='name', value_name='uid')
  filter.log: numbers | map('log') | list
  filter.mandatory: paths | map('mandatory') | list
  filter.md5: paths | map('md5') | list
  filter.normpath: paths | map('normpath') | list
  filter.password_hash: paths[:n // 1000 + 1] | map('password_hash', 'sha256', 'abcdefgh') | map('length') | list
  filter.password_hash.bcrypt: paths[:2] | map('password_hash', 'blowfish', 'abcdefghijklmnopqrstuu') | map('length') | list
  filter.path_join: paths | batch(2) | map('path_join') | list
  filter.permutations: numbers[:n // 25] | permutations(2) | list
  filter.pow: numbers | map('pow', 2) | list
  filter.product: paths[:n] | product(few) | list
  filter.quote: paths | map('quote') | list
  filter.random: numbers | map('random', seed='host') | list
  filter.realpath: paths[:n] | map('realpath') | list
  filter.regex_escape: paths | map('regex_escape') | list
  filter.regex_findall: lookup('file', 'lines') | regex_findall('option_([0-9]+0) = (.*)')
  filter.regex_replace: paths | map('regex_replace', '[.]conf$', '.bak') | list
  filter.regex_search: paths | map('regex_search', 'file[0-9]+') | list
  filter.rekey_on_member: users | rekey_on_member('name')
  filter.relpath: paths | map('relpath', '/srv') | list
  filter.root: numbers | map('root') | list
  filter.sha1: paths | map('sha1') | list
  filter.shuffle: paths | shuffle(seed='host')
  filter.split: lookup('file', 'text') | split
  filter.splitext: paths | map('splitext') | map('last') | list
  filter.strftime: (['%Y-%m-%d', '%H:%M'] * n * 2) | map('strftime', 1700000000) | list
  filter.subelements: users | subelements('teams')
  filter.symmetric_difference: paths[::3] | symmetric_difference(paths[::2]) | sort
  filter.ternary: numbers | map('ternary', 'on', 'off') | list
  filter.to_datetime: (['2024-02-29 12:00:00'] * n * 2) | map('to_datetime') | map('string') | list
  filter.to_json: users | to_json
  filter.to_nice_json: users | to_nice_json
  filter.to_nice_yaml: users | to_nice_yaml
  filter.to_uuid: paths | map('to_uuid') | list
  filter.to_yaml: users | to_yaml
  filter.type_debug: paths | map('type_debug') | list
  filter.union: paths[::3] | union(paths[::2]) | sort
  filter.unique: (users[:n // 10] * 2) | unique + (paths * 2) | unique
  filter.urldecode: paths | map('urlencode') | map('urldecode') | list
  filter.urlsplit: (['https://example.org:8443/a?b=c'] * n * 2) | map('urlsplit', 'hostname') | list
  filter.win_basename: paths | map('win_basename') | list
  filter.win_dirname: paths | map('win_dirname') | list
  filter.win_splitdrive: paths | map('win_splitdrive') | map('last') | list
  filter.zip: paths | zip(numbers) | list
  filter.zip_longest: paths | zip_longest(few, fillvalue=0) | list
  filter.jinja.in: paths[:n] | reject('in', paths[:n:5]) | list
  filter.jinja: users | selectattr('name', 'match', 'user') | sort(attribute='name') | map(attribute='uid') | join(',')

  lookup.config: query('config', *['DEFAULT_FORKS', 'DEFAULT_TIMEOUT'] * (n // 5)) | length
  lookup.csvfile: query('csvfile', *['option_' ~ n * 10] * 5, file='table.csv', delimiter=',')
  lookup.dict: query('dict', by_name)
  lookup.env: query('env', *['HOME', 'LANG'] * n)
  lookup.file: query('file', *query('fileglob', w ~ '/tree/1/*') * (n // 100)) | sort
  lookup.fileglob: query('fileglob', w ~ '/flat/*') | sort
  lookup.first_found: query('first_found', (by_name | list)[:n // 5] + ['lines'])
  lookup.indexed_items: query('indexed_items', paths)
  lookup.ini: query('ini', *['option_9'] * 5, section='main', file='table.ini')
  lookup.inventory_hostnames: query('inventory_hostnames', 'idle*:!idle1*')
  lookup.items: query('items', paths, numbers)
  lookup.lines: query('lines', 'cat text')
  lookup.list: query('list', *users)
  lookup.nested: query('nested', paths[:n], few)
  lookup.password:
    before: for i in 1 2 3; do echo "stored-phrase-$i salt=abcdefgh" >$i; done
    expression: query('password', 'out/1', 'out/2', 'out/3', encrypt='sha512_crypt') | map('length') | list
  lookup.pipe: lookup('pipe', 'cat lines')
  lookup.random_choice: lookup('random_choice', *paths) in paths
  lookup.sequence: query('sequence', start=1, end=n * 10, format='web%05d')
  lookup.subelements: query('subelements', users, 'teams')
  lookup.template: lookup('template', 'users.j2')
  lookup.together: query('together', paths, numbers)
  lookup.unvault: lookup('unvault', 'lines')
  lookup.url: query('url', url ~ '/text', use_proxy=false)
  lookup.varnames: query('varnames', *['^by_'] * n) | unique
  lookup.vars: query('vars', 'users', 'paths')

  module.acl:
    hosts: lab
    before: seq $N | xargs touch
    args: {path: "{{ out }}", entity: plain, etype: user, permissions: rX, recursive: true, state: present}
    plain: setfacl -Rm u:plain:rX .
    state: getfacl *
  module.apt:
    hosts: lab
    args: {name: [jq, tree, curl]}
    plain: apt-get install -y jq tree curl
    state: dpkg -l
  module.apt_key: &small {skip: "it handles one small value, and no input makes that heavy"}
  module.apt_repository:
    hosts: lab
    before: seq $((N / 10)) | sed 's|.*|# deb file:/opt/old& ./|' >/etc/apt/sources.list.d/many.list
    args: {repo: "deb file:/opt/new ./", filename: many, update_cache: false}
    state: cat /etc/apt/sources.list.d/many.list; rm /etc/apt/sources.list.d/many.list
  module.assemble: {args: {src: "{{ w }}/flat", dest: "{{ out }}/all"}, plain: cat ../flat/* >all}
  module.assert:
    tasks:
      - {assert: {that: [item.uid >= 0, item.name is match('user')], quiet: true}, loop: "{{ users[:n // 25] }}", register: r}
  module.async_status:
    tasks:
      - {command: "cat {{ w }}/text", async: 60, poll: 0, register: job}
      - {async_status: {jid: "{{ job.ansible_job_id }}"}, register: r, until: r is finished, delay: 1, retries: 60}
      - async_status: {jid: "{{ job.ansible_job_id }}", mode: cleanup}
    value: r.stdout
  module.at: *small
  module.authorized_key:
    hosts: lab
    before: seq -f 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI%043g old' $N >keys
    args:
      user: root
      path: "{{ out }}/keys"
      manage_dir: false
      key: "{% for i in range(n // 10) %}ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI{{ '%043d' % (i * 20) }} new\n{% endfor %}"
  module.blockinfile:
    before: cp ../lines .
    args: {path: "{{ out }}/lines", block: "{{ paths[:n] | join('\n') }}", insertafter: "^option_7 "}
  module.command: {args: "cat {{ w }}/text", value: r.stdout_lines}
  module.copy: {args: {src: large, dest: "{{ out }}/large"}, times: 2, plain: cp ../large . && cmp ../large large}
  module.copy.remote_src:
    args: {src: "{{ w }}/large", dest: "{{ out }}/large", remote_src: true}
    times: 2
    value: "[r.checksum, r.md5sum]"
  module.cron:
    hosts: lab
    before: seq $((N / 2)) | sed 's/.*/#Ansible:\ job &\n0 0 30 2 * true &/' | crontab -
    args: {name: job 7, job: "true", day: "31", month: "2"}
    state: crontab -l
  module.deb822_repository: *small
  module.debconf: *small
  module.debug: {args: {var: users}, value: r.users | length}
  module.dnf: &rpm {skip: the lab's hosts run Debian}
  module.dnf5: *rpm
  module.dpkg_selections: *small
  module.expect: {skip: "ansible-core needs pexpect, which the lab's hosts lack"}
  module.fail: *small
  module.fetch: {args: {src: "{{ w }}/large", dest: "{{ out }}/", flat: true}, times: 2, plain: cp ../large . && cmp ../large large}
  module.file: {before: cp -a ../tree ., args: {path: "{{ out }}/tree", mode: "u=rwX,g=rX,o=", recurse: true}, plain: "chmod -R u=rwX,g=rX,o= tree"}
  module.file.absent: {before: cp -al ../tree ., args: {path: "{{ out }}/tree", state: absent}, plain: rm -r tree}
  module.find:
    args: {paths: "{{ w }}/tree", recurse: true}
    value: r.files | map(attribute='path') | sort
    plain: find ../tree -type f -ls
  module.find.contains:
    args: {paths: "{{ w }}/tree", recurse: true, contains: "option_777 "}
    value: r.files | map(attribute='path') | sort
    plain: grep -rl '^option_777 ' ../tree
  module.gather_facts: {hosts: lab, args: {}, value: ansible_facts.distribution}
  module.get_url: {args: {url: "{{ url }}/large", dest: "{{ out }}/large", use_proxy: false}}
  module.getent:
    hosts: lab
    before: seq 20001 $((20000 + N)) | sed 's|.*|service& &/tcp|' >>/etc/services
    args: {database: services}
    value: r.ansible_facts | dictsort
    plain: getent services
  module.git:
    before: cp -al ../flat repo; cd repo; git init -q; git add .; git -c user.name=a -c user.email=a@example.org commit -qm all
    args: {repo: "file://{{ out }}/repo", dest: "{{ out }}/clone"}
    times: 2
    plain: git clone "file://$PWD/repo" clone && git -C clone pull
    state: cksum clone/*
  module.group:
    hosts: lab
    before: seq 20001 $((20000 + N)) | sed 's/.*/many&:x:&:/' >>/etc/group
    args: {name: added}
    plain: groupadd added
    state: cat /etc/group
  module.group_by: *small
  module.hostname: *small
  module.import_playbook: &static {skip: its work is part of start-up}
  module.import_role: *static
  module.import_tasks: *static
  module.include_role: {tasks: [include_role: {name: many}], value: last}
  module.include_tasks: {tasks: [include_tasks: roles/many/tasks/main.yml], value: last}
  module.iptables: *small
  module.known_hosts:
    before: seq -f 'host%g ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA' $((N * 4)) >hosts
    args: {path: "{{ out }}/hosts", name: new, key: new ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAB}
  module.lineinfile:
    before: cp ../lines .
    args: {path: "{{ out }}/lines", regexp: "7$", state: absent}
    plain: sed -i '/7$/d' lines
  module.meta: *small
  module.mount:
    hosts: lab
    before: seq $N | sed 's|.*|server:/& /mnt/& nfs defaults 0 0|' >fstab
    args: {fstab: "{{ out }}/fstab", path: /mnt/7, src: tmpfs, fstype: tmpfs, state: present}
  module.mount_facts:
    hosts: lab
    before: for i in $(seq $((N / 25))); do mkdir $i; mount -t tmpfs tmpfs $i; done
    args: {}
    value: r.ansible_facts.mount_points | select('match', out) | sort
    state: umount *
  module.package: {hosts: lab, args: {name: [git, rsync, cron, acl, gnupg, zip, unzip, tar, gzip, hello]}, state: dpkg -l}
  module.package_facts: {hosts: lab, args: {}, value: r.ansible_facts.packages | sort, plain: dpkg -l}
  module.patch:
    before: cp ../lines .; sed 's/00$/new/' lines | diff -u --label lines --label lines lines - >patch || true
    args: {src: "{{ out }}/patch", dest: "{{ out }}/lines", remote_src: true}
    plain: patch lines patch
  module.pause: &waits {skip: it waits}
  module.ping: *small
  module.pip: {skip: the lab has no package index}
  module.pyplay.builtin.data: {skip: ansible-core has no such module}
  module.raw: {args: "cat {{ w }}/text", value: r.stdout_lines}
  module.reboot: *waits
  module.replace:
    before: cp ../lines .
    args: {path: "{{ out }}/lines", regexp: '^option_(\d+)', replace: 'setting_\1'}
    plain: sed -Ei 's/^option_([0-9]+)/setting_\1/' lines
  module.replace.diff:
    before: cp ../text .
    tasks:
      - {replace: {path: "{{ out }}/text", regexp: "000$", replace: new}, diff: true, register: r}
  module.rpm_key: *rpm
  module.script: {before: "(echo '#!/bin/sh'; sed 's/^/echo /' ../text) >script", args: out/script, value: r.stdout_lines, plain: sh script}
  module.seboolean: *small
  module.selinux: *small
  module.service: {hosts: lab, args: {name: cron, state: restarted, enabled: true}, plain: systemctl restart cron}
  module.service_facts: {hosts: lab, args: {}, value: "r.ansible_facts.services['cron.service'] | dictsort"}
  module.set_stats: {args: {data: {users: "{{ users }}"}}}
  module.setup: {hosts: lab, args: {}, value: r.ansible_facts.ansible_distribution}
  module.shell: {args: {cmd: sort | cksum, stdin: "{{ lookup('file', 'lines') }}"}, value: r.stdout, plain: sort ../lines | cksum}
  module.slurp: {args: {src: "{{ w }}/lines"}, value: r.content, plain: base64 ../lines}
  module.stat: {args: {path: "{{ w }}/large"}, value: r.stat.checksum, plain: sha1sum ../large}
  module.subversion: {skip: the lab's hosts lack svn}
  module.synchronize: {args: {src: "{{ w }}/tree", dest: "{{ out }}"}, plain: rsync -az ../tree .}
  module.sysctl:
    hosts: lab
    before: seq -f 'net.ipv4.conf.veth%g.forwarding=1' $N >sysctl.conf
    args: {name: net.ipv4.ip_forward, value: "1", sysctl_file: "{{ out }}/sysctl.conf", reload: false}
  module.systemd: &unit
    hosts: lab
    args: {name: cron, state: restarted, daemon_reload: true}
  module.systemd_service: *unit
  module.sysvinit: *small
  module.tempfile: *small
  module.template: {args: {src: users.j2, dest: "{{ out }}/users"}}
  module.unarchive:
    args: {src: tree.zip, dest: "{{ out }}", mode: "u=rwX,g=rX,o="}
    plain: unzip -q ../tree.zip && chmod -R u=rwX,g=rX,o= tree
  module.uri: {args: {url: "{{ url }}/users.json", return_content: true, use_proxy: false}, value: r.json}
  module.user:
    hosts: lab
    before: mkdir skeleton; cd skeleton; seq $N | xargs touch
    args: {name: newcomer, home: "{{ out }}/home", skeleton: "{{ out }}/skeleton", groups: [adm, users]}
    plain: useradd -m -d "$PWD/home" -k skeleton -G adm,users newcomer
  module.validate_argument_spec:
    args:
      argument_spec:
        users: {type: list, elements: dict, options: {name: {type: str}, uid: {type: int}, teams: {type: list}}}
  module.wait_for: {args: {path: "{{ w }}/lines", search_regex: "option_{{ n * 60 }} "}, plain: grep "option_$((N * 60)) " ../lines}
  module.wait_for_connection: *waits
  module.yum_repository: *small

  # These leave hosts, variables or secrets behind, which would burden the inputs after them.
  module.include_vars: {args: {file: users.yml, name: included}, value: included}
  module.set_fact: {args: {copied: "{{ users }}"}, value: copied}
  module.add_host:
    tasks:
      - {add_host: {name: "{{ item.name }}", groups: "{{ item.teams[0] }}"}, loop: "{{ users[:n // 25] }}"}
    value: groups.team1
  filter.register_secret: paths[:n // 5] | map('sha1') | map('register_secret') | map('length') | list
  filter.mask_secrets:
    alone: true
    expression: (paths[:n // 25] | map('sha1') | map('register_secret') | last ~ ' ' ~ lookup('file', 'text')) | mask_secrets
  headline.vault:
    alone: true
    tasks:
      - set_fact: {length: "{{ ('classified-' ~ item) | vault('pass-phrase') | unvault('pass-phrase') | length }}"}
        loop: "{{ range(few | length * 3) | list }}"
    value: length
  filter.vault:
    alone: true
    tasks:
      - copy: {content: "text: {{ ('confidential ' * n) | vault('pass-phrase', salt='salt') }}", dest: "{{ out }}/vault"}
        register: r
  filter.unvault:
    alone: true
    expression: range(n // 100) | map('string') | map('to_uuid') | map('vault', 'pass-phrase') | map('unvault', 'pass-phrase') | last == (n // 100 - 1) | string | to_uuid
