states:
  - ["echo body > sent", "echo body > sent; echo old > t", "echo body > sent; mkdir t", "echo body > sent; echo old > real; ln -s real t"]
options:
  headers: [{X-Mine: a}, {Content-Type: text/x}, {Accept: 1}]
  http_agent: [me]
  timeout: [5]
  creates: [$D/t, $D/never]
  removes: [$D/sent, $D/never]
  status_code: [[200, 404], "200,302", [200, 304, 401, 307]]
  unredirected_headers: [[X-Mine]]
  body_format: []
untried: {use_gssapi: needs a Kerberos realm}
ignored: [date]  # of the response
forms:
  - always: {url: [$HTTP/echo, $HTTP/moved, $HTTP/kept, $HTTP/named, $HTTP/list, $HTTP/broken, $HTTP/missing, $HTTP/packed], method: [GET, GET, HEAD, POST, DELETE, get]}
  - always: {url: [$HTTP/list, $HTTP/same, $HTTP/key, $HTTP/missing], dest: [$D/t]}
  - always:
      url: [$HTTP/echo, $HTTP/echo, $HTTP/kept, $HTTP/moved]
      method: [POST, PUT, PATCH]
      body: [text, {a: 1, b: [x, "y z"]}, [[a, "1"], [a, é]], '{"a": 1}']
      body_format: [json, form-urlencoded]
  - always: {url: [$HTTP/echo, $HTTP/kept], method: [POST, PUT], body: [text, é], body_format: [raw]}
  - always: {url: [$HTTP/list], method: [POST], body_format: [form-multipart], body: [{a: b, f: {content: c, filename: n.txt}}, text]}
  - always: {url: [$HTTP/echo], method: [POST], src: [$D/sent, $D/sent, $D/missing]}
  - always: {url: [$HTTP/private, $HTTP/echo], url_username: [me], url_password: [secret]}
  - always: {url: ["http://localhost/echo"], unix_socket: [$SOCKET]}
  - always: {url: [$HTTPS/echo], ca_path: [$PKI/server.crt]}
    options: {client_cert: [$PKI/client.pem], client_key: [$PKI/client.key], ciphers: [[ECDHE-RSA-AES128-GCM-SHA256]]}
documented:
  - {row: "`uri` with `src`", case: '^uri: .*/echo".*"src"', lines: '^\w+\.content: (.*)("Content-Length": "\d+", )(.*)(.*) for \1\3\2\4$'}
  - {row: "a failure of `unarchive`", case: '^uri: .*(form_urlencoded|Unable to open source|failed to copy)', lines: '^\w+\.[\w-]+: not there for'}
  - {row: "options that ansible-core refuses", case: '^uri: .*cannot be type int', lines: 'status: ok for failed'}
  - {row: 'an empty `http_agent`', case: '^uri: .*"http_agent": (null|"")', lines: '\.content_length: |\.content: .*"User-Agent": "".* for '}
plain:
  - ["", {url: $HTTP/echo}, {where: local}]
once:
  - ["", {url: $HTTP/echo, method: "GET IT"}]
  - ["", {url: $HTTP/echo, method: POST, body_format: form-urlencoded, body: [a]}]
  - ["", {url: $HTTP/echo, method: POST, body_format: form-urlencoded, body: {a: null, b: [1, null]}}]
  - ["", {url: $HTTP/echo, method: POST, body_format: form-urlencoded}]
  - ["", {url: $HTTP/list, method: POST, body_format: form-multipart, body: {a: b, f: {filename: plain}}}]
  - ["", {url: $HTTP/list, method: POST, body_format: form-multipart, body: {a: 1}}]
  - ["", {url: $HTTP/list, method: POST, body_format: form-multipart, body: text}]
  - ["", {url: $HTTP/echo, method: POST, src: $D/missing, remote_src: true}]
  - ["", {url: $HTTP/list, removes: $D/t}]
  - ["", {url: $HTTP/list, dest: $D/n/t}]
  - ["mkdir t", {url: $HTTP/attachment, dest: $D/t}]
  - ["", {url: $HTTP/problem}]
  - ["", {url: $HTTP/short, return_content: true}]
  - ["", {url: $HTTP/missing, return_content: true}]
  - ["", {url: "http://127.0.0.1:9/", dest: $D/t}]
left_out:
  dead: [action 26, 504, 512, 518]
  race: [480-483, 570]
