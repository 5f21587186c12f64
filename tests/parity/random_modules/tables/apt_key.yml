where: lab
prepare: |
  cp /usr/share/keyrings/debian-archive-bookworm-stable.gpg key.gpg; mkdir -p -m 700 home
  gpg -q --homedir home --import key.gpg; gpg -q --homedir home -a --export > key.asc; gpgconf --homedir home --kill all; rm -r home
reset: |
  rm -f $F/ring.gpg*; : > $F/ring.gpg
  fake() { mkdir -p bin; printf '#!/bin/sh\n%s\n' "$2" > bin/$1; chmod +x bin/$1; }
  failing() { fake apt-key "case \"\$*\" in *$1*) $2;; *) exec /usr/bin/apt-key \"\$@\";; esac"; }
observe: wc -c < $F/ring.gpg
ignored: [cmd, forced_environment, keyfile]  # apt-key is given the key in another way
plain:
  - ["", &file {file: $F/key.asc, keyring: $F/ring.gpg}]
cases:
  - ["", {url: "file://$F/key.gpg", keyring: $F/ring.gpg}, {runs: [first, again]}]
  - ["", {id: 8783D481, url: "file://$F/key.asc", keyring: $F/ring.gpg}, &once {runs: [first]}]
  - ["", {url: "file://$F/missing"}, *once]
  - ["", {<<: *file, id: "12345678"}, *once]
  - ["", {<<: *file, id: "123456789A"}, *once]
  - ["", {data: nonsense}, *once]
  - ["", {id: "12345678", data: nonsense}, *once]
  - ["", {id: "12345678", file: $F/missing}, *once]
  - ["", {id: "12345678"}, {runs: [check, first]}]
  - ["", {keyserver: server.invalid}, *once]
  - ["failing --recv 'cp $F/key.gpg $F/ring.gpg'", {id: 8783D481, keyserver: server.invalid, keyring: $F/ring.gpg}, &fakes {runs: [first], environment: {PATH: "$D/bin:/usr/sbin:/usr/bin"}}]
  - ["failing --recv 'echo not found on keyserver; exit 2'", {id: "12345678", keyserver: server.invalid}, *fakes]
  - ["failing --recv 'echo \"$*\" | grep -o http-proxy.[^\\ ]* > $D/proxy; exit 1'", {id: "12345678", keyserver: server.invalid}, {runs: [first], environment: {PATH: "$D/bin:/usr/sbin:/usr/bin", https_proxy: "http://proxy.invalid"}}]
  - ["failing --list 'exit 1'", *file, *fakes]
  - ["failing del 'exit 1'", {id: 8783D481, state: absent}, *fakes]
  - ["failing del 'exit 0'", {id: 8783D481, state: absent}, *fakes]
documented:
  - {row: 'a module fails before it runs a program, or runs another one', case: '^apt_key: .*(ends with .*[''"])', lines: '\.(cmd|details|id|key_id|keyfile|rc|std(out|err)(_lines.*)?): '}
once:
  - ["cp $F/key.gpg $F/ring.gpg", {id: "0x4D64FEC119C2029067D6E791F8D2585B8783D481", keyring: $F/ring.gpg, state: absent}]
