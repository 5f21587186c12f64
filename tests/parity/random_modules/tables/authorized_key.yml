where: lab
prepare: id pk || useradd -m -u 4800 pk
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
  - {row: "`authorized_key` after a last line", case: '^authorized_key: .*broken line', lines: ' for .*broken line[a-z]|^again (status: ok for changed|host: .*broken line.* for )'}
