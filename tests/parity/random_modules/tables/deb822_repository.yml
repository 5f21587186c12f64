where: lab
prepare: |  # stands in for python3-debian, of which ansible-core needs one class
  mkdir -p library/debian; printf '%s\n' 'class Deb822(dict):' \
    '    def dump(self): return "".join(k + (":" if v[:1] in "\n" else ": ") + v + "\n" for k, v in self.items())' > library/debian/deb822.py
  printf -- '-----BEGIN PGP PUBLIC KEY BLOCK-----\n\nabc\n' > key.asc; echo binary > key.gpg; : > empty
reset: |
  rm -rf /etc/apt/sources.list.d/[pP]* /etc/apt/keyrings/[pP]* /usr/lib/python3/dist-packages/debian; mkdir -p /etc/apt/keyrings
  library() { cp -r $F/library/debian /usr/lib/python3/dist-packages; }
observe: cd /etc/apt; grep -nH '' sources.list.d/[pP]* keyrings/[pP]*; stat -c '%n %a' sources.list.d/[pP]* keyrings keyrings/[pP]*
plain:
  - [library, &source {name: p, uris: "file:/p", suites: stable, enabled: false}]
cases:
  - [library, {<<: *source, name: P_q r.s, date_max_future: 5, signed_by: "file://$F/key.asc"}]
  - ["library; echo old > /etc/apt/sources.list.d/p-q-rs.sources", {<<: *source, name: P_q r.s}]
  - ["library; cd /etc/apt; echo old | tee sources.list.d/p-q.sources keyrings/p-q.asc", {name: P_q, state: absent}]
  - ["library; rmdir /etc/apt/keyrings", {<<: *source, signed_by: "file://$F/key.gpg"}, &once {runs: [first]}]
  - [library, {<<: *source, signed_by: $F/key.gpg}, *once]
  - [library, {<<: *source, signed_by: "file://$F/empty"}, *once]
  - [library, {<<: *source, signed_by: "file://$F/missing"}, *once]
  - [library, {<<: *source, signed_by: "-----BEGIN PGP PUBLIC KEY BLOCK-----\n\n  abc\n", components: []}, *once]
  - ["", *source, {runs: [check, first]}]
documented:
  - {row: '`deb822_repository` with a `file://`', case: '^deb822_repository: .*"signed_by": "file://', leaves: '\S+\.sources:\d+:Signed-By: /etc/apt/keyrings/\S+', has: 'keyrings/\S+\.(asc|gpg)( 644|:\d+:.*)', lacks: '\S+\.sources:\d+:Signed-By: file://.*|(grep|stat): .*keyrings/.*No such file or directory', lines: '\.(key_filename|repo): .*/etc/apt/keyrings/.* for |\.size: '}
  - {row: '`deb822_repository` without python3-debian', case: '^deb822_repository: .*ends with .*python3-debian', like: ['^\[\[.*?\], \{', '[["library"], {']}
  - {row: 'an empty `name` of', case: '^deb822_repository: .*"name": (null|"")', lines: 'status: failed for'}
once:
  - ["program apt 'exit 1'", &installs {<<: *source, install_python_debian: true}]
  - ["program apt '[ $1 = update ]'", *installs]
  - ["program apt ''", *installs]
  - ["program apt 'cp -r $F/library/debian /usr/lib/python3/dist-packages'", *installs]
left_out:
  dead: [400]
  race: [529]
