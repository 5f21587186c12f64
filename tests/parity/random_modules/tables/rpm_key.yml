prepare: |
  mkdir -p -m 700 home; gpg -q --homedir home --import /usr/share/keyrings/debian-archive-bookworm-automatic.gpg
  gpg -q --homedir home -a --export > key.asc; gpg -q --homedir home --export > key.gpg; gpgconf --homedir home --kill all; rm -r home
reset: |  # each case has a database of its own
  rm -rf $F/rpm; mkdir $F/rpm; echo %_dbpath $F/rpm/db > $F/rpm/.rpmmacros
  have() { HOME=$F/rpm rpm --import $F/key.asc; }
observe: HOME=$F/rpm rpm -qa
plain:
  - ["", {key: $F/key.asc}, {where: local, environment: {HOME: $F/rpm}}]
cases:
  - ["", {key: "file://$F/key.asc", fingerprint: [B8B8 0B5B 623E AB6A D877 5C45 B7C5 D7D6 3509 47F8]}, &own {environment: {HOME: $F/rpm}}]
  - ["", {key: $F/key.asc, fingerprint: ABCD}, &once {<<: *own, runs: [first]}]
  - ["", {key: "file://$F/key.gpg"}, *once]
  - ["", {key: "file://$F/missing"}, *once]
  - ["", {key: 350947F8}, *once]
  - ["", {key: nonsense}, *once]
  - ["echo text > key", {key: $D/key}, *once]
  - [have, {key: "0x350947F8"}, *once]
  - [have, {key: 6ED0E7B82643E131}, *once]
  - [have, {key: B8B80B5B623EAB6AD8775C45B7C5D7D6350947F8, state: absent}, *own]
documented:
  - {row: '`rpm_key` with the id of a subkey', case: '^rpm_key: .*"6ED0E7B82643E131"', lines: 'status: failed for ok'}
