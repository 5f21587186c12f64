where: lab
prepare: id pk || { groupadd -g 60500 pk; useradd -m -u 60500 -g pk pk; }  # above the range from which other tables get their ids
reset: rm -rf /home/pk/.ssh
states:
  - - ""
    - mkdir /home/pk/.ssh
    - install -d -o pk -m 700 /home/pk/.ssh; printf '# note\nssh-ed25519 AAAAone first\n\nno-pty ssh-rsa AAAAtwo second key\n' | tee t > /home/pk/.ssh/authorized_keys
    - install -d -o pk /home/pk/.ssh; printf 'from="a,b",no-pty ssh-ed25519 AAAAone\nbroken line' | tee t > /home/pk/.ssh/authorized_keys
always:
  user: [pk]
  key: [ssh-ed25519 AAAAone first, ssh-ed25519 AAAAone other, no-pty ssh-rsa AAAAtwo second key, "ssh-rsa AAAAtwo\n# c\nssh-ed25519 AAAAthree x\n",
        'command="a b",no-pty ssh-ed25519 AAAAthree', nonsense]
options:
  comment: [mine, ""]
  key_options: [no-pty, 'no-pty,from="a,b"', 'environment="A=1",environment="B=2"']
  path: [$D/t, $D/n/t]
observe: find /home/pk/.ssh -printf '%p %m %u:%g\n'; grep -n '' /home/pk/.ssh/authorized_keys
documented:
  - {row: "`sysctl`, `authorized_key` or `yum_repository` edits", case: '^authorized_key: .*(AAAAone\\+nbroken|echo ssh-rsa AAAAone >)', apart_from: '(?<=AAAAone) (?=\n|$)|(?<=size=)\d+', lines: '\.size: '}
  - {row: "`authorized_key` removes a key", case: '^authorized_key: .*"absent"', has: '/home/pk/\.ssh 755 pk:root', lacks: '/home/pk/\.ssh 700 pk:pk'}
  - {row: "`authorized_key` after a last line", case: '^authorized_key: .*"absent".*broken line', lines: 'diff\.after: .broken line\\n. for .broken line.$'}
  - {row: "`authorized_key` with a `path`", case: '^authorized_key: .*(Failed to create directory|Too many levels)', leaves: '\./(n/m/)?t:1:ssh-rsa AAAAtwo second', has: '\./(n/m/)?t: (f 600 pk:pk .*|size=23)|\./n(/m)?: directory .*', lacks: '\./t: l .* nowhere', lines: 'status: (ok|changed) for failed'}
  - {row: "`authorized_key` after a last line", case: '^authorized_key: .*broken line', has: '(\./t:)?(2:broken line|[2-4]:.*AAAA\w+.*)|\./t: size=\d+', lacks: '(\./t:)?(2:broken line.+|[2-4]:.*AAAA\w+.*)|\./t: size=\d+', lines: '\.diff\.(before|after): .*broken line\\n|\.size: |^again status: ok for changed'}
plain:
  - [&two "install -d -o pk /home/pk/.ssh; printf 'no-pty ssh-rsa AAAAtwo second\\nssh-rsa AAAAone first\\n' > /home/pk/.ssh/authorized_keys", &key {user: pk, key: ssh-rsa AAAAtwo second}]
cases:
  - ["echo ssh-rsa AAAAthree > k", {user: pk, key: "file://$D/k"}]
  - [*two, {<<: *key, exclusive: true, key_options: 'permitopen="a:1",permitopen="b:2"'}]
  - ["echo ssh-rsa AAAAone > real; ln -s real t", {<<: *key, path: $D/t, follow: true, manage_dir: false}]
  - ["", {<<: *key, path: $D/n/m/t, manage_dir: false}]
  - ["", {<<: *key, user: nosuch}]
once:
  - ["", {user: pk, key: "file://$D/k"}]
  - ["", {user: pk, key: "file://$D"}]
  - ["", {user: pk, key: "http://127.0.0.1:9/key"}]
  - ["", {<<: *key, path: $D/n/m/t}]
  - ["mkdir t", {<<: *key, path: $D/t, manage_dir: false}]
  - ["ln -s nowhere t", {<<: *key, path: $D/t, manage_dir: false}]
  - ["echo a > t; chmod 600 t", {<<: *key, path: $D/t}, &plain {vars: {ansible_become: true, ansible_become_user: plain}}]
  - ["echo a > k; chmod 600 k", {user: pk, key: "file://$D/k"}, *plain]
left_out:
  dead: [keydict.__iter__, keydict.keys, keydict.iteritems, keydict.itervalues, keydict.values, 558, 565]
  race: [530-531]
