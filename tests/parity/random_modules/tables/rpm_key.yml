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
once:
  - - &packets |  # writes the key with other packet headers (RFC 9580, 4.2)
      packets() { /usr/bin/python3 -c 'if True:
        import sys
        data, parts = open("$F/key.gpg", "rb").read(), []
        while data:
          start = 1 + (1 << (data[0] & 3))
          end = start + int.from_bytes(data[1:start], "big")
          parts.append((data[0] >> 2 & 15, end - start, data[start:end]))
          data = data[end:]
        sys.stdout.buffer.write(b"".join(bytes(eval(sys.argv[1])) + body for tag, size, body in parts))' "$1" |
        gpg --homedir $F/rpm -q --enarmor | sed 's/ARMORED FILE/PUBLIC KEY BLOCK/' > key; }
      packets '[192 | tag] + ([size] if size < 192 else [192 + (size - 192 >> 8), size - 192 & 255])'
    - &mine {key: $D/key, fingerprint: B8B80B5B623EAB6AD8775C45B7C5D7D6350947F8}
    - *own
  - [[*packets, "packets '[192 | tag, 255, 0, 0, size >> 8, size & 255]'"], *mine, *own]
  - [[*packets, "packets '[130 | tag << 2, 0, 0, size >> 8, size & 255]'"], *mine, *own]
  - [[*packets, "packets '[131 | tag << 2]'"], *mine, *own]
  - [[*packets, "packets '[192 | tag, 230]'"], *mine, *own]
  - [[*packets, "packets '[192 | tag, 255, 0, 9, 0, 0]'"], *mine, *own]
  - [[*packets, "packets '[192 | tag, 255, 0, 0, size + 1 >> 8, size + 1 & 255, 6]'"], {key: $D/key}, {<<: *own, runs: [check, first]}]
  - [[*packets, "packets '[192 | tag, 255, 0, 0, size + 1 >> 8, size + 1 & 255, 9]'"], {key: $D/key}, *own]
  - ["printf '\\306' | gpg --homedir $F/rpm -q --enarmor | sed 's/ARMORED FILE/PUBLIC KEY BLOCK/' > key", {key: $D/key}, *own]
  - ["printf '\\306\\300' | gpg --homedir $F/rpm -q --enarmor | sed 's/ARMORED FILE/PUBLIC KEY BLOCK/' > key", {key: $D/key}, *own]
  - ["printf '\\306\\377' | gpg --homedir $F/rpm -q --enarmor | sed 's/ARMORED FILE/PUBLIC KEY BLOCK/' > key", {key: $D/key}, *own]
  - ["printf '\\230' | gpg --homedir $F/rpm -q --enarmor | sed 's/ARMORED FILE/PUBLIC KEY BLOCK/' > key", {key: $D/key}, *own]
  - ["printf '\\231' | gpg --homedir $F/rpm -q --enarmor | sed 's/ARMORED FILE/PUBLIC KEY BLOCK/' > key", {key: $D/key}, *own]
  - ["printf '\\232' | gpg --homedir $F/rpm -q --enarmor | sed 's/ARMORED FILE/PUBLIC KEY BLOCK/' > key", {key: $D/key}, *own]
  - ["printf '\\306\\1' | gpg --homedir $F/rpm -q --enarmor | sed 's/ARMORED FILE/PUBLIC KEY BLOCK/' > key", {key: $D/key}, *own]
  - ["printf '\\306\\11\\6' | gpg --homedir $F/rpm -q --enarmor | sed 's/ARMORED FILE/PUBLIC KEY BLOCK/' > key", {key: $D/key}, *own]
left_out:
  dead: [184, 276, 295, 304, 328, 337, 433, 497, 514]
