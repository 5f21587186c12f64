prepare: |
  printf '[1, null]' > list; sha256sum list > sums
states:
  - ["", "", "echo old > t", "cp $F/list t; chmod 600 t", "mkdir t", "echo old > real; ln -s real t"]
always: {dest: [$D/t, $D/t, $D/t, $D/t, $D/t, $D/n/t]}
options:
  headers: [{X-Mine: a}, {X-Number: 1}]
  http_agent: [me]
  timeout: [5, "20"]
  tmp_dest: [$F, $F, $D/missing]
  unredirected_headers: [[X-Mine]]
untried: {use_gssapi: needs a Kerberos realm}
forms:
  - always: {url: [$HTTP/list, $HTTP/same, $HTTP/key, $HTTP/packed, $HTTP/missing, "file://$F/list", "$HTTP/a?b=/list"]}
  - always:
      url: [$HTTP/list]
      checksum: ["sha256:file://$F/sums", "md5:31266492d206391752972cd3aa193483", "sha1:007d6290eabd0e144171d9e62ea9967603a9826f", "sha1:0000", "nope"]
  - always: {url: [$HTTP/list], force: [true]}
    options: {url_username: [me], url_password: [secret]}
  - always: {url: [$HTTPS/list], validate_certs: [false, false, true]}
    options: {client_cert: [$PKI/client.pem], client_key: [$PKI/client.key], ciphers: [[ECDHE-RSA-AES128-GCM-SHA256]]}
plain:
  - ["echo old > t", {url: $HTTP/list, dest: $D/t}, {where: local}]
cases:
  - ["cp $F/list t", &sum {url: $HTTP/list, dest: $D/t, checksum: "md5:31266492d206391752972cd3aa193483", mode: "0600"}]
  - ["echo old > t", {<<: *sum, backup: true}]
  - ["echo old > t", {url: $HTTP/same, dest: $D/t, mode: "0600"}]
  - ["mkdir t", {url: $HTTP/attachment, dest: $D/t}]
once:
  - ["echo 31266492d206391752972cd3aa193483 > sums", &sums {<<: *sum, checksum: "md5:file://$D/sums"}]
  - ["printf 'x\\nMD5 (list) = 31266492d206391752972cd3aa193483\\n' > sums", *sums]
  - ["echo 31266492d206391752972cd3aa193483 other > sums", *sums]
  - ["", *sums]
  - ["", {<<: *sum, checksum: "md5:xyz"}]
  - ["", {<<: *sum, checksum: "md5:00"}]
  - ["", {<<: *sum, checksum: "nosuch:00"}]
  - ["", {<<: *sum, tmp_dest: $F/list}]
  - ["", {url: $HTTP/short, dest: $D/t}]
  - ["", {url: "file://$D/missing", dest: $D/t}]
  - ["mkdir t", {url: $HTTP/empty/, dest: $D/t}]
  - ["echo old > t; chattr +a t", *sum]
  - ["echo old > t", &list {url: $HTTP/list, dest: $D/t}, &nobody {become: true, become_user: nobody}]
  - ["echo old > t; chmod 622 t", *list, *nobody]
  - ["", *list, *nobody]
left_out:
  race: [651-655]
documented:
  - {row: "`get_url` with `mode`", case: '^get_url: .*/same.*"mode"', leaves: '\./t: f 600 root:root links=1 time=1000000000 ', lacks: '\./t: f 644 .*', lines: 'status: changed for ok|^again\.(mode: ''0600''|checksum_\w+: .* for nothing)'}
  - {row: "a failure of `unarchive`", case: '^get_url: .*(is not (writable|readable)|failed to copy|temporary content file)', lines: '^\w+\.[\w-]+: not there for'}
